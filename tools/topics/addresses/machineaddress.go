package addresses

import (
	"net/netip"
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/guestaddresses"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/model"
	"pvelens/tools/model/description"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// machineAddress is the result of `ip NAME`.
type machineAddress struct {
	show.Answer
	Subject   string   `json:"subject"`
	Addresses []string `json:"addresses"`
	// AddressAgeS is set if an address is remembered from an earlier call.
	AddressAgeS *int64            `json:"address_age_s,omitempty"`
	NICs        []description.NIC `json:"nics,omitempty"`
}

func (r *machineAddress) Tables() []show.Table {
	return []show.Table{{Title: r.InShort, Notes: show.Each(r.NICs, description.NIC.Text)}}
}

// Summary is the whole answer, which is short.
func (r *machineAddress) Summary() show.Table { return r.Tables()[0] }

// Proven returns the machine's addresses.
func (r *machineAddress) Proven() (addresses []string, isAll, hasCaveat bool) {
	return r.Addresses, len(r.Addresses) > 0, r.AddressAgeS != nil
}

// MachineAddressTool gives the address of a machine, or of the one that runs something. Models have find.
var MachineAddressTool = toolkit.Define("ip", "Show the address of a machine", "Shows the IP addresses of a guest, node or container.",
	toolkit.Policy[lookup.NameIn, *machineAddress]{ForPeople: true},
	func(s *session.Session, in lookup.NameIn) (*machineAddress, error) {
		inv, match, err := lookup.FindDescribable(s, in.Name)
		if err != nil {
			return nil, err
		}
		m := match.Machine
		if m == nil || match.Kind == userinput.KindStorage {
			return nil, session.Errorf(show.InvalidArgument, "%s is a %s", show.ID(match.Name), match.Kind).WithHint("run %s", toolkit.Suggestion(s, "show", match.Name))
		}
		out, who := &machineAddress{Subject: m.Subject, Addresses: []string{}}, m.Who
		if !match.IsMachine() || m.Guest == nil {
			directory := locate.Open(s, inv, nil)
			m = directory.Machine(m.Subject)
			directory.Enter(m)
		}
		if !match.IsMachine() {
			who = show.ID(match.Name) + whereabouts(match, m) + m.AsPlace() + ", which"
		}
		var note string
		switch own := onLAN(s, m, match.Services); {
		case own != nil:
			out.Addresses, note = addressesOfContainers(s, inv, own)
			isRunning := slices.ContainsFunc(own, func(c services.Service) bool { return c.State == services.Running })
			who = show.ID(match.Name) + m.AsPlace() + show.If(!isRunning, " is not running, and")
		case m.Guest != nil:
			listed := AddressesOfGuest(s, inv, m.Guest)
			out.AddressAgeS, out.NICs, note = listed.AgeS, description.NICsOf(m.Guest.Config), listed.Note()
			for _, text := range listed.Addresses {
				if _, err := netip.ParseAddr(text); err == nil { // unlike "by DHCP"
					out.Addresses = append(out.Addresses, text)
				}
			}
			who += show.If(m.Guest.Status == model.Stopped, " is stopped, and")
			who += show.If(m.Guest.Status == model.Unknown, " is in an unknown state, and")
		case len(m.Addresses) > 0:
			out.Addresses = show.Texts(m.OuterAddresses())
		case m.Docker == nil:
			if member := m.Site.Cluster.State.Members.Find(m.Site.Node); member != nil && member.IP != "" {
				out.Addresses = []string{member.IP}
			}
		}
		out.InShort = who + " has " + description.AddressText(out.Addresses, out.AddressAgeS) + "."
		if len(out.Addresses) == 0 {
			out.InShort = who + " has no known address."
			incompleteBecause(s, out.InShort)
		}
		out.InShort = show.Join(" ", out.InShort, note)
		return out, nil
	})

// whereabouts says "runs" only of what this call has seen to run on the machine.
func whereabouts(match locate.Match, m *locate.Machine) string {
	seen := show.Only(m.Services, func(s services.Service) bool { return locate.Find(match.Services, s.Unit) != nil })
	switch {
	case slices.ContainsFunc(seen, func(s services.Service) bool { return s.State == services.Running }):
		return " runs"
	case len(seen) > 0:
		return " is not running. It is"
	}
	return " is"
}

// onLAN returns those of some containers that have an address of their own, or had one when they last worked.
func onLAN(s *session.Session, m *locate.Machine, containers []services.Service) []services.Service {
	remembered, _ := baseline.Known(s.Isolated())
	known := services.FindLANContainers([]services.Host{m.Host}, remembered)
	return show.Only(m.Services, func(c services.Service) bool {
		return locate.Find(containers, c.Unit) != nil && known.Has(m.Subject, c.Unit)
	})
}

// addressesOfContainers leaves out the address of a stopped one if a guest or node has taken it over, and says so.
func addressesOfContainers(s *session.Session, inv *inventory.Inventory, containers []services.Service) (addresses []string, note string) {
	listed := guestaddresses.Listing{Addresses: []string{}}
	for _, c := range show.Only(containers, func(c services.Service) bool { return c.LANAddress.IsValid() }) {
		var holder string
		if c.State != services.Running && inv != nil {
			known := guestaddresses.Open(s, inv)
			known.ReadFromNodes(guestaddresses.Guests(inv))
			holder = known.HolderOf(c.LANAddress)
		}
		if holder == "" {
			listed.Addresses = show.AppendOnce(listed.Addresses, c.LANAddress.String())
		} else {
			listed.Taken = append(listed.Taken, guestaddresses.Taken{Address: c.LANAddress, By: holder})
		}
	}
	return listed.Addresses, listed.Note()
}

// AddressesOfGuest asks a running guest for what its node cannot see.
func AddressesOfGuest(s *session.Session, inv *inventory.Inventory, p *inventory.Place) guestaddresses.Listing {
	known := guestaddresses.Open(s, inv)
	known.ReadFromNodes([]*inventory.Place{p})
	known.ReadFromGuest(p)
	known.Save()
	return known.Listed(p)
}
