package sweeps

import (
	"fmt"
	"slices"
	"testing"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/guests"
	"pvelens/tools/topics/why"
)

// summariesAgreeWithDiagnose: a summary has the verdict and the causes of diagnose, and no warning
// that diagnose lacks.
func summariesAgreeWithDiagnose(t *testing.T, env *session.Env, all []harness.Exchange) {
	for _, e := range all {
		var summary judge.Diagnosis
		switch r := e.Answer.(type) {
		case *judge.GuestHealth:
			summary = judge.Diagnosis{Subject: r.Subject(), Verdict: r.Verdict, Causes: r.RootCauses}
		case *why.DiagnosisReport:
			summary = r.Diagnosis
		}
		if summary.Subject == "" || e.Tool == "diagnose" {
			continue
		}
		subject := show.Either(model.ThingOf(summary.Subject).Kind == "host", summary.Node, summary.Subject)
		d := harness.MustCall[*why.DiagnosisReport](t, env, "diagnose", fmt.Sprintf(`{"subject":%q,"detail":"detailed"}`, subject))
		codes := func(causes []judge.RootCause) []string {
			return show.Each(causes, func(c judge.RootCause) string { return c.Code })
		}
		got, want := codes(summary.Causes), codes(d.Causes)
		if summary.Verdict != d.Verdict || !slices.Equal(got, want[:min(len(got), len(want))]) { // a concise list is cut
			t.Errorf("%s %s says %s %v, diagnose %s %v", e.Tool, e.Args, summary.Verdict, got, d.Verdict, want)
		}
		for _, f := range e.Findings() {
			has := func(c judge.RootCause) bool {
				return slices.Contains(c.Members, judge.FindingRef{Code: f.Code, Subject: f.Subject})
			}
			if f.Severity != judge.Info && !slices.ContainsFunc(d.Causes, has) {
				t.Errorf("%s %s: diagnose lacks %s of %s", e.Tool, e.Args, f.Code, f.Subject)
			}
		}
	}
}

func TestSummariesShareTheVerdictOfDiagnose(t *testing.T) {
	for name, want := range map[string]string{
		"quorum-lost-with-one-of-two":  model.HealthCritical,
		"zpool-degraded-below-a-guest": model.HealthCritical,
		"why-backend-failed":           model.HealthWarning,
	} {
		t.Run(name, func(t *testing.T) {
			env := exchangeEnv(t, name)
			args := fmt.Sprintf(`{"guest":%d}`, harness.MustCall[*guests.GuestList](t, env, "list_guests", `{}`).Items[0].VMID)
			h := harness.MustCall[*judge.GuestHealth](t, env, "guest_health_summary", args)
			if h.Verdict != want {
				t.Errorf("the verdict is %s, want %s", h.Verdict, want)
			}
			summariesAgreeWithDiagnose(t, env, []harness.Exchange{{Tool: "guest_health_summary", Args: args, Answer: h}})
		})
	}
}
