package inventory

import (
	"pvelens/tools/model"
	"pvelens/tools/model/firewall"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// AuditFactsOf returns what a cluster's files say about the given guests, which must have a
// configuration. It sends no command.
func AuditFactsOf(s *session.Session, inv *Inventory, c *Cluster, places []*Place) *model.AuditFacts {
	facts := &model.AuditFacts{
		Name:      inv.Label(c),
		Firewalls: c.Firewalls,
		Nodes:     map[string]model.AuditNode{},
		Named:     map[string][]parse.NamedAddress{},
		Now:       s.Judged,
		Whole:     c.Has(NeedConfigs) && model.Quorate(c.State) && len(places) == len(c.State.Guests),
	}
	for _, p := range places {
		guest := model.AuditGuest{GuestLook: p.Filed()}
		guest.Now = s.Judged
		facts.Guests = append(facts.Guests, guest)
		if p.Config.BadLines > 0 {
			facts.Whole = false
		}
	}
	if c.Cluster != nil && c.Has(NeedCluster) {
		facts.Replication = c.Cluster.ReplicationJobs
	}
	return facts
}

// ReadFirewalls returns the firewalls of the datacenter and of one guest, by VMID. It sends a
// command only if the backend of the guest's node decides what a switch means.
func ReadFirewalls(s *session.Session, p *Place) (map[int]parse.Firewall, error) {
	own := p.In.Firewalls[p.VMID]
	if own.HasWords {
		files, err := session.Hear(s.Isolated(), p.In.Server, "firewall-config", firewall.ParseForListing)
		if err != nil {
			return nil, err
		}
		if !files.HasGuest(p.VMID) {
			return nil, session.Errorf(show.Internal, "%d.fw was not read", p.VMID)
		}
		own = files.AsNftablesReads(p.Node, p.VMID, own)
	}
	return map[int]parse.Firewall{0: p.In.Firewalls[0], p.VMID: own}, nil
}
