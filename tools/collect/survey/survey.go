// Package survey collects the services of nodes, guests and Docker hosts.
//
// Every function records in the session what it could not read, and says so in the host's Unread.
// Commands are sent once per session, so a scan and a tool can both ask.
package survey

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// All returns each node followed by its guests, then the Docker hosts. inv may be nil.
// runtimes are the answers of the container runtimes; see [Runtimes].
func All(s *session.Session, inv *inventory.Inventory, runtimes []model.RuntimeAnswer) []services.Host {
	return AllFor(s, inv, runtimes, nil)
}

// AllFor is [All] with the choice that [GuestFor] has.
func AllFor(s *session.Session, inv *inventory.Inventory, runtimes []model.RuntimeAnswer, isWanted func(model.Container) bool) []services.Host {
	bySubject := map[string][]model.RuntimeAnswer{}
	for _, r := range runtimes {
		bySubject[r.Place.Subject("")] = append(bySubject[r.Place.Subject("")], r)
	}
	var jobs []func() services.Host
	if inv == nil {
		inv = &inventory.Inventory{}
	}
	for _, c := range inv.Clusters {
		guests := map[string][]*inventory.Place{}
		for _, p := range inv.Places(c) {
			if !p.Template {
				guests[p.Node] = append(guests[p.Node], p)
			}
		}
		for _, node := range c.Nodes() {
			jobs = append(jobs, func() services.Host { return Node(s, inv, inventory.Site{Cluster: c, Node: node}) })
			for _, p := range guests[node] {
				jobs = append(jobs, func() services.Host { return GuestFor(s, p, bySubject[p.Subject()], isWanted) })
			}
		}
	}
	for _, e := range inventory.DockerHosts(s) {
		jobs = append(jobs, func() services.Host { return DockerHost(s, e, bySubject[dockerHostSubject(e)]) })
	}
	return concurrent.Each(jobs, func(job func() services.Host) services.Host { return job() })
}

// Runtimes queries the container runtimes as a scan does. The session must have Whole set, so that
// a VM is searched only once.
func Runtimes(s *session.Session, inv *inventory.Inventory) []model.RuntimeAnswer {
	return docker.Answers(docker.ReadContainers(s, docker.ScannedPlaces(s, inv)))
}

// Node returns the services of a node itself.
func Node(s *session.Session, inv *inventory.Inventory, site inventory.Site) services.Host {
	c := collector{s: s, host: nodeHost(inv, site)}
	if e, err := site.Cluster.At(site.Node); err != nil {
		c.unreachable(err)
	} else {
		c.withMounts(func() { c.readFromNode(e, session.NodeNamespace) }, func() ([]services.Mount, error) { return nodeMounts(s, e) })
	}
	return c.finish(nil)
}

// Guest returns the services of a guest. runtimes are the answers of that guest.
func Guest(s *session.Session, p *inventory.Place, runtimes []model.RuntimeAnswer) services.Host {
	return GuestFor(s, p, runtimes, nil)
}

// GuestFor is [Guest] for a caller that needs the sockets of only the wanted containers.
// With a nil isWanted, it reads all.
func GuestFor(s *session.Session, p *inventory.Place, runtimes []model.RuntimeAnswer, isWanted func(model.Container) bool) services.Host {
	c := collector{s: s, host: guestHost(p), wantsSockets: isWanted}
	e, err := p.In.At(p.Node)
	switch fallback := docker.FindFallbackHost(s, p); {
	case c.host.State == services.Stopped:
	case fallback != nil:
		c.host.State = services.Running
		c.readDockerHost(fallback)
		c.unread(services.MountsPart, unreadHostMounts)
	case err != nil:
		c.unreachable(err)
	case c.host.State != services.Running:
	case c.host.Kind == services.LXC:
		c.withMounts(func() { c.readFromNode(e, p.VMID) }, func() ([]services.Mount, error) { return containerMounts(s, e, p) })
	default:
		c.useSearch(vm.ReadProcesses(s, e, p))
		c.namespaces = func(pids []procfs.PID) (map[procfs.PID]*procfs.Network, error) {
			return vm.ReadNamespaces(s, e, p, pids)
		}
		c.useVMMounts(vm.ReadOverview(s, e, p).System)
	}
	host := c.finish(runtimes)
	if host.BootedAt.IsZero() && host.State == services.Running && p.UptimeS != nil {
		host.BootedAt = s.Judged.Add(-time.Duration(*p.UptimeS) * time.Second)
	}
	if len(host.Addresses) == 0 && p.Config != nil {
		for _, nic := range p.Config.Current.NICsAndIPConfigs() {
			host.Addresses = append(host.Addresses, show.Each(nic.Prefixes(), netip.Prefix.Addr)...)
		}
	}
	if p.Config != nil {
		for _, nic := range p.Config.Current.AllNICs() { // of several in its main subnet, the configured one is its own
			if i := slices.Index(host.Addresses, nic.IPv4Address.Addr()); i > 0 && nic.IPv4Gateway.IsValid() && nic.IPv4Address.Contains(host.Addresses[0]) {
				host.Addresses[0], host.Addresses[i] = host.Addresses[i], host.Addresses[0]
			}
		}
	}
	return host
}

