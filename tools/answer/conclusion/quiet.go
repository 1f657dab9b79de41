package conclusion

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

func (f Facts) switchedOff() Answer {
	b := f.Outcome.Break
	a := Answer{Kind: Off, Next: diagnosis.Advice(b.Next), Quotes: quotes(f.Evidence.Lines, mostPerKind)}
	a.Sentence = phrase.Capitalise(b.Clause.String())
	hasLeads := f.Diagnosis.Accepted > 0 || len(a.Quotes) > 0 || len(f.Outcome.Suspects) > 0
	if f.Proven && !hasLeads {
		a.Sentence += "; no fault was found that explains it"
	}
	a.Sentence += "."
	if m := f.Target.Machine; m != nil && m.State == services.Stopped && m.Guest != nil && m.Guest.Config != nil && m.Guest.HAState == "" {
		a.add("detail", "It is "+show.If(!m.Guest.Config.Current.OnBoot, "not ")+"set to start at boot.")
	}
	a.addSuspects(f.Outcome.Suspects)
	f.addAccepted(&a)
	return a
}

// problems returns those worth a sentence although nothing fails. For a guest or a service, that
// leaves out what is not on its path, such as its backups.
func (f Facts) problems() []judge.RootCause {
	if f.isHost() {
		return f.Diagnosis.Causes
	}
	return show.Only(f.Diagnosis.Causes, func(c judge.RootCause) bool {
		isSuspect := slices.ContainsFunc(f.Outcome.Suspects, func(s diagnosis.Fault) bool { return s.Problem != nil && diagnosis.SameProblem(c, *s.Problem) })
		return isSuspect || model.ThingOf(c.Subject).Kind == "host" // a backup server that runs in the guest
	})
}

// withoutTrouble answers for a subject that was not seen to fail.
func (f Facts) withoutTrouble() (a Answer) {
	standing := phrase.Capitalise(f.standing())
	suspects := show.Only(f.Outcome.Suspects, func(s diagnosis.Fault) bool { return !isRestriction(s) })
	if f.isPrompt() { // load explains only a slow response
		suspects = slices.DeleteFunc(suspects, isLoad)
	}
	introduction := show.Either(standing == "", phrase.Capitalise(f.subject())+": ", standing+"; ")
	switch problems := f.problems(); {
	case f.lostPort() != nil && (len(problems) == 0 || !f.isMachine()):
		a = f.aboutLostPort(*f.lostPort())
	case len(f.Evidence.Behind) > 0 && !f.isHost():
		a = f.behindFrontPage()
	case len(problems) > 0:
		a = f.aboutProblems(problems)
	case len(suspects) > 0:
		first := suspects[0]
		a = Answer{Kind: Suspect, Next: first.Remedy()}
		a.Sentence = introduction + "no break found, but a possible cause of trouble: " + first.Clause.After(f.standingSubject()).String() + "."
		a.addFault(first)
		f.offerStart(&a, first)
		suspects = suspects[1:]
	case f.slowness() != "":
		a = Answer{Kind: Problem, Sentence: f.slowness() + "; no cause was found."}
	case f.Server != "" && len(f.Sites) > 0 && !slices.ContainsFunc(f.Sites, func(s *uptime.Site) bool { return !s.Responds() }):
		replies := show.Each(f.Sites, func(s *uptime.Site) string { return s.Label() + " " + s.Predicate() })
		a = Answer{Kind: OK, Sentence: strings.Join(replies, ", ") + "; no client reports a problem."}
	case f.Server != "":
		a = Answer{Kind: Unknown, Sentence: "The clients of " + f.subject() + " report no problem, but the server itself was not inspected."}
	case !f.Proven:
		a = Answer{Kind: Unknown, Sentence: show.Either(standing == "", phrase.Capitalise(f.subject())+": ", standing+", but ") + "not everything could be checked."}
	case f.doubt() != "":
		a = Answer{Kind: OK, Sentence: introduction + "no break found, but " + f.doubt() + "."}
	default:
		isPartial := len(f.Diagnosis.NotChecked)+len(f.Diagnosis.Skipped)+len(f.Diagnosis.NotInspected) > 0
		found := "no problem found"
		if len(f.Diagnosis.Causes)+len(f.OfSites)+f.Diagnosis.Accepted+len(f.Outcome.Suspects)+len(f.Evidence.Aside) > 0 || f.OffPath != nil {
			found = "nothing was found that keeps it from working"
		}
		a = Answer{Kind: OK, Sentence: introduction + found + show.If(isPartial, ", but not everything was checked") + "."}
	}
	if others := slices.DeleteFunc(a.unmentioned(f.Diagnosis.Causes), f.isLostSSH); len(others) > 0 && a.Kind != Problem && !f.isHost() {
		// It decides the verdict, so it is named.
		a.add("also", f.describe(others[0]))
		a.mention(&others[0])
	}
	if f.OffPath != nil {
		a.add("also", f.describe(*f.OffPath))
	}
	a.add("note", show.If(len(f.problems())+len(f.Outcome.Suspects)+len(f.Evidence.Behind) > 0, f.slowness()))
	if a.Kind == Suspect || !f.isHost() {
		a.addSuspects(suspects)
	}
	f.addOwnChanges(&a, firstFew(f.Evidence.Changes, 1)...)
	if len(a.Quotes) == 0 {
		a.Quotes = quotes(f.Evidence.Aside, mostPerKind)
	}
	for _, s := range firstFew(show.Only(f.Outcome.Suspects, isRestriction), mostPerKind) {
		a.add("note", show.Join(". ", s.Clause.After(f.name()).String(), s.Detail))
	}
	for _, step := range firstFew(f.steps(trace.Suspect, impact.Site, impact.Log), 1) {
		// Errors of its neighbours do not matter to something that answers.
		a.add("note", show.If(step.Stage == impact.Site || len(f.answering()) == 0 && !f.passesHealthCheck(), step.Text))
	}
	f.addAccepted(&a)
	return a
}

