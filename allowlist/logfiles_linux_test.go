package allowlist

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// plantLogs fills a temporary root directory with logs, and with files that must not be read.
func plantLogs(t *testing.T) (root string, logs []string) {
	root = t.TempDir()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(name, text string) {
		check(os.MkdirAll(filepath.Dir(root+name), 0o700))
		check(os.WriteFile(root+name, []byte(text), 0o600))
	}
	logs = []string{
		"/var/lib/docker/containers/abc/abc-json.log", "/var/log/huge.log",
		"/var/log/my app/error.log", "/var/log/syslog", "/var/log/syslog.1",
	}
	for _, name := range logs {
		write(name, "a message\n")
	}
	check(os.Truncate(root+"/var/log/huge.log", 10<<30))
	for _, name := range []string{
		"/etc/shadow", "/etc/linked", "/var/log/btmp", "/var/log/syslog.2.gz", "/var/log/old.log", "/var/log/a\n1 1 forged",
		"/var/log/journal/x/system.journal", "/var/log/sudo-io/00/ttyin", "/var/log/pve/tasks/0/UPID:console",
		"/var/log/proxmox-backup/tasks/00/UPID", "/var/lib/docker/containers/abc/config.v2.json",
	} {
		write(name, "SECRET\n")
	}
	check(os.Chtimes(root+"/var/log/old.log", time.Time{}, time.Now().AddDate(0, 0, -8)))
	check(os.Symlink(root+"/etc/shadow", root+"/var/log/symlink.log"))
	check(os.Symlink(root+"/etc", root+"/var/log/directory"))
	check(os.Link(root+"/etc/linked", root+"/var/log/hardlink.log"))
	check(syscall.Mkfifo(root+"/var/log/fifo.log", 0o600))
	return root, logs
}

func TestLogFilesReadsOnlyTheTailsOfRegularLogs(t *testing.T) {
	root, want := plantLogs(t)
	for name, prefix := range map[string][]string{"GNU": nil, "BusyBox": {"busybox"}} {
		t.Run(name, func(t *testing.T) {
			if _, err := exec.LookPath("busybox"); prefix != nil && err != nil && os.Getenv("CI") != "true" {
				t.Skip("install busybox")
			}
			var words []string
			for _, word := range ByID("lxc-log-files").commands()[1] {
				if slices.Contains([]string{"find", "stat", "tail"}, word) {
					words = append(words, prefix...)
				}
				words = append(words, strings.Replace(word, "/var/", root+"/var/", 1))
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			out, err := exec.CommandContext(ctx, words[0], words[1:]...).Output()
			if err != nil || strings.Contains(string(out), "SECRET") || len(out) > 70*kib {
				t.Errorf("%v, %d bytes: %.2000q", err, len(out), out)
			}
			var read []string
			for _, header := range regexp.MustCompile(`==> (.*) <==`).FindAllStringSubmatch(string(out), -1) {
				read = append(read, strings.TrimPrefix(header[1], root))
			}
			if slices.Sort(read); !slices.Equal(read, want) {
				t.Errorf("read %q, want %q", read, want)
			}
		})
	}
}

func TestLogFilesSelectsTheSameEverywhere(t *testing.T) {
	want := strings.Join(ByID("lxc-log-files").commands()[1], " ")
	for _, id := range []string{"host-log-files", "qemu-log-files", "qemu-log-files-tail"} {
		if got := strings.NewReplacer("/usr/bin/", "", "-c {bytes} -v", "-v -c 65536").Replace(strings.Join(ByID(id).Argv, " ")); !strings.HasSuffix(got, want) {
			t.Errorf("%s differs from lxc-log-files", id)
		}
	}
}

func TestTaskLogAdmitsNoConsole(t *testing.T) {
	for kind, want := range map[string]bool{
		"vzdump": true, "qmstart": true, "vzstart": true, "aptupdate": true, "startall": true, "srvreload": true,
		"prunebackups": true, "pull_file": true, "push_file": true, "auth-realm-sync": true, "unknownimgdel": true,
		"vncproxy": false, "vncshell": false, "termproxy": false, "spiceproxy": false, "spiceshell": false, "": false, "*": false,
	} {
		_, err := Check(PVE, ByID("task-log").Words("UPID:pve1:000A1B2C:01F4A3B7:692B0E10:"+kind)...)
		if (err == nil) != want {
			t.Errorf("%q: %v, want permitted = %v", kind, err, want)
		}
	}
}
