package tools

import (
	"slices"
	"strings"
	"testing"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

func TestLongDiagnosisKeepsEveryPossibleCause(t *testing.T) {
	text := strings.Repeat("word ", 80)
	r := &DiagnosisReport{About: "wiki"}
	r.Subject = "guest/102"
	r.Recent = []estate.Event{{What: text}, {What: text}, {What: text}, {What: "configuration changed", VMID: 102}}
	for range 12 {
		r.PossibleCauses, r.OnNode, r.OnMachine = append(r.PossibleCauses, text), append(r.OnNode, text), append(r.OnMachine, text)
		r.Causes = append(r.Causes, judge.RootCause{Need: judge.Need{What: text}, Role: "problem", Findings: []judge.Finding{{Code: "PORT_CONFLICT"}}})
	}
	r.Causes = slices.Insert(r.Causes, 5, judge.RootCause{Role: "problem", Findings: []judge.Finding{{Code: "BACKUP_STALE"}}})
	shorten(&ask.Session{Env: &ask.Env{}, Tool: "diagnose"}, diagnoseTool.size, r, defaultRows)
	if len(r.PossibleCauses) != 12 || len(r.Causes) != 12 || r.Causes[5].What != text {
		t.Errorf("kept %d possible causes and %d causes", len(r.PossibleCauses), len(r.Causes))
	}
	if r.MoreOnNode != 12 || r.MoreOnMachine != 12 || r.MoreRecent != 3 || r.Recent[0].VMID != 102 {
		t.Errorf("kept %d problems of the node, %d of the machine and the events %v", len(r.OnNode), len(r.OnMachine), r.Recent)
	}
}

func TestSummaryKeepsWholeSentences(t *testing.T) {
	sentence := `It fails "again. And again" because` + strings.Repeat(" of this", 70) + "."
	for _, text := range []string{sentence, sentence + " " + sentence} {
		r := &DiagnosisReport{Answer: show.Answer{InShort: text}}
		if got := inShort(&ask.Session{}, diagnoseTool.size, r); got != sentence {
			t.Errorf("got %q", got)
		}
	}
}

func TestUsageSummaryStatesLevelAndCoverage(t *testing.T) {
	for _, tt := range []struct {
		subject, metric string
		used, coverage  float64
		want            string
		rulesOutGrowth  bool
	}{
		{"storage/data", "used", 99.5, 1, "99.5% full", false},
		{"storage/data", "used", 40.5, 0.0002, "less than 1% of the period", false},
		{"storage/data", "used", 40.5, 1, "40.5% full", true},
		{"node/pve1", "root_disk", 99.5, 1, "the root disk of pve1 was 99.5% full", false},
		{"node/pve1", "memory", 99.5, 0.205, "only 20.5% of the period", false},
	} {
		h := UsageHistory{Items: []estate.MetricUsage{{Subject: tt.subject, Metric: tt.metric, Latest: tt.used, Limit: new(100.0), CoverageRatio: tt.coverage}}}
		h.period.To = 60 * 60
		if got := h.headline(); strings.Contains(got, "no sustained") {
			t.Errorf("%+v, for an hour: %s", tt, got)
		}
		h.period.To *= 7 * 24
		if got := h.headline(); !strings.Contains(got, tt.want) || strings.Contains(got, "no sustained") != tt.rulesOutGrowth {
			t.Errorf("%+v: %s", tt, got)
		}
	}
}
