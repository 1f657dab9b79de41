package find

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"pvelens/tools/collect"
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/stackread"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

type findIn struct {
	toolkit.Common
	toolkit.Listed
	Text inventory.Text `json:"text" help:"name, VMID, tag, image, volume, path, IP address, MAC address, port, bridge, vlanN or device" required:"true" pos:"true" max:"100"`
}

// Finds is what was found under a text. NotSearched names places whose containers
// could not be looked through: what is looked for may be there.
type Finds struct {
	show.Answer
	Sentence string `json:"sentence"`
	show.Page
	Items           []Find   `json:"items"`
	NotSearched     []string `json:"not_searched"`
	MoreNotSearched int      `json:"more_not_searched,omitempty"`
	// Removed says what is left of each match that is a removed stack.
	Removed []string `json:"removed,omitempty"`

	enter   *judge.Remedy          // the command that opens a shell in the first guest
	unasked []model.ContainerPlace // what NotSearched begins with
}

// A Find is one guest, container, removed stack, service, node, storage, volume, site, interface, VLAN, device or reservation.
type Find struct {
	What  string `json:"what"`
	Name  string `json:"name"`
	Where string `json:"where"`
	State string `json:"state"`
	Why   string `json:"why,omitempty"` // what fits, where it is not the name
	VMID  int    `json:"vmid,omitempty"`
	Type  string `json:"type,omitempty"` // of a guest: lxc or qemu

	// condition is set where a screen has another word than State.
	condition model.Condition
}

// reservedAddress is the Find.What of an address that a DHCP server or Docker sets aside.
const reservedAddress = "reservation"

// FindTool searches everything for one text.
var FindTool = toolkit.Define("find", "Find a guest, container, image, address, port or tag",
	"Searches guests, Docker containers and volumes, nodes, storages, bridges, VLANs and PCI or USB devices at once. Use it to learn where something runs or what listens on a port. "+
		"In VMs, it sees only Docker's published ports.",
	toolkit.Policy[findIn, *Finds]{MaxBytes: toolkit.MaxList, FirstToGo: "NotSearched:5 Items:1", EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch}},
	func(s *session.Session, in findIn) (*Finds, error) {
		query, err := parseFindQuery(string(in.Text))
		if err != nil {
			return nil, err
		}
		places, inv, err := collect.FindDockerPlaces(s, "", "")
		if err != nil {
			return nil, err
		}
		f := &finder{s: s, inv: inv, query: query, owners: map[string]bool{}, published: map[string]bool{}, closed: map[string]bool{}}
		f.out = &Finds{Items: []Find{}, NotSearched: []string{}}
		if inv != nil { // a profile can have only Docker hosts
			for _, c := range inv.Clusters {
				f.searchCluster(c)
			}
		}
		var ofNodes equipment
		var scripted []scriptedApp
		concurrent.Together(
			func() { places = f.readContainers(places) },
			func() { ofNodes = f.readEquipment() },
			func() { scripted = f.readScriptedApps() },
			f.prefetchListeners,
		)
		answers := docker.Answers(places)
		for _, p := range model.Places(answers) {
			if p.Status != model.PlaceOK && p.Status != model.PlaceNoDocker {
				f.out.NotSearched = append(f.out.NotSearched, p.Text())
				f.out.unasked = append(f.out.unasked, p)
			}
		}
		containers := model.Containers(answers...)
		if inv != nil && query.address.IsValid() && len(f.owners) == 0 {
			f.searchKnownAddresses(answers)
		}
		f.searchDocker(containers)
		f.searchRemoved(stackread.Of(s, places, composefiles.WaitBriefly))
		mayBeName := !query.address.IsValid() && query.port.Number == 0
		if mayBeName {
			f.searchSites(answers)
		}
		if len(f.out.Items) == 0 && mayBeName {
			f.searchHostName(containers)
		}
		for _, app := range scripted {
			f.addGuest(app.guest, "has "+app.Name+" "+app.Version)
		}
		if query.isName() {
			f.searchKnownServices()
		}
		f.searchVolumes(containers)
		f.searchEquipment(ofNodes)
		if mayBeName {
			f.searchBindMounts(containers)
		}
		if inv != nil && f.query.port.Number != 0 {
			f.searchListeners()
		}
		f.addPossibleListeners()
		f.out.InShort = f.sentence()
		f.out.Sentence = show.Join(" ", f.out.InShort, f.portCaveat())
		f.out.Items, f.out.Page = show.Cut(f.out.Items, in.Offset, in.Limit)
		return f.out, nil
	})

// label names a match in a sentence.
func (f Find) label() string {
	if f.VMID != 0 {
		return show.Guest(f.Type, f.VMID, f.Name)
	}
	return f.What + " " + show.Either(f.What == "site", f.Name, f.shortName())
}

// shortLabel leaves room in a table for the path of a site, which tells its routes apart.
func (f Find) shortLabel() string {
	return show.Either(f.What == "site", uptime.LabelOf(f.Name), f.label())
}

