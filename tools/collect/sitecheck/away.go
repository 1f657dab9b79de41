package sitecheck

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
)

// An origin says from where probes last connected.
type origin struct {
	// Addresses are those of this computer.
	Addresses []netip.Addr `json:"addresses"`
	// Place is [Plan.Subject] with the name of its cluster.
	Place string `json:"place"`
}

// Subject is that of a finding about all sites. The plan must have one.
func (p *Plan) Subject() string { return p.subjectIn(p.inv.Label) }

func (p *Plan) subjectIn(nameOf func(*inventory.Cluster) string) string {
	if p.inv == nil || len(p.inv.Clusters) == 0 {
		return p.Sites[0].Front.Host.Subject
	}
	return model.Subject(nameOf(p.inv.Clusters[0]), "cluster")
}

func (r round) rememberOrigin(endpoints []*uptime.Endpoint) {
	var own []netip.Addr
	for _, e := range endpoints {
		if e.Result.From.IsValid() && !slices.Contains(own, e.Result.From) {
			own = append(own, e.Result.From)
		}
	}
	if len(own) > 0 {
		r.Origin = origin{own, r.subjectIn(func(c *inventory.Cluster) string { return c.Name })}
	}
}

// Away reports whether this computer has left every network from which its last probes connected.
// That tells its own absence from a power cut.
func Away(s *session.Session) (place string, isAway bool) {
	m, ok := storedMemory(s)
	if !ok {
		return "", false
	}
	return m.Origin.Place, m.Origin.wasLeft(s)
}

func (o origin) wasLeft(s *session.Session) bool {
	remains := func(a netip.Addr) bool { return !probes.HasLeft(s, a) }
	return len(o.Addresses) > 0 && !slices.ContainsFunc(o.Addresses, remains)
}
