package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/backups"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
)

func inOneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestFiltersSelectTheSameRowsInEveryFormat(t *testing.T) {
	t.Parallel()
	for _, c := range testbed.QuickRows(5, []struct{ line, column, want string }{
		{"guests --autostart no --sort id", "vmid", "114 115 116"},
		{"guests --no-autostart --running", "name", "forgejo"},
		{"guests --os windows", "name", "windows11"},
		{"guests --storage tank", "name", "frigate"},
		{"guests --vlan 20", "name", "pihole-2"},
		{"guests --dhcp", "name", "windows11"},
		{"guests --dhcp unknown", "name", "homeassistant media"},
		{"guests --no-dhcp --type vm", "name", ""},
		{"guests --memory >4G --sort -memory", "name", "immich media"},
		{"guests --filter memory>=90%", "name", "paperless"},
		{"guests --sort +memory -n 2", "name", "wireguard mosquitto"},
		{"guests --filter state!=running --sort -name", "name", "windows11 minecraft"},
		{"guests --address 192.168.1.2", "name", "pihole"},
		{"guests pve3 --name pi*", "name", "pihole-2"},
		{"guests --state !running --profile demo-outage", "name", "minecraft windows11"},
		{"vms --state running,paused --node !pve1", "name", "media"},
		{"lxc 104", "vmid", "104"},
		{"stacks --image postgres --sort stack", "stack", "freshrss immich paperless"},
		{"stacks --port 9090", "stack", "monitoring"},
		{"containers --network proxy", "name", "nginx-proxy-manager"},
		{"containers --volume pgdata --stack !immich", "name", "paperless-db"},
		{"containers --version v2.2 --no-ports", "name", "immich-machine-learning"},
		{"containers --tag release --sort name", "name", "immich-machine-learning immich-server"},
		{"containers --version release --sort name", "name", "immich-machine-learning immich-server"}, // as the plain list shows them
		{"containers --tag v2.2", "name", ""},
		{"guests --agent --sort name", "name", "homeassistant media windows11"},
		{"addresses --owner pihole --sort -address", "address", "192.168.1.3 192.168.1.2"},
		{"nodes --up <30d", "node", "pve2"},
		{"storage --use >75% --free <2T", "storage", "tank"},
		{"sites --down", "site", "zigbee.example.com"},
		{"backups --age >7d", "name", "vaultwarden"},
		{"snapshots --older-than 3d", "snapshot", "before-php84"},
		{"snapshots --newer-than=3d", "snapshot", "before-update"},
	}) {
		_, out, errs := onDemo(t, c.line+" -o csv --columns "+c.column)
		records, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		if got := strings.Join(slices.Concat(records...), " "); err != nil || got != show.Join(" ", c.column, c.want) {
			t.Errorf("%s: CSV has %q, want %q: %s", c.line, got, c.want, errs)
		}
		_, screen, _ := onDemo(t, c.line+" --columns "+c.column)
		if want := show.Either(c.want == "", "No "+strings.TrimSuffix(strings.Fields(c.line)[0], "s")+" ", strings.ToUpper(c.column)+" "+c.want); !strings.Contains(inOneLine(screen), want) {
			t.Errorf("%s: the screen lacks %q:\n%s", c.line, want, screen)
		}
		if c.line == "lxc 104" { // which without a column describes the guest
			continue
		}
		_, out, _ = onDemo(t, c.line+" --json")
		if rows := decodeJSON[struct{ Items []jsonObject }](t, out).Items; len(rows) != len(strings.Fields(c.want)) {
			t.Errorf("%s: JSON has %d rows, want %q", c.line, len(rows), c.want)
		}
	}
}

