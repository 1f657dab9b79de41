package trace

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/hop"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A World reads the data of a trace on demand, and everything once.
type World struct {
	Session   *session.Session
	Inv       *inventory.Inventory
	Directory *locate.Directory
	// Judge builds the commands of advice. It is zero for a caller that shows none.
	Judge judge.Judge
	// Effort limits what is read of a connection.
	Effort hop.State
	// failingContainers holds, for each machine, the containers whose sites are down.
	failingContainers map[string][]string
	// RunChecks may be costly. Examined holds its results, and must not be nil.
	RunChecks func(*locate.Machine) judge.DiagnosisFacts
	Examined  map[*locate.Machine]judge.DiagnosisFacts
	// Listed returns some of the entries of devices, with the results of their probes.
	Listed func(isWanted func(*uptime.Site) bool) []*uptime.Site

	graph        deps.Graph
	graphEntered int // the machines that had been entered when graph was built, or 0
}

func (w *World) examine(m *locate.Machine) judge.DiagnosisFacts {
	if _, done := w.Examined[m]; !done {
		w.Examined[m] = w.RunChecks(m)
	}
	return w.Examined[m]
}

// problemsOf includes a duplicate address, which is reported only for one of the machines that have it.
func (w *World) problemsOf(m *locate.Machine) []judge.RootCause {
	facts := w.examine(m)
	problems := judge.Diagnose(facts).Causes
	for _, f := range show.Only(facts.Findings, func(f judge.Finding) bool { return f.Subject != m.Subject && isDuplicateOf(m, f) }) {
		facts.Subject = f.Subject
		problems = append(problems, show.Only(judge.Diagnose(facts).Causes, func(c judge.RootCause) bool { return c.Code == f.Code && c.Key == f.Key })...)
	}
	return problems
}

// isDuplicateOf reports whether a finding says that another running machine has one of m's addresses.
func isDuplicateOf(m *locate.Machine, f judge.Finding) bool {
	own := show.Each(m.Addresses, netip.Addr.String)
	if m.Guest != nil && m.Guest.Config != nil {
		own = append(own, show.Each(m.Guest.Config.Current.AllNICs(), func(nic parse.GuestNIC) string { return nic.MAC })...)
	}
	return (f.Code == "IP_DUPLICATE" || f.Code == "MAC_DUPLICATE") && f.Severity == judge.Critical && m.State == services.Running &&
		model.ThingOf(f.Subject).Cluster == m.Cluster && slices.ContainsFunc(own, func(a string) bool { return strings.EqualFold(a, f.Key) })
}

// Enter returns a machine with its services, or nil if there is none with that subject.
func (w *World) Enter(subject string) *locate.Machine {
	m := w.Directory.Machine(subject)
	if m != nil {
		w.Directory.Enter(m)
	}
	return m
}

// Graph returns the dependencies that follow from the machines entered so far.
func (w *World) Graph() deps.Graph {
	if entered := w.Directory.Entered(); entered != w.graphEntered {
		w.graph, w.graphEntered = deps.Collect(w.Session, w.Inv, w.Directory.Hosts()), entered
	}
	return w.graph
}

// MountTables has nil for a process that cannot be read. A node shows only those of its LXC guests.
func (w *World) MountTables(m *locate.Machine, pids []procfs.PID) [][]parse.GuestMount {
	return concurrent.Each(pids, func(pid procfs.PID) []parse.GuestMount {
		if m.Kind != services.LXC || pid == 0 {
			return nil
		}
		e, err := m.Guest.In.At(m.Node)
		if err != nil {
			return nil
		}
		table, err := session.Hear(w.Session.Isolated(), e, "lxc-mountinfo", parse.GuestMounts, strconv.Itoa(int(pid)), strconv.Itoa(m.VMID))
		if err != nil || len(table) == 0 { // the process may have ended
			return nil
		}
		return table
	})
}
