// Package addressbook works out who uses which IP address, from configurations, neighbour
// tables, guests and probes.
package addressbook

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"pvelens/profiles"
	"pvelens/tools/collect"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Book is everything that files and tables say of addresses: read once,
// then asked for any number of them.
type Book struct {
	model.AddressPlan
	// Declared is the profile with the ranges and entries that it has now.
	Declared *profiles.Profile

	s             *session.Session
	inv           *inventory.Inventory
	machines      map[string]machineName // guests and nodes, by their label in Holder.Who
	nodes         []*nodeNet             // that could be asked
	seen          map[netip.Addr][]model.NeighbourSeen
	unlisted      []netip.Prefix                // SDN's subnets of which its own list of addresses says nothing
	dynamic       []*networks.DynamicNIC        // of running guests whose addresses are not in the configuration
	closed        []*networks.DynamicNIC        // of guests that do not run, with addresses that may be set inside
	probed        atomic.Int32                  // addresses asked for in this call
	isUnrecorded  atomic.Bool                   // a replay lacks a probe
	hasFailedRead atomic.Bool                   // see [Book.missRead]
	pingDenied    atomic.Pointer[session.Error] // why further probes would fail too
	observed      bool                          // guests and containers were asked

	places       []*inventory.Place     // the guests that have a configuration, without templates
	guestLinks   []model.Uplink         // the bridges and VLANs on which guests have static addresses
	guestsOnLink map[model.Uplink]int   // how many devices each of those has
	closedInIPv4 []*networks.DynamicNIC // like closed, but only their IPv4 addresses are unknown
	directory    guestaddresses.Directory
	recalled     map[netip.Addr][]model.Holder // from the directory
	lastUses     map[netip.Addr]guestaddresses.Use
	fromNodes    sync.Once
	findVantages sync.Once
	vantages     []*vantage
	leased       []netip.Addr
	unread       []unreadServer

	ofStacks           map[netip.Addr]bool          // reserved for a stack that does not hold it now
	inFiles            map[netip.Addr]string        // the first Compose or env file that names it
	recalledContainers map[netip.Addr]*model.Holder // those of recalled that are containers

	mu            sync.Mutex // guests and containers are asked side by side
	holders       map[netip.Addr][]model.Holder
	told          map[*parse.GuestConfig][]parse.GuestInterface // by the guests themselves
	missing       []string                                      // who could have an address and cannot be asked
	missingOn     map[netip.Prefix][]string                     // the same, for one network only
	unreadRecords []string                                      // of DNS servers, in places that are never read
	unheard       []unheardGuest                                // running guests that did not tell their addresses
}

// Read reads configurations, neighbour tables, node addresses and SDN.
// What cannot be read keeps every address from being proven free. on is "" or the
// one bridge or VLAN (vmbr0, vmbr0.20) that is meant.
func Read(s *session.Session, on string) (*Book, error) {
	segment, err := networks.ParseSegment(on)
	if err != nil {
		return nil, err
	}
	s.Ahead("lxc-services", "mounts", "addresses", "routes", "neighbours", "named-addresses")
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedCluster|inventory.NeedLive)
	if err != nil {
		return nil, err
	}
	return FromInventory(s, inv, segment), nil
}

// FromInventory is Read with an inventory that was read already; segment is
// the one network that is meant, or nil.
func FromInventory(s *session.Session, inv *inventory.Inventory, segment *model.Segment) *Book {
	b := &Book{
		AddressPlan: model.AddressPlan{On: segment, Owners: map[string]string{}}, machines: map[string]machineName{}, s: s, inv: inv,
		holders: map[netip.Addr][]model.Holder{}, seen: map[netip.Addr][]model.NeighbourSeen{}, told: map[*parse.GuestConfig][]parse.GuestInterface{},
		missingOn: map[netip.Prefix][]string{}, guestsOnLink: map[model.Uplink]int{},
	}
	b.directory, b.recalled = guestaddresses.Open(s, inv), map[netip.Addr][]model.Holder{}
	var err error
	if b.Declared, err = s.CurrentProfile(); err != nil {
		b.Declared = s.Profile
		b.missRead("the profile's declarations, because it cannot be read any more")
	}
	var nodes []*nodeNet
	sites, _ := inventory.ChooseSites(s, inv, "")
	concurrent.Together(
		func() { nodes = concurrent.Each(sites, b.read) },
		func() { concurrent.Parallel(inv.Clusters, func(_ int, c *inventory.Cluster) { b.readSDN(c) }) },
	)
	for _, e := range inv.Unplaced {
		b.missRead("%s is unreachable, so its guests are unknown", e.Dest)
	}
	for _, c := range inv.Clusters {
		b.guests(c)
		vnets := b.sdn(c)
		for _, n := range nodes {
			if n.Cluster == c.Name {
				b.node(n, vnets)
			}
		}
	}
	b.storages(nodes)
	b.files()
	b.devices()
	b.declared()
	b.recallUses()
	b.directory.Save()
	b.rememberInProcess(b.sightings())
	return b
}

