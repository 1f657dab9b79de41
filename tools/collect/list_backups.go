package collect

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Backups reads everything that the backups of a cluster are judged from, at once.
// Without archives that is files only.
func (s *Session) Backups(inv *Inventory, c *Cluster, archives bool) *model.Backups {
	s.OtherNumbers(c)
	var stores []parse.StorageConfig
	if archives && c.Has(NeedCluster) && c.Cluster != nil {
		stores = show.Only(c.Cluster.Storages, model.TakesBackups)
	}
	var (
		v       model.Backups
		sources [][]model.BackupSource
		others  map[string][]model.Tenant
	)
	done := s.Counter(len(stores) + 1)
	Together(
		func() {
			defer done("backups")
			v = s.backupJobs(inv, c)
		},
		func() {
			sources = Each(stores, func(st parse.StorageConfig) []model.BackupSource {
				defer done("backups")
				return s.Listed(c, st, func(why *Error) {
					if why.Cause == show.CauseNotInspectable || s.RestingStorages(inv, c)[st.ID] { // both are reported below
						return
					}
					why.Message = "backup storage " + show.ID(st.ID) + " was not read: " + why.Message
					s.Miss(why.Node, why)
				})
			})
		},
		func() { others = s.tenants(inv, c, stores) },
	)
	v.Asked = archives
	v.Others = others
	v.Sources = slices.Concat(sources...)
	s.reportSkipped(&v)
	v.Resting = s.RestingStorages(inv, c)
	for _, st := range v.Storages {
		if !archives || !v.Resting[st.ID] {
			continue
		}
		s.Tolerate("", NotInspectable(v.At("storage", show.Clean(st.ID)), "the storage is offline between backup runs; the last run succeeded"))
		if st.Disabled {
			v.Sources = append(v.Sources, model.BackupSource{Storage: st.ID, Shared: st.Shared, Reason: "disabled between backup runs"})
		}
	}
	s.locateCopies(&v)
	v.JobEdits = func() []parse.Request { return s.jobEdits(c) }
	return &v
}

type jobEditsKey struct{ cluster *Cluster }

// jobEdits asks every node, because only the one that served a request logs it. A log that
// cannot be read has no edits.
func (s *Session) jobEdits(c *Cluster) []parse.Request {
	edits, _ := Once(s, jobEditsKey{c}, func() ([]parse.Request, error) {
		quiet := s.Isolated()
		return slices.Concat(Each(c.Nodes(), func(node string) []parse.Request {
			e, err := c.At(node)
			if err != nil {
				return nil
			}
			requests, _ := Hear(quiet, e, "api-log", parse.Requests)
			return show.Only(requests, func(r parse.Request) bool { return strings.HasPrefix(r.Path, "cluster/backup") })
		})...), nil
	})
	return edits
}

// tenants finds the profile's other clusters that may keep their archives in the
// place of a cluster's storages, by storage.
func (s *Session) tenants(inv *Inventory, c *Cluster, stores []parse.StorageConfig) map[string][]model.Tenant {
	// A place as the node sees it that answers for the cluster.
	place := func(c *Cluster, st parse.StorageConfig) model.Place { return s.PlaceOf(c, st, c.State.Members.Node) }
	out := map[string][]model.Tenant{}
	for _, other := range inv.Clusters {
		if other == c || other.Cluster == nil {
			continue
		}
		t := model.Tenant{Cluster: other.Name, Guests: map[int]model.Guest{}}
		for _, g := range model.Guests(other.View(inv), false) {
			t.Guests[g.VMID] = g
		}
		for _, mine := range stores {
			same := model.Other
			for _, theirs := range show.Only(other.Cluster.Storages, model.TakesBackups) {
				same = max(same, place(c, mine).Same(place(other, theirs)))
			}
			if t.Sure = same == model.Same; same != model.Other {
				out[mine.ID] = append(out[mine.ID], t)
			}
		}
	}
	return out
}

// How old pvestatd's report of a storage may be. It activates the storage every
// ten seconds, so that reading its content then activates nothing new.
const freshFor = time.Minute

