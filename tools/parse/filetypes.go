package parse

import (
	"path"
	"regexp"
	"strings"
)

// FileTypes has paths below the root of a process. Whatever else an entered directory holds is a regular file or a symlink.
type FileTypes struct {
	Entered, Directories map[string]bool
	// Others are devices, FIFOs, sockets, and files whose type could not be read.
	Others map[string]bool
}

var fileTypeRecord = regexp.MustCompile(`(?s)^/proc/(\d{1,7})/root(/.*):(entered|.)$`)

// ReadFileTypes parses the output of lxc-file-types, by PID. Records end with NUL:
//
//	/proc/4180/root/etc:entered
//	/proc/4180/root/etc/hosts:p
func ReadFileTypes(out []byte) (map[string]FileTypes, []Note, error) {
	all := map[string]FileTypes{}
	for record := range strings.SplitSeq(string(out), "\x00") {
		m := fileTypeRecord.FindStringSubmatch(record)
		if m == nil {
			continue
		}
		types, isKnown := all[m[1]]
		if !isKnown {
			types = FileTypes{Entered: map[string]bool{}, Directories: map[string]bool{}, Others: map[string]bool{}}
			all[m[1]] = types
		}
		file := path.Clean(m[2])
		switch m[3] {
		case "entered":
			types.Entered[file] = true
			types.Directories[file] = true
		case "d":
			types.Directories[file] = true
		default:
			types.Others[file] = true
		}
	}
	return all, nil, nil
}
