package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:      "volumes",
		Title:   "Missing and orphaned guest disks",
		Scope:   judge.ScopeCluster,
		Codes:   []string{"DISK_ORPHAN", "DISK_UNREFERENCED", "GUEST_DISK_MISSING"},
		PerNode: true,
	}, checkVolumes)
	Register(judge.Check{
		ID:    "container-start",
		Title: "Failed LXC guest starts",
		Scope: judge.ScopeGuest,
		Codes: []string{"CT_START_BLOCKED"},
	}, checkContainerStart)
	Register(judge.Check{
		ID:    "thin-volumes",
		Title: "Thin volumes that do not activate",
		Scope: judge.ScopeNode,
		Codes: []string{"THIN_VOLUMES_REFUSED"},
	}, checkThinVolumes)
	Register(judge.Check{
		ID:    "volume-group-names",
		Title: "Ambiguous volume group names",
		Scope: judge.ScopeNode,
		Codes: []string{"LVM_DUPLICATE_GROUP"},
	}, checkVolumeGroupNames)
}

func checkContainerStart(t *Target) []*judge.Finding {
	return judge.CheckContainerStart(&t.Target, lvmReader(t))
}

func checkThinVolumes(t *Target) []*judge.Finding {
	return judge.CheckThinVolumes(&t.Target, lvmReader(t))
}

// checkVolumeGroupNames leaves a failure of lvs to the check of thin pools.
func checkVolumeGroupNames(t *Target) []*judge.Finding {
	volumes, complete := storages.ReadLogicalVolumes(t.Session, t.Cluster.Of, t.Entry)
	if !complete {
		t.NotApplicable("no volume groups were listed")
		t.Settle(t.Subject, false, "LVM_DUPLICATE_GROUP")
		return nil
	}
	return judge.DuplicateVolumeGroups(&t.Target, volumes)
}

var volumeUsers = &Fact[*model.VolumeUsers]{
	Scope:   judge.ScopeProfile,
	Collect: func(t *Target) *model.VolumeUsers { return volumeUsersOf(t.Session, t.Result.Inv) },
}

var namedAddressesSource = judge.NewSource("named-addresses", parse.NamedAddresses)

func checkVolumes(t *Target) []*judge.Finding {
	facts := t.Cluster.Facts
	if t.Files == nil || !facts.Whole { // an unread configuration may use any volume
		t.Session.Incomplete()
		return nil
	}
	concurrent.Together(
		func() { facts.Volumes = listVolumes(t) },
		func() { facts.Users = volumeUsers.Get(t) },
		func() { facts.Nodes = tasksByNode(t) },
	)
	ownerless := func(v parse.Volume) bool { return v.VMID != nil && t.Cluster.Of.Config(*v.VMID) == nil }
	facts.Named = map[string][]parse.NamedAddress{}
	for _, listed := range facts.Volumes {
		if slices.ContainsFunc(listed.Content.Volumes, ownerless) { // the node itself may mount it
			facts.Named[listed.Node] = namedAddressesSource.Get(t.On(listed.Node))
		}
	}
	for _, empty := range facts.Hollow() {
		t.Session.Miss(empty.Node, session.Errorf(show.Internal,
			"storage %s lists no disks although a guest runs from it, so it was not checked for missing or orphaned disks", show.ID(empty.Storage.ID)))
	}
	return t.Judge.AuditVolumes(facts)
}

// listVolumes lists the guest disks on every storage that is active.
func listVolumes(t *Target) []model.VolumeSource {
	s := t.Session
	c := t.Cluster.Of
	withDisks := show.Only(t.Files.Storages, func(st parse.StorageConfig) bool { return !st.Disabled && model.HoldsDisks(st) })
	show.Sort(withDisks, func(a, b parse.StorageConfig) int { return strings.Compare(a.ID, b.ID) })
	return slices.Concat(concurrent.Each(withDisks, func(st parse.StorageConfig) (volumes []model.VolumeSource) {
		for _, listed := range storages.ListContent(s, c, st, nil) {
			switch {
			case listed.Content != nil:
				place := inventory.LocateStorage(s, c, st, listed.Node)
				volumes = append(volumes, model.VolumeSource{Storage: st, Node: listed.Node, Place: place, Content: *listed.Content})
			case listed.Problem.Cause == show.CauseNotInspectable: // too slow, and without a disk of the subject
				s.Miss(listed.Node, (*session.Error)(&listed.Problem).About(model.StorageSubject(t.Cluster.Facts.Name, listed.Node, show.Clean(st.ID), listed.Shared)))
			case !model.Offline(c.State, listed.Node):
				s.Miss(listed.Node, session.Wrapf((*session.Error)(&listed.Problem), "the disks on storage %s were not listed", show.ID(st.ID)))
			}
		}
		return volumes
	})...)
}

// volumeUsersOf collects the volumes that the configurations of all clusters refer to.
func volumeUsersOf(s *session.Session, inv *inventory.Inventory) *model.VolumeUsers {
	users := &model.VolumeUsers{Silent: show.Each(inv.Unplaced, (*session.Entry).Name)}
	for _, c := range inv.Clusters {
		if !c.Has(inventory.NeedConfigs) || len(c.Configs) < len(c.State.Guests) {
			users.Silent = append(users.Silent, "cluster "+c.Name)
		}
		users.Add(model.ClusterUse{
			Name: c.Name, Guests: c.State.Guests, Configs: c.Configs, Files: c.Cluster, Pools: c.Pools,
			Mounts: concurrent.By(c.Nodes(), func(node string) []parse.Mount { return inventory.ReadMounts(s, c, node) }),
			Place:  func(st parse.StorageConfig, node string) model.Place { return inventory.LocateStorage(s, c, st, node) },
		})
	}
	return users
}
