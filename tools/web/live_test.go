package web_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/collect/sitelog"
	"pvelens/tools/judge"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
	"pvelens/tools/web"
)

// A monitored is a server, and a monitor that writes to its history directory. The clock starts a day
// before the report of [home].
type monitored struct {
	t              testing.TB
	backend        *session.Backend
	door           *web.Door
	address, token string
	stop           func()
	writer         *sitelog.Writer
	clock          atomic.Int64
	isRevoked      atomic.Bool
	sites          []timeline.Observation
	// A scan waits for its result, which is nil for a failure.
	results chan *judge.Report
}

func newMonitored(t testing.TB, sites int) *monitored {
	m := &monitored{t: t, results: make(chan *judge.Report, 1)}
	m.clock.Store(time.Date(2026, 11, 28, 19, 15, 0, 0, time.UTC).Unix())
	m.backend = &session.Backend{Profile: &profiles.Profile{Name: "home"}, History: t.TempDir(), Now: func() time.Time { return time.Unix(m.clock.Load(), 0) }}
	var err error
	if m.writer, err = sitelog.Open(m.backend.History, 10*time.Minute); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(m.writer.Close)
	for i := range sites {
		row := uptime.Row{URL: fmt.Sprintf("https://app%d.example.com", i), State: uptime.Up, Service: "app in CT 101", Status: 200, ResponseS: new(.021)}
		m.sites = append(m.sites, timeline.Observation{Row: row})
	}
	m.serve()
	return m
}

