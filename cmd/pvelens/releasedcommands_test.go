//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/tools/concurrent"
	"pvelens/tools/show"
)

// This file compares three things with what the last release's binary gave on its demo. Each key of
// [commandsFile] holds its own question, so that the test asks what the release was asked.

// mcpPrefix begins a key that calls a tool: its name follows, and then its topic, if it has one.
const mcpPrefix = "mcp "

// A demoProgram is a pvelens on its demo: the code under test, or a release's binary.
type demoProgram struct {
	run     func(args ...string) (stdout string, status int)
	session func() *mcp.ClientSession
	// machines returns the names of the guests and of the nodes.
	machines func() map[string][]string
}

func newDemoProgram(t *testing.T, run func(args ...string) (string, int), connect func() *mcp.ClientSession) demoProgram {
	p := demoProgram{session: sync.OnceValue(connect)}
	p.run = func(args ...string) (string, int) { return run(append(args, "--profile", demoName)...) }
	p.machines = sync.OnceValue(func() map[string][]string {
		type row struct{ Name, Node string }
		rowsOf := func(command string) []row {
			out, _ := p.run(command, "--json")
			return decodeJSON[struct{ Items []row }](t, out).Items
		}
		return map[string][]string{
			"guests": show.Each(rowsOf("list-guests"), func(r row) string { return r.Name }),
			"nodes":  show.Each(rowsOf("list-nodes"), func(r row) string { return r.Node }),
		}
	})
	return p
}

func (p demoProgram) runKey(key string) (stdout string, status int) {
	return p.run(strings.Fields(strings.TrimPrefix(key, statusPrefix))...)
}

// header returns the first line of a CSV result, or nothing if the command gave none.
func (p demoProgram) header(_ *testing.T, key string) scriptResults {
	out, _ := p.runKey(key)
	if line, _, _ := strings.Cut(out, "\n"); csvHeader.MatchString(line) {
		return scriptResults{key: line}
	}
	return nil
}

var csvHeader = regexp.MustCompile(`^[\w.]+(,[\w.]+)*$`)

func (p demoProgram) status(_ *testing.T, key string) scriptResults {
	_, status := p.runKey(key)
	return scriptResults{key: strconv.Itoa(status)}
}

// subjects returns what a call without a subject covers, under the keys "QUESTION | PART".
func (p demoProgram) subjects(t *testing.T, question string) scriptResults {
	var parts map[string][]string
	if call, isTool := strings.CutPrefix(question, mcpPrefix); isTool {
		parts = subjectsOfRows(p.pages(t, strings.Fields(call))...)
	} else if out, status := p.runKey(question); strings.HasSuffix(question, "--json") {
		parts = subjectsOfRows(out)
	} else if status != exitUsage {
		parts = p.namedOn(out)
	}
	results := scriptResults{}
	for part, subjects := range parts {
		slices.Sort(subjects)
		results[question+" | "+part] = show.Either(subjects == nil, "none", strings.Join(slices.Compact(subjects), " "))
	}
	return results
}

// pages calls a tool, and follows next.
func (p demoProgram) pages(t *testing.T, words []string) (pages []string) {
	arguments := struct {
		Topic  string `json:"topic,omitempty"`
		Offset int    `json:"offset,omitempty"`
	}{Topic: strings.Join(words[1:], "")}
	for {
		result, err := p.session().CallTool(t.Context(), &mcp.CallToolParams{Name: words[0], Arguments: arguments})
		if err != nil || result.IsError {
			return pages
		}
		text := result.Content[0].(*mcp.TextContent).Text
		pages = append(pages, text)
		var page struct{ Next int }
		if json.Unmarshal([]byte(text), &page) != nil || page.Next <= arguments.Offset {
			return pages
		}
		arguments.Offset = page.Next
	}
}

// namedOn says only whether a screen names all, some or none of the guests and nodes, since its layout is free.
func (p demoProgram) namedOn(screen string) map[string][]string {
	words := nameOnScreen.FindAllString(screen, -1)
	parts := map[string][]string{}
	for kind, names := range p.machines() {
		switch len(show.Only(names, func(name string) bool { return slices.Contains(words, name) })) {
		case 0:
			parts[kind] = nil
		case len(names):
			parts[kind] = []string{"all"}
		default:
			parts[kind] = []string{"some"}
		}
	}
	return parts
}

var nameOnScreen = regexp.MustCompile(`[\w-]+`)

// verdictLists depend on what is wrong, and not on what was asked about.
var verdictLists = []string{"problems", "findings", "needs"}

// subjectsOfRows returns, for each list in JSON results, the machines, stacks, storages and sites of its rows.
func subjectsOfRows(results ...string) map[string][]string {
	lists := map[string][]string{}
	for _, result := range results {
		var fields jsonObject
		_ = json.Unmarshal([]byte(result), &fields) // any other output has no list
		for name, value := range fields {
			var rows []jsonObject
			if json.Unmarshal(value, &rows) != nil || slices.Contains(verdictLists, name) {
				continue
			}
			if subjects := show.Only(show.Each(rows, subjectOfRow), func(s string) bool { return s != "" }); subjects != nil || len(rows) == 0 {
				lists[name] = append(lists[name], subjects...)
			}
		}
	}
	return lists
}