func (b *Book) miss(format string, args ...any) { b.note(&b.missing, format, args...) }

// missRead notes a doubt that has no remedy of its own, because a read has failed.
func (b *Book) missRead(format string, args ...any) {
	b.hasFailedRead.Store(true)
	b.miss(format, args...)
}

// HasFailedRead reports whether a failed read keeps every address from being proven free.
func (b *Book) HasFailedRead() bool { return b.hasFailedRead.Load() }

// missOn notes a doubt that concerns only one network.
func (b *Book) missOn(network netip.Prefix, format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.missingOn[network] = append(b.missingOn[network], fmt.Sprintf(format, args...))
}

// missingIn returns who could have an address in some networks, and cannot be asked.
func (b *Book) missingIn(networks ...netip.Prefix) []string {
	var local []string
	for network, texts := range b.missingOn {
		if slices.ContainsFunc(networks, network.Overlaps) {
			local = append(local, texts...)
		}
	}
	slices.Sort(local)
	missing := slices.Concat(b.missing, slices.Compact(local))
	if excluded := b.s.Excluded(); excluded != "" {
		missing = append(missing, excluded)
	}
	return missing
}

// note keeps a list sorted: whoever answered first.
func (b *Book) note(list *[]string, format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	text := fmt.Sprintf(format, args...)
	if i, known := slices.BinarySearch(*list, text); !known {
		*list = slices.Insert(*list, i, text)
	}
}

func (b *Book) hold(h model.Holder) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h.Address = h.Address.Unmap()
	b.holders[h.Address] = append(b.holders[h.Address], h)
}

// reserve notes an address that a configuration needs, such as a gateway, for the
// first one that needs it.
func (b *Book) reserve(source string, a netip.Addr, format string, args ...any) {
	if a.IsValid() && !b.reserved(source, a) {
		b.hold(model.Holder{Detail: fmt.Sprintf(format, args...), Source: source, Address: a})
	}
}

// reserveRole reserves an address that has a role, such as gateway, for a guest or a network.
func (b *Book) reserveRole(a netip.Addr, role, owner string) {
	if a.IsValid() && !b.reserved("network", a) {
		b.hold(model.Holder{Detail: role + " of " + owner, Role: role, Source: "network", Address: a})
	}
}

// reserved reports whether a source, such as "network", needs an address.
func (b *Book) reserved(source string, a netip.Addr) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.ContainsFunc(b.holders[a.Unmap()], func(h model.Holder) bool { return h.Source == source })
}

// known are the addresses of some networks of which anything is known, in their order.
func (b *Book) known(networks ...netip.Prefix) []netip.Addr {
	all := slices.AppendSeq(slices.Collect(maps.Keys(b.holders)), maps.Keys(b.seen))
	all = slices.AppendSeq(all, maps.Keys(b.inFiles))
	all = slices.AppendSeq(all, maps.Keys(b.recalled))
	all = slices.AppendSeq(all, maps.Keys(b.lastUses))
	show.Sort(all, netip.Addr.Compare)
	return slices.DeleteFunc(slices.Compact(all), func(a netip.Addr) bool {
		return !slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(a) })
	})
}

// view is what the book knows of one address; conclude adds who could not tell.
func (b *Book) view(a netip.Addr) model.AddressView {
	v := model.AddressView{
		AddressPlan: b.planFor(a), Address: a, At: b.s.Begun.Unix(), Uplinks: b.uplinks(a), Seen: b.seen[a],
		Holders: b.holdersOf(a),
	}
	if !slices.ContainsFunc(v.Seen, model.NeighbourSeen.Answered) {
		v.Holders = b.withLastUse(v)
	}
	return v
}

func (b *Book) holdersOf(a netip.Addr) []model.Holder {
	holders := slices.Concat(b.holders[a], b.recalled[a], networks.SightingsOf(b.s.Fleet).Of(a, b.s.Begun))
	if file := b.inFiles[a]; file != "" && len(holders) == 0 { // files also name the addresses of other machines
		return []model.Holder{{Detail: file, Source: sourceDocker, Address: a}}
	}
	// The last reservation is the one that an answer names, and a stack says more than its former container.
	holders = show.ProblemsFirst(holders, func(h model.Holder) bool { return !b.ofStacks[a] || h.Source != sourceDocker })
	if b.containerAt(a) != nil { // which the profile may list as a device
		return show.Only(holders, func(h model.Holder) bool { return h.Source != sourceProfile })
	}
	return holders
}

