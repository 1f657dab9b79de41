package guests

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/setup"
	"pvelens/tools/topics/why"
	"pvelens/transport"
)

const lostSSH = "NODE_SILENT"

// A rejecter stands for a VM's sshd or sudo, and counts what it rejects.
type rejecter struct {
	isSudo bool
	count  atomic.Int64
}

func (r *rejecter) answer(_ context.Context, c allowlist.Command, result transport.Result) (transport.Result, error) {
	if r.isSudo && !c.Form().Raised(allowlist.Sudo) {
		return result, nil
	}
	r.count.Add(1)
	if r.isSudo {
		return transport.Result{Exit: 1, Stderr: []byte("sudo: a password is required\n")}, nil
	}
	return transport.Result{}, &transport.Error{Code: transport.AuthFailed, Message: "anna@apps refused 1 key"}
}

func newSudoVM(t *testing.T) *routedVM {
	vm := newRoutedVM(t)
	vm.history = t.TempDir()
	vm.host.Target.User, vm.host.Become = "anna", allowlist.Sudo
	return vm
}

func forLoginAndSudo(t *testing.T, test func(*testing.T, *routedVM, *rejecter)) {
	for name, isSudo := range map[string]bool{"login": false, "sudo": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				vm, r := newSudoVM(t), &rejecter{isSudo: isSudo}
				vm.ssh = r.answer
				test(t, vm, r)
			})
		})
	}
}

func TestARejectionIsNotRepeatedWhileTheAgentAnswers(t *testing.T) {
	forLoginAndSudo(t, func(t *testing.T, vm *routedVM, r *rejecter) {
		if vm.watch(vm.start(), lostSSH) {
			t.Error("an alert, although the agent answers")
		}
		for range 3 {
			time.Sleep(3 * time.Minute)
			vm.expect(vm.start(), askContainers, isComplete, hasWiki, "last tried at", "pvelens doctor")
		}
		if n := r.count.Load(); n != 1 {
			t.Errorf("%d rejections, want 1", n)
		}
		vm.ssh = nil
		if _, err := setup.Diagnose(t.Context(), vm.start(), "", false); err != nil {
			t.Fatal(err)
		}
		vm.expect(vm.start(), askContainers, hasWiki, "!"+hasNote)
	})
}

func TestARejectedRouteIsTriedWhenTheAgentDies(t *testing.T) {
	forLoginAndSudo(t, func(_ *testing.T, vm *routedVM, _ *rejecter) {
		vm.expect(vm.start(), askContainers, hasWiki, hasNote)
		vm.ssh, vm.agentError = nil, agentIsNotRunning
		vm.expect(vm.start(), askContainers, isComplete, hasWiki)
	})
}

func TestARememberedRejectionHidesNeitherTheOutageNorItsEnd(t *testing.T) {
	forLoginAndSudo(t, func(t *testing.T, vm *routedVM, r *rejecter) {
		vm.agentIsOff = true
		for i := range 5 {
			if !vm.watch(vm.start(), lostSSH) {
				t.Errorf("scan %d has no finding", i)
			}
		}
		if n := r.count.Load(); n != 3 {
			t.Errorf("%d rejections, want 3", n)
		}
		vm.ssh = nil
		if time.Sleep(10 * time.Minute); r.isSudo {
			time.Sleep(50 * time.Minute)
		}
		vm.watch(vm.start(), lostSSH)
		if slices.ContainsFunc(history.Folder(vm.history).Last().Findings, isLostSSH) {
			t.Error("the alert is still open")
		}
	})
}

func isLostSSH(f history.Finding) bool { return f.Code == lostSSH }

func TestAnotherKeyIsTriedAtOnce(t *testing.T) {
	vm := newSudoVM(t)
	vm.ssh = new(rejecter).answer
	vm.expect(vm.start(), askContainers, hasNote)
	vm.ssh, vm.host.Target.IdentityFiles = nil, []string{"/home/anna/.ssh/apps"}
	vm.expect(vm.start(), askContainers, hasWiki, "!"+hasNote)
}

