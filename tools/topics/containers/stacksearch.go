package containers

import (
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A StackSearch keeps apart what could not be read while looking for a stack. Once the stack is found,
// only its own machine decides whether the answer is complete.
type StackSearch struct {
	result *session.Session
	// Cluster reads the inventory and the backups, and Runtimes asks the machines.
	Cluster, Runtimes *session.Session
}

// NewStackSearch starts a search whose gaps are reported to s.
func NewStackSearch(s *session.Session) StackSearch {
	return StackSearch{s, s.Isolated(), s.Isolated()}
}

// ReportAll is for an answer that any machine could change.
func (q StackSearch) ReportAll() {
	q.result.Inherit(q.Cluster)
	q.result.Inherit(q.Runtimes)
}

// ReportOnly is for an answer about some of the places that were asked. It names what else could not be searched.
func (q StackSearch) ReportOnly(own, asked []*docker.DockerPlace) (unsearched string) {
	var names []string
	for _, p := range asked {
		switch {
		case slices.Contains(own, p):
			docker.MissPlace(q.result, p)
		case p.Place.Status == model.PlaceNodeOffline:
			names = show.AppendOnce(names, "node "+p.Place.Node)
		case p.Off(): // what is not running cannot be mistaken for what was found
		case p.Err != nil, p.HasRuntime() && p.Place.Status != model.PlaceOK:
			names = show.AppendOnce(names, p.Name())
		}
	}
	for _, gap := range q.Cluster.Gaps() {
		concerns := func(p *docker.DockerPlace) bool {
			if p.Guest == nil || gap.Cause == show.CauseNoQuorum {
				return p.Place.Status == model.PlaceNodeOffline
			}
			return gap.Node == "" || gap.Node == p.Guest.Node || gap.Node == p.Guest.In.Server.Name()
		}
		switch {
		case !q.Cluster.IsComplete() && slices.ContainsFunc(own, concerns):
			q.result.Miss("", (*session.Error)(&gap))
		case gap.Cause != show.CauseNoQuorum:
			q.result.Note("", (*session.Error)(&gap))
		}
	}
	if inv := inventory.Last(q.result); inv != nil {
		names = append(names, show.Each(inv.Unplaced, func(e *session.Entry) string { return "node " + e.Name() })...)
	}
	return show.If(names != nil, "Not searched: "+show.Few(names)+".")
}