const unreadHostMounts = "the mounts of a Docker host are not read"

// DockerHost returns the services of a host that is reached directly.
func DockerHost(s *session.Session, e *session.Entry, runtimes []model.RuntimeAnswer) services.Host {
	c := collector{s: s, host: dockerHost(e)}
	c.readDockerHost(e)
	c.unread(services.MountsPart, unreadHostMounts)
	return c.finish(runtimes)
}

func dockerHostSubject(e *session.Entry) string { return model.Where{Host: e.Dest}.Subject("") }

// A collector gathers the facts of one host.
type collector struct {
	s     *session.Session
	host  services.Host
	facts services.Facts
	// namespaces is nil if those of its containers cannot be read.
	namespaces namespaceReader
	// wantsSockets is nil if those of all containers are read.
	wantsSockets func(model.Container) bool
}

// miss records that parts of the host could not be read. It ignores a nil error.
func (c *collector) miss(err error, parts ...services.Part) {
	if err == nil {
		return
	}
	c.s.Miss(cmp.Or(c.host.Node, c.host.Name), err)
	for _, part := range parts {
		c.unread(part, session.AsError(err).Message)
	}
}

func (c *collector) unread(part services.Part, reason string) {
	if c.host.Unread == nil {
		c.host.Unread = map[services.Part]string{}
	}
	c.host.Unread[part] = cmp.Or(c.host.Unread[part], reason)
}

func (c *collector) unreachable(err error) {
	c.host.State = services.Unknown
	c.miss(err, services.ProcessesPart, services.PortsPart, services.ContainersPart, services.MountsPart)
}

func (c *collector) finish(runtimes []model.RuntimeAnswer) services.Host {
	c.facts.Runtimes = runtimes
	listed := false
	for _, r := range runtimes {
		c.host.DockerStopped = c.host.DockerStopped || r.Place.HidesContainers
		c.host.RemovedContainers = append(c.host.RemovedContainers, r.Place.Removed...)
		for _, runtime := range r.Place.UnreadRuntimes() {
			if runtime.Runtime == string(services.Docker) {
				c.unread(services.RootlessDockerPart, runtime.String()+": "+runtime.Reason)
			}
		}
		if r.Place.Runtime == string(services.Docker) && r.Place.User != "" {
			if r.Place.Status == model.PlaceOK && r.Place.Reason == "" {
				c.host.Runtimes = append(c.host.Runtimes, services.Docker.Of(r.Place.User))
			} else {
				c.unread(services.RootlessDockerPart, "rootless Docker of user "+r.Place.User+": "+show.Clean(r.Place.Reason))
			}
		} else if r.Place.Status == model.PlaceOK {
			listed = true
			c.host.Runtimes = append(c.host.Runtimes, services.Kind(cmp.Or(r.Place.Runtime, string(services.Docker))))
		} else if r.Place.Runtime != "" && !r.Place.Idle {
			c.unread(services.ContainersPart, show.Clean(cmp.Or(r.Place.Reason, r.Place.Status)))
		}
	}
	if reason := c.host.Unread[services.ProcessesPart]; reason != "" && !listed {
		c.unread(services.ContainersPart, reason)
		c.unread(services.RootlessDockerPart, reason)
	}
	c.readContainerSockets()
	c.host.Fill(c.facts)
	runsDocker := slices.ContainsFunc(c.host.Services, services.Service.IsRootDockerDaemon)
	if runsDocker && !listed && len(runtimes) > 0 {
		c.unread(services.ContainersPart, show.Clean(cmp.Or(runtimes[0].Place.Reason, runtimes[0].Place.Status)))
	}
	return c.host
}
