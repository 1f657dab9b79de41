package parse

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// GuestConfig is one guest's configuration file. Kind is lxc or qemu.
type GuestConfig struct {
	VMID           int
	Kind           string
	Node           string // empty when the source does not say
	Current        GuestSettings
	Properties     []Property       // of Current, for [GuestConfig.OptionsOf]
	Snapshots      []GuestSnapshot  // in the order of the file
	Pending        *PendingSettings // nil: nothing is pending
	FleecingImages []string         // volumes left by a backup that was interrupted
	Volumes        []string         // names of volumes in lines that are not sent, such as args
	Addresses      []netip.Addr     // that stand in such lines, as in notes
	OtherSections  []string         // names of sections that are not read
	BadLines       int              // how many lines could not be read
}

// GuestSnapshot is one snapshot section: the settings as they were. Time is
// unix seconds, nil when it is missing or 0. State is empty for a finished
// snapshot, otherwise what is under way or was interrupted (prepare, delete).
// Settings.Parent is the snapshot before it, Settings.VMState the saved memory.
type GuestSnapshot struct {
	Name     string
	Time     *int64 `key:"snaptime,positive"`
	State    string `key:"snapstate"`
	Settings GuestSettings

	RunningMachine string // the machine version that its saved RAM needs
}

// PendingSettings are changes that wait for the next start: new values, their
// keys, and the keys that will be deleted.
type PendingSettings struct {
	Keys     []string      `json:"keys"`
	Delete   []string      `json:"delete,omitempty"`
	Settings GuestSettings `json:"settings"`
}

// GuestConfigs reads the configuration of every guest of the cluster, by VMID. An empty
// output is a cluster without guests. A line that cannot be read costs no other: its guest
// counts it, and a line of no file at all becomes a note.
// Printed by grep -raso of GNU grep 3.7 to 3.11 on the files of PVE 7.4 to 9.2:
//
//	/etc/pve/nodes/pve1/lxc/101.conf:rootfs: local:101/vm-101-disk-0.raw,size=8G
func GuestConfigs(out []byte) ([]GuestConfig, []Note, error) {
	var (
		guests   = []GuestConfig{}
		reader   configReader
		prefix   string // of the lines of the file that is read
		sections int
	)
	notes, err := checkLines("guest configs", "/etc/pve/nodes/NODE/lxc|qemu-server/VMID.conf:LINE", out, func(line string) bool {
		if prefix == "" || !strings.HasPrefix(line, prefix) {
			m := configPath.FindStringSubmatch(line)
			if prefix = ""; m == nil {
				return false
			}
			prefix, reader = m[0], configReader{}
			sections++
			if vmid, err := strconv.Atoi(m[3]); err == nil && vmid > 0 { // else a copy, such as 101-old.conf
				reader = newConfigReader(add(&guests, GuestConfig{VMID: vmid, Kind: strings.TrimSuffix(m[2], "-server"), Node: m[1]}))
			}
		}
		text := strings.Clone(line[len(prefix):]) // so that the values kept do not hold the path in memory
		if strings.HasPrefix(text, "[") {
			sections++
		}
		if reader.g != nil && sections <= maxSections && !reader.read(text) {
			reader.g.BadLines++
		}
		return true
	})
	if sections > maxSections {
		return nil, nil, fmt.Errorf("guest configs: expected at most %d guests and snapshots", maxSections)
	}
	sortRows(guests, func(a, b GuestConfig) int {
		return cmp.Or(cmp.Compare(a.VMID, b.VMID), strings.Compare(a.Node, b.Node))
	})
	return guests, notes, err
}

var configPath = regexp.MustCompile(`^/etc/pve/nodes/([^/:]*)(?:/(lxc|qemu-server)/(\d+)|[^:]*?)\.conf:`)

// GuestConfigFile reads one guest's file as grep -o sends it, without a path before each
// line. An empty output is a guest with no setting that is sent. Printed by grep -aso on
// /etc/pve/nodes/NODE/lxc/VMID.conf:
//
//	rootfs: local:101/vm-101-disk-0.raw,size=8G
func GuestConfigFile(kind, node string, vmid int, out []byte) (GuestConfig, error) {
	g := GuestConfig{VMID: vmid, Kind: kind, Node: node}
	r := newConfigReader(&g)
	bad, err := checkLines("guest config", "KEY: VALUE", out, r.read)
	g.BadLines = len(bad)
	return g, err
}

// configReader reads the lines of one file into its guest. section is nil while the lines
// of a section are not read.
type configReader struct {
	g       *GuestConfig
	section *GuestSettings
	pending *PendingSettings // whose section it is
	snap    *GuestSnapshot
}

func newConfigReader(g *GuestConfig) configReader { return configReader{g: g, section: &g.Current} }

