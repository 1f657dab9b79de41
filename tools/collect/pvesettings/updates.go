package pvesettings

import (
	"pvelens/tools/collect"
	"pvelens/tools/model"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
)

// UpdateFacts is [collect.ReadUpdates] with any malformed source. The other facts stand
// without it.
func UpdateFacts(s *collect.Session, inv *collect.Inventory, at collect.Site) (facts model.UpdateFacts) {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return collect.ReadUpdates(s, inv, at)
	}
	var sources []settings.Section
	collect.Together(
		func() { facts = collect.ReadUpdates(s, inv, at) },
		func() { sources, err = collect.Hear(s, e, "apt-sources", pveconfig.ParseRepositories) },
	)
	if err != nil && !collect.IsUnrecorded(err) && len(facts.Repos) > 0 {
		s.Tolerate(e.Name(), err)
	}
	facts.MalformedSource = pveconfig.MalformedSource(sources)
	return facts
}
