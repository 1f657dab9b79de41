package guestos

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/machines"
	"pvelens/tools/concurrent"
	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// This file reads the inside of guests. Errors with the cause show.CauseNotInspectable mark
// permanent limits; all others are failures.

// ReadSystem returns the mounts, fstab and OS release of a running guest. For a VM this
// costs a Perl start. A container's mounts can be present together with an error.
func ReadSystem(s *session.Session, e *session.Entry, p *inventory.Place) (parse.GuestSystem, error) {
	if p.Type == "qemu" {
		return readVMSystem(s, e, p)
	}
	var system parse.GuestSystem
	var mounts []parse.SystemMount
	var mountsErr, filesErr error
	concurrent.Together(
		func() { mounts, mountsErr = lxc.ReadMounts(s, e, p.VMID) },
		func() { system, filesErr = lxc.ReadSystemFiles(s, e, p) },
	)
	system.Mounts = mounts
	return system, cmp.Or(mountsErr, filesErr)
}

func readVMSystem(s *session.Session, e *session.Entry, p *inventory.Place) (parse.GuestSystem, error) {
	out, err := RunInGuest(s, e, p, "system", "files")
	if err != nil {
		return parse.GuestSystem{}, err
	}
	all, notes, err := parse.ReadGuestSystems(out.Stdout)
	if err != nil {
		return parse.GuestSystem{}, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	system := all.ByInit[""]
	if system.Mounts == nil {
		return parse.GuestSystem{}, session.NotInspectable(p.Subject(), machines.UnsupportedOS)
	}
	return system, nil
}

// ReadUnits returns the failed, restarting and running services of a running guest, or nil
// if the guest does not use systemd.
func ReadUnits(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.GuestUnit, error) {
	out, err := session.Once(s, session.Question{Entry: e, Form: "failed units", Values: p.Subject()}, func() (session.Output, error) {
		return RunInGuest(s, e, p, "failed", "units")
	})
	switch {
	case err != nil:
		return nil, err
	case parse.WithoutSystemd(out.Exit, out.Stderr):
		return nil, nil
	case out.Exit != 0:
		return nil, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject())
	}
	units, notes, err := parse.GuestUnits(out.Stdout)
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	for _, note := range notes {
		s.Miss(p.Node, session.Errorf(show.Internal, "%s: %s", p.Who(), show.Clean(string(note))).About(p.Subject()))
	}
	return units, nil
}

// ReadInodes returns the inode usage of a running guest, or nil if it has no ext4 or XFS
// filesystem, or no df.
func ReadInodes(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.InodeUse, error) {
	if inodes, ok, err := lxc.ReadInodesFromNode(s, e, p); ok || err != nil {
		return inodes, err
	}
	out, err := RunInGuest(s, e, p, "df", "inodes")
	rejected := slices.Contains([]int{1, 64, 127}, out.Exit) // GNU, BSD, not installed
	switch {
	case err != nil:
		return nil, err
	case busybox.Rejected(out.Stdout, out.Stderr):
		return nil, machines.NeedsGNU(p.Subject(), "counting its inodes", "df")
	case rejected && len(out.Stdout) == 0:
		return nil, nil
	case out.Exit > 1:
		return nil, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject())
	}
	inodes, notes, err := parse.GuestInodes(out.Stdout)
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	return inodes, nil
}
