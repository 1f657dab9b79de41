package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
)

func TestUsageMetricsAndSummaryShareOneScan(t *testing.T) {
	var commands atomic.Int64
	count := func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		commands.Add(1)
		return a
	}
	in := newInstallation(t, oneProfile).simulateWith(fixtures.Homelab(), fixtures.Options{Spoil: count})
	token := in.run("token", "dashboard", "metrics", "page")
	in.serve()
	metrics := in.expect(token, "/metrics", "", 200, `pvelens_node_online{profile="lab",node="pve3"} 0`)
	oneScan := commands.Load()
	for pattern, want := range map[string]int{
		`pvelens_node_memory_size_bytes{.*"pve1"} 68719476736`:                    1,
		`pvelens_guest_backup_age_seconds{.*"107",name="vaultwarden"} 1[67]\d{5}`: 1,
		`pvelens_storage_usage_ratio{.*storage="nas-backup"} 0\.\d+`:              1,
		`pvelens_temperature_celsius{.*"pve2",sensor="(nvme0n1|cpu)"} [\d.]+`:     2,
		`pvelens_(guest_running|\w+_used_bytes){.*node="pve3".*`:                  0, // unmeasured is absent, not 0
	} {
		if got := regexp.MustCompile("(?m)^"+pattern+"$").FindAllString(metrics, -1); len(got) != want {
			t.Errorf("%s matches %q", pattern, got)
		}
	}
	in.expect(token, "/summary.json?profile=lab", "", 200, `"nodes":3,"nodes_online":2`)
	in.expect(token, "/", "", 200, "vaultwarden")
	if extra := commands.Load() - oneScan; extra != 0 {
		t.Errorf("polling ran %d more commands", extra)
	}
	manual, err := os.ReadFile("../../docs/http.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`# TYPE (\w+)`).FindAllStringSubmatch(metrics, -1) {
		if !strings.Contains(string(manual), "`"+match[1]+"`") {
			t.Errorf("%s is not documented", match[1])
		}
	}
}

func TestPrometheusAlertRules(t *testing.T) {
	testbed.Slow(t)
	out, err := exec.Command(testbed.Program(t, "promtool"), "test", "rules", "testdata/prometheus-rules-test.yml").CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// startPrometheus scrapes the installation, and returns a function that counts a query's series
// as of a scrape that succeeded. A later one may time out on a busy machine.
func (in *installation) startPrometheus(token string) (series func(query string) int) {
	in.write("prometheus.yml", fmt.Sprintf(`scrape_configs:
  - job_name: pvelens
    scrape_interval: 1s
    authorization: {credentials: %q}
    static_configs: [{targets: [%q]}]
`, token, strings.TrimPrefix(in.url, "http://")))
	const address = "127.0.0.1:9090" // in the test's own network
	server := exec.CommandContext(in.t.Context(), testbed.Program(in.t, "prometheus"), "--log.level=error", "--web.listen-address", address,
		"--config.file", filepath.Join(in.dir, "prometheus.yml"), "--storage.tsdb.path", filepath.Join(in.dir, "tsdb"))
	server.Stderr = in.t.Output()
	if err := server.Start(); err != nil {
		in.t.Fatal(err)
	}
	in.t.Cleanup(func() { _ = server.Wait() })
	type sample struct{ Value [2]json.RawMessage } // the time and the value
	evaluate := func(query, at string) []sample {
		response, err := http.PostForm("http://"+address+"/api/v1/query", url.Values{"query": {query}, "time": {at}})
		if err != nil {
			return nil
		}
		defer response.Body.Close()
		var reply struct{ Data struct{ Result []sample } }
		_ = json.NewDecoder(response.Body).Decode(&reply) // an error has no series
		return reply.Data.Result
	}
	var scrapes []sample
	testbed.Await(in.t, "the first scrape", func() bool {
		scrapes = evaluate("timestamp(pvelens_up)", "")
		return len(scrapes) > 0
	})
	return func(query string) int { return len(evaluate(query, strings.Trim(string(scrapes[0].Value[1]), `"`))) }
}

func TestDashboardQueriesInRealPrometheus(t *testing.T) {
	testbed.Slow(t)
	lint := exec.Command(testbed.Program(t, "promtool"), "check", "metrics")
	if !testbed.Isolated(t) {
		return
	}
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	in.backends["lab"].Timeline = fixtures.DemoTimeline
	token := in.run("token", "prometheus", "metrics")
	in.serve()
	series := in.startPrometheus(token)
	lint.Stdin = strings.NewReader(in.expect(token, "/metrics", "", 200, "pvelens_up"))
	if out, err := lint.CombinedOutput(); err != nil {
		t.Errorf("promtool check metrics: %v\n%s", err, out)
	}

	text, err := os.ReadFile("../../docs/monitoring/grafana-dashboard.json")
	if err != nil {
		t.Fatal(err)
	}
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal(text, &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("no panels: %v", err)
	}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			if series(strings.ReplaceAll(target.Expr, "$profile", "lab")) == 0 {
				t.Errorf("%s: no data for %s", panel.Title, target.Expr)
			}
		}
	}
}
