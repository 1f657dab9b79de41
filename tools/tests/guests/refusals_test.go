package guests

import (
	"context"
	"fmt"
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
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

const attach = "/usr/bin/lxc-attach"

// A refuser stands for a node's gate or sudo, which do not know how this release enters LXC guests.
// Like separate processes, its calls share only their state directory.
type refuser struct {
	t        *testing.T
	cause    show.Cause
	scenario fixtures.Scenario
	history  string
	version  string
	// refuses is nil once the node is up to date.
	refuses func(allowlist.Command) bool
	count   atomic.Int64
}

func entersLXC(c allowlist.Command) bool { return c.Form().Argv[0] == attach }

func forGateAndSudo(t *testing.T, scenario func() fixtures.Scenario, test func(*testing.T, *refuser)) {
	for cause := range judge.RefusalCodes {
		t.Run(string(cause), func(t *testing.T) {
			r := &refuser{cause: cause, scenario: scenario(), history: t.TempDir(), refuses: entersLXC}
			synctest.Test(t, func(t *testing.T) { r.t = t; test(t, r) })
		})
	}
}

func (r *refuser) answer(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	switch {
	case c.ID() == "gate-version":
		return harness.Stdout(fmt.Sprintf(`{"allowlist_sha256":%q}`, show.Either(r.refuses == nil, allowlist.Hash(), "other")))
	case r.refuses == nil || !r.refuses(c):
		return a
	}
	r.count.Add(1)
	time.Sleep(50 * time.Millisecond) // in which the other guests could be asked
	return show.Either(r.cause == show.CauseGateOutdated, fixtures.GateRefusal(), fixtures.Answer{Exit: 1, Stderr: []byte("sudo: a password is required\n")})
}

func (r *refuser) env() *session.Env {
	env := collecttest.Replay(r.t, r.scenario, fixtures.Options{Spoil: r.answer})
	b, _ := env.Open("") // a replay always opens
	become, hostOf := show.Either(r.cause == show.CauseGateOutdated, allowlist.ViaGate, allowlist.Sudo), b.Host
	env.Version, b.Source, b.History, b.Profile.Become = r.version, "", r.history, string(become)
	b.Host = func(ctx context.Context, destination string, role allowlist.Role) (*transport.Host, error) {
		host, err := hostOf(ctx, destination, role)
		if err == nil {
			host.Become, host.Target.User = become, "anna"
		}
		return host, err
	}
	return env
}

func (r *refuser) step() string {
	return show.Either(r.cause == show.CauseGateOutdated, "pvelens-gate-setup --update", "add "+attach+" to")
}

// scan returns the news of a monitor's scan.
func (r *refuser) scan() (look *history.Look, news []history.Piece) {
	folder := history.Folder(r.history)
	_, look = harness.ScanForLosses(r.t, r.env())
	before := folder.Last()
	after := look.After(before)
	if err := folder.Add(look); err != nil {
		r.t.Fatal(err)
	}
	r.scenario.Clock = r.scenario.Clock.Add(time.Second)
	return look, history.News(before, after, judge.Warning)
}

func TestARefusalIsSaidOnceWithItsStep(t *testing.T) {
	forGateAndSudo(t, fixtures.Homelab, func(t *testing.T, r *refuser) {
		r.scenario.Logs = true
		for _, question := range []string{`list_guest_containers {}`, `stacks {}`, `pending_updates {"guests":true}`, `status {"deep":true}`,
			`get_logs {"subject":"106"}`, `why {"subject":"paperless"}`, `overview {}`, `inspect_machine {"subject":"106","topic":"network"}`, `list_workloads {"subject":"106"}`, `config_audit {"deep":true}`, `doctor`} {
			r.history = t.TempDir()
			got := harness.Ask(t, r.env(), question)
			problems := strings.Count(got, `"cause":"`+string(r.cause))
			if isDoctor := question == "doctor"; problems != 1 || strings.Count(got, r.step()) != 1 && !isDoctor || strings.Contains(got, isComplete) {
				t.Errorf("%s has %d such problems and %d steps: %.1500s", question, problems, strings.Count(got, r.step()), got)
			}
		}
	})
}

func TestARefusalHidesNoDocker(t *testing.T) {
	forGateAndSudo(t, func() fixtures.Scenario { return harness.BehindNginx().Scenario(t) }, func(t *testing.T, r *refuser) {
		const absent = `"no_docker"`
		refused := harness.Ask(t, r.env(), `list_guest_containers {"detail":"detailed"}`)
		r.refuses, r.history = nil, t.TempDir()
		whole := harness.Ask(t, r.env(), `list_guest_containers {"detail":"detailed"}`)
		if r.count.Load() == 0 || strings.Count(refused, absent) > strings.Count(whole, absent) {
			t.Errorf("after %d refusals: %.2000s", r.count.Load(), refused)
		}
	})
}

func TestAMonitorSaysOnceThatItIsRefused(t *testing.T) {
	failing := func() fixtures.Scenario {
		g := harness.BehindNginx()
		g.Wiki().Crashed = true
		return g.Scenario(t)
	}
	forGateAndSudo(t, failing, func(t *testing.T, r *refuser) {
		code := judge.RefusalCodes[r.cause]
		expect := func(when string, want ...string) (*history.Look, []history.Piece) {
			t.Helper()
			look, news := r.scan()
			if got := show.Each(news, func(p history.Piece) string { return string(p.What) + " " + p.Code }); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
			return look, news
		}
		open := func() []string {
			findings := show.Only(history.Folder(r.history).Last().Findings, func(f history.Finding) bool { return f.Code != code && f.Severity != judge.Info })
			return slices.Sorted(slices.Values(show.Each(findings, func(f history.Finding) string { return f.Code + " " + f.Subject })))
		}
		r.refuses = nil
		r.scan()
		r.scan()
		alerts := open()
		if !slices.ContainsFunc(alerts, func(alert string) bool { return strings.Contains(alert, " stack/") }) {
			t.Fatalf("no alert about a container: %v", alerts)
		}

		r.refuses, r.version = entersLXC, "newer"
		look, news := expect("after the client's update", "new "+code)
		if body := notify.Compose(news, notify.Names).Body; look.Watches() || !strings.Contains(body, r.step()) {
			t.Errorf("heartbeat: %t; message: %s", look.Watches(), body)
		}
		expect("at the next scan")
		if got := open(); !slices.Equal(got, alerts) {
			t.Errorf("open alerts: got %v, want %v", got, alerts)
		}
		r.refuses = func(allowlist.Command) bool { return false }
		expect("when nothing needs what is missing")

		r.refuses = nil
		if r.cause == show.CauseSudoRefused {
			harness.Ask(t, r.env(), "doctor")
		}
		expect("after the host's update", "resolved "+code)
		expect("afterwards")
	})
}

func TestSudoRefusesAProgramOnceADay(t *testing.T) {
	r := &refuser{cause: show.CauseSudoRefused, scenario: harness.Generate(harness.Size{Nodes: 1, Guests: 30, Plain: true}), history: t.TempDir(), refuses: entersLXC}
	synctest.Test(t, func(t *testing.T) {
		r.t = t
		for day := int64(1); day <= 2; day++ {
			for range 3 {
				if got := harness.Ask(t, r.env(), `pending_updates {"guests":true}`); !strings.Contains(got, r.step()) {
					t.Errorf("%.1500s", got)
				}
				r.scan()
				time.Sleep(8*time.Hour + time.Minute)
			}
			if n := r.count.Load(); n != day {
				t.Errorf("%d refusals in %d days", n, day)
			}
		}
	})
}
