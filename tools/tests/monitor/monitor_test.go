package monitor

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/monitor"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/watch"
	"pvelens/tools/topics/why"
	"pvelens/transport"
)

// A monitored is a [homelabModel] under a running monitor, in simulated time.
type monitored struct {
	*homelabModel
	t     *testing.T
	dir   string
	began time.Time
	// scenario renders the homelab.
	scenario func(*monitored) fixtures.Scenario
	// edit changes the scenario's files, and spoil the reply to each command. Either may be nil.
	edit  func(entries map[string]string)
	spoil func(context.Context, allowlist.Command, fixtures.Answer) fixtures.Answer

	backend *session.Backend
	env     *session.Env // the latest of the model, which has the audit log
	stop    func()

	mu     sync.Mutex
	inbox  []string
	pieces []history.Piece
	beats  int
	// hearsOfNodes adds the titles, and the news of a [clusterModel].
	hearsOfNodes bool
	// slept is added to the time of day, and stuckUntil blocks the reading of the profile.
	slept      time.Duration
	stuckUntil chan struct{}
	sentAt     time.Time
	scans      int
	faults     []error
	reloaded   func(*profiles.Profile) error
}

func withMonitor(t *testing.T, story func(m *monitored)) {
	withMonitorOf(t, func(m *monitored) fixtures.Scenario { return m.variant("probes-healthy", m.entries(m.t)) }, story)
}

// whileAnswering is a scenario whose sites all answer at first.
func whileAnswering(name string) func(*monitored) fixtures.Scenario {
	return func(m *monitored) fixtures.Scenario {
		return m.variant(name, map[string]string{"probes": "* * 200\n", "baseline": ""})
	}
}

func (m *monitored) variant(name string, entries map[string]string) fixtures.Scenario {
	if m.edit != nil {
		m.edit(entries)
	}
	return scenarios.Variant(m.t, name, entries)
}

// harmGuards are the simulations which show that probes cannot lock anybody out.
var harmGuards = []string{"TestFailedLoginsAreLimitedEvenIfEachRetrySucceeds", "TestFrequentProbesLockNobodyOut"}

// sampleSimulations leaves most simulations to the exhaustive run. CI runs a quarter, and all of harmGuards.
func sampleSimulations(t *testing.T) {
	t.Helper()
	testbed.QuickOneIn(t, 8)
	if test, _, _ := strings.Cut(t.Name(), "/"); !slices.Contains(harmGuards, test) {
		testbed.OneIn(t, 4)
	}
}

func withMonitorOf(t *testing.T, scenario func(*monitored) fixtures.Scenario, story func(m *monitored)) {
	testbed.Needs(t, testbed.GNU) // a scenario cannot skip this test from inside the bubble
	sampleSimulations(t)
	synctest.Test(t, func(t *testing.T) {
		m := &monitored{homelabModel: newHomelabModel(), t: t, dir: t.TempDir(), began: time.Now(), scenario: scenario}
		m.apply()
		m.start()
		defer func() {
			m.stop()
			time.Sleep(time.Minute) // an abandoned scan may still wait for a simulated reply
		}()
		m.expectAfter(5*time.Minute + time.Second)
		story(m)
	})
}

// ownerEnv has the profile and the history of the monitor.
func (m *monitored) ownerEnv() *session.Env {
	return &session.Env{Open: func(string) (*session.Backend, error) { return m.backend, nil }}
}

func (m *monitored) start() {
	open := func() (*session.Env, error) {
		return m.ownerEnv(), nil
	}
	env, _ := open()
	ctx, cancel := context.WithCancel(m.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		w := tools.Watcher{Env: env, Alerts: m}
		ctx := monitor.WithWallClock(ctx, func() (now time.Time) {
			m.with(func() { now = time.Now().Add(m.slept) })
			return now
		})
		err := w.Follow(ctx, 30*time.Second, time.Hour, func() (*session.Env, error) {
			// Unlike a real monitor, this one keeps its backend, which a probe of the same moment may be reading.
			time.Sleep(time.Nanosecond)
			edited, _ := m.backend.Reload()
			m.with(func() { m.backend.Profile = edited })
			return open()
		})
		if err != nil {
			m.t.Error(err)
		}
	})
	m.stop = func() { cancel(); running.Wait() }
}

