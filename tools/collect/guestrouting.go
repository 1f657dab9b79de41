package collect

import (
	"errors"

	"pvelens/tools/parse"
)

// ReadVMNetwork reads the IPv4 addresses and routes of a running VM, which costs a Perl start.
func ReadVMNetwork(s *Session, e *Entry, p *Place) (parse.NetworkNamespace, error) {
	out, err := runInGuest(s, e, p, "routing", "tables")
	if err != nil {
		return parse.NetworkNamespace{}, err
	}
	byPID, notes, err := parse.NetworkNamespaces(out.Stdout)
	if err != nil {
		return parse.NetworkNamespace{}, Unread(out.Form.ID, err)
	}
	s.Notes(p.Node, out.Form.ID, notes)
	network, read := byPID["1"]
	if !read {
		return network, NotInspectable(p.Subject(), unsupportedOS)
	}
	return network, nil
}

// ReadRouteRules reads all policy routing rules of a running guest.
func ReadRouteRules(s *Session, e *Entry, p *Place) ([]parse.PolicyRule, error) {
	const notInstalled = 127
	out, err := runInGuest(s, e, p, "route", "rules")
	switch {
	case err != nil:
		return nil, err
	case out.Exit == notInstalled:
		return nil, NotInspectable(p.Subject(), "its routing rules cannot be read without the program ip")
	case out.Exit != 0:
		return nil, Wrapf(failureOf(out), "%s", p.Who()).About(p.Subject())
	}
	rules, notes, err := parse.PolicyRules(out.Stdout)
	if err == nil && (notes != nil || len(rules) == 0) {
		err = errors.New("ip rule: expected a complete list of rules")
	}
	if err != nil {
		return nil, Unread(out.Form.ID, err)
	}
	return rules, nil
}
