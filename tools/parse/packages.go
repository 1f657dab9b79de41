package parse

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
)

// A Package is an entry of dpkg's database. Its name occurs once for each architecture.
type Package struct {
	Name    string
	Version string // empty if it was never installed
	State   PackageState
}

// PackageList parses package-states or node-packages. Printed by dpkg-query of dpkg 1.20 to 1.22,
// with tabs:
//
//	proxmox-kernel-6.17.4-2-pve-signed	6.17.4-2	ii
func PackageList(out []byte) ([]Package, []Note, error) {
	return eachMatch("packages", "PACKAGE VERSION STATE", out, packageLine, func(m []string) Package {
		return Package{Name: m[1], Version: m[2], State: PackageState(m[3])}
	})
}

var packageLine = regexp.MustCompile(`^(\S+)\s(?:(\S*)\s)?([uihrp][ncHUFWti]R?) ?$`)

// Present reports whether the package is installed, at least in part.
func (p Package) Present() bool {
	return p.Version != "" && !strings.ContainsAny(string(p.State), "nc")
}

var majorVersion = regexp.MustCompile(`^(\d{1,3})\..`)

// major returns the major version of a package that is present.
func (p Package) major() (int, bool) {
	m := majorVersion.FindStringSubmatch(p.Version)
	if m == nil || !p.Present() {
		return 0, false
	}
	return int(*parseInt(m[1])), true
}

// Packages are what a node's installed packages tell; what is not installed is empty.
type Packages struct {
	PVE          string // the version of pve-manager, which Proxmox calls its own
	QEMUServer   string // the version of qemu-server
	NewestKernel string // what uname -r says when it runs
}

// ParsePackages summarises the installed packages of a [PackageList]. Of the kernel packages
// those with a whole release in their name are kernels; the others only pull one in.
func ParsePackages(out []byte) (p Packages, notes []Note, err error) {
	list, notes, err := PackageList(out)
	for _, pkg := range list {
		if pkg.Version == "" || !pkg.State.Installed() {
			continue
		}
		if pkg.Name == "pve-manager" {
			p.PVE = pkg.Version
		}
		if pkg.Name == "qemu-server" {
			p.QEMUServer = pkg.Version
		}
		if m := kernelPackage.FindStringSubmatch(pkg.Name); m != nil && CompareReleases(m[1], p.NewestKernel) > 0 {
			p.NewestKernel = m[1]
		}
	}
	return p, notes, err
}

// PackageState is dpkg's abbreviated status, such as ii: the selection (install, hold,
// remove), the current state, and R if the package must be reinstalled.
type PackageState string

// Installed reports whether the package is configured, whatever its selection.
// Pending triggers (t, W) do not change that.
func (s PackageState) Installed() bool {
	return len(s) == 2 && strings.ContainsRune("itW", rune(s[1]))
}

// Removed reports whether only the configuration files of the package remain.
func (s PackageState) Removed() bool { return len(s) == 2 && s[1] == 'c' }

// Broken reports whether an installation stopped part way: the package is
// half-installed, unpacked, half-configured or must be reinstalled.
func (s PackageState) Broken() bool {
	return len(s) >= 2 && strings.ContainsAny(string(s[1:]), "HUFR")
}

// NeedsReinstall reports whether dpkg cannot finish the package without unpacking it again.
func (s PackageState) NeedsReinstall() bool {
	halfInstalled := strings.Contains(string(s), "H") && !s.Unwanted()
	return halfInstalled || strings.HasSuffix(string(s), "R")
}

// Unwanted reports whether the package is selected for removal.
func (s PackageState) Unwanted() bool { return s != "" && (s[0] == 'r' || s[0] == 'p') }

// PackageStates returns the states in a [PackageList] by name. A broken architecture prevails.
func PackageStates(out []byte) (map[string]PackageState, []Note, error) {
	list, notes, err := PackageList(out)
	states := map[string]PackageState{}
	for _, p := range list {
		if !states[p.Name].Broken() {
			states[p.Name] = p.State
		}
	}
	if err == nil && len(states) == 0 {
		err = errors.New("packages: the list is empty")
	}
	return states, notes, err
}

