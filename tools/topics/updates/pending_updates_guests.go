package updates

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/guestupdates"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

func guestsToCheck(s *session.Session, hosts lookup.HostChoice, in pendingUpdatesIn) ([]*inventory.Place, error) {
	if !in.Guests && in.Guest == "" {
		return nil, nil
	}
	places, err := lookup.Guests(s, hosts.Inv, in.Guest, hosts.Node)
	return slices.DeleteFunc(places, func(p *inventory.Place) bool { return p.Template && in.Guest == "" }), err
}

// updatesOfGuests names the packages only for a guest that was named, or in a detailed result.
// What cannot be read is reported to view.
func updatesOfGuests(s, view *session.Session, guests []*inventory.Place, named bool) []model.NodeUpdates {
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

func guestUpdatesSentence(guests []model.NodeUpdates) string {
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
			security += min(model.ValueOr(g.Security, 0), 1)
		}
		if g.Reboot == model.BackupYes {
			reboot++
		}
	}
	count := func(n int, what string) string { return show.If(n > 0, fmt.Sprintf("%d %s", n, what)) }
	counts := show.Join(", ",
		count(pending, "with updates"+show.If(security > 0, " ("+count(security, "for security)"))),
		count(current, "up to date"), count(unknown, "unknown"), count(reboot, "to reboot"))
	return show.If(len(guests) > 0, "Guests: "+counts+".")
}

func oneGuestUpdatesSentence(g model.NodeUpdates) string {
	who := show.Guest(g.Type, g.VMID, g.Name)
	reboot := show.If(g.Reboot == model.BackupYes, " It needs a reboot.")
	switch {
	case g.Updates == nil:
		return "Update status is unknown for " + who + ": " + show.Sentence(g.Reason) + reboot
	case *g.Updates == 0:
		return "No package updates available for " + who + "." + reboot
	}
	return fmt.Sprintf("%s available for %s, %d for security.%s", show.Many(*g.Updates, "update"), who, model.ValueOr(g.Security, 0), reboot)
}

func guestUpdatesTable(guests []model.NodeUpdates, onlyPending bool) show.Table {
	t := show.Table{Title: "Guests", Columns: []string{"guest", "os", ">updates", ">security", "checked", "reboot", "notes"}}
	for _, g := range guests {
		if onlyPending && model.ValueOr(g.Updates, g.AtLeast) == 0 && g.Reboot != model.BackupYes {
			continue
		}
		notes := show.Join("; ",
			show.If(g.Updates != nil || len(guests) == 1, g.Reason),
			show.If(g.AtLeast > 0, "at least "+show.Many(g.AtLeast, "update")),
			show.If(g.Held > 0, strconv.Itoa(g.Held)+" held"),
			g.RebootReason)
		t.Rows = append(t.Rows, []string{
			updatedGuest(g), g.OS, cmp.Or(show.Count(g.Updates, ""), model.Unknown), show.Count(g.Security, ""),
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
func refreshNote(guests []model.NodeUpdates) string {
	const how = `run apt update, or set APT::Periodic::Update-Package-Lists "1"; in /etc/apt/apt.conf to do so daily.`
	stale := show.Only(guests, func(g model.NodeUpdates) bool { return g.List == model.ListStale })
	if len(stale) == 0 {
		isMissing := func(g model.NodeUpdates) bool { return g.List == model.ListMissing }
		return show.If(slices.ContainsFunc(guests, isMissing), "To fetch a guest's package lists, "+how)
	}
	show.Sort(stale, func(a, b model.NodeUpdates) int { return cmp.Compare(*b.ListAgeS, *a.ListAgeS) })
	return fmt.Sprintf("The package lists of %s are %s%s old. To refresh them, %s",
		guestsOfUpdates(stale), show.If(len(stale) > 1, "up to "), show.Long(*stale[0].ListAgeS), how)
}

func guestsOfUpdates(guests []model.NodeUpdates) string {
	return strings.Join(show.Each(guests, updatedGuest), ", ")
}

// unknownUpdatesNotes gives each reason once. In a column, it would not fit on most screens.
func unknownUpdatesNotes(guests []model.NodeUpdates) (notes []string) {
	unknown := show.Only(guests, func(g model.NodeUpdates) bool {
		return g.Updates == nil && g.Reason != "" && g.List != model.ListStale
	})
	for reason, group := range show.Groups(unknown, func(g model.NodeUpdates) string { return g.Reason }) {
		notes = append(notes, show.Sentence("Unknown for "+guestsOfUpdates(group)+": "+reason))
	}
	return notes
}

func updatedGuest(g model.NodeUpdates) string { return show.Guest(g.Type, g.VMID, g.Name) }
