package scan

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Subjects returns the subject of everything that the scan saw, healthy or not, sorted.
func (r *Result) Subjects() []string {
	seen := map[string]bool{}
	for _, f := range r.Findings {
		seen[f.Subject] = true
	}
	for _, check := range r.Record.Checks {
		if check.Scope == judge.ScopeProfile {
			continue
		}
		for _, outcome := range check.Outcomes {
			seen[outcome.Subject] = true
		}
	}
	for _, runtime := range r.Runtimes {
		for project := range model.Projects(runtime.Containers) {
			seen[runtime.Place.Subject(project)] = true
		}
	}
	for _, c := range r.Clusters {
		for _, subject := range c.subjects() {
			seen[subject] = true
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

// subjects returns the storages, pools, disks and backup jobs of a cluster.
func (c *Cluster) subjects() []string {
	var subjects []string
	for _, st := range c.Storages {
		subjects = append(subjects, model.StorageSubject(c.Facts.Name, st.Node, st.Storage, st.Shared))
	}
	for _, job := range c.Backups.Jobs {
		subjects = append(subjects, c.Facts.Subject("job", job.Job))
	}
	for _, component := range c.Components {
		switch component.Kind {
		case model.ComponentDisk:
			subjects = append(subjects, c.Facts.Subject("node", component.Node, component.Name))
		case model.ComponentZPool, model.ComponentThin:
			subjects = append(subjects, c.Facts.Subject("storage", component.Node, component.Name))
		}
	}
	return subjects
}

// FindingsAbout returns the findings about everything that a name refers to: a guest with its
// stacks, a node with its disks and storages, or any part of a subject. An empty name selects
// all findings, and an unknown name is an error.
func (r *Result) FindingsAbout(name string) ([]judge.Finding, error) {
	name = strings.TrimSpace(name)
	onlyCluster := len(r.Clusters) == 1 && strings.EqualFold(name, r.Clusters[0].Of.Name) && !r.Clusters[0].Of.Lone
	if name == "" || onlyCluster {
		return r.Findings, nil
	}
	guest, guestErr := r.Inv.Find(inventory.Text(name))
	node, _ := r.Inv.Node(name)
	storage, _ := r.Inv.StorageID(name)
	matches := func(subject string) bool {
		thing := model.ThingOf(subject)
		isGuest := guest != nil && thing.Guest() == guest.Subject()
		isNode := node != nil && thing.Cluster == r.Inv.Label(node.Cluster) && thing.Name == node.Node
		isStorage := storage != "" && thing.Kind == "storage" && cmp.Or(thing.Part, thing.Name) == storage
		return isGuest || isNode || isStorage || judge.SubjectContains(subject, name)
	}
	known := storage != "" || slices.ContainsFunc(r.Subjects(), matches)
	guestCode := show.NotFound
	if guestErr != nil {
		guestCode = session.AsError(guestErr).Code
	}
	sharedGuestName := guestCode == show.Ambiguous && slices.ContainsFunc(r.Guests, func(g model.Guest) bool {
		return strings.EqualFold(g.Name, name)
	})
	switch {
	case known && !sharedGuestName:
		return show.Only(r.Findings, func(f judge.Finding) bool { return matches(f.Subject) }), nil
	case guestCode != show.NotFound:
		return nil, guestErr
	}
	return nil, r.unknownSubject(name)
}

// GuestFindingsOn returns the findings about a node's guests, which FindingsAbout leaves out.
// It returns nil if name is not a node.
func (r *Result) GuestFindingsOn(name string) []judge.Finding {
	node, err := r.Inv.Node(name)
	if err != nil {
		return nil
	}
	return show.Only(r.Findings, func(f judge.Finding) bool {
		thing := model.ThingOf(f.Subject)
		return thing.Cluster == r.Inv.Label(node.Cluster) && r.Record.GuestNodes[thing.Guest()] == node.Node
	})
}

func (r *Result) unknownSubject(name string) error {
	names := show.Each(r.Guests, func(g model.Guest) string { return g.Name })
	for _, subject := range r.Subjects() {
		if thing := model.ThingOf(subject); thing.Kind != "guest" {
			names = append(names, cmp.Or(thing.Part, thing.Name))
		}
	}
	lastSegment := name[strings.LastIndexByte(name, '/')+1:]
	hint := cmp.Or(show.DidYouMean(lastSegment, names), "list_guests, list_nodes and list_storage show the names")
	return session.Errorf(show.NotFound, "no guest, node, storage or other subject named %s", name).WithHint("%s", hint)
}
