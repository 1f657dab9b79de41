package parse

import (
	"regexp"
	"slices"
	"strings"
)

var containerStart = regexp.MustCompile(`^(\d{1,12})\.\d+ \S+ systemd\[\d+\]: Started .*PVE LXC Container: (\d{1,9})\.$`)

// ContainerStarts parses lxc-starts into the Unix times of each VMID's starts, oldest first.
// Printed by journalctl for pve-container@.service; systemd 247 omits the unit's name:
//
//	1795967880.104211 pve1 systemd[1]: Started pve-container@101.service - PVE LXC Container: 101.
func ContainerStarts(out []byte) (map[int][]int64, []Note, error) {
	starts := map[int][]int64{}
	notes, err := checkLines("container starts", "SECONDS HOST systemd[1]: Started UNIT", out, func(line string) bool {
		m := containerStart.FindStringSubmatch(line)
		if m == nil {
			return strings.HasPrefix(line, "-- ") // the journal's own remarks
		}
		vmid := int(*parseInt(m[2]))
		starts[vmid] = append(starts[vmid], *parseInt(m[1]))
		return true
	})
	for _, times := range starts {
		slices.Sort(times)
	}
	return starts, notes, err
}
