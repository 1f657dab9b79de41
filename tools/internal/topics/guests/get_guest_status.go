package tools

import (
	"pvelens/tools/ask"
	"pvelens/tools/judge"
)

type getGuestStatusIn struct {
	Common
	GuestIn
}

var getGuestStatus = define("get_guest_status", "Show a guest's state and usage",
	"Returns the current state of one VM or LXC container: uptime, CPU, memory, disk usage, locks and HA state. "+
		"A VM's disk usage requires its guest agent. "+
		"To diagnose a problem, use guest_health_summary.",
	policy[getGuestStatusIn, *judge.GuestStatus]{MaxBytes: maxConcise},
	func(s *ask.Session, in getGuestStatusIn) (*judge.GuestStatus, error) {
		_, p, err := s.GuestNow(in.Guest)
		if err != nil {
			return nil, err
		}
		return judge.BuildGuestStatus(s.Look(p, p.Lock != "")), nil
	})
