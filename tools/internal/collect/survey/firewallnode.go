package survey

import (
	"pvelens/tools/ask"
	"pvelens/tools/internal/model/firewall"
)

// FirewallNode reads which firewall backend a node uses, and whether it works.
func FirewallNode(s *ask.Session, inv *ask.Inventory, site ask.Site) firewall.Node {
	return readBackend(s.Isolated(), inv, site)
}
