package services

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// Facts is what was read about one host. Any of it may be missing.
type Facts struct {
	Processes map[procfs.PID]procfs.Process
	ReadAt    time.Time
	Network   procfs.Network
	// Namespaces holds the networks of the processes of [Facts.ContainerProcesses].
	Namespaces map[procfs.PID]procfs.Network
	// Holders may include the processes of other hosts on the same node.
	Holders  map[procfs.Inode][]procfs.PID
	Runtimes []model.RuntimeAnswer
}

// Fill derives the host's addresses, services and connections.
func (h *Host) Fill(facts Facts) {
	b := newBuilder(facts)
	b.addListeners()
	b.addContainerSockets()
	h.InstallingSince = installingSince(facts.Processes)
	h.CloudflaredInodes = cloudflaredInodes(facts.Processes)
	h.InitPID = initProcess(facts.Processes)
	if h.InitPID != 0 {
		h.BootedAt, h.ReadAt = facts.Processes[h.InitPID].StartedAt, facts.ReadAt
	}
	h.Addresses = LANFirst(facts.Network.Addresses, facts.Network.Gateway)
	h.Gateway = facts.Network.Gateway
	h.NoGateway = len(h.Addresses) > 0 && !facts.Network.Gateway.IsGlobalUnicast()
	h.Services = b.sorted()
	h.moveBridgesLast()
	h.findLANAddresses()
	h.Daemons = b.daemons(h.InitPID)
	h.Connections = b.connections(h.Services)
}

type builder struct {
	Facts
	services map[owner]*Service
	ofSystem map[owner]bool // it has a process outside the sessions of users
	// containerAt holds the containers that have an address, which are several if they share a network.
	containerAt  map[netip.Addr][]*Service
	ofContainers []Connection
	quadlets     map[userUnit]owner
}

// newBuilder starts with the containers and the processes.
func newBuilder(facts Facts) *builder {
	b := &builder{Facts: facts, services: map[owner]*Service{}, ofSystem: map[owner]bool{}, quadlets: map[userUnit]owner{}}
	b.addContainers()
	b.addProcesses()
	return b
}

// initProcess returns the oldest process whose parent is outside the host.
func initProcess(processes map[procfs.PID]procfs.Process) (first procfs.PID) {
	for _, pid := range slices.Sorted(maps.Keys(processes)) {
		p := processes[pid]
		if _, hasParent := processes[p.Parent]; !hasParent && (first == 0 || p.StartedAt.Before(processes[first].StartedAt)) {
			first = pid
		}
	}
	return first
}

func (b *builder) addProcesses() {
	for pid, p := range b.Processes {
		o := b.ownerOf(p)
		if o.kind == Podman && ownerOf(p) != o { // conmon and the like are not its programs
			continue
		}
		b.ofSystem[o] = b.ofSystem[o] || !strings.HasPrefix(p.Cgroup, "/user.slice/")
		service := b.services[o]
		if service == nil {
			service = newService(o, p)
			b.services[o] = service
		}
		if service.PID == 0 || cmp.Or(p.StartedAt.Compare(b.Processes[service.PID].StartedAt), cmp.Compare(pid, service.PID)) < 0 {
			service.PID = pid
		}
		if p.StartedAt.After(service.NewestAt) {
			service.NewestAt = p.StartedAt
		}
		service.Programs = show.AppendOnce(service.Programs, show.Clean(p.Name))
		if service.Container == nil && p.StartedAt.Before(service.StartedAt) {
			service.StartedAt = p.StartedAt
		}
	}
}

func newService(o owner, p procfs.Process) *Service {
	const shortID = 12
	unit := o.unit
	if o.kind == Docker || o.kind == Podman { // its runtime was not asked, or belongs to a user
		unit = unit[:shortID]
	}
	const unnamed = "unnamed" // a process can have an empty or invisible name
	return &Service{
		Name: cmp.Or(show.Clean(unitName(unit)), unnamed), Kind: o.kind, Unit: cmp.Or(show.Clean(unit), unnamed),
		State: Running, StartedAt: p.StartedAt,
	}
}

// sorted leaves out programs that neither belong to a unit nor listen, such as login shells.
func (b *builder) sorted() (all []Service) {
	for o, s := range b.services {
		if s.Kind == Program && len(s.Ports) == 0 {
			continue
		}
		if s.Container == nil {
			s.OfUser = s.Kind == Systemd && !b.ofSystem[o]
			ofDesktop := s.OfUser && len(s.Ports) == 0
			s.Plumbing = ofDesktop || isPlumbing(*s)
		}
		slices.Sort(s.Programs)
		show.Sort(s.Ports, func(a, b Port) int {
			return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Protocol, b.Protocol))
		})
		all = append(all, *s)
	}
	show.Sort(all, func(a, b Service) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Unit, b.Unit))
	})
	return all
}

// moveBridgesLast moves the gateways of container networks to the end, since one may overlap the LAN.
func (h *Host) moveBridgesLast() {
	rank := map[netip.Addr]int{}
	for _, address := range h.Addresses {
		if h.NoGateway && looksLikeBridge(address) { // nothing else tells the LAN from a bridge that no running container uses
			rank[address] = 1
		}
	}
	for _, s := range h.Services {
		if s.Container != nil {
			for _, n := range s.Container.Networks {
				rank[n.Gateway] = 2
			}
		}
	}
	show.Sort(h.Addresses, func(a, b netip.Addr) int { return cmp.Compare(rank[a], rank[b]) })
}

// LANFirst sorts addresses by how long a prefix they share with the gateway.
func LANFirst(addresses []netip.Addr, gateway netip.Addr) []netip.Addr {
	shared := func(a netip.Addr) (bits int) {
		for bits < a.BitLen() && netip.PrefixFrom(a, bits+1).Contains(gateway) {
			bits++
		}
		return bits
	}
	sorted := slices.Clone(addresses)
	show.Sort(sorted, func(a, b netip.Addr) int { return cmp.Compare(shared(b), shared(a)) })
	return sorted
}
