package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/status"
)

// guestScenarios suggest commands with names that a guest chooses. With CI=true, hostScenarios
// add every other kind of command.
var (
	guestScenarios = strings.Fields(`backup-server-guest-lost-share baseline-losses vm-disk-full guest-containers-down openrc-services-stopped`)
	hostScenarios  = strings.Fields(`networking-disabled zpool-troubles host-misconfigured disks-used-by-the-node lvm-pools-that-promise-more
		backup-gap-beside-freeze host-hardware-faults raid-with-spares ha-error-log-full disks-of-all-kinds fix-online-spare vpn-shadows-lan
		perl-module-patched replication-never-ran lvm-thick-on-a-san kernel-faults disk-gone zpool-scans-and-devices nic-hang-one-kernel homelab
		disks-not-responding networking-disabled-no-bridge package-unpack-interrupted guest-inodes-exhausted fix-replace-boot-disk
		network-uplink-settings zpool-locked refresh-fails-on-enterprise root-inodes-used-up pre-start-hook-causes vpn-sidecar-restarted
		network-bad-cable web-page-down lvm-disk-missing-below-a-folder bond-member-without-speed nas-guest-order stacks-in-all-states
		storage-skipped-after-upgrade pbs-real-wrong-owner pbs-real-empty-index pbs-incoming-backup-failed probes-proxy-hangs
		probes-container-removed zfs-truenas-pool-full baseline-not-enabled-after-reboot openrc-not-enabled-after-reboot
		apps-with-loose-databases`)
)

// guestKinds must show hostile text on every outlet. Otherwise the test would pass if all
// commands were withheld.
var guestKinds = []string{"-- mount", "-- journalctl --no-pager -n 50 -u", "-- du -xhd2", "-- docker inspect"}

// unreachedKinds are the kinds of command in which no scan can replace a value, with the reason.
var unreachedKinds = map[string]string{
	"ceph mon ok-to-stop":                "only plans suggest it, with the name of the node",
	"ceph osd ls-tree":                   "only plans suggest it, with the name of the node",
	"history --since 30d":                "it needs a usage history; other kinds take the same name of a storage",
	"journalctl -b -n 30 -t":             "every finding replaces this default",
	"zfs get -r -t filesystem keystatus": "every finding replaces this default",
	"rm -f":                              "the path is a constant",
	"set --memory":                       "the value is a number",
	"ss -tni sport =":                    "the value is a number",
	"sysctl":                             "the values are numbers",
}

// hostileMark begins every hostile text.
const hostileMark = "zq"

