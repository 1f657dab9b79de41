package guests

import (
	"pvelens/tools/collect"
	"pvelens/tools/collect/guestlook"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

type getGuestStatusIn struct {
	toolkit.Common
	lookup.GuestIn
}

// GetGuestStatusTool is the tool get_guest_status.
var GetGuestStatusTool = toolkit.Define("get_guest_status", "Show a guest's state and usage",
	"Returns the current state of one VM or LXC container: uptime, CPU, memory, disk usage, locks and HA state. "+
		"A VM's disk usage requires its guest agent. "+
		"To diagnose a problem, use guest_health_summary.",
	toolkit.Policy[getGuestStatusIn, *judge.GuestStatus]{MaxBytes: toolkit.MaxConcise},
	func(s *session.Session, in getGuestStatusIn) (*judge.GuestStatus, error) {
		_, p, err := collect.ReadGuest(s, in.Guest)
		if err != nil {
			return nil, err
		}
		return judge.BuildGuestStatus(guestlook.Read(s, p, p.Lock != "")), nil
	})
