package diagnosis

import (
	"slices"

	"pvelens/tools/internal/decode/routes"
	"pvelens/tools/internal/model/uptime"
)

// A Response is how a proxy answers its visitors while it has a fault.
type Response int

// The responses.
const (
	AnyResponse Response = iota
	// NoConnection is that of a proxy that cannot connect to its upstream.
	NoConnection
	// NoReply is that of a proxy whose packets to its upstream are dropped.
	NoReply
	// NoRoute is that of a proxy that has discarded its rule for the site.
	NoRoute
	// PlainToTLS passes on what a TLS port does with a plain request.
	PlainToTLS
	// NoLogin is that of a proxy whose login server fails, or has taken its middleware with it.
	NoLogin
	// OtherServer is whatever comes of asking the wrong server.
	OtherServer
)

// HTTP statuses.
const (
	badRequest  = 400
	notFound    = 404
	serverError = 500
	badGateway  = 502
)

// shows reports whether the probes saw a response. Where a login answers in the place of the
// application, they cannot contradict one.
func (o Outage) shows(r Response) bool {
	front := o.Site.Front
	switch status := front.Result.Status; r {
	case NoConnection:
		return front.LacksBackend() || front.TimesOut() || isHiddenByLogin(o.Site)
	case NoReply:
		return front.TimesOut()
	case NoRoute:
		return status == notFound
	case NoLogin:
		return status == notFound || status == serverError || status == badGateway && front.Service.IsOneOf("caddy")
	case PlainToTLS:
		return o.Site.Loops() || status == badRequest || front.LacksBackend() && !answers(o.Server)
	}
	return true
}

func isHiddenByLogin(site *uptime.Site) bool { return !site.Front.Fails() && !site.FailsByName() }

// mayIgnoreLabels reports whether Traefik answers as if it had no route, although a container's labels
// give it one, and the container was not seen to return that status itself.
func (o Outage) mayIgnoreLabels() bool {
	front := o.Site.Front
	isLabelled := func(r routes.Route) bool {
		return r.Site == o.Site.Site && r.Proxy == front.Service.Unit && r.Origin == routes.InLabels
	}
	return o.shows(NoRoute) && !o.Server.Fails() && !o.Server.HasClientError() && front.Service.IsOneOf("traefik") && slices.ContainsFunc(front.Host.Routes, isLabelled)
}
