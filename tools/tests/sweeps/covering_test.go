package sweeps

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
)

// coveringFile lists the scenarios on which CI runs the expensive tests.
const coveringFile = moduleRoot + "fixtures/scenarios/covering.txt"

// A feature is something that a scenario exercises: a finding with one severity, or a command.
type feature struct {
	code     string
	severity judge.Severity
	command  string
}

func (f feature) String() string {
	if f.command != "" {
		return "the command " + f.command
	}
	return strings.TrimSpace("the finding " + f.code + " " + string(f.severity))
}

type features map[feature]bool

// featuresOf collects the findings in answers, and the commands that were sent for them.
func featuresOf(t *testing.T, env *session.Env, answers []harness.Exchange) features {
	all := features{}
	for _, e := range answers {
		for _, f := range e.Findings() {
			all[feature{code: f.Code, severity: f.Severity}] = true
		}
	}
	for id := range harness.CommandCounts(t, env) {
		all[feature{command: id}] = true
	}
	return all
}

const needsRememberedIDs = "it needs the containers of an earlier call; TestRoundsInTheUsualHomelab has them"

// beyondScenarios holds the finding codes and commands that no scenario can reach, with the reason.
var beyondScenarios = map[string]string{
	"SMART_CABLE":           "it needs an earlier scan's readings; TestRepeatedScansLeaveAnIdleDiskAlone has them",
	"SITE_INTERMITTENT":     "it needs earlier probes; TestASiteThatFailsEveryOtherRequestIsOneWarning has them",
	"SITE_SLOW":             "it needs earlier probes; TestASiteThatStaysSlowIsAWarning has them",
	"qemu-docker-logs-tail": "scenarios answer no bundle; TestPerlStartsOfAVMHomelab does",

	"qemu-docker-survey":          needsRememberedIDs,
	"qemu-docker-settings-survey": "scenarios answer no bundle; TestRoundsInTheUsualHomelab does",

	"lxc-ping":       needsNetworkWithoutNode,
	"lxc-neighbours": needsNetworkWithoutNode,

	"GATE_OUTDATED": needsRefusal,
	"SUDO_REFUSED":  needsRefusal,

	"qemu-container-sockets":     "it needs a VM's own SSH; TestAListReadsOnlyTheSocketsThatItShows has it",
	"qemu-docker-objects":        "it needs a search that fails; TestImagesOfAVMAreListedAlthoughTheSearchFails has one",
	"lxc-busybox-compose-files":  needsBusyBoxDocker,
	"qemu-busybox-compose-files": needsBusyBoxDocker,
	"host-busybox-compose-files": needsBusyBoxDocker,

	"qemu-host-keys": "only init sends it; the tests in init_vmkeys_linux_test.go have it",

	"qemu-journal": "it needs a journalctl without --grep; TestEveryFormHasAUser has one",

	"processes-by-pid":    needsFlood,
	"lxc-services-by-pid": needsFlood,
	"node-access-by-pid":  needsFlood,

	"qemu-rootless-docker-containers": needsRootless,
	"lxc-rootless-docker-containers":  needsRootless,
	"host-rootless-docker-containers": needsRootless,
	"qemu-rootless-docker-settings":   needsRootless,
	"lxc-rootless-docker-settings":    needsRootless,
	"host-rootless-docker-settings":   needsRootless,
	"lxc-rootless-docker-logs":        needsRootless,
	"qemu-rootless-docker-logs":       needsRootless,
	"host-rootless-docker-logs":       needsRootless,

	"lxc-rootless-docker-image-inspect":  needsRootlessImages,
	"qemu-rootless-docker-image-inspect": needsRootlessImages,
	"host-rootless-docker-image-inspect": needsRootlessImages,

	"qemu-pod-files":     needsPods,
	"lxc-podman-files":   needsPods,
	"qemu-podman-files":  needsPods,
	"lxc-named-journal":  needsPods,
	"qemu-named-journal": needsPods,

	"host-mount-points":  needsDeadShare,
	"host-trees":         needsDeadShare,
	"qemu-trees":         needsDeadShare,
	"qemu-busybox-trees": needsDeadShare,
}

const needsRefusal = "it needs a gate or sudo that refuses; TestAMonitorSaysOnceThatItIsRefused has both"

const needsBusyBoxDocker = "it needs a search that BusyBox rejects; TestAMachineWithoutGNUsToolsIsSearchedAllTheSame has one"

const needsDeadShare = "it needs a share that blocks; TestADeadShareHidesOnlyItsDirectory has one"

const needsRootless = "scenarios answer no bundle; TestRootlessDockerOnEveryRoute does"

const needsRootlessImages = "scenarios answer no bundle; TestImagesOfRootlessDocker does"

const needsPods = "only a recording of the real programs answers it; the tests in pods_test.go have one"

