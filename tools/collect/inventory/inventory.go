package inventory

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Need says what an inventory must hold beside the state.
type Need uint

const (
	NeedConfigs Need = 1 << iota // every guest's configuration
	NeedPools                    // user.cfg's pools, and for whom the firewall is on
	NeedCluster                  // storages, jobs, replication, HA, mappings
	NeedHA                       // HA services and node modes
	NeedLive                     // states from the nodes where pvestatd reports none
)

// Parts are the outputs that a need asks for, of one member.
type Parts struct {
	Configs    []parse.GuestConfig
	Pools      []parse.Pool
	Cluster    *parse.ClusterConfigs
	Ha         *parse.HAState
	Firewalls  map[int]parse.Firewall // by VMID, that of the datacenter is 0
	problems   map[Need]error
	noStorages bool // storage.cfg seemed empty
}

// A Cluster is one cluster, or one lone node, as one of its members sees it.
type Cluster struct {
	Name  string // the cluster's name; of a lone node its SSH destination
	State *parse.State
	Lone  bool
	Parts
	Server *session.Entry // who answered

	answered  []*member            // in the order of the profile
	members   map[string][]*member // the profile's ways to each node
	Live      map[int]string       // states of guests whose samples are too old to give them
	observed  map[int]bool         // the guests whose processes were looked for
	stateAges map[int]int64        // in seconds, of the samples of the others
	// stateFailures says, by node, why its processes could not be read.
	stateFailures map[string]error
	poolOf        map[int]string            // by VMID
	haOf          map[string]string         // by service, such as ct:101
	routes        map[int]*session.SSHRoute // by VMID
	hosts         []MergedHost
	formerNames   []string // of its members, while they stood alone
	filled        bool     // what .rrd lacks was asked for
}

// An inventory is every cluster of a profile, in the order of their names.
type Inventory struct {
	Clusters []*Cluster
	Unplaced []*session.Entry // that did not answer, and of which nobody knows what they are a part of

	formerNames places.Renames
}

// ReadClusters asks every destination who it is, and one member of each cluster for
// the rest. A member that served last time is asked for all at once.
func ReadClusters(s *session.Session, n Need) (*Inventory, error) {
	if len(s.Nodes) == 0 {
		hint := `add nodes = ["HOST"] to the profile`
		if len(s.BackupServers) > 0 {
			hint += ", or use backup_server_health"
		}
		return nil, session.Errorf(show.Config, "profile %s has no nodes", s.Profile.Name).WithHint("%s", hint)
	}
	if n&needsStates != 0 {
		requestGuestProcesses(s)
	}
	spoke, silent := meetAll(s, n)
	inv := &Inventory{}
	for _, m := range spoke {
		inv.add(m)
	}
	adoptIsolated(s, inv)
	failed := concurrent.Each(inv.Clusters, func(c *Cluster) error { return serve(s, c, n) })
	for i, c := range inv.Clusters {
		for _, m := range c.answered {
			if failed[i] != nil { // nobody knows what the cluster holds
				silent = append(silent, &member{Entry: m.Entry, ctx: m.ctx, said: m.said, err: failed[i]})
			}
		}
	}
	inv.Clusters = slices.DeleteFunc(inv.Clusters, func(c *Cluster) bool { return c.State == nil })
	if len(inv.Clusters) == 0 {
		return nil, noAnswer(silent)
	}
	placeOthers(s, inv, silent)
	inv.name()
	inv.findFormerNames()
	findRoutes(s, inv)
	concurrent.Parallel(inv.Clusters, func(_ int, c *Cluster) { fillIn(s, c, n) })
	rememberNames(s, inv)
	s.SetDirectory(inv)
	return inv, nil
}

// FindHome tells where a guest lives, as the last inventory of this call knows it;
// cluster is "" for the only one.
func FindHome(s *session.Session, cluster string, vmid int) (node, kind string) {
	inv := Last(s)
	if inv == nil {
		return "", ""
	}
	for _, c := range inv.Clusters {
		if c.Name != cluster && (cluster != "" || len(inv.Clusters) > 1) {
			continue
		}
		if i, ok := slices.BinarySearchFunc(c.State.Guests, vmid, func(g parse.GuestRef, vmid int) int { return cmp.Compare(g.VMID, vmid) }); ok {
			return c.State.Guests[i].Node, c.State.Guests[i].Type
		}
	}
	return "", ""
}

// Last is the last inventory of this call, or nil.
func Last(s *session.Session) *Inventory {
	inv, _ := s.Directory().(*Inventory)
	return inv
}

