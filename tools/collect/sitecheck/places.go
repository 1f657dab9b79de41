package sitecheck

import (
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
)

// A subject names its cluster only while several answer. The watch list therefore stores places, which
// always do.

// withMachines returns the site with the name of each machine replaced.
func (k knownSite) withMachines(rename func(string) string) knownSite {
	k.Machine, k.Route.Upstreams = rename(k.Machine), slices.Clone(k.Route.Upstreams)
	for i, u := range k.Route.Upstreams {
		if u.Subject != "" {
			k.Route.Upstreams[i].Subject = rename(u.Subject)
		}
	}
	return k
}

// followRenames gives the records their current places. Those of endpoints are copied, because a
// running monitor uses the former keys until its next scan.
func (p *Plan) followRenames(m *memory) {
	renames := p.inv.FormerNames()
	for _, known := range m.Watchlist {
		for _, key := range known.Endpoints {
			if record, ok := m.Endpoints[key]; ok && !m.Endpoints[renames.Current(key)].Worked() {
				m.Endpoints[renames.Current(key)] = record
			}
		}
	}
	m.HealthyAt, _ = places.Rekey(renames, m.HealthyAt)
	m.DisksBusySince, _ = places.Rekey(renames, m.DisksBusySince)
}

// soleCluster returns "" unless exactly one cluster has answered.
func (p *Plan) soleCluster() string {
	if p.inv == nil || len(p.inv.Clusters) != 1 {
		return ""
	}
	return p.inv.Clusters[0].Name
}

func (p *Plan) placeOf(subject string) string {
	if p.soleCluster() == "" {
		return subject
	}
	return history.Place(p.soleCluster(), subject)
}

func (p *Plan) subjectOf(place string) string {
	place = p.inv.FormerNames().Current(place)
	if p.soleCluster() == "" || model.ThingOf(place).Cluster != p.soleCluster() {
		return place
	}
	return strings.TrimPrefix(place, p.soleCluster()+"/")
}

// isDeleted reports whether a machine is missing from a cluster that has answered, or is a host that the
// profile no longer has.
func (p *Plan) isDeleted(subject string) bool {
	if subject == "" || p.hosts[subject] != nil || len(p.all) == 0 || p.inv == nil {
		return false
	}
	thing := model.ThingOf(p.placeOf(subject))
	return thing.Kind == "host" || slices.ContainsFunc(p.inv.Clusters, func(c *inventory.Cluster) bool { return c.Name == thing.Cluster })
}
