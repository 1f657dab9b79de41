package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/concurrent"
	"pvelens/tools/show"
)

func TestRecordServiceFaults(t *testing.T) {
	recordLab(t, "guests", "faults", "services", "recordservices", "record")
}

func TestRecordStackFaults(t *testing.T) {
	recordLab(t, "stacks", "stackfaults", "recordstacks", "recorddecoys", "record")
}

// recordLab writes the data of TestReplayedFaults. Each round has a file, named after its first fault.
func recordLab(t *testing.T, homelab ...string) {
	if os.Getenv("PVELENS_TEST_RECORD") != "true" {
		t.Skip("rewrites test data: run it with PVELENS_TEST_RECORD=true")
	}
	t.Parallel()
	if !testbed.Isolated(t, "SSL_CERT_FILE="+labDir+"/ca/ca.pem") {
		return
	}
	l := bootLab(t, homelab...)
	l.settle(t)
	for line := range strings.Lines(l.read(t, "recorded")) {
		words := strings.Fields(line)
		grace, err := time.ParseDuration(words[0])
		labMust(t, err)
		if !t.Run(words[1], func(t *testing.T) { l.record(t, words[1:], grace) }) {
			return
		}
	}
}

func (l *realLab) record(t *testing.T, faults []string, grace time.Duration) {
	round := &recordedRound{Faults: faults, Phases: map[labPhase]recordedPhase{}, Outputs: map[string]map[labPhase]recordedOutput{}}
	truth, state := loadTruth(t, replayDir), t.TempDir()
	for _, script := range append(l.filesOf(faults, "earlier"), "noise/earlier.sh") {
		l.run(t, script)
	}
	ports := l.webPorts(t)
	l.recordPhase(t, round, beforeFaults, ports, func() { l.pvelens(t, state, "full", []string{"watch"}) })
	if alert := l.phone.take(); alert != "" {
		t.Errorf("the healthy lab sends an alert:\n%s", alert)
	}

	l.cause(t, faults)
	l.clock.waited = grace
	queries := append(show.Each(faults, func(fault string) string { return "why " + truth.url(t, fault) }), "watch", "status --deep")
	l.recordPhase(t, round, duringFaults, append(ports, l.webPorts(t)...), func() {
		screens := concurrent.Each(queries, func(query string) string {
			screen, _ := l.pvelens(t, copyHistory(t, state), "full", strings.Fields(query))
			return "$ pvelens " + query + "\n" + screen
		})
		t.Log(strings.Join(append(screens, l.phone.take()), "\n"))
	})
	l.clock.waited = 0
	round.save(t)
	l.repair(t, faults)
}

// recordPhase keeps the responses of the sites, what some queries read, and all that others could read.
func (l *realLab) recordPhase(t *testing.T, round *recordedRound, phase labPhase, ports []netip.AddrPort, queries func()) {
	probes := l.probeAll(t, ports)
	l.updateCluster(t)
	r := &labRecorder{lab: l, outputs: map[string]func() (recordedOutput, bool){}}
	readAll := func(reads []labRead) {
		slots := make(chan struct{}, 8)
		concurrent.Each(reads, func(read labRead) bool {
			slots <- struct{}{}
			defer func() { <-slots }()
			_, ok := read.assemble(r.reader(t.Context()))
			return ok
		})
	}
	readAll(show.Each(ports, func(port netip.AddrPort) labRead { // first, since a ping changes the table of neighbours
		return labRead{labNodes[0], "ping", map[string][]string{"ip": {port.Addr().String()}}}
	}))
	l.recorder.Store(r)
	queries()
	l.recorder.Store(nil)
	readAll(l.possibleReads(t))

	r.mu.Lock()
	defer r.mu.Unlock()
	for key, read := range r.outputs {
		if output, ok := read(); ok {
			if round.Outputs[key] == nil {
				round.Outputs[key] = map[labPhase]recordedOutput{}
			}
			round.Outputs[key][phase] = output
		}
	}
	round.Phases[phase] = recordedPhase{Sampled: l.cluster.Load().sampled.UTC(), Ended: l.clock.now().UTC(), Probes: probes}
}

// unneededReads are for what the labs lack, replace the logs where those may not be read, or stand in for
// a command that fails.
var unneededReads = regexp.MustCompile(`podman|cloudflared|-apt-|history|-by-pid|-errors-[a-f]$` +
	`|^(backups|content|resources|(lxc|qemu)-list|qemu-(services|overview|processes|system-files))$`)

