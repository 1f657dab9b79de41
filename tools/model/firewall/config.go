// Package firewall works out what the Proxmox VE firewall lets through, as pve-firewall 6 (iptables)
// and proxmox-firewall 1.2 (nftables) do for IPv4. It is pure: package survey collects the data.
package firewall

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/parse"
)

// A Config holds the firewall files of a cluster.
type Config struct {
	cluster file
	nodes   map[string]*file
	guests  map[int]*file
	// blacklist holds the members of the IP set of that name.
	blacklist spans
	// inboundOnly is set if outbound rules and the choice of backend were not read.
	inboundOnly bool
}

type file struct {
	// Each backend skips or rejects some spellings of the other. Those of iptables decide which one runs.
	ofIptables, ofNftables options
	optionKeys             []string
	isCluster              bool
	rules                  []rule
	aliases                map[string]string
	sets                   map[string][]entry
	groups                 map[string][]rule
	// written holds the text of all enabled rules by security group, and the file's own under "".
	written map[string][]string
	// definedAt holds the line of each alias, and of each set as +NAME.
	definedAt map[string]int
	// spelling holds the name of each group, and of each set as +NAME, with its capitals.
	spelling map[string]string
	// malformed is set if a section's header is one that the firewall would not recognise.
	malformed bool
	// irregular is the first line that nftables rejects, or reads differently from iptables. Some
	// such lines are not in the output at all, and show only as Node.CannotLoad.
	irregular entry

	section, name string // where parsing has got to
	line          int
}

type options struct {
	enabled                    *bool
	policies                   [2]action // by direction
	noDHCP, ipFilter, nftables bool
}

// options returns the defaults for a file that does not exist.
func (f *file) options(b backend) options {
	switch {
	case f == nil:
		return options{}
	case b == nftables:
		return f.ofNftables
	}
	return f.ofIptables
}

// An entry is a line of a file, usually of an IP set.
type entry struct {
	text string
	line int
}

type direction int

const (
	inbound direction = iota
	outbound
)

func (d direction) String() string { return [...]string{"input", "output"}[d] }

type action string

const (
	accept action = "ACCEPT"
	drop   action = "DROP"
	reject action = "REJECT"
)

// A rule is an enabled rule, or a reference to a security group.
type rule struct {
	line                             int
	direction                        direction
	text                             string
	action                           action
	group, macro                     string
	iface, source, dest              string
	protocol, destPorts, sourcePorts string
}

var (
	outputLine = regexp.MustCompile(`^/etc/pve/(?:firewall/([^/:]+)|nodes/([^/:]+)/host)\.fw:(.*)$`)
	header     = regexp.MustCompile(`(?i)^\[([a-z]+)(?:\s+(\S+))?\]$`)
	macroCall  = regexp.MustCompile(`^(\S+)\((ACCEPT|DROP|REJECT)\)$`)
)

// Parse parses the output of firewall-config, in which a # stands for a comment.
//
//	/etc/pve/firewall/101.fw:[RULES]
//	/etc/pve/firewall/101.fw:IN SSH(ACCEPT) -source +dc/admins -log nolog #
func Parse(out []byte) (*Config, []parse.Note, error) {
	c, err := parseFiles(out)
	if err == nil && c.cluster.ofIptables.enabled == nil {
		return nil, nil, errors.New("the options of cluster.fw are missing")
	}
	return c, nil, err
}

func parseFiles(out []byte) (*Config, error) {
	text, inboundOnly := strings.CutPrefix(string(out), parse.InboundRulesOnly)
	c := &Config{cluster: file{isCluster: true}, nodes: map[string]*file{}, guests: map[int]*file{}, inboundOnly: inboundOnly}
	for line := range strings.Lines(text) {
		m := outputLine.FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if m == nil {
			if !strings.HasPrefix(line, "/etc/pve/") {
				return nil, errors.New("expected a file name and a line of a firewall file")
			}
			continue // a copy in another directory
		}
		switch vmid, err := strconv.Atoi(m[1]); {
		case m[1] == "cluster":
			c.cluster.read(m[3])
		case m[2] != "":
			fileOf(c.nodes, m[2]).read(m[3])
		case err == nil:
			fileOf(c.guests, vmid).read(m[3])
		}
	}
	c.blacklist = scope{backend: iptables, cluster: &c.cluster}.members(c.cluster.sets["blacklist"])
	scope{backend: nftables, cluster: &c.cluster}.checkSets(&c.cluster)
	for _, guest := range c.guests {
		scope{backend: nftables, cluster: &c.cluster, guest: guest}.checkSets(guest)
	}
	return c, nil
}

func fileOf[K comparable](files map[K]*file, key K) *file {
	if files[key] == nil {
		files[key] = &file{}
	}
	return files[key]
}

func (f *file) read(line string) {
	f.line++
	line, commented := strings.CutSuffix(line, "#")
	line = strings.TrimSpace(line)
	if m := header.FindStringSubmatch(line); m != nil {
		f.startSection(m[1], m[2], commented)
		f.noteIrregular(entry{line, f.line}, f.section == "ipset" && m[1] != "IPSET" || f.section == "group" && m[1] != "group")
		return
	}
	switch f.section {
	case "options":
		// Both backends reject an option with a comment.
		f.noteIrregular(entry{line, f.line}, commented || !f.readOption(line))
	case "aliases":
		if fields := strings.Fields(line); len(fields) == 2 {
			f.aliases[strings.ToLower(fields[0])] = fields[1]
			f.definedAt[strings.ToLower(fields[0])] = f.line
		}
	case "ipset":
		f.sets[f.name] = append(f.sets[f.name], entry{line, f.line})
	case "rules", "group":
		f.readRule(line)
	}
}