// Recall makes the inventory of an earlier call the last one, for a call that reads none. inv may be nil.
func Recall(s *session.Session, inv *Inventory) {
	if inv != nil {
		s.SetDirectory(inv)
	}
}

// serve reads a cluster from the first member that can tell it. A quorate one
// knows more than one that is cut off.
func serve(s *session.Session, c *Cluster, n Need) error {
	first := slices.Clone(c.answered)
	show.Sort(first, func(a, b *member) int {
		return cmp.Or(model.BoolInt(!a.who.HasQuorum())-model.BoolInt(!b.who.HasQuorum()), model.BoolInt(a.state == nil)-model.BoolInt(b.state == nil))
	})
	var failed error
	for _, m := range first {
		if m.state == nil {
			var err error
			if m.state, m.parts, err = readEverything(s.Ctx, s, m.Entry, n); err != nil {
				failed = cmp.Or(failed, err)
				continue
			}
		}
		c.State, c.Server = m.state, m.Entry
		if m.parts != nil {
			c.Parts = *m.parts
		}
		for _, other := range first {
			servedLast(other.Entry).Store(other == m)
		}
		s.Note(first[0].Name(), failed)
		return nil
	}
	return failed
}

// readEverything reads a cluster's state and what is needed beside it, at once.
func readEverything(ctx context.Context, s *session.Session, e *session.Entry, n Need) (st *parse.State, p *Parts, err error) {
	reads := []func(){func() { st, err = read(ctx, s, e, "state", parse.ParseState) }}
	if n != 0 {
		p = &Parts{}
		reads = append(reads, func() { readParts(s, e, n, p) })
	}
	concurrent.Together(reads...)
	return st, p, err
}

// readParts reads what the need asks for into p, at once.
func readParts(s *session.Session, e *session.Entry, n Need, p *Parts) {
	if p.problems == nil {
		p.problems = map[Need]error{}
	}
	type part struct {
		need Need
		read func() error
	}
	reads := slices.DeleteFunc([]part{
		{NeedConfigs, func() (err error) {
			p.Configs, err = session.Hear(s, e, "guest-configs", parse.GuestConfigs)
			return err
		}},
		{NeedPools, func() error {
			all, err := session.Hear(s, e, "pools", parse.Pools)
			p.Pools, p.Firewalls = all.Pools, all.Firewalls
			return err
		}},
		{NeedHA, func() (err error) {
			p.Ha, err = session.Hear(s, e, "ha-state", parse.ParseHAState)
			return err
		}},
		{NeedCluster, func() (err error) {
			if p.Cluster, err = session.Hear(s, e, "cluster-configs", parse.ParseClusterConfigs); err == nil {
				p.noStorages = len(p.Cluster.Storages) == 0
				p.Cluster.Storages = model.AllStorages(p.Cluster.Storages)
			}
			return err
		}},
	}, func(r part) bool { return n&r.need == 0 })
	for i, err := range concurrent.Each(reads, func(r part) error { return r.read() }) {
		if err != nil {
			p.problems[reads[i].need] = err
		} else {
			delete(p.problems, reads[i].need)
		}
	}
}

// fillIn fetches what is still missing of a cluster from the member that
// serves it, or from another one when that fails.
func fillIn(s *session.Session, c *Cluster, n Need) {
	if c.problems == nil {
		readParts(s, c.Server, n, &c.Parts)
	}
	c.rejectEmptyFiles(n)
	for _, bad := range slices.Sorted(maps.Keys(c.problems)) {
		err := c.problems[bad]
		for _, name := range slices.Sorted(maps.Keys(c.members)) {
			e, lost := c.At(name)
			if lost != nil || e == c.Server || s.Ctx.Err() != nil {
				continue
			}
			readParts(s, e, bad, &c.Parts)
			if c.rejectEmptyFiles(bad); c.Has(bad) {
				err = nil
				break
			}
		}
		if err != nil {
			s.Miss(c.Server.Name(), err)
		}
	}
	if n&NeedConfigs != 0 && c.Has(NeedConfigs) {
		missUnconfigured(s, c)
	}
	if n&NeedHA != 0 && c.Ha != nil {
		readDepartures(s, c)
	}
	if n&NeedLive != 0 {
		ReadOtherNumbers(s, c)
	}
	if n&needsStates != 0 {
		observeGuests(s, c)
		rememberGuests(s, c)
	}
	if n&NeedLive != 0 {
		ReadLiveStates(s, c, "")
	}
	c.index()
}

