package workload

import (
	"regexp"
	"strconv"
)

// A Location is a path as a process sees it.
type Location struct {
	PID  int
	Path string
}

// A FileStatus is the metadata of a file. Mode is in octal.
type FileStatus struct {
	Type, Mode string
	UID, GID   int64
}

var (
	ownerLine = regexp.MustCompile(`(?m)^([dfspcb]) ([0-7]{1,4}) (\d{1,10}) (\d{1,10}) /proc/(\d{1,7})/root(/.*)\n`)
	fileTypes = map[string]string{"d": "directory", "f": "file", "s": "socket", "p": "pipe", "c": "device", "b": "device"}
)

// ParseOwners reads host-mount-owners and qemu-mount-owners. It leaves out symlinks, since
// what is mounted is their target.
func ParseOwners(out []byte) map[Location]FileStatus {
	files := map[Location]FileStatus{}
	for _, match := range ownerLine.FindAllStringSubmatch(string(out), -1) {
		pid, _ := strconv.Atoi(match[5])
		files[Location{pid, match[6]}] = FileStatus{
			Type: fileTypes[match[1]],
			Mode: "0000"[len(match[2]):] + match[2],
			UID:  *number(match[3]),
			GID:  *number(match[4]),
		}
	}
	return files
}
