package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/recording/replay"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// A replayedLab runs the CLI on a recorded round as on a live homelab, with a history, probes and logs.
// Its clock is that of a synctest bubble.
type replayedLab struct {
	recordedHomelab
	round  *recordedRound
	phase  labPhase
	config string
	phone  *labPhone

	mu         sync.Mutex
	unrecorded []string
}

func newReplayedLab(t *testing.T, homelab recordedHomelab, file string) *replayedLab {
	l := &replayedLab{recordedHomelab: homelab, round: loadRound(t, file), config: t.TempDir(), phone: newLabPhone(t)}
	labMust(t, os.WriteFile(filepath.Join(l.config, "profiles.toml"), l.profile, 0o600))
	return l
}

// advance moves the clock to some time before the end of a phase.
func (l *replayedLab) advance(phase labPhase, earlier time.Duration) {
	time.Sleep(time.Until(l.round.Phases[phase].Ended.Add(-earlier)))
	l.phase = phase
}

func (l *replayedLab) pvelens(t *testing.T, state string, args ...string) string {
	env := map[string]string{"HOME": state, "XDG_STATE_HOME": state, "PVELENS_HOME": l.config, "COLUMNS": "80", "PVELENS_NTFY": l.phone.url}
	var out bytes.Buffer
	a := &app{stdio: stdio{out: &out, err: &out}, getenv: func(name string) string { return env[name] }}
	defer a.shutdown()
	config, err := a.config()
	labMust(t, err)
	profile, err := config.Select("")
	labMust(t, err)

	var cluster fixtures.Scenario
	for _, node := range l.nodes {
		cluster.Machines = append(cluster.Machines, fixtures.Machine{
			Name: node.name, Role: allowlist.PVE, Address: node.address, Source: replayedNode{l, l.phase, node.name},
		})
	}
	profile.Nodes = nil // the backend adds them
	audit := transport.MemoryAudit()
	b := replay.Backend(cluster, profile, audit, nil)
	defer b.Connections.Close()
	b.Source, b.Now, b.History, b.Probes = "", time.Now, a.historyPath(profile.Name), l.probes()
	a.backends = map[string]*session.Backend{profile.Name: b}

	root := a.root()
	root.SetArgs(args)
	if err := root.ExecuteContext(t.Context()); err != nil {
		a.fail(err)
	}
	l.noteUnrecordedProbes(audit.Lines())
	return out.String()
}

// probes returns the responses in the format of a scenario.
func (l *replayedLab) probes() string {
	lines := show.Each(l.round.Phases[l.phase].Probes, func(p recordedProbe) string {
		validity := fmt.Sprintf("cert=%s..%s", time.Until(p.NotBefore), time.Until(p.NotAfter))
		return show.Join(" ", p.Target, p.Name, p.Response, show.If(!p.NotAfter.IsZero(), validity))
	})
	return strings.Join(append(lines, "from * "+l.workstation), "\n")
}

func (l *replayedLab) noteUnrecordedProbes(audit []transport.AuditLine) {
	for _, line := range audit {
		target, name := show.Either(line.Form == "probe-lookup", "lookup", line.Values["address"]), line.Values["name"]
		answers := func(p recordedProbe) bool { return p.Target == target && (p.Name == name || p.Name == "*") }
		if line.Event == "allowed" && strings.HasPrefix(line.Form, "probe-") && !slices.ContainsFunc(l.round.Phases[l.phase].Probes, answers) {
			l.noteUnrecorded(l.phase, show.Join(" ", line.Form, line.Values["address"], name))
		}
	}
}

func (l *replayedLab) noteUnrecorded(phase labPhase, read string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unrecorded = show.AppendOnce(l.unrecorded, fmt.Sprintf("not recorded %s the faults: %s", phase, read))
}

type replayedNode struct {
	lab   *replayedLab
	phase labPhase
	name  string
}

// reportedUptime is that of a node or a guest in pvestatd's report.
var reportedUptime = regexp.MustCompile(`(?m)^(pve-(?:node|vm)-[^:]*:)(\d+)`)

func (n replayedNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	sampled := n.lab.round.Phases[n.phase].Sampled
	return asNode(c, sampled, time.Now, func() fixtures.Answer {
		output, ok := readOf(n.name, c).assemble(n.recorded)
		if !ok || c.Form().UnknownToGate(output.Exit, []byte(output.Stderr)) { // the lab refuses what it does not simulate
			return fixtures.Answer(recording.NotRecorded(c.Form()))
		}
		if c.ID() == "state" { // so that each scan computes the same times of boot
			output.Stdout = reportedUptime.ReplaceAllStringFunc(output.Stdout, func(match string) string {
				parts := reportedUptime.FindStringSubmatch(match)
				seconds, _ := strconv.ParseInt(parts[2], 10, 64) // only digits match
				return fmt.Sprint(parts[1], seconds+time.Now().Unix()-sampled.Unix())
			})
		}
		return output.answer()
	}), true
}

func (n replayedNode) recorded(read labRead) (recordedOutput, bool) {
	output, ok := n.lab.round.Outputs[read.key()][n.phase]
	if !ok {
		n.lab.noteUnrecorded(n.phase, read.key())
	}
	return output, ok
}
