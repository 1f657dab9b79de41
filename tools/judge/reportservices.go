package judge

import (
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/servicelist"
	"pvelens/tools/show"
)

// serviceTable lists the services host by host, in the order of the report's nodes and guests.
func (r *Report) serviceTable() show.Table {
	table := show.TableOf("Services", servicelist.ByHost(r.Services), "host() service=name type=kind state() listens_on() reach() link",
		func(row servicelist.Row) string { return row.Who }, servicelist.Row.Condition,
		func(row servicelist.Row) string { return row.Endpoint }, servicelist.Row.ReachText)
	return table.Noted(servicelist.ReachNotes(r.Services)...).Noted(servicelist.SiteNotes(r.Services)...).
		Noted(estate.Prefixed("Not inspected: ", show.Texts(r.ServicesNotInspected))...)
}

func (r *Report) guestAddress(g estate.Guest) string { return r.Addresses[g.Subject()] }

func (r *Report) nodeAddress(c Capacity) string {
	return r.Addresses[estate.Subject(c.Cluster, "node", c.Node)]
}
