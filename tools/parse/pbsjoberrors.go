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
)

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
