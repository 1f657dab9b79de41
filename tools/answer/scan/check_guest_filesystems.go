package scan

import (
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/vm"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:      "guest-filesystems",
		Title:   "Free space inside guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_FS_FULL"},
		Running: true,
		Offline: true,
	}, checkGuestFilesystems)
	Register(judge.Check{
		ID:      "guest-inodes",
		Title:   "Free inodes inside guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_INODES_FULL"},
		Running: true,
		Deep:    true,
	}, checkGuestInodes)
}

func checkGuestInodes(t *Target) []*judge.Finding {
	inodes, err := guestos.ReadInodes(t.Session, t.Entry, t.Place)
	t.Miss(err)
	if err == nil && inodes == nil {
		t.NotApplicable("the guest has no ext4 or XFS filesystem, or no df")
	}
	return t.Judge.GuestInodes(t.Place.Guest, inodes)
}

func checkGuestFilesystems(t *Target) []*judge.Finding {
	guest := t.Guest.GuestLook
	var measured []parse.GuestFilesystem
	var err error
	switch {
	case t.Entry == nil: // pvestatd's figure for a container's root is still available
		err = t.unreachable
	case guest.Row.Type == "qemu":
		guest.Agent, _, err = vm.ReadFilesystems(t.Session, t.Entry, t.Place)
	default:
		measured, err = measureContainer(t)
	}
	t.Miss(err)
	if guest.Agent != nil && len(guest.Agent.Unmeasured) > 0 {
		limit := session.NotInspectable(t.Subject, "the usage of "+show.Few(show.IDs(guest.Agent.Unmeasured))+" could not be measured")
		limit.Command = "qemu-df" // an alert that was raised without it can still resolve
		t.Miss(limit)
	}
	return t.Judge.GuestFilesystems(guest, measured)
}
