package storages

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ListContent reads what a storage holds, once for all nodes that see the same: a folder can be
// called shared and be another one on each node. Who wants its archives is told where they are
// missed; who wants disks gives nil, and judges an empty folder by what should be in it.
func ListContent(s *session.Session, c *inventory.Cluster, st parse.StorageConfig, missed func(why *session.Error)) []model.BackupSource {
	var places [][]string // the nodes of each
	for _, node := range c.Nodes() {
		if !model.OnNode(st, node) {
			continue
		}
		i := slices.IndexFunc(places, func(with []string) bool {
			return st.Shared && !slices.ContainsFunc(with, func(other string) bool { return areApart(s, c, st, other, node) })
		})
		if i < 0 {
			i, places = len(places), append(places, nil)
		}
		places[i] = append(places[i], node)
	}
	return concurrent.Each(places, func(nodes []string) model.BackupSource {
		own := st
		own.Shared = st.Shared && (len(nodes) > 1 || len(places) == 1)
		return readOn(s, c, own, nodes, missed)
	})
}

// areApart reports whether a shared folder is another one on two nodes, or may be because what
// one of them has mounted could not be read. Of a node that cannot be asked storage.cfg is
// believed.
func areApart(s *session.Session, c *inventory.Cluster, st parse.StorageConfig, a, b string) bool {
	unread := func(node string) bool {
		_, err := c.At(node)
		return err == nil && inventory.ReadMounts(s, c, node) == nil
	}
	return st.Type == "dir" && (unread(a) || unread(b) || inventory.LocateStorage(s, c, st, a).Same(inventory.LocateStorage(s, c, st, b)) == model.Other)
}

// readOn reads a storage on the first of the nodes that answers.
func readOn(s *session.Session, c *inventory.Cluster, st parse.StorageConfig, nodes []string, missed func(why *session.Error)) model.BackupSource {
	src := model.BackupSource{Storage: st.ID, Node: show.If(!st.Shared, nodes[0]), Shared: st.Shared}
	why := session.Error{Node: src.Node, Hint: "list_storage shows the state of each storage"}
	if len(nodes) == 1 {
		why.Node = nodes[0]
	}
	asked := false // whoever was asked first has the word
	for _, node := range nodes {
		e, err := backupjobs.ReachStorage(s, c, st, node)
		if err != nil && !asked {
			bad := session.AsError(err)
			if why.Code == "" || why.Cause == show.CauseNodeOffline { // an online node knows better
				why.Cause = bad.Cause
			}
			const longest = 300 // a large cluster repeats the reason for every node
			why.Code, why.Message = bad.Code, show.Begin(show.Join("; ", why.Message, show.If(len(nodes) > 1, node+": ")+bad.Message), longest)
		}
		if err != nil {
			continue
		}
		content, err := readFocusedContent(s, listing{c, e, node, st})
		// pvesh fails on an unmounted is_mountpoint storage, and lists nothing on any other.
		suspect := err != nil && st.MustBeMounted != "" || err == nil && missed != nil && len(content.Archives) == 0
		if suspect && model.LacksMount(st, inventory.ReadMounts(s, c, node)) {
			err = session.Errorf(show.HostUnreachable, "nothing is mounted at %s", show.ID(st.Path)).WithCause(show.CauseStorageInactive).WithHint("%s", why.Hint)
		}
		if err == nil {
			src.Node, src.Content = node, &content
			return src
		}
		if !asked {
			why, asked = *session.AsError(err), true
			why.Node = cmp.Or(why.Node, node)
		}
		if session.AsError(err).Code == show.Timeout { // a storage that hangs would use up the deadline on the next node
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
