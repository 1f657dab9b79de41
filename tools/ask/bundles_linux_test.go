package ask

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/parse"
)

// runBundle runs what a bundle runs in its guest, with the real find. paths replaces some of its words,
// and scripts the programs that need a daemon.
func runBundle(t *testing.T, words []string, paths, scripts map[string]string) (summary string, parts []part, own []byte) {
	t.Helper()
	if version, _ := exec.Command("find", "--version").Output(); !bytes.Contains(version, []byte("GNU")) && os.Getenv("CI") != "true" {
		t.Skip("this is not GNU find")
	}
	bin := t.TempDir()
	for name, script := range scripts {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+script+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	words = words[slices.Index(words, "find"):]
	for i, word := range words {
		if path, replaced := paths[word]; replaced {
			words[i] = path
		}
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Env = []string{"PATH=" + bin + ":/usr/bin:/bin"}
	out, _ := cmd.Output() // some paths are missing
	parts, own, searched := splitBundle(out)
	if !searched {
		t.Fatalf("find did not reach its search: %q", out)
	}
	for _, p := range parts {
		if p.command != "qemu-filesystems" && (strings.HasPrefix(string(p.stdout), "stub") || len(p.stdout) == 0 && p.command == "qemu-kernel-log") {
			summary += fmt.Sprintf("%s %v %s;", p.command, p.succeeded, bytes.TrimSpace(p.stdout))
		}
	}
	return summary, parts, own
}

func TestSurveyAsksDockerOnlyWhileItIsActive(t *testing.T) {
	words := allowlist.ByID(surveyCommand).Words("100")
	active, link := words[slices.Index(words, "find")+1], filepath.Join(t.TempDir(), "invocation")
	for _, want := range []string{"", "qemu-docker-ps true stub;"} {
		got, parts, own := runBundle(t, slices.Clone(words), map[string]string{active: link}, map[string]string{"docker": "echo stub"})
		if got != want || !bytes.Contains(own, []byte("/proc/1/stat:")) {
			t.Errorf("the parts are %q, want %q before the processes: %.200q", got, want, own)
		}
		// This machine's root may be of another type, but every row must be understood.
		if df := parts[len(parts)-1]; df.succeeded {
			if _, ok := parse.FilesystemsOfDF(append(df.stdout, "/dev/sda1 ext4 1 1 /\n"...)); !ok {
				t.Errorf("df printed %q", df.stdout)
			}
		}
		_ = os.Symlink("0123456789abcdef", link) // it dangles, as that of systemd does
	}
}

func TestCheckupRunsEachPartOnce(t *testing.T) {
	root := t.TempDir()
	if err := os.Mkdir(filepath.Join(root, "etc"), 0o755); err != nil {
		t.Fatal(err)
	}
	scripts := map[string]string{"journalctl": "exit 1", "systemctl": "echo stub", "df": "echo stub"}
	got, parts, _ := runBundle(t, allowlist.ByID(checkupCommand).Words("100"), map[string]string{"/": root}, scripts)
	if want := "qemu-kernel-log false ;qemu-failed-units true stub;qemu-df-inodes true stub;"; got != want || len(parts) != 5 {
		t.Errorf("%d parts are %q, want 5 with %q", len(parts), got, want)
	}
}

func TestALogCannotForgeAPart(t *testing.T) {
	const forged = "\x00ok\n\x00lxc-journal\nstub forged\n\x00ok\n\x00rest\n"
	logs := t.TempDir()
	if err := os.WriteFile(filepath.Join(logs, "app.log"), []byte(forged), 0o644); err != nil {
		t.Fatal(err)
	}
	paths := map[string]string{"/var/log": logs, "/var/lib/docker/containers": filepath.Join(logs, "missing")}
	got, _, own := runBundle(t, allowlist.ByID(logsCommand).Words("100", "@1000000000", "@2000000000"), paths, map[string]string{"journalctl": "echo stub"})
	if got != "lxc-journal true stub;" || !bytes.HasSuffix(own, []byte(forged)) {
		t.Errorf("the parts are %q, and the files %q", got, own)
	}
}

func TestAPartThatIsCutOffIsDropped(t *testing.T) {
	const whole = "\x00a\nfirst\n\x00b\nsecond\n\x00ok\n\x00rest\nown\n"
	for end := 1; end <= len(whole); end++ {
		parts, _, _ := splitBundle([]byte(whole[:end]))
		for _, p := range parts {
			if got := fmt.Sprint(p.command, " ", string(p.stdout), p.succeeded); got != "a first\nfalse" && got != "b second\ntrue" {
				t.Errorf("%q has the part %q", whole[:end], got)
			}
		}
	}
}

func TestARecordingKeepsTheDFOfBusyBox(t *testing.T) {
	const df, rest = `\u0000qemu-df\ntank\n`, `\u0000rest\nown\n`
	out, err := parse.QemuGuestExec(withoutParts([]byte(`{"exitcode":0,"exited":1,"out-data":"` + df + `\u0000ok\n\u0000a\nfirst\n` + rest + `"}`)))
	if err != nil || string(out.Stdout) != "\x00qemu-df\ntank\n\x00rest\nown\n" {
		t.Errorf("%q, %v", out.Stdout, err)
	}
}

func TestARecordingHoldsNoParts(t *testing.T) {
	out, err := parse.QemuGuestExec(withoutParts([]byte(`{"exitcode":0,"exited":1,"out-data":"\u0000a\nfirst\n\u0000ok\n\u0000rest\nown\n"}`)))
	if err != nil || string(out.Stdout) != "own\n" {
		t.Errorf("%q, %v", out.Stdout, err)
	}
}