func TestALostRouteIsAProblemButNoCause(t *testing.T) {
	vm, h := newSudoVM(t), harness.NewVMHomelab(2)
	h.Failing = harness.WikiURL
	vm.scenario, vm.agentIsOff, vm.ssh = routedHomelab(t, h), true, new(rejecter).answer
	vm.expect(vm.start(), `why {"subject":"102"}`, lostSSH)
	answer := harness.MustCall[*why.DiagnosisReport](t, vm.start(), "why", harness.SubjectArgs(harness.WikiURL)).Conclusion
	if _, reason, _ := strings.Cut(answer.Sentence, "because"); strings.Contains(reason, "queried over SSH") {
		t.Error(answer.Sentence)
	}
}

func TestAVMThatBootsOrIsLockedHasNotLostItsRoute(t *testing.T) {
	dir := t.TempDir()
	placesOfWiki(t, listedGuest{noAgent: true, history: dir}.env(t), `{}`)
	for name, change := range map[string]*strings.Replacer{
		"running": strings.NewReplacer(),
		"booting": strings.NewReplacer("14370:house", "200:house"),
		"locked":  strings.NewReplacer("ostype: l26", "lock: backup"),
	} {
		g := listedGuest{noAgent: true, history: dir, hostDown: true}
		_, look := harness.ScanForLosses(t, g.envWith(t, allowlist.AsIs, func(_ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = []byte(change.Replace(string(a.Stdout)))
			return a
		}))
		if found := slices.ContainsFunc(look.Findings, isLostSSH); found != (name == "running") {
			t.Errorf("%s: reported %t", name, found)
		}
	}
}

// envWith is env with a way for the host to become root, and with edited answers.
func (g listedGuest) envWith(t *testing.T, become allowlist.Become, edit func(machine string, _ allowlist.Command, _ fixtures.Answer) fixtures.Answer) *session.Env {
	env := g.env(t)
	edited, _ := collecttest.Replay(t, g.scenario(t), fixtures.Options{Spoil: func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return edit(machine, c, g.spoil(ctx, machine, c, a))
	}}).Open("") // a replay always opens
	b, _ := env.Open("")
	b.Connections, edited.Connections, b.Profile.Become = edited.Connections, b.Connections, string(become)
	edited.Profile.Logs = b.Profile.Logs
	b.Host = func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error) {
		host, err := edited.Host(ctx, destination, role)
		if err == nil && destination == listedHost {
			host.Become = become
		}
		return host, err
	}
	return env
}

// withSudoers is env for a host whose sudo refuses some commands.
func (g listedGuest) withSudoers(t *testing.T, refusals *atomic.Int64, refuses func(allowlist.Command) bool) *session.Env {
	return g.envWith(t, allowlist.Sudo, func(machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine != listedHost || !c.Form().Raised(allowlist.Sudo) || !refuses(c) {
			return a
		}
		refusals.Add(1)
		return fixtures.Answer{Exit: 1, Stderr: []byte("sudo: a password is required\n")}
	})
}

func TestAMergedHostKeepsTheCommandsThatItsSudoersRuleLists(t *testing.T) {
	for _, noAgent := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			g := listedGuest{user: "anna", noAgent: noAgent, history: t.TempDir(), logs: []string{listedHost, "102"}}
			var refusals atomic.Int64
			if _, look := harness.ScanForLosses(t, g.withSudoers(t, &refusals, isForVM)); !look.Watches() || slices.ContainsFunc(look.Findings, isLostSSH) {
				t.Errorf("no agent: %t; problems: %v", noAgent, look.Problems)
			}
			time.Sleep(48 * time.Hour)
			for _, question := range []string{askContainers, askServices, askLog, `inspect_compose_stack {"project":"wiki"}`} {
				if got := harness.Ask(t, g.withSudoers(t, &refusals, isForVM), question); !strings.Contains(got, isComplete) || !strings.Contains(got, "wiki") {
					t.Errorf("no agent: %t; %s: %.900s", noAgent, question, got)
				}
			}
			if n := refusals.Load(); n != 1 {
				t.Errorf("no agent: %t; %d refusals, want 1", noAgent, n)
			}
		})
	}
}

