package parse

import "regexp"

var runtimeTraceLine = regexp.MustCompile(`^(?:trace|([a-zA-Z])(\d+)) /proc/(\d{1,7})/root/(\S*)$`)

// WithoutRuntimes parses lxc-runtime-traces. It returns the init PIDs of the containers in which no runtime is
// installed. A container is left out if a symlink or a mount kept find from a directory, or if it has ended.
//
//	d64769 /proc/4180/root/
//	d64769 /proc/4180/root/etc
//	trace /proc/4180/root/
func WithoutRuntimes(out []byte) (map[string]bool, []Note, error) {
	rootDevices, inDoubt, isClear := map[string]string{}, map[string]bool{}, map[string]bool{}
	notes, err := checkLines("runtime traces", "KIND PATH", out, func(line string) bool {
		m := runtimeTraceLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		switch kind, device, pid, directory := m[1], m[2], m[3], m[4]; {
		case kind != "d":
			inDoubt[pid] = true
		case directory == "":
			rootDevices[pid] = device
		case device != rootDevices[pid]:
			inDoubt[pid] = true
		case directory == "etc":
			isClear[pid] = true
		}
		return true
	})
	for pid := range inDoubt {
		delete(isClear, pid)
	}
	return isClear, notes, err
}
