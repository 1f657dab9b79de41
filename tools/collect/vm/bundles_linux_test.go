package vm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/session"
)

// script returns a stand-in for a program that needs a daemon.
func script(text string) string { return "#!/bin/sh\n" + text + "\n" }

// runBundle sends a bundle to a guest with some files.
func runBundle(t *testing.T, files map[string]string, id string, values ...string) (summary string, parts []bundle.Part, own []byte) {
	t.Helper()
	testbed.Plant(t, files)
	out := testbed.Send(t, id, values...)
	parts, own, searched := bundle.Split(out)
	if !searched {
		t.Fatalf("find did not reach its search: %q", out)
	}
	for _, p := range parts {
		if p.Command != "qemu-filesystems" && (strings.HasPrefix(string(p.Stdout), "stub") || len(p.Stdout) == 0 && p.Command == "qemu-kernel-log") {
			summary += fmt.Sprintf("%s %v %s;", p.Command, p.Succeeded, bytes.TrimSpace(p.Stdout))
		}
	}
	return summary, parts, own
}

func TestSurveyAsksDockerOnlyWhileItIsActive(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	files := map[string]string{"usr/local/bin/docker": script("echo stub"), "proc/1/stat": "1 (init) S 0 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 5 0\n"}
	for _, want := range []string{"", "qemu-docker-ps true stub;"} {
		got, parts, own := runBundle(t, files, session.SurveyCommand, "100")
		if got != want || !bytes.Contains(own, []byte("/proc/1/stat:")) {
			t.Errorf("the parts are %q, want %q before the processes: %.200q", got, want, own)
		}
		df := parts[len(parts)-1]
		if _, ok := parse.FilesystemsOfDF(df.Stdout); !ok || !df.Succeeded {
			t.Errorf("df printed %q", df.Stdout)
		}
		files["run/systemd/units/invocation:docker.service"] = "-> 0123456789abcdef" // it dangles, as that of systemd does
	}
}

func TestDockerSurveyAsksDockerOnlyWhileItIsActiveAndAnswers(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	const isActive = "run/systemd/units/invocation:docker.service"
	files := map[string]string{"usr/local/bin/docker": script("echo stub $3"), "proc/1/stat": "1 (init) S 0 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 5 0\n"}
	for _, step := range []struct{ file, text, want string }{
		{"etc/unrelated", "", ""},
		{isActive, "-> 0123456789abcdef", "qemu-docker-ps true stub ps;qemu-docker-overview true stub network;qemu-docker-inspect true stub container;"},
		{"usr/local/bin/docker", script("echo stub $3; exit 1"), "qemu-docker-ps false stub ps;"},
	} {
		files[step.file] = step.text
		got, _, own := runBundle(t, files, vmSurveyBundle, "100", strings.Repeat("a", 64))
		if got != step.want || !bytes.Contains(own, []byte("/proc/1/stat:")) {
			t.Errorf("the parts are %q, want %q before the processes: %.200q", got, step.want, own)
		}
	}
}

func TestChainedBundlesWorkWithGNUAndBusyBox(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	testbed.Plant(t, testbed.WithContainer(map[string]string{"usr/local/bin/docker": script(`echo "$3"; [ "$3" != system ]`)}))
	for _, tools := range []string{"GNU", "BusyBox"} {
		if tools == "BusyBox" {
			testbed.UseBusyBox(t)
		}
		const want = "qemu-docker-settings-inspect true container;qemu-docker-overview false system;"
		got := ""
		for _, p := range bundle.Chained(testbed.Send(t, settingsBundle, "101", strings.Repeat("a", 64))) {
			got += fmt.Sprintf("%s %v %s;", p.Command, p.Succeeded, bytes.TrimSpace(p.Stdout))
		}
		if got != want {
			t.Errorf("with %s, the parts are %q, want %q", tools, got, want)
		}
	}
}

func TestCheckupRunsEachPartOnce(t *testing.T) {
	if !testbed.EmptyNode(t) {
		return
	}
	got, parts, _ := runBundle(t, map[string]string{
		"usr/local/bin/journalctl": script("exit 1"), "usr/local/bin/systemctl": script("echo stub"), "usr/local/bin/df": script("echo stub"),
	}, checkupCommand, "100")
	if want := "qemu-kernel-log false ;qemu-failed-units true stub;qemu-df-inodes true stub;"; got != want || len(parts) != 5 {
		t.Errorf("%d parts are %q, want 5 with %q", len(parts), got, want)
	}
}

func TestAPartThatIsCutOffIsDropped(t *testing.T) {
	const whole = "\x00a\nfirst\n\x00b\nsecond\n\x00ok\n\x00rest\nown\n"
	for end := 1; end <= len(whole); end++ {
		parts, _, _ := bundle.Split([]byte(whole[:end]))
		for _, p := range parts {
			if got := fmt.Sprint(p.Command, " ", string(p.Stdout), p.Succeeded); got != "a first\nfalse" && got != "b second\ntrue" {
				t.Errorf("%q has the part %q", whole[:end], got)
			}
		}
	}
}
