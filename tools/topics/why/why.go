package why

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/concurrent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/topics/watch"
)

type whyIn struct {
	toolkit.Common
	Subject inventory.Text `json:"subject" help:"guest, node, service, GUEST/SERVICE, NODE/SERVICE, container, stack, storage, job, :PORT, address, host name or URL" required:"true" pos:"true" max:"300" anyKind:"true"`
}

// WhyTool is diagnose on the command line.
var WhyTool = toolkit.Define("why", "Find out why something does not work",
	"Follows the path to a guest, node, backup server, service, container, stack, storage, job, port, address or URL, and says what fails, since when and why. "+
		"It runs every check of that machine, including the slow ones. With log access, it quotes the lines that matter. Add -o wide for every step, dependency and recent change.",
	diagnosisPolicy[whyIn](true),
	diagnoseWithPast)

// DiagnoseTool is the tool diagnose.
var DiagnoseTool = toolkit.Define("diagnose", "Find out why something does not work",
	"Follows the path to a subject through node, guest, network, firewall, port, service, mounts and dependencies, and says what fails and why. "+
		"Also lists what it depends on, what depends on it, and recent changes, which are only leads. With log access, it quotes the lines that matter (untrusted data).",
	diagnosisPolicy[whyIn](false),
	func(s *session.Session, in whyIn) (*DiagnosisReport, error) {
		report, err := diagnoseWithPast(s, in)
		if err == nil && toolkit.InBrief(s) {
			report.Brief()
		}
		return report, err
	})

func diagnoseSubject(s *session.Session, in whyIn) (*DiagnosisReport, error) {
	text := strings.TrimSpace(string(in.Subject))
	if text == "" {
		return nil, session.Errorf(show.InvalidArgument, "a subject is required").WithHint("for example: %s", toolkit.Suggestion(s, "why", "101"))
	}
	s.Narrate()
	s.Reading("nodes, guests and their services")
	subject, err := resolveSubject(s, text, forDiagnosis)
	if err == nil {
		err = cmp.Or(lookup.RequireExact(s, text, subject.target), goneContainer(s, text, subject.target))
	}
	switch {
	case err != nil:
		return nil, err
	case subject.diagnose != nil:
		return subject.diagnose(), nil
	case subject.backupServer != nil:
		return diagnoseBackupServer(s, subject)
	case subject.withoutClusterFS:
		report, err := diagnoseUnlisted(s, text, session.ClusterFSDown())
		if err != nil {
			return nil, err
		}
		known := report.checksOnly()
		known.Evidence = report.addLogs(s, trace.Outcome{Stops: []trace.Stop{{Target: subject.target, Relation: diagnosis.Itself}}})
		return report.conclude(known), nil
	case subject.remote != nil:
		return subject.source.diagnoseRemote(*subject.remote)
	}
	return diagnoseTarget(s, subject, text), nil
}

// goneContainer refuses the name of a container that was removed, which no fault of its machine explains.
func goneContainer(s *session.Session, text string, t locate.Target) error {
	if len(t.Via) > 0 || t.Port.Number != 0 || !slices.ContainsFunc(t.Services, locate.IsContainer) {
		return nil
	}
	if absence := t.Absence(s, text); absence != nil && absence.Cause == show.CauseGone {
		return absence
	}
	return nil
}

