package setup

import (
	"context"
	"net/netip"

	"pvelens/tools/collect"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
)

// Reportable is what the reports on guests, stacks and addresses would find.
type Reportable struct {
	Guests, Templates, Stacks, Containers int
	// NotSearched names the running machines that may have further containers, with the reason.
	NotSearched []string
	// Unreached has the cause and the step for each node on which nothing could be read.
	Unreached []show.Problem
	// WithoutDHCPRange is the main IPv4 network if its DHCP range is unknown, and otherwise invalid.
	WithoutDHCPRange netip.Prefix
	// Leases are those that were seen in that network, in order.
	Leases []netip.Addr
	// Undeclared are the stopped guests that keep addresses from being free.
	Undeclared []addressbook.StoppedGuest
}

// DiscoverReportable reads the profile's machines once. It probes and pings nothing.
func DiscoverReportable(ctx context.Context, backend *session.Backend) (Reportable, error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return Reportable{}, err
	}
	defer s.Close()
	book, err := addressbook.Read(s, "")
	if err != nil {
		return Reportable{}, err
	}
	places, inv, err := collect.FindDockerPlaces(s, "", "")
	if err != nil {
		return Reportable{}, err
	}
	var found Reportable
	for _, e := range inv.Unplaced {
		found.addUnreached(e.Dest, inventory.AwaitNode(s, e))
	}
	for _, c := range inv.Clusters {
		for _, node := range c.Nodes() {
			_, err := c.At(node)
			found.addUnreached(node, err)
		}
		for _, p := range inv.Places(c) {
			found.Guests += model.BoolInt(!p.Template)
			found.Templates += model.BoolInt(p.Template)
		}
	}
	if networks := s.Profile.PermittedNetworks; len(networks) > 0 {
		book.Observe() // a guest may serve DHCP
		main := book.MainNetwork(networks)
		if main.Addr().Is4() && book.NeedsRange(main.Addr()) {
			found.WithoutDHCPRange, found.Leases = main, book.Leases(main)
		}
		found.Undeclared = book.Undeclared(book.PermittedSubnets()...)
	}
	answers := docker.Answers(docker.ReadContainers(s, places))
	for _, a := range answers {
		found.Containers += len(a.Containers)
		for name := range model.Projects(a.Containers) {
			found.Stacks += model.BoolInt(name != "")
		}
	}
	isOn := func(p model.ContainerPlace) bool { return p.Status != model.PlaceGuestStopped }
	found.NotSearched = containers.UnsearchedMachines(show.Only(model.Places(answers), isOn))
	return found, nil
}

// FindStoppedGuests returns the stopped guests that keep an address from being free, in any network. isComplete is
// false if a failed read may have hidden others, or keeps an entry from applying.
func FindStoppedGuests(ctx context.Context, backend *session.Backend) (guests []addressbook.StoppedGuest, isComplete bool, err error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return nil, false, err
	}
	defer s.Close()
	book, err := addressbook.Read(s, "")
	if err != nil {
		return nil, false, err
	}
	return book.UndeclaredAnywhere(), !book.HasFailedRead() && book.CanCheckDeclarations(), nil
}

func (r *Reportable) addUnreached(node string, err error) {
	if err != nil {
		p := show.Problem(*session.AsError(err))
		p.Node, p.Unreached = node, true
		show.Scrub(&p)
		r.Unreached = append(r.Unreached, p)
	}
}