// doubt is a clause that says why the subject's site is not known to work, or "".
func (f Facts) doubt() string {
	name := f.siteName()
	if name == "" && len(f.Sites) == 1 && !f.isHost() {
		name = f.Sites[0].Label()
	}
	switch site := f.respondent(); {
	case site != nil && site.Front.HasClientError() && !uptime.IsRefusal(site.Front.Result.Status):
		return "no probe has seen it return a page"
	case site != nil && f.isUnrouted(site):
		return name + " has no known route, and was not asked"
	case name == "", len(f.answering()) > 0, f.passesHealthCheck():
		return ""
	case f.Target.Probed:
		return "the probe does not show whether " + name + " works"
	}
	return name + " itself was not asked"
}

// isUnrouted reports whether a site was asked only because a domain name resembles that of its guest.
func (f Facts) isUnrouted(asked *uptime.Site) bool {
	t := f.Target
	return len(t.Via) == 0 && strings.Contains(t.WebName, ".") && !strings.EqualFold(asked.Host, t.WebName) && t.HasDefaultPort()
}

// isRestriction reports whether a suspect is only a firewall that refuses no known client, or a port that
// is not known to have one.
func isRestriction(s diagnosis.Fault) bool {
	return s.DeadPort == diagnosis.UnusedPort || s.Stage == impact.Firewall && s.Problem == nil && s.Next == ""
}

func (f Facts) addAccepted(a *Answer) {
	a.add("accepted", show.If(f.Diagnosis.Accepted > 0, show.Many(f.Diagnosis.Accepted, "known problem")))
}

func (f Facts) describe(c judge.RootCause) string {
	return show.If(c.Who != f.Diagnosis.Who, c.Who+": ") + c.Brief().What
}

