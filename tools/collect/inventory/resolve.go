package inventory

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// rememberNames keeps the names of an inventory for completions.
func rememberNames(s *session.Session, inv *Inventory) {
	names := map[string][]string{"node": inv.Nodes()}
	for _, c := range inv.Clusters {
		if c.Cluster != nil {
			for _, storage := range c.Cluster.Storages {
				names["storage"] = append(names["storage"], storage.ID)
			}
		}
		for _, g := range model.Guests(c.View(inv), false) {
			names["guest"] = append(names["guest"], strconv.Itoa(g.VMID), g.Name)
		}
	}
	AddKnown(s, names)
}

// AddKnown replaces the given lists of names, and keeps the others.
func AddKnown(s *session.Session, names map[string][]string) {
	for len(names) > 0 {
		old, merged := s.Known.Load(), map[string][]string{}
		maps.Copy(merged, model.ValueOr(old, nil))
		maps.Copy(merged, names)
		if s.Known.CompareAndSwap(old, &merged) {
			return
		}
	}
}

// Label is a cluster's name in rows and subjects: none for the only one.
func (inv *Inventory) Label(c *Cluster) string {
	return show.If(len(inv.Clusters) > 1, c.Name)
}

// View is what rows of a cluster's guests and nodes are made from.
func (c *Cluster) View(inv *Inventory) model.ClusterView {
	return model.ClusterView{Name: inv.Label(c), State: c.State, Configs: c.Configs, Live: c.Live, StateAges: c.stateAges, Pools: c.poolOf, HA: c.haOf, HAState: c.Ha}
}

// index finds the pool and the HA state of each guest, once for all views.
func (c *Cluster) index() {
	c.poolOf, c.haOf = map[int]string{}, map[string]string{}
	for _, p := range c.Pools {
		for _, id := range p.VMIDs {
			c.poolOf[id] = p.Name
		}
	}
	if c.Ha != nil && c.Ha.Manager != nil {
		for _, svc := range c.Ha.Manager.Services {
			c.haOf[svc.SID] = svc.State
		}
	}
}

// A place is a guest and where it is.
type Place struct {
	model.Guest
	In     *Cluster
	Config *parse.GuestConfig // nil when configurations were not read
}

// Places are a cluster's guests, by VMID.
func (inv *Inventory) Places(c *Cluster) []*Place {
	return show.Each(model.Guests(c.View(inv), true), func(g model.Guest) *Place { return &Place{Guest: g, In: c, Config: c.Config(g.VMID)} })
}

// Find returns the one guest that an argument names, in any spelling of [userinput.Guest], or
// else by its entry in docker_hosts.
func (inv *Inventory) Find(arg Text) (*Place, error) {
	guest, err := inv.findByOwnName(arg)
	if err != nil {
		if merged := inv.guestOfHost(string(arg)); merged != nil {
			return merged, nil
		}
	}
	return guest, err
}

func (inv *Inventory) findByOwnName(arg Text) (*Place, error) {
	ref, err := userinput.Guest(string(arg))
	if err != nil {
		return nil, session.Errorf(show.InvalidArgument, "%v", err)
	}
	clusters, err := inv.clustersNamed(ref.Cluster)
	if err != nil { // it may be NODE/VMID
		site, nodeErr := inv.Node(ref.Cluster)
		if nodeErr != nil || ref.Node != "" {
			return nil, err
		}
		clusters = []*Cluster{site.Cluster}
		ref.Node = site.Node
	}
	guests := slices.Concat(show.Each(clusters, inv.Places)...)
	matches, err := withName(guests, ref)
	if len(matches) == 0 && err == nil {
		matches, err = withVMID(guests, ref)
	}
	if err != nil {
		return nil, err
	}
	if len(matches) == 0 {
		return nil, guestNotFound(ref, clusters, guests)
	}
	if ref.Node != "" {
		if matches, err = inv.onNode(matches, ref.Node); err != nil {
			return nil, err
		}
	}
	if len(matches) > 1 {
		return nil, Ambiguous(string(arg), show.Each(matches, (*Place).Choice)...)
	}
	return matches[0], nil
}

