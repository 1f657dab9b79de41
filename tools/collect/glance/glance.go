// Package glance notices cheaply that a scan is out of date: a guest, a service or a container has come
// or gone. It reads only lists of processes, and starts Perl once for each VM that has containers or a tunnel.
package glance

import (
	"cmp"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
)

// A Verdict says how the machines compare with the last scan.
type Verdict int

// The verdicts.
const (
	Same Verdict = iota
	// Doubtful may be an update or a short job. Another look soon after decides.
	Doubtful
	Changed
)

// A thing is a machine in a state, or something that runs on it.
type thing struct {
	machine string
	state   services.State
	unit    string
	// pid tells a container from itself after a restart.
	pid procfs.PID
	// socket is set instead of the rest for a possible connection of a tunnel.
	socket procfs.Inode
}

// A picture is what runs.
type picture struct {
	things map[thing]bool
	// read holds the machines whose processes were read.
	read map[string]bool
}

// A Watch remembers the last scan. The zero value is that of a scan which could read nothing.
type Watch struct {
	scanned picture
	// entered holds the VMs with containers or a tunnel.
	entered map[string]bool
	tunnels map[string]tunnelWatch
	doubts  map[thing]bool
}

// Of starts from the hosts of a scan.
func Of(hosts []services.Host, now time.Time) *Watch {
	w := &Watch{scanned: pictureOf(hosts), entered: map[string]bool{}, tunnels: map[string]tunnelWatch{}}
	for _, h := range hosts {
		w.entered[h.Subject] = len(h.Runtimes)+len(h.Tunnels) > 0
		w.tunnels[h.Subject] = tunnelWatch{h.Tunnels, h.CloudflaredInodes}
		for _, s := range h.Services {
			const steadyAfter = 10 * time.Minute
			if c := s.Container; c != nil && c.Lasted > 0 && now.Sub(s.StartedAt) < steadyAfter {
				delete(w.scanned.things, thingOf(h, s)) // the scan knows that it keeps crashing
			}
		}
	}
	return w
}

func thingOf(h services.Host, s services.Service) thing {
	const shortID = 12 // the name of a container whose runtime was not asked
	if s.Kind != services.Docker && s.Kind != services.Podman {
		return thing{machine: h.Subject, unit: s.Unit}
	}
	id := s.Unit
	if s.Container != nil {
		id = s.Container.ID
	}
	return thing{machine: h.Subject, unit: id[:min(len(id), shortID)], pid: s.PID}
}

func pictureOf(hosts []services.Host) picture {
	p := picture{map[thing]bool{}, map[string]bool{}}
	for _, h := range hosts {
		p.things[thing{machine: h.Subject, state: h.State}] = true
		p.read[h.Subject] = h.InitPID != 0 && h.Has(services.ProcessesPart)
		for _, s := range h.Services {
			if s.PID != 0 && !s.Plumbing && s.Kind != services.Program {
				p.things[thingOf(h, s)] = true
			}
		}
	}
	return p
}

// Look reads the machines and compares them. inv is nil if no node has answered.
func (w *Watch) Look(s *session.Session, inv *inventory.Inventory) Verdict {
	isEntered := func(p *inventory.Place) bool { return p.Type != "qemu" || w.entered[p.Subject()] }
	return w.compare(survey.Processes(s, cmp.Or(inv, &inventory.Inventory{}), isEntered))
}

// compare counts a difference once two looks in a row have it.
func (w *Watch) compare(hosts []services.Host) (verdict Verdict) {
	now, doubts := pictureOf(hosts), map[thing]bool{}
	for _, pair := range [][2]picture{{w.scanned, now}, {now, w.scanned}} {
		for t := range pair[0].things {
			if !pair[1].things[t] && (t.unit == "" || pair[1].read[t.machine]) {
				doubts[t] = true
			}
		}
	}
	for _, h := range hosts {
		if w.tunnels[h.Subject].hasLostAll(h) {
			return Changed
		}
		for _, t := range w.tunnels[h.Subject].newSockets(h) {
			doubts[t] = true
		}
	}
	wasDoubtful := len(w.doubts) > 0
	for t := range doubts {
		if w.doubts[t] {
			verdict = Changed
		}
	}
	if w.doubts = nil; len(doubts) > 0 && !wasDoubtful {
		w.doubts, verdict = doubts, Doubtful
	}
	return verdict
}
