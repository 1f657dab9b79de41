package judge

import "pvelens/tools/show"

// Findings collects the findings that are not nil, each once, the worst first. What a
// person has accepted is an info.
func Findings(all ...*Finding) []Finding {
	out := []Finding{}
	for _, f := range all {
		if f == nil {
			continue
		}
		one := *f
		if f.draft != nil && f.draft.judge.Accepted != nil {
			one.Accepted = f.draft.judge.Accepted(f)
			if one.Accepted != "" {
				one.Severity = Info
			}
		}
		one.draft = nil
		out = append(out, one)
	}
	sortFindings(out)
	return withoutRepeats(out)
}

// Found are the findings of an answer, the worst first. MoreFindings counts those
// left out.
type Found struct {
	Findings     []Finding `json:"findings"`
	MoreFindings int       `json:"more_findings,omitempty"`
}

func (f Found) Judged() []Finding { return f.Findings }

// Below shows the findings to people, those that are alike together, after the tables of
// what they are about, which do not say again what one of them says.
func (f Found) Below(tables ...show.Table) []show.Table {
	if len(f.Findings) == 0 {
		return tables
	}
	blankRepeats(tables, f.Findings)
	table := show.TableOf("Problems", f.Findings, "subject() severity code what=message limit=threshold accepted", Finding.subjectLabel)
	table = table.WithFixes(show.Each(f.Findings, func(f Finding) show.Fix { return tableFix(f.Remedy, f.Fix) }))
	return append(tables, table.Alike("subject").Noted(show.More(f.MoreFindings, "findings")))
}
