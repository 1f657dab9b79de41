package inspect

import (
	"path"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/parse/machine"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func (r *reader) directories() {
	if r.entry == nil {
		return
	}
	tree, err := r.tree()
	r.miss(err)
	var used map[string]int64
	if tree.Directories != nil && tree.Unfinished == "" {
		used, err = r.usedSpace()
		r.tolerate(err, "the sizes were not compared with df")
	}
	r.out.SetTree(tree, used)
}

func (r *reader) tolerate(err error, consequence string) {
	if err != nil {
		r.s.Tolerate(r.Node, session.Wrapf(err, "%s", consequence))
	}
}

// usedSpace returns the bytes that df counts, by mount point.
func (r *reader) usedSpace() (map[string]int64, error) {
	used := map[string]int64{}
	add := func(mountPoint string, bytes *int64) {
		if bytes != nil {
			used[mountPoint] = *bytes
		}
	}
	switch {
	case r.Guest == nil:
		filesystems, err := session.Hear(r.s, r.entry, "node-df", parse.DF)
		for _, f := range filesystems {
			add(f.Target, f.Used)
		}
		return used, err
	case r.Guest.Type == "lxc":
		filesystems, err := lxc.ReadFilesystems(r.s, r.entry, r.Guest)
		for _, f := range filesystems {
			add(f.Mountpoint, &f.Used)
		}
		return used, err
	}
	measured, _, err := vm.ReadFilesystems(r.s, r.entry, r.Guest)
	if measured != nil {
		for _, f := range measured.Filesystems {
			add(f.Mountpoint, f.Used)
		}
	}
	return used, err
}

func (r *reader) mountPoints() ([]string, error) {
	if r.Guest == nil {
		mounts, err := session.Hear(r.s, r.entry, "mounts", machine.NodeMounts)
		return show.Each(mounts, func(m machine.Mount) string { return m.Target }), err
	}
	system, err := guestSystem(r.s, r.Guest)
	if system.Mounts == nil {
		return nil, err
	}
	return show.Each(system.Mounts, func(m parse.SystemMount) string { return m.Target }), nil
}

// tree can return a part of the directories together with an error. No error quotes one of find's,
// which can name a file.
func (r *reader) tree() (machine.Tree, error) {
	const command, timedOut = "directories", 124
	var out session.Output
	var err error
	if r.Guest == nil {
		out, err = docker.RunOn(r.s, docker.NewDockerHost(r.entry), command)
	} else {
		out, err = r.runInGuest(command)
	}
	isCutOff := out.Exit == timedOut && !out.Truncated
	switch {
	case isCutOff:
	case err != nil && r.Guest != nil && r.Guest.Type == "qemu" && session.AsError(err).Code == show.Internal:
		return machine.Tree{}, session.Wrapf(err, "its disks were not measured").
			WithHint("a VM with many files needs an SSH destination of its own; `pvelens init` adds one")
	case err != nil:
		return machine.Tree{}, err
	case r.Guest != nil && busybox.Rejected(out.Stdout, out.Stderr):
		return machine.Tree{}, r.notInspectable("measuring its directories needs GNU find, which it lacks")
	case r.Guest != nil && (len(out.Stdout) == 0 || out.Exit > 1):
		return machine.Tree{}, r.failure(out, "find")
	case len(out.Stdout) == 0 || out.Exit > 1:
		return machine.Tree{}, session.Errorf(show.Internal, "%s gave no result (exit status %d)", out.Form.ID, out.Exit)
	}
	mountPoints, err := r.mountPoints()
	r.tolerate(err, "bind mounts may count twice")
	tree, err := machine.ParseTree(out.Stdout, isCutOff, mountPoints...)
	switch {
	case err != nil:
		return tree, session.Unread(out.Form.ID, err)
	case isCutOff:
		return tree, timeLimitError(tree).About(r.out.Subject)
	case out.Exit != 0:
		return tree, session.Errorf(show.Internal, "some files could not be read, so sizes may be too small").About(r.out.Subject)
	}
	return tree, nil
}

func timeLimitError(tree machine.Tree) *session.Error {
	const hint = "ask again, because the kernel has cached what was read; a share that does not respond also blocks the search"
	if tree.Unfinished == "" {
		return session.Errorf(show.Timeout, "the time limit left out all directories").WithHint(hint)
	}
	var finished []string
	for _, d := range tree.Directories {
		if d.Path != "/" && path.Dir(d.Path) == "/" && !d.Partial {
			finished = append(finished, show.ID(show.Clean(d.Path)))
		}
	}
	rest := "all that comes after it"
	if finished != nil {
		rest = "some or all of each top-level directory except " + show.Join(", ", finished...)
	}
	return session.Errorf(show.Timeout, "the time limit ended the search in %s, and left out %s", show.ID(show.Clean(tree.Unfinished)), rest).WithHint(hint)
}
