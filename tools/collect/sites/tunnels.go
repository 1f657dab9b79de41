package sites

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/collect/tunnelfiles"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/tunnels"
	"pvelens/tools/parse/cloudflared"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mayBeTunnel is false for a container that its runtime has not listed, whose name is not known.
func mayBeTunnel(s services.Service) bool {
	return s.RunsCloudflared() && (s.Container != nil || s.Kind != services.Docker && s.Kind != services.Podman)
}

// A tunnelReading is one tunnel with its rules, which are empty if they are unknown.
type tunnelReading struct {
	services.Tunnel
	rules []routes.IngressRule
	// needsLog is set if its rules are unknown because its log may not be read.
	needsLog bool
	// mayDiffer is set if they are those of its file, although Cloudflare may have sent others.
	mayDiffer bool
}

// ReadTunnels adds the tunnels of a host and their routes, in the place of any that it has. guest is nil
// for a Docker host. The error, which is not recorded in the session, says why they were not read.
func ReadTunnels(s *session.Session, guest *inventory.Place, h services.Host) (services.Host, error) {
	h.Proxies = show.Only(h.Proxies, func(unit string) bool { return h.Tunnel(unit) == nil })
	h.Routes, h.Tunnels = show.Only(h.Routes, func(r routes.Route) bool { return !r.Tunnel }), nil
	if !slices.ContainsFunc(h.Services, mayBeTunnel) {
		return h, nil
	}
	type key struct{ subject string }
	readings, err := session.Once(s, key{h.Subject}, func() ([]tunnelReading, error) { return readTunnels(s, guest, h) })
	if err != nil {
		if session.CauseOf(err) != show.CauseNotRecorded {
			markUnread(&h, services.TunnelsPart, "could not check cloudflared: "+session.AsError(err).Message)
		}
		return h, err
	}
	local := newMachine(h, routes.Root{})
	for _, t := range readings {
		h.Tunnels = append(h.Tunnels, t.Tunnel)
		table, tableErr := routes.Ingress(t.rules)
		if len(t.rules) == 0 || tableErr != nil {
			markUnread(&h, services.TunnelsPart, "could not check the sites of "+show.ID(t.Name)+": "+show.Either(t.needsLog,
				"no file has its rules, and log access is off", "its rules were not found in its file or its log, or were withheld"))
			continue
		}
		if table.Partial || t.mayDiffer {
			markUnread(&h, services.TunnelsPart, show.ID(t.Name)+" may have more sites: some rules were not read or understood")
		}
		h.Proxies = append(h.Proxies, t.Unit)
		service := model.Find(h.Services, func(s services.Service) bool { return s.Unit == t.Unit })
		for _, r := range table.Routes {
			h.Routes = append(h.Routes, local.place(*service, r))
		}
	}
	return h, nil
}

// A tunnelReader reads the tunnels of one host.
type tunnelReader struct {
	s       *session.Session
	entry   *session.Entry
	guest   *inventory.Place
	host    services.Host
	earlier services.Host
}

func readTunnels(s *session.Session, guest *inventory.Place, h services.Host) ([]tunnelReading, error) {
	if h.Kind == services.Node {
		return nil, session.NotInspectable(h.Subject, "a tunnel on a node is not read")
	}
	e, guest, err := entryOf(s, guest, h)
	if err != nil {
		return nil, err
	}
	record, _ := baseline.Load(s).For(h)
	r := tunnelReader{s, e, guest, h, record.Recall(services.Host{})}
	roots := []procfs.PID{1}
	for _, service := range show.Only(h.Services, mayBeTunnel) {
		if service.Container != nil && (guest == nil || h.Kind != services.LXC) && len(roots) < mostProxies { // a node has other PIDs
			roots = append(roots, service.PID)
		}
	}
	search, err := tunnelfiles.Search(s, e, guest, roots, true)
	if err != nil {
		return nil, err
	}
	looks := r.looksIn(search)
	states := r.statesOf(looks)
	var readings []tunnelReading
	for _, service := range h.Services {
		if look, isTunnel := looks[service.Unit]; isTunnel && len(readings) < mostProxies {
			readings = append(readings, r.reading(service, look, states[service.Unit], search))
		}
	}
	return readings, nil
}

// looksIn returns the connectors of a search by unit.
func (r tunnelReader) looksIn(search cloudflared.Search) map[string]tunnels.Look {
	looks := map[string]tunnels.Look{}
	for _, c := range search.Connectors {
		if service, id := r.host.ServiceOf(c.Process); service != nil && mayBeTunnel(*service) {
			looks[service.Unit] = tunnels.Look{
				Connector: c, Log: search.Logs[id], At: r.s.Now(), StartedAt: service.StartedAt, Now: cmp.Or(r.host.ReadAt, r.s.Judged),
				Before: model.ValueOr(r.earlier.Tunnel(service.Unit), services.Tunnel{}),
			}
		}
	}
	return looks
}

