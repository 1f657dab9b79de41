package survey

import (
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/services"
)

// ContainersOnly is [Guest] without the guest's processes. It sends nothing.
func ContainersOnly(s *ask.Session, p *ask.Place, runtimes []estate.RuntimeAnswer) services.Host {
	c := collector{s: s, host: guestHost(p)}
	return c.finish(runtimes)
}