func (m *monitored) serve() {
	token, lines, _ := web.Token{Scopes: []string{web.Page, web.Metrics}}.Generate("phone")
	settings, err := web.Decode([]byte(lines))
	l, listenErr := net.Listen("tcp", "127.0.0.1:0")
	if err := errors.Join(err, listenErr); err != nil {
		m.t.Fatal(err)
	}
	ready, ended := make(chan struct{}), make(chan error)
	m.door = &web.Door{
		Settings: settings, Reload: reloader(settings, &m.isRevoked), Ready: func() { close(ready) },
		Timelines: watch.NewTimelines(&session.Env{Open: func(string) (*session.Backend, error) { return m.backend, nil }}),
		For:       func(ctx context.Context, _ string) context.Context { return ctx },
		MCP:       func([]toolkit.Tool) http.Handler { return nil },
		Look: func(ctx context.Context) (*judge.Report, error) {
			select {
			case r := <-m.results:
				if r != nil {
					return r, nil
				}
			case <-ctx.Done():
			}
			return nil, errors.New("no node answers")
		},
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() { ended <- m.door.Serve(ctx, l) }()
	<-ready
	m.address, m.token = l.Addr().String(), token
	m.stop = sync.OnceFunc(func() {
		cancel()
		<-ended
	})
	m.t.Cleanup(m.stop)
}

func (m *monitored) record() {
	if err := m.writer.Record(m.backend.Now(), m.sites); err != nil {
		m.t.Fatal(err)
	}
}

// watch records the sites now, and then every ten minutes for a time.
func (m *monitored) watch(length time.Duration) {
	for m.record(); length > 0; length -= 10 * time.Minute {
		m.clock.Add(600)
		m.record()
	}
}

func (m *monitored) fail(site int, cause string) {
	o := &m.sites[site]
	o.State, o.Note, o.Next = uptime.Down, "returns 502", "Start it."
	o.Sentence = o.Label() + " is down since 2026-11-29T02:00:00Z, because " + cause + "."
	o.Path = []uptime.Step{{Role: uptime.ProxyStep, Name: cause, State: uptime.StepWorks}, {Role: uptime.ApplicationStep, State: uptime.StepFails}}
}

func (m *monitored) recover(site int) {
	o := &m.sites[site]
	o.State, o.Note, o.Sentence, o.Next, o.Path = uptime.Up, "", "", "", nil
}

func (m *monitored) get(path string) (*http.Response, string) {
	r, _ := http.NewRequest(http.MethodGet, "http://"+m.address+path, nil)
	r.SetBasicAuth("", m.token)
	response, err := (&http.Client{Timeout: time.Minute}).Do(r)
	if err != nil {
		m.t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return response, string(text)
}

func (m *monitored) expect(path string, wanted ...string) string {
	m.t.Helper()
	_, page := m.get(path)
	for _, want := range wanted {
		if !strings.Contains(told(page), want) {
			m.t.Errorf("%s does not say %q: %.3000s", path, want, told(page))
		}
	}
	return page
}

// finishScan returns when the page shows a text of the result.
func (m *monitored) finishScan(t *testing.T, r *judge.Report, text string) {
	m.results <- r
	testbed.Await(t, text, func() bool {
		_, page := m.get("/")
		return strings.Contains(page, text)
	})
}

// versions is the query with which a page asks for updates.
func versions(page string) string {
	query := url.Values{}
	for _, part := range regexp.MustCompile(`id="(\w+)" data-version="(\w+)"`).FindAllStringSubmatch(page, -1) {
		query.Set(part[1], part[2])
	}
	return "?" + query.Encode()
}

// withNight has an outage of app1, an hour without the monitor, and app2 down at the end.
func withNight(t *testing.T, sites int, cause string) *monitored {
	m := newMonitored(t, sites)
	m.watch(7 * time.Hour)
	m.fail(1, cause)
	m.watch(40 * time.Minute)
	m.recover(1)
	m.watch(10 * time.Hour)
	m.clock.Add(2 * 3600)
	m.watch(4 * time.Hour)
	m.fail(2, "its disk is full")
	m.watch(20 * time.Minute)
	return m
}

func TestLivePageNeedsNoScan(t *testing.T) {
	m := withNight(t, 3, "postgres is not running")
	page := m.expect("/", "app2.example.com is down.", "2 up, 1 down", "The report is being prepared.", "Reading the nodes",
		"because its disk is full. proxy works", "application fails here Next: Start it.", "down for 20 min so far", "96.97% 21 ms",
		"down for 40 min app1.example.com is down since "+time.Date(2026, 11, 29, 2, 0, 0, 0, time.UTC).Local().Format("15:04")+", because postgres is not running.",
		": not watched")
	if strings.Index(page, "<b>app2") > strings.Index(page, "<b>app0") {
		t.Error("the site that is down is not the first")
	}
	m.finishScan(t, nil, "no node answers")
	m.expect("/", "app2.example.com is down.", "The latest scan failed.")
	m.expect("/summary.json", `"status":"critical","message":"app2.example.com is down."`, `"sites":3,"sites_down":1,"sites_checked_at":"2026-11-29T19:15:00Z"`,
		`"sites_outages":2,"sites_last_outage_at":"2026-11-29T18:55:00Z"`)
}

func TestAnOpenPageOutlastsARestart(t *testing.T) {
	m := withNight(t, 3, "")
	m.finishScan(t, home("immich"), "1 problem needs attention today.")
	query := versions(m.expect("/", "the newest backup is 2 days old"))
	m.stop()
	m.serve()
	m.sites[0].ResponseS = new(.77)
	m.clock.Add(60)
	m.record()
	update := m.expect("/update"+query, "770 ms")
	for _, part := range []string{"menu", "report", "inventory"} {
		if strings.Contains(update, `id="`+part+`"`) {
			t.Errorf("%s is replaced before the first scan has ended", part)
		}
	}
	m.finishScan(t, nil, "no node answers")
	m.expect("/update"+query, "The latest scan failed.")
}

func TestUpdatesHoldOnlyWhatChanged(t *testing.T) {
	m := withNight(t, 3, "")
	m.finishScan(t, home("immich"), "1 problem needs attention today.")
	query := versions(m.expect("/", "the newest backup is 2 days old"))
	if response, text := m.get("/update" + query); response.StatusCode != http.StatusNoContent {
		t.Errorf("without a change: %s %s", response.Status, text)
	}
	if response, _ := m.get("/update?monitor=1&report=2"); response.StatusCode != http.StatusResetContent {
		t.Errorf("a page with only two parts is not reloaded: %s", response.Status)
	}
	m.sites[0].ResponseS = new(.77)
	m.clock.Add(60)
	m.record()
	if update := m.expect("/update"+query, "770 ms"); strings.Contains(update, `id="report"`) {
		t.Error("the report was sent again")
	}
	if err := os.RemoveAll(filepath.Join(m.backend.History, "sites")); err != nil {
		t.Fatal(err)
	}
	if response, _ := m.get("/update" + query); response.StatusCode != http.StatusResetContent {
		t.Errorf("without a monitor: %s", response.Status)
	}
	if response, page := m.get("/"); strings.Contains(page, "<script") || response.Header.Get("Refresh") == "" {
		t.Error("without a monitor, the page is not the plain report")
	}
	if response, text := m.get("/summary.json?max_age=soon"); response.StatusCode != http.StatusBadRequest || !strings.Contains(text, "not a duration") {
		t.Error(response.Status, text)
	}
}

func TestAStoppedMonitorIsNotTakenForNow(t *testing.T) {
	m := withNight(t, 3, "")
	m.clock.Add(3 * 3600)
	page := m.expect("/", "The monitor is not running.", "The states below are from then.", "down for at least 20 min")
	if !strings.Contains(page, `class="stale"`) {
		t.Error("the old states are not marked")
	}
	r := home("immich")
	r.CollectedAt, r.Sites = "2026-11-29T22:15:00Z", []uptime.Row{{URL: m.sites[2].URL, State: uptime.Up}}
	m.finishScan(t, r, "The states below are from a scan")
	if page := m.expect("/", "The monitor is not running.", "Sites 1 up 24 hours ago"); strings.Contains(page, "Start it.") {
		t.Error("a site that is up has the old diagnosis")
	}
	m.expect("/summary.json", `"sites":1,"sites_down":0,"sites_checked_at":"2026-11-29T22:15:00Z"`)
}

func TestSavedReportHasThePastAndNoScript(t *testing.T) {
	m := withNight(t, 3, "postgres is not running")
	r := home("immich")
	r.Timeline, _ = m.door.Timelines.Of("")
	r.Sites = r.Timeline.Rows()
	if page := written(t, r); !strings.Contains(page, "because postgres is not running") || strings.Contains(page, "<script") || strings.Contains(page, "script-src") {
		t.Error(told(page))
	}
}

func TestLivePageInABrowser(t *testing.T) {
	b := newTab(t)
	const hostile = `<img src=x onerror="document.title='broken'"></p><script>document.title='broken'</script>`
	m := withNight(t, 40, hostile+"\x1b[31m\u202e"+strings.Repeat("x", 200))
	m.sites[3].Service = hostile + strings.Repeat("y", 200)
	m.sites[4].State, m.sites[4].Note = uptime.Off, "CT 101 is being backed up"
	m.sites[5].State, m.sites[6].State, m.sites[7].State = uptime.Reachable, uptime.Unknown, uptime.NeverUp
	m.record()
	b.emulate(1280, "light")
	b.call("Page.navigate", fmt.Sprintf(`{"url":"http://phone:%s@%s/"}`, m.token, m.address))
	b.await(`document.title.startsWith("app2.example.com is down.")`)
	m.results <- home("immich")
	b.await(`document.querySelector("#need1")`) // by its own timer

	b.eval(`window.site = n => [...document.querySelectorAll(".site")].find(s => s.querySelector("b").textContent == "app" + n + ".example.com")`)
	b.eval(`[1, 30].map(n => site(n).querySelector("summary").click())`)
	for scheme, ground := range map[string]string{"light": "rgb(255, 255, 255)", "dark": "rgb(20, 23, 26)"} {
		for _, width := range []int{320, 390, 1280} {
			b.emulate(width, scheme)
			b.expect(`getComputedStyle(document.documentElement).backgroundColor`, ground)
			b.expect(`[document.documentElement, document.querySelector(".site-list")].map(e => e.scrollWidth - e.clientWidth)`, "0,0")
			b.expect(`site(1).querySelector(".slots").getBoundingClientRect().width >= 48 * 3`, "true")
			b.screenshot(fmt.Sprint(scheme, width))
		}
	}
	b.expect(`new Set(["up", "down", "unwatched"].map(c => getComputedStyle(site(1).querySelector("path." + c)).strokeWidth)).size`, "3")

	// A site far below moves to the top, while the reader looks at another.
	b.eval(`(site(30).scrollIntoView({block: "center"}), site(30).querySelector("summary").focus(), window.was = site(30).getBoundingClientRect().top)`)
	m.fail(39, hostile)
	m.watch(10 * time.Minute)
	const refresh = `document.dispatchEvent(new Event("visibilitychange"))`
	b.await(refresh + ` && document.title.startsWith("2 of 40 sites are down.")`)
	b.expect(`[site(2).nextSibling == site(39), site(30).open, site(29).open, site(30).contains(document.activeElement)]`, "true,true,false,true")
	b.expect(`Math.abs(site(30).getBoundingClientRect().top - was) < 1.5`, "true")
	b.expect(`site(39).querySelector(".diagnosis p").textContent.split("because ")[1]`, hostile+".")
	b.expect(`[document.images.length, document.scripts.length, /[\x1b\u202e]/.test(document.body.textContent)]`, "0,1,false")

	m.clock.Add(3600)
	b.await(refresh + ` && document.querySelector(".stale") && document.title.startsWith("The monitor is not running.")`)
	m.stop()
	b.await(refresh + ` && document.querySelector("#offline").offsetHeight && document.title.startsWith("The server cannot be reached.")`)
	b.eval(`scrollTo(0, 0)`)
	b.screenshot("offline")
}

// BenchmarkLivePage has 500 sites with 20,000 periods.
func BenchmarkLivePage(b *testing.B) {
	m := newMonitored(b, 500)
	for round := range 20 {
		for site := range m.sites {
			m.fail(site, fmt.Sprint("service ", round, " is not running"))
		}
		m.watch(10 * time.Minute)
		for site := range m.sites {
			m.recover(site)
		}
		m.watch(10 * time.Minute)
	}
	_, page := m.get("/")
	b.Run("unchanged", func(b *testing.B) {
		for query := versions(page); b.Loop(); {
			m.get("/update" + query)
		}
	})
	b.Run("new round", func(b *testing.B) {
		for b.Loop() {
			b.StopTimer()
			m.clock.Add(1)
			m.record()
			b.StartTimer()
			m.get("/update")
		}
		b.ReportMetric(float64(len(page)), "page-bytes")
	})
}
