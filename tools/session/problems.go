package session

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
)

// Note records a problem that leaves the result complete.
func (s *Session) Note(node string, err error) {
	if err != nil {
		s.result().addProblem(problemOf(node, err))
	}
}

// Miss records that something the result depends on could not be read, which makes the result
// incomplete. Within a check, a limit (see [show.Cause.IsLimit]) leaves the scan complete.
func (s *Session) Miss(node string, err error) {
	if err == nil {
		return
	}
	p := problemOf(node, err)
	inCheck := s.reportsTo != nil
	if inCheck {
		s.addProblem(p)
	}
	if !inCheck || !p.Cause.IsLimit() {
		s.Incomplete()
	}
	listedByScan := inCheck && slices.Contains(reportedByScan, p.Cause)
	if !listedByScan {
		s.result().addProblem(p)
	}
}

// reportedByScan lists the causes that a scan reports once, and not for each check.
var reportedByScan = []show.Cause{show.CauseNotInspectable, show.CauseDeepOnly, show.CauseNodeOffline}

// Tolerate is Miss, except that a limit never makes the result incomplete. Use it for a source
// that only adds to a result.
func (s *Session) Tolerate(node string, err error) {
	if s.reportsTo == nil && CauseOf(err).IsLimit() {
		s.Note(node, err)
		return
	}
	s.Miss(node, err)
}

func problemOf(node string, err error) show.Problem {
	p := show.Problem(*AsError(err))
	p.Node = cmp.Or(p.Node, node)
	return p
}

func (s *Session) addProblem(p show.Problem) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	// A scan keeps thousands of views with a problem or two, and the smallest map takes 1 KiB.
	const unindexed = 8
	if s.recorded[p] || slices.Contains(s.Problems[:min(len(s.Problems), unindexed)], p) {
		return
	}
	s.Problems = append(s.Problems, p)
	if len(s.Problems) > unindexed {
		if s.recorded == nil {
			s.recorded = map[show.Problem]bool{}
		}
		s.recorded[p] = true
	}
}

// Proven declares that the result stands, whatever else could not be read.
func (s *Session) Proven() {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.lacks.Store(false)
	s.Problems = nil
	s.recorded = nil
}

// Incomplete marks the result as incomplete without recording a problem.
func (s *Session) Incomplete() {
	s.lacks.Store(true)
	s.result().lacks.Store(true)
}

// IsComplete reports whether everything that was needed so far was read.
func (s *Session) IsComplete() bool { return !s.lacks.Load() }

// IsCallComplete is [Session.IsComplete] for the call of which s may be a view.
func (s *Session) IsCallComplete() bool { return s.root().IsComplete() }

// ForCheck returns a view of the session for one check. The view shares the session's caches and
// reports to it, but also keeps its own record of what it missed. It shows no progress.
func (s *Session) ForCheck() *Session {
	view := s.Isolated()
	view.reportsTo = s.result()
	if s.root().traced {
		view.reads = &reply.Log{}
	}
	return view
}

// IsInCheck reports whether the session is a view from [Session.ForCheck].
func (s *Session) IsInCheck() bool { return s.reportsTo != nil }

// Isolated returns a view that shares the session's caches but keeps its problems to itself.
func (s *Session) Isolated() *Session {
	root := s.root()
	return &Session{
		Fleet:    s.Fleet,
		Detailed: s.Detailed,
		Whole:    s.Whole,
		Deep:     s.Deep,
		Fields:   s.Fields,
		Tool:     s.Tool,
		Env:      s.Env,
		Ctx:      s.Ctx,
		Caller:   s.Caller,
		Cancel:   s.Cancel,
		Begun:    s.Begun,
		Judged:   s.Judged,
		parent:   root,
		reads:    s.reads,
	}
}

// Gaps returns a sorted copy of the problems so far. For a view from [Session.ForCheck], these
// are only the ones passed to its Miss.
func (s *Session) Gaps() []show.Problem {
	s.Mu.Lock()
	sorted := show.Answer{Problems: slices.Clone(s.Problems)}
	s.Mu.Unlock()
	sorted.Sort()
	return sorted.Problems
}

// Inherit takes over the gaps and reads of another view whose data this one uses.
func (s *Session) Inherit(from *Session) {
	s.InheritReads(from)
	for _, p := range from.Gaps() {
		s.addProblem(p)
	}
	if !from.IsComplete() {
		s.Incomplete()
	}
}

// root returns the session that holds the caches.
func (s *Session) root() *Session { return cmp.Or(s.parent, s) }

// result returns the session whose result the problems belong to.
func (s *Session) result() *Session { return cmp.Or(s.reportsTo, s) }

// mergeLimits replaces the problems of commands that are excluded, refused or not recorded with one
// problem per cause.
func (s *Session) mergeLimits(problems []show.Problem) []show.Problem {
	type limit struct {
		cause  show.Cause
		byGate bool
	}
	merged := show.Each(s.refusalsIn(problems), func(r Refusal) show.Problem { return r.Problem })
	groups := map[limit][]show.Problem{}
	for _, p := range problems {
		switch p.Cause {
		case show.CauseGateOutdated, show.CauseSudoRefused:
		case show.CauseNotAllowed, show.CauseNotRecorded:
			key := limit{p.Cause, p.ByGate}
			groups[key] = append(groups[key], p)
		default:
			merged = append(merged, p)
		}
	}
	for key, group := range groups {
		nodes := strings.Join(distinct(group, func(p show.Problem) string { return p.Node }), ", ")
		commands := strings.Join(distinct(group, func(p show.Problem) string { return p.Command }), ", ")
		one := show.Problem{Code: show.Unsupported, Cause: key.cause}
		switch key.cause {
		case show.CauseNotAllowed:
			one.Code = show.Refused
			one.Message = allowOwner(key.byGate, nodes) + " does not allow these commands: " + commands
			one.Hint = "`pvelens allowlist` shows the allow level that each command needs"
			if !key.byGate && s.Profile.AllowsOnlyReports() {
				one.Hint = `they need allow = "guests"`
			}
		case show.CauseNotRecorded:
			one.Message = "not recorded: " + commands
			one.Hint = "make a new recording with `pvelens record`"
		}
		merged = append(merged, one)
	}
	return merged
}

// distinct lists the non-empty values of one field, sorted.
func distinct(problems []show.Problem, field func(show.Problem) string) []string {
	values := slices.DeleteFunc(show.Each(problems, field), func(v string) bool { return v == "" })
	slices.Sort(values)
	return slices.Compact(values)
}
