package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// addSetup gives the rows their addresses, OS, privilege and devices. Observed addresses cost
// a round trip to each node, so they are read only on request.
func (l *GuestList) addSetup(s *session.Session, places map[string]*inventory.Place) {
	observe := s.Detailed || slices.Contains(s.Fields, "addresses")
	guests := show.Each(l.Items, func(g model.Guest) *inventory.Place { return places[g.Subject()] })
	known := guestaddresses.Open(s, inventory.Last(s))
	if observe {
		known.ReadFromNodes(guests)
		known.AskUnknownVMs(guests)
		known.Save()
		l.Hint = unknownAddressHint(s, known, guests)
	}
	lacksAddress := false
	for i, p := range guests {
		row, listed := &l.Items[i], known.Listed(p)
		row.GuestSetup = model.SetupOf(p.Config)
		row.Addresses, row.AddressAgeS = listed.Addresses, listed.AgeS
		lacksAddress = lacksAddress || listed.IsUnknown
		if !toolkit.InBrief(s) {
			row.GuestOptions = optionsOf(p)
		}
		if p.Status == model.Running && !toolkit.InBrief(s) {
			row.WaitsRatio = longestWait(p.In.State.RRD.Guests[p.VMID])
		}
	}
	if !toolkit.InBrief(s) {
		return
	}
	show.Without(l.Items, "onboot")
	if lacksAddress {
		l.Hint = "for addresses assigned by DHCP, use fields=vmid,name,addresses"
	}
	if toolkit.SizeOf(l.Items) > toolkit.MaxList*3/4 { // rows matter more than columns
		for i := range l.Items {
			l.Items[i].GuestSetup = model.GuestSetup{}
		}
		l.Hint = "for more columns, use fields=vmid,name,addresses,os_type,privileged,devices"
	}
}

// rankGuests orders the rows by what they take of their nodes now, as top does, and names the
// busiest.
func rankGuests(rows []model.Guest, places map[string]*inventory.Place, by string, compared comparison) (sentence string) {
	for i, g := range rows {
		if g.Status == model.Running {
			rows[i].WaitsRatio = longestWait(places[g.Subject()].In.State.RRD.Guests[g.VMID])
		}
	}
	inUse := func(g model.Guest) GuestInUse {
		return GuestInUse{
			Name: g.Name, VMID: g.VMID, Type: g.Type, Node: g.Node, State: g.Status,
			Used: g.MemoryUsedBytes, CPURatio: g.CPURatio, CPUCount: g.CPUCount, Waits: g.WaitsRatio,
		}
	}
	show.Sort(rows, func(a, b model.Guest) int {
		return cmp.Or(cmp.Compare(inUse(b).amount(by), inUse(a).amount(by)), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Name, b.Name))
	})
	return busiestNow(show.Each(rows, inUse), by, compared)
}
