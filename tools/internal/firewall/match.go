package firewall

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/internal/procfs"
)

// A match says whether a rule applies. The least of several is their conjunction.
type match int

const (
	never match = iota
	perhaps
	always
)

func when(condition bool) match {
	if condition {
		return always
	}
	return never
}

// A scope resolves the names in a file's rules.
type scope struct {
	cluster, guest *file
	// localNetwork is empty if it is unknown.
	localNetwork spans
}

// applies returns whether a rule concerns the target, and for which sources.
func (sc scope) applies(r rule, t Target) (match, spans) {
	m := min(r.matchesInterface(t), r.matchesPort(t), r.matchesSourcePort(t))
	if m == never {
		return never, nil
	}
	dests, destMatch := sc.addresses(r.dest)
	switch {
	case len(dests) == 0:
		return never, nil
	case dests.covers(everyAddress):
	case t.Address.Is4():
		m = min(m, when(dests.covers(single(number(t.Address)))))
	default:
		m = perhaps
	}
	sources, sourceMatch := sc.addresses(r.source)
	return min(m, destMatch, sourceMatch), sources
}

func (r rule) matchesInterface(t Target) match {
	if r.iface != "" && t.Interface == "" {
		return perhaps
	}
	return when(r.iface == "" || r.iface == t.Interface)
}

var protocolNumbers = map[procfs.Protocol]string{procfs.TCP: "6", procfs.UDP: "17"}

func (r rule) matchesPort(t Target) match {
	if r.protocol != "" && r.protocol != string(t.Protocol) && r.protocol != protocolNumbers[t.Protocol] {
		return never
	}
	if r.protocol == "" && r.destPorts+r.sourcePorts != "" {
		return never // the firewall rejects ports without a protocol
	}
	if r.macro == "" {
		return listed(r.destPorts, t.Port)
	}
	m, known := macros[strings.ToLower(r.macro)]
	ports := m.tcp
	if t.Protocol == procfs.UDP {
		ports = m.udp
	}
	switch {
	case !known:
		return perhaps
	case ports == "":
		return never
	case r.protocol != "" && m.tcp != "" && m.udp != "", r.destPorts != "" && r.destPorts != ports:
		return min(perhaps, listed(ports, t.Port)) // it contradicts the macro
	}
	return listed(ports, t.Port)
}

// clientPorts are the source ports that operating systems choose from.
var clientPorts = spans{{32768, 65536}}

func (r rule) matchesSourcePort(t Target) match {
	if r.sourcePorts == "" {
		return always
	}
	ports, m := parsePorts(r.sourcePorts)
	switch {
	case m != always || ports.covers(clientPorts):
		return m
	case t.Protocol == procfs.TCP && len(ports.within(clientPorts)) == 0:
		return never
	}
	return perhaps
}

func listed(list string, port uint16) match {
	if list == "" {
		return always
	}
	ports, m := parsePorts(list)
	if m != always {
		return m
	}
	return when(ports.covers(single(uint64(port))))
}

// parsePorts returns never for a list that the firewall rejects, and perhaps for an unknown name.
func parsePorts(list string) (ports spans, m match) {
	const mostNumbers = 15
	m, numbers := always, 0
	for item := range strings.SplitSeq(list, ",") {
		from, to, isRange := strings.Cut(item, ":")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.ParseUint(from, 10, 16)
		last, lastErr := strconv.ParseUint(to, 10, 16)
		switch port, known := serviceNames[item]; {
		case known:
			ports = union(ports, single(port))
		case firstErr == nil && lastErr == nil && first <= last:
			ports = union(ports, spans{{first, last + 1}})
			numbers += 1 + strings.Count(item, ":")
		case plainName.MatchString(item):
			m = perhaps
		default:
			return nil, never
		}
	}
	return ports, min(m, when(numbers <= mostNumbers))
}

var (
	plainName = regexp.MustCompile(`^[A-Za-z][\w-]+$`)
	reference = regexp.MustCompile(`^(\+?)(?:(dc|guest|sdn)/)?([A-Za-z][\w-]+)$`)
)

// addresses resolves a source or a destination. What it cannot resolve is perhaps any address.
func (sc scope) addresses(text string) (spans, match) {
	ref := reference.FindStringSubmatch(text)
	switch {
	case text == "":
		return everyAddress, always
	case ref != nil && ref[1] == "+":
		return sc.set(ref[2], ref[3])
	case ref != nil:
		text = sc.alias(ref[2], ref[3])
		if text == "" && !strings.EqualFold(ref[3], "local_network") {
			return nil, never // the firewall skips a rule with an undefined alias
		}
	}
	if addresses, ok := parseAddresses(text); ok {
		return addresses, always
	}
	return everyAddress, perhaps
}

// files returns the files that a prefix such as dc/ selects, in the order in which they are searched.
func (sc scope) files(prefix string) (files []*file) {
	if sc.guest != nil && (prefix == "" || prefix == "guest") {
		files = append(files, sc.guest)
	}
	if prefix == "" || prefix == "dc" {
		files = append(files, sc.cluster)
	}
	return files
}

func (sc scope) alias(prefix, name string) string {
	for _, f := range sc.files(prefix) {
		if value, ok := f.aliases[strings.ToLower(name)]; ok {
			return value
		}
	}
	return ""
}

func (sc scope) set(prefix, name string) (spans, match) {
	for _, f := range sc.files(prefix) {
		entries, defined := f.sets[name]
		switch {
		case defined && f == sc.guest:
			return sc.members(entries), always
		case defined && name == "management":
			return sc.management()
		case defined:
			return scope{cluster: sc.cluster}.members(entries), always
		}
	}
	// The SDN and the firewall itself define further sets, and the backends differ on capitals.
	if prefix == "" || prefix == "sdn" || name == "management" || name != strings.ToLower(name) {
		return everyAddress, perhaps
	}
	return nil, never
}

// management returns the set that may reach a node's own services. It includes the local network.
func (sc scope) management() (spans, match) {
	cluster, entries := scope{cluster: sc.cluster}, slices.Clone(sc.cluster.sets["management"])
	local := cmp.Or(cluster.alias("", "local_network"), sc.localNetwork.addressList())
	if local == "" {
		return everyAddress, perhaps
	}
	return cluster.members(append(entries, local)), always
}

// members evaluates an IP set, in which the most specific entry decides.
func (sc scope) members(entries []string) (members spans) {
	var included, excluded [33][]spans // by prefix length
	for _, entry := range entries {
		entry, negated := strings.CutPrefix(entry, "!")
		entry = strings.TrimSpace(entry)
		if ref := reference.FindStringSubmatch(entry); ref != nil {
			entry = sc.alias(ref[2], ref[3])
		}
		if !strings.Contains(entry, "/") {
			entry += "/32"
		}
		switch p, err := netip.ParsePrefix(entry); {
		case err != nil || !p.Addr().Is4() || p.Bits() == 0: // the firewall skips it
		case negated:
			excluded[p.Bits()] = append(excluded[p.Bits()], network(p))
		default:
			included[p.Bits()] = append(included[p.Bits()], network(p))
		}
	}
	for length := range included {
		members = union(append(included[length], members)...).without(union(excluded[length]...))
	}
	return members
}