func (f Facts) aboutProblems(problems []judge.RootCause) Answer {
	const mostOthers = 3
	first := problems[0]
	a := Answer{Kind: Problem, Next: first.Remedy, Sentence: phrase.Capitalise(first.Brief().Sentence())}
	if f.Server != "" && len(first.Sites) > 0 { // it begins with their names
		a.Sentence = show.Sentence(first.Brief().What)
	}
	switch standing := f.standing(); {
	case standing != "":
		who := first.Who
		if f.isMachine() && who == f.Diagnosis.Who {
			who = "it"
		}
		a.Sentence = phrase.Capitalise(standing) + ", but " + who + " needs attention: " + show.Sentence(first.Brief().What)
	case diagnosis.Role(first.Role) == diagnosis.Cause:
		a.Kind = Explained
	case diagnosis.Role(first.Role) == diagnosis.Symptom:
		a.Kind = Failing
	}
	a.addProblem(first)
	for _, c := range firstFew(problems[1:], mostOthers) {
		a.add("also", f.describe(c))
		a.mention(&c)
	}
	a.Quotes = quotes(f.Evidence.Lines, mostPerKind)
	return a
}

// answering returns the sites whose application responded.
func (f Facts) answering() []*uptime.Site {
	return show.Only(f.Sites, func(s *uptime.Site) bool { return s.State() == uptime.Up })
}

// isPrompt reports whether all of the subject's sites responded quickly, as they usually do.
func (f Facts) isPrompt() bool {
	return len(f.Sites) > 0 && len(show.Only(f.Sites, (*uptime.Site).RespondedPromptly)) == len(f.Sites) && f.slowness() == ""
}

func (f Facts) passesHealthCheck() bool {
	return len(f.Sites) == 1 && f.Sites[0].PassesHealthCheck() && locate.Find(f.Target.Services, f.Sites[0].Upstreams[0].Service.Unit) != nil
}

// respondent returns the site that speaks for the subject, or nil.
func (f Facts) respondent() *uptime.Site {
	if sites := f.answering(); len(sites) > 0 && f.siteName() != "" {
		return sites[0]
	}
	return nil
}

func (f Facts) standingSubject() phrase.Name {
	if site := f.respondent(); site != nil {
		return phrase.Name{Thing: site.Label()}
	}
	return f.name()
}

// standing is a clause with the most that was seen of the subject working, or "".
func (f Facts) standing() string {
	m, site := f.Target.Machine, f.respondent()
	switch {
	case site != nil && site.Front.Request.Path != "":
		return fmt.Sprint(site.Label(), " answers with status ", site.Front.Result.Status, " at ", site.Front.Request.Path)
	case site != nil:
		return site.Label() + " answers" + show.If(site.Front.Result.Status != 0, fmt.Sprint(" with status ", site.Front.Result.Status))
	case m == nil:
		return ""
	case m.Guest != nil && m.Guest.Template:
		return m.Who + " is a template"
	case m.State != services.Running, len(f.steps(trace.Unknown, impact.Node)) > 0:
		return ""
	case f.Target.IsMachine() && m.Guest == nil:
		return m.Who + " is online"
	case f.Target.IsMachine():
		return m.Who + " is running"
	case len(f.answering()) > 0:
		return f.subject() + " answers"
	case f.passesHealthCheck():
		return f.subject() + " passes its health check"
	case len(f.steps(trace.OK, impact.Service)) > 0 && (len(f.Target.Services) == 1 || f.Target.Port.Number == 0):
		return f.subject() + " " + f.runningCondition().Predicate()
	case len(f.steps(trace.OK, impact.Port)) > 0:
		return f.subject() + " is listening"
	}
	return m.Who + " is running"
}

// runningCondition is for a subject of which something runs. A stack may run only in part.
func (f Facts) runningCondition() model.Condition {
	var members []model.Container
	for _, s := range show.Only(f.Target.Machine.Services, f.Target.HasInProject) {
		members = append(members, *s.Container)
	}
	isPartial := f.Target.Project != "" && model.StackOf(members, f.Target.Project).State == model.StackPartial
	return model.ConditionOf(show.Either(isPartial, model.StackPartial, model.Running))
}

// despite sets a clause against what was seen working.
func (f Facts) despite(clause phrase.Clause) string {
	if standing := f.standing(); standing != "" {
		return standing + ", but " + clause.After(f.standingSubject()).String()
	}
	return clause.String()
}
