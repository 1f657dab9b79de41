package why

import (
	"slices"
	"time"

	"pvelens/tools/answer/scan"
	"pvelens/tools/answer/trace"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/lookup"
)

type nodeHealthIn struct {
	toolkit.Common
	Node string `json:"node,omitempty" help:"node name; optional if there is only one" pos:"true"`
}

// NodeHealthSummaryTool is the tool node_health_summary.
var NodeHealthSummaryTool = toolkit.Define("node_health_summary", "Diagnose one node",
	"Diagnoses one node: services, crashes and reboots, kernel errors, hardware, network, storage and updates. "+
		"Each problem comes with its cause, evidence and next step. For a VM or LXC guest, use guest_health_summary.",
	diagnosisPolicy[nodeHealthIn](false),
	func(s *session.Session, in nodeHealthIn) (*DiagnosisReport, error) {
		report, err := diagnoseNode(s, in.Node)
		if err != nil {
			return nil, err
		}
		// A client may be given this tool without those that return log text.
		report.Logs, report.MoreLogs, report.Conclusion.Quotes = nil, 0, nil
		if toolkit.InBrief(s) {
			report.Brief()
			report.Result = trace.Result{FirstBreak: report.FirstBreak} // diagnose has the rest of the path
		}
		return report, nil
	})

func nodeFocus(inv *inventory.Inventory, name string) (scan.Focus, error) {
	if name == "" {
		nodes := inv.Nodes()
		if len(nodes) != 1 {
			return scan.Focus{}, session.Errorf(show.InvalidArgument, "node is required").WithHint("nodes are: %s", show.Few(nodes))
		}
		name = nodes[0]
	}
	site, err := inv.Node(name)
	if err != nil {
		return scan.Focus{}, err
	}
	return scan.Focus{Site: *site}, nil
}

func diagnoseNode(s *session.Session, name string) (*DiagnosisReport, error) {
	s.Whole = true
	var focus scan.Focus
	quiet := s.Isolated() // trouble with other nodes does not concern this diagnosis
	inv, err := collect.ReadInventory(quiet, scan.Needs)
	if err == nil {
		focus, err = nodeFocus(inv, name)
	}
	if err != nil && lookup.BackupServerNamed(s, name) != nil {
		return diagnoseSubject(s, whyIn{Subject: inventory.Text(name)})
	}
	if err != nil {
		report, err := diagnoseUnlisted(s, name, err)
		if err != nil {
			return nil, err
		}
		return report.conclude(report.checksOnly()), nil
	}
	return diagnoseMachine(s, inv, model.Subject(inv.Label(focus.Cluster), "node", focus.Node), focus.Node)
}

// diagnoseUnlisted handles a name that the inventory lacks, for the reason in err. The report is
// not concluded yet.
func diagnoseUnlisted(s *session.Session, name string, err error) (*DiagnosisReport, error) {
	if diagnosis, ok := scan.DiagnoseWithoutClusterFS(s, toolkit.JudgeOf(s), name); ok {
		return &DiagnosisReport{Diagnosis: diagnosis, Recent: []model.Event{}}, nil
	}
	if e := lookup.BackupServerNamed(s, name); e != nil {
		return &DiagnosisReport{Diagnosis: scan.DiagnoseBackupServer(s, toolkit.JudgeOf(s), inventory.Last(s), e), Recent: []model.Event{}}, nil
	}
	return nil, err
}

const recentPeriod = 48 * time.Hour

// recentEvents returns the latest events of the focus and the number left out. A guest's events
// include the upgrades and reboots of its node.
func recentEvents(s *session.Session, inv *inventory.Inventory, focus scan.Focus) (events []model.Event, omitted int) {
	since := s.Judged.Add(-recentPeriod)
	events, _ = changes.NodeEventsOf(s, inv, focus.Cluster, focus.Site, since)
	events = model.Timeline(show.Only(events, func(e model.Event) bool {
		relevant := e.VMID == 0 && e.Node == focus.Node
		if focus.Guest != nil {
			relevant = e.VMID == focus.Guest.VMID || e.Source == model.FromPackages || e.Source == model.FromUptime
		}
		return relevant && e.Unix >= since.Unix()
	}))
	return latestEvents(events)
}

// latestEvents shortens a timeline for a diagnosis.
func latestEvents(timeline []model.Event) (events []model.Event, omitted int) {
	const (
		mostEvents  = 6
		mostDetails = 3
	)
	events, page := show.Cut(timeline, 0, mostEvents)
	for i, e := range events {
		if len(e.Details) > mostDetails {
			events[i].More = len(e.Details) - mostDetails
			events[i].Details = slices.Clip(e.Details[:mostDetails])
		}
	}
	return events, page.Total - page.Returned
}
