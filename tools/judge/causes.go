package judge

import (
	"cmp"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// A fault is the most specific finding about one problem, and the findings that follow from it.
type fault struct {
	cause    Finding
	symptoms []Finding
	severity Severity // the worst of all its findings
}

// faultsOf groups warnings and critical findings by cause, most urgent first.
func faultsOf(all []Finding) []fault {
	findings := show.Only(all, func(f Finding) bool { return f.Severity != Info })
	slices.SortStableFunc(findings, byUrgency)
	tree := causeTree{}
	tree.joinToExplanations(findings)
	tree.joinPeers(findings)

	var faults []fault
	index := map[int]int{} // from the root finding to its fault
	for i, f := range findings {
		root := tree.root(i)
		if _, seen := index[root]; !seen {
			index[root] = len(faults)
			faults = append(faults, fault{cause: findings[root], severity: f.Severity})
		}
		if i != root {
			fault := &faults[index[root]]
			fault.symptoms = append(fault.symptoms, f)
		}
	}
	return faults
}

func byUrgency(a, b Finding) int {
	return cmp.Or(
		cmp.Compare(a.Severity.Rank(), b.Severity.Rank()),
		cmp.Compare(ruleOrZero(b.Code).Priority, ruleOrZero(a.Code).Priority),
		cmp.Compare(a.Code, b.Code),
		cmp.Compare(a.Subject, b.Subject),
	)
}

// A causeTree maps the index of a finding to the index of the finding that it is listed under.
type causeTree map[int]int

func (t causeTree) root(i int) int {
	for {
		parent, joined := t[i]
		if !joined {
			return i
		}
		i = parent
	}
}

// join lists a finding under another, unless it already has a place or that would form a cycle.
func (t causeTree) join(symptom, cause int) {
	if _, joined := t[symptom]; !joined && t.root(cause) != symptom {
		t[symptom] = cause
	}
}

// joinToExplanations lists each symptom under the most urgent finding that explains it. Other
// explanations stay separate items, because each needs its own fix. A failed start task explains
// a stopped guest only when nothing more specific does.
func (t causeTree) joinToExplanations(findings []Finding) {
	explanation := map[causeID]int{}
	for i, f := range slices.Backward(findings) {
		if f.isFailedStart() {
			explanation[downCause(f.Subject)] = i
		}
	}
	for i, f := range slices.Backward(findings) {
		for _, id := range f.links.explains {
			explanation[id] = i
		}
	}
	for i, f := range findings {
		for _, id := range slices.Concat(f.symptomOf(), f.links.mayFollow) {
			if cause, explained := explanation[id]; explained {
				t.join(i, cause)
			}
		}
	}
}

// joinPeers lists findings that share a cause under the most urgent of them. Within a rule group,
// two findings of one code are about different things, such as two containers, and stay apart.
func (t causeTree) joinPeers(findings []Finding) {
	first := map[causeID]int{}
	for i, f := range findings {
		named := f.symptomOf()
		for _, id := range slices.Concat(named, f.groups()) {
			peer, seen := first[id]
			switch {
			case !seen:
				first[id] = i
			case slices.Contains(named, id), findings[peer].Code != f.Code:
				t.join(i, peer)
			}
		}
	}
}

var startTaskTypes = []string{"vzstart", "qmstart", "hastart", "vzreboot", "qmreboot"}

func (f Finding) isFailedStart() bool {
	return ruleOrZero(f.Code).Event && slices.Contains(startTaskTypes, f.Key)
}

func (f Finding) symptomOf() []causeID {
	if f.SaysDown() || f.isFailedStart() {
		return append(slices.Clone(f.links.symptomOf), downCause(f.Subject))
	}
	return f.links.symptomOf
}

// killedExit is the evidence of a container that received SIGKILL. The runtime cannot always
// tell that the OOM killer sent it.
var killedExit = Evidence{Name: "exit_code", Value: "137"}

// groups returns the causes that follow from the rule's Group.
func (f Finding) groups() []causeID {
	var ids []causeID
	group := ruleOrZero(f.Code).Group
	if group != "" {
		ids = append(ids, groupCause(group, f.Subject))
	}
	guest := estate.ThingOf(f.Subject).Guest()
	aboutMemory := group == groupGuestMemory || slices.Contains(f.Evidence, killedExit)
	if aboutMemory && guest != "" {
		ids = append(ids, guestMemoryCause(guest))
	}
	return ids
}

// needsStorage marks a finding as a symptom of a storage being unavailable. An empty name
// changes nothing.
func (f *Finding) needsStorage(cluster, storage string) *Finding {
	if storage == "" {
		return f
	}
	return f.causedBy(downCause(estate.Subject(cluster, "storage", storage)))
}
