// Package busybox translates the output of the commands for BusyBox (1.35) into that of their GNU
// counterparts, so that each source has one parser.
package busybox

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// rejection matches the messages of BusyBox's find, and of getopt in glibc and musl.
var rejection = regexp.MustCompile(`(?m)^(?:find|grep|df|stat|env): (?:unrecognized(?::| option)|invalid option)|^BusyBox v`)

// Rejected reports whether a program printed nothing because it lacks one of GNU's options.
func Rejected(stdout, stderr []byte) bool { return len(stdout) == 0 && rejection.Match(stderr) }

var missingPrlimit = regexp.MustCompile(`(?m)^env: .*prlimit`)

// LacksPrlimit reports whether a command printed nothing because that program is missing, as it is with BusyBox.
func LacksPrlimit(stdout, stderr []byte) bool {
	return len(stdout) == 0 && missingPrlimit.Match(stderr)
}

// InitPID is the process under which [SplitSurvey] lists OpenRC's files.
const InitPID = "1"

var (
	openRCFile  = regexp.MustCompile(`^(\d+):(?:/var)?(/.*)`)
	processStat = regexp.MustCompile(`(?m)^/proc/(\d+)/stat:`)
)

// SplitSurvey divides the search of qemu-busybox-survey into the output of qemu-survey and that of
// lxc-unit-links.
//
//	/proc/812/comm:1:dockerd
//	1795953400:/var/run/openrc/started/docker
func SplitSurvey(out []byte) (survey, unitLinks []byte) {
	for line := range bytes.Lines(out) {
		if m := openRCFile.FindSubmatch(line); m != nil {
			unitLinks = fmt.Appendf(unitLinks, "%s:/proc/%s/root%s\n", m[1], InitPID, m[2])
		} else {
			survey = append(survey, line...)
		}
	}
	// The files are empty until a cgroup hierarchy is mounted, which Alpine does only on request.
	if !bytes.Contains(survey, []byte("/proc/1/cgroup:")) {
		for _, m := range processStat.FindAllSubmatch(survey, -1) {
			survey = fmt.Appendf(survey, "/proc/%s/cgroup:1:0::/\n", m[1])
		}
	}
	return survey, unitLinks
}

var dfLine = regexp.MustCompile(`^(\S.*?) +(\w+) +(\d{1,15}) +(\d{1,15}) +(\d{1,15}) +\d+% (/.*)$`)

type dfRow struct {
	source, kind, target   string
	total, used, available int64
}

// dfRows reads several runs of df -P -T. Like GNU df, it keeps only the first mount of a device.
//
//	Filesystem           Type       1024-blocks    Used Available Capacity Mounted on
//	/dev/sda8            ext4        32253176 9437184  21475296  31% /mnt/data
func dfRows(out []byte) (rows []dfRow) {
	seen := map[string]bool{}
	for line := range strings.SplitSeq(string(out), "\n") {
		m := dfLine.FindStringSubmatch(line)
		if m == nil || seen[m[1]] && m[6] != "/" {
			continue
		}
		seen[m[1]] = true
		row := dfRow{source: m[1], kind: m[2], target: m[6]}
		for i, number := range []*int64{&row.total, &row.used, &row.available} {
			*number, _ = strconv.ParseInt(m[3+i], 10, 64) // the pattern has checked it
		}
		rows = append(rows, row)
	}
	return rows
}

// DiskUsage translates df -P -k -T into the output of qemu-df.
func DiskUsage(out []byte) []byte {
	const kib = 1024
	table := []byte("Filesystem Type Used Avail Mounted on\n")
	for _, row := range dfRows(out) {
		table = fmt.Appendf(table, "%s %s %d %d %s\n", row.source, row.kind, row.used*kib, row.available*kib, row.target)
	}
	return table
}

// InodeUsage translates df -P -i -T into the output of qemu-df-inodes, which is empty without a
// filesystem.
func InodeUsage(out []byte) (table []byte) {
	for _, row := range dfRows(out) {
		if table == nil {
			table = []byte("Type Inodes IUsed Mounted on\n")
		}
		table = fmt.Appendf(table, "%s %d %d %s\n", row.kind, row.total, row.used, row.target)
	}
	return table
}
