package diagnosis

import (
	"slices"
	"time"

	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/decode/probe"
	"pvelens/tools/internal/model/impact"
	"pvelens/tools/internal/model/uptime"
	"pvelens/tools/show"
)

// An Outage is a way in which a site fails its visitors.
type Outage struct {
	Site *uptime.Site
	// Server is the upstream whose path matters, or the front of a site that has none.
	Server *uptime.Endpoint
	// Predicate says what a visitor finds.
	Predicate string
	// Next is the advice if nothing on the path explains it.
	Next          string
	OfCertificate bool
}

// Outages returns what is wrong with a site's response and with its certificate.
func Outages(site *uptime.Site, now time.Time) (all []Outage) {
	o := Outage{Site: site, Server: serverOf(site)}
	if state := site.State(); state == uptime.Down || state == uptime.NeverUp {
		o.Predicate, o.Next = site.Predicate(), o.advice()
		all = append(all, o)
	}
	if site.HasBadCertificate(now) {
		state, predicate := site.Certificate(now)
		o.Predicate, o.OfCertificate = "serves a certificate that "+predicate, true
		o.Next = "If the certificate's file was already renewed, reload " + site.Front.String() + ". Otherwise renew or replace it."
		if state == uptime.Untrusted && site.Front.Result.Certificate.WithoutChain {
			o.Next = "Have " + site.Front.String() + " serve the full chain, or make this computer trust the new issuer."
		}
		all = append(all, o)
	}
	return all
}

// serverOf prefers an upstream that fails although it runs, because a stopped spare explains no other.
func serverOf(site *uptime.Site) *uptime.Endpoint {
	for _, suits := range []func(*uptime.Endpoint) bool{
		func(u *uptime.Endpoint) bool { return u.Host.Subject != "" && !answers(u) && !u.IsOff() },
		func(u *uptime.Endpoint) bool { return u.Host.Subject != "" && !answers(u) },
		func(u *uptime.Endpoint) bool { return u.Host.Subject != "" },
	} {
		if i := slices.IndexFunc(site.Upstreams, suits); i >= 0 {
			return site.Upstreams[i]
		}
	}
	return site.Endpoints()[min(1, len(site.Upstreams))]
}

func answers(e *uptime.Endpoint) bool { return e.Works() && e.Result.Outcome == probe.Answered }

// failing returns the server, unless the probes show that the trouble lies before it.
func (o Outage) failing() *uptime.Endpoint {
	if o.Site.Front.FailsEarly() || answers(o.Server) || o.Server.Host.Subject == "" || o.mayIgnoreLabels() {
		return o.Site.Front
	}
	return o.Server
}

func (o Outage) advice() string {
	switch site := o.Site; {
	case site.Front.Request.Listed && !site.Front.Past.Worked():
		return "It has never answered. Check its entry under devices in the profile, and any firewall in front of it."
	case site.FailsByName():
		return "Check the DNS record, and the DNS server that this computer uses."
	case site.Loops():
		return "Look for a redirect to HTTPS or to the site's own name in " + o.Server.String() +
			". Behind a proxy, it must go by the proxy's Host and X-Forwarded-Proto headers."
	case site.Front.IsShielded():
		return "Check the firewalls and routes between this computer and " + site.Front.Host.Who + "."
	case o.mayIgnoreLabels():
		return "Check the log of " + site.Front.String() + ". It returns 404 if it cannot read labels from Docker, or if a middleware is missing."
	case site.Front.FailsEarly(), answers(o.Server):
		return "Check the log and the configuration of " + site.Front.String() + "."
	}
	return "Check the log of " + o.failing().String() + "."
}

// Weight is higher for a worse outage.
func (o Outage) Weight() int {
	switch {
	case !o.OfCertificate && o.Site.State() != uptime.Down:
		return 0
	case o.OfCertificate, o.Site.IsMildlyDown():
		return 1
	}
	return 2
}

func (o Outage) String() string { return o.Site.Label() + " " + o.Predicate }

// PrecedesRequest reports whether the site fails before any request is sent: by its name or its certificate.
func (o Outage) PrecedesRequest() bool { return o.OfCertificate || o.Site.FailsByName() }

