package sweeps

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
)

// sentElsewhere holds the commands of the level reports that no report sends to these scenarios, with the reason.
var sentElsewhere = map[string]string{
	"probe":          "the transport sends it on each real connection",
	"lock-probe":     "doctor tests the gate with it",
	"gate-version":   "doctor tests the gate with it",
	"lxc-ping":       needsNetworkWithoutNode,
	"lxc-neighbours": needsNetworkWithoutNode,
	"node-tasks":     "it needs a guest that was replaced since the last call",

	"lxc-busybox-compose-files":  needsBusyBox,
	"qemu-busybox-compose-files": needsBusyBox,
}

const needsBusyBox = "it needs a guest without GNU's tools; TestAMachineWithoutGNUsToolsIsSearchedAllTheSame has one"

const needsNetworkWithoutNode = "it needs a network in which only guests have addresses; TestGuestsProbeWhereNoNodeHasAnAddress has one"

// beyondReports holds the commands by which a report can know more at the default level. docs/gate.md names
// their subjects. Any other command that a report sends must be in the level.
var beyondReports = slices.Concat(
	// Podman and Kubernetes.
	[]string{"lxc-podman-ps", "qemu-podman-ps", "qemu-podman-storage", "lxc-pod-files"},
	// The backups of a stack's mounts.
	[]string{"local-files", "storage-files", "backups", "content", "node-proc", "lxc-mountinfo", "backup-logs"},
	// Rare servers and layouts.
	[]string{"lxc-dhcp-kea", "qemu-busybox-proxy-config"},
	// What is asked once the usual source has failed.
	[]string{"lxc-list", "qemu-list", "resources", "corosync", "listeners", "qemu-agent-log", "qemu-processes", "qemu-services", "lxc-docker-groups", "qemu-docker-groups"},
)

// A reportAnswer is what the comparison needs of any report.
type reportAnswer struct {
	Verdict string
	Free    []json.RawMessage
	Items   []struct {
		VMID                 int
		Name, Address, Stack string
	}

	text   string // the JSON, or the error
	fields map[string]json.RawMessage
}

// A homelabAtLevel asks one scenario at one level, and remembers what it learns, as a real profile does.
type homelabAtLevel struct {
	t   *testing.T
	env *session.Env
}

func atLevel(t *testing.T, sc fixtures.Scenario, allow allowlist.Reach) homelabAtLevel {
	env := harness.WithHistoryAt(t, harness.WithBundles(sc), t.TempDir(), 0)
	env.Uncut = true // as on the command line, so that no size limit hides a difference
	_, profile := collecttest.Behind(t, env)
	profile.Allow, profile.PermittedNetworks = string(allow), append(profile.PermittedNetworks, netip.MustParsePrefix("10.0.0.0/8"))
	return homelabAtLevel{t, env}
}

func (h homelabAtLevel) ask(tool toolkit.Tool, args string) (a reportAnswer) {
	result, err := tool.Call(h.t.Context(), h.env, []byte(args))
	if err != nil {
		a.text = err.Error()
		return a
	}
	text, err := toolkit.Encode(result)
	if err := cmp.Or(err, json.Unmarshal(text, &a.fields), json.Unmarshal(text, &a)); err != nil {
		h.t.Fatal(tool.Name, err)
	}
	// Whether an offline node has refused its connection before the answer is ready is left to chance.
	a.fields["problems"], _ = json.Marshal(show.Only(result.Head().Problems, func(p show.Problem) bool { return p.Cause != show.CauseSSHRefused }))
	delete(a.fields, "reused_age_s")
	a.text = string(text)
	return a
}

// hasReadMore reports whether the homelab has a Docker host, or has been sent a command of beyondReports.
func (h homelabAtLevel) hasReadMore() bool {
	_, profile := collecttest.Behind(h.t, h.env)
	sent := harness.CommandCounts(h.t, h.env)
	return len(profile.DockerHosts) > 0 || slices.ContainsFunc(beyondReports, func(id string) bool { return sent[id] > 0 })
}

// A rememberingSource runs a scenario's real programs once for both levels.
type rememberingSource struct {
	fixtures.Source
	answers *sync.Map
}

