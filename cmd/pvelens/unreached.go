package main

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// mostUnreached keeps the answer on the screen when much of a large cluster is down.
const mostUnreached = 3

// unreached writes the cause and the step for the nodes on which nothing could be read. It follows the
// words of [silent], and does not repeat a cause that those have said in full.
func (s *page) unreached(problems []show.Problem) {
	var nodes []show.Problem
	for _, p := range problems {
		if !p.Unreached {
			continue
		}
		if i := slices.IndexFunc(nodes, func(seen show.Problem) bool { return seen.Node == p.Node }); i < 0 {
			nodes = append(nodes, p)
		} else if isCloserToTheCause(p, nodes[i]) {
			nodes[i] = p
		}
	}
	for _, p := range nodes[:min(len(nodes), mostUnreached)] {
		isSaid := p.Cause == show.CauseNodeOffline || p.Cause == show.CauseNotInProfile
		cause := show.If(!isSaid, strings.TrimPrefix(p.Message, p.Node+": "))
		for i, line := range causeAndStep(cause, asCommands(p.Hint)) {
			s.Hang(&s.Builder, show.Yellow, show.If(i == 0, "  "+p.Node), show.Columns(p.Node)+4, line)
		}
	}
	if more := len(nodes) - mostUnreached; more > 0 {
		s.say(2, "and "+show.Many(more, "more node"))
	}
}

// isCloserToTheCause puts an offline node before the failure of SSH, and a failure before what it has kept from being read.
func isCloserToTheCause(p, other show.Problem) bool {
	if isOffline := p.Cause == show.CauseNodeOffline; isOffline != (other.Cause == show.CauseNodeOffline) {
		return isOffline
	}
	return len(p.Message) < len(other.Message)
}

// causeAndStep returns a line for each. cause may be empty.
func causeAndStep(cause, step string) []string {
	next := "Next: " + cmp.Or(step, "run `pvelens doctor`")
	if cause == "" {
		return []string{next}
	}
	return []string{cause, next}
}

func hasUnreached(h *show.Answer) bool {
	return slices.ContainsFunc(h.Problems, func(p show.Problem) bool { return p.Unreached })
}

// explainUncheckedNodes is for a list that is complete because the cluster has answered for some nodes.
func (a *app) explainUncheckedNodes(r show.Tabler) error {
	list, ok := r.(interface{ UncheckedNodes() []string })
	if !ok || !r.Head().Complete || a.why {
		return nil
	}
	nodes := list.UncheckedNodes()
	problems := show.Only(r.Head().Problems, func(p show.Problem) bool { return p.Unreached && slices.Contains(nodes, p.Node) })
	if len(problems) == 0 {
		return nil
	}
	s := page{Terminal: a.screen()}
	s.WriteString("\n")
	s.say(0, s.Paint(show.Yellow, "Some rows come from the cluster's records")+silent(problems)+".")
	s.unreached(problems)
	_, err := io.WriteString(a.out, s.String())
	return err
}