// releaseOffsets is how far a package's major version is behind that of its Proxmox VE release,
// according to the changelogs of releases 7 to 9.
var releaseOffsets = map[string]int{
	"pve-manager": 0, "qemu-server": 0, "pve-cluster": 0, "libpve-cluster-perl": 0,
	"libpve-common-perl": 0, "libpve-storage-perl": 0, "libpve-access-control": 0,
	"pve-container": 3, "pve-firewall": 3, "libpve-guest-common-perl": 3, "libpve-http-server-perl": 3,
	"pve-ha-manager": 4,
}

// PackageReleases returns the major release of Proxmox VE that each core package in a
// [PackageList] belongs to.
func PackageReleases(out []byte) (map[string]int, []Note, error) {
	list, notes, err := PackageList(out)
	releases := map[string]int{}
	for _, p := range list {
		offset, isCore := releaseOffsets[p.Name]
		if major, ok := p.major(); ok && isCore {
			releases[p.Name] = major + offset
		}
	}
	return releases, notes, err
}

// NumberedLikeRelease reports whether a core package has the major version of its release. The
// offsets of the others may change with a future release.
func NumberedLikeRelease(name string) bool {
	offset, isCore := releaseOffsets[name]
	return isCore && offset == 0
}

// CephRelease returns the major version of Ceph's daemons in a [PackageList], or 0 if none is
// installed. Every node has the client.
func CephRelease(out []byte) (major int, notes []Note, err error) {
	list, notes, err := PackageList(out)
	for _, p := range list {
		if version, ok := p.major(); ok && (p.Name == "ceph-mon" || p.Name == "ceph-osd") {
			major = version
		}
	}
	return major, notes, err
}

// GuestPackages are the packages without which guests of a type cannot start.
var GuestPackages = map[string][]string{
	"qemu": {"qemu-server", "pve-qemu-kvm"},
	"lxc":  {"pve-container", "lxc-pve"},
}

// kernelPackage reads proxmox-kernel-6.17.4-2-pve-signed and pve-kernel-5.15.152-1-pve.
var kernelPackage = regexp.MustCompile(`^(?:proxmox|pve)-kernel-(\d+\.\d+\.\d.*-pve)(?:-signed)?$`)

// CompareReleases orders versions and kernel releases: runs of digits count as
// numbers, so 6.8.12-10-pve is after 6.8.12-9-pve.
func CompareReleases(a, b string) int {
	for a != "" && b != "" {
		x, restA := cutRun(a)
		y, restB := cutRun(b)
		c := strings.Compare(x, y)
		if isDigit(x[0]) && isDigit(y[0]) {
			x, y = strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")
			c = cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y))
		}
		if c != 0 {
			return c
		}
		a, b = restA, restB
	}
	return cmp.Compare(len(a), len(b))
}