// apply makes the homelab what the model says.
func (m *monitored) apply() {
	synctest.Wait()
	sc, spoil := m.scenario(m), m.spoil
	m.env = collecttest.Replay(m.t, sc, fixtures.Options{Spoil: func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if spoil == nil {
			return a
		}
		defer m.with(func() {}) // the test may change the backend while a command takes its time
		return spoil(ctx, c, a)
	}})
	next, _ := m.env.Open("") // a replay always opens
	if m.backend == nil {
		m.backend = m.firstBackend(next, sc.Clock)
	}
	m.with(func() {
		m.backend.Connections, m.backend.Host, m.backend.Probes = next.Connections, next.Host, next.Probes
	})
}

func (m *monitored) with(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

// firstBackend takes the lock in Now and Reload. The monitor calls one of them before it reads anything
// that a test changes.
func (m *monitored) firstBackend(b *session.Backend, clock time.Time) *session.Backend {
	b.Profile, _ = b.Reload()
	original := *b.Profile
	b.Source, b.History = "", m.dir
	b.Now = func() (now time.Time) {
		m.with(func() { now = clock.Add(time.Since(m.began)) })
		return now
	}
	b.Reload = func() (_ *profiles.Profile, err error) {
		current := original
		var stuckUntil chan struct{}
		m.with(func() {
			if stuckUntil = m.stuckUntil; m.reloaded != nil {
				err = m.reloaded(&current)
			}
		})
		if stuckUntil != nil {
			<-stuckUntil
		}
		return &current, err
	}
	return b
}

func (m *monitored) Report(_ context.Context, f *session.Fleet, look *history.Look) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.scans += model.BoolInt(!look.SitesOnly)
	folder := history.Folder(f.History)
	return errors.Join(folder.Tell("owner", look, judge.Warning, func(news []history.Piece) error {
		// The recorded node does not age with the clock, so the findings about its own state are left out.
		news = show.Only(news, func(p history.Piece) bool {
			isOfCluster := p.Code == "NODE_OFFLINE" || p.Code == standingCode || strings.HasPrefix(p.Code, "CLUSTER")
			return m.hearsOfNodes && isOfCluster || p.Outage != nil || strings.HasPrefix(p.Code, "SITE") || p.Code == history.UnreachableCode || len(p.Degrades) > 0 ||
				strings.Contains(p.Subject, "103") && !strings.HasPrefix(p.Code, "BACKUP")
		})
		if m.pieces = append(m.pieces, news...); len(news) > 0 {
			message := notify.Compose(news, notify.Names)
			m.inbox, m.sentAt = append(m.inbox, show.If(m.hearsOfNodes, "["+message.Title+"] ")+message.Body), time.Now()
		}
		return nil
	}), folder.Add(look))
}

func (m *monitored) Fail(_ context.Context, _ *session.Fleet, err error) error {
	m.Beat(m.t.Context(), nil, err)
	return nil
}

func (m *monitored) Beat(_ context.Context, _ *session.Fleet, fault error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.beats++; fault != nil {
		m.faults = append(m.faults, fault)
	}
}

// expectAfter applies the model first.
func (m *monitored) expectAfter(wait time.Duration, patterns ...string) {
	m.t.Helper()
	m.apply()
	m.await(wait, patterns...)
}

// await waits, and matches each message that was sent with a pattern.
func (m *monitored) await(wait time.Duration, patterns ...string) {
	m.t.Helper()
	time.Sleep(wait)
	synctest.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.EqualFunc(m.inbox, patterns, func(got, want string) bool { return regexp.MustCompile("(?s)" + want).MatchString(got) }) {
		m.t.Errorf("after %s: got %q, want %q", time.Since(m.began), m.inbox, patterns)
	}
	m.inbox = nil
}

