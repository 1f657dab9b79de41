package evidence

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

func (c candidate) cannotConnect() bool {
	return c.Fault == logtext.Refused || c.Fault == logtext.Unreachable
}

// hasOwnNetwork reports whether the writer's ports and loopback are not those of its machine.
func (c candidate) hasOwnNetwork() bool {
	own := c.service()
	return locate.IsContainer(own) && (own.Container == nil || !own.Container.HostNetwork)
}

// listener returns the first of the services that has a port which the line names, or nil.
func (c candidate) listener(among []services.Service) (*services.Service, services.Port) {
	for _, s := range among {
		for _, p := range s.Ports {
			if slices.Contains(c.Ports, p.Number) {
				return &s, p
			}
		}
	}
	return nil, services.Port{}
}

// matchAddress says who has or had the address that a line names.
func (s *selection) matchAddress(c candidate) *diagnosis.Match {
	if s.Holders == nil {
		return nil
	}
	for _, address := range c.Addresses {
		current, former := s.Holders(address)
		isMissing := c.Fault == logtext.Unreachable || c.Fault == logtext.ForeignAddress
		switch {
		case address.IsLoopback() && c.cannotConnect() && !c.hasOwnNetwork():
			return c.matchServer(c.Writer.Machine, address)
		case address.IsLoopback(), address.IsUnspecified():
		case former != nil && current == nil && len(former.Addresses) > 0:
			return c.matchFormerAddress(former, former.GaveUp(address).Address)
		case current != nil && c.cannotConnect():
			return c.matchServer(current, address)
		case current != nil && current != c.Writer.Machine:
			return c.match(diagnosis.AddressRow, address.String()+" belongs to "+current.Who)
		case current == nil && address.IsPrivate() && isMissing && !c.hasOwnNetwork():
			return c.match(diagnosis.AddressRow, "no guest or node is known to have the address in that error")
		}
	}
	return nil
}

// matchObstacle confirms a rule that may drop a connection by that connection's timeout.
func (s *selection) matchObstacle(c candidate) *diagnosis.Match {
	for _, suspect := range s.Outcome.Suspects {
		o := suspect.Obstacle
		if o == nil || !o.ConfirmedByTimeout || c.Fault != logtext.Unreachable || c.Writer.Machine.Subject != o.Client {
			continue
		}
		if slices.Contains(c.Addresses, o.Destination.Addr()) && slices.Contains(c.Ports, o.Destination.Port()) {
			found := c.match(diagnosis.FirewallRow, o.Evidence)
			found.Fault = c.fault(suspect.Clause, o.Next)
			found.Fault.Obstacle = o
			return found
		}
	}
	return nil
}

func (c candidate) matchFormerAddress(m *locate.Machine, old netip.Addr) *diagnosis.Match {
	found := c.match(diagnosis.AddressRow, fmt.Sprintf("%s had %s, and now has %s", m.Who, old, m.Addresses[0]))
	if c.cannotConnect() || c.Fault == logtext.ForeignAddress {
		found.Fault = c.fault(
			c.who().Does(fmt.Sprintf("still uses %s, an address that %s no longer has", old, m.Who)),
			"Correct the address where it is configured, or give "+m.Who+" its old one.",
		)
		found.Fault.Replaces = c.service().Container
	}
	return found
}

// matchServer says what a failed connection finds at its server. address is one of the server's, or loopback.
func (c candidate) matchServer(m *locate.Machine, address netip.Addr) *diagnosis.Match {
	holder, port := c.listener(m.Services)
	owner := c.match(diagnosis.AddressRow, address.String()+" belongs to "+m.Who)
	switch {
	case m.State == services.Stopped || m.State == services.Paused:
		verb := "Start "
		if m.State == services.Paused {
			verb = "Resume "
		}
		owner.Text += ", which is " + string(m.State)
		owner.Fault = c.fault(c.who().Does("needs "+m.Who+", which is "+string(m.State)), verb+m.Who+".")
		return owner
	case holder != nil:
		server := locate.Label(*holder) + m.AsPlace()
		found := c.match(diagnosis.PortRow, fmt.Sprintf("%s listens on port %d", server, port.Number))
		if port.OnlyLoopback() && !address.IsLoopback() && c.Fault == logtext.Refused {
			found.Text += ", but only on loopback"
			found.Fault = c.fault(c.who().Does("needs "+server+", which listens only on loopback"), "Have "+server+" listen on its network address.")
		}
		return found
	case len(c.Ports) > 0 && c.Fault == logtext.Refused && m.Has(services.PortsPart):
		return c.matchClosedPort(m)
	case address.IsLoopback():
		return nil
	}
	return owner
}

func (c candidate) matchClosedPort(m *locate.Machine) *diagnosis.Match {
	found := c.match(diagnosis.PortRow, "nothing"+m.AsPlace()+" listens on that port")
	others := show.Only(m.Services, func(s services.Service) bool {
		return !s.Plumbing && (m != c.Writer.Machine || s.Unit != c.service().Unit)
	})
	found.Fault = c.fault(
		c.who().Does("connects to a port of "+m.Who+" on which nothing listens"),
		"Start the service that should listen there, or correct the port in its client.",
	)
	if earlier, port := c.listener(m.Remembered.Services); earlier != nil {
		server := locate.Label(*earlier) + m.AsPlace()
		found.Text = fmt.Sprintf("%s used to listen on port %d", server, port.Number)
		found.Fault = c.fault(
			c.who().Does(fmt.Sprintf("connects to port %d, on which %s no longer listens", port.Number, server)),
			"Check "+server+".",
		)
		others = show.Only(others, func(s services.Service) bool { return s.Unit == earlier.Unit })
	}
	var open []string
	for _, s := range others {
		for _, p := range show.Only(s.Ports, func(p services.Port) bool { return p.Protocol == procfs.TCP && !p.Ephemeral }) {
			open = show.AppendOnce(open, strconv.Itoa(int(p.Number))+" ("+show.ID(s.Name)+")")
		}
	}
	found.Text += show.If(len(open) > 0, "; open now: "+show.Few(open))
	return found
}
