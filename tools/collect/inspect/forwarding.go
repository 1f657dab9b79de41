package inspect

import (
	"pvelens/tools/collect/forwarding"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/facts"
	"pvelens/tools/parse/machine"
	"pvelens/tools/parse/netfilter"
	"pvelens/tools/session"
)

// tablesWithForwarding returns a guest's tables, and sets whether it forwards. The tables stand without that.
func (r *reader) tablesWithForwarding() (tables machine.Tables, err error) {
	if r.guestIsOff() {
		return r.kernelTables()
	}
	var settings netfilter.Forwarding
	var unread error
	quiet, isVM := r.s.Isolated(), r.Guest.Type != "lxc"
	concurrent.Together(func() { tables, err = r.kernelTables() }, func() {
		if isVM {
			settings, unread = forwarding.OfGuest(quiet, r.Guest)
		} else {
			settings = forwarding.MainSwitch(quiet, r.entry, r.Guest)
		}
	})
	const loopbackAndOne = 2 // for which a second Perl start is not worth it
	if !isVM && err == nil && (settings == nil || len(tables.Links) > loopbackAndOne) {
		var byInterface netfilter.Forwarding
		if byInterface, unread = forwarding.OfGuest(quiet, r.Guest); unread == nil {
			settings = byInterface
		}
	}
	if r.out.Forwarding = facts.ForwardingOf(settings); settings == nil && err == nil {
		r.s.Note(r.Node, session.Wrapf(unread, "IP forwarding"))
	}
	return tables, err
}