// statesOf looks a second time if that can tell more, and then replaces the sockets of the looks.
func (r tunnelReader) statesOf(looks map[string]tunnels.Look) map[string]services.TunnelState {
	states := map[string]services.TunnelState{}
	var unsure []string
	for unit, look := range looks {
		var isSure bool
		if states[unit], isSure = look.State(); !isSure {
			unsure = append(unsure, unit)
		}
	}
	if len(unsure) == 0 || !r.wait() {
		return states
	}
	search, _ := tunnelfiles.Search(r.s.Isolated(), r.entry, r.guest, []procfs.PID{1}, false) // without it, the first look stands
	later := r.looksIn(search)
	for _, unit := range unsure {
		if next, ok := later[unit]; ok {
			look := looks[unit]
			states[unit] = look.Then(next)
			look.TCP, look.QUIC, look.At = next.TCP, next.QUIC, next.At
			looks[unit] = look
		}
	}
	return states
}

// wait lets an attempt to connect end, unless that would use up the deadline. A recording does not change.
func (r tunnelReader) wait() bool {
	const reserve = 5 * time.Second
	if deadline, isLimited := r.s.Ctx.Deadline(); r.s.Source != "" || isLimited && time.Until(deadline) < tunnels.Attempt+reserve {
		return false
	}
	select {
	case <-time.After(tunnels.Attempt):
		return true
	case <-r.s.Ctx.Done():
		return false
	}
}

func (r tunnelReader) reading(service services.Service, look tunnels.Look, state services.TunnelState, search cloudflared.Search) tunnelReading {
	t := tunnelReading{Tunnel: look.Before, rules: r.rulesOf(service, look, state, search)}
	isFromOutput := len(t.rules) == 0 && service.InRootDocker() && cmp.Or(look.Log.RulesAt, look.Log.RegisteredAt, look.Log.EndedAt).IsZero()
	if isFromOutput { // its log driver may keep no JSON file
		log, _ := rawlogs.Read(r.s.Isolated(), r.entry, r.guest, rawlogs.DockerLog, service.Container.ID) // its rules are otherwise unknown
		t.rules = cloudflared.RulesInOutput(slices.Concat(log.Stdout, log.Stderr), look.StartedAt.Truncate(time.Second))
	}
	t.Unit, t.Name, t.State, t.Sockets, t.SeenAt = service.Unit, service.Name, state, look.Sockets(), look.At.UTC().Truncate(time.Second)
	t.mayDiffer = look.HasToken && look.Log.RulesAt.IsZero() && !isFromOutput
	if state == services.TunnelConnected {
		t.DownSince = time.Time{}
	}
	if t.needsLog = rawlogs.CheckAccess(r.s, r.entry, r.guest) != nil; len(t.rules) > 0 {
		others := show.Only(t.rules, func(rule routes.IngressRule) bool { return !rule.IsHTTP() && routes.IsHostName(rule.Host) })
		t.Others = show.Each(others[:min(len(others), mostProxies)], func(rule routes.IngressRule) string { return strings.ToLower(rule.Host) })
	}
	return t
}

// rulesOf prefers the rules from Cloudflare, which replace those of a file. Rules that an earlier process
// received count only until this one has connected.
func (r tunnelReader) rulesOf(service services.Service, look tunnels.Look, state services.TunnelState, search cloudflared.Search) []routes.IngressRule {
	if at := look.Log.RulesAt; !at.IsZero() && !at.Before(look.StartedAt.Truncate(time.Second)) {
		return look.Log.Rules
	}
	root := show.Either(service.Container == nil, 1, service.PID)
	if service.Container != nil && r.host.Kind == services.LXC && !look.HasToken {
		root = look.PID
		search, _ = tunnelfiles.Search(r.s.Isolated(), r.entry, r.guest, []procfs.PID{root}, false) // its rules are otherwise unknown
	}
	switch rules := search.FileRules(look.Connector, root); {
	case r.guest != nil && slices.ContainsFunc(rules, dependsOnName):
		origins, _ := tunnelfiles.ReadOrigins(r.s.Isolated(), r.entry, r.guest, root) // their settings are otherwise unknown
		return origins.WithOrigins(rules, look.Connector, root)
	case len(rules) > 0 || state == services.TunnelConnected:
		return rules
	}
	return look.Log.Rules
}

// dependsOnName reports whether the origin of a rule has a certificate, or may choose its site by name.
// Only then are its settings worth another command.
func dependsOnName(rule routes.IngressRule) bool {
	u := rule.Upstream()
	return u.Scheme == routes.HTTPS || u.Port == routes.HTTP.Port()
}

// tunnelsOf adds the tunnels that an earlier scan saw, and that were not read now.
func tunnelsOf(h, earlier services.Host) []services.Tunnel {
	all := show.Only(h.Tunnels, func(t services.Tunnel) bool { return !t.Remembered })
	for _, t := range earlier.Tunnels {
		isSame := func(other services.Tunnel) bool { return other.Unit == t.Unit }
		mayRun := slices.ContainsFunc(h.Services, func(s services.Service) bool {
			return s.RunsCloudflared() && (s.Unit == t.Unit || !mayBeTunnel(s))
		})
		isOff := h.State == services.Stopped || h.State == services.Paused
		t.Remembered, t.State = true, show.Either(isOff || h.Has(services.ProcessesPart) && !mayRun, services.TunnelStopped, services.TunnelUnknown)
		isNew := func(other services.Tunnel) bool { return !other.Remembered && earlier.Tunnel(other.Unit) == nil }
		wasRenamed := t.State == services.TunnelStopped && slices.ContainsFunc(all, isNew)
		if !slices.ContainsFunc(all, isSame) && !wasRenamed {
			all = append(all, t)
		}
	}
	return all
}
