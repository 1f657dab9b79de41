package why

import (
	"cmp"
	"slices"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sites"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// reportFailure makes a diagnosis incomplete, unless the error is a known limit.
func reportFailure(s *session.Session, m *locate.Machine, err error) {
	if !session.CauseOf(err).IsLimit() {
		s.Miss(m.Node, err)
	}
}

// ReportUnreadRoutes makes a result incomplete if reading a host's proxies failed. The session has the reply.
func ReportUnreadRoutes(s *session.Session, inv *inventory.Inventory, h services.Host) {
	if h.Unread[services.RoutesPart] == "" {
		return
	}
	if _, err := sites.Read(s.Isolated(), sites.Guests(s, inv)[h.Subject], h); !session.CauseOf(err).IsLimit() {
		s.Miss(h.Node, err)
	}
}

// ReportUnverifiedSites makes a result incomplete if a site was not probed, and the tables that would
// have confirmed its guest's address could not be read.
func ReportUnverifiedSites(s *session.Session, inv *inventory.Inventory, asked []*uptime.Site) {
	quiet := s.Isolated()
	for _, site := range asked {
		guest := sites.Guests(s, inv)[site.Front.Host.Subject]
		if guest == nil || site.State() != uptime.Unknown {
			continue
		}
		node, err := guest.In.At(guest.Node)
		if err != nil {
			continue // which the guest's own survey reports
		}
		_, linksErr := session.Hear(quiet, node, "addresses", parse.Links)
		_, routesErr := session.Hear(quiet, node, "routes", parse.Routes)
		_, neighboursErr := session.Hear(quiet, node, "neighbours", parse.Neighbours)
		if err := cmp.Or(linksErr, routesErr, neighboursErr); !session.CauseOf(err).IsLimit() {
			s.Miss(guest.Node, err)
		}
	}
}

// lostSSHOnPath returns the finding about a node on the path that is online and cannot be read, or nil.
func lostSSHOnPath(outcome trace.Outcome, findings []judge.Finding) *judge.Finding {
	return model.Find(findings, func(f judge.Finding) bool {
		return f.Code == "NODE_SILENT" && slices.ContainsFunc(outcome.Stops, func(stop trace.Stop) bool {
			return f.Subject == model.Subject(stop.Target.Machine.Cluster, "node", stop.Target.Machine.Node)
		})
	})
}

// reportFailedReads reports what could not be read of the machines on the path. Other machines were only
// searched, and have no bearing on the result.
func (w *TraceSource) reportFailedReads(outcome trace.Outcome) {
	for _, stop := range outcome.Stops {
		m := stop.Target.Machine
		ReportUnreadRoutes(w.Session, w.Inv, m.Host)
		facts := w.Examined[m]
		for _, gap := range slices.Concat(m.Gaps, facts.Record.Failures()) {
			if !gap.Cause.IsLimit() {
				w.Session.Miss("", (*session.Error)(&gap))
			}
		}
	}
}
