package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/usagehistory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The orders of top by rate. In the list of guests, disk means how full it is.
const (
	byDiskRate    = "disk traffic"
	byNetworkRate = "network traffic"
)

// addRates gives the running guests their disk and network rates, and applies an order by one of them.
func (l *Guests) addRates(s *session.Session, by string) {
	running := show.Only(l.Items, func(g GuestInUse) bool { return g.State == model.Running })
	inv := inventory.Last(s)
	places := placesOf(running, slices.Concat(show.Each(inv.Clusters, inv.Places)...))
	rates := map[string]model.GuestRates{}
	for i, measured := range usagehistory.ReadGuestRates(s, places) {
		if model.HidesDiskTraffic(places[i].Config) && model.Positive(measured.DiskRate()) == nil {
			measured.DiskRead, measured.DiskWrite = nil, nil
		}
		rates[places[i].Subject()] = measured
	}
	for i, g := range l.Items {
		l.Items[i].GuestRates = rates[g.guest.Subject()]
	}
	if by == byDiskRate || by == byNetworkRate {
		show.Sort(l.Items, func(a, b GuestInUse) int { return cmp.Compare(b.amount(by), a.amount(by)) })
	}
}

// rateCell has a decimal only below 10, as [show.Size] has for larger units.
func rateCell(rate *int64) string {
	const kib = 1 << 10
	if rate != nil && *rate >= 10*kib && *rate < kib*kib {
		rate = new(*rate / kib * kib)
	}
	return show.If(rate != nil, show.Size(rate)+"/s")
}

// rateNote says what the rates are averages of. It is empty if there are none.
func rateNote(rows []GuestInUse) string {
	longest := int64(0)
	for _, g := range rows {
		longest = max(longest, model.ValueOr(g.RatePeriodS, 0))
	}
	const roundedFrom = 120
	if longest > roundedFrom { // which show.Long would round down
		longest += 59
	}
	return show.If(longest > 0, "DISK and NET add up both directions, averaged over at most "+show.Long(longest)+".")
}
