package judge

import (
	"cmp"
	"slices"
	"strconv"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A StorageView is what the storages' rows of one cluster are made from.
type StorageView estate.StorageFacts

func (v StorageView) subject(r estate.Storage, shared bool) string {
	return estate.StorageSubject(v.Name, r.Node, r.Storage, shared)
}

// stopsGuests marks a finding as the reason why guests with disks on a storage are stopped
// or cannot write.
func (v StorageView) stopsGuests(f *Finding, storage string, nodes ...string) {
	for _, g := range v.Configs {
		if slices.Contains(nodes, g.Node) && slices.Contains(estate.DiskStorages(g), storage) {
			guest := estate.Subject(v.Name, "guest", strconv.Itoa(g.VMID))
			f.explains(downCause(guest)).explains(noWritesCause(guest))
		}
	}
}

// InactiveOn lists the storages that should be active on a node and are not.
func (v StorageView) InactiveOn(node string) []string { return estate.StorageFacts(v).InactiveOn(node) }

func (v StorageView) stateOf(s parse.StorageConfig, node string) (state, reason string) {
	return estate.StorageFacts(v).StateOn(s, node)
}

func (v StorageView) row(storage, node string) *parse.RRDStorage {
	return v.State.RRD.Storages[parse.StorageOn{Node: node, Storage: storage}]
}

// StorageRows returns a row for every storage on every node it is meant for, one
// for a disabled storage, and with elsewhere also those for other nodes; by
// storage and node.
func StorageRows(v StorageView, elsewhere, detailed bool) []estate.Storage {
	rows := []estate.Storage{}
	for i := range v.Storages {
		s := &v.Storages[i]
		if s.Disabled {
			rows = append(rows, v.build(s, "", detailed))
			continue
		}
		for _, node := range estate.NodeNames(v.State) {
			if elsewhere || estate.OnNode(*s, node) {
				rows = append(rows, v.build(s, node, detailed))
			}
		}
	}
	show.Sort(rows, func(a, b estate.Storage) int {
		return cmp.Or(cmp.Compare(a.Storage, b.Storage), cmp.Compare(a.Node, b.Node))
	})
	estate.ShareSpace(rows)
	return rows
}

func (v StorageView) build(s *parse.StorageConfig, node string, detailed bool) estate.Storage {
	r := estate.Storage{
		Storage: show.Clean(s.ID), Node: node, Cluster: v.Name, Type: show.Clean(s.Type), Content: estate.ContentOf(*s), Shared: s.Shared, Enabled: !s.Disabled,
		LimitedTo: estate.Cleaned(s.Nodes), Config: s,
	}
	r.Server, r.Export = estate.ServerOf(*s)
	r.State, r.Reason = v.stateOf(*s, node)
	switch r.State {
	case estate.StorageActive:
		r.Active = show.Ptr(true)
		r.Measure(v.row(s.ID, node))
	case estate.StorageInactive:
		r.Active = show.Ptr(false)
		r.Reason = v.why(*s, node)
	}
	if node == "" || r.State == estate.StorageElsewhere {
		return r
	}
	site := v.Sites[node]
	for _, g := range site.LVM.Groups {
		if g.Name == s.VGName && len(g.Missing)+len(g.Partial) > 0 {
			r.Reason = "its volume group is missing a disk"
		}
	}
	m := estate.MountOf(site.Mounts, s.Path)
	r.Place = estate.PlaceOf(*s, estate.Spot{Cluster: v.Name, Node: node}, site.Mounts)
	r.Available(site, m)
	if r.AvailableBytes == nil && r.TotalBytes != nil && r.UsedBytes != nil {
		r.AvailableAtMostBytes = new(max(*r.TotalBytes-*r.UsedBytes, 0))
	}
	if r.State == estate.StorageActive && m != nil && (m.ReadOnly || slices.Contains(site.Aborted, m.Target)) {
		r.Reason = show.ID(m.Target) + " is mounted read-only"
	}
	if detailed {
		r.Path = show.Clean(s.Path)
		if m != nil {
			r.MountedAt = show.Clean(m.Target)
		}
	} else {
		r.MeasuredAt, r.LimitedTo = "", nil
	}
	return r
}

// why is the reason that pvestatd gave for a storage last, or what is known
// instead.
func (v StorageView) why(s parse.StorageConfig, node string) string {
	site := v.Sites[node]
	if message := v.loggedError(s, node); message != "" {
		return "pvestatd: " + show.Quote(message)
	}
	switch {
	case estate.StorageFacts(v).Unmounted(s, node):
		return "nothing is mounted at " + show.ID(s.MustBeMounted)
	case site.Reasons == nil:
		return "pvestatd does not report it; its log was not read"
	}
	return "pvestatd does not report it"
}
