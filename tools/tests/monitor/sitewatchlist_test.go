package monitor

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/history"
	"pvelens/tools/notify"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

const nginxSites = "birch/root/evidence/guest-101-files/etc/nginx/sites-enabled/all"

func nginxServer(name, upstream string) string {
	return fmt.Sprintf("server { listen 443 ssl; server_name %s; location / { proxy_pass http://%s; } }\n", name, upstream)
}

// change gives the next scans a variant of probes-healthy, whose baseline is learned.
func (w *siteWatch) change(entries map[string]string) {
	w.sc = scenarios.Variant(w.t, "probes-healthy", entries)
	w.sc.Baseline = ""
}

// expectMessage scans, and compares the title and the body of the message. "" stands for none.
func (r *modelRun) expectMessage(want string) {
	r.t.Helper()
	m := notify.Compose(r.watch(), notify.Names)
	if got := show.Join("\n", m.Title, m.Body); got != want {
		r.t.Errorf("got the message\n%s\nwant\n%s", got, want)
	}
}

func TestComposeDownOfALabelledSiteIsOneMessage(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.containers["jobs"] = partRemoved
	r.expectMessage("jobs.example.org is down\n" +
		"jobs.example.org is down, because its stack jobs was removed.\n" +
		"Next: Restore or start what is missing. If this is intended, retire the site: pvelens accept SITE_DOWN:jobs.example.org")
	r.expectMessage("")
	r.clock += 2*time.Hour + 42*time.Minute
	r.repair(jobsSite)
	r.expectMessage("Resolved: jobs.example.org\njobs.example.org is back after 3 h 12 min.")
}

func TestOneMessageNamesEveryRemovedContainer(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.containers["shop"], r.containers["vault"] = partRemoved, partRemoved
	r.expectMessage("buy.example.org and 1 other site are down\n" +
		"buy.example.org and vault.example.org are down, because stack shop in CT 103 (apps) was removed, and stack vault in CT 103 (apps) was removed.\n" +
		"Next: Restore or start what is missing. If this is intended, retire the sites: pvelens accept SITE_DOWN:buy.example.org SITE_DOWN:vault.example.org")
}

func TestACrashIsOneAlertAndOneRecovery(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.containers["shop"] = partCrashed
	news := r.watch()
	const sentence = "buy.example.org returns 502, because shop in CT 103 (apps) exited with code 1."
	if m := notify.Compose(news, notify.Names); m.Title != "buy.example.org is down" || !strings.HasPrefix(m.Body, sentence) || len(m.News) < 2 {
		t.Errorf("got %+v", m)
	}
	if m := notify.Compose(news, notify.Codes); strings.Contains(m.Body, "\n") || strings.Contains(m.Body, "shop") ||
		!strings.HasPrefix(m.Body, "Critical: SITE_DOWN") || !strings.Contains(m.Body, "Cause: DOCKER_EXITED_NONZERO on CT 103") {
		t.Errorf("without names, got %+v", m)
	}
	r.expectMessage("")
	r.containers["shop"], r.responses[shopSite] = partRuns, "502"
	r.expectMessage("")
	r.expectMessage("")
	r.repair(shopSite)
	r.expectMessage("Resolved: buy.example.org\nbuy.example.org is back after 1 h.")
	r.expectMessage("")
}

func TestRemovingACrashedContainerResolvesNothing(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.containers["shop"] = partCrashed
	r.watch()
	r.withdraw(shopSite)
	r.expectMessage("")
	r.expectMessage("")
}

func TestTheCauseOfARetiredSiteEndsWithIt(t *testing.T) {
	testbed.NotQuick(t)
	t.Parallel()
	r := newModelRun(t)
	r.unrouted[shopSite] = true
	r.watch()
	r.accept(shopSite)
	r.expectMessage("")
	r.expectMessage("")
	r.unrouted[shopSite], r.responses[shopSite] = false, "500"
	r.expectMessage("")
	w := siteWatch{t: t}
	w.holds(r.env(t, r.dir), `list_services {"detail":"detailed"}`, `any(.sites[]; .url == "https://buy.example.org" and .state == "off" and (.note | test("retired")))`)
}

