package sitecheck

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// judgeDelivery compares the rule of a site's tunnel with the sockets and routes of its origin.
func (p *Plan) judgeDelivery(site *uptime.Site) {
	d, front := &site.Delivery, site.Front
	if isUnread := site.Tunnel.State == services.TunnelUnknown && (d.Rule.Remembered || len(d.Rule.Upstreams) == 0); isUnread || site.IsCutOff() {
		site.Checks.DoubtAll()
	}
	if len(d.Rule.Upstreams) != 1 || site.Path != "/" {
		return
	}
	u := d.Rule.Upstreams[0]
	origin := p.upstream(u, site.Host)
	doubtUnread(site, origin)
	isPlain := u.Scheme == routes.HTTP && u.Port == routes.HTTP.Port()
	isRemembered := func(r routes.Route) bool { return r.Remembered }
	site.Checks.DoubtIf(isPlain && (d.Rule.Remembered || slices.ContainsFunc(rootRoutes(front), isRemembered)), uptime.SchemeCheck)
	if origin.Host != front.Host || front.Service.State != services.Running {
		return // the tunnel leads elsewhere, or the site fails at home too
	}
	connects, isKnown := tunnelConnects(site.Tunnel, origin)
	isUnpublished := front.Closed && u.Internal && !u.Direct && u.Unit == front.Service.Unit && !p.known.Endpoints[front.Key()].Worked()
	if isUnpublished && isKnown {
		front.Closed, front.Skip = false, "it is inside a Docker network"
	}
	// A rule that is only remembered may have been corrected since.
	isCurrent := !d.Rule.Remembered && !site.IsCutOff() && !front.Closed
	if isKnown && !connects {
		check := failedCheck(processOf(site.Tunnel), origin)
		failDeliveryIf(isCurrent, site, check)
		site.Checks.DoubtIf(!isCurrent, check)
	}
	reach := p.tunnelReach(site.Tunnel, origin)
	failDeliveryIf(isCurrent && reach == services.Blocked, site, uptime.NetworkCheck)
	site.Checks.DoubtIf(reach == services.ReachUnknown || reach == services.Blocked && !isCurrent, uptime.NetworkCheck)
	d.OnlyListens = isKnown && connects && front.Skip != "" && !front.Closed
	if isCurrent && !d.Fails && u.Unit == front.Service.Unit && isPlain {
		judgePlainDelivery(site, origin)
	}
}

func failDeliveryIf(fails bool, site *uptime.Site, check uptime.HopCheck) {
	if fails {
		site.Delivery.Fails, site.Checks.Failed = true, check
	}
}

// tunnelConnects reports whether an origin accepts the connections of a tunnel, and whether that is known.
func tunnelConnects(t *tunnels.Passage, origin *uptime.Endpoint) (connects, isKnown bool) {
	h, u := origin.Host, origin.Upstream
	if !u.Internal {
		isLocal := u.Host == "localhost" || u.Address().IsLoopback()
		return !origin.Closed, h.Has(services.PortsPart) && h.Has(services.ContainersPart) && (origin.Closed || isLocal)
	}
	return innerPortOf(processOf(t), origin)
}

// tunnelReach tests the Proxmox firewalls between a tunnel and an origin on another machine.
func (p *Plan) tunnelReach(t *tunnels.Passage, origin *uptime.Endpoint) services.Reach {
	u := origin.Upstream
	if u.Internal || t.Host.Subject == origin.Host.Subject {
		return services.LAN
	}
	passage := survey.Passage(p.s, p.inv, *t.Host, origin.Host, u.Address(), services.Port{Protocol: procfs.TCP, Number: u.Port})
	if passage.Out.Reach == services.Blocked || passage.In.Reach == services.LAN {
		return passage.Out.Reach
	}
	return passage.In.Reach
}

func processOf(t *tunnels.Passage) services.Service {
	return model.ValueOr(unitIn(t.Host, t.Unit), services.Service{})
}

// judgePlainDelivery finds a tunnel that uses port 80 of a proxy which has the site only over HTTPS.
func judgePlainDelivery(site *uptime.Site, origin *uptime.Endpoint) {
	d := &site.Delivery
	isPlain := func(r routes.Route) bool { return r.Scheme == routes.HTTP }
	hasPlainRoute := len(routes.Match(show.Only(routesOf(site.Front), isPlain), routes.Site{Host: site.Host, Path: "/"})) > 0
	for _, r := range rootRoutes(site.Front) {
		if r.PlainHTTP != 0 && !hasPlainRoute && d.Rule.OriginRequest.Host == "" {
			failDeliveryIf(r.PlainHTTP == routes.FixedResponse, site, uptime.SchemeCheck)
			d.Clause = site.Tunnel.String() + " delivers to port 80 of " + origin.String() + ", which " +
				show.Either(d.Fails, "only redirects or refuses", "may only redirect") + " requests for that name"
			d.Next = "Have the tunnel's rule use https, with the site's name as originServerName."
		}
	}
}

// judgeOriginCertificate tests the certificate that a probe got as the site's tunnel would. That also trusts
// Cloudflare's own issuer, and a probe tests only one name, so some failures remain a doubt.
func judgeOriginCertificate(site *uptime.Site, now time.Time) {
	d, front := &site.Delivery, site.Front
	c, settings, u := front.Result.Certificate, d.Rule.OriginRequest, cmp.Or(d.Rule.Upstreams...)
	isOrigin := u.Scheme == routes.HTTPS && u.Subject == front.Host.Subject && u.Unit == front.Service.Unit
	if c == nil || !isOrigin || settings.VerifiedName == "" || d.Rule.Remembered || d.Fails {
		site.Checks.DoubtIf(u.Scheme == routes.HTTPS && !settings.Unverified, uptime.CertificateCheck)
		return
	}
	name := show.Either(settings.VerifiedName == "*", front.Request.Name, settings.VerifiedName)
	isPrivate := !strings.Contains(name, ".") || routes.Upstream{Host: name}.Address().IsValid()
	failDeliveryIf(name == front.Request.Name && !c.FitsName || c.NotAfter.Before(now) && !site.HasBadCertificate(now), site, uptime.CertificateCheck)
	if d.Fails || isPrivate && !settings.OwnIssuers {
		d.Clause = site.Tunnel.String() + " requires a valid certificate for " + show.ID(name) + ", which " + front.String() + show.Either(d.Fails, " lacks", " probably lacks")
		d.Next = "Set originServerName in the tunnel's rule to a name for which the origin has a valid certificate, or set noTLSVerify."
	}
}
