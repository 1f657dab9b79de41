package parse

import (
	"regexp"
	"strconv"
	"strings"
)

// A Pool is one resource pool. Pools nest by name: prod/db is inside prod, but
// its members are not members of prod.
type Pool struct {
	Name  string
	VMIDs []int
}

// A Firewall is whether a firewall is on, and how many rules it has that are.
type Firewall struct {
	On    bool
	Rules int
	// HasWords is set if a switch is written in a way that only nftables reads, such as "enable: true".
	HasWords bool
	// Options are set if they are those that nftables reads from such a file. On then is too.
	Options *FirewallOptions
}

// PoolsAndFirewalls are the pools in the order of their file, and each guest's firewall by
// VMID; that of the datacenter is 0.
type PoolsAndFirewalls struct {
	Pools     []Pool
	Firewalls map[int]Firewall
}

// Pools reads the form pools. Printed by grep for the files of PVE 7.4 to 9.2:
//
//	/etc/pve/user.cfg:pool:prod/db:verschachtelt:104::
//	/etc/pve/firewall/cluster.fw:[OPTIONS
//	/etc/pve/firewall/cluster.fw:enable: 1
//	/etc/pve/firewall/101.fw:[RULES
//	/etc/pve/firewall/101.fw:IN
func Pools(out []byte) (PoolsAndFirewalls, []Note, error) {
	all, section := PoolsAndFirewalls{[]Pool{}, map[int]Firewall{}}, ""
	notes, err := checkLines("pools", "pool:NAME:COMMENT:VMIDS:STORAGES:", out, func(line string) bool {
		if rule, ok := strings.CutPrefix(line, "/etc/pve/firewall/"); ok {
			name, text, _ := strings.Cut(strings.ToLower(rule), ":")
			vmid, err := strconv.Atoi(strings.TrimSuffix(name, ".fw"))
			if err != nil && name != "cluster.fw" {
				return true // a copy that somebody made
			}
			f := all.Firewalls[vmid]
			value, option := strings.CutPrefix(text, "enable:")
			switch {
			case strings.HasPrefix(text, "["):
				section = name + text
			case section == name+"[options" && firewallWord.MatchString(text):
				f.HasWords = true
			case option && section == name+"[options":
				f.On = strings.Trim(value, " \t0") != ""
			case !option && section == name+"[rules":
				f.Rules++
			}
			all.Firewalls[vmid] = f
			return true
		}
		m := poolLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		p := add(&all.Pools, Pool{Name: m[1], VMIDs: []int{}})
		return setVMIDs(&p.VMIDs, m[2])
	})
	return all, notes, err
}

var firewallWord = regexp.MustCompile(`^\w+(\s+:|:\s*[a-z])`)

var poolLine = regexp.MustCompile(`^(?:/etc/pve/user\.cfg:)?pool:([^:]+):[^:]*:([^:]*):`)
