package parse

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

// runBelow runs a command on a tree below root, and checks that it ends within its memory limit.
func runBelow(t *testing.T, root, id string, values ...string) (stdout []byte, stderr string) {
	t.Helper()
	form := allowlist.ByID(id)
	argv := form.Words(values...)
	argv[len(argv)-1] = root + argv[len(argv)-1]
	var errs strings.Builder
	cmd := testbed.Command(t, id, argv)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if cmd.ProcessState == nil || !form.Good(cmd.ProcessState.ExitCode(), nil) {
		t.Fatalf("%s: %v: %s", id, err, &errs)
	}
	// A child's peak starts at that of its parent, which is large under the race detector.
	var own syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &own); err != nil {
		t.Fatal(err)
	}
	if peakMiB := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss >> 10; peakMiB > max(256, own.Maxrss>>10) {
		t.Errorf("%s used %d MiB", id, peakMiB)
	}
	return bytes.ReplaceAll(out, []byte(root), nil), errs.String()
}

// plant writes a file, and extends it with a hole if size is positive.
func plant(t *testing.T, name, text string, size int64) {
	t.Helper()
	err := os.MkdirAll(filepath.Dir(name), 0o755)
	if err == nil {
		err = os.WriteFile(name, []byte(text), 0o644)
	}
	if err == nil && size > 0 {
		err = os.Truncate(name, size)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestRealGrepReadsOnlyOrdinaryNotes(t *testing.T) {
	for id, storage := range map[string]string{"local-dump-notes": "/var/lib/vz", "storage-dump-notes": "/mnt/pve/nas"} {
		var values []string
		if id == "storage-dump-notes" {
			values = []string{"nas"}
		}
		root := t.TempDir()
		dump := root + storage + "/dump"
		plant(t, dump+"/vzdump-a.tar.notes", "Büro\nsecond line\n", 0)
		plant(t, dump+"/vzdump-long.tar.notes", strings.Repeat("x", 1<<20), 0)
		plant(t, dump+"/vzdump-sparse.tar.notes", "", 1<<30)
		plant(t, root+"/elsewhere/vzdump-b.tar.notes", "outside\n", 0)
		plant(t, root+storage+"/vzdump-beside.tar.notes", "beside\n", 0)
		for _, dir := range []string{"images", "p", "mp", "ump", "pump", "olddump", "dump.old", "dump/vzdump-a.tmp"} {
			plant(t, root+storage+"/"+dir+"/vzdump-b.tar.notes", "outside\n", 0)
		}
		if err := syscall.Mkfifo(dump+"/vzdump-fifo.tar.notes", 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(root+"/elsewhere/vzdump-b.tar.notes", dump+"/vzdump-link.tar.notes"); err != nil {
			t.Fatal(err)
		}
		out, stderr := runBelow(t, root, id, values...)
		got, notes, err := ArchiveNotes(out)
		want := map[string]string{"vzdump-a.tar": "Büro", "vzdump-long.tar": strings.Repeat("x", 4096)}
		if err != nil || notes != nil || stderr != "" || !maps.Equal(got, want) || bytes.Contains(out, []byte("outside")) {
			t.Errorf("%s: %.40q, %v, %v, %s", id, got, notes, err, stderr)
		}

		if err := os.RemoveAll(dump); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(root+"/elsewhere", dump); err != nil {
			t.Fatal(err)
		}
		if out, _ := runBelow(t, root, id, values...); bytes.Contains(out, []byte("outside")) {
			t.Errorf("%s follows a symlink: %s", id, out)
		}
	}
}

func TestRealGrepStopsAtAnEndlessLine(t *testing.T) {
	testbed.Slow(t)
	container := strings.Repeat("a", 64)
	for _, tt := range []struct {
		id, file string
		values   []string
	}{
		{"host-docker-log-errors", "/var/lib/docker/containers/" + container + "/a-json.log", []string{container}},
		{"backup-logs", "/var/log/vzdump/lxc-101.log", nil},
	} {
		root := t.TempDir()
		plant(t, root+tt.file, "", 1<<30)
		if _, stderr := runBelow(t, root, tt.id, tt.values...); !strings.Contains(stderr, "memory exhausted") {
			t.Errorf("%s: %q", tt.id, stderr)
		}
	}
}
