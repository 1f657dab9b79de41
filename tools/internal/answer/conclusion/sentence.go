package conclusion

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/diagnosis"
	"pvelens/tools/internal/model/impact"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// sentence says what fails, since when and why. It also reports whether it holds the fault's clause.
func (t trouble) sentence() (text string, statesFault bool) {
	b := t.Fault
	switch {
	case b != nil && b.Outside != "":
		return opening(b.Outside) + ".", true
	case t.Reason != nil:
		return t.because(t.Reason.Clause) + ".", false
	case b == nil && t.Outage != nil && t.Outage.OfCertificate && t.Evidence.Renewal != "":
		return t.Outage.String() + ". " + t.Evidence.Renewal + "; if that was a renewal, the server has not loaded it.", false
	case t.Possible != nil:
		return t.Outage.String() + ", and " + lastSeenPhrase.ReplaceAllString(t.Possible.Clause, "") + "; that may or may not be the cause.", false
	case b == nil && t.Outage != nil && t.Outage.PrecedesRequest() && t.Lead == nil:
		return t.Outage.String() + ".", false
	case b == nil && t.Outage != nil, t.FaultFollowsFromError():
		return t.failure().dated(t.Start) + t.bestLead(""), false
	case b == nil:
		return t.despite(t.errors.Text) + show.If(t.Change != nil, ", "+t.afterChange()) + ".", false
	case t.isOwnSymptom():
		return t.ownSymptom()
	case t.isBesideStop():
		return t.Target.Machine.Who + " is stopped, and " + within(t.Target.Machine.Who, t.clause()) + ".", true
	case !t.Fails && t.isMachine() && b.Relation == diagnosis.Itself && effectOf(*b) != "":
		return explain(t.despite(effectOf(*b)), t.subject(), t.clause()) + t.beginning(), true
	case !t.Fails:
		return t.despite(t.asDependency()) + t.beginning(), true
	case t.Lead != nil:
		return t.because(t.clause()) + ". A possible cause: " + t.Lead.Clause + ".", true
	}
	return t.because(t.clause()) + "." + show.If(t.Change != nil, " That began "+t.afterChange()+"."), true
}

// replacement is a sentence about how the failing container was recreated, or "". An edit says more
// than that alone.
func (t trouble) replacement() string {
	r := t.Replacement
	if r == nil || r.IsBare && t.Change != nil {
		return ""
	}
	return show.Either(t.Fault != nil && t.Change == nil && t.Lead == nil, "It", opening(r.Container)) + " " + r.Predicate + "."
}

// place is a sentence about the hop that fails, unless a fault or an error names it.
func (t trouble) place() string {
	if t.Outage == nil || t.Fault != nil || t.Reason != nil || t.Lead != nil || t.Error != nil {
		return ""
	}
	return t.Outage.Place
}

// loggedError is a sentence about the decisive error, unless the fault or [trouble.bestLead] has mentioned it.
func (t trouble) loggedError() string {
	switch {
	case t.Error == nil, t.Lead == nil && t.Change == nil && (t.Fault == nil || t.isDatedFailure() || t.FaultFollowsFromError()):
		return ""
	case t.FaultFollowsFromError():
	case t.Fault != nil && t.Echo == nil && mentionsLog(t.Fault.Clause) && !t.isDatedFailure():
		return ""
	case t.Fault != nil && t.Lead == nil && (t.Change == nil || t.isOwnSymptom()):
		return "It " + t.errorPredicate() + "."
	case t.Fault != nil: // which has named its machine
		return opening(locate.Label(t.Error.Writer.Services[0])) + " " + t.errorPredicate() + "."
	}
	return opening(t.errorClause()) + "."
}

func (t trouble) errorClause() string {
	return show.If(t.Error.Writer.IsMachine(), "a program in ") + t.Error.Writer.String() + " " + t.errorPredicate()
}

func (t trouble) errorPredicate() string {
	if t.Echo == nil {
		return "logs an error"
	}
	return "logs an error that comes from " + t.Echo.Writer.String()
}

// clause describes the fault, without a time that the sentence gives anyway.
func (t trouble) clause() string {
	if t.Start.At.IsZero() {
		return t.Fault.Clause
	}
	return lastSeenPhrase.ReplaceAllString(t.Fault.Clause, "")
}

var lastSeenPhrase = regexp.MustCompile(`; last seen working [^;]*`)

// asDependency is the clause, with the reason why another machine's fault matters.
func (t trouble) asDependency() string {
	for _, who := range []string{t.Fault.Target.String(), t.Fault.Target.Machine.Who} {
		if rest, ok := strings.CutPrefix(t.clause(), who+" "); ok && t.Fault.Relation == diagnosis.Needed {
			return who + ", which it needs, " + rest
		}
	}
	return t.clause()
}

// isOwnSymptom reports whether the fault only says that the subject, or a part of it, fails.
func (t trouble) isOwnSymptom() bool {
	b := t.Fault
	if t.Outage != nil || t.siteName() != "" || b.Role == diagnosis.Cause || b.Relation != diagnosis.Itself {
		return false
	}
	if t.isMachine() {
		return b.Stage != impact.Node || t.Target.Machine.Guest == nil
	}
	return b.Stage == impact.Service || b.Stage == impact.Port
}

