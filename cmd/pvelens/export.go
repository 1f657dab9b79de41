package main

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// exporters write an audit for other programs, by the name of the format.
var exporters = map[string]func(io.Writer, *judge.Audit) error{
	"nagios": nagios, "sarif": sarif, "prometheus": templated("prometheus"), "markdown": templated("markdown"),
}

func templated(name string) func(io.Writer, *judge.Audit) error {
	return func(w io.Writer, r *judge.Audit) error { return exportTemplates.ExecuteTemplate(w, name, r) }
}

// export writes every finding that the filters chose, whatever the page is.
func (a *app) export(r *judge.Audit, format string) error {
	switch {
	case format == "nagios":
		a.code = nagiosState(r)
	case !r.Complete:
		a.code = exitIncomplete
	}
	return exporters[format](a.out, r)
}

// formatNames are what --format takes; text is what people read.
var formatNames = []string{"text", "nagios", "prometheus", "sarif", "markdown"}

// wantsNagios reports whether a monitoring program reads the output: then its
// own codes hold, and any failure of ours is UNKNOWN, even one that comes before
// the flags were read.
func wantsNagios(args []string) bool {
	flags, _, _ := strings.Cut(" "+strings.Join(args, " "), " -- ")
	return regexp.MustCompile(` (--format[ =]|--output[ =]|-o[ =]?)nagios `).MatchString(flags + " ")
}

//go:embed export.tmpl
var exportText string

var exportTemplates = template.Must(template.New("").Delims("<<", ">>").Funcs(template.FuncMap{
	"plain": plain, "label": label, "series": findingSeries, "version": version,
	"unix": func(at string) int64 {
		t, err := time.Parse(time.RFC3339, at)
		if err != nil {
			return 0
		}
		return t.Unix()
	},
}).Parse(exportText))

// findingSeries counts the findings with the same labels, for a series may stand
// only once.
func findingSeries(r *judge.Audit) []string {
	profile := label("profile", r.Profile)
	count := map[string]int{}
	for _, g := range r.Everything {
		for _, f := range g.Findings {
			count[fmt.Sprintf("{%s,%s,%s,%s}", profile, label("code", f.Code), label("severity", string(f.Severity)), label("subject", f.Subject))]++
		}
	}
	var out []string
	for labels, n := range count {
		out = append(out, fmt.Sprintf("%s %d", labels, n))
	}
	slices.Sort(out)
	return out
}

func label(name, value string) string {
	return name + `="` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(value) + `"`
}

// The states of a monitoring plugin, which are also its exit statuses.
const (
	nagiosOK = iota
	nagiosWarning
	nagiosCritical
	nagiosUnknown
)

var nagiosWords = []string{"OK", "WARNING", "CRITICAL", "UNKNOWN"}

// Monitoring programs cut long outputs.
const nagiosLines = 100