// hostileText attacks each step between quoting and the reader. It holds no secret itself,
// but looks like one once it is quoted.
func hostileText(random *rand.Rand, withBlanks bool) string {
	parts := []string{
		"';canary;#", `";canary;"`, "$(canary)", "`canary`", "|canary&", `\`, "!!", ";=1", "<b>&amp;", "*_[x]~", "2026-01-01T00:00:00Z", "Иванов",
	}
	ending := show.Either(withBlanks, "a  b token ';canary;#", ";key=")
	for {
		random.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
		text := hostileMark + strings.Join(parts[random.IntN(3):], "") + ending
		if !show.Altered(text) {
			return text
		}
	}
}

var mountTableLine = regexp.MustCompile(`^\S+\s+/\S*\s+[a-z]|^\d+ \d+ \d+:\d+ `)

// extend appends text to each occurrence of a name, escaped as the output's format requires.
func extend(output []byte, name *regexp.Regexp, text string) []byte {
	if !name.Match(output) {
		return output
	}
	var extended []byte
	for line := range bytes.Lines(output) {
		escaped := text
		switch {
		case bytes.Contains(line, []byte(`"out-data"`)) && bytes.Contains(line, []byte(`\"`)):
			escaped = jsonEscaped(jsonEscaped(text))
		case json.Valid(output), bytes.HasPrefix(line, []byte(`{"`)):
			escaped = jsonEscaped(text)
		case mountTableLine.Match(line):
			escaped = strings.NewReplacer(`\`, `\134`, " ", `\040`).Replace(text)
		}
		extended = append(extended, name.ReplaceAll(line, []byte("${1}"+strings.ReplaceAll(escaped, "$", "$$")+"${2}"))...)
	}
	return extended
}

func jsonEscaped(text string) string { return strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) }

// An injection puts hostile text into the values of commands, and collects the output.
type injection struct {
	random   *rand.Rand
	kinds    []commandKind
	attacked map[string][]string // the codes of the findings, by kind
	shown    int                 // attacks that reached a command
	planned  bool                // one reached the steps before a reboot
	copied
}

var auditTool = *toolkit.Named(tools.All(), "config_audit")

const wholeAudit = `{"deep":true,"detail":"detailed"}`

func (in *injection) call(ctx context.Context, env *session.Env, tool toolkit.Tool, args string) show.Tabler {
	r, err := tool.Call(ctx, env, json.RawMessage(args))
	in.check(err)
	return r
}

// scenario finds the values in a scenario's commands, and attacks those of each kind once for each code.
func (in *injection) scenario(sc fixtures.Scenario) {
	var mu sync.Mutex
	said := []byte(sc.Baseline)
	env := collecttest.Replay(in.t, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		mu.Lock()
		defer mu.Unlock()
		said = append(append(said, '\n'), a.Stdout...)
		return a
	}})
	env.Uncut = true
	var values []string
	for code, argv := range commandsOf(in.call(in.t.Context(), env, auditTool, wholeAudit).(*judge.Audit)) {
		kinds := show.Only(in.kinds, func(k commandKind) bool { return k.valuesIn(argv) != nil })
		for _, kind := range show.Only(kinds, func(k commandKind) bool { return !slices.Contains(in.attacked[k.String()], code) }) {
			for _, word := range kind.valuesIn(argv) {
				if value := valueIn(word, said); value != "" && !slices.Contains(slices.Concat(kinds...), word) {
					in.attacked[kind.String()] = append(in.attacked[kind.String()], code)
					values = show.AppendOnce(values, value)
				}
			}
		}
	}
	for _, value := range values {
		if !in.attack(sc, value, hostileText(in.random, true)) {
			in.attack(sc, value, hostileText(in.random, false))
		}
	}
}

var numberOrOption = regexp.MustCompile(`^(\d+|-.*)$`)

// valueIn returns the part of an argument that a host said, or "".
func valueIn(word string, said []byte) string {
	word = strings.TrimSuffix(word, ".service") // without it, a name is not that of a service
	parts := strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune("/:=,", r) })
	for _, part := range slices.Concat([]string{word, path.Base(word)}, parts) {
		if !numberOrOption.MatchString(part) && bytes.Contains(said, []byte(part)) {
			return part
		}
	}
	return ""
}

// commandsOf yields the code of each finding with the argv of each of its commands.
func commandsOf(audit *judge.Audit) iter.Seq2[string, []string] {
	return func(yield func(string, []string) bool) {
		for _, group := range audit.Everything {
			for _, f := range group.Findings {
				for _, c := range cmp.Or(f.Remedy, &judge.Remedy{}).Commands {
					if !yield(f.Code, c.Argv) {
						return
					}
				}
			}
		}
	}
}

func isHostile(text string) bool {
	return strings.Contains(text, hostileMark) || strings.Contains(text, "[hidden]")
}

// attack appends text to a value wherever a host says it. It reports whether the text reached
// a command; most parsers refuse it.
func (in *injection) attack(sc fixtures.Scenario, value, text string) bool {
	name := regexp.MustCompile(`((?:^|[^\w-]|\\n)` + regexp.QuoteMeta(value) + `)([^\w-]|$)`)
	sc.Baseline = string(extend([]byte(sc.Baseline), name, strings.ReplaceAll(text, " ", "")))
	login := []allowlist.Become{allowlist.AsIs, allowlist.Sudo, allowlist.ViaGate}[in.shown%3]
	sc.Machines = show.Each(sc.Machines, func(m fixtures.Machine) fixtures.Machine {
		m.User = show.If(login != allowlist.AsIs, "admin")
		return m
	})
	env := collecttest.Replay(in.t, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if bytes.Contains(a.Stdout, []byte(value)) {
			a.Stdout = extend(a.Stdout, name, text)
		}
		return a
	}})
	env.Uncut = true
	_, profile := collecttest.Behind(in.t, env)
	profile.Become = string(login)
	ctx := in.t.Context()
	result, err := auditTool.Call(ctx, env, json.RawMessage(wholeAudit))
	if err != nil { // a node with such a name is refused altogether
		return false
	}
	audit := result.(*judge.Audit)
	reached := false
	for _, argv := range commandsOf(audit) {
		reached = reached || slices.ContainsFunc(argv, isHostile)
	}
	if !reached {
		return false
	}
	in.shown++
	in.terminal(audit)
	in.json(inJSON, audit)
	in.csv(audit)
	in.markdown(audit)
	status := in.call(ctx, env, status.StatusTool, `{"deep":true}`).(*judge.Status)
	in.terminal(status)
	in.json(inJSON, status)
	in.csv(status)
	in.page(status)
	if slices.ContainsFunc(status.Needs, func(n judge.Need) bool { return n.Code == "FSTAB_BLOCKS_BOOT" && isHostile(n.Fix) }) {
		in.plans(env, sc.Machines[0].Name)
	}
	env.Uncut = false
	in.json(overMCP, in.call(toolkit.WithOffered(ctx, tools.All()), env, auditTool, `{"deep":true}`))
	return true
}

// plans collects the steps before a reboot and an evacuation, which repeat the commands of boot risks.
func (in *injection) plans(env *session.Env, node string) {
	for _, tool := range []toolkit.Tool{nodes.RebootTool, *toolkit.Named(tools.All(), "plan_node_evacuation")} {
		plan := in.call(in.t.Context(), env, tool, `{"node":"`+node+`"}`)
		known := len(in.lines[onTerminal])
		in.terminal(plan)
		in.json(inJSON, plan)
		in.planned = slices.ContainsFunc(in.lines[onTerminal][known:], isHostile)
	}
}

func recordedPods(t *testing.T) fixtures.Scenario {
	t.Helper()
	recorded, err := os.ReadFile("../../tools/tests/guests/testdata/pods.txtar")
	if err != nil {
		t.Fatal(err)
	}
	pods, err := fixtures.Open(recorded)
	if err != nil {
		t.Fatal(err)
	}
	return pods
}

func TestNoGuestAltersASuggestedCommand(t *testing.T) {
	t.Parallel()
	in := injection{
		random: rand.New(rand.NewPCG(1, 2)), kinds: commandKinds(t), attacked: map[string][]string{},
		copied: copied{t: t, lines: map[outlet][]string{}},
	}
	for _, name := range guestScenarios {
		in.scenario(scenarios.Cluster(t, name))
	}
	if os.Getenv("CI") == "true" {
		for _, name := range hostScenarios {
			in.scenario(scenarios.Cluster(t, name))
		}
		in.scenario(recordedPods(t))
		if !in.planned {
			t.Error("no hostile text reached the steps of a plan")
		}
		for _, kind := range show.Texts(in.kinds) {
			if attacked := in.attacked[kind] != nil; attacked == (unreachedKinds[kind] != "") {
				t.Errorf("%q: attacked is %t; add a scenario that suggests it, or correct unreachedKinds", kind, attacked)
			}
		}
	}
	shownOn := map[string][]outlet{}
	for where, lines := range in.lines {
		for _, line := range show.Only(lines, isHostile) {
			shownOn[line] = show.Only([]outlet{onTerminal, inJSON, overMCP, onPage, inMarkdown, inCSV}, func(s outlet) bool {
				return s == where || slices.Contains(shownOn[line], s)
			})
		}
	}
	lines := slices.Sorted(maps.Keys(shownOn))
	for _, kind := range guestKinds {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, kind+" ") && len(shownOn[line]) == 6 }) {
			t.Errorf("no %q with hostile text is shown alike on every outlet", kind)
		}
	}
	programs := slices.Compact(slices.Sorted(slices.Values(show.Each(in.intended, func(argv []string) string { return argv[0] }))))
	for _, shell := range []string{"sh", "bash", "zsh -f", "fish -N", "tcsh -f", "ksh", "mksh", "busybox sh"} {
		t.Run(strings.Fields(shell)[0], func(t *testing.T) {
			for i, started := range newStubShell(t, shell, programs).pasteThroughSSH(lines) {
				unintended := func(argv []string) bool {
					return !slices.ContainsFunc(in.intended, func(want []string) bool { return slices.Equal(argv, want) })
				}
				if len(started) != 1+strings.Count(lines[i], " && ") || slices.ContainsFunc(started, unintended) {
					t.Errorf("%v: %s\nstarted %q", shownOn[lines[i]], lines[i], started)
				}
			}
		})
	}
	t.Run("with the advice", func(t *testing.T) {
		shell := newStubShell(t, "sh", programs)
		for _, fix := range slices.Compact(slices.Sorted(slices.Values(show.Only(in.fixes, isHostile)))) {
			if out, _ := shell.output(fix + "\n"); strings.Contains("\036"+out, "\036"+canary+"\037") {
				t.Errorf("the canary ran: %s", fix)
			}
		}
	})
}

func TestACommandForAnotherMachineDoesNotRunHere(t *testing.T) {
	there := judge.Command{Line: "qm start 100", Host: "pve2", OnHost: true}
	remedy := judge.Remedy{Commands: []judge.Command{{Line: "pvelens cluster"}, there, there}}
	for _, shell := range []string{"sh", "zsh -f -i", "fish -N"} {
		t.Run(strings.Fields(shell)[0], func(t *testing.T) {
			out, _ := newStubShell(t, shell, []string{"pvelens", "qm"}).output(strings.TrimPrefix(remedy.String(), "Run: ") + "\n")
			if !strings.Contains(out, "pvelens\037cluster\037\036") || strings.Contains(out, "qm\037") {
				t.Errorf("%s\nstarted %q", &remedy, out)
			}
		})
	}
}
