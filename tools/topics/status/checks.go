package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A CheckList is the result of `pvelens checks`.
type CheckList struct {
	show.Answer
	Items []CheckRow `json:"items"`

	offline []string          // nodes, which leave most checks incomplete
	labels  map[string]string // set if the screen lists each subject
}

// A CheckRow is one check with its outcome for every subject.
type CheckRow struct {
	Check string      `json:"check"`
	Title string      `json:"title"`
	Scope judge.Scope `json:"scope"`
	// State is the worst of the outcomes, and Note says which subjects have it or why.
	State    judge.CheckState     `json:"state"`
	Note     string               `json:"note,omitempty"`
	Codes    []string             `json:"codes"`
	Outcomes []judge.CheckOutcome `json:"outcomes"`
}

type checksIn struct {
	toolkit.Common
	Check string `json:"check,omitempty" help:"list every subject of this check or finding code" pos:"true" max:"60"`
	Deep  bool   `json:"deep,omitempty" help:"also run the slow checks inside guests"`
}

// ChecksTool shows the record of a scan.
var ChecksTool = toolkit.Define("checks", "List every check and its outcome",
	"Runs a scan and shows for each check whether it passed, failed, did not apply, was skipped or could not run. "+
		"Name a check or a finding code to see the outcome for each node or guest.",
	toolkit.Policy[checksIn, *CheckList]{ForPeople: true, Deep: func(in checksIn) bool { return in.Deep }},
	func(s *session.Session, in checksIn) (*CheckList, error) {
		wanted, err := checkIDs(in.Check)
		if err != nil {
			return nil, err
		}
		s.Deep = in.Deep
		result, err := scan.Run(s, toolkit.JudgeOf(s))
		if err != nil {
			return nil, err
		}
		list := &CheckList{}
		for _, gap := range result.Record.Failures() {
			if gap.Cause == show.CauseNodeOffline && gap.Node != "" {
				list.offline = show.AppendOnce(list.offline, gap.Node)
			}
		}
		labels := judge.GuestLabels(result.Guests)
		for _, check := range result.Record.Checks {
			if slices.Contains(wanted, check.ID) {
				list.Items = append(list.Items, checkRow(check, labels))
			}
		}
		show.Sort(list.Items, func(a, b CheckRow) int { return byCheckState(a.State, b.State) })
		if in.Check != "" {
			list.labels = labels
		}
		return list, nil
	})

// checkIDs returns the checks that have an ID or report a code, or all checks for "".
func checkIDs(name string) ([]string, error) {
	idOf := func(c judge.Check) string { return c.ID }
	all := show.Each(scan.Checks(), idOf)
	if name == "" {
		return all, nil
	}
	if id := strings.ToLower(name); slices.Contains(all, id) {
		return []string{id}, nil
	}
	if rule, err := ruleNamed(name, ""); err == nil && len(scan.ChecksFor(rule.Code)) > 0 {
		return show.Each(scan.ChecksFor(rule.Code), idOf), nil
	}
	hint := cmp.Or(show.DidYouMean(name, all), "`pvelens checks` lists them")
	return nil, session.Errorf(show.NotFound, "no check named %s", show.ID(name)).WithHint("%s", hint)
}

// checkStates is in order, worst first.
var checkStates = []judge.CheckState{judge.CheckFailed, judge.CheckCouldNotRun, judge.CheckSkipped, judge.CheckPassed, judge.CheckNotApplicable}

func byCheckState(a, b judge.CheckState) int {
	return cmp.Compare(slices.Index(checkStates, a), slices.Index(checkStates, b))
}

func checkStateText(state judge.CheckState) string {
	if state == judge.CheckCouldNotRun { // often for one of several nodes only
		return "incomplete"
	}
	return strings.ReplaceAll(string(state), "_", " ")
}

