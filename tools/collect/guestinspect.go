package collect

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
	"pvelens/transport"
)

// This file reads the inside of guests. Errors with the cause show.CauseNotInspectable mark
// permanent limits; all others are failures.

// agentLimit turns a failed agent request into a permanent limit where a retry cannot help.
func (s *Session) agentLimit(e *Entry, p *Place, err error) error {
	switch AgentTroubleOf(err) {
	case parse.AgentSilent:
		if p.Routes(s).AgentWorked(e) {
			return Errorf(show.HostUnreachable, "%s: the guest agent has stopped responding%s", p.Who(), p.Routes(s).LastAsked(e)).
				WithCause(show.CauseAgentSilent).About(p.Subject())
		}
		return NotInspectable(p.Subject(), "no guest agent is running"+p.Routes(s).LastAsked(e))
	case parse.AgentOff, parse.AgentBlocked, parse.AgentUnsupported, parse.AgentFrozen:
		return NotInspectable(p.Subject(), AsError(err).Message)
	}
	if errors.As(err, new(sshError)) && CauseOf(err).IsLimit() { // which is shown with its subject
		return err
	}
	wrapped := Wrapf(err, "%s", p.Who()).About(p.Subject())
	if errors.As(err, new(automountError)) {
		return automountError{Reason: wrapped}
	}
	return wrapped
}

// VMFilesystems measures a VM's filesystems once per call. The trouble is that of its agent;
// the error says whether that is a limit or a failure.
func (s *Session) VMFilesystems(e *Entry, p *Place) (*parse.AgentFilesystems, parse.Trouble, error) {
	if _, reason := p.Unreadable(); reason != "" {
		return nil, parse.NoTrouble, NotInspectable(p.Subject(), reason)
	}
	filesystems, err := Once(s, question{e: e, form: "agent filesystems", values: p.Subject()}, func() (*parse.AgentFilesystems, error) {
		return s.measureVM(e, p)
	})
	if errors.Is(err, transport.ErrNotRecorded) {
		return nil, parse.OtherTrouble, notRecorded(agentFilesystemsCommand)
	}
	if err != nil {
		return nil, AgentTroubleOf(err), s.agentLimit(e, p, err)
	}
	trouble := s.agentBesideSSH(e, p, s.Whole)
	if trouble == parse.NoTrouble && p.HasAgent() {
		p.Routes(s).RememberAgent()
	}
	return filesystems, trouble, nil
}

func (s *Session) agentFilesystems(e *Entry, p *Place) (*parse.AgentFilesystems, error) {
	const command = agentFilesystemsCommand
	out, trouble, err := p.Routes(s).Ask(e, command, p.Node, fmt.Sprint(p.VMID))
	switch {
	case err != nil:
		return nil, agentFailure{err, trouble}
	case trouble == parse.OtherTrouble && Failure(out) != nil:
		return nil, agentFailure{Failure(out), trouble}
	case trouble != parse.NoTrouble:
		return nil, agentError(trouble)
	}
	filesystems, notes, err := parse.FilesystemsOfAgent(out.Stdout)
	if err != nil {
		return nil, agentFailure{Unread(command, err), parse.OtherTrouble}
	}
	s.Notes(p.Node, command, notes)
	return &filesystems, nil
}

// notRecorded is the limit for a command that older recordings hold only for some guests.
func notRecorded(command string) *Error {
	return &Error{Code: show.Unsupported, Cause: show.CauseNotRecorded, Command: command, Message: command + " was not recorded"}
}

// IsUnrecorded reports whether a recording lacks the command.
func IsUnrecorded(err error) bool { return CauseOf(err) == show.CauseNotRecorded }

