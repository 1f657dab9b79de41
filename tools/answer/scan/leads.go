package scan

import (
	"slices"

	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

var (
	apiLogSource     = judge.NewSource("api-log", parse.Requests)
	packageLogSource = judge.NewSource("package-log", parse.PackageChanges)
)

// findLeads looks for changes just before each dated failure. A healthy scan reads nothing for
// this, and a log that cannot be read only costs the lead.
func (r *runner) findLeads() judge.Leads {
	var dated []*judge.Finding
	for i, f := range r.result.Findings {
		if _, ok := f.FirstFailure(); ok && f.Severity != judge.Info {
			dated = append(dated, &r.result.Findings[i])
		}
	}
	for i, lead := range concurrent.Each(dated, r.leadFor) {
		dated[i].AddLead(lead)
	}
	leads := judge.SuspectLeads(r.result.Findings, r.nodeOfGuest)
	for _, f := range r.result.Findings {
		if f.IsHungVM() {
			ref := judge.FindingRef{Code: f.Code, Subject: f.Subject}
			leads[ref] = append(leads[ref], r.freezeLeads(f.Subject)...)
		}
	}
	return leads
}

func (r *runner) freezeLeads(guest string) []string {
	for _, c := range r.result.Clusters {
		if c.Facts.Name == model.ThingOf(guest).Cluster {
			t := r.clusterTarget(c)
			t.Session = t.Session.Isolated()
			return judge.FreezeLeads(&t.On(r.nodeOfGuest(guest)).Target)
		}
	}
	return nil
}

func (r *runner) nodeOfGuest(subject string) string {
	thing := model.ThingOf(subject)
	for _, c := range r.result.Clusters {
		if guest := c.guestsByVMID[thing.VMID()]; guest != nil && c.Facts.Name == thing.Cluster {
			return guest.Row.Node
		}
	}
	return ""
}

func (r *runner) leadFor(f *judge.Finding) string {
	thing := model.ThingOf(f.Subject)
	i := slices.IndexFunc(r.result.Clusters, func(c *Cluster) bool { return c.Facts.Name == thing.Cluster })
	if i < 0 {
		return ""
	}
	t := r.clusterTarget(r.result.Clusters[i])
	t.Session = t.Session.Isolated()
	failure, _ := f.FirstFailure()
	if guest := t.Cluster.guestsByVMID[thing.VMID()]; guest != nil {
		// Any node's web interface forwards the request to the guest's node, which logs it too.
		return judge.ConfigLead(guest.Row, apiLogSource.Get(t.On(guest.Row.Node)), failure)
	}
	if thing.Kind != "node" {
		return ""
	}
	node := t.On(thing.Name)
	return judge.NodeUpgradeLead(*f, packageLogSource.Get(node), node.Zone())
}
