package guests

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"pvelens/tools/collect"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/workloads"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

type guestsIn struct {
	toolkit.Common
	Text string `json:"text,omitempty" help:"a VMID, a node, or part of a name" pos:"true"`
	Node string `json:"node,omitempty" help:"only on this node"`
	By   string `json:"by,omitempty" help:"sort order; node means cpu, and a guest's services have only cpu and memory" enum:"node,cpu,memory,wait,disk,network" default:"node"`
	toolkit.PagedForPeople
}

// guestListIn has other orders than top, which ranks only by load.
type guestListIn struct {
	toolkit.Common
	Text  string `json:"text,omitempty" help:"a VMID, a node, or part of a name" pos:"true"`
	Node  string `json:"node,omitempty" help:"only on this node"`
	State string `json:"state,omitempty" help:"only in this state" enum:"running,stopped,paused,suspended,io-error,unknown"`
	By    string `json:"by,omitempty" help:"sort order" enum:"node,name,vmid,cpu,memory,disk,wait,uptime" default:"node"`
	toolkit.PagedForPeople
}

type topIn struct {
	guestsIn
	Since string `json:"since,omitempty" help:"rank by usage since this time, such as 12h or 22:00"`
	Until string `json:"until,omitempty" help:"end of that period; default now"`
}

// Guests are the guests as people ask for them. Sentence sums them up. Waits is the
// share of the last ten seconds in which something in the guest waited for the CPU,
// a disk or memory, whichever was longest; only PVE 9 measures it.
type Guests struct {
	show.Answer
	Sentence string `json:"sentence"`
	show.Page
	Items []GuestInUse `json:"items"`
	// Period is set by top --since. Items then hold averages.
	Period *BusyGuests `json:"period,omitempty"`
	// Inside is set by top for one guest or Docker host.
	Inside *workloads.Report `json:"inside,omitempty"`
	// Hint says how to get the addresses that are unknown.
	Hint string `json:"note,omitempty"`
	// Named is the subject of the guest that the text means, if it means only one.
	Named string `json:"-"`

	busiest bool   // they are compared by what they take of their nodes
	by      string // the order of the list
	view    *column.View
}

// A GuestInUse is one guest with what it uses. State is as in list_guests.
// CPURatio is of the guest's own CPUs.
type GuestInUse struct {
	Name      string   `json:"name"`
	VMID      int      `json:"vmid"`
	Type      string   `json:"type"`
	Node      string   `json:"node"`
	State     string   `json:"state"`
	Used      *int64   `json:"memory_used_bytes,omitempty"`
	Total     *int64   `json:"memory_total_bytes,omitempty"`
	CPURatio  *float64 `json:"cpu_ratio,omitempty"`
	CPUCount  *float64 `json:"cpu_count,omitempty"`
	Waits     *float64 `json:"waits_ratio,omitempty"`
	Addresses []string `json:"addresses"`
	// AddressAgeS is set if an address is remembered from an earlier call.
	AddressAgeS *int64 `json:"address_age_s,omitempty"`
	// StateAgeS is set if the guest's node could not be asked, so that State is pvestatd's last sample.
	StateAgeS *int64 `json:"state_age_s,omitempty"`
	// GuestRates are set by top.
	model.GuestRates

	// These are for the further columns.
	guest                              model.Guest
	config                             *parse.GuestConfig
	memoryColour                       show.Colour
	hasPools, lacksAddress, showsCores bool
}

// GuestsTool is the list of guests for people. Models have list_guests.
var GuestsTool = toolkit.Define("guests", "List guests with their state, usage and address",
	"Lists VMs and containers with their state, memory and CPU usage. An address that is remembered from an earlier command has its age. "+
		"Given one guest, it describes it as `pvelens show` does.",
	toolkit.Policy[guestListIn, *Guests]{ForPeople: true, Columns: column.Describe(guestColumns, "guest")},
	func(s *session.Session, in guestListIn) (*Guests, error) {
		out, err := peoplesGuests(s, in.View(), guestsIn{Text: in.Text, Node: in.Node, By: in.By}, in.State, true)
		if err == nil {
			out.by = in.By
			out.orderForScreen()
			out.Items, out.Page = show.Cut(out.Items, in.Offset, in.Limit)
			column.Record(guestColumns, out.view, out.Items)
		}
		return out, err
	})

