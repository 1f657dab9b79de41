package trace

import (
	"time"

	"pvelens/tools/collect/locate"
	"pvelens/tools/diagnosis"
	"pvelens/tools/model/impact"
	"pvelens/tools/model/services"
	"pvelens/tools/model/symptom"
	"pvelens/tools/show"
)

// checkIgnoredRules observes a proxy that has several rules for the site. The one that wins may be meant for
// another, and may even lead to a server that answers. If it has done so for a day, the other is taken for a spare.
func (w *walk) checkIgnoredRules(hop locate.Hop) {
	ignored := services.IgnoredRules(hop.Route)
	isNew := w.world.Session.Judged.Sub(time.Unix(hop.Route.Edited.Modified, 0)) < 24*time.Hour
	if len(ignored) == 0 || w.subject.Answers && !isNew {
		return
	}
	clause := hop.Proxy.Name().Does("has more than one route for " + show.ID(hop.Route.Host) + ", and ignores the one " + ignored[0])
	w.withdraw(impact.Proxy)
	w.add(observation{
		stage: impact.Proxy, state: Suspect, text: clause.String(), clause: clause, hop: diagnosis.UpstreamHop, produces: symptom.All,
		next: "Check which of the routes is meant, and give the other a name of its own.",
	})
}