// A value and its negation share no row, and with the unknown ones they have all.
func TestEveryColumnDividesItsRows(t *testing.T) {
	t.Parallel()
	takesLong(t)
	for _, c := range show.Only(new(app).root().Commands(), hasColumns) {
		profile := show.Either(c.Name() == "snapshots", demoName, outageName) // the outage has unknown values, but no snapshots
		count := func(flags string) int {
			_, out, errs := onDemo(t, c.Name()+" --profile "+profile+" --json --columns "+recordOf(c).tool.Columns()[0].Name+" "+flags)
			if errs != "" {
				t.Fatalf("%s %s: %s", c.Name(), flags, errs)
			}
			return len(decodeJSON[struct{ Items []jsonObject }](t, out).Items)
		}
		if recordOf(c).preset != nil {
			continue
		}
		all := count("")
		for _, p := range recordOf(c).tool.Columns() {
			filter := "--filter " + p.Name
			with, without := count("--sort "+p.Name+" "+filter+"!=none,unknown"), count(filter+"==none,unknown")
			if with+without != all || all == 0 {
				t.Errorf("%s --%s: %d and %d of %d rows", c.Name(), p.Name, with, without, all)
			}
		}
	}
}

func TestListsExplainTheirFilters(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"guests --vlan 30 --node pve3":      "No guest matches node=pve3 and vlan=30. The values of vlan are 20.",
		"guests --type vm --dhcp no":        "No guest is known to match type=vm and dhcp=no. Left out, because the value of dhcp is unknown: VM 102 (homeassistant), VM 110 (media).",
		"containers --state unhealthy":      "No container matches state=unhealthy. The values of state are exited, restarting, running.",
		"guests --no-dhcp --json":           `"message":"Left out, because the value of dhcp is unknown`,
		"guests --no-dhcp -o csv":           "Left out, because the value of dhcp is unknown",
		"guests --sort memory --limit 5":    "19 guests: 17 running, 2 stopped. The order is by memory in use",
		"show frigate":                      "on nas-backup, 1 volume not backed up",
		"guests --tags":                     "The column tags is empty.",
		"guests --mac":                      "bc:24:11:5e:00:68",
		"stacks --image postgres":           "paperless CT 106 (paperless) partial 2/3 postgres:17",
		"containers --image postgres":       "IMAGE immich-postgres",
		"containers --version":              "immich-server CT 104 (immich) healthy v2.2.3",
		"nodes --fields node,memory":        "NODE MEMORY pve1 36 of 64 GiB",
		"addresses":                         "192.168.2.3 of CT 117 (pihole-2)",
		"guests --help":                     "yes or no autostart, privileged, dhcp",
		"lxc --columns memory,ip --json":    `{"memory_bytes":182452224,"address":["192.168.1.3","192.168.2.3"]}`,
		"guests --columns name,dhcp --json": `{"name":"homeassistant"},{"name":"immich","dhcp":false}`,
	} {
		if _, out, errs := onDemo(t, line); !strings.Contains(inOneLine(out+errs), want) {
			t.Errorf("%s lacks %q:\n%s%s", line, want, out, errs)
		}
	}
}

func TestANarrowedListLeavesOutWhatItDoesNotShow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ command, flags, text string }{
		{"storage", "--sort used", "ISO images"},
	} {
		_, plain, _ := onDemo(t, c.command)
		_, narrowed, _ := onDemo(t, c.command+" "+c.flags)
		if !strings.Contains(inOneLine(plain), c.text) || strings.Contains(inOneLine(narrowed), c.text) {
			t.Errorf("%s: want %q only without %s:\n%s\n%s", c.command, c.text, c.flags, plain, narrowed)
		}
	}
}

func TestSitesAreSortedByExpiry(t *testing.T) {
	t.Parallel()
	_, out, errs := onDemo(t, "sites --sort expiry --filter expires!=none --columns expires -o csv")
	if dates := strings.Fields(strings.TrimPrefix(out, "expires")); len(dates) < 2 || !slices.IsSorted(dates) || dates[0] == dates[len(dates)-1] {
		t.Errorf("want ascending dates:\n%s%s", out, errs)
	}
}