func (s rememberingSource) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	answer, _ := s.answers.LoadOrStore(strings.Join(c.Argv(), " "), sync.OnceValues(func() (fixtures.Answer, bool) { return s.Source.Answer(c) }))
	return answer.(func() (fixtures.Answer, bool))()
}

func remembering(sc fixtures.Scenario) fixtures.Scenario {
	sc.Machines = slices.Clone(sc.Machines)
	for i, m := range sc.Machines {
		if m.Source != nil {
			sc.Machines[i].Source = rememberingSource{m.Source, &sync.Map{}}
		}
	}
	return sc
}

// withAllColumns reads what any filter or column needs.
func withAllColumns(t *testing.T, tool toolkit.Tool) toolkit.Tool {
	wide, err := tool.Select(column.Selection{Wide: true, Added: show.Each(tool.Columns(), func(p toolkit.Param) string { return p.Name })})
	if err != nil {
		t.Fatal(err)
	}
	return wide
}

// TestTheLevelReportsGivesTheSameAnswers asks each scenario for the reports at the default level and at reports.
func TestTheLevelReportsGivesTheSameAnswers(t *testing.T) {
	var mu sync.Mutex
	sent, compared := map[string]int{}, 0
	names := slices.Compact(slices.Sorted(slices.Values(append(scenarios.Sample(), withRareReportCommands...))))
	t.Run("scenarios", func(t *testing.T) {
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				sc := remembering(scenarios.Cluster(t, name))
				usual, narrow := atLevel(t, sc, allowlist.Guests), atLevel(t, sc, allowlist.Reports)
				compareReports(t, usual, narrow, inquiries(t, name))
				mu.Lock()
				defer mu.Unlock()
				compared++
				maps.Copy(sent, harness.CommandCounts(t, narrow.env))
			})
		}
	})
	if os.Getenv("CI") != "true" || compared < len(names) {
		return
	}
	for _, f := range allowlist.FormsWithin(allowlist.Reports) {
		if _, isExcused := sentElsewhere[f.ID]; !isExcused && sent[f.ID] == 0 {
			t.Errorf("no report sends %s: remove it from the level", f.ID)
		}
	}
}

// withRareReportCommands are scenarios in which the reports send what they may not in the covering set.
var withRareReportCommands = []string{"address-community-scripts", "address-other-vlans", "dhcp-kea-in-vm", "dhcp-servers", "sites-docker"}

func compareReports(t *testing.T, usual, narrow homelabAtLevel, own []harness.Expectation) {
	compare := func(tool toolkit.Tool, format string, values ...any) reportAnswer {
		args := fmt.Sprintf(format, values...)
		want, got := usual.ask(tool, args), narrow.ask(tool, args)
		if faults := faultsAtLevel(want, got, usual.hasReadMore()); faults != nil {
			t.Errorf("%s %s: %s", tool.Name, args, strings.Join(faults, "; "))
		}
		return want
	}
	for _, q := range own {
		if tool, args, _ := strings.Cut(q.Question, " "); slices.Contains([]string{"find_free_address", "check_ip_availability", "free_port"}, tool) {
			compare(harness.Tool(tool), "%s", args)
		}
	}
	list := compare(withAllColumns(t, guests.GuestsTool), `{}`)
	compare(harness.Tool("list_guests"), `{}`)
	compare(harness.Tool("list_nodes"), `{}`)
	compare(withAllColumns(t, harness.Tool("stacks")), `{}`)
	stacks := compare(harness.Tool("list_stacks"), `{}`)
	containers := compare(harness.Tool("list_guest_containers"), `{}`)
	for _, stack := range stacks.Items[:min(len(stacks.Items), 1)] {
		compare(harness.Tool("inspect_compose_stack"), `{"project":%q}`, stack.Stack)
	}
	for _, container := range containers.Items[:min(len(containers.Items), 1)] {
		compare(harness.Tool("ip"), `{"name":%q}`, container.Name)
	}
	for _, guest := range list.Items[:min(len(list.Items), 2)] {
		compare(harness.Tool("ip"), `{"name":"%d"}`, guest.VMID)
		compare(harness.Tool("free_port"), `{"guest":"%d","range":"80-9999","count":3}`, guest.VMID)
	}
	addresses := compare(harness.Tool("list_addresses"), `{"observe":true}`)
	for _, row := range addresses.Items[:min(len(addresses.Items), 1)] {
		if a := netip.MustParseAddr(row.Address); a.Is4() {
			network := netip.PrefixFrom(a, 24).Masked()
			compare(harness.Tool("find_free_address"), `{"network":"%s","count":2}`, network)
			compare(harness.Tool("check_ip_availability"), `{"address":"%s"}`, a)
		}
	}
}