func TestAFlappingSiteIsReportedOnce(t *testing.T) {
	testbed.NotQuick(t)
	t.Parallel()
	r := newModelRun(t)
	var got []string
	for _, state := range "DUDUDUDUUDUUUU" {
		r.responses[nasSite] = show.If(state == 'D', "502")
		for _, p := range r.watch() {
			got = append(got, p.What+show.If(strings.Contains(p.Sentence(), "until the site is steady"), " and flapping"))
		}
	}
	if want := []string{"new", "resolved", "new", "resolved", "new and flapping", "resolved"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAThrottledSiteIsAskedAgain(t *testing.T) {
	testbed.NotQuick(t)
	t.Parallel()
	const notes = "10.20.0.101:443 notes.example.org "
	for response, wait := range map[string]time.Duration{"429": 10 * time.Minute, "429 retry=90s": 90 * time.Second, "429 retry=1h": time.Hour} {
		w := newSiteWatch(t, "probes-healthy")
		w.expect("", "")
		from := overVPN                            // only a cautious probe waits without Retry-After
		if w.onlySites = true; response != "429" { // the second request has to wait too
			from = ""
			w.expect(notes+response, "")
			w.later = wait
		}
		w.expect(from+notes+response, "new SITE_DOWN")
		w.later += wait - time.Second
		if sent := w.requests(w.env(from), `status {}`); strings.Contains(sent, "notes.example.org 10.20.0.101") {
			t.Errorf("after %s, a request came early:\n%s", response, sent)
		}
		w.expect(from, "")
		w.later += time.Second
		w.expect(from, "resolved SITE_DOWN")
	}
}

func TestANewLoginIsNoRecovery(t *testing.T) {
	t.Parallel()
	const notes = "10.20.0.101:443 notes.example.org "
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	w.expect(notes+"401", "new SITE_DOWN")
	w.later, w.onlySites = 25*time.Hour, true
	w.expect(notes+"401", "")
	w.expect(notes+"401\nlookup notes.example.org no_such_name", "new SITE_DOWN")
}

// Without any record, a 404, a missing name and a certificate for another name all look normal.
func TestLosingAllRecordsResolvesNothing(t *testing.T) {
	t.Parallel()
	const broken = "10.20.0.101:443 notes.example.org 404\n10.20.0.101:443 start.example.org 200 misnamed\n" +
		"lookup nas.example.org no_such_name\nlookup buy.example.org 10.20.0.77"
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	w.expect(broken, "new SITE_CERTIFICATE, new SITE_DOWN, new SITE_DOWN")
	for _, name := range []string{"probes", "probes-spare.json"} {
		if err := os.RemoveAll(filepath.Join(w.dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	w.expect(broken, "")
	w.expect(broken, "")
	_, look := harness.ScanForLosses(t, w.env(""))
	if news := history.News(w.state, look.After(w.state), "warning"); len(news) != 4 {
		t.Errorf("after the repair, got %+v", news)
	}
}

func TestDamageToBothRecordsHidesNoOutage(t *testing.T) {
	t.Parallel()
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	for _, name := range []string{"probes/probes.json", "probes-spare.json"} {
		if err := os.WriteFile(filepath.Join(w.dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	w.holds(w.env("* notes.example.org 502\n* buy.example.org 404"), `status {}`,
		`[.needs[].key] == ["https://notes.example.org"] and any(.problems[]; .message | test("probes.json was damaged"))`)
}

func TestTheProxyThatANameLeadsToIsAsked(t *testing.T) {
	t.Parallel()
	const lookup = "\nlookup charts.example.org 10.20.0.102"
	w := newSiteWatch(t, "probes-healthy")
	w.change(map[string]string{nginxSites: nginxServer("charts.example.org", "10.20.0.104")})
	w.expect(lookup, "")
	w.expect("10.20.0.101:443 * 502"+lookup, "")
	w.expect("10.20.0.102:443 * 502"+lookup, "new SITE_DOWN")
	w.expect("10.20.0.102:443 * 502\nlookup * lookup_failed", "")
}

func TestNewSitesDisplaceNoWatchedOne(t *testing.T) {
	t.Parallel()
	w, sites := newSiteWatch(t, "probes-healthy"), nginxServer("notes.example.org", "10.20.0.104")
	w.change(map[string]string{nginxSites: sites})
	w.expect("", "")
	for i := range 500 {
		sites += nginxServer(fmt.Sprintf("a%d.example.org", i), "10.20.0.9")
	}
	w.change(map[string]string{nginxSites: sites})
	w.expect("* notes.example.org 502", "new SITE_DOWN, new SITE_UNWATCHED")
}

func TestARenamedSiteIsNoOutage(t *testing.T) {
	t.Parallel()
	w := newSiteWatch(t, "probes-healthy")
	for _, step := range []struct{ sites, want string }{
		{nginxServer("notes.example.org", "10.20.0.104"), ""},
		{nginxServer("wiki.example.org", "10.20.0.104"), ""},
		{nginxServer("wiki.example.org", "10.20.0.104") + nginxServer("docs.example.org", "10.20.0.104"), ""},
		{nginxServer("wiki.example.org", "10.20.0.104"), "new SITE_DOWN"},
	} {
		w.change(map[string]string{nginxSites: step.sites})
		w.expect("", step.want)
	}
}

func TestNothingReachesAnExcludedUpstream(t *testing.T) {
	testbed.NotQuick(t)
	t.Parallel()
	shop := nginxServer("buy.example.org", "10.20.0.103:8080")
	byAddress := map[string]string{nginxSites: shop + nginxServer("notes.example.org", "10.20.0.104")}
	byName := map[string]string{nginxSites: shop + nginxServer("notes.example.org", "app.example.org")}
	for name, c := range map[string]struct {
		scans  []map[string]string
		lookup string
	}{
		"route unread":       {[]map[string]string{byAddress, {filepath.Dir(filepath.Dir(nginxSites)) + "/nginx.conf": "http { include /opt/sites/*; }\n"}}, ""},
		"upstream not known": {[]map[string]string{byAddress, {nginxSites: shop + nginxServer("notes.example.org", "$backend")}}, ""},
		"name resolves":      {[]map[string]string{byName}, "lookup app.example.org 10.20.0.104"},
		"name unknown":       {[]map[string]string{byName}, "lookup app.example.org no_such_name"},
	} {
		for _, excluded := range []string{"notes.example.org", "104"} {
			w := newSiteWatch(t, "probes-healthy")
			for _, entries := range c.scans {
				w.change(entries)
				env := w.env(c.lookup)
				_, profile := collecttest.Behind(t, env)
				profile.ProbeExclude = []string{excluded}
				sent := w.requests(env, `status {}`)
				if strings.Contains(sent, "notes.") || strings.Contains(sent, "10.20.0.104") || !strings.Contains(sent, "buy.") {
					t.Errorf("%s, %s excluded: sent\n%s", name, excluded, sent)
				}
			}
		}
	}
}

func TestExcludingASiteEndsItsAlertQuietly(t *testing.T) {
	t.Parallel()
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	w.expect("* notes.example.org 502", "new SITE_DOWN")
	env := w.env("")
	_, profile := collecttest.Behind(t, env)
	profile.ProbeExclude = []string{"notes.example.org"}
	_, look := harness.ScanForLosses(t, env)
	next := look.After(w.state)
	if news := history.News(w.state, next, "warning"); len(news) > 0 || slices.ContainsFunc(next.Findings, func(f history.Finding) bool { return f.Key == string(notesSite) }) {
		t.Errorf("got the news %+v and the findings %+v", news, next.Findings)
	}
}

func TestALoginProvesNoRecoveryOfAContainerThatIsNotListed(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.containers["jobs"] = partRemoved
	r.watch()
	r.blindness = dockerUnlisted
	w := &siteWatch{t: t, dir: r.dir, sc: scenarios.Variant(t, "probes-healthy", r.entries(t)), state: history.Folder(r.dir).Last(), onlySites: true, later: r.clock}
	w.expect("* jobs.example.org 302\n"+r.probes(), "")
}

func TestSitesOfAClusterThatIsNotSeenStayWatched(t *testing.T) {
	t.Parallel()
	w := newSiteWatch(t, "probes-healthy")
	w.expect("", "")
	home := w.sc
	w.sc = fixtures.Heimlabor()
	w.holds(w.env(""), `status {}`, `any(.needs[]; .code == "SITE_UNWATCHED" and (.summary | test("notes.example.org.* was not found")))`)
	w.sc = home
	w.holds(w.env("* notes.example.org 404"), `status {}`, `[.needs[] | select(.code == "SITE_DOWN") | .key] == ["https://notes.example.org"]`)
}

func TestOneFailedReadDoesNotAnnounceUnwatchedSites(t *testing.T) {
	t.Parallel()
	sc := rememberedCluster(t, "probes-healthy")
	intact, _ := deepWatch(t, sc, nil)
	for _, command := range []string{"routes", "neighbours", "guest-configs"} {
		damaged, _ := deepWatch(t, sc, harness.LateReply.To(command))
		if said := falseNews(intact, damaged); len(said) > 0 {
			t.Errorf("%s fails once: %q", command, said)
		}
		first := damaged.After(firing(intact))
		if said := headlines(announced(first, damaged.After(first))); !slices.Contains(said, "new warning SITE_UNWATCHED guest/101") {
			t.Errorf("%s fails twice: %q", command, said)
		}
	}
}

func TestSitesThatLoseTheirRoutesTogetherAreSpokenOfInThePlural(t *testing.T) {
	t.Parallel()
	r := newModelRun(t)
	r.unrouted[shopSite], r.unrouted[notesSite] = true, true
	const want = "buy.example.org and notes.example.org are down, because nginx in CT 101 (proxy) no longer has routes for them."
	if got := notify.Compose(r.watch(), notify.Names).Body; !strings.HasPrefix(got, want) {
		t.Error(got)
	}
}
