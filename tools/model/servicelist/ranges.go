package servicelist

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// PortText is the port or the range.
func (r Row) PortText() string {
	if r.PortEnd > r.Port {
		return fmt.Sprint(r.Port, "-", r.PortEnd)
	}
	return show.If(r.Port != 0, strconv.Itoa(r.Port))
}

func (r Row) portWithProtocol() string {
	return r.PortText() + show.If(r.Protocol != procfs.TCP, "/"+string(r.Protocol))
}

// joinRanges makes one row of the ports of each range that a container publishes. A port with a site or
// another reach keeps its row. So does each of two web ports, such as 80 and 81, which Docker calls a range.
func joinRanges(rows []Row, publisher services.Service) []Row {
	for _, p := range publisher.Container.PublishedPorts() {
		isInRange := func(r Row) bool { return p.HostPortEnd > p.HostPort && p.Has(r.Port, string(r.Protocol)) }
		isPlain := func(r Row) bool {
			return isInRange(r) && len(r.URLs)+len(r.Forwards) == 0 && (r.Link == "" || p.HostPortEnd > p.HostPort+1)
		}
		var joined []Row
		for _, r := range rows {
			i := slices.IndexFunc(joined, func(before Row) bool { return isPlain(before) && before.isFollowedBy(r) })
			if i >= 0 && isPlain(r) {
				joined[i].extendTo(r.Port)
			} else {
				joined = append(joined, r)
			}
		}
		lastListed := p.HostPort + services.LargestRange - 1
		i := slices.IndexFunc(joined, func(r Row) bool { return isInRange(r) && max(r.Port, r.PortEnd) == lastListed })
		if i >= 0 && p.HostPortEnd > lastListed {
			changes := model.ValueOr(publisher.LastListed(p), services.Port{}).ReachChanges
			joined = slices.Replace(joined, i, i+1, joined[i].continued(p.HostPortEnd, changes)...)
		}
		rows = joined
	}
	return rows
}

// continued extends a row to the end of its range, and begins another wherever the reach changes.
func (r Row) continued(end int, changes []services.ReachChange) (rows []Row) {
	for _, change := range changes {
		r.extendTo(int(change.From) - 1)
		rows = append(rows, r)
		r.Port, r.Reach, r.ReachReason = int(change.From), change.Reach, change.Reason
	}
	r.extendTo(end)
	return append(rows, r)
}

func (r Row) isFollowedBy(next Row) bool {
	return max(r.Port, r.PortEnd)+1 == next.Port && r.Reach == next.Reach && r.ReachReason == next.ReachReason && slices.Equal(r.Listen, next.Listen)
}

func (r *Row) extendTo(last int) {
	r.PortEnd, r.Link = show.Either(last > r.Port, last, 0), ""
	address := r.Endpoint[:strings.LastIndex(r.Endpoint, ":")]
	r.Endpoint = address + ":" + r.portWithProtocol()
}