// clustersNamed returns the cluster with that name, or all clusters for "".
func (inv *Inventory) clustersNamed(name string) ([]*Cluster, error) {
	named := show.Only(inv.Clusters, func(c *Cluster) bool { return name == "" || strings.EqualFold(c.Name, name) })
	if name != "" && len(named) == 0 {
		names := show.Each(inv.Clusters, func(c *Cluster) string { return c.Name })
		return nil, session.Errorf(show.NotFound, "no cluster named %q", name).WithHint("clusters: %s", strings.Join(names, ", "))
	}
	return named, nil
}

func withName(guests []*Place, ref userinput.GuestRef) ([]*Place, error) {
	named := show.Only(guests, func(p *Place) bool { return ref.Name != "" && strings.EqualFold(p.Name, ref.Name) })
	if ref.Type == "" || ref.VMID != 0 { // the type is then a part of the name, as in vm102
		return named, nil
	}
	typed := show.Only(named, func(p *Place) bool { return p.Type == string(ref.Type) })
	if len(named) > 0 && len(typed) == 0 {
		return nil, session.Errorf(show.NotFound, "no %s is called %s; that name belongs to %s",
			show.Either(ref.Type == userinput.LXC, "CT", "VM"), show.ID(ref.Name), named[0].Who())
	}
	return typed, nil
}

func withVMID(guests []*Place, ref userinput.GuestRef) ([]*Place, error) {
	numbered := show.Only(guests, func(p *Place) bool { return p.VMID == ref.VMID })
	typed := show.Only(numbered, func(p *Place) bool { return ref.Type == "" || p.Type == string(ref.Type) })
	if len(numbered) > 0 && len(typed) == 0 {
		actual := numbered[0]
		return nil, session.Errorf(show.InvalidArgument, "there is no %s; that VMID belongs to %s",
			show.Guest(string(ref.Type), ref.VMID, ""), show.Guest(actual.Type, actual.VMID, actual.Name))
	}
	return typed, nil
}

// onNode keeps the guests that are on the node. It is an error if none is.
func (inv *Inventory) onNode(guests []*Place, node string) ([]*Place, error) {
	there := show.Only(guests, func(p *Place) bool {
		_, name := inv.within(node)
		site, err := inv.Node(p.In.Name + "/" + name)
		return err == nil && site.Node == p.Node
	})
	if len(there) == 0 {
		g := guests[0]
		return nil, session.Errorf(show.InvalidArgument, "%s is on %s, not on %s", show.Guest(g.Type, g.VMID, g.Name), g.Node, node).
			WithHint("omit the node, or use %s", g.Node)
	}
	return there, nil
}

func guestNotFound(ref userinput.GuestRef, clusters []*Cluster, guests []*Place) error {
	const listHint = "list_guests shows all guests"
	if ref.VMID != 0 {
		return session.Errorf(show.NotFound, "no guest %d", ref.VMID).Seeking(show.Sought{Kind: userinput.KindGuest, Name: strconv.Itoa(ref.VMID)}).WithHint(listHint)
	}
	names := show.Each(guests, func(p *Place) string { return p.Name })
	e := session.Errorf(show.NotFound, "no guest %s", ref.Name).WithHint("%s", cmp.Or(show.DidYouMean(ref.Name, names), listHint))
	e.Sought = show.Sought{Kind: userinput.KindGuest, Name: ref.Name}
	if slices.ContainsFunc(clusters, func(c *Cluster) bool { return !c.Has(NeedConfigs) }) {
		e.Message += " among the names that could be read"
	}
	return e
}

// StorageID returns the ID of the storage that an argument names, in any letter case.
// The inventory must have been read with NeedCluster.
func (inv *Inventory) StorageID(arg string) (string, error) {
	name := strings.TrimPrefix(strings.TrimSpace(arg), "storage/")
	var ids []string
	var unread error
	for _, c := range inv.Clusters {
		unread = cmp.Or(unread, c.Unread(NeedCluster))
		if c.Cluster == nil {
			continue
		}
		for _, st := range c.Cluster.Storages {
			ids = show.AppendOnce(ids, st.ID)
		}
	}
	matches := show.Only(ids, func(id string) bool { return strings.EqualFold(id, name) })
	switch {
	case slices.Contains(ids, name):
		return name, nil
	case len(matches) == 1:
		return matches[0], nil
	case len(matches) > 1:
		return "", Ambiguous(arg, show.Each(matches, func(id string) show.Choice {
			return show.Choice{Kind: userinput.KindStorage, Argument: "storage/" + id, Label: "storage " + show.ID(id)}
		})...)
	case unread != nil:
		return "", session.Wrapf(unread, "could not read the storage configuration")
	}
	return "", session.Errorf(show.NotFound, "no storage named %s", arg).
		WithHint("%s", cmp.Or(show.DidYouMean(name, ids), "storages are: "+strings.Join(show.IDs(ids), ", ")))
}

