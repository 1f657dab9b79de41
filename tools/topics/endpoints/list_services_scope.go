package endpoints

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/probes"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// A serviceScope is what list_services reads, and which rows of it are wanted.
type serviceScope struct {
	inv   *inventory.Inventory // nil if the profile has only Docker hosts
	guest *inventory.Place     // nil for all
	site  inventory.Site       // zero for all
	query servicelist.Query
}

func newServiceScope(s *session.Session, in listServicesIn) (scope serviceScope, err error) {
	s.Whole = true
	scope.query = servicelist.Query{Port: in.Port, Protocol: procfs.Protocol(in.Protocol), Reach: services.Reach(in.Reach), All: in.All, Failed: in.Failed}
	needsCluster := len(s.Dockers) == 0 || in.Guest != "" || in.Node != ""
	if needsCluster || len(s.Nodes) > 0 {
		if in.Guest == "" && in.Node == "" {
			s.ConnectToVMs()
		}
		s.Ahead("lxc-services", "processes", "node-units")
		scope.inv, err = collect.ReadInventory(s, inventory.NeedConfigs|inventory.NeedPools|inventory.NeedCluster|inventory.NeedLive)
		if err != nil && needsCluster {
			return scope, err
		}
		s.Miss("", err)
	}
	if in.Node != "" {
		if scope.site, _, err = scope.inv.Narrow(in.Node); err != nil {
			return scope, err
		}
	}
	if in.Guest != "" {
		if scope.guest, err = scope.inv.Find(in.Guest + inventory.Text(show.If(in.Node != "", " on "+in.Node))); err != nil {
			return scope, err
		}
	}
	return scope, scope.interpret(string(in.Name))
}

var (
	webPorts = map[string]int{"http": 80, "https": 443}
	// portPart captures what can only be meant as a port, in :PORT, PORT/udp, HOST:PORT or a URL.
	portPart = regexp.MustCompile(`(?i)^(?:(:.*)|(\d+)/(?:tcp|udp)|(?:\w+://)?(?:\[.*\]|[^:/]+):(\d+)(?:/.*)?)$`)
)

// interpret reads the positional argument. A guest's name stays text, so that it also finds
// services of that name elsewhere. A number is a VMID if there is such a guest, or else a port.
func (scope *serviceScope) interpret(name string) error {
	q := &scope.query
	if endpoint, err := userinput.Endpoint(name); err == nil {
		q.Address = endpoint.Addr()
		withProtocol, _ := userinput.Port(name[strings.LastIndex(name, ":")+1:]) // fails after a URL's path
		q.LimitTo(userinput.PortRef{Number: int(endpoint.Port()), Protocol: withProtocol.Protocol})
		return nil
	}
	if address, err := userinput.Address(name); err == nil {
		scheme, _, _ := strings.Cut(strings.ToLower(name), "://")
		q.Address = address
		q.LimitTo(userinput.PortRef{Number: webPorts[scheme]})
		return nil
	}
	port, portErr := userinput.Port(name)
	if ref, err := userinput.Guest(name); err == nil && ref.VMID != 0 && scope.inv != nil && scope.guest == nil {
		guest, err := scope.inv.Find(inventory.Text(name))
		if err == nil {
			scope.guest = guest
			return nil
		}
		if isOnlyGuest := portErr != nil && (ref.Name == "" || strings.Contains(name, " ")); isOnlyGuest || session.AsError(err).Code == show.Ambiguous {
			return err
		}
	}
	if portErr == nil {
		q.LimitTo(port)
		return nil
	}
	if m := portPart.FindStringSubmatch(name); m != nil {
		if _, err := userinput.Port(cmp.Or(m[1:]...)); err != nil {
			return session.Errorf(show.InvalidArgument, "%v", err)
		}
	}
	if scope.inv != nil && name != "" && scope.site.Node == "" {
		if site, err := scope.inv.Node(name); err == nil {
			_, port := userinput.HostAndPort(name)
			scope.site = *site
			q.LimitTo(port)
			return nil
		}
	}
	q.Text = name
	return nil
}

// survey reads the hosts in scope. One that can never be inspected, such as a VM without an
// agent, leaves the result complete unless it is the one that was asked for.
func (scope serviceScope) survey(s *session.Session) []services.Host {
	view := s.ForCheck()
	if scope.guest == nil && scope.site.Node == "" {
		defer sites.ExpectAll(s)()
	}
	var hosts []services.Host
	concurrent.Together(
		func() { hosts = scope.hosts(view) },
		func() { survey.Prefetch(view, scope.guests()) },
	)
	hosts = WithServiceDetails(view, scope.inv, hosts)
	if scope.query.Failed {
		survey.AddAllFailed(view, scope.guests(), hosts)
		markMissed(toolkit.JudgeOf(s), hosts)
	}
	for _, problem := range view.Gaps() {
		switch {
		case problem.Cause == show.CauseNodeOffline:
			s.Miss(problem.Node, session.NodeOffline(problem.Node))
		case problem.Cause != show.CauseNotInspectable:
			s.Incomplete()
		case scope.guest != nil:
			s.Miss(problem.Node, (*session.Error)(&problem))
		}
	}
	return hosts
}

func (scope serviceScope) guests() []*inventory.Place {
	switch {
	case scope.guest != nil:
		return []*inventory.Place{scope.guest}
	case scope.inv == nil:
		return nil
	}
	return show.Only(slices.Concat(show.Each(scope.inv.Clusters, scope.inv.Places)...), func(p *inventory.Place) bool {
		return !p.Template && (scope.site.Node == "" || p.In == scope.site.Cluster && p.Node == scope.site.Node)
	})
}

func (scope serviceScope) hosts(s *session.Session) []services.Host {
	isWanted := survey.WithUnlistedPorts(s)
	if probes.AreOn(s) { // the state of a site can depend on any container's sockets
		isWanted = nil
	}
	if scope.guest == nil && scope.site.Node == "" {
		runtimes := survey.Runtimes(s, scope.inv)
		hosts := survey.AllFor(s, scope.inv, runtimes, isWanted)
		guestaddresses.Remember(s, scope.inv, hosts, runtimes)
		return hosts
	}
	var jobs []func() services.Host
	if scope.guest == nil {
		jobs = append(jobs, func() services.Host { return survey.Node(s, scope.inv, scope.site) })
	}
	withRuntimes := map[string]*docker.DockerPlace{}
	for _, place := range docker.ScannedPlaces(s.Isolated(), scope.inv) { // other nodes may be offline
		withRuntimes[place.Place.Subject("")] = place
	}
	for _, p := range scope.guests() {
		var places []*docker.DockerPlace
		if place, ok := withRuntimes[p.Subject()]; ok {
			places = append(places, place)
		}
		jobs = append(jobs, func() services.Host {
			return survey.GuestFor(s, p, docker.Answers(docker.ReadContainers(s, places)), isWanted)
		})
	}
	return concurrent.Each(jobs, func(job func() services.Host) services.Host { return job() })
}
