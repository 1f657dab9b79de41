package dhcp

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// dnsmasq follows the settings of dnsmasq 2.90.
type dnsmasq struct {
	*reader
	leaseFile string
	// explained is set once a setting shows why the program listens for DHCP.
	explained bool
	// byName is set if a reservation lacks an address, which then comes from hostSources.
	byName      bool
	hostSources []string
	hostRecords []Binding
}

var dnsmasqLetters = map[string]string{
	"7": "conf-dir", "C": "conf-file", "F": "dhcp-range", "G": "dhcp-host", "l": "dhcp-leasefile", "Z": "read-ethers",
}

func readDnsmasq(r *reader) { followDnsmasq(r, "/etc/dnsmasq.conf") }

// readPiHole starts at the file that version 6 writes from pihole.toml and its environment, if that exists.
func readPiHole(r *reader) {
	followDnsmasq(r, r.firstOf("/etc/pihole/dnsmasq.conf", "/etc/dnsmasq.conf"))
}

func followDnsmasq(r *reader, mainFile string) {
	d := dnsmasq{reader: r, leaseFile: r.firstOf("/var/lib/dnsmasq/dnsmasq.leases", "/var/lib/misc/dnsmasq.leases")}
	options := r.options(dnsmasqLetters)
	for _, o := range options {
		if o.value == "" && (o.name == "dhcp-range" || o.name == "dhcp-host") {
			d.miss("its command line sets addresses that could not be read")
		}
		d.apply(o)
	}
	if valueOf(options, "conf-file", mainFile) == mainFile && r.entries[mainFile] != absent {
		d.readSettings(mainFile)
	}
	if !d.explained && !d.onlyDNS {
		d.miss("its configuration is not in the usual files")
	}
	d.reserveNamedHosts()
	d.Reservations = append(d.Reservations, d.hostRecords...)
	if d.onlyDNS {
		return
	}
	for _, line := range d.open(d.leaseFile, leases) {
		if fields := strings.Split(line+" ", " "); len(fields) > 3 {
			d.addLease(Binding{Expires: expiry(fields[0]), MAC: mac(fields[1]), Address: address(fields[2]), Name: fields[3]})
		}
	}
}

func (d *dnsmasq) readSettings(file string) {
	for _, line := range d.open(file, configuration) {
		d.apply(parseOption(line))
	}
}

func (d *dnsmasq) apply(o option) {
	switch o.name {
	case "conf-file", "conf-dir":
		for _, file := range d.expand(o.value) {
			d.readSettings(file)
		}
	case "dhcp-range":
		d.explained = true
		fields := strings.Split(o.value+",", ",")
		if end := unquote(fields[1]); end != "static" && end != "proxy" {
			d.addRange(address(fields[0]), address(end))
		}
	case "dhcp-relay":
		d.explained = true
	case "dhcp-host":
		d.reserve(o.value)
	case "dhcp-hostsfile", "dhcp-hostsdir":
		d.readReservations(o.value)
	case "read-ethers":
		if d.entries["/etc/ethers"] != absent {
			d.readReservations("/etc/ethers")
		}
	case "addn-hosts", "hostsdir":
		d.hostSources = append(d.hostSources, o.value)
	case "host-record":
		if b := parseBinding(o.value); b.Address.IsValid() {
			b.IsDNSRecord = true
			d.hostRecords = append(d.hostRecords, b)
		}
	case "dhcp-leasefile":
		d.leaseFile = o.value
	case "leasefile-ro":
		d.miss("it keeps no lease file")
	case "conf-script":
		d.miss("a script generates its configuration")
	case "": // of address=/NAME/ADDRESS, the filter leaves /ADDRESS
		if a := address(strings.TrimPrefix(o.value, "/")); a.IsValid() {
			d.hostRecords = append(d.hostRecords, Binding{Address: a, IsDNSRecord: true})
		}
	}
}

// expand returns the files that dnsmasq loads for a path. After a directory, ",*.conf" selects a
// suffix, and ",.bak" excludes one.
func (d *dnsmasq) expand(value string) []string {
	suffixes := strings.Split(value, ",")
	dir := strings.TrimSuffix(suffixes[0], "/")
	if d.entries[dir] != directory {
		return []string{dir}
	}
	if dir != "/etc/dnsmasq.d" && dir != "/etc/pihole/hosts" { // only these are listed in full
		d.miss("it loads all files in " + dir + ", of which only some were read")
	}
	return slices.DeleteFunc(slices.Clone(d.children[dir]), func(file string) bool {
		name := path.Base(file)
		selected := !strings.Contains(value, "*")
		for _, suffix := range suffixes[1:] {
			if strings.HasSuffix(name, suffix) {
				return true
			}
			selected = selected || strings.HasSuffix(name, strings.TrimPrefix(suffix, "*"))
		}
		isBackup := strings.HasSuffix(name, "~") || name[0] == '#' && strings.HasSuffix(name, "#")
		return !selected || isBackup || name[0] == '.' || d.entries[file] == directory
	})
}

func (d *dnsmasq) readReservations(value string) {
	for _, file := range d.expand(value) {
		for _, line := range d.open(file, reservations) {
			d.reserve(strings.TrimPrefix(line, "dhcp-host"))
			d.byName = d.byName || mac(unquote(strings.TrimRight(line, ","))) != "" // the filter withholds the name of such a line
		}
	}
}

// parseBinding takes fields in any order.
func parseBinding(fields string) (b Binding) {
	for field := range strings.FieldsFuncSeq(fields, func(r rune) bool { return strings.ContainsRune("=, \t\"", r) }) {
		switch {
		case address(field).IsValid():
			b.Address = address(field)
		case mac(field) != "":
			b.MAC = cmp.Or(b.MAC, mac(field))
		case field != "ignore":
			b.Name = field
		}
	}
	return b
}

func (d *dnsmasq) reserve(fields string) {
	if b := parseBinding(fields); b.Address.IsValid() {
		d.Reservations = append(d.Reservations, b)
	} else if b.Name != "" {
		d.byName = true
	}
}

// reserveNamedHosts reserves the addresses in hosts files, whose names the filter withholds. A file that
// cannot be read, such as a blocklist, leaves DHCP incomplete only if a reservation depends on it.
func (d *dnsmasq) reserveNamedHosts() {
	hosts := dnsmasq{reader: &reader{files: d.files, opened: d.opened}}
	for _, source := range append([]string{"/etc/hosts"}, d.hostSources...) {
		if source == "/etc/hosts" && d.entries[source] == absent {
			continue
		}
		for _, file := range hosts.expand(source) {
			for _, line := range hosts.open(file, dnsRecords) {
				if a := address(line); a.IsValid() {
					d.Reservations = append(d.Reservations, Binding{Address: a, IsDNSRecord: true})
				}
			}
		}
	}
	if d.byName {
		d.miss(hosts.unread)
	} else {
		d.UnreadRecords = hosts.unread
	}
}
