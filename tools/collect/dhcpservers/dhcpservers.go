// Package dhcpservers finds the DHCP servers in guests, on Docker hosts and in their containers,
// and reads which addresses they give out.
package dhcpservers

import (
	"cmp"
	"net/netip"
	"slices"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/networks"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse/dhcp"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Server is a program that listens on UDP port 67, or a dnsmasq or Pi-hole that serves only DNS.
type Server struct {
	// Program is the name of a product, such as "Pi-hole", or else that of a process.
	Program string
	// Who names it with its machine, as in "Pi-hole in CT 105 (dns)".
	Who   string
	Place *docker.DockerPlace
	// Addresses are the IPv4 addresses of its machine.
	Addresses []netip.Addr
	dhcp.Allocations
	// Unread is a clause that says why the allocations may be incomplete, or empty.
	Unread  string
	OnlyDNS bool
	// RecordsFailed is set if UnreadRecords comes from a failure, and not from a known limit.
	RecordsFailed bool
}

// Unsearched is a running machine whose ports could not all be read, so that it may have a server.
type Unsearched struct {
	Place  *docker.DockerPlace
	Reason string
	// Failed is false for a known limit, such as a VM without an agent.
	Failed bool
}

// Find returns the servers in the places that run. It changes no place and records no problem.
// Beyond the survey that [docker.ReadContainers] makes too, only a server in a VM starts Perl.
func Find(s *session.Session, places []*docker.DockerPlace) (servers []Server, unsearched []Unsearched) {
	s = s.ForCheck().Isolated()
	found, errs := make([][]Server, len(places)), make([]error, len(places))
	concurrent.Parallel(places, func(i int, p *docker.DockerPlace) {
		if p.Off() {
			return
		}
		m := machine{s: s, place: p}
		errs[i] = m.search()
		found[i] = m.servers()
	})
	for i, err := range errs {
		if err != nil {
			unsearched = append(unsearched, Unsearched{places[i], session.AsError(err).Message, !session.CauseOf(err).IsLimit()})
		}
	}
	return slices.Concat(found...), unsearched
}

// maxServers limits the commands that one machine can cause.
const maxServers = 8

func (m *machine) servers() (all []Server) {
	pids := m.listeners(servesDHCP)
	withDHCP := len(pids)
	for _, pid := range m.listeners(servesDNS) {
		if dhcp.Programs[m.processes[pid].Name].Format == dhcp.Dnsmasq && !slices.Contains(pids, pid) && len(pids) < maxServers {
			pids = append(pids, pid)
		}
	}
	for i, pid := range pids {
		process := m.processes[pid]
		program, isKnown := dhcp.Programs[process.Name]
		server := Server{Program: cmp.Or(program.Name, show.Clean(process.Name), "a program"), Place: m.place, Addresses: m.addresses}
		server.Who = server.Program + " " + m.where()
		switch {
		case i == maxServers:
			server.Unread = "its machine has too many DHCP servers to read"
			return append(all, server)
		case pid == unknownProcess:
			server.Unread = "its process could not be identified"
		case !isKnown:
			server.Unread = "only dnsmasq, Pi-hole, AdGuard Home and Kea can be read"
		case i >= withDHCP:
			out, err := networks.ReadDHCPFiles(m.s, m.entry, m.guest, pid, program.Format)
			if session.CauseOf(err) == show.CauseNotRecorded {
				continue
			}
			if server.OnlyDNS, server.Allocations = true, program.ReadRecords(out); err != nil {
				server.UnreadRecords, server.RecordsFailed = session.AsError(err).Message, !session.CauseOf(err).IsLimit()
			}
		default:
			out, err := networks.ReadDHCPFiles(m.s, m.entry, m.guest, pid, program.Format)
			if server.Allocations, server.Unread = program.Read(out, m.s.Judged); err != nil {
				server.Unread = session.AsError(err).Message
			}
		}
		server.sanitise()
		all = append(all, server)
	}
	return all
}

func (m *machine) where() string {
	if guest := m.place.Guest; guest != nil {
		return "in " + guest.Who()
	}
	return "on " + show.Clean(m.entry.Dest)
}

// sanitise does not rely on the filters, which in a VM are run by the guest's own grep.
func (s *Server) sanitise() {
	s.Unread, s.UnreadRecords = show.Clean(s.Unread), show.Clean(s.UnreadRecords)
	for _, bindings := range [][]dhcp.Binding{s.Reservations, s.Leases} {
		for i := range bindings {
			bindings[i].Name = show.Clean(bindings[i].Name)
		}
	}
}
