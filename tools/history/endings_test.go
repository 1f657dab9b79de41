package history

import (
	"strings"
	"testing"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/show"
)

func TestRepairedAlertsEndResolved(t *testing.T) {
	for _, tt := range []struct{ code, scans, want string }{
		{"NODE_VERSION_SKEW", "warning info gone", "new resolved -"},
		{"NODE_OFFLINE", "warning info info gone", "new better - resolved"},
		{"NODE_OFFLINE", "info gone", "- -"},
		{"NODE_HOT", "warning warning info warning warning", "- new better worse -"},
		{"TASK_FAILED", "warning info gone", "new resolved -"},
		{"TASK_LONG", "warning gone", "new resolved"},
		{"FS_ERRORS", "warning info gone", "new - -"},
	} {
		var before *Look
		var got []string
		for hour, severity := range strings.Fields(tt.scans) {
			l := &Look{Clusters: []Cluster{{Name: "lab", Whole: true}}}
			l.Complete, l.CollectedAt = true, show.At(begin.Add(time.Duration(hour)*time.Hour).Unix())
			if severity != "gone" {
				l.Findings = []Finding{{Finding: judge.Finding{Code: tt.code, Severity: judge.Severity(severity), Subject: "node/pve1"}}}
			}
			now := l.After(before)
			got = append(got, "-")
			for _, p := range News(before, now, judge.Warning) {
				got[hour] = p.What
			}
			before = now
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s, %s: got %v, want %s", tt.code, tt.scans, got, tt.want)
		}
	}
}
