package addresses

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/collect/addressbook"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// AddressAdvice says what would make an unused address certain.
type AddressAdvice struct {
	Hint string `json:"note,omitempty"`
	// DHCPNote says how to declare the network's DHCP range while that is unknown. ProfileExample is the line for it.
	DHCPNote       string `json:"dhcp_note,omitempty"`
	ProfileExample string `json:"profile_example,omitempty" verbatim:"true"`
	// StoppedGuestsNote is set if stopped guests are in doubt, and says when to run DeclarationCommand.
	// StoppedGuests gives the known addresses of each.
	StoppedGuestsNote  string `json:"stopped_guests_note,omitempty"`
	DeclarationCommand string `json:"declaration_command,omitempty" verbatim:"true"`
	StoppedGuests      string `json:"stopped_guests,omitempty"`
	// Declaration is the line that the command would write, and DeclarationNote says where it belongs.
	DeclarationNote string `json:"declaration_note,omitempty"`
	Declaration     string `json:"declaration,omitempty" verbatim:"true"`

	steps []step // for the short screen
}

// A step settles a doubt. Its lines are commands or settings to copy.
type step struct {
	text  string
	lines []string
}

const (
	notReserved = "This does not reserve the address."
	// These keep a declaration from filling a model's answer, of which other doubts would take most.
	mostConciseBytes      = 480
	mostBytesBesideDoubts = 160
	// mostBytesOnShortScreen is room for two or three entries. Nobody would edit more by hand.
	mostBytesOnShortScreen = 140
	// mostListedVMIDs keeps a command on about two lines.
	mostListedVMIDs = 24
)

func looksUnused(c judge.AddressCheck) bool { return c.Verdict == model.Free || c.NoSignOfUse }

func adviceFor(s *session.Session, b *addressbook.Book, c judge.AddressCheck) (advice AddressAdvice) {
	address, err := netip.ParseAddr(c.Address)
	if err != nil || !looksUnused(c) {
		return advice
	}
	if c.NoSignOfUse && b.NeedsRange(address) {
		advice.askForRange(s, b, address)
	}
	if c.Doubt != "" && b.HasUncheckedGuests(address) {
		advice.Hint = "Addresses that are set inside a guest, or for its containers, are not in its Proxmox configuration. To read them, run " +
			toolkit.ObserveCommand(s) + " the next time that the guest is on. A VM needs an SSH destination or its guest agent for that."
		advice.offerDeclaration(s, b, address, true)
	} else if isRouted := c.Network == ""; isRouted && c.NoSignOfUse {
		advice.Hint = "To be sure, look at your router's list of devices, or start an LXC guest in this network."
		advice.steps = []step{{text: advice.Hint}} // a range would not settle it
	} else if c.NoSignOfUse {
		advice.offerDeclaration(s, b, address, false)
	}
	if c.NoSignOfUse && b.HasFailedRead() {
		advice.addStep("If a read fails again, " + toolkit.Suggestion(s, "doctor") + " looks for the cause.")
	}
	advice.Hint = show.Join(" ", advice.Hint, notReserved)
	return advice
}

func (a *AddressAdvice) askForRange(s *session.Session, b *addressbook.Book, address netip.Addr) {
	command := func(value string) string { return s.InitCommand("--dhcp-range " + value) }
	example, declare := b.ExampleRange(address), command("FIRST-LAST")
	next := step{"Look up the DHCP range, such as " + example + ", and declare it:", []string{declare}}
	a.DHCPNote = "DHCP may assign this address. Look up the range in your router or server, and declare it with `" + declare + "`."
	switch doubt := b.RangeDoubt(address); {
	case doubt == nil: // a server runs, but could not be read
	case len(doubt.Leases) > 0:
		const fixed = "If those leases are fixed, add them to reserved_addresses."
		next.text = fixed + " Otherwise, declare the whole range:"
		a.DHCPNote += " " + fixed
	case len(b.Leases(doubt.Subnet)) == 0:
		none := command(profiles.DHCPRange{NoneIn: doubt.Subnet}.String())
		next = step{"Declare the range, such as " + example + ", or that there is none:", []string{declare, none}}
		a.DHCPNote += " If there is none, run `" + none + "`."
	}
	a.ProfileExample = `dhcp_ranges = ["` + strings.Join(append(show.Texts(b.Declared.DHCPRanges), example), `", "`) + `"]`
	a.steps = append(a.steps, next)
}

// offerDeclaration gives the one command that clears all stopped guests, also those on the profile's other networks.
func (a *AddressAdvice) offerDeclaration(s *session.Session, b *addressbook.Book, address netip.Addr, isOnlyDoubt bool) {
	here := b.Undeclared(address)
	if len(here) == 0 {
		return
	}
	guests := b.Undeclared(append(b.PermittedSubnets(), address)...)
	condition := show.Either(len(guests) == 1, "A stopped guest is in doubt too. If that guest has", "Stopped guests are in doubt too. If those guests have")
	if isOnlyDoubt {
		condition = show.Either(len(guests) == 1, "If it has", "If they have")
		if elsewhere := len(guests) - len(here); elsewhere > 0 {
			condition = "If " + show.Either(len(here) == 1, "it", "they") + " and " + show.Many(elsewhere, "stopped guest") + " on other networks have"
		}
		a.StoppedGuests = describeKnownAddresses(guests)
	}
	a.StoppedGuestsNote = condition + " no address beyond those that pvelens knows, run:"
	a.DeclarationCommand = s.InitCommand("--no-other-addresses " + selectionOf(guests))
	a.steps = append(a.steps, step{a.StoppedGuestsNote, []string{a.DeclarationCommand}})
	a.offerProfileLine(s, b, addressbook.Declare(b.Declared, guests), isOnlyDoubt)
}