func subjectOfRow(row jsonObject) string {
	first := func(fields ...string) string {
		for _, field := range fields {
			if value := row[field]; len(value) > 0 && value[0] != '{' && value[0] != '[' {
				return strings.ReplaceAll(strings.Trim(string(value), `"`), " ", "_")
			}
		}
		return ""
	}
	return show.Join("/", first("subject", "vmid", "guest", "host", "node"), first("project", "storage", "url"))
}

// A commandGuard is a section of [commandsFile].
type commandGuard struct {
	ask func(p demoProgram, t *testing.T, question string) scriptResults
	// change describes how an answer breaks with the release's, or returns "".
	change func(before, now string) string
}

var commandGuards = map[string]commandGuard{
	csvSection:      {demoProgram.header, movedColumns},
	defaultsSection: {demoProgram.subjects, changedSubjects},
	missingSection:  {demoProgram.status, func(before, now string) string { return show.If(before != now, before+" -> "+now) }},
}

func movedColumns(before, now string) string {
	columns := strings.Split(now, ",")
	for i, column := range strings.Split(before, ",") {
		if i >= len(columns) || columns[i] != column {
			return fmt.Sprintf("column %d is no longer %s", i+1, column)
		}
	}
	return ""
}

func changedSubjects(before, now string) string {
	only := func(mark, these, others string) []string {
		missing := show.Only(strings.Fields(these), func(s string) bool { return !slices.Contains(strings.Fields(others), s) })
		return show.Each(missing, func(s string) string { return mark + s })
	}
	return strings.Join(slices.Concat(only("-", before, now), only("+", now, before)), " ")
}

func questionOf(key string) string {
	question, _, _ := strings.Cut(key, " | ")
	return question
}

// answers asks the questions side by side.
func (g commandGuard) answers(t *testing.T, p demoProgram, questions []string) scriptResults {
	answers := make([]scriptResults, len(questions))
	concurrent.Limited(runtime.GOMAXPROCS(0), questions, func(i int, question string) { answers[i] = g.ask(p, t, question) })
	all := scriptResults{}
	for _, answer := range answers {
		maps.Copy(all, answer)
	}
	return all
}

func currentDemo(t *testing.T) demoProgram {
	in := newInstallation(t, "")
	return newDemoProgram(t, func(args ...string) (string, int) {
		var out strings.Builder
		status := run(t.Context(), args, stdio{in: strings.NewReader(""), out: &out, err: io.Discard}, func(name string) string { return in.env[name] })
		return out.String(), status
	}, in.serveDemo)
}

// By default, it asks a tenth of the questions. CI asks all.
func TestCommandsKeepWhatTheLastReleaseGave(t *testing.T) {
	t.Parallel()
	last := lastRelease(t)
	frozen, corrections := last.frozen(t, commandsFile), last.corrections(t)
	for section, guard := range commandGuards {
		t.Run(section, func(t *testing.T) {
			released := frozen[section]
			if len(released) < 40 {
				t.Fatalf("only %d results are frozen", len(released))
			}
			var questions []string
			for i, question := range slices.Compact(show.Each(slices.Sorted(maps.Keys(released)), questionOf)) {
				isCorrected := slices.ContainsFunc(corrections[section], func(line string) bool { return strings.HasPrefix(line, section+": "+question) })
				if i%10 == 0 || isCorrected || os.Getenv("CI") == "true" {
					questions = append(questions, question)
				}
			}
			now := guard.answers(t, currentDemo(t), questions)
			var got []string
			for _, key := range slices.Sorted(maps.Keys(released)) {
				if change := guard.change(released[key], now[key]); change != "" && slices.Contains(questions, questionOf(key)) {
					got = append(got, section+": "+key+": "+change)
				}
			}
			last.expectOnlyCorrections(t, got, corrections[section])
		})
	}
}

func TestTheGuardsOfCommandsTellABreakFromAnAddition(t *testing.T) {
	subjects := func(result string) string { return strings.Join(subjectsOfRows(result)["machines"], " ") }
	nodes := subjects(`{"machines":[{"subject":"node/pve1"}]}`)
	for _, c := range [][2]string{
		{movedColumns("at,text", "at,text,source"), ""},
		{movedColumns("at,text", "at,source,text"), "column 2 is no longer text"},
		{movedColumns("at,text", "at,texts"), "column 2 is no longer text"},
		{movedColumns("at,text", ""), "column 1 is no longer at"},
		{changedSubjects(nodes, subjects(`{"machines":[{"subject":"node/pve1","kernel":"6.8"}]}`)), ""},
		{changedSubjects(nodes, subjects(`{"machines":[{"subject":"node/pve1"},{"vmid":101,"node":"pve1"}]}`)), "+101"},
		{changedSubjects(nodes, subjects(`{"machines":[]}`)), "-node/pve1"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