// ContainerFilesystems runs df in an LXC container.
func (s *Session) ContainerFilesystems(e *Entry, p *Place) ([]parse.GuestFilesystem, error) {
	if s.ContainerFrozen(e, p.VMID) {
		return nil, NotInspectable(p.Subject(), containerFrozen)
	}
	var filesystems []parse.GuestFilesystem
	err := s.lookInto(MachineAt(e, p))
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

const containerFrozen = "the container is frozen"

// maxInits is how many containers one command can read.
const maxInits = 100

// batchContaining splits pids into batches of maxInits, and returns the one that holds pid.
func batchContaining(pids []string, pid string) []string {
	start := slices.Index(pids, pid) / maxInits * maxInits
	return pids[start:min(start+maxInits, len(pids))]
}

// containerInits returns the PID of a running container's init process, and the batch of init
// PIDs in which the node-wide commands read it.
func (s *Session) containerInits(e *Entry, vmid int) (pid string, batch []string, err error) {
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

// containerSystems runs a command over all running containers of a node, and returns the
// result together with one container's init PID.
func (s *Session) containerSystems(e *Entry, command string, vmid int) (all parse.GuestSystems, pid string, err error) {
	pid, batch, err := s.containerInits(e, vmid)
	if err != nil {
		return all, "", err
	}
	all, err = hearInBatch(s, e, command, parse.ReadGuestSystems, batch, pid, vmid)
	return all, pid, err
}

// ContainerMounts returns the disk and network mounts of a running LXC container, read from
// its node without entering it.
func (s *Session) ContainerMounts(e *Entry, vmid int) ([]parse.SystemMount, error) {
	all, pid, err := s.containerSystems(e, "lxc-mount-tables", vmid)
	if err == nil && all.ByInit[pid].Mounts == nil {
		err = Errorf(show.Internal, "the mount table of CT %d could not be read", vmid)
	}
	return all.ByInit[pid].Mounts, err
}

// ContainerFrozen reports whether an LXC container is known to be frozen. A command that
// entered it would hang.
func (s *Session) ContainerFrozen(e *Entry, vmid int) bool {
	all, _, _ := s.containerSystems(e, "lxc-mount-tables", vmid)
	return all.Frozen[vmid]
}

// GuestSystem returns the mounts, fstab and OS release of a running guest. For a VM this
// costs a Perl start. A container's mounts can be present together with an error.
func (s *Session) GuestSystem(e *Entry, p *Place) (parse.GuestSystem, error) {
	if p.Type == "qemu" {
		return s.vmSystem(e, p)
	}
	var system parse.GuestSystem
	var mounts []parse.SystemMount
	var mountsErr, filesErr error
	Together(
		func() { mounts, mountsErr = s.ContainerMounts(e, p.VMID) },
		func() { system, filesErr = s.containerFiles(e, p) },
	)
	system.Mounts = mounts
	return system, cmp.Or(mountsErr, filesErr)
}

func (s *Session) containerFiles(e *Entry, p *Place) (parse.GuestSystem, error) {
	all, pid, err := s.containerSystems(e, "lxc-system-files", p.VMID)
	system, found := all.ByInit[pid]
	if err == nil && !found {
		err = NotInspectable(p.Subject(), "it has no readable fstab or OS release file")
	}
	return system, err
}

func (s *Session) vmSystem(e *Entry, p *Place) (parse.GuestSystem, error) {
	out, err := s.runInGuest(e, p, "system", "files")
	if err != nil {
		return parse.GuestSystem{}, err
	}
	all, notes, err := parse.ReadGuestSystems(out.Stdout)
	if err != nil {
		return parse.GuestSystem{}, Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	system := all.ByInit[""]
	if system.Mounts == nil {
		return parse.GuestSystem{}, NotInspectable(p.Subject(), unsupportedOS)
	}
	return system, nil
}

// GuestUnits returns the failed, restarting and running services of a running guest, or nil
// if the guest does not use systemd.
func (s *Session) GuestUnits(e *Entry, p *Place) ([]parse.GuestUnit, error) {
	out, err := Once(s, question{e: e, form: "failed units", values: p.Subject()}, func() (Output, error) {
		return s.runInGuest(e, p, "failed", "units")
	})
	switch {
	case err != nil:
		return nil, err
	case parse.WithoutSystemd(out.Exit, out.Stderr):
		return nil, nil
	case out.Exit != 0:
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	units, notes, err := parse.GuestUnits(out.Stdout)
	if err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	for _, note := range notes {
		s.Miss(p.Node, Errorf(show.Internal, "%s: %s", p.Who(), show.Clean(string(note))).About(p.Subject()))
	}
	return units, nil
}

// GuestInodes returns the inode usage of a running guest, or nil if it has no ext4 or XFS
// filesystem, or no df.
func (s *Session) GuestInodes(e *Entry, p *Place) ([]parse.InodeUse, error) {
	if inodes, ok, err := s.inodesFromNode(e, p); ok || err != nil {
		return inodes, err
	}
	out, err := s.runInGuest(e, p, "df", "inodes")
	rejected := slices.Contains([]int{1, 64, 127}, out.Exit) // GNU, BSD, not installed
	switch {
	case err != nil:
		return nil, err
	case busybox.Rejected(out.Stdout, out.Stderr):
		return nil, needsGNU(p.Subject(), "counting its inodes", "df")
	case rejected && len(out.Stdout) == 0:
		return nil, nil
	case out.Exit > 1:
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	inodes, notes, err := parse.GuestInodes(out.Stdout)
	if err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	return inodes, nil
}

const (
	windowsOS     = "it runs Windows"
	unsupportedOS = "it is an appliance or does not run Linux"
)

// runInGuest runs the command lxc-NOUN-VERB or qemu-NOUN-VERB, unless the guest cannot run it.
func (s *Session) runInGuest(e *Entry, p *Place, noun, verb string, values ...string) (Output, error) {
	place := MachineAt(e, p)
	switch _, reason := p.Unreadable(); {
	case p.Type == "lxc" && s.ContainerFrozen(e, p.VMID):
		return Output{}, NotInspectable(p.Subject(), containerFrozen)
	case p.Type == "lxc":
		return s.runOnce(place, noun+"-"+verb, values)
	case reason != "":
		return Output{}, NotInspectable(p.Subject(), reason)
	case p.RunsWindows():
		return Output{}, NotInspectable(p.Subject(), windowsOS)
	}
	// The runtime search has already shown whether guest-exec works.
	if _, err := s.Runtimes(place); AgentTroubleOf(err) != parse.NoTrouble {
		return Output{}, s.agentLimit(e, p, err)
	}
	out, err := s.runOnce(place, noun+"-"+verb, values)
	if err != nil {
		return out, s.agentLimit(e, p, err)
	}
	return out, nil
}

// classifyVM marks why a VM's containers could not be listed as a limit or a failure. Only a
// scan makes that distinction: a direct question about them stays unanswered either way.
func (s *Session) classifyVM(p *DockerPlace, err error) {
	if !p.Brief || p.Place.Type != "qemu" || p.Err == nil {
		return
	}
	switch {
	case errors.Is(err, errWindows), errors.Is(err, errAppliance):
		p.Err = NotInspectable(p.Guest.Subject(), err.Error())
	case p.Guest.Asleep():
		p.Err = NotInspectable(p.Guest.Subject(), "its state is "+p.Guest.Status)
	case AgentTroubleOf(err) != parse.NoTrouble:
		p.Err = s.agentLimit(p.Entry, p.Guest, err)
	}
}

var (
	errWindows   = verdict{status: model.PlaceUnknown, code: show.Unsupported, text: windowsOS}
	errAppliance = verdict{status: model.PlaceUnknown, code: show.Unsupported, text: unsupportedOS}
)
