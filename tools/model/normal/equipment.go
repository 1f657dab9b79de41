package normal

import (
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

const (
	// installedAfter is how long a mount or device must be in every scan.
	installedAfter = day
	// removableFor is the same for one that has come and gone, like a rotated backup disk.
	removableFor = 30 * day
	// forgetRemovableAfter is how long that is remembered in its absence.
	forgetRemovableAfter = 90 * day
)

// equipment is a mount or a device. Neither has a start time.
type equipment struct {
	ID string `json:"id"`
	sighting
	Name      string     `json:"name"`
	Server    netip.Addr `json:"server,omitzero"`
	Removable bool       `json:"removable,omitempty"`
}

func (e equipment) steady() bool {
	return e.span() >= show.Either(e.Removable, removableFor, installedAfter)
}

func (e equipment) isNormal() bool { return e.steady() && !e.accepted() }

// unplugged restarts the count of something that is absent without being missed.
func (e equipment) unplugged() equipment {
	e.sighting = firstSighting(e.LastSeen)
	e.MissingSince = e.LastSeen
	e.Removable = true
	return e
}

// ExpectedMounts returns those that the last scan has seen or missed, unless the owner has accepted their loss.
func (r Record) ExpectedMounts() (mounts []services.Mount) {
	for _, e := range r.Mounts {
		if !e.accepted() && (e.MissingSince.IsZero() || e.lost()) {
			mounts = append(mounts, services.Mount{Target: e.ID, Type: e.Name, Server: e.Server})
		}
	}
	return mounts
}

func (c *comparison) compareMounts(before []equipment) []equipment {
	if !c.host.Has(services.MountsPart) {
		return before
	}
	var current []equipment
	intermittent := map[string]bool{}
	for _, m := range c.host.Mounts {
		if m.OnDemand || m.Managed {
			intermittent[m.Target] = true
		} else {
			current = append(current, equipment{ID: m.Target, Name: m.Type, Server: m.Server})
		}
	}
	before = show.Only(before, func(e equipment) bool { return !intermittent[e.ID] })
	after, decided := c.compareEquipment(MountGone, before, current, func(equipment) bool { return false })
	c.MountsDecided = decided
	return after
}

func (c *comparison) compareDevices(before []equipment, passedBefore []string) (after []equipment, passed []string) {
	if c.host.Kind != services.Node || !c.host.Has(services.DevicesPart) {
		c.DevicesDecided = len(before) == 0
		return before, passedBefore
	}
	current := show.Each(c.host.Devices, func(d services.Device) equipment { return equipment{ID: d.ID, Name: d.Name} })
	// A VM that starts takes everything behind its PCI devices from the node.
	taken := slices.ContainsFunc(c.host.Passthrough, func(address string) bool { return !slices.Contains(passedBefore, address) })
	replaced := func(gone equipment) bool {
		return isDisk(gone) && slices.ContainsFunc(current, func(e equipment) bool {
			return isDisk(e) && !slices.ContainsFunc(before, func(known equipment) bool { return known.ID == e.ID })
		})
	}
	after, c.DevicesDecided = c.compareEquipment(DeviceGone, before, current, func(gone equipment) bool {
		if replaced(gone) {
			c.replace(equipmentSign(DeviceGone, gone.ID))
			return true
		}
		return taken && !gone.lost()
	})
	if c.Booting { // decide once it has started
		return after, passedBefore
	}
	return after, c.host.Passthrough
}

func isDisk(e equipment) bool { return strings.HasPrefix(e.ID, services.DiskPrefix) }

// compareEquipment reports the steady items that are absent and not excused.
func (c *comparison) compareEquipment(kind LossKind, before, current []equipment, excused func(equipment) bool) (after []equipment, decided bool) {
	decided = true
	current = capped(current)
	var absent []equipment
	for _, e := range before {
		i := slices.IndexFunc(current, func(now equipment) bool { return now.ID == e.ID })
		switch {
		case i >= 0:
			if !e.steady() && !e.MissingSince.IsZero() || e.accepted() {
				e.sighting, e.Removable = firstSighting(c.now), true
			}
			e.sighting, e.Name, e.Server = e.again(c.now), current[i].Name, current[i].Server
			after = append(after, e)
		case c.booting():
			if e.steady() {
				c.Booting, decided = true, false
			}
			after = append(after, e)
		case e.steady() && !e.acceptanceOver(c.now) && !excused(e):
			c.Losses = append(c.Losses, c.lose(&e.sighting, Loss{Kind: kind, Key: e.ID, Name: e.Name}))
			after = append(after, e)
		case c.now.Sub(e.LastSeen) < forgetRemovableAfter:
			absent = append(absent, e.unplugged())
		}
	}
	for _, e := range current {
		isKnown := func(known equipment) bool { return known.ID == e.ID }
		if !slices.ContainsFunc(after, isKnown) {
			e.sighting = firstSighting(c.now)
			after = append(after, e)
		}
	}
	return capped(append(after, absent...)), decided
}
