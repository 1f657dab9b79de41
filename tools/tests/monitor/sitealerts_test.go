package monitor

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// A siteWatch makes each call as a new process would, with nothing but the stored state.
type siteWatch struct {
	t     *testing.T
	sc    fixtures.Scenario
	dir   string
	later time.Duration
	state *history.Look
	// onlySites hides the other findings, which a later clock causes.
	onlySites bool
}

func newSiteWatch(t *testing.T, scenario string) *siteWatch {
	return &siteWatch{t: t, sc: rememberedCluster(t, scenario), dir: t.TempDir()}
}

func (w *siteWatch) env(script string) *session.Env {
	w.sc.Probes = script + "\n* * 200\nlookup * 10.20.0.101"
	env := collecttest.Replay(w.t, w.sc, fixtures.Options{})
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.History, backend.Now = "", w.dir, func() time.Time { return w.sc.Clock.Add(w.later) }
	return env
}

func (w *siteWatch) expect(script, want string) {
	w.t.Helper()
	_, look := harness.ScanForLosses(w.t, w.env(script))
	next := look.After(w.state)
	var got []string
	for _, kind := range []string{history.New, history.Worse, history.Resolved} {
		for _, item := range history.Needs(history.News(w.state, next, judge.Warning), kind) {
			if !w.onlySites || strings.HasPrefix(item.Code, "SITE") {
				got = append(got, kind+" "+item.Code)
			}
		}
	}
	if w.state = next; strings.Join(got, ", ") != want {
		w.t.Errorf("with %q: got %q, want %q", script, got, want)
	}
}

// requests returns the name and address of each HTTP request that a question causes, one a line.
func (w *siteWatch) requests(env *session.Env, question string) (sent string) {
	harness.Ask(w.t, env, question)
	for _, line := range collecttest.AuditLines(w.t, env) {
		if line.Event == "allowed" && line.Form == "probe-get" {
			sent += line.Values["name"] + " " + line.Values["address"] + "\n"
		}
	}
	return sent
}

func TestSiteAlerts(t *testing.T) {
	const notes = "10.20.0.101:443 notes.example.org "
	w := newSiteWatch(t, "probes-healthy")
	w.expect(notes+"502", "")
	w.expect(notes+"200 cert=-8h..4h", "")
	w.expect(notes+"502", "new SITE_DOWN")
	w.expect("* * unreachable", "new SITES_UNREACHABLE")
	w.expect(notes+"302\n10.20.0.104:80 * unreachable", "resolved SITES_UNREACHABLE")
	w.expect(notes+"200 cert=-2000h..160h", "new SITE_CERTIFICATE, resolved SITE_DOWN")
	w.expect(notes+"200 misnamed", "worse SITE_CERTIFICATE")
	w.expect("lookup * no_such_name", "new SITE_DOWN, resolved SITE_CERTIFICATE")
	w.expect(notes+"200 untrusted\nlookup * 203.0.113.7", "new SITE_CERTIFICATE, resolved SITE_DOWN")
	w.expect(notes+"403", "new SITE_DOWN, resolved SITE_CERTIFICATE")
	w.expect(notes+"403", "")
}

