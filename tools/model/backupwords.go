package model

import (
	"strings"

	"pvelens/tools/show"
)

// NoBackup is what every screen says of a guest or an application of which nothing can be restored.
const NoBackup = "no backup"

// BackupVerdictText words the verdict about a guest's or a job's backups.
func BackupVerdictText(verdict string) string {
	return show.Either(verdict == BackupNever, NoBackup, verdict)
}

// VerdictText is the guest's verdict for people.
func (r GuestBackup) VerdictText() string { return BackupVerdictText(r.Verdict) }

// LastText says when the newest backup was made.
func (r GuestBackup) LastText() string {
	if r.Verdict == Unknown || r.Verdict == BackupNever || r.NewestAgeS == nil {
		return show.Either(r.Verdict == Unknown, Unknown, NoBackup)
	}
	return show.Ago(*r.NewestAgeS) + show.If(r.Verdict == BackupLate, " (late)")
}

// Caveats says what the newest backup's age does not show, or is "".
func (r GuestBackup) Caveats() string {
	leavesOut := r.NewestAgeS != nil && len(r.ExcludedVolumes) > 0
	return show.Join(", ", show.If(r.Weakness == BackupOnSameDisk, r.Weakness.Text(r.NewestAgeS)),
		show.If(leavesOut, show.Many(len(r.ExcludedVolumes), "volume")+" not backed up"))
}

// Warning is [GuestBackup.Caveats] for a row that has only the age, and no verdict.
func (r GuestBackup) Warning() string {
	return show.Join(", ", show.If(r.Weakness == BackupOverdue, r.VerdictText()), r.Caveats())
}

// Summary has the verdict, the age, and all that speaks against the backup. locations may say where it is.
func (r GuestBackup) Summary(locations string) string {
	text := r.VerdictText()
	if r.NewestAgeS != nil {
		text += ", " + show.Ago(*r.NewestAgeS)
	}
	return show.Join(", ", show.Join(" ", text, locations), r.Caveats(),
		show.If(r.Failed(), "last run failed"), show.If(r.Covered == NotCovered, "no job"))
}

// Text is [GuestBackup.Summary] with its reason and its jobs.
func (r GuestBackup) Text() string {
	return show.Join("; ", r.Summary(show.If(r.NewestAt != "", "on "+r.NewestStorage)), r.Reason,
		show.If(len(r.Jobs) > 0, "covered by "+strings.Join(r.Jobs, ", ")))
}
