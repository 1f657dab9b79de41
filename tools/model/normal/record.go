// Package normal learns what is steadily present on each host, and finds what has since gone
// missing. It is pure: package baseline stores its data. docs/scans.md describes the baseline.
package normal

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// Version is that of the stored format.
const Version = 1

const (
	day = 24 * time.Hour
	// forgetHostAfter applies to a host that no scan lists, and whose cluster does not answer.
	forgetHostAfter = 90 * day
	// acceptedFor is how long an accepted loss stays on record, so that watch sees the acceptance
	// instead of a recovery.
	acceptedFor = 2 * day
	// mostItems bounds each list of a record, whatever a guest runs.
	mostItems = 256
)

// A Baseline is what earlier scans of one profile saw. Its records are never modified.
type Baseline struct {
	Version int `json:"version"`
	// RebuiltAt is when it replaced a damaged file.
	RebuiltAt time.Time `json:"rebuilt_at,omitzero"`
	// Hosts is keyed by [services.Host.Place].
	Hosts map[string]Record `json:"hosts"`
}

// A Record is what is known of one host.
type Record struct {
	Identity    string            `json:"identity,omitempty"`
	Traits      services.Traits   `json:"traits,omitzero"`
	ListedAt    time.Time         `json:"listed_at"`
	Addresses   []netip.Addr      `json:"addresses,omitempty"`
	Former      []FormerAddress   `json:"former_addresses,omitempty"`
	Passthrough []string          `json:"passthrough,omitempty"`
	Services    []service         `json:"services,omitempty"`
	Containers  []container       `json:"containers,omitempty"`
	Mounts      []equipment       `json:"mounts,omitempty"`
	Devices     []equipment       `json:"devices,omitempty"`
	Connections []connection      `json:"connections,omitempty"`
	Routes      []routes.Route    `json:"routes,omitempty"`
	GoneRoutes  []routes.Route    `json:"gone_routes,omitempty"`
	Tunnels     []services.Tunnel `json:"tunnels,omitempty"`
	// Reachable lists the steady ports to which the firewall has admitted someone.
	Reachable []portID `json:"reachable,omitempty"`
	// ClosedPorts lists the ports that Services no longer has, with their last owners.
	ClosedPorts []portOwner `json:"closed_ports,omitempty"`
	// Settings are those of a guest, and Edits the recent differences between scans in those and in Routes.
	Settings services.Settings `json:"settings,omitempty"`
	Edits    []Edit            `json:"edits,omitempty"`
	// Replaced holds the signs of what has got a successor, and since when.
	Replaced map[string]time.Time `json:"replaced,omitempty"`
}

// A sighting says when something was there.
type sighting struct {
	FirstSeen    time.Time `json:"first_seen"`
	LastSeen     time.Time `json:"last_seen"`
	MissingSince time.Time `json:"missing_since,omitzero"`
	// LostAs is the key of the loss that reports it.
	LostAs     string    `json:"lost_as,omitempty"`
	AcceptedAt time.Time `json:"accepted_at,omitzero"`
}

func firstSighting(now time.Time) sighting { return sighting{FirstSeen: now, LastSeen: now} }

func (s sighting) again(now time.Time) sighting {
	return sighting{FirstSeen: s.FirstSeen, LastSeen: now}
}

func (s sighting) span() time.Duration { return s.LastSeen.Sub(s.FirstSeen) }

func (s sighting) lost() bool { return s.LostAs != "" }

func (s sighting) accepted() bool { return !s.AcceptedAt.IsZero() }

func (s sighting) acceptanceOver(now time.Time) bool {
	return s.accepted() && now.Sub(s.AcceptedAt) >= acceptedFor
}

type serviceID struct {
	Kind services.Kind `json:"kind"`
	Unit string        `json:"unit"`
}

func idOf(s services.Service) serviceID { return serviceID{s.Kind, s.Unit} }

