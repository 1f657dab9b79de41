package parse

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var pbsListedTask = regexp.MustCompile(
	`^(UPID:[^:]+(?::[0-9A-F]+){3}:([0-9A-F]{8}):([\w-]+):([^:]*):([^:]*):)(?: ([0-9A-F]{8})(?: (.*))?)?$`)

// PBSTaskList reads the output of pbs-tasks (Proxmox Backup Server 4.2), the latest task first.
// IDs are decoded: that of this backup is main:vm/101.
//
//	UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:backup:main\x3avm-101:pve@pbs!lab: 6B0B8E65 OK
func PBSTaskList(out []byte) ([]Task, []Note, error) {
	byName := map[string]Task{}
	notes, err := checkLines("backup server tasks", "UPID ENDTIME STATUS", out, func(line string) bool {
		m := pbsListedTask.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		t := Task{Name: m[1], Type: m[3], ID: m[4], User: m[5], Class: TaskRunning}
		t.Start, _ = strconv.ParseInt(m[2], 16, 64) // the pattern has checked it
		if id, err := strconv.Unquote(`"` + strings.ReplaceAll(t.ID, "-", "/") + `"`); err == nil {
			t.ID = id
		}
		if end, err := strconv.ParseInt(m[6], 16, 64); err == nil {
			t.End, t.Status = &end, strings.TrimSuffix(m[7], ":")
			t.Class, t.Warnings = ClassifyTask(m[7])
		}
		if t.Status == TaskUnknown {
			t.Class = TaskUnknown
		}
		if byName[t.Name].End == nil {
			byName[t.Name] = t
		}
		return true
	})
	return slices.SortedFunc(maps.Values(byName), func(a, b Task) int {
		return cmp.Or(cmp.Compare(b.Start, a.Start), strings.Compare(a.Name, b.Name))
	}), notes, err
}
