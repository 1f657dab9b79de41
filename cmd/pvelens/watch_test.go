package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/history"
	"pvelens/tools/notify"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

// News reach each target once, worst first; what is accepted and what is told already is
// none, and a dead-man's switch hears of a complete look that was told.
func TestWatchTellsNewsOnce(t *testing.T) {
	told, pings := []string{}, 0
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/hiddenswitch" {
			pings++
			return
		}
		told = append(told, r.URL.Path+" "+string(text))
	}))
	defer s.Close()

	recorded, err := os.ReadFile("../../fixtures/scenarios/pve8-single/homelab.txtar")
	if err != nil {
		t.Fatal(err)
	}
	node := fixtures.Machine{Name: "homelab", Role: allowlist.PVE, Source: recording.Recorded(recording.Archive(recorded), ".", nil)}
	env := collecttest.Replay(t, fixtures.Scenario{Clock: fixtures.HeimlaborClock, Machines: []fixtures.Machine{node}}, fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	home := testHome(t)
	backend.Source, backend.History, backend.Profile.Share = "", filepath.Join(home, "looks"), notify.Codes
	settings := map[string]string{"PVELENS_HOME": home, "XDG_STATE_HOME": home, "TZ": "UTC", "PVELENS_WEBHOOK": s.URL + "/hiddenhook", "PVELENS_SWITCH": s.URL + "/hiddenswitch"}
	says := func(words ...string) string {
		t.Helper()
		told = told[:0]
		var out bytes.Buffer
		a := &app{stdio: stdio{out: &out, err: &out}, profile: "test", backends: map[string]*session.Backend{"test": backend}, getenv: func(name string) string { return settings[name] }}
		defer a.shutdown()
		if err := command(t, a, words...); err != nil {
			a.fail(err)
		}
		if strings.Contains(out.String(), "hidden") {
			t.Errorf("%s names a secret address:\n%s", words, out.String())
		}
		return out.String()
	}

	if out := says("watch", "--test"); len(told) != 1 || pings != 1 || !strings.Contains(out, "heartbeat: ping accepted") {
		t.Errorf("a test sent %q and %d pings, and printed %q", told, pings, out)
	}

	// What needs a person is told, and the same is never told again.
	pings = 0
	first := says("watch")
	var m notify.Message
	if pings != 1 {
		t.Errorf("%d pings after a complete look, want 1", pings)
	}
	if len(told) != 1 || json.Unmarshal([]byte(strings.TrimPrefix(told[0], "/hiddenhook ")), &m) != nil || len(m.News) == 0 ||
		!strings.HasPrefix(first, "1 critical problem, 4 warnings.") || m.Title != "Critical: BACKUP_NONE (+4 more)" {
		t.Fatalf("told %q, and printed\n%s", told, first)
	}
	says("watch") // what comes and goes with the load is told when two looks found it
	if out := says("watch"); out != "" || len(told) > 0 {
		t.Errorf("the same once more: %q\n%s", told, out)
	}

	// Accepted: neither counted nor told, until that ends.
	known := m.News[0]
	what := known.Code + ":" + known.VMID
	if out := says("accept", what, "--until", "2099-01-01", "--why", "a new one is ordered"); !strings.Contains(out, "a new one is ordered") {
		t.Fatal(out)
	}
	if out := says("status", "--json"); !regexp.MustCompile(`"accepted":[1-9]`).MatchString(out) {
		t.Errorf("status counts nothing accepted:\n%s", out)
	}
	if out := says("watch"); len(told) > 0 {
		t.Errorf("accepting is no news: %q\n%s", told, out)
	}
	says("accept", what, "--end")
	says("watch")
	if len(told) != 1 || !strings.Contains(told[0], known.Code) {
		t.Errorf("%s is heard again, but %q was told", what, told)
	}

	// Who does not take the news is told next time.
	says("accept", what, "--until", "2099-01-01", "--why", "x")
	says("watch")
	says("accept", what, "--end")
	stopped := httptest.NewServer(nil)
	stopped.Close()
	settings["PVELENS_WEBHOOK"] = stopped.URL + "/hiddenhook"
	pings = 0
	if out := says("watch"); !strings.Contains(out, "webhook: connection refused") || pings > 0 {
		t.Errorf("a target that is off, and %d pings:\n%s", pings, out)
	}
	settings["PVELENS_WEBHOOK"] = s.URL + "/hiddenhook"
	if says("watch"); len(told) != 1 {
		t.Errorf("what could not be told is told later, not %q", told)
	}

	audit := fmt.Sprint(collecttest.AuditLines(t, env))
	if !strings.Contains(audit, "told") || !strings.Contains(audit, "webhook") || strings.Contains(audit, "hidden") {
		t.Error("the audit log names each target that was told, by its kind alone")
	}
}

