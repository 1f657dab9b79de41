package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/topics/homelab"
)

func demoReport(t *testing.T) *judge.Report {
	a := newInstallation(t, oneProfile).app(io.Discard)
	defer a.shutdown()
	a.profile = demoName
	r, err := a.answer(t.Context(), homelab.ReportTool)
	if err != nil {
		t.Fatal(err)
	}
	return r.(*judge.Report)
}

func TestThePageAndTheMetricsHaveEachSite(t *testing.T) {
	_, page, _ := onDemo(t, "report --html")
	assertContainsAll(t, page, `class="site down"`, "142 ms", "certificate expires on <time>2026-12-0", "down for 38 min")

	var report judge.Report
	_, out, _ := onDemo(t, "report --json")
	if err := json.Unmarshal([]byte(out), &report); err != nil {
		t.Fatal(err)
	}
	all := gauges{}
	sampleSites(sampler{gauges: all}, &report)
	assertContainsAll(t, all.String(),
		`pvelens_site_up{url="https://zigbee.example.com"} 0`,
		`pvelens_site_up{url="https://cloud.example.com"} 1`,
		`pvelens_site_response_seconds{url="https://cloud.example.com"} 0.142`,
		`pvelens_site_certificate_expiry_timestamp_seconds{url="https://cloud.example.com"} 1801163700`)
}

func TestTheDemosMonitorAgreesWithItsScan(t *testing.T) {
	r := demoReport(t)
	scanned, _ := json.MarshalIndent(r.Sites, "", " ")
	monitored, _ := json.MarshalIndent(r.Timeline.Rows(), "", " ")
	if string(scanned) != string(monitored) || !r.Timeline.Live() {
		t.Errorf("scanned: %s\nmonitored: %s", scanned, monitored)
	}
}

func TestTheMonitorIsServedWhileNoNodeAnswers(t *testing.T) {
	unreachable := fixtures.Homelab()
	for i := range unreachable.Machines {
		unreachable.Machines[i].Behaviour = fixtures.Refuses
	}
	in := newInstallation(t, oneProfile).simulate(unreachable)
	in.backends["lab"].Timeline = fixtures.DemoTimeline
	token, other := in.run("token", "phone", "metrics", "page"), in.run("token", "--profile", demoName, "guest", "page")
	in.serve()
	const photos = `{profile="lab",url="https://photos.example.com"`
	metrics := in.expect(token, "/metrics", "", 200, `pvelens_up{profile="lab"} 0`)
	assertContainsAll(t, metrics,
		`pvelens_site_up{profile="lab",url="https://zigbee.example.com"} 0`,
		`pvelens_site_uptime_ratio`+photos+`,window="24h"} 0.9723`,
		`pvelens_site_outages`+photos+`,window="30d"} 2`,
		`pvelens_site_last_outage_timestamp_seconds`+photos+`} 1795919640`,
		`pvelens_monitor_checked_timestamp_seconds{profile="lab"} 1795979700`)
	manual, err := os.ReadFile("../../docs/http.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`# TYPE (\w+)`).FindAllStringSubmatch(metrics, -1) {
		if !slices.Contains(strings.Split(string(manual), "`"), match[1]) {
			t.Errorf("%s is not documented", match[1])
		}
	}
	for _, path := range []string{"/", "/update"} {
		in.expect(token, path, "", 200, "zigbee.example.com is down.")
		in.expect(other, path+"?profile=lab", "", 403, "may not use profile")
	}
}

func TestWhyShowsLastNightsOutage(t *testing.T) {
	_, out, _ := onDemo(t, "why photos.example.com")
	assertContainsAll(t, strings.Join(strings.Fields(out), " "), "nothing was found that keeps it from working", "uptime 99.80% in 30 days", "down for 38 min: photos.example.com returns 504")
}

func TestAnUnknownProfileRevealsNoPath(t *testing.T) {
	in := newInstallation(t, oneProfile)
	token := in.run("token", "phone", "page", "metrics", "read")
	in.serve("--profile", demoName)
	ask := func(status int) {
		t.Helper()
		for _, route := range []string{"/", "/update", "/metrics", "/summary.json", "/api/list_nodes"} {
			if text := in.expect(token, route+"?profile=nope", "", status, "profile"); strings.Contains(text, in.dir) {
				t.Errorf("%s: %s", route, text)
			}
		}
	}
	ask(404)
	in.write("profiles.toml", "[")
	ask(500)
	if err := os.Remove(filepath.Join(in.dir, "profiles.toml")); err != nil {
		t.Fatal(err)
	}
	ask(404)
}
