package scan

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "sites",
		Title: "Responses and certificates of sites",
		Scope: judge.ScopeProfile,
		Codes: []string{"SITES_UNREACHABLE", "SITE_CERTIFICATE", "SITE_DOWN", "SITE_INTERMITTENT", "SITE_SLOW", "SITE_UNWATCHED"},
		Last:  true,
	}, checkSites)
}

func checkSites(t *Target) (findings []*judge.Finding) {
	if !probes.AreOn(t.Session) {
		t.NotApplicable("probing is off")
		return nil
	}
	result := t.Result
	plan := sitecheck.New(t.Session, result.Inv, result.Hosts)
	plan.AddBackupServers()
	plan.GuestsAreCutOff = slices.ContainsFunc(result.Findings, func(f judge.Finding) bool { return f.Code == "NODE_GUESTS_DETACHED" })
	plan.ExcuseTunnels(result.Work.On)
	sites := plan.Distinct()
	if cutOff := plan.Ask(t.Session, sites, sitecheck.Scan); cutOff {
		findings = append(findings, t.Judge.SitesUnreachable(plan.Subject()))
	} else {
		explainSites(t.Session, result, sites, result.Work.On)
		markDegraded(t.Session, result, plan)
		uptime.LinkRedirects(sites)
		if err := cmp.Or(plan.ExcuseSlowness(result.Work.Slows), plan.NoteStanding(sites, result.Findings)); err != nil {
			t.Session.Note("", session.Errorf(show.Config, "cannot save the state of the probes: %s", err).WithCause(show.CauseStateUnsaved))
		}
		findings = judge.Sites(&t.Target, sites, judge.SiteFacts{Findings: result.Findings, Excuse: result.Work.On})
		markTolerated(t, sites, judge.Findings(findings...))
	}
	for subject, surplus := range plan.Surplus {
		findings = append(findings, t.Judge.SurplusSites(subject, sitecheck.MostSites, surplus))
	}
	t.listed = judge.SiteSigns(sites, t.Now)
	result.Sites, result.Plan = siteRows(t.Session, result.Inv, sites, t.Now), plan
	if model.Find(sites, func(s *uptime.Site) bool { return s.Front.WasAsked() || s.Watched }) == nil && len(plan.Retired()) == 0 {
		t.NotApplicable("no site could be asked")
	}
	t.NotJudged(unjudgedSites(result.Sites))
	return findings
}

// unjudgedSites names the sites that neither work nor count as down, or is "".
func unjudgedSites(rows []uptime.Row) string {
	var failing, unknown []string
	for _, r := range rows {
		switch r.State {
		case uptime.NeverUp:
			failing = append(failing, r.Label()+show.If(r.Status >= http.StatusBadRequest, fmt.Sprintf(" (%d)", r.Status)))
		case uptime.Unknown:
			unknown = append(unknown, r.Label())
		}
	}
	return show.Join("; ", show.If(failing != nil, "failing, and never seen to work: "+show.Few(failing)), show.If(unknown != nil, "state unknown: "+show.Few(unknown)))
}
