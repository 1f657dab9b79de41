package homelab

import (
	"strings"

	"pvelens/tools/answer/overview"
	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/survey"
	"pvelens/tools/judge"
	"pvelens/tools/model/normal"
	"pvelens/tools/model/services"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/endpoints"
)

type overviewIn struct {
	toolkit.Common
	Subject inventory.Text `json:"subject,omitempty" help:"guest, node, storage, stack, service or site" pos:"true"`
}

// OverviewTool is the tool overview.
var OverviewTool = toolkit.Define("overview", "Show the whole homelab, and what needs what",
	"Describes nodes, networks, storages, guests, backups, stacks, services, sites and their dependencies, and counts open problems. "+
		"With a subject, shows what it needs and what stops without it.",
	toolkit.Policy[overviewIn, *overview.Report]{MaxBytes: toolkit.MaxList, FirstToGo: "NotInspected:5 Storages:8 Dependencies:8"},
	func(s *session.Session, in overviewIn) (*overview.Report, error) {
		defer overview.Expect(s)()
		result, err := scan.Run(s, toolkit.JudgeOf(s))
		if err != nil {
			return nil, err
		}
		status := result.Status(s)
		return overview.Describe(overview.Build(s, result, scannedHosts(s, result), status), overview.Query{
			Subject: strings.TrimSpace(string(in.Subject)), Detailed: s.Detailed,
			Skipped: show.Only(status.Skipped, func(c judge.SkippedChecks) bool { return c.Cause != show.CauseDeepOnly }),
			Fits:    func(r show.Tabler) bool { return s.Detailed || toolkit.SizeOf(r) <= toolkit.MaxList/2 }, // MCP sends it twice
		})
	})

// scannedHosts is [endpoints.WithServiceDetails] without the commands that a scan does not send.
func scannedHosts(s *session.Session, result *scan.Result) []services.Host {
	return withInactiveAndSites(s, result, services.Node, services.LXC, services.VM)
}

// withInactiveAndSites is [scannedHosts] with the inactive units of only some kinds of host.
func withInactiveAndSites(s *session.Session, result *scan.Result, kinds ...services.HostKind) []services.Host {
	quiet := s.ForCheck().Isolated() // the checks have reported what cannot be read
	hosts := survey.WithInactiveOf(quiet, result.Inv, result.Hosts, kinds...)
	for i, h := range result.Hosts {
		if record, ok := baseline.Load(quiet).For(h); ok {
			_, report := normal.Compare(record, h, s.Judged)
			hosts[i] = endpoints.WithLosses(hosts[i], report.Losses)
			if h.State == services.Unknown && len(hosts[i].Services) == 0 { // its node is off
				hosts[i].Services = record.LastServices()
			}
		}
	}
	return endpoints.WithSites(quiet, result.Inv, hosts)
}
