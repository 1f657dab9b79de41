//go:build ci

package toolkit_test

import (
	"slices"
	"strings"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

func TestLongDiagnosisKeepsEveryPossibleCause(t *testing.T) {
	text := strings.Repeat("word ", 80)
	r := &why.DiagnosisReport{About: "wiki"}
	r.Subject = "guest/102"
	r.Recent = []model.Event{{What: text}, {What: text}, {What: text}, {What: "configuration changed", VMID: 102}}
	for range 12 {
		r.PossibleCauses, r.OnNode, r.OnMachine = append(r.PossibleCauses, text), append(r.OnNode, text), append(r.OnMachine, text)
		r.Causes = append(r.Causes, judge.RootCause{Need: judge.Need{What: text}, Role: "problem", Findings: []judge.Finding{{Code: "PORT_CONFLICT"}}})
	}
	r.Causes = slices.Insert(r.Causes, 5, judge.RootCause{Role: "problem", Findings: []judge.Finding{{Code: "BACKUP_STALE"}}})
	toolkit.Shorten(&session.Session{Env: &session.Env{}}, why.DiagnoseTool, r)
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
		r := &why.DiagnosisReport{Answer: show.Answer{InShort: text}}
		if got := toolkit.InShort(why.DiagnoseTool, r); got != sentence {
			t.Errorf("got %q", got)
		}
	}
}
