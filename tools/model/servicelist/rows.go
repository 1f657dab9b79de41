// Package servicelist turns surveyed hosts into the list of services that people read. It is pure.
package servicelist

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// A Row is one port or published range of a service, or a service without any.
type Row struct {
	Name string `json:"name"`
	// Host is the name of the guest, node or Docker host.
	Host    string        `json:"host"`
	VMID    int           `json:"vmid,omitempty"`
	Node    string        `json:"node,omitempty"`
	Cluster string        `json:"cluster,omitempty"`
	Kind    services.Kind `json:"kind"`
	// Unit is the name that systemd, OpenRC or the container runtime knows.
	Unit       string         `json:"unit,omitempty"`
	State      services.State `json:"state"`
	Unhealthy  bool           `json:"unhealthy,omitempty"`
	StartedAt  string         `json:"started_at,omitempty"`
	LastSeenAt string         `json:"last_seen_at,omitempty"`
	// Listen holds the addresses of the port; * stands for all.
	Listen      []string        `json:"listen,omitempty"`
	Port        int             `json:"port,omitempty"`
	Protocol    procfs.Protocol `json:"protocol,omitempty"`
	Reach       services.Reach  `json:"reach,omitempty"`
	ReachReason string          `json:"reach_reason,omitempty"`
	Link        string          `json:"link,omitempty"`
	// URLs are the sites that lead to it; the first is its link. Forwards are those that a proxy sends
	// to no known service.
	URLs     []string `json:"urls,omitempty"`
	Forwards []string `json:"forwards,omitempty"`
	// PortEnd is the last port of a range that begins with Port.
	PortEnd int `json:"port_end,omitempty"`
	// Via is the container that publishes the port for this one. SharedWith names those that use this
	// one's network, if it is not known which of them serves the port.
	Via        string   `json:"via,omitempty"`
	SharedWith []string `json:"shared_with,omitempty"`

	// Subject and Who are those of the host.
	Subject string `json:"-"`
	Who     string `json:"-"`
	// Endpoint is the address and port as people type them.
	Endpoint  string          `json:"-"`
	Condition model.Condition `json:"-"`

	hostIndex int
	// hasUnreadLANPorts is set for a running container with an address of its own, whose sockets were not read.
	hasUnreadLANPorts bool
}

// Down reports whether the service does not run.
func (r Row) Down() bool { return r.State != services.Running }

// StateText is the cell below the header "state".
func (r Row) StateText() string { return r.Condition.Text() }

// Rows returns what a query selects: first what does not run, then links, then other ports.
func Rows(hosts []services.Host, q Query) []Row {
	rows := []Row{}
	for i, h := range hosts {
		sharers := sharersIn(h)
		for _, s := range h.Services {
			for _, row := range rowsOf(h, s, sharers, q) {
				if q.selects(h, s, row) {
					row.hostIndex = i
					rows = append(rows, row)
				}
			}
		}
	}
	show.Sort(rows, func(a, b Row) int { return cmp.Compare(a.group(), b.group()) })
	return rows
}

// sharersIn returns the containers that use the network of another.
func sharersIn(h services.Host) []services.Service {
	return show.Only(h.Services, func(s services.Service) bool { return s.Container != nil && s.Container.Via != nil })
}

// rowsOf takes the result of [sharersIn].
func rowsOf(h services.Host, s services.Service, sharers []services.Service, q Query) (rows []Row) {
	var ports []services.Port
	add := func(holder services.Service, p services.Port) *Row {
		ports, rows = append(ports, p), append(rows, newRow(h, s, holder, p))
		return &rows[len(rows)-1]
	}
	publisher, isSharer := s, s.Container != nil && s.Container.Via != nil
	if isSharer {
		publisher = h.NetworkOwner(s)
	}
	for _, p := range listedPorts(s, q) {
		isOfPod := p.Published && publisher.Container != s.Container // Podman repeats them for each container
		if !isOfPod && len(sharersWith(model.PortVia, s, p, sharers)) == 0 {
			add(s, p).SharedWith = sharersWith(model.PortShared, s, p, sharers)
		}
	}
	if isSharer {
		for _, p := range listedPorts(publisher, q) {
			if len(sharersWith(model.PortVia, publisher, p, []services.Service{s})) > 0 {
				add(publisher, p).Via = publisher.Name
			}
		}
	}
	for _, p := range s.LANPorts() {
		add(s, p)
	}
	if len(rows) == 0 {
		add(s, services.Port{})
	}
	rows = show.Each(rows, func(r Row) Row { return r.withSites(h, s, ports) })
	if q.Port != 0 || publisher.Container == nil {
		return rows
	}
	return joinRanges(rows, publisher)
}

