package main

import (
	"bytes"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
)

func TestQuietPrintsOnlyProvenAddresses(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		scenario, command, want string
		status                  int
	}{
		{"address-agent", "ip 10.0.0.50", "10.0.0.50\n", exitOK},
		{"address-agent", "ip 10.0.0.50-59 --count 2", "10.0.0.50\n10.0.0.51\n", exitOK},
		{"address-agent", "ip 10.0.0.50-51 --count 3", "10.0.0.50\n10.0.0.51\n", exitIncomplete},
		{"address-agent", "ip 10.0.0.50 --json", "", exitUsage},
		{"address-agent", "ip 10.0.0.50 --count 3", "", exitUsage},
		{"address-agent", "ip 10.0.0.50 --after 10.0.0.60", "", exitUsage},
		{"usual-homelab", "ip 10.77.0.0/24", "", exitIncomplete},
		{"usual-homelab", "ip 10.77.0.4", "", exitIncomplete},
		{"usual-homelab", "ip 10.77.0.53", "", exitFailed},
		{"usual-homelab", "ip wiki", "10.77.0.105\n", exitOK},
		{"usual-homelab", "ip wik", "", exitFailed},
		{"usual-homelab", "ip win11", "", exitIncomplete},
	} {
		if out, status := newScenarioCLI(t, tt.scenario).run(tt.command + " -q"); string(out) != tt.want || status != tt.status {
			t.Errorf("%s: %q with status %d, want %q with %d", tt.command, out, status, tt.want, tt.status)
		}
	}
}

// withTwoStoppedGuests is the usual homelab without the task that shows that CT 109 (plex) never ran.
func withTwoStoppedGuests(t *testing.T, dhcpRanges string) fixtures.Scenario {
	const tasks = "/var/log/pve/tasks/index:UPID:pve:000003A4:00012486:6B3B655B:aptupdate::root@pam: 6B3B655C OK\n"
	return scenarios.Variant(t, "usual-homelab", map[string]string{"dhcp_ranges": dhcpRanges, "pve/node-tasks.out": tasks})
}

func TestAnAddressTakesSixLinesAndNamesTheFile(t *testing.T) {
	t.Parallel()
	cli := newScenarioCLI(t, "usual-homelab")
	var out bytes.Buffer
	a := cli.app(&out)
	defer a.shutdown()
	a.backends["test"].Source = ""
	if err := command(t, a, "ip", "10.77.0.4"); err != nil || strings.Count(out.String(), "\n") != 6 {
		t.Errorf("%v:\n%s", err, &out)
	}
	assertContainsAll(t, out.String(), "could have it: win11.", "\npvelens init --no-other-addresses 120\n",
		filepath.Join(cli.home, "profiles.toml"), "\nno_other_addresses = [\"120 win11 ")
}

// In this homelab, the search alternates between the neighbours of two static addresses.
func TestSeveralAddressesAreInOrder(t *testing.T) {
	t.Parallel()
	cli := newScenarioCLI(t, "usual-homelab")
	type answer struct {
		Items       []struct{ Address netip.Addr }
		Free        []netip.Addr
		Declaration string
	}
	search := func(declared []profiles.DeclaredGuest) answer {
		var out bytes.Buffer
		a := cli.app(&out)
		defer a.shutdown()
		a.backends["test"].Profile.NoOtherAddresses = declared
		if err := command(t, a, "ip", "--count", "8", "--json"); err != nil {
			t.Fatal(err)
		}
		return decodeJSON[answer](t, out.String())
	}
	doubtful := search(nil)
	var suggested []netip.Addr
	for _, item := range doubtful.Items {
		suggested = append(suggested, item.Address)
	}
	declared, err := profiles.ParseDeclaredGuests(decodeJSON[[]string](t, strings.TrimPrefix(doubtful.Declaration, "no_other_addresses = ")))
	if err != nil {
		t.Fatal(err)
	}
	for kind, addresses := range map[string][]netip.Addr{"suggested": suggested, "free": search(declared).Free} {
		if len(addresses) != 8 || !slices.IsSortedFunc(addresses, netip.Addr.Compare) {
			t.Errorf("the %s addresses are %v, want eight in order", kind, addresses)
		}
	}
}

func TestInitAsksAboutStoppedGuestsUntilTheyAreDeclared(t *testing.T) {
	c := newComputer(t, "[profiles.home]\nnodes = ['pve']\npermitted_networks = ['10.77.0.0/24']\n", true)
	c.connectTo(withTwoStoppedGuests(t, ""))
	before := c.get("profiles.toml")
	screen := oneLine(c.converse("init", noRange, "", ctrlD))
	assertContainsAll(t, screen, "these leases: 10.77.0.103, 10.77.0.104, 10.77.0.105", "CT 109 (plex) 10.77.0.20", "VM 120 (win11) none")
	if c.get("profiles.toml") != before {
		t.Errorf("Enter saved something:\n%s", c.get("profiles.toml"))
	}
	assertContainsAll(t, oneLine(c.converse("init", "10.77.0.100-199", "110", "120", ctrlD)), "110 is not the VMID", "Saved as no_other_addresses: VM 120 (win11).")
	if screen := c.converse("init", "all", ctrlD); strings.Contains(screen, "VM 120 (win11)  none") {
		t.Errorf("win11 is declared:\n%s", screen)
	}
	assertContainsAll(t, c.get("profiles.toml"), `"120 win11 bc:24:11:5e:a1:20 `, `"109 plex bc:24:11:5e:a1:09 `)
	if screen := c.converse("init", ctrlD); strings.Contains(screen, "no other address") {
		t.Errorf("no doubt is left:\n%s", screen)
	}
}