// Storage returns the ID of the storage that [CLUSTER/]storage/[NODE/]ID, NODE/ID, "ID on NODE" or ID names,
// and as much of its site as the argument has.
func (inv *Inventory) Storage(arg string) (id string, at Site, err error) {
	clusterPrefix := ""
	for _, c := range inv.Clusters {
		if rest, ok := strings.CutPrefix(arg, c.Name+"/storage/"); ok {
			arg, clusterPrefix, at.Cluster = rest, c.Name+"/", c
		}
	}
	name, node, ok := strings.Cut(arg, " on ")
	if !ok {
		node, name = path.Split(strings.TrimPrefix(arg, "storage/"))
	}
	if node != "" {
		site, err := inv.Node(clusterPrefix + strings.TrimSuffix(node, "/"))
		if err != nil {
			return "", Site{}, err
		}
		at = *site
	}
	id, err = inv.StorageID(name)
	return id, at, err
}

func (c *Cluster) Config(vmid int) *parse.GuestConfig { return model.ConfigOf(c.Configs, vmid) }

// within returns the clusters that an argument can mean, and what it names there: CLUSTER/
// before a name chooses one.
func (inv *Inventory) within(arg string) ([]*Cluster, string) {
	if i := strings.LastIndexByte(arg, '/'); i > 0 {
		if one := show.Only(inv.Clusters, func(c *Cluster) bool { return strings.EqualFold(c.Name, arg[:i]) }); len(one) > 0 {
			return one, arg[i+1:]
		}
	}
	return inv.Clusters, arg
}

// A site is one node and its cluster.
type Site struct {
	Cluster *Cluster
	Node    string
}

// Nodes names all nodes of all clusters.
func (inv *Inventory) Nodes() (all []string) {
	for _, c := range inv.Clusters {
		all = append(all, c.Nodes()...)
	}
	return all
}

// Node returns the node that an argument names: its PVE name, SSH destination or
// full domain name, exactly or in another letter case. CLUSTER/ before it
// chooses one of several clusters.
func (inv *Inventory) Node(arg string) (*Site, error) {
	clusters, name := inv.within(withoutNodeKind(arg))
	same := []func(string, string) bool{
		func(a, b string) bool { return a == b },
		strings.EqualFold,
		func(node, arg string) bool { return strings.EqualFold(node, session.ShortName(arg)) },
	}
	for _, eq := range same {
		var hits []Site
		for _, c := range clusters {
			for _, n := range c.Nodes() {
				if eq(n, name) || slices.ContainsFunc(c.members[n], func(m *member) bool { return eq(m.Dest, name) }) {
					hits = append(hits, Site{c, n})
				}
			}
		}
		if len(hits) == 1 {
			return &hits[0], nil
		}
		if len(hits) > 1 {
			return nil, Ambiguous(name, show.Each(hits, inv.NodeChoice)...)
		}
	}
	return nil, session.Errorf(show.NotFound, "no node named %s", arg).WithHint("nodes are: %s", strings.Join(inv.Nodes(), ", "))
}

// withoutNodeKind turns the subject [CLUSTER/]node/NAME into [CLUSTER/]NAME.
func withoutNodeKind(arg string) string {
	parts := strings.Split(strings.TrimSpace(arg), "/")
	if kind := len(parts) - 2; kind >= 0 && strings.EqualFold(parts[kind], "node") {
		parts = slices.Delete(parts, kind, kind+1)
	}
	return strings.Join(parts, "/")
}

// Text is an argument that is text; an integer is taken as text.
type Text string
