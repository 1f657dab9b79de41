// Package locate finds what a user means: a node, guest, Docker host, service, container, Compose
// project or port, given a name, an address or a URL.
package locate

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Machine is a node, guest or Docker host with all that is known of its services.
type Machine struct {
	services.Host
	// Remembered is the host as the baseline knows it, or the zero value.
	Remembered services.Host
	// Former lists the addresses that it has given up, the latest first.
	Former []normal.FormerAddress
	// Idle lists the units that are enabled or have failed, and have no process.
	Idle []services.Service
	// Entered is false while only what its node shows of it is known.
	Entered bool
	// Gaps lists what could not be read when it was entered.
	Gaps []show.Problem

	Site   inventory.Site   // zero for a Docker host
	Guest  *inventory.Place // nil unless it is a guest
	Docker *session.Entry   // nil unless it is a Docker host
}

// DockerPlace is nil for a node.
func (m *Machine) DockerPlace() *docker.DockerPlace {
	switch {
	case m.Guest != nil:
		return docker.NewDockerPlace(m.Guest)
	case m.Docker != nil:
		return docker.NewDockerHost(m.Docker)
	}
	return nil
}

// Known returns the current services, followed by those that are only remembered or idle.
func (m *Machine) Known() []services.Service {
	known := slices.Clone(m.Services)
	for _, s := range slices.Concat(m.Remembered.Services, m.Idle) {
		if Find(known, s.Unit) == nil {
			known = append(known, s)
		}
	}
	return known
}

// Listed completes a container that only the baseline has named with what its runtime lists now.
// It returns any other service as it is.
func (m *Machine) Listed(s services.Service) services.Service {
	if now := Find(m.Services, s.Unit); s.Container == nil && now != nil && now.Container != nil {
		return *now
	}
	return s
}

// AsPlace names the machine as the place of something, after a space.
func (m *Machine) AsPlace() string { return show.Either(m.Guest == nil, " on ", " in ") + m.Who }

// Find returns the service with a unit, or nil.
func Find(list []services.Service, unit string) *services.Service {
	return model.Find(list, func(s services.Service) bool { return s.Unit == unit })
}

// A Directory holds the machines of a profile. It enters a VM or queries a container runtime only
// on demand, because that can cost the node a Perl start. It is not safe for concurrent use.
type Directory struct {
	s        *session.Session
	inv      *inventory.Inventory
	machines []*Machine
	runtimes map[string]*docker.DockerPlace // by subject
	// scanned is set if a scan has already read the services and routes of all machines.
	scanned bool
	// remembered are the hosts of the baseline.
	remembered []services.Host
	// expected is the subject of a diagnosis, or ""; see [Directory.ExpectDiagnosis].
	expected      string
	expectsOutage bool
}

// Open reads what the nodes show of themselves and their LXC containers. inv needs the guests'
// configurations and state. What cannot be read leaves the session complete; see [Machine.Gaps].
func Open(s *session.Session, inv *inventory.Inventory, remembered []services.Host) *Directory {
	d := outline(s, inv)
	d.remembered = remembered
	earlier := model.Index(remembered, func(h *services.Host) string { return h.Subject })
	concurrent.Parallel(d.machines, func(_ int, m *Machine) {
		switch {
		case m.Docker != nil:
			m.State = services.Unknown
		case m.Guest == nil:
			m.Host = survey.Node(d.s, inv, m.Site)
		case m.Guest.Type == string(services.VM) && m.Guest.Status == model.Running:
			outside := *m.Guest
			outside.Status = model.Stopped // which yields what its configuration says
			m.Host = survey.Guest(d.s, &outside, nil)
			m.State = services.Unknown
		default:
			m.Host = survey.Guest(d.s, m.Guest, nil)
		}
		m.Remembered = model.ValueOr(earlier[m.Subject], services.Host{})
		d.recallAddresses(m)
	})
	return d
}

// OfScan is [Open] for the hosts of a whole scan.
func OfScan(s *session.Session, inv *inventory.Inventory, hosts []services.Host) *Directory {
	remembered, _ := baseline.Known(s)
	d := Open(s, inv, remembered)
	scanned := model.Index(sites.Survey(s, inv, hosts, remembered), func(h *services.Host) string { return h.Subject })
	for _, m := range d.machines {
		m.Host = model.ValueOr(scanned[m.Subject], m.Host)
		d.recallAddresses(m)
	}
	d.scanned = true
	return d
}

// Machine returns the machine with a subject, or nil.
func (d *Directory) Machine(subject string) *Machine {
	if i := slices.IndexFunc(d.machines, func(m *Machine) bool { return m.Subject == subject }); i >= 0 {
		return d.machines[i]
	}
	return nil
}

// Hosts returns what has been read of every machine so far.
func (d *Directory) Hosts() []services.Host {
	return show.Each(d.machines, func(m *Machine) services.Host { return m.Host })
}

// Entered counts the machines that have been entered.
func (d *Directory) Entered() int {
	return len(show.Only(d.machines, func(m *Machine) bool { return m.Entered || d.scanned }))
}