func TestBrokenSudoInAVMWithoutDockerAlertsAndResolves(t *testing.T) {
	for _, inVMs := range []bool{false, true} {
		g := listedGuest{user: "anna", noAgent: true, inVMs: inVMs, history: t.TempDir()}
		folder := history.Folder(g.history)
		for i, isBroken := range []bool{false, true, false} {
			env := g.envWith(t, allowlist.Sudo, func(machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if machine == listedHost && isBroken && c.Form().Raised(allowlist.Sudo) {
					return fixtures.Answer{Exit: 1, Stderr: []byte("sudo: a password is required\n")}
				}
				if machine == listedHost {
					a.Stdout = []byte(strings.NewReplacer("dockerd", "other", "/docker", "/other").Replace(string(a.Stdout)))
				}
				if a.NotRecorded && c.ID() == "host-mount-points" {
					return fixtures.Answer{Stdout: []byte("/proc/1/mounts:1: / ext4 \n")}
				}
				return a
			})
			if b, _ := env.Open(""); inVMs {
				b.Profile.DockerHosts = nil
			}
			_, look := harness.ScanForLosses(t, env)
			look = look.After(folder.Last())
			if err := folder.Add(look); err != nil {
				t.Fatal(err)
			}
			if slices.ContainsFunc(look.Findings, func(f history.Finding) bool { return isLostSSH(f) || f.Code == "DOCKER_UNREACHABLE" }) != isBroken {
				t.Errorf("in vms: %t; scan %d: %+v", inVMs, i, look.Findings)
			}
		}
	}
}

func TestADockerHostsRefusalOfSudoIsRemembered(t *testing.T) {
	g := listedGuest{user: "anna", isUnknown: true, history: t.TempDir()}
	var refusals atomic.Int64
	for range 5 {
		env := g.withSudoers(t, &refusals, func(allowlist.Command) bool { return true })
		if got := harness.Ask(t, env, `list_guest_containers {"host":"apps.example.org"}`); !strings.Contains(got, "sudo refused") {
			t.Error(got)
		}
	}
	if n := refusals.Load(); n != 3 {
		t.Errorf("%d refusals, want 3", n)
	}
}

func TestTheLossOfAMergedHostCanBeAcceptedOrIgnored(t *testing.T) {
	for g, want := range map[*listedGuest]judge.Severity{
		{}: judge.Warning, {noAgent: true}: judge.Critical, {noAgent: true, user: "anna"}: judge.Critical,
	} {
		g.history = t.TempDir()
		placesOfWiki(t, g.env(t), `{}`)
		g.hostDown = true
		_, look := harness.ScanForLosses(t, g.env(t))
		look = look.After(nil)
		i := slices.IndexFunc(look.Findings, isLostSSH)
		if i < 0 || look.Findings[i].Severity != want || look.Watches() == g.noAgent {
			t.Fatalf("%+v: heartbeat %t, findings %+v", g, look.Watches(), look.Findings)
		}
		f := &look.Findings[i]
		acceptance := history.Accept(&f.Finding, f.Place, look.PlainName(f), look.At().Add(time.Hour), "known")
		if err := history.Folder(g.history).SetAccepted(look.At(), acceptance); err != nil {
			t.Fatal(err)
		}
		if _, look = harness.ScanForLosses(t, g.env(t)); !look.Watches() {
			t.Errorf("%+v: no heartbeat after accepting: %+v", g, look.Problems)
		}
		g.ignore = []string{lostSSH + ":apps.example.org"}
		if _, look = harness.ScanForLosses(t, g.env(t)); slices.ContainsFunc(look.Findings, isLostSSH) {
			t.Errorf("%+v: not ignored", g)
		}
	}
}
