// Package protection sums up what would become of the data of a container or guest, and words that for all screens.
// It is pure.
package protection

import (
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Protection says how well some data is kept. The zero value was not read.
type Protection struct {
	InBackup Coverage `json:"in_backup"`
	// BackupAt is the time of the backup that has some or all of the data, and Weakness what speaks against relying on it.
	BackupAt string               `json:"backup_at,omitempty"`
	Weakness model.BackupWeakness `json:"backup_weakness,omitempty"`
	Data     []Data               `json:"data,omitempty"`

	BackupAgeS *int64 `json:"-"`
}

// A Coverage says how much of some data is in a backup.
type Coverage string

// The values of [Coverage].
const (
	BackedUp Coverage = model.BackupYes
	// PartlyBackedUp means that some data is not backed up, and the rest is or may be.
	PartlyBackedUp Coverage = "partly"
	NotBackedUp    Coverage = model.BackupNo
	MaybeBackedUp  Coverage = model.BackupUnknown
	// WithoutVolumes is for containers that mount nothing but the system's files.
	WithoutVolumes Coverage = "no_volumes"
)

// Data is one place in which something is kept.
type Data struct {
	// Path is a volume's name, or a path in the machine. For a database in a container's layer, it is one in the container.
	Path     string   `json:"path"`
	InBackup Coverage `json:"in_backup"`
	// Reason is set unless it is backed up.
	Reason string `json:"reason,omitempty"`
	Risk   Risk   `json:"risk,omitempty"`
}

// A Risk is a way to lose a database by recreating its container.
type Risk string

// The risks.
const (
	InContainer       Risk = "in_container"
	InAnonymousVolume Risk = "in_anonymous_volume"
)

// AddData adds a place, and sums up all of them again.
func (p *Protection) AddData(path string, backup model.MountBackup, risk Risk) {
	d := Data{Path: path, InBackup: Coverage(backup.InBackup), Risk: risk}
	if d.InBackup == BackedUp {
		p.BackupAt, p.BackupAgeS, p.Weakness = backup.ArchiveAt, backup.ArchiveAgeS, backup.Weakness
	} else {
		d.Reason = backup.Reason
	}
	p.Data = append(p.Data, d)
	has := func(c Coverage) bool {
		return slices.ContainsFunc(p.Data, func(d Data) bool { return d.InBackup == c })
	}
	switch {
	case has(NotBackedUp) && (has(BackedUp) || has(MaybeBackedUp)):
		p.InBackup = PartlyBackedUp
	case has(MaybeBackedUp):
		p.InBackup = MaybeBackedUp
	default:
		p.InBackup = d.InBackup
	}
}

// Risk returns the first risk among its data, or "".
func (p Protection) Risk() Risk {
	return model.ValueOr(model.Find(p.Data, func(d Data) bool { return d.Risk != "" }), Data{}).Risk
}

// BackupText is the cell below the header "backup". Its colour marks it.
func (p Protection) BackupText() string {
	switch {
	case p.Risk() != "":
		return model.AtRisk
	case p.InBackup == NotBackedUp:
		return model.NoBackup
	case p.InBackup == WithoutVolumes:
		return "no volumes"
	case p.InBackup != BackedUp || p.BackupAgeS == nil:
		return string(p.InBackup)
	case p.Weakness == model.BackupOnSameDisk:
		return "same disk"
	}
	return show.Ago(*p.BackupAgeS)
}

// Colour is set if some of the data is known to be in danger.
func (p Protection) Colour() show.Colour {
	isInDanger := p.Risk() != "" || p.InBackup == NotBackedUp || p.InBackup == PartlyBackedUp || p.InBackup == BackedUp && p.Weakness != ""
	return show.Either(isInDanger, show.Yellow, "")
}

// RiskText is "" unless a database is at risk.
func (p Protection) RiskText() string { return show.If(p.Risk() != "", model.DatabaseAtRisk) }

// DataWarning says in a few words why the data could be lost, where there is no such header. It is "" if nothing is
// known against the backup.
func (p Protection) DataWarning() string {
	places := map[Risk]string{InContainer: " in the container", InAnonymousVolume: " in an anonymous volume"}
	gaps := map[Coverage]string{NotBackedUp: model.NoBackup, PartlyBackedUp: "partly backed up", MaybeBackedUp: "backup unknown"}
	return show.Join(", ", p.RiskText()+places[p.Risk()], gaps[p.InBackup], p.Weakness.Text(p.BackupAgeS))
}
