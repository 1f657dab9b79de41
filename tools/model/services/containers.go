package services

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/show"
)

// LargestRange limits the ports that are listed of one published range.
const LargestRange = 16

// proxies are the programs that hold published ports.
var proxies = []string{"dockerd", "docker-proxy", "conmon", "rootlessport"}

func (b *builder) addContainers() {
	for _, runtime := range b.Runtimes {
		kind := cmp.Or(Kind(runtime.Place.Runtime), Docker)
		for i, c := range runtime.Containers {
			service := &Service{
				Name: c.Name, Kind: kind, Unit: c.Name, State: containerState(c),
				Plumbing: c.OneOff && !c.FailedJob() || c.Replaced, Container: &runtime.Containers[i],
			}
			if service.Plumbing && service.State != Running {
				continue
			}
			if service.State != Stopped && service.State != Failed {
				service.StartedAt, _ = time.Parse(time.RFC3339, c.StartedAt)
			}
			if c.Hook != "" { // the name of a service means its own containers
				c.Service = ""
				service.Container = &c
			}
			if kind == Docker && c.UID != "" {
				service.Container = b.confined(c)
				if b.services[owner{kind, c.ID}] != nil { // a user's daemon can claim any ID
					continue
				}
			}
			for _, port := range service.Container.Ports {
				service.publish(port)
			}
			b.addContainer(service)
		}
	}
}

func containerState(c model.Container) State {
	switch state := State(c.State); {
	case state == Running, state == Restarting, state == Paused:
		return state
	case c.ExitCode != nil && *c.ExitCode != 0 && !c.ManuallyStopped && !c.Routine:
		return Failed
	}
	return Stopped
}

// IsReady reports whether a service runs, and passes its health check if it has one.
func (s Service) IsReady() bool {
	return s.State == Running && (s.Container == nil || s.Container.Health == parse.HealthNone || s.Container.Health == parse.HealthHealthy)
}

// HasHostName reports whether a service is a container with that name, or part of a Compose service with it.
func (s Service) HasHostName(host string) bool {
	return s.Container != nil && host != "" && (strings.EqualFold(s.Template(), host) || strings.EqualFold(s.Container.Service, host))
}

func (s *Service) publish(port model.ContainerPort) {
	if !port.Published || port.Configured || port.HostPort == 0 {
		return
	}
	for _, p := range firstPortsOf(port) {
		s.listen(p)
	}
}

// UnlistedPorts returns the published ports that Ports lacks: those that a container takes when it runs, and
// the wanted one if it lies beyond [LargestRange].
func (s Service) UnlistedPorts(wanted int) []Port {
	if s.Container == nil {
		return nil
	}
	var unlisted Service
	for _, port := range s.Container.PublishedPorts() {
		first := firstPortsOf(port)
		if port.Configured {
			for _, p := range first {
				unlisted.listen(p)
			}
		}
		if port.Listens(wanted) && wanted >= port.HostPort+LargestRange {
			p := first[0]
			p.Number = uint16(wanted)
			if last := s.LastListed(port); last != nil {
				p.Reach, p.ReachReason = last.Reach, last.ReachReason
				for _, change := range show.Only(last.ReachChanges, func(c ReachChange) bool { return c.From <= p.Number }) {
					p.Reach, p.ReachReason = change.Reach, change.Reason
				}
			}
			unlisted.listen(p)
		}
	}
	return unlisted.Ports
}

// LastListed returns the last port that Ports has of a range beyond [LargestRange], or nil.
func (s Service) LastListed(published model.ContainerPort) *Port {
	last := published.HostPort + LargestRange - 1
	i := slices.IndexFunc(s.Ports, func(p Port) bool { return int(p.Number) == last && string(p.Protocol) == published.Protocol })
	if i < 0 || published.HostPortEnd <= last {
		return nil
	}
	return &s.Ports[i]
}

func firstPortsOf(port model.ContainerPort) (ports []Port) {
	var addresses []netip.Addr
	for _, text := range port.Addresses {
		address, err := netip.ParseAddr(text)
		if err != nil { // as for *
			address = netip.IPv4Unspecified()
		}
		addresses = append(addresses, address)
	}
	if addresses == nil {
		addresses = []netip.Addr{netip.IPv4Unspecified()}
	}
	last := min(max(port.HostPort, port.HostPortEnd), port.HostPort+LargestRange-1)
	for number := port.HostPort; number <= last; number++ {
		ports = append(ports, Port{
			Protocol: procfs.Protocol(port.Protocol), Number: uint16(number), Addresses: addresses,
			Published: true, Ephemeral: port.Ephemeral,
		})
	}
	return ports
}

// isPublished reports whether a listener is a runtime's proxy for one of its containers.
func (b *builder) isPublished(socket procfs.Socket) bool {
	number := int(socket.Local.Port())
	for _, runtime := range b.Runtimes {
		for _, c := range runtime.Containers {
			for _, p := range c.Ports {
				inRange := p.HostPort <= number && number <= max(p.HostPort, p.HostPortEnd)
				mayBeOpen := !p.Configured || containerState(c) == Restarting // each attempt opens it
				if inRange && p.Published && mayBeOpen && p.Protocol == string(socket.Protocol) && b.heldByProxy(socket) {
					return true
				}
			}
		}
	}
	return false
}

// heldByProxy is false for a socket of another service that has the same port on another address.
func (b *builder) heldByProxy(socket procfs.Socket) bool {
	holder, _ := b.holderOf(socket)
	return holder == nil || holder.IsPortProxy()
}

// IsPortProxy reports whether a service holds published ports on behalf of containers.
func (s Service) IsPortProxy() bool {
	return slices.ContainsFunc(s.Programs, func(name string) bool { return slices.Contains(proxies, name) })
}

// Condition is that of its container, if it has one.
func (s Service) Condition() model.Condition {
	if s.Container != nil {
		return s.Container.Condition()
	}
	return model.ConditionOf(s.State)
}
