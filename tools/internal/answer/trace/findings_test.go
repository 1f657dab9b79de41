package trace

import (
	"slices"
	"testing"

	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/judge"
)

func TestEveryRuleOnThePathIsAtAStageThatIsShown(t *testing.T) {
	for _, rule := range judge.Catalogue {
		if p := diagnosis.PathOf(rule.Code); p.Effect != 0 && !slices.Contains(stages, p.At) {
			t.Errorf("%s is at the stage %q", rule.Code, p.At)
		}
	}
}

func TestASummaryGetsItsSubject(t *testing.T) {
	offline := &judge.RootCause{Need: judge.Need{Who: "pve2", Code: "NODE_OFFLINE"}, Findings: []judge.Finding{{Summary: "offline"}}}
	if got := withSubject("on pve2, offline", offline); got != "pve2 is offline" {
		t.Error(got)
	}
}
