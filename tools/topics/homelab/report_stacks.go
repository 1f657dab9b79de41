package homelab

import (
	"cmp"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// addStacks lists the stacks in the order of `pvelens stacks`, and returns what it has read.
func addStacks(s *session.Session, places []*docker.DockerPlace, report *judge.Report) []stackread.Runtime {
	runtimes := stackread.Of(s, survey.WithSharedPorts(s, guestaddresses.WithLANAddresses(s.Isolated(), places)), composefiles.WaitBriefly)
	var stacks []judge.ReportStack
	for _, r := range runtimes {
		for _, stack := range r.Stacks {
			stacks = append(stacks, judge.ReportStackOf(r.RuntimeAnswer, stack))
		}
	}
	show.Sort(stacks, func(a, b judge.ReportStack) int {
		return cmp.Or(model.BoolInt(a.IsRemoved())-model.BoolInt(b.IsRemoved()), cmp.Compare(a.Name, b.Name))
	})
	report.Stacks = append([]judge.ReportStack{}, show.ProblemsFirst(stacks, judge.ReportStack.IsAmiss)...)
	report.FilesNotSearched = stackread.Unsearched(runtimes)
	return runtimes
}
