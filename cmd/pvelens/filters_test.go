package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

func TestAnAmbiguousAmountIsRefused(t *testing.T) {
	t.Parallel()
	in, commands := countingCommands(t, fixtures.HomelabOnline(), "")
	for line, want := range map[string]string{
		"snapshots --older-than 3M": "3m for minutes or 3mo for months", "snapshots --newer-than=18M": "18mo", "backups --age >1Y6M": "6mo", "nodes --up <1.5M": "1.5mo",
		"storage --free <0,5T": "decimal point", "storage --use >75,5": "decimal point", "guests --memory 0,5G": "decimal point", "backups --age >1,5d": "decimal point",
		"guests --vmid 1,000": "decimal point", "guests --cores >1,5": "one value", "guests --memory >1G,8G": "one value",
		"storage --free <1.500G": "1500 or 1.5000", "containers --restarts >1.000": "1000 or",
		"storage --use >0.9": "0.9% or 90%", "guests --filter cpu_ratio>1": "1% or 100%", "guests --cores =>4": "> or >=",
	} {
		if code, _, errs := in.typed(line); code != exitUsage || !strings.Contains(errs, want) || commands.Load() > 0 {
			t.Errorf("%s: exit status %d after %d commands, want %q: %s", line, code, commands.Swap(0), want, errs)
		}
	}
}

func TestAnAmbiguousTimeIsRefused(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(fixtures.HomelabOnline())
	for _, since := range []string{"3M ago", "last 6M", "18M"} {
		if code, _, errs := in.typedWith("", "list-backups", "--since", since); code != exitUsage || !strings.Contains(errs, "mo for months") {
			t.Errorf("%s: exit status %d: %s", since, code, errs)
		}
	}
}

func TestSpellingsOfAnAmountSelectTheSameRows(t *testing.T) {
	t.Parallel()
	for line, same := range map[string]string{
		"snapshots --older-than 71H60M": "snapshots --older-than 3d", "snapshots --older-than PT4320M": "snapshots --older-than 3D",
		"snapshots --older-than 3MIN": "snapshots --older-than 3m", "storage --free <0.5T": "storage --free <512gib", "storage --use >75.5": "storage --use >75.5%",
		"guests --max-memory 4G,8G": "guests --max-memory 8192M,4096M", "guests --cores 1,2": "guests --cores <=2", "guests --filter cores=>2": "guests --cores >2",
	} {
		_, got, errs := onDemo(t, line+" -o csv")
		if _, want, _ := onDemo(t, same+" -o csv"); got != want || strings.Count(got, "\n") < 2 {
			t.Errorf("%s: %s%s\n%s:\n%s", line, errs, got, same, want)
		}
	}
}

func TestAnEmptyValueIsRefused(t *testing.T) {
	t.Parallel()
	in, commands := countingCommands(t, fixtures.HomelabOnline(), "")
	lines := [][]string{
		{"audit", "--guest", ""}, {"audit", "verify", "--head", ""}, {"accept", "SERVICE_GONE:104", "--until", ""}, {"token", "phone", "mcp", "--tools", ""},
		{"record", "file", ""}, {"status", ""}, {"guests", ""}, {"containers", " "}, {"backups", ""}, {"guests", "--autostart", ""}, {"guests", "--profile", ""}, {"lxc", "--tag", ""},
		{"status", "--guest", ""}, {"logs", "--since="}, {"tasks", "--node", ""}, {"list-guests", "--pool", ""}, {"containers", "--stack", ""},
		{"guests", "--node", "", "--node", "pve1"}, {"guests", "--columns", ""}, {"stacks", "--fields", ""},
	}
	for _, c := range show.Only(new(app).root().Commands(), hasColumns) {
		for _, p := range recordOf(c).tool.Columns() {
			lines = append(lines, []string{c.Name(), "--" + p.Name, ""}, []string{c.Name(), "--filter", p.Name + "="})
		}
	}
	for _, line := range testbed.QuickRows(8, lines) {
		if code, _, errs := in.typedWith("", line...); code != exitUsage || commands.Load() > 0 || !strings.Contains(errs, "empty") && !strings.Contains(errs, "is missing") {
			t.Errorf("%q: exit status %d after %d commands: %s", line, code, commands.Swap(0), errs)
		}
	}
	if got, want := in.callTool(t, "list_guests", `{"node":"","tag":""}`), `"total":20`; !strings.Contains(got, want) {
		t.Errorf("an MCP client's empty arguments must select all guests: %s", got)
	}
}

func TestEveryValueOfARepeatedFilterMustHold(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "usual-homelab"))
	for _, flags := range []string{"--tag dns --tag community-script", "--filter tag=dns --filter tag=community-script"} {
		if _, out, errs := in.typed("lxc --columns vmid -o csv " + flags); inOneLine(out) != "vmid 102" {
			t.Errorf("%s: %s%s", flags, out, errs)
		}
	}
}

