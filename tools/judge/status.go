package judge

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

// A Status is the summary of a scan.
type Status struct {
	show.Answer
	// Sentence says whether all is well.
	Sentence string `json:"sentence"`
	// Needs lists what needs attention, most urgent first.
	Needs []Need `json:"needs"`
	// InProgress lists the routine work, such as a reboot, that keeps something from running.
	InProgress []string `json:"in_progress,omitempty"`
	// Fine holds one line each about nodes, guests, backups and storage.
	Fine []Remark `json:"fine"`
	// BackupSummary holds the numbers of the line about backups.
	BackupSummary model.BackupSummary `json:"backup_summary"`
	// NotKnown says what should have been checked and could not be.
	NotKnown []string `json:"not_known"`
	// NotInspected and Skipped are known limits, which leave the scan complete.
	NotInspected []Uninspected   `json:"not_inspected,omitempty"`
	Skipped      []SkippedChecks `json:"skipped,omitempty"`
	// Careful says what must not be done in the current state.
	Careful []string `json:"careful"`
	// Accepted counts the findings that the user has accepted.
	Accepted int `json:"accepted"`
}

// A Remark is one line of the overview.
type Remark struct {
	About string `json:"about"`
	Text  string `json:"text"`
}

// The values of [Remark.About].
const (
	AboutNodes   = "Nodes"
	AboutGuests  = "Guests"
	AboutSites   = "Sites"
	AboutBackups = "Backups"
	AboutStorage = "Storage"
)

// Say sets Sentence from the needs. complete says whether everything was checked.
func (r *Status) Say(complete bool) { r.say(complete, nil, nil) }

func (r *Status) say(complete bool, sites []uptime.Row, unreadRuntimes []string) {
	unchecked := len(show.Only(sites, func(s uptime.Row) bool { return s.State == uptime.Unknown }))
	today := len(show.Only(r.Needs, func(n Need) bool { return n.When == Today }))
	switch {
	case len(r.Needs) == 0 && len(r.InProgress) > 0:
		r.Sentence = "Work is in progress; no problem was seen."
	case len(r.Needs) == 0 && complete && r.BackupSummary.Late > 0:
		r.Sentence = "Nothing needs attention, but " + show.Many(r.BackupSummary.Late, "guest") + " missed a backup."
	case len(r.Needs) == 0 && complete && unchecked > 0:
		r.Sentence = "Nothing needs attention, but " + show.Many(unchecked, "site") + show.Either(unchecked == 1, " was", " were") + " not checked."
	case len(r.Needs) == 0 && complete && len(unreadRuntimes) > 0:
		r.Sentence = "All is well, but this does not cover " + show.Few(unreadRuntimes) + "."
	case len(r.Needs) == 0 && complete:
		r.Sentence = "All is well."
	case len(r.Needs) == 0:
		r.Sentence = "No problems as far as could be seen."
	case today == 0:
		r.Sentence = needAttention(len(r.Needs)) + " this week."
	case today == len(r.Needs):
		r.Sentence = needAttention(len(r.Needs)) + " today."
	default:
		r.Sentence = fmt.Sprintf("%s, %d of them today.", needAttention(len(r.Needs)), today)
	}
}

func needAttention(problems int) string {
	if problems == 1 {
		return "1 problem needs attention"
	}
	return fmt.Sprintf("%d problems need attention", problems)
}

// Tables renders the status for formats other than its own screen.
func (r *Status) Tables() []show.Table {
	return []show.Table{NeedsTable(r.Sentence, r.Needs).
		Noted(model.Prefixed("In progress: ", r.InProgress)...).
		Noted(model.Prefixed("Not inspected: ", show.Texts(r.NotInspected))...).
		Noted(show.Texts(r.Skipped)...)}
}

// StatusFacts is what a status is made from.
type StatusFacts struct {
	Findings []Finding
	Guests   []model.Guest
	Clusters []StatusCluster
	Sites    []uptime.Row
	Runtimes []model.RuntimeAnswer
	Leads    Leads
	Record   ScanRecord
	// Problems must name nodes by their Proxmox names.
	Problems []show.Problem
	Complete bool
}

// A StatusCluster is one cluster's part of [StatusFacts].
type StatusCluster struct {
	Label    string // the prefix of its subjects
	Health   ClusterHealth
	Backups  []model.GuestBackup
	Storages []model.Storage
}

