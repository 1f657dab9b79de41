package watch

import (
	"cmp"
	"slices"
	"sync"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// measurements records the values that a scan compared with thresholds.
type measurements struct {
	judge  judge.Judge
	mu     sync.Mutex
	values map[judge.FindingRef][]float64
}

func newMeasurements(j judge.Judge) *measurements {
	return &measurements{judge: j, values: map[judge.FindingRef][]float64{}}
}

func (m *measurements) add(code, subject string, value float64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	ref := judge.FindingRef{Code: code, Subject: subject}
	m.values[ref] = append(m.values[ref], value)
}

func (m *measurements) of(code, subject string) []float64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.values[judge.FindingRef{Code: code, Subject: subject}]
}

// near reports whether a value only just missed the threshold of a severity.
func (m *measurements) near(code, subject string, severity judge.Severity) bool {
	return slices.ContainsFunc(m.of(code, subject), func(value float64) bool {
		return slices.Contains(m.judge.NearThresholds(code, value), severity)
	})
}

// destinations relates the SSH destinations of a profile to the nodes of a scan.
type destinations struct {
	// places maps the subjects of NODE_SILENT to host/DESTINATION. The subject depends on
	// whether another node answered, but the alert must be the same.
	places    map[string]string
	unreached map[string]bool   // by place
	probed    map[string]bool   // by place: other hosts that answered while no cluster did
	nodes     map[string]string // Proxmox names by destination
}

func destinationsOf(s *session.Session, inv *inventory.Inventory) destinations {
	d := destinations{places: map[string]string{}, unreached: map[string]bool{}, probed: map[string]bool{}, nodes: map[string]string{}}
	for _, e := range s.Nodes {
		place := model.HostSubject(e.Dest)
		d.unreached[place] = true
		if slices.Contains(inv.Unplaced, e) {
			d.places[model.HostSubject(e.Name())] = place
			continue
		}
		for _, c := range inv.Clusters {
			if node := c.NodeName(e.Dest); node != "" {
				_, err := c.At(node)
				d.unreached[place] = err != nil
				d.places[model.Subject(inv.Label(c), "node", node)] = place
				d.nodes[e.Dest] = node
			}
		}
	}
	d.assignOfflineNodes(inv)
	return d
}

// probeOthers reports the backup servers and Docker hosts that cannot be reached.
func (d destinations) probeOthers(s *session.Session, j judge.Judge) (silent []*judge.Finding) {
	hosts := slices.Concat(s.BackupServers, s.Dockers)
	for destination, answers := range scan.ProbeOtherHosts(s) {
		d.probed[model.HostSubject(destination)] = answers
		if !answers {
			e := hosts[slices.IndexFunc(hosts, func(e *session.Entry) bool { return e.Dest == destination })]
			silent = append(silent, scan.SilentHost(s, j, e, destination))
		}
	}
	return silent
}

// assignOfflineNodes assumes that unidentified destinations, such as addresses and aliases,
// belong to the offline nodes that have no destination. Only the heartbeat relies on this.
func (d destinations) assignOfflineNodes(inv *inventory.Inventory) {
	var offline []string
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			if model.Offline(c.State, node) && d.places[model.Subject(inv.Label(c), "node", node)] == "" {
				offline = append(offline, node)
			}
		}
	}
	for i := range min(len(offline), len(inv.Unplaced)) {
		d.nodes[inv.Unplaced[i].Dest] = offline[i]
	}
}

// observationOf takes only the record of a scan, because the observation outlives the rest.
func observationOf(s *session.Session, record judge.ScanRecord, d destinations, values *measurements) history.Observation {
	return history.Observation{
		Coverage: func(code, subject string) (bool, []string) {
			if code == history.UnreachableCode && d.unreached[subject] {
				return false, nil
			}
			if code == history.UnreachableCode && d.probed[subject] {
				return true, nil
			}
			return record.Coverage(code, subject)
		},
		Support: func(code, subject string) history.Support {
			reads, listed := record.Support(code, subject)
			return history.Support{Reads: reads, Listed: listed, Measurements: len(values.of(code, subject)), Present: record.Listed(code, subject)}
		},
		Undecided: record.Undecided,
		Reads:     record.Reads(),
		Near:      values.near,
		Gaps: show.Each(s.Gaps(), func(gap show.Problem) show.Problem {
			gap.Node = cmp.Or(d.nodes[gap.Node], gap.Node)
			return gap
		}),
	}
}
