package diagnosis

import (
	"slices"
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/phrase"
	"pvelens/tools/model/symptom"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
)

// An Outage is a way in which a site fails its visitors.
type Outage struct {
	Site *uptime.Site
	// Server is the upstream whose path matters, or the front of a site that has none.
	Server *uptime.Endpoint
	// Predicate says what a visitor finds.
	Predicate string
	// Place is a sentence about the hop that fails, and Next the advice, if nothing on the path explains it.
	Place, Next   string
	OfCertificate bool

	chain []Hop
}

// Outages returns what is wrong with a site's response and with its certificate.
func Outages(site *uptime.Site, now time.Time) (all []Outage) {
	o := Outage{Site: site, Server: serverOf(site)}
	if state := site.State(); state == uptime.Down || state == uptime.NeverUp {
		o.Predicate, o.chain = site.Predicate(), chainOf(site, o.Server)
		o.Place, o.Next = o.describe()
		all = append(all, o)
	}
	if site.HasBadCertificate(now) {
		state, predicate := site.Certificate(now)
		o.Predicate, o.OfCertificate = "serves a certificate that "+predicate, true
		o.Place, o.chain = "", []Hop{{Kind: ProxyHop, To: site.Front, Shows: symptom.BadCertificate, Fails: true}}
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

// FailingHop returns the first hop that fails, as far as the probes alone can tell.
func (o Outage) FailingHop() Hop { return *model.Find(o.chain, func(h Hop) bool { return h.Fails }) }

// failing returns the end of that hop at which to look first.
func (o Outage) failing() *uptime.Endpoint {
	to := o.FailingHop().To
	if answers(to) || to.Host.Subject == "" {
		return o.Site.Front
	}
	return to
}

func (o Outage) describe() (place, next string) {
	place, next = o.FailingHop().place(), o.FailingHop().advice()
	switch front := o.Site.Front; {
	case front.CannotResolve():
		place, next = "The server itself answers.", uptime.ResolvingAdvice
	case front.HasStandingRefusal() && o.Server.Service.StartedAt.After(front.Past.AskedAt):
		place, next = "It has not been asked since "+o.Server.String()+" started.", "Open the site to see whether it works again."
	case front.Request.Listed && !front.Past.Worked():
		next = "It has never answered. Check its entry under devices in the profile, and any firewall in front of it."
	case mayIgnoreLabels(o.Site, o.Server):
		next = "Check the log of " + front.String() + ". It returns 404 if it cannot read labels from Docker, or if a middleware is missing."
	}
	return place, next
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
	absent := Fault{
		Target: subject, Relation: Itself, Stage: impact.Service, Role: Symptom,
		Hop: ServerHop, Produces: symptom.Closed | symptom.NotFound,
	}
	if o.endsAtProxy() {
		absent.Relation = InFront
	}
	if o.endsAtProxy() || o.Site.Unrouted {
		absent.Hop = ProxyHop
	}
	if found != nil && o.IsDueTo(*found, nil) {
		absent = *found
	}
	if found != nil && found.IsTakenDown { // a container takes the route in its labels with it
		absent.Role, absent.Clause, absent.Rows, absent.Next = Cause, found.Clause, found.Rows, found.Next
		absent.IsAbsence, absent.IsTakenDown = true, true
	}
	if absent.Problem == nil && absent.Role == Symptom && absent.Relation != Needed {
		absent.Clause, absent.Brief, absent.Next = o.absence(), phrase.Clause{}, "Restore or start what is missing."
		absent.Guarded = nil
		absent.IsAbsence = true
	}
	return &absent
}

func (o Outage) absence() phrase.Clause {
	clause := phrase.Whole(o.Site.Absence())
	isOn := func(e *uptime.Endpoint) bool { return !e.IsOff() }
	if s := o.Site; isOn(s.Front) && (len(s.Upstreams) == 0 || slices.ContainsFunc(s.Upstreams, isOn)) {
		clause.OfSeveral = s.Front.String() + " no longer has routes for them"
	}
	return clause
}

// reaches is false for a place that comes after the hop at which the request ends.
func (o Outage) reaches(place locate.Target) bool {
	h := o.FailingHop()
	if h.Kind > ProxyHop || h.Kind == NameHop {
		return true
	}
	return Fault{Target: place}.isAt(h.To) && (h.Shows != symptom.NoReply || place.IsMachine())
}