func checkRow(check judge.CheckResult, labels map[string]string) CheckRow {
	row := CheckRow{
		Check:    check.ID,
		Title:    check.Title,
		Scope:    check.Scope,
		State:    judge.CheckNotApplicable,
		Codes:    check.Codes,
		Outcomes: append([]judge.CheckOutcome{}, check.Outcomes...),
	}
	if len(row.Outcomes) == 0 {
		return row
	}
	show.Sort(row.Outcomes, func(a, b judge.CheckOutcome) int { return byCheckState(a.State, b.State) })
	row.State = row.Outcomes[0].State
	if i := slices.IndexFunc(row.Outcomes, hasOwnReason); i >= 0 {
		row.Note = row.Outcomes[i].Reason
	} else if row.State == judge.CheckNotApplicable {
		row.Note = row.Outcomes[0].Reason
	}
	if row.State == judge.CheckCouldNotRun {
		row.Note = cmp.Or(show.Join("; ", offlineNote(row.Outcomes), row.Note), row.Outcomes[0].Reason)
	}
	if row.State == judge.CheckFailed {
		var failing []string
		for _, outcome := range row.Outcomes {
			for _, finding := range outcome.Failed {
				failing = show.AppendOnce(failing, judge.Who(finding.Subject, labels))
			}
		}
		row.Note = show.SomeOf(failing, "subject")
	}
	return row
}

// offlineNote names the offline nodes that a check needed, or returns "". It is short, because it
// appears in almost every row.
func offlineNote(outcomes []judge.CheckOutcome) string {
	var nodes []string
	for _, outcome := range outcomes {
		for _, gap := range outcome.Gaps {
			if gap.Cause == show.CauseNodeOffline && gap.Node != "" {
				nodes = show.AppendOnce(nodes, gap.Node)
			}
		}
	}
	if len(nodes) == 0 {
		return ""
	}
	return show.SomeOf(nodes, "node") + " offline"
}

func hasOwnReason(o judge.CheckOutcome) bool {
	onlyOffline := len(o.Gaps) > 0 && !slices.ContainsFunc(o.Gaps, func(gap show.Problem) bool { return gap.Cause != show.CauseNodeOffline })
	return o.Reason != "" && o.State != judge.CheckNotApplicable && !onlyOffline
}

// passed counts the subjects that passed, out of those that the check applies to. It is empty
// if none passed or failed, because 0/3 would read as three failures.
func (r CheckRow) passed() string {
	applicable := show.Only(r.Outcomes, func(o judge.CheckOutcome) bool { return o.State != judge.CheckNotApplicable })
	passed := show.Only(applicable, func(o judge.CheckOutcome) bool { return o.State == judge.CheckPassed })
	if len(passed) == 0 && r.State != judge.CheckFailed {
		return ""
	}
	return fmt.Sprintf("%d/%d", len(passed), len(applicable))
}

// NeedsYou reports whether a check failed.
func (l *CheckList) NeedsYou() bool {
	return slices.ContainsFunc(l.Items, func(r CheckRow) bool { return r.State == judge.CheckFailed })
}

// Sentence counts the checks by state.
func (l *CheckList) Sentence() string {
	var counts []string
	for _, state := range checkStates {
		if n := len(show.Only(l.Items, func(r CheckRow) bool { return r.State == state })); n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, checkStateText(state)))
		}
	}
	return show.Many(len(l.Items), "check") + ": " + strings.Join(counts, ", ") + "."
}

// Tables lists the checks or, if one was named, its subjects.
func (l *CheckList) Tables() []show.Table {
	if l.labels != nil {
		return show.Each(l.Items, l.subjectTable)
	}
	head := show.Table{Title: l.Sentence()}
	for _, node := range l.offline {
		head = head.Noted(node + " is offline, which leaves every check that needs it incomplete.")
	}
	t := show.Table{Columns: []string{"check", "outcome", ">passed", "notes"}}
	for _, r := range l.Items {
		t.Rows = append(t.Rows, []string{r.Check, checkStateText(r.State), r.passed(), r.Note})
	}
	return []show.Table{head, t.Noted("For the outcome on each node or guest, run `pvelens checks CHECK`.")}
}

func (l *CheckList) subjectTable(r CheckRow) show.Table {
	t := show.Table{Title: r.Check + ": " + r.Title, Columns: []string{"subject", "outcome", "notes"}}
	for _, o := range r.Outcomes {
		var codes []string
		for _, finding := range o.Failed {
			codes = show.AppendOnce(codes, finding.Code)
		}
		who := cmp.Or(judge.Who(o.Subject, l.labels), o.Subject)
		t.Rows = append(t.Rows, []string{who, checkStateText(o.State), show.Join("; ", show.Few(codes), o.Reason)})
	}
	return t.Noted("Codes: " + strings.Join(r.Codes, ", "))
}
