package parse

import (
	"fmt"
	"regexp"
	"strings"
)

// UnitLinks is what systemd's symlinks say about the services of a container.
type UnitLinks struct {
	// Enabled lists the services that start at boot.
	Enabled []string
	// EnabledAt holds the Unix time at which each of those was enabled.
	EnabledAt map[string]int64
	// Started holds the Unix time at which each active service last started.
	Started map[string]int64
	// OpenRC is the state of a container that uses OpenRC instead.
	OpenRC OpenRC
}

var unitLinkLine = regexp.MustCompile(`^(\d{1,12}):/proc/(\d{1,7})/root/(?:\S+\.wants/|(run/systemd/units/invocation:))([^/\s]+)$`)

// ContainerUnitLinks parses lxc-unit-links (findutils 4.9), by the PID of each container's init.
// systemd 236 and later keep an invocation link for as long as a unit is active.
//
//	1795000000:/proc/4180/root/etc/systemd/system/multi-user.target.wants/nginx.service
//	1795953400:/proc/4180/root/run/systemd/units/invocation:nginx.service
func ContainerUnitLinks(out []byte) (map[string]UnitLinks, []Note, error) {
	all := map[string]UnitLinks{}
	notes, err := checkLines("unit links", "SECONDS:PATH", out, func(line string) bool {
		m := unitLinkLine.FindStringSubmatch(line)
		if m == nil {
			return readOpenRCLine(all, line)
		}
		pid := m[2]
		unit := m[4]
		links := all[pid]
		if links.Started == nil {
			links.Started = map[string]int64{}
			links.EnabledAt = map[string]int64{}
		}
		if m[3] != "" {
			links.Started[unit] = *parseInt(m[1])
		} else {
			links.Enabled = append(links.Enabled, unit)
			links.EnabledAt[unit] = *parseInt(m[1])
		}
		all[pid] = links
		return true
	})
	return all, notes, err
}

// MountUnit returns the name that systemd gives to the mount unit of a directory.
func MountUnit(directory string) string {
	var name strings.Builder
	for i, c := range []byte(strings.Trim(directory, "/")) {
		isAlphanumeric := c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z'
		switch {
		case c == '/':
			name.WriteByte('-')
		case isAlphanumeric, c == ':', c == '_', c == '.' && i > 0:
			name.WriteByte(c)
		default:
			fmt.Fprintf(&name, `\x%02x`, c)
		}
	}
	return name.String() + ".mount"
}
