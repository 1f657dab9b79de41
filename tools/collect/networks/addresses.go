package networks

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A DynamicNIC is a network device whose address is not in the configuration.
type DynamicNIC struct {
	Place    *inventory.Place
	Nic      parse.GuestNIC
	Anywhere bool // it may be on other networks too
}

// CheckPermitted refuses addresses and networks that the profile does not permit.
func CheckPermitted(s *session.Session, p netip.Prefix) error {
	if len(s.Profile.PermittedNetworks) == 0 {
		own := `"10.0.0.0/24"`
		if found := ReadOwn(s); len(found) > 0 {
			own = `"` + strings.Join(show.Texts(found), `", "`) + `"`
		}
		return session.Errorf(show.Config, "profile %s has no permitted_networks, so no address can be checked", s.Profile.Name).
			WithHint("below [profiles.%s], add the line: permitted_networks = [%s]", s.Profile.Name, own)
	}
	for _, n := range s.Profile.PermittedNetworks {
		if n.Contains(p.Addr()) && n.Bits() <= p.Bits() {
			return nil
		}
	}
	what := p.String()
	if p.IsSingleIP() {
		what = p.Addr().String()
	}
	return session.Errorf(show.InvalidArgument, "%s is outside permitted_networks of profile %s", what, s.Profile.Name).
		WithHint("permitted networks: %s; after adding one, check the profile with `pvelens doctor`", strings.Join(show.Texts(s.Profile.PermittedNetworks), ", "))
}