func TestRefusalsAreCountedAcrossProcesses(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	for i, step := range []struct {
		later    time.Duration
		question string
		want     int
	}{
		{0, `list_services {}`, 2},
		{time.Minute, `why {"subject":"start.example.org"}`, 0},
		{11 * time.Minute, `list_services {}`, 2},
		{23 * time.Hour, `list_services {}`, 0},
		{25 * time.Hour, `list_services {}`, 1},
	} {
		w.later = step.later
		if sent := w.requests(w.env(overVPN+"10.20.0.101:443 * 401"), step.question); strings.Count(sent, "10.20.0.101") != step.want {
			t.Errorf("step %d: want %d requests to the proxy, got\n%s", i, step.want, sent)
		}
	}
	if err := os.WriteFile(filepath.Join(w.dir, "probes", "probes.json"), []byte(`{"version":99}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if sent := w.requests(w.env(""), `list_services {}`); sent != "" {
		t.Errorf("without a usable state, it sent\n%s", sent)
	}
}

func TestNoRequestReachesWhatItCouldHarm(t *testing.T) {
	w := newSiteWatch(t, "probes-restraint")
	w.expect("* notes.example.org 401", "") // Transmission has a password
	env := w.env("")
	_, profile := collecttest.Behind(t, env)
	profile.ProbeExclude = []string{"103", "birch"}
	if sent := w.requests(env, `list_services {}`); sent != "nas.example.org 10.20.0.101:443\n" {
		t.Errorf("sent\n%s", sent)
	}
}

func TestNoRequestPassesAProxyUnchecked(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	if sent := w.requests(w.env(""), `why {"subject":"10.20.0.101:443"}`); sent != "" {
		t.Errorf("the default server was sent\n%s", sent)
	}
	env := w.env("")
	_, profile := collecttest.Behind(t, env)
	profile.ProbeExclude = []string{"127.0.0.1:3000", "localhost:3000"}
	if sent := w.requests(env, `list_services {}`); sent == "" || strings.Contains(sent, "charts.") {
		t.Errorf("sent\n%s", sent)
	}
	env = w.env("")
	_, profile = collecttest.Behind(t, env)
	profile.ProbeExclude = []string{"101"}
	if sent := w.requests(env, `list_services {}`); sent == "" || strings.Contains(sent, "notes.") {
		t.Errorf("sent\n%s", sent)
	}
}

func TestWhyIgnoresASiteCertificateThatNeverCounted(t *testing.T) {
	env := newSiteWatch(t, "probes-healthy").env("10.20.0.101:443 * 200 misnamed untrusted cert=-48h..-24h")
	q := harness.Expectation{Conditions: []string{`.first_break == null`}}
	if got := harness.Ask(t, env, `why {"subject":"https://notes.example.org"}`); q.Unmet(t, got) != "" {
		t.Errorf("got %s", got)
	}
}

func TestWhyOnlySelectsAListedSite(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	env := w.env("")
	_, profile := collecttest.Behind(t, env)
	profile.Sites = []string{"https://tunnel.example.org -> http://103:8080"}
	if sent := w.requests(env, `why {"subject":"https://tunnel.example.org/secret"}`); sent != "tunnel.example.org 10.20.0.103:8080\n" {
		t.Errorf("sent\n%s", sent)
	}
	if sent := w.requests(w.env(""), `why {"subject":"http://films.secret.example.org"}`); sent == "" || strings.Contains(sent, "secret") {
		t.Errorf("sent\n%s", sent)
	}
	q := harness.Expectation{Conditions: []string{`any(.items[]; .name == "shop-web-1" and (.urls | index("https://tunnel.example.org") != null))`}}
	if got := harness.Ask(t, env, `list_services {}`); q.Unmet(t, got) != "" {
		t.Errorf("the site is no link: %s", got)
	}
}

func (w *siteWatch) holds(env *session.Env, question, condition string) {
	w.t.Helper()
	q := harness.Expectation{Conditions: []string{condition}}
	if got := harness.Ask(w.t, env, question); q.Unmet(w.t, got) != "" {
		w.t.Errorf("%s: want %s in %s", question, condition, got)
	}
}

func TestANewLoginIsASiteAlertForADay(t *testing.T) {
	const login = "10.20.0.101:443 notes.example.org 401"
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	w.expect(login, "new SITE_DOWN")
	w.later = 25 * time.Hour
	w.holds(w.env(login), `list_services {"detail":"detailed"}`, `any(.sites[]; .status == 401 and .state == "up")`)
}

func TestLeavingTheNetworkIsNoSiteOutage(t *testing.T) {
	const home, away = "from * 10.20.0.2", "from * 172.16.0.2"
	w := newSiteWatch(t, "probes-healthy")
	ssh := &w.sc.Machines[0].Behaviour
	w.expect(home, "")
	*ssh = fixtures.Silent
	w.expect(away, "new SITES_UNREACHABLE")
	w.expect(away, "")
	*ssh = fixtures.Answers
	w.expect(away+"\n* * unreachable", "")
	w.expect(home, "resolved SITES_UNREACHABLE")
	*ssh = fixtures.Silent
	w.expect(home, "new NODE_SILENT")
}

func TestASiteAtAnotherDeviceIsLeftAlone(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	for _, minutes := range []time.Duration{0, 30, 61} {
		w.later = minutes * time.Minute
		if sent := w.requests(w.env("10.20.0.104:80 * other_device"), `list_services {}`); strings.Contains(sent, "10.20.0.104") == (minutes == 30) {
			t.Errorf("after %s, it sent\n%s", w.later, sent)
		}
	}
}

func TestListedSites(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	env := w.env("10.20.0.104:80 tunnel.example.org 502")
	_, profile := collecttest.Behind(t, env)
	profile.Sites = []string{
		"https://tunnel.example.org -> http://103:8080", "https://tunnel.example.org -> http://104",
		"https://nas.example.org -> http://103:8080", "https://closed.example.org -> http://103:81",
	}
	for _, text := range []string{"tunnel", "https://tunnel.example.org/a", "closed.example.org"} {
		w.holds(env, `find {"text":"`+text+`"}`, `[.items[] | select(.what == "site") | .where] == ["CT 103 (apps)"]`)
	}
	w.holds(env, `reboot {"node":"birch"}`, `[.services.sites[] | select(test("tunnel"))] == ["https://tunnel.example.org"]`)
	w.holds(env, `list_services {}`, `.sites[0] | .status == 502 and (.note | test("shop-web-1 .* returns 200"))`)
	w.holds(env, `doctor {}`, `[.probe_targets[] | select(.site | test("nas")) | .address] == ["10.20.0.101:443", "10.20.0.103:8080"]`)
}

func TestASiteFindsItsUpstreamInTheOwnersDomain(t *testing.T) {
	w := newSiteWatch(t, "probes-upstream-by-name")
	env := w.env("")
	_, profile := collecttest.Behind(t, env)
	profile.ProbeDomains = []string{"example.net"}
	w.holds(env, `doctor {}`, `any(.probe_targets[]; (.site | test("nas")) and .address == "10.20.0.104:80")`)
}

// These profiles have no node.
func TestABackupServerIsASite(t *testing.T) {
	w := &siteWatch{t: t, dir: t.TempDir()}
	for _, step := range []struct{ scenario, script, condition string }{
		{"healthy", "", `.needs == [] and any(.fine[]; .about == "Sites" and (.text | test("1 up")))`},
		{"healthy", "* * timed_out", `[.needs[].summary] == ["Proxmox Backup UI (10.20.0.9:8007) times out"]`},
		{"proxy-stopped", "* * refused", `any(.needs[]; .summary | contains(":8007) refuses connections, because proxmox-backup-proxy on pbs1"))`},
		{"certificate-expired", "* * 200 cert=-900h..-160h", `[.needs[].code] == ["PBS_CERT_EXPIRING"]`},
	} {
		w.sc = rememberedCluster(t, "pbs-real-"+step.scenario)
		w.sc.Machines = slices.DeleteFunc(w.sc.Machines, func(m fixtures.Machine) bool { return m.Name != "pbs1" })
		w.sc.Machines[0].Address = "10.20.0.9"
		w.holds(w.env(step.script), `status {}`, step.condition)
	}
	second := w.sc.Machines[0]
	second.Name, second.Address = "pbs2", "10.20.0.10"
	w.sc.Machines = append(w.sc.Machines, second)
	w.holds(w.env("* * unreachable"), `status {}`, `[.needs[].code | select(test("SITE"))] == ["SITES_UNREACHABLE"]`)
}

func TestFilteredUpstreamIsTriedOnceADay(t *testing.T) {
	const dropped = "10.20.0.104:80 * unreachable"
	for scenario, tried := range map[string][]bool{
		"why-firewall-admits-only-proxy": {true, false, true},
		"probes-healthy":                 {true, true},
	} {
		w := newSiteWatch(t, scenario)
		for i, want := range tried {
			w.later = time.Duration(i) * 13 * time.Hour
			if sent := w.requests(w.env(dropped), `status {}`); strings.Contains(sent, "10.20.0.104:80") != want {
				t.Errorf("%s, scan %d sent\n%s", scenario, i, sent)
			}
		}
	}
	w := newSiteWatch(t, "why-firewall-admits-only-proxy")
	w.expect(dropped, "")
	w.sc = rememberedCluster(t, "probes-firewall-refuses-proxy")
	_, look := harness.ScanForLosses(t, w.env(dropped+"\n10.20.0.101:443 notes.example.org 504"))
	if !slices.ContainsFunc(look.Findings, func(f history.Finding) bool { return strings.Contains(f.Summary, "does not admit CT 101") }) {
		t.Errorf("without the direct probe, the cause is lost: %+v", look.Findings)
	}
}

func TestSlowProfileWaitsForAnotherProcessToProbe(t *testing.T) {
	w := newSiteWatch(t, "probes-healthy")
	synctest.Test(t, func(t *testing.T) {
		w.t = t
		unlock, err := history.Folder(filepath.Join(w.dir, "probes")).Lock(time.Now())
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(20*time.Second, unlock)
		env := w.env("")
		_, profile := collecttest.Behind(t, env)
		profile.Deadline = 90 * time.Second
		if w.requests(env, `why {"subject":"notes.example.org"}`) == "" {
			t.Error("no request was sent")
		}
	})
}

func TestAMissingChainIsNamedOnceTrustIsLost(t *testing.T) {
	const notes, question = "10.20.0.101:443 notes.example.org 200 chainless", `why {"subject":"notes.example.org"}`
	w := newSiteWatch(t, "probes-healthy")
	w.expect(notes, "")
	w.holds(w.env(notes+" untrusted"), question, `.answer | (.sentence | test("without an intermediate")) and (.next_step.advice | test("full chain"))`)
}

func TestAGoneRouteIsResolvedOnlyByItsReturn(t *testing.T) {
	w := newSiteWatch(t, "sites-healthy")
	scan := func(scenario string, after time.Duration, want string) {
		t.Helper()
		w.sc, w.later = rememberedCluster(t, scenario), w.later+after
		w.sc.Baseline = "" // it is learned
		w.expect("", want)
	}
	scan("sites-healthy", 0, "")
	scan("sites-route-gone", time.Second, "new ROUTE_GONE")
	scan("sites-route-gone", time.Second, "")
	w.holds(w.env(""), `why {"subject":"notes.example.org"}`, `.answer.sentence | test("no longer has a route")`)
	scan("sites-healthy", time.Second, "resolved ROUTE_GONE")
}