// A receiver is a webhook and a heartbeat monitor on loopback.
type receiver struct {
	url      string
	received chan string
	failing  atomic.Bool // /flaky rejects messages
}

func (in *installation) receiver() *receiver {
	rc := &receiver{received: make(chan string, 100)}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m notify.Message
		switch {
		case r.URL.Path == "/flaky" && rc.failing.Load():
			w.WriteHeader(http.StatusForbidden)
		case r.Method == http.MethodGet:
			rc.received <- "ping"
		case json.NewDecoder(r.Body).Decode(&m) == nil:
			news := show.Each(m.News, func(item notify.Item) string { return show.Join(" ", item.What, item.Code, item.Subject) })
			rc.received <- m.Type + ": " + cmp.Or(strings.Join(news, ", "), m.Title)
		}
	}))
	in.t.Cleanup(s.Close)
	rc.url = s.URL
	in.env["PVELENS_WEBHOOK"] = s.URL + "/hook"
	in.env["PVELENS_SWITCH"] = s.URL + "/ping"
	return rc
}

// take returns what arrived since the last call.
func (rc *receiver) take() string {
	var all []string
	for len(rc.received) > 0 {
		all = append(all, <-rc.received)
	}
	return strings.Join(all, "; ")
}

func shortenSSHRetry(t *testing.T) {
	before := sshRetryDelay
	sshRetryDelay = 0
	t.Cleanup(func() { sshRetryDelay = before })
}

func TestOneFailingTargetDoesNotAffectAnother(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	inbox := in.receiver()
	in.env["PVELENS_WEBHOOK"] = inbox.url + "/flaky " + inbox.url + "/hook"
	inbox.failing.Store(true)
	_, err := in.try("watch")
	if got := inbox.take(); strings.Count(got, "new BACKUP_STALE") != 1 || !strings.Contains(fmt.Sprint(err), "CONFIG: could not notify webhook #1") {
		t.Errorf("received %q, error %v", got, err)
	}
	inbox.failing.Store(false)
	in.env["PVELENS_WEBHOOK"] = inbox.url + "/hook " + inbox.url + "/flaky"
	in.run("watch")
	if got := inbox.take(); strings.Count(got, "new BACKUP_STALE") != 1 {
		t.Errorf("only the failed delivery should be repeated: %q", got)
	}
}

func TestFailingToSaveStateIsAnAlert(t *testing.T) {
	for _, blocked := range []string{"history/lab/lock", "history/lab/next", "audit.jsonl"} {
		in := newInstallation(t, "[profiles.lab]\nnodes = [\"ssh://127.0.0.1:"+fmt.Sprint(testbed.RefusingPort(t))+"\"]\n")
		if blocked != "audit.jsonl" { // a simulated cluster has its audit log in memory
			in.simulate(scenarios.Cluster(t, "three-idle-nodes"))
		}
		inbox := in.receiver()
		if err := os.MkdirAll(filepath.Join(in.dir, "pvelens", blocked), 0o700); err != nil {
			t.Fatal(err)
		}
		_, err := in.try("watch")
		if got := inbox.take(); got != "failure: Monitoring is not working" || err == nil {
			t.Errorf("%s: received %q, error %v", blocked, got, err)
		}
	}
}

// In the demo cluster, pve3 is shut down for maintenance.
func TestHeartbeatDuringMaintenance(t *testing.T) {
	shortenSSHRetry(t)
	for _, spelling := range testbed.QuickRows(6, []string{"root@pve3", "PVE3.lan", "ssh://root@pve3:2222", "192.0.2.13", "basement", "pve3"}) {
		cluster := fixtures.Homelab()
		cluster.Machines = slices.Clone(cluster.Machines)
		pve3 := &cluster.Machines[slices.IndexFunc(cluster.Machines, func(m fixtures.Machine) bool { return m.Name == "pve3" })]
		pve3.Name = spelling
		pve3.Address = "192.0.2.13"
		in := newInstallation(t, oneProfile).simulate(cluster)
		inbox := in.receiver()
		out := in.run("watch", "--json")
		if got := inbox.take(); !strings.HasSuffix(got, "; ping") {
			t.Errorf("%s: no heartbeat: %s\n%.2000s", spelling, got, out)
		}
	}
}

