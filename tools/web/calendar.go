package web

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/show"
)

// A taking is a backup job with the guests that it takes. Job is nil for those that are
// surely Uncovered, and for those of which is not known who takes them.
type taking struct {
	Job       *model.BackupJob
	Uncovered bool
	OptedOut  bool
	Guests    []model.BackupCalendar
	// Tone is set for those that are uncovered.
	Tone tone
}

// Takings groups the calendars by their first job: a day on which all failed is a column.
func (v *view) Takings() []taking {
	out := []taking{{Uncovered: true}, {}, {OptedOut: true}}
	for i := range v.Jobs {
		out = append(out, taking{Job: &v.Jobs[i]})
	}
	for _, g := range v.Backups {
		at := slices.IndexFunc(out, func(t taking) bool {
			return t.Job != nil && len(g.Jobs) > 0 && t.Job.Job == g.Jobs[0] && t.Job.Cluster == g.Cluster
		})
		if g.OptedOut {
			at = slices.IndexFunc(out, func(t taking) bool { return t.OptedOut })
		} else if at < 0 {
			at = model.BoolInt(g.Covered != model.NotCovered)
		}
		out[at].Guests = append(out[at].Guests, g)
	}
	out[0].Tone = v.needOfBackups(out[0].Guests...).Tone()
	return slices.DeleteFunc(out, func(t taking) bool { return len(t.Guests) == 0 })
}

// needOfBackups is the most urgent problem with the backups of some guests, or nil.
func (v *view) needOfBackups(guests ...model.BackupCalendar) (first *need) {
	for _, g := range guests {
		first = moreUrgent(first, v.NeedOf("BACKUP", subjectOf(g.Cluster, "guest", g.VMID)))
	}
	return first
}

// A word has a colour.
type word struct{ Text, Class string }

// Last says when the newest backup was made, and how bad that is.
func (v *view) Last(g model.BackupCalendar) word {
	isMoot := g.Verdict == model.Unknown || g.OptedOut || g.Idle
	return word{g.LastText(), cmp.Or(string(v.needOfBackups(g).Tone()), show.If(isMoot, "dim"))}
}

// shapes are how a day is drawn, from the left edge of its ten units, and what it is
// called in the key.
var shapes = []struct{ day, path, name string }{
	{model.DayMade, "1 4h8v6h-8z", "succeeded"}, {model.DayFailed, "1.5 1.5h7v11h-7zl7 11m0-11l-7 11", "failed"}, {model.DayMissing, "1.5 1.5h7v11h-7z", "missing"},
	{model.DayNone, "4 7h2", "none due"}, {model.Unknown, "1 4h8v6h-8z", "pruned or unknown"},
}

// A mark draws all days of one kind.
type mark struct {
	Class, Path, Name string
	Days              int
}

func marks(days []string) []mark {
	var out []mark
	for _, s := range shapes {
		m := mark{Class: s.day, Name: s.name}
		for i, d := range days {
			if d == s.day {
				m.Path, m.Days = m.Path+fmt.Sprintf("M%d", i)+s.path, m.Days+1
			}
		}
		if m.Days > 0 {
			out = append(out, m)
		}
	}
	return out
}

// Key are the kinds of days that occur, each drawn once.
func (v *view) Key() []mark {
	var out []mark
	for _, s := range shapes {
		if slices.ContainsFunc(v.Backups, func(g model.BackupCalendar) bool { return slices.Contains(g.Days, s.day) }) {
			out = append(out, marks([]string{s.day})...)
		}
	}
	return out
}

// dayOf is the date of a calendar's i-th day.
func dayOf(g model.BackupCalendar, i int) time.Time {
	last, _ := time.Parse(time.DateOnly, g.Until)
	return last.AddDate(0, 0, i+1-len(g.Days))
}

// ticks name a day of each week, back from the last one, at their place in percent.
func ticks(g model.BackupCalendar) []word {
	var out []word
	for i := len(g.Days) - 8; i >= 0; i -= 7 {
		out = append(out, word{dayOf(g, i).Format("2 Jan"), fmt.Sprintf("%.1f", (float64(i)+.5)*100/float64(len(g.Days)))})
	}
	return out
}

// A failure is a day with the guests whose backups failed on it.
type failure struct {
	Day    time.Time
	Guests []string
}

// Failures are the last days on which backups failed.
func (v *view) Failures() []failure {
	const most = 5
	var out []failure
	for i := model.CalendarDays - 1; i >= 0 && len(out) < most; i-- {
		var f failure
		for _, g := range v.Backups {
			if i < len(g.Days) && g.Days[i] == model.DayFailed {
				f.Day, f.Guests = dayOf(g, i), append(f.Guests, show.Guest(g.Type, g.VMID, g.Name))
			}
		}
		if f.Guests != nil {
			out = append(out, f)
		}
	}
	return out
}
