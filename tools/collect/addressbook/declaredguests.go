package addressbook

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/profiles"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A StoppedGuest keeps addresses from being free until it is read, or declared in no_other_addresses.
type StoppedGuest struct {
	Who string
	// Known are the addresses that stay taken after a declaration.
	Known []netip.Addr
	Entry profiles.DeclaredGuest

	outdated []string // the profile's entries that Entry replaces
}

// Undeclared returns the stopped guests that could have one of some addresses, by VMID.
func (b *Book) Undeclared(addresses ...netip.Addr) []StoppedGuest {
	return b.undeclaredIn(show.Each(addresses, b.view))
}

// UndeclaredAnywhere is [Book.Undeclared] for an address whose network is unknown, which a guest on any bridge could have.
func (b *Book) UndeclaredAnywhere() []StoppedGuest {
	b.recall() // for the addresses that are known
	views := []model.AddressView{{Address: netip.IPv4Unspecified()}}
	if slices.ContainsFunc(b.s.Profile.PermittedNetworks, func(n netip.Prefix) bool { return n.Addr().Is6() }) {
		views = append(views, model.AddressView{Address: netip.IPv6Unspecified()})
	}
	return b.undeclaredIn(views)
}

// PermittedSubnets returns the first address of each permitted network, and of each known subnet in one.
func (b *Book) PermittedSubnets() []netip.Addr {
	permitted := b.s.Profile.PermittedNetworks
	subnets := show.Only(b.Networks, func(n netip.Prefix) bool { return slices.ContainsFunc(permitted, n.Overlaps) })
	return show.Each(slices.Concat(permitted, subnets), netip.Prefix.Addr)
}

func (b *Book) undeclaredIn(views []model.AddressView) []StoppedGuest {
	var places []*inventory.Place
	for _, v := range views {
		guests, _ := b.unchecked(v)
		places = append(places, guests...)
	}
	places = show.Only(b.places, func(p *inventory.Place) bool {
		return isDeclarable(p) && slices.Contains(places, p) && !b.awaitsTasks(p)
	})
	show.Sort(places, func(x, y *inventory.Place) int { return x.VMID - y.VMID })
	return show.Each(places, func(p *inventory.Place) StoppedGuest {
		outdated := show.Only(b.Declared.NoOtherAddresses, func(g profiles.DeclaredGuest) bool {
			return g.VMID == p.VMID && !slices.ContainsFunc(b.places, func(other *inventory.Place) bool { return other != p && mismatch(g, other) == "" })
		})
		return StoppedGuest{Who: p.Who(), Known: b.addressesOf(p), Entry: b.entryFor(p), outdated: show.Texts(outdated)}
	})
}

// awaitsTasks reports whether a guest's entry could not be checked, so that a new one would not help.
func (b *Book) awaitsTasks(p *inventory.Place) bool {
	return slices.ContainsFunc(b.Declared.NoOtherAddresses, func(g profiles.DeclaredGuest) bool {
		return mismatch(g, p) == "" && b.replacement(p, g) == tasksUnread
	})
}

// CanCheckDeclarations is false if a stopped guest's entry would not apply, because a task log is unreadable.
func (b *Book) CanCheckDeclarations() bool {
	return !slices.ContainsFunc(b.places, func(p *inventory.Place) bool { return isDeclarable(p) && !b.tasksOf(p).areRead })
}

// HasUncheckedGuests reports whether a guest could have an address, although nothing shows it.
func (b *Book) HasUncheckedGuests(a netip.Addr) bool {
	guests, _ := b.unchecked(b.view(a))
	return len(guests) > 0
}

// Declare returns a profile's no_other_addresses with some more guests.
func Declare(profile *profiles.Profile, guests []StoppedGuest) []string {
	entries := show.Texts(profile.NoOtherAddresses)
	for _, g := range guests {
		entries = slices.DeleteFunc(entries, func(entry string) bool { return slices.Contains(g.outdated, entry) })
	}
	return append(entries, show.Each(guests, func(g StoppedGuest) string { return g.Entry.String() })...)
}

