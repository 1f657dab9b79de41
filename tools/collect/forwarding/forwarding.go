// Package forwarding reads whether a machine forwards IPv4 packets.
package forwarding

import (
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/session"
)

// OfNode reads the interfaces of a node.
func OfNode(s *session.Session, node *session.Entry) (netfilter.Forwarding, error) {
	network, err := session.Hear(s, node, "node-network", parse.ParseNodeNetwork)
	return network.Forwarding, err
}

// OfHost reads the interfaces of a Docker host.
func OfHost(s *session.Session, host *session.Entry) (netfilter.Forwarding, error) {
	return read(s, docker.NewDockerHost(host), "host-ip-forwarding")
}

// OfGuest reads the interfaces of a running guest, which can cost a Perl start.
func OfGuest(s *session.Session, guest *inventory.Place) (netfilter.Forwarding, error) {
	if guest.Type == "lxc" {
		return read(s, docker.NewDockerPlace(guest), "lxc-ip-forwarding")
	}
	return read(s, docker.NewDockerPlace(guest), "qemu-ip-forwarding")
}

func read(s *session.Session, place *docker.DockerPlace, command string) (netfilter.Forwarding, error) {
	type key struct{ subject string }
	return session.Once(s, key{place.Place.Subject("")}, func() (netfilter.Forwarding, error) {
		out, err := docker.RunOn(s, place, "ip-forwarding")
		if err != nil {
			return nil, err
		}
		f, err := netfilter.ParseForwarding(out.Stdout)
		if err != nil {
			return nil, session.Unread(command, err)
		}
		return f, nil
	})
}

// MainSwitch reads net.ipv4.ip_forward of an LXC guest from its node, without Perl. It is nil if it cannot be read.
func MainSwitch(s *session.Session, node *session.Entry, guest *inventory.Place) netfilter.Forwarding {
	containers, err := session.Hear(s, node, "lxc-services", parse.LXCServices)
	init := containers[guest.VMID].First
	if err != nil || init == "" {
		return nil
	}
	state, err := session.Hear(s, node, "lxc-filter-state", parseState, init)
	if err != nil || state.ForwardingOn == state.ForwardingOff {
		return nil
	}
	return netfilter.ForwardingEverywhere(state.ForwardingOn)
}

func parseState(out []byte) (netfilter.State, []parse.Note, error) {
	return netfilter.ParseState(out, 0), nil, nil
}
