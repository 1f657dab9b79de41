package rawlogs

import (
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
)

// CheckAccess returns an error that says how to allow them, unless the logs of a guest on a host
// may be read. Without a guest, it asks about the host's own logs, which include a node's tasks.
func CheckAccess(s *session.Session, e *session.Entry, guest *inventory.Place) error {
	if guest == nil {
		return s.Logs().AllowHost(e)
	}
	if hostWithLogs(s, guest) != nil {
		return nil
	}
	return s.Logs().AllowGuest(strconv.Itoa(guest.VMID), guest.Name)
}

// hostWithLogs returns an entry of docker_hosts that is the guest and whose logs may be read, or nil.
func hostWithLogs(s *session.Session, guest *inventory.Place) *session.Entry {
	for _, host := range guest.MergedHosts() {
		if CheckAccess(s, host.Entry, nil) == nil {
			return host.Entry
		}
	}
	return nil
}

// FindHost returns the entry of docker_hosts to ask for a guest's logs, or nil to ask the guest. Each name
// in the setting logs opens only its own way into the machine, so that a merge grants nothing.
func FindHost(s *session.Session, guest *inventory.Place) *session.Entry {
	if len(guest.MergedHosts()) == 0 {
		return nil
	}
	if s.Logs().AllowGuest(strconv.Itoa(guest.VMID), guest.Name) != nil {
		return hostWithLogs(s, guest)
	}
	if route := guest.Route(); route != nil && route.WithoutLogs && !guest.HasAgent() {
		return route.DockerHost // whose refusal says what to allow
	}
	return docker.FindFallbackHost(s, guest)
}