func (l *Finds) isOnlyReserved() bool {
	return len(l.Items) == 1 && l.Total <= 1 && l.Items[0].What == reservedAddress
}

func (f *finder) sentence() string {
	items := f.out.Items
	if f.out.isOnlyReserved() {
		return items[0].Name + " is reserved: " + items[0].Why + "."
	}
	portUnused := f.query.hasHost() && f.query.port.Number != 0 && !f.listens && len(f.published) == 0
	if len(items) == 1 && portUnused {
		return fmt.Sprintf("Found %s. No listener on port %d was seen.", items[0].label(), f.query.port.Number)
	}
	if len(items) == 1 && len(f.out.Removed) == 1 {
		return "Found " + items[0].label() + ", which was removed."
	}
	if len(items) == 1 {
		return "Found " + items[0].label() + "."
	}
	if len(items) > 1 {
		return fmt.Sprintf("Found %d matches.", len(items))
	}
	if fate := lookup.Recall(f.s, string(f.query.text)); fate != "" {
		return fate
	}
	sentence := "Nothing matches " + show.Quote(string(f.query.text))
	if !f.s.IsComplete() || len(f.out.NotSearched) > 0 {
		sentence += " in what could be searched"
	}
	if f.query.address.IsValid() && f.query.port.Number == 0 && f.inv != nil { // only a node can probe
		return sentence + ". To probe the address, run " + toolkit.Suggestion(f.s, "ip", f.query.address.String()) + "."
	}
	if looksLikeVolume.MatchString(string(f.query.text)) {
		return sentence + ". For volumes that no container mounts, run " + toolkit.SuggestionWith(f.s, "--topic docker_disk", "list-workloads", "GUEST") + "."
	}
	if label := userinput.FirstLabel(string(f.query.text)); f.query.isName() && label != string(f.query.text) && f.inv != nil && f.guestNamed(label, label) != nil {
		return sentence + ". If it is a host name, run " + toolkit.Suggestion(f.s, "find", label) + "."
	}
	if f.query.isName() {
		return sentence + ". To search services too, run " + toolkit.Suggestion(f.s, "services", string(f.query.text)) + "."
	}
	return sentence + "."
}

// plainName is a text that needs no quotes in a suggested command.
var plainName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9._-]*$`)

func (q findQuery) isName() bool { return q.mac == "" && plainName.MatchString(string(q.text)) }

// portCaveat names the machines whose sockets a search for a port leaves out.
func (f *finder) portCaveat() string {
	port := f.query.port
	skippedHost := len(inventory.DockerHosts(f.s)) > 0 && (!f.query.hasHost() || len(f.owners)+len(f.published) == 0)
	where := show.Join(" and ", show.If(f.skippedVM, "VMs"), show.If(skippedHost, "Docker hosts"))
	if port.Number == 0 || f.isVMID || where == "" {
		return ""
	}
	services := toolkit.Suggestion(f.s, "services", fmt.Sprintf(":%d%s", port.Number, show.If(port.Protocol != "", "/"+port.Protocol)))
	return where + " were searched only for published container ports; " + services + " shows the others."
}

// Tables shows the matches.
func (l *Finds) Tables() []show.Table {
	hasReasons := slices.ContainsFunc(l.Items, func(f Find) bool { return f.Why != "" && f.What != containerVolume })
	match := func(f Find) string {
		if f.What == containerVolume { // a note has room for its mounts
			return ""
		}
		return cmp.Or(f.Why, show.If(hasReasons, show.Either(f.VMID == 0, "name", "name or ID")))
	}
	state := func(f Find) string { return cmp.Or(f.condition.Text(), f.State) }
	t := column.Table(l.Sentence, l.Items, column.List[Find]{
		{Name: "name", Value: Find.shortLabel}, {Name: "where"}, {Name: "state", Value: state}, {Name: "match", Value: match},
	})
	if l.isOnlyReserved() { // the row would repeat the sentence
		t = show.Table{Title: l.Sentence}
	}
	if l.Returned < l.Total {
		t = t.Noted(l.Page.Note("matches"))
	}
	volumes := show.Only(l.Items, func(f Find) bool { return f.What == containerVolume })
	t = t.Noted(show.Beside("Volume", show.Each(volumes, func(f Find) string { return f.shortName() + ": " + f.Why })...)...)
	t = t.Noted(show.Beside("Removed", l.Removed...)...)
	if l.enter != nil {
		for _, c := range l.enter.Commands {
			t = t.NotedCommand(cmp.Or(c.Instruction(), "Open a shell"), c.Line)
		}
	}
	unsearched := containers.UnsearchedMachines(l.unasked)
	if ofPorts := l.NotSearched[min(len(l.unasked), len(l.NotSearched)):]; len(ofPorts) > 0 {
		unsearched = append(unsearched, show.Few(ofPorts))
	}
	return []show.Table{t.Noted(show.Beside("Not searched", unsearched...)...)}
}
