package servicelist

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/internal/services"
	"pvelens/tools/show"
)

// Tables lays rows out with one line each within width columns; 0 is no limit.
func Tables(rows []Row, now time.Time, width int) (tables []show.Table) {
	up := func(r Row) string { return show.Either(r.Unhealthy, r.Condition(), age(r.StartedAt, now)) }
	lastSeen := func(r Row) string { return show.If(r.LastSeenAt != "", age(r.LastSeenAt, now)+" ago") }
	add := func(table show.Table) {
		if len(table.Rows) > 0 {
			tables = append(tables, fit(table, width))
		}
	}
	const common = "service=name host vmid() node cluster type=kind "
	add(show.TableOf("Not running", inGroups(rows, down), common+"state last_seen() address()", vmid, lastSeen, Row.Address))
	add(show.TableOf("Listening", inGroups(rows, linked, listening), common+"up() reach() address()", vmid, up, Row.ReachText, Row.Address))
	add(show.TableOf("No known port", inGroups(rows, portless), common+"up()", vmid, up))
	return tables
}

// Address is the link if there is one, and otherwise the address and port.
func (r Row) Address() string { return cmp.Or(r.Link, r.Endpoint) }

// ReachText is the reach for people.
func (r Row) ReachText() string { return show.Either(r.Reach == services.LAN, "LAN", string(r.Reach)) }

// ReachNotes gives each reason for a blocked or unknown reach once, with its hosts.
func ReachNotes(rows []Row) []string {
	var reasons []string
	hosts := map[string][]string{}
	for _, r := range rows {
		if r.ReachReason != "" {
			reason := r.ReachText() + ": " + r.ReachReason
			reasons = show.AppendOnce(reasons, reason)
			hosts[reason] = show.AppendOnce(hosts[reason], r.Who)
		}
	}
	return show.Each(reasons, func(reason string) string { return show.Sentence(show.Few(hosts[reason]) + ", " + reason) })
}

func inGroups(rows []Row, groups ...group) []Row {
	return show.Only(rows, func(r Row) bool { return slices.Contains(groups, r.group()) })
}

func vmid(r Row) string { return show.If(r.VMID != 0, show.Number(float64(r.VMID))) }

func age(timestamp string, now time.Time) string {
	t, err := time.Parse(time.RFC3339, timestamp)
	if err != nil {
		return ""
	}
	return show.Seconds(show.AgeS(now, t.Unix()))
}

// fit drops the columns that matter least, and then shortens the longest names.
func fit(table show.Table, width int) show.Table {
	const shortestName = 10
	if width <= 0 {
		return table
	}
	for _, name := range []string{"node", "type", "vmid"} {
		if i := slices.Index(table.Columns, name); i >= 0 && widthOf(table) > width {
			table.Columns = slices.Delete(table.Columns, i, i+1)
			for n := range table.Rows {
				table.Rows[n] = slices.Delete(table.Rows[n], i, i+1)
			}
		}
	}
	for limit := max(columnWidth(table, 0), columnWidth(table, 1)); limit >= shortestName && widthOf(table) > width; limit-- {
		for _, row := range table.Rows {
			row[0], row[1] = shortened(row[0], limit), shortened(row[1], limit)
		}
	}
	return table
}

// shortened keeps the end of a name too, which tells the containers of a project apart.
func shortened(name string, limit int) string {
	letters := []rune(name)
	if len(letters) <= limit {
		return name
	}
	head := (limit - 1) / 2
	return strings.TrimSuffix(string(letters[:head]), "…") + "…" + string(letters[len(letters)-(limit-1-head):])
}

func widthOf(table show.Table) int {
	const gap = 2
	width := gap * (len(table.Columns) - 1)
	for i := range table.Columns {
		width += columnWidth(table, i)
	}
	return width
}

func columnWidth(table show.Table, i int) int {
	width := show.Columns(table.Columns[i])
	for _, row := range table.Rows {
		width = max(width, show.Columns(row[i]))
	}
	return width
}
