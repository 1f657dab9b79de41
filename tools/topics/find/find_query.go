package find

import (
	"net/netip"
	"regexp"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/lookup"
	"pvelens/tools/userinput"
)

// A findQuery holds every reading of the search text: 8096 can be a VMID, a port or part of
// a name. Readings that do not apply are zero.
type findQuery struct {
	text    text
	guest   userinput.GuestRef
	address netip.Addr
	port    userinput.PortRef
	mac     string
	named   bool // the text was resolved to one node or guest
}

// hasHost reports whether the search is limited to the machine with an address or name.
func (q findQuery) hasHost() bool { return q.address.IsValid() || q.named }

var looksLikePort = regexp.MustCompile(`^:\d+$`)

func parseFindQuery(input string) (findQuery, error) {
	input = strings.TrimSpace(input)
	q := findQuery{text: text(input)}
	if input == "" {
		return q, session.Errorf(show.InvalidArgument, "the search text is empty")
	}
	if guest, err := userinput.Guest(input); err == nil {
		q.guest = guest
	}
	if address, err := userinput.Address(input); err == nil && !address.IsUnspecified() {
		q.address = address
	}
	if mac, err := userinput.MAC(input); err == nil {
		q.mac = mac
	}
	if port, err := userinput.Port(input); err == nil {
		q.port = port
	} else if looksLikePort.MatchString(input) {
		return q, session.Errorf(show.InvalidArgument, "%v", err)
	} else if endpoint, err := userinput.Endpoint(input); err == nil {
		q.port.Number = int(endpoint.Port())
	}
	return q, nil
}

func (q findQuery) isVMID(g *inventory.Place) bool {
	typeFits := q.guest.Type == "" || string(q.guest.Type) == g.Type
	clusterFits := q.guest.Cluster == "" || strings.EqualFold(q.guest.Cluster, g.In.Name)
	return q.guest.VMID == g.VMID && typeFits && clusterFits
}

func (q findQuery) isMAC(mac string) bool {
	return q.mac != "" && strings.EqualFold(mac, q.mac)
}

func (q findQuery) isAddress(a netip.Addr) bool {
	return q.address.IsValid() && a.Unmap() == q.address
}

// isListener reports whether a socket serves the port, and the address if one was given.
// ownsAddress says that the socket's machine has that address.
func (q findQuery) isListener(l parse.Listener, ownsAddress bool) bool {
	if int(l.Address.Port()) != q.port.Number || (q.port.Protocol != "" && q.port.Protocol != l.Protocol) {
		return false
	}
	if q.named {
		return ownsAddress
	}
	if !q.address.IsValid() || q.isAddress(l.Address.Addr()) {
		return true
	}
	return ownsAddress && l.Address.Addr().IsUnspecified()
}

// A text is what is looked for, in any case.
type text string

func (t text) in(s string) bool { return lookup.Mentions(s, string(t)) }
