package scan

import (
	"cmp"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/judge"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// explainSites diagnoses the sites that are down, from what a scan has read and found.
func explainSites(s *session.Session, r *Result, sites []*uptime.Site, work func(subject string) string) {
	down := show.Only(sites, func(site *uptime.Site) bool { return site.State() == uptime.Down })
	if len(down) == 0 {
		return
	}
	s = s.ForCheck().Isolated()
	world := trace.World{
		Session: s, Inv: r.Inv, Directory: locate.OfScan(s, r.Inv, r.Hosts), Effort: hop.Untested, Examined: map[*locate.Machine]judge.DiagnosisFacts{},
		Listed: func(isWanted func(*uptime.Site) bool) []*uptime.Site { return show.Only(sites, isWanted) },
		RunChecks: func(m *locate.Machine) judge.DiagnosisFacts {
			return judge.DiagnosisFacts{Subject: m.Subject, Node: cmp.Or(m.Node, m.Name), Findings: r.Findings, Guests: r.Guests, InProgress: work(m.Subject)}
		},
	}
	world.Explain(down, work)
	world.NameDependents(sites)
}
