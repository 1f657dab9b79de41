package scan

import (
	"cmp"
	"slices"
	"sync"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/storages"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	clusterFiles = inventory.NeedConfigs | inventory.NeedPools | inventory.NeedCluster | inventory.NeedHA

	// Needs is what the inventory of a scan must hold.
	Needs = clusterFiles | inventory.NeedLive

	// guestWorkers bounds the guest checks that run at once on one node, and so the memory of
	// a large scan. It is above the number of SSH sessions per node.
	guestWorkers = 16
	// partWorkers bounds the nodes that are checked at once, at two parts each. It takes effect
	// only in profiles with more than about 14 nodes.
	partWorkers = 32
	// containerWorkers bounds the runtimes that are judged at once, after they were queried.
	containerWorkers = 128
)

// prefetched commands lead to further commands, so they are sent together with the inventory.
var prefetched = []string{"disks", "disk-activity", "zpool-state"}

// Run runs every check on everything in the session's profile. Set s.Deep for a deep scan.
// It fails only if nothing could be examined.
func Run(s *session.Session, j judge.Judge) (*Result, error) {
	return runChecks(s, j, registry)
}

// RunFor is Run with the checks that can report a code at full depth, so that the absence of
// that code can be trusted.
func RunFor(s *session.Session, j judge.Judge, code string) (*Result, error) {
	checks := slices.Clone(registry)
	for i := range checks {
		checks[i].alwaysDeep = slices.Contains(checks[i].Codes, code)
	}
	return runChecks(s, j, checks)
}

func runChecks(s *session.Session, j judge.Judge, checks []registered) (*Result, error) {
	s.Whole = true
	collect.ExpectAllGuests(s, prefetched...)
	inv, err := collect.ReadInventoryIfAny(s, Needs)
	if err == nil && len(s.Nodes) == 0 {
		return runWithoutNodes(s, j, checks, inv)
	}
	if err != nil {
		return runWithoutInventory(s, j, checks, err)
	}
	return newRunner(s, j, checks, inv).checkEverything(), nil
}

func (r *runner) checkEverything() *Result {
	s := r.base.Session
	for _, check := range r.inScope(judge.ScopeGuest) { // most outcomes, so spare capacity matters
		r.outcomes[check.ID] = make([]judge.CheckOutcome, 0, len(r.result.Guests))
	}
	if r.readsAllRoutes() {
		defer sites.ExpectAll(s)()
	}
	parts := []func(){r.checkProfile, r.checkContainers, r.checkBackupServers}
	for _, c := range r.result.Clusters {
		inventory.MissOfflineNodes(s, c.Of, "")
		parts = append(parts, r.partsOf(c)...)
	}
	progress := s.Counter(len(parts))
	concurrent.Limited(partWorkers, parts, func(_ int, part func()) {
		part()
		progress("running checks")
	})
	r.checkAllHosts()
	r.checkNodesWithoutClusterFS()
	r.recordInventoryReads()
	r.whole = true
	return r.finish()
}

func (r *runner) recordInventoryReads() {
	s := r.base.Session
	inv := r.result.Inv
	r.result.Record.Inventory = map[string]judge.InventoryReads{}
	for _, c := range inv.Clusters {
		r.result.Record.Inventory[inv.Label(c)] = judge.InventoryReads{Cluster: inventory.GradeClusterReads(s, c), Status: storages.GradeStatusReads(s, c)}
	}
}

// runWithoutInventory looks for the reason why no node has a cluster filesystem. If it finds
// none, it returns the inventory's error.
func runWithoutInventory(s *session.Session, j judge.Judge, checks []registered, inventoryErr error) (*Result, error) {
	r := newRunner(s, j, checks, &inventory.Inventory{})
	r.checkNodesWithoutClusterFS()
	result := r.finish()
	explained := slices.ContainsFunc(result.Findings, func(f judge.Finding) bool { return f.Severity == judge.Critical || f.During != "" })
	if !explained {
		return nil, inventoryErr
	}
	for e := range inventory.NodesWithoutClusterFS(s) {
		s.Miss(e.Name(), session.ClusterFSDown())
	}
	if len(inventory.NodesWithoutClusterFS(s)) < len(s.Nodes) {
		s.Miss("", inventoryErr)
	}
	return result, nil
}

