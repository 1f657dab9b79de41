package conclusion

import (
	"slices"
	"time"

	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/trace"
	"pvelens/tools/internal/uptime"
)

// An Outage is a way in which a site fails its visitors.
type Outage struct {
	Site *uptime.Site
	// Predicate says what a visitor finds.
	Predicate string
	// Next is the advice if nothing on the path explains it.
	Next          string
	OfCertificate bool
}

// Outages returns what is wrong with a site's response and with its certificate.
func Outages(site *uptime.Site, now time.Time) (all []Outage) {
	row := site.Row(now)
	if row.State == uptime.Down || row.State == uptime.NeverUp {
		all = append(all, Outage{Site: site, Predicate: site.Predicate(), Next: nextForSite(site, row)})
	}
	if state := CertificateOf(site, now); state != "" && state != uptime.Valid && state != uptime.Expiring {
		next := "If the certificate's file was already renewed, reload " + site.Front.String() + ". Otherwise renew or replace it."
		if state == uptime.Untrusted && site.Front.Result.Certificate.WithoutChain {
			next = "Have " + site.Front.String() + " serve the full chain, or make this computer trust the new issuer."
		}
		all = append(all, Outage{Site: site, Predicate: "serves a certificate that " + row.CertificateNote, Next: next, OfCertificate: true})
	}
	return all
}

// CertificateOf is "" for a certificate that the site's visitors already ignore.
func CertificateOf(site *uptime.Site, now time.Time) uptime.CertificateState {
	if past := site.Front.Past; !past.Fitted && !past.Trusted {
		return ""
	}
	state, _ := site.Certificate(now)
	return state
}

func nextForSite(site *uptime.Site, row uptime.Row) string {
	switch {
	case site.FailsByName():
		return "Check the DNS record, and the DNS server that this computer uses."
	case site.Loops():
		return "Look for a redirect to HTTPS or to the site's own name in " + row.Service +
			". Behind a proxy, it must go by the proxy's Host and X-Forwarded-Proto headers."
	case site.Front.IsShielded():
		return "Check the firewalls and routes between this computer and " + site.Front.Host.Who + "."
	case site.Front.FailsEarly(), slices.ContainsFunc(site.Upstreams, (*uptime.Endpoint).Serves):
		return "Check the log and the configuration of " + site.Front.String() + "."
	}
	return "Check the log of " + row.Service + "."
}

func (o Outage) String() string { return o.Site.Label() + " " + o.Predicate }

// precedesRequest reports whether the site fails before any request is sent: by its name or its certificate.
func (o Outage) precedesRequest() bool { return o.OfCertificate || o.Site.FailsByName() }

// explainsItself reports whether no break on the path, and no logged error, can be the reason.
func (o Outage) explainsItself() bool { return o.precedesRequest() || o.Site.Loops() }

// endsAtProxy reports whether the request never got past the proxy.
func (o Outage) endsAtProxy() bool { return o.Site.Front.FailsEarly() && len(o.Site.Upstreams) > 0 }

// mayFollowFrom reports whether a break would produce what the probes saw.
func (o Outage) mayFollowFrom(b trace.Fault) bool {
	switch site := o.Site; {
	case o.explainsItself():
		return false
	case o.endsAtProxy():
		return b.Relation == trace.InFront || b.Target.Machine.Subject == site.Front.Host.Subject ||
			b.Stage == trace.Node && b.Target.Machine.Node == site.Front.Host.Node
	case len(site.Upstreams) == 0 && site.Front.Result.Status != 0 && !site.Front.LacksBackend(): // the request got in
		return b.Relation != trace.Itself || b.Outgoing || b.Stage != trace.Port && b.Stage != trace.Firewall
	case slices.ContainsFunc(site.Upstreams, (*uptime.Endpoint).Serves): // the application has what it needs
		return b.Relation == trace.InFront || b.Relation != trace.Needed && !b.Outgoing
	}
	return true
}

// passesThrough reports whether a break affects a whole machine, or a service that a probe asked.
func (o Outage) passesThrough(b trace.Fault) bool {
	if b.Relation == trace.Needed {
		return false
	}
	return b.Target.IsMachine() && b.Stage != trace.Mounts || slices.ContainsFunc(o.Site.Endpoints(), func(e *uptime.Endpoint) bool {
		return e.Host.Subject == b.Target.Machine.Subject && locate.Find(b.Target.Services, e.Service.Unit) != nil
	})
}

// leavesOpen reports whether a break is only a neighbour of a server that is up, and that does not
// report a missing backend.
func (o Outage) leavesOpen(b trace.Fault) bool {
	endpoints := o.Site.Endpoints()
	server := endpoints[len(endpoints)-1]
	isUp := server.WasAsked() && !server.FailsEarly()
	return b.Relation == trace.Itself && b.Stage == trace.Service && !o.passesThrough(b) && isUp && !server.LacksBackend()
}

// answering returns the sites whose application responded.
func (f Facts) answering() (sites []*uptime.Site) {
	for _, site := range f.Sites {
		if site.State() == uptime.Up {
			sites = append(sites, site)
		}
	}
	return sites
}
