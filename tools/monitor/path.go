package monitor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/routine"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/collect/sites"
	"pvelens/tools/history"
	"pvelens/tools/history/sitealert"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file reads only the machines that some failing sites need. It runs beside the loop.

const (
	// excuseLasts is how long work that was seen excuses a site without being seen again.
	excuseLasts = 2 * grace
	// rebootLasts is that time for a node that shuts down, and so cannot be asked again.
	rebootLasts = 15 * time.Minute
)

// A question is about one failing site.
type question struct {
	site  *uptime.Site
	since time.Time
	// blamed and atWork are what an earlier reading has added to its path.
	blamed uptime.Place
	atWork []string
	// failedAtBoot is set if what is blamed has failed while its machine started, which then excuses nothing.
	failedAtBoot bool
}

// paths is what has been read so far.
type paths struct {
	s         *session.Session
	inv       *inventory.Inventory
	directory *locate.Directory
	picture   picture
}

// openPaths returns nil if no node answers.
func openPaths(s *session.Session) *paths {
	s.Whole = true
	inv, err := collect.ReadInventoryIfAny(s, scan.Needs)
	if err != nil && len(inventory.DockerHosts(s)) == 0 {
		return nil
	}
	inv = cmp.Or(inv, &inventory.Inventory{})
	remembered, _ := baseline.Known(s)
	return &paths{s: s, inv: inv, directory: locate.Open(s, inv, remembered)}
}

func (p *paths) work() *routine.Work {
	return routine.Find(p.s, p.inv, slices.Collect(maps.Values(sites.Guests(p.s, p.inv))), p.directory.Hosts())
}

// machinesOf returns the subjects whose work would make a site fail as it does.
func (p *paths) machinesOf(q question) []string {
	machines := append([]string{q.site.Front.Host.Subject, q.blamed.Subject}, q.atWork...)
	switch {
	case q.site.FailsByName() && q.site.Lookup == uptime.NoAddress:
		return append(machines, p.directory.Resolvers()...)
	case q.site.FailsByName(), q.site.Front.FailsEarly():
		return machines
	}
	return append(machines, subjectsOf(q.site.Upstreams)...)
}

func subjectsOf(endpoints []*uptime.Endpoint) []string {
	return show.Each(endpoints, func(e *uptime.Endpoint) string { return e.Host.Subject })
}

func (p *paths) enter(subjects []string) {
	slices.Sort(subjects)
	machines := show.Each(slices.Compact(subjects), p.directory.Machine)
	p.directory.Enter(show.Only(machines, func(m *locate.Machine) bool { return m != nil })...)
}

// entered returns the machines whose containers were asked for.
func (p *paths) entered() []services.Host {
	return show.Only(p.directory.Hosts(), func(h services.Host) bool { return p.directory.Machine(h.Subject).Entered })
}

// excuses returns one for each question, which is zero if nothing excuses its site. A guest is entered only
// if its node shows no work on it. alive holds the machines that have answered a probe.
func (p *paths) excuses(questions []question, alive map[string]bool) []sitealert.Excuse {
	began, outside := time.Now(), p.work()
	var unexcused []string
	for _, q := range questions {
		if p.workOn(q, outside).Work == "" {
			unexcused = append(unexcused, p.machinesOf(q)...)
		}
	}
	p.enter(unexcused)
	hosts, inside := p.directory.Hosts(), p.work()
	p.picture = pictureOf(p.entered(), began)
	// A VM that reboots by itself has no task, and shows that it has only once its agent is back.
	mayBeRebooting := func(subject string) bool {
		m := p.directory.Machine(subject)
		return m != nil && m.Kind == services.VM && m.State == services.Running && !m.Has(services.ProcessesPart) && !alive[subject]
	}
	return show.Each(questions, func(q question) sitealert.Excuse {
		start, left := sitecheck.AwaitedStart(q.site, q.blamed, hosts, p.s.Now(), time.Since(q.since))
		switch byWork := p.workOn(q, inside); {
		case byWork.Work != "":
			return byWork
		case start != "":
			return sitealert.Excuse{Until: time.Now().Add(min(left, excuseLasts)), Start: start}
		case slices.ContainsFunc(p.machinesOf(q), mayBeRebooting) && (!q.site.Front.FailsLate() || q.site.Front.LacksBackend()):
			return sitealert.Excuse{Until: q.since.Add(excuseLasts)}
		}
		return sitealert.Excuse{}
	})
}

