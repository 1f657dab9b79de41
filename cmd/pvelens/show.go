package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/term"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

// show prints a report, or keeps it for the view of --watch.
func (a *app) show(r show.Tabler) error {
	if a.reading != nil {
		a.reading.keep(r)
		return nil
	}
	return a.print(r)
}

// print prints a report as people or as programs want it.
func (a *app) print(r show.Tabler) error {
	status, glance := r.(*judge.Status)
	a.code = a.exitStatus(r)
	defer a.noteVMRoutes(r.Head())
	documents, isYAML := r.(interface{ YAMLStream() string })
	isYAML = isYAML && documents.YAMLStream() != ""
	a.printPreface(isYAML)
	switch {
	case a.format == formatCSV:
		if err := a.printCSV(r); err != nil {
			return err
		}
		for _, note := range csvNotes(r) {
			fmt.Fprintln(a.err, note)
		}
		for _, p := range r.Head().Problems {
			if a.selects() && p.Cause == show.CauseNotInspectable { // such as the rows that a filter could not compare
				fmt.Fprintln(a.err, p.Message)
			}
		}
		return a.writeHead(a.err, r.Head())
	case a.format == formatAddresses, a.format == formatPct:
		return a.printAddresses(r.(addressAnswer), r.Head())
	case a.json && a.records != nil:
		return a.printRecords(r)
	case a.json:
		return a.printJSON(r)
	case glance:
		_, err := io.WriteString(a.out, a.statusText(status))
		return err
	}
	if logs, ok := r.(*why.LogReport); ok {
		return a.showLogs(logs)
	}
	if diagnosis, ok := r.(*why.DiagnosisReport); ok {
		return a.showDiagnosis(diagnosis)
	}
	if answer, ok := r.(addressAnswer); ok && !a.why && a.detail != "detailed" {
		return a.printAddressSummary(answer, r.Head())
	}
	if isYAML {
		if _, err := io.WriteString(a.out, documents.YAMLStream()); err != nil {
			return err
		}
		return a.writeHead(a.err, r.Head())
	}
	if err := a.printList(a.listOf(r)); err != nil {
		return err
	}
	if err := a.explainUncheckedNodes(r); err != nil {
		return err
	}
	return a.showHead(r.Head())
}

// printsScreen reports whether the output is for a person.
func (a *app) printsScreen() bool { return !a.json && (a.format == "" || a.format == formatText) }

// printPreface begins a screen with the preface, if there is one. Beside data, it goes to standard error.
func (a *app) printPreface(asComment bool) {
	switch {
	case a.preface == "":
	case !a.printsScreen():
		fmt.Fprintln(a.err, a.preface)
	case asComment:
		fmt.Fprintln(a.out, "# "+a.preface)
	default:
		a.say(a.preface)
		fmt.Fprintln(a.out)
	}
	a.preface = ""
}

// say prints a paragraph.
func (a *app) say(text string) {
	s := page{Terminal: a.screen()}
	s.say(0, text)
	fmt.Fprint(a.out, s.String())
}

// omittedRows says which rows a result lacks, for output that has only its rows.
func omittedRows(r show.Tabler) []string {
	if logs, ok := r.(*why.LogReport); ok {
		return show.Each(logs.NotShown, func(note string) string { return "Not shown: " + note })
	}
	if field := reflect.Indirect(reflect.ValueOf(r)).FieldByName("Page"); field.IsValid() {
		if page, ok := field.Interface().(show.Page); ok && page.Returned < page.Total {
			return []string{page.Note("rows")}
		}
	}
	return nil
}

// exitStatus gives something that needs attention precedence over an incomplete result.
func (a *app) exitStatus(r show.Tabler) int {
	switch {
	case a.needsAttention(r):
		return exitFailed
	case !r.Head().Complete:
		return exitIncomplete
	}
	return exitOK
}

