package scan

import (
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
)

// Audit groups findings of the scan by subject.
func (r *Result) Audit(findings []judge.Finding, filter judge.AuditFilter) *judge.Audit {
	audit := judge.Group(findings, filter, model.Index(r.Guests, (*model.Guest).Subject))
	audit.Summary.Clusters = len(r.Clusters)
	audit.Summary.Guests = len(r.Guests)
	for _, c := range r.Clusters {
		audit.Summary.Nodes += len(c.Nodes)
		if c.Of.Cluster != nil {
			audit.Summary.Storages += len(c.Of.Cluster.Storages)
		}
	}
	audit.Summary.Line = audit.Summary.Text()
	audit.NotLookedAt = append(r.Record.NotLookedAt(), audit.NotLookedAt...)
	audit.Skipped = r.Record.Skipped()
	audit.NotInspected = r.Record.NotInspected(judge.GuestLabels(r.Guests))
	return audit
}

// Status summarises the scan, together with whatever else the session could not read.
func (r *Result) Status(s *session.Session) *judge.Status {
	facts := judge.StatusFacts{
		Findings: r.Findings,
		Guests:   r.Guests,
		Sites:    r.Sites,
		Runtimes: r.Runtimes,
		Leads:    r.Leads,
		Record:   r.Record,
		Problems: s.Gaps(),
		Complete: s.IsComplete(),
	}
	for _, c := range r.Clusters {
		facts.Clusters = append(facts.Clusters, judge.StatusCluster{
			Label:    c.Facts.Name,
			Health:   c.Health,
			Backups:  c.Backups.Guests,
			Storages: c.Storages,
		})
		for i, p := range facts.Problems {
			if node := c.Of.NodeName(p.Node); node != "" {
				facts.Problems[i].Node = node
			}
		}
	}
	return judge.StatusOf(facts)
}
