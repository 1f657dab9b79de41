package conclusion

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/internal/evidence"
	"pvelens/tools/internal/impact"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/logtext"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/trace"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// sentence says what fails, since when and why. It also reports whether it holds the fault's clause.
func (t trouble) sentence() (text string, statesFault bool) {
	b := t.fault
	switch {
	case t.join != nil:
		return t.because(t.join.Cause) + ".", false
	case b == nil && t.outage != nil && t.outage.OfCertificate && t.renewal() != "":
		return t.outage.String() + ". " + t.renewal() + "; if that was a renewal, the server has not loaded it.", false
	case b == nil && t.outage != nil && t.outage.precedesRequest():
		return t.outage.String() + ".", false
	case b == nil && t.outage != nil:
		return t.failure().dated(t.start()) + t.bestLead(""), false
	case b == nil:
		return t.despite(t.errors.Text) + show.If(t.change != nil, ", "+t.afterChange()) + ".", false
	case t.isUnlinked():
		return show.Join(" ", t.outage.String(), t.afterChange()) + ", and " + t.clause() + "; that may or may not be the cause.", true
	case t.isOwnSymptom():
		return t.ownSymptom()
	case t.isBesideStop():
		return t.Target.Machine.Who + " is stopped, and " + within(t.Target.Machine.Who, t.clause()) + ".", true
	case !t.isSeenToFail() && t.isMachine() && b.Relation == trace.Itself && effectOf(*b) != "":
		return explain(t.despite(effectOf(*b)), t.subject(), t.clause()) + t.beginning(), true
	case !t.isSeenToFail():
		return t.despite(t.asDependency()) + t.beginning(), true
	}
	return t.because(t.clause()) + "." + show.If(t.change != nil, " That began "+t.afterChange()+"."), true
}

// renewal says that the file of a bad certificate is newer than its server, or is "".
func (t trouble) renewal() string {
	if e := t.Evidence; len(e.Joins) == 1 && len(e.Lines) == 0 { // any other join comes from a line
		return e.Joins[0].Fact
	}
	return ""
}

// clause describes the fault, without a time that the sentence gives anyway.
func (t trouble) clause() string {
	if t.start().At.IsZero() {
		return t.fault.Clause
	}
	return lastSeenPhrase.ReplaceAllString(t.fault.Clause, "")
}

var lastSeenPhrase = regexp.MustCompile(`; last seen working [^;]*`)

// asDependency is the clause, with the reason why another machine's fault matters.
func (t trouble) asDependency() string {
	for _, who := range []string{t.fault.Target.String(), t.fault.Target.Machine.Who} {
		if rest, ok := strings.CutPrefix(t.clause(), who+" "); ok && t.fault.Relation == trace.Needed {
			return who + ", which it needs, " + rest
		}
	}
	return t.clause()
}

// isOwnSymptom reports whether the fault only says that the subject, or a part of it, fails.
func (t trouble) isOwnSymptom() bool {
	b := t.fault
	if t.outage != nil || t.siteName() != "" || b.Role == trace.Cause || b.Relation != trace.Itself {
		return false
	}
	if t.isMachine() {
		return b.Stage != trace.Node || t.Target.Machine.Guest == nil
	}
	return b.Stage == trace.Service || b.Stage == trace.Port
}

func (t trouble) ownSymptom() (text string, statesFault bool) {
	b, start := t.fault, t.start()
	if b.Target.IsMachine() || hasReason(*b) || start.Precision != evidence.Exact && start.Precision != evidence.OrEarlier {
		return opening(t.clause()) + t.beginning(), true
	}
	return opening(failing(b.Target.String()).dated(start)) + t.bestLead(b.Target.String()), false
}

// isBesideStop reports whether the subject's guest is stopped, which its network fault does not explain.
func (t trouble) isBesideStop() bool {
	b := t.fault
	if t.Target.Machine.State != services.Stopped || b.Relation != trace.Itself || b.Stage != trace.Network && b.Stage != trace.Firewall {
		return false
	}
	return b.Problem == nil || !slices.ContainsFunc(b.Problem.Findings, judge.Finding.SaysDown)
}

// effectOf returns the failure of a service that the checks put down to a fault of its machine, or "".
func effectOf(b trace.Fault) string {
	if b.Problem == nil || b.Role != trace.Cause || !b.Target.IsMachine() {
		return ""
	}
	for _, f := range b.Problem.Findings[1:] {
		if judge.RuleOf(f.Code).Path.Scope == impact.Unit {
			return f.Summary
		}
	}
	return ""
}

// isSeenToFail is false if the subject may work in spite of the fault.
func (t trouble) isSeenToFail() bool {
	switch {
	case t.outage != nil, t.Target.Machine.State != services.Running:
		return true
	case t.isMachine(), t.mayBeHarmless():
		return false
	case len(t.answering()) > 0:
		return t.siteName() == "" && len(t.steps(trace.Broken, trace.Service)) > 0
	}
	return t.fault.Relation != trace.Needed || len(t.steps(trace.Broken, trace.Port, trace.Service, trace.Log)) > 0
}

