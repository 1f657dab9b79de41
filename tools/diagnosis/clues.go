package diagnosis

import (
	"path"
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
)

// Clues is what logs and recent changes show. Each list has the best first.
type Clues struct {
	Start   Start
	Lines   []Line
	Changes []Change
	Matches []Match
	// OnPath is a change to the route or the Proxmox settings of what takes part in the failure, just before that. It can be nil.
	OnPath *Change
	// FailingRun is when the broken service began the first run of its present failures, or zero.
	FailingRun time.Time
	// Survived is just after the last incidental error with which that service went on running, or zero.
	Survived time.Time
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
	// IsMain is set for the line that best says why its writer fails.
	IsMain bool
	// WriterIsDown is set if the writer has ended, or keeps restarting.
	WriterIsDown bool
	// OfRuntime is set if Docker says why it could not start the broken container.
	OfRuntime bool
	// IsIncidental is set for a failed connection that the writer is not known to need.
	IsIncidental bool
}

// CameWithFailure reports whether the line was logged during the failed probe, or just before its writer gave up.
func (l Line) CameWithFailure() bool { return l.AnswersProbe || l.EndsRun }

// isFatalLookup reports whether the subject gives a name that does not resolve as its reason for failing.
func (l Line) isFatalLookup() bool {
	return l.Relation == Itself && l.IsMain && !l.IsIncidental && l.Gist.Mentions().Fault == logtext.Unresolved
}

// A Change is a lead in one of the machines on the path.
type Change struct {
	Machine *locate.Machine
	recent.Lead
	Tie Tie
	// Applying says how a change to a file that only Compose reads takes effect. It is nil for other changes.
	Applying *judge.Remedy
}

// Cite gives the time and the text of a change, and its machine unless that is the one which is spoken of.
func (c Change) Cite(spokenOf *locate.Machine) string {
	if c.Machine == spokenOf {
		return c.When() + ", " + c.Text()
	}
	return c.When() + " in " + c.Machine.Who + ", " + c.Text()
}

// IsSame reports whether two leads are one change.
func (c Change) IsSame(other Change) bool {
	isSameThing := c.Machine == other.Machine && c.Path == other.Path && c.Service == other.Service && c.What == other.What
	return isSameThing && c.Kind == other.Kind && c.At.Equal(other.At)
}

// ComposeReaders returns the containers that were made from the changed file, if only Compose reads it.
// No restart applies such a change.
func (c Change) ComposeReaders() (readers []model.Container) {
	if c.Machine == nil {
		return nil
	}
	for _, s := range c.Machine.Services {
		own := s.Container
		if s.Kind != services.Docker || own == nil {
			continue
		}
		if slices.Contains(own.ConfigFiles, c.Path) || c.Path == path.Join(own.WorkingDir, ".env") {
			readers = append(readers, *own)
		}
	}
	return readers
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

// A Match is a known fact about something that an error names.
type Match struct {
	// Row states the fact, and holds no log text.
	Row
	// Writer logged Error, which is nil for a fact that needs none.
	Writer locate.Target
	Error  *Line
	// Fault is set if the fact would produce that error. It becomes the cause only with a proof.
	Fault *Fault
	// MayBeNeeded is set if the fault is in a database or the like, and so a possible cause even without a proof.
	MayBeNeeded bool
	// Hint is advice that holds without a proof, or "".
	Hint string
	// IsChange is set if the fact is also a recent change, and InFault if the fault's clause states all of it.
	IsChange, InFault bool
}
