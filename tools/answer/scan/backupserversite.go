package scan

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// probeBackupServer reports a failure of a server's interface that none of its other findings
// explains, such as a proxy that runs but hangs.
func (r *runner) probeBackupServer(inv *inventory.Inventory, e *session.Entry, ofServer []*judge.Finding) {
	_, sites := sitecheck.AskBackupServer(r.base.Session, inv, e)
	if len(sites) == 0 {
		return
	}
	known := judge.Findings(slices.Concat(r.findings, ofServer)...)
	noWork := func(string) string { return "" }
	explainSites(r.base.Session, &Result{Inv: &inventory.Inventory{}, Findings: known}, sites, noWork)
	found := judge.Sites(&r.base.Target, sites, judge.SiteFacts{Findings: known, Excuse: noWork})
	if sites[0].Cause == "" {
		r.findings = append(r.findings, show.Only(found, func(f *judge.Finding) bool { return f != nil })...)
	}
}
