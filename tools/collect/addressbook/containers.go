package addressbook

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/networks"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/collect/workloadread"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// mayHaveContainers are the docker hosts, the containers of Proxmox that run, and the VMs
// among guests whose agent can be asked.
func (b *Book) mayHaveContainers(guests []*networks.DynamicNIC) []*docker.DockerPlace {
	places := slices.DeleteFunc(docker.AllPlaces(b.s, b.inv), func(p *docker.DockerPlace) bool {
		return p.Guest != nil && (p.Guest.Type != "lxc" || p.Off())
	})
	for _, d := range show.Only(guests, hasAgent) {
		places = append(places, docker.NewDockerPlace(d.Place))
	}
	return places
}

// nodesThemselves names the nodes that have a container runtime of their own, which is
// asked only as one of docker_hosts.
func (b *Book) nodesThemselves() {
	concurrent.Parallel(b.nodes, func(_ int, n *nodeNet) {
		there, err := session.Hear(b.s, n.entry, "host-programs", parse.RuntimePrograms)
		found := slices.Concat(there.Installed, there.Left)
		switch {
		case err != nil:
			b.missRead("containers running directly on node %s: %s", n.Node, session.AsError(err).Message)
		case len(found) > 0 && !docker.IsDockerHost(b.s, n.entry):
			b.miss("%s containers running directly on node %s; add the node to docker_hosts", strings.Join(found, " and "), n.Node)
		}
	})
}

// containers takes the addresses of containers on networks of their own (macvlan
// and ipvlan), also those that stopped ones will have again. Addresses inside a
// bridge network of Docker are the guest's own business.
func (b *Book) containers(places []*docker.DockerPlace) {
	var runtimes []*docker.DockerPlace
	var surveys []runtimeSurvey
	copies := copyPlaces(places)
	var stacks []stackread.Runtime
	concurrent.Together(func() {
		runtimes = docker.ReadContainers(b.s, onlyRoot(places))
		stacks = stackread.Of(b.s, runtimes, composefiles.WaitUntilSure)
	}, func() { surveys = concurrent.Each(copies, b.surveyRuntimes) })
	byMachine := maps.Collect(show.Groups(runtimes, func(p *docker.DockerPlace) model.Where { return p.Place.Where }))
	for i, place := range places {
		own, isListed := byMachine[place.Place.Where], true
		for _, p := range own {
			isListed = b.checkRuntime(p, surveys[i]) && isListed
			b.containersOf(p, surveys[i].reserved)
			b.doubtUndescribed(p)
		}
		if isListed {
			b.directory.LearnContainers(place.Guest, docker.Answers(own), b.outside)
		}
		for _, e := range surveys[i].reserved {
			if what := e.What + " in " + place.Name(); e.Last.IsValid() {
				b.addRange(sourceDocker, e.Address, e.Last, false, what)
			} else {
				b.reserve(sourceDocker, e.Address, "%s", what)
			}
		}
	}
	b.reserveForStacks(stacks)
}

// onlyRoot leaves out the runtimes that show no address on the LAN.
func onlyRoot(places []*docker.DockerPlace) []*docker.DockerPlace {
	for _, p := range places {
		p.OnlyRoot = true
	}
	return places
}

// copyPlaces lets several collectors, which each write to a place, run at once.
func copyPlaces(places []*docker.DockerPlace) []*docker.DockerPlace {
	return show.Each(places, func(p *docker.DockerPlace) *docker.DockerPlace { return new(*p) })
}

type runtimeSurvey struct {
	// isRootless is set if only other users' runtimes run, which cannot put a container on the LAN.
	isRootless bool
	// isForeign is set for a system that is never searched for containers, such as Windows.
	isForeign bool
	reserved  []guestaddresses.Entry // by Docker's networks
}

func (b *Book) surveyRuntimes(place *docker.DockerPlace) (found runtimeSurvey) {
	query := workloadread.Query{Session: b.s.Isolated(), Place: docker.WithFallback(b.s, place)}
	running, err := query.Runtimes() // ReadContainers reports a failure
	if err == nil && running.Docker == parse.Present {
		if found.reserved, err = b.directory.ReadNetworks(place, query); err != nil && !session.IsUnrecorded(err) {
			b.missRead("Docker's networks in %s: %s", place.Name(), session.AsError(err).Message)
		}
		return found
	}
	// On a Docker host, the other user of Podman may be root.
	hasOthers := slices.Contains(running.Elsewhose, "docker") || len(running.Elsewhose) > 0 && query.Place.Guest != nil
	found.isRootless = hasOthers && running.Docker == parse.Absent && running.Podman == parse.Absent && len(running.Running) == 0
	found.isForeign = session.CauseOf(err) == show.CauseNotInspectable || err == nil && running.Docker == parse.CannotTell
	return found
}

// checkRuntime notes what a runtime did not list, and reports whether there is no more to read.
func (b *Book) checkRuntime(p *docker.DockerPlace, survey runtimeSurvey) bool {
	switch status := p.Place.Status; {
	case survey.isRootless, p.IsUnused && p.Guest != nil, status == model.PlaceOK && p.Err == nil, status == model.PlaceNoDocker && p.Guest != nil:
		return true
	case status == model.PlaceOK:
		b.missRead("containers in %s: %s", p.Name(), strings.TrimPrefix(session.AsError(p.Err).Message, p.Name()+": "))
	case status == model.PlaceNoDocker:
		b.missRead("containers on Docker host %s: %s", p.Name(), p.Place.Reason)
	case status == model.PlaceGuestStopped:
	case p.Place.Type == "qemu" && !p.HasRuntime():
		b.notHeard(unheardGuest{who: p.Name(), reason: p.Place.Reason, onlyContainers: true})
		return survey.isForeign
	default:
		b.miss("containers in %s: %s", p.Name(), show.Join("; ", p.Place.Reason, stepToList(p)))
	}
	return false
}

