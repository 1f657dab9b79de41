package sitecheck

import (
	"context"
	"net/http"
	"slices"
	"sync"

	"pvelens/tools/model/uptime"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mostFollowUps limits the further requests of an inquiry to one endpoint.
const mostFollowUps = 5

// Inquire is [Plan.Ask] for somebody who has seen a site fail. It also requests / beside a health path, and
// repeats a request until each upstream of a proxy may have had its turn. It returns all that was sent.
func (p *Plan) Inquire(s *session.Session, chosen []*uptime.Site) uptime.Exchanges {
	var in inquiry
	p.inRound(s, chosen, Diagnosis, func(r round, chosen []*uptime.Site) bool {
		in.round = r
		in.probe = in.recording(r.probe)
		cutOff := in.run(chosen)
		for range mostFollowUps {
			in.followUp(endpointsOf(chosen))
		}
		return cutOff
	})
	for _, e := range endpointsOf(chosen) {
		in.adoptFailedRoot(e)
	}
	return in.sent
}

// An inquiry is a round that records its probes.
type inquiry struct {
	round
	sent uptime.Exchanges
}

func (in *inquiry) recording(send func(context.Context, probe.Request) probe.Result) func(context.Context, probe.Request) probe.Result {
	var mu sync.Mutex
	return func(ctx context.Context, request probe.Request) probe.Result {
		result := send(ctx, request)
		mu.Lock()
		defer mu.Unlock()
		if result.Outcome != probe.NotSent {
			in.sent = append(in.sent, uptime.Exchange{Request: request, Result: result})
		}
		return result
	}
}

// followUp sends one more request to each endpoint that needs one, within the limits of any other request.
func (in *inquiry) followUp(endpoints []*uptime.Endpoint) {
	var due []*uptime.Endpoint
	for _, e := range endpoints {
		path, isDue := in.nextPath(e)
		if !isDue || slices.ContainsFunc(due, func(other *uptime.Endpoint) bool { return other.Key() == e.Key() }) {
			continue
		}
		next := new(*e)
		if in.recall(next); next.Skip == "" && next.Limit == "" {
			next.Request.Path, next.Result = path, probe.Result{}
			next.Past.Usual = 0 // so that the pacer does not repeat it
			due = append(due, next)
		}
	}
	in.pace(due)
	for _, e := range due {
		in.rememberFollowUp(e)
	}
}

// nextPath says what else an endpoint that works should be asked for. A refusal, a timeout or a limit ends its requests.
func (in *inquiry) nextPath(e *uptime.Endpoint) (path string, isDue bool) {
	sent := in.sent.With(e)
	isLast := func(x uptime.Exchange) bool {
		r := x.Result
		return x.Request.HandshakeOnly || uptime.IsRefusal(r.Status) || r.Outcome == probe.TimedOut || r.Outcome == probe.Unreachable
	}
	if !e.Works() || !e.ShowsApplication() || slices.ContainsFunc(sent, isLast) {
		return "", false
	}
	switch roots := sent.For(""); {
	case len(roots) == 0 && e.Transmission == "" && !uptime.IsRefusal(e.Past.Health.RootUsual):
		return "", true
	case len(roots) == 1 && isServerFailure(roots[0]):
		return "", true
	}
	servers := len(show.Only(in.PathFrom(e), func(reached *uptime.Endpoint) bool { return len(in.behind(reached)) == 0 }))
	switch asked := len(sent.For(e.Request.Path)); len(in.sent.SporadicFailures(e)) {
	case 0:
		return e.Request.Path, asked < servers
	case 1: // a second turn of each server shows whether that repeats
		return e.Request.Path, asked < 2*max(servers, 2)
	}
	return "", false
}

// isServerFailure is false for a 4xx status, which may be the usual one at /.
func isServerFailure(x uptime.Exchange) bool { return uptime.Record{}.Rejects(x.Result) }

// rememberFollowUp stores what restrains later requests, and when a front page that is not watched last worked.
func (in *inquiry) rememberFollowUp(e *uptime.Endpoint) {
	past := in.Endpoints[e.Key()]
	isUnwatchedRoot := e.Request.Path == "" && past.Health.Counts() && !past.Health.WatchesRoot()
	switch status := e.Result.Status; {
	case status == 0, status >= http.StatusInternalServerError:
	case isUnwatchedRoot && status != http.StatusTooManyRequests:
		past.Health.RootUsual, past.Health.RootAt = status, in.s.Now()
	case uptime.IsRefusal(status):
		past = past.With(e.Request, e.Result, in.s.Now())
	}
	in.Endpoints[e.Key()] = past
}

// adoptFailedRoot makes the failure of a front page the result of an endpoint whose health path works. It is not
// stored, because no scan would see it end.
func (in *inquiry) adoptFailedRoot(e *uptime.Endpoint) {
	roots := in.sent.With(e).For("")
	if e.Request.Path != "" && e.Works() && len(roots) > 0 && len(show.Only(roots, isServerFailure)) == len(roots) {
		e.Request, e.Result, e.Past.WorkedAt = roots[0].Request, roots[0].Result, e.Past.Health.RootAt
	}
}