func (b *Book) addressesOf(p *inventory.Place) []netip.Addr {
	subject := holderOf(p, "", parse.GuestNIC{}).Subject
	return show.Only(b.known(b.s.Profile.PermittedNetworks...), func(a netip.Addr) bool {
		return slices.ContainsFunc(b.holdersOf(a), func(h model.Holder) bool {
			return h.Subject == subject && h.Cluster == p.In.Name && h.Aside == ""
		})
	})
}

// isDeclarable is false for a hibernated guest, which wakes up with the lease that it had.
func isDeclarable(p *inventory.Place) bool { return p.Status == model.Stopped && !p.Asleep() }

var notInName = regexp.MustCompile(`[^\w.-]`)

func entryName(p *inventory.Place) string {
	return cmp.Or(notInName.ReplaceAllString(p.Name, "_"), "-")
}

// networkDevices are those that could give a guest an address.
func networkDevices(p *inventory.Place) []string {
	devices := show.Each(p.Config.Current.AllNICs(), func(n parse.GuestNIC) string { return strings.ToLower(cmp.Or(n.MAC, n.Key)) })
	for _, d := range p.Config.Current.Devices {
		if strings.HasPrefix(d.Key, "hostpci") {
			devices = append(devices, d.Key)
		}
	}
	return devices
}

func (b *Book) entryFor(p *inventory.Place) profiles.DeclaredGuest {
	now := model.ValueOr(p.In.State.RRD.Guests[p.VMID].Time, b.s.Begun.Unix())
	at := max(now, model.ValueOr(p.Config.Current.CreatedAt, 0))
	return profiles.DeclaredGuest{VMID: p.VMID, Name: entryName(p), Devices: networkDevices(p), At: time.Unix(at, 0)}
}

// mismatch says why a guest's configuration is not the one that was declared, or returns "".
func mismatch(g profiles.DeclaredGuest, p *inventory.Place) string {
	switch {
	case g.VMID != p.VMID:
		return "it has another VMID"
	case !strings.EqualFold(g.Name, entryName(p)):
		return "it has another name"
	case slices.ContainsFunc(networkDevices(p), func(device string) bool { return !slices.Contains(g.Devices, device) }):
		return "it has another network device"
	case model.ValueOr(p.Config.Current.CreatedAt, 0) > g.At.Unix():
		return "it was created later"
	}
	return ""
}

// declarationOf reports whether the profile rules out further addresses of a guest. If an entry has its
// VMID or name but does not apply, objection says why.
func (b *Book) declarationOf(p *inventory.Place) (applies bool, objection string) {
	if !isDeclarable(p) {
		return false, ""
	}
	for _, g := range b.Declared.NoOtherAddresses {
		if g.VMID != p.VMID && (objection != "" || !strings.EqualFold(g.Name, entryName(p))) {
			continue
		}
		why := mismatch(g, p)
		if why == "" {
			why = b.replacement(p, g)
		}
		if why == "" {
			return true, ""
		}
		objection = why
	}
	return false, objection
}

// unchecked returns the guests that could have an address, although nothing shows it.
func (b *Book) unchecked(v model.AddressView) (guests []*inventory.Place, reasons []string) {
	return b.unreadGuests(v, func(p *inventory.Place) bool {
		applies, _ := b.declarationOf(p)
		return !applies
	})
}

// ruledOut returns the guests that only their declaration keeps from being unchecked.
func (b *Book) ruledOut(v model.AddressView) []*inventory.Place {
	guests, _ := b.unreadGuests(v, func(p *inventory.Place) bool {
		applies, _ := b.declarationOf(p)
		return applies
	})
	return guests
}

// notices say why the declarations for some guests do not apply, once for each cause.
func (b *Book) notices(guests []*inventory.Place) (all []string) {
	objectionTo := func(p *inventory.Place) string {
		_, objection := b.declarationOf(p)
		return objection
	}
	for objection, alike := range show.Groups(guests, objectionTo) {
		if objection != "" {
			all = append(all, "no_other_addresses does not apply to "+labelsOf(alike)+": "+show.If(len(alike) > 1, "for each, ")+objection)
		}
	}
	return all
}
