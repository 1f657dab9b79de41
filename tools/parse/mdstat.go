package parse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// ArrayBroken is the [Array.Fault] of an array that has lost more disks than it can do without.
const ArrayBroken = "broken"

// An mdArray adds what tells the arrays of firmware from others.
type mdArray struct {
	Array
	disks       []string // that hold its members, without spares
	sizeKiB     int64
	isMirror    bool
	isContainer bool // firmware RAID's list of its disks, which is always inactive
}

var (
	mdHead     = regexp.MustCompile(`^(md\S*) : (\S+)`)
	mdFrame    = regexp.MustCompile(`^(\w+ :( \[\S+\])*|unused devices:.*)?\s*$`) // anonymisation replaces "Personalities"
	mdSetting  = regexp.MustCompile(`^([\w.]+)=(.*)$`)
	mdMember   = regexp.MustCompile(`(\S+)\[\d+\]((?:\(\w+\))*)`)
	mdFlags    = regexp.MustCompile(`^(\([WJFSR]\))*$`) // write-mostly, journal, faulty, spare, replacement
	mdSlots    = regexp.MustCompile(` \[(\d{1,9})/(\d{1,9})\] (\[\S*\])`)
	mdSize     = regexp.MustCompile(`\s(\d{1,18}) blocks`)
	mdRebuilds = regexp.MustCompile(`(recovery|reshape) =|resync=(DELAYED|PENDING)`)
	// A container names its format. The arrays in it name the container, as /md127/0 or -md127/0.
	mdContainer     = regexp.MustCompile(`super external:[^/-]`)
	partitionNumber = regexp.MustCompile(`\d+$`)
)

// mdArrays reads the lines of /proc/mdstat (Linux up to 6.12, and Unraid's driver 2.9).
func mdArrays(lines []string) (arrays []Array, notes []Note) {
	var all []*mdArray
	var current *mdArray
	settings := map[string]string{}
	understood := true
	for _, line := range lines {
		if m := mdHead.FindStringSubmatch(line); m != nil {
			current = newMDArray(m[1], m[2], line)
			all = append(all, current)
		} else if m := mdSetting.FindStringSubmatch(line); m != nil {
			settings[m[1]] = m[2]
		} else if current != nil && strings.IndexAny(line, " \t") == 0 {
			current.readDetails(line)
		} else if !mdFrame.MatchString(line) {
			current, understood = nil, false
		}
	}
	for _, a := range all {
		array := a.Array
		if a.spansEmptyBays(all) {
			array.Want = new(max(*a.Have, int64(len(a.disks))))
		}
		if !a.isContainer {
			arrays = append(arrays, array)
		}
	}
	if len(settings) > 0 {
		unraid, ok := unraidArrays(settings)
		arrays, understood = append(arrays, unraid...), understood && ok
	}
	if !understood {
		notes = []Note{"/proc/mdstat has an unrecognised format, so some RAID arrays may not have been checked"}
	}
	return arrays, notes
}

func newMDArray(name, state, head string) *mdArray {
	a := &mdArray{Array: Array{Name: name, Active: state == "active"}, isMirror: strings.Contains(head, " raid1 ")}
	if state != "active" && state != "inactive" {
		a.Fault = state
	}
	for _, m := range mdMember.FindAllStringSubmatch(head, -1) {
		member, flags := m[1], m[2]
		if strings.Contains(flags, "(F)") {
			a.Failed = append(a.Failed, member)
		}
		if !strings.Contains(flags, "(S)") {
			a.disks = append(a.disks, partitionNumber.ReplaceAllString(member, ""))
		}
		if !mdFlags.MatchString(flags) {
			a.Fault = cmp.Or(a.Fault, member+flags)
		}
	}
	a.readDetails(head) // an array without members has only this line
	return a
}

func (a *mdArray) readDetails(line string) {
	if m := mdSlots.FindStringSubmatch(line); m != nil {
		a.Want, a.Have = parseInt(m[1]), parseInt(m[2])
		if strings.Trim(m[3], "[U_]") != "" {
			a.Fault = cmp.Or(a.Fault, m[3])
		}
	}
	if m := mdSize.FindStringSubmatch(line); m != nil {
		a.sizeKiB = *parseInt(m[1])
	}
	a.Rebuilding = a.Rebuilding || mdRebuilds.MatchString(line)
	a.isContainer = a.isContainer || mdContainer.MatchString(line)
}

func (a *mdArray) hasEmptySlots() bool { return a.Want != nil && *a.Have < *a.Want }

// spansEmptyBays reports whether an array is the system partition of a NAS, which Synology and QNAP
// mirror over every possible bay. An owner may also mirror /boot over a few disks, so with few
// slots, the data arrays on its disks must show that there never were more.
func (a *mdArray) spansEmptyBays(all []*mdArray) bool {
	const (
		largestKiB = 10 << 20
		fewBays    = 4
		manyBays   = 12
	)
	if !a.isMirror || !a.hasEmptySlots() || *a.Have == 0 || *a.Want < fewBays || a.sizeKiB > largestKiB {
		return false
	}
	if *a.Want >= manyBays {
		return true
	}
	if int64(len(a.disks)) >= *a.Want {
		return false
	}
	isOwn := func(disk string) bool { return slices.Contains(a.disks, disk) }
	hasData := false
	for _, data := range all {
		if data.sizeKiB <= largestKiB || !slices.ContainsFunc(data.disks, isOwn) {
			continue
		}
		if !data.Active || data.hasEmptySlots() || slices.ContainsFunc(data.disks, func(disk string) bool { return !isOwn(disk) }) {
			return false
		}
		hasData = true
	}
	return hasData
}
