package addresses

import (
	"cmp"
	"net/netip"
	"strings"

	"pvelens/tools/addressbook"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/toolkit"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// AddressAdvice says what would make an unused address certain.
type AddressAdvice struct {
	Hint string `json:"note,omitempty"`
	// DHCPNote is set while the network's DHCP range is unknown, and ProfileExample shows how to declare it.
	DHCPNote       string `json:"dhcp_note,omitempty"`
	ProfileExample string `json:"profile_example,omitempty" verbatim:"true"`
	// DeclarationNote is set if only stopped guests are in doubt. It says where the line Declaration belongs.
	// StoppedGuests gives the known addresses of each.
	DeclarationNote string `json:"declaration_note,omitempty"`
	Declaration     string `json:"declaration,omitempty" verbatim:"true"`
	StoppedGuests   string `json:"stopped_guests,omitempty"`

	caveat   string // what the short screen says of the notes
	nextStep string
	nextLine string // of the profile, for nextStep
}

const (
	notReserved = "This does not reserve the address."
	// mostConciseGuests keeps a declaration from filling a model's answer.
	mostConciseGuests = 8
)

func looksUnused(c judge.AddressCheck) bool { return c.Verdict == estate.Free || c.NoSignOfUse }

func adviceFor(s *ask.Session, b *addressbook.Book, c judge.AddressCheck) (advice AddressAdvice) {
	address, err := netip.ParseAddr(c.Address)
	if err != nil || !looksUnused(c) {
		return advice
	}
	advice.caveat = notReserved
	if doubt, line := b.RangeAdvice(address); doubt != "" {
		advice.DHCPNote, advice.ProfileExample = doubt, line
		advice.caveat = show.Either(b.HasDHCPRange(address), "There may be another DHCP range. ", "No DHCP range is known. ") + notReserved
		advice.nextStep, advice.nextLine = "Set your router's range "+b.ProfilePlace()+", such as:", line
	}
	if c.Doubt != "" {
		advice.Hint = "Addresses that are set inside a guest, or for its containers, are not in its Proxmox configuration. To read them, run " +
			toolkit.ObserveCommand(s) + " the next time that the guest is on. A VM needs an SSH destination or its guest agent for that."
		advice.offerDeclaration(s, b, b.Undeclared(address))
	} else if isRouted := c.Network == ""; isRouted && c.NoSignOfUse {
		advice.Hint = "To be sure, look at your router's list of devices, or give a node an address in this network."
		advice.nextStep, advice.nextLine = advice.Hint, ""
	} else if c.NoSignOfUse {
		advice.nextStep, advice.nextLine = "", "" // a range would not settle it
	}
	advice.Hint = show.Join(" ", advice.Hint, notReserved)
	return advice
}

func (a *AddressAdvice) offerDeclaration(s *ask.Session, b *addressbook.Book, guests []addressbook.StoppedGuest) {
	entries := addressbook.Declare(s.Profile, guests)
	if len(guests) == 0 || len(entries) > mostConciseGuests && !toolkit.Uncut(s, 0) {
		return
	}
	a.Declaration = `no_other_addresses = ["` + strings.Join(entries, `", "`) + `"]`
	condition := "If " + show.Either(len(guests) == 1, "it has", "they have") + " no address beyond those that pvelens knows, "
	action := "add this line " + b.ProfilePlace() + show.If(len(s.Profile.NoOtherAddresses) > 0, ", in place of the old one") + ":"
	a.nextStep, a.nextLine = condition+action, a.Declaration
	a.DeclarationNote = a.nextStep
	known := show.Each(guests, func(g addressbook.StoppedGuest) string {
		return g.Who + " has " + cmp.Or(show.Few(show.Texts(g.Known)), "no known address")
	})
	a.StoppedGuests = strings.Join(known, "; ") + "."
}

func (a AddressAdvice) tables() (tables []show.Table) {
	if a.Hint != "" {
		tables = append(tables, show.Table{}.Noted(a.Hint))
	}
	if a.Declaration != "" {
		tables = append(tables, show.Table{}.Noted(a.StoppedGuests).Noted(a.DeclarationNote).NotedCommand("", a.Declaration))
	}
	if a.DHCPNote != "" {
		tables = append(tables, show.Table{}.Noted(a.DHCPNote).NotedCommand("Example", a.ProfileExample))
	}
	return tables
}

// summarise ends a short screen with how far the answer holds, and one next step.
func (a AddressAdvice) summarise(t show.Table) show.Table {
	t = t.Noted(show.Either(a.caveat == "", "Add -o wide to see the evidence.", a.caveat+" See -o wide."), a.nextStep)
	if a.nextLine != "" {
		t.CommandNotes = append(t.CommandNotes, len(t.Notes))
		t = t.Noted(a.nextLine)
	}
	return t
}

// provenAddress is [ask.Session.Proven], but keeps the problems of this computer's own files.
func provenAddress(s *ask.Session) {
	problems := s.Gaps()
	s.Proven()
	for _, p := range problems {
		if p.Cause == show.CauseStateUnsaved {
			s.Note("", new(ask.Error(p)))
		}
	}
}

// incompleteBecause makes a result incomplete, and gives it a problem unless one explains that already.
func incompleteBecause(s *ask.Session, doubt string) {
	if s.IsComplete() || len(s.Gaps()) == 0 {
		s.Note("", ask.Errorf(show.Unsupported, "%s", doubt))
	}
	s.Incomplete()
}

// notChecked spares a model the list, which the result has already.
func notChecked(s *ask.Session, missing []string) string {
	if len(missing) > 1 && !toolkit.Uncut(s, 0) {
		return "not checked: see missing"
	}
	return "not checked: " + show.Few(missing)
}
