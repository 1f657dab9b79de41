package judge

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/estate"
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
	// Excuse says why a machine is meant to be out of service, or returns "".
	Excuse func(subject string) string
}

// What a finding says about the service in its key, or about its whole machine.
var (
	serviceFaults = map[string]string{
		"GUEST_SERVICE_FAILED":  "has failed",
		"NODE_UNIT_FAILED":      "has failed",
		"NODE_SERVICE_DOWN":     "is not running",
		"SERVICE_GONE":          "is not running",
		"SERVICE_LOOPBACK_ONLY": "listens only on loopback",
		"DOCKER_DOWN":           "is not running",
		"DOCKER_EXITED_NONZERO": "has failed",
		"DOCKER_NETWORK_LOST":   "has lost its network",
		"DOCKER_OOM":            "ran out of memory",
		"DOCKER_RESTARTING":     "keeps restarting",
		"DOCKER_START_DENIED":   "cannot start",
		"DOCKER_UNHEALTHY":      "is unhealthy",
	}
	machineFaults = map[string]string{
		"NODE_OFFLINE":         "is offline",
		"GUEST_STOPPED_ONBOOT": "is stopped",
		"GUEST_PAUSED":         "is paused",
		"GUEST_IO_ERROR":       "is paused by an I/O error",
		"GUEST_FROZEN":         "is frozen",
		"GUEST_NOT_BOOTING":    "has not booted",
	}
	// networkFaults explain only a connection that fails.
	networkFaults = map[string]string{
		"FIREWALL_BLOCKS_GUEST":     "is blocked by the firewall",
		"NET_ADDRESS_NOT_APPLIED":   "lacks its address",
		"NET_NO_LEASE":              "has no DHCP lease",
		"NET_LINK_DOWN":             "is disconnected",
		"NET_VLAN_NOT_CARRIED":      "is cut off from its VLAN",
		"NODE_GUESTS_DETACHED":      "has guests without a bridge",
		"NODE_DOCKER_BLOCKS_GUESTS": "drops the traffic of its guests",
	}
	// suspectCodes can break a site, but often do not.
	suspectCodes = strings.Fields(`CT_BIND_MOUNT_DENIED CT_BIND_MOUNT_EMPTY DOCKER_SUBNET_OVERLAP GUEST_FS_FULL GUEST_FS_READONLY
		GUEST_INODES_FULL GUEST_OOM GUEST_SHARE_NOT_MOUNTED IP_DUPLICATE MOUNT_GONE NET_DNS_UNUSABLE NET_SUBNET_SHADOWED`)
)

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
	byMachine map[string][]*Finding // the most urgent first
}

func newSiteSearch(v SiteFacts) siteSearch {
	search := siteSearch{v, map[string][]*Finding{}}
	for i, f := range v.Findings {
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
	if excuse := v.Excuse(front.Host.Subject); excuse != "" || s.FailsByName() {
		return siteCause{excuse: excuse}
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
			if suspect.IsOff() || suspect.Closed {
				unexplained.suspects = append(unexplained.suspects, absenceOf(suspect))
			}
			for _, f := range v.byMachine[suspect.Host.Subject] {
				if f.Severity != Info && (slices.Contains(suspectCodes, f.Code) || networkFaults[f.Code] != "") {
					unexplained.suspects = show.AppendOnce(unexplained.suspects, "in "+suspect.Host.Who+", "+f.Summary)
				}
			}
		}
		unexplained.at = cmp.Or(unexplained.at, e)
	}
	if unexplained.at == nil && excused.excuse != "" {
		return excused
	}
	unexplained.at = cmp.Or(unexplained.at, front)
	return unexplained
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
			predicate := cmp.Or(machineFaults[f.Code], show.If(isCutOff, networkFaults[f.Code]))
			if predicate != "" && e.Result.Outcome != probe.Answered {
				return causeIn(f, machine.Who+" "+predicate), true
			}
		}
	}
	runs := e.Service.State == services.Running
	for _, f := range v.byMachine[h.Subject] {
		key, predicate := strings.TrimSuffix(f.Key, ".service"), serviceFaults[f.Code]
		isAboutPort := runs && IsLoss(f.Code)
		switch {
		case e.Service.Kind == services.Docker && !runs && (key == "docker" && predicate != "" || f.Code == "DOCKER_UNREACHABLE"):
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
