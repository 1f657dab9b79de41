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
		{Name: "host", Value: func(row servicelist.Row) string { return row.Who }},
		{Name: "name", Header: "service"}, {Name: "kind", Header: "type"}, {Name: "state", Value: servicelist.Row.Condition},
		{Name: "listens_on", Value: func(row servicelist.Row) string { return row.Endpoint }},
		{Name: "reach", Value: servicelist.Row.ReachText}, {Name: "link"},
	})
	return table.Noted(servicelist.ReachNotes(r.Services)...).Noted(servicelist.SiteNotes(r.Services)...).
		Noted(model.Prefixed("Not inspected: ", show.Texts(r.ServicesNotInspected))...)
}

func (r *Report) guestAddress(g model.Guest) string { return r.Addresses[g.Subject()] }

func (r *Report) nodeAddress(c Capacity) string {
	return r.Addresses[model.Subject(c.Cluster, "node", c.Node)]
}

func (r *Report) appTable() show.Table {
	return column.Table("Applications", r.Apps, column.List[apps.App]{
		{Name: "app", Value: apps.App.Title}, {Name: "where", Value: apps.App.Machine}, {Name: "state"}, {Name: "version"}, {Name: "url"},
		{Name: "access", Value: func(a apps.App) string { return a.Access.Text() }},
		{Name: "backup", Value: func(a apps.App) string { return cmp.Or(a.DataWarning(), a.BackupText()) }},
	})
}