func TestWatchScansDeepOnceADay(t *testing.T) {
	cluster := scenarios.Cluster(t, "three-idle-nodes")
	in := newInstallation(t, oneProfile).simulate(cluster)
	for _, tt := range []struct{ hour, lastDeep time.Duration }{{0, 0}, {23, 0}, {24, 24}, {25, 24}} {
		in.run("watch", "--at", cluster.Clock.Add(tt.hour*time.Hour).Format(time.RFC3339))
		if got := history.Folder(in.backends["lab"].History).Last().DeepAt.Sub(cluster.Clock); got != tt.lastDeep*time.Hour {
			t.Errorf("at hour %d the last deep scan was at %s", tt.hour, got)
		}
	}
}

func TestAnIncompleteDeepScanSuggestsAnother(t *testing.T) {
	edit := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return show.Either(c.ID() == "lxc-failed-units", fixtures.Answer{Lost: "TIMEOUT\nno answer in time\n"}, a)
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "host-misconfigured"), fixtures.Options{Spoil: edit})
	assertContainsAll(t, in.run("watch"), "For details, run: pvelens status --deep --why")
}

func TestServeRunsWatch(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "three-idle-nodes"))
	inbox := in.receiver()
	token := in.run("token", "dashboard", "metrics")
	in.serve("--watch", "1s")
	in.expect(token, "/summary.json", "", 200, `"status":"ok"`)
	for range 2 {
		select {
		case got := <-inbox.received:
			if got != "ping" {
				t.Error(got)
			}
		case <-time.After(time.Minute):
			t.Fatal("no heartbeat")
		}
	}
}

func TestPageAgreesWithTheLatestAlert(t *testing.T) {
	var used atomic.Int64
	edit := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine == "pve1" && c.ID() == "node-df" {
			a.Stdout = withFilesystem(a.Stdout, "/mnt/media", used.Load())
		}
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "three-idle-nodes"), fixtures.Options{Spoil: edit})
	inbox := in.receiver()
	delete(in.env, "PVELENS_SWITCH")
	token := in.run("token", "dashboard", "metrics")
	in.serve("--watch", "1s")
	in.expect(token, "/summary.json", "", 200, `"status":"ok"`)
	used.Store(990)
	select {
	case <-inbox.received:
	case <-time.After(time.Minute):
		t.Fatal("no alert")
	}
	in.expect(token, "/summary.json", "", 200, `"status":"critical"`)
}

// withFilesystem adds a line to the output of node-df. used is in tenths of a percent.
func withFilesystem(df []byte, mountPoint string, used int64) []byte {
	return fmt.Appendf(slices.Clone(df), "ext4 1000 1 %d %d %d /dev/sdz%d %s\n", 1000<<30, used<<30, (1000-used)<<30, len(mountPoint), mountPoint)
}

func TestWatchNotifiesOnceAboutAHoveringValue(t *testing.T) {
	var book, passport int64
	edit := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine == "pve1" && c.ID() == "node-df" {
			a.Stdout = withFilesystem(withFilesystem(a.Stdout, "/mnt/My Book", book), "/mnt/My Passport", passport)
		}
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "three-idle-nodes"), fixtures.Options{Spoil: edit})
	inbox := in.receiver()
	for _, step := range []struct {
		book, passport int64
		want           string
	}{
		{851, 100, "warning: new NODE_FS_FULL; ping"},
		{849, 100, "ping"},
		{851, 100, "ping"},
		{851, 900, "warning: new NODE_FS_FULL; ping"},
		{600, 900, "success: resolved NODE_FS_FULL; ping"},
	} {
		book, passport = step.book, step.passport
		in.run("watch")
		if got := inbox.take(); got != step.want {
			t.Errorf("%+v: got %s", step, got)
		}
	}
}

func TestBriefLossOfSSHIsRetried(t *testing.T) {
	shortenSSHRetry(t)
	var lost atomic.Bool
	edit := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine == "pve2" && c.ID() == "members" && !lost.Swap(true) {
			return fixtures.Answer{Lost: "HOST_UNREACHABLE\nconnection reset\n"}
		}
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "three-idle-nodes"), fixtures.Options{Spoil: edit})
	inbox := in.receiver()
	in.run("watch")
	if got := inbox.take(); got != "ping" || !lost.Load() {
		t.Errorf("received %q", got)
	}
}

