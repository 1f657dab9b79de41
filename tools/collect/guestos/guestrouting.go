package guestos

import (
	"errors"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// ReadVMNetwork reads the IPv4 addresses and routes of a running VM, which costs a Perl start.
func ReadVMNetwork(s *session.Session, e *session.Entry, p *inventory.Place) (parse.NetworkNamespace, error) {
	out, err := RunInGuest(s, e, p, "routing", "tables")
	if err != nil {
		return parse.NetworkNamespace{}, err
	}
	byPID, notes, err := parse.NetworkNamespaces(out.Stdout)
	if err != nil {
		return parse.NetworkNamespace{}, session.Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	network, read := byPID["1"]
	if !read {
		return network, session.NotInspectable(p.Subject(), machines.UnsupportedOS)
	}
	return network, nil
}

// ReadRouteRules reads all policy routing rules of a running guest.
func ReadRouteRules(s *session.Session, e *session.Entry, p *inventory.Place) ([]parse.PolicyRule, error) {
	const notInstalled = 127
	out, err := RunInGuest(s, e, p, "route", "rules")
	switch {
	case err != nil:
		return nil, err
	case out.Exit == notInstalled:
		return nil, session.NotInspectable(p.Subject(), "its routing rules cannot be read without the program ip")
	case out.Exit != 0:
		return nil, session.Wrapf(session.FailureOf(out), "%s", p.Who()).About(p.Subject())
	}
	rules, notes, err := parse.PolicyRules(out.Stdout)
	if err == nil && (notes != nil || len(rules) == 0) {
		err = errors.New("ip rule: expected a complete list of rules")
	}
	if err != nil {
		return nil, session.Unread(out.Form.ID, err)
	}
	return rules, nil
}
