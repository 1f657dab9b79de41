package monitor

import (
	"slices"
	"time"

	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A pause is one of the owner's, with what it covers.
type pause struct {
	history.Pause
	// subjects holds its machines, or the Compose projects of its site.
	subjects map[string]bool
}

type pauses []pause

func (w Watcher) pausesOf(f *session.Fleet, hosts []services.Host, siteAt func(url string) *uptime.Site) pauses {
	return show.Each(w.Tools.Pauses(f), func(own history.Pause) pause {
		p := pause{own, map[string]bool{}}
		for i, h := range hosts {
			p.subjects[h.Subject] = p.coversHost(&hosts[i])
		}
		paused := model.ThingOf(p.Place)
		for _, e := range f.Nodes { // a node that does not answer is known only by its destination
			if paused.Kind == "node" && (len(f.Nodes) == 1 || e.IsNamed(paused.Name)) {
				p.subjects[model.HostSubject(e.Dest)] = true
			}
		}
		if site := siteAt(p.URL); site != nil {
			for _, e := range site.Own() {
				if c := e.Service.Container; c != nil && c.Project != "" {
					p.subjects[c.Where.Subject(c.Project)] = true
				}
			}
		}
		return p
	})
}

// coversHost includes the guests of a node.
func (p pause) coversHost(h *services.Host) bool {
	return p.Place != "" && (p.Place == h.Place || p.Place == model.Subject(model.ThingOf(h.Place).Cluster, "node", h.Node))
}

func (p pause) covers(subject string) bool {
	return p.URL == "" && p.Place == "" || p.subjects[subject] || p.subjects[model.MachineOf(subject)]
}

// coversSite includes a site whose cause is paused.
func (p pause) coversSite(site *uptime.Site) bool {
	return p.URL == site.URL() || p.covers(site.Explanation.Subject) || p.covers(site.Explanation.Finding.Subject) ||
		slices.ContainsFunc(site.Endpoints(), func(e *uptime.Endpoint) bool { return p.coversHost(e.Host) })
}

func (all pauses) cover(subject string) bool {
	return slices.ContainsFunc(all, func(p pause) bool { return p.covers(subject) })
}

func (all pauses) coverSite(site *uptime.Site) bool { return !all.endFor(site).IsZero() }

// endFor returns when the last pause of a site ends, or zero.
func (all pauses) endFor(site *uptime.Site) (end time.Time) {
	for _, p := range all {
		if p.coversSite(site) {
			end = later(end, p.Until)
		}
	}
	return end
}

// include reports whether none of some earlier pauses has ended.
func (all pauses) include(earlier pauses) bool {
	return !slices.ContainsFunc(earlier, func(was pause) bool {
		return !slices.ContainsFunc(all, func(is pause) bool { return is.URL == was.URL && is.Place == was.Place })
	})
}
