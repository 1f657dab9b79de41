package trace

import (
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A SiteTrace is the path to a site that fails.
type SiteTrace struct {
	outage diagnosis.Outage
	// walk is nil if no path was followed, and first if no break fits the outage.
	walk  *walk
	first *observation
}

// WithProbes tells a trace what the probes of its target have shown.
func WithProbes(t locate.Target, asked []*uptime.Site) locate.Target {
	t.Probed = slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.Front.WasAsked() })
	t.Failing = slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.State() == uptime.Down || s.State() == uptime.NeverUp })
	t.Unreached = slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.Front.IsShielded() && (len(t.Via) > 0 || len(s.Upstreams) == 0) })
	t.Answers = t.Probed && !slices.ContainsFunc(asked, func(s *uptime.Site) bool { return s.State() != uptime.Up || s.Front.HasClientError() })
	t.Slow = slices.ContainsFunc(asked, func(s *uptime.Site) bool {
		return s.Front.TimesOut() || s.Slowness() != "" || s.State() == uptime.Up && !s.RespondedPromptly()
	})
	if len(asked) == 1 {
		t.Past, t.Delivery = asked[0].Front.Past, asked[0].Delivery
		if s := asked[0]; s.NameFault != "" && s.Lookup == uptime.NoAddress {
			t.LastResolved = s.NameLedHereAt
		}
	}
	for _, s := range asked {
		t.Upstreams = append(t.Upstreams, s.Upstreams...)
		if s.IsCutOff() {
			t.CutOff = s.Host
		}
		if len(t.Via) > 0 && s.Site == t.Via[0].Route.Site && s.Lookup == uptime.OtherMachine && s.NameFault == "" {
			t.Elsewhere = s.Addresses
		}
	}
	return t
}

// Explain follows the path to each site that fails, and writes the diagnosis into those that are down.
// work describes the routine work that interrupts a machine. It returns the worst outage, or nil.
func (world *World) Explain(sites []*uptime.Site, work func(subject string) string) (worst *SiteTrace) {
	world.failingContainers = failingContainers(sites)
	for _, site := range sites {
		for _, outage := range diagnosis.Outages(site, world.Session.Judged) {
			t := &SiteTrace{outage: outage}
			if !outage.OfCertificate {
				world.explain(t, work)
			}
			// An excuse hides no break.
			if (site.State() != uptime.Off || t.first != nil) && (worst == nil || t.weight() > worst.weight()) {
				worst = t
			}
		}
	}
	return worst
}

func failingContainers(sites []*uptime.Site) map[string][]string {
	units := map[string][]string{}
	for _, site := range sites {
		if e := site.Own()[0]; site.State() == uptime.Down && locate.IsContainer(e.Service) {
			units[e.Host.Subject] = show.AppendOnce(units[e.Host.Subject], e.Service.Unit)
		}
	}
	return units
}

// weight puts a site that used to work first, and then one whose break is known.
func (t *SiteTrace) weight() int { return 2*t.outage.Weight() + model.BoolInt(t.first != nil) }

func (world *World) explain(t *SiteTrace, work func(subject string) string) {
	site, front := t.outage.Site, t.outage.Site.Front
	if front.Host.Kind == uptime.Device {
		world.explainEntry(t.outage)
		return
	}
	facts, around := diagnosis.Facts{Outage: &t.outage}, diagnosis.Surroundings{Work: work}
	facts.Subject = locate.Target{Machine: &locate.Machine{Host: *front.Host}, Services: []services.Service{front.Service}}
	if front.Host.Kind == uptime.BackupServer { // only its checks show what runs there
		down := diagnosis.Fault{Target: facts.Subject, Relation: diagnosis.Itself, Stage: impact.Service, Role: diagnosis.Symptom}
		if f, _ := down.Report(world.examine(down.Target.Machine).Findings); f != nil {
			facts.Break = &down
		}
	} else if target, ok := world.Directory.Behind(site, t.outage.Server); ok {
		t.walk = world.trace(WithProbes(target, []*uptime.Site{site}), sitecheck.StandingFor(world.Session, site))
		if front.CannotResolve() {
			t.walk.blameResolvers()
		}
		t.first = t.walk.breakFor(&t.outage)
		around.IsRerouted = world.isRerouted(target, front.Past.WorkedAt)
		facts.Subject, facts.Faults = target, t.walk.faults(t.first, &t.outage)
		for _, stop := range show.Only(t.walk.stops(), func(s Stop) bool { return s.Relation == diagnosis.Needed }) {
			around.Needed = append(around.Needed, stop.Target)
		}
	}
	if site.State() != uptime.Down {
		return
	}
	if site.FailsByName() && site.Lookup == uptime.NoAddress {
		around.Resolvers = world.Directory.Resolvers()
	}
	if facts.Break != nil {
		around.Findings = world.examine(facts.Break.Target.Machine).Findings
	}
	diagnosis.Explain(facts).Settle(around)
}

// isRerouted reports whether a route to a target has changed since its site last worked.
func (world *World) isRerouted(t locate.Target, worked time.Time) bool {
	return slices.ContainsFunc(t.Via, func(hop locate.Hop) bool {
		isNew := func(e normal.Edit) bool { return e.Site == hop.Route.URL() && e.By.After(worked) }
		return time.Unix(hop.Route.Edited.Modified, 0).After(worked) && hop.Route.Edited.Path != "" ||
			slices.ContainsFunc(world.Directory.Edits(hop.Proxy.Machine), isNew)
	})
}

// adopt makes the break of a site that of the walk, which may not have passed it. It returns nil if there is none.
func (w *walk) adopt(site *SiteTrace) *observation {
	if site.first == nil {
		return nil
	}
	fault := site.first.fault()
	for i := range w.seen {
		if o := &w.seen[i]; o.state == Broken && o.stage == site.first.stage && o.fault().IsSame(fault) {
			*o = *site.first
			return o
		}
	}
	w.seen, w.order = append(w.seen, *site.first), append(w.order, site.walk.order...)
	return &w.seen[len(w.seen)-1]
}