func TestColumnsAndValuesAreCompleted(t *testing.T) {
	for line, want := range map[string]string{"guests --vl": "--vlan", "guests --onboot n": "no", "nodes --columns node,mem": "node,memory", "backups --state s": "stale"} {
		var out bytes.Buffer
		run(t.Context(), strings.Fields(cobra.ShellCompNoDescRequestCmd+" "+line), stdio{out: &out, err: &out}, func(string) string { return "" })
		if !slices.Contains(strings.Fields(out.String()), want) {
			t.Errorf("%s: want %s in %s", line, want, &out)
		}
	}
}

// countingCommands simulates a scenario, and counts the commands whose ID has a text.
func countingCommands(t *testing.T, scenario fixtures.Scenario, text string) (*installation, *atomic.Int64) {
	count := new(atomic.Int64)
	spy := func(_ context.Context, _ string, c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if strings.Contains(c.Form().ID, text) {
			count.Add(1)
		}
		return answer
	}
	return newInstallation(t, oneProfile).simulateWith(scenario, fixtures.Options{Spoil: spy}), count
}

func TestAWrongColumnOrValueIsRefusedBeforeAnythingIsRead(t *testing.T) {
	in, commands := countingCommands(t, fixtures.HomelabOnline(), "")
	for line, want := range map[string]string{
		"guests --columns name,sytem": "The columns are guest, vmid", "stacks --sort size": "The columns are stack, guest", "sites --filter colour=red": `no column "colour"`,
		"guests --state asleep": "running, stopped", "guests --dhcp=perhaps": "yes, no", "guests --memory 4": "'>4G' or '>80%'", "backups --age 7d": "'>7d'",
		"containers --name >a": "cannot be compared", "nodes --filter cpus": "COLUMN=VALUE", "guests --tags a,": "is missing",
		"guests --tags " + strings.Repeat("a", 3000): "more than 2000 characters",
	} {
		if code, _, errs := in.typed(line); code != exitUsage || !strings.Contains(errs, want) || commands.Load() > 0 {
			t.Errorf("%.40s: exit status %d after %d commands, want %q: %s", line, code, commands.Load(), want, errs)
		}
	}
}

func TestVersionsAreReadOnceAndRemembered(t *testing.T) {
	in, reads := countingCommands(t, fixtures.HomelabOnline(), "image-inspect")
	for _, step := range []struct {
		line, want string
		readsImage bool
	}{{"containers 104 --columns name,state", "healthy", false}, {"containers 104", "healthy v2.2.3 2283", true}, {"containers 104", "healthy v2.2.3 2283", false}} {
		_, out, _ := in.typed(step.line)
		if n := reads.Swap(0); !strings.Contains(inOneLine(out), step.want) || n > 0 != step.readsImage {
			t.Errorf("%s: want %q, and read images %d times:\n%s", step.line, step.want, n, out)
		}
	}
}

// In this homelab, qBittorrent publishes 6881-6889 for TCP and UDP.
func TestAPortMatchesItsRange(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(fixtures.Heimlabor())
	for port, want := range testbed.QuickEntries(3, map[string]bool{
		"6881": true, "6885": true, "6889": true, "6885/udp": true, "6881-6889": true, "6880": false, "6890": false, "6885/sctp": false,
	}) {
		for command, name := range map[string]string{"stacks": "media", "containers": "media_qbittorrent_1"} {
			if _, out, errs := in.typed(command + " --ports " + port + " --columns name -o csv"); slices.Contains(strings.Fields(out), name) != want {
				t.Errorf("%s --ports %s: want %s listed: %t\n%s%s", command, port, name, want, out, errs)
			}
		}
	}
}

func TestGuestsHaveOneTable(t *testing.T) {
	t.Parallel()
	for command, filter := range map[string]string{"lxc": "lxc", "vms": "vm"} {
		_, own, _ := onDemo(t, command)
		_, filtered, _ := onDemo(t, "guests --type "+filter)
		if own = strings.Replace(own, "Templates: CT 900 (debian-13).\n", "", 1); own != filtered {
			t.Errorf("%s:\n%s\nguests:\n%s", command, own, filtered)
		}
	}
}

