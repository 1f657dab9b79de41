package hop

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// IsOnContainerBridge reports whether the main address of a guest is that of a container network, going by its
// routes. For a VM, they can cost a Perl start.
func IsOnContainerBridge(s *session.Session, inv *inventory.Inventory, guest services.Host) (isOnBridge, known bool) {
	in := inspection{Connection: Connection{State: MayFail}, s: s.Isolated(), inv: inv}
	e := in.read(guest)
	route, _ := lookUp(e.network, guest.Addresses[0])
	return containerBridge.MatchString(route.Interface) || e.bridgeNetwork(route.network) != "", route.Interface != ""
}