func TestANameWinsOverTheKeywordsNoneAndUnknown(t *testing.T) {
	t.Parallel()
	for _, word := range []string{"none", "unknown"} {
		rename := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("tags: community-script;dns;network"), []byte("tags: "+word))
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("tags: windows"), []byte("onboot: 0"))
			if strings.Contains(c.Form().ID, "docker") {
				a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("paperless"), []byte(word))
			}
			return a
		}
		tagged := newInstallation(t, oneProfile).simulateWith(scenarios.Cluster(t, "usual-homelab"), fixtures.Options{Spoil: rename})
		for line, want := range map[string]string{"lxc --tag " + word: "102", "guests --tag " + word: "102", "guests --no-tags": "120", "vms --tag " + word: "", "guests --state stopped --tag " + word: ""} {
			if _, out, errs := tagged.typed(line + " --columns vmid -o csv"); inOneLine(out) != show.Join(" ", "vmid", want) {
				t.Errorf("%s: want %s: %s%s", line, want, out, errs)
			}
		}
		stacked := newInstallation(t, oneProfile).simulateWith(fixtures.HomelabOnline(), fixtures.Options{Spoil: rename})
		for command, rows := range map[string]int{"stacks": 1, "containers": 3} {
			if _, out, errs := stacked.typed(command + " --columns stack -o csv --stack " + word); inOneLine(out) != "stack"+strings.Repeat(" "+word, rows) {
				t.Errorf("%s --stack %s: %s%s", command, word, out, errs)
			}
		}
	}
}

// byHeader reads CSV as one map for each record.
func byHeader(t *testing.T, text string) (rows []map[string]string) {
	t.Helper()
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || len(records) == 0 {
		t.Fatalf("%v in %q", err, text)
	}
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

// jsonRows reads the items of a result, with each value as its JSON text.
func jsonRows(t *testing.T, text string) []map[string]string {
	t.Helper()
	return show.Each(decodeJSON[struct{ Items []jsonObject }](t, text).Items, func(item jsonObject) map[string]string {
		row := map[string]string{}
		for name, value := range item {
			row[name] = string(value)
		}
		return row
	})
}

// readOnRequest are fields that cost a further read, which naming their column causes.
var readOnRequest = []string{"waits_ratio", "addresses"}

// wantUsualValues requires that each chosen row is one of the usual ones, in the fields that both have. Only a chosen
// row says that a field is false or empty.
func wantUsualValues(t *testing.T, line string, fields []string, usual, chosen []map[string]string) {
	t.Helper()
	if len(chosen) == 0 && len(usual) > 0 {
		t.Errorf("%s has no rows", line)
	}
	for _, row := range chosen {
		var closest []string
		for i, candidate := range usual {
			var differences []string
			for _, name := range fields {
				mayBeAdded := row[name] == "false" || row[name] == "[]" || slices.Contains(readOnRequest, name)
				if row[name] != candidate[name] && (candidate[name] != "" && !strings.Contains(candidate[name], "by DHCP") || !mayBeAdded) {
					differences = append(differences, fmt.Sprintf("%s is %s instead of %s", name, row[name], candidate[name]))
				}
			}
			if i == 0 || len(differences) < len(closest) {
				closest = differences
			}
		}
		if closest != nil {
			t.Errorf("%s: %s", line, strings.Join(closest, "; "))
			return
		}
	}
}

func TestChoosingColumnsChangesNoField(t *testing.T) {
	t.Parallel()
	for name, scenario := range map[string]fixtures.Scenario{"demo": fixtures.HomelabOnline(), "usual": scenarios.Cluster(t, "usual-homelab")} {
		for _, c := range show.Only(new(app).root().Commands(), hasColumns) {
			t.Run(name+"/"+c.Name(), func(t *testing.T) {
				t.Parallel()
				if name != "demo" {
					takesLong(t)
				}
				wantUsualFields(t, newInstallation(t, oneProfile).simulate(scenario), c)
			})
		}
	}
}

func wantUsualFields(t *testing.T, in *installation, c *cobra.Command) {
	tool := recordOf(c).tool
	output := func(flags string) string {
		code, out, errs := in.typed(c.Name() + " " + flags)
		if code == exitUsage {
			t.Fatalf("%s: %s", flags, errs)
		}
		return out
	}
	output("--json") // which remembers addresses
	// These lists read sizes only when asked, as choosing that column does.
	sizes := show.If(c.Name() == "images" || c.Name() == "volumes", " --size")
	usualJSON, usualCSV := jsonRows(t, output("--json"+sizes)), output("-o csv"+sizes)
	header := strings.Split(strings.SplitN(usualCSV, "\n", 2)[0], ",")
	own := slices.Compact(show.Each(header, func(name string) string { return strings.Split(name, ".")[0] }))
	columns := show.Each(tool.Columns(), func(p toolkit.Param) string { return p.Name })
	ownColumns := show.Only(own, func(name string) bool { return tool.Column(name) != nil })
	for _, flags := range []string{"--columns " + strings.Join(columns, ","), "--fields " + strings.Join(slices.Concat(ownColumns, columns), ",")} {
		chosenCSV := output(flags + " -o csv")
		chosenHeader := strings.Split(strings.SplitN(chosenCSV, "\n", 2)[0], ",")
		isChosen := func(name string) bool {
			return slices.ContainsFunc(chosenHeader, func(h string) bool { return h == name || strings.HasPrefix(h, name+".") })
		}
		if missing := slices.DeleteFunc(slices.Clone(ownColumns), isChosen); strings.HasPrefix(flags, "--fields") && len(missing) > 0 {
			t.Errorf("--fields has renamed %s", missing)
		}
		kind := strings.Fields(flags)[0]
		if c.Name() == "addresses" && kind == "--fields" {
			continue // its columns join the rows of one owner
		}
		wantUsualValues(t, kind+" --json", show.Only(own, isChosen), usualJSON, jsonRows(t, output(flags+" --json")))
		wantUsualValues(t, kind+" -o csv", show.Only(header, isChosen), byHeader(t, usualCSV), byHeader(t, chosenCSV))
	}
	if paramOf(c, "fields") != nil && recordOf(c).preset == nil {
		arguments := fmt.Sprintf(`{"detail":"detailed","limit":3,"fields":%q}`, strings.Join(ownColumns, ","))
		detailed := jsonRows(t, in.callTool(t, tool.Name, `{"detail":"detailed","limit":3}`))
		wantUsualValues(t, "MCP", ownColumns, detailed, jsonRows(t, in.callTool(t, tool.Name, arguments)))
	}
}

func TestADockerHostStandsInForTheGuestOfAStack(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "advice-mysql-series"))
	for _, flags := range []string{"--columns stack,guest", "--images"} {
		_, out, errs := in.typed("stacks --json " + flags)
		rows := jsonRows(t, out)
		if !slices.ContainsFunc(rows, func(row map[string]string) bool { return row["host"] != "" }) {
			t.Errorf("%s names no host: %s%s", flags, out, errs)
		}
	}
}

