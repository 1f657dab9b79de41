package diagnosis

import "pvelens/tools/internal/model/uptime"

// A Response is how a proxy answers its visitors while it has a fault.
type Response int

// The responses.
const (
	AnyResponse Response = iota
	// NoConnection is that of a proxy that cannot connect to its upstream.
	NoConnection
	// NoRoute is that of a proxy that has discarded its rule for the site.
	NoRoute
	// PlainToTLS passes on what a TLS port does with a plain request.
	PlainToTLS
)

// HTTP statuses.
const (
	badRequest = 400
	notFound   = 404
)

// shows reports whether the probes saw a response. Where a login answers in the place of the
// application, they cannot contradict one.
func (o Outage) shows(r Response) bool {
	front := o.Site.Front
	switch status := front.Result.Status; r {
	case NoConnection:
		return front.LacksBackend() || front.TimesOut() || isHiddenByLogin(o.Site)
	case NoRoute:
		return status == notFound
	case PlainToTLS:
		return o.Site.Loops() || status == badRequest || front.LacksBackend() && !answers(o.Server)
	}
	return true
}

func isHiddenByLogin(site *uptime.Site) bool { return !site.Front.Fails() && !site.FailsByName() }