const needsFlood = "it needs megabytes of output; TestAFloodConcernsOnlyItsContainer has them"

// coverage holds the features of each scenario, by its name.
type coverage map[string]features

// missedBy returns the features that only scenarios other than the named ones have.
func (c coverage) missedBy(names []string) features {
	missed := features{}
	for _, has := range c {
		maps.Copy(missed, has)
	}
	for _, name := range names {
		maps.DeleteFunc(missed, func(f feature, _ bool) bool { return c[name][f] })
	}
	return missed
}

// coveringSet returns few scenarios that together have every feature. It starts from an earlier
// set, so that a new scenario changes few lines of the file, and always keeps the demo.
func (c coverage) coveringSet(earlier []string) []string {
	set := slices.DeleteFunc(append(slices.Clone(earlier), "homelab"), func(name string) bool { return c[name] == nil })
	names := slices.Sorted(maps.Keys(c))
	for missed := c.missedBy(set); len(missed) > 0; {
		gains := map[string]int{}
		for _, name := range names {
			for f := range c[name] {
				if missed[f] {
					gains[name]++
				}
			}
		}
		best := slices.MaxFunc(names, func(a, b string) int { return cmp.Compare(gains[a], gains[b]) })
		set = append(set, best)
		maps.DeleteFunc(missed, func(f feature, _ bool) bool { return c[best][f] })
	}
	slices.Sort(set)
	return c.withoutRedundant(slices.Compact(set))
}

// withoutRedundant removes each scenario whose features the rest of the set has too.
func (c coverage) withoutRedundant(set []string) (needed []string) {
	holders := map[feature]int{}
	for _, name := range set {
		for f := range c[name] {
			holders[f]++
		}
	}
	for _, name := range set {
		has := slices.Collect(maps.Keys(c[name]))
		if name == "homelab" || slices.ContainsFunc(has, func(f feature) bool { return holders[f] == 1 }) {
			needed = append(needed, name)
			continue
		}
		for _, f := range has {
			holders[f]--
		}
	}
	return needed
}

// reachesEverything fails if a finding code or a command has no scenario.
func (c coverage) reachesEverything(t *testing.T) {
	reached := map[string]bool{}
	for f := range c.missedBy(nil) {
		reached[cmp.Or(f.code, f.command)] = true
	}
	var wanted []string
	for _, rule := range judge.Catalogue {
		wanted = append(wanted, rule.Code)
	}
	for _, form := range allowlist.Forms() {
		wanted = append(wanted, form.ID)
	}
	for _, name := range wanted {
		switch _, excused := beyondScenarios[name]; {
		case !reached[name] && !excused:
			t.Errorf("no scenario reaches %s", name)
		case reached[name] && excused:
			t.Errorf("a scenario reaches %s: remove it from beyondScenarios", name)
		}
	}
}

func storedCoveringSet(t *testing.T) []string {
	text, err := os.ReadFile(coveringFile)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(text))
}

// matchesCoveringFile fails if the covering set is stale. With -update, it writes the set.
func (c coverage) matchesCoveringFile(t *testing.T) {
	listed := storedCoveringSet(t)
	if *harness.Update {
		if err := os.WriteFile(coveringFile, []byte(strings.Join(c.coveringSet(listed), "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	needed := c.withoutRedundant(listed)
	for _, name := range listed {
		switch {
		case c[name] == nil:
			t.Errorf("it lists %s, which is no scenario", name)
		case !slices.Contains(needed, name):
			t.Errorf("it lists %s, which adds nothing to the others", name)
		}
	}
	for f := range c.missedBy(listed) {
		t.Errorf("it lacks %s", f)
	}
	if t.Failed() {
		t.Logf("%s is stale: run go test ./tools/tests/sweeps -run TestScenariosAreJudgedRightly -update", coveringFile)
	}
}

func TestCoveringSet(t *testing.T) {
	has := func(commands ...string) features {
		all := features{}
		for _, command := range commands {
			all[feature{command: command}] = true
		}
		return all
	}
	c := coverage{
		"homelab": has("a"),
		"both":    has("a", "b", "c"),
		"first":   has("b"),
		"rare":    has("d"),
		"twin":    has("d"),
	}
	for _, tt := range []struct{ name, earlier, want string }{
		{"from nothing", "", "both homelab rare"},
		{"an earlier choice is kept", "both homelab twin", "both homelab twin"},
		{"removed and redundant scenarios are dropped", "first gone rare", "both homelab rare"},
	} {
		if got := strings.Join(c.coveringSet(strings.Fields(tt.earlier)), " "); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
	if missed := c.missedBy([]string{"first", "rare"}); !maps.Equal(missed, has("a", "c")) {
		t.Errorf("missed %v, want a and c", missed)
	}
}
