package changes

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/watch"
	"pvelens/tools/userinput"
)

// savedChanges answers what_changed from the saved scans and the outages of sites, when no cluster
// can be read. It returns that failure itself if neither exists.
func savedChanges(s *session.Session, in whatChangedIn, out *ChangeList, since time.Time, sites outages, outage error) (*ChangeList, error) {
	if !watch.IsOutage(outage) {
		return nil, outage
	}
	folder := history.Folder(s.History)
	last := lastScanOfACluster(folder)
	if last == nil && len(sites.urls) > 0 && in.Guest == "" && in.Node == "" {
		s.Miss("", outage)
		return sites.alone(s, in.Listed, "changes other than outages: no node can be read"), nil
	}
	if last == nil {
		return nil, outage
	}
	node, err := savedNode(last, in.Node)
	if err != nil {
		return nil, err
	}
	guests, err := savedGuests(last, in.Guest, node)
	if err != nil {
		return nil, err
	}
	s.Miss("", outage)

	t := lookTeller{names: map[string]string{}, renamed: map[string]int64{}}
	if len(last.Clusters) == 1 {
		t.only = last.Clusters[0].Name + "/"
	}
	for _, subject := range savedSubjects(last, "guest") {
		t.names[strings.TrimPrefix(subject, t.only)] = last.Facts[subject]["name"]
	}
	if node != "" || in.Guest != "" {
		sites = sites.at(func(subject string) bool {
			if in.Guest != "" {
				return slices.Contains(guests, t.only+subject)
			}
			thing := model.ThingOf(subject)
			return node == show.Either(thing.Kind == "node", thing.Name, last.Facts[t.only+subject]["node"])
		})
	}
	t.outages = sites
	_, unseen := t.compareSaved(folder, since, sites.until)
	events := slices.DeleteFunc(t.events, func(e model.Event) bool {
		otherNode := node != "" && e.Node != node && e.Subject != model.HostSubject(node)
		otherGuest := in.Guest != "" && !slices.Contains(guests, t.only+model.ThingOf(e.Subject).Guest())
		return e.Unix < since.Unix() || otherNode || otherGuest
	})
	out.Unseen = append(slices.Concat(out.Unseen, unseen, t.untold), "the nodes' own logs, and changes after "+show.At(last.At().Unix())+": no node can be read")
	out.setEvents(s, events, sites, in.Listed)
	return out, nil
}

func lastScanOfACluster(folder history.Folder) *history.Look {
	for _, entry := range slices.Backward(folder.List()) {
		if scan, err := folder.Read(entry); err == nil && len(scan.Clusters) > 0 {
			return scan
		}
	}
	return nil
}

// savedSubjects lists the nodes or guests of a saved scan.
func savedSubjects(scan *history.Look, kind string) []string {
	return show.Only(slices.Sorted(maps.Keys(scan.Facts)), func(subject string) bool {
		thing := model.ThingOf(subject)
		return thing.Kind == kind && thing.Part == ""
	})
}

// savedNode resolves a node filter, which may be empty, in a saved scan.
func savedNode(scan *history.Look, arg string) (string, error) {
	if arg == "" {
		return "", nil
	}
	var names []string
	for _, subject := range savedSubjects(scan, "node") {
		node := model.ThingOf(subject)
		if strings.EqualFold(arg, node.Name) || strings.EqualFold(arg, node.Cluster+"/"+node.Name) {
			return node.Name, nil
		}
		names = append(names, node.Name)
	}
	return "", session.Errorf(show.NotFound, "no node can be read, and the last saved scan has no node %s", show.ID(arg)).
		WithHint("nodes: %s", show.Few(names))
}

// savedGuests resolves a guest filter, which may be empty, to subjects of a saved scan.
func savedGuests(scan *history.Look, arg inventory.Text, node string) ([]string, error) {
	if arg == "" {
		return nil, nil
	}
	ref, err := userinput.Guest(string(arg))
	if err != nil {
		return nil, session.Errorf(show.InvalidArgument, "%v", err)
	}
	node = cmp.Or(node, ref.Node)
	agrees := func(given, actual string) bool { return given == "" || strings.EqualFold(given, actual) }
	var matches, names []string
	for _, subject := range savedSubjects(scan, "guest") {
		guest := model.ThingOf(subject)
		facts := scan.Facts[subject]
		if !agrees(ref.Cluster, guest.Cluster) || !agrees(node, facts["node"]) {
			continue
		}
		named := ref.Name != "" && strings.EqualFold(ref.Name, facts["name"])
		numbered := ref.VMID == guest.VMID() && agrees(string(ref.Type), facts["type"])
		if named || numbered {
			matches = append(matches, subject)
		}
		names = append(names, facts["name"])
	}
	if len(matches) == 0 {
		return nil, session.Errorf(show.NotFound, "no node can be read, and the last saved scan has no guest %s", show.Join(" on ", show.ID(string(arg)), node)).
			WithHint("%s", cmp.Or(show.DidYouMean(ref.Name, names), "omit the filter to see all saved changes"))
	}
	return matches, nil
}
