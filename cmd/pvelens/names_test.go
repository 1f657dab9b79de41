package main

import (
	"bytes"
	"context"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/configuration"
)

var (
	printedCommand = regexp.MustCompile("`pvelens ([^`]+)`")
	triedCommands  sync.Map
)

// runPrinted fails unless a text has commands, all of which answer.
func runPrinted(t *testing.T, line, text string) {
	t.Helper()
	printed := printedCommand.FindAllStringSubmatch(text, -1)
	if printed == nil {
		t.Errorf("%s prints no command: %s", line, text)
	}
	for _, command := range printed {
		if _, tried := triedCommands.LoadOrStore(command[1], true); tried {
			continue
		}
		if _, out, errs := onDemo(t, command[1]); out == "" {
			t.Errorf("%s prints %s, which fails: %s", line, command[0], errs)
		}
	}
}

func TestEveryCommandTakesEveryKindOfName(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	for _, c := range show.Only(new(app).root().Commands(), isLookup) {
		if c.Hidden || isToolName(c) && everydayCommand(strings.ReplaceAll(c.Name(), "-", "_")) != "" {
			continue
		}
		t.Run(c.Name(), func(t *testing.T) {
			t.Parallel()
			for _, name := range []string{"CT104", "pve2", "tank", "monitoring", "sonarr", "photos.example.com", "imich", "sonar"} {
				line := c.Name() + show.If(c.Name() == "settings", " guests") + " " + name
				if _, out, errs := onDemo(t, line); out == "" {
					runPrinted(t, line, errs)
				}
			}
		})
	}
}

// Whatever show takes, why and logs take too, although they follow sites and read remembered services.
func TestDiagnosesTakeTheSpellingsOfShow(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	for _, name := range []string{"ct:104", "node/pve2", "stack/immich", "stack/104/immich", "container/SONARR", "104/immich-redis", "192.168.1.23"} {
		for _, command := range []string{"show", "why", "logs"} {
			if _, out, errs := onDemo(t, command+" "+name); out == "" {
				t.Errorf("%s %s: %s", command, name, errs)
			}
		}
	}
}

func TestHabitsAndNamesGiveTheResultOfThePlainCommand(t *testing.T) {
	t.Parallel()
	for typed, plain := range testbed.QuickEntries(5, map[string]string{
		"ip free 5":                     "ip --count 5",
		"status ls":                     "status",
		"mounts qbittorrent":            "show qbittorrent",
		"network sonarr":                "show sonarr",
		"guests --sort memory":          "guests --by memory",
		"docker logs sonarr":            "logs sonarr",
		"ps -f status=stopped":          "containers --state exited",
		"containers pve2":               "containers --node pve2",
		"containers stopped":            "containers --state exited",
		"containers --stack monitoring": "containers --project monitoring",
		"get nodes -o wide":             "nodes --why",
		"nodes -v":                      "nodes --why",
		"vms --state running -o csv":    "vms --status running --format csv",
		"-o json lxc -n 2":              "lxc --limit 2 --json",
		"tasks failed":                  "tasks --failed",
		"backups sonarr":                "backups 110",
		"mounts --stack monitoring":     "mounts 109",
		"addresses immich":              "addresses --guest 104",
		"ports immich":                  "ports --guest 104",
		"timers sonarr":                 "timers 110",
		"logs --stack media":            "logs stack/110/media",
		"logs sonarr --guest media":     "logs 110/sonarr",
		"backups --stack monitoring":    "backups 109",
		"packages --guest 103 curl":     "packages 103 curl",
		"overview CT104":                "overview 104",
		"vm 110":                        "show 110",
		"nodes pve2":                    "show pve2",
		"packages openssl curl":         "packages --name openssl,curl",
		"backups pve3":                  "backups --node pve3",
		"guests --sort id":              "guests --by vmid",
		"logs stack/monitoring":         "logs stack/109/monitoring",
		"logs container/sonarr":         "logs 110/sonarr",
		"logs container/110/sonarr":     "logs 110/sonarr",
		"why stack/immich":              "why stack/104/immich",
		"why container/jellyfin":        "why 110/jellyfin",
		"packages openssl jellyfin":     "packages jellyfin openssl",
	}) {
		code, got, errs := onDemo(t, typed)
		got = withoutPreface(got)
		if wantCode, want, _ := onDemo(t, plain); got != want || got == "" || code != wantCode {
			t.Errorf("%s: exit status %d: %s%s\nwant %d: %s", typed, code, got, errs, wantCode, want)
		}
	}
}