// StatusOf summarises a scan.
func StatusOf(v StatusFacts) *Status {
	labels := GuestLabels(v.Guests)
	findings, cautions := v.separateCautions()
	status := &Status{
		Needs:         Needs(findings, labels),
		InProgress:    inProgress(v.Findings, labels),
		Fine:          v.overview(),
		BackupSummary: v.backupTally().BackupSummary,
		NotKnown:      v.notKnown(),
		NotInspected:  v.Record.NotInspected(labels),
		Skipped:       v.Record.Skipped(),
		Careful:       cautions,
		Accepted:      len(show.Only(v.Findings, func(f Finding) bool { return f.Accepted != "" })),
	}
	for i, need := range status.Needs {
		status.Needs[i].Leads = v.Leads.of(need)
	}
	unsure := v.unknownBackups(labels)
	if v.Complete && len(unsure) > 0 { // in an incomplete scan, the unread source is listed instead
		status.NotKnown = append(status.NotKnown, "The backup age of "+show.Few(unsure)+" is unknown; see `pvelens backups`.")
	}
	status.say(v.Complete && len(unsure) == 0, v.Sites, status.addUnreadRuntimes(v.Runtimes))
	return status
}

func (v StatusFacts) unknownBackups(labels map[string]string) []string {
	var guests []string
	for _, c := range v.Clusters {
		for _, b := range c.Backups {
			if b.Unresolved() && !b.Template {
				guests = append(guests, Who(model.Subject(c.Label, "guest", fmt.Sprint(b.VMID)), labels))
			}
		}
	}
	return guests
}

// nodes returns the members that the cluster reports as online, or as offline.
func (c StatusCluster) nodes(online bool) []string {
	var names []string
	for _, n := range c.Health.Nodes {
		if n.Online != nil && *n.Online == online {
			names = append(names, n.Node)
		}
	}
	return names
}

// separateCautions turns the lack of a spare vote into a caution while a node is offline,
// because bringing that node back is the only fix.
func (v StatusFacts) separateCautions() (findings []Finding, cautions []string) {
	findings = slices.Clone(v.Findings)
	cautions = []string{}
	for _, c := range v.Clusters {
		offline := c.nodes(false)
		if len(offline) == 0 || c.Health.OneMoreNodeMayFail != "no" {
			continue
		}
		findings = slices.DeleteFunc(findings, func(f Finding) bool {
			return f.Code == VoteMarginZero && model.ThingOf(f.Subject).Cluster == c.Label
		})
		cautions = append(cautions, "With "+show.Few(offline)+" offline, rebooting another node would lose quorum.")
	}
	return findings, cautions
}

// notKnown gives one sentence per offline node, then the other sources that failed.
func (v StatusFacts) notKnown() []string {
	lines := []string{}
	var offline []string
	for _, c := range v.Clusters {
		for _, n := range c.Health.Nodes {
			if n.Online == nil || *n.Online {
				continue
			}
			offline = append(offline, n.Node)
			guests := show.Only(v.Guests, func(g model.Guest) bool { return g.Node == n.Node && g.Cluster == c.Label })
			lines = append(lines, offlineSentence(n.Node, n.Maintenance, len(guests)))
		}
	}
	var unlisted []string
	for _, p := range v.Problems {
		if p.Cause == show.CauseNotInProfile && p.Node != "" {
			unlisted = show.AppendOnce(unlisted, p.Node)
		}
	}
	if len(unlisted) > 0 {
		lines = append(lines, unlistedSentence(show.IDs(unlisted)))
	}
	for _, p := range v.Problems {
		switch {
		case p.Cause.IsLimit(), p.Cause.IsRefusal(), slices.Contains(offline, p.Node), p.Cause == show.CauseNotInProfile && len(unlisted) > 0:
		case p.Cause == show.CauseStaleStatus && v.Complete: // a slow round of pvestatd cost nothing
		case p.Cause == show.CauseStaleStatus && p.Node != "":
			lines = show.AppendOnce(lines, p.Node+": pvestatd's data is out of date, so guests and storages were not fully checked.")
		default:
			lines = show.AppendOnce(lines, show.Join(": ", p.Node, p.Message))
		}
	}
	return lines
}

func unlistedSentence(nodes []string) string {
	if len(nodes) == 1 {
		return fmt.Sprintf("%s is in the cluster but not in the profile, so it was not checked. To add it, run `pvelens init %[1]s`.", nodes[0])
	}
	return fmt.Sprintf("%s are in the cluster but not in the profile, so they were not checked. To add them all, run `pvelens init %s`.", show.Few(nodes), nodes[0])
}

