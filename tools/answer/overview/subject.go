package overview

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// rank decides between items of one name. The profile's own machines come first.
func rank(item *topology.Item) int {
	return slices.Index([]topology.Kind{topology.Storage, topology.Stack, topology.Service, topology.Site, topology.Device}, item.Kind)
}

// find returns the items that a text names, the one that is meant first.
func (v *view) find(text string) (matches []*topology.Item, _ error) {
	var names []string
	for _, item := range show.Each(v.Subtree("")[1:], v.Item) {
		if item.Kind == topology.Network {
			continue
		}
		names = append(names, item.Name)
		if string(item.ID) == text {
			return []*topology.Item{item}, nil
		}
		if v.isNamed(item, strings.TrimSuffix(text, "/")) {
			matches = append(matches, item)
		}
	}
	show.Sort(matches, func(a, b *topology.Item) int { return rank(a) - rank(b) })
	switch {
	case len(matches) == 0:
		return nil, session.AsError(locate.UnknownName("known machine, storage, stack, service or site", text, names)).Seeking(locate.SoughtBy(text))
	case len(matches) > 1 && rank(matches[0]) == rank(matches[1]):
		return nil, inventory.Ambiguous(text, show.Each(matches, v.choice)...)
	}
	return matches, nil
}

func (v *view) choice(item *topology.Item) show.Choice {
	return show.Choice{Argument: string(item.ID), Label: v.label(item)}
}

// isNamed also accepts a name after that of something around the item, as in apps/wiki.
func (v *view) isNamed(item *topology.Item, text string) bool {
	names := []string{
		item.Name, item.Label, item.Address, string(item.Kind) + "/" + item.Name, string(item.Kind) + " " + item.Name,
		show.If(item.VMID != 0, strconv.Itoa(item.VMID)), show.If(item.Kind == topology.Site, item.Link),
	}
	if short, _, hasOwner := strings.Cut(item.Name, "@"); hasOwner { // a user or a namespace
		names = append(names, short, string(item.Kind)+"/"+short)
	}
	isOwn := func(text string) bool {
		return text != "" && slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, text) })
	}
	if i := strings.LastIndexByte(text, '/'); i > 0 && isOwn(text[i+1:]) {
		for outer := item; outer != nil; outer = v.Item(outer.Parent) {
			if outer.Cluster == text[:i] || outer != item && v.isNamed(outer, text[:i]) {
				return true
			}
		}
	}
	return isOwn(text)
}

func idsOf(items []*topology.Item) []string {
	return show.Each(items, func(item *topology.Item) string { return string(item.ID) })
}

// blindSpots names the clients of the subject that no scan can find.
func (v *view) blindSpots() (notes []string) {
	for _, item := range show.Each(v.StopsWith(v.subject.ID), v.Item) {
		if listensOn(item, dnsPort) || listensOn(item, dhcpPort) {
			notes = append(notes, v.label(item))
		}
	}
	if notes != nil {
		notes = []string{show.Few(notes) + " may serve DNS or DHCP to any machine on the network."}
	}
	if v.subject.Kind == topology.Storage {
		notes = append(notes, "Templates, backups of removed guests, and directories that VMs use through virtiofs or that a node exports are not followed.")
	}
	return notes
}

// onlyBackupsOn names the guests that have backups, all of them on the lost items.
func (v *view) onlyBackupsOn(lost []topology.ID) (guests []string) {
	if !slices.ContainsFunc(lost, func(id topology.ID) bool { return v.Item(id).Kind == topology.Storage }) {
		return nil
	}
	survives := func(storage topology.ID) bool { return !slices.Contains(lost, storage) }
	for _, item := range show.Each(v.Subtree("")[1:], v.Item) {
		if len(item.BackupStorages) > 0 && !slices.ContainsFunc(item.BackupStorages, survives) {
			guests = append(guests, v.label(item))
		}
	}
	return guests
}

// addImpact says what the subject needs, and what happens without it.
func (v *view) addImpact(r *Report) {
	id := v.subject.ID
	r.Subject, r.OpenProblems = id, v.problemsOf(v.Subtree(id))
	r.OnlyBackupsOf = v.onlyBackupsOn(v.StopsWith(id))
	impact := v.Without(id)
	r.SitesThatStop, r.SitesThatMayFail = v.URLs(impact.Stopped), v.URLs(impact.Affected)
	r.DependsOn, r.NeededBy = v.group(v.Needs(id), false), v.group(impact.Steps, true)
	r.InShort = v.impactSentence(impact, r.OnlyBackupsOf)
}

// ImpactSentence is how overview begins its answer about an item of a graph.
func ImpactSentence(graph topology.Graph, id topology.ID) string {
	v := &view{Graph: graph, subject: graph.Item(id)}
	return v.impactSentence(v.Without(id), v.onlyBackupsOn(v.StopsWith(id)))
}

func (v *view) impactSentence(impact topology.Impact, onlyBackupsOf []string) string {
	return show.Join(" ", "Without "+qualified(v.label(v.subject), show.If(v.subject.State != topology.Up, v.subject.Shown().Word()))+", "+
		show.Either(len(impact.Stopped) > 0, v.tally(impact.Stopped)+" would stop.", "nothing else is known to stop."),
		show.If(len(impact.Affected) > 0, v.tally(impact.Affected)+" may be affected."), v.networkLosses(impact.Steps),
		show.If(len(onlyBackupsOf) > 0, "The only known backups of "+show.SomeOf(onlyBackupsOf, "guest")+" depend on it."),
		show.If(len(impact.Steps) == 0, "No client outside it was found, but there may be some."))
}

// networkLosses has a sentence each for quorum, gateways and DNS.
func (v *view) networkLosses(steps []topology.Step) (text string) {
	if slices.ContainsFunc(steps, func(s topology.Step) bool { return s.Role == topology.Quorum }) {
		text = "The cluster would lose quorum."
	}
	lost := v.StopsWith(v.subject.ID)
	ofMachines := show.Only(steps, func(s topology.Step) bool {
		return (s.Role == topology.DNS || s.Role == topology.Gateway) && s.Source != topology.Observed &&
			isMachine(v.Item(s.Client)) && !v.IsOff(s.Client) && slices.Contains(lost, s.Server)
	})
	for predicate, same := range show.Groups(ofMachines, func(s topology.Step) string {
		if s.Effect == topology.HasAnother {
			return " would still have another DNS server."
		}
		return " would " + show.If(s.Source == topology.Inferred, "probably ") + "have no " + string(s.Role) + "."
	}) {
		clients := show.Each(same, func(s topology.Step) topology.ID { return s.Client })
		slices.Sort(clients)
		text = show.Join(" ", text, v.tally(slices.Compact(clients))+predicate)
	}
	return text
}
