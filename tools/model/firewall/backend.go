package firewall

import (
	"cmp"
	"net/netip"
	"slices"
)

// A backend is named after its package and its service.
type backend string

const (
	iptables backend = "pve-firewall"
	nftables backend = "proxmox-firewall"
)

// A Node is what the firewall's files do not say about a node.
type Node struct {
	Name string
	// Network is the subnet of its address in the cluster, or zero if that is unknown.
	Network netip.Prefix
	// Peers are the addresses of the cluster's other nodes.
	Peers []netip.Addr
	// Installed names its packages, and Running its services. Each is nil if it was not read.
	Installed, Running []string
	// CannotLoad is set while its firewall keeps failing to load the rules.
	CannotLoad bool
}

func (n Node) has(b backend) bool { return slices.Contains(n.Installed, string(b)) }

// backends returns the backend in use, or both if it is unknown.
func (f Filter) backends() []backend {
	switch {
	case f.Node.has(iptables) && !f.Node.has(nftables): // the option then has no effect
		return []backend{iptables}
	case f.Config.inboundOnly, f.hostFile().ofIptables.nftables && f.Node.Installed == nil:
		return []backend{iptables, nftables}
	case f.hostFile().ofIptables.nftables:
		return []backend{nftables}
	}
	return []backend{iptables}
}

func (f Filter) hostFile() *file { return cmp.Or(f.Config.nodes[f.Node.Name], &file{}) }

// fault says why the rules in effect may not be those of the files, or is "".
func (n Node) fault(b backend) string {
	switch {
	case n.CannotLoad:
		return "the firewall of " + n.Name + " cannot load its rules"
	case n.has(b) && n.Running != nil && !slices.Contains(n.Running, string(b)):
		return string(b) + " is not running on " + n.Name
	}
	return ""
}