func (p *paths) workOn(q question, work *routine.Work) sitealert.Excuse {
	interrupted := show.Only(p.machinesOf(q), func(subject string) bool { return work.On(subject) != "" })
	e := sitealert.Excuse{Until: time.Now().Add(excuseLasts), Work: cmp.Or(show.Each(interrupted, work.On)...)}
	if e.IsBoot = len(interrupted) > 0 && len(show.Only(interrupted, work.IsBooting)) == len(interrupted); e.IsBoot && q.failedAtBoot {
		return sitealert.Excuse{}
	}
	if own := subjectsOf(q.site.Own()); e.Work == "" && len(show.Only(own, work.StoppedByOwner)) == len(own) {
		e.Work = "its guest was shut down"
	}
	if slices.ContainsFunc(work.Shutdowns(), func(s history.Shutdown) bool { return s.Node == q.site.Front.Host.Node }) {
		e.Until = time.Now().Add(rebootLasts)
	}
	return e
}

// traced is the result of following the paths of some sites.
type traced struct {
	readings map[string]*reading
	findings []judge.Finding
	// atWork lists the machines that routine work interrupts.
	atWork []string
	// withdrawn holds the sites that can no longer be asked as the last scan did, and unasked those that got no probe.
	withdrawn, unasked map[string]bool
}

// trace finds the cause of each outage, as a scan would.
func (p *paths) trace(tools Tools, questions []question) traced {
	plan, chosen := p.plan(questions)
	plan.Ask(p.s, chosen, sitecheck.ForAlert)
	world, work := tools.World(p.s, p.inv, p.directory), p.work()
	world.Explain(chosen, work.On)
	world.NameDependents(plan.Distinct())
	var found []*judge.Finding
	for _, facts := range world.Examined {
		found = append(found, show.Each(facts.Findings, show.Ptr)...)
	}
	hosts, j := p.directory.Hosts(), tools.Judge(p.s)
	t := traced{readings: readingsOf(chosen, pictureOf(p.entered(), p.picture.at)), withdrawn: map[string]bool{}, unasked: map[string]bool{}}
	t.findings = withSiteFindings(j, chosen, judge.Findings(found...))
	stored := show.Each(t.findings, func(f judge.Finding) history.Finding { return named(j, f) })
	show.Scrub(stored)
	addCauses(t.readings, stored)
	for _, h := range hosts {
		if work.On(h.Subject) != "" {
			t.atWork = append(t.atWork, h.Subject)
		}
	}
	for _, q := range questions {
		url := q.site.URL()
		now := plan.Site(url)
		t.unasked[url] = now == nil || !now.Front.WasAsked()
		t.withdrawn[url] = plan.Withdraws(url) || !t.unasked[url] && now.Front.Request.Address != q.site.Front.Request.Address
		if !t.unasked[url] && slices.ContainsFunc(now.Upstreams, func(u *uptime.Endpoint) bool { return u.AdmitsOnlyProxy }) {
			t.withdrawn[url] = t.withdrawn[url] || !q.site.Front.Fails()
		}
	}
	return t
}

// plan enters all that a request to the sites may reach, since its limits depend on that.
func (p *paths) plan(questions []question) (plan *sitecheck.Plan, chosen []*uptime.Site) {
	var reached []string
	for _, q := range questions {
		if reached = append(reached, subjectsOf(q.site.Endpoints())...); q.site.Tunnel != nil {
			reached = append(reached, q.site.Tunnel.Host.Subject)
		}
	}
	for entered := -1; ; entered = p.directory.Entered() {
		if p.enter(slices.Clone(reached)); entered == p.directory.Entered() {
			return plan, chosen
		}
		plan, chosen = sitecheck.New(p.s, p.inv, p.directory.Hosts()), nil
		for _, q := range questions {
			if site := plan.Site(q.site.URL()); site != nil {
				chosen = append(chosen, site)
				reached = append(reached, subjectsOf(slices.Concat(plan.PathFrom(site.Front), site.Upstreams))...)
			}
		}
	}
}
