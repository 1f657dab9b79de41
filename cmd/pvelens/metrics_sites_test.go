package main

import (
	"encoding/json"
	"testing"

	"pvelens/tools/judge"
)

func TestThePageAndTheMetricsHaveEachSite(t *testing.T) {
	_, page, _ := onDemo(t, "report --html")
	assertContainsAll(t, page, `<b class="red">down</b>`, "142 ms", "certificate expires on 2026-12-05")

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
