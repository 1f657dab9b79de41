package servicelist

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"pvelens/tools/internal/decode/procfs"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/show"
)

// Tables shows the rows in groups, starting with what is not running.
func Tables(rows []Row, now time.Time) (tables []show.Table) {
	up := func(r Row) string { return age(r.StartedAt, now) }
	where := func(r Row) string { return r.Who }
	port := func(r Row) string { return show.If(r.Port != 0, strconv.Itoa(r.Port)) }
	lastSeen := func(r Row) string { return show.If(r.LastSeenAt != "", age(r.LastSeenAt, now)+" ago") }
	add := func(table show.Table) {
		if len(table.Rows) > 0 {
			table.KeyColumns = []string{"service", "where", "state", "port", "address"}
			tables = append(tables, table)
		}
	}
	const common = "service=name where() node cluster type=kind "
	add(show.TableOf("Not running", inGroups(rows, down), common+"state last_seen() >port() address()", where, lastSeen, port, Row.Address))
	add(show.TableOf("Unhealthy", show.Only(rows, func(r Row) bool { return r.Unhealthy && !r.Down() }),
		common+"state() reach() >port() address()", where, Row.Condition, Row.ReachText, port, Row.Address))
	rows = show.Only(rows, func(r Row) bool { return !r.Unhealthy })
	add(show.TableOf("Listening", inGroups(rows, linked, listening), common+"up() reach() >port() address()", where, up, Row.ReachText, port, Row.Address))
	add(show.TableOf("No known port", inGroups(rows, portless), common+"up()", where, up))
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
			ports[at] = show.AppendOnce(ports[at], strconv.Itoa(r.Port)+show.If(r.Protocol != procfs.TCP, "/"+string(r.Protocol)))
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
