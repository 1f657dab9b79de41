package evidence

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"time"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// An Alteration is a change to something on the path, at about the time of the trouble. What it affects is
// not known to be in order, whatever the checks have found.
type Alteration struct {
	diagnosis.Change
	// Stages are those that it affects. Of services and dependencies, it affects only those in Of, or
	// without any there, all in that machine.
	Stages []impact.Stage
	Of     locate.Target
	// IsSpecific is set for a site's own route and a guest's own settings, which seldom change, and for the records
	// of a DNS server that may have misled the site's proxy.
	IsSpecific bool
	// isKnown is set if it is known what has changed, and isInvolved if that takes part in the failure.
	isKnown, isInvolved bool
}

// Affects reports whether a part of the path has been altered.
func (a Alteration) Affects(part trace.Part) bool {
	if !slices.Contains(a.Stages, part.Stage) {
		return false
	}
	if part.Stage != impact.Service && part.Stage != impact.Dependency {
		return true
	}
	return a.Of.Machine == part.Of.Machine && (len(a.Of.Services) == 0 || len(part.Of.Services) == 0 || a.Of.Overlaps(part.Of))
}

// stageOfRelation is where the path of a subject has the stops of each relation.
var stageOfRelation = map[diagnosis.Relation]impact.Stage{
	diagnosis.Itself: impact.Service, diagnosis.InFront: impact.Proxy, diagnosis.Needed: impact.Dependency,
}

// alterations has the most telling first. lines are those of the trouble, if there is any.
func (s *selection) alterations(lines []candidate) (all []Alteration) {
	for _, hop := range s.Subject.Via {
		all = append(all, s.routeAlterations(hop)...)
	}
	for _, stop := range s.Outcome.StopsAndDependencies() {
		switch {
		case stop.IsResolver && s.doubtsLookup(lines):
			all = slices.Concat(all, s.recordAlterations(stop), recreations(stop))
		case !stop.IsResolver || !s.clearsDNS(lines):
			all = slices.Concat(all, s.settingAlterations(stop, lines), s.fileAlterations(stop), recreations(stop))
		}
	}
	all = show.Only(all, s.isTimely)
	show.Sort(all, func(a, b Alteration) int {
		return cmp.Or(trueFirst(a.isKnown, b.isKnown), trueFirst(a.IsSpecific, b.IsSpecific), cmp.Compare(s.distance(a.Change), s.distance(b.Change)))
	})
	return all
}

// isTimely errs towards doubt, since the start of the trouble is only inferred.
func (s *selection) isTimely(a Alteration) bool {
	isFresh := s.Now.Sub(a.At) < time.Hour
	switch before := s.latestStart().Sub(a.At); {
	case !s.isTroubled && s.siteAnswers(): // but it may be another server that answers
		isOwnFile := a.Kind == recent.File && slices.Contains(a.Stages, impact.Service) && !s.Subject.IsMachine() && !mayBeOwnWrite(a.Change)
		return isFresh && (isOwnFile || a.isKnown && s.Now.Sub(cmp.Or(a.After, a.At)) < day)
	case !s.isTroubled:
		return isFresh && !mayBeOwnWrite(a.Change)
	case !s.precedesTrouble(a.Change):
		return isFresh
	case s.worked.IsZero() && (s.start().Precision == diagnosis.Exact || !a.IsSpecific):
		return before < time.Hour
	case before > day, before > time.Hour && a.Kind == recent.Restart:
		return false
	case !a.At.Before(s.worked.Truncate(time.Second)):
		return true
	case s.probes.WorkedAt.IsZero() && s.worked.Sub(a.At) < together: // a scan sees only that a process runs
		return true
	}
	return s.worked.Sub(a.At) < time.Hour && s.hasLoadedSinceWorking(a)
}

func (s *selection) precedesTrouble(c diagnosis.Change) bool {
	return cmp.Or(c.After, c.At).Sub(s.latestStart()) <= rounding
}

// hasLoadedSinceWorking reports whether an older change may have taken effect only after the subject last worked.
func (s *selection) hasLoadedSinceWorking(a Alteration) bool {
	if len(a.Of.Services) == 0 {
		return a.Machine.BootedAt.After(s.worked)
	}
	isReloaded := func(own services.Service) bool { return own.NewestAt.After(s.worked) }
	return a.Kind != recent.Restart && s.hasRestarted(a.Of) || a.IsSpecific && slices.ContainsFunc(a.Of.Services, isReloaded)
}