// Unentered returns the VMs and Docker hosts of which nothing has been read.
func (d *Directory) Unentered() []*Machine {
	return show.Only(d.machines, func(m *Machine) bool {
		return !m.Entered && (m.Docker != nil || m.Kind == services.VM && m.Guest.Status == model.Running)
	})
}

// Enter reads all services of the machines, unless it already has.
func (d *Directory) Enter(machines ...*Machine) { d.enter(machines, false) }

func (d *Directory) enter(machines []*Machine, routesFollow bool) {
	machines = show.Only(machines, func(m *Machine) bool { return !m.Entered })
	concurrent.Parallel(machines, func(_ int, m *Machine) {
		if m.Entered = true; d.scanned {
			return
		}
		s := d.s.Isolated()
		var runtimes []model.RuntimeAnswer
		if place := d.runtimes[m.Subject]; place != nil {
			wait := d.readAhead(*m, routesFollow)
			runtimes = docker.Answers(docker.ReadContainers(d.s, []*docker.DockerPlace{place}))
			wait()
		}
		switch {
		case m.Docker != nil:
			m.Host = survey.DockerHost(s, m.Docker, runtimes)
		case m.Guest == nil:
			m.Host = survey.Node(s, d.inv, m.Site)
		default:
			m.Host = survey.Guest(s, m.Guest, runtimes)
		}
		m.Gaps = s.Gaps()
		d.recallAddresses(m)
	})
	if len(machines) == 0 {
		return
	}
	hosts := show.Each(machines, func(m *Machine) services.Host { return m.Host })
	survey.Reach(d.s, d.inv, hosts)
	for i, h := range survey.WithInactive(d.s, d.inv, hosts) {
		m := machines[i]
		m.Idle = show.Only(h.Services, func(s services.Service) bool { return Find(m.Services, s.Unit) == nil })
	}
}

// readFailedUnits asks systemd in the guests, at a Perl start for each VM.
func (d *Directory) readFailedUnits(machines []*Machine) {
	concurrent.Parallel(machines, func(_ int, m *Machine) {
		// The node has already shown the inactive units of an LXC container.
		if m.Kind != services.VM || !m.Has(services.ProcessesPart) {
			return
		}
		e, _ := m.Site.Cluster.At(m.Site.Node)         // it has answered
		units, _ := guestos.ReadUnits(d.s, e, m.Guest) // without them, fewer names are known
		for _, unit := range units {
			name := show.Clean(unit.Name)
			if unit.SubState != "running" && unit.LoadState == "loaded" && Find(m.Known(), name) == nil {
				m.Idle = append(m.Idle, services.Service{
					Name: strings.TrimSuffix(name, ".service"), Kind: services.Systemd, Unit: name,
					State: show.Either(unit.SubState == "failed", services.Failed, services.Restarting),
				})
			}
		}
	})
}

// owners returns the machines that have an address, or else had it last.
func (d *Directory) owners(address netip.Addr) []*Machine {
	current := func() []*Machine {
		return show.Only(d.machines, func(m *Machine) bool { return m.State != services.Stopped && slices.Contains(m.Addresses, address) })
	}
	if found := current(); len(found) > 0 {
		return found
	}
	if found := d.neighbours(address); len(found) > 0 {
		return found
	}
	if !d.scanned {
		d.Enter(d.machines...)
	}
	if found := current(); len(found) > 0 {
		return found
	}
	return show.Only(d.machines, func(m *Machine) bool {
		return slices.Contains(m.Addresses, address) || slices.Contains(m.Remembered.Addresses, address) || m.isMemberAt(address)
	})
}

// isMemberAt reports whether the cluster knows a node by an address, which it does even while the node is off.
func (m *Machine) isMemberAt(address netip.Addr) bool {
	if m.Kind != services.Node {
		return false
	}
	member := m.Site.Cluster.State.Members.Find(m.Site.Node)
	return member != nil && member.IP == address.String()
}

// neighbours returns the running guests whose MAC address their node has seen with an address.
func (d *Directory) neighbours(address netip.Addr) []*Machine {
	running := show.Only(d.machines, func(m *Machine) bool {
		return m.Guest != nil && m.Guest.Config != nil && m.Guest.Status == model.Running
	})
	seen := concurrent.Each(running, func(m *Machine) *Machine {
		e, err := m.Site.Cluster.At(m.Site.Node)
		if err != nil {
			return nil
		}
		table, _ := session.Hear(d.s, e, "neighbours", parse.Neighbours) // other sources follow
		for _, n := range table {
			hasMAC := func(nic parse.GuestNIC) bool { return n.MAC != "" && strings.EqualFold(nic.MAC, n.MAC) }
			if n.Addr.Unmap() == address && slices.ContainsFunc(m.Guest.Config.Current.AllNICs(), hasMAC) {
				return m
			}
		}
		return nil
	})
	return show.Only(seen, func(m *Machine) bool { return m != nil })
}

// NodeAnswers reports whether commands can be sent to the node of a guest.
func (m *Machine) NodeAnswers() bool {
	_, err := m.Site.Cluster.At(m.Site.Node)
	return err == nil
}
