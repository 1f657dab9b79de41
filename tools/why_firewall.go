package tools

import (
	"net/netip"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/internal/deps"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/procfs"
	"pvelens/tools/internal/services"
	"pvelens/tools/internal/survey"
	"pvelens/tools/show"
)

func (w *traceSource) ReachAt(m *locate.Machine, p services.Port, address netip.Addr) services.Verdict {
	return survey.ReachAt(w.s.Isolated(), w.inv, m.Host, p, address)
}

func (w *traceSource) Outbound(m *locate.Machine) services.Verdict {
	return survey.Outbound(w.s.Isolated(), w.inv, m.Host)
}

// Passage is the zero value for a dependency that crosses no network.
func (w *traceSource) Passage(d deps.Dependency) services.Passage {
	client := w.opener(d)
	if d.Port == 0 || client == nil || client.Subject == d.Server.Subject {
		return services.Passage{}
	}
	var server *services.Host
	if m := w.directory.Machine(d.Server.Subject); m != nil {
		server = &m.Host
	}
	port := services.Port{Protocol: show.Either(d.Basis == deps.Resolver, procfs.UDP, procfs.TCP), Number: d.Port}
	return survey.Passage(w.s.Isolated(), w.inv, client.Host, server, d.Address, port)
}

// opener returns the machine that opens the connection of a dependency, or nil. The node does so
// for a guest's storages and bind mounts.
func (w *traceSource) opener(d deps.Dependency) *locate.Machine {
	client := w.directory.Machine(d.Client.Subject)
	if client == nil || client.Guest == nil || d.Basis != deps.Mount {
		return client
	}
	mounts := func(m *locate.Machine) bool {
		return m != nil && slices.ContainsFunc(slices.Concat(m.Mounts, m.Remembered.Mounts), func(mount services.Mount) bool { return mount.Server == d.Address })
	}
	node := w.directory.Machine(estate.Subject(client.Cluster, "node", client.Node))
	return show.Either(mounts(client) && (client.Kind == services.VM || !mounts(node)), client, node)
}
