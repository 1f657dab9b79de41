// Package conclusion lays out a diagnosis as the answer of why: one sentence, what supports it, and
// the next step. It is pure.
package conclusion

import (
	"slices"
	"strconv"
	"time"

	"pvelens/tools/answer/evidence"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// Facts is what an answer is drawn from. A backup server or a storage has no Target and no Outcome.
type Facts struct {
	Now       time.Time
	Target    locate.Target
	Diagnosis judge.Diagnosis
	Outcome   trace.Outcome
	Evidence  evidence.Evidence
	Sites     []*uptime.Site
	Sent      uptime.Exchanges
	// OfSites holds the warnings and critical findings that a scan would have about Sites.
	OfSites []judge.Finding
	// Path has the steps of Outcome, of the sites and of the logs.
	Path []trace.Step
	// Proven is set if everything was read that could show a fault.
	Proven bool
	// LostSSH is the finding about a node on the path that is online and cannot be read, or nil.
	LostSSH *judge.Finding
	// Off is set if the first break is only that the machine which was asked for is switched off.
	Off bool
	// Server names the machine behind a subject that is known only through its clients.
	Server string
	// LogsOff is set if log access was refused, and LogAdvice then says how to allow it.
	LogsOff   bool
	LogAdvice string
	// Scheme is that of the URL which was asked for, or "".
	Scheme routes.Scheme
	// Namesakes describes what else has the subject's name.
	Namesakes []string
	// Unrelated counts the problems of the machine that Diagnosis.Causes leaves out.
	Unrelated int
	// OffPath is the first of those that concerns the subject without stopping it, as a database at risk does, or nil.
	OffPath *judge.RootCause
	// WithStart adds to a next step the command that starts the stopped containers of a fault. It can be nil.
	WithStart func(*judge.Remedy, diagnosis.Fault) *judge.Remedy
}

// A Kind says what an answer claims.
type Kind string

// The kinds.
const (
	Explained  Kind = "explained"   // something fails, and the cause is established
	Failing    Kind = "failing"     // something fails, and the cause is not established
	Problem    Kind = "problem"     // nothing was seen to fail, but something needs attention
	Suspect    Kind = "suspect"     // nothing was seen to fail, but something could explain trouble
	InProgress Kind = "in_progress" // routine work interrupts the subject
	Off        Kind = "off"         // the machine is switched off, and no check objects
	Unknown    Kind = "unknown"     // nothing was found, but too little was read
	OK         Kind = "ok"
)

// An Answer is the first screen of a diagnosis. Only Quotes and DecisiveError hold log text.
type Answer struct {
	Kind     Kind   `json:"kind"`
	Sentence string `json:"sentence"`
	// Evidence and Quotes have the best first.
	Evidence []Row         `json:"evidence,omitempty"`
	Quotes   []Quote       `json:"-"` // JSON has log text only in the diagnosis's logs
	Next     *judge.Remedy `json:"next_step,omitempty"`
	// OtherBreaks would remain after the repair of the first.
	OtherBreaks []Break `json:"other_breaks,omitempty"`
	Fine        string  `json:"fine,omitempty"`
	Unchecked   string  `json:"unchecked,omitempty"`
	// Asked summarises Probes.
	Asked  string  `json:"asked,omitempty"`
	Probes []Probe `json:"probes,omitempty"`
	// OtherProblems counts those that the answer does not mention.
	OtherProblems int `json:"other_problems,omitempty"`
	// HasLead is set if the sentence about a failure names its cause, or what may be that.
	HasLead bool `json:"-"`
	// DecisiveError is the one redacted line in which the failing program gives its reason. It is "" if there is
	// none, or if the cause is established without it.
	DecisiveError string `json:"-" redacted:"true"`

	// OfSite is the sentence of an alert without the name of its site, or "". CauseID is [diagnosis.Result.CauseID].
	OfSite, CauseID string `json:"-"`

	// The rest is what the answer has said, so that it is not repeated.
	mentioned   []judge.RootCause
	stated      phrase.Clause
	toldChanges bool
	changes     []diagnosis.Change
}

// SentenceFor returns the sentence for any site that fails in the same way.
func (a *Answer) SentenceFor(label string) string {
	if a.OfSite == "" {
		return a.Sentence
	}
	return label + " " + a.OfSite
}

// add appends a row, unless it is empty or already there.
func (a *Answer) add(label, text string) {
	if row := (Row{label, text}); text != "" && !slices.Contains(a.Evidence, row) {
		a.Evidence = append(a.Evidence, row)
	}
}

// A Row is one piece of evidence.
type Row struct {
	Label string `json:"label"`
	Text  string `json:"text"`
}

// A Quote is one line of a log.
type Quote struct {
	Who  string
	Text string `redacted:"true"`
}

// A Break is a further failure, with a sentence of advice.
type Break struct {
	What string `json:"what"`
	Next string `json:"next_step,omitempty"`
}

// IsHealthy reports whether the subject runs, and nothing on its path fails or needs attention.
func (a *Answer) IsHealthy() bool { return a.Kind == OK || a.Kind == Suspect }

// Brief drops what the path, the logs and the findings of a diagnosis repeat.
func (a *Answer) Brief() {
	a.Quotes, a.Probes, a.Fine = nil, nil, ""
	if a.Next != nil && !a.Next.IsRescue() && !a.Next.Starts() {
		a.Next = diagnosis.Advice(show.Join(" ", a.Next.Advice, a.Next.Precondition))
	}
}

// Draw returns the answer and the verdict.
func Draw(f Facts) (a Answer, verdict string) {
	f.Outcome.Suspects = withLoadLast(f.Outcome.Suspects)
	t := f.trouble()
	switch {
	case f.isInterrupted(t):
		a = Answer{Kind: InProgress, Sentence: phrase.Capitalise(f.Diagnosis.InProgress) + "; try again when that is over."}
	case f.Off:
		a = f.switchedOff()
	case t.exists():
		a = t.answer()
	case f.siteWithDeadEnd() != nil && !f.isMachine():
		a = aboutDeadEnd(f.siteWithDeadEnd())
	case f.keepsFailing(), f.unreliableSite() != nil && len(f.problems())+len(f.Evidence.Behind) == 0:
		a = t.aboutUnreliableSite()
	case t.errors != nil && f.suspectUpstream() == nil && f.lostPort() == nil && (len(f.problems()) == 0 || !t.lastSeriousError().IsZero()):
		a = t.despiteErrors()
	default:
		a = f.withoutTrouble()
	}
	if a.Kind != InProgress {
		t.addAlterations(&a)
		a.add("under way", show.If(a.Kind != Explained, f.Diagnosis.InProgress))
		a.Fine, a.Unchecked = t.fine(a.Kind), f.unchecked(a.Kind)
	}
	a.Sentence = show.Join(" ", a.Sentence, f.otherScheme())
	f.addReferrers(&a)
	f.addLostSSH(&a)
	a.Asked, a.Probes = f.asked(), f.probes()
	if len(f.Namesakes) > 0 {
		a.add("same name", show.Join(" ", f.Namesakes[0], show.More(len(f.Namesakes)-1, "")))
	}
	a.OtherProblems = f.Unrelated + len(a.unmentioned(f.Diagnosis.Causes))
	return a, f.verdict(t)
}

func (f Facts) verdict(t trouble) string {
	isUrgent := func(c judge.RootCause) bool { return c.When == judge.Today }
	isCritical := func(f judge.Finding) bool { return f.Severity == judge.Critical }
	switch {
	case slices.ContainsFunc(f.Diagnosis.Causes, isUrgent), slices.ContainsFunc(f.OfSites, isCritical):
		return string(judge.Critical)
	case len(f.Diagnosis.Causes)+len(f.OfSites) > 0, t.exists() && !f.Off, f.keepsFailing(), f.lostPort() != nil, f.siteWithDeadEnd() != nil && !f.isMachine():
		return string(judge.Warning)
	case !f.Proven:
		return model.Unknown
	}
	return model.HealthOK
}

// isInterrupted reports whether routine work is the best explanation that there is.
func (f Facts) isInterrupted(t trouble) bool {
	switch {
	case f.Diagnosis.InProgress == "":
		return false
	case t.Fault != nil:
		return t.Fault.Problem == nil && t.Fault.Relation == diagnosis.Itself && isAtMachine(*t.Fault)
	}
	return !t.exists() && len(f.problems())+len(f.answering()) == 0
}

// offerStart completes the next step of an answer about a fault.
func (f Facts) offerStart(a *Answer, fault diagnosis.Fault) {
	if f.WithStart != nil {
		a.Next = f.WithStart(a.Next, fault)
	}
}

func isAtMachine(b diagnosis.Fault) bool { return b.Stage == impact.Node || b.Stage == impact.Guest }

// isMachine reports whether a whole machine or storage was asked for, rather than a service or site.
func (f Facts) isMachine() bool {
	return f.Target.Machine == nil || f.Target.IsMachine() && f.siteName() == ""
}

// isHost reports whether a node, a server or a storage was asked for.
func (f Facts) isHost() bool {
	return f.Target.Machine == nil || f.Target.Machine.Guest == nil && f.isMachine()
}

// siteName returns the host name that was asked for, or "".
func (f Facts) siteName() string {
	name := f.Target.WebName
	if len(f.Target.Via) > 0 {
		name = f.Target.Via[0].Route.Host // WebName would be that of its upstream
	}
	switch {
	case name == "":
		return ""
	case len(f.Target.Via) == 0 && !f.Target.HasDefaultPort():
		return show.ID(name) + ":" + strconv.Itoa(f.Target.Port.Number)
	}
	return show.ID(name)
}

// subject names what was asked for, or what is behind the site that was.
func (f Facts) subject() string { return f.name().String() }

func (f Facts) name() phrase.Name {
	if f.Target.Machine == nil {
		return phrase.Name{Machine: f.Diagnosis.Who}
	}
	return f.Target.Name()
}

// steps returns the steps in a state, at any of the stages or else at all.
func (f Facts) steps(state trace.State, stages ...impact.Stage) []trace.Step {
	return show.Only(f.Path, func(s trace.Step) bool {
		return s.State == state && (len(stages) == 0 || slices.Contains(stages, s.Stage))
	})
}

func (a *Answer) mention(c *judge.RootCause) {
	if c != nil {
		a.mentioned = append(a.mentioned, *c)
	}
}

func (a *Answer) unmentioned(causes []judge.RootCause) []judge.RootCause {
	return show.Only(causes, func(c judge.RootCause) bool {
		return !slices.ContainsFunc(a.mentioned, func(m judge.RootCause) bool { return diagnosis.SameProblem(c, m) })
	})
}

func firstFew[T any](all []T, n int) []T { return all[:min(n, len(all))] }

func at(t time.Time) string { return show.At(t.Unix()) }
