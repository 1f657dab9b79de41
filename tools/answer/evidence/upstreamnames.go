package evidence

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/tools/answer/trace"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/recent"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/routes"
	"pvelens/tools/show"
)

// A lookup is the address to which a proxy has resolved the name of the subject's upstream. Only its log shows that.
type lookup struct {
	hop     locate.Hop
	address netip.Addr
	// holder has the address now. It can be nil.
	holder *locate.Machine
}

// doubtfulLookup returns the lookup behind a failed connection of a proxy, unless that has led to the machine which the
// route means. It can be nil.
func (s *selection) doubtfulLookup(c candidate) *lookup {
	hop := model.Find(s.Subject.Via, func(hop locate.Hop) bool {
		u := hop.Upstream
		isByName := u.Host != "" && !u.Address().IsValid() && !u.Internal
		return isByName && hop.Proxy.Overlaps(c.Writer) && slices.Contains(c.Ports, u.Port)
	})
	if hop == nil || !c.cannotConnect() || s.Holders == nil {
		return nil
	}
	// nginx also logs the address of its client, and Go that of its own end.
	addresses := show.Only(c.Addresses, func(a netip.Addr) bool {
		return a.Is4() && a.IsGlobalUnicast() && strings.Contains(c.Latest.String(), netip.AddrPortFrom(a, hop.Upstream.Port).String())
	})
	if len(addresses) != 1 {
		return nil
	}
	found := &lookup{hop: *hop, address: addresses[0]}
	found.holder, _ = s.Holders(found.address)
	isRight := hop.Next != nil && (hop.Next == found.holder || hop.Next.Holds(found.address))
	if isRight || found.isOfOtherRoute() {
		return nil
	}
	return found
}

// isOfOtherRoute reports whether the proxy means to connect there, for another site.
func (l lookup) isOfOtherRoute() bool {
	leadsThere := func(u routes.Upstream) bool {
		isThere := u.Address() == l.address || l.holder != nil && u.Subject == l.holder.Subject
		return isThere && u.Port == l.hop.Upstream.Port && u.Host != l.hop.Upstream.Host
	}
	return slices.ContainsFunc(l.hop.Proxy.Machine.Routes, func(r routes.Route) bool { return slices.ContainsFunc(r.Upstreams, leadsThere) })
}

// isWrong reports whether the machine that the route means is known, and known not to have the address.
func (l lookup) isWrong() bool {
	meant := l.hop.Next
	if meant == nil {
		return false
	}
	hasKnownAddresses := meant.Has(services.PortsPart) && len(meant.Addresses) > 0
	return l.holder != nil || hasKnownAddresses
}

// matchUpstreamName keeps a stale DNS record from passing for a fault of the machine to which it leads.
func (s *selection) matchUpstreamName(c candidate) *diagnosis.Match {
	l := s.doubtfulLookup(c)
	if l == nil {
		return nil
	}
	name := show.ID(l.hop.Upstream.Host)
	if !l.isWrong() {
		return withRecordFirst(s.matchAddress(c), name, l.address)
	}
	meant := l.hop.Next
	whose := "is no address of " + meant.Who
	if l.holder != nil {
		whose = "belongs to " + l.holder.Who + " and not to " + meant.Who
	}
	fact := name + " should lead to " + meant.Who
	if len(meant.Addresses) > 0 {
		fact += ", at " + meant.Addresses[0].String()
	}
	found := c.match(diagnosis.NameRow, fact)
	found.Fault = c.fault(
		c.who().Does(fmt.Sprintf("resolves %s to %s, which %s", name, l.address, whose)),
		fmt.Sprintf("Correct the DNS record of %s, or the proxy's hosts file. If they are right by now, reload the proxy.", name),
	)
	return found
}

// withRecordFirst qualifies what is known of an address, or nil, to which a name may or may not be meant to lead.
func withRecordFirst(found *diagnosis.Match, name string, address netip.Addr) *diagnosis.Match {
	if found == nil {
		return nil
	}
	found.Text = fmt.Sprintf("%s resolves to %s; %s", name, address, found.Text)
	found.Hint = fmt.Sprintf("Check first whether the DNS record of %s should lead to %s.", name, address)
	if found.Fault != nil {
		found.Fault.Next = found.Hint + " If so: " + found.Fault.Next
	}
	return found
}

// doubtsLookup reports whether a line suggests that the DNS server has given a proxy the wrong address.
func (s *selection) doubtsLookup(lines []candidate) bool {
	return slices.ContainsFunc(lines, func(c candidate) bool { return s.doubtfulLookup(c) != nil })
}

// recordAlterations returns the changes to the files of a DNS server, as ones that can have misled a proxy.
func (s *selection) recordAlterations(resolver trace.Stop) []Alteration {
	return show.Each(s.fileAlterations(resolver), func(a Alteration) Alteration {
		a.IsSpecific, a.isInvolved = a.Kind == recent.File, true
		return a
	})
}
