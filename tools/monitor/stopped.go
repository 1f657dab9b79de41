package monitor

import (
	"cmp"
	"maps"
	"time"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
)

// A stopped guest gets no probes, so only its node can say that it has started again.

// recentlyStopped is how long the node is asked every minute. Glances go on after that.
const recentlyStopped = 24 * time.Hour

func (m *monitor) noteStoppedGuests(scanned []*uptime.Site) {
	before := m.stoppedSince
	m.stoppedSince = map[string]time.Time{}
	for _, site := range scanned {
		for _, e := range site.Endpoints() {
			if site.Watched && e.GuestIsOff() {
				m.stoppedSince[e.Host.Subject] = cmp.Or(before[e.Host.Subject], m.now)
			}
		}
	}
}

// checkStoppedGuests brings the scan forward if one of them runs. It reads only the cluster's files.
func (m *monitor) checkStoppedGuests() {
	m.guestsAt = m.now.Add(time.Minute)
	recent := maps.Clone(m.stoppedSince)
	maps.DeleteFunc(recent, func(_ string, since time.Time) bool { return m.now.Sub(since) > recentlyStopped })
	if len(recent) == 0 {
		return
	}
	m.scanningSince = m.now
	m.start(m.awake, func(j job) {
		j.withSession(j.ctx, func(s *session.Session) {
			inv, _ := collect.ReadInventoryIfAny(s, 0) // the next glance notices a node that does not answer
			for subject, guest := range sites.Guests(s, cmp.Or(inv, &inventory.Inventory{})) {
				if !recent[subject].IsZero() && guest.Status == model.Running {
					j.apply(func() { m.scanAt = m.now })
				}
			}
		})
	}, func() { m.scanningSince = time.Time{} })
}
