// Package forwarding reads whether a machine forwards IPv4 packets.
package forwarding

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/decode/netfilter"
	"pvelens/tools/parse"
)

// OfNode reads the interfaces of a node.
func OfNode(s *ask.Session, node *ask.Entry) (netfilter.Forwarding, error) {
	network, err := ask.Hear(s, node, "node-network", parse.ParseNodeNetwork)
	return network.Forwarding, err
}

// OfHost reads the interfaces of a Docker host.
func OfHost(s *ask.Session, host *ask.Entry) (netfilter.Forwarding, error) {
	return read(s, ask.NewDockerHost(host), "host-ip-forwarding")
}

// OfGuest reads the interfaces of a running guest, which can cost a Perl start.
func OfGuest(s *ask.Session, guest *ask.Place) (netfilter.Forwarding, error) {
	if guest.Type == "lxc" {
		return read(s, ask.NewDockerPlace(guest), "lxc-ip-forwarding")
	}
	return read(s, ask.NewDockerPlace(guest), "qemu-ip-forwarding")
}

func read(s *ask.Session, place *ask.DockerPlace, command string) (netfilter.Forwarding, error) {
	type key struct{ subject string }
	return ask.Once(s, key{place.Place.Subject("")}, func() (netfilter.Forwarding, error) {
		out, err := s.RunOn(place, "ip-forwarding")
		if err != nil {
			return nil, err
		}
		f, err := netfilter.ParseForwarding(out.Stdout)
		if err != nil {
			return nil, ask.Unread(command, err)
		}
		return f, nil
	})
}

// MainSwitch reads net.ipv4.ip_forward of an LXC guest from its node, without Perl. It is nil if it cannot be read.
func MainSwitch(s *ask.Session, node *ask.Entry, guest *ask.Place) netfilter.Forwarding {
	containers, err := ask.Hear(s, node, "lxc-services", parse.LXCServices)
	init := containers[guest.VMID].First
	if err != nil || init == "" {
		return nil
	}
	state, err := ask.Hear(s, node, "lxc-filter-state", parseState, init)
	if err != nil || state.ForwardingOn == state.ForwardingOff {
		return nil
	}
	return netfilter.ForwardingEverywhere(state.ForwardingOn)
}

func parseState(out []byte) (netfilter.State, []parse.Note, error) {
	return netfilter.ParseState(out, 0), nil, nil
}
