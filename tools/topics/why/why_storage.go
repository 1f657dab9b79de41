package why

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/answer/conclusion"
	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/deps"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// storagesOn takes "" for every node.
func (w *TraceSource) storagesOn(c *inventory.Cluster, name, node string) []configured {
	id, _ := w.Inv.StorageID(name)
	kind, storages := "storage ", show.Only(c.Cluster.Storages, func(st parse.StorageConfig) bool { return st.ID == id })
	if len(storages) == 0 {
		id = name
		kind, storages = "storage pool ", show.Only(c.Cluster.Storages, func(st parse.StorageConfig) bool { return slices.Contains(deps.PoolsOf(st), name) })
	}
	nodes := show.Only(c.Nodes(), func(n string) bool {
		return cmp.Or(node, n) == n && slices.ContainsFunc(storages, func(st parse.StorageConfig) bool { return len(st.Nodes) == 0 || slices.Contains(st.Nodes, n) })
	})
	if len(nodes) == 0 {
		return nil
	}
	if len(storages[0].Servers()) > 0 {
		return []configured{{networkStorage: storages[0].ID}}
	}
	var users remote
	for _, st := range storages {
		w.addStorage(&users, c, st)
	}
	local := localStorage{storages, nodes}
	return []configured{{
		subject: model.Subject(w.Inv.Label(c), "storage", show.Join("/", node, show.Clean(id))),
		who:     kind + show.Join(" on ", show.ID(id), node),
		cluster: c, nodes: nodes, codes: local.codes(), concerns: local.concerns, state: local.state,
		isDisabled: storages[0].ID == id && storages[0].Disabled,
		unchecked:  []string{"the disks below it"},
		neededBy: show.Only(users.neededBy, func(user trace.Link) bool {
			m := w.Directory.Machine(user.Subject)
			return m == nil || m.Guest != nil && slices.Contains(nodes, m.Node)
		}),
	}}
}

// A localStorage is one storage without a server, or all that share a pool, on some nodes.
type localStorage struct {
	configs []parse.StorageConfig
	nodes   []string
}

const cephCodes = "CEPH_"

func (l localStorage) isOnCeph() bool {
	return l.configs[0].Type == "rbd" || l.configs[0].Type == "cephfs"
}

func (l localStorage) codes() []string {
	if l.isOnCeph() {
		return []string{"STORAGE_", cephCodes}
	}
	return []string{"STORAGE_", "ZFS_", "LVM_", "THIN_", "NODE_FS_"}
}

func (l localStorage) rows(c *scan.Cluster) []model.Storage {
	return show.Only(c.Storages, func(row model.Storage) bool {
		isChosen := slices.ContainsFunc(l.configs, func(st parse.StorageConfig) bool { return st.ID == row.Storage })
		return isChosen && (row.Node == "" || slices.Contains(l.nodes, row.Node))
	})
}

// concerns includes the pools and the filesystem that hold the storage.
func (l localStorage) concerns(c *scan.Cluster, f judge.Finding) bool {
	thing := model.ThingOf(f.Subject)
	return l.isOnCeph() && strings.HasPrefix(f.Code, cephCodes) || slices.ContainsFunc(l.rows(c), func(row model.Storage) bool {
		switch {
		case thing.Kind == "storage" && thing.Part == "":
			return thing.Name == row.Storage
		case thing.Name != row.Node:
			return false
		case thing.Kind == "storage":
			return slices.Contains(slices.Concat([]string{row.Storage, row.Pool}, row.SharesSpaceWith, deps.PoolsOf(*row.Config)), thing.Part)
		case f.Code == "NODE_ROOTFS_FULL":
			return row.Filesystem == "/"
		}
		return thing.Kind == "node" && f.Key != "" && f.Key == row.Filesystem
	})
}

func (l localStorage) state(c *scan.Cluster) (rows []conclusion.Row, isKnown bool) {
	storages := l.rows(c)
	for _, st := range storages {
		usage := show.If(st.UsedRatio != nil, show.Percent(st.UsedRatio)+" full, with "+show.Size(st.UsedBytes)+" used")
		rows = append(rows, conclusion.Row{Label: "state", Text: show.Join(" on ", show.ID(st.Storage), st.Node) + ": " + show.Join(", ", st.State, usage, st.Reason)})
	}
	return rows, len(storages) > 0 && !slices.ContainsFunc(storages, func(st model.Storage) bool { return st.Enabled && st.State != model.StorageActive })
}