// diagnoseTarget follows the path to a machine, or to something in it.
func diagnoseTarget(s *session.Session, subject resolvedSubject, text string) *DiagnosisReport {
	source, target, inv := subject.source, subject.target, subject.source.Inv
	report := &DiagnosisReport{Recent: []model.Event{}}
	concurrent.Together(
		func() { report.facts = source.examineTarget(target) },
		func() {
			if target.Machine.Docker == nil {
				report.Recent, report.MoreRecent = recentEvents(s.Isolated(), inv, focusOn(target.Machine))
			}
		},
	)
	asked, sent := source.askSites(target, text)
	worst, ofSites := source.explainSites(asked, report.facts.Findings)
	target = trace.WithProbes(target, asked)
	outcome := source.Follow(target, worst)
	if locate.IsName(target, text) && (outcome.FirstBreak == nil || target.Machine.State == services.Stopped) {
		// Something else of that name may be meant, which is worth entering the other guests.
		source.Directory.EnterAll()
		outcome = source.Follow(target, worst)
	}
	report.describe(target, outcome)
	if report.isOfMachine = target.IsMachine() && target.WebName == "" && len(target.Via) == 0; report.isOfMachine {
		report.addStart(s, target)
	}
	known := conclusion.Facts{Now: s.Judged, Target: target, Outcome: outcome, Sites: asked, Sent: sent, OfSites: ofSites}
	if watch.OccasionOf(s) != sitecheck.ForAlert { // an alert has no room for the command
		known.WithStart = func(next *judge.Remedy, fault diagnosis.Fault) *judge.Remedy {
			return source.WithStart(next, target, outcome, fault)
		}
	}
	if request, ok := routes.ParseSite(text); ok {
		known.Scheme = request.Scheme
	}
	if known.Off = report.isMerelyOff() && target.WebName == "" && len(target.Via) == 0 && !target.Failing; known.Off {
		report.MarkOff()
	}
	if e := lookup.BackupServerNamed(s, text); e != nil && target.Machine.State == services.Running { // it runs in this guest or node
		report.addCauses(scan.DiagnoseBackupServer(s, toolkit.JudgeOf(s), inv, e).Causes)
	}
	report.addSites(asked, s.Judged)
	known.Evidence = report.addEvidence(source, target, outcome, asked)
	source.reportFailedReads(outcome)
	known.LostSSH = lostSSHOnPath(outcome, report.facts.Findings)
	ReportUnverifiedSites(s, inv, asked)
	isAllRead := s.IsComplete() && len(s.Refusals()) == 0 // a refusal marks only the whole call
	known.Proven = isAllRead && !outcome.Unproven && (target.IsMachine() || !report.hasUncheckedSite())
	if start, ok := monitoredStart(s, outcome.Outage); ok {
		known.Evidence.Start = start
	}
	report.OtherMatches = slices.Concat(
		show.Each(source.Directory.Namesakes(target, text), describeMatch),
		show.Each(source.Directory.OtherSites(target, text), func(name string) string { return "the site " + show.ID(name) }),
	)
	report.conclude(known).addImpact(source, target)
	report.doubtAlteredSteps(outcome, known.Evidence)
	if others := source.Directory.Unentered(); len(others) > 0 {
		report.DependencyNote += " Not searched now: " + show.Few(show.Each(others, func(m *locate.Machine) string { return m.Who })) + "."
	}
	if m := target.Machine; target.IsMachine() && m.Kind == services.Node {
		guests := show.Only(inv.Places(m.Site.Cluster), func(p *inventory.Place) bool { return p.Node == m.Node && p.Status != model.Stopped })
		if len(guests) > 0 {
			report.NeededBy = slices.Insert(report.NeededBy, 0, trace.Link{Who: show.Many(len(guests), "guest"), Reason: "hosted here"})
		}
	}
	return report
}

func describeMatch(t locate.Target) string {
	state := ""
	if len(t.Services) == 1 {
		now := locate.Find(t.Machine.Services, t.Services[0].Unit)
		state = show.Either(now == nil, "not running", t.Services[0].Condition().Text())
	}
	return show.Join(", ", t.String(), state) + "; its subject is " + t.Selector()
}

// describe combines the diagnosis of a machine with the path to a target in it.
func (r *DiagnosisReport) describe(t locate.Target, outcome trace.Outcome) {
	d := judge.Diagnose(r.facts)
	others := show.Only(d.Causes, func(c judge.RootCause) bool {
		return !slices.ContainsFunc(outcome.Causes, func(onPath judge.RootCause) bool { return diagnosis.SameProblem(c, onPath) })
	})
	d.NotInspected = limitsOf(t, r.facts)
	r.Diagnosis, r.Result = d, outcome.Result
	r.Causes = append([]judge.RootCause{}, outcome.Causes...)
	if t.IsMachine() {
		r.Causes = append(r.Causes, others...)
	} else {
		r.About = t.String()
		r.OnMachine = show.Each(others, func(c judge.RootCause) string { return c.Brief().Sentence() })
		r.offPath = model.Find(others, func(c judge.RootCause) bool { return isAboutTarget(c, t) })
		r.Notes, r.Accepted = nil, 0
		calm := r.facts // the path has the load of the node, if that can matter
		calm.Findings = show.Only(calm.Findings, func(f judge.Finding) bool { return !f.IsLoad() })
		r.OnNode = judge.Diagnose(calm).OnNode
	}
}

// isAboutTarget reports whether a problem is one of the target's own containers, or of the stack that it is.
func isAboutTarget(c judge.RootCause, t locate.Target) bool {
	isOwn := func(name string) bool { return locate.Find(t.Services, name) != nil }
	at := model.ThingOf(t.Machine.Subject)
	return slices.ContainsFunc(c.Findings, func(f judge.Finding) bool {
		return slices.ContainsFunc(f.Containers(), isOwn) || t.Project != "" && f.Subject == model.Subject(at.Cluster, "stack", at.Name, t.Project)
	})
}

// isMerelyOff reports whether the first break is that the machine which was asked for is off, and no
// check objects to that.
func (r *DiagnosisReport) isMerelyOff() bool {
	b := r.FirstBreak
	own := show.Either(model.ThingOf(r.Subject).VMID() != 0, impact.Guest, impact.Node)
	return b != nil && r.About == "" && b.Code == "" && b.Stage == own && b.Subject == r.Subject
}