// possibleReads returns the current commands for the first node, and for each of its guests and containers.
func (l *realLab) possibleReads(t *testing.T) (reads []labRead) {
	type guest struct{ kind, vmid string }
	guests := map[guest]map[string][]string{}
	for line := range strings.Lines(l.outputOf(t, "values.sh")) {
		words := strings.Fields(line)
		g := guest{words[0], words[1]}
		if guests[g] == nil {
			guests[g] = map[string][]string{"node": labNodes[:1], "storage": {"local"}, "vmid": {g.vmid}, "since": {earliestEntry}, "until": {latestEntry}, "bytes": {longestTail}, "packaged": {"1"}}
		}
		guests[g][words[2]] = words[3:]
	}
	for _, form := range allowlist.Forms() {
		if !form.SentTo(allowlist.PVE) || unneededReads.MatchString(form.ID) {
			continue
		}
		for g, values := range guests {
			fits := strings.HasPrefix(form.ID, "qemu-") == (g.kind == "qemu") && (values["cid"] != nil || !strings.Contains(form.ID, "-docker-"))
			read := labRead{labNodes[0], form.ID, map[string][]string{}}
			for _, name := range parametersOf(form) {
				read.values[name], fits = values[name], fits && len(values[name]) > 0
			}
			if fits {
				reads = append(reads, read)
			}
		}
	}
	return reads
}

var parameterName = regexp.MustCompile(`(?:^|/)\{([a-z]+)\}`)

// parametersOf returns the names in the order in which Form.Words takes their values.
func parametersOf(form allowlist.Form) (names []string) {
	for _, word := range form.Argv {
		for _, match := range parameterName.FindAllStringSubmatch(word, -1) {
			names = show.AppendOnce(names, match[1])
		}
	}
	return names
}

func (l *realLab) outputOf(t *testing.T, script string) string {
	out, err := l.shell(t.Context(), ". ./"+script).Output()
	labMust(t, err)
	return string(out)
}

const earliestEntry, latestEntry = "@1000000000", "@4000000000"

// A labRecorder runs each read once.
type labRecorder struct {
	lab     *realLab
	mu      sync.Mutex
	outputs map[string]func() (recordedOutput, bool)
}

func (r *labRecorder) output(ctx context.Context, node string, c allowlist.Command) fixtures.Answer {
	out, _ := readOf(node, c).assemble(r.reader(ctx)) // the parts of a permitted command are permitted
	return out.answer()
}

// reader returns a function that fails if the allowlist refuses a read.
func (r *labRecorder) reader(ctx context.Context) func(labRead) (recordedOutput, bool) {
	return func(read labRead) (recordedOutput, bool) {
		r.mu.Lock()
		once := r.outputs[read.key()]
		if once == nil {
			once = sync.OnceValues(func() (recordedOutput, bool) {
				return r.run(ctx, read.with("since", earliestEntry).with("until", latestEntry))
			})
			r.outputs[read.key()] = once
		}
		r.mu.Unlock()
		return once()
	}
}

func (r *labRecorder) run(ctx context.Context, read labRead) (recordedOutput, bool) {
	form := allowlist.ByID(read.command)
	values := show.Each(parametersOf(form), func(name string) []string { return read.values[name] })
	c, err := allowlist.Check(allowlist.PVE, form.Words(slices.Concat(values...)...)...)
	if err != nil {
		return recordedOutput{}, false
	}
	a := r.lab.output(ctx, read.node, c)
	// The client would read the node's clock from the start of its own search, which does not run again.
	return recordedOutput{strings.ReplaceAll(string(a.Stdout), " (grep) ", " (search) "), string(a.Stderr), a.Exit}, true
}

func (round *recordedRound) save(t *testing.T) {
	text, err := json.MarshalIndent(round, "", "\t")
	labMust(t, err)
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, err = z.Write(withoutThisMachine(t, text))
	labMust(t, err, z.Close(), os.WriteFile(replayDir+round.Faults[0]+".json.gz", packed.Bytes(), 0o644))
}

// machineDetails are the memory size that Caddy logs, and the journal's positions, which pvelens does not use.
var machineDetails = regexp.MustCompile(`(GOMEMLIMIT\\+":)\d+|(\\"(?:__CURSOR|__MONOTONIC_TIMESTAMP)\\":\\")[^\\]*`)

var coreCount = regexp.MustCompile(`GOMAXPROCS=\d+`)

// withoutThisMachine replaces what the guests can see of the computer that runs the lab.
func withoutThisMachine(t *testing.T, text []byte) []byte {
	kernel, kernelErr := os.ReadFile("/proc/sys/kernel/osrelease")
	build, buildErr := os.ReadFile("/proc/sys/kernel/version")
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	labMust(t, kernelErr, buildErr, err)
	boot = bytes.ReplaceAll(bytes.TrimSpace(boot), []byte("-"), nil)
	text = bytes.ReplaceAll(text, bytes.TrimSpace(kernel), []byte("6.0.0-lab"))
	text = bytes.ReplaceAll(text, bytes.TrimSpace(build), []byte("#1"))
	text = coreCount.ReplaceAll(text, []byte("GOMAXPROCS=4"))
	text = bytes.ReplaceAll(text, boot, bytes.Repeat([]byte("0"), len(boot)))
	return machineDetails.ReplaceAll(text, []byte("${1}${2}10000000000"))
}