func TestEverySpellingOfAListExitsAlike(t *testing.T) {
	t.Parallel()
	for typed, plain := range map[string]string{
		"docker ps": "containers", "docker ps -a": "containers", "containers ls --json": "containers --json", "services failed": "services --failed",
		"containers pve1": "containers --node pve1", "containers restarting": "containers --state restarting",
	} {
		code, got, errs := onDemo(t, typed)
		got = withoutPreface(got)
		plainCode, want, _ := onDemo(t, plain)
		if code != exitFailed || plainCode != exitFailed || got != want {
			t.Errorf("%s: exit status %d: %s%s\n%s: %d: %s", typed, code, got, errs, plain, plainCode, want)
		}
	}
}

func TestWhatIsAbsentIsNotFoundElsewhere(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"packages pve1 docker", "packages Jellyfin pve-manager", "packages CT103 docker", "packages --name docker pve1"} {
		if code, out, errs := onDemo(t, line+" --json"); code != exitFailed || !strings.Contains(out+errs, "no installed package of") {
			t.Errorf("%s: exit status %d: %.300s%s", line, code, out, errs)
		}
	}
	if _, out, _ := onDemo(t, "containers photos --json"); !strings.Contains(out, `"total":0`) {
		t.Errorf("a site's name found containers: %.300s", out)
	}
}

func TestContainersAreSearchedInAProfileWithoutNodes(t *testing.T) {
	t.Parallel()
	cli := newScenarioCLI(t, "advice-mysql-series")
	want, _ := cli.run("containers --text db")
	if got, _ := cli.run("containers db"); !bytes.Contains(got, []byte("db")) || !bytes.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestScreensLeadOn(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"firewall": "\n  pvelens firewall GUEST", "mounts monitoring": "show monitoring", "docker networks": "\n  pvelens settings docker_networks",
		"help vmid": "The next free VMID (ID):\n  pvelens settings datacenter --keys next-free-vmid", "reboot": "`pvelens updates",
		"overview pve2": "\n  pvelens reboot pve2", "network media": "\n  pvelens settings docker_networks media",
		"guests --sort colour": "The columns are guest, vmid", "backups node/pve1": "CT 104", "ports tank": "ports has no answer for", "nodes -o wide": "\n  pvelens capacity", "token list": "pvelens settings access", "ports 8000": "paperless-webserver",
	} {
		if _, out, errs := onDemo(t, line); !strings.Contains(out+strings.ReplaceAll(errs, "\n", " "), want) {
			t.Errorf("%s lacks %q: %s%s", line, want, out, errs)
		}
	}
}

func TestTopContainersLeavesOutServices(t *testing.T) {
	t.Parallel()
	_, out, errs := onDemo(t, "top containers --json")
	if !strings.Contains(out, "immich-server") || strings.Contains(out, "pveproxy") {
		t.Error(out, errs)
	}
}

func TestAListWithOnlyFieldsTakesThemAsColumns(t *testing.T) {
	t.Parallel()
	_, want, _ := onDemo(t, "services --fields name,port")
	if _, got, errs := onDemo(t, "services --columns name,port"); got != want || !strings.HasPrefix(got, "NAME") || strings.Contains(got, " 0\n") {
		t.Errorf("%s%s\nwant:\n%s", errs, got, want)
	}
}

