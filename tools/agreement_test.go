package tools_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/why"
)

// TestStatusAndWhyAgreeOnEverySite asks why about each site of a scan, by its URL and by its guest.
// A scenario without probes is given some: sites that answer and, if it has a baseline, sites that fail.
func TestStatusAndWhyAgreeOnEverySite(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	sample := testbed.EveryNth(8, scenarios.Sample())
	for _, name := range scenarios.Names() {
		if !slices.Contains(sample, name) && !strings.HasPrefix(name, "agreement-") && !strings.HasPrefix(name, "probes-") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sc := scenarios.Cluster(t, name)
			if sc.Probes != "" {
				agreeOnSites(t, sc, "")
				return
			}
			sc.Probes = "* * 200"
			agreeOnSites(t, sc, "")
			for _, sc.Probes = range show.Either(sc.Baseline == "", nil, []string{"* * 500", "* * 502", "* * refused"}) {
				agreeOnSites(t, sc, uptime.NeverUp)
			}
		})
	}
}

// agreeOnSites leaves out the sites in one state, which may be "".
func agreeOnSites(t *testing.T, sc fixtures.Scenario, except uptime.State) {
	var result *scan.Result
	scanner := harness.NewTool("scan", "", "", func(s *session.Session, _ toolkit.Common) (_ *judge.Status, err error) {
		if result, err = scan.Run(s, toolkit.JudgeOf(s)); err != nil {
			return nil, err
		}
		return status.OfScan(s, result), nil
	})
	if _, err := scanner.Call(t.Context(), harness.ScenarioEnv(t, sc), nil); err != nil {
		if _, unlisted := harness.Call(t, harness.ScenarioEnv(t, sc), "list_nodes", "{}"); unlisted == nil {
			t.Errorf("the scan fails, although nodes answer: %v", err)
		}
		return // there are no sites
	}
	if slices.ContainsFunc(result.Findings, func(f judge.Finding) bool { return f.Code == "SITES_UNREACHABLE" }) {
		return // only a scan asks enough sites to know that
	}
	reports := map[string]*why.DiagnosisReport{}
	for _, site := range show.Only(result.Sites, func(r uptime.Row) bool { return r.State != except }) {
		subjects := []string{site.URL}
		if site.State == uptime.Down && model.ThingOf(site.Subject).VMID() != 0 {
			subjects = append(subjects, site.Subject)
		}
		for _, subject := range subjects {
			if reports[subject] == nil {
				diagnosed, err := harness.Call(t, harness.ScenarioEnv(t, sc), "why", harness.SubjectArgs(subject))
				if err != nil {
					t.Errorf("probes %.20q: why %s: %v", sc.Probes, subject, err)
					continue
				}
				reports[subject] = diagnosed.(*why.DiagnosisReport)
			}
			if what := disagreement(site, result.Findings, reports[subject], subject == site.URL); what != "" {
				t.Errorf("probes %.20q: why %s disagrees on the %s of %s\nstatus: %s, %s\n   why: %s, %s",
					sc.Probes, subject, what, site.URL, site.State, site.Note, reports[subject].Verdict, reports[subject].Headline())
			}
		}
	}
}

// disagreement names what why contradicts, or returns "". It may be worse for its other problems, and
// for a whole guest it may lead with another site.
func disagreement(site uptime.Row, findings []judge.Finding, why *why.DiagnosisReport, byURL bool) string {
	own := model.Find(why.Sites, func(r uptime.Row) bool { return r.URL == site.URL })
	if own == nil && why.Path == nil { // a backup server has no path, and its site is one of its checks
		own = &site
	}
	if own == nil || own.State != site.State {
		return "state"
	}
	hasOthers := !byURL || len(why.Causes) > 0
	finding := model.Find(findings, func(f judge.Finding) bool { return f.Key == site.URL && f.Severity != judge.Info }) // the worst is first
	switch verdict := judge.Severity(why.Verdict); {
	case finding != nil && finding.Code == uptime.UnwatchedCode: // that is about the watching, so why need only not know
		return show.If(why.Verdict == model.HealthOK, "severity")
	case finding == nil && verdict == judge.Critical && !hasOthers,
		finding != nil && verdict != finding.Severity && (verdict != judge.Critical || !hasOthers):
		return "severity"
	}
	_, cause, isExplained := strings.Cut(site.Note, ", because ")
	leadsWithIt := byURL || strings.HasPrefix(why.Headline(), site.Label()+" ")
	switch {
	case site.State != uptime.Down, !isExplained, why.Path == nil:
	case own.Note != site.Note && !strings.Contains(cause, why.FirstBreak.Who), !strings.Contains(own.Note, ", because "):
		return "cause"
	case leadsWithIt && (!givesReason(why) || !namesPlaceOf(cause, why)):
		return "cause in the sentence"
	}
	return ""
}

// givesReason reports whether why's sentence has a cause. For a closed port, the error of its program
// takes that place, which only why has read.
func givesReason(why *why.DiagnosisReport) bool {
	hasError := strings.HasSuffix(why.Headline(), why.FirstBreak.Who+" logs an error.")
	return strings.Contains(why.Headline(), " because ") || why.FirstBreak.Stage == "port" && hasError
}

// namesPlaceOf reports whether the machine of why's break, or its node, is in both a cause and why's sentence.
func namesPlaceOf(cause string, why *why.DiagnosisReport) bool {
	return slices.ContainsFunc([]string{why.FirstBreak.Who, why.Node, why.Who}, func(who string) bool {
		return strings.Contains(cause, who) && strings.Contains(why.Headline(), who)
	})
}

func TestTheDemosPathIsThatOfItsDiagnosis(t *testing.T) {
	t.Parallel()
	var board timeline.Board
	if err := json.Unmarshal(fixtures.DemoTimeline(), &board); err != nil {
		t.Fatal(err)
	}
	sc, stored := fixtures.HomelabOnline(), board.Sites[0]
	sc.Probes = "192.168.1.31:443 zigbee.example.com 502\n192.168.1.27:8080 * refused\n* * 200\nlookup * 192.168.1.31\n"
	var path []uptime.Step
	scanner := harness.NewTool("scan", "", "", func(s *session.Session, _ toolkit.Common) (*judge.Status, error) {
		result, err := scan.Run(s, toolkit.JudgeOf(s))
		if err == nil {
			path = result.Plan.Site(stored.URL).Explanation.Path
		}
		return &judge.Status{}, err
	})
	if _, err := scanner.Call(t.Context(), harness.ScenarioEnv(t, sc), nil); err != nil || len(path) == 0 || !slices.Equal(path, stored.Path) {
		t.Errorf("the scan finds %v (%v), but the demo shows %v", path, err, stored.Path)
	}
}
