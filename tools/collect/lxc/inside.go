package lxc

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

// ReadFilesystems runs df in an LXC container.
func ReadFilesystems(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.GuestFilesystem, error) {
	if IsFrozen(s, e, p.VMID) {
		return nil, session.NotInspectable(p.Subject(), machines.ContainerFrozen)
	}
	var filesystems []parse.GuestFilesystem
	err := LookInto(s, machines.At(e, p))
	if err == nil {
		filesystems, err = session.Hear(s, e, "lxc-df", parse.DiskFree, fmt.Sprint(p.VMID))
	}
	switch {
	case errors.Is(err, transport.ErrNotRecorded):
		return nil, session.NotRecorded("lxc-df")
	case errors.As(err, new(session.AutomountError)):
		return nil, session.NotInspectable(p.Subject(), "measuring its volumes could trigger an automount")
	case session.CauseOf(err) == show.CauseNotInstalled:
		return nil, session.NotInspectable(p.Subject(), "df is not installed in the guest")
	}
	return filesystems, err
}

// batchContaining splits pids into batches of maxInits, and returns the one that holds pid.
func batchContaining(pids []string, pid string) []string {
	start := slices.Index(pids, pid) / session.MaxInits * session.MaxInits
	return pids[start:min(start+session.MaxInits, len(pids))]
}

// FindInits returns the PID of a running container's init process, and the batch of init
// PIDs in which the node-wide commands read it.
func FindInits(s *session.Session, e *session.Entry, vmid int) (pid string, batch []string, err error) {
	processes, err := session.Hear(s, e, "lxc-services", parse.LXCServices)
	if err = cmp.Or(err, s.Omitted(e, "lxc-services", vmid)); err != nil {
		return "", nil, err
	}
	pid = processes[vmid].First
	if pid == "" {
		return "", nil, session.Errorf(show.Unsupported, "the init process of CT %d is not visible from the node", vmid)
	}
	pids, _ := session.Once(s, session.Question{Entry: e, Form: "container inits"}, func() ([]string, error) {
		inits := show.Each(slices.Collect(maps.Values(processes)), func(r parse.Runtimes) string { return r.First })
		slices.Sort(inits)
		return slices.DeleteFunc(inits, func(pid string) bool { return pid == "" }), nil
	})
	return pid, batchContaining(pids, pid), nil
}

// readSystems runs a command over all running containers of a node, and returns the
// result together with one container's init PID.
func readSystems(s *session.Session, e *session.Entry, command string, vmid int) (all parse.GuestSystems, pid string, err error) {
	pid, batch, err := FindInits(s, e, vmid)
	if err != nil {
		return all, "", err
	}
	all, err = batches.HearInBatch(s, e, command, parse.ReadGuestSystems, batch, pid, vmid)
	return all, pid, err
}

// ReadMounts returns the disk and network mounts of a running LXC container, read from
// its node without entering it.
func ReadMounts(s *session.Session, e *session.Entry, vmid int) ([]parse.SystemMount, error) {
	all, pid, err := readSystems(s, e, "lxc-mount-tables", vmid)
	if err == nil && all.ByInit[pid].Mounts == nil {
		err = session.Errorf(show.Internal, "the mount table of CT %d could not be read", vmid)
	}
	return all.ByInit[pid].Mounts, err
}

// IsFrozen reports whether an LXC container is known to be frozen. A command that
// entered it would hang.
func IsFrozen(s *session.Session, e *session.Entry, vmid int) bool {
	all, _, _ := readSystems(s, e, "lxc-mount-tables", vmid)
	return all.Frozen[vmid]
}

func ReadSystemFiles(s *session.Session, e *session.Entry, p *inventory.Place) (parse.GuestSystem, error) {
	all, pid, err := readSystems(s, e, "lxc-system-files", p.VMID)
	system, found := all.ByInit[pid]
	if err == nil && !found {
		err = session.NotInspectable(p.Subject(), "it has no readable fstab or OS release file")
	}
	return system, err
}

// ReadUnitLinks returns the enabled and active services of a running LXC container, read
// from its node without entering it.
func ReadUnitLinks(s *session.Session, e *session.Entry, vmid int) (parse.UnitLinks, error) {
	pid, batch, err := FindInits(s, e, vmid)
	if err != nil {
		return parse.UnitLinks{}, err
	}
	all, err := batches.HearInBatch(s, e, "lxc-unit-links", parse.ContainerUnitLinks, batch, pid, vmid)
	return all[pid], err
}

// ReadDiskFree is what df says inside a container of Proxmox that mounts nothing on demand:
// that of BusyBox would mount it.
func ReadDiskFree(s *session.Session, e *session.Entry, p *inventory.Place) session.Heard[[]parse.GuestFilesystem] {
	filesystems, err := ReadFilesystems(s, e, p)
	if err != nil {
		s.Miss(e.Name(), err)
		return session.Heard[[]parse.GuestFilesystem]{Why: session.AsError(err).Message, Cause: session.CauseOf(err)}
	}
	return session.Heard[[]parse.GuestFilesystem]{Value: filesystems, Ok: true}
}

// LookInto sees what a container of Proxmox mounts on demand: its first process shows
// that to the node.
func LookInto(s *session.Session, p machines.Machine) error {
	seen, err := ReadRuntimes(s, p)
	switch {
	case err != nil:
		return err
	case seen.First == "":
		return session.Errorf(show.Unsupported, "the init process of CT %s was not found, so its automounts are unknown", p.Vmid())
	}
	all, pid, err := readSystems(s, p.Entry, "lxc-mount-tables", p.Guest.VMID)
	if err == nil && all.ByInit[pid].Automounts() == nil {
		err = session.Errorf(show.Internal, "the mount table of CT %s could not be read", p.Vmid())
	}
	return err
}

// ReadRuntimes enters no container: one look at a node's processes shows all of them.
func ReadRuntimes(s *session.Session, p machines.Machine) (parse.Runtimes, error) {
	all, err := session.Hear(s, p.Entry, "lxc-services", parse.LXCServices)
	if err == nil {
		err = s.Omitted(p.Entry, "lxc-services", p.Guest.VMID)
	}
	return all[p.Guest.VMID], err
}
