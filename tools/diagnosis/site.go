package diagnosis

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/locate"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// Surroundings is what decides whether an outage is news, and which finding it belongs to.
type Surroundings struct {
	// Findings includes those about the machine of the fault, also the informational ones.
	Findings []judge.Finding
	// Needed lists what the site is known to need.
	Needed []locate.Target
	// Resolvers lists the machines that serve DNS, if the site's name does not resolve.
	Resolvers []string
	// IsRerouted is set if its route has changed since the site worked.
	IsRerouted bool
	// Work describes the routine work that interrupts a machine, or returns "".
	Work func(subject string) string
}

// Settle writes the diagnosis of an outage into its site: either its excuse, or its cause.
func (r Result) Settle(s Surroundings) {
	site, at := r.Outage.Site, r.Outage.failing()
	e := uptime.Explanation{Subject: at.Host.Subject, Unit: at.Service.Unit, Path: r.path(), WayOut: r.wayOut()}
	for i, step := range e.Path {
		if s.IsRerouted && step.Role == uptime.RouteStep && step.State == uptime.StepWorks { // it may lead to the wrong server
			e.Path[i].State = uptime.StepUnknown
		}
	}
	var finding *judge.Finding
	var clause phrase.Clause
	if r.Fault != nil {
		finding, clause = r.Fault.Report(s.Findings)
	}
	work, tolerated := r.excuse(s, finding, clause.String())
	if site.Excuse, site.AwaitsWork = cmp.Or(work, tolerated), work != ""; site.Excuse != "" {
		return
	}
	if r.Fault != nil {
		e.Cause = clause
		site.Cause, e.Subject, e.Unit = clause.String(), r.Fault.Target.Machine.Subject, ""
		if own := r.Fault.Target.Services; len(own) > 0 {
			e.Unit = own[0].Unit
		}
		if e.Device = r.Fault.Device; e.Device != nil {
			e.Subject, e.Unit = e.Device.Host.Subject, ""
		}
		if finding != nil && finding.Severity != judge.Info {
			e.Finding = uptime.FindingID{Code: finding.Code, Subject: finding.Subject, Key: finding.Key}
			e.IsInRuleWords = clause.Subject.Thing != "" && clause == r.Fault.inWordsOf(*finding)
		}
	} else if r.Possible != nil {
		_, clause := r.Possible.Report(s.Findings)
		e.Suspects = []string{clause.String()}
	}
	for _, suspect := range r.Suspects {
		// Load and the like would change the text with every scan.
		isSpecific := suspect.Problem != nil || suspect.Stage == impact.Service || suspect.Produces != symptom.None
		if site.Cause == "" && isSpecific && !suspect.OnlySlows {
			_, clause := suspect.Report(nil)
			e.Suspects = show.AppendOnce(e.Suspects, clause.String())
		}
	}
	if machine := r.unreachedMachine(); machine != "" {
		e.Subject, e.Unit = machine, ""
	}
	e.Next = model.ValueOr(r.Next, judge.Remedy{}).Advice
	e.IsTakenDown = r.Fault != nil && r.Fault.IsTakenDown
	e.IsEstablished = r.Certainty == Established && !e.IsTakenDown // an edit of its files may say why
	site.Explanation = e
}

func (r Result) wayOut() *uptime.WayOut {
	b := cmp.Or(r.Lead, r.Fault)
	if b == nil || b.Obstacle == nil || !b.Outgoing {
		return nil
	}
	if b.Obstacle.Kind != hop.Routing || b.Obstacle.AtServer {
		return nil
	}
	return &uptime.WayOut{Machine: b.Target.Machine.Subject, Clause: b.Clause, IsProven: r.Lead == nil}
}

// excuse names the routine work on the path, or the accepted fault, that accounts for an outage.
func (r Result) excuse(s Surroundings, finding *judge.Finding, clause string) (work, tolerated string) {
	o := r.Outage
	interrupted := []string{o.Site.Front.Host.Subject}
	if o.explainsItself() {
		return cmp.Or(show.Each(append(interrupted, s.Resolvers...), s.Work)...), ""
	}
	isReported := r.Certainty >= Located && finding != nil && finding.Severity != judge.Info
	if isReported && (finding.IsCrash() || finding.Code == "DOCKER_EXITED_NONZERO") {
		return "", "" // nothing will start it again
	}
	isInFront := o.endsAtProxy() || r.Certainty >= Located && r.Fault.isInFront()
	if !isInFront && (!answers(o.Server) || len(o.Site.Upstreams) == 1 && o.Site.Front.FailsLate()) {
		interrupted = append(interrupted, o.Server.Host.Subject) // it may have come up after its proxy was asked
	}
	if r.Certainty >= Located {
		if r.Fault.Stage != impact.Proxy { // a wrong route outlasts any work on its upstream
			interrupted = append(interrupted, r.Fault.Target.Machine.Subject)
		}
		if finding != nil && finding.Severity == judge.Info {
			work, tolerated = finding.During, clause
		}
	} else if o.failing() == o.Server && !o.Server.HasClientError() {
		for _, t := range show.Only(s.Needed, locate.Target.StoresData) { // its clients take a while to reconnect
			interrupted = append(interrupted, t.Machine.Subject)
		}
	}
	for _, b := range r.Suspects {
		isCutOff := o.failing().IsShielded() || !b.isOnTheWay() && b.Stage != impact.Mounts
		if b.Accepted != nil && r.Certainty < Located && isCutOff && o.IsDueTo(b, nil) {
			tolerated = cmp.Or(tolerated, b.inWordsOf(*b.Accepted).String())
		}
	}
	return cmp.Or(append(show.Each(interrupted, s.Work), work)...), tolerated
}

