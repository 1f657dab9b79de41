package scan

import (
	"strconv"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// What a guest is doing, for the checks that read it.

// vmStatusSource starts Perl.
var vmStatusSource = judge.NewSource("qemu-status", parse.StatusCurrent)

// sustainedPressure reads a guest's five-minute pressure if it is stalling now. Like lastDay, it
// only confirms a suspicion.
func sustainedPressure(t *Target, guest model.GuestLook) parse.Pressure {
	codes := t.Judge.StallingCodes(guest)
	if len(codes) == 0 {
		return parse.Pressure{}
	}
	var pressure parse.Pressure
	source := judge.NewSource(guest.Row.Type+"-cgroup", parse.CgroupOf(guest.Row.Type, guest.Row.VMID))
	if cgroup, _ := source.Try(t, strconv.Itoa(guest.Row.VMID)); cgroup != nil {
		pressure = cgroup.Sustained
	}
	if pressure == (parse.Pressure{}) {
		t.Settle(t.Subject, false, codes...)
	}
	return pressure
}

func guestNow(t *Target) model.GuestLook {
	guest := t.Guest.GuestLook
	guest.Now = t.Now
	return guest
}
