package nodes

import (
	"cmp"
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/model/topology"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/endpoints"
)

// rebootImpactOf names the services that go down with a node, and those elsewhere that need them.
// They add to the plan, so a host that cannot be read leaves it complete.
func rebootImpactOf(s *session.Session, inv *inventory.Inventory, at inventory.Site) (impact *judge.RebootImpact, containersDown []judge.GuestStart) {
	quiet := s.Isolated()
	quiet.Whole = true
	defer overview.Expect(quiet)()
	hosts := survey.All(quiet, inv, survey.Runtimes(quiet, inv))
	impact = &judge.RebootImpact{Stop: []string{}, Elsewhere: []string{}, Note: topology.Caveat}
	for _, h := range hosts {
		if h.Node != at.Node || h.Cluster != inv.Label(at.Cluster) || h.State == services.Stopped {
			continue
		}
		running := show.Only(h.Services, func(s services.Service) bool { return !s.Plumbing && s.State == services.Running })
		if names := show.Each(running, func(s services.Service) string { return s.Name }); len(names) > 0 {
			impact.Stop = append(impact.Stop, h.Who+": "+strings.Join(show.IDs(names), ", "))
		}
		for _, service := range running {
			if c := service.Container; service.Kind == services.Docker && c != nil && !c.StartsWithDocker() {
				containersDown = append(containersDown, judge.GuestStart{Guest: h.Who, Container: c.Name, Reason: restartPolicyText(c.RestartPolicy)})
			}
		}
		if !h.Has(services.ProcessesPart) || !h.Has(services.ContainersPart) {
			impact.NotRead = append(impact.NotRead, h.Who)
		}
	}
	graph := overview.Outline(quiet, inv, endpoints.WithSites(quiet, inv, hosts), overview.Reads{Resolvers: true, Votes: true})
	lost := graph.Without(topology.ID(model.Subject(inv.Label(at.Cluster), "node", at.Node)))
	impact.Sites, impact.SitesThatMayFail = graph.URLs(lost.Stopped), graph.URLs(lost.Affected)
	steps := show.Only(lost.Steps, func(step topology.Step) bool {
		return graph.Item(step.Client).Kind != topology.Site && !graph.IsOff(step.Client)
	})
	for opening, same := range show.Groups(steps, func(step topology.Step) string { return graph.Item(step.Client).Label + " " + step.Predicate() }) {
		servers := show.Each(same, func(step topology.Step) string { return graph.Item(step.Server).Label })
		impact.Elsewhere = append(impact.Elsewhere, opening+" "+show.Few(servers))
	}
	return impact, containersDown
}

func restartPolicyText(policy string) string {
	if policy == "no" {
		return "no restart policy"
	}
	return "restart policy " + show.ID(cmp.Or(policy, "unknown"))
}
