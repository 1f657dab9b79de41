package diagnosis

import (
	"path"
	"slices"
	"time"

	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/collect/recent"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/internal/model/uptime"
)

// Clues is what logs and recent changes show. Each list has the best first.
type Clues struct {
	Start   Start
	Lines   []Line
	Changes []Change
	Joins   []Join
}

// A Start says when the trouble began. It is the zero value if that is unknown.
type Start struct {
	At        time.Time
	Precision Precision
}

// A Precision says how [Start.At] relates to the true start.
type Precision int

// The precisions.
const (
	// Exact is the first failure or error of the present run.
	Exact Precision = iota + 1
	// LastWorked is when the subject was last seen working.
	LastWorked
	// OrEarlier is the oldest failure that was read.
	OrEarlier
	// Monitored is when a running monitor first saw the site fail.
	Monitored
)

// A Line is a group of like log messages. Its text is untrusted.
type Line struct {
	// Writer has no services if the program is not known.
	Writer   locate.Target
	Relation Relation
	logtext.Group
	// Gist is one line of the message, without its leading time, level and process ID.
	Gist logtext.Text
	// GivesReason is set for an error, for the last words of a program that ended itself with a failure,
	// and for a health check that names a fault.
	GivesReason bool
}

// A Change is a lead in one of the machines on the path.
type Change struct {
	Machine *locate.Machine
	recent.Lead
	Tie Tie
}

// IsSame reports whether two leads are one change.
func (c Change) IsSame(other Change) bool {
	return c.Machine == other.Machine && c.Kind == other.Kind && c.At.Equal(other.At) && c.Path == other.Path && c.Service == other.Service
}

// isReadByCompose reports whether the change is to a file that only Compose reads, so that no restart applies it.
func (c Change) isReadByCompose() bool {
	return c.Machine != nil && slices.ContainsFunc(c.Machine.Services, func(s services.Service) bool {
		own := s.Container
		return s.Kind == services.Docker && own != nil && (slices.Contains(own.ConfigFiles, c.Path) || c.Path == path.Join(own.WorkingDir, ".env"))
	})
}

// A Tie says how a change is related to the trouble.
type Tie int

// The ties, weakest first.
const (
	// Loose is any other recent change.
	Loose Tie = iota
	// JustBefore was made shortly before the start to something else, or earlier to the service itself.
	JustBefore
	// OwnJustBefore was made shortly before the start, to the files or packages of the failing service,
	// or of a dependency that has logged errors since.
	OwnJustBefore
	// Named was made before the start, to a file or package that an error names.
	Named
)

// A Join is a known fact about something that an error names. It holds no log text.
type Join struct {
	// Label is one word for the kind of fact, such as "file" or "port".
	Label string
	// Fact is a clause that names its machine, or "" if the cause already says it.
	Fact string
	// Cause is a clause that reads well after "because". It is empty unless the fact and the kind
	// of error together establish the cause.
	Cause string
	// Next is a sentence, or "".
	Next string
	// Writer logged the error.
	Writer locate.Target

	// IsChange is set if the fact is also a lead, and InCause if Cause states all of it.
	IsChange, InCause bool
}

// A Witness is an error for which a reason is known.
type Witness struct {
	Line
	// Best is set for the best line of all, and WritersBest for that of its writer.
	Best, WritersBest bool
	// AtBreak is set if the first break is in its writer, and Confirmed if a finding shows the same fault.
	AtBreak, Confirmed bool
	// AboutPeer is set if it fails to reach a machine that is not known to have a backend.
	AboutPeer bool
	// FailsRequests is set if its writer also logs failed requests.
	FailsRequests bool
}

// Explains reports whether the reason for the error is also the reason for the trouble. first may be nil.
func (w Witness) Explains(first *Fault, sites []*uptime.Site) bool {
	fails := slices.ContainsFunc(sites, func(s *uptime.Site) bool { return s.State() == uptime.Down || s.State() == uptime.NeverUp })
	works := slices.ContainsFunc(sites, func(s *uptime.Site) bool { return s.State() == uptime.Up })
	hangs := slices.ContainsFunc(sites, func(s *uptime.Site) bool { return s.Front.TimesOut() }) // before it could log why
	switch fault := w.Latest.Mentions().Fault; {
	case first != nil && first.Marginal && w.Relation == Itself && !w.AtBreak:
		return w.WritersBest && (w.AnswersProbe || w.Confirmed)
	case first != nil:
		return w.AtBreak && (w.Best || w.Confirmed)
	case w.Relation == Needed && fault == logtext.NoSpace:
		return true
	case fails && (w.AnswersProbe || !hangs):
		return w.Best && w.AnswersProbe
	case fault == logtext.Refused, fault == logtext.Unreachable, fault == logtext.Unresolved:
		// A monitor or a hub works well although some of its peers are gone.
		if !w.FailsRequests && (works || w.AboutPeer) {
			return false
		}
	}
	return w.Best && w.Relation == Itself
}
