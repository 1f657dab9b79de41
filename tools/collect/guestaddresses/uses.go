package guestaddresses

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mostUsed bounds the addresses with which a device can fill the file.
const mostUsed = 20000

// A Use says that a device, node, guest or container had an address. Unlike a guest's record, it is not
// replaced by a reading that lacks it, because silence does not show that the address was given up.
type Use struct {
	Address netip.Addr `json:"-"`
	// Who is empty for an unknown device.
	Who string `json:"who,omitempty"`
	MAC string `json:"mac,omitempty"`
	// Node saw it, on its interface Dev unless that is empty.
	Node   string    `json:"node,omitempty"`
	Dev    string    `json:"dev,omitempty"`
	SeenAt time.Time `json:"seen_at"`
	// IsStale is set if the reply came at an unknown time before SeenAt.
	IsStale bool `json:"stale,omitempty"`
	// ByNode is set for an address of Node itself, and ByGuest if the interfaces of the guest with MAC will say
	// when it has given the address up.
	ByNode  bool `json:"by_node,omitempty"`
	ByGuest bool `json:"by_guest,omitempty"`
}

// uses holds the latest use of each address for each Dev.
type uses map[netip.Addr][]Use

// String says who had the address, and when.
func (u Use) String() string {
	who, when := cmp.Or(u.Who, show.Join(" with MAC ", "a device", u.MAC)), "at "
	if u.IsStale {
		when = "before "
	}
	return "last used by " + who + ", seen " + when + show.At(u.SeenAt.Unix())
}

// LearnUse takes a use that this call has seen. It ignores one outside the permitted networks.
func (d Directory) LearnUse(u Use) {
	if d.IsKept() && d.networkOf(u.Address).IsValid() {
		u.SeenAt = d.s.Begun.UTC()
		d.mu.Lock()
		defer d.mu.Unlock()
		d.unsavedUses = append(d.unsavedUses, u)
	}
}

func (all uses) add(u Use) {
	known := all[u.Address]
	isSameDevice := func(old Use) bool { return old.MAC == u.MAC && old.Who != "" && !old.ByGuest }
	addsNothing := u.Who == "" || u.ByGuest && u.IsStale
	if i := slices.IndexFunc(known, isSameDevice); i >= 0 && u.MAC != "" && addsNothing {
		named := known[i]
		named.Address, named.SeenAt, named.IsStale = u.Address, u.SeenAt, u.IsStale
		u = named
	}
	switch i := slices.IndexFunc(known, func(old Use) bool { return old.Dev == u.Dev }); {
	case known == nil && len(all) >= mostUsed:
	case i < 0:
		all[u.Address] = append(known, u)
	case u.IsStale && known[i].MAC == u.MAC && u.SeenAt.Sub(known[i].SeenAt) < 24*time.Hour: // the earlier time says more
	default:
		known[i] = u
	}
}

func (d Directory) expire(all uses) {
	for a, known := range all {
		all[a] = show.Only(known, func(u Use) bool { return d.s.Begun.Sub(u.SeenAt) < keepFormerFor || u.ByNode && d.mayBeOff(u.Node) })
	}
	maps.DeleteFunc(all, func(_ netip.Addr, known []Use) bool { return len(known) == 0 })
}

// mayBeOff is false for a node that answers, or is no longer part of the profile.
func (d Directory) mayBeOff(node string) bool {
	for _, c := range d.inv.Clusters {
		if slices.Contains(c.Nodes(), node) {
			_, err := c.At(node)
			return err != nil
		}
	}
	return len(d.inv.Unplaced) > 0
}

// EarlierUses returns what earlier calls have seen, oldest first.
func (d Directory) EarlierUses() (found []Use) {
	type key struct{}
	all, _ := session.Once(d.s, key{}, func() (uses, error) {
		all, _ := d.loadUses()
		return all, nil
	})
	for a, known := range all {
		for _, u := range known {
			if u.Address = a; !u.ByGuest || !d.isOutdated(u) {
				found = append(found, u)
			}
		}
	}
	show.Sort(found, func(x, y Use) int { return cmp.Or(x.SeenAt.Compare(y.SeenAt), cmp.Compare(x.Who, y.Who)) })
	return found
}

// isOutdated reports whether the guest of a use is gone, or its interfaces have been read since.
func (d Directory) isOutdated(u Use) bool {
	p := d.guestsByMAC()[u.MAC]
	if p == nil {
		return !d.mayBeOff(u.Node)
	}
	return !d.recordOf(p)[FamilyOf(u.Address)].At.Before(u.SeenAt)
}