func offlineSentence(node string, maintenance bool, guests int) string {
	state := node + " is offline"
	if maintenance {
		state += " (maintenance mode)"
	}
	switch guests {
	case 0:
		return state + " and was not checked."
	case 1:
		return state + "; its guest was not checked."
	}
	return fmt.Sprintf("%s; its %d guests were not checked.", state, guests)
}

func (v StatusFacts) overview() []Remark {
	return slices.DeleteFunc([]Remark{
		{AboutNodes, v.nodesOverview()},
		{AboutGuests, v.guestsOverview()},
		{AboutSites, v.sitesOverview()},
		{AboutBackups, v.backupsOverview()},
		{AboutStorage, v.storageOverview()},
	}, func(r Remark) bool { return r.Text == "" })
}

// sitesOverview names the sites that never worked, because no problem does.
func (v StatusFacts) sitesOverview() string {
	failing := show.Only(v.Sites, func(r uptime.Row) bool { return r.State == uptime.NeverUp })
	return uptime.Tally(v.Sites) + show.If(failing != nil, "; never up: "+show.Few(show.Each(failing, uptime.Row.Label)))
}

// countIn returns "3 running", or "" for none.
func countIn(state string, n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("%d %s", n, state)
}

func (v StatusFacts) nodesOverview() string {
	var online, offline, total int
	var maintained []string
	for _, c := range v.Clusters {
		for _, n := range c.Health.Nodes {
			if n.Maintenance && model.ValueOr(n.Online, false) {
				maintained = append(maintained, n.Node)
			}
		}
		online += len(c.nodes(true))
		offline += len(c.nodes(false))
		total += len(c.Health.Nodes)
	}
	maintenance := show.If(len(maintained) > 0, " ("+show.Few(maintained)+" in HA maintenance mode)")
	return show.Join(", ", countIn("online", online)+maintenance, countIn("offline", offline), countIn("unknown", total-online-offline))
}

func (v StatusFacts) guestsWithoutTemplates() []model.Guest {
	return show.Only(v.Guests, func(g model.Guest) bool { return !g.Template })
}

func (v StatusFacts) guestsOverview() string {
	states := []string{model.Running, model.Stopped}
	counts := map[string]int{}
	for _, g := range v.guestsWithoutTemplates() {
		states = show.AppendOnce(states, g.Status)
		counts[g.Status]++
	}
	return show.Join(", ", show.Each(states, func(state string) string { return countIn(state, counts[state]) })...)
}

// backupTally counts a guest whose backups were not judged as unknown.
func (v StatusFacts) backupTally() model.BackupTally {
	var rows []model.GuestBackup
	for _, c := range v.Clusters {
		rows = append(rows, c.Backups...)
	}
	tally := model.TallyBackups(rows)
	for range len(v.guestsWithoutTemplates()) - tally.Guests {
		tally.Count(model.GuestBackup{Verdict: model.Unknown})
	}
	return tally
}

func (v StatusFacts) backupsOverview() string {
	tally := v.backupTally()
	return show.If(tally.Guests > 0, tally.String())
}

func (v StatusFacts) storageOverview() string {
	var fullest model.Storage
	for _, c := range v.Clusters {
		for _, st := range c.Storages {
			if st.UsedRatio != nil && (fullest.UsedRatio == nil || *st.UsedRatio > *fullest.UsedRatio) {
				fullest = st
			}
		}
	}
	if fullest.UsedRatio == nil {
		return ""
	}
	name := fullest.Storage
	if !fullest.Shared {
		name += " on " + fullest.Node
	}
	return fmt.Sprintf("the fullest is %s at %s", name, show.Percent(fullest.UsedRatio))
}

// NeedsTable lists problems, each with its fix below it.
func NeedsTable(title string, needs []Need) show.Table {
	fixes := show.Each(needs, func(n Need) show.Fix { return tableFix(n.Remedy, n.Fix) })
	rows := show.Each(needs, func(n Need) Need {
		n.Who = strings.Join(n.Subjects(), ", ")
		if len(n.Effects) > 0 {
			n.What = show.Sentence(n.What) + " Related: " + strings.Join(n.Effects, "; ")
		}
		return n
	})
	return show.TableOf(title, rows, "when who what").WithFixes(fixes)
}