func (f *file) readRule(line string) {
	r, ok := parseRule(line, f.line)
	if ok || strings.Contains(line, "-icmp-type ") {
		f.written[f.name] = append(f.written[f.name], strings.Replace(line, " -log nolog", "", 1))
	}
	switch {
	case ok && f.section == "rules":
		f.rules = append(f.rules, r)
	case ok && r.group == "":
		f.groups[f.name] = append(f.groups[f.name], r)
	default:
		f.noteIrregular(entry{line, f.line}, !strings.Contains(line, "-icmp-type "))
		return
	}
	f.noteIrregular(entry{r.text, f.line}, r.isIrregular())
}

// isIrregular reports whether nftables rejects a rule that iptables parses, or gives it another meaning.
func (r rule) isIrregular() bool {
	if r.group != "" {
		return !strings.HasPrefix(r.text, "GROUP")
	}
	name, known := macroNames[strings.ToLower(r.macro)]
	return known && name != r.macro || strings.Contains(r.macro, "/") || r.protocol != strings.ToLower(r.protocol)
}

// checkSets notes ranges and undefined aliases, which nftables rejects in a set.
func (sc scope) checkSets(f *file) {
	for _, entries := range f.sets {
		for _, e := range entries {
			text := strings.TrimLeft(e.text, "! \t")
			f.noteIrregular(e, sc.lacks(text) || strings.Contains(text, "-") && !reference.MatchString(text))
		}
	}
}

func (f *file) noteIrregular(e entry, irregular bool) {
	if irregular && (f.irregular.line == 0 || e.line < f.irregular.line) {
		f.irregular = e
	}
}

func (f *file) startSection(kind, spelling string, commented bool) {
	if f.aliases == nil {
		f.aliases, f.sets, f.groups = map[string]string{}, map[string][]entry{}, map[string][]rule{}
		f.definedAt, f.spelling, f.written = map[string]int{}, map[string]string{}, map[string][]string{}
	}
	section, name := strings.ToLower(kind), strings.ToLower(spelling)
	f.section, f.name = section, name
	switch section {
	case "ipset":
		f.sets[name], f.definedAt["+"+name], f.spelling["+"+name] = []entry{}, f.line, spelling
	case "group":
		f.groups[name], f.spelling[name] = []rule{}, spelling
	case "options", "aliases", "rules":
		f.malformed = f.malformed || commented || name != ""
	default:
		f.malformed = true
	}
}

// switchWords are the values that nftables takes for a switch, in any case.
var switchWords = map[string]string{"0": "0", "false": "0", "no": "0", "off": "0", "1": "1", "true": "1", "yes": "1", "on": "1"}

// readOption returns false if nftables rejects the line, or overlooks it for its capitals.
func (f *file) readOption(line string) (isRegular bool) {
	key, value, isOption := strings.Cut(line, ":")
	if !isOption {
		return true
	}
	value = strings.ToLower(strings.TrimSpace(value))
	isPolicy := strings.HasPrefix(strings.ToLower(key), "policy_")
	_, notNumber := strconv.Atoi(value)
	if isPolicy || switchWords[value] == value || notNumber == nil && f.isCluster {
		f.ofIptables.set(strings.ToLower(key), value)
	}
	if key = strings.TrimSpace(key); !isPolicy {
		value = switchWords[value]
	}
	if value == "" || slices.Contains(f.optionKeys, key) {
		return false
	}
	f.optionKeys = append(f.optionKeys, key)
	f.ofNftables.set(key, value)
	return key == strings.ToLower(key)
}

func (o *options) set(key, value string) {
	switch key {
	case "enable":
		o.enabled = new(value == "1") // in cluster.fw, a larger number is a time, and expires after a minute
	case "dhcp":
		o.noDHCP = value == "0"
	case "policy_in":
		o.policies[inbound] = action(strings.ToUpper(value))
	case "policy_out":
		o.policies[outbound] = action(strings.ToUpper(value))
	case "ipfilter":
		o.ipFilter = value == "1"
	case "nftables":
		o.nftables = value == "1"
	}
}

// parseRule returns false for a line that the firewall skips, or that concerns only ICMP.
func parseRule(line string, number int) (r rule, ok bool) {
	words := strings.Fields(line)
	if len(words) < 2 || len(words)%2 != 0 {
		return r, false
	}
	r.line, r.text = number, strings.Join(words[:2], " ")
	if strings.EqualFold(words[0], "out") {
		r.direction = outbound
	}
	switch m := macroCall.FindStringSubmatch(words[1]); {
	case strings.EqualFold(words[0], "group"):
		r.group = words[1]
	case r.direction != outbound && !strings.EqualFold(words[0], "in"):
		return r, false
	case m != nil:
		r.macro, r.action = m[1], action(m[2])
	default:
		r.action = action(words[1])
	}
	for i := 2; i < len(words); i += 2 {
		option, value := strings.TrimLeft(words[i], "-"), words[i+1]
		if r.group != "" && option != "i" {
			return r, false
		}
		switch option {
		case "i":
			r.iface = value
		case "p", "proto":
			r.protocol = value
		case "dport":
			r.destPorts = value
		case "sport":
			r.sourcePorts = value
		case "source":
			r.source = value
		case "dest":
			r.dest = value
		case "log":
			continue
		default:
			return r, false
		}
		r.text += " " + words[i] + " " + value
	}
	return r, r.group != "" || r.action == accept || r.action == drop || r.action == reject
}
