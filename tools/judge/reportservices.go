package judge

import (
	"cmp"

	"pvelens/tools/model"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/column"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/show"
)

// serviceTable lists the services host by host, in the order of the report's nodes and guests.
func (r *Report) serviceTable() show.Table {
	table := column.Table("Services", servicelist.ByHost(r.Services), column.List[servicelist.Row]{
		{Name: "where", Value: func(row servicelist.Row) string { return row.Who }},
		{Name: "name", Header: "service"}, {Name: "kind", Header: "type"}, {Name: "state", Value: servicelist.Row.StateText},
		{Name: "listens_on", Value: func(row servicelist.Row) string { return row.Endpoint }},
		{Name: "reach", Value: servicelist.Row.ReachText}, {Name: "link"},
	})
	return table.Noted(servicelist.ReachNotes(r.Services)...).Noted(servicelist.SiteNotes(r.Services)...).
		Noted(model.Prefixed("Not inspected: ", show.Texts(r.ServicesNotInspected))...)
}

func (r *Report) guestTable() show.Table {
	return column.Table("Guests", r.Guests, column.List[model.Guest]{
		{Name: "guest", Value: model.Guest.Who}, {Name: "node"},
		{Name: "address", Value: func(g model.Guest) string { return r.Addresses[g.Subject()] }},
		{Name: "state", Value: func(g model.Guest) string { return g.Condition().Text() }},
		{Name: "memory_used_bytes", Header: "memory used"}, {Name: "memory_total_bytes", Header: "memory total"}, {Name: "cluster"},
	})
}

func (r *Report) nodeAddress(c Capacity) string {
	return r.Addresses[model.Subject(c.Cluster, "node", c.Node)]
}

func (r *Report) appTable() show.Table {
	return column.Table("Applications", r.Apps, column.List[apps.App]{
		{Name: "app", Value: apps.App.Title}, {Name: "where", Value: apps.App.Machine}, {Name: "state", Value: apps.App.StateText},
		{Name: "version"}, {Name: "url"},
		{Name: "access", Value: func(a apps.App) string { return a.Access.Text() }},
		{Name: "backup", Value: func(a apps.App) string { return cmp.Or(a.DataWarning(), a.BackupText()) }},
	})
}