func TestTheBestSuggestionComesFirst(t *testing.T) {
	t.Parallel()
	for line, want := range testbed.QuickEntries(4, map[string]string{
		"ip --duplicates": "checks duplicate-addresses", "backups --next": "settings backup_jobs",
		"nextid": "settings datacenter --keys next-free-vmid", "addresses --dhcp": "settings guests --keys ip", "certs": "sites",
		"containers --memory": "top containers --sort memory", "mac unifi": "settings guests unifi --keys mac",
		"zpool status": "disks", "search postgres": "find postgres", "logs -t sonarr": "logs sonarr", "logs 113 -u mosquitto": "logs 113/mosquitto",
		"containers --sort mem": "top containers --sort memory", "status backups": "backups",
		"whois 192.168.1.23": "ip 192.168.1.23",
	}) {
		_, _, errs := onDemo(t, line)
		if printedCommand.FindString(errs) != "`pvelens "+want+" --profile demo`" || strings.Contains(errs, "realms") || strings.Contains(errs, "help") {
			t.Errorf("%s: want %s: %s", line, want, errs)
		}
		runPrinted(t, line, errs)
	}
}

func TestWideListsLeadToFurtherFacts(t *testing.T) {
	t.Parallel()
	for _, r := range testbed.QuickRows(3, show.Only(commandRecords, func(r *commandRecord) bool { return r.further != nil })) {
		list, lines := r.name, r.further
		_, wide, _ := onDemo(t, list+" -o wide")
		for _, line := range lines {
			if _, out, errs := onDemo(t, line); out == "" || !strings.Contains(wide, ":\n  pvelens "+line+" --profile demo\n") {
				t.Errorf("%s does not lead to %s: %s%s", list, line, errs, wide)
			}
		}
	}
}

func TestHabitsAreTranslated(t *testing.T) {
	root := new(app).root()
	for typed, want := range map[string]string{
		"ls": "guests", "list vms": "vms", "guest list": "guests", "qm list": "vms", "docker compose ls": "stacks", "stack ls": "stacks",
		"docker container ls": "containers", "docker logs sonarr": "logs sonarr", "docker inspect sonarr": "show container/sonarr",
		"describe vm 110": "show guest/110", "show stack immich": "show stack/immich", "backup immich": "backups immich", "list_nodes": "list-nodes",
		// These words are names or subcommands.
		"containers vm 110": "", "show pbs": "", "find ps": "", "logs list": "", "packages ps": "", "token list": "", "why status": "",
		"containers logs": "", "status pbs": "",
	} {
		if got := strings.Join(translate(root, strings.Fields(typed)), " "); got != show.Either(want == "", typed, want) {
			t.Errorf("%s: got %s", typed, got)
		}
	}
}

func TestAGuestMayBeNamedLikeAHabit(t *testing.T) {
	rename := func(_ context.Context, _ string, _ allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		answer.Stdout = bytes.ReplaceAll(answer.Stdout, []byte("paperless"), []byte("ps"))
		return answer
	}
	in := newInstallation(t, oneProfile).simulateWith(fixtures.HomelabOnline(), fixtures.Options{Spoil: rename})
	for typed, want := range map[string]string{"containers ps": "containers ps", "containers ls": "containers"} {
		a := in.app(io.Discard)
		root := a.root()
		root.SetContext(t.Context())
		if got := strings.Join(a.withoutHabits(root, strings.Fields(typed)), " "); got != want {
			t.Errorf("%s: got %s", typed, got)
		}
	}
}