func (a *app) needsAttention(r show.Tabler) bool {
	if status, ok := r.(*judge.Status); ok {
		return len(status.Needs) > 0
	}
	if verdict, ok := r.(interface{ NeedsYou() bool }); ok && verdict.NeedsYou() {
		return true
	}
	if list, ok := r.(interface{ ListsFailures() bool }); ok {
		return a.attentionFails && list.ListsFailures()
	}
	found, ok := r.(interface{ Judged() []judge.Finding })
	if !ok || !a.attentionFails {
		return false
	}
	return slices.ContainsFunc(found.Judged(), func(f judge.Finding) bool { return f.Severity != judge.Info })
}

// noteVMRoutes says on standard error why a VM was not read over its SSH, even if the result is complete.
func (a *app) noteVMRoutes(h *show.Answer) {
	b := page{Terminal: a.screen()}
	for _, p := range h.Problems {
		if p.Cause == show.CauseVMSSH && !a.json {
			b.say(0, "Note: "+p.Message+". See pvelens doctor.")
		}
	}
	fmt.Fprint(a.err, b.String())
}

func (a *app) showHead(h *show.Answer) error { return a.writeHead(a.out, h) }

// writeHead says in one line that a result is incomplete. With -o wide it lists each source
// that could not be read.
func (a *app) writeHead(w io.Writer, h *show.Answer) error {
	b := page{Terminal: a.screen()}
	others := withoutRefusals(h.Problems)
	if !h.Complete {
		b.WriteString("\n")
		b.say(0, b.Paint(show.Yellow, "This answer is incomplete")+silent(others)+"."+show.If(!a.why && (len(others) > 0 || len(h.Problems) == 0), " See -o wide."))
	}
	if !h.Complete && !a.why {
		b.unreached(others)
	}
	b.refusals(h)
	if a.why {
		b.problems(others)
		fmt.Fprintf(&b, "source: %s, as of %s\n", cmp.Or(h.Source, h.Profile), b.Local(h.CollectedAt))
	}
	for _, s := range h.Sources {
		fmt.Fprintf(&b, "read: %s %s exit %d in %d ms\n", s.Node, s.Form, s.Exit, s.Ms)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func withoutRefusals(problems []show.Problem) []show.Problem {
	return show.Only(problems, func(p show.Problem) bool { return !p.Cause.IsRefusal() })
}

func hasRefusal(h *show.Answer) bool { return len(withoutRefusals(h.Problems)) < len(h.Problems) }

// refusals says which gates or sudoers rules are out of date, and how to update them.
func (s *page) refusals(h *show.Answer) {
	for _, p := range h.Problems {
		if p.Cause.IsRefusal() {
			s.steps("Some reads were refused: " + p.Message + ". To fix that, " + p.Hint)
		}
	}
}

// steps writes a text whose commands are in backquotes. Each gets a line of its own, which is never wrapped.
func (s *page) steps(text string) {
	for i, part := range strings.Split(text, "`") {
		if isCommand := i%2 == 1; isCommand {
			fmt.Fprintf(s, "  %s\n", s.Paint(show.Cyan, part))
		} else if part = strings.TrimLeft(part, ". "); part != "" {
			s.say(0, strings.TrimSpace(part))
		}
	}
}

// silent names the hosts that problems are about, each with the worst that is known of it.
func silent(ps []show.Problem) string {
	var named, clauses []string
	lacksQuorum := func(p show.Problem) bool { return p.Cause == show.CauseNoQuorum }
	if slices.ContainsFunc(ps, lacksQuorum) {
		clauses, ps = []string{"the cluster has no quorum"}, slices.DeleteFunc(slices.Clone(ps), lacksQuorum)
	}
	for _, p := range ps {
		if p.Cause == show.CauseDockerStopped {
			reason, _, _ := strings.Cut(p.Message, ",") // without what it had
			clauses = show.AppendOnce(clauses, reason)
		}
	}
	ps = show.Only(ps, func(p show.Problem) bool { return p.Cause != show.CauseDockerStopped })
	describe := func(singular, plural string, applies func(show.Problem) bool) {
		before := len(named)
		for _, p := range ps {
			if p.Node != "" && applies(p) {
				named = show.AppendOnce(named, p.Node)
			}
		}
		switch hosts := named[before:]; {
		case len(hosts) == 1:
			clauses = append(clauses, hosts[0]+" "+singular)
		case len(hosts) > 1:
			clauses = append(clauses, show.Few(hosts)+" "+plural)
		}
	}
	describe("is offline", "are offline", func(p show.Problem) bool { return p.Cause == show.CauseNodeOffline })
	describe("has an inactive storage", "have an inactive storage", func(p show.Problem) bool { return p.Cause == show.CauseStorageInactive })
	describe("is not in the profile", "are not in the profile", func(p show.Problem) bool { return p.Cause == show.CauseNotInProfile })
	describe("has an unverified host key", "have unverified host keys", func(p show.Problem) bool { return p.Unreached && p.Code == show.HostKey })
	describe("refuses the login", "refuse the login", func(p show.Problem) bool { return p.Unreached && p.Code == show.AuthFailed })
	describe("is unreachable", "are unreachable", func(p show.Problem) bool {
		isOfPart := p.Subject != "" || p.Cause == show.CauseAgentSilent || p.Cause == show.CauseStaleStatus
		return p.Code == show.HostUnreachable && !isOfPart || p.Unreached && p.Code == show.Timeout
	})
	describe("could not be read", "could not be read", func(p show.Problem) bool { return p.Unreached })
	describe("was only partly read", "were only partly read", func(p show.Problem) bool { return model.ThingOf(p.Subject).VMID() == 0 })
	describe("has a guest that was not fully read", "have guests that were not fully read", func(show.Problem) bool { return true })
	if len(clauses) == 0 {
		return ""
	}
	return ": " + strings.Join(clauses, "; ")
}

// problems writes them once per node and code: what was found by several ways is one
// cause. Hints stand below.
func (s *page) problems(ps []show.Problem) {
	for len(ps) > 0 {
		first, n := ps[0], 1
		for n < len(ps) && first.Node != "" && ps[n].Node == first.Node && ps[n].Code == first.Code {
			n++
		}
		var said, hints []string
		for _, p := range ps[:n] {
			said = show.AppendOnce(said, strings.TrimPrefix(p.Message, p.Node+": "))
			if p.Hint != "" {
				hints = show.AppendOnce(hints, p.Hint)
			}
		}
		ps = ps[n:]
		s.say(0, "! "+show.If(first.Node != "", first.Node+": ")+string(first.Code)+": "+strings.Join(said, "; "))
		for _, h := range hints {
			s.say(0, "  hint: "+asCommands(h))
		}
	}
}

// size is the terminal's width and height, elsewhere what COLUMNS says; 0 is no limit.
func (a *app) size() (width, height int) {
	if f, ok := a.out.(*os.File); ok {
		if w, h, err := term.GetSize(int(f.Fd())); err == nil {
			return w, h
		}
	}
	w, _ := strconv.Atoi(a.getenv("COLUMNS"))
	return max(w, 0), 0
}

// terminalWidth is the width of the terminal w, or 80 if that is unknown.
func terminalWidth(w io.Writer) int {
	if f, ok := w.(*os.File); ok {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 0 {
			return width
		}
	}
	return 80
}

func (a *app) width() int {
	if a.reading != nil {
		return a.reading.width
	}
	w, _ := a.size()
	return w
}

// screen is where the answer is read: colours only where a terminal shows them and
// nobody asked not to.
func (a *app) screen() show.Terminal {
	return show.Terminal{Width: a.width(), Colour: !a.noColor && a.getenv("NO_COLOR") == "" && a.draws(a.display()), Zone: time.Local}
}

// draws reports whether w shows colours and lines that are written anew.
func (a *app) draws(w any) bool {
	return a.getenv("TERM") != "dumb" && terminal(w) && enableEscapes(w.(*os.File))
}

func terminal(w any) bool {
	f, ok := w.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
