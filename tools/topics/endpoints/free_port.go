package endpoints

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sites"
	"pvelens/tools/collect/survey"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/portclaims"
	"pvelens/tools/model/servicelist"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// FreePorts is the result of a search. A port is in Free only if Missing is empty, and otherwise in NoSignOfUse.
type FreePorts struct {
	Machine     string             `json:"machine"`
	Range       string             `json:"range"`
	Free        []int              `json:"free"`
	NoSignOfUse []int              `json:"no_sign_of_use,omitempty"`
	Missing     []string           `json:"missing,omitempty"`
	Skipped     []portclaims.Claim `json:"skipped"`
	MoreSkipped int                `json:"more_skipped,omitempty"`
	// NotSearched are the machines that cannot be inspected, and in which no proxy is known.
	NotSearched []string `json:"not_searched_for_proxies,omitempty"`

	wanted int
}

// A FreePortList is the result of ports free.
type FreePortList struct {
	show.Answer
	FreePorts
}

type freePortIn struct {
	toolkit.Common
	Guest inventory.Text `json:"guest" help:"guest or Docker host" pos:"true" required:"true"`
	Range string         `json:"range,omitempty" help:"FIRST-LAST, or one port; default: 8000-8999" pos:"true" max:"32"`
	Count int            `json:"count,omitempty" help:"number of ports" min:"1" max:"16" default:"1"`
}

// FreePortTool suggests a port to people. Models have the argument free of list_services.
var FreePortTool = toolkit.Define("free_port", "Suggest a free port in a guest, or check one",
	"Suggests the lowest port that nothing claims for TCP or UDP: no listener, stopped container, removed stack, Compose file or known proxy.",
	toolkit.Policy[freePortIn, *FreePortList]{ForPeople: true},
	func(s *session.Session, in freePortIn) (*FreePortList, error) {
		found, err := findFreePorts(s, in)
		if err != nil {
			return nil, err
		}
		out := &FreePortList{FreePorts: *found}
		out.InShort = out.headline()
		return out, nil
	})

// OnlyFreePorts describes a copy of [ListServicesTool] by what it does at the access level reports.
func OnlyFreePorts(t toolkit.Tool) toolkit.Tool {
	t.Title, t.Description = FreePortTool.Title, FreePortTool.Description+" Always set free=true and guest."
	t.Params = show.Only(t.Params, func(p toolkit.Param) bool {
		return slices.Contains([]string{"profile", "detail", "guest", "port", "free", "range"}, p.Name)
	})
	return t
}

func findFreePorts(s *session.Session, in freePortIn) (*FreePorts, error) {
	within, err := portclaims.ParseRange(in.Range)
	if err != nil {
		return nil, session.Errorf(show.InvalidArgument, "%v", err).WithHint("write a range as 8000-8999")
	}
	s.Whole = true
	docker.Declare(s, composefiles.EarlySearch)
	place, inv, err := machineOfPorts(s, in.Guest)
	if err != nil {
		return nil, err
	}
	var places []*docker.DockerPlace
	var hosts []services.Host
	var unreadProxies []string
	concurrent.Together(
		func() { places = docker.ReadContainers(s, []*docker.DockerPlace{place}) },
		func() { hosts, unreadProxies = surveyProxies(s, inv) },
	)
	out := &FreePorts{Machine: place.Name(), Range: within.String(), Free: []int{}, Skipped: []portclaims.Claim{}, wanted: in.Count}
	host := model.ValueOr(model.Find(hosts, func(h services.Host) bool { return h.Subject == place.Place.Subject("") }), services.Host{})
	if !host.Has(services.PortsPart) {
		out.Missing = []string{"its listeners: " + whyPortsAreUnread(host, place)}
		out.settle(s)
		return out, nil
	}
	own := survey.Listeners(s.Isolated(), inv, docker.Answers(places)) // which names the containers among them, and sends nothing
	host = *model.Find(own, func(h services.Host) bool { return h.Subject == host.Subject })
	containers, remembered := model.Containers(docker.Answers(places)...), lastUsers(s, host)
	ofStacks, unreadStacks := claimsOfStacks(s, host, places, composefiles.WaitUntilSure)
	ofProxies := show.Only(portclaims.OfProxies(hosts, sites.Listed(s, hosts)), func(c portclaims.Claim) bool {
		return c.Subject == "" || c.Subject == host.Subject
	})
	claims := slices.Concat(portclaims.OfListeners(host), portclaims.OfContainers(host, containers), ofStacks, ofProxies, remembered)
	found := portclaims.Search(claims, within, in.Count)
	if out.Skipped = append(out.Skipped, found.Skipped...); found.Unclaimed != nil {
		out.Missing = slices.Concat(unreadContainers(places, remembered), unreadStacks, unreadProxies)
		if excluded := s.Excluded(); excluded != "" {
			out.Missing = append(out.Missing, excluded)
		}
	}
	if out.Missing == nil {
		out.Free = append(out.Free, found.Unclaimed...)
	} else {
		out.NoSignOfUse = found.Unclaimed
	}
	if len(found.Unclaimed) < in.Count {
		for _, c := range found.Unsure {
			out.Missing = show.AppendOnce(out.Missing, "whether port "+c.PortText()+" is taken")
		}
	}
	for _, h := range hosts {
		if out.Missing == nil && h.State != services.Stopped && !h.Has(services.ProcessesPart) && len(h.Routes) == 0 {
			out.NotSearched = append(out.NotSearched, h.Who)
		}
	}
	out.settle(s)
	return out, nil
}

