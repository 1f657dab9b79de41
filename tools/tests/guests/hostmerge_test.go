package guests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/why"
	"pvelens/transport"
)

const listedHost = "root@apps.example.org"

// A listedGuest is VM 102, or CT 103, with an entry in docker_hosts.
type listedGuest struct {
	isLXC, hasCrashed  bool
	user, allow, mac   string
	logs, ignore       []string
	hostDown, nodeDown bool
	noAgent, isClone   bool
	nodeGate           bool // which refuses logs
	inVMs              bool
	isUnknown          bool // it shows no MAC address of a guest, and so stays a host
	history            string
	ago                time.Duration
}

func (g listedGuest) vmid() int {
	if g.isLXC {
		return 103
	}
	return 102
}

// ownSSH answers a VM's commands as the guest would without its agent.
type ownSSH struct{ host, node fixtures.Source }

func (s ownSSH) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if c.InVM(102) == nil {
		return s.host.Answer(c)
	}
	wrapped, ok := s.node.Answer(c)
	inner, err := parse.QemuGuestExec(wrapped.Stdout)
	if err != nil {
		return wrapped, ok
	}
	return fixtures.Answer{Exit: inner.Exit, Stdout: inner.Stdout, Stderr: inner.Stderr}, ok
}

func (g listedGuest) scenario(t *testing.T) fixtures.Scenario {
	lab := harness.NewVMHomelab(2)
	if g.hasCrashed {
		lab.Containers[3].Crashed, lab.Failing = true, "https://app1.example.org"
	}
	lab.AlsoHost = "box"
	if g.mac == "" {
		g.mac = fmt.Sprintf("bc:24:11:00:00:%x", g.vmid())
	}
	if !g.isUnknown {
		lab.Entries["box/host-macs.out"] = "==> /sys/devices/virtual/net/eth0/address <==\n" + g.mac + "\n"
	}
	sc := lab.Scenario(t)
	if g.isLXC {
		sc = lab.DockerGuest.Scenario(t)
	}
	if sc.Logs = false; g.history != "" {
		sc.Baseline = ""
	}
	node, host := &sc.Machines[0], &sc.Machines[1]
	sc.Machines[0] = harness.WithBundles(harness.ScenarioOf(*node)).Machines[0]
	host.Name, host.Source, host.User = listedHost, ownSSH{host.Source, node.Source}, g.user
	host.Address = fmt.Sprint("10.20.0.", g.vmid())
	if g.hostDown {
		host.Behaviour = fixtures.Refuses
	}
	if g.nodeDown {
		node.Behaviour = fixtures.Refuses
	}
	return sc
}

func (g listedGuest) spoil(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	refusal := func(class allowlist.Class) fixtures.Answer {
		return fixtures.Answer{Exit: 126, Stderr: fmt.Appendf(nil, "pvelens-gate: refused (%s): no\n", class)}
	}
	switch onHost := machine == listedHost; {
	case g.nodeGate && !onHost && c.NeedsLogAccess():
		return refusal(allowlist.NoLogs)
	case g.noAgent && (c.ID() == "guest-configs" || c.ID() == "qemu-config"):
		a.Stdout = []byte(strings.NewReplacer("agent: 1", "agent: 0", "agent: enabled=1", "agent: enabled=0").Replace(string(a.Stdout)))
	case g.isClone && onHost:
		a.Stdout = []byte(strings.ReplaceAll(string(a.Stdout), "T14:00:00Z", "T14:30:00Z"))
	}
	return a
}

func (g listedGuest) env(t *testing.T) *session.Env {
	sc := g.scenario(t)
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: g.spoil})
	b, _ := env.Open("") // a replay always opens
	b.Profile.Allow, b.Profile.Logs.Only, b.Profile.Ignore = g.allow, g.logs, g.ignore
	b.Source, b.History, b.Now = "", g.history, func() time.Time { return sc.Clock.Add(-g.ago) }
	b.VMHost = func(ctx context.Context, vm profiles.VM) (*transport.Host, error) {
		return b.Host(ctx, vm.Destination, allowlist.VM)
	}
	if g.inVMs {
		b.Profile.VMs = []profiles.VM{{VMID: 102, Destination: listedHost}}
	}
	return env
}

// placesOfWiki returns the subject of each machine that lists the container wiki.
func placesOfWiki(t *testing.T, env *session.Env, args string) string {
	t.Helper()
	var subjects []string
	for _, c := range harness.MustCall[*containers.ContainerList](t, env, "list_guest_containers", args).Items {
		if c.Name == "wiki" {
			subjects = append(subjects, c.Where.Subject(""))
		}
	}
	slices.Sort(subjects)
	return strings.Join(subjects, " ")
}

