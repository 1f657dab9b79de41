package main

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

// limitedLists returns a command line for each command that takes --limit and --offset.
func limitedLists(t *testing.T) []string {
	words := map[string]string{"find": " a", "plan-node-evacuation": " pve1", "settings": " guests", "get-settings": " guests"}
	lines := []string{"guests --type lxc", "guests --sort memory", "containers --state running", "top --since 1d"}
	for _, c := range newInstallation(t, oneProfile).app(io.Discard).root().Commands() {
		isLog := recordOf(c).tool.Name == "get_logs" // its limit counts from the end, and it has its own notice
		if c.Flags().Lookup("limit") != nil && recordOf(c).tool.Name != "list_workloads" && !isLog {
			lines = append(lines, c.Name()+words[c.Name()])
		}
	}
	return lines
}

func pageOnDemo(t *testing.T, line string) (page show.Page) {
	t.Helper()
	_, out, errs := onDemo(t, line+" --json")
	if err := json.Unmarshal([]byte(out), &page); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, errs)
	}
	return page
}

func TestEveryLimitedListCountsWhatMatchedAndSaysOnceThatItIsCut(t *testing.T) {
	t.Parallel()
	// These read only the nodes that they show, so their verdict must say that it is about a part.
	judgeOnlyTheirPage := []string{"capacity", "sensors", "get-node-capacity", "pending-updates", "updates"}
	for _, line := range limitedLists(t) {
		t.Run(line, func(t *testing.T) {
			testbed.QuickOneIn(t, 4)
			t.Parallel()
			page := pageOnDemo(t, line+" --limit 1")
			if page.Total < 2 || page.Returned != 1 || !page.Truncated || page.Next == nil || *page.Next != 1 {
				t.Fatalf("JSON has the page %+v", page)
			}
			_, cut, _ := onDemo(t, line+" --limit 1")
			part := fmt.Sprintf("1 of %d ", page.Total)
			if strings.HasSuffix(line, "addresses") { // JSON has a row for each source, and a screen one for each address
				part = "1 of " + strings.Fields(cut)[0] + " addresses"
			}
			headline, rest, _ := strings.Cut(cut, "\n")
			if strings.Count(inOneLine(rest), part) != 1 || !strings.Contains(inOneLine(rest), "more with --offset 1") {
				t.Errorf("want %q once, and how to go on:\n%s", part, cut)
			}
			if slices.Contains(judgeOnlyTheirPage, line) {
				if !strings.HasPrefix(headline, "Of "+part) {
					t.Errorf("the first line claims too much: %s", headline)
				}
				return
			}
			if whole := pageOnDemo(t, line); whole.Total != page.Total || whole.Returned != page.Total || whole.Truncated {
				t.Errorf("without a limit, JSON has the page %+v, and with one %+v", whole, page)
			}
			if _, whole, _ := onDemo(t, line); !strings.HasPrefix(whole, strings.TrimSuffix(headline, ".")) {
				t.Errorf("the first line is %q, but without a limit:\n%s", headline, whole)
			}
		})
	}
}

func TestALimitKeepsTheTopOfTheTable(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"guests": "CT 106 (paperless) pve1 running !", "lxc": "CT 106 (paperless) pve1 running !", "guests --offset 1": "CT 101 (pihole) pve1",
		"containers": "paperless-webserver CT 106 (paperless) restarting", "addresses": "192.168.1.1 gateway",
	} {
		if _, out, _ := onDemo(t, line+" --limit 1"); !strings.Contains(inOneLine(out), want) {
			t.Errorf("%s lacks %q:\n%s", line, want, out)
		}
	}
}

func TestALimitOnWorkloadsIsOnTheScreen(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"top immich", "list-workloads immich"} {
		if _, out, _ := onDemo(t, line+" --limit 1"); !strings.Contains(out, "1 of 8 containers and services") {
			t.Errorf("%s:\n%s", line, out)
		}
	}
}

func TestAnOffsetBeyondTheListLeavesNoRows(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{"guests immich": "0 of 1 guests", "stacks": "0 of 7 stacks", "top": "0 of 17 running guests"} {
		if code, out, errs := onDemo(t, line+" --offset 99"); code > exitFailed || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d\n%s%s", line, code, out, errs)
		}
	}
}
