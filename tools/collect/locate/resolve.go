package locate

import (
	"cmp"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// Identify returns the one target that a text means, and does not enter a machine that the text
// names. A guest or node takes precedence over a service of the same name. The error for an
// ambiguous text lists selectors. Host names are never looked up in DNS.
func (d *Directory) Identify(text string) (Target, error) {
	text = strings.TrimSpace(text)
	found, err := d.candidates(text)
	if current := slices.DeleteFunc(slices.Clone(found), Target.isRemovedContainer); len(current) > 0 { // as after a move
		found = current
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return Target{}, ambiguous(text, found)
	case err != nil:
		return Target{}, err
	}
	d.readProxies()
	return Target{}, d.notFound(text)
}

// Resembling is the last resort after [Directory.Identify] has found nothing, and returns notFound if
// no site's name begins with the text, and no service has it in its name or image.
func (d *Directory) Resembling(text string, notFound error) (Target, error) {
	found := d.sitesCalled(text)
	if len(found) == 0 {
		found = resembling(d.machines, text)
	}
	switch len(found) {
	case 0:
		return Target{}, notFound
	case 1:
		d.Enter(found[0].Machine)
		return found[0], nil
	default:
		return Target{}, ambiguous(text, found)
	}
}

// Namesakes returns the services and projects that have the name by which a guest was found,
// unless they are all that it runs. For a site or a service, it returns the partial matches that it took
// precedence over. It knows only what has been read; see [Directory.EnterAll].
func (d *Directory) Namesakes(t Target, text string) []Target {
	if !t.IsMachine() && plainName.MatchString(text) {
		return show.Only(partly(d.machines, text), func(other Target) bool {
			return !t.Overlaps(other) && !other.Services[0].Plumbing && !t.HasInProject(other.Services[0])
		})
	}
	if !IsName(t, text) {
		return nil
	}
	siblings := show.Only(t.Machine.Known(), func(s services.Service) bool { return !s.Plumbing })
	return show.Only(named(d.machines, t.Machine.Name), func(other Target) bool {
		return other.Machine != t.Machine || len(other.Services) < len(siblings)
	})
}

// IsName reports whether the target is a guest that was found by its name, which services can
// have too.
func IsName(t Target, text string) bool {
	return t.IsMachine() && t.Machine.Guest != nil && (t.WebName != "" || strings.EqualFold(t.Machine.Name, strings.TrimSpace(text)))
}

// EnterAll reads the services of every machine.
func (d *Directory) EnterAll() { d.Enter(d.machines...) }

var trailingPort = regexp.MustCompile(`(?i)^(.+):(\d+(?:/(?:tcp|udp))?)$`)

func (d *Directory) candidates(text string) ([]Target, error) {
	isURL := strings.Contains(text, "://") && !strings.Contains(text, "ssh://")
	var guestErr error
	if !isURL {
		m, err := d.machineNamed(text)
		switch {
		case m != nil:
			return []Target{{Machine: m}}, nil
		case err != nil && session.AsError(err).Code == show.Ambiguous:
			return nil, err
		}
		guestErr = err
	}
	if port, err := userinput.Port(text); err == nil {
		return d.listeningOn(port), nil
	} else if strings.HasPrefix(text, ":") && !strings.HasPrefix(text, "::") {
		return nil, session.Errorf(show.InvalidArgument, "%v", err)
	}
	if address, err := userinput.Address(text); err == nil {
		return d.atAddress(address, portOfAddress(text))
	}
	if !isURL {
		if found, qualified, err := d.inMachine(text); qualified {
			return found, err
		}
		if found := d.inNamesakes(text); len(found) > 0 {
			return found, nil
		}
	}
	if d.HasKind(text) {
		return nil, guestErr
	}
	if found := d.routed(text); len(found) > 0 {
		return oneForEachService(found), nil
	}
	if isPath(text) || guestErr != nil && !strings.ContainsAny(text, "/:") { // such as "VM 101" for a container
		return nil, guestErr
	}
	name, port := userinput.HostAndPort(text)
	name, _, _ = strings.Cut(name, "/")
	found, err := d.withHostName(name, port, isURL)
	if len(found) == 0 && err == nil { // that has entered every VM, and one may have a new proxy
		found = d.routed(text)
	}
	if len(found) == 0 && !isURL {
		err = cmp.Or(err, guestErr)
	}
	return found, err
}

// oneForEachService keeps the first of the routes that end at one service, whether by its published
// port or inside its network. The probes of their site ask every proxy.
func oneForEachService(routed []Target) (kept []Target) {
	for _, t := range routed {
		if !slices.ContainsFunc(kept, func(other Target) bool { return len(t.Services) == 1 && len(other.Services) == 1 && t.Overlaps(other) }) {
			kept = append(kept, t)
		}
	}
	return kept
}

// machineNamed returns nil and no error if there is no such machine.
func (d *Directory) machineNamed(text string) (*Machine, error) {
	for _, m := range d.machines {
		if m.Docker != nil && (m.Subject == text || m.Name == text) {
			return m, nil
		}
	}
	guest, guestErr := d.inv.Find(inventory.Text(text))
	site, nodeErr := d.inv.Node(text)
	if nodeErr == nil && trailingPort.MatchString(text) {
		return nil, nil // the inventory ignores the port
	}
	switch {
	case guestErr == nil && nodeErr == nil:
		return nil, inventory.Ambiguous(text, guest.Choice(), d.inv.NodeChoice(*site))
	case guestErr == nil:
		return d.Machine(guest.Subject()), nil
	case nodeErr == nil:
		return d.Machine(model.Subject(d.inv.Label(site.Cluster), "node", site.Node)), nil
	}
	for _, m := range d.machines {
		if m.Docker != nil && !trailingPort.MatchString(text) && m.Docker.IsNamed(text) {
			return m, nil
		}
	}
	for _, err := range []error{guestErr, nodeErr} {
		if session.AsError(err).Code != show.NotFound {
			return nil, err
		}
	}
	return nil, nil
}

// listeningOn prefers services to plumbing.
func (d *Directory) listeningOn(port userinput.PortRef) []Target {
	d.EnterAll()
	each := func(on func(*Machine, userinput.PortRef) Target) []Target {
		return show.Only(show.Each(d.machines, func(m *Machine) Target { return on(m, port) }), func(t Target) bool { return len(t.Services) > 0 })
	}
	found := each(OnPort)
	if len(found) == 0 {
		found = each(meantFor)
	}
	wanted := show.Only(found, func(t Target) bool {
		return slices.ContainsFunc(t.Services, func(s services.Service) bool { return !s.Plumbing })
	})
	return show.Either(len(wanted) > 0, wanted, found)
}

var schemePorts = map[string]int{"http": 80, "https": 443}

func portOfAddress(text string) userinput.PortRef {
	if endpoint, err := userinput.Endpoint(text); err == nil {
		return userinput.PortRef{Number: int(endpoint.Port())}
	}
	scheme, _, _ := strings.Cut(strings.ToLower(text), "://")
	return userinput.PortRef{Number: schemePorts[scheme]}
}

func (d *Directory) atAddress(address netip.Addr, port userinput.PortRef) ([]Target, error) {
	owners := d.owners(address)
	d.Enter(owners...)
	if found := d.containersAt(address); len(found) > 0 {
		return found, nil
	}
	if len(owners) == 0 {
		return nil, session.Errorf(show.NotFound, "no guest, node or container is known to have the address %s", address).
			WithHint("check_ip_availability shows who uses an address")
	}
	return show.Each(owners, func(m *Machine) Target {
		if port.Number == 0 {
			return Target{Machine: m}
		}
		t := meantFor(m, port)
		t.Address = address
		return t
	}), nil
}

// containersAt returns the containers that have an address, or else would have it if they ran. It
// returns none if a running machine has the address itself.
func (d *Directory) containersAt(address netip.Addr) (found []Target) {
	for _, m := range d.machines {
		if m.State == services.Running && slices.Contains(m.Addresses, address) {
			return nil
		}
		for _, s := range m.Services {
			if s.Container != nil && services.NetworkWith(*s.Container, address) != "" {
				t := Target{Machine: m, Services: []services.Service{s}}
				if m.OwnAddress(s) == address {
					t.Address = address
				}
				found = append(found, t)
			}
		}
	}
	running := show.Only(found, func(t Target) bool { return t.Services[0].State == services.Running })
	return show.Either(len(running) > 0, running, found)
}

// qualified reads MACHINE:PORT, MACHINE/SERVICE and stack/MACHINE/PROJECT. ok is false if the text
// names no machine.
func (d *Directory) qualified(text string) (found []Target, ok bool, err error) {
	if parts := trailingPort.FindStringSubmatch(text); parts != nil {
		m, _ := d.machineNamed(parts[1])
		port, portErr := userinput.Port(parts[2])
		switch {
		case m != nil && portErr != nil:
			return nil, true, session.Errorf(show.InvalidArgument, "%v", portErr)
		case m != nil:
			d.Enter(m)
			return []Target{meantFor(m, port)}, true, nil
		}
	}
	slash := strings.LastIndex(text, "/")
	if slash <= 0 {
		return nil, false, nil
	}
	host, name := text[:slash], text[slash+1:]
	before, after, isProject := strings.Cut("/"+host, "/stack/")
	if isProject {
		host = show.Join("/", strings.TrimPrefix(before, "/"), after)
	}
	m, _ := d.machineNamed(host)
	if m == nil {
		return nil, false, nil
	}
	d.Enter(m)
	if isProject {
		found = projectsNamed(m, name)
	} else if found = withUnit(m, name); found == nil {
		found = d.search([]*Machine{m}, name)
	}
	if len(found) == 0 && !isProject {
		found = resembling([]*Machine{m}, name)
	}
	if len(found) == 0 {
		sought := show.Sought{Name: name, Machine: m.Subject}
		if isProject {
			sought.Kind = userinput.KindStack
		}
		err = session.Errorf(show.NotFound, "no service, container or stack named %s is known in %s", show.Quote(name), m.Who).Seeking(sought).
			WithHint("%s", cmp.Or(show.DidYouMean(name, namesIn([]*Machine{m})), "use "+Target{Machine: m}.Selector()+" for all of it"))
	}
	return found, true, err
}

// search looks for the first of the names that anything has. Failed units are read only without an exact match.
func (d *Directory) search(machines []*Machine, names ...string) []Target {
	d.Enter(machines...)
	first := func() []Target {
		for _, name := range names {
			if found := loosely(machines, name); len(found) > 0 {
				return found
			}
		}
		return nil
	}
	switch found := first(); {
	case found == nil:
		d.readFailedUnits(machines)
	case !slices.ContainsFunc(names, func(name string) bool { return len(named(machines, name)) > 0 }):
		// A failed unit beside a partial match may have the exact name.
		d.readFailedUnits(slices.Compact(show.Each(found, func(t Target) *Machine { return t.Machine })))
		for _, name := range names {
			if exact := named(machines, name); len(exact) > 0 {
				return exact
			}
		}
		return found
	}
	return first()
}

// withHostName tries the whole name, which can be that of a service such as php8.4-fpm, and then
// its first label.
func (d *Directory) withHostName(name string, port userinput.PortRef, isURL bool) ([]Target, error) {
	label := userinput.FirstLabel(name)
	hasDomain := label != name
	found, err := d.machinesCalled(name, label)
	if len(found) == 0 && err == nil {
		found = d.search(d.machines, name, label)
		if !hasDomain && !isURL && port.Number == 0 {
			if sites := d.sitesBefore(found, name); len(sites) > 0 {
				return sites, nil
			}
		}
	}
	for i, t := range found {
		d.Enter(t.Machine)
		isOwnName := len(t.Services) == 1 && isNamed(t.Services[0], name)
		isWebName := (isURL || hasDomain && !isOwnName) && t.Machine.Kind != services.Node
		// The default web ports are probably those of a reverse proxy.
		if atPort := OnPort(t.Machine, port); port.Number != 0 && (len(atPort.Services) > 0 || !isWebName || port.Number != 80 && port.Number != 443) {
			found[i] = meantFor(t.Machine, port)
		}
		found[i].WebName = show.If(isWebName, name)
	}
	return found, err
}

func (d *Directory) machinesCalled(name, label string) ([]Target, error) {
	for _, text := range []string{name, label} {
		m, err := d.machineNamed(text)
		switch {
		case m != nil && (text == name || strings.EqualFold(m.Name, text)):
			return []Target{{Machine: m}}, nil
		case err != nil && session.AsError(err).Code == show.Ambiguous:
			return nil, err
		}
	}
	if name == label {
		return nil, nil
	}
	similar := show.Only(d.machines, func(m *Machine) bool { return m.Guest != nil && alike(m.Name, label) })
	return show.Each(similar, func(m *Machine) Target { return Target{Machine: m} }), nil
}

func (d *Directory) notFound(text string) error {
	message := "no site, guest, node, service, container or stack matches " + show.Quote(text)
	name, _ := userinput.HostAndPort(text)
	if d.HasKind(text) {
		kind, rest, _ := strings.Cut(text, "/")
		message, name = "no "+kind+" matches "+show.Quote(rest), path.Base(rest)
		if inside, _ := cutKind(text); inside == "" { // so no machine had to be searched
			return session.Errorf(show.NotFound, "%s", message).Seeking(show.Sought{Kind: userinput.Kind(kind), Name: name}).
				WithHint("list_guests, list_nodes and list_storage show the names")
		}
	}
	site := d.similarSite(name)
	known := namesIn(d.machines)
	if kind, _ := cutKind(text); kind == userinput.KindStack {
		known = stacksIn(d.machines)
	}
	otherNames := show.Only(known, func(other string) bool { return !strings.EqualFold(other, name) })
	hint := cmp.Or(show.If(strings.Contains(name, "."), site), show.DidYouMean(firstLabel(name), otherNames), site, "list_services shows what runs where")
	if _, err := userinput.Port(text); err == nil {
		message = "no guest has the VMID " + text + ", and nothing is known to listen on that port"
		if strings.Trim(text, "0123456789") != "" {
			message = "nothing is known to listen on " + text
		}
		hint = "if its service has stopped, give the name of the service or its guest"
	}
	unread := show.Only(d.machines, func(m *Machine) bool {
		return m.State == services.Unknown || m.Unread[services.ProcessesPart] != "" || m.Unread[services.ContainersPart] != "" ||
			m.Unread[services.RootlessDockerPart] != "" ||
			strings.Contains(name, ".") && m.UnknownSites() != ""
	})
	if len(unread) > 0 {
		message += "; not searched: " + show.Few(show.Each(unread, func(m *Machine) string { return m.Who }))
	}
	return session.Errorf(show.NotFound, "%s", message).Seeking(d.sought(text)).WithHint("%s", hint)
}

// sought is zero for a path that begins with no machine.
func (d *Directory) sought(text string) show.Sought {
	kind, rest := cutKind(text)
	machine, name := d.CutMachine(rest)
	switch {
	case strings.Contains(name, "/"):
		return show.Sought{}
	case machine != nil:
		return show.Sought{Kind: kind, Name: name, Machine: machine.Subject}
	}
	return show.Sought{Kind: kind, Name: name}
}

func namesIn(machines []*Machine) (names []string) {
	for _, m := range machines {
		names = append(names, m.Name)
		for _, s := range m.Known() {
			if !s.Plumbing && !(Target{Machine: m, Services: []services.Service{s}}).isRemembered() {
				names = append(names, s.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
