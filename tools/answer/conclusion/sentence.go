package conclusion

import (
	"fmt"
	"slices"

	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// sentence says what fails, since when and why.
func (t trouble) sentence() string {
	switch b := t.Fault; {
	case t.isAboutSite():
		return t.Outage.Site.Label() + " " + t.ofSite()
	case b != nil && b.Outside != "":
		return b.Outside + "."
	case t.Reason != nil:
		return t.failure().because(t.Start, t.Reason.Clause) + "."
	case b == nil:
		return show.Join(", ", t.despite(t.errors.Clause), t.afterChange()) + "."
	case t.isDatedFailure():
		return failing(b.Target.Name()).dated(t.Start).String() + t.bestLead(b.Target.Name())
	case t.isOwnSymptom():
		return t.clause().String() + t.beginning()
	case t.isBesideStop():
		guest := t.Target.Machine.NameOf("")
		return fmt.Sprintf("%s is stopped, and %s.", guest, t.clause().After(guest))
	case t.Fails:
		return t.failure().because(t.Start, t.clause()) + t.afterCause()
	case t.statesEffect():
		return t.despite(phrase.Whole(effectOf(*b))) + t.clause().After(t.name()).AsReason() + t.beginning()
	case b.Relation == diagnosis.Needed:
		return t.despite(t.clause().AsNeeded()) + t.beginning()
	}
	return t.despite(t.clause()) + t.beginning()
}

// isAboutSite reports whether the sentence begins with the site that fails.
func (t trouble) isAboutSite() bool {
	return t.Outage != nil && (t.Fault == nil || t.Fault.Outside == "" && !t.isBesideStop())
}

// ofSite is such a sentence without the site's name.
func (t trouble) ofSite() string {
	o, dated := t.Outage, t.failure().dated(t.Start).Predicate
	if t.Start.Precision == diagnosis.Monitored && !o.OfCertificate && !o.Site.Front.Fails() { // the predicate has no response to set against "down"
		dated = o.Predicate + " (since " + at(t.Start.At) + ")"
	}
	switch {
	case t.Reason != nil:
		return dated + t.Reason.Clause.AsReason() + "."
	case t.statesFault():
		return dated + t.clause().AsReason() + t.afterCause()
	case o.OfCertificate && t.Evidence.Renewal != "":
		return o.Predicate + ". " + t.Evidence.Renewal + "; if that was a renewal, the server has not loaded it."
	case t.Possible != nil:
		return fmt.Sprintf("%s, and %s; that may or may not be the cause.", o.Predicate, t.Possible.Clause.Undated())
	case !t.datesOutage():
		return o.Predicate + "."
	}
	return dated + t.bestLead(phrase.Name{})
}

// datesOutage is false if the sentence has only what the site does now.
func (t trouble) datesOutage() bool {
	hasCause := t.Reason != nil || t.Fault != nil || t.Lead != nil
	return t.Possible == nil && (hasCause || !t.Outage.PrecedesRequest())
}

// statesFault reports whether the sentence holds the clause of the break.
func (t trouble) statesFault() bool {
	if t.Fault == nil {
		return false
	}
	return t.Fault.Outside != "" || t.Reason == nil && !t.isDatedFailure() && !t.FaultFollowsFromError()
}

// statesEffect reports whether the sentence about a running machine names the service that its fault stops.
func (t trouble) statesEffect() bool {
	if t.Fault == nil || t.Fails || !t.isMachine() {
		return false
	}
	return t.Fault.Relation == diagnosis.Itself && effectOf(*t.Fault) != ""
}

// afterCause ends a sentence whose cause may itself be a failure.
func (t trouble) afterCause() string {
	switch {
	case t.Lead != nil:
		return fmt.Sprintf(". A possible cause: %s.", t.Lead.Clause)
	case t.afterChange() != "":
		return ". That began " + t.afterChange() + "."
	}
	return "."
}

// bestLead ends a sentence that has no cause, and may have just named something.
func (t trouble) bestLead(named phrase.Name) string {
	switch {
	case t.Lead != nil:
		return fmt.Sprintf("%s; a possible cause: %s.", t.commaAfterChange(), t.Lead.Clause)
	case t.Change != nil:
		return t.commaAfterChange() + "."
	case t.Error == nil:
		return "; the cause is not established."
	}
	return fmt.Sprintf(", and %s.", t.errorClause().After(named))
}

// clause describes the fault, without a time that the sentence gives anyway.
func (t trouble) clause() phrase.Clause {
	if t.Start.At.IsZero() {
		return t.Fault.Clause
	}
	return t.Fault.Clause.Undated()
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
	isFailedUnit := b.Problem != nil && b.Problem.Code == "NODE_UNIT_FAILED" && t.Target.Machine.Guest == nil
	return b.Stage == impact.Service || b.Stage == impact.Port || isFailedUnit
}

// isDatedFailure reports whether the start of the subject's own failure says more than its symptom.
func (t trouble) isDatedFailure() bool {
	return t.isOwnSymptom() && t.hasOnset() && !t.Fault.Target.IsMachine() && !t.Fault.HasLocalReason()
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
