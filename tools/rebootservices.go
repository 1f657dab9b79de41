package tools

import (
	"cmp"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/internal/collect/deps"
	"pvelens/tools/internal/collect/sites"
	"pvelens/tools/internal/collect/survey"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// rebootImpactOf names the services that go down with a node, and those elsewhere that need them.
// They add to the plan, so a host that cannot be read leaves it complete.
func rebootImpactOf(s *ask.Session, inv *ask.Inventory, at ask.Site) (impact *judge.RebootImpact, containersDown []judge.GuestStart) {
	quiet := s.Isolated()
	quiet.Whole = true
	hosts := survey.All(quiet, inv, survey.Runtimes(quiet, inv))
	impact = &judge.RebootImpact{Stop: []string{}, Elsewhere: []string{}, Note: deps.Caveat}
	var down []string
	for _, h := range hosts {
		if h.Node != at.Node || h.Cluster != inv.Label(at.Cluster) || h.State == services.Stopped {
			continue
		}
		down = append(down, h.Subject)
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
	impact.Sites = sitesThatStop(withSites(quiet, inv, hosts), sites.Listed(s, hosts), down)
	var clients []string
	needs := map[string][]string{}
	for _, d := range deps.Collect(quiet, inv, hosts).Affected(down) {
		client := d.Client.String()
		clients = show.AppendOnce(clients, client)
		needs[client] = show.AppendOnce(needs[client], d.Server.String())
	}
	for _, client := range clients {
		impact.Elsewhere = append(impact.Elsewhere, client+" uses "+strings.Join(needs[client], ", "))
	}
	return impact, containersDown
}

func restartPolicyText(policy string) string {
	if policy == "no" {
		return "no restart policy"
	}
	return "restart policy " + show.ID(cmp.Or(policy, "unknown"))
}