func TestThePrintedCommandDeclaresAllStoppedGuests(t *testing.T) {
	const profile = "[profiles.home] # mine\nnodes = ['pve']\npermitted_networks = ['10.77.0.0/24']\n"
	c := newComputer(t, profile, true)
	c.connectTo(withTwoStoppedGuests(t, ""))
	cli := newScenarioCLI(t, "usual-homelab")
	cli.scenario = withTwoStoppedGuests(t, "10.77.0.100-199")
	out, _ := cli.run("ip 10.77.0.4 --json")
	printed := decodeJSON[struct {
		Command string `json:"declaration_command"`
	}](t, string(out)).Command
	if printed != "pvelens init --no-other-addresses 109,120" {
		t.Fatalf("ip prints %q", printed)
	}
	for _, refused := range [][]string{{""}, {"110"}, {"109,999"}, {"109", "120"}, {"all,109"}, {"all", "--offline"}, {"all", "--dhcp-range", "none"}} {
		status, out := c.pipe("", append([]string{"init", "--no-other-addresses"}, refused...)...)
		if status != exitUsage || c.get("profiles.toml") != profile {
			t.Errorf("%q: status %d: %s\n%s", refused, status, out, c.get("profiles.toml"))
		}
	}
	for _, want := range []string{"CT 109 (plex) 10.77.0.20 VM 120 (win11) none", "nothing to declare"} {
		status, out := c.pipe("", strings.Fields(printed)[1:]...)
		if assertContainsAll(t, oneLine(out), want); status != exitOK {
			t.Errorf("status %d: %s", status, out)
		}
	}
	saved := c.get("profiles.toml")
	if assertContainsAll(t, saved, profile, `"109 plex bc:24:11:5e:a1:09 `, `"120 win11 bc:24:11:5e:a1:20 `); strings.Count(saved, " plex ") != 1 {
		t.Errorf("a guest is declared twice:\n%s", saved)
	}
}

func TestInitDeclaresAllStoppedGuestsWithoutATerminal(t *testing.T) {
	c := newComputer(t, "[profiles.home]\nnodes = ['pve']\npermitted_networks = ['10.77.0.0/24']\n", true)
	c.connectTo(withTwoStoppedGuests(t, ""))
	if status, out := c.pipe("", "init", "--no-other-addresses", "all"); status != exitOK {
		t.Fatalf("status %d: %s", status, out)
	}
	assertContainsAll(t, c.get("profiles.toml"), `"109 plex `, `"120 win11 `)
}

func TestInitSaysThatADeclarationNeedsTheTaskLog(t *testing.T) {
	c := newComputer(t, "[profiles.home]\nnodes = ['pve']\npermitted_networks = ['10.77.0.0/24']\n", true)
	c.connectTo(answering(withTwoStoppedGuests(t, ""), fixtures.Answer{Exit: 124}, "node-tasks"))
	status, out := c.pipe("", "init", "--no-other-addresses", "all")
	if assertContainsAll(t, oneLine(out), "Guests may remain in doubt"); status != exitIncomplete {
		t.Errorf("status %d: %s", status, out)
	}
}

func TestARecordingKeepsDeclaredAddresses(t *testing.T) {
	cli := newScenarioCLI(t, "address-set-inside")
	run := func(declared []profiles.DeclaredGuest, words ...string) string {
		var out bytes.Buffer
		a := cli.app(&out)
		defer a.shutdown()
		a.backends["test"].Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24")}
		a.backends["test"].Profile.NoOtherAddresses = declared
		if err := command(t, a, words...); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	line := decodeJSON[struct{ Declaration string }](t, run(nil, "ip", "--json")).Declaration
	declared, err := profiles.ParseDeclaredGuests(decodeJSON[[]string](t, strings.TrimPrefix(line, "no_other_addresses = ")))
	if err != nil {
		t.Fatal(err)
	}
	text, file := run(declared, "record", "-"), filepath.Join(cli.home, "recording")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil || strings.Contains(strings.ToLower(text), declared[0].Devices[0]) {
		t.Fatalf("the recording has a real MAC address, or %v", err)
	}
	var out bytes.Buffer
	a := &app{stdio: stdio{out: &out, err: io.Discard}, getenv: cli.app(nil).getenv}
	defer a.shutdown()
	if err := command(t, a, "ip", "--replay", file); err != nil {
		t.Fatal(err)
	}
	assertContainsAll(t, out.String(), "is free", "declares no other address")
}
