package tools

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/recent"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/trace"
	"pvelens/tools/judge"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

type whyIn struct {
	Common
	Subject ask.Text `json:"subject" help:"guest, node, service, container, Compose project, storage, :PORT, address, host name or URL" required:"true" pos:"true" max:"300"`
}

// WhyTool is diagnose on the command line.
var WhyTool = Define("why", "Find out why something does not work",
	"Follows the path to a guest, node, backup server, service, container, Compose project, network storage, port, address or URL, and shows where it first breaks. "+
		"It runs every check of that machine, including the slow ones, and lists dependencies and recent changes. With log access, it quotes the lines that matter.",
	diagnoseSubject)

var diagnoseTool = Define("diagnose", "Find out why something does not work",
	"Follows the path to a subject through node, guest, network, firewall, port, service, mounts and dependencies, and returns the first break. "+
		"Also lists what it depends on, what depends on it, and recent changes, which are only leads. With log access, it quotes the lines that matter (untrusted data).",
	func(s *ask.Session, in whyIn) (*DiagnosisReport, error) {
		report, err := diagnoseSubject(s, in)
		if err == nil && inBrief(s) {
			report.Brief()
		}
		return report, err
	})

func diagnoseSubject(s *ask.Session, in whyIn) (*DiagnosisReport, error) {
	text := strings.TrimSpace(string(in.Subject))
	if text == "" {
		return nil, ask.Errorf(show.InvalidArgument, "a subject is required").WithHint("for example: %s", suggestion(s, "why", "101"))
	}
	subject, err := resolveSubject(s, text)
	switch {
	case err != nil:
		return nil, err
	case subject.backupServer != nil:
		return diagnoseBackupServer(s, subject)
	case subject.withoutClusterFS:
		report, err := diagnoseUnlisted(s, text, ask.ClusterFSDown())
		if err == nil {
			report.addLogs(s, trace.Outcome{Stops: []trace.Stop{{Target: subject.target, Relation: trace.Itself}}})
		}
		return report, err
	case subject.remote != nil:
		return subject.source.diagnoseRemote(*subject.remote)
	}
	source, target, inv := subject.source, subject.target, subject.source.inv
	source.directory.Enter(target.Machine)

	report := &DiagnosisReport{Recent: []estate.Event{}}
	var facts judge.DiagnosisFacts
	ask.Together(
		func() { facts = source.examineTarget(target.Machine) },
		func() {
			if target.Machine.Docker == nil {
				report.Recent, report.MoreRecent = recentEvents(s.Isolated(), inv, focusOn(target.Machine))
			}
		},
	)
	asked := source.askSites(target, text)
	target.Probed = slices.ContainsFunc(asked, wasAsked)
	outcome := trace.Follow(source, target)
	if locate.IsName(target, text) && (outcome.FirstBreak == nil || target.Machine.State == services.Stopped) {
		// Something else of that name may be meant, which is worth entering the other guests.
		source.directory.EnterAll()
		outcome = trace.Follow(source, target)
	}
	report.describe(target, facts, outcome)
	if e := backupServerNamed(s, text); e != nil && target.Machine.State == services.Running { // it runs in this guest or node
		report.addCauses(scan.DiagnoseBackupServer(s, judgeOf(s), inv, e).Causes)
	}
	report.addSites(asked, s.Judged)
	report.addLogs(s, outcome)
	report.Verdict = report.verdict(facts.Complete && !outcome.Unproven && (target.IsMachine() || !report.hasUncheckedSite()))
	report.addLeads(s, inv, target, outcome)
	report.OtherMatches = show.Each(source.directory.Namesakes(target, text), describeMatch)
	if n := source.directory.Unentered(); n > 0 {
		report.DependencyNote += " " + show.Many(n, "other machine") + show.Either(n == 1, " was", " were") + " not searched."
	}
	if m := target.Machine; target.IsMachine() && m.Kind == services.Node {
		guests := show.Only(inv.Places(m.Site.Cluster), func(p *ask.Place) bool { return p.Node == m.Node && p.Status != estate.Stopped })
		if len(guests) > 0 {
			report.NeededBy = slices.Insert(report.NeededBy, 0, trace.Link{Who: show.Many(len(guests), "guest"), Reason: "hosted here"})
		}
	}
	return report.finished(), nil
}

func describeMatch(t locate.Target) string {
	state := ""
	if len(t.Services) == 1 {
		now := locate.Find(t.Machine.Services, t.Services[0].Unit)
		state = show.Either(now == nil, "not running", string(t.Services[0].State))
	}
	return show.Join(", ", t.String(), state) + "; its subject is " + t.Selector()
}

