package servicelist

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/model/services"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/userinput"
)

// A Query selects rows. The zero value selects everything but plumbing.
type Query struct {
	// Text is a part of the name of a service, unit, Compose project or host.
	Text     string
	Address  netip.Addr
	Port     int
	Protocol procfs.Protocol
	Reach    services.Reach
	// All includes plumbing. So does asking for it by name or port.
	All bool
	// WithAllPorts includes the plumbing that listens.
	WithAllPorts bool
	// Failed selects only what should run and does not, or is unhealthy.
	Failed bool
}

// LimitTo sets the port and protocol, unless the query has them.
func (q *Query) LimitTo(port userinput.PortRef) {
	q.Port, q.Protocol = cmp.Or(q.Port, port.Number), cmp.Or(q.Protocol, procfs.Protocol(port.Protocol))
}

// Among reads a text that matches nothing as a URL or a host name, whose first label can name a
// host or service. A scheme implies no port here, because the name may be that of a reverse proxy.
func (q Query) Among(hosts []services.Host) Query {
	matching := func(text string) []Row { return Rows(hosts, Query{Text: text, All: true}) }
	if q.Text == "" || len(matching(q.Text)) > 0 {
		return q
	}
	name, port := userinput.HostAndPort(q.Text)
	if name == "" {
		return q
	}
	isURL := strings.Contains(q.Text, "://")
	label := userinput.FirstLabel(name)
	hasLabel := func(r Row) bool { return isURL || strings.EqualFold(r.Name, label) || strings.EqualFold(r.Host, label) }
	q.Text = name
	if slices.ContainsFunc(matching(name), func(r Row) bool { return r.hasSite(name) }) && label != name {
		return q // the port is the proxy's
	}
	if label != "" && len(matching(name)) == 0 && slices.ContainsFunc(matching(label), hasLabel) {
		q.Text = label
	}
	q.LimitTo(port)
	return q
}

func (q Query) selects(h services.Host, s services.Service, row Row) bool {
	named := q.Text != "" && (q.inName(s.Name) || q.inName(row.Via) || strings.EqualFold(s.Unit, q.Text) || s.Container != nil && q.inName(s.Container.Project))
	isAskedFor := q.All || named || q.Port != 0 || q.WithAllPorts && row.Port != 0
	hidden := s.Plumbing && (!row.Down() || s.IsFinishedPod()) && row.Link == "" && !isAskedFor
	hasFailed := s.IsMissed || row.Unhealthy
	return !hidden &&
		(!q.Failed || hasFailed) &&
		(named || q.inName(h.Name) || row.hasSite(q.Text)) &&
		(!q.Address.IsValid() || isAt(q.Address, h, s, row)) &&
		(q.Port == 0 || q.Port == row.Port) &&
		(q.Protocol == "" || q.Protocol == row.Protocol) &&
		(q.Reach == "" || q.Reach == row.Reach)
}

// isAt tells the ports of a host from those that a container has at an address of its own.
func isAt(address netip.Addr, h services.Host, s services.Service, row Row) bool {
	if s.LANAddress.IsValid() && (row.Port == 0 || slices.Contains(row.Listen, s.LANAddress.String())) {
		return address == s.LANAddress
	}
	return slices.Contains(h.Addresses, address)
}

func (q Query) inName(name string) bool {
	return strings.Contains(strings.ToLower(name), strings.ToLower(q.Text))
}
