package tools

import (
	"cmp"
	"slices"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/trace"
	"pvelens/tools/internal/uptime"
	"pvelens/tools/judge"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// A DiagnosisReport is the result of diagnose, node_health_summary and of `pvelens why`.
type DiagnosisReport struct {
	show.Answer
	// About names the service, project or port that was asked for. Subject is then its machine.
	About string `json:"about,omitempty"`
	trace.Result
	judge.Diagnosis
	// Logs quotes what the services on the path have logged, that with the break first. Without log
	// access, LogsOff says how to allow it.
	Logs     []LogQuote `json:"logs,omitempty"`
	MoreLogs int        `json:"more_logs,omitempty"`
	LogsOff  string     `json:"logs_off,omitempty"`
	// OnMachine summarises the machine's problems that are not known to affect About.
	OnMachine     []string `json:"on_machine,omitempty"`
	MoreOnMachine int      `json:"more_on_machine,omitempty"`
	// OtherMatches lists what else has the name.
	OtherMatches     []string `json:"other_matches,omitempty"`
	MoreOtherMatches int      `json:"more_other_matches,omitempty"`
	// Recent lists the subject's latest tasks and changes, newest first.
	Recent     []estate.Event `json:"recent"`
	MoreRecent int            `json:"more_recent,omitempty"`
	// Sites holds the results of probes.
	Sites []uptime.Row `json:"sites,omitempty"`

	outage string // a clause about the first site that fails
}

// NeedsYou reports whether a problem was found.
func (r *DiagnosisReport) NeedsYou() bool {
	return len(r.Causes) > 0 || r.FirstBreak != nil || r.logErrors().State == trace.Broken
}

// Tables renders the diagnosis for formats other than its own screen.
func (r *DiagnosisReport) Tables() []show.Table {
	tables := []show.Table{judge.NeedsTable(r.Headline(), r.needs())}
	if len(r.Path) > 0 {
		tables = append(tables, show.TableOf("Path", r.Path, "step state text"))
	}
	return tables
}

func (r *DiagnosisReport) needs() []judge.Need {
	return show.Each(r.Causes, func(c judge.RootCause) judge.Need { return c.Need })
}

type nodeHealthIn struct {
	Common
	Node string `json:"node,omitempty" help:"node name; optional if there is only one" pos:"true"`
}

var nodeHealthSummary = Define("node_health_summary", "Diagnose one node",
	"Diagnoses one node: services, crashes and reboots, kernel errors, hardware, network, storage and updates. "+
		"Each problem comes with its cause, evidence and next step. For a VM or container, use guest_health_summary.",
	func(s *ask.Session, in nodeHealthIn) (*DiagnosisReport, error) {
		report, err := diagnoseNode(s, in.Node)
		if err == nil && inBrief(s) {
			report.Brief()
		}
		return report, err
	})

func nodeFocus(inv *ask.Inventory, name string) (scan.Focus, error) {
	if name == "" {
		nodes := inv.Nodes()
		if len(nodes) != 1 {
			return scan.Focus{}, ask.Errorf(show.InvalidArgument, "node is required").WithHint("nodes are: %s", show.Few(nodes))
		}
		name = nodes[0]
	}
	site, err := inv.Node(name)
	if err != nil {
		return scan.Focus{}, err
	}
	return scan.Focus{Site: *site}, nil
}

func diagnoseNode(s *ask.Session, name string) (*DiagnosisReport, error) {
	s.Whole = true
	var focus scan.Focus
	lookup := s.Isolated() // trouble with other nodes does not concern this diagnosis
	inv, err := lookup.Inventory(scan.Needs)
	if err == nil {
		focus, err = nodeFocus(inv, name)
	}
	if err != nil {
		return diagnoseUnlisted(s, name, err)
	}
	report := &DiagnosisReport{}
	ask.Together(
		func() { report.Diagnosis = scan.Diagnose(s, judgeOf(s), inv, focus) },
		func() { report.Recent, report.MoreRecent = recentEvents(lookup, inv, focus) },
	)
	return report.finished(), nil
}

// diagnoseUnlisted handles a name that the inventory lacks, for the reason in err.
func diagnoseUnlisted(s *ask.Session, name string, err error) (*DiagnosisReport, error) {
	if diagnosis, ok := scan.DiagnoseWithoutClusterFS(s, judgeOf(s), name); ok {
		return (&DiagnosisReport{Diagnosis: diagnosis, Recent: []estate.Event{}}).finished(), nil
	}
	if e := backupServerNamed(s, name); e != nil {
		return (&DiagnosisReport{Diagnosis: scan.DiagnoseBackupServer(s, judgeOf(s), s.Last(), e), Recent: []estate.Event{}}).finished(), nil
	}
	return nil, err
}

// finished labels the problems and writes the summary.
func (r *DiagnosisReport) finished() *DiagnosisReport {
	for i, cause := range r.Causes {
		r.Causes[i].Role = cmp.Or(cause.Role, string(trace.RoleOf(cause)))
	}
	r.InShort = r.Headline()
	if b := r.FirstBreak; b != nil && b.Code == "" && r.outage == "" {
		r.InShort += " " + b.Who + ": " + b.What
	} else {
		r.InShort = show.Join(" ", r.InShort, judge.Urgent(r.needs(), mostInShort-len(r.InShort)))
	}
	return r
}

const recentPeriod = 48 * time.Hour

// recentEvents returns the latest events of the focus and the number left out. A guest's events
// include the upgrades and reboots of its node.
func recentEvents(s *ask.Session, inv *ask.Inventory, focus scan.Focus) (events []estate.Event, omitted int) {
	since := s.Judged.Add(-recentPeriod)
	events, _ = nodeEventsOf(s, inv, focus.Cluster, focus.Site, since)
	events = estate.Timeline(show.Only(events, func(e estate.Event) bool {
		relevant := e.VMID == 0 && e.Node == focus.Node
		if focus.Guest != nil {
			relevant = e.VMID == focus.Guest.VMID || e.Source == estate.FromPackages || e.Source == estate.FromUptime
		}
		return relevant && e.Unix >= since.Unix()
	}))
	return latestEvents(events)
}

// latestEvents shortens a timeline for a diagnosis.
func latestEvents(timeline []estate.Event) (events []estate.Event, omitted int) {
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
