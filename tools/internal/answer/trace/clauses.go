package trace

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/model/impact"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// This file only joins words and leaves out repeated ones. No verdict depends on it.

// located returns the observation as a clause that names its machine.
func (o *observation) located() string {
	m := o.target.Machine
	if o.clause != "" {
		return o.clause
	}
	if o.cause != nil {
		if rest, ok := strings.CutPrefix(o.text, o.cause.Who+": "); ok {
			return "on " + o.cause.Who + ", " + rest
		}
	}
	if strings.Contains(o.text, m.Who) || o.stage == impact.Node && o.cause == nil {
		return o.text
	}
	where := show.Either(m.Guest == nil, "on ", "in ") + m.Who
	for _, s := range o.culprit().Services {
		for _, name := range []string{s.Unit, locate.Label(s), "container " + show.Quote(s.Name), "service " + show.Quote(s.Name)} {
			if rest, ok := strings.CutPrefix(o.text, name+" "); ok {
				return locate.Label(s) + " " + where + " " + rest
			}
		}
	}
	return where + ", " + o.text
}

// withSubject completes the clause of a fault that repeats the summary of a finding. A summary is
// written to follow "WHO: ", and so can lack a subject.
func withSubject(clause string, problem *judge.RootCause) string {
	if problem == nil {
		return clause
	}
	who, summary := problem.Who, problem.Findings[0].Summary
	if summary == "" || !strings.HasSuffix(clause, ", "+summary) {
		return clause
	}
	switch word, _, _ := strings.Cut(summary, " "); strings.TrimRight(word, ",;:") {
	case "offline", "unreachable", "stopped", "paused", "frozen", "locked", "not", "in":
		return who + " is " + summary
	case "is", "was", "has", "does", "did", "cannot", "refuses", "booted", "rebooted", "restarted", "crashed":
		return who + " " + summary
	case "no":
		if head, _ := show.Reason(summary); !commonVerb.MatchString(head) {
			return who + " has " + summary
		}
	default:
		if estate.ThingOf(problem.Subject).Kind == "storage" {
			return who + " has a fault: " + summary
		}
	}
	return clause
}

var commonVerb = regexp.MustCompile(`\b(is|are|was|were|has|have|can|exists|answers|responds)\b`)

// addOnce is add for what several dependencies can have in common.
func (w *walk) addOnce(o observation) {
	if !slices.ContainsFunc(w.seen, func(seen observation) bool { return seen.text == o.text }) {
		w.add(o)
	}
}
