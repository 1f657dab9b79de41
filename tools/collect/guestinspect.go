package collect

import (
	"cmp"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/show"
)

// This file reads the inside of guests. Errors with the cause show.CauseNotInspectable mark
// permanent limits; all others are failures.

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