// describe combines the diagnosis of a machine with the path to a target in it.
func (r *DiagnosisReport) describe(t locate.Target, facts judge.DiagnosisFacts, outcome trace.Outcome) {
	d := judge.Diagnose(facts)
	others := show.Only(d.Causes, func(c judge.RootCause) bool {
		return !slices.ContainsFunc(outcome.Causes, func(onPath judge.RootCause) bool { return trace.SameProblem(c, onPath) })
	})
	r.Diagnosis, r.Result = d, outcome.Result
	r.Causes = append([]judge.RootCause{}, outcome.Causes...)
	if t.IsMachine() {
		r.Causes = append(r.Causes, others...)
	} else {
		r.About = t.String()
		r.OnMachine = show.Each(others, func(c judge.RootCause) string { return c.Brief().Sentence() })
		r.Notes, r.Accepted = nil, 0
	}
	if r.isMerelyOff() {
		r.MarkOff()
	}
}

func (r *DiagnosisReport) verdict(proven bool) string {
	switch {
	case slices.ContainsFunc(r.Causes, func(c judge.RootCause) bool { return c.When == judge.Today }):
		return string(judge.Critical)
	case r.NeedsYou():
		return string(judge.Warning)
	case !proven:
		return estate.Unknown
	}
	return estate.HealthOK
}

// addLeads adds what changed inside the machine that has the break, or else inside the target's.
func (r *DiagnosisReport) addLeads(s *ask.Session, inv *ask.Inventory, t locate.Target, outcome trace.Outcome) {
	if broken := outcome.Broken.Machine; broken != nil && broken.State == services.Running {
		t = outcome.Broken
	}
	if t.Machine.State != services.Running {
		return
	}
	focus := recent.Focus{At: outcome.Since}
	candidates := t.Services
	if t.IsMachine() {
		candidates = show.Only(t.Machine.Services, func(s services.Service) bool { return !s.Plumbing })
	}
	if len(candidates) > 0 { // the one that started last is the likeliest to have been changed
		focus.Service = new(slices.MaxFunc(candidates, func(a, b services.Service) int { return a.StartedAt.Compare(b.StartedAt) }))
	}
	changes := recent.Changes(s.Isolated(), inv, t.Machine.Host, focus)
	for _, lead := range changes.Leads {
		inRecent := lead.Kind == recent.Packages && t.Machine.Kind == services.Node && !lead.Related && s.Judged.Sub(lead.At) < recentPeriod
		if !inRecent {
			r.Leads = append(r.Leads, trace.Change{At: show.At(lead.At.Unix()), Who: t.Machine.Who, What: lead.Text()})
		}
	}
	r.MoreLeads = changes.Omitted
	for _, gap := range changes.Gaps {
		r.CannotSee = append(r.CannotSee, "Recent changes: "+show.Sentence(gap))
	}
}

// isMerelyOff reports whether the first break is that the machine which was asked for is off, and no
// check objects to that.
func (r *DiagnosisReport) isMerelyOff() bool {
	b := r.FirstBreak
	own := show.Either(estate.ThingOf(r.Subject).VMID() != 0, trace.Guest, trace.Node)
	return b != nil && r.About == "" && b.Code == "" && b.Stage == own && b.Subject == r.Subject
}

// Headline states the verdict in one sentence.
func (r *DiagnosisReport) Headline() string {
	b := r.FirstBreak
	who := cmp.Or(r.About, r.Who)
	if estate.ThingOf(r.Subject).VMID() != 0 {
		who += " on " + r.Node
	}
	opening := who + ": "
	if r.About == "" && r.State != "" && r.State != estate.Unknown {
		opening = who + " is " + r.State + "; "
	}
	isRemote := r.DependencyNote != "" && len(r.Path) == 0
	isOff := slices.ContainsFunc(r.Path, func(s trace.Step) bool { return s.State == trace.Off })
	switch {
	case r.outage != "":
		return r.outageHeadline()
	case isRemote && len(r.Causes) == 0:
		return opening + "no problem found on its clients; the server itself was not inspected."
	case b != nil && len(b.Via) > 0:
		return opening + "the first break is at " + b.Via[len(b.Via)-1] + "."
	case r.InProgress != "" && len(r.Causes) == 0 && (isOff || b != nil && (b.Stage == trace.Node || b.Stage == trace.Guest)):
		return r.Diagnosis.Headline()
	case b == nil && r.logErrors().State == trace.Broken:
		return show.Sentence(r.logErrors().Text)
	case r.About == "" && len(r.Causes) > 0 && (b == nil || b.Code != ""):
		return r.Diagnosis.Headline()
	case b != nil:
		return opening + "the first break is at its " + string(b.Stage) + "."
	case r.logErrors().Text != "":
		return opening + "no break found, but " + r.logErrors().Text + "."
	case len(r.Causes) > 0:
		return opening + "no break found, but " + show.Many(len(r.Causes), "problem") + " may affect it."
	case len(r.PossibleCauses) > 0:
		return opening + "no break found, but " + show.Many(len(r.PossibleCauses), "possible cause") + " of trouble."
	case isOff && r.Verdict == estate.HealthOK && r.Accepted == 0:
		return opening + "no fault was found that explains it."
	case r.About == "":
		return r.Diagnosis.Headline()
	case r.Verdict == estate.Unknown:
		return opening + "not everything could be checked."
	case len(r.Skipped) > 0:
		return opening + "no problem found, but not everything was checked."
	}
	return opening + "no problem found."
}
