package collect

import (
	"strconv"
)

// CheckLogAccess returns an error that says how to allow them, unless the logs of a guest on a host
// may be read. Without a guest, it asks about the host's own logs, which include a node's tasks.
func CheckLogAccess(s *Session, e *Entry, guest *Place) error {
	if guest == nil {
		return s.Logs().AllowHost(e)
	}
	if hostWithLogs(s, guest) != nil {
		return nil
	}
	return s.Logs().AllowGuest(strconv.Itoa(guest.VMID), guest.Name)
}

// hostWithLogs returns an entry of docker_hosts that is the guest and whose logs may be read, or nil.
func hostWithLogs(s *Session, guest *Place) *Entry {
	for _, host := range guest.mergedHosts() {
		if CheckLogAccess(s, host.Entry, nil) == nil {
			return host.Entry
		}
	}
	return nil
}

// findLogHost returns the entry of docker_hosts to ask for a guest's logs, or nil to ask the guest. Each name
// in the setting logs opens only its own way into the machine, so that a merge grants nothing.
func findLogHost(s *Session, guest *Place) *Entry {
	if len(guest.mergedHosts()) == 0 {
		return nil
	}
	if s.Logs().AllowGuest(strconv.Itoa(guest.VMID), guest.Name) != nil {
		return hostWithLogs(s, guest)
	}
	if route := guest.route(); route != nil && route.WithoutLogs && !guest.HasAgent() {
		return route.DockerHost // whose refusal says what to allow
	}
	return FindFallbackHost(s, guest)
}
