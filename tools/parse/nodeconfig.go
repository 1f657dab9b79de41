package parse

import (
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// NodeConfig is the part of a node's operating system configuration that is checked.
type NodeConfig struct {
	Hosts      map[string][]netip.Addr // /etc/hosts, by lower-case name
	Ports      map[string][]string     // the configured ports of each bridge and bond
	OVSPorts   map[string][]string     // the ports of each Open vSwitch bridge
	OVSBonds   map[string][]string     // the members of each Open vSwitch bond
	Fstab      []NodeFstabEntry
	Sources    []AptSource
	Microcode  string              // the microcode package for this CPU; empty if there is none
	Virtual    bool                // the node is itself a VM
	DKMSBuilt  map[string][]string // out-of-tree modules by kernel release
	DKMSLoaded []string
}

// How the kernel lists Open vSwitch: the master of its ports, and the kind of its own interfaces.
const (
	OVSDatapath = "ovs-system"
	OVSLinkKind = "openvswitch"
)

// A NodeFstabEntry is a disk or network share in /etc/fstab.
type NodeFstabEntry struct {
	Target   string
	Type     string
	Network  bool
	NoFail   bool
	ReadOnly bool
	OnDemand bool // noauto or automount
}

// An AptSource is one entry or stanza of the APT sources.
type AptSource struct {
	File       string
	Releases   []string // code names without suffixes such as -security
	Official   bool     // served by debian.org or proxmox.com
	Disabled   bool
	SourceOnly bool // deb-src without deb
}

var nodeConfigLine = regexp.MustCompile(`^(/[^:]+):(\d+):(.*\S.*)$`)

// ParseNodeConfig parses node-config. Any of its files may be missing.
//
//	/etc/fstab:4:/mnt/media ext4
//	/etc/fstab:4:nofail
func ParseNodeConfig(out []byte) (NodeConfig, []Note, error) {
	r := nodeConfigReader{NodeConfig: NodeConfig{
		Hosts:     map[string][]netip.Addr{},
		Ports:     map[string][]string{},
		OVSPorts:  map[string][]string{},
		OVSBonds:  map[string][]string{},
		DKMSBuilt: map[string][]string{},
	}}
	notes, err := checkLines("node configuration", "FILE:LINE:TEXT", out, func(line string) bool {
		m := nodeConfigLine.FindStringSubmatch(line)
		if m == nil || strings.TrimSpace(m[3]) == "" {
			return false
		}
		r.read(m[1], m[2], m[3])
		return true
	})
	return r.NodeConfig, notes, err
}

type nodeConfigReader struct {
	NodeConfig
	iface       string   // the current stanza of /etc/network/interfaces
	fstabLine   string   // the line number of the last fstab entry
	stanzaKeys  []string // the keys seen in the current APT stanza
	enabledLine int      // the line number of the last Enabled field
}

func (r *nodeConfigReader) read(file, lineNumber, text string) {
	words := strings.Fields(text)
	switch {
	case file == "/etc/hosts":
		r.readHosts(words)
	case file == "/etc/network/interfaces":
		r.readInterfaces(words)
	case file == "/etc/fstab":
		r.readFstab(lineNumber, words)
	case file == "/proc/cpuinfo":
		r.readCPU(text)
	case file == "/proc/modules":
		r.DKMSLoaded = append(r.DKMSLoaded, text)
	case path.Base(file) == "modules.dep":
		kernel := path.Base(path.Dir(file))
		r.DKMSBuilt[kernel] = append(r.DKMSBuilt[kernel], strings.ReplaceAll(path.Base(text), "-", "_"))
	case !AptReads(file):
	case path.Ext(file) == ".list":
		r.Sources = append(r.Sources, AptSource{File: file, Releases: words, Official: true})
	case path.Ext(file) == ".sources":
		r.readStanza(file, lineNumber, text)
	}
}

func (r *nodeConfigReader) readHosts(words []string) {
	addr, err := netip.ParseAddr(words[0])
	if err != nil {
		return // the resolver skips such a line too
	}
	for _, name := range words[1:] {
		name = strings.ToLower(name)
		r.Hosts[name] = append(r.Hosts[name], addr)
	}
}

func (r *nodeConfigReader) readInterfaces(words []string) {
	if len(words) < 2 {
		return
	}
	switch words[0] {
	case "iface":
		r.iface = words[1]
	case "ovs_ports", "ovs-ports":
		r.OVSPorts[r.iface] = append(r.OVSPorts[r.iface], words[1:]...)
	case "ovs_bonds", "ovs-bonds":
		r.OVSBonds[r.iface] = append(r.OVSBonds[r.iface], words[1:]...)
	case "bridge-ports", "bridge_ports", "bond-slaves", "bond_slaves":
		isKeyword := func(word string) bool { return slices.Contains([]string{"none", "all", "glob", "regex"}, word) }
		if !slices.ContainsFunc(words, isKeyword) {
			r.Ports[r.iface] = append(r.Ports[r.iface], words[1:]...)
		}
	}
}

func (r *nodeConfigReader) readFstab(lineNumber string, words []string) {
	if len(words) == 2 {
		r.fstabLine = lineNumber
		r.Fstab = append(r.Fstab, NodeFstabEntry{
			Target:  path.Clean(strings.ReplaceAll(words[0], `\040`, " ")),
			Type:    words[1],
			Network: slices.Contains([]string{"nfs", "nfs4", "cifs", "smb3"}, words[1]),
		})
		return
	}
	if lineNumber != r.fstabLine {
		return // an option of an entry that is not checked, or of a comment
	}
	entry := &r.Fstab[len(r.Fstab)-1]
	switch words[0] {
	case "ro":
		entry.ReadOnly = true
	case "nofail":
		entry.NoFail = true
	case "_netdev":
		entry.Network = true
	case "noauto", "x-systemd.automount":
		entry.OnDemand = true
	}
}

func (r *nodeConfigReader) readCPU(word string) {
	switch word {
	case "GenuineIntel":
		r.Microcode = "intel-microcode"
	case "AuthenticAMD":
		r.Microcode = "amd64-microcode"
	case "hypervisor":
		r.Virtual = true
	}
}

// readStanza reads one field of a deb822 file. Blank lines are not sent, so a
// stanza begins where a key repeats.
func (r *nodeConfigReader) readStanza(file, lineNumber, text string) {
	line, _ := strconv.Atoi(lineNumber) // digits, by nodeConfigLine
	key, value, _ := strings.Cut(text, ":")
	newFile := len(r.Sources) == 0 || r.Sources[len(r.Sources)-1].File != file
	if newFile || slices.Contains(r.stanzaKeys, key) {
		next := AptSource{File: file}
		if !newFile && r.enabledLine == line-1 { // that field began this stanza
			previous := &r.Sources[len(r.Sources)-1]
			next.Disabled = previous.Disabled
			previous.Disabled = false
		}
		r.Sources = append(r.Sources, next)
		r.enabledLine = 0
		r.stanzaKeys = nil
	}
	r.stanzaKeys = append(r.stanzaKeys, key)
	source := &r.Sources[len(r.Sources)-1]
	switch key {
	case "debian.org", "proxmox.com":
		source.Official = true
	case "Types":
		source.SourceOnly = !slices.Contains(strings.Fields(value), "deb")
	case "Enabled":
		r.enabledLine = line
		source.Disabled = slices.Contains([]string{"no", "false", "off", "0"}, strings.ToLower(strings.TrimSpace(value)))
	case "Suites":
		for suite := range strings.FieldsSeq(value) {
			release, _, _ := strings.Cut(suite, "-")
			source.Releases = append(source.Releases, release)
		}
	}
}

// zfsModules are out of tree, but part of every Proxmox kernel.
var zfsModules = []string{"zfs", "spl", "icp", "zavl", "zcommon", "zlua", "znvpair", "zunicode", "zzstd"}

// ThirdPartyModules returns the loaded out-of-tree modules, without those of ZFS.
func (c NodeConfig) ThirdPartyModules() []string {
	return slices.DeleteFunc(slices.Clone(c.DKMSLoaded), func(name string) bool { return slices.Contains(zfsModules, name) })
}