// nagios writes an audit as the plugin interface of Nagios, Icinga and Checkmk
// wants it: one line with performance data, then the findings.
func nagios(w io.Writer, r *judge.Audit) error {
	s := r.Summary
	said := s.Text() + show.If(!r.Complete, "; incomplete, see the problems below")
	var b strings.Builder
	fmt.Fprintf(&b, "PVELENS %s - %s | critical=%d;;0;0 warning=%d;0;;0 info=%d;;;0 subjects=%d;;;0 nodes=%d;;;0 guests=%d;;;0 storages=%d;;;0 problems=%d;0;;0\n",
		nagiosWords[nagiosState(r)], pipeless(said), s.Critical, s.Warning, s.Info, s.Subjects, s.Nodes, s.Guests, s.Storages, len(r.Problems))
	lines := 0
	for _, p := range r.Problems {
		lines++
		fmt.Fprintf(&b, "problem: %s %s\n", p.Code, pipeless(strings.TrimPrefix(p.Node+": "+p.Message, ": ")))
	}
	for _, g := range r.Everything {
		for _, f := range g.Findings {
			if lines++; lines <= nagiosLines {
				fmt.Fprintf(&b, "%s: %s %s: %s\n", f.Severity, f.Code, pipeless(g.Subject), pipeless(f.Message))
			}
		}
	}
	if lines > nagiosLines {
		fmt.Fprintf(&b, "and %d more\n", lines-nagiosLines)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// nagiosState is the state of an audit. One that is incomplete is at least a warning.
func nagiosState(r *judge.Audit) int {
	switch {
	case r.Summary.Critical > 0:
		return nagiosCritical
	case r.Summary.Warning > 0 || !r.Complete:
		return nagiosWarning
	}
	return nagiosOK
}

// pipeless keeps a text from being taken for performance data.
func pipeless(s string) string {
	return strings.NewReplacer("|", "/", "\n", " ", "\r", " ").Replace(s)
}

// unknown is how a monitoring program is told that there is no answer.
func (a *app) unknown(err error) int {
	message := session.AsError(err).Error()
	fmt.Fprintf(a.out, "PVELENS UNKNOWN - %s\n", pipeless(message))
	fmt.Fprintf(a.err, "pvelens: %s\n", message)
	return nagiosUnknown
}

// object is a JSON object, under the names that SARIF gives its properties.
type object map[string]any

func sarifText(s string) object { return object{"text": s} }

// sarif writes an audit as SARIF 2.1.0. A subject stands as a logical location
// and, for readers that want a file, as a relative address.
func sarif(w io.Writer, r *judge.Audit) error {
	rules, results, problems := []object{}, []object{}, []object{}
	index := map[string]int{}
	for _, g := range r.Everything {
		for _, f := range g.Findings {
			if _, ok := index[f.Code]; !ok {
				index[f.Code] = len(rules)
				rule := judge.RuleOf(f.Code)
				rules = append(rules, object{
					"id": f.Code, "shortDescription": sarifText(rule.Why), "help": sarifText(rule.Fix),
					"defaultConfiguration": object{"level": sarifLevel(rule.Severity)},
				})
			}
			results = append(results, sarifFinding(f, g.Name, index[f.Code]))
		}
	}
	for _, p := range r.Problems {
		problems = append(problems, object{"level": "error", "message": sarifText(string(p.Code) + ": " + strings.TrimPrefix(p.Node+": "+p.Message, ": "))})
	}
	invocation := object{"executionSuccessful": r.Complete, "toolExecutionNotifications": problems}
	if r.CollectedAt != "" {
		invocation["endTimeUtc"] = r.CollectedAt
	}
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(object{
		"$schema": "https://json.schemastore.org/sarif-2.1.0.json", "version": "2.1.0",
		"runs": []object{{
			"tool":        object{"driver": object{"name": "pvelens", "version": version(), "rules": rules}},
			"invocations": []object{invocation},
			"results":     results,
		}},
	})
}

func sarifLevel(s judge.Severity) string {
	return cmp.Or(map[judge.Severity]string{judge.Critical: "error", judge.Warning: "warning"}[s], "note")
}

func sarifFinding(f judge.Finding, name string, rule int) object {
	text := f.Message
	if len(f.Evidence) > 0 {
		text += " (" + strings.Join(show.Each(f.Evidence, func(e judge.Evidence) string { return show.Join(" ", e.Name, e.Value, e.Unit) }), "; ") + ")"
	}
	address := (&url.URL{Path: f.Subject}).String()
	result := object{
		"ruleId": f.Code, "ruleIndex": rule, "level": sarifLevel(f.Severity), "message": sarifText(text),
		"locations": []object{{
			"physicalLocation": object{"artifactLocation": object{"uri": address}},
			"logicalLocations": []object{{"fullyQualifiedName": f.Subject, "name": cmp.Or(name, path.Base(f.Subject)), "kind": "resource"}},
		}},
		"partialFingerprints": object{"pvelens/v1": f.Code + " " + f.Subject, "pvelens/v2": show.Join(" ", f.Code, f.Subject, f.Key)},
	}
	if f.Threshold != "" {
		result["properties"] = object{"threshold": f.Threshold}
	}
	return result
}

// markdownReport writes a section for each table, and the map after the first, which has the problems.
func markdownReport(w io.Writer, r *judge.Report) error {
	var b strings.Builder
	diagram := r.Topology.Mermaid()
	for i, t := range r.Tables() {
		fmt.Fprintf(&b, "%s %s\n\n", show.If(i > 0, "\n#")+"#", plain(t.Title))
		row := func(cells []string, edit func(string) string) {
			for _, c := range cells {
				b.WriteString("| " + edit(c) + " ")
			}
			b.WriteString("|\n")
		}
		if len(t.Rows) > 0 {
			row(t.Columns, func(c string) string { return plain(strings.TrimPrefix(c, ">")) })
			row(t.Columns, func(c string) string { return "---" + show.If(strings.HasPrefix(c, ">"), ":") })
		}
		for _, r := range t.Rows {
			row(r, plain)
		}
		for _, n := range t.Notes {
			label, text, beside := strings.Cut(n, "\t")
			b.WriteString("\n" + plain(label+show.If(beside && label != "", ": ")+text) + "\n")
		}
		if i == 0 && diagram != "" {
			b.WriteString("\n## Map\n\n" + diagram)
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// plain keeps a text from being read as Markdown: names in it are written by
// people who use the guests.
func plain(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '\n' || r == '\r':
			r = ' '
		case strings.ContainsRune("\\`*_{}[]<>|#!~&", r):
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}