// cutRun cuts a run of digits, or of anything else, off the front.
func cutRun(s string) (run, rest string) {
	end := 1
	for end < len(s) && isDigit(s[end]) == isDigit(s[0]) {
		end++
	}
	return s[:end], s[end:]
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

const pkgupdatesPath = "/var/lib/pve-manager/pkgupdates"

// Update is one package that waits for its upgrade.
type Update struct {
	Package string `json:"package" key:"Package,required"`
	From    string `json:"from,omitempty" key:"OldVersion"` // empty: would be newly installed
	To      string `json:"to" key:"Version"`
	Origin  string `json:"origin,omitempty" key:"Origin"`
	// Security is yes where the origin says so, which Debian's own does not tell, and likely
	// for a version that Debian gives to security and point releases (…+deb12u3).
	Security string `json:"security,omitempty"`
	Held     bool   `json:"held,omitempty"` // by apt-mark, in a guest
}

// Updates reads the form updates: the list that Proxmox keeps. nil without an error
// means that there is no list yet; an empty one that nothing waits. Descriptions and
// changelog addresses, which can hold a repository's password, are dropped. Printed by
// tail -v of a file of pve-manager 7.4 to 9.2:
//
//	[{"Version":"1.21.23","Package":"dpkg","Arch":"amd64","Origin":"Debian","OldVersion":"1.21.22"}]
func Updates(out []byte) ([]Update, []Note, error) {
	raw, err := oneFile("updates", out, pkgupdatesPath)
	if err != nil || len(raw) == 0 {
		return nil, nil, err
	}
	return jsonRows(pkgupdatesPath, raw, func(u *Update, o jsonObject) bool {
		u.setSecurity()
		return true
	})
}

func (u *Update) setSecurity() {
	switch {
	case strings.Contains(strings.ToLower(u.Origin), "security"):
		u.Security = "yes"
	case debianUpdate.MatchString(u.To):
		u.Security = "likely"
	}
}

// debianUpdate tells versions such as 1.10.0-3+deb12u1.
var debianUpdate = regexp.MustCompile(`[+~]deb\d+u\d+$`)

// AptRepository is one package repository of a node. Its address stays there.
type AptRepository struct {
	File       string
	Components []string `key:"Components"` // pve-enterprise, pve-no-subscription and so on; not those of a .list that are not Proxmox's own
	Enabled    bool     `key:"Enabled"`
}

var aptSourceFile = regexp.MustCompile(`^/etc/apt/sources\.list(\.d/[\w:-][\w.:-]*\.(list|sources))?$`)

// AptReads reports whether APT takes sources from a file. It skips subdirectories, hidden files, and
// names with other characters.
func AptReads(path string) bool { return aptSourceFile.MatchString(path) }

// AptRepositories reads the form apt-repos, by file.
//
// Of a line in a .list its first word and Proxmox's components arrive, each on a line of
// its own, and every # as one. Of the .sources files three keys arrive, without the
// blank lines between the stanzas: a stanza begins where one of its keys repeats, or, in
// a file that begins with Enabled, at each Enabled. Printed by grep -rso on /etc/apt:
//
//	/etc/apt/sources.list.d/pve.list:deb
//	/etc/apt/sources.list.d/pve.list: pve-no-subscription
//	/etc/apt/sources.list.d/proxmox.sources:Components: pve-no-subscription
func AptRepositories(out []byte) ([]AptRepository, []Note, error) {
	repos, stanza := []AptRepository{}, map[string]bool{} // the keys of a stanza so far
	var last *AptRepository                               // nil in a comment
	file, first := "", ""                                 // first is its first key
	notes, err := checkLines("apt repositories", "/etc/apt/FILE:TEXT", out, func(line string) bool {
		path, text, ok := strings.Cut(line, ":")
		if !ok || !strings.HasPrefix(path, "/etc/apt/") {
			return false
		}
		if !AptReads(path) {
			return true
		}
		key, value, isField := strings.Cut(text, ":")
		if path != file {
			file, first, last = path, "", nil
		}
		if isField {
			first = cmp.Or(first, key)
		}
		if key == "deb" || isField && (last == nil || stanza[key] || key == "Enabled" && first == key) {
			last = add(&repos, AptRepository{File: path, Enabled: true})
			clear(stanza)
		}
		switch {
		case isField:
			stanza[key] = true
			setField(last, key, strings.TrimSpace(value))
		case !strings.HasSuffix(path, ".list") || key == "deb":
		case key == "#", key == "deb-src":
			last = nil
		case last != nil:
			last.Components = append(last.Components, strings.TrimSpace(text))
		}
		return true
	})
	sortRows(repos, func(a, b AptRepository) int { return strings.Compare(a.File, b.File) })
	return repos, notes, err
}

// HalfConfigured reports whether the package's own setup script failed or was interrupted.
func (s PackageState) HalfConfigured() bool { return len(s) >= 2 && s[1] == 'F' }