func (id serviceID) isContainer() bool {
	return id.Kind == services.Docker || id.Kind == services.Podman
}

type service struct {
	serviceID
	sighting
	Name      string    `json:"name"`
	Programs  []string  `json:"programs,omitempty"`
	StartedAt time.Time `json:"started_at,omitzero"`
	// WithHost is set once it was seen to start with its host.
	WithHost bool   `json:"with_host,omitempty"`
	Steady   bool   `json:"steady,omitempty"`
	Ports    []port `json:"ports,omitempty"`
}

type portID struct {
	Protocol procfs.Protocol `json:"protocol"`
	Number   uint16          `json:"number"`
}

func portIDOf(p services.Port) portID { return portID{p.Protocol, p.Number} }

type port struct {
	portID
	sighting
	Addresses []netip.Addr `json:"addresses"`
	Published bool         `json:"published,omitempty"`
	// Late is set if the process was seen without the port, so that its age says nothing about it.
	Late bool `json:"late,omitempty"`
	// Likely is set if the port is taken to be as old as its steady process.
	Likely bool `json:"likely,omitempty"`
}

func (p port) confirmed() bool { return p.span() >= steadyAfter }

func (p port) expected() bool { return p.Likely || p.confirmed() }

func (p port) model() services.Port {
	return services.Port{Protocol: p.Protocol, Number: p.Number, Addresses: p.Addresses, Published: p.Published}
}

func (s service) expectedPorts() []port { return show.Only(s.Ports, port.expected) }

// For returns the record of a host. A guest that reuses a VMID has none. b may be nil.
func (b *Baseline) For(h services.Host) (r Record, ok bool) {
	if b == nil {
		return r, false
	}
	r, ok = b.Hosts[h.Place]
	if !ok {
		r, ok = b.Hosts[h.Subject] // a description does not name its cluster
	}
	if !r.describes(h) {
		return Record{}, false
	}
	return r, ok
}

// ExpectsAnything reports whether the host has anything steady.
func (r Record) ExpectsAnything() bool {
	return slices.ContainsFunc(r.Services, func(s service) bool { return s.Steady }) ||
		slices.ContainsFunc(slices.Concat(r.Mounts, r.Devices), equipment.steady)
}

// Learn returns the baseline after a scan that listed these hosts. b may be nil.
func (b *Baseline) Learn(hosts []services.Host, now time.Time) *Baseline {
	now = now.UTC().Truncate(time.Second)
	next := &Baseline{Version: Version, Hosts: make(map[string]Record, len(hosts))}
	if b != nil {
		next.RebuiltAt = b.RebuiltAt
		maps.Copy(next.Hosts, b.Hosts)
	}
	listed, clusters := map[string]bool{}, map[string]bool{}
	var learned []services.Host
	for _, h := range hosts {
		listed[h.Place] = true
		clusters[model.ThingOf(h.Place).Cluster] = true
		record, known := b.For(h)
		if record.isNewerThan(now) || !known && !isComparable(h) {
			continue
		}
		edits, settings := record.EditsUntil(h, now), record.Settings
		record, _ = Compare(record, h, now)
		record.Edits, record.Settings = edits, show.Either(h.Settings != nil, h.Settings, settings)
		if isComparable(h) {
			record.Containers = (&comparison{host: h, now: now}).learnContainers(record.Containers)
		}
		record.Routes = h.Routes[:min(len(h.Routes), mostRoutes)] // they include the remembered ones
		record.GoneRoutes = recentlyGone(h.GoneRoutes, now)
		record.Tunnels = learnTunnels(h.Tunnels, now)
		record.Reachable = record.reachable(h)
		next.Hosts[h.Place] = record
		learned = append(learned, h)
	}
	maps.DeleteFunc(next.Hosts, func(place string, r Record) bool {
		removed := clusters[model.ThingOf(place).Cluster] && !r.isNewerThan(now)
		return !listed[place] && (removed || now.Sub(r.ListedAt) > forgetHostAfter)
	})
	next.learnConnections(learned, now)
	return next
}

