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

// ReadSystem returns the mounts, fstab and OS release of a running guest. For a VM this
// costs a Perl start. A container's mounts can be present together with an error.
func ReadSystem(s *Session, e *Entry, p *Place) (parse.GuestSystem, error) {
	if p.Type == "qemu" {
		return readVMSystem(s, e, p)
	}
	var system parse.GuestSystem
	var mounts []parse.SystemMount
	var mountsErr, filesErr error
	Together(
		func() { mounts, mountsErr = ReadContainerMounts(s, e, p.VMID) },
		func() { system, filesErr = readSystemFiles(s, e, p) },
	)
	system.Mounts = mounts
	return system, cmp.Or(mountsErr, filesErr)
}

func readVMSystem(s *Session, e *Entry, p *Place) (parse.GuestSystem, error) {
	out, err := runInGuest(s, e, p, "system", "files")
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

// ReadUnits returns the failed, restarting and running services of a running guest, or nil
// if the guest does not use systemd.
func ReadUnits(s *Session, e *Entry, p *Place) ([]parse.GuestUnit, error) {
	out, err := Once(s, question{e: e, form: "failed units", values: p.Subject()}, func() (Output, error) {
		return runInGuest(s, e, p, "failed", "units")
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

// ReadInodes returns the inode usage of a running guest, or nil if it has no ext4 or XFS
// filesystem, or no df.
func ReadInodes(s *Session, e *Entry, p *Place) ([]parse.InodeUse, error) {
	if inodes, ok, err := readInodesFromNode(s, e, p); ok || err != nil {
		return inodes, err
	}
	out, err := runInGuest(s, e, p, "df", "inodes")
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