func TestListsOfTheUsualHomelab(t *testing.T) {
	t.Parallel()
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "usual-homelab"))
	in.backends["lab"].Profile.PermittedNetworks = show.Each([]string{"10.77.0.0/24"}, netip.MustParsePrefix)
	for _, c := range []struct {
		line  string
		wants []string
	}{
		{"addresses", []string{"10.77.0.1 gateway -", "--observe"}},
		{"containers", []string{"PORTS uptime-kuma", "immich_machine_learning", "127.0.0.1:9090", "8085 via gluetun", "gitea-init-perms-1 VM 110 (docker) finished"}},
		{"stacks", []string{"/opt/stacks/vaultwarden", "…:53 +2"}},
		{"addresses", []string{"10.77.0.53 container pihole in VM 110 (docker)"}}, // which the lists before it have seen
		{"guests --dhcp --running --address 10.77.0.0/24 --columns address --json", []string{`{"address":["10.77.0.103"]}`, "4 guests: 4 running."}},
		{"stacks --directory arr --columns ports --json", []string{`{"ports":["8085",`}},
		{"stacks --port 9100", []string{"No stack is known to match ports=9100.", "the value of ports is unknown: monitoring."}}, // node-exporter has the host's network
		{"stacks --port 9090 --columns stack", []string{"STACK monitoring"}},
		{"containers --stack monitoring --ports !9100 --columns name", []string{"NAME grafana prometheus Left out, because the value of ports is unknown: node-exporter."}},
		{"containers --ports unknown --columns name", []string{"NAME node-exporter"}},
		{"stacks arr", []string{"qbittorrent running 8085 via gluetun"}},
		{"backups --older-than 30d --columns vmid -o csv", []string{"vmid 101 102"}},
		{"guests --tag community-script --tag dns --columns name", []string{"NAME dns"}},
	} {
		_, out, errs := in.typed(c.line)
		for _, want := range c.wants {
			if !strings.Contains(inOneLine(out), want) {
				t.Errorf("%s lacks %q:\n%s%s", c.line, want, out, errs)
			}
		}
	}
}

var troubleColour = regexp.MustCompile("\x1b\\[3[13]m([^\x1b]*)")

func TestTroubleIsColouredAndFirst(t *testing.T) {
	for _, c := range []struct {
		tool         toolkit.Tool
		args, ignore string
		want         string
	}{
		{guests.GuestsTool, `{}`, "", "! 1.9 of 2 GiB"},
		{guests.GuestsTool, `{}`, "GUEST_MEM_HIGH", ""},
		{containers.StacksTool, `{}`, "", "partial 2/3"},
		{mcpTool(stackTool), `{"project":"paperless"}`, "", "restarting (137)"},
		{mcpTool("list_guest_containers"), `{}`, "", "restarting (137)"}, // and not the container that was stopped
		{backups.BackupsTool, `{}`, "", "19 days ago !"},
	} {
		in := newInstallation(t, oneProfile).simulate(fixtures.HomelabOnline())
		if c.ignore != "" {
			in.backends["lab"].Profile.Ignore = []string{c.ignore}
		}
		var out bytes.Buffer
		env, err := in.app(&out).env()
		if err != nil {
			t.Fatal(err)
		}
		r, err := c.tool.Call(t.Context(), env, []byte(c.args))
		if err != nil {
			t.Fatal(err)
		}
		table := r.Tables()[0]
		table.Title = ""
		if err := (show.Terminal{Colour: true}).Print(&out, table); err != nil {
			t.Fatal(err)
		}
		cells := show.Each(troubleColour.FindAllStringSubmatch(out.String(), -1), func(m []string) string { return m[1] })
		if firstRow := strings.Split(out.String(), "\n")[1]; strings.Join(cells, "; ") != c.want || !strings.Contains(firstRow, c.want) {
			t.Errorf("%s: coloured %q, want %q in the first row:\n%s", c.tool.Name, cells, c.want, &out)
		}
	}
}
