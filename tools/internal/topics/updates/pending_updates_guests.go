package updates

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/guestupdates"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/internal/topics/lookup"
	"pvelens/tools/show"
)

func guestsToCheck(s *ask.Session, hosts lookup.HostChoice, in pendingUpdatesIn) ([]*ask.Place, error) {
	if !in.Guests && in.Guest == "" {
		return nil, nil
	}
	places, err := lookup.Guests(s, hosts.Inv, in.Guest, hosts.Node)
	return slices.DeleteFunc(places, func(p *ask.Place) bool { return p.Template && in.Guest == "" }), err
}

// updatesOfGuests names the packages only for a guest that was named, or in a detailed result.
// What cannot be read is reported to view.
func updatesOfGuests(s, view *ask.Session, guests []*ask.Place, named bool) []estate.NodeUpdates {
	count := s.Counter(len(guests))
	rows := guestupdates.Rows(view, toolkit.JudgeOf(s), guests, func() { count("reading the package lists of guests") })
	for i := range rows {
		if toolkit.InBrief(s) {
			rows[i].Brief()
		} else if !named && !s.Detailed && s.Fields == nil {
			rows[i].Packages = nil
		}
	}
	return rows
}

func guestUpdatesSentence(guests []estate.NodeUpdates) string {
	if len(guests) == 1 {
		return oneGuestUpdatesSentence(guests[0])
	}
	var pending, security, unknown, reboot, current int
	for _, g := range guests {
		switch {
		case g.Updates == nil:
			unknown++
		case *g.Updates == 0:
			current++
		default:
			pending++
			security += min(estate.ValueOr(g.Security, 0), 1)
		}
		if g.Reboot == estate.BackupYes {
			reboot++
		}
	}
	count := func(n int, what string) string { return show.If(n > 0, fmt.Sprintf("%d %s", n, what)) }
	counts := show.Join(", ",
		count(pending, "with updates"+show.If(security > 0, " ("+count(security, "for security)"))),
		count(current, "up to date"), count(unknown, "unknown"), count(reboot, "to reboot"))
	return show.If(len(guests) > 0, "Guests: "+counts+".")
}

func oneGuestUpdatesSentence(g estate.NodeUpdates) string {
	who := show.Guest(g.Type, g.VMID, g.Name)
	reboot := show.If(g.Reboot == estate.BackupYes, " It needs a reboot.")
	switch {
	case g.Updates == nil:
		return "Update status is unknown for " + who + ": " + show.Sentence(g.Reason) + reboot
	case *g.Updates == 0:
		return "No package updates available for " + who + "." + reboot
	}
	return fmt.Sprintf("%s available for %s, %d for security.%s", show.Many(*g.Updates, "update"), who, estate.ValueOr(g.Security, 0), reboot)
}

func guestUpdatesTable(guests []estate.NodeUpdates, onlyPending bool) show.Table {
	t := show.Table{Title: "Guests", Columns: []string{"guest", "os", ">updates", ">security", "checked", "reboot", "notes"}}
	for _, g := range guests {
		if onlyPending && estate.ValueOr(g.Updates, g.AtLeast) == 0 && g.Reboot != estate.BackupYes {
			continue
		}
		notes := show.Join("; ",
			show.If(g.Updates != nil || len(guests) == 1, g.Reason),
			show.If(g.AtLeast > 0, "at least "+show.Many(g.AtLeast, "update")),
			show.If(g.Held > 0, strconv.Itoa(g.Held)+" held"),
			g.RebootReason)
		t.Rows = append(t.Rows, []string{
			updatedGuest(g), g.OS, cmp.Or(show.Count(g.Updates, ""), estate.Unknown), show.Count(g.Security, ""),
			lastUpdateCheck(g), g.Reboot, notes,
		})
	}
	if t.Rows == nil {
		t.Columns = nil
	}
	if len(guests) > 1 {
		t = t.Noted(unknownUpdatesNotes(guests)...)
	}
	return t.Noted(refreshNote(guests))
}

// refreshNote is one note for all guests whose package lists are old or missing, the oldest first.
func refreshNote(guests []estate.NodeUpdates) string {
	const how = `run apt update, or set APT::Periodic::Update-Package-Lists "1"; in /etc/apt/apt.conf to do so daily.`
	stale := show.Only(guests, func(g estate.NodeUpdates) bool { return g.List == estate.ListStale })
	if len(stale) == 0 {
		isMissing := func(g estate.NodeUpdates) bool { return g.List == estate.ListMissing }
		return show.If(slices.ContainsFunc(guests, isMissing), "To fetch a guest's package lists, "+how)
	}
	show.Sort(stale, func(a, b estate.NodeUpdates) int { return cmp.Compare(*b.ListAgeS, *a.ListAgeS) })
	return fmt.Sprintf("The package lists of %s are %s%s old. To refresh them, %s",
		guestsOfUpdates(stale), show.If(len(stale) > 1, "up to "), show.Long(*stale[0].ListAgeS), how)
}

func guestsOfUpdates(guests []estate.NodeUpdates) string {
	return strings.Join(show.Each(guests, updatedGuest), ", ")
}

// unknownUpdatesNotes gives each reason once. In a column, it would not fit on most screens.
func unknownUpdatesNotes(guests []estate.NodeUpdates) (notes []string) {
	unknown := show.Only(guests, func(g estate.NodeUpdates) bool {
		return g.Updates == nil && g.Reason != "" && g.List != estate.ListStale
	})
	for reason, group := range show.Groups(unknown, func(g estate.NodeUpdates) string { return g.Reason }) {
		notes = append(notes, show.Sentence("Unknown for "+guestsOfUpdates(group)+": "+reason))
	}
	return notes
}

func updatedGuest(g estate.NodeUpdates) string { return show.Guest(g.Type, g.VMID, g.Name) }