// uplinks are the nodes that are on-link for an address, with each interface that
// has its network.
func (b *Book) uplinks(a netip.Addr) []model.Uplink {
	out := make([]model.Uplink, 0, len(b.nodes))
	for _, n := range b.nodes {
		devs, network := parse.OnLinks(n.routes, a)
		for i, dev := range devs {
			u := n.uplinks[dev]
			u.Second, u.Prefix = i > 0, network
			if b.On == nil || model.Relate(*b.On, u.Cluster, u, b.Nodes) == model.Same {
				out = append(out, u)
			}
		}
	}
	return out
}

// conclude judges a probed address by all that is known by now, including who could not be asked.
func (b *Book) conclude(v model.AddressView) judge.AddressCheck {
	v.AddressPlan, v.Holders = b.planFor(v.Address), b.holdersOf(v.Address)
	if check := judge.JudgeAddress(v); check.Settled && check.Verdict == model.InUse {
		return check
	}
	v.Holders = b.withLastUse(v)
	if check := judge.JudgeAddress(v); check.Settled {
		return check
	}
	servers, isExcused := b.unreadServers(v.Address)
	if !isExcused {
		v.Missing = servers
	}
	guests, reasons := b.unchecked(v)
	notices := b.notices(guests)
	reasons = append(reasons, notices...)
	v.Missing, v.Unheard = slices.Concat(v.Missing, b.missingIn(netip.PrefixFrom(v.Address, v.Address.BitLen())), reasons), describeUnheard(b.unheard)
	for _, n := range b.unlisted {
		if n.Contains(v.Address) {
			v.Missing = append(v.Missing, fmt.Sprintf("SDN allocations in %s are unknown: they are kept by an external IPAM or an older Proxmox VE version", n))
		}
	}
	rangeDoubt := b.RangeDoubt(v.Address)
	if isReachable := len(v.Uplinks)+len(v.Probes) > 0; rangeDoubt != nil && isReachable {
		v.Missing, reasons = append(v.Missing, rangeDoubt.Missing), append(reasons, rangeDoubt.Missing)
	}
	if len(v.Missing) == 0 { // no declaration or fallback stands in for what was refused
		v.Missing = show.Each(b.s.Refusals(), func(r session.Refusal) string { return "some sources, because " + r.Message })
	}
	check := judge.JudgeAddress(v)
	if check.NoSignOfUse && len(check.Missing) == len(reasons) {
		check.Doubt = describeDoubts(guests, notices, rangeDoubt)
	}
	if check.Doubt != "" {
		check.Reason = "no sign of use. " + check.Doubt
	}
	if rangeDoubt == nil && len(b.pools(b.subnetOf(v.Address))) == 0 {
		check.Evidence = append(check.Evidence, b.evidenceOfNoRange(v.Address))
	}
	if declared := b.ruledOut(v); len(declared) > 0 {
		assumption := "the profile declares no other address for " + namesOf(declared)
		check.Evidence = append(check.Evidence, model.AddressEvidence{Source: sourceProfile, Strength: model.Weak, Detail: assumption})
		if check.Verdict == model.Free {
			check.Assumption, check.Reason = assumption, check.Reason+"; "+assumption
		}
	}
	for _, reason := range b.unreadRecords {
		check.Evidence = append(check.Evidence, model.AddressEvidence{Source: sourceDHCP, Strength: model.Weak, Detail: reason})
	}
	if isExcused {
		for _, reason := range servers {
			check.Evidence = append(check.Evidence, model.AddressEvidence{Source: sourceDHCP, Strength: model.Weak, Detail: reason + "; the profile's range is used instead"})
		}
	}
	return check
}

// describeDoubts returns "" if one of the guests is not stopped.
func describeDoubts(guests []*inventory.Place, notices []string, rangeDoubt *RangeDoubt) (sentences string) {
	if len(guests) > 0 {
		if sentences = doubtAbout(guests); sentences == "" {
			return ""
		}
		sentences += show.If(len(notices) > 0, " The profile's "+show.Few(notices)+".")
	}
	if rangeDoubt != nil {
		sentences = show.Join(" ", sentences, rangeDoubt.Sentence)
	}
	return sentences
}

// onSegment are those of nics that are on the network of an address. If no node or guest shows which
// that is, it is every one.
func (b *Book) onSegment(v model.AddressView, nics []*networks.DynamicNIC) []*networks.DynamicNIC {
	links, isRouted := v.Uplinks, len(v.Uplinks) == 0
	if isRouted {
		links = b.guestLinksOf(v.Address)
	}
	return show.Only(nics, func(d *networks.DynamicNIC) bool {
		return len(links) == 0 || d.Anywhere || slices.ContainsFunc(links, func(u model.Uplink) bool {
			mayBeItsRouter := isRouted && d.Place.Status == model.Running && d.Nic.VLAN == nil && d.Nic.Bridge == u.Segment.Bridge
			return mayBeItsRouter || b.relate(d, u) != model.Other
		})
	})
}

func (b *Book) relate(d *networks.DynamicNIC, u model.Uplink) model.Relation {
	return model.Relate(model.SegmentOf(d.Nic), d.Place.In.Name, u, b.Nodes)
}
