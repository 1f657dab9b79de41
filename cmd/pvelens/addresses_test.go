//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/fixtures/testdata/testbed"
)

func TestAnsibleHostLeadsToItsGuest(t *testing.T) {
	t.Parallel()
	got := newScenarioCLI(t, "addresses-that-lead-elsewhere").results(inventoryCommand)
	for host, want := range map[string]string{"proxy": "10.20.0.101", "apps": "none", "films": "10.20.0.104"} {
		if address := got["ansible_host of "+host]; address != want {
			t.Errorf("%s has %s, want %s", host, address, want)
		}
	}
}

func TestAnAddressThatAStoppedGuestMayHaveExitsWith4(t *testing.T) {
	t.Parallel()
	for scenario, want := range map[string]int{"address-set-inside": exitIncomplete, "address-agent": exitOK} {
		cli := newScenarioCLI(t, scenario)
		for _, command := range []string{
			"ip", "ip 10.0.0.0/24", "ip 10.0.0.50", "check-ip-availability 10.0.0.50 --json",
			"find-free-address 10.0.0.0/24", "find-free-address 10.0.0.0/24 --count 2 --json",
		} {
			out, status := cli.run(command)
			if namesGuests := strings.Contains(string(out), "Three stopped guests"); status != want || namesGuests != (want == exitIncomplete) {
				t.Errorf("%s: %s exits with %d, want %d:\n%s", scenario, command, status, want, out)
			}
		}
	}
}

func TestAnEmptyArgumentIsNoRequestForAFreeAddress(t *testing.T) {
	t.Parallel()
	cli := newScenarioCLI(t, "address-agent")
	for _, args := range [][]string{{""}, {" "}, {"", "--json"}, {"", "--count", "2"}, {"free", ""}, {"next", "", "--json"}} {
		a := cli.app(io.Discard)
		root := a.root()
		root.SetArgs(append([]string{"ip"}, args...))
		if err := root.ExecuteContext(t.Context()); err == nil || a.fail(err) != exitUsage || !strings.Contains(err.Error(), "empty") {
			t.Errorf("%q: %v", args, err)
		}
		a.shutdown()
	}
}

func TestARangeWithoutItsNetworkIsExplained(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]int{"ip 60-79": exitFailed, "ip .60-.79": exitFailed, "ip free 60-79": exitUsage, "ip 60-79 --count 2 -q": exitUsage} {
		if status, _, errs := onDemo(t, line); status != want || !strings.Contains(inOneLine(errs), "a range as 10.0.0.20-40") {
			t.Errorf("%s: status %d, want %d: %s", line, status, want, errs)
		}
	}
}

var (
	jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*":?`)
	// observeCall is a command on a screen, and a call of a tool over MCP.
	observeCall = regexp.MustCompile("`pvelens addresses --observe`|list_addresses \\S+")
	// addressLayout matches the labels of a screen, and the words in which it gives a field that is not text.
	addressLayout = regexp.MustCompile(`Evidence|Example|Next|Not checked|Also unchecked|Same result|Uncertain|Reserved|Unknown|Search ended|` +
		`Skipped \d+ in use or|Checked at [-\d]+ [\d:]+|Cannot determine whether|is free|is in use|shows|and \d+ more|(\d+|No) address(es)?( is known| are known)?|` +
		`ADDRESS|OWNER|MAC|LIVE|gateway|(\w\w:){5}\w\w|\b(is|on|yes|no|reserved|sign of use)\b`)
	incompleteNotice = regexp.MustCompile(`This answer is incomplete.*See (--why|-o wide)`)
	// summaryLayout matches the short forms of dhcp_note, and the pointers to the wide screen.
	summaryLayout = regexp.MustCompile(`(Declare the range|Look up the DHCP range), such as .*|(?m)^pvelens init --dhcp-range .*|This does not reserve the address. See -o wide\.|Add -o wide to see the evidence\.|This answer is incomplete.*|If (it has|they have) no address .*`)
	wideFooter    = regexp.MustCompile(`(?ms)^(This answer is incomplete|! |source: ).*`)
	screenWord    = regexp.MustCompile(`\pL\S*`)
)

// onlyOnScreen returns the words of a screen that come neither from a text of the result nor from the layout.
func onlyOnScreen(t *testing.T, screen, result string) []string {
	plain := func(text string) string {
		return observeCall.ReplaceAllString(strings.Join(strings.Fields(text), " "), "OBSERVE")
	}
	var texts []string
	for _, quoted := range jsonString.FindAllString(result, -1) {
		if isKey := strings.HasSuffix(quoted, ":"); !isKey {
			texts = append(texts, plain(decodeJSON[string](t, quoted)))
		}
	}
	slices.SortFunc(texts, func(a, b string) int { return len(b) - len(a) })
	rest := plain(screen)
	if !decodeJSON[struct{ Complete bool }](t, result).Complete {
		rest = incompleteNotice.ReplaceAllString(rest, "")
	}
	for _, text := range texts {
		rest = regexp.MustCompile(`(^|\W)`+regexp.QuoteMeta(text)+`($|\W)`).ReplaceAllString(rest, "$1$2")
	}
	return screenWord.FindAllString(addressLayout.ReplaceAllString(rest, ""), -1)
}

