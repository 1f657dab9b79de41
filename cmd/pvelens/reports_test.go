package main

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/transport"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/show"
)

func TestReportsAnswerFirstAndFitOneScreen(t *testing.T) {
	t.Parallel()
	for line, want := range testbed.QuickEntries(3, map[string][]string{ // how the screen begins, and what else it has
		"show immich": {
			"CT 104 (immich) on pve1: running for 47 days, 1 problem.", "/mnt/photos (", "192.168.1.23 on vmbr0", "7.4 of 12 GiB", "starts at boot",
			"running 4/4, port 2283, https://photos.example.com", "17 hours ago on nas-backup", "pct enter 104",
		},
		"describe VM 110":         {"VM 110 (media) on pve2: running for 19 days.", "66 of 100 GiB disk", "Not checked"},
		"inspect 116":             {"VM 116 (windows11) on pve2: stopped.", "4 CPUs, 8 GiB memory", "does not start at boot"},
		"show 900":                {"CT 900 (debian-13) on pve1: template."},
		"show stack/paperless":    {"Stack paperless in CT 106 (paperless): partial 2/3, 1 problem.", "CT 106 (paperless): memory usage", "/opt/paperless"},
		"show immich-server":      {"Container immich-server in CT 104 (immich): healthy, running for 47 days", "2283->2283/tcp", "/mnt/photos at /data"},
		"show pve2":               {"Node pve2: online for 19 days, 1 problem.", "nvme0n1", "Proxmox VE 9", "2 stopped: minecraft, windows11"},
		"show local-zfs":          {"Storage local-zfs on pve1: active.", "local-zfs on pve3", "CT 117 (pihole-2)"},
		"show zigbee.example.com": {"zigbee.example.com: down.", "502", "nginx-proxy-manager in CT 108 (proxy)"},
		"guests --state stopped":  {"2 guests: 2 stopped.", "CT 115 (minecraft)"},
		"guests pih":              {"2 guests: 2 running."},
		"stacks":                  {"6 stacks: 1 partial, 5 running. 1 more was removed.", "3000 9090", "/opt/monitoring", "Not searched  CT 115"},
		"stacks --node pve1":      {"2 stacks: 1 partial, 1 running."},
		"stacks --state partial":  {"1 stack: 1 partial.", "2/3"},
		"stacks immich":           {"immich in CT 104 (immich) is running.\nSERVICE", "Not backed up  /mnt/photos"},
		"stacks --format csv":     {"name,state,running,containers,", "\npaperless,partial,2,3,"},
		"ip":                      {"192.168.1.4 "},
		"ip free --count 2":       {"2 addresses "},
		"ip 192.168.1.0/24":       {"192.168.1.4 "},
		"ip 192.168.1.*":          {"192.168.1.4 "},
		"ip 192.168.1.50/24":      {"192.168.1.50 "},
		"ip immich":               {"CT 104 (immich) has 192.168.1.23."},
		"ip pve2":                 {"pve2 has 192.168.1.12."},
		"ip sonarr":               {"sonarr runs in VM 110 (media), which has 192.168.1.33."},
	}) {
		code, out, errs := onDemo(t, line)
		listsAFailure := strings.HasPrefix(line, "stacks") && strings.Contains(out, "partial")
		if code != show.Either(listsAFailure, exitFailed, exitOK) || !strings.HasPrefix(out, want[0]) || strings.Count(out, "\n") > 24 {
			t.Errorf("%s: exit status %d\n%s%s", line, code, out, errs)
		}
		assertContainsAll(t, out, want[1:]...)
	}
}

func TestShowSuggestsCommandsThatWork(t *testing.T) {
	t.Parallel()
	for _, name := range testbed.QuickRows(6, []string{"101", "monitoring", "sonarr", "pve3", "tank", "git.example.com"}) {
		_, out, _ := onDemo(t, "show "+name)
		commands := strings.Split(out, "  pvelens ")[1:]
		if len(commands) == 0 {
			t.Errorf("%s has no commands:\n%s", name, out)
		}
		for _, command := range commands {
			command, _, _ = strings.Cut(command, "\n")
			if _, out, errs := onDemo(t, command); out == "" {
				t.Errorf("%s: %s", command, errs)
			}
		}
	}
}

func TestGuestsAndStatusLeadToShow(t *testing.T) {
	t.Parallel()
	_, want, _ := onDemo(t, "show 104")
	for line, wantCode := range map[string]int{"guests immich": exitOK, "guests imm": exitOK, "status CT 104": exitFailed} {
		if code, out, errs := onDemo(t, line); code != wantCode || withoutPreface(out) != want {
			t.Errorf("%s: exit status %d\n%s%s", line, code, out, errs)
		}
	}
}

func TestReportsKeepWhatScriptsRead(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"guests pihole --json":          `"sentence":"2 guests: 2 running."`,
		"guests immich --format csv":    "\nimmich,104,lxc,pve1,running,",
		"ip 192.168.1.0/24 --json":      `"free":["192.168.1.4"]`,
		"ip --ip 192.168.1.23 --json":   `"verdict":"in_use"`,
		"ip free 192.168.1.0/24 --json": `"free":["192.168.1.4"]`,
	} {
		if code, out, errs := onDemo(t, line); code != exitOK || !strings.Contains(out, want) {
			t.Errorf("%s: exit status %d\n%s%s", line, code, out, errs)
		}
	}
	// The text also matches a guest on the offline node, which leaves only the list incomplete.
	if code, out, _ := onDemo(t, "guests pihole --json --profile demo-outage"); code != exitIncomplete {
		t.Errorf("exit status %d\n%s", code, out)
	}
	if code, out, _ := onDemo(t, "guests pihole --profile demo-outage"); code != exitOK || !strings.Contains(out, "managed by HA") || !strings.Contains(out, "pihole-2") {
		t.Errorf("exit status %d\n%s", code, out)
	}
	if code, out, errs := onDemo(t, "ip 192.168.1.300"); code != exitUsage {
		t.Errorf("a mistyped address: exit status %d\n%s%s", code, out, errs)
	}
}

func TestReportsWorkOnARecording(t *testing.T) {
	t.Parallel()
	takesLong(t)
	home := t.TempDir()
	file := filepath.Join(home, "demo.txtar")
	onDemo(t, "record --names "+file)
	for line, want := range map[string]string{"show 104": "running 4/4", "show pve2": "nvme0n1", "stacks": "6 stacks", "ip 110": "192.168.1.33"} {
		var out bytes.Buffer
		getenv := func(name string) string { return map[string]string{"HOME": home}[name] }
		code := run(t.Context(), append(strings.Fields(line), "--replay", file), stdio{out: &out, err: &out}, getenv)
		if code != show.Either(line == "stacks", exitFailed, exitOK) || !strings.Contains(out.String(), want) {
			t.Errorf("%s: exit status %d\n%s", line, code, &out)
		}
	}
}

func TestAuditFindsEveryToolOfACommand(t *testing.T) {
	t.Parallel()
	q := auditQuery{tool: "ip"}
	if err := q.read(""); err != nil {
		t.Fatal(err)
	}
	for tool, want := range map[string]bool{"ip": true, checkAddressTool: true, freeAddressTool: true, "show": false} {
		var line transport.AuditLine
		line.Tool = tool
		if got := !q.skips([]byte(`"`+tool+`"`)) && q.wants(&line); got != want {
			t.Errorf("%s: found %v", tool, got)
		}
	}
}
