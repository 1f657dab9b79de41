package parse

import "strings"

// A PBSJobFault is a recognised reason why a job on a backup server failed. The zero value is
// unknown.
type PBSJobFault int

const (
	PBSRemoteCertificate PBSJobFault = iota + 1
	PBSRemoteUnreachable
	PBSRemoteLogin
	PBSDatastoreOwner
	// PBSNoConnection is all that version 4 says about a remote's network or certificate.
	PBSNoConnection
	PBSNotMounted
	// PBSAborted means that someone, or a shutdown, stopped the job.
	PBSAborted
	PBSFoundDamage
	PBSInMaintenance
	PBSNoChunkStore
	PBSGroupOwner
	// PBSGroupsFailed is a sync that failed for some groups, for reasons that only its log has.
	PBSGroupsFailed
	PBSBadIndex
	PBSPermission
	PBSNoSpace
	PBSDiskFault
	// PBSCannotWrite is a failed write whose system error is not known.
	PBSCannotWrite
)

const pbsMaintenanceError = "maintenance mode"

var pbsJobErrors = []struct {
	text  string
	fault PBSJobFault
}{
	{"certificate verify failed", PBSRemoteCertificate},
	{"tcp connect error", PBSRemoteUnreachable},
	{"permission check failed", PBSRemoteLogin},
	{"cannot continue garbage-collection safely", PBSDatastoreOwner},
	{"client error (Connect)", PBSNoConnection},
	{"' is not mounted", PBSNotMounted},
	{"verification failed - job aborted", PBSAborted},
	{"sync aborted", PBSAborted},
	{"requested - aborting task", PBSAborted},
	{"verification failed", PBSFoundDamage},
	{"401 Unauthorized", PBSRemoteLogin},
	{"403 Forbidden", PBSRemoteLogin},
	{"authentication failed", PBSRemoteLogin},
	{pbsMaintenanceError, PBSInMaintenance},
	{"owner check failed", PBSGroupOwner},
	{"not owned by remote user", PBSGroupOwner},
	{"Permission denied", PBSPermission},
	{"Operation not permitted", PBSPermission},
	{"No space left on device", PBSNoSpace},
	{"Disk quota exceeded", PBSNoSpace},
	{"Read-only file system", PBSDiskFault},
	{"Input/output error", PBSDiskFault},
	{"I/O error", PBSDiskFault},
	{"Structure needs cleaning", PBSDiskFault},
	{"Stale file handle", PBSDiskFault},
	{"Transport endpoint is not connected", PBSDiskFault},
	{"Host is down", PBSDiskFault},
	{"index too small", PBSBadIndex},
	{"can't open dynamic index", PBSBadIndex},
	{"can't open fixed index", PBSBadIndex},
	{"unable to open chunk store", PBSNoChunkStore},
	{"inserting chunk on store", PBSCannotWrite},
	{"update atime failed", PBSCannotWrite},
	{"failed with some errors", PBSGroupsFailed},
}

// PBSJobFaultOf classifies the error of a job on a backup server.
func PBSJobFaultOf(message string) PBSJobFault {
	for _, known := range pbsJobErrors {
		if strings.Contains(message, known.text) {
			return known.fault
		}
	}
	return 0
}
