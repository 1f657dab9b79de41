// Package evidence dates the trouble of a diagnosis, selects the log lines and changes that bear on
// it, and joins what the lines name with known facts. It reads nothing itself, so log text can
// only select among the facts that it is given.
package evidence

import (
	"time"

	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/logquote"
	"pvelens/tools/internal/logtext"
	"pvelens/tools/internal/recent"
	"pvelens/tools/internal/trace"
)

// Evidence is what the first screen of a diagnosis can draw on. Each list has the best first.
type Evidence struct {
	Start   Start
	Lines   []Line
	Changes []Change
	Joins   []Join
	// Untroubled is set if nothing fails or still logs errors. Changes then holds at most one, which no
	// probe has tested, and the other fields above are empty.
	Untroubled bool

	// Quotes and Leads are for the full diagnosis, and are also set without trouble.
	Quotes []logquote.Quote
	Leads  []Change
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
)

// A Line is a group of like log messages. Its text is untrusted.
type Line struct {
	// Writer has no services if the program is not known.
	Writer   locate.Target
	Relation trace.Relation
	logtext.Group
	// Gist is one line of the message, without its leading time, level and process ID.
	Gist logtext.Text
}

// A Change is a lead in one of the machines on the path.
type Change struct {
	Machine *locate.Machine
	recent.Lead
	Tie Tie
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

	// isChange is set if the fact is also a lead, and inCause if Cause states all of it.
	isChange, inCause bool
}
