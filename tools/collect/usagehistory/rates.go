package usagehistory

import (
	"strconv"
	"sync"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// lastRates are a guest's newest sample, and the rates that ended with it.
type lastRates struct {
	mu     sync.Mutex
	sample parse.RRDGuest
	rates  model.GuestRates
}

// ReadGuestRates returns the disk and network rates of running guests. pvestatd publishes only counters,
// every ten seconds. The first call of a process compares them with the guest's history file, and later
// calls with the previous sample, for which they read nothing.
func ReadGuestRates(s *session.Session, guests []*inventory.Place) []model.GuestRates {
	slots := make(chan struct{}, historyReads)
	return concurrent.Each(guests, func(g *inventory.Place) model.GuestRates {
		sample := g.In.State.RRD.Guests[g.VMID]
		if sample.Time == nil {
			return model.GuestRates{}
		}
		last := session.KeptFor[lastRates](&s.Fleet.Memory, g.Subject())
		last.mu.Lock()
		defer last.mu.Unlock()
		if rates, isNewer := model.RatesBetween(last.sample, sample); isNewer {
			last.rates = rates
		} else if last.sample.Time == nil {
			slots <- struct{}{}
			defer func() { <-slots }()
			use := func(history parse.RRDHistory) { last.rates = model.RatesFromHistory(history, sample) }
			s.Tolerate(g.Node, readHistory(s, historyHost(g), "guest-history-month", strconv.Itoa(g.VMID), parse.ReadRRDMonth, use))
		}
		last.sample = sample
		return last.rates
	})
}
