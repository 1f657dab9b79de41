package inventory

import (
	"maps"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// AuditFactsOf returns what a cluster's files say about the given guests, which must have a
// configuration. It sends no command.
func AuditFactsOf(s *session.Session, inv *Inventory, c *Cluster, places []*Place) *model.AuditFacts {
	facts := &model.AuditFacts{
		Name:      inv.Label(c),
		Firewalls: maps.Clone(c.Firewalls),
		Nodes:     map[string]model.AuditNode{},
		Named:     map[string][]parse.NamedAddress{},
		Now:       s.Judged,
		Whole:     c.Has(NeedConfigs) && model.Quorate(c.State) && len(places) == len(c.State.Guests),
	}
	for _, p := range places {
		guest := model.AuditGuest{GuestLook: p.Filed()}
		guest.Now = s.Judged
		facts.Guests = append(facts.Guests, guest)
		if own := c.Firewalls[p.VMID]; own.HasWords && c.firewallFiles != nil {
			facts.Firewalls[p.VMID] = c.firewallFiles.AsNftablesReads(p.Node, p.VMID, own)
		}
		if p.Config.BadLines > 0 {
			facts.Whole = false
		}
	}
	if c.Cluster != nil && c.Has(NeedCluster) {
		facts.Replication = c.Cluster.ReplicationJobs
	}
	return facts
}

// FirewallDoubt says why it is not known what the switches of a guest's firewall mean, or is nil.
func (c *Cluster) FirewallDoubt(vmid int) error {
	if !c.Firewalls[vmid].HasWords {
		return nil
	}
	if c.firewallErr == nil && (c.firewallFiles == nil || !c.firewallFiles.HasGuest(vmid)) {
		return session.Errorf(show.Internal, "%d.fw was not read", vmid)
	}
	return c.firewallErr
}
