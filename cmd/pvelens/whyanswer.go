package main

import (
	"regexp"
	"strings"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

// The size of the first screen of why, not counting further breaks.
const (
	answerColumns = 80
	answerRows    = 24
	healthyRows   = 9
)

// An answerLayout says how much of an answer is shown.
type answerLayout struct {
	evidence, quotes, past int
	commands               bool
	// compact leaves out blank lines, and clipped cuts each row of evidence to one line.
	compact, clipped, withoutFine bool
}

// answer writes the first screen of a diagnosis.
func (s *page) answer(r *why.DiagnosisReport) {
	layout := answerLayout{evidence: len(r.Conclusion.Evidence), quotes: len(r.Conclusion.Quotes), commands: true}
	if !s.why {
		layout = layout.fitted(r, s.Zone)
	}
	room := answerRows
	if r.Conclusion.IsHealthy() && len(r.Past) == 1 { // only an eventful past is worth a longer answer
		room = healthyRows
	}
	for layout.past = len(r.Past); !s.why && layout.past > 0 && layout.rows(r, s.Zone) > room; {
		layout.past--
	}
	s.conclusion(r, layout)
	for _, b := range r.Conclusion.OtherBreaks {
		s.WriteString("\n")
		s.Hang(&s.Builder, show.Red, "Also:", nextColumn, s.clockTimes(r, show.Join(" ", b.What, b.Next)))
	}
	s.answerFooter(r, layout)
}

// fitted leaves out the least important parts until the answer fits its screen.
func (layout answerLayout) fitted(r *why.DiagnosisReport, zone *time.Location) answerLayout {
	for {
		switch {
		case layout.rows(r, zone) <= show.Either(r.Conclusion.IsHealthy(), healthyRows, answerRows):
			return layout
		case layout.quotes > 2:
			layout.quotes--
		case layout.evidence > 3:
			layout.evidence--
		case layout.commands && !r.Conclusion.Next.Starts(): // a start is the whole repair
			layout.commands = false
		case layout.quotes > 1:
			layout.quotes--
		case !layout.compact:
			layout.compact = true
		case layout.evidence > 1:
			layout.evidence--
		case !layout.withoutFine && layout.evidence > 0:
			layout.withoutFine = true
		case !layout.clipped:
			layout.clipped = true
		default:
			layout.evidence = 0
			return layout
		}
	}
}

func (layout answerLayout) rows(r *why.DiagnosisReport, zone *time.Location) int {
	trial := page{Terminal: show.Terminal{Width: answerColumns, Zone: zone}}
	if r.Conclusion.Next.IsRescue() { // which is shown whole, and displaces no evidence
		withoutRescue := *r
		withoutRescue.Conclusion.Next = nil
		r = &withoutRescue
	}
	trial.conclusion(r, layout)
	trial.answerFooter(r, layout)
	return screenRows(trial.String())
}

// screenRows also counts the rows onto which a terminal continues long lines.
func screenRows(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += 1 + max(show.Columns(strings.TrimSuffix(line, "\n"))-1, 0)/answerColumns
	}
	return rows
}

const nextColumn = len("Next: ")

func (s *page) conclusion(r *why.DiagnosisReport, layout answerLayout) {
	const indent = "  "
	c := r.Conclusion
	s.sentence(s.clockTimes(r, c.Sentence))
	if !layout.compact && (layout.quotes+layout.evidence+layout.past > 0 || c.Asked+c.Fine+c.Unchecked != "") {
		s.WriteString("\n")
	}
	column := len(indent + "dependency ")
	for _, quote := range c.Quotes[:layout.quotes] {
		column = max(column, show.Columns(indent+writerLabel(quote.Who))+1)
	}
	for _, quote := range c.Quotes[:layout.quotes] {
		label := indent + writerLabel(quote.Who)
		s.logText(label+strings.Repeat(" ", column-show.Columns(label)), quote.Text)
	}
	row := func(colour show.Colour, label, text string) {
		if text != "" {
			s.Hang(&s.Builder, colour, indent+label, column, s.clockTimes(r, text))
		}
	}
	for _, e := range c.Evidence[:layout.evidence] {
		if layout.clipped {
			e.Text = show.Begin(s.clockTimes(r, e.Text), answerColumns-column)
		}
		row(show.Bold, e.Label, e.Text)
	}
	row(show.Bold, "probes", c.Asked)
	for _, e := range r.Past[:layout.past] {
		row(show.Bold, e.Label, e.Text)
	}
	row(show.Green, "fine", show.If(!layout.withoutFine, c.Fine))
	row(show.Dim, "unchecked", c.Unchecked)
	if c.Next == nil {
		return
	}
	s.WriteString(show.If(!layout.compact, "\n"))
	s.Hang(&s.Builder, show.Bold, "Next:", nextColumn, s.Local(show.Join(" ", c.Next.Advice, c.Next.Precondition)))
	if layout.commands || c.Next.IsRescue() {
		s.remedy(nextColumn, &judge.Remedy{Commands: c.Next.Commands})
	}
}

var guestLabel = regexp.MustCompile(`\b(CT|VM) (\d)`)

// sentence writes text in bold, and keeps a guest's type and ID on one line.
func (s *page) sentence(text string) {
	const tie = "␣"
	for _, line := range show.Wrap(guestLabel.ReplaceAllString(text, "${1}"+tie+"${2}"), s.Width) {
		s.WriteString(s.Paint(show.Bold, strings.ReplaceAll(line, tie, " ")) + "\n")
	}
}

// writerLabel shortens the name of a service, at a separator if it has one.
func writerLabel(name string) string {
	const widest = 20
	if len(name) > widest {
		if i := strings.LastIndexAny(name[:widest], "-_@."); i > 0 {
			return name[:i] + "…"
		}
	}
	return show.Clip(name, widest)
}

func (s *page) answerFooter(r *why.DiagnosisReport, layout answerLayout) {
	if !layout.compact && !r.Conclusion.IsHealthy() && !(s.why && r.Complete) {
		s.WriteString("\n")
	}
	if !r.Complete {
		isSaid := r.FirstBreak != nil && r.FirstBreak.Stage == "node" // and more exactly
		s.say(0, s.Paint(show.Yellow, "This answer is incomplete")+show.If(!isSaid, silent(r.Problems))+".")
	}
	if n := r.Conclusion.OtherProblems; !s.why {
		s.say(0, s.Paint(show.Dim, "Add -o wide to see the details"+show.If(n > 0, " and "+show.Many(n, "other problem"))+"."))
	}
}

// clockTimes gives the times in text in the reader's zone, and without the date if it is the report's.
func (s *page) clockTimes(r *why.DiagnosisReport, text string) string {
	collectedAt, _ := time.Parse(time.RFC3339, r.CollectedAt) // without it, every date stays
	return s.LocalOn(collectedAt, text)
}
