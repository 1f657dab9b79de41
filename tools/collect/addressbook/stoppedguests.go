package addressbook

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/networks"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file decides which guests could have an address although they cannot answer a probe, and words that doubt.

// unreadGuests returns those of the wanted guests that cannot answer a probe, and may have addresses that were never read.
func (b *Book) unreadGuests(v model.AddressView, isWanted func(*inventory.Place) bool) (guests []*inventory.Place, reasons []string) {
	closed := slices.Concat(b.closed, show.Either(v.Address.Is4(), b.closedInIPv4, nil))
	for _, d := range b.onSegment(v, closed) {
		if !slices.Contains(guests, d.Place) && isWanted(d.Place) && b.mayHideOwnAddress(d, guestaddresses.FamilyOf(v.Address)) {
			guests = append(guests, d.Place)
		}
	}
	withContainers := show.Only(b.places, func(p *inventory.Place) bool {
		isCandidate := p.Status != model.Running && !slices.Contains(guests, p) && b.isAttached(p, v)
		return isCandidate && b.mayHideContainers(p) && isWanted(p)
	})
	reasons = slices.Concat(
		describeUnread(guests, "addresses configured inside it are unknown", "addresses configured inside them are unknown"),
		describeUnread(withContainers, "it may have Docker containers with addresses of their own", "they may have Docker containers with addresses of their own"),
	)
	return append(guests, withContainers...), reasons
}

// mayHideOwnAddress reports whether a device that gets no address from Proxmox may have one that was not read.
func (b *Book) mayHideOwnAddress(d *networks.DynamicNIC, family guestaddresses.Source) bool {
	p := d.Place
	if p.Type == "qemu" { // even a new one may have an imported disk, with the settings of another machine
		return !b.directory.ReadInLastRun(p, family, d.Nic) || !b.hasReadLastContainers(p)
	}
	if b.directory.ReadInLastRun(p, family, d.Nic) {
		return false
	}
	return mayIgnoreNetworkFiles(p.Config.Current) || !b.hasNeverRun(p)
}

// mayHideContainers reports whether a guest that does not run may have containers that were not read.
func (b *Book) mayHideContainers(p *inventory.Place) bool {
	switch {
	case b.directory.HadRuntime(p):
		return !b.hasReadLastContainers(p)
	case !canRunDocker(p), b.hasNeverRun(p):
		return false
	case isMeantForDocker(p):
		return !b.hasReadLastContainers(p)
	}
	// Nearly every guest could run Docker. If each had to be read after each start, hardly any address would be free.
	readAt, wasRead := b.directory.ContainersReadAt(p)
	return !wasRead || b.mayBeReplacedSince(p, readAt)
}

func (b *Book) hasReadLastContainers(p *inventory.Place) bool {
	return b.directory.ReadInLastRun(p, guestaddresses.Containers, parse.GuestNIC{})
}

// canRunDocker is false for an LXC guest without nesting, even a privileged one, since its containers could not
// mount /proc and /sys. Windows is never searched for containers, so no reading would end a doubt about it.
func canRunDocker(p *inventory.Place) bool {
	if p.Type == "qemu" {
		return !p.RunsWindows()
	}
	mayNest := func(cfg parse.GuestSettings) bool {
		hasOwnProfile := !slices.Contains([]string{"", "generated"}, cfg.RawLXC.AppArmorProfile)
		return model.MayNest(cfg) || hasOwnProfile
	}
	return mayNest(p.Config.Current) || p.Config.Pending != nil && mayNest(p.Config.Pending.Settings)
}

var containerWord = regexp.MustCompile(`(?i)docker|podman|portainer|dockge|komodo|compose`)

// isMeantForDocker reports whether a guest's settings, name or tags suggest that it gets Docker sooner or later.
func isMeantForDocker(p *inventory.Place) bool {
	cfg := p.Config.Current
	isNamedForIt := containerWord.MatchString(p.Name) || slices.ContainsFunc(cfg.Tags, containerWord.MatchString)
	return isNamedForIt || p.Type == "lxc" && model.IsPreparedForDocker(cfg)
}

