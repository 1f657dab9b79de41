// Package apps groups the services and containers of a machine into applications. It is pure.
package apps

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// An App is one application. A field that was not read, or does not apply, is absent.
type App struct {
	Name string `json:"name"`
	Kind Kind   `json:"kind"`
	model.Where
	State string `json:"state"`
	// Main names the container that gives a stack its version, if others could as well.
	Main          string        `json:"main,omitempty"`
	Version       string        `json:"version,omitempty"`
	VersionSource VersionSource `json:"version_source,omitempty"`
	URL           string        `json:"url,omitempty"`
	Access        Access        `json:"access,omitempty"`
	// Others are the further containers of a stack that have a URL.
	Others   []Part   `json:"others,omitempty"`
	InBackup Coverage `json:"in_backup"`
	// BackupAt is the time of the backup that has some or all of its data.
	BackupAt string `json:"backup_at,omitempty"`
	Data     []Data `json:"data,omitempty"`

	BackupAgeS *int64 `json:"-"`
	// PartNames are those of its containers, their services and their images.
	PartNames []string `json:"-"`
}

// A Part is a container that people open beside the main one, as Radarr is in a stack named media.
type Part struct {
	Name    string `json:"name"`
	State   string `json:"state"`
	Version string `json:"version,omitempty"`
	URL     string `json:"url"`
}

// A Kind says what an application consists of.
type Kind string

// The kinds.
const (
	Stack     Kind = "stack"
	Container Kind = "container"
	Service   Kind = "service"
	// Guest stands for whatever is in a guest in which no application was found.
	Guest Kind = "guest"
)

// A VersionSource says where a version was read.
type VersionSource string

// The sources.
const (
	FromTag     VersionSource = "tag"
	FromLabel   VersionSource = "label"
	FromScript  VersionSource = "script"
	FromPackage VersionSource = "package"
)

// A Coverage says how much of an application's data is in a backup.
type Coverage string

// The values of [Coverage].
const (
	BackedUp Coverage = model.BackupYes
	// PartlyBackedUp has data that is in no backup, and other data that is or may be in one.
	PartlyBackedUp Coverage = "partly"
	NotBackedUp    Coverage = model.BackupNo
	MaybeBackedUp  Coverage = model.BackupUnknown
	// WithoutVolumes is for containers that mount nothing but the system's files.
	WithoutVolumes Coverage = "no_volumes"
)

// Data is one place in which an application keeps something.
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
func (a *App) AddData(path string, backup model.MountBackup, risk Risk) {
	d := Data{Path: path, InBackup: Coverage(backup.InBackup), Risk: risk}
	if d.InBackup == BackedUp {
		a.BackupAt, a.BackupAgeS = backup.ArchiveAt, backup.ArchiveAgeS
	} else {
		d.Reason = backup.Reason
	}
	a.Data = append(a.Data, d)
	has := func(c Coverage) bool {
		return slices.ContainsFunc(a.Data, func(d Data) bool { return d.InBackup == c })
	}
	switch {
	case has(NotBackedUp) && (has(BackedUp) || has(MaybeBackedUp)):
		a.InBackup = PartlyBackedUp
	case has(MaybeBackedUp):
		a.InBackup = MaybeBackedUp
	default:
		a.InBackup = d.InBackup
	}
}

// Risk returns the first risk among its data, or "".
func (a App) Risk() Risk {
	return model.ValueOr(model.Find(a.Data, func(d Data) bool { return d.Risk != "" }), Data{}).Risk
}

// BackupText is the cell below the header "backup".
func (a App) BackupText() string {
	switch {
	case a.Risk() != "":
		return "! at risk"
	case a.InBackup == NotBackedUp:
		return "! none"
	case a.InBackup == PartlyBackedUp:
		return "! partly"
	case a.InBackup == WithoutVolumes:
		return "no volumes"
	case a.InBackup != BackedUp || a.BackupAgeS == nil:
		return string(a.InBackup)
	}
	return show.Elapsed(a.BackupAgeS)
}

// DataWarning says in a few words why its data could be lost, or is "".
func (a App) DataWarning() string {
	switch {
	case a.Risk() == InContainer:
		return "database in the container"
	case a.Risk() == InAnonymousVolume:
		return "database in an anonymous volume"
	case a.InBackup == NotBackedUp:
		return "not backed up"
	case a.InBackup == PartlyBackedUp:
		return "partly backed up"
	}
	return ""
}

// IsDown reports whether it is known not to run as it should.
func (a App) IsDown() bool {
	return a.State != model.Running && a.State != model.Unknown && a.State != model.StackFinished
}

// Tally counts applications, and those in trouble.
func Tally(all []App) string {
	count := func(text string, has func(App) bool) string {
		n := len(show.Only(all, has))
		return show.If(n > 0, strconv.Itoa(n)+" "+text)
	}
	return show.Join(": ", show.Many(len(all), "application"), show.Join(", ",
		count("stopped or failing", App.IsDown),
		count("with a database at risk", func(a App) bool { return a.Risk() != "" }),
		count("not fully backed up", func(a App) bool { return a.InBackup == NotBackedUp || a.InBackup == PartlyBackedUp }),
		count("perhaps not backed up", func(a App) bool { return a.InBackup == MaybeBackedUp })))
}

// letters makes "Uptime-Kuma" and "uptimekuma" equal.
func letters(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// areRelated reports whether one name begins with the other, as paperless-webserver does with paperless.
func areRelated(a, b string) bool {
	const shortest = 3
	a, b = letters(a), letters(b)
	return min(len(a), len(b)) >= shortest && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

// Title is its name, with that of its main container if others could be it.
func (a App) Title() string { return a.Name + show.If(a.Main != "", " ("+a.Main+")") }

// Machine names its guest or Docker host.
func (a App) Machine() string { return a.Where.Text() }
