package judge

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:       "node-name",
		Title:    "Node name resolution",
		Scope:    ScopeNode,
		Requires: []Input{nodeConfigSource, LinksSource},
		Uses:     []Input{SensorsSource},
		HostOnly: true,
	}, checkNodeName, Rule{
		Code:     "NODE_NAME_WRONG",
		Severity: Warning,
		Priority: priorityOutage,
		Why: "The node's name must resolve to one of its own non-loopback addresses. Otherwise pve-cluster " +
			"does not start, or other nodes connect to the wrong address.",
		Detection: "Compares /etc/hosts with the addresses of the node. A name that is not listed is assumed to be " +
			"in DNS, unless pmxcfs logged otherwise. Critical if /etc/pve is down.",
		Remedy: &Remedy{
			Advice: "Map the node's name to its own address in /etc/hosts, then restart pve-cluster.",
		},
	})
}

func checkNodeName(t *Target) []*Finding {
	name := t.Node
	severity := Warning
	var unresolved eventSeries
	if t.View.State == nil {
		unresolved = journalEvents(t, allowlist.EventNameUnresolved).since(nodeBootTime(t))
		name = cmp.Or(unresolved.last().Name, SensorsSource.Get(t).Hostname, name)
	}
	own := nodeAddresses(LinksSource.Get(t))
	listed := nodeConfigSource.Get(t).Hosts[strings.ToLower(name)]
	routable := show.Only(listed, func(a netip.Addr) bool { return !a.IsLoopback() })

	var summary string
	switch {
	case slices.ContainsFunc(routable, func(a netip.Addr) bool { return slices.Contains(own, a) }):
		return nil
	case len(routable) > 0:
		summary = fmt.Sprintf("/etc/hosts maps its name to %s, which is not one of its addresses", routable[0])
	case len(listed) > 0:
		summary = fmt.Sprintf("pve-cluster cannot start while /etc/hosts maps the node's name to the loopback address %s", listed[0])
	case unresolved.count() > 0:
		summary = fmt.Sprintf("pve-cluster cannot start, because the name %s is in neither /etc/hosts nor DNS", show.ID(name))
	default:
		return nil
	}
	stopsServices := len(routable) == 0 && t.View.State == nil
	if stopsServices {
		severity = Critical
	}
	f := t.Judge.Find("NODE_NAME_WRONG", severity, t.Subject, summary).mayFollowFrom(nodeNameCause(t.Subject))
	for _, address := range routable {
		f.mayFollowFrom(unappliedAddressCause(t.Subject, address))
	}
	if stopsServices {
		f.explains(servicesCause(t.Subject))
	}
	if len(own) > 0 {
		advice := fmt.Sprintf("In /etc/hosts, map %s to its own address (%s), then restart pve-cluster.", show.ID(name), show.Few(show.Texts(own)))
		f.remedy(Remedy{Advice: advice})
	}
	return []*Finding{f}
}

func nodeAddresses(links []parse.Link) []netip.Addr {
	var addresses []netip.Addr
	for _, link := range links {
		for _, a := range link.Addresses {
			if a.Prefix.Addr().IsGlobalUnicast() {
				addresses = append(addresses, a.Prefix.Addr())
			}
		}
	}
	return addresses
}
