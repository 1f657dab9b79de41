// Package vmssh finds the SSH destination of a VM: one at which the owner has reached it, or else the address
// and host key that it reports. It never connects to one.
package vmssh

import (
	"net/netip"
	"slices"
	"strings"
	"sync"

	"pvelens/profiles"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/guestaddresses"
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
	// directory reads the addresses of all machines when it is first called.
	directory func() guestaddresses.Directory
}

// Read resolves the aliases of ssh_config.
func Read(s *session.Session, inv *inventory.Inventory, aliases []string) *Known {
	k := &Known{s: s, domains: slices.Concat(s.Profile.ProbeDomains, localDomains)}
	k.directory = sync.OnceValue(func() guestaddresses.Directory {
		addressbook.FromInventory(s, inv, nil) // which tells the directory the addresses and neighbours of the nodes
		directory, guests := guestaddresses.Open(s, inv), guestaddresses.Guests(inv)
		directory.ReadFromNodes(guests)
		directory.AskUnknownVMs(guests)
		return directory
	})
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

// A Suggestion is a VM's most likely destination.
type Suggestion struct {
	// Target is nil if there is none.
	Target *profiles.Target
	// Key is set if known_hosts has none for the target, and the VM has reported its own.
	Key *transport.ReportedKey
	// Objection says why what the VM reports cannot be used, if there is no target.
	Objection string
}

// Suggest prefers a destination whose host key is known. It asks a VM for its key only if it runs Docker.
func (k *Known) Suggest(p *inventory.Place) Suggestion {
	addresses := addressesOf(k.s, p)
	used := k.usedDestination(p, addresses)
	switch {
	case used != nil && len(transport.KnownKeys(used)) > 0, !runsDocker(k.s, p):
		return Suggestion{Target: used}
	case used != nil:
		return k.withReportedKey(p, used, Suggestion{Target: used}) // an authority or a program may vouch for its key
	}
	return k.atReportedAddress(p, addresses)
}

// usedDestination returns one that the owner's SSH files have, or nil. An alias wins, because it has the user and the key.
func (k *Known) usedDestination(p *inventory.Place, addresses []string) *profiles.Target {
	isUsable := func(t *profiles.Target) bool {
		isForge := t.User == "git" // which gives no shell
		return !isForge && (!slices.Contains(addresses, t.HostName) || k.otherClaimant(p, t.HostName) == "")
	}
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
		if score > bestScore && isUsable(t) {
			best, bestScore = t, score
		}
	}
	if best != nil {
		return best
	}
	qualified := show.Each(k.domains, func(domain string) string { return p.Name + "." + domain })
	for _, name := range slices.Concat([]string{p.Name}, qualified, addresses) {
		if t := k.resolve(name); t != nil && len(transport.KnownKeys(t)) > 0 && isUsable(t) {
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
	found = slices.Compact(found)
	return show.Texts(found[:min(len(found), mostAddresses)])
}
