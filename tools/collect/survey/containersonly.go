package survey

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
)

// ContainersOnly is [Guest] without the guest's processes. It sends nothing.
func ContainersOnly(s *session.Session, p *inventory.Place, runtimes []model.RuntimeAnswer) services.Host {
	c := collector{s: s, host: guestHost(p)}
	return c.finish(runtimes)
}
