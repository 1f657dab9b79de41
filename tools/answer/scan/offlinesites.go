package scan

import (
	"slices"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// siteRows lists the sites. A scan cannot probe those on an offline node, but two kinds are known to be down: one
// that a monitor has seen fail, and the node's own if SSH gets no answer either.
func siteRows(s *session.Session, inv *inventory.Inventory, sites []*uptime.Site, now time.Time) []uptime.Row {
	shown := show.Each(sites, func(site *uptime.Site) *uptime.Site {
		h := site.Front.Host
		isDown := func(c *inventory.Cluster) bool {
			if inv.Label(c) != h.Cluster || !model.Offline(c.State, h.Node) || c.Isolated(h.Node) != nil {
				return false
			}
			isSilent := func(e *session.Entry) bool {
				_, answers := inventory.NodesWithoutClusterFS(s)[e]
				return e.Dest == c.Destination(h.Node) && !answers && !inventory.RefusesRoot(s, e)
			}
			return !site.Front.Past.FailingSince.IsZero() || h.Kind == services.Node && slices.ContainsFunc(s.Nodes, isSilent)
		}
		if !site.Watched || site.State() != uptime.Unknown || !slices.ContainsFunc(inv.Clusters, isDown) {
			return site
		}
		down := site.Undiagnosed()
		down.Stranded, down.Cause = true, show.ID(h.Node)+" is offline"
		return down
	})
	uptime.LinkRedirects(shown)
	return uptime.Rows(shown, now)
}