// rejectEmptyFiles marks parts as unread if they are empty although the cluster's state lists
// what they define. grep skips unreadable files without a word, as while pmxcfs restarts.
func (c *Cluster) rejectEmptyFiles(n Need) {
	if missing := c.withoutConfig(); n&NeedConfigs != 0 && c.Has(NeedConfigs) && len(c.Configs) == 0 && len(missing) > 0 {
		c.problems[NeedConfigs] = unreadConfigs(missing)
	}
	if n&NeedCluster == 0 || !c.Has(NeedCluster) || !c.noStorages {
		return
	}
	for storage := range c.State.RRD.Storages {
		if storage.Storage != "local" { // which exists without being configured
			c.Cluster = nil
			c.problems[NeedCluster] = session.Errorf(show.Internal, "could not read /etc/pve/storage.cfg: it seems empty, although pvestatd reports storages").
				WithHint("try again; on the node: systemctl status pve-cluster")
			return
		}
	}
}

// missUnconfigured says that guests have no configuration although they exist: then
// grep could not read their files.
func missUnconfigured(s *session.Session, c *Cluster) {
	if missing := c.withoutConfig(); len(missing) > 0 {
		s.Miss(c.Server.Name(), unreadConfigs(missing))
	}
}

func (c *Cluster) withoutConfig() []parse.GuestRef {
	return show.Only(c.State.Guests, func(g parse.GuestRef) bool { return c.Config(g.VMID) == nil && g.Type != "openvz" })
}

func unreadConfigs(guests []parse.GuestRef) *session.Error {
	return session.Errorf(show.Internal, "could not read the configuration of %s, such as %s",
		show.Many(len(guests), "guest"), show.Guest(guests[0].Type, guests[0].VMID, ""))
}

// readDepartures finds out whether nodes that are off, and that a person put into maintenance,
// were shut down. The request may be an old one, and the node have crashed since.
func readDepartures(s *session.Session, c *Cluster) {
	away := slices.DeleteFunc(slices.Clone(c.State.Members.Nodes), func(m parse.Member) bool {
		return m.ID == nil || !model.Quorate(c.State) || !model.Offline(c.State, m.Name) || !model.Maintenance(c.Ha, m.Name)
	})
	if len(away) == 0 || s.Profile.AllowsOnlyReports() { // no report shows it
		return
	}
	known := session.Tell(s, c.Server, "departures", parse.Departures).Value
	c.Ha.ShutDown = map[string]bool{}
	for _, m := range away {
		if shut, ok := known[*m.ID]; ok {
			c.Ha.ShutDown[m.Name] = shut
		}
	}
}

// StoragesUnlisted reports whether storage.cfg gave no storage. It is then empty or unreadable,
// and so may be the files that are read with it.
func (c *Cluster) StoragesUnlisted() bool { return c.noStorages }

// Has reports whether a part was read.
func (c *Cluster) Has(n Need) bool { return c.problems[n] == nil }

// name names the clusters so that the names differ.
func (inv *Inventory) name() {
	seen := map[string]int{}
	for _, c := range inv.Clusters {
		if c.Name = c.Server.Dest; !c.Lone {
			c.Name = show.Clean(c.State.Members.Cluster.Name)
		}
		seen[c.Name]++
	}
	for _, c := range inv.Clusters {
		if seen[c.Name] > 1 {
			c.Name += "@" + c.Server.Dest
		}
	}
	show.Sort(inv.Clusters, func(a, b *Cluster) int { return cmp.Compare(a.Name, b.Name) })
}

// FormerNames has the names under which the members of each cluster were stored while they stood
// alone, which are their SSH destinations, and those of guests as Docker hosts. inv may be nil.
func (inv *Inventory) FormerNames() places.Renames {
	if inv == nil {
		return nil
	}
	return inv.formerNames
}

func (inv *Inventory) findFormerNames() {
	inv.formerNames = places.Renames{}
	for _, c := range inv.Clusters {
		for _, members := range c.members {
			for _, m := range members {
				inv.formerNames[m.Dest] = c.Name
			}
		}
	}
	for _, c := range inv.Clusters {
		delete(inv.formerNames, c.Name)
	}
	for _, c := range inv.Clusters {
		c.formerNames = show.Only(slices.Sorted(maps.Keys(inv.formerNames)), func(former string) bool { return inv.formerNames[former] == c.Name })
	}
}

// Nodes are the names of the cluster's nodes, sorted.
func (c *Cluster) Nodes() []string { return model.NodeNames(c.State) }

// Unread returns why one of the needed parts was not read, or nil if all were.
func (c *Cluster) Unread(needed Need) error {
	for _, part := range slices.Sorted(maps.Keys(c.problems)) {
		if needed&part != 0 {
			return c.problems[part]
		}
	}
	return nil
}
