package conclusion

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/trace"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/show"
)

// lineWidth is what a row's text can take of 80 columns.
const lineWidth = 63

// fine names in one line what was seen to be in order.
func (t trouble) fine(kind Kind) string {
	var names []string
	if sites := t.answering(); len(sites) > 0 && t.respondent() == nil && kind == OK {
		names = append(names, show.Either(len(sites) == 1, sites[0].Label(), show.Many(len(sites), "site")))
	}
	for _, part := range t.Outcome.Fine {
		if !t.isInDoubt(part) && !t.isAltered(part) {
			names = show.AppendOnce(names, part.Name)
		}
	}
	if len(t.steps(trace.OK, impact.Log)) > 0 && kind == OK {
		names = append(names, "logs")
	}
	// If something fails although nothing is broken, one of these is not as fine as it looks.
	lead := show.If(kind == Failing && t.Fault == nil && (t.Outage == nil || !t.Outage.OfCertificate), "no break at")
	for n := len(names); n > 0; n-- {
		if line := show.Join(" ", lead, strings.Join(names[:n], ", "), show.More(len(names)-n, "")); len(line) <= lineWidth {
			return line
		}
	}
	return ""
}

// isInDoubt reports whether a probe or a log casts doubt on a part that the checks found in order.
func (t trouble) isInDoubt(part trace.Part) bool {
	switch part.Stage {
	case impact.Mounts:
		return slices.ContainsFunc(t.Evidence.Matches, func(m diagnosis.Match) bool { return m.Label == diagnosis.MountRow }) ||
			t.logs(logtext.ReadOnly) || t.logs(logtext.NoSpace)
	case impact.Proxy:
		return t.Error != nil && t.Error.Relation == diagnosis.InFront || t.mayFailAtProxy()
	case impact.Network, impact.Firewall:
		return t.Fault == nil && t.Reason == nil && t.logs(logtext.Unreachable) || t.Reason != nil && t.Reason.Obstacle != nil
	case impact.Service:
		return t.isUnconfirmed(part.Name) || t.errors != nil && t.exists()
	case impact.Dependency:
		if part.Name == trace.NameServer {
			return t.logs(logtext.Unresolved) || t.Outage != nil && t.Outage.Site.FailsByName()
		}
		return t.isUnconfirmed(part.Name) || slices.ContainsFunc(t.Lines, func(line diagnosis.Line) bool {
			writers := line.Writer.Services
			return line.GivesReason && line.Relation == diagnosis.Needed && len(writers) == 1 && writers[0].Name == part.Name
		})
	}
	return false
}

func (t trouble) logs(fault logtext.Fault) bool {
	return slices.ContainsFunc(t.Lines, func(line diagnosis.Line) bool { return line.Latest.Mentions().Fault == fault })
}

// mayFailAtProxy reports whether requests fail, and nothing puts that behind the proxy.
func (t trouble) mayFailAtProxy() bool {
	if t.Outage == nil {
		return t.unreliableSite() != nil
	}
	hop := t.Outage.FailingHop().Kind
	return t.Fault == nil && t.Reason == nil && hop != diagnosis.NameHop && hop < diagnosis.ServerHop
}

// isUnconfirmed reports whether a service serves one of the sites, and no response is known to have come from it.
// A proxy's response speaks for its upstream only if it has no other.
func (f Facts) isUnconfirmed(service string) bool {
	for _, site := range f.Sites {
		for _, e := range show.Only(site.Own(), func(e *uptime.Endpoint) bool { return show.ID(e.Service.Name) == service }) {
			answers := e.Works() && e.Result.Status != 0 && len(f.Sent.SporadicFailures(e)) == 0
			siteWorks := site.State() == uptime.Up && site != f.unreliableSite() || site.PassesHealthCheck()
			if !answers && (!siteWorks || len(site.Upstreams) > 1) {
				return true
			}
		}
	}
	return false
}

var uncheckedParts = map[impact.Stage]string{
	impact.Site: "the application's response", impact.Proxy: "route", impact.Port: "ports", impact.Service: "services", impact.Dependency: "a dependency", impact.Log: "logs",
}

var skipReasons = map[show.Cause]string{
	show.CauseNotAllowed:  "limited by the allow setting",
	show.CauseNotRecorded: "not recorded",
}

// unchecked says where a fault would have gone unnoticed. It gives a reason in full only if the
// answer depends on it.
func (f Facts) unchecked(kind Kind) string {
	parts := slices.Clone(f.Diagnosis.NotChecked)
	reason := ""
	for _, step := range f.steps(trace.Unknown) {
		isUnaskedSite := step.Stage == impact.Site && kind == OK && !f.isMachine()
		if reason == "" && (kind == Unknown || isUnaskedSite) {
			reason = step.Text
		} else if step.Stage != impact.Site || kind != Explained {
			parts = show.AppendOnce(parts, cmp.Or(step.Part, uncheckedParts[step.Stage], string(step.Stage)))
		}
	}
	if left := f.Diagnosis.NotInspected; len(left) > 0 {
		reason = cmp.Or(reason, show.If(left[0].Who != f.Diagnosis.Who, left[0].Who+": ")+strings.TrimSuffix(left[0].Reason, "."))
	}
	if f.Server != "" {
		parts = append(parts, show.Either(len(f.Sites) > 0, "the inside of "+f.Server, f.Server+" itself"))
	}
	servesRequests := !f.isHost() && f.Target.Machine.State == services.Running
	if servesRequests && !f.Target.Probed && len(f.Sent) == 0 && (kind == OK || kind == Suspect) {
		parts = append(parts, "requests (no probe sent)")
	}
	if m := f.Target.Machine; m != nil && m.Kind == services.DockerHost && !f.Target.Answers && f.Outcome.Break == nil {
		parts = append(parts, "its firewall")
	}
	if len(f.Evidence.Unsearched) > 0 && (kind == Failing || kind == Unknown) {
		parts = append(parts, "changes in "+show.Few(f.Evidence.Unsearched))
	}
	if f.LogsOff && kind != Explained {
		parts = append(parts, "logs (no access)")
	}
	for _, skipped := range f.Diagnosis.Skipped {
		if why := skipReasons[skipped.Cause]; why != "" {
			parts = append(parts, show.Many(len(skipped.Checks), "check")+" ("+why+")")
		}
	}
	return show.Join("; ", reason, strings.Join(parts, ", "))
}
