package judge

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/internal/impact"
	"pvelens/tools/internal/probe"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/show"
)

// SiteFacts is what the rest of a scan knows about the machines behind sites.
type SiteFacts struct {
	Findings []Finding
	// Needs returns the services without which one cannot answer, the nearest first.
	Needs func(*uptime.Endpoint) []*uptime.Endpoint
	// Obstacle returns a clause about what keeps a client from a server on another machine, or "".
	Obstacle func(client, server *uptime.Endpoint) string
	// Excuse says why a machine is meant to be out of service, or returns "".
	Excuse func(subject string) string
}

// isAboutUnit reports whether the key of the rule's findings names a service.
func (r Rule) isAboutUnit() bool {
	return r.Path.Scope == impact.Unit || r.Keyed && r.Path == impact.Path{At: impact.Node, Effect: impact.Symptom}
}

// isAboutNetwork is true for a rule that explains only a connection that fails.
func (r Rule) isAboutNetwork() bool {
	return r.Path.At == impact.Network || r.Path.At == impact.Firewall
}

// mayBreakSites reports whether the rule is about what every service of a machine relies on.
func (r Rule) mayBreakSites() bool {
	return r.Path.Scope == impact.Machine && r.Path.Effect != impact.Symptom &&
		(r.isAboutNetwork() || r.Path.At == impact.Mounts || r.Path.At == impact.Guest)
}

// A siteCause is what the other findings show about a site that fails.
type siteCause struct {
	finding *Finding
	clause  string
	excuse  string
	// Without a finding, at is the endpoint that seems to fail, and suspects what else is wrong there.
	at       *uptime.Endpoint
	suspects []string
}

type siteSearch struct {
	SiteFacts
	byMachine  map[string][]*Finding // the most urgent first
	duplicates map[string]*Finding   // by address
}

func newSiteSearch(v SiteFacts) siteSearch {
	search := siteSearch{v, map[string][]*Finding{}, map[string]*Finding{}}
	for i, f := range v.Findings {
		if f.Code == "IP_DUPLICATE" && f.Severity == Critical { // both machines run
			search.duplicates[f.Key] = &v.Findings[i]
		}
		machine := f.Subject
		if thing := estate.ThingOf(f.Subject); thing.Kind == "stack" {
			machine = cmp.Or(thing.Guest(), "host/"+thing.Name)
		}
		if f.Severity != Info || f.Accepted != "" || f.During != "" || f.Code == "NODE_OFFLINE" {
			search.byMachine[machine] = append(search.byMachine[machine], &v.Findings[i])
		}
	}
	for _, findings := range search.byMachine {
		slices.SortStableFunc(findings, func(a, b *Finding) int { return byUrgency(*a, *b) })
	}
	return search
}

