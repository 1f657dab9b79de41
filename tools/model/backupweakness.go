package model

import "pvelens/tools/show"

// A BackupWeakness is a reason not to rely on a backup that has some data.
type BackupWeakness string

// The weaknesses.
const (
	BackupOverdue BackupWeakness = BackupStale
	// BackupOnSameDisk would be lost together with the guest.
	BackupOnSameDisk BackupWeakness = "same_disk"
)

// Text takes the age of the newest backup. It is "" without a weakness.
func (w BackupWeakness) Text(ageS *int64) string {
	switch w {
	case BackupOverdue:
		return "backup stale, " + show.Elapsed(ageS) + " old"
	case BackupOnSameDisk:
		return "backup only on the same disk"
	}
	return ""
}
