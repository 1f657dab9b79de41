package parse

import (
	"regexp"
	"strings"
)

var cgroupPressureHeader = regexp.MustCompile(`^==> /sys/fs/cgroup/.*/(cpu|io|memory)\.pressure <==$`)

// SustainedGuestPressure is [SustainedPressure] for lxc-cgroup and qemu-cgroup.
//
//	==> /sys/fs/cgroup/lxc/101/cpu.pressure <==
//	some avg10=38.47 avg60=35.79 avg300=70.58 total=3388402435
func SustainedGuestPressure(out []byte) (Pressure, []Note, error) {
	var p Pressure
	resource := ""
	for line := range lines(out) {
		if m := cgroupPressureHeader.FindStringSubmatch(line); m != nil {
			resource = m[1]
		} else if _, rest, found := strings.Cut(line, " avg300="); found {
			setField(&p, "pressure"+resource+firstWord(line), firstWord(rest))
		}
	}
	return p, nil, nil
}
