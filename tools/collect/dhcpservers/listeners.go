package dhcpservers

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A machine is a guest or a Docker host, with the sockets of its containers.
type machine struct {
	s     *session.Session
	place *docker.DockerPlace
	entry *session.Entry
	guest *inventory.Place // nil if it is read as a Docker host

	addresses []netip.Addr
	sockets   []procfs.Socket
	processes map[procfs.PID]procfs.Process
}

// search keeps what it has read before an error.
func (m *machine) search() (err error) {
	guest := m.place.Guest
	if guest == nil {
		return m.searchHost(m.place.Entry)
	}
	if host := docker.FindFallbackHost(m.s, guest); host != nil {
		return m.searchHost(host)
	}
	own := docker.NewDockerPlace(guest)
	if err := own.Reach(); err != nil {
		return err
	}
	if m.entry, m.guest = own.Entry, guest; guest.Type == "lxc" {
		return m.searchLXC(own)
	}
	snapshot, err := vm.ReadSurvey(m.s, m.entry, guest)
	if err != nil {
		return err
	}
	return cmp.Or(m.useSnapshot(snapshot), snapshot.ContainersErr)
}

func (m *machine) searchHost(e *session.Entry) error {
	m.entry = e
	snapshot, err := session.Hear(m.s, e, "host-processes", procfs.Parse)
	if err != nil {
		return err
	}
	if len(snapshot.Processes) == 0 {
		return session.NotInspectable("", "its grep cannot search /proc, as with BusyBox")
	}
	return cmp.Or(m.useSnapshot(snapshot), m.searchContainers())
}

type processesKey struct{ node *session.Entry }

// searchLXC reads the node's processes, which costs most, only for a server or a container runtime.
func (m *machine) searchLXC(p *docker.DockerPlace) error {
	vmid := m.guest.VMID
	networks, err := lxc.ReadSockets(m.s, m.entry)
	if err = cmp.Or(lxc.ErrorFor(vmid, err), m.useOwnNetwork(networks[vmid])); err != nil {
		return err
	}
	runtimes, err := guestos.ReadRuntimes(m.s, p.Machine)
	hasServer := slices.ContainsFunc(m.sockets, servesDHCP) || slices.ContainsFunc(m.sockets, servesDNS)
	if runtimes.Docker != parse.Present && runtimes.Podman != parse.Present && !hasServer {
		return err
	}
	byVMID, err := session.Once(m.s, processesKey{m.entry}, func() (map[int]map[procfs.PID]procfs.Process, error) {
		snapshot, err := session.Hear(m.s, m.entry, "processes", procfs.Parse)
		return services.ByContainer(snapshot.Processes), err
	})
	m.processes = byVMID[vmid]
	return cmp.Or(err, m.s.Omitted(m.entry, "processes", vmid), m.searchContainers())
}

// searchContainers reads the network namespace of each container's oldest process.
func (m *machine) searchContainers() error {
	first := map[string]procfs.PID{}
	for _, pid := range slices.SortedFunc(maps.Keys(m.processes), m.byAge) {
		if kind, id, _ := services.CgroupOwner(m.processes[pid].Cgroup); kind == services.Docker || kind == services.Podman {
			first[id] = cmp.Or(first[id], pid)
		}
	}
	networks, err := lxc.ReadContainerSockets(m.s, m.entry, slices.Sorted(maps.Values(first)))
	return cmp.Or(err, m.useNetworks(networks))
}

func (m *machine) byAge(a, b procfs.PID) int {
	return cmp.Or(m.processes[a].StartedAt.Compare(m.processes[b].StartedAt), cmp.Compare(a, b))
}

func (m *machine) useSnapshot(snapshot procfs.Snapshot) error {
	m.processes = map[procfs.PID]procfs.Process{}
	for pid, p := range snapshot.Processes {
		m.processes[pid] = *p
	}
	return cmp.Or(m.useOwnNetwork(snapshot.Networks[procfs.OwnNamespace]), m.useNetworks(snapshot.Networks))
}

func (m *machine) useOwnNetwork(network *procfs.Network) error {
	if !network.HasTables() {
		return session.Errorf(show.Unsupported, "its socket tables could not be read")
	}
	m.addresses = network.Addresses
	return m.useNetworks(map[procfs.PID]*procfs.Network{procfs.OwnNamespace: network})
}

func (m *machine) useNetworks(networks map[procfs.PID]*procfs.Network) (err error) {
	for _, network := range networks {
		if m.sockets = append(m.sockets, network.Sockets...); network.Oversized {
			err = session.Errorf(show.Unsupported, "a socket table is too large")
		}
	}
	return err
}

func servesDHCP(s procfs.Socket) bool { return portOfIPv4.isOpen(s) }

func servesDNS(s procfs.Socket) bool {
	const serverPort = 53
	return s.Protocol == procfs.UDP && s.Listens() && s.Local.Port() == serverPort && !s.Local.Addr().IsLoopback()
}

var (
	// forwarders pass requests on: to another machine, or to a container, whose own sockets show
	// whether it serves them.
	forwarders = []string{
		"dhcrelay", "dhcp-helper", "docker-proxy", "dockerd", "conmon", "rootlesskit", "rootlessport", "pasta", "pasta.avx2",
	}
	// privateBridges are the units whose dnsmasq serves only a bridge inside their machine.
	privateBridges = []string{"libvirtd.service", "virtnetworkd.service", "lxc-net.service"}
)

const unknownProcess procfs.PID = 0

// listeners returns the oldest process that holds each socket of a server; others inherited it.
func (m *machine) listeners(serves func(procfs.Socket) bool) (pids []procfs.PID) {
	snapshot := procfs.Snapshot{Processes: map[procfs.PID]*procfs.Process{}}
	for pid, p := range m.processes {
		snapshot.Processes[pid] = &p
	}
	holders := snapshot.Holders(m.sockets)
	for _, socket := range show.Only(m.sockets, serves) {
		pid := unknownProcess
		if all := holders[socket.Inode]; len(all) > 0 {
			pid = slices.MinFunc(all, m.byAge)
		}
		_, unit, _ := services.CgroupOwner(m.processes[pid].Cgroup)
		if !slices.Contains(forwarders, m.processes[pid].Name) && !slices.Contains(privateBridges, unit) {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	return slices.Compact(pids)
}