func (m *monitored) past(site modelSite) timeline.Past {
	m.t.Helper()
	board, err := sitelog.Read(m.dir)
	if err != nil {
		m.t.Fatal(err)
	}
	return board.Past[string(site)]
}

func (m *monitored) expectPast(site modelSite, want string) {
	m.t.Helper()
	time.Sleep(time.Minute) // until the open period is stored
	synctest.Wait()
	got := strings.Join(show.Each(m.past(site), func(p timeline.Period) string { return fmt.Sprint(p.State, " ", p.Length(), " ", p.Cause) }), "\n")
	if !regexp.MustCompile("^" + want + "$").MatchString(got) {
		m.t.Errorf("the past of %s is\n%s\nwant\n%s", site, got, want)
	}
}

func (m *monitored) pause(name string, length time.Duration) {
	m.t.Helper()
	pauses, err := watch.PausesFor(&session.Fleet{Backend: m.backend}, name)
	if err == nil {
		pauses[0].Until = m.backend.Now().Add(length)
		err = history.Folder(m.dir).ChangePauses(m.backend.Now(), func([]history.Pause) []history.Pause { return pauses })
	}
	if err != nil {
		m.t.Fatal(err)
	}
}

func TestTheMonitorSendsAnOutageWithItsCauseWithinAMinute(t *testing.T) {
	for container, site := range map[string]modelSite{"shop": shopSite, "jobs": jobsSite, "vault": vaultSite} {
		withMonitor(t, func(m *monitored) {
			m.containers[container] = partCrashed
			m.expectAfter(time.Minute, "^"+site.host()+" .*16:05.*, because .*"+container+".*\nNext: ")
			m.expectAfter(9 * time.Minute)
			delete(m.containers, container)
			m.expectAfter(time.Minute, "^"+site.host()+` is back after 10 min\.$`)
			m.expectPast(site, "up 5m30s \ndown 10m0s .*because.*\nup .*")
			if m.scans != 3 {
				t.Errorf("%s: %d scans", container, m.scans)
			}
		})
	}
}

func TestAShortUpdateIsRememberedAndNotSent(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.responses[notesSite] = "502"
		m.expectAfter(30 * time.Second)
		clear(m.responses)
		m.expectAfter(54*time.Minute + 10*time.Second)
		m.containers["shop"] = partRemoved // just before the hourly scan
		m.expectAfter(29 * time.Second)
		clear(m.containers)
		m.expectAfter(10 * time.Minute)
		m.expectPast(notesSite, "up 5m30s \ndown 30s \nup .*")
	})
}

func TestAGlanceFindsACrashBehindALogin(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.edit = func(entries map[string]string) { entries["probes"] = "* jobs.example.org 302\n" + entries["probes"] }
		m.expectAfter(3*time.Minute + 10*time.Second) // just after a glance
		m.containers["jobs"] = partCrashed
		m.expectAfter(10*time.Minute, "^jobs.example.org .*because.*jobs")
		clear(m.containers)
		m.expectAfter(4*time.Minute, "^jobs.example.org is back")
	})
}

func withoutSSH(context.Context, allowlist.Command, fixtures.Answer) fixtures.Answer {
	return fixtures.Answer{Lost: "UNREACHABLE\nno route to host\n"}
}

func TestAnOutageIsSentWithoutSSH(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.spoil, m.containers["shop"] = withoutSSH, partCrashed
		m.expectAfter(time.Minute, "unreachable over SSH", "^buy.example.org returns 502.*The cause follows")
		m.spoil = nil
		m.expectAfter(time.Minute, "^Resolved: .*SSH", "^buy.example.org .*because.*shop")
		m.expectPast(shopSite, "up 5m30s \ndown .*because.*")
	})
}

