package scan

import (
	"slices"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model/services"
)

func init() {
	Register(judge.Check{
		ID:    "blocked-ports",
		Title: "Ports that the firewall used to admit",
		Scope: judge.ScopeHost,
		Codes: []string{"FIREWALL_BLOCKS_PORT"},
	}, checkBlockedPorts)
}

func checkBlockedPorts(t *Target) (findings []*judge.Finding) {
	host := t.surveyed.Host
	record, _ := baseline.Load(t.Session).For(host)
	if len(record.Reachable) == 0 {
		t.NotApplicable("no earlier scan has seen a steady port that the firewall admits")
		return nil
	}
	host.Services = record.OnceReachable(host)
	survey.Reach(t.Session, inventory.Last(t.Session), []services.Host{host})
	decided := host.Has(services.PortsPart) && host.Has(services.ContainersPart)
	for _, s := range host.Services {
		findings = append(findings, judge.BlockedPorts(&t.Target, s))
		decided = decided && !slices.ContainsFunc(s.Ports, func(p services.Port) bool { return p.Reach == services.ReachUnknown })
	}
	if !decided {
		t.Settle(t.Subject, false, "FIREWALL_BLOCKS_PORT")
	}
	return findings
}
