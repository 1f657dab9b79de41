package find

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
)

// A finder collects the matches of one search.
type finder struct {
	s     *session.Session
	inv   *inventory.Inventory
	query findQuery
	out   *Finds

	owners    map[string]bool   // subjects that have the queried address
	published map[string]bool   // subjects in which Docker publishes the queried port
	closed    map[string]bool   // subjects whose sockets were read, and in which none has the queried port
	possible  []model.Container // those that the port applies to, and that are not known to have it
	listens   bool              // a socket on the queried port was seen
	skippedVM bool              // a VM in which the port may be open was not searched for sockets
	isVMID    bool              // the text is a guest's VMID, and so hardly meant as a port
}

// add merges a match with an earlier one for the same thing.
func (f *finder) add(match Find) {
	for i, earlier := range f.out.Items {
		if earlier.What == match.What && earlier.Name == match.Name && earlier.Where == match.Where {
			f.out.Items[i].Why = show.Join("; ", earlier.Why, match.Why)
			return
		}
	}
	f.out.Items = append(f.out.Items, match)
}

func (f *finder) addGuest(g *inventory.Place, why string) {
	if len(f.out.Items) == 0 && g.Type == "lxc" && g.Status == model.Running {
		f.out.enter = toolkit.JudgeOf(f.s).ContainerShell(g.Guest)
	}
	f.add(Find{What: fmt.Sprintf("guest %d", g.VMID), Name: g.Name, Where: g.Node, State: g.Status, Why: why, VMID: g.VMID, Type: g.Type})
}

func (f *finder) addNode(c *inventory.Cluster, node, why string) {
	match := Find{What: "node", Name: node, Where: f.inv.Label(c), Why: why}
	if model.Offline(c.State, node) {
		match.State, match.condition = "off", model.NodeCondition(new(false), false)
	}
	f.add(match)
}

func (f *finder) nodeSubject(c *inventory.Cluster, node string) string {
	return model.Subject(f.inv.Label(c), "node", node)
}

// A nodeNetwork is a node's interfaces and the neighbours that match the query.
type nodeNetwork struct {
	links      []parse.Link
	neighbours []parse.Neighbour
}

func (f *finder) readNetwork(c *inventory.Cluster, node string) (n nodeNetwork) {
	if !f.query.address.IsValid() && f.query.mac == "" {
		return n
	}
	entry, _ := inventory.EntryOf(f.s, c, node)
	if entry == nil {
		return n
	}
	concurrent.Together(
		func() { n.links = session.Tell(f.s, entry, "addresses", parse.Links).Value },
		func() { n.neighbours = session.Tell(f.s, entry, "neighbours", parse.Neighbours).Value },
	)
	n.neighbours = show.Only(n.neighbours, func(x parse.Neighbour) bool {
		return x.MAC != "" && (f.query.isAddress(x.Addr) || f.query.isMAC(x.MAC))
	})
	return n
}

func (f *finder) searchCluster(c *inventory.Cluster) {
	networks := concurrent.By(c.Nodes(), func(node string) nodeNetwork { return f.readNetwork(c, node) })
	var neighbours []parse.Neighbour
	for _, node := range c.Nodes() {
		neighbours = append(neighbours, networks[node].neighbours...)
	}
	for _, g := range f.inv.Places(c) {
		f.searchGuest(g, neighbours)
	}
	for _, node := range c.Nodes() {
		f.searchNode(c, node, networks[node].links)
	}
	if len(f.out.Items) == 0 && len(neighbours) > 0 {
		n := neighbours[0]
		f.add(Find{What: "device", Name: n.MAC, Where: n.Dev, Why: "seen with " + n.Addr.String()})
	}
	if c.Cluster == nil {
		return
	}
	for _, st := range c.Cluster.Storages {
		onServer := slices.ContainsFunc(st.Servers(), f.query.isServer)
		if !f.query.text.in(st.ID) && !onServer {
			continue
		}
		match := Find{What: "storage", Name: show.Clean(st.ID), Where: cmp.Or(show.Few(show.IDs(st.Nodes)), "all nodes")}
		if onServer {
			server, export := model.ServerOf(st)
			match.Why = show.Join(" ", "on server", server, export)
		}
		if st.Disabled {
			match.State = "disabled"
		}
		f.add(match)
	}
}

