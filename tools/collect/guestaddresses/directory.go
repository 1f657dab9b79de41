// Package guestaddresses knows the addresses of guests: those in their configurations, those that this
// call has read, and those that earlier calls have stored. It also remembers which addresses nodes and
// other devices have used.
package guestaddresses

import (
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Directory is safe for concurrent use. All those of one call share what they learn.
type Directory struct {
	s   *session.Session
	inv *inventory.Inventory
	*memory
	// avoidsSockets is set if a container's addresses come from its routing tables where those have any.
	avoidsSockets bool
}

type memory struct {
	mu          sync.Mutex
	records     map[string]record
	unsaved     []update
	unsavedUses []Use
	unsavedNICs []nicChange
	nodeSubnets []netip.Prefix // those in which a node has an address
	saveFailed  atomic.Bool
	sightings
}

// Open sends no command.
func Open(s *session.Session, inv *inventory.Inventory) Directory {
	type key struct{}
	d := Directory{s: s, inv: inv}
	d.memory, _ = session.Once(s, key{}, func() (*memory, error) {
		records, _ := d.load()
		return &memory{records: records, sightings: newSightings()}, nil
	})
	return d
}

// Guests returns all guests but templates.
func Guests(inv *inventory.Inventory) []*inventory.Place {
	return show.Only(slices.Concat(show.Each(inv.Clusters, inv.Places)...), func(p *inventory.Place) bool { return !p.Template })
}

func (d Directory) recordOf(p *inventory.Place) record {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.records[keyOf(p)].of(p)
}

// Learn takes all that a source has for a guest. It ignores a nil guest, which is a Docker host.
func (d Directory) Learn(p *inventory.Place, source Source, entries []Entry) {
	d.learn(update{guest: p, source: source, entries: entries})
}

func (d Directory) learn(u update) {
	if u.guest == nil || u.guest.Config == nil {
		return
	}
	d.change(func() {
		d.apply(d.records, u)
		d.unsaved = append(d.unsaved, u)
	})
}

// A Sighting is an entry with its source.
type Sighting struct {
	Entry
	Source Source
	// IsLive is set if this call saw it in use.
	IsLive bool
}

// Of returns what a guest has or had beyond its configuration, with the latest sighting of each of its
// own addresses.
func (d Directory) Of(p *inventory.Place) (all []Sighting) {
	r := d.recordOf(p)
	if _, isRead := r[IPv4]; !isRead && !IsStatic(p) {
		r[IPv4] = reading{Entries: d.inBaseline(p)}
	}
	configured := configuredAddresses(p)
	for _, source := range []Source{Containers, IPv4, IPv6, Neighbour, Lease, Networks, DHCP, DNS} {
		for _, e := range r[source].Entries {
			seen := Sighting{e, source, r[source].isLive && !e.Former && p.Status == model.Running}
			earlier := model.Find(all, func(s Sighting) bool { return s.Address == e.Address && (s.Source.IsOwn() || !s.Former) })
			switch {
			case !source.IsOwn():
				all = append(all, seen)
			case e.Configured, slices.Contains(configured, e.Address):
			case earlier == nil:
				all = append(all, seen)
			case earlier.Source.IsOwn() && e.SeenAt.After(earlier.SeenAt): // an ipvlan container has its guest's MAC
				seen.Floating = earlier.Floating
				*earlier = seen
			}
		}
	}
	return all
}

// Describe says who has or had an address, and when.
func (d Directory) Describe(p *inventory.Place, seen Sighting) string {
	who := show.Join(" in ", seen.What, p.Who())
	switch date := seen.SeenAt.In(d.s.Begun.Location()); {
	case seen.IsLive:
		return who
	case date.IsZero():
		return "last used by " + who
	case seen.Source.IsSetting():
		return who + ", whose settings were read " + show.Ago(*show.AgeS(d.s.Begun, date.Unix()))
	case p.Status == model.Running && !seen.Former:
		return who + ", seen " + show.Ago(*show.AgeS(d.s.Begun, date.Unix()))
	case date.Year() != d.s.Begun.Year():
		return "last used by " + who + date.Format(" on 2 January 2006")
	default:
		return "last used by " + who + date.Format(" on 2 January")
	}
}

// inBaseline returns what the scans of releases without this package have seen.
func (d Directory) inBaseline(p *inventory.Place) (entries []Entry) {
	type key struct{ inv *inventory.Inventory }
	hosts, _ := session.Once(d.s, key{d.inv}, func() (map[string]*services.Host, error) {
		return model.Index(survey.Hosts(d.s, d.inv), func(h *services.Host) string { return h.Place }), nil
	})
	known, _ := baseline.Load(d.s.Isolated()).For(model.ValueOr(hosts[keyOf(p)], services.Host{}))
	var seenAt time.Time
	for _, service := range known.Services {
		if service.LastSeen.After(seenAt) {
			seenAt = service.LastSeen
		}
	}
	return show.Each(known.Addresses, func(a netip.Addr) Entry { return Entry{Address: a, SeenAt: seenAt} })
}

func nicsOf(p *inventory.Place) []parse.GuestNIC {
	if p.Config == nil {
		return nil
	}
	return p.Config.Current.NICsAndIPConfigs()
}

func configuredAddresses(p *inventory.Place) (addresses []netip.Addr) {
	for _, nic := range nicsOf(p) {
		addresses = append(addresses, show.Each(nic.Prefixes(), netip.Prefix.Addr)...)
	}
	return addresses
}

// UsesDHCP reports whether a guest's configuration asks for a lease.
func UsesDHCP(p *inventory.Place) bool {
	return slices.ContainsFunc(nicsOf(p), func(n parse.GuestNIC) bool { return n.IPv4Mode == "dhcp" })
}

// IsStatic reports whether a guest's configuration has addresses, and asks for no others.
func IsStatic(p *inventory.Place) bool { return configuredAddresses(p) != nil && !UsesDHCP(p) }