// isNewerThan reports whether a scan that began later has already been learned. A larger
// difference means that the clock was set back.
func (r Record) isNewerThan(now time.Time) bool {
	return r.ListedAt.After(now) && r.ListedAt.Sub(now) < time.Hour
}

// Accept returns the baseline in which the loss with a key, or that of the route for a host name, is
// normal. ok is false if the host has no such loss.
func (b *Baseline) Accept(place, key string, now time.Time) (next *Baseline, ok bool) {
	if b == nil || key == "" {
		return b, false
	}
	accept := func(s *sighting) {
		if s.LostAs == key {
			s.AcceptedAt = now.UTC().Truncate(time.Second)
			ok = true
		}
	}
	r := b.Hosts[place]
	r.Services, r.Mounts, r.Devices = slices.Clone(r.Services), slices.Clone(r.Mounts), slices.Clone(r.Devices)
	for i := range r.Services {
		s := &r.Services[i]
		accept(&s.sighting)
		s.Ports = slices.Clone(s.Ports)
		for j := range s.Ports {
			accept(&s.Ports[j].sighting)
		}
	}
	for _, list := range [][]equipment{r.Mounts, r.Devices} {
		for i := range list {
			accept(&list[i].sighting)
		}
	}
	if kept := show.Only(r.GoneRoutes, func(gone routes.Route) bool { return gone.Host != key }); len(kept) < len(r.GoneRoutes) {
		r.GoneRoutes, ok = kept, true
	}
	if !ok {
		return b, false
	}
	next = &Baseline{Version: Version, RebuiltAt: b.RebuiltAt, Hosts: maps.Clone(b.Hosts)}
	next.Hosts[place] = r
	return next, true
}

// Recall fills a host with what is normal for it: its steady services, mounts and devices, and
// its regular connections. Of the others, it adds those of a service and those to a database or the like.
func (r Record) Recall(h services.Host) services.Host {
	h.Addresses, h.Routes, h.GoneRoutes, h.Tunnels = r.Addresses, r.Routes, r.GoneRoutes, r.Tunnels
	for _, s := range r.Services {
		if !s.Steady || s.accepted() {
			continue
		}
		ports := show.Only(s.Ports, func(p port) bool { return p.expected() && !p.accepted() })
		h.Services = append(h.Services, services.Service{
			Name: s.Name, Kind: s.Kind, Unit: s.Unit, State: services.Unknown, Programs: s.Programs,
			Ports: show.Each(ports, port.model), LastSeen: s.LastSeen,
		})
	}
	for _, c := range r.Containers {
		if c.LANAddress.IsValid() {
			h.FormerlyOnLAN = append(h.FormerlyOnLAN, services.Service{Name: c.Unit, Kind: c.Kind, Unit: c.Unit, State: services.Unknown, LANAddress: c.LANAddress})
		}
	}
	for _, m := range show.Only(r.Mounts, equipment.isNormal) {
		h.Mounts = append(h.Mounts, services.Mount{Target: m.ID, Type: m.Name, Server: m.Server})
	}
	for _, d := range show.Only(r.Devices, equipment.isNormal) {
		h.Devices = append(h.Devices, services.Device{ID: d.ID, Name: d.Name})
	}
	for _, c := range r.Connections {
		ofService := !c.Inbound && slices.ContainsFunc(r.Services, func(s service) bool { return s.Unit == c.Unit })
		if c.isRegular() || ofService || (services.Service{}).IsBackend(services.Port{Number: c.Port}) {
			h.Connections = append(h.Connections, services.Connection{
				Inbound: c.Inbound, Peer: c.Peer, Port: c.Port, Unit: c.Unit, PeerUnit: c.PeerUnit, LastSeen: c.LastSeen, Once: !c.isRegular(),
			})
		}
	}
	return h
}

func capped[T any](list []T) []T { return list[:min(len(list), mostItems)] }
