package containers

import (
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inspect"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/workloads"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// allWorkloads puts the rows of all running machines into one report.
func allWorkloads(s *session.Session, in ListWorkloadsIn) (*WorkloadList, error) {
	guests, inv, err := collect.FindDockerPlaces(s, "", "")
	if err != nil {
		return nil, err
	}
	var places []*docker.DockerPlace
	for _, node := range inspect.Nodes(inv) {
		place, err := nodePlace(node)
		if s.Miss(node.Node, err); err == nil && !docker.IsDockerHost(s, place.Entry) {
			places = append(places, place)
		}
	}
	places = append(places, slices.DeleteFunc(guests, (*docker.DockerPlace).Off)...)
	reports, errs := make([]workloads.Report, len(places)), make([]error, len(places))
	concurrent.Parallel(places, func(i int, place *docker.DockerPlace) {
		own := s.Isolated()
		defer s.Inherit(own)
		reports[i], errs[i] = ReadWorkloads(own, place, in)
	})
	out := &WorkloadList{Machine: "all"}
	var unread []string
	for i, place := range places {
		switch err := errs[i]; {
		case err == nil, session.AsError(err).Code == show.NotFound: // the name selects nothing there
			out.Report = workloads.Merged(out.Report, place.Name(), reports[i])
			continue
		case session.CauseOf(err) == show.CauseNotInspectable:
			s.Note(place.ProblemNode(), err)
		default:
			s.Miss(place.ProblemNode(), err)
		}
		unread = append(unread, place.Name())
	}
	show.Sort(out.Running, show.Either(in.By == "memory", workloads.ByMemory, workloads.ByCPU))
	out.Omits.OtherNames, out.Omits.Unread = in.Name != "", !s.IsComplete()
	out.InShort = "On " + show.Many(len(places)-len(unread), "running machine") + ": " + workloads.MergedSummary(out.Report) + "."
	out.Notes = workloads.MergedNotes(out.Report, len(places)-len(unread))
	if unread != nil {
		out.Notes = append(out.Notes, "Not inspected: "+show.Few(unread)+".")
	}
	return out, nil
}
