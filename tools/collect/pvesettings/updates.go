package pvesettings

import (
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
)

// UpdateFacts is [nodestatus.ReadUpdates] with any malformed source. The other facts stand
// without it.
func UpdateFacts(s *session.Session, inv *inventory.Inventory, at inventory.Site) (facts model.UpdateFacts) {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return nodestatus.ReadUpdates(s, inv, at)
	}
	var sources []settings.Section
	concurrent.Together(
		func() { facts = nodestatus.ReadUpdates(s, inv, at) },
		func() { sources, err = session.Hear(s, e, "apt-sources", pveconfig.ParseRepositories) },
	)
	if err != nil && !session.IsUnrecorded(err) && len(facts.Repos) > 0 {
		s.Tolerate(e.Name(), err)
	}
	facts.MalformedSource = pveconfig.MalformedSource(sources)
	return facts
}
