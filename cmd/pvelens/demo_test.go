package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/show"
)

func TestDemoFitsTwoScreens(t *testing.T) {
	code, out, errs := onDemo(t, "demo")
	if code != exitOK || errs != "" {
		t.Fatalf("exit status %d: %s", code, errs)
	}
	if rows := screenRows(out); rows > 55 {
		t.Errorf("%d rows:\n%s", rows, out)
	}
	for _, line := range []string{"guests pve3", "stacks", "ip", "ports free media", "why paperless"} {
		_, screen, _ := onDemo(t, line)
		rest, isNext := strings.CutPrefix(out, "$ pvelens "+line+" --profile demo\n"+screen+"\n")
		if !isNext {
			t.Fatalf("want the screen of %s at the start of:\n%s", line, out)
		}
		out = rest
	}
	assertContainsAll(t, out, "pvelens map --profile demo", "pvelens init root@NODE")
}

func TestDemoHasAFreeAddressAndACause(t *testing.T) {
	_, out, _ := onDemo(t, "demo")
	assertContainsAll(t, unwrapped(out), "192.168.1.4 is free", "was OOM-killed, because memory usage is")
}

func TestEverydayCommandsAreCompleteOnTheDemo(t *testing.T) {
	arguments := map[string]string{"why": "zigbee2mqtt", "logs": "zigbee2mqtt", "find": "jellyfin", "show": "immich", "ip": "192.168.1.50", "reboot": "pve2", "timers": "nextcloud", "settings": "guests"}
	for _, r := range commandRecords {
		command := r.name
		if r.group != everyday || r.tool.Name == "" {
			continue
		}
		var result struct{ Complete bool }
		_, out, errs := onDemo(t, command+" "+arguments[command]+" --json")
		if err := json.Unmarshal([]byte(out), &result); err != nil || !result.Complete {
			t.Errorf("%s is not complete: %v %s%.600s", command, err, errs, out)
		}
	}
}

func TestDemoHasOnlyItsIntendedProblems(t *testing.T) {
	var status struct{ Needs []struct{ Code string } }
	_, out, _ := onDemo(t, "status --deep --json")
	if err := json.Unmarshal([]byte(out), &status); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, need := range status.Needs {
		got = append(got, need.Code)
	}
	want := []string{"SERVICE_GONE", "BACKUP_STALE", "SMART_WEAR", "VOLUME_NOT_IN_BACKUP", "GUEST_MEM_HIGH", "CERT_EXPIRING"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	for line, want := range map[string]string{
		"ip 192.168.1.50 --json":             `"verdict":"free"`,
		"snapshots":                          "before-update",
		"tasks --since 7d --type qmsnapshot": "102",
		"backups":                            "18 of 19 fresh, 1 stale",
		"reboot pve2":                        "You may reboot pve2.",
	} {
		if _, out, _ := onDemo(t, line); !strings.Contains(out, want) {
			t.Errorf("%s lacks %q:\n%s", line, want, out)
		}
	}
}

func TestOwnProfileWinsOverTheBuiltInOutage(t *testing.T) {
	for _, c := range []struct{ name, file, want string }{
		{"no file", "", "demo"},
		{"other profile", "[profiles.lab]\nnodes = ['127.0.0.1']\n", "demo"},
		{"own profile", "[profiles.demo-outage]\nnodes = ['127.0.0.1']\n", "own"},
		{"broken file", "[profiles.demo-outage]\nnodes = [\n", "error"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			if c.file != "" {
				if err := os.WriteFile(filepath.Join(dir, "profiles.toml"), []byte(c.file), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			variables := map[string]string{"PVELENS_HOME": dir, "XDG_STATE_HOME": dir}
			a := &app{stdio: stdio{err: io.Discard}, runsNothing: true, getenv: func(name string) string { return variables[name] }}
			defer a.shutdown()
			got := "error"
			if b, err := a.open(outageName); err == nil {
				got = show.Either(b.Source == "", "own", b.Source)
				if sharesHistory := b.History == a.historyPath(outageName); sharesHistory != (got == "own") {
					t.Errorf("history in %s", b.History)
				}
			}
			if got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
