package addressbook

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A VMIDGap says why a new guest has no VMID. It is the zero value if it has one.
type VMIDGap struct {
	Sentence string
	// IsUsedUp is set if the rules were read, and leave none.
	IsUsedUp bool
}

// ReadVMIDRules lets [Book.NewGuests] answer without a further round trip.
func (b *Book) ReadVMIDRules() { concurrent.Each(b.inv.Clusters, b.vmidRules) }

// vmidRules reports no failure, which says nothing about an address.
func (b *Book) vmidRules(c *inventory.Cluster) session.Heard[parse.VMIDRules] {
	return session.Tell(b.s.Isolated(), c.Server, "vmid-rules", parse.ParseVMIDRules)
}

// nextVMID returns one that is not taken, and that each cluster with one of the links accepts.
func (b *Book) nextVMID(links []model.Uplink, taken []parse.GuestRef) (int, VMIDGap) {
	var all []parse.VMIDRules
	for _, c := range b.inv.Clusters {
		if !slices.ContainsFunc(links, func(u model.Uplink) bool { return u.Cluster == c.Name }) {
			continue
		}
		rules := b.vmidRules(c)
		if !rules.Ok {
			return 0, VMIDGap{Sentence: show.Clean("The datacenter's rules for VMIDs could not be read: " + rules.Why + ".")}
		}
		all = append(all, rules.Value)
	}
	if vmid := pveconfig.NextVMID(taken, all...); vmid != 0 {
		return vmid, VMIDGap{}
	}
	if len(all) > 1 {
		return 0, VMIDGap{Sentence: "No free VMID suits all the clusters on this network."}
	}
	return 0, VMIDGap{Sentence: "Too few VMIDs are free in the datacenter's range.", IsUsedUp: true}
}
