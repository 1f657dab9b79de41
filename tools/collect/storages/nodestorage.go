package storages

import (
	"slices"
	"sync"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/reply"
	"pvelens/tools/session"
)

// HasLVM reports whether storage.cfg has LVM on a node; elsewhere lvs would read the
// labels of disks for nothing. Where pvestatd works, it reads them every ten seconds
// for that, so lvs, which does the same, wakes no disk.
func HasLVM(s *session.Session, c *inventory.Cluster, node string, e *session.Entry) bool {
	on := c.Cluster != nil && slices.ContainsFunc(c.Cluster.Storages, func(st parse.StorageConfig) bool {
		return (st.Type == "lvm" || st.Type == "lvmthin") && !st.Disabled && model.OnNode(st, node)
	})
	if on && inventory.CheckReporting(s, c, node) == nil {
		s.NoteAwake(e, session.LVMDisks, "")
	}
	return on
}

// FindAwakePools returns those of a node's pools that ZFS can be asked for without waking
// a disk: pvestatd asks for the same every ten seconds, or else no disk sleeps.
func FindAwakePools(s *session.Session, c *inventory.Cluster, node string, e *session.Entry, states map[string]string, disks func() ([]model.DiskFacts, string)) (awake []string) {
	var polled []string
	if inventory.CheckReporting(s, c, node) == nil {
		polled = c.ZFSPools(node)
	}
	noneSleeps := sync.OnceValue(func() bool {
		list, _ := disks() // nil when they are not known
		return list != nil && !slices.ContainsFunc(list, model.DiskFacts.MaySleep)
	})
	for pool := range states {
		if slices.Contains(polled, pool) || noneSleeps() {
			s.NoteAwake(e, session.ZFSPool, pool)
			awake = append(awake, pool)
		}
	}
	slices.Sort(awake)
	return awake
}

// GradeStatusReads grades pvestatd's samples of each online node.
func GradeStatusReads(s *session.Session, c *inventory.Cluster) map[string]reply.Read {
	storages := model.StorageFacts{State: c.State}
	if c.Cluster != nil {
		storages.Storages = c.Cluster.Storages
	}
	quiet := s.Isolated() // the checks report what is stale
	reads := map[string]reply.Read{}
	for _, node := range c.Nodes() {
		if model.Offline(c.State, node) {
			continue
		}
		read := reply.Read{Source: reply.SourceOf(node, "pvestatd")}
		_, stale := inventory.SampleAge(s, c, node)
		if stale || len(c.Stateless(node, false)) > 0 || missStaleStorages(quiet, c, node, storages.LastReport(node)) != "" {
			read.Grade = reply.Failed
		}
		reads[node] = read
	}
	return reads
}