// faultsAtLevel compares the answer at the level reports with the usual one. They must be equal, unless the
// usual one has read more. Then the other must say so, and may claim nothing that the usual one does not.
func faultsAtLevel(usual, narrow reportAnswer, hasReadMore bool) (faults []string) {
	var differing []string
	for _, name := range slices.Concat(slices.Collect(maps.Keys(usual.fields)), slices.Collect(maps.Keys(narrow.fields))) {
		if !bytes.Equal(usual.fields[name], narrow.fields[name]) {
			differing = show.AppendOnce(differing, name)
		}
	}
	if differing == nil && (usual.fields != nil || usual.text == narrow.text) {
		return nil
	}
	if !hasReadMore {
		faults = append(faults, "the answers differ although the level has all that is needed")
	}
	isNamed := strings.Contains(narrow.text, "does not allow") || strings.Contains(narrow.text, "access level excludes")
	if onlyLacksOtherMachines := slices.Equal(differing, []string{"note"}); !isNamed && !onlyLacksOtherMachines {
		faults = append(faults, "the answer does not say what the level has excluded")
	}
	for _, free := range narrow.Free {
		if !slices.ContainsFunc(usual.Free, func(other json.RawMessage) bool { return bytes.Equal(other, free) }) {
			faults = append(faults, fmt.Sprintf("%s is free only at the level", free))
		}
	}
	if narrow.Verdict == model.Free && usual.Verdict != model.Free {
		faults = append(faults, "the address is free only at the level")
	}
	if faults != nil {
		faults = append(faults, fmt.Sprintf("in %v\nusual:   %.1500s\nreports: %.1500s", differing, usual.text, narrow.text))
	}
	return faults
}

// A reader may do without a command, as that of Compose files does without a further filesystem.
func TestNothingIsFreeOnceAGateHasExcludedAnything(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ scenario, tool, args string }{
		{"address-community-scripts", "find_free_address", `{"network":"10.0.0.0/24","after":"10.0.0.49"}`},
		{"sound-homelab", "free_port", `{"guest":"101"}`},
	} {
		sc, tool, args := remembering(scenarios.Cluster(t, tt.scenario)), tt.tool, tt.args
		ask := func(refused string) (homelabAtLevel, reportAnswer) {
			gate := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if c.ID() != refused {
					return a
				}
				return fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: " + c.Form().Within("nothing").Error() + "\n")}
			}
			h := homelabAtLevel{t, collecttest.Replay(t, sc, fixtures.Options{Spoil: gate})}
			_, profile := collecttest.Behind(t, h.env)
			profile.PermittedNetworks = append(profile.PermittedNetworks, netip.MustParsePrefix("10.0.0.0/8"))
			return h, h.ask(harness.Tool(tool), args)
		}
		whole, answer := ask("")
		if len(answer.Free) == 0 {
			t.Fatalf("%s finds nothing free: %s", tool, answer.text)
		}
		for command := range harness.CommandCounts(t, whole.env) {
			onlyChoosesVMIDs := command == "vmid-rules"
			h, answer := ask(command)
			isReplaced := command == "lxc-runtime-traces" && harness.CommandCounts(t, h.env)["lxc-programs"] > 0
			if len(answer.Free) > 0 && !onlyChoosesVMIDs && !isReplaced {
				t.Errorf("%s: %s is free without %s", tool, answer.Free[0], command)
			}
		}
	}
}
