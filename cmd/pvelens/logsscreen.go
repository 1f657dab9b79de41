package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/rivo/uniseg"

	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

func (a *app) showLogs(r *why.LogReport) error {
	s := a.textPage()
	s.say(0, s.Paint(show.Bold, s.Local(r.InShort)))
	if r.Raw {
		s.logLines(r.Items, "")
	} else {
		s.logDigest(r.Items)
	}
	s.paragraph("Not shown", r.NotShown)
	if len(r.OtherFiles) > 0 {
		s.Hang(&s.Builder, "", "", detailIndent, show.Join(" ", strings.Join(show.IDs(r.OtherFiles), ", "), show.More(r.MoreOtherFiles, "")))
	}
	notRead := show.Each(r.NotRead, describeGap)
	if r.MoreNotRead > 0 {
		notRead = append(notRead, show.More(r.MoreNotRead, ""))
	}
	s.paragraph("Not read", notRead)
	if _, err := io.WriteString(a.out, s.String()); err != nil {
		return err
	}
	head := *r.Head()
	head.Complete = true // the list above has said more than the usual line would
	return a.showHead(&head)
}

func describeGap(g why.LogGap) string {
	return show.Join("; ", show.Join(", ", show.ID(g.Source), g.Reason), asCommands(g.Hint))
}

var severityColours = map[string]show.Colour{"fatal": show.Red, "error": show.Red, "warning": show.Yellow, "debug": show.Dim}

func (s *page) logDigest(messages []why.LogMessage) {
	for _, m := range messages {
		s.WriteString("\n")
		s.logGroup(m)
	}
}

func (s *page) logGroup(m why.LogMessage) {
	const severityWidth = 9
	when := logTime(m.FirstAt)
	if last := logTime(m.LastAt); last != when {
		day := when[:len(when)-len(time.TimeOnly)]
		when += " to " + strings.TrimPrefix(last, day)
	}
	times := show.If(m.Count > 1, fmt.Sprint(m.Count, " times"))
	if m.DistinctAddresses > 0 {
		times += fmt.Sprintf(" with %d addresses", m.DistinctAddresses)
	}
	heading := show.Join(", ", logSource(m), times, show.If(m.Approximate, "by ")+when, show.If(m.NotSeenBefore, "not seen before"))
	if m.MayBeOwn {
		heading += ", probably caused by pvelens"
	}
	s.Hang(&s.Builder, severityColours[m.Severity], m.Severity, severityWidth, heading)
	s.logText("  ", m.Text)
}

// logLines names the source on every line only if there is no width, as in a pipe. Otherwise it does so
// where that differs from the previous one, and returns the last.
func (s *page) logLines(messages []why.LogMessage, previous string) string {
	for _, m := range messages {
		label := logTime(m.At) + show.Either(m.Approximate, "~", " ")
		if source := logSource(m); s.Width == 0 {
			label += source + " "
		} else if source != previous {
			s.WriteString("\n")
			s.say(0, s.Paint(show.Dim, source))
			previous = source
		}
		s.logText(label, m.Text)
	}
	return previous
}

func logSource(m why.LogMessage) string {
	return show.If(m.Kind == "health", "health check of ") + show.ID(m.Source) + show.If(m.Host != "", " on "+m.Host)
}

func logTime(at string) string {
	t, err := time.Parse(time.RFC3339, at)
	if err != nil {
		return at
	}
	return t.Local().Format("Jan 02 " + time.TimeOnly)
}

// logText writes text from a log behind a bar. It also breaks long words, because the terminal
// would continue them in the first column, where they could pass for pvelens's own output.
func (s *page) logText(label, text string) {
	const bar = "│ "
	width := 0
	if s.Width > 0 {
		width = max(s.Width-show.Columns(label+bar), 10)
	}
	for line := range strings.SplitSeq(text, "\n") {
		for _, wrapped := range show.Wrap(line, width) {
			for _, part := range splitAtWidth(wrapped, width) {
				s.WriteString(label + s.Paint(show.Dim, bar) + part + "\n")
				label = strings.Repeat(" ", show.Columns(label))
			}
		}
	}
}

// splitAtWidth breaks text into parts of at most width columns. A width of 0 is no limit.
func splitAtWidth(text string, width int) (parts []string) {
	start, columns := 0, 0
	for characters := uniseg.NewGraphemes(text); width > 0 && characters.Next(); {
		if columns += characters.Width(); columns > width {
			from, _ := characters.Positions()
			parts, start, columns = append(parts, text[start:from]), from, characters.Width()
		}
	}
	return append(parts, text[start:])
}