// isAttached reports whether a guest has a device on the network of an address, or had containers
// there, as it can through a VLAN of its own.
func (b *Book) isAttached(p *inventory.Place, v model.AddressView) bool {
	nics := show.Each(p.Config.Current.AllNICs(), func(n parse.GuestNIC) *networks.DynamicNIC {
		return &networks.DynamicNIC{Place: p, Nic: n, Anywhere: len(n.Trunks) > 0 || p.Type == "lxc" && n.Bridge == ""}
	})
	return len(b.onSegment(v, nics)) > 0 || slices.ContainsFunc(b.directory.Of(p), func(seen guestaddresses.Sighting) bool {
		isOfDocker := seen.Source == guestaddresses.Containers || seen.Source == guestaddresses.Networks
		return isOfDocker && b.subnetOf(v.Address).Contains(seen.Address)
	})
}

// describeUnread gives a doubt once for each state that the guests are in.
func describeUnread(guests []*inventory.Place, aboutOne, aboutSeveral string) (reasons []string) {
	for state, alike := range show.Groups(guests, silentStateOf) {
		named := alike[:min(len(alike), mostLabelled)]
		reasons = append(reasons, state.describe(named)+"; "+show.Either(len(named) == 1, aboutOne, aboutSeveral))
		for further := range slices.Chunk(alike[len(named):], mostLabelled) {
			reasons = append(reasons, state.describe(further)+" too")
		}
	}
	return reasons
}

// A silentState says why guests cannot answer a probe.
type silentState struct{ ofOne, ofSeveral string }

func (s silentState) describe(guests []*inventory.Place) string {
	return labelsOf(guests) + " " + show.Either(len(guests) == 1, s.ofOne, s.ofSeveral)
}

func silentStateOf(p *inventory.Place) silentState {
	switch {
	case p.Status == model.Unknown:
		return silentState{"is in an unknown state", "are in an unknown state"}
	case p.Asleep():
		return silentState{"is suspended", "are suspended"}
	case p.Status != model.Running:
		return silentState{"is " + p.Status, "are " + p.Status}
	case slices.ContainsFunc(p.Config.Current.AllNICs(), func(n parse.GuestNIC) bool { return n.LinkDown }):
		return silentState{"has its link down", "have their links down"}
	}
	return silentState{"has just started", "have just started"}
}

// mostLabelled is the number of guests in one reason.
const mostLabelled = 24

// labelsOf names guests so that a reason fits into [show.MaxText] beside them. Many get only their VMIDs.
func labelsOf(guests []*inventory.Place) string {
	const mostBytes = 160
	if labels := show.JoinWithAnd(show.Each(guests, func(p *inventory.Place) string { return p.Who() })); len(labels) <= mostBytes {
		return labels
	}
	vmids := show.Each(guests, func(p *inventory.Place) string { return strconv.Itoa(p.VMID) })
	if len(vmids) > mostLabelled {
		vmids = append(vmids[:mostLabelled], fmt.Sprintf("%d more", len(guests)-mostLabelled))
	}
	return "guests " + show.JoinWithAnd(vmids)
}

// doubtAbout names guests in one sentence. It returns "" unless they are all stopped.
func doubtAbout(guests []*inventory.Place) string {
	kind := show.Either(guests[0].Type == "qemu", "VM", "guest")
	for _, p := range guests {
		if p.Status != model.Stopped {
			return ""
		}
		if p.Type != guests[0].Type {
			kind = "guest"
		}
	}
	counts := strings.Fields("One Two Three Four Five Six Seven Eight")
	subject := show.Many(len(guests), "stopped "+kind)
	if len(guests) <= len(counts) {
		subject = counts[len(guests)-1] + " stopped " + kind + show.If(len(guests) > 1, "s")
	}
	return subject + " could have it: " + namesOf(guests) + "."
}

func namesOf(guests []*inventory.Place) string {
	const mostNamed = 8
	names := show.Each(guests, func(p *inventory.Place) string { return show.ID(p.Name) })
	if len(names) <= mostNamed {
		return show.JoinWithAnd(names)
	}
	return show.Few(names)
}