// ReadOwn are the networks in which the nodes have addresses on bridges and VLANs,
// as far as nodes answer, and the private ones in which guests are configured: what
// permitted_networks would name.
func ReadOwn(s *session.Session) []netip.Prefix {
	inv, err := collect.ReadInventory(s, inventory.NeedConfigs)
	if err != nil {
		return nil
	}
	sites, _ := inventory.ChooseSites(s, inv, "")
	links := concurrent.Each(sites, func(at inventory.Site) []parse.Link {
		e, err := at.Cluster.At(at.Node)
		if err != nil {
			return nil
		}
		return session.Told(s, e, "addresses", parse.Links, s.Note).Value
	})
	var out []netip.Prefix
	for _, l := range slices.Concat(links...) {
		if l.Kind != "bridge" && l.Kind != "vlan" || parse.VirtualInterface(l.Name) {
			continue
		}
		for _, a := range l.Addresses {
			network := a.Prefix.Masked()
			if isPermittable(network) && !slices.Contains(out, network) {
				out = append(out, network)
			}
		}
	}
	for _, p := range guestPrefixes(inv) {
		isCovered := slices.ContainsFunc(out, func(network netip.Prefix) bool { return network.Contains(p.Addr()) })
		if p.Addr().IsPrivate() && isPermittable(p) && !isCovered {
			out = append(out, p.Masked())
		}
	}
	show.Sort(out, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	return out
}

func isPermittable(p netip.Prefix) bool {
	isSmall := p.Addr().Is4() && p.Bits() >= 16 || p.Addr().Is6() && p.Bits() >= 64
	return isSmall && !p.IsSingleIP() && !p.Addr().IsLinkLocalUnicast()
}

// guestPrefixes returns the static addresses of guests, those in the smallest networks first.
func guestPrefixes(inv *inventory.Inventory) (all []netip.Prefix) {
	for _, p := range slices.Concat(show.Each(inv.Clusters, inv.Places)...) {
		if p.Config != nil && !p.Template {
			for _, nic := range p.Config.Current.NICsAndIPConfigs() {
				all = append(all, nic.Prefixes()...)
			}
		}
	}
	show.Sort(all, func(a, b netip.Prefix) int { return b.Bits() - a.Bits() })
	return all
}

// ParseSegment reads a bridge, or a VLAN of one as Linux names it: vmbr0.20. "" is
// none.
func ParseSegment(text string) (*model.Segment, error) {
	if text == "" {
		return nil, nil
	}
	bridge, tag, tagged := strings.Cut(text, ".")
	vlan, err := strconv.ParseInt(tag, 10, 64)
	if tagged && (err != nil || vlan < 1 || vlan > 4094) || bridge == "" {
		return nil, session.Errorf(show.InvalidArgument, "bridge must be a bridge such as vmbr0, or a VLAN of one such as vmbr0.20")
	}
	return &model.Segment{Bridge: bridge, VLAN: vlan}, nil
}

// MaxObserved is how many guests are asked for their addresses in one call.
const MaxObserved = 24

func ModeText(n parse.GuestNIC) string {
	for _, mode := range []string{n.IPv4Mode, n.IPv6Mode} {
		if mode != "" && mode != "static" {
			return n.Key + " " + mode
		}
	}
	return n.Key + ", configured in the guest"
}

// ReadInterfaces asks one running guest for its interfaces.
func ReadInterfaces(s *session.Session, p *inventory.Place) ([]parse.GuestInterface, error) {
	if p.Status != model.Running {
		return nil, session.Errorf(show.NotFound, "its state is %s", p.Status)
	}
	e, err := p.In.At(p.Node)
	if err != nil {
		return nil, err
	}
	form, out := p.Type+"-interfaces", []byte(nil)
	if p.Type == "lxc" {
		if out, err = s.Ask(s.Ctx, e, form, p.Node, fmt.Sprint(p.VMID)); err != nil {
			return nil, err
		}
	} else {
		if _, reason := p.Unreadable(); reason != "" {
			return nil, session.Errorf(show.Unsupported, "%s", reason)
		}
		said, trouble, err := p.Routes(s).Ask(e, form, p.Node, fmt.Sprint(p.VMID))
		if err != nil {
			return nil, err
		}
		if said.Exit != 0 {
			if bad := session.Failure(said); trouble == parse.OtherTrouble && bad != nil {
				return nil, bad // such as missing rights, which are no fault of the agent
			}
			return nil, session.Errorf(show.Unsupported, "the guest agent is not responding (%v)", trouble)
		}
		out = said.Stdout
	}
	found, notes, err := parse.GuestInterfaces(out)
	if err != nil {
		return nil, session.Unread(form, err)
	}
	if len(notes) > 0 {
		return found, session.Errorf(show.Internal, "some of its interfaces could not be read")
	}
	return found, nil
}

func ParseAddress(s string) (netip.Addr, error) {
	a, err := userinput.Address(s)
	if err != nil {
		return a, session.Errorf(show.InvalidArgument, "address must be an IPv4 or IPv6 address such as 10.0.0.9")
	}
	if a = a.Unmap(); a.Zone() != "" || a.IsMulticast() || a.IsUnspecified() || a.IsLoopback() || a.IsLinkLocalUnicast() {
		return a, session.Errorf(show.InvalidArgument, "address must be a unicast address of a network, without a zone")
	}
	return a, nil
}

// Choose are the permitted networks, or the one that is asked for.
func Choose(s *session.Session, arg string) ([]netip.Prefix, error) {
	if arg == "" {
		if len(s.Profile.PermittedNetworks) == 0 {
			return nil, CheckPermitted(s, netip.Prefix{})
		}
		return s.Profile.PermittedNetworks, nil
	}
	p, err := userinput.Network(arg)
	if err != nil {
		return nil, session.Errorf(show.InvalidArgument, "network must be in CIDR notation, such as 10.0.0.0/24")
	}
	return []netip.Prefix{p.Masked()}, CheckPermitted(s, p.Masked())
}

// Sightings are who had which address lately, as this process saw it: a machine that
// is off for an hour keeps its address, although the kernel's table forgets it, and
// our own question makes it forget sooner.
type Sightings struct {
	mu   sync.Mutex
	seen map[netip.Addr]sighting
}

// SightingsOf returns those of a profile.
func SightingsOf(f *session.Fleet) *Sightings { return session.Kept[Sightings](&f.Memory) }

type sighting struct {
	at time.Time
	by model.Holder
}

// How long an address is remembered, and how many are.
const (
	sightingsLast = 24 * time.Hour
	maxSightings  = 20000
)

// Remember notes who has which address at a time.
func (s *Sightings) Remember(now time.Time, holders []model.Holder) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen == nil {
		s.seen = map[netip.Addr]sighting{}
	}
	for _, h := range holders {
		if _, known := s.seen[h.Address]; known || len(s.seen) < maxSightings {
			h.Source, h.Detail = "memory", fmt.Sprintf("was seen at %s: %s", show.At(now.Unix()), h.Detail)
			s.seen[h.Address] = sighting{now, h}
		}
	}
}

// Of returns who had an address lately.
func (s *Sightings) Of(a netip.Addr, now time.Time) []model.Holder {
	s.mu.Lock()
	defer s.mu.Unlock()
	if seen, ok := s.seen[a]; ok && now.Sub(seen.at).Abs() < sightingsLast {
		return []model.Holder{seen.by}
	}
	return nil
}
