// Package portclaims says what has a claim on the ports of a machine, and finds those without any. It is pure.
package portclaims

import (
	"fmt"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/parse/routes"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

// A Kind is a reason why a port is not free.
type Kind string

// The kinds of claim.
const (
	Listener         Kind = "listener"
	StoppedContainer Kind = "stopped_container"
	RemovedStack     Kind = "removed_stack"
	StackFile        Kind = "stack_file"
	Proxy            Kind = "proxy"
	LastUser         Kind = "last_user"
	Ephemeral        Kind = "ephemeral"
)

// A Claim keeps a port, or a range up to PortEnd, from being free.
type Claim struct {
	Port    int `json:"port"`
	PortEnd int `json:"port_end,omitempty"`
	// Machine is a label such as "CT 104 (immich)", or the host name of an upstream that leads to no known machine.
	Machine string `json:"machine,omitempty"`
	Kind    Kind   `json:"kind"`
	// Name is that of the service, container, stack or site.
	Name   string `json:"name,omitempty"`
	Reason string `json:"reason"`
	// Unsure is set if the claim may be on another port or machine.
	Unsure bool `json:"unsure,omitempty"`

	// Protocol is "" if it is not known. A port is free only if no protocol has a claim on it.
	Protocol procfs.Protocol `json:"protocol,omitempty"`
	// File is the Compose file or env file that names the port.
	File string `json:"file,omitempty"`
	// Subject is that of the machine, or "" if it could be any.
	Subject string `json:"-"`
}

// Covers reports whether the claim is on a port.
func (c Claim) Covers(port int) bool { return c.Port <= port && port <= max(c.Port, c.PortEnd) }

// PortText is such as 8080, 53/udp or 9000-9010.
func (c Claim) PortText() string {
	return Range{c.Port, max(c.Port, c.PortEnd)}.String() + show.If(c.Protocol != "" && c.Protocol != procfs.TCP, "/"+string(c.Protocol))
}

// On returns the claim with its machine.
func (c Claim) On(h services.Host) Claim {
	c.Subject, c.Machine = h.Subject, h.Who
	return c
}

// OfListeners returns the open ports of a host, apart from those that containers publish.
func OfListeners(h services.Host) (claims []Claim) {
	for _, s := range h.Services {
		for _, p := range show.Only(s.Ports, func(p services.Port) bool { return !p.Published }) {
			reason := show.Either(s.Kind == services.BarePort, "something", show.ID(s.Name)) + " listens on it"
			claims = append(claims, Claim{Port: int(p.Number), Protocol: p.Protocol, Kind: Listener, Name: s.Name, Reason: reason}.On(h))
		}
	}
	return claims
}

// OfContainers returns the ports that a host's containers publish, or will when they start. On the host's
// network, a stopped one may take those that it exposes.
func OfContainers(h services.Host, containers []model.Container) (claims []Claim) {
	for _, c := range show.Only(containers, func(c model.Container) bool { return !c.Replaced }) {
		for _, p := range c.Ports {
			claim := Claim{Port: p.HostPort, PortEnd: p.HostPortEnd, Protocol: procfs.Protocol(p.Protocol), Kind: StoppedContainer, Name: c.Name}
			switch {
			case HidesPorts(c):
				claim.Port, claim.PortEnd = p.ContainerPort, p.ContainerPortEnd
				claim.Reason = "container " + show.ID(c.Name) + " exposes it on the host network, and is not running"
			case !p.Published || p.HostPort == 0:
				continue
			case p.Configured:
				claim.Reason = "container " + show.ID(c.Name) + " publishes it when it runs"
			default:
				claim.Kind, claim.Reason = Listener, "container "+show.ID(c.Name)+" publishes it"
			}
			claims = append(claims, claim.On(h))
		}
	}
	return claims
}

// HidesPorts reports whether a container will listen on ports of its machine that nothing declares.
func HidesPorts(c model.Container) bool {
	return c.HostNetwork && c.State != model.Running && !c.OneOff && !c.Replaced
}

// OfStack returns the ports that a stack takes when it is next brought up.
func OfStack(h services.Host, stack stackstate.Stack) []Claim {
	return show.Each(stack.Claims, func(c stackstate.Claim) Claim {
		claim := Claim{Port: c.Port.HostPort, PortEnd: c.Port.HostPortEnd, Protocol: procfs.Protocol(c.Port.Protocol), Kind: StackFile, Name: stack.Name, File: c.File}
		switch name := show.ID(stack.Name); c.Reason {
		case stackstate.TakenDown:
			claim.Kind, claim.Reason = RemovedStack, "stack "+name+", which was removed, publishes it"
		case stackstate.NotApplied:
			claim.Reason = "an unapplied edit of stack " + name + " gives it to " + show.ID(c.Service)
		case stackstate.NoContainer:
			claim.Reason = "the file of stack " + name + " gives it to " + show.ID(c.Service) + ", which has no container"
		}
		claim.Reason += show.If(c.File != "", " ("+show.ID(c.File)+")")
		return claim.On(h)
	})
}

// OfFiles returns the ports that some files name, each with the first file that does.
func OfFiles(h services.Host, files []stackfiles.File) (claims []Claim) {
	isNamed := map[stackfiles.PortRange]bool{}
	for _, file := range files {
		for _, ports := range file.Ports.Values {
			if isNamed[ports] {
				continue
			}
			isNamed[ports] = true
			claim := Claim{Port: ports.First, Kind: StackFile, File: file.Path, Reason: show.ID(file.Path) + " names it"}
			if ports.Last > ports.First {
				claim.PortEnd = ports.Last
			}
			claims = append(claims, claim.On(h))
		}
	}
	return claims
}

// IsMention reports whether a file names the port, but for no known stack.
func (c Claim) IsMention() bool { return c.Kind == StackFile && c.Name == "" }

// OfLastUsers returns the ports on which scans have seen the services of a host.
func OfLastUsers(h services.Host, owners []services.Service, now time.Time) (claims []Claim) {
	for _, s := range owners {
		for _, p := range s.Ports {
			reason := "a scan saw " + show.ID(s.Name) + " on it " + show.Ago(*show.AgeS(now, s.LastSeen.Unix()))
			claims = append(claims, Claim{Port: int(p.Number), Protocol: p.Protocol, Kind: LastUser, Name: s.Name, Reason: reason}.On(h))
		}
	}
	return claims
}

// OfProxies returns the ports to which the proxies of linked hosts forward, and those of the profile's sites.
func OfProxies(hosts []services.Host, listed []routes.Route) (claims []Claim) {
	add := func(proxy services.Host, r routes.Route, sender string) {
		for _, u := range r.Upstreams {
			claim := Claim{Port: int(u.Port), Protocol: procfs.TCP, Kind: Proxy, Name: r.Host}
			claim.Reason = fmt.Sprintf("%s %s %s to it", sender, show.Either(r.Remembered, "last forwarded", "forwards"), show.Either(r.IsNamed(), show.ID(r.Host), "requests"))
			targets, isAnywhere := targetsOf(proxy, u, hosts)
			if isAnywhere {
				claim.Machine, claim.Unsure = u.Host, true
				claims = append(claims, claim)
			}
			for _, h := range targets {
				claims = append(claims, claim.On(h))
			}
		}
	}
	for _, h := range hosts {
		for _, r := range h.Routes {
			add(h, r, show.Either(r.Tunnel, "the tunnel in ", "the proxy in ")+h.Who)
		}
	}
	for _, r := range listed {
		add(services.Host{}, r, "according to the profile, a proxy")
	}
	return slices.Compact(claims) // as for the two schemes of a site
}

// targetsOf returns the machines whose port an upstream may be. A name is not resolved, and only IPv4
// addresses are read, so an upstream may lead anywhere.
func targetsOf(proxy services.Host, u routes.Upstream, hosts []services.Host) (targets []services.Host, isAnywhere bool) {
	address := u.Address()
	isLocal := u.Host == "localhost" || address.IsLoopback() || address.IsUnspecified()
	switch {
	case u.Internal, u.Port == 0:
		return nil, false
	case slices.Contains(proxy.Addresses, address): // many machines have that of Docker's bridge
		return []services.Host{proxy}, false
	}
	targets = show.Only(hosts, func(h services.Host) bool {
		if address.IsValid() && !isLocal {
			return slices.Contains(h.Addresses, address) || h.Subject == u.Subject && len(h.Addresses) == 0
		}
		return h.Subject == u.Subject
	})
	return targets, targets == nil && !isLocal && !address.Is4()
}