// Report returns the finding that reports a fault, or nil, and the shortest clause for it. The path
// also observes what the checks report for connections, or as information.
func (b Fault) Report(findings []judge.Finding) (*judge.Finding, phrase.Clause) {
	if b.Problem != nil {
		clauses := show.Each(b.Problem.Findings, b.inWordsOf)
		if head := b.Problem.Findings[0]; clauses[0].IsZero() && b.Role == Cause && path.IsAbs(head.Key) {
			clauses = nil // it names a mount, and its effects would hide that
		}
		return &b.Problem.Findings[0], cmp.Or(b.Brief, cmp.Or(clauses...), b.Clause)
	}
	if b.Obstacle != nil || b.Device != nil {
		return nil, cmp.Or(b.Brief, b.Clause)
	}
	for _, f := range findings {
		rule := judge.RuleOf(f.Code)
		isAtStage := rule.Path.At == b.Stage
		if isAboutUnit(rule) {
			isAtStage = b.Stage == impact.Service || b.Stage == impact.Port
		}
		isExcused := f.Accepted != "" || f.During != ""
		isNodeDown := rule.Path.At == impact.Node && f.SaysDown()
		counts := f.Severity != judge.Info || isExcused || isNodeDown
		if clause := b.inWordsOf(f); !clause.IsZero() && isAtStage && counts {
			if b.Role == Cause && b.Stage == impact.Port {
				return &f, b.Clause // the path has seen both ends
			}
			return &f, clause
		}
	}
	return nil, cmp.Or(b.Brief, b.Clause)
}

// isAboutUnit reports whether the key of a rule's findings names a service.
func isAboutUnit(r judge.Rule) bool {
	isOfNodeService := r.Keyed && r.Path == impact.Path{At: impact.Node, Effect: impact.Symptom}
	return isOfNodeService || r.Path.Scope == impact.Unit || r.Path.Scope == impact.Containers
}

// inWordsOf states the fault with the predicate of a finding. It is zero if that is about something else.
func (b Fault) inWordsOf(f judge.Finding) (none phrase.Clause) {
	rule, m, own := judge.RuleOf(f.Code), b.Target.Machine, b.Target.Services
	key := strings.TrimSuffix(f.Key, ".service")
	named := model.Find(own, func(s services.Service) bool { return strings.TrimSuffix(s.Unit, ".service") == key })
	name := func(thing string) phrase.Name {
		return phrase.Name{Thing: thing, Machine: m.Who, IsHost: m.Kind == services.Node || m.Kind == uptime.BackupServer}
	}
	blocked := model.Find(own, func(s services.Service) bool {
		return slices.ContainsFunc(s.Ports, func(p services.Port) bool { return b.Target.Serves(p) && f.BlocksPort(p.Number) })
	})
	isDocker := key == string(services.Docker) && rule.Predicate != "" || rule.Path.Scope == impact.Containers
	isOfNode := m.Guest != nil && f.Subject == model.Subject(m.Cluster, "node", m.Node)
	switch {
	case rule.Path.At == impact.Proxy && f.Key == b.Route:
		return cmp.Or(b.Brief, b.Clause)
	case rule.Path.At == impact.Proxy:
		return none
	case isOfNode && rule.Predicate != "" && !isAboutUnit(rule):
		return phrase.Name{Machine: m.Node}.Does(rule.Predicate)
	case model.MachineOf(f.Subject) != m.Subject:
		return none
	case blocked != nil:
		return phrase.Whole("the firewall blocks " + name(show.ID(blocked.Name)).String())
	case isDocker && (named != nil || slices.ContainsFunc(own, locate.IsContainer)):
		return phrase.Name{Thing: "Docker", Machine: m.Who}.Does(cmp.Or(rule.Predicate, "does not respond"))
	case rule.Predicate == "":
		return none
	case !isAboutUnit(rule):
		return name("").Does(rule.Predicate)
	case named == nil:
		return none
	}
	if now := locate.Find(m.Services, named.Unit); f.Code == "SERVICE_GONE" && now != nil && now.State == services.Running {
		return name(show.ID(named.Name)).Does("has closed its port")
	}
	return name(show.ID(named.Name)).Does(rule.Predicate)
}
