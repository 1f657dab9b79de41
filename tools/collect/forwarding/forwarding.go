// Package forwarding reads whether a machine forwards IPv4 packets.
package forwarding

import (
	"pvelens/tools/collect"
	"pvelens/tools/parse"
	"pvelens/tools/parse/netfilter"
)

// OfNode reads the interfaces of a node.
func OfNode(s *collect.Session, node *collect.Entry) (netfilter.Forwarding, error) {
	network, err := collect.Hear(s, node, "node-network", parse.ParseNodeNetwork)
	return network.Forwarding, err
}

// OfHost reads the interfaces of a Docker host.
func OfHost(s *collect.Session, host *collect.Entry) (netfilter.Forwarding, error) {
	return read(s, collect.NewDockerHost(host), "host-ip-forwarding")
}

// OfGuest reads the interfaces of a running guest, which can cost a Perl start.
func OfGuest(s *collect.Session, guest *collect.Place) (netfilter.Forwarding, error) {
	if guest.Type == "lxc" {
		return read(s, collect.NewDockerPlace(guest), "lxc-ip-forwarding")
	}
	return read(s, collect.NewDockerPlace(guest), "qemu-ip-forwarding")
}

func read(s *collect.Session, place *collect.DockerPlace, command string) (netfilter.Forwarding, error) {
	type key struct{ subject string }
	return collect.Once(s, key{place.Place.Subject("")}, func() (netfilter.Forwarding, error) {
		out, err := collect.RunOn(s, place, "ip-forwarding")
		if err != nil {
			return nil, err
		}
		f, err := netfilter.ParseForwarding(out.Stdout)
		if err != nil {
			return nil, collect.Unread(command, err)
		}
		return f, nil
	})
}

// MainSwitch reads net.ipv4.ip_forward of an LXC guest from its node, without Perl. It is nil if it cannot be read.
func MainSwitch(s *collect.Session, node *collect.Entry, guest *collect.Place) netfilter.Forwarding {
	containers, err := collect.Hear(s, node, "lxc-services", parse.LXCServices)
	init := containers[guest.VMID].First
	if err != nil || init == "" {
		return nil
	}
	state, err := collect.Hear(s, node, "lxc-filter-state", parseState, init)
	if err != nil || state.ForwardingOn == state.ForwardingOff {
		return nil
	}
	return netfilter.ForwardingEverywhere(state.ForwardingOn)
}

func parseState(out []byte) (netfilter.State, []parse.Note, error) {
	return netfilter.ParseState(out, 0), nil, nil
}