// stepToList says how the owner can end the doubt about a runtime that did not list its containers.
func stepToList(p *docker.DockerPlace) string {
	switch {
	case p.Place.Status == model.PlaceDaemonStopped:
		return "start Docker, or uninstall it if it is not used"
	case p.Place.Status == model.PlaceNodeNotReached: // the answer gives the step once for the node
		return ""
	case p.Err != nil:
		return session.AsError(p.Err).Hint
	case p.Place.Runtime == "docker":
		return "if Docker was uninstalled, remove /var/lib/docker and /etc/docker"
	case p.Place.Runtime == "podman":
		return "if Podman was uninstalled, remove /var/lib/containers"
	}
	return ""
}

// isBuiltIn reports whether a network is the runtime's own, which has no address outside its machine.
func isBuiltIn(network string) bool {
	return slices.Contains([]string{"bridge", "host", "none", "podman"}, network)
}

// doubtUndescribed notes the networks on which a container that Docker cannot inspect may have a fixed address.
func (b *Book) doubtUndescribed(p *docker.DockerPlace) {
	read := sync.OnceValue(func() map[string]guestaddresses.DockerNetwork {
		networks, _ := guestaddresses.DockerNetworks(workloadread.Query{Session: b.s.Isolated(), Place: docker.WithFallback(b.s, p)}) // unread ones stay in doubt
		return networks
	})
	for _, c := range p.Undescribed {
		for _, name := range slices.DeleteFunc(slices.Clone(c.On), isBuiltIn) {
			doubt := fmt.Sprintf("Docker cannot inspect container %s in %s, which may have an address on network %s; %s",
				show.ID(c.Name), p.Name(), show.ID(name), docker.RemoveUndescribed(c))
			switch network, isKnown := read()[name]; {
			case isKnown && !network.IsOnLAN && !slices.ContainsFunc(network.Gateways, b.outside):
			case len(network.Subnets) == 0:
				b.miss("%s", doubt)
			default:
				for _, subnet := range network.Subnets {
					b.missOn(subnet, "%s", doubt)
				}
			}
		}
	}
}

// containersOf takes the addresses of the containers that one runtime told.
func (b *Book) containersOf(p *docker.DockerPlace, reserved []guestaddresses.Entry) {
	where := p.Name()
	outside := map[string]bool{} // whether a network leads out of the guest, where its gateway is told
	for _, c := range p.Containers {
		for _, n := range c.Networks {
			if n.Gateway.IsValid() {
				outside[n.Name] = outside[n.Name] || b.outside(n.Gateway)
			}
		}
	}
	for _, c := range p.Containers {
		for _, n := range c.Networks {
			if isBuiltIn(n.Name) {
				continue
			}
			leads, told := outside[n.Name]
			hasRange := slices.ContainsFunc(reserved, func(e guestaddresses.Entry) bool { return e.Network == n.Name })
			leads = leads || hasRange || b.isRoutedIPVLAN(n)
			if !n.Assigned && len(n.Fixed) == 0 && !hasRange && (leads || !told && p.Place.Runtime == "podman") {
				b.miss("container %s in %s is stopped; its address on network %s is unknown; %s", show.ID(c.Name), where, show.ID(n.Name), dataloss.StartOrRemove(c))
			}
			h := model.Holder{Source: sourceContainer, MAC: n.MAC, State: show.Either(n.Assigned, model.Running, model.Stopped)}
			h.Detail = fmt.Sprintf("container %s in %s, network %s%s", show.ID(c.Name), where, show.ID(n.Name), show.If(!n.Assigned, " (stopped)"))
			if !leads {
				h.Maybe = "network " + show.ID(n.Name) + " may be internal to the guest"
				if g := p.Guest; g != nil && g.Config != nil && len(g.Config.Current.AllNICs()) > 0 {
					h.Cluster, h.Segment = g.In.Name, new(model.SegmentOf(g.Config.Current.AllNICs()[0])) // it may share the guest's network
				}
			}
			for _, h.Address = range guestaddresses.ContainerAddresses(n) {
				b.hold(h)
				if leads {
					b.directory.LearnUse(guestaddresses.Use{Address: h.Address, MAC: h.MAC, Who: "container " + show.ID(c.Name) + " in " + where})
				}
			}
		}
	}
}

// isRoutedIPVLAN reports whether a container is in a permitted network without a gateway or a MAC, which a
// bridge would give it.
func (b *Book) isRoutedIPVLAN(n parse.ContainerNetwork) bool {
	return !n.Gateway.IsValid() && n.MAC == "" &&
		slices.ContainsFunc(b.s.Profile.PermittedNetworks, func(p netip.Prefix) bool { return p.Contains(n.IPv4.Addr()) })
}

// outside reports whether the gateway of a container's network is none of its guest's own:
// others need it, or a node is in its network with an interface that leads out.
func (b *Book) outside(gateway netip.Addr) bool {
	return b.reserved("network", gateway) || slices.ContainsFunc(b.uplinks(gateway), func(u model.Uplink) bool { return !u.Local })
}
