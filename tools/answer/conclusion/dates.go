package conclusion

import (
	"cmp"
	"fmt"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// A failure is a subject with its predicate in two tenses.
type failure struct {
	who              phrase.Name
	present, perfect string
}

func failing(who phrase.Name) failure { return failure{who, "is failing", "has been failing"} }

func failureOfSite(o *diagnosis.Outage) failure {
	f := failure{phrase.Name{Thing: o.Site.Label()}, o.Predicate, "has been down"}
	switch status := o.Site.Front.Latest().Status; {
	case o.OfCertificate:
		f.perfect = "" // the predicate has the date
	case o.Site.Loops():
		f.perfect = "has been redirecting to itself"
	case status != 0 && o.Site.Front.Fails():
		f.perfect = fmt.Sprint("has been returning ", status)
	}
	return f
}

func (t trouble) failure() failure {
	if t.Outage != nil {
		return failureOfSite(t.Outage)
	}
	who, b := t.name(), t.Fault
	mayWork := t.isMachine() || len(t.answering()) > 0 || b != nil && !t.Fails
	if t.siteName() != "" && len(t.answering()) == 0 {
		who = phrase.Name{Thing: t.siteName()}
	} else if t.Reason != nil && mayWork {
		return failing(t.Reason.Target.Name())
	}
	switch m := t.Target.Machine; {
	case b != nil && b.Relation == diagnosis.InFront && b.Target.Machine.State == services.Unknown:
		return failure{who, "may be unreachable", ""}
	case b != nil && b.Relation == diagnosis.InFront, b != nil && b.Relation == diagnosis.Itself && b.Stage == impact.Port:
		return failure{who, "is unreachable", "has been unreachable"}
	case m == nil, m.State == services.Running:
		return failing(who)
	case m.State == services.Unknown:
		return failure{who, "may be down", ""}
	}
	return failure{who, "is down", "has been down"}
}

func (f failure) dated(start diagnosis.Start) phrase.Clause {
	switch {
	case start.At.IsZero(), f.perfect == "":
		return f.who.Does(f.present)
	case start.Precision == diagnosis.LastWorked:
		return f.who.Does(f.present + " (last seen working at " + at(start.At) + ")")
	case start.Precision == diagnosis.Monitored:
		return f.who.Does(f.present + " (down since " + at(start.At) + ")")
	}
	return f.who.Does(f.perfect + " since " + moment(start))
}

func (f failure) because(start diagnosis.Start, cause phrase.Clause) string {
	return f.dated(start).String() + cause.After(f.who).AsReason()
}

// hasOnset reports whether a sentence can say since when its subject fails.
func (t trouble) hasOnset() bool {
	return t.Start.Precision == diagnosis.Exact || t.Start.Precision == diagnosis.OrEarlier
}

func moment(start diagnosis.Start) string {
	if start.Precision == diagnosis.OrEarlier {
		return at(start.At) + " or earlier"
	}
	return at(start.At)
}

// beginning ends a sentence whose verb cannot take a time.
func (t trouble) beginning() string {
	switch start := t.Start; {
	case start.At.IsZero(), t.Fault.Problem != nil && judge.RuleOf(t.Fault.Problem.Code).Event: // an event states its own time
		return t.commaAfterChange() + "."
	case start.Precision == diagnosis.LastWorked:
		return " (last seen working at " + at(start.At) + ")" + t.commaAfterChange() + "."
	default:
		return "; " + show.Join(", ", "this began at "+moment(start), t.afterChange()) + "."
	}
}

// afterChange is a phrase such as "2 minutes after package x was removed", or "".
func (t trouble) afterChange() string {
	if t.Change == nil || t.isChangeLater() {
		return ""
	}
	start, delay := t.Start, ""
	switch gap := start.At.Sub(t.Change.At); {
	case start.Precision != diagnosis.Exact, !t.Change.After.IsZero():
	case gap < time.Minute:
		delay = "just "
	default:
		delay = show.Long(int64(gap/time.Second)) + " "
	}
	text := delay + "after " + t.Change.Clause()
	if t.Change.Machine != t.namedMachine() {
		text += t.Change.Machine.AsPlace()
	}
	return text
}

// isChangeLater reports whether the change came after the time that the sentence gives for the start.
func (t trouble) isChangeLater() bool {
	const rounding = 3 * time.Second
	start := t.Start.At
	if t.Outage == nil && t.Fault == nil && t.errors != nil {
		start = t.errors.ErrorsSince
	} else if t.Start.Precision == diagnosis.LastWorked {
		return false
	}
	return !start.IsZero() && cmp.Or(t.Change.After, t.Change.At).Sub(start) > rounding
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

func (t trouble) commaAfterChange() string {
	if t.afterChange() == "" {
		return ""
	}
	return ", " + t.afterChange()
}
