package scan

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "tunnels",
		Title: "Connections of Cloudflare tunnels",
		Scope: judge.ScopeHost,
		Codes: []string{"TUNNEL_DOWN"},
	}, checkTunnels)
}

func checkTunnels(t *Target) []*judge.Finding {
	record, _ := baseline.Load(t.Session).For(t.surveyed.Host)
	host, err := sites.ReadTunnels(t.Session, t.Place, t.surveyed.Host)
	if err != nil {
		t.Miss(err)
	}
	host = sites.Link([]services.Host{host}, []services.Host{record.Recall(services.Host{Subject: host.Subject})}, nil)[0]
	unjudged := unjudgedTunnels(host)
	t.NotJudged(unjudged)
	if len(host.Tunnels) == 0 && err == nil {
		t.NotApplicable(show.If(unjudged == "", withoutTunnel(host)))
		return nil
	}
	isTunnelled := func(r routes.Route) bool { return r.Tunnel }
	if reason := host.Unread[services.TunnelsPart]; err == nil && reason != "" && !slices.ContainsFunc(host.Routes, isTunnelled) {
		t.NotInspected(reason)
	}
	t.listed = judge.TunnelSigns(host)
	if !slices.ContainsFunc(host.Tunnels, func(tunnel services.Tunnel) bool { return tunnel.State.IsDown() }) {
		t.Settle(t.Subject, err == nil && len(t.listed) == len(host.Tunnels), "TUNNEL_DOWN")
		return nil
	}
	quiet := t.Session.Isolated() // the other hosts' own checks report what cannot be read
	all := survey.All(quiet, inventory.Last(quiet), survey.Runtimes(quiet, inventory.Last(quiet)))
	others := show.Only(all, func(h services.Host) bool { return h.Subject != host.Subject })
	remembered, _ := baseline.Known(quiet)
	return judge.DownTunnels(&t.Target, sites.Survey(quiet, inventory.Last(quiet), append(others, host), remembered))
}

func withoutTunnel(h services.Host) string {
	if h.State == services.Stopped || h.Has(services.ProcessesPart) {
		return "no tunnel runs here"
	}
	return "its processes were not read, and no scan has seen a tunnel"
}

// unjudgedTunnels names each cloudflared that is neither known to be connected nor down, or is "".
func unjudgedTunnels(h services.Host) string {
	var reasons []string
	for _, s := range h.Services {
		switch {
		case !s.RunsCloudflared() || h.Tunnel(s.Unit) != nil:
		case s.Container == nil && (s.Kind == services.Docker || s.Kind == services.Podman):
			reasons = show.AppendOnce(reasons, "cloudflared runs in a container that was not listed")
		default:
			reasons = append(reasons, show.ID(s.Name)+" runs no named tunnel, and a quick tunnel is not checked")
		}
	}
	for _, tunnel := range h.Tunnels {
		if tunnel.State != services.TunnelConnected && !tunnel.State.IsDown() {
			reasons = append(reasons, show.ID(tunnel.Name)+" is not known to be connected")
		}
	}
	return show.Join("; ", reasons...)
}
