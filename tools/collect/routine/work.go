package routine

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Work finds operations on demand, mostly from what a scan has already read. What cannot be read
// explains nothing. It is not safe for concurrent use.
type Work struct {
	s      *session.Session
	inv    *inventory.Inventory
	hosts  map[string]*services.Host // by subject, as are the other maps
	guests map[string]*inventory.Place
	nodes  map[string]*node
}

// Find returns the work in an inventory. hosts are the machines that were examined.
func Find(s *session.Session, inv *inventory.Inventory, guests []*inventory.Place, hosts []services.Host) *Work {
	w := &Work{
		s: s.Isolated(), inv: inv, guests: map[string]*inventory.Place{}, nodes: map[string]*node{},
		hosts: model.Index(hosts, func(h *services.Host) string { return h.Subject }),
	}
	for _, p := range guests {
		w.guests[p.Subject()] = p
	}
	w.listNodes()
	return w
}

// Explain returns the findings with those that the work explains lowered to information, and with
// one for each node that is shutting down or on its way back.
func (w *Work) Explain(j judge.Judge, findings []judge.Finding) []judge.Finding {
	all := show.Each(findings, show.Ptr)
	for _, f := range all {
		if f.Severity == judge.Info && f.During == "" {
			continue
		}
		if op := cmp.Or(w.behindOwn(f), w.behindShared(f)); op != nil {
			f.ExpectedDuring(op.text)
		} else if n := w.nodes[f.Subject]; n != nil && f.SaysDown() && w.powerOf(n).stage == missing {
			f.NotBackSince(w.powerOf(n).since)
		}
	}
	for subject, n := range w.nodes {
		if w.hosts[subject] != nil {
			all = append(all, w.notice(j, n))
		}
	}
	return judge.Findings(all...)
}

// On describes the operation that interrupts a machine, or returns "".
func (w *Work) On(subject string) string {
	if op := w.causing(servicesDown, subject); op != nil {
		return op.text
	}
	return ""
}

// IsBooting reports whether a machine runs, and is excused only because it has just started.
func (w *Work) IsBooting(subject string) bool {
	op := w.causing(servicesDown, subject)
	return op != nil && op.effects == justStarted
}

// Interrupted returns a test for faults that the work can conceal: all those of a machine that is
// being stopped or started, and those of services that have had no time to fail again. It keeps
// nothing of the session alive.
func (w *Work) Interrupted() func(code, subject string) bool {
	machines := map[string]effect{}
	backupServers := show.Each(w.s.BackupServers, func(e *session.Entry) string { return model.HostSubject(e.Dest) })
	for _, subject := range slices.AppendSeq(backupServers, maps.Keys(w.hosts)) {
		for _, op := range w.operationsOn(subject) {
			if op.effects&servicesDown != 0 {
				machines[subject] |= op.effects
			}
		}
	}
	return func(code, subject string) bool {
		effects := machines[model.MachineOf(subject)]
		return effects&down != 0 || effects != 0 && judge.Known(code) && judge.RuleOf(code).During&(servicesDown|teardown) != 0
	}
}

// Shutdowns returns what a later scan must know, if it finds that a host no longer answers.
func (w *Work) Shutdowns() (all []history.Shutdown) {
	for _, n := range w.nodes {
		p := n.power
		hangs := p != nil && p.stage == missing && w.closedLogins(n) // if forgotten, it would count as a new shutdown
		if p == nil || p.stage != shuttingDown && p.stage != away && !hangs {
			continue
		}
		for _, host := range append(w.hostsIn(n), n.host) {
			all = append(all, history.Shutdown{Host: host, Node: p.name, Since: p.since})
		}
	}
	show.Sort(all, func(a, b history.Shutdown) int { return cmp.Compare(a.Host, b.Host) })
	return all
}

// behindOwn returns the operation on a finding's own machine that explains it, or nil.
func (w *Work) behindOwn(f *judge.Finding) *operation {
	effects := judge.RuleOf(f.Code).During
	switch {
	case effects == 0:
		return nil
	case f.IsCrash():
		effects = teardown
	}
	return w.causing(effects, model.MachineOf(f.Subject))
}

// causing returns an operation that has one of the effects on a machine, or nil.
func (w *Work) causing(effects effect, subject string) *operation {
	return model.Find(w.operationsOn(subject), func(op operation) bool { return op.effects&effects != 0 })
}

func (w *Work) operationsOn(subject string) (ops []operation) {
	if p := w.guests[subject]; p != nil {
		ops = w.onGuest(p)
	} else if n := w.nodes[subject]; n != nil {
		ops = []operation{w.powerOf(n).operation()}
	}
	if h := w.hosts[subject]; h != nil && w.within(bulkLimit, h.InstallingSince) {
		ops = append(ops, operation{h.Who + " is installing packages", servicesDown | packages | clients})
	}
	return ops
}

// within also bounds a time in the future, so that a wrong clock excuses nothing for long.
func (w *Work) within(limit time.Duration, since time.Time) bool {
	return w.s.Judged.Sub(since).Abs() < limit
}

// read returns the zero value if the machine or the command is unavailable.
func read[T any](w *Work, e *session.Entry, command string, parser func([]byte) (T, []parse.Note, error)) (value T) {
	if e != nil {
		value, _ = session.Hear(w.s, e, command, parser)
	}
	return value
}

func unix(seconds int64) time.Time { return time.Unix(seconds, 0).UTC() }