func TestAColumnIsAddedToTheChosenFields(t *testing.T) {
	t.Parallel()
	if _, out, errs := onDemo(t, "containers --fields name,project --volumes -o csv"); !strings.HasPrefix(out, "name,project,volumes\n") {
		t.Errorf("%s%s", out, errs)
	}
}

func TestALimitedListCountsAllRowsAndSaysThatItIsCut(t *testing.T) {
	t.Parallel()
	for command, note := range map[string]string{"guests": "2 of 19 guests;", "stacks": "2 of 7 stacks;", "lxc": "2 of 17 guests and templates", "vms": "2 of 3 guests;"} {
		_, whole, _ := onDemo(t, command)
		headline, _, _ := strings.Cut(whole, "\n")
		if _, out, _ := onDemo(t, command+" --limit 2"); !strings.HasPrefix(out, headline) || !strings.Contains(inOneLine(out), note) {
			t.Errorf("%s: want %q and %q:\n%s", command, headline, note, out)
		}
	}
}

func TestAnEmptyListOfStoragesHasNoUnknownUsage(t *testing.T) {
	t.Parallel()
	if _, out, _ := onDemo(t, "storage --use >99% --json"); !strings.Contains(out, "No storages found.") {
		t.Errorf("want no word of usage: %s", out)
	}
}

func TestTwoDurationsCountBackFromNow(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]time.Duration{
		"--since 3h --until 1h": 2 * time.Hour, "--since 1h --until 3h": time.Hour, "--since 3h --until 03:12": 3 * time.Hour,
	} {
		for _, command := range []string{"changes", "logs paperless"} {
			_, out, errs := onDemo(t, command+" --json "+flags)
			if period := decodeJSON[struct{ Since, Until time.Time }](t, out); period.Until.Sub(period.Since) != want {
				t.Errorf("%s %s covers %v, want %s: %s", command, flags, period, want, errs)
			}
		}
	}
	_, out, _ := onDemo(t, "changes --json --until 1h")
	if period := decodeJSON[struct{ Since, Until time.Time }](t, out); period.Until.Sub(period.Since) != 24*time.Hour {
		t.Errorf("without --since, the period is %v", period)
	}
}
