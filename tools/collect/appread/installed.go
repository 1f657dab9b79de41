package appread

import (
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/pathsearch"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// MayBeInstalledAfter reports whether a running guest may have got a service for the first time after a backup.
// It searches the guest only if neither the service's start nor the time at which it was enabled rules that out.
func MayBeInstalledAfter(s *session.Session, place *docker.DockerPlace, service services.Service, backup time.Time) bool {
	isOlder := func(at time.Time) bool { return !at.IsZero() && !at.After(backup) }
	if isOlder(service.StartedAt) {
		return false
	}
	enabled := enabledAt(readUnitLinks(s, place), service)
	if isOlder(enabled) {
		return false
	}
	if service.Kind != services.Systemd {
		return !enabled.IsZero()
	}
	found := pathsearch.Read(s, place, nil, []string{"/"}) // a search from there lists the units
	return !found.Has("/") || found.IsUnitNewer(service.Unit, backup)
}

// enabledAt is zero for a service that does not start at boot.
func enabledAt(links parse.UnitLinks, service services.Service) time.Time {
	seconds := links.EnabledAt[service.Unit]
	if service.Kind == services.OpenRC {
		seconds = links.OpenRC.Services[service.Unit].Enabled
	}
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0)
}

// readUnitLinks is zero for all but an LXC guest whose node answers. The survey has reported any error.
func readUnitLinks(s *session.Session, place *docker.DockerPlace) parse.UnitLinks {
	if place.Guest.Type != "lxc" || place.Reach() != nil {
		return parse.UnitLinks{}
	}
	links, _ := lxc.ReadUnitLinks(s.Isolated(), place.Entry, place.Guest.VMID)
	return links
}