// TopTool is the same list, the busiest first: why is a node slow?
var TopTool = toolkit.Define("top", "Show the busiest guests",
	"Lists running guests by CPU usage, memory usage, wait time, or disk or network traffic. Use it to find out why a node is slow, or with --since who was busy earlier. "+
		"Given a guest or Docker host, it shows the CPU, memory and limits of each container and service there.",
	toolkit.Policy[topIn, *Guests]{ForPeople: true},
	func(s *session.Session, in topIn) (*Guests, error) {
		in.By = cmp.Or(map[string]string{"node": "cpu", "disk": byDiskRate, "network": byNetworkRate}[in.By], in.By)
		if in.Since != "" || in.Until != "" {
			out, period, err := topSince(s, in.guestsIn, in.Since, in.Until)
			if err != nil {
				return nil, err
			}
			period.Guests, _ = show.Cut(period.Guests, in.Offset, in.Limit)
			out.Items, out.Page = show.Cut(out.Items, in.Offset, in.Limit)
			out.Period = period
			return out, nil
		}
		out, err := peoplesGuests(s, nil, in.guestsIn, "", false)
		if err != nil {
			return topOfDockerHost(s, in.guestsIn, err)
		}
		out.busiest, out.by, out.Hint = true, in.By, ""
		out.addRates(s, in.By)
		out.Sentence = cmp.Or(busiestNow(out.Items, in.By, in.comparison(s)), out.Sentence)
		out.Items = slices.DeleteFunc(out.Items, func(g GuestInUse) bool { return g.State != model.Running })
		out.lookInside(s, in.guestsIn)
		out.Items, out.Page = show.Cut(out.Items, in.Offset, in.Limit)
		return out, nil
	})

// A comparison says which guests a ranking leaves out.
type comparison struct{ isFiltered, isPartial bool }

func (in guestsIn) comparison(s *session.Session) comparison {
	return comparison{isFiltered: in.Text != "" || in.Node != "", isPartial: !s.IsComplete()}
}

// sentence limits a superlative to the guests that were compared.
func (c comparison) sentence(first GuestInUse, superlative string) string {
	text := fmt.Sprintf("%s on %s %s.", first.label(), first.Node, superlative)
	if c == (comparison{}) {
		return text
	}
	return fmt.Sprintf("Of the %sguests%s, %s", show.If(c.isFiltered, "matching "), show.If(c.isPartial, " that were measured"), text)
}

// busiestNow names the first of the ranked running guests. It is empty if there are none.
func busiestNow(all []GuestInUse, by string, compared comparison) string {
	mayBeInUse := show.Only(all, func(g GuestInUse) bool { return g.State != model.Stopped })
	ranked := show.Only(all, func(g GuestInUse) bool { return g.State == model.Running })
	compared.isPartial = compared.isPartial || len(ranked) < len(mayBeInUse)
	if len(ranked) == 0 {
		return ""
	}
	isUnmeasured := func(g GuestInUse) bool { return g.amount(by) < 0 }
	switch isRate := by == byDiskRate || by == byNetworkRate; {
	case isRate && !isUnmeasured(ranked[0]): // containers on ZFS never have a disk rate
		compared.isPartial = compared.isPartial || slices.ContainsFunc(ranked, isUnmeasured)
		if ranked[0].amount(by) == 0 {
			return "No " + by + " was measured."
		}
	case slices.ContainsFunc(ranked, isUnmeasured):
		return "The busiest guest is not known, because some guests have no usage data."
	case ranked[0].amount(by) == 0 && (by == "cpu" || by == "wait"):
		return "No " + show.Either(by == "cpu", "use of CPU", "waiting") + " was measured."
	}
	most := map[string]string{
		"cpu": "uses the most CPU", "memory": "uses the most memory", "wait": "waits longest for CPU, I/O or memory",
		byDiskRate: "has the most disk traffic", byNetworkRate: "has the most network traffic",
	}
	return compared.sentence(ranked[0], most[by])
}

func peoplesGuests(s *session.Session, view *column.View, in guestsIn, state string, asksVMs bool) (*Guests, error) {
	need := inventory.NeedConfigs | inventory.NeedLive
	if view.Names("pool") {
		need |= inventory.NeedPools
	}
	if view.Needs("autostart") {
		need |= inventory.NeedHA
	}
	inv, err := collect.ReadInventory(s, need)
	if err != nil {
		return nil, err
	}
	noteNames(view, inv)
	places, err := matchingGuests(s, inv, in)
	if err != nil {
		return nil, err
	}
	places = show.Only(places, func(p *inventory.Place) bool { return state == "" || p.Status == state })
	known := guestaddresses.Open(s, inv)
	known.ReadForList(places)
	listed := places
	if asksVMs {
		listed = askForAddresses(s, view, known, places)
	}
	known.Save()
	out := &Guests{Items: guestRows(s, view, known, listed, in.By), view: view}
	states := []string{model.Running, model.Stopped, model.Unknown}
	show.Sort(out.Items, func(a, b GuestInUse) int {
		switch in.By {
		case "name":
			return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
		case "vmid":
			return cmp.Compare(a.VMID, b.VMID)
		}
		return cmp.Or(slices.Index(states, a.State)-slices.Index(states, b.State), cmp.Compare(b.amount(in.By), a.amount(in.By)),
			cmp.Compare(a.Node, b.Node), cmp.Compare(a.Name, b.Name))
	})
	out.Items = column.Select(guestColumns, view, out.Items)
	out.Hint, out.Sentence = unknownAddressHint(s, known, placesOf(out.Items, places)), sumUp(out.Items)
	out.Named = namedGuest(inv, places, in.Text)
	if len(out.Items) == 0 && state != "" {
		out.Sentence = "No " + state + " guests found."
	}
	return out, nil
}