// Readable is who can be asked for a storage's content on a node; the error says why
// nobody can, or must be.
func (s *Session) Readable(c *Cluster, st parse.StorageConfig, node string) (*Entry, error) {
	if model.Offline(c.State, node) {
		if model.Quorate(c.State) {
			return nil, NodeOffline(node)
		}
		return nil, Errorf(show.HostUnreachable, "the node's state is unknown without quorum").WithCause(show.CauseNoQuorum)
	}
	if err := s.Unreported(c, node); err != nil {
		return nil, Errorf(show.HostUnreachable, "%s", err.Message).WithCause(show.CauseStaleStatus)
	}
	switch row := c.State.RRD.Storages[parse.StorageOn{Node: node, Storage: st.ID}]; {
	case row == nil:
		return nil, Errorf(show.HostUnreachable, "the storage is inactive").WithCause(show.CauseStorageInactive)
	case row.Time == nil || s.Older(c, node, *row.Time, freshFor):
		err := Errorf(show.HostUnreachable, "pvestatd has not reported the storage for over a minute").WithCause(show.CauseStorageInactive)
		if _, wholeNode := s.SampleAge(c, node); wholeNode {
			err.Cause = show.CauseStaleStatus
		}
		return nil, err
	}
	e, err := c.At(node)
	if err == nil {
		s.NoteAwake(e, ActiveStorage, st.ID)
	}
	return e, err
}

// Listed reads what a storage holds, once for all nodes that see the same: a folder can be
// called shared and be another one on each node. Who wants its archives is told where they are
// missed; who wants disks gives nil, and judges an empty folder by what should be in it.
func (s *Session) Listed(c *Cluster, st parse.StorageConfig, missed func(why *Error)) []model.BackupSource {
	var places [][]string // the nodes of each
	for _, node := range c.Nodes() {
		if !model.OnNode(st, node) {
			continue
		}
		i := slices.IndexFunc(places, func(with []string) bool {
			return st.Shared && !slices.ContainsFunc(with, func(other string) bool { return s.apart(c, st, other, node) })
		})
		if i < 0 {
			i, places = len(places), append(places, nil)
		}
		places[i] = append(places[i], node)
	}
	return Each(places, func(nodes []string) model.BackupSource {
		own := st
		own.Shared = st.Shared && (len(nodes) > 1 || len(places) == 1)
		return s.readOn(c, own, nodes, missed)
	})
}

// apart reports whether a shared folder is another one on two nodes, or may be because what
// one of them has mounted could not be read. Of a node that cannot be asked storage.cfg is
// believed.
func (s *Session) apart(c *Cluster, st parse.StorageConfig, a, b string) bool {
	unread := func(node string) bool {
		_, err := c.At(node)
		return err == nil && s.Mounts(c, node) == nil
	}
	return st.Type == "dir" && (unread(a) || unread(b) || s.PlaceOf(c, st, a).Same(s.PlaceOf(c, st, b)) == model.Other)
}

// readOn reads a storage on the first of the nodes that answers.
func (s *Session) readOn(c *Cluster, st parse.StorageConfig, nodes []string, missed func(why *Error)) model.BackupSource {
	src := model.BackupSource{Storage: st.ID, Node: show.If(!st.Shared, nodes[0]), Shared: st.Shared}
	why := Error{Node: src.Node, Hint: "list_storage shows the state of each storage"}
	if len(nodes) == 1 {
		why.Node = nodes[0]
	}
	asked := false // whoever was asked first has the word
	for _, node := range nodes {
		e, err := s.Readable(c, st, node)
		if err != nil && !asked {
			bad := AsError(err)
			if why.Code == "" || why.Cause == show.CauseNodeOffline { // an online node knows better
				why.Cause = bad.Cause
			}
			const longest = 300 // a large cluster repeats the reason for every node
			why.Code, why.Message = bad.Code, show.Begin(show.Join("; ", why.Message, show.If(len(nodes) > 1, node+": ")+bad.Message), longest)
		}
		if err != nil {
			continue
		}
		content, err := s.focusedContent(listing{c, e, node, st})
		// pvesh fails on an unmounted is_mountpoint storage, and lists nothing on any other.
		suspect := err != nil && st.MustBeMounted != "" || err == nil && missed != nil && len(content.Archives) == 0
		if suspect && model.LacksMount(st, s.Mounts(c, node)) {
			err = Errorf(show.HostUnreachable, "nothing is mounted at %s", show.ID(st.Path)).WithCause(show.CauseStorageInactive).WithHint("%s", why.Hint)
		}
		if err == nil {
			src.Node, src.Content = node, &content
			return src
		}
		if !asked {
			why, asked = *AsError(err), true
			why.Node = cmp.Or(why.Node, node)
		}
		if AsError(err).Code == show.Timeout { // a storage that hangs would use up the deadline on the next node
			break
		}
	}
	src.Reason = why.Message
	src.Problem = show.Problem(why)
	if missed != nil {
		missed(&why)
	}
	return src
}
