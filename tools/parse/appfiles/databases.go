package appfiles

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse/procfs"
)

// A File is named like a database. Its path is below the root of a process.
type File struct {
	Path       string
	Bytes      int64
	ModifiedAt time.Time
}

var fileRecord = regexp.MustCompile(`(?s)^(\d{1,12}) (\d{1,18}) /proc/(\d{1,7})/root/*(/.+)$`)

// DatabaseFiles parses the output of host-database-files, by process. Records end with NUL:
//
//	1799400000 249856 /proc/4711/root/etc/linkding/data/db.sqlite3
func DatabaseFiles(out []byte) map[procfs.PID][]File {
	files := map[procfs.PID][]File{}
	for record := range strings.SplitSeq(string(out), "\x00") {
		m := fileRecord.FindStringSubmatch(record)
		if m == nil {
			continue
		}
		// The pattern admits only numbers that fit.
		seconds, _ := strconv.ParseInt(m[1], 10, 64)
		size, _ := strconv.ParseInt(m[2], 10, 64)
		pid, _ := strconv.Atoi(m[3])
		files[procfs.PID(pid)] = append(files[procfs.PID(pid)], File{Path: m[4], Bytes: size, ModifiedAt: time.Unix(seconds, 0)})
	}
	return files
}

var excludesRecord = regexp.MustCompile(`(?s)^excludes [1-9]\d* /proc/(\d{1,7})/root/*(/.+)$`)

// PxarExcludes returns the .pxarexclude files of one process in that output, unless they are empty:
//
//	excludes 12 /proc/4711/root/srv/.pxarexclude
func PxarExcludes(out []byte, pid string) (files []string) {
	for record := range strings.SplitSeq(string(out), "\x00") {
		if m := excludesRecord.FindStringSubmatch(record); m != nil && m[1] == pid {
			files = append(files, m[2])
		}
	}
	return files
}
