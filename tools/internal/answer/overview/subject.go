package overview

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/model/topology"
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
		return nil, locate.UnknownName("known machine, storage, stack, service or site", text, names)
	case len(matches) > 1 && rank(matches[0]) == rank(matches[1]):
		return nil, ask.Errorf(show.Ambiguous, "%s has several matches", show.Quote(text)).WithHint("choose one of %s", show.Few(idsOf(matches)))
	}
	return matches, nil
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

func effectOf(step topology.Step) effect {
	if step.Role == topology.Backups {
		return losesBackups
	}
	return show.Either(step.Required, stops, mayFail)
}

// blindSpots names the clients of the subject that no scan can find.
func (v *view) blindSpots() (notes []string) {
	for _, item := range show.Each(v.StopsWith(v.subject.ID), v.Item) {
		if ports := slices.Concat(item.Ports, item.UDPPorts); slices.Contains(ports, dnsPort) || slices.Contains(ports, dhcpPort) {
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

// isStopped is also true for what is in a stopped item, such as a site that is not probed.
func (v *view) isStopped(id topology.ID) bool {
	item := v.Item(id)
	return item != nil && (item.State == topology.Stopped || item.State == "" && v.isStopped(item.Parent))
}

// onlyBackupsOn names the guests that have backups, all of them on the lost items.
func (v *view) onlyBackupsOn(lost []topology.ID) (guests []string) {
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
	isRunning := func(id topology.ID) bool { return !v.isStopped(id) }
	stopped, isCounted := show.Only(v.StopsWith(id)[1:], isRunning), map[topology.ID]bool{}
	for _, item := range show.Each(stopped, v.Item) {
		isCounted[item.ID] = true
		if item.Kind == topology.Site {
			r.SitesThatStop = append(r.SitesThatStop, item.Link)
		}
	}
	steps := show.Only(v.NeededBy(id), func(s topology.Step) bool { return effectOf(s) != mayFail || !isCounted[s.Client] })
	r.DependsOn, r.NeededBy = v.group(v.Needs(id), false), v.group(steps, true)
	var affected []topology.ID
	affect := func(id topology.ID) {
		if !isCounted[id] {
			isCounted[id], affected = true, append(affected, id)
		}
	}
	for _, step := range steps {
		affect(step.Client)
		for _, item := range show.Each(v.Subtree(step.Client), v.Item) {
			if item.Kind == topology.Site && effectOf(step) == mayFail && v.Item(step.Client).Kind != topology.Node && !slices.Contains(r.SitesThatStop, item.Link) {
				r.SitesThatMayFail = show.AppendOnce(r.SitesThatMayFail, item.Link)
				affect(item.ID)
			}
		}
	}
	r.InShort = show.Join(" ", "Without "+withState(v.label(v.subject), v.subject.State)+", "+
		show.Either(len(stopped) > 0, v.tally(stopped)+" would stop.", "nothing else is known to stop."),
		show.If(len(affected) > 0, v.tally(affected)+" may be affected."),
		show.If(len(r.OnlyBackupsOf) > 0, "The only known backups of "+show.SomeOf(r.OnlyBackupsOf, "guest")+" depend on it."),
		show.If(len(steps) == 0, "No client outside it was found, but there may be some."))
}
