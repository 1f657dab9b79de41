package survey

import (
	"time"

	"pvelens/tools/session"
)

// ContainerBoot returns when an LXC guest's oldest process started, whatever state Proxmox reports
// for the guest. It is zero if no process was found.
func ContainerBoot(s *session.Session, e *session.Entry, vmid int) (booted time.Time) {
	for _, p := range readNodeProc(s, e).processes[vmid] {
		if booted.IsZero() || p.StartedAt.Before(booted) {
			booted = p.StartedAt
		}
	}
	return booted
}
