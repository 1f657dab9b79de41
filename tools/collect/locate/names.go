package locate

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A Match is what a name stands for.
type Match struct {
	Kind userinput.Kind
	// Name is the thing's own name, in its own spelling.
	Name string
	// Target is where it is, or for a site what serves it. Its Machine holds only what was read to find
	// it, and is nil for a storage without NODE/, a backup server, and a site of the profile on another device.
	Target
}

// IsGuess reports whether the text led here without naming it: as a part of its name, as its image or program,
// as a host name that no proxy is known to serve, or as a port on which nothing is known to listen.
func (m Match) IsGuess() bool {
	return m.Resembles || m.IsByProgram || m.Kind != userinput.KindSite && (m.WebName != "" || m.Port.Number != 0 && len(m.Services) == 0)
}

// Resolve returns the one thing that a text names, and reads as little as it can: nothing for a machine
// or a storage, and the lists of containers for a stack or a container. inv needs the guests'
// configurations, their state and the cluster's files, and is nil without nodes.
func Resolve(s *session.Session, inv *inventory.Inventory, text string) (Match, error) {
	text, inv = strings.TrimSpace(text), cmp.Or(inv, &inventory.Inventory{})
	d := outline(s, inv)
	machine, err := d.machineNamed(text)
	if machine != nil {
		return matchOf(Target{Machine: machine}), nil
	}
	if err != nil && session.AsError(err).Code == show.Ambiguous {
		return Match{}, err
	}
	switch id, at, err := inv.Storage(text); {
	case err == nil && at.Node != "":
		return Match{userinput.KindStorage, id, Target{Machine: d.Machine(model.Subject(inv.Label(at.Cluster), "node", at.Node))}}, nil
	case err == nil && at.Cluster == nil, strings.HasPrefix(text, "storage/"): // without a node, a match cannot name one cluster
		return Match{Kind: userinput.KindStorage, Name: id}, err
	}
	for _, e := range s.BackupServers {
		if e.IsNamed(strings.TrimPrefix(text, "host/")) {
			return Match{Kind: userinput.KindBackupServer, Name: e.Name()}, nil
		}
	}
	kind, name := cutKind(text)
	var found []Target
	if kind != userinput.KindService && kind != userinput.KindSite {
		found = d.containersNamed(kind, name)
	}
	switch {
	case len(found) == 1:
		return matchOf(found[0]), nil
	case len(found) > 1:
		return Match{}, ambiguous(text, found)
	}
	remembered, _ := baseline.Known(s)
	return Open(s, inv, remembered).match(text)
}

// outline returns a directory that knows only the inventory.
func outline(s *session.Session, inv *inventory.Inventory) *Directory {
	d := &Directory{s: s.Isolated(), inv: inv, runtimes: map[string]*docker.DockerPlace{}}
	for _, place := range docker.ScannedPlaces(d.s, inv) {
		d.runtimes[place.Place.Subject("")] = place
	}
	hosts := model.Index(survey.Hosts(d.s, inv), func(h *services.Host) string { return h.Subject })
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			d.machines = append(d.machines, &Machine{Host: *hosts[model.Subject(inv.Label(c), "node", node)], Site: inventory.Site{Cluster: c, Node: node}})
		}
		for _, p := range inv.Places(c) {
			template := services.Host{Subject: p.Subject(), Name: p.Name, Who: p.Who(), VMID: p.VMID, Node: p.Node, Cluster: p.Cluster}
			d.machines = append(d.machines, &Machine{Host: model.ValueOr(hosts[p.Subject()], template), Site: inventory.Site{Cluster: c, Node: p.Node}, Guest: p})
		}
	}
	for _, e := range inventory.DockerHosts(s) {
		d.machines = append(d.machines, &Machine{Host: *hosts[model.Where{Host: e.Dest}.Subject("")], Docker: e})
	}
	return d
}

// containersNamed returns the stacks and containers that NAME or MACHINE/NAME means. It begins with the
// only machine in which the last scan saw the name, if there is one.
func (d *Directory) containersNamed(kind userinput.Kind, text string) []Target {
	machine, name := d.CutMachine(text)
	among := func(machines ...*Machine) []Target {
		return slices.Concat(concurrent.Each(machines, func(m *Machine) []Target {
			d.listContainers(m)
			if kind != "" {
				return ofKind(m, kind, name)
			}
			if exact := withUnit(m, name); machine != nil && exact != nil { // as [Target.Selector] writes it
				return exact
			}
			return named([]*Machine{m}, name)
		})...)
	}
	if machine != nil {
		return among(machine)
	}
	if kind == "" && !plainName.MatchString(name) {
		return nil
	}
	if holder := d.Machine(onlyHolder(d.s, d.inv, name)); holder != nil {
		if found := among(holder); len(found) > 0 {
			return found
		}
	}
	return among(d.machines...)
}

func (d *Directory) listContainers(m *Machine) {
	switch place := d.runtimes[m.Subject]; {
	case place == nil:
	case m.Guest != nil:
		m.Host = survey.ContainersOnly(d.s, m.Guest, docker.ListContainers(d.s, m.Guest))
	default:
		m.Host = survey.DockerHost(d.s, m.Docker, docker.Answers(docker.ReadContainers(d.s, []*docker.DockerPlace{place})))
	}
}

// match searches the sites, services, ports and addresses.
func (d *Directory) match(text string) (Match, error) {
	if listed, ok := sites.FindListed(d.s, strings.TrimPrefix(text, "site/")); ok {
		server, _ := d.Identify(listed.Upstreams[0].String()) // it may be any device
		return Match{Kind: userinput.KindSite, Name: listed.Host, Target: server}, nil
	}
	t, err := d.Identify(text)
	if err != nil && session.AsError(err).Code == show.NotFound {
		t, err = d.Resembling(text, err)
	}
	if err != nil {
		return Match{}, err
	}
	match := matchOf(t)
	// A site is often named after its stack, and must not pass a check in its place.
	if match.Kind == userinput.KindSite && strings.EqualFold(firstLabel(match.Name), text) && !strings.EqualFold(match.Name, text) &&
		t.Machine != nil && len(t.Services) == 0 {
		if fate := takenDown(d.s, show.Sought{Kind: userinput.KindStack, Name: text, Machine: t.Machine.Subject}); fate != nil {
			return Match{}, fate
		}
	}
	return match, nil
}

func matchOf(t Target) Match {
	switch {
	case len(t.Via) > 0 && t.Via[0].Route.IsNamed():
		return Match{userinput.KindSite, t.Via[0].Route.Host, t}
	case t.Project != "":
		return Match{userinput.KindStack, t.Project, t}
	case len(t.Services) == 1 && IsContainer(t.Services[0]):
		return Match{userinput.KindContainer, t.Services[0].Name, t}
	case len(t.Services) > 0:
		return Match{userinput.KindService, cmp.Or(t.Family, t.Services[0].Name), t}
	case t.Machine.Guest != nil:
		return Match{userinput.KindGuest, t.Machine.Name, t}
	case t.Machine.Docker != nil:
		return Match{userinput.KindHost, t.Machine.Name, t}
	}
	return Match{userinput.KindNode, t.Machine.Name, t}
}