func TestMistakesPrintACommandThatWorks(t *testing.T) {
	t.Parallel()
	for line, want := range testbed.QuickEntries(5, map[string]string{
		"immich": "show immich", "stauts": "status", "journal immich --since 1h": "logs immich", "users": "settings access",
		"smart": "disks", "balloon": "settings guests --keys balloon", "corosync": "checks corosync-links",
		"guests --tgs": "guests --tags", "autostart": "guests --autostart", "guests --template": "list-guests --template",
		"list-guests --running": "list-guests --state running", "tasks --days 3": "tasks --since 3d", "nodes -o yaml": "nodes -o json",
		"settings immich": "settings guests immich", "logs 110 sonarr": "logs 110/sonarr", "logs": "logs 101",
		"backups imich": "backups immich", "reboot immich": "overview immich", "disks 110": "disks --node pve2",
		"tasks --state failed": "tasks --failed", "backups --since=7d": "list-backups --since 7d", "backups local-zfs": "show local-zfs",
		"show redis": "show 104/immich-redis", "version immich": "show immich", "exec -it zigbee2mqtt sh": "find zigbee2mqtt",
		"disks --unused": "checks volumes", "backups --orphaned": "checks backups", "cleanup": "volumes",
		"storage --orphans": "checks volumes", "prune": "images", "forecast": "history",
	}) {
		code, _, errs := onDemo(t, line)
		if code == exitOK || !strings.Contains(strings.ReplaceAll(errs, " --profile demo", ""), "`pvelens "+want+"`") {
			t.Errorf("%s: exit status %d, want %s: %s", line, code, want, errs)
		}
		runPrinted(t, line, errs)
	}
}

func TestHelpLooksUpAWord(t *testing.T) {
	if code, out, _ := onDemo(t, "help dns"); code != exitOK || !strings.Contains(out, "  pvelens settings dns ") {
		t.Errorf("exit status %d: %s", code, out)
	}
}

func TestSuggestedSettingKeysAreAccepted(t *testing.T) {
	t.Parallel()
	for topic, keys := range configuration.SettingKeys() {
		if _, out, errs := onDemo(t, "settings "+topic+" --keys "+keys[1]+","+keys[len(keys)-1]); out == "" {
			t.Errorf("%s: %s", topic, errs)
		}
	}
}

func TestJSONWithoutAMachineIncludesGuests(t *testing.T) {
	for _, line := range []string{"packages chrony", "mounts", "mounts --all"} {
		if code, out, _ := onDemo(t, line+" --json"); code != exitOK || !strings.Contains(out, `"guest/103"`) {
			t.Errorf("%s: exit status %d: %.300s", line, code, out)
		}
	}
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "firewall-groups-ranges-and-aliases"))
	if out := in.run("firewall", "--json"); !strings.Contains(out, "IN SMB(ACCEPT)") {
		t.Error(out)
	}
}

func TestPauseOffersTheGuestOfAStackOrContainer(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.HomelabOnline())
	a := in.app(io.Discard)
	if err := command(t, a, "watch"); err != nil {
		t.Fatal(err)
	}
	a.saveNames()
	for name, guest := range map[string]string{"sonarr": "110", "stack/monitoring": "109"} {
		a := in.app(io.Discard)
		a.args = []string{"pause", name, "--for", "1h"}
		err := command(t, a, a.args...)
		if want := "`pvelens pause " + guest + " --for 1h`"; !isNotFound(err) || !strings.Contains(session.AsError(err).Hint, want) {
			t.Errorf("%s: want %s, got %v", name, want, err)
		}
		assertContainsAll(t, in.run("pause", guest, "--for", "1h"), guest+" (")
	}
}