// isServer reports whether the query is the address or the whole name of a storage's server.
func (q findQuery) isServer(server string) bool {
	if address, err := netip.ParseAddr(server); err == nil {
		return q.port.Number == 0 && q.isAddress(address)
	}
	return strings.EqualFold(string(q.text), server)
}

func (f *finder) searchGuest(g *inventory.Place, neighbours []parse.Neighbour) {
	q := f.query
	var nics []parse.GuestNIC
	if g.Config != nil {
		nics = g.Config.Current.NICsAndIPConfigs()
	}
	for _, nic := range nics {
		if q.isMAC(nic.MAC) {
			f.addGuest(g, nic.Key+" has "+q.mac)
			return
		}
		configured := slices.ContainsFunc(nic.Prefixes(), func(p netip.Prefix) bool { return q.isAddress(p.Addr()) })
		seen := slices.ContainsFunc(neighbours, func(n parse.Neighbour) bool { return strings.EqualFold(n.MAC, nic.MAC) })
		if configured || seen {
			f.owners[g.Subject()] = true
			f.addGuest(g, q.address.String())
			return
		}
	}
	tags := model.Prefixed("tag ", g.Tags)
	if q.text.in(g.Name) || q.isVMID(g) {
		f.addGuest(g, "")
	} else if i := slices.IndexFunc(tags, q.text.in); i >= 0 {
		f.addGuest(g, tags[i])
	}
}

// searchKnownAddresses finds the guest of an address that no configuration or neighbour table gives to one,
// or else its reservation. Listing the containers has already searched the VMs.
func (f *finder) searchKnownAddresses(runtimes []model.RuntimeAnswer) {
	quiet, known, guests := f.s.Isolated(), guestaddresses.Open(f.s, f.inv), guestaddresses.Guests(f.inv)
	concurrent.Together(func() { known.ReadFromNodes(guests) }, func() { known.ReadDHCP(guestaddresses.RunningLXC(f.inv)) })
	guestaddresses.Remember(f.s, f.inv, survey.AllFor(quiet, f.inv, runtimes, survey.WithUnlistedPorts(quiet)), runtimes)
	var reservations []Find
	for _, g := range guests {
		for _, seen := range known.Of(g) {
			switch {
			case !f.query.isAddress(seen.Address) || seen.Last.IsValid():
			case seen.Source.IsSetting():
				reservations = append(reservations, Find{What: reservedAddress, Name: seen.Address.String(), Where: g.Who(), Why: known.Describe(g, seen)})
			case !seen.IsLive:
				f.addGuest(g, known.Describe(g, seen))
			case seen.Source.IsOwn():
				f.owners[g.Subject()] = true
				f.addGuest(g, seen.Address.String())
			}
		}
	}
	if len(f.owners) == 0 && len(reservations) > 0 {
		f.add(reservations[0])
	}
}

func (f *finder) searchNode(c *inventory.Cluster, node string, links []parse.Link) {
	q := f.query
	member := c.State.Members.Find(node)
	hasAddress := member != nil && member.IP == q.address.String()
	for _, link := range links {
		if q.isMAC(link.MAC) {
			f.addNode(c, node, link.Name+" has "+q.mac)
			return
		}
		for _, a := range link.Addresses {
			hasAddress = hasAddress || q.isAddress(a.Prefix.Addr())
		}
	}
	if hasAddress {
		f.owners[f.nodeSubject(c, node)] = true
		f.addNode(c, node, q.address.String())
	} else if q.text.in(node) {
		f.addNode(c, node, "")
	}
}

func containerMatch(c model.Container, why string) Find {
	return Find{What: "container", Name: c.Name, Where: c.Text(), State: c.State, Why: why, condition: c.Condition()}
}

