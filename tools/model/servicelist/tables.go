package servicelist

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/model/column"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

// Tables shows the rows in groups, starting with what is not running.
func Tables(rows []Row, now time.Time) (tables []show.Table) {
	type rowColumn = column.Column[Row]
	state := rowColumn{Name: "state", Value: Row.StateText}
	up := rowColumn{Name: "up", Value: func(r Row) string { return age(r.StartedAt, now) }}
	lastSeen := rowColumn{Name: "last_seen", Value: func(r Row) string { return show.If(r.LastSeenAt != "", age(r.LastSeenAt, now)+" ago") }}
	reach := rowColumn{Name: "reach", Value: Row.ReachText}
	port := rowColumn{Name: "port", Right: true, Value: Row.PortText}
	address := rowColumn{Name: "address", Value: Row.Address}
	add := func(title string, rows []Row, more ...rowColumn) {
		table := column.Table(title, rows, append(column.List[Row]{
			{Name: "name", Header: "service"},
			{Name: "where", Value: func(r Row) string { return r.Who }},
			{Name: "node"}, {Name: "cluster"}, {Name: "kind", Header: "type"},
		}, more...))
		if len(table.Rows) > 0 {
			table.KeyColumns = []string{"service", "where", "state", "port", show.Either(rows[0].Down(), "last seen", "address")}
			tables = append(tables, table)
		}
	}
	add("Not running", inGroups(rows, down), state, lastSeen, port, address)
	add("Unhealthy", show.Only(rows, func(r Row) bool { return r.Unhealthy && !r.Down() }), state, reach, port, address)
	rows = show.Only(rows, func(r Row) bool { return !r.Unhealthy })
	add("Listening", inGroups(rows, linked, listening), up, reach, port, address)
	add("No known port", inGroups(rows, portless), up)
	return tables
}

// Address is the link if there is one, and otherwise the address and port.
func (r Row) Address() string { return cmp.Or(r.Link, r.Endpoint) }

// ReachText is the reach for people.
func (r Row) ReachText() string { return show.Either(r.Reach == services.LAN, "LAN", string(r.Reach)) }

// ReachNotes gives each reason for a limited or unknown reach once, with its hosts and their ports.
func ReachNotes(rows []Row) []string {
	type place struct{ reason, host string }
	var reasons []string
	hosts, ports := map[string][]string{}, map[place][]string{}
	for _, r := range rows {
		if r.ReachReason != "" {
			at := place{r.ReachText() + ": " + r.ReachReason, r.Who}
			reasons = show.AppendOnce(reasons, at.reason)
			hosts[at.reason] = show.AppendOnce(hosts[at.reason], at.host)
			ports[at] = show.AppendOnce(ports[at], r.portWithProtocol())
		}
	}
	return show.Each(reasons, func(reason string) string {
		places := show.Each(hosts[reason], func(host string) string {
			own := ports[place{reason, host}]
			return host + show.Either(len(own) == 1, " port ", " ports ") + show.Few(own)
		})
		return show.Sentence(show.Few(places) + ", " + reason)
	})
}

// SharingNotes explains the ports of networks that containers share.
func SharingNotes(rows []Row) (notes []string) {
	type network struct{ who, publisher, sharers string }
	shared := show.Only(rows, func(r Row) bool { return r.Via != "" || r.SharedWith != nil })
	for n, same := range show.Groups(shared, func(r Row) network { return network{r.Who, cmp.Or(r.Via, r.Name), show.Few(show.IDs(r.SharedWith))} }) {
		var ports []string
		for _, r := range same {
			ports = show.AppendOnce(ports, r.portWithProtocol())
		}
		note := show.ID(n.publisher) + " in " + n.who + " publishes " + show.Few(ports)
		if n.sharers == "" {
			notes = append(notes, note+" for the containers in its network.")
		} else {
			notes = append(notes, note+", and shares its network with "+n.sharers+". Which of them listens is not known.")
		}
	}
	return notes
}

// LinkNote warns of the links whose port does not settle their scheme, or is "".
func LinkNote(rows []Row) string {
	isGuess := func(r Row) bool { return r.Link != "" && len(r.URLs) == 0 && r.Port != 80 && r.Port != 443 }
	return show.If(slices.ContainsFunc(rows, isGuess), "http or https is guessed from the port. If a link fails, try the other.")
}

func inGroups(rows []Row, groups ...group) []Row {
	return show.Only(rows, func(r Row) bool { return slices.Contains(groups, r.group()) })
}

func age(timestamp string, now time.Time) string {
	t, err := time.Parse(time.RFC3339, timestamp)
	if err != nil {
		return ""
	}
	return show.Elapsed(show.AgeS(now, t.Unix()))
}
