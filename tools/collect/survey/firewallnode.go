package survey

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/firewall"
	"pvelens/tools/session"
)

// FirewallNode reads which firewall backend a node uses, and whether it works.
func FirewallNode(s *session.Session, inv *inventory.Inventory, site inventory.Site) firewall.Node {
	return readBackend(s.Isolated(), inv, site)
}
