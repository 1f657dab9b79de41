package addresses

import (
	"net/netip"

	"pvelens/tools/collect/addressbook"
	"pvelens/tools/collect/networks"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// AddressReport is the answer of check_ip_availability.
type AddressReport struct {
	show.Answer
	judge.AddressCheck
	AddressAdvice
}

// Tables shows the verdict to people.
func (r AddressReport) Tables() []show.Table {
	if r.Verdict == model.Free {
		r.Hint = "" // the table of the check has it
	}
	return append(r.AddressCheck.Tables(), r.tables()...)
}

// Summary is the verdict, how far it holds, and the next step.
func (r AddressReport) Summary() show.Table {
	t := show.Table{Title: r.AddressCheck.Tables()[0].Title}
	return r.summarise(t.Noted(show.If(len(r.Networks) > 0, "Select a network with --bridge vmbr0, or --bridge vmbr0.20 for VLAN 20.")))
}

// Proven returns the address if it is free.
func (r AddressReport) Proven() (addresses []string, isAll, hasCaveat bool) {
	if r.Verdict != model.Free {
		return nil, false, true
	}
	return []string{r.Address}, true, false
}

type checkIPIn struct {
	toolkit.Common
	Address string `json:"address" help:"IPv4 or IPv6 address, such as 192.168.1.50" required:"true" pos:"true" max:"64"`
	Bridge  string `json:"bridge,omitempty" help:"only on this bridge or VLAN, such as vmbr0.20" max:"32"`
}

// CheckIPTool is the tool check_ip_availability.
var CheckIPTool = toolkit.Define("check_ip_availability", "Check whether an IP address is free",
	"Reports whether an IP address is in_use, reserved, free or unknown, with its owner and the evidence. unknown with no_sign_of_use means that only what is in missing was not checked, so let the user decide. It reserves nothing; to pick an address, use find_free_address.",
	toolkit.Policy[checkIPIn, *AddressReport]{MaxBytes: toolkit.MaxConcise},
	func(s *session.Session, in checkIPIn) (*AddressReport, error) {
		a, err := networks.ParseAddress(in.Address)
		if err != nil {
			return nil, err
		}
		if err := networks.CheckPermitted(s, netip.PrefixFrom(a, a.BitLen())); err != nil {
			return nil, err
		}
		b, err := addressbook.Read(s, in.Bridge)
		if err != nil {
			return nil, err
		}
		c := b.Check(a)
		switch {
		case c.Verdict != model.Unknown:
			provenAddress(s)
		case len(c.Missing) > 0:
			incompleteBecause(s, notChecked(s, c.Missing))
		}
		if !toolkit.Uncut(s, 0) {
			c.Brief()
		}
		return &AddressReport{AddressCheck: c, AddressAdvice: adviceFor(s, b, c)}, nil
	})
