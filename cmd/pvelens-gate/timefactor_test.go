//go:build linux

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestTimeFactorIsBounded(t *testing.T) {
	defer func(was string) { root = was }(root)
	root = t.TempDir() + "/"
	if got := timeFactor().Of(5 * time.Second); got != 5*time.Second {
		t.Errorf("without the file: %s", got)
	}
	if err := os.Mkdir(root+"etc", 0o700); err != nil {
		t.Fatal(err)
	}
	for text, seconds := range map[string]time.Duration{"3\n": 15, "10": 50, "9999": 50, "0": 5, "-2": 5, "": 5, "NaN": 5, "3 4": 5} {
		if err := os.WriteFile(filepath.Join(root, "etc/pvelens-gate.time-factor"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := timeFactor().Of(5 * time.Second); got != seconds*time.Second {
			t.Errorf("%q: %s, want %d s", text, got, seconds)
		}
	}
}

func TestOwnerLengthensTheTimeLimits(t *testing.T) {
	if !inNamespace(t, "sshd", "sudo", "visudo", "dash") {
		return
	}
	key := newKey(t)
	before := snapshot(t)
	setUp := func(words ...string) {
		t.Helper()
		if out, err := install(t, "dash", append(words, "--gate", gateBinary())...); err != nil {
			t.Fatalf("%s: %v\n%s", words, err, out)
		}
	}
	setUp("--key", authorized(key), "--time-factor", "9")
	setUp("--update") // keeps the factor

	standIn(t, "/run/stand-in/date", `sleep 6; echo late`) // the limit of clock is 5 s
	shell(t, `mount --bind /run/stand-in/date "$(readlink -f /bin/date)"`)
	isNode(t, true)
	if r := run(dial(t, startSSHD(t, machine), "pvelens", key), formLine(t, "clock")); r != (result{stdout: "late\n"}) {
		t.Errorf("a slow command: %v", r)
	}
	isNode(t, false)
	shell(t, `umount "$(readlink -f /bin/date)"`)

	for _, bad := range []string{"0", "11", "1.5", "2 3"} {
		if out, err := install(t, "dash", "--update", "--time-factor", bad); err == nil || !strings.Contains(out, "--time-factor needs") {
			t.Errorf("%q: %v\n%s", bad, err, out)
		}
	}
	setUp("--update", "--time-factor", "1")
	if strings.Contains(snapshot(t), "time-factor") {
		t.Error("a factor of 1 leaves the file")
	}
	setUp("--update", "--time-factor", "10")
	setUp("--remove")
	if after := snapshot(t); after != before {
		t.Errorf("after --remove:\n%s", difference(t, before, after))
	}
}
