package sitecheck

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/probes"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

const (
	isExcluded    = "it is in probe_exclude"
	mayBeExcluded = "a request might reach something in probe_exclude"
)

// isExcluded also tries the name by which a proxy knows the endpoint.
func (p *Plan) isExcluded(e *uptime.Endpoint) bool {
	u, alias := e.Upstream, e.Request
	alias.Name, alias.Address = strings.TrimSuffix(u.Host, "."), netip.AddrPortFrom(u.Address(), u.Port)
	return probes.IsExcluded(p.s, p.inv, e.Request) || u.Host != "" && probes.IsExcluded(p.s, p.inv, alias)
}

// excludes reports whether the profile keeps every probe from a site, after [Plan.Restrain].
func (p *Plan) excludes(site *uptime.Site) bool {
	return site.Front.Skip == isExcluded || p.isExcluded(site.Front) || slices.ContainsFunc(site.Upstreams, p.isExcluded) && site.Front.Path == ""
}

// candidatesFor returns the machines that an upstream may mean, if its name is linked to none. They are
// those to which the name resolves on this computer, or else all that may have its port. The result only
// restrains probes, and is empty unless the profile excludes something.
func (p *Plan) candidatesFor(e *uptime.Endpoint) (candidates []*uptime.Endpoint) {
	u := e.Upstream
	if len(p.s.Profile.ProbeExclude) == 0 || u.Host == "" || u.Subject != "" || u.Address().IsValid() {
		return nil
	}
	name := strings.TrimSuffix(u.Host, ".")
	resolved := p.resolve(name)
	for _, address := range resolved { // the profile may exclude an address that is no known machine's
		byAddress := u
		byAddress.Host = address.String()
		candidates = append(candidates, p.upstream(byAddress, ""))
	}
	for i, h := range p.all {
		mayBeMeant := sharesAddress(resolved, h.Addresses)
		if len(resolved) == 0 {
			mayBeMeant = strings.EqualFold(h.Name, name) || strings.Contains(name, ".") && p.mayListen(&p.all[i], u.Port)
		}
		if mayBeMeant {
			candidates = append(candidates, p.PathFrom(p.endpoint(&p.all[i], "", u.Port, u.Scheme, e.Request.Name))...)
		}
	}
	return candidates
}

func (p *Plan) mayListen(h *services.Host, number uint16) bool {
	_, port := listenerOn(&services.Host{Services: p.servicesOf(h)}, "", number)
	return port.Number != 0 || h.State != services.Stopped && !h.Has(services.PortsPart)
}

// behindExcludedSites returns the ports that are, or may be, the upstream of an excluded site, each with
// the reason to leave it alone.
func (p *Plan) behindExcludedSites() map[socket]string {
	reasons := map[socket]string{}
	if len(p.s.Profile.ProbeExclude) == 0 {
		return reasons
	}
	for _, site := range p.Sites {
		if site.Front.Request.Name == "" || !p.isExcluded(site.Front) {
			continue
		}
		for _, e := range slices.Concat(p.reachedThrough(site, site.Front)[1:], site.Upstreams) {
			for _, candidate := range p.candidatesFor(e) {
				isCertain := len(p.resolve(strings.TrimSuffix(e.Upstream.Host, "."))) > 0
				if reasons[socketOf(candidate)] != isExcluded {
					reasons[socketOf(candidate)] = show.Either(isCertain, isExcluded, mayBeExcluded)
				}
			}
			reasons[socketOf(e)] = isExcluded
		}
	}
	return reasons
}