func TestWarningsAboutAddressesReachJSONAndMCP(t *testing.T) {
	for _, tt := range testbed.QuickRows(6, []struct{ scenario, network, address, warning string }{
		{"address-agent", "10.0.0.0/24", "10.0.0.50", "No DHCP range is known"},
		{"dhcp-pihole6", "10.0.0.160/30", "10.0.0.50", "does not reserve"},
		{"address-set-inside", "10.0.0.0/24", "10.0.0.50", "Three stopped guests"},
		{"address-docker-stopped", "10.20.0.0/24", "10.20.0.53", "Not checked"},
		{"address-agent", "10.9.0.0/24", "10.9.0.50", "cannot be probed"},
		{"homelab", "192.168.1.0/24", "192.168.1.50", "pve3"},
	}) {
		t.Run(tt.scenario+" "+tt.address, func(t *testing.T) {
			t.Parallel()
			cli := newScenarioCLI(t, tt.scenario)
			if strings.Contains(tt.warning, "DHCP") {
				cli.scenario.DHCP = ""
			}
			var screens string
			for _, call := range []struct{ tool, flags, arguments string }{
				{"check_ip_availability", tt.address, fmt.Sprintf(`{"address":%q}`, tt.address)},
				{"find_free_address", tt.network, fmt.Sprintf(`{"network":%q}`, tt.network)},
				{"find_free_address", tt.network + " --count 16", fmt.Sprintf(`{"network":%q,"count":16}`, tt.network)},
				{"list_addresses", tt.network, fmt.Sprintf(`{"network":%q}`, tt.network)},
			} {
				command := commandName(call.tool) + " " + call.flags
				screen, _ := cli.run(command)
				if call.tool != "list_addresses" {
					wide, _ := cli.run(command + " -o wide")
					screen = append(summaryLayout.ReplaceAll(screen, nil), wideFooter.ReplaceAll(wide, nil)...)
				}
				screens += string(screen)
				asJSON, _ := cli.run(command + " --json")
				overMCP := func(flags ...string) string {
					params := &mcp.CallToolParams{Name: call.tool, Arguments: json.RawMessage(call.arguments)}
					reply, err := serveMCP(t, cli.app(io.Discard), flags...).CallTool(t.Context(), params)
					if err != nil {
						t.Fatal(err)
					}
					return reply.Content[0].(*mcp.TextContent).Text
				}
				results := map[string]string{"JSON": string(asJSON), "MCP": overMCP()}
				if call.tool != "list_addresses" && !strings.Contains(call.arguments, "count") { // --small lists neither
					results["MCP for small models"] = overMCP("--small")
				}
				for outlet, result := range results {
					if words := onlyOnScreen(t, string(screen), result); words != nil {
						t.Errorf("%s: %s lacks %v\n%s\n%s", command, outlet, words, screen, result)
					}
				}
			}
			if !strings.Contains(strings.Join(strings.Fields(screens), " "), tt.warning) {
				t.Errorf("want %q in\n%s", tt.warning, screens)
			}
		})
	}
}

func TestEveryOfferSaysThatItReservesNothing(t *testing.T) {
	t.Parallel()
	for _, scenario := range []string{"address-agent", "address-set-inside"} {
		cli := newScenarioCLI(t, scenario)
		cli.scenario.DHCP = ""
		for _, command := range []string{"ip 10.0.0.50", "find-free-address 10.0.0.0/24", "find-free-address 10.0.0.0/24 --format csv"} {
			var stdout, stderr strings.Builder
			a := cli.app(&stdout)
			a.err = &stderr
			root := a.root()
			root.SetArgs(strings.Fields(command))
			if err := root.ExecuteContext(t.Context()); err != nil {
				t.Fatal(err)
			}
			a.shutdown()
			with, without := stdout.String(), stderr.String()
			if strings.HasSuffix(command, "csv") {
				with, without = without, with
			}
			for _, warning := range []string{"This does not reserve the address.", "pvelens init --dhcp-range FIRST-LAST"} {
				if strings.Count(strings.Join(strings.Fields(with), " "), warning) != 1 || strings.Contains(without, warning) {
					t.Errorf("%s: %s: want %q once\nstdout: %s\nstderr: %s", scenario, command, warning, &stdout, &stderr)
				}
			}
		}
	}
}