// selectionOf prefers VMIDs to "all": the owner can take one out, and a command that is run again declares no new guest.
func selectionOf(guests []addressbook.StoppedGuest) string {
	vmids := show.Each(guests, func(g addressbook.StoppedGuest) string { return strconv.Itoa(g.Entry.VMID) })
	isAmbiguous := len(slices.Compact(slices.Clone(vmids))) < len(vmids) // two clusters can have the same VMID
	return show.Either(isAmbiguous || len(vmids) > mostListedVMIDs, "all", strings.Join(vmids, ","))
}

// offerProfileLine is for a profile that init cannot write. An entry cannot be shortened, so one that is too long to
// quote leaves only the command.
func (a *AddressAdvice) offerProfileLine(s *session.Session, b *addressbook.Book, entries []string, isOnlyDoubt bool) {
	size := len(strings.Join(entries, ""))
	switch {
	case slices.ContainsFunc(entries, func(entry string) bool { return len(entry) > show.MaxQuote }):
		return
	case !toolkit.Uncut(s, 0) && size > show.Either(isOnlyDoubt, mostConciseBytes, mostBytesBesideDoubts):
		a.DeclarationNote = "detail=detailed has the line that the command would write."
		return
	}
	a.Declaration = `no_other_addresses = ["` + strings.Join(entries, `", "`) + `"]`
	a.DeclarationNote = "Or add this line " + b.ProfilePlace() + show.If(len(b.Declared.NoOtherAddresses) > 0, ", in place of the old one") + ":"
	if isOnlyDoubt && size <= mostBytesOnShortScreen {
		a.steps = append(a.steps, step{a.DeclarationNote, []string{a.Declaration}})
	}
}

// describeKnownAddresses names the first few guests that have a known address, and those that have none.
func describeKnownAddresses(guests []addressbook.StoppedGuest) string {
	const mostDescribed = 6
	var described, without []string
	for _, g := range guests {
		if len(g.Known) == 0 {
			without = append(without, g.Who)
		} else {
			described = append(described, g.Who+" has "+show.Few(show.Texts(g.Known)))
		}
	}
	if rest := len(described) - mostDescribed; rest > 0 {
		described = append(described[:mostDescribed], fmt.Sprintf("the command lists the addresses of %d more", rest))
	}
	if len(without) > 0 {
		described = append(described, show.Few(without)+show.Either(len(without) == 1, " has", " have")+" no known address")
	}
	return strings.Join(described, "; ") + "."
}

// addStep takes a step that has no line to copy.
func (a *AddressAdvice) addStep(text string) {
	a.Hint, a.steps = show.Join(" ", a.Hint, text), append(a.steps, step{text: text})
}

func (a AddressAdvice) tables() (tables []show.Table) {
	if a.Hint != "" {
		tables = append(tables, show.Table{}.Noted(a.Hint))
	}
	if a.DeclarationCommand != "" {
		t := show.Table{}.Noted(a.StoppedGuests).Noted(a.StoppedGuestsNote).NotedCommand("", a.DeclarationCommand)
		if a.Declaration != "" {
			t = t.Noted(a.DeclarationNote).NotedCommand("", a.Declaration)
		}
		tables = append(tables, t)
	}
	if a.DHCPNote != "" {
		tables = append(tables, show.Table{}.Noted(a.DHCPNote).NotedCommand("Example", a.ProfileExample))
	}
	return tables
}

// summarise ends a short screen with how far the answer holds, and a step for each doubt.
func (a AddressAdvice) summarise(t show.Table) show.Table {
	if a.Hint == "" {
		return t.Noted("Add -o wide to see the evidence.")
	}
	t = t.Noted(notReserved + " See -o wide.")
	for _, next := range a.steps {
		t = t.Noted(next.text)
		for _, line := range next.lines {
			t.CommandNotes = append(t.CommandNotes, len(t.Notes))
			t = t.Noted(line)
		}
	}
	return t
}

// provenAddress is [session.Session.Proven], but keeps the problems of this computer's own files.
func provenAddress(s *session.Session) {
	problems := s.Gaps()
	s.Proven()
	for _, p := range problems {
		if p.Cause == show.CauseStateUnsaved {
			s.Note("", new(session.Error(p)))
		}
	}
}

// incompleteBecause makes a result incomplete, and gives it a problem unless one explains that already.
func incompleteBecause(s *session.Session, doubt string) {
	if s.IsComplete() || len(s.Gaps()) == 0 {
		s.Note("", session.Errorf(show.Unsupported, "%s", doubt))
	}
	s.Incomplete()
}

// notChecked spares a model the list, which the result has already.
func notChecked(s *session.Session, missing []string) string {
	if len(missing) > 1 && !toolkit.Uncut(s, 0) {
		return "not checked: see missing"
	}
	return "not checked: " + show.Few(missing)
}
