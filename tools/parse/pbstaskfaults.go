package parse

import "regexp"

// PBSTaskFaults is what a task's log says about its errors and warnings.
type PBSTaskFaults struct {
	// UPID is the task's whole ID, with the user.
	UPID string
	// Cause is the last known phrase, such as "Permission denied".
	Cause string
	// Snapshots holds the snapshots that the log names, by TYPE/ID/TIME.
	Snapshots map[string]PBSSnapshotFault
}

// A PBSSnapshotFault is what a task logged about one snapshot.
type PBSSnapshotFault struct {
	// Namespace is a prefix such as "ns/lab/", or empty.
	Namespace string
	// Damaged is set if a verification could not read it, and Unsaved if it could not save its result.
	Damaged, Unsaved bool
}

const pbsSnapshotPath = `((?:ns/[\w.-]+/)*)` + pbsSnapshotName

var (
	pbsTaskFaultLine = regexp.MustCompile(`^/var/log/proxmox-backup/tasks/[0-9A-F]{2}/(` + pbsUPID + `[^:]*:):` +
		`(?:TASK (?:ERROR|WARNINGS)|` + pbsSnapshotPath + `( - manifest update error)?|([A-Za-z/ -]+))$`)
)

// ParsePBSTaskFaults reads the output of pbs-task-faults (Proxmox Backup Server 4.2):
//
//	/var/log/proxmox-backup/tasks/2F/UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:verify:main:root@pam::No space left on device
func ParsePBSTaskFaults(out []byte) (map[PBSTask]PBSTaskFaults, []Note, error) {
	all := map[PBSTask]PBSTaskFaults{}
	notes, err := checkLines("backup server task errors", "TASK-LOG:PHRASE", out, func(line string) bool {
		m := pbsTaskFaultLine.FindStringSubmatch(line)
		if m == nil || pbsTaskStart(m[2]) == nil {
			return false
		}
		task := pbsTaskOf(m[2], m[3], m[4])
		namespace, name, unsaved, cause := m[5], m[6], m[7] != "", m[8]
		faults, seen := all[task]
		if !seen {
			faults = PBSTaskFaults{UPID: m[1], Snapshots: map[string]PBSSnapshotFault{}}
		}
		snapshot := faults.Snapshots[name]
		switch {
		case cause != "":
			faults.Cause = cause
		case namespace != "": // a verification names it only in its summary, without a reason
			snapshot.Namespace = namespace
		case unsaved:
			snapshot.Unsaved = true
		default:
			snapshot.Damaged = true
		}
		if name != "" {
			faults.Snapshots[name] = snapshot
		}
		all[task] = faults
		return true
	})
	return all, notes, err
}