// explain searches only the part of the path that the probes have not cleared.
func (v siteSearch) explain(s *uptime.Site) siteCause {
	front := s.Front
	if excuse := v.Excuse(front.Host.Subject); excuse != "" || s.FailsByName() || s.Loops() {
		return siteCause{excuse: excuse, at: front}
	}
	path := []*uptime.Endpoint{front}
	if !front.FailsEarly() && len(s.Upstreams) > 0 {
		if cause, found := v.betweenProxyAndUpstream(s); found {
			return cause
		}
		path = show.Only(s.Upstreams, func(u *uptime.Endpoint) bool {
			return u.Host.Subject != "" && (!u.Works() || u.Result.Outcome != probe.Answered)
		})
	}
	var unexplained, excused siteCause
alternatives:
	for _, e := range path {
		suspects := []*uptime.Endpoint{e}
		if !e.Closed && !e.IsOff() && (e.FailsLate() || e.Result.Outcome != probe.Answered && front.FailsLate()) {
			suspects = slices.Concat(suspects, v.Needs(e), v.failedServers(e))
		}
		for i, suspect := range suspects {
			if suspect != e && workedWithout(show.Either(e.Fails(), e, front), suspect) {
				continue
			}
			isBeside := func(client *uptime.Endpoint) bool { return client != suspect && client.Host == suspect.Host }
			if cause, found := v.at(suspect, isBeside(front) || slices.ContainsFunc(suspects[:i], isBeside)); cause.excuse != "" {
				excused = cause
				continue alternatives // a stopped spare excuses no other upstream
			} else if found {
				return cause
			}
			if clause := v.blocked(suspect.Client, suspect); clause != "" {
				return siteCause{clause: clause, at: suspect}
			}
			isOwnBackend := suspect != e && suspect.Host == e.Host && suspect.Service.IsApplicationServer()
			if isOwnBackend && suspect.IsOff() && show.Either(e.WasAsked(), e, front).LacksBackend() {
				return siteCause{clause: absenceOf(suspect), at: suspect}
			}
			if suspect.IsOff() || suspect.Closed {
				unexplained.suspects = append(unexplained.suspects, absenceOf(suspect))
			}
			for _, f := range v.byMachine[suspect.Host.Subject] {
				if f.Severity != Info && RuleOf(f.Code).mayBreakSites() {
					unexplained.suspects = show.AppendOnce(unexplained.suspects, "in "+suspect.Host.Who+", "+f.Summary)
				}
			}
		}
		if cause, found := v.unwritableBackend(suspects[1:]); found {
			return cause
		}
		unexplained.at = cmp.Or(unexplained.at, e)
	}
	if unexplained.at == nil && excused.excuse != "" {
		return excused
	}
	if len(s.Upstreams) == 1 && front.FailsLate() {
		// The upstream may have come up after its proxy was asked.
		if excuse := v.Excuse(s.Upstreams[0].Host.Subject); excuse != "" {
			return siteCause{excuse: excuse}
		}
		if clause := v.blocked(front, s.Upstreams[0]); clause != "" {
			return siteCause{clause: clause, at: s.Upstreams[0]}
		}
	}
	unexplained.at = cmp.Or(unexplained.at, front)
	return unexplained
}

// unwritableBackend finds a database or the like that cannot write to its root filesystem. Another
// filesystem may hold only dumps.
func (v siteSearch) unwritableBackend(needed []*uptime.Endpoint) (siteCause, bool) {
	for _, e := range needed {
		for _, f := range v.byMachine[e.Host.Subject] {
			if f.Severity != Info && f.StopsWrites() && cmp.Or(f.Key, "/") == "/" && e.Service.IsBackend(services.Port{Number: e.Request.Address.Port()}) {
				return causeIn(f, e.String()+" cannot write to its disk: "+f.Summary), true
			}
		}
	}
	return siteCause{}, false
}

// blocked returns a clause if a route or firewall keeps a client, which may be nil, from an open port.
func (v siteSearch) blocked(client, server *uptime.Endpoint) string {
	address := server.Request.Address
	if client == nil || client.Host == server.Host || server.Host.State != services.Running || server.Closed || !address.IsValid() || address.Port() == 0 {
		return ""
	}
	return v.Obstacle(client, server)
}

// failedServers returns the application servers that have failed beside a web server, if none runs.
// Only their findings show them until the baseline has learned them.
func (v siteSearch) failedServers(e *uptime.Endpoint) (failed []*uptime.Endpoint) {
	if !e.Service.IsWebServer() || e.Service.Container != nil || slices.ContainsFunc(e.Host.Services, services.Service.IsApplicationServer) {
		return nil
	}
	for _, f := range v.byMachine[e.Host.Subject] {
		s := services.Service{Name: strings.TrimSuffix(f.Key, ".service"), Unit: f.Key}
		if s.LastSeen, _ = f.FirstFailure(); f.Code == "GUEST_SERVICE_FAILED" && s.IsApplicationServer() {
			failed = append(failed, &uptime.Endpoint{Host: e.Host, Service: s})
		}
	}
	return failed
}

