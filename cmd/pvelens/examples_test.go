package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

func listedCommands(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		if !sub.Hidden {
			all = append(all, listedCommands(sub)...)
		}
	}
	return all
}

func TestHelpHasExamplesAndFits(t *testing.T) {
	for _, c := range listedCommands(new(app).root()) {
		_, help, _ := onDemo(t, commandPath(c)+" --help")
		if c.HasParent() && !strings.Contains(help, "Examples:\n  ") {
			t.Errorf("%s has no examples", c.CommandPath())
		}
		for line := range strings.SplitSeq(help, "\n") {
			if show.Columns(line) > 80 && !strings.Contains(c.Example, line) {
				t.Errorf("%s --help: too wide: %s", c.CommandPath(), line)
			}
		}
	}
}

// Examples of the commands that only query a cluster are run on the demo.
func TestExamplesWork(t *testing.T) {
	for _, c := range listedCommands(new(app).root()) {
		if !isLookup(c) || !isToolName(c) && toolkit.CommandNamed(c.Name()).Tool != recordOf(c).tool.Name {
			continue
		}
		t.Run(c.Name(), func(t *testing.T) {
			testbed.QuickOneIn(t, 4)
			for example := range strings.Lines(c.Example) {
				line, _, _ := strings.Cut(strings.TrimPrefix(example, "  pvelens "), " > ")
				if _, out, errs := onDemo(t, strings.ReplaceAll(line, "'", "")); out == "" {
					t.Errorf("%s: %s", line, errs)
				}
			}
		})
	}
}

func TestAttentionWinsOverIncomplete(t *testing.T) {
	for line, want := range map[string]int{
		"status":                  exitFailed,
		"backups":                 exitFailed,
		"disks":                   exitFailed,
		"disks --json":            exitFailed,
		"disks pve1 --kind disk":  exitOK,
		"updates":                 exitIncomplete, // its findings are only informational
		"storage-health":          exitIncomplete, // not an everyday command
		"get-guest-config CT 104": exitOK,
		"services --failed":       exitFailed,
		"services --failed 101":   exitOK,
		"list-services --failed":  exitIncomplete,
	} {
		if code, _, errs := onDemo(t, line+" --profile demo-outage"); code != want || errs != "" {
			t.Errorf("%s: exit status %d, want %d: %s", line, code, want, errs)
		}
	}
}

func TestFailedServicesIncludeTheGoneButNotTheStopped(t *testing.T) {
	_, out, _ := onDemo(t, "services --failed --profile demo")
	if !strings.Contains(out, "zigbee2mqtt") || !strings.Contains(out, "paperless-webserver") || strings.Contains(out, "jellyfin") {
		t.Error(out)
	}
}

func TestProgressCountsUpOnOneLine(t *testing.T) {
	var progress progressLine
	var out strings.Builder
	progress.step(&out, 30, "pve1")
	progress.step(&out, 30, "a guest\nwith a very long name")
	progress.clear(&out)
	if want := eraseLine + "Reading (1): pve1" + eraseLine + "Reading (2): a guest with …" + eraseLine; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