func TestBackupServerFindingsReachWatchAndThePage(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "pbs-gc-missing-chunks"))
	inbox := in.receiver()
	in.run("watch")
	if got := inbox.take(); !strings.Contains(got, "new PBS_") {
		t.Errorf("received %q", got)
	}
	if page := in.run("report", "--html", "-"); !regexp.MustCompile(`<h3><b>.*lacks chunks`).MatchString(page) {
		t.Error("the page does not mention the missing chunks")
	}

	asleep := scenarios.Cluster(t, "pbs-gc-missing-chunks")
	for i, m := range asleep.Machines {
		if m.Role == allowlist.PBS {
			asleep.Machines[i].Behaviour = fixtures.Refuses
		}
	}
	in.simulate(asleep).run("watch")
	if got := inbox.take(); strings.Contains(got, "resolved") {
		t.Errorf("while the server is off: %q", got)
	}
	in.simulate(scenarios.Cluster(t, "home-pbs-with-offsite-sync")).run("watch")
	if got := inbox.take(); !strings.Contains(got, "resolved PBS_") {
		t.Errorf("after the repair: %q", got)
	}
}

func TestRecoveryAfterADeepScanIsConfirmedByAnother(t *testing.T) {
	used := int64(960)
	edit := func(_ context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine == "pve1" && c.ID() == "node-df" {
			a.Stdout = withFilesystem(a.Stdout, "/mnt/usb", used)
		}
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "three-idle-nodes"), fixtures.Options{Spoil: edit})
	folder := history.Folder(in.backends["lab"].History)
	in.run("watch")
	used = 500
	if out := in.run("watch"); !strings.HasPrefix(out, "1 resolved") || !folder.Last().Deep {
		t.Errorf("deep: %t\n%s", folder.Last().Deep, out)
	}
	if in.run("watch"); folder.Last().Deep {
		t.Error("the next scan is still deep")
	}
}

func TestLostClusterFilesystemAlertsOnceAndResolves(t *testing.T) {
	testbed.Slow(t)
	var down atomic.Bool
	edit := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if down.Load() && (c.ID() == "state" || c.ID() == "members") {
			return fixtures.Answer{Exit: 1, Stderr: []byte("tail: cannot open '/etc/pve/.members' for reading: Transport endpoint is not connected\n")}
		}
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "sound-node"), fixtures.Options{Spoil: edit})
	inbox := in.receiver()
	in.run("watch")
	inbox.take()
	for run, want := range []string{"failure: new NODE_CLUSTER_FS_DOWN", "", "success: resolved NODE_CLUSTER_FS_DOWN; ping"} {
		down.Store(run < 2)
		in.run("watch")
		if got := inbox.take(); got != want {
			t.Errorf("run %d: got %q, want %q", run, got, want)
		}
	}
}

// In the demo, high memory use, which is transient, comes with OOM kills.
func TestDemoReportsOneCauseOnceAndSendsNothing(t *testing.T) {
	in := newInstallation(t, oneProfile)
	inbox := in.receiver()
	const notice = "the demo and recordings send no notifications"
	if out := in.run("watch", "--profile", "demo"); strings.Count(out, "zigbee.example.com returns 502, because") != 1 {
		t.Errorf("the first run reports the site with its stopped service:\n%s", out)
	}
	if out := in.run("watch", "--profile", "demo"); out != "pvelens: "+notice {
		t.Errorf("second run:\n%s", out)
	}
	_, err := in.try("watch", "--profile", "demo", "--test")
	if got := inbox.take(); got != "" || !strings.Contains(fmt.Sprint(err), notice) {
		t.Errorf("received %q, error %v", got, err)
	}
}

// In the demo cluster, only pve1 has the shared storage pbs.
func TestHeartbeatWithAnAcceptedSilentNode(t *testing.T) {
	shortenSSHRetry(t)
	cluster := fixtures.Homelab()
	cluster.Machines = slices.Clone(cluster.Machines)
	pve1 := slices.IndexFunc(cluster.Machines, func(m fixtures.Machine) bool { return m.Name == "pve1" })
	cluster.Machines[pve1].Behaviour = fixtures.Refuses
	in := newInstallation(t, oneProfile).simulate(cluster)
	inbox := in.receiver()
	in.run("accept", "NODE_SILENT:pve1", "--until", "1d", "--why", "new switch")
	in.run("watch")
	if got := inbox.take(); !strings.HasSuffix(got, "; ping") {
		t.Errorf("no heartbeat: %s", got)
	}
}
