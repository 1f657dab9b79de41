package addresses

import (
	"net/netip"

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
}

func looksUnused(c judge.AddressCheck) bool { return c.Verdict == estate.Free || c.NoSignOfUse }

func adviceFor(s *ask.Session, b *addressbook.Book, c judge.AddressCheck) (advice AddressAdvice) {
	if address, err := netip.ParseAddr(c.Address); err == nil && looksUnused(c) {
		advice.DHCPNote, advice.ProfileExample = b.RangeAdvice(address)
	}
	if c.Doubt != "" {
		advice.Hint = "Addresses that are set inside a guest, or for its containers, are not in its Proxmox configuration. To read them, run " +
			toolkit.ObserveCommand(s) + " the next time that the guest is on. A VM needs an SSH destination or its guest agent for that."
	} else if isRouted := c.Network == ""; isRouted && c.NoSignOfUse {
		advice.Hint = "To be sure, look at your router's list of devices, or give a node an address in this network."
	}
	if looksUnused(c) {
		advice.Hint = show.Join(" ", advice.Hint, "This does not reserve the address.")
	}
	return advice
}

func (a AddressAdvice) tables() (tables []show.Table) {
	if a.Hint != "" {
		tables = append(tables, show.Table{}.Noted(a.Hint))
	}
	if a.DHCPNote != "" {
		tables = append(tables, show.Table{}.Noted(a.DHCPNote).NotedCommand("Example", a.ProfileExample))
	}
	return tables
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