func TestADeadNodeIsOneAlertAndItsAddressesExpire(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.spoil, m.edit = withoutSSH, func(entries map[string]string) { entries["probes"] = "* * unreachable\n" }
		m.expectAfter(time.Minute, "^[^\n]* are down, because birch does not answer[^\n]*\nNext: [^\n]*$")
		m.expectAfter(time.Hour, "can no longer be checked: no node has verified the address for an hour")
		m.expectAfter(10 * time.Minute)
		if lines := collecttest.AuditLines(t, m.env); slices.ContainsFunc(lines, func(l transport.AuditLine) bool { return l.Form == "probe-get" }) {
			t.Error("an address was probed more than an hour after it was verified")
		}
		m.expectPast(shopSite, "up 5m30s \ndown 5[0-9]m.* because birch does not answer.")
		m.spoil, m.edit = nil, nil
		m.expectAfter(10*time.Minute, "are back after")
	})
}

func TestAnOutageDoesNotWaitForASlowScan(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partCrashed
		m.spoil = func(_ context.Context, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if strings.HasPrefix(c.ID(), "lxc-") {
				time.Sleep(12 * time.Second)
			}
			return a
		}
		m.expectAfter(time.Minute, "^buy.example.org returns 502.*The cause follows")
		m.await(5*time.Minute, "^buy.example.org .*because.*shop")
	})
}

func TestWhatIsStillDownAfterAPauseIsSent(t *testing.T) {
	for _, name := range []string{"buy.example.org", "buy", "103", "birch", ""} {
		withMonitor(t, func(m *monitored) {
			m.pause(name, 20*time.Minute)
			m.containers["shop"] = partCrashed
			m.expectAfter(20*time.Minute - time.Second)
			m.expectAfter(time.Second, "^buy.example.org .*because.*shop")
			m.expectPast(shopSite, "up 5m30s \noff 19m31s alerts are paused.*\ndown .*")
		})
	}
	withMonitor(t, func(m *monitored) {
		m.pause("buy.example.org", time.Hour)
		m.containers["shop"], m.responses[notesSite] = partCrashed, "500"
		m.expectAfter(time.Minute, "^notes.example.org[^\n]*\nNext: [^\n]*$")
	})
}

func TestTheMonitorFollowsItsProfile(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		probesUnder := func(change func(*profiles.Profile) error) (sent int) {
			m.with(func() { m.reloaded = change })
			m.apply()
			time.Sleep(4 * time.Minute) // the first has a glance
			synctest.Wait()
			return len(show.Only(collecttest.AuditLines(t, m.env), func(l transport.AuditLine) bool { return strings.HasPrefix(l.Form, "probe-") }))
		}
		if n := probesUnder(func(*profiles.Profile) error { return errors.New("line 3") }); n != 0 || len(m.faults) == 0 {
			t.Errorf("a bad profile: %d probes, and the faults %v", n, m.faults)
		}
		if n := probesUnder(nil); n == 0 {
			t.Error("no probe after its repair")
		}
		if n := probesUnder(func(p *profiles.Profile) error { p.Probe = false; return nil }); n != 0 || m.scans != 3 {
			t.Errorf("with probing off: %d probes, %d scans", n, m.scans)
		}
	})
}

func TestASecondMonitorTakesOver(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		stopFirst := m.stop
		m.start()
		m.containers["shop"] = partCrashed
		m.expectAfter(time.Minute, "^buy.example.org ")
		stopFirst()
		m.expectAfter(time.Minute)
		clear(m.containers)
		m.expectAfter(time.Minute, "^buy.example.org is back")
		m.expectPast(shopSite, "up 5m30s \ndown 1m.*because.*\nup .*")
	})
}

