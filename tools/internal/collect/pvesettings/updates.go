package pvesettings

import (
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/model/pveconfig"
	"pvelens/tools/internal/model/settings"
)

// UpdateFacts is [ask.Session.UpdateFacts] with any malformed source. An older gate or recording
// gives the other facts without it.
func UpdateFacts(s *ask.Session, inv *ask.Inventory, at ask.Site) (facts estate.UpdateFacts) {
	e, err := at.Cluster.At(at.Node)
	if err != nil {
		return s.UpdateFacts(inv, at)
	}
	var sources []settings.Section
	ask.Together(
		func() { facts = s.UpdateFacts(inv, at) },
		func() { sources, err = ask.Hear(s, e, "apt-sources", pveconfig.ParseRepositories) },
	)
	if err != nil && !ask.Unavailable(err) && len(facts.Repos) > 0 {
		s.Tolerate(e.Name(), err)
	}
	facts.MalformedSource = pveconfig.MalformedSource(sources)
	return facts
}