func (t trouble) ownSymptom() (text string, statesFault bool) {
	b, start := t.Fault, t.Start
	if !t.isDatedFailure() {
		return opening(t.clause()) + t.beginning(), true
	}
	return opening(failing(b.Target.String()).dated(start)) + t.bestLead(b.Target.String()), false
}

// isDatedFailure reports whether the start of the subject's own failure says more than its symptom.
func (t trouble) isDatedFailure() bool {
	isDated := t.Start.Precision == diagnosis.Exact || t.Start.Precision == diagnosis.OrEarlier
	return t.isOwnSymptom() && isDated && !t.Fault.Target.IsMachine() && !t.Fault.HasLocalReason()
}

// isBesideStop reports whether the subject's guest is stopped, which its network fault does not explain.
func (t trouble) isBesideStop() bool {
	b := t.Fault
	if t.Target.Machine.State != services.Stopped || b.Relation != diagnosis.Itself || b.Stage != impact.Network && b.Stage != impact.Firewall {
		return false
	}
	return b.Problem == nil || !slices.ContainsFunc(b.Problem.Findings, judge.Finding.SaysDown)
}

// effectOf returns the failure of a service that the checks put down to a fault of its machine, or "".
func effectOf(b diagnosis.Fault) string {
	if b.Problem == nil || b.Role != diagnosis.Cause || !b.Target.IsMachine() {
		return ""
	}
	for _, f := range b.Problem.Findings[1:] {
		if judge.RuleOf(f.Code).Path.Scope == impact.Unit {
			return f.Summary
		}
	}
	return ""
}

// A failure is a subject with its predicate in two tenses.
type failure struct{ who, present, perfect string }

func failing(who string) failure { return failure{who, "is failing", "has been failing"} }

func (t trouble) failure() failure {
	if o := t.Outage; o != nil {
		f := failure{o.Site.Label(), o.Predicate, "has been down"}
		if status := o.Site.Front.Latest().Status; o.OfCertificate {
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
	} else if t.Reason != nil && t.Reason.Target.Machine != nil && (t.isMachine() || len(t.answering()) > 0 || t.Fault != nil && !t.Fails) {
		return failing(t.Reason.Target.String())
	}
	switch m := t.Target.Machine; {
	case t.Fault != nil && t.Fault.Relation == diagnosis.InFront, t.Fault != nil && t.Fault.Stage == impact.Port && t.Fault.Relation == diagnosis.Itself:
		return failure{who, "is unreachable", "has been unreachable"}
	case m == nil, m.State == services.Running:
		return failing(who)
	case m.State == services.Unknown:
		return failure{who, "may be down", ""}
	}
	return failure{who, "is down", "has been down"}
}

func (f failure) dated(start diagnosis.Start) string {
	switch {
	case start.At.IsZero(), f.perfect == "":
		return f.who + " " + f.present
	case start.Precision == diagnosis.LastWorked:
		return f.who + " " + f.present + " (last seen working at " + at(start.At) + ")"
	case start.Precision == diagnosis.Monitored:
		return f.who + " " + f.present + " (down since " + at(start.At) + ")"
	}
	return f.who + " " + f.perfect + " since " + moment(start)
}

func moment(start diagnosis.Start) string {
	return at(start.At) + show.If(start.Precision == diagnosis.OrEarlier, " or earlier")
}

func (t trouble) because(clause string) string {
	f := t.failure()
	return explain(opening(f.dated(t.Start)), f.who, clause)
}

// beginning ends a sentence whose verb cannot take a time.
func (t trouble) beginning() string {
	switch start := t.Start; {
	case start.At.IsZero(), t.Fault.Problem != nil && judge.RuleOf(t.Fault.Problem.Code).Event: // an event states its own time
		return show.If(t.Change != nil, ", "+t.afterChange()) + "."
	case start.Precision == diagnosis.LastWorked:
		return " (last seen working at " + at(start.At) + ")" + show.If(t.Change != nil, ", "+t.afterChange()) + "."
	default:
		return "; " + show.Join(", ", "this began at "+moment(start), t.afterChange()) + "."
	}
}

// afterChange is a phrase such as "2 minutes after package x was removed", or "".
func (t trouble) afterChange() string {
	if t.Change == nil {
		return ""
	}
	start, delay := t.Start, ""
	switch gap := start.At.Sub(t.Change.At); {
	case start.Precision != diagnosis.Exact:
	case gap < time.Minute:
		delay = "just "
	default:
		delay = show.Long(int64(gap/time.Second)) + " "
	}
	return delay + "after " + t.Change.Clause() + show.If(t.Change.Machine != t.namedMachine(), t.Change.Machine.AsPlace())
}

// namedMachine returns the machine that the sentence names before any change, or nil.
func (t trouble) namedMachine() *locate.Machine {
	switch {
	case t.Fault != nil:
		return t.Fault.Target.Machine
	case t.Outage != nil:
		return nil
	}
	return t.Target.Machine
}

// bestLead ends a sentence that has no cause. The sentence has just named who, which may be "".
func (t trouble) bestLead(who string) string {
	switch {
	case t.Lead != nil:
		return show.If(t.Change != nil, ", "+t.afterChange()) + "; a possible cause: " + t.Lead.Clause + "."
	case t.Change != nil:
		return ", " + t.afterChange() + "."
	case t.Error == nil:
		return "; the cause is not established."
	}
	return ", and " + within(who, t.errorClause()) + "."
}