// A failure is a subject with its predicate in two tenses.
type failure struct{ who, present, perfect string }

func failing(who string) failure { return failure{who, "is failing", "has been failing"} }

func (t trouble) failure() failure {
	if o := t.outage; o != nil {
		f := failure{o.Site.Label(), o.Predicate, "has been down"}
		if status := o.Site.Front.Result.Status; o.OfCertificate {
			f.perfect = "" // the predicate has the date
		} else if o.Site.Loops() {
			f.perfect = "has been redirecting to itself"
		} else if status != 0 && o.Site.Front.Fails() {
			f.perfect = fmt.Sprint("has been returning ", status)
		}
		return f
	}
	who := t.subject()
	if t.siteName() != "" && len(t.answering()) == 0 {
		who = t.siteName()
	} else if t.join != nil && t.join.Writer.Machine != nil && (t.isMachine() || len(t.answering()) > 0 || t.fault != nil && !t.isSeenToFail()) {
		return failing(t.join.Writer.String())
	}
	switch m := t.Target.Machine; {
	case t.fault != nil && t.fault.Relation == trace.InFront, t.fault != nil && t.fault.Stage == trace.Port && t.fault.Relation == trace.Itself:
		return failure{who, "is unreachable", "has been unreachable"}
	case m == nil, m.State == services.Running:
		return failing(who)
	case m.State == services.Unknown:
		return failure{who, "may be down", ""}
	}
	return failure{who, "is down", "has been down"}
}

func (f failure) dated(start evidence.Start) string {
	switch {
	case start.At.IsZero(), f.perfect == "":
		return f.who + " " + f.present
	case start.Precision == evidence.LastWorked:
		return f.who + " " + f.present + " (last seen working at " + at(start.At) + ")"
	}
	return f.who + " " + f.perfect + " since " + moment(start)
}

func moment(start evidence.Start) string {
	return at(start.At) + show.If(start.Precision == evidence.OrEarlier, " or earlier")
}

func (t trouble) because(clause string) string {
	f := t.failure()
	return explain(opening(f.dated(t.start())), f.who, clause)
}

func (t trouble) start() evidence.Start {
	switch b := t.fault; {
	case t.evidenceIsAboutAnother():
	case !t.Evidence.Start.At.IsZero(), b == nil:
		return t.Evidence.Start
	case !b.Began.IsZero():
		return evidence.Start{At: b.Began, Precision: evidence.Exact}
	case !b.LastWorked.IsZero():
		return evidence.Start{At: b.LastWorked, Precision: evidence.LastWorked}
	}
	return evidence.Start{}
}

// beginning ends a sentence whose verb cannot take a time.
func (t trouble) beginning() string {
	switch start := t.start(); {
	case start.At.IsZero(), t.fault.Problem != nil && judge.RuleOf(t.fault.Problem.Code).Event: // an event states its own time
		return show.If(t.change != nil, ", "+t.afterChange()) + "."
	case start.Precision == evidence.LastWorked:
		return " (last seen working at " + at(start.At) + ")" + show.If(t.change != nil, ", "+t.afterChange()) + "."
	default:
		return "; " + show.Join(", ", "this began at "+moment(start), t.afterChange()) + "."
	}
}

// afterChange is a phrase such as "2 minutes after package x was removed", or "".
func (t trouble) afterChange() string {
	if t.change == nil {
		return ""
	}
	start, delay := t.start(), ""
	switch gap := start.At.Sub(t.change.At); {
	case start.Precision != evidence.Exact:
	case gap < time.Minute:
		delay = "just "
	default:
		delay = show.Long(int64(gap/time.Second)) + " "
	}
	return delay + "after " + t.change.Clause() + show.If(t.change.Machine != t.namedMachine(), t.change.Machine.AsPlace())
}

// namedMachine returns the machine that the sentence names before any change, or nil.
func (t trouble) namedMachine() *locate.Machine {
	switch {
	case t.fault != nil:
		return t.fault.Target.Machine
	case t.outage != nil:
		return nil
	}
	return t.Target.Machine
}

// bestLead ends a sentence that has no cause. The sentence has just named who, which may be "".
func (t trouble) bestLead(who string) string {
	lines := show.Only(t.Evidence.Lines, t.isSupportedBy)
	switch {
	case t.change != nil:
		return ", " + t.afterChange() + "."
	case len(lines) == 0, lines[0].Relation == trace.InFront, lines[0].Rank >= logtext.Consequence, lines[0].Writer.IsMachine():
		return "; the cause is not established."
	}
	return ", and " + within(who, lines[0].Writer.String()+" logs the quoted error") + "."
}