// leadOnPath returns [diagnosis.Clues.OnPath].
func (s *selection) leadOnPath(all []Alteration) *diagnosis.Change {
	if a := model.Find(all, func(a Alteration) bool { return a.IsSpecific && a.isInvolved && s.precedesTrouble(a.Change) }); a != nil {
		return &a.Change
	}
	return nil
}

// routeAlterations compares a route with earlier scans, and dates it by the file or the container that defines it.
func (s *selection) routeAlterations(hop locate.Hop) (found []Alteration) {
	m, route := hop.Proxy.Machine, hop.Route
	add := func(lead recent.Lead, isKnown, isSpecific bool) {
		lead.Related = true
		found = append(found, Alteration{
			Change: diagnosis.Change{Machine: m, Lead: lead}, Stages: []impact.Stage{impact.Proxy}, Of: hop.Proxy,
			IsSpecific: isSpecific, isKnown: isKnown, isInvolved: isKnown || s.mayFailOnRoute(),
		})
	}
	definition := definitionOf(hop)
	if edit := model.Find(s.Edits[m], func(e normal.Edit) bool { return e.Site == route.URL() }); edit != nil {
		add(recent.OfEdit(recent.Route, *edit, definition.At), true, true)
	}
	if !definition.At.IsZero() {
		add(definition, len(route.Ignored) > 0, route.File.Path != "") // the files of other proxies hold many sites
	}
	return found
}

// mayFailOnRoute is false once a program behind the route is known to fail.
func (s *selection) mayFailOnRoute() bool {
	if b := s.Outcome.Break; b != nil {
		return b.Stage == impact.Proxy || b.Stage == impact.Port && b.Relation == diagnosis.Itself
	}
	return s.Outcome.Outage != nil && s.Outcome.Outage.FailingHop().Involves(diagnosis.InFront)
}

// definitionOf returns the last change to what defines a route, or the zero value. Some proxies rewrite all
// their files when they start.
func definitionOf(hop locate.Hop) recent.Lead {
	known, route := hop.Proxy.Machine.Services, hop.Route
	labelled := route.Router.Container
	if route.Origin == routes.InLabels {
		labelled = cmp.Or(labelled, hop.Upstream.Unit)
	}
	if own := locate.Find(known, labelled); own != nil && own.Container != nil {
		return creationOf(*own)
	}
	written := time.Unix(route.Edited.Modified, 0).UTC()
	proxy := model.ValueOr(locate.Find(known, route.Proxy), services.Service{})
	if sinceStart := written.Sub(proxy.StartedAt); route.Edited.Path == "" || sinceStart >= 0 && sinceStart < time.Minute {
		return recent.Lead{}
	}
	return recent.Lead{Kind: recent.File, Change: recent.Written, Path: show.Clean(route.Edited.Path), At: written}
}

func creationOf(own services.Service) recent.Lead {
	created, _ := time.Parse(time.RFC3339, own.Container.CreatedAt) // zero if it is unknown
	return recent.Lead{Kind: recent.Restart, Change: recent.Created, Service: own.Name, At: created, Related: true}
}

// recreations stands for the changes to a container's image, variables and labels, each of which replaces it.
func recreations(stop trace.Stop) (found []Alteration) {
	m := stop.Target.Machine
	for _, own := range stop.Target.Services {
		if own = m.Listed(own); own.Container != nil {
			found = append(found, ofService(stop, own, creationOf(own)))
		}
	}
	return found
}

func ofService(stop trace.Stop, own services.Service, lead recent.Lead) Alteration {
	m := stop.Target.Machine
	return Alteration{
		Change: diagnosis.Change{Machine: m, Lead: lead}, Stages: []impact.Stage{stageOfRelation[stop.Relation]},
		Of: locate.Target{Machine: m, Services: []services.Service{own}},
	}
}

// ofMachine takes the stages that a change affects in its own machine. If that is not the subject's, the change
// affects all that the subject needs of it, and the way there.
func (s *selection) ofMachine(stop trace.Stop, lead recent.Lead, stages []impact.Stage) Alteration {
	m := stop.Target.Machine
	if m != s.Subject.Machine {
		stages = show.Only(stages, func(stage impact.Stage) bool { return stage == impact.Network || stage == impact.Firewall })
		stages = append(stages, stageOfRelation[stop.Relation])
	}
	return Alteration{Change: diagnosis.Change{Machine: m, Lead: lead}, Stages: stages, Of: locate.Target{Machine: m}}
}

