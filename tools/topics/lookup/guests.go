package lookup

import (
	"slices"
	"strings"

	"pvelens/tools/collect/inspect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

// GuestIn is the argument that names one guest.
type GuestIn struct {
	Guest inventory.Text `json:"guest" help:"VMID, exact name, or CLUSTER/VMID" required:"true" pos:"true"`
}

// MachineNamed returns a node or guest. The error for an unknown name lists theirs and otherNames.
func MachineNamed(inv *inventory.Inventory, name inventory.Text, otherNames ...string) (inspect.Target, error) {
	guest, guestErr := inv.Find(name)
	site, nodeErr := inv.Node(string(name))
	switch {
	case guestErr == nil && nodeErr == nil:
		return inspect.Target{}, inventory.Ambiguous(string(name), guest.Choice(), inv.NodeChoice(*site))
	case guestErr == nil:
		return inspect.Target{Site: inventory.Site{Cluster: guest.In, Node: guest.Node}, Guest: guest}, nil
	case nodeErr == nil:
		return inspect.Target{Site: *site}, nil
	case session.AsError(nodeErr).Code == show.Ambiguous:
		return inspect.Target{}, nodeErr
	case session.AsError(guestErr).Code != show.NotFound && !strings.HasPrefix(string(name), "/"): // a path is meant for name
		return inspect.Target{}, guestErr
	}
	guests := show.Each(toolkit.InventoryGuests(inv), func(g model.Guest) string { return g.Name })
	return inspect.Target{}, locate.UnknownName("node or guest", string(name), slices.Concat(inv.Nodes(), otherNames, guests))
}

// GuestAndNode returns the guest and the node that the arguments name, and the clusters where
// they are; only is the guest's VMID, 0 without one. Of a guest that is gone archives and
// tasks may be left, so its number will do.
func GuestAndNode(inv *inventory.Inventory, guest inventory.Text, node string) (only int, at inventory.Site, clusters []*inventory.Cluster, err error) {
	if at, clusters, err = inv.Narrow(node); err != nil || guest == "" {
		return 0, at, clusters, err
	}
	p, err := inv.Find(guest)
	if err == nil {
		return p.VMID, at, show.Only(clusters, func(c *inventory.Cluster) bool { return c == p.In }), nil
	}
	ref, invalid := userinput.Guest(string(guest))
	if invalid != nil || session.AsError(err).Code != show.NotFound || ref.VMID < 1 {
		return 0, at, nil, err
	}
	return ref.VMID, at, clusters, nil
}

// Guests returns the guests that the arguments choose, each with its configuration,
// by cluster and VMID.
func Guests(s *session.Session, inv *inventory.Inventory, guest inventory.Text, node string) ([]*inventory.Place, error) {
	if guest != "" {
		p, err := inv.Find(guest)
		if err != nil {
			return nil, err
		}
		at, _, err := inv.Narrow(node)
		if err != nil {
			return nil, err
		}
		if err := RequireOnNode(p, at); err != nil {
			return nil, err
		}
		inventory.MissOldFiles(s, p.In)
		if _, err := inventory.ReadConfig(s, p); err != nil {
			return nil, err
		}
		return []*inventory.Place{p}, nil
	}
	at, clusters, err := inv.Narrow(node)
	var places []*inventory.Place
	for _, c := range clusters {
		places = append(places, inventory.PlacesOf(s, inv, c)...)
	}
	return slices.DeleteFunc(places, func(p *inventory.Place) bool { return !at.Wants(p.Node) }), err
}

// RequireOnNode refuses a guest that was named together with a node other than its own.
func RequireOnNode(p *inventory.Place, at inventory.Site) error {
	if at.Wants(p.Node) {
		return nil
	}
	return session.Errorf(show.InvalidArgument, "%s is on node %s, not %s", show.Guest(p.Type, p.VMID, p.Name), p.Node, at.Node)
}

// NamesOnlyAGuest reports whether a name that was given as a node is meant as a guest's, as in
// `pvelens updates 101`.
func NamesOnlyAGuest(inv *inventory.Inventory, name string) bool {
	if _, _, err := inv.Narrow(name); err == nil {
		return false
	}
	if _, err := inv.Find(inventory.Text(name)); err == nil || session.Digits(name) {
		return true
	}
	guests := show.Each(toolkit.InventoryGuests(inv), func(g model.Guest) string { return g.Name })
	return len(show.Near(name, guests)) > 0 && len(show.Near(name, inv.Nodes())) == 0
}