// askForAddresses asks the VMs whose addresses are unknown, as far as a view has a use for them. It returns the
// guests that may pass the view's filters.
func askForAddresses(s *session.Session, view *column.View, known guestaddresses.Directory, places []*inventory.Place) []*inventory.Place {
	if view.HasColumns() && !view.Needs("address") {
		return places
	}
	if view.Filters() && !view.Names("address") {
		places = placesOf(column.Select(guestColumns, view, guestRows(s, view, known, places, "")), places)
	}
	known.AskUnknownVMs(places)
	return places
}

// guestRows makes a row of each guest. by is their order.
func guestRows(s *session.Session, view *column.View, known guestaddresses.Directory, places []*inventory.Place, by string) []GuestInUse {
	j := toolkit.JudgeOf(s)
	return concurrent.Each(places, func(g *inventory.Place) GuestInUse {
		listed := known.Listed(g)
		row := GuestInUse{
			Name: g.Name, VMID: g.VMID, Type: g.Type, Node: g.Node, State: g.Status, StateAgeS: g.StatusAgeS,
			Addresses: listed.Addresses, AddressAgeS: listed.AgeS,
			Used: g.MemoryUsedBytes, Total: g.MemoryTotalBytes, CPURatio: g.CPURatio, CPUCount: g.CPUCount,
			guest: g.Guest, config: g.Config, hasPools: g.In.Has(inventory.NeedPools), showsCores: by == "cpu",
		}
		row.guest.GuestSetup = model.SetupOf(g.Config)
		row.guest.GuestOptions = optionsOf(g)
		row.lacksAddress = (!guestaddresses.IsStatic(g) || listed.IsUnknown) && row.knownAddresses() == nil
		if g.Type == "lxc" { // the figure of a VM includes its cache
			row.memoryColour = toolkit.ColourOfUsage(j, "GUEST_MEM_HIGH", g.Subject(), model.Ratio(row.Used, row.Total))
		}
		if g.Status == model.Running && (by != "node" && by != "" || view.Names("wait")) {
			row.Waits = longestWait(g.In.State.RRD.Guests[g.VMID])
		}
		return row
	})
}

// placesOf returns those of some guests that have a row.
func placesOf(rows []GuestInUse, all []*inventory.Place) []*inventory.Place {
	bySubject := model.Index(rows, func(g *GuestInUse) string { return g.guest.Subject() })
	return show.Only(all, func(p *inventory.Place) bool { return bySubject[p.Subject()] != nil })
}

// namedGuest returns the subject of the match that a text names exactly, or of the only one.
func namedGuest(inv *inventory.Inventory, matches []*inventory.Place, text string) string {
	if _, err := inv.Node(text); err == nil || text == "" {
		return ""
	}
	exact, _ := inv.Find(inventory.Text(text))
	for _, p := range matches {
		if len(matches) == 1 || exact != nil && exact.Subject() == p.Subject() {
			return p.Subject()
		}
	}
	return ""
}