type runner struct {
	checks []registered
	result *Result
	base   Target // the fields that all targets share
	whole  bool   // everything in the profile was checked
	// linked are the hosts with their routes, if those were read.
	linked []services.Host
	// wantsSockets is nil if those of all containers are read.
	wantsSockets func(model.Container) bool

	mu       sync.Mutex
	findings []*judge.Finding
	outcomes map[string][]judge.CheckOutcome // by check ID
	runtimes map[string]queriedRuntimes      // by the subject of their host
}

func newRunner(s *session.Session, j judge.Judge, checks []registered, inv *inventory.Inventory) *runner {
	s.Whole = true
	result := &Result{Inv: inv, backupServers: make([]scannedServer, len(s.BackupServers))}
	for _, c := range inv.Clusters {
		result.Clusters = append(result.Clusters, newCluster(s, inv, c))
		result.Guests = append(result.Guests, model.Guests(c.View(inv), true)...)
	}
	return &runner{
		checks:   checks,
		result:   result,
		outcomes: map[string][]judge.CheckOutcome{},
		runtimes: map[string]queriedRuntimes{},
		base: Target{
			Target:      judge.Target{Judge: j, Now: s.Judged, Deep: s.Deep},
			Session:     s,
			Result:      result,
			unreachable: session.Errorf(show.Internal, "a profile check has no node to read from"),
		},
	}
}

func (r *runner) inScope(scope judge.Scope) []registered {
	return show.Only(r.checks, func(c registered) bool { return c.Scope == scope && !c.Last })
}

func (r *runner) runAll(checks []registered, t Target) {
	concurrent.Parallel(checks, func(_ int, check registered) { r.run(check, t.fork()) })
}

// run runs one check on one target and records the outcome.
func (r *runner) run(check registered, t *Target) {
	if check.alwaysDeep {
		t.Deep = true
		t.Session.Deep = true
	}
	var findings []judge.Finding
	ran := t.prepare(check.Check)
	if ran {
		drafts := check.run(t)
		t.guardAdvice(drafts)
		findings = slices.DeleteFunc(judge.Findings(drafts...), t.disproves)
	}
	r.record(check, t.outcome(ran, findings), findings...)
}

// disproves reports whether the agent of a VM answers, although its counters suggest that it has not booted.
func (t *Target) disproves(f judge.Finding) bool {
	if f.Code != "GUEST_NOT_BOOTING" || t.Entry == nil || t.Place.Type != "qemu" {
		return false
	}
	filesystems, _, err := vm.ReadFilesystems(t.Session.Isolated(), t.Entry, t.Place)
	return err == nil && filesystems != nil
}

func (r *runner) record(check registered, outcome judge.CheckOutcome, findings ...judge.Finding) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.findings = append(r.findings, show.Each(findings, show.Ptr)...)
	r.outcomes[check.ID] = append(r.outcomes[check.ID], outcome)
}

func (r *runner) finish() *Result {
	result := r.result
	result.Findings = judge.Findings(r.findings...)
	r.explainRoutineWork()
	r.addContainerChanges()
	judge.JoinLosses(result.Findings, result.Guests)
	judge.JoinTunnels(result.Findings)
	if r.whole {
		r.checkLast()
		r.nameDependents()
	}
	r.adviseOnPorts()
	result.Leads = r.findLeads()
	for _, check := range r.checks {
		outcomes := r.outcomes[check.ID]
		show.Sort(outcomes, func(a, b judge.CheckOutcome) int {
			return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.State, b.State), cmp.Compare(a.Reason, b.Reason))
		})
		result.Record.Checks = append(result.Record.Checks, judge.CheckResult{Check: check.Check, Outcomes: outcomes})
	}
	result.Record.Clusters = show.Each(result.Inv.Clusters, result.Inv.Label)
	result.Record.GuestNodes = map[string]string{}
	for _, g := range result.Guests {
		result.Record.GuestNodes[g.Subject()] = g.Node
	}
	return result
}