func TestFrequentProbesLockNobodyOut(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.edit = func(entries map[string]string) {
			entries["probes"] = overVPN + "10.20.0.101:443 * 401\n" + entries["probes"]
		}
		const blind = "can no longer be checked: its server has refused"
		m.expectAfter(9*time.Minute, blind, blind) // for the site without a turn, and for those without a second request
		refusals := func() int {
			text, _ := os.ReadFile(filepath.Join(m.dir, "probes", "probes.json"))
			var stored struct{ Refusals map[string][]time.Time }
			if err := json.Unmarshal(text, &stored); err != nil {
				t.Fatal(err)
			}
			return len(stored.Refusals["10.20.0.101"])
		}
		if n := refusals(); n != 3 {
			t.Errorf("%d refusals", n)
		}
		for range 80 {
			time.Sleep(time.Minute)
			if synctest.Wait(); refusals() > 3 {
				t.Fatalf("%d refusals in ten minutes", refusals())
			}
		}
		if n := refusals(); n != 2 {
			t.Errorf("the retries have used %d of three refusals", n)
		}
	})
}

func TestAnAlertUsesLogsAndHoldsNoneOfTheirText(t *testing.T) {
	env := collecttest.Replay(t, scenarios.Cluster(t, "evidence-package-removed"), fixtures.Options{})
	answer := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs(string(notesSite))).Conclusion
	backend, _ := env.Open("") // a replay always opens
	backend.History = t.TempDir()
	owner := &monitored{t: t}
	if err := (tools.Watcher{Env: env, Alerts: owner}).Once(t.Context()); err != nil || len(owner.inbox) != 1 {
		t.Fatal(err, owner.inbox)
	}
	if want := (show.Terminal{Zone: time.Local}).Local(answer.Sentence); !strings.HasPrefix(owner.inbox[0], want) || !strings.Contains(owner.inbox[0], "\nNext: "+answer.Next.Advice) {
		t.Errorf("got %q, want %q", owner.inbox, want)
	}
	stored, _ := json.Marshal(history.Folder(backend.History).Last()) // from which the timeline has its text
	if len(answer.Quotes) == 0 || strings.Contains(string(stored)+owner.inbox[0], "could not find driver") {
		t.Errorf("why quotes %v, and the scan holds %s", answer.Quotes, stored)
	}
}

func answering(script string) func(map[string]string) {
	return func(entries map[string]string) { entries["probes"] = script + "\n* * 200\n" }
}

func TestAContainerThatStartsForEverIsSentAfterItsLimit(t *testing.T) {
	withMonitorOf(t, whileAnswering("probes-container-starting"), func(m *monitored) {
		m.began = time.Now() // the container has just started
		m.edit = answering("* wiki.example.org 502")
		m.expectAfter(4 * time.Minute)
		m.expectAfter(5*time.Minute, "^wiki.example.org ")
		m.expectPast("https://wiki.example.org", "(?s)up [^\n]*\n(up [^\n]*\n)?down [89]m[^\n]*") // including its start
	})
}

func TestAVMThatRebootsByItselfGetsHalfAMinuteMore(t *testing.T) {
	withMonitorOf(t, whileAnswering("probes-appliance-down"), func(m *monitored) {
		rebooting := answering("10.20.0.101:443 * 502\n10.20.0.102:8123 * refused")
		m.edit = rebooting
		m.expectAfter(80 * time.Second)
		m.edit = nil
		m.expectAfter(10 * time.Minute)
		m.edit = rebooting
		m.expectAfter(90*time.Second, "^home.example.org ")
	})
}

func TestARetiredSiteLeavesThePageAtOnce(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["jobs"] = partRemoved
		m.expectAfter(time.Minute, "^jobs.example.org .*pvelens accept SITE_DOWN:jobs.example.org$")
		if err := watch.AcceptAsNormal(&session.Fleet{Backend: m.backend}, "birch/guest/103", string(jobsSite)); err != nil {
			t.Fatal(err)
		}
		m.expectAfter(time.Minute)
		m.expectPast(jobsSite, "up .*\ndown 1m0s .*taken down.*\noff .* retired.*")
	})
}

func TestAProxysNotFoundForAStoppedContainerIsCritical(t *testing.T) {
	r := newModelRun(t)
	r.containers["jobs"] = partStoppedByOwner
	if sent := r.watch(); len(sent) != 1 || sent[0].Key != string(jobsSite) || sent[0].Severity != judge.Critical {
		t.Errorf("sent %+v", sent)
	}
}