// matchingGuests applies the node and text filters. Only an offline node that the filters
// select makes the result incomplete.
func matchingGuests(s *session.Session, inv *inventory.Inventory, in guestsIn) ([]*inventory.Place, error) {
	at, clusters, err := inv.Narrow(in.Node)
	if err != nil {
		return nil, err
	}
	// The text may name a node or a guest exactly; otherwise it is part of a name.
	node, _ := inv.Node(in.Text)
	guest, _ := inv.Find(inventory.Text(in.Text))
	var places []*inventory.Place
	var names []string
	for _, c := range clusters {
		selected := map[string]bool{}
		for _, g := range inv.Places(c) {
			if g.Template || !at.Wants(g.Node) {
				continue
			}
			names = append(names, g.Name)
			isGuest := guest != nil && guest.Subject() == g.Subject() || in.Text == fmt.Sprint(g.VMID)
			onNode := node != nil && node.Cluster == c && node.Node == g.Node
			if isGuest || onNode || lookup.ContainsFold(g.Name, in.Text) {
				places = append(places, g)
				selected[g.Node] = true
			}
		}
		if in.Text == "" {
			inventory.MissOfflineNodes(s, c, at.Node)
			continue
		}
		for name := range selected {
			inventory.MissOfflineNodes(s, c, name)
		}
	}
	if len(places) == 0 && in.Text != "" && node == nil {
		hint := cmp.Or(show.DidYouMean(in.Text, append(names, inv.Nodes()...)), toolkit.Suggestion(s, "find", "TEXT")+" also searches containers and addresses")
		return nil, session.Errorf(show.NotFound, "no guest or node matches %s", show.Quote(in.Text)).WithHint("%s", hint).
			Seeking(show.Sought{Kind: userinput.KindGuest, Name: in.Text})
	}
	return places, nil
}

// unknownAddressHint says how to get the addresses that no source has, or is empty.
func unknownAddressHint(s *session.Session, known guestaddresses.Directory, guests []*inventory.Place) string {
	var unasked, silent, agentless []string
	for _, p := range show.Only(guests, func(p *inventory.Place) bool { return known.Listed(p).IsUnknown }) {
		switch status, _ := p.Unreadable(); {
		case p.Type == "qemu" && status == model.PlaceAgentOff:
			agentless = append(agentless, show.ID(p.Name))
		case known.WasAsked(p):
			silent = append(silent, show.ID(p.Name))
		default:
			unasked = append(unasked, show.ID(p.Name))
		}
	}
	command := show.Either(len(s.Profile.PermittedNetworks) > 0, toolkit.ObserveCommand(s), toolkit.Suggestion(s, "services"))
	return show.Join(" ",
		show.If(unasked != nil, "To learn the missing addresses, run "+command+"."),
		show.If(silent != nil, "The last request for an address got none from "+show.Few(silent)+"; "+toolkit.Suggestion(s, "ip", "NAME")+" asks again."),
		show.If(agentless != nil, "A VM reports its address through the QEMU guest agent, which is not enabled for "+show.Few(agentless)+"."))
}

func (g GuestInUse) label() string { return show.Guest(g.Type, g.VMID, g.Name) }

// amount is what a guest takes of its node, -1 where it was not measured: a small guest
// that uses all it has slows nobody down.
func (g GuestInUse) amount(by string) float64 {
	switch {
	case by == "node":
		return 0
	case by == "cpu" && g.CPURatio != nil:
		return *g.CPURatio * model.ValueOr(g.CPUCount, 1)
	case by == "memory" && g.Used != nil:
		return float64(*g.Used)
	case by == "wait" && g.Waits != nil:
		return *g.Waits
	case by == "disk":
		return model.ValueOr(model.Ratio(g.guest.DiskUsedBytes, g.guest.DiskTotalBytes), -1)
	case by == byDiskRate:
		return float64(model.ValueOr(g.DiskRate(), -1))
	case by == byNetworkRate:
		return float64(model.ValueOr(g.NetworkRate(), -1))
	case by == "uptime":
		return float64(model.ValueOr(g.guest.UptimeS, -1))
	}
	return -1
}

// longestWait is the greatest of the three pressures, which pvestatd reports in percent.
func longestWait(r parse.RRDGuest) *float64 {
	var longest *float64
	for _, p := range []*float64{r.Pressure.CPUSome, r.Pressure.IOSome, r.Pressure.MemSome} {
		if p != nil && (longest == nil || *p/100 > *longest) {
			longest = show.Ptr(math.Round(*p*100) / 1e4)
		}
	}
	return longest
}

func sumUp(all []GuestInUse) string {
	if len(all) == 0 {
		return toolkit.NoGuests
	}
	if len(all) == 1 {
		return fmt.Sprintf("%s on %s: %s.", all[0].label(), all[0].Node, all[0].State)
	}
	count := map[string]int{}
	var unreported []string
	for _, g := range all {
		count[g.State]++
		if g.State == model.Unknown {
			unreported = show.AppendOnce(unreported, g.Node)
		}
	}
	parts := show.Each(slices.Sorted(maps.Keys(count)), func(state string) string {
		if state == model.Unknown {
			return fmt.Sprintf("%d unknown (on %s)", count[state], show.Few(unreported))
		}
		return fmt.Sprintf("%d %s", count[state], state)
	})
	return show.Many(len(all), "guest") + ": " + strings.Join(parts, ", ") + "."
}