// receivers returns the machines that were sent some commands.
func receivers(t *testing.T, env *session.Env, counts func(allowlist.Command) bool) string {
	cluster, _ := collecttest.Behind(t, env)
	var machines []string
	for _, seen := range cluster.Seen() {
		if counts(seen.Command) {
			machines = append(machines, seen.Machine)
		}
	}
	slices.Sort(machines)
	return strings.Join(slices.Compact(machines), " ")
}

func isForVM(c allowlist.Command) bool { return c.InVM(102) != nil }

func TestAListedGuestIsCountedOnce(t *testing.T) {
	for name, g := range testbed.QuickEntries(3, map[string]listedGuest{
		"VM":                     {},
		"no agent":               {noAgent: true},
		"no agent, docker group": {noAgent: true, user: "anna"},
		"in vms too":             {inVMs: true},
		"allow node":             {allow: "node"},
		"LXC":                    {isLXC: true},
		"LXC, allow node":        {isLXC: true, allow: "node"},
	}) {
		t.Run(name, func(t *testing.T) {
			g.history = t.TempDir()
			env, want := g.env(t), fmt.Sprint("guest/", g.vmid())
			for _, args := range []string{`{"host":"apps.example.org"}`, `{}`, `{"guest":"` + listedHost + `"}`} {
				if got := placesOfWiki(t, env, args); got != want {
					t.Errorf("%s: wiki runs on %q, want %s", args, got, want)
				}
			}
			harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"project":"wiki"}`)
			for _, subject := range []string{harness.WikiURL, "host/" + listedHost, listedHost + "/wiki"} {
				r := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(subject))
				if text, _ := toolkit.Encode(r); !strings.Contains(string(text), want) {
					t.Errorf("why %s is not about %s: %s", subject, want, r.Conclusion.Sentence)
				}
			}
		})
	}
}

func TestAnotherMachineIsNotMerged(t *testing.T) {
	for name, g := range map[string]listedGuest{
		"another MAC address":       {mac: "02:00:00:00:00:01"},
		"a clone with the same MAC": {isClone: true},
	} {
		g.history = t.TempDir()
		placesOfWiki(t, g.env(t), `{}`)
		env := g.env(t)
		if got := placesOfWiki(t, env, `{}`); got != "guest/102 host/"+listedHost || receivers(t, env, isForVM) != "birch" {
			t.Errorf("%s: wiki runs on %q, and %q answered for the VM", name, got, receivers(t, env, isForVM))
		}
		if n := harness.CommandCounts(t, env)["host-macs"]; n > 0 {
			t.Errorf("%s: a second process identified the host again", name)
		}
	}
}

func TestAMergeIsRemembered(t *testing.T) {
	dir := t.TempDir()
	placesOfWiki(t, listedGuest{history: dir, ago: 4 * time.Hour}.env(t), `{}`)

	env := listedGuest{history: dir, ago: 2 * time.Hour}.env(t)
	if placesOfWiki(t, env, `{}`); receivers(t, env, isForVM) != listedHost {
		t.Errorf("the VM was read through %q", receivers(t, env, isForVM))
	}
	for _, nodeDown := range []bool{false, true} {
		_, look := harness.ScanForLosses(t, listedGuest{history: dir, hostDown: true, nodeDown: nodeDown}.env(t))
		for _, f := range look.Findings {
			if strings.Contains(f.Subject, listedHost) {
				t.Errorf("the host is back as a machine: %s", f.Message)
			}
		}
	}
	if got := placesOfWiki(t, listedGuest{history: dir, nodeDown: true}.env(t), `{}`); got != "host/"+listedHost {
		t.Errorf("without its node, wiki runs on %q", got)
	}
	moved := listedGuest{history: dir, ago: -2 * time.Hour, mac: "02:00:00:00:00:01"}
	if got := placesOfWiki(t, moved.env(t), `{}`); got != "guest/102 host/"+listedHost {
		t.Errorf("after the name has moved to another machine, wiki runs on %q", got)
	}
}

func TestAMergeNeitherGrantsNorTakesLogAccess(t *testing.T) {
	for _, tt := range []struct {
		listedGuest
		asked   string
		answers bool
	}{
		{listedGuest{logs: []string{"101"}}, "", false},
		{listedGuest{logs: []string{"102"}}, "birch", true},
		{listedGuest{logs: []string{"102"}, noAgent: true}, "", false},
		{listedGuest{logs: []string{"102"}, allow: "node"}, "", false},
		{listedGuest{logs: []string{"102"}, nodeGate: true}, "birch", false},
		{listedGuest{logs: []string{listedHost}}, listedHost, true},
		{listedGuest{logs: []string{listedHost}, isLXC: true}, listedHost, true},
	} {
		env := tt.env(t)
		r, err := harness.Call(t, env, "get_logs", harness.SubjectArgs(fmt.Sprint(tt.vmid(), "/wiki")))
		answers := err == nil && r.Head().Complete
		if asked := receivers(t, env, allowlist.Command.NeedsLogAccess); asked != tt.asked || answers != tt.answers {
			t.Errorf("%+v: asked %q, answered %t (%v)", tt, asked, answers, err)
		}
	}
}

func TestStoredStateFollowsAMerge(t *testing.T) {
	for _, noAgent := range []bool{false, true} {
		g := listedGuest{noAgent: noAgent, hasCrashed: true, history: t.TempDir(), isUnknown: true, ago: 61 * time.Minute}
		folder := history.Folder(g.history)
		scan := func(before *history.Look, subject string) (*history.Look, *history.Finding) {
			_, look := harness.ScanForLosses(t, g.env(t))
			look = look.After(before)
			if i := slices.IndexFunc(look.Findings, func(f history.Finding) bool { return f.Subject == subject && f.Code == "DOCKER_EXITED_NONZERO" }); i >= 0 {
				return look, &look.Findings[i]
			}
			return look, nil
		}
		before, crash := scan(nil, "stack/"+listedHost+"/app1")
		if crash == nil {
			t.Fatalf("the host has no finding: %+v", before.Findings)
		}
		until := before.At().Add(24 * time.Hour)
		pause := func([]history.Pause) []history.Pause {
			return []history.Pause{{Place: "host/" + listedHost, Until: until}}
		}
		if err := folder.ChangePauses(before.At(), pause); err != nil {
			t.Fatal(err)
		}

		g.isUnknown, g.ago = false, 0
		after, merged := scan(before, "stack/102/app1")
		if merged == nil || merged.Since != crash.Since {
			t.Fatalf("the alert did not continue: %+v", merged)
		}
		if !strings.Contains(merged.Fix, "ssh "+listedHost+" docker logs") { // that login works as root
			t.Errorf("no agent: %t; fix: %s", noAgent, merged.Fix)
		}
		for _, news := range history.News(before, after, judge.Warning) {
			t.Errorf("news: %s %s", news.What, news.Sentence())
		}
		for _, change := range history.Changes(before, after) {
			if change.Key != history.Containers { // which changes does not show
				t.Errorf("change: %+v", change)
			}
		}
		if pauses, _ := folder.Pauses(after.At()); len(pauses) != 1 || pauses[0].Place != "birch/guest/102" {
			t.Errorf("pauses: %+v", pauses)
		}

		if err := folder.SetAccepted(after.At(), history.Accept(&crash.Finding, crash.Place, before.PlainName(crash), until, "known")); err != nil {
			t.Fatal(err)
		}
		if _, f := scan(nil, "stack/102/app1"); f == nil || f.Accepted == "" {
			t.Errorf("the acceptance was lost: %+v", f)
		}
		g.ignore = []string{crash.Code + ":" + listedHost + "/app1"}
		if _, f := scan(nil, "stack/102/app1"); f != nil {
			t.Errorf("ignore was lost: %s", f.Message)
		}
	}
}

func TestAMergedHostStaysExcludedFromProbes(t *testing.T) {
	env := listedGuest{}.env(t)
	_, profile := collecttest.Behind(t, env)
	profile.ProbeExclude = []string{"host/apps"}
	harness.InSession(t, env, func(s *session.Session) error {
		inv, err := collect.ReadInventory(s, inventory.NeedConfigs)
		for machine, want := range map[string]bool{"guest/102": true, "guest/103": false} {
			if got := probes.IsExcluded(s, inv, probe.Request{Machine: machine}); got != want {
				t.Errorf("%s excluded: %t", machine, got)
			}
		}
		return err
	})
}

func TestASiteThatFailsDuringTheMergeIsReported(t *testing.T) {
	dir := t.TempDir()
	harness.ScanForLosses(t, listedGuest{noAgent: true, isUnknown: true, history: dir, ago: 61 * time.Minute}.env(t))
	_, look := harness.ScanForLosses(t, listedGuest{noAgent: true, hasCrashed: true, history: dir}.env(t))
	sites := show.Only(look.Findings, func(f history.Finding) bool { return strings.HasPrefix(f.Code, "SITE_") })
	if len(sites) != 1 || sites[0].Code != "SITE_DOWN" || !strings.Contains(sites[0].Message, "VM 102") {
		t.Errorf("want one outage in VM 102: %q", show.Each(sites, func(f history.Finding) string { return f.Code + " " + f.Message }))
	}
}
