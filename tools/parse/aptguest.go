package parse

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"
)

// AptState is what the files of APT and dpkg say about a system.
type AptState struct {
	Published map[string]time.Time // the date of each suite's newest downloaded Release file
	Packages  int                  // in dpkg's database
	Held      []string
	Kernels   []string // installed releases, such as 6.1.0-18-amd64
	Running   string   // the release of the running kernel
	// RebootRequested is whether /run/reboot-required exists; nil if that is unknown.
	RebootRequested *bool
}

var kernelImagePackage = regexp.MustCompile(`^(?:linux-image|proxmox-kernel|pve-kernel)-(?:unsigned-)?(\d+\.\d+\.\d+.*?)(?:-unsigned|-signed)?$`)

// ReadAptState parses the result of lxc-apt-state and qemu-apt-state, from GNU grep 3. A
// checksum field ends each Release file, and a status belongs to the package before it:
//
//	Suite: stable-security
//	Date: Sun, 29 Nov 2026 09:12:41 UTC
//	SHA256:
//	Package: nginx
//	Status: hold ok installed
//	6.12.48+deb13-amd64
func ReadAptState(out, stderr []byte, exit int) (AptState, []Note, error) {
	state := AptState{Published: map[string]time.Time{}, RebootRequested: rebootMarker(string(stderr), exit)}
	var suite string
	var date time.Time
	var packages []string
	notes, err := checkLines("APT state", "FIELD: VALUE", out, func(line string) bool {
		field, value, isField := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		switch {
		case !isField && isDigit(line[0]):
			state.Running = line
		case field == "Suite":
			suite = value
		case field == "Date":
			date = releaseDate(value)
		case field == "SHA256", field == "SHA512":
			if suite != "" && date.After(state.Published[suite]) {
				state.Published[suite] = date
			}
			suite, date = "", time.Time{}
		case field == "Package":
			packages = append(packages, value)
		case field == "Status" && len(packages) > 0 && strings.HasSuffix(value, "config-files"):
			packages = packages[:len(packages)-1]
		case field == "Status" && len(packages) > 0 && value == "hold ok installed":
			state.Held = append(state.Held, packages[len(packages)-1])
		default:
			return false
		}
		return true
	})
	state.Packages = len(packages)
	for _, name := range packages {
		if m := kernelImagePackage.FindStringSubmatch(name); m != nil {
			state.Kernels = append(state.Kernels, m[1])
		}
	}
	return state, notes, err
}

// releaseDate returns the zero time for a date that it cannot read. Ubuntu pads hours with a space.
func releaseDate(text string) time.Time {
	text = strings.Join(strings.Fields(text), " ")
	for _, layout := range []string{"Mon, 2 Jan 2006 15:04:05 -0700", "Mon, 2 Jan 2006 15:04:05 MST"} {
		if date, err := time.Parse(layout, text); err == nil {
			return date
		}
	}
	return time.Time{}
}

// rebootMarker reports whether grep could open the marker, which it names only if it could not.
func rebootMarker(stderr string, exit int) *bool {
	const marker = "/var/run/reboot-required: "
	switch {
	case strings.Contains(stderr, marker+"No such file or directory"):
		return new(false)
	case exit == 0:
		return new(true)
	}
	return nil
}

// An AptPackage is an installed package.
type AptPackage struct {
	Name, Architecture string
	Versions           []AptVersion // newest first
}

// An AptVersion is a version of a package that APT knows.
type AptVersion struct {
	Version   string
	Suites    []string // that offer it
	Installed bool
	Upgrade   bool // APT would replace the installed version with this one
}

// IsSecurity reports whether a security suite offers the version.
func (v AptVersion) IsSecurity() bool { return slices.ContainsFunc(v.Suites, IsSecuritySuite) }

// IsSecuritySuite reports whether a suite of Debian 11 or later, or of Ubuntu, has security fixes.
func IsSecuritySuite(suite string) bool { return strings.HasSuffix(suite, "-security") }

var aptVersionLine = regexp.MustCompile(`^([^/ ]+)/(.*) (\S+) ([a-zA-Z0-9-]+)$`)

// AptPackages parses lxc-apt-list and qemu-apt-list, from apt 2.6. An empty line ends each
// package. Any unreadable line is an error, because it could hide an update.
//
//	Listing...
//	curl/stable-security 8.14.1-2+deb13u2 amd64 [upgradable from: 8.14.1-2]
//	curl/stable,now 8.14.1-2 amd64 [installed,upgradable to: 8.14.1-2+deb13u2]
func AptPackages(out []byte) ([]AptPackage, []Note, error) {
	unreadable := errors.New("apt list: expected PACKAGE/SUITES VERSION ARCHITECTURE for each installed package")
	_, listing, found := strings.Cut(string(out), "Listing...")
	if !found {
		return nil, nil, unreadable
	}
	_, listing, _ = strings.Cut(listing, "\n")
	var packages []AptPackage
	for block := range strings.SplitSeq(listing, "\n\n") {
		var p AptPackage
		for line := range lines([]byte(block)) {
			text, state, _ := strings.Cut(line, " [")
			m := aptVersionLine.FindStringSubmatch(text)
			if m == nil || p.Name != "" && p.Name != m[1] {
				return nil, nil, unreadable
			}
			p.Name, p.Architecture = m[1], m[4]
			p.Versions = append(p.Versions, AptVersion{
				Version:   m[3],
				Suites:    slices.DeleteFunc(strings.Split(m[2], ","), func(suite string) bool { return suite == "now" }),
				Installed: strings.HasPrefix(state, "installed"),
				Upgrade:   strings.HasPrefix(state, "upgradable from:"),
			})
		}
		if slices.ContainsFunc(p.Versions, func(v AptVersion) bool { return v.Installed }) {
			packages = append(packages, p)
		} else if p.Name != "" {
			return nil, nil, unreadable
		}
	}
	if packages == nil {
		return nil, nil, unreadable
	}
	return packages, nil, nil
}