func (f *finder) searchDocker(all []model.Container) {
	q := f.query
	byText := containers.Filter{Text: string(q.text)}
	for _, c := range all {
		match := containerMatch(c, "")
		subject := c.Where.Subject("")
		portApplies := q.port.Number != 0 && (!q.hasHost() || f.owners[subject] || f.isDockerHostAddress(c.Host))
		network := services.NetworkWith(c, q.address)
		switch {
		case q.text.in(c.Name):
		case network != "":
			match.Why = fmt.Sprintf("%s on network %s", q.address, show.ID(network))
			f.dropDeviceOf(c)
		case portApplies && q.reaches(c):
			match.Why = describePort(c, q.port)
			if isPublishing(c, q.port) {
				f.published[subject] = true
			}
		case byText.InText(c):
			match.Why = c.Image
		case len(q.text) >= shortID && q.startsID(c.ID):
			match.Why = "its ID"
		case portApplies:
			f.possible = append(f.possible, c)
			continue
		default:
			continue
		}
		f.add(match)
	}
}

// searchKnownServices matches the services that scans have seen, on the machines that have no match yet.
func (f *finder) searchKnownServices() {
	hosts, _ := baseline.Known(f.s.Isolated())
	for _, h := range hosts {
		if f.query.text.in(h.Name) || slices.ContainsFunc(f.out.Items, func(match Find) bool { return match.Where == h.Who }) {
			continue
		}
		for _, s := range h.Services {
			if s.Kind != services.Docker && s.Kind != services.Podman && s.Kind != services.BarePort && f.query.text.in(s.Name) {
				seen := "last seen running " + show.Ago(*show.AgeS(f.s.Judged, s.LastSeen.Unix()))
				f.add(Find{What: "service", Name: show.Clean(s.Name), Where: h.Who, State: model.Unknown, Why: seen})
			}
		}
	}
}

// dropDeviceOf removes the neighbour that has turned out to be a container.
func (f *finder) dropDeviceOf(c model.Container) {
	for _, n := range c.Networks {
		f.out.Items = slices.DeleteFunc(f.out.Items, func(match Find) bool { return match.What == "device" && strings.EqualFold(match.Name, n.MAC) })
	}
}

// isDockerHostAddress reports whether pvelens reaches a Docker host at the queried address.
func (f *finder) isDockerHostAddress(name string) bool {
	entry := inventory.FindDestination(f.s, "", name)
	if entry == nil {
		return false
	}
	host, err := f.s.HostOf(f.s.Ctx, entry)
	return err == nil && host.Target.HostName == f.query.address.String()
}

func (f *finder) searchListeners() {
	for _, c := range f.inv.Clusters {
		sockets := concurrent.By(c.Nodes(), func(node string) map[int][]parse.Listener {
			entry, _ := inventory.EntryOf(f.s, c, node)
			if entry == nil {
				return nil
			}
			byVMID, err := lxc.ReadListeners(f.s, entry)
			f.s.Miss(node, err)
			return byVMID
		})
		for _, g := range f.inv.Places(c) {
			f.isVMID = f.isVMID || f.query.isVMID(g)
			if g.Type == "qemu" && g.Status == model.Running && !f.published[g.Subject()] {
				f.skippedVM = f.skippedVM || !f.query.hasHost() || f.owners[g.Subject()]
			}
			if g.Type != "lxc" || g.Status != model.Running || sockets[g.Node] == nil {
				continue
			}
			listeners, read := sockets[g.Node][g.VMID]
			if !read {
				f.out.NotSearched = show.AppendOnce(f.out.NotSearched, g.Who())
			}
			why := f.listening(g.Subject(), listeners)
			if why != "" {
				f.addGuest(g, why)
			}
			f.closed[g.Subject()] = read && why == ""
		}
		for _, node := range c.Nodes() {
			listeners, read := sockets[node][session.NodeNamespace]
			if !read {
				f.out.NotSearched = append(f.out.NotSearched, "ports on "+node)
			}
			if why := f.listening(f.nodeSubject(c, node), listeners); why != "" {
				f.addNode(c, node, why)
			}
		}
	}
}

// listening describes the sockets of a subject that match, or returns "".
func (f *finder) listening(subject string, listeners []parse.Listener) string {
	if f.published[subject] {
		return "" // the socket is docker-proxy's, and its container is already listed
	}
	var sockets []string
	for _, l := range listeners {
		if f.query.isListener(l, f.owners[subject]) {
			sockets = show.AppendOnce(sockets, l.Address.String()+"/"+l.Protocol)
		}
	}
	if len(sockets) == 0 {
		return ""
	}
	f.listens = true
	return "listens on " + show.Few(sockets)
}
