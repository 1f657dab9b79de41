package lxc

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadInodesFromNode returns what df would report inside a container, if the node can tell without
// entering it. It measures only the root: the container could replace any longer path with a
// symlink. The mount table comes first, so that no FUSE or network filesystem is queried.
func ReadInodesFromNode(s *session.Session, e *session.Entry, p *inventory.Place) (inodes []parse.InodeUse, ok bool, err error) {
	if p.Type != "lxc" {
		return nil, false, nil
	}
	all, pid, err := readSystems(s, e, "lxc-mount-tables", p.VMID)
	mounts := all.ByInit[pid].Mounts
	roots := show.Only(mounts, func(m parse.SystemMount) bool { return m.Target == "/" })
	limited := show.Only(mounts, func(m parse.SystemMount) bool { return m.Type == "ext4" || m.Type == "xfs" })
	switch {
	case err != nil, len(roots) != 1:
		return nil, false, nil
	case len(limited) == 0:
		return nil, true, nil
	case len(limited) > 1, limited[0] != roots[0]:
		return nil, false, nil
	}
	// One container per command, so that a root that hangs delays no other.
	root, err := session.Hear(s.Isolated(), e, "lxc-root-inodes", parse.RootInodes, pid)
	if err != nil && session.AsError(err).Code == show.Timeout {
		return nil, false, err // df would hang on the same filesystem
	}
	root.Type = roots[0].Type
	return []parse.InodeUse{root}, err == nil, nil // after any other failure, df answers
}
