package sweeps

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/model/imageupdates"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/nodes"
	"pvelens/tools/topics/status"
	"pvelens/tools/topics/updates"
)

// A warnedCommand is a command on a screen, with one sentence that qualifies it.
type warnedCommand struct{ command, warning string }

var aboutCommands = regexp.MustCompile(`(?i)\bcommands\b|--env-file|release notes|\brecreate`)

// warnedCommandsOf pairs each command with the warnings above it, and with any footnote about commands.
func warnedCommandsOf(r show.Tabler) (all []warnedCommand) {
	add := func(commands []string, texts ...string) {
		for _, text := range texts {
			for sentence := range strings.SplitSeq(afterLabel(text), ". ") {
				for _, command := range commands {
					if sentence != "" && !strings.HasPrefix(command, "#") {
						all = append(all, warnedCommand{command, strings.TrimRight(sentence, ".:")})
					}
				}
			}
		}
	}
	for _, remedy := range harness.ValuesIn[judge.Remedy](reflect.ValueOf(r)) { // which status and why print themselves
		add(show.Each(remedy.Commands, func(c judge.Command) string { return c.Line }), remedy.Precondition)
	}
	var everyCommand, footnotes []string
	for _, table := range r.Tables() {
		for _, fix := range table.Fixes {
			add(fix.Commands, fix.Advice)
		}
		var notes []string
		for i, note := range table.Notes {
			switch {
			case slices.Contains(table.CommandNotes, i):
				everyCommand = append(everyCommand, afterLabel(note))
				add([]string{afterLabel(note)}, notes...)
			case table.AdviceNotes != nil && !slices.Contains(table.AdviceNotes, i): // another row's notes begin
				notes = nil
			case harness.Caution.MatchString(note), aboutCommands.MatchString(note):
				notes = append(notes, note)
			}
		}
		below := table.Notes[slices.Max(append([]int{-1}, table.CommandNotes...))+1:]
		footnotes = append(footnotes, show.Only(below, func(note string) bool { return strings.Contains(note, "command") })...)
	}
	add(everyCommand, footnotes...)
	return all
}

func afterLabel(note string) string { return strings.TrimSpace(note[strings.LastIndex(note, "\t")+1:]) }

// textOfJSON returns the strings of a document, one a line.
func textOfJSON(document []byte) string {
	var text strings.Builder
	for decoder := json.NewDecoder(strings.NewReader(string(document))); ; {
		token, err := decoder.Token()
		if err != nil {
			return text.String()
		}
		fmt.Fprintln(&text, token)
	}
}

// outputsOf returns a result as JSON, and each part of it as MCP sends it to a large and a small model.
func outputsOf(t *testing.T, env *session.Env, tool toolkit.Tool, args string, r show.Tabler) map[string]string {
	whole, err := toolkit.Encode(r)
	if err != nil {
		t.Fatal(err)
	}
	outputs := map[string]string{"JSON": textOfJSON(whole)}
	if !slices.ContainsFunc(tools.All(), func(offered toolkit.Tool) bool { return offered.Name == tool.Name }) {
		return outputs
	}
	var arguments map[string]json.RawMessage
	if err := json.Unmarshal([]byte(args), &arguments); err != nil {
		t.Fatal(err)
	}
	for _, pager := range []*toolkit.Pager{{MaxBytes: 40_000, IsSentTwice: true}, {MaxBytes: 8_000}} {
		for part, hasMore := 1, true; hasMore; part++ {
			arguments["part"] = json.RawMessage(fmt.Sprint(part))
			raw, _ := json.Marshal(arguments)
			sent, err := pager.Call(t.Context(), env, tool, raw)
			if err != nil {
				t.Fatalf("%s %s: %v", tool.Name, raw, err)
			}
			outputs[fmt.Sprintf("part %d of MCP with %d bytes", part, pager.MaxBytes)] = textOfJSON(sent)
			hasMore = strings.Contains(string(sent), fmt.Sprint("part=", part+1))
		}
	}
	return outputs
}

// compareWarnings returns how many warnings it has looked for.
func compareWarnings(t *testing.T, env *session.Env, tool toolkit.Tool, args string) (compared int) {
	r, err := tool.Call(t.Context(), env, json.RawMessage(args))
	if err != nil { // the sample is about something that this cluster lacks
		return 0
	}
	warned := warnedCommandsOf(r)
	if warned == nil {
		return 0
	}
	for name, text := range outputsOf(t, env, tool, args, r) {
		var missing []string
		for _, w := range warned {
			if !strings.Contains(text, w.command+"\n") && !strings.Contains(text, w.command+" &&") {
				continue
			}
			if compared++; !strings.Contains(strings.ToLower(text), strings.ToLower(w.warning)) {
				missing = show.AppendOnce(missing, w.warning)
			}
		}
		if missing != nil {
			t.Errorf("%s %s: %s has commands without %q", tool.Name, args, name, missing)
		}
	}
	return compared
}

func TestEveryToolSendsCommandsWithTheirWarnings(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	for name, subjects := range map[string]samples.Subjects{
		"homelab": samples.Heimlabor.At("pve2", "107"), "trouble": samples.Heimlabor, "evacuation-quorum": samples.Heimlabor,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			env, compared := exchangeEnv(t, name), 0
			backend, _ := env.Open("") // a replay always opens
			backend.Registries, backend.Profile.Registries = fixtures.DemoRegistries(), true
			for _, call := range subjects.All() {
				compared += compareWarnings(t, env, call.Tool, call.JSON())
			}
			for _, tool := range []toolkit.Tool{status.StatusTool, backups.BackupsTool, harness.Tool("pending_updates"), harness.Tool("config_audit")} {
				compared += compareWarnings(t, env, tool, `{"detail":"detailed"}`)
			}
			if compared += compareWarnings(t, env, nodes.RebootTool, `{"node":"pve1"}`); compared == 0 {
				t.Error("no command had a warning")
			}
		})
	}
}

func TestUpdatesSendCommandsWithTheirWarnings(t *testing.T) {
	t.Parallel()
	for _, name := range show.Only(scenarios.Names(), func(name string) bool { return strings.HasPrefix(name, "advice-") }) {
		env := exchangeEnv(t, name)
		useRegistries(t, env, name)
		if compareWarnings(t, env, harness.Tool("pending_updates"), `{}`) == 0 {
			t.Errorf("%s: no command had a warning", name)
		}
	}
}

func TestEachPartOfALargeStackSendsCommandsWithTheirWarnings(t *testing.T) {
	t.Parallel()
	env := exchangeEnv(t, "images-on-a-host")
	for size := 50; size < 70; size++ { // so that a part ends at each of the stack's fields
		tool := harness.NewTool("pending_updates", "", "", func(*session.Session, toolkit.Common) (*updates.UpdatesList, error) {
			return &updates.UpdatesList{Report: imageupdates.Report{OutdatedStacks: []imageupdates.Stack{{
				Containers: slices.Repeat([]imageupdates.Container{{Name: strings.Repeat("n", 80)}}, size),
				Advice:     strings.Repeat("Back up first. ", 20), Commands: []string{"docker compose up -d"},
			}}}}, nil
		})
		if compareWarnings(t, env, tool, `{"detail":"detailed"}`) == 0 {
			t.Fatal("no command had a warning")
		}
	}
}