// settle makes the result complete if its answer stands, whatever else could not be read.
func (f *FreePorts) settle(s *session.Session) {
	if f.Missing == nil {
		s.Proven()
		return
	}
	if s.IsComplete() {
		s.Note("", session.Errorf(show.Unsupported, "not checked: %s", show.Few(f.Missing)))
	}
	s.Incomplete()
}

// machineOfPorts finds a guest, or else a Docker host. inv is nil in a profile without nodes.
func machineOfPorts(s *session.Session, name inventory.Text) (_ *docker.DockerPlace, inv *inventory.Inventory, err error) {
	if len(s.Nodes) > 0 {
		s.Ahead("processes", "lxc-services")
		if inv, err = collect.ReadInventory(s, inventory.NeedContainers|inventory.NeedConfigs|inventory.NeedLive); err != nil {
			return nil, nil, err
		}
		var guest *inventory.Place
		if guest, err = inv.Find(name); err == nil {
			return docker.NewDockerPlace(guest), inv, nil
		}
	}
	hosts, _, hostErr := collect.FindDockerPlaces(s, "", strings.TrimPrefix(string(name), "host/"))
	if hostErr != nil {
		return nil, nil, cmp.Or(err, hostErr)
	}
	return hosts[0], inv, nil
}

func whyPortsAreUnread(h services.Host, p *docker.DockerPlace) string {
	switch {
	case p.Guest != nil && p.Guest.Template:
		return "it is a template"
	case h.State == services.Stopped:
		return "it is stopped; start it"
	}
	return cmp.Or(strings.TrimPrefix(h.Unread[services.PortsPart], h.Who+": "), "its state is "+string(cmp.Or(h.State, services.Unknown)))
}

// unreadContainers names the containers of one machine whose ports are not known.
func unreadContainers(places []*docker.DockerPlace, remembered []portclaims.Claim) (doubts []string) {
	for _, p := range places {
		switch status := p.Place.Status; {
		case p.Place.Runtime == string(services.Kubernetes):
			doubts = show.AppendOnce(doubts, "Kubernetes, which forwards ports without listening on them; check its services yourself")
		case status == model.PlaceNoDocker, status == model.PlaceOK && p.Err == nil:
		case status == model.PlaceDaemonStopped:
			doubts = append(doubts, "its containers: "+p.Place.Reason+"; start Docker, or uninstall it if it is not used")
		case p.Err != nil:
			e := session.AsError(p.Err)
			doubts = append(doubts, "its containers: "+show.Join("; ", strings.TrimPrefix(e.Message, p.Name()+": "), cmp.Or(e.Hint, "try again")))
		default:
			doubts = append(doubts, "its containers: "+p.Place.Reason)
		}
		for _, runtime := range p.Place.UnreadRuntimes() {
			doubts = append(doubts, runtime.String()+": "+show.Join("; ", runtime.Reason, runtime.Hint))
		}
		for _, c := range p.Undescribed {
			doubts = append(doubts, "container "+show.ID(c.Name)+", which Docker cannot inspect; "+docker.RemoveUndescribed(c))
		}
		for _, c := range show.Only(p.Containers, portclaims.HidesPorts) {
			if !slices.ContainsFunc(remembered, func(seen portclaims.Claim) bool { return seen.Name == c.Name }) {
				doubts = append(doubts, "container "+show.ID(c.Name)+", which uses the host network and is not running; "+dataloss.StartOrRemove(c))
			}
		}
	}
	return doubts
}

