// Package apps groups the services and containers of a machine into applications. It is pure.
package apps

import (
	"strconv"
	"strings"
	"unicode"

	"pvelens/tools/model"
	"pvelens/tools/model/protection"
	"pvelens/tools/show"
)

// An App is one application. A field that was not read, or does not apply, is absent.
type App struct {
	Name string `json:"name"`
	Kind Kind   `json:"kind"`
	model.Where
	State     string          `json:"state"`
	Condition model.Condition `json:"-"`
	// Main names the container that gives a stack its version, if others could as well.
	Main          string        `json:"main,omitempty"`
	Version       string        `json:"version,omitempty"`
	VersionSource VersionSource `json:"version_source,omitempty"`
	URL           string        `json:"url,omitempty"`
	Access        Access        `json:"access,omitempty"`
	// Others are the further containers of a stack that have a URL.
	Others []Part `json:"others,omitempty"`
	protection.Protection

	// PartNames are those of its containers, their services and their images.
	PartNames []string `json:"-"`
}

// A Part is a container that people open beside the main one, as Radarr is in a stack named media.
type Part struct {
	Name    string `json:"name"`
	State   string `json:"state"`
	Version string `json:"version,omitempty"`
	URL     string `json:"url"`

	Condition model.Condition `json:"-"`
	// Protection is that of its own data, and of the containers without a URL, which may serve it.
	Protection protection.Protection `json:"-"`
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

// SetVersion takes that of its main container.
func (a *App) SetVersion(v model.ImageVersion) {
	a.Version, a.VersionSource = v.Text(), show.Either(v.IsFromLabel(), FromLabel, FromTag)
}

// StateText is the cell below the header "state".
func (a App) StateText() string { return a.Condition.Text() }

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
		count("not fully backed up", func(a App) bool {
			return a.InBackup == protection.NotBackedUp || a.InBackup == protection.PartlyBackedUp
		}),
		count("with a stale backup", func(a App) bool { return a.Weakness == model.BackupOverdue }),
		count("backed up only to the same disk", func(a App) bool { return a.Weakness == model.BackupOnSameDisk }),
		count("perhaps not backed up", func(a App) bool { return a.InBackup == protection.MaybeBackedUp })))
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
