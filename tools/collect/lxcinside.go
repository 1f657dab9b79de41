package collect

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/transport"
)

// ReadContainerFilesystems runs df in an LXC container.
func ReadContainerFilesystems(s *Session, e *Entry, p *Place) ([]parse.GuestFilesystem, error) {
	if IsFrozen(s, e, p.VMID) {
		return nil, NotInspectable(p.Subject(), containerFrozen)
	}
	var filesystems []parse.GuestFilesystem
	err := lookInto(s, MachineAt(e, p))
	if err == nil {
		filesystems, err = Hear(s, e, "lxc-df", parse.DiskFree, fmt.Sprint(p.VMID))
	}
	switch {
	case errors.Is(err, transport.ErrNotRecorded):
		return nil, notRecorded("lxc-df")
	case errors.As(err, new(automountError)):
		return nil, NotInspectable(p.Subject(), "measuring its volumes could trigger an automount")
	case CauseOf(err) == show.CauseNotInstalled:
		return nil, NotInspectable(p.Subject(), "df is not installed in the container")
	}
	return filesystems, err
}

// batchContaining splits pids into batches of maxInits, and returns the one that holds pid.
func batchContaining(pids []string, pid string) []string {
	start := slices.Index(pids, pid) / maxInits * maxInits
	return pids[start:min(start+maxInits, len(pids))]
}

// findInits returns the PID of a running container's init process, and the batch of init
// PIDs in which the node-wide commands read it.
func findInits(s *Session, e *Entry, vmid int) (pid string, batch []string, err error) {
	processes, err := Hear(s, e, "lxc-services", parse.LXCServices)
	if err = cmp.Or(err, s.Omitted(e, "lxc-services", vmid)); err != nil {
		return "", nil, err
	}
	pid = processes[vmid].First
	if pid == "" {
		return "", nil, Errorf(show.Unsupported, "the init process of CT %d is not visible from the node", vmid)
	}
	pids, _ := Once(s, question{e: e, form: "container inits"}, func() ([]string, error) {
		inits := show.Each(slices.Collect(maps.Values(processes)), func(r parse.Runtimes) string { return r.First })
		slices.Sort(inits)
		return slices.DeleteFunc(inits, func(pid string) bool { return pid == "" }), nil
	})
	return pid, batchContaining(pids, pid), nil
}

// readSystems runs a command over all running containers of a node, and returns the
// result together with one container's init PID.
func readSystems(s *Session, e *Entry, command string, vmid int) (all parse.GuestSystems, pid string, err error) {
	pid, batch, err := findInits(s, e, vmid)
	if err != nil {
		return all, "", err
	}
	all, err = hearInBatch(s, e, command, parse.ReadGuestSystems, batch, pid, vmid)
	return all, pid, err
}

// ReadContainerMounts returns the disk and network mounts of a running LXC container, read from
// its node without entering it.
func ReadContainerMounts(s *Session, e *Entry, vmid int) ([]parse.SystemMount, error) {
	all, pid, err := readSystems(s, e, "lxc-mount-tables", vmid)
	if err == nil && all.ByInit[pid].Mounts == nil {
		err = Errorf(show.Internal, "the mount table of CT %d could not be read", vmid)
	}
	return all.ByInit[pid].Mounts, err
}

// IsFrozen reports whether an LXC container is known to be frozen. A command that
// entered it would hang.
func IsFrozen(s *Session, e *Entry, vmid int) bool {
	all, _, _ := readSystems(s, e, "lxc-mount-tables", vmid)
	return all.Frozen[vmid]
}

func readSystemFiles(s *Session, e *Entry, p *Place) (parse.GuestSystem, error) {
	all, pid, err := readSystems(s, e, "lxc-system-files", p.VMID)
	system, found := all.ByInit[pid]
	if err == nil && !found {
		err = NotInspectable(p.Subject(), "it has no readable fstab or OS release file")
	}
	return system, err
}

// ReadUnitLinks returns the enabled and active services of a running LXC container, read
// from its node without entering it.
func ReadUnitLinks(s *Session, e *Entry, vmid int) (parse.UnitLinks, error) {
	pid, batch, err := findInits(s, e, vmid)
	if err != nil {
		return parse.UnitLinks{}, err
	}
	all, err := hearInBatch(s, e, "lxc-unit-links", parse.ContainerUnitLinks, batch, pid, vmid)
	return all[pid], err
}

// ReadDiskFree is what df says inside a container of Proxmox that mounts nothing on demand:
// that of BusyBox would mount it.
func ReadDiskFree(s *Session, e *Entry, p *Place) Heard[[]parse.GuestFilesystem] {
	filesystems, err := ReadContainerFilesystems(s, e, p)
	if err != nil {
		s.Miss(e.Name(), err)
		return Heard[[]parse.GuestFilesystem]{Why: AsError(err).Message, Cause: CauseOf(err)}
	}
	return Heard[[]parse.GuestFilesystem]{Value: filesystems, Ok: true}
}

// lookInto sees what a container of Proxmox mounts on demand: its first process shows
// that to the node.
func lookInto(s *Session, p Machine) error {
	seen, err := readLXCRuntimes(s, p)
	switch {
	case err != nil:
		return err
	case seen.First == "":
		return Errorf(show.Unsupported, "the init process of CT %s was not found, so its automounts are unknown", p.Vmid())
	}
	_, err = Hear(s, p.Entry, "lxc-automounts", parse.OnDemand, seen.First, p.Vmid())
	return err
}

// readLXCRuntimes enters no container: one look at a node's processes shows all of them.
func readLXCRuntimes(s *Session, p Machine) (parse.Runtimes, error) {
	all, err := Hear(s, p.Entry, "lxc-services", parse.LXCServices)
	if err == nil {
		err = s.Omitted(p.Entry, "lxc-services", p.Guest.VMID)
	}
	return all[p.Guest.VMID], err
}