func (f *FreePorts) headline() string {
	named := func(ports []int, one, several string) string {
		list := strings.Join(show.Each(ports, strconv.Itoa), ", ")
		return show.Either(len(ports) == 1, "Port "+list+" "+one, "Ports "+list+" "+several) + " in " + f.Machine
	}
	isOnePort := !strings.Contains(f.Range, "-")
	switch {
	case len(f.Free) >= f.wanted:
		return named(f.Free, "is free", "are free") + "."
	case len(f.Free) > 0:
		return fmt.Sprintf("%s, but no other port of %s is%s.", named(f.Free, "is free", "are free"), f.Range, show.If(f.Missing != nil, " known to be"))
	case f.NoSignOfUse != nil:
		return named(f.NoSignOfUse, "shows no sign of use", "show no sign of use") + ", but not everything could be checked."
	case f.Missing != nil:
		return "Whether " + show.Either(isOnePort, "port ", "a port of ") + f.Range + " is free in " + f.Machine + " is unknown."
	case isOnePort:
		return "Port " + f.Range + " is not free in " + f.Machine + "."
	}
	return "No port of " + f.Range + " is free in " + f.Machine + "."
}

// table names at most some of the claims.
func (f *FreePorts) table(most int) show.Table {
	shown := min(most, len(f.Skipped))
	t := claimTable(f.headline(), f.Skipped[:shown], false).Noted(show.More(f.MoreSkipped+len(f.Skipped)-shown, "claims; see -o wide"))
	t = t.Noted(show.Beside("Not checked", f.Missing...)...)
	if len(f.Free)+len(f.NoSignOfUse) > 0 {
		t = t.Noted(show.If(f.NotSearched != nil, "Not searched for proxies: "+show.Few(f.NotSearched)+"."), "This does not reserve the port.")
	}
	return t
}

const fewClaims = 8

// Tables shows every claim that the search has met.
func (l *FreePortList) Tables() []show.Table { return []show.Table{l.table(len(l.Skipped))} }

// Summary is the default screen.
func (l *FreePortList) Summary() show.Table { return l.table(fewClaims) }

// Proven returns the free ports.
func (l *FreePortList) Proven() (ports []string, isAll, hasCaveat bool) {
	return show.Each(l.Free, strconv.Itoa), len(l.Free) >= l.wanted, false
}

// freePortsForModel answers the argument free of list_services.
func freePortsForModel(s *session.Session, in listServicesIn) (*ServiceList, error) {
	guest := cmp.Or(in.Guest, in.Name)
	if guest == "" {
		return nil, session.Errorf(show.InvalidArgument, "a free port needs a guest").
			WithHint("%s", show.Either(s.Env.Uncut, "run `pvelens ports free GUEST`", "set guest to a guest or Docker host"))
	}
	if in.Node != "" {
		guest += " on " + inventory.Text(in.Node)
	}
	found, err := findFreePorts(s, freePortIn{Guest: guest, Range: cmp.Or(in.Range, show.If(in.Port != 0, strconv.Itoa(in.Port))), Count: 1})
	if err != nil {
		return nil, err
	}
	if toolkit.InBrief(s) && len(found.Skipped) > fewClaims {
		found.Skipped, found.MoreSkipped = found.Skipped[:fewClaims], len(found.Skipped)-fewClaims
	}
	out := &ServiceList{Items: []servicelist.Row{}, NotInspected: []servicelist.Gap{}, FreePorts: found}
	out.InShort = found.headline()
	return out, nil
}
