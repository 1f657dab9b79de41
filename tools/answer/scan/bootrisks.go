package scan

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/session"
)

// BootRisks checks whether one node might not come back after a reboot. Commands that
// the profile excludes leave the caller's result complete.
func BootRisks(s *session.Session, j judge.Judge, inv *inventory.Inventory, at inventory.Site) []*judge.Finding {
	entry, err := at.Cluster.At(at.Node)
	if err != nil {
		return nil
	}
	t := &Target{Session: s, Entry: entry}
	t.Target = judge.Target{
		Reader:  tolerantReader{t},
		Judge:   j,
		Subject: model.Subject(inv.Label(at.Cluster), "node", at.Node),
		Node:    at.Node,
		Now:     s.Judged,
		View:    at.Cluster.View(inv),
	}
	return judge.BootRisks(&t.Target)
}

type tolerantReader struct{ *Target }

func (r tolerantReader) Miss(err error) { r.Session.Tolerate(r.Node, err) }
