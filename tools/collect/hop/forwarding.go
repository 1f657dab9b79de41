package hop

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/forwarding"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const sysctlFiles = "/etc/sysctl."

// forwardingOf is empty if it cannot be read.
func (in *inspection) forwardingOf(e end) netfilter.Forwarding {
	var f netfilter.Forwarding
	switch host := in.dockerHostOf(e); {
	case host != nil:
		f, _ = forwarding.OfHost(in.s, host)
	case e.Kind == services.Node:
		if node := in.nodeOf(e); node != nil {
			f, _ = forwarding.OfNode(in.s, node)
		}
	case e.guest == nil:
	case e.Kind == services.VM:
		f, _ = forwarding.OfGuest(in.s, e.guest)
	default:
		return in.forwardingOfLXC(e)
	}
	return f
}

// forwardingOfLXC enters the guest only if its rules, which come with its main switch, leave a doubt.
func (in *inspection) forwardingOfLXC(e end) netfilter.Forwarding {
	rules, ok := in.rulesOf(e)
	if ok && !rules.ForwardingOff {
		return nil
	}
	f, err := forwarding.OfGuest(in.s, e.guest)
	if err != nil && ok {
		return netfilter.ForwardingEverywhere(false)
	}
	return f
}

func (in *inspection) dockerHostOf(e end) *session.Entry {
	for _, host := range in.s.Dockers {
		if docker.NewDockerHost(host).Place.Subject("") == e.Subject {
			return host
		}
	}
	return docker.FindFallbackHost(in.s, e.guest)
}

func (in *inspection) nodeOf(e end) *session.Entry {
	for _, c := range in.inv.Clusters {
		if node, err := c.At(e.Node); err == nil && in.inv.Label(c) == e.Cluster {
			return node
		}
	}
	return nil
}

// notForwarded tests a connection between two interfaces of an end, either of which can be unknown.
func (in *inspection) notForwarded(e end, outer, inner string) *Obstacle {
	f := in.forwardingOf(e)
	if f.IsOff() {
		return &Obstacle{
			Kind: Routing, OnlyDrops: true, OfMachine: true, Settings: sysctlFiles,
			Clause: "IP forwarding is off in " + e.Who + ", which cuts its containers off from the network",
			Next:   "Set net.ipv4.ip_forward to 1 in " + e.Who + ", also in /etc/sysctl.conf and /etc/sysctl.d.",
		}
	}
	for _, name := range []string{outer, inner} {
		if f.IsOffAt(name) {
			return &Obstacle{
				Kind: Routing, OnlyDrops: true, OfMachine: name == outer, Settings: sysctlFiles,
				Clause: "IP forwarding is off on " + show.ID(name) + " in " + e.Who + ", so no packet passes from there to another interface",
				Next:   "Turn forwarding on for " + show.ID(name) + " in " + e.Who + ", also in its sysctl or network configuration.",
			}
		}
	}
	return nil
}

// serverForwarding tests the way from a port to the container behind it. It is in doubt unless a rule is seen to
// translate the address, since a runtime without such rules relays connections through a process.
func (in *inspection) serverForwarding() *Obstacle {
	container, isPublished := in.server.PublishedFrom(in.Port)
	if in.State == Works || in.State == Untested && !isPublished || !in.server.address.Is4() {
		return nil
	}
	p := in.packet()
	p.In = in.server.interfaceTo(in.server.address)
	rules, _ := in.rulesOf(in.server) // without them, nothing is seen to be translated
	v := in.receives(rules, p)
	mayBeTranslated := isPublished && (v.Undecided || !rules.ShowsRuntime())
	if !v.Forwarded && !mayBeTranslated {
		return nil
	}
	o := in.notForwarded(in.server, p.In, in.server.interfaceTo(container.Addr()))
	if o != nil {
		o.AtServer, o.Doubtful, o.ConfirmedByTimeout = true, !v.Forwarded, !v.Forwarded
	}
	return o
}
