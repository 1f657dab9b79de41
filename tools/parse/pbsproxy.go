package parse

import (
	"path"
	"regexp"
	"strings"
)

// A PBSAccessError is a failed attempt of the server to open or measure a datastore.
type PBSAccessError struct {
	Time int64 // Unix seconds
	// Directory is empty if the lock file could not be opened, because that error has no path.
	Directory string
	Reason    string
}

// NotFound reports whether the datastore or its chunk store does not exist.
func (e PBSAccessError) NotFound() bool { return e.Reason == "No such file or directory" }

var pbsAccessErrorLine = regexp.MustCompile(`^(\d{1,12})\.\d+ \S+ \S+: (?:lookup_datastore failed|read fs info on)` +
	`(?:[^"]*"([^"]*)"(?: failed)?)? - (?:E[A-Z]+: )?([^"(]+?)(?: \(os error \d+\))?$`)

// PBSAccessErrors reads the output of pbs-datastore-errors (Proxmox Backup Server 4.2):
//
//	1798318020.001204 pbs proxmox-backup-proxy[129]: lookup_datastore failed - Permission denied (os error 13)
func PBSAccessErrors(out []byte) ([]PBSAccessError, []Note, error) {
	return eachMatch("datastore errors", "a journal line with a system error", out, pbsAccessErrorLine, func(m []string) PBSAccessError {
		failure := PBSAccessError{Time: *parseInt(m[1]), Reason: m[3]}
		if m[2] != "" {
			failure.Directory = path.Clean(strings.TrimSuffix(m[2], ".chunks"))
		}
		return failure
	})
}

var pbsLockLine = regexp.MustCompile(`^(/.*)?/\.lock$`)

// PBSOpenDatastores reads the output of pbs-open-datastores and returns the directories of the
// lock files. On a filesystem that was unmounted while in use, a path lacks the mount point.
func PBSOpenDatastores(out []byte) ([]string, []Note, error) {
	return eachMatch("open datastores", "DIRECTORY/.lock", out, pbsLockLine, func(m []string) string { return path.Dir(m[0]) })
}

// A PBSNotification is an attempt to send a notification to one target.
type PBSNotification struct {
	Time   int64 // Unix seconds
	Failed bool
}

var pbsJournalPriority = regexp.MustCompile(`"PRIORITY" ?: ?"([0-7])"`)

// PBSNotifications reads the output of pbs-notifications (Proxmox Backup Server 4.2), in which
// only the priority tells a failure from a success.
func PBSNotifications(out []byte) ([]PBSNotification, []Note, error) {
	const errorPriority = "3"
	var attempts []PBSNotification
	notes, err := checkLines("notifications", "JSON with a timestamp and a priority", out, func(line string) bool {
		stamp, priority := journalTimestamp.FindStringSubmatch(line), pbsJournalPriority.FindStringSubmatch(line)
		if stamp == nil || priority == nil {
			return false
		}
		attempts = append(attempts, PBSNotification{Time: *parseInt(stamp[1]), Failed: priority[1] == errorPriority})
		return true
	})
	return attempts, notes, err
}

var mountUnitFile = regexp.MustCompile(`(?m) /etc/systemd/system/([^/\s]+)\.mount$`)

// MountUnitFiles returns the mount points of the unit files in the output of
// host-changed-files, which lists only the last week's.
func MountUnitFiles(out []byte) (mountPoints []string, _ []Note, _ error) {
	for _, m := range mountUnitFile.FindAllSubmatch(out, -1) {
		mountPoints = append(mountPoints, "/"+pbsUnescape(string(m[1])))
	}
	return mountPoints, nil, nil
}
