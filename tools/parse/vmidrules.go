package parse

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// A VMIDRange includes both ends.
type VMIDRange struct{ First, Last int }

// VMIDRules are the datacenter's option next-id, with the VMIDs that guests have had.
type VMIDRules struct {
	// Range is where Proxmox VE looks for a VMID to propose. With Unique, it skips those in Used.
	Range  VMIDRange
	Unique bool
	// Enforce makes it reject the VMIDs that it would not propose.
	Enforce bool
	Used    []VMIDRange
}

var usedVMIDsLine = regexp.MustCompile(`^(\d{1,18})(?:-(\d{1,18}))?$`)

// ParseVMIDRules reads the command vmid-rules. unique, enforce and the list came with pve-cluster 9.1.10. The last
// line shows that /etc/pve was readable.
//
//	next-id: enforce=1,lower=500,unique=1,upper=600
//	100-104
//	500
//	"nodename"
func ParseVMIDRules(out []byte) (VMIDRules, []Note, error) {
	text, isWhole := strings.CutSuffix(string(out), `"nodename"`+"\n")
	if !isWhole {
		return VMIDRules{}, nil, errors.New("/etc/pve could not be read")
	}
	rules := VMIDRules{Range: VMIDRange{First: 100, Last: 999_999}}
	var options string
	for line := range strings.Lines(strings.TrimSuffix(text, "{")) {
		line = strings.TrimSpace(line)
		if value, isOption := strings.CutPrefix(line, "next-id:"); isOption {
			options = value // the last one counts
			continue
		}
		m := usedVMIDsLine.FindStringSubmatch(line)
		if m == nil {
			return VMIDRules{}, nil, errors.New("expected next-id, a VMID or a range of VMIDs")
		}
		first, _ := strconv.Atoi(m[1]) // it has few enough digits
		last := first
		if m[2] != "" {
			last, _ = strconv.Atoi(m[2])
		}
		if first <= last { // Proxmox VE skips a reversed range
			rules.Used = append(rules.Used, VMIDRange{first, last})
		}
	}
	for option := range strings.SplitSeq(options, ",") {
		if option = strings.TrimSpace(option); option != "" && !rules.set(option) {
			return VMIDRules{}, nil, errors.New("next-id in datacenter.cfg has an unknown or invalid option")
		}
	}
	return rules, nil, nil
}

func (r *VMIDRules) set(option string) (isValid bool) {
	key, value, _ := strings.Cut(option, "=")
	number, err := strconv.Atoi(value)
	flag := parseBool(value)
	switch {
	case key == "lower" && err == nil:
		r.Range.First = number
	case key == "upper" && err == nil:
		r.Range.Last = number - 1
	case key == "unique" && flag != nil:
		r.Unique = *flag
	case key == "enforce" && flag != nil:
		r.Enforce = *flag
	default:
		return false
	}
	return true
}
