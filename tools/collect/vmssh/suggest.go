// Package vmssh finds the SSH destinations at which the owner has already reached a VM. It never
// connects to one.
package vmssh

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// localDomains complete a VM's name, because a hashed known_hosts can only be asked for whole names.
var localDomains = []string{"lan", "local", "home.arpa", "internal"}

// Known is what the owner's SSH files say.
type Known struct {
	s       *session.Session
	aliases []*profiles.Target
	domains []string
	// nodeKeys keeps a guest from getting a node proposed by claiming its name or address.
	nodeKeys []string
}

// Read resolves the aliases of ssh_config.
func Read(s *session.Session, aliases []string) *Known {
	k := &Known{s: s, domains: slices.Concat(s.Profile.ProbeDomains, localDomains)}
	for _, e := range s.Nodes {
		host, err := s.HostOf(s.Ctx, e)
		if err != nil {
			continue
		}
		k.nodeKeys = append(k.nodeKeys, transport.KnownKeys(host.Target)...)
		_, notAnAddress := netip.ParseAddr(host.Target.HostName)
		if _, domain, ok := strings.Cut(host.Target.HostName, "."); ok && notAnAddress != nil {
			k.domains = show.AppendOnce(k.domains, domain)
		}
	}
	k.aliases = show.Only(concurrent.Each(aliases, k.resolve), func(t *profiles.Target) bool { return t != nil })
	return k
}

// resolve returns nil for a node, and for a name that cannot be used.
func (k *Known) resolve(name string) *profiles.Target {
	host, err := k.s.VMHost(k.s.Ctx, profiles.VM{Destination: name})
	if err != nil || slices.ContainsFunc(transport.KnownKeys(host.Target), func(key string) bool { return slices.Contains(k.nodeKeys, key) }) {
		return nil
	}
	return host.Target
}

// Suggest returns a VM's most likely destination, or nil. An alias wins, because it has the user and the key.
func (k *Known) Suggest(p *inventory.Place) *profiles.Target {
	addresses := addressesOf(k.s, p)
	isNamed := func(host string) bool {
		return strings.HasPrefix(strings.ToLower(host)+".", strings.ToLower(p.Name)+".")
	}
	var best *profiles.Target
	bestScore := 0
	for _, t := range k.aliases {
		score := 0
		if slices.Contains(addresses, t.HostName) {
			score += 2
		}
		if isNamed(t.Name) || isNamed(t.HostName) {
			score++
		}
		if score > bestScore && t.User != "git" { // a forge in the VM gives no shell
			best, bestScore = t, score
		}
	}
	if best != nil {
		return best
	}
	qualified := show.Each(k.domains, func(domain string) string { return p.Name + "." + domain })
	for _, name := range slices.Concat([]string{p.Name}, qualified, addresses) {
		if t := k.resolve(name); t != nil && t.User != "git" && len(transport.KnownKeys(t)) > 0 {
			return t
		}
	}
	return nil
}

// mostAddresses bounds the look-ups that a guest can cause.
const mostAddresses = 8

// addressesOf asks the guest agent only if the configuration and the node know no IPv4 address. A source
// that fails costs only a suggestion.
func addressesOf(s *session.Session, p *inventory.Place) []string {
	nics := p.Config.Current.NICsAndIPConfigs()
	var found []netip.Addr
	add := func(mac string, addresses ...netip.Addr) {
		if slices.ContainsFunc(nics, func(nic parse.GuestNIC) bool { return mac != "" && strings.EqualFold(nic.MAC, mac) }) {
			found = append(found, show.Only(addresses, netip.Addr.IsGlobalUnicast)...)
		}
	}
	for _, nic := range nics {
		found = append(found, show.Each(nic.Prefixes(), netip.Prefix.Addr)...)
	}
	if node, err := p.In.At(p.Node); err == nil {
		neighbours, _ := session.Hear(s, node, "neighbours", parse.Neighbours)
		for _, n := range neighbours {
			add(n.MAC, n.Addr)
		}
	}
	if !slices.ContainsFunc(found, netip.Addr.Is4) {
		interfaces, _ := networks.ReadInterfaces(s, p)
		for _, i := range interfaces {
			add(i.MAC, show.Each(i.Addresses, netip.Prefix.Addr)...)
		}
	}
	show.Sort(found, netip.Addr.Compare) // IPv4 first
	return show.Texts(found[:min(len(found), mostAddresses)])
}