func (s *selection) settingAlterations(stop trace.Stop, lines []candidate) []Alteration {
	m := stop.Target.Machine
	return show.Each(s.Settings[m], func(c recent.SettingChange) Alteration {
		a := s.ofMachine(stop, c.Lead, c.Stages)
		if c.IsShared { // it is one change, however many guests it applies to
			a.Machine, a.Stages = s.Subject.Machine, c.Stages
		}
		a.Related, a.IsSpecific, a.isKnown, a.isInvolved = true, !c.IsShared && !stop.IsResolver, c.IsKnown, s.mayFailBy(c, stop, lines)
		return a
	})
}

// mayFailBy reports whether the settings of a stop's machine can have a part in the failure. A program that is
// known to fail does so by the network or by another machine only if it logs a failed connection.
func (s *selection) mayFailBy(c recent.SettingChange, stop trace.Stop, lines []candidate) bool {
	b := s.Outcome.Break
	isThere := b != nil && b.Target.Machine == stop.Target.Machine
	// Any edit writes a guest's configuration, even one of its notes, and so can a start.
	if isBareWrite := !c.IsKnown && slices.Contains(c.Stages, impact.Guest); isBareWrite {
		return isThere && slices.Contains(c.Stages, b.Stage)
	}
	if b == nil {
		failing, needed := s.failingIn(History{Stop: stop}, lines)
		return len(failing)+len(needed) > 0
	}
	isOfConnections := c.IsKnown && slices.Contains(c.Stages, impact.Network) || !slices.Contains(c.Stages, impact.Guest)
	if isThere && !isOfConnections {
		return !b.IsStoppedByHand()
	}
	return (isThere || stop.Relation == diagnosis.Needed) && slices.ContainsFunc(lines, candidate.isAboutConnection)
}

// systemFiles says which stages the settings of a machine affect, whichever service is meant.
var systemFiles = []struct {
	pattern *regexp.Regexp
	stages  []impact.Stage
}{
	{regexp.MustCompile(`^/etc/(fstab$|auto\.|systemd/system/[^/]*\.(auto)?mount$)`), []impact.Stage{impact.Mounts}},
	{regexp.MustCompile(`^/etc/(iptables|nftables|ufw|firewalld)\b`), []impact.Stage{impact.Network, impact.Firewall}},
	{regexp.MustCompile(`^/etc/(hosts$|(network|netplan|NetworkManager|systemd/network|systemd/resolved|sysctl)\b)`), []impact.Stage{impact.Network}},
}

// fileAlterations returns the changes to the files and packages of a stop's services, and to the settings of its machine.
func (s *selection) fileAlterations(stop trace.Stop) (found []Alteration) {
	m := stop.Target.Machine
	h := model.Find(s.Histories, func(h History) bool { return h.Target.Machine == m })
	if h == nil {
		return nil
	}
	own := show.Each(stop.Target.Services, m.Listed)
	if stop.Target.IsMachine() && stop.Relation == diagnosis.Itself {
		own = h.Target.Services
	}
	for _, lead := range h.Leads(own) {
		c := diagnosis.Change{Machine: m, Lead: lead}
		if lead.Kind == recent.Restart || len(lead.Packages) > 0 && lead.Packages[0].Superseded || s.isNamedAfterOtherSite(c) {
			continue
		}
		for _, service := range own {
			if among := []services.Service{service}; s.touches(c, among) && !s.isUnprovenRuntimeEdit(c, among) {
				found = append(found, ofService(stop, service, lead))
			}
		}
		for _, kind := range systemFiles {
			if kind.pattern.MatchString(lead.Path) {
				found = append(found, s.ofMachine(stop, lead, kind.stages))
			}
		}
	}
	return found
}

// Repeats reports whether a change is the same, even if a proxy sees its file at another path.
func (a Alteration) Repeats(c diagnosis.Change) bool {
	isSameFile := a.Path != "" && path.Base(a.Path) == path.Base(c.Path) && a.Machine == c.Machine && a.At.Sub(c.At).Abs() <= rounding
	return isSameFile || a.IsSame(c)
}

// withAlterations puts the specific ones first among some leads, and adds the others that are missing.
func withAlterations(leads []diagnosis.Change, all []Alteration) []diagnosis.Change {
	var specific, others []diagnosis.Change
	for _, a := range all {
		switch {
		case slices.ContainsFunc(slices.Concat(leads, specific, others), a.Repeats):
		case a.IsSpecific:
			specific = append(specific, a.Change)
		case a.Kind != recent.Restart: // its start is among them
			others = append(others, a.Change)
		}
	}
	return slices.Concat(specific, leads, others)
}