func TestCompletionUsesWhatWasLastSeen(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.HomelabOnline())
	complete := func(line string) []string {
		var out strings.Builder
		a := in.app(&out)
		name, begun, _ := strings.Cut(line, " ")
		if err := command(t, a, cobra.ShellCompNoDescRequestCmd, name, begun); err != nil || a.lastEnv.Load() != nil {
			t.Fatalf("completion failed or opened the profile: %v", err)
		}
		return strings.Fields(out.String())
	}
	if slices.Contains(complete("logs"), "immich") {
		t.Error("a name is known before any command")
	}
	for _, name := range []string{"containers", "nodes"} { // the second sees no container
		a := in.app(io.Discard)
		if err := command(t, a, name); err != nil {
			t.Fatal(err)
		}
		a.saveNames()
	}
	for _, name := range []string{"logs", "compose", "backups", "show", "status"} {
		for _, want := range []string{"pihole", "monitoring", "sonarr", "pve2"} {
			if !slices.Contains(complete(name), want) {
				t.Errorf("%s does not complete %s", name, want)
			}
		}
	}
	for name, want := range map[string]string{"guests": "pihole", "stacks": "monitoring", "guests pv": "pve2", "stacks pv": "pve2", "stacks 1": "104"} {
		if got := complete(name); !slices.Contains(got, want) || slices.Contains(got, "sonarr") {
			t.Errorf("%s completes %v", name, got)
		}
	}
	if got := complete("reboot"); !slices.Contains(got, "pve2") || slices.Contains(got, "sonarr") {
		t.Errorf("reboot completes %v", got)
	}
}

func TestCompletionOffersWhatACommandIsAbout(t *testing.T) {
	for line, want := range map[string]string{
		"stacks ": "immich media monitoring paperless proxy vaultwarden", "stacks p": "paperless proxy", "nodes ": "pve1 pve2 pve3",
		"why zig": "zigbee.example.com zigbee2mqtt", "sites z": "zigbee.example.com", "services z": "zigbee2mqtt", "reboot z": "",
	} {
		name, begun, _ := strings.Cut(line, " ")
		in := newInstallation(t, "")
		_, out, _ := in.typedWith("", cobra.ShellCompNoDescRequestCmd, name, "--profile", demoName, begun)
		if got, _, _ := strings.Cut(out, ":"); unwrapped(got) != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestAScanTeachesCompletionItsServices(t *testing.T) {
	cli := newScenarioCLI(t, "usual-homelab")
	scan := cli.app(io.Discard)
	scan.backends["test"].History, scan.backends["test"].Source = scan.historyPath("test"), ""
	scan.runLine(t.Context(), []string{"status"})

	var out strings.Builder
	later := cli.app(&out)
	later.runLine(t.Context(), []string{cobra.ShellCompNoDescRequestCmd, "why", "mosq"})
	assertContainsAll(t, out.String(), "mosquitto\n")
	if slices.Contains(later.seen(later.root()), "mosquitto") {
		t.Error("a service counts as a name in a mistyped command")
	}
}

func TestSuggestionsForANameOfTwoGuestsWork(t *testing.T) {
	cli := newScenarioCLI(t, "usual-homelab")
	typed := func(line string) (stderr string) {
		var errs strings.Builder
		a := cli.app(io.Discard)
		a.err, a.backends["test"].History, a.backends["test"].Source = &errs, a.historyPath("test"), ""
		a.runLine(t.Context(), strings.Fields(line))
		return errs.String()
	}
	typed("guests") // which stores the names
	for _, line := range []string{"settings docker", "frobnicate docker", "show dokcer", "version docker"} {
		hint := typed(line)
		assertContainsAll(t, hint, "`pvelens show 107`", "`pvelens show 110`")
		if strings.Contains(hint, "show docker") {
			t.Errorf("%s: %s", line, hint)
		}
	}
	assertContainsAll(t, typed("guests --frobnicate docker"), "`pvelens guests docker`") // a list has both
}

func TestShowAndHistorySpellAStorageAlike(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"pve1/tank", "storage/pve1/tank", "homelab/storage/pve1/tank", "tank on pve1"} {
		for _, command := range []string{"show", "history"} {
			var out bytes.Buffer
			vars := map[string]string{"HOME": t.TempDir()}
			run(t.Context(), []string{"--profile", "demo", command, name}, stdio{out: &out, err: &out}, func(name string) string { return vars[name] })
			if first, _, _ := strings.Cut(out.String(), "\n"); !strings.Contains(first, "tank on pve1") || strings.HasPrefix(first, "pvelens:") {
				t.Errorf("%s %s: %s", command, name, first)
			}
		}
	}
}