// sharersWith names the containers in the network of an owner that have one of its ports in some way.
func sharersWith(use model.PortUse, owner services.Service, p services.Port, sharers []services.Service) (names []string) {
	for _, s := range sharers {
		if p.Published && owner.State == services.Running && s.UsesNetworkOf(owner) && s.Container.UseOfPort(int(p.Number), string(p.Protocol)) == use {
			names = append(names, s.Name)
		}
	}
	return names
}

// ByHost returns a copy of the rows in the order of their hosts.
func ByHost(rows []Row) []Row {
	rows = slices.Clone(rows)
	show.Sort(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(a.hostIndex, b.hostIndex), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Port, b.Port))
	})
	return rows
}

// Count returns the number of services that the rows belong to.
func Count(rows []Row) int {
	type service struct {
		subject, name string
		kind          services.Kind
	}
	seen := map[service]bool{}
	for _, r := range rows {
		seen[service{r.Subject, r.Name, r.Kind}] = true
	}
	return len(seen)
}

type group int

const (
	down group = iota
	linked
	listening
	portless
)

func (r Row) group() group {
	switch {
	case r.Down():
		return down
	case r.Link != "":
		return linked
	case r.Port != 0:
		return listening
	}
	return portless
}

// listedPorts leaves out the ports that the kernel chose, unless the service has no others.
func listedPorts(s services.Service, q Query) []services.Port {
	all := slices.Concat(s.Ports, s.UnlistedPorts(q.Port))
	chosen := show.Only(all, func(p services.Port) bool {
		return !p.Ephemeral || p.Published || p.Protocol == procfs.TCP && !p.OnlyLoopback()
	})
	if q.All || q.Port != 0 || len(chosen) == 0 {
		return all
	}
	return chosen
}

// newRow describes a port of a service. holder is the service itself, or the container that publishes the port for it.
func newRow(h services.Host, s, holder services.Service, p services.Port) Row {
	row := Row{
		Name: s.Name, Host: cmp.Or(h.Name, h.Who), VMID: h.VMID, Node: h.Node, Cluster: h.Cluster, Subject: h.Subject, Who: h.Who,
		Kind: s.Kind, State: s.State, Condition: s.Condition(), StartedAt: timestamp(s.StartedAt), LastSeenAt: timestamp(s.LastSeen),
		Unhealthy: s.State == services.Running && s.Container != nil && s.Container.Health == "unhealthy",
	}
	if s.Container != nil && row.LastSeenAt == "" && (s.State == services.Stopped || s.State == services.Failed) {
		row.LastSeenAt = s.Container.FinishedAt
	}
	if s.Kind != services.BarePort && s.Kind != services.Program {
		row.Unit = s.Unit
	}
	row.hasUnreadLANPorts = s.LANAddress.IsValid() && s.Sockets == nil && !row.Down()
	if p.Number == 0 {
		row.Endpoint = model.IPText(s.LANAddress)
		return row
	}
	row.Port, row.Protocol = int(p.Number), p.Protocol
	row.Listen, row.Endpoint = listenAddresses(p), endpoint(h, p)
	if !row.Down() {
		row.Link = h.Link(holder, p)
		row.Reach = cmp.Or(p.Reach, show.Either(p.OnlyLoopback(), services.Loopback, services.ReachUnknown))
		row.ReachReason = p.ReachReason
	}
	return row
}

func timestamp(t time.Time) string { return show.If(!t.IsZero(), show.At(t.Unix())) }

func listenAddresses(p services.Port) []string {
	if slices.ContainsFunc(p.Addresses, netip.Addr.IsUnspecified) {
		return []string{"*"}
	}
	return show.Texts(p.Addresses)
}

// endpoint names one address of a port, preferably the host's first.
func endpoint(h services.Host, p services.Port) string {
	onAll := slices.ContainsFunc(p.Addresses, netip.Addr.IsUnspecified)
	candidates := slices.Concat(
		show.Only(h.Addresses, func(a netip.Addr) bool { return onAll || slices.Contains(p.Addresses, a) }),
		show.Only(p.Addresses, func(a netip.Addr) bool { return !onAll && !a.IsLoopback() }),
		show.Only(p.Addresses, func(netip.Addr) bool { return !onAll }),
	)
	text := fmt.Sprintf("*:%d", p.Number)
	if len(candidates) > 0 {
		text = netip.AddrPortFrom(candidates[0], p.Number).String()
	}
	return text + show.If(p.Protocol != procfs.TCP, "/"+string(p.Protocol))
}
