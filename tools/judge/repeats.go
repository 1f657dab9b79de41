package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// Output that does not repeat itself, in a stable order. Only this file compares the text of
// findings, and it gives no text a meaning.

func sortFindings(fs []Finding) {
	show.Sort(fs, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.Severity.Rank(), b.Severity.Rank()), cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Code, b.Code), cmp.Compare(a.Message, b.Message))
	})
}

// withoutRepeats keeps the first of findings that read the same.
func withoutRepeats(findings []Finding) []Finding {
	told := map[[4]string]bool{}
	return slices.DeleteFunc(findings, func(f Finding) bool {
		key := [4]string{f.Code, f.Subject, f.Key, f.Message}
		again := told[key]
		told[key] = true
		return again
	})
}

// Opening divides [Need.Sentence] into what it is about and the rest. An item about sites opens with them,
// and not with the machine of their proxy or of their cause.
func (n Need) Opening() (subject, rest string) {
	text := show.Sentence(n.What)
	if rest, ok := strings.CutPrefix(text, n.siteLabels); ok && n.siteLabels != "" {
		return n.siteLabels, rest
	}
	return n.Who, show.If(n.Who != "" && text != "", ": ") + text
}

// blankRepeats empties the cells that one of the findings says again.
func blankRepeats(tables []show.Table, findings []Finding) {
	for _, t := range tables {
		for _, row := range t.Rows {
			for i, cell := range row {
				if slices.ContainsFunc(findings, func(f Finding) bool { return f.Message == cell }) {
					row[i] = ""
				}
			}
		}
	}
}

// A statement is what an item says, whatever its subject. Items that say the same share a line.
type statement struct{ when, code, what string }

func (n Need) statement() statement { return statement{n.When, n.Code, n.What} }

// sayMore adds a message that the item does not have yet.
func (n *Need) sayMore(message string) {
	if message != n.What {
		n.More = show.AppendOnce(n.More, message)
	}
}

// Merged makes one finding of several with the same code and severity, so that a
// guest with many containers does not hide its other findings.
func Merged(all []*Finding) []*Finding {
	const named = 3
	groups := map[string][]Finding{}
	for _, f := range Findings(all...) {
		key := f.Code + string(f.Severity)
		if f.NeedsRescue() { // a merged finding has only the advice of its first part
			key += f.Subject + f.Key
		}
		groups[key] = append(groups[key], f)
	}
	var out []*Finding
	for _, g := range groups {
		f, n := g[0], len(g)
		if n > 1 {
			f.Summary = strings.Join(show.Each(g[:min(n, named)], func(f Finding) string { return cmp.Or(f.Summary, f.Message) }), "; ")
			if n > named {
				f.Summary += fmt.Sprintf("; and %d more", n-named)
			}
			f.Detail = ""
			f.deriveMessage()
			f.Evidence = []Evidence{{Name: "times", Value: fmt.Sprint(n)}}
			f.facts = findingFacts{}
		}
		out = append(out, &f)
	}
	return out
}