// explainsItself reports whether no break on the path, and no logged error, can be the reason.
func (o Outage) explainsItself() bool { return o.PrecedesRequest() || o.Site.Loops() }

// endsAtProxy reports whether the request never got past the proxy.
func (o Outage) endsAtProxy() bool { return o.Site.Front.FailsEarly() && len(o.Site.Upstreams) > 0 }

// orAbsence returns the break that was found, unless all that is known is that the site's route, container
// or guest was removed or stopped. It then says so.
func (o *Outage) orAbsence(found *Fault, subject locate.Target) *Fault {
	if o == nil || o.OfCertificate || !o.Site.Stranded || o.Site.Absence() == "" {
		return found
	}
	absent := Fault{Target: subject, Relation: show.Either(o.endsAtProxy(), InFront, Itself), Stage: impact.Service, Role: Symptom}
	if found != nil && o.fit(*found) == explains {
		absent = *found
	}
	if absent.Problem == nil && absent.Role == Symptom && absent.Relation != Needed {
		absent.Clause, absent.Brief, absent.Next = o.Site.Absence(), "", "Restore or start what is missing."
		absent.IsAbsence = true
	}
	return &absent
}

// A fit says whether a fault would produce what the probes saw.
type fit int

const (
	cleared  fit = iota // the probes show that it has no part in the outage
	mayMatch            // they neither show nor exclude that
	explains
)

// fit clears the parts of the path that the probes show to work. Any fault fits no outage.
func (o *Outage) fit(b Fault) fit {
	if o == nil || b.IsAbsence {
		return explains
	}
	front, server := o.Site.Front, o.Server
	isInbound := b.Relation == Itself && !b.Outgoing
	isWayIn := b.Relation == InFront || isInbound && b.isOnTheWay()
	tookRequest := server.Result.Outcome == probe.Answered && !front.LacksBackend() && front.Result.Status != 0
	switch {
	case b.Response == PlainToTLS && o.Site.Loops() && !o.PrecedesRequest():
	case o.explainsItself(), b.Outside != "",
		o.endsAtProxy() && !o.isOfProxy(b),
		b.Aside && b.Relation == Needed,
		tookRequest && isInbound && (b.Stage == impact.Port || b.Stage == impact.Firewall),
		// A proxy can drop an upstream that answers, such as an unhealthy container, but does not wait for it.
		answers(server) && !isWayIn && (!o.passesThrough(b) || front.TimesOut() || b.Stage == impact.Mounts):
		return cleared
	case b.Aside, o.workedWithout(b), !o.shows(b.Response),
		b.Relation == Needed && (server.HasClientError() || server.IsOff() && !server.GuestIsOff()),
		isInbound && b.Stage == impact.Network && tookRequest,
		// It is only a neighbour of a server that is up, and that does not report a missing backend.
		isInbound && b.Stage == impact.Service && !o.passesThrough(b) && server.WasAsked() && !server.FailsEarly() && !server.LacksBackend():
		return mayMatch
	}
	return explains
}

// isOfProxy reports whether a fault is on the way to the upstream. If that is no known machine, the
// proxy is itself the target of the path.
func (o Outage) isOfProxy(b Fault) bool {
	return b.Relation == InFront || b.Relation == Itself && o.Server.Host.Subject == "" && b.Target.Machine.Subject == o.Site.Front.Host.Subject
}

// passesThrough reports whether a break affects a whole machine, or a service that a probe asked.
func (o Outage) passesThrough(b Fault) bool {
	return b.Relation != Needed && !b.Outgoing && (b.Target.IsMachine() || slices.ContainsFunc(o.Site.Endpoints(), func(e *uptime.Endpoint) bool {
		return e.Host.Subject == b.Target.Machine.Subject && locate.Find(b.Target.Services, e.Service.Unit) != nil
	}))
}

// workedWithout reports whether the site still answered well after a service that it may need was last seen.
func (o Outage) workedWithout(b Fault) bool {
	worked := o.Site.Front.Past.WorkedAt
	if o.Server.Fails() { // a login may have answered in its place
		worked = o.Server.Past.WorkedAt
	}
	return b.Stage == impact.Service && b.Relation != InFront && !o.passesThrough(b) && !b.LastWorked.IsZero() && worked.Sub(b.LastWorked) > time.Hour
}