// read reports whether a line of the file could be read.
func (r *configReader) read(line string) bool {
	switch {
	case strings.TrimSpace(line) == "", line[0] == '#': // text by people
	case line[0] == '[':
		return r.header(strings.TrimSpace(line))
	case !strings.Contains(line, ":") && volumeOwner(line) != nil:
		r.g.Volumes = appendOnce(r.g.Volumes, line)
	case strings.Trim(line, "0123456789.") == "":
		if a, err := netip.ParseAddr(line); err == nil {
			r.g.Addresses = append(r.g.Addresses, a)
		}
	default:
		return r.setting(line)
	}
	return true
}

// header opens a section. The names of the special ones are those of
// pve-container and qemu-server; a snapshot of a container may be called
// pending.
func (r *configReader) header(line string) bool {
	r.section, r.pending, r.snap = nil, nil, nil
	name, ok := strings.CutSuffix(line[1:], "]")
	lower := strings.ToLower(name)
	switch {
	case !ok:
		return false
	case lower == "pve:pending" && r.g.Kind == "lxc", lower == "pending" && r.g.Kind == "qemu":
		if r.g.Pending == nil {
			r.g.Pending = &PendingSettings{}
		}
		r.section, r.pending = &r.g.Pending.Settings, r.g.Pending
	case lower == "special:cloudinit": // what its drive was last written with
	case lower == "special:fleecing": // its one key is read wherever it stands
	case snapshotName.MatchString(name):
		r.snap = add(&r.g.Snapshots, GuestSnapshot{Name: name})
		r.section = &r.snap.Settings
	default:
		r.g.OtherSections = append(r.g.OtherSections, name)
	}
	return true
}

// snapshotName is Proxmox's rule for them.
var snapshotName = regexp.MustCompile(`^[A-Za-z][\w-]*$`)

func (r *configReader) setting(line string) bool {
	key, value, ok := splitSetting(line)
	switch {
	case !ok:
		return false
	case key == "fleecing-images":
		r.g.FleecingImages = append(r.g.FleecingImages, splitList(value)...)
		return true
	case r.section == nil:
		return true
	case r.pending != nil && key == "delete":
		for _, name := range splitList(value) {
			r.pending.Delete = append(r.pending.Delete, strings.TrimPrefix(name, "!"))
		}
		return true
	case r.pending != nil:
		r.pending.Keys = append(r.pending.Keys, key)
	case r.snap != nil && key == "runningmachine":
		r.snap.RunningMachine = value
	case r.snap != nil && strings.HasPrefix(key, "snap"):
		ok, _ = setField(r.snap, key, value)
		return ok
	}
	ok = r.section.set(key, value)
	if _, kept := defaultOption(key); kept && r.section == &r.g.Current {
		r.g.Properties = append(r.g.Properties, Property{Key: key, Value: value, Unreadable: !ok})
	}
	return ok
}

// splitSetting cuts at the first colon after the key; the raw keys of LXC may
// have = there.
func splitSetting(line string) (key, value string, ok bool) {
	rest := strings.TrimLeft(line, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.")
	key, rest = line[:len(line)-len(rest)], strings.TrimLeft(rest, " \t")
	if key == "" || rest == "" || (rest[0] != ':' && (rest[0] != '=' || !strings.HasPrefix(key, "lxc."))) {
		return "", "", false
	}
	return key, strings.TrimSpace(rest[1:]), true
}

// SnapshotNotes reads the form snapshot-notes: what people wrote about a guest's
// snapshots, by the snapshot's name. Printed by grep -Pzho on a configuration of PVE
// 7.4 to 9.2, with a NUL after each:
//
//	[vor_update]
//	#Vor dem Update auf v1.99%3A
//	#dritte Zeile
//
// Notes that the node has cut end without a newline, here with …
func SnapshotNotes(out []byte) (map[string]string, []Note, error) {
	text := strings.TrimSuffix(strings.ReplaceAll(string(out), "\x00", "\n"), "\n")
	if text == "" {
		return nil, nil, nil
	}
	blocks := strings.Split("\n"+text, "\n\n[")
	if blocks[0] != "" {
		return nil, nil, errors.New("snapshot notes: expected [NAME] and lines with #")
	}
	notes := map[string]string{}
	for _, block := range blocks[1:] {
		name, note, _ := strings.Cut(block, "]\n#")
		note, whole := strings.CutSuffix(note, "\n")
		if !whole {
			note += "…"
		}
		note = strings.ReplaceAll(note, "\n#", "\n")
		if plain, err := url.PathUnescape(note); err == nil { // Proxmox escapes colons and control characters
			note = plain
		}
		notes[name] = note
	}
	return notes, nil, nil
}
