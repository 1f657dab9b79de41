package web

import (
	"cmp"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/topology"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A guestRow is a row of the table of guests. Tile is nil if the map lacks the guest.
type guestRow struct {
	model.Guest
	standing
	Address string
	Tile    *tile
	// MemoryTone is set if it is low on memory.
	MemoryTone tone
}

var tonesOfColours = map[show.Colour]tone{show.Red: red, show.Yellow: amber}

// guestRowsOf lists the guests by ID, the stopped ones last.
func guestRowsOf(v *view) []guestRow {
	rows := show.Each(show.Only(v.Guests, func(g model.Guest) bool { return !g.Template }), func(g model.Guest) guestRow {
		id := topology.ID(g.Subject())
		row := guestRow{g, v.Map.standings[id], v.Addresses[g.Subject()], v.Map.tileOf[id], tonesOfColours[v.LowOnMemory[g.Subject()]]}
		if d := v.Map.details[id]; d != nil {
			row.GuestUse, row.Address = d.GuestUse, cmp.Or(description.AddressText(d.Addresses, d.AddressAgeS), row.Tile.Address)
		}
		return row
	})
	show.Sort(rows, func(a, b guestRow) int { return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), a.VMID-b.VMID) })
	return show.ProblemsFirst(rows, func(g guestRow) bool { return g.Status != model.Stopped })
}

// guestsHeading counts the guests by state.
func guestsHeading(rows []guestRow) string {
	return strings.TrimSuffix(toolkit.CountByState("guest", rows, func(g guestRow) string { return g.Status }), ".")
}
