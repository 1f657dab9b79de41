package model

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// A BackupTally holds the backup counts that every screen, tool and metric reports.
type BackupTally struct {
	BackupSummary
	guests []GuestBackup // without templates
}

// TallyBackups counts the guests by verdict, and their excluded volumes.
func TallyBackups(rows []GuestBackup) BackupTally {
	var t BackupTally
	for _, r := range rows {
		if r.Template {
			t.Templates++
			continue
		}
		t.Count(r)
		t.guests = append(t.guests, r)
	}
	return t
}

// verdicts reads like "15 of 19 fresh, 3 late (pve3 is offline), 1 stale".
func (t BackupTally) verdicts() string {
	part := func(n int, verdict, words string) string {
		why := t.circumstances(verdict)
		return show.If(n > 0, fmt.Sprintf("%d %s", n, words)+show.If(why != "", " ("+why+")"))
	}
	return show.Join(", ", fmt.Sprintf("%d of %d fresh", t.Fresh, t.Guests),
		part(t.Late, BackupLate, "late"),
		part(t.Recent, BackupRecent, "recent but unscheduled"),
		part(t.Stale, BackupStale, "stale"),
		part(t.Never, BackupNever, "with "+NoBackup),
		part(t.Unknown, Unknown, "unknown"))
}

// circumstances says what explains a verdict, and for how many guests unless it is all.
func (t BackupTally) circumstances(verdict string) string {
	guests := show.Only(t.guests, func(g GuestBackup) bool { return g.Verdict == verdict })
	var excluded, idle, down int
	var offline []string
	for _, g := range guests {
		switch {
		case g.OptedOut:
			excluded++
		case g.Idle:
			idle++
		case g.NodeOffline && verdict == BackupLate:
			down++
			offline = show.AppendOnce(offline, g.Node)
		}
	}
	some := func(n int, words string) string {
		return show.If(n > 0, show.If(n < len(guests), fmt.Sprintf("%d ", n))+words)
	}
	slices.Sort(offline)
	nodes := show.SomeOf(offline, "node") + show.Either(len(offline) == 1, " is offline", " are offline")
	return show.Join(", ", some(excluded, "excluded"), some(idle, "idle"), some(down, show.If(down < len(guests), "because ")+nodes))
}

// VolumeNames names the first excluded volumes, starting with those that nobody chose to exclude.
func (t BackupTally) VolumeNames() string {
	const room, longestName = 120, 24 // bytes
	var undecided, decided []string
	for _, g := range t.guests {
		for _, v := range g.ExcludedVolumes {
			name := show.Either(g.Name != "" && len(g.Name) <= longestName, show.ID(g.Name), show.Guest(g.Type, g.VMID, "")) + " " + show.Either(strings.HasPrefix(v.Volume, "/"), show.ID(v.Volume), v.Key)
			if v.Decided {
				decided = append(decided, name)
			} else {
				undecided = append(undecided, name)
			}
		}
	}
	slices.Sort(undecided)
	slices.Sort(decided)
	names := slices.Concat(undecided, decided)
	shown := min(len(names), 1)
	for shown < len(names) && len(strings.Join(names[:shown+1], ", ")) <= room {
		shown++
	}
	return show.Join(" ", strings.Join(names[:shown], ", "), show.More(len(names)-shown, ""))
}

// String gives all counts in one line.
func (t BackupTally) String() string {
	return show.Join("; ", t.verdicts(), show.If(t.VolumesExcluded > 0, show.Many(t.VolumesExcluded, "volume")+" not backed up"))
}