// workedWithout reports whether a site still answered well after a service was last seen.
func workedWithout(failing, needed *uptime.Endpoint) bool {
	lastSeen := needed.Service.LastSeen
	return !lastSeen.IsZero() && failing.Past.WorkedAt.Sub(lastSeen) > time.Hour
}

func (v siteSearch) betweenProxyAndUpstream(s *uptime.Site) (siteCause, bool) {
	for _, u := range s.Upstreams {
		for _, f := range v.byMachine[u.Host.Subject] {
			if f.Code == "ROUTE_GONE" && f.Key == s.Host {
				return causeIn(f, u.String()+" no longer has a route for it"), true
			}
		}
		for _, f := range v.byMachine[s.Front.Host.Subject] {
			if f.Code == "ROUTE_ADDRESS_STALE" && f.Key == u.Request.Address.Addr().String() {
				return causeIn(f, "its proxy uses an address that "+u.Host.Who+" no longer has"), true
			}
		}
	}
	return siteCause{}, false
}

// at searches an endpoint's node, then its machine, then its service. A local client, which is on the
// same machine, does not pass the Proxmox firewall.
func (v siteSearch) at(e *uptime.Endpoint, hasLocalClient bool) (siteCause, bool) {
	h := e.Host
	if excuse := v.Excuse(h.Subject); excuse != "" {
		return siteCause{excuse: excuse}, true
	}
	isCutOff := e.IsShielded() || h.State == services.Running && !slices.Contains(h.Addresses, e.Request.Address.Addr()) && h.NoGateway
	for _, machine := range []services.Host{{Subject: estate.Subject(h.Cluster, "node", h.Node), Who: h.Node}, *h} {
		for _, f := range v.byMachine[machine.Subject] {
			rule := RuleOf(f.Code)
			predicate := show.If(!rule.isAboutUnit() && (isCutOff || !rule.isAboutNetwork()), rule.Predicate)
			if predicate != "" && e.Result.Outcome != probe.Answered {
				return causeIn(f, machine.Who+" "+predicate), true
			}
		}
	}
	// One finding covers all the machines that have an address.
	if f := v.duplicates[e.Request.Address.Addr().String()]; f != nil && isCutOff {
		return causeIn(f, h.Who+" shares its address with another machine"), true
	}
	runs := e.Service.State == services.Running
	for _, f := range v.byMachine[h.Subject] {
		rule := RuleOf(f.Code)
		key, predicate := strings.TrimSuffix(f.Key, ".service"), show.If(rule.isAboutUnit(), rule.Predicate)
		isAboutPort := runs && IsLoss(f.Code)
		switch {
		case e.Service.Kind == services.Docker && !runs && (key == "docker" && predicate != "" || rule.Path.Scope == impact.Containers):
			return causeIn(f, "Docker in "+h.Who+" "+cmp.Or(predicate, "does not respond")), true
		case !hasLocalClient && slices.Contains(f.facts.blockedPorts, e.Request.Address.Port()) && (e.IsShielded() || !e.WasAsked() && !e.Closed):
			return causeIn(f, "the firewall blocks "+e.String()), true
		case predicate == "" || key != strings.TrimSuffix(e.Service.Unit, ".service"):
		case isAboutPort && !e.Closed, runs && f.Code == "DOCKER_OOM", runs && f.Severity == Info && !e.Closed:
		case isAboutPort && f.Code == "SERVICE_GONE":
			return causeIn(f, e.String()+" has closed its port"), true
		default:
			return causeIn(f, e.String()+" "+predicate), true
		}
	}
	return siteCause{}, false
}

func absenceOf(e *uptime.Endpoint) string {
	if address := e.Request.Address; address.IsValid() && !e.IsOff() {
		return e.String() + " does not listen on " + address.String()
	}
	return e.String() + " is not running"
}

// causeIn makes an excuse of a finding that needs no attention.
func causeIn(f *Finding, clause string) siteCause {
	if f.Severity == Info {
		return siteCause{excuse: cmp.Or(f.During, clause)}
	}
	return siteCause{finding: f, clause: clause}
}
