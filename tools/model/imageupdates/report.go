package imageupdates

import (
	"cmp"
	"fmt"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A Report is the part of pending_updates about containers.
type Report struct {
	ContainerCounts     map[Status]int `json:"container_counts,omitempty"`
	OutdatedStacks      []Stack        `json:"outdated_stacks,omitempty"`
	MoreOutdatedStacks  int            `json:"more_outdated_stacks,omitempty"`
	OtherContainers     []Container    `json:"other_containers,omitempty"` // the oldest image first
	MoreOtherContainers int            `json:"more_other_containers,omitempty"`
	// NotSearched names the running machines and runtimes whose containers are not all known.
	NotSearched     []string `json:"not_searched,omitempty"`
	MoreNotSearched int      `json:"more_not_searched,omitempty"`
	// RegistriesAskedAt is the time of the oldest answer, which may come from the cache.
	RegistriesAskedAt string `json:"registries_asked_at,omitempty"`
	// RegistriesOff says how to permit look-ups, if they would add something.
	RegistriesOff string `json:"registries_off,omitempty"`
	// NothingToAsk says why no registry was asked, although that is permitted.
	NothingToAsk string `json:"nothing_to_ask,omitempty"`
}

// NewReport puts stacks with a routine update first.
func NewReport(daemons []*Daemon, shell Shell) Report {
	r := Report{ContainerCounts: map[Status]int{}}
	for _, d := range daemons {
		r.OutdatedStacks = append(r.OutdatedStacks, d.stacks(shell)...)
		for _, c := range d.Containers {
			r.ContainerCounts[c.Status]++
			if !c.needsAction() {
				r.OtherContainers = append(r.OtherContainers, d.otherRow(c))
			}
		}
	}
	rank := func(s Stack) int {
		return show.Either(slices.ContainsFunc(s.Containers, func(c Container) bool { return c.isRoutine() }), 0, 1)
	}
	show.Sort(r.OutdatedStacks, func(a, b Stack) int { return rank(a) - rank(b) })
	show.Sort(r.OtherContainers, func(a, b Container) int {
		return cmp.Compare(model.ValueOr(b.ImageAgeS, 0), model.ValueOr(a.ImageAgeS, 0))
	})
	return r
}

// otherRow is that of a container without a known update.
func (d *Daemon) otherRow(c *Container) Container {
	row := *c
	if c.Retagged {
		row.Reason += "; if the machine still has it, " + d.riskOf(d.updatedWith(c)...).GuardClause("recreate the container to use that image")
	}
	return row
}

// Brief only counts the containers that need no attention. An old image may have been abandoned.
func Brief(r Report) Report {
	const yearS = 365 * 24 * 3600
	kept := show.Only(r.OtherContainers, func(c Container) bool {
		return c.Status == Unknown || c.Status != Stopped && model.ValueOr(c.ImageAgeS, 0) > yearS
	})
	r.OtherContainers, r.MoreOtherContainers = kept, r.MoreOtherContainers+len(r.OtherContainers)-len(kept)
	return r
}

var statusWords = map[Status]string{
	Outdated: "out of date", MajorOnly: "with a new major", Current: "up to date",
	MatchesTag: "with the tag's newest image", Unknown: "unknown", Stopped: "stopped",
}

// Sentence counts the containers, or is "" if there are none.
func Sentence(r Report) string {
	var counts []string
	for _, status := range []Status{Outdated, MajorOnly, Current, MatchesTag, Unknown, Stopped} {
		if n := r.ContainerCounts[status]; n > 0 {
			counts = append(counts, fmt.Sprint(n, " ", statusWords[status]))
		}
	}
	if counts == nil {
		return show.If(r.NotSearched != nil, "The images of containers are unknown, because some machines could not be searched.")
	}
	return "Containers: " + show.Join("; ", show.Join(", ", counts...),
		show.If(r.RegistriesOff != "", notAsked), show.If(r.NotSearched != nil, "more may exist")) + "."
}

// OutdatedSentence names the containers that have an update, or is "".
func OutdatedSentence(r Report) string {
	var names []string
	for _, s := range r.OutdatedStacks {
		for _, c := range show.Only(s.Containers, func(c Container) bool { return c.Status == Outdated }) {
			names = append(names, show.ID(c.Name))
		}
	}
	return show.If(names != nil, "Containers out of date: "+show.Few(names)+".")
}

// StackTables shows what needs action.
func StackTables(r Report) []show.Table {
	return show.Each(r.OutdatedStacks, func(s Stack) show.Table {
		title := show.Either(s.Project == "", "Without a stack", "Stack "+show.ID(s.Project))
		t := show.Table{Title: title + " in " + s.Text(), Columns: []string{"container", "version", ">built", "update", "new series", "new major"}}
		for _, c := range s.Containers {
			t.Rows = append(t.Rows, []string{c.Name, c.versionText(), c.ageText(), c.updateText(), c.NewSeries, c.NewMajor})
		}
		t = t.Noted(reasonNotes("More updates may exist for ", s.Containers)...)
		for url := range show.Groups(s.Containers, func(c Container) string { return c.ReleaseNotes }) {
			t = t.Noted(show.If(url != "", "Release notes: "+url))
		}
		t = WithCommands(t.Noted(s.RescueAdvice), s.Rescue)
		return WithCommands(t.Noted(s.Advice), s.Commands)
	})
}

// WithCommands adds lines to paste to the notes of a table.
func WithCommands(t show.Table, lines []string) show.Table {
	for _, line := range lines {
		t.CommandNotes = append(t.CommandNotes, len(t.Notes))
		t.Notes = append(t.Notes, "\t"+line)
	}
	return t
}

// OtherTables shows the remaining containers, and what is not known.
func OtherTables(r Report) []show.Table {
	var t show.Table
	for _, c := range r.OtherContainers {
		t.Title = show.Either(r.OutdatedStacks == nil, "Containers", "Other containers") + ", oldest image first"
		t.Columns = []string{"container", "where", "version", ">built", "status"}
		status := show.If(r.RegistriesOff == "" || c.Status != Unknown, statusWords[c.Status])
		if c.Status == Stopped {
			status = c.of.Condition().Text()
		}
		t.Rows = append(t.Rows, []string{c.Name, c.Text(), c.versionText(), c.ageText(), status})
	}
	t = t.Noted(reasonNotes("Unknown for ", r.OtherContainers)...)
	for _, gap := range r.NotSearched {
		t = t.Noted(show.Sentence("Containers are unknown in " + gap))
	}
	t = t.Noted(r.RegistriesOff, r.NothingToAsk, show.If(r.RegistriesAskedAt != "", "Registries were asked at "+r.RegistriesAskedAt+"."))
	if t.Rows == nil && t.Notes == nil {
		return nil
	}
	return []show.Table{t}
}

func reasonNotes(prefix string, containers []Container) (notes []string) {
	containers = show.Only(containers, func(c Container) bool { return c.digests == nil || c.wasLookedUp })
	for reason, group := range show.Groups(containers, func(c Container) string { return c.Reason }) {
		if reason != "" {
			names := show.Each(group, func(c Container) string { return show.ID(c.Name) })
			notes = append(notes, show.Sentence(prefix+show.Few(names)+": "+reason))
		}
	}
	return notes
}

func (c *Container) versionText() string {
	return model.ImageVersion{Tag: c.of.Tag(), OfImage: c.Version}.Text()
}

func (c *Container) ageText() string {
	if c.ImageAgeS == nil {
		return ""
	}
	return show.Ago(*c.ImageAgeS)
}

func (c *Container) updateText() string {
	switch {
	case c.NewerTag != "":
		return c.NewerTag
	case c.Pulled:
		return "pulled, not in use"
	case c.TagMoved:
		return "tag " + c.ref.Tag + " has moved"
	}
	return ""
}