func TestAnOutageIsSentWhileAScanCannotSaveItsProbes(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		if err := os.Mkdir(filepath.Join(m.dir, "probes", "next"), 0o700); err != nil {
			t.Fatal(err)
		}
		for _, site := range []modelSite{nasSite, notesSite} {
			m.responses[site] = "500"
			m.expectAfter(time.Minute, "^"+site.host()+" returns 500")
			clear(m.responses)
			m.expectAfter(time.Minute, "^"+site.host()+" is back")
		}
	})
}

// retell returns the news for a target that has been away since the previous call.
func (r *modelRun) retell() (sent []history.Piece) {
	r.t.Helper()
	if err := history.Folder(r.dir).Retell("away", judge.Warning, func(news []history.Piece) error { sent = news; return nil }); err != nil {
		r.t.Fatal(err)
	}
	return sent
}

func TestATargetThatMissedAnOutageGetsItsCause(t *testing.T) {
	r := newModelRun(t)
	r.retell()
	r.containers["shop"] = partCrashed
	r.watch()
	clear(r.containers)
	r.watch()
	sent := r.retell()
	want := regexp.MustCompile(`^buy.example.org is back after 15 min. The alert of .* could not be delivered: .*because.*shop`)
	if got := notify.Compose(sent, notify.Names).Body; !want.MatchString(got) || strings.Contains(notify.Compose(sent, notify.Codes).Body, "shop") {
		t.Errorf("got %q", got)
	}
}

func TestASiteThatFlappedIsBackWithinAnHour(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		for range 3 {
			m.responses[notesSite] = "500"
			m.expectAfter(2*time.Minute, "^"+notesSite.host()+" ")
			clear(m.responses)
			m.expectAfter(50*time.Minute, "^"+notesSite.host()+" is back after 2 min")
		}
	})
}

func TestANameThatLeadsElsewhereDoesNotWaitForAReboot(t *testing.T) {
	withMonitorOf(t, whileAnswering("probes-healthy"), func(m *monitored) {
		m.edit = answering("lookup * 10.20.0.101")
		m.expectAfter(time.Minute)
		m.edit = answering("lookup * 10.20.0.103")
		m.expectAfter(time.Minute, "resolves to 10.20.0.103")
	})
}

func TestARebootOfTheDNSServerIsQuietUntilItIsOver(t *testing.T) {
	withMonitorOf(t, whileAnswering("probes-healthy"), func(m *monitored) {
		withResolver := func(uptime, lookup string) func(map[string]string) {
			return func(entries map[string]string) {
				answering("lookup buy.example.org " + lookup)(entries)
				entries[harness.EvidenceDir+"guest-104-services.txt"] = "address 10.20.0.104\nbooted " + uptime + "\nnginx.service nginx boot *:80\n" +
					"php8.4-fpm.service php-fpm8.4 boot\nimporter.service python3 boot\ndnsmasq.service dnsmasq boot *:53/udp\n"
			}
		}
		m.edit = withResolver("4h", "10.20.0.101")
		m.expectAfter(time.Minute)
		m.began, m.edit = time.Now(), withResolver("1s", "no_such_name")
		m.expectAfter(100 * time.Second)
		m.edit = withResolver("4h", "no_such_name")
		m.expectAfter(2*time.Minute, "^buy.example.org no longer resolves")
	})
}

func TestTheFirstLabelOfASiteFindsItsOutages(t *testing.T) {
	withMonitor(t, func(m *monitored) {
		m.containers["shop"] = partCrashed
		m.expectAfter(2*time.Minute, "^buy.example.org ")
		env := m.ownerEnv()
		if events := harness.MustCall[*changes.ChangeList](m.t, env, "what_changed", `{"guest":"buy"}`).Items; len(events) != 1 || events[0].Source != "monitor" {
			t.Errorf("%+v", events)
		}
	})
}
