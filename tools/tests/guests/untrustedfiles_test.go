package guests

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/tests/harness"
)

func TestNotesAreReadOnlyWithAMemoryLimit(t *testing.T) {
	notesSize := regexp.MustCompile(`(?m)^f \d+ (.*\.notes)$`)
	hugeNotes := func(_ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		a.Stdout = notesSize.ReplaceAll(a.Stdout, []byte("f 1073741824 $1"))
		return a
	}
	for _, tt := range []struct {
		name       string
		spoil      func(allowlist.Command, fixtures.Answer) fixtures.Answer
		want, sent string
	}{
		{"healthy", func(_ allowlist.Command, a fixtures.Answer) fixtures.Answer { return a }, `"frigate"`, "local-dump-notes storage-dump-notes"},
		{"older gate", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.Form().Since >= 3 {
				return fixtures.OldGate(t.Context(), "", c, a)
			}
			return a
		}, `"frigate"`, "backups local-dump-notes storage-dump-notes"},
		{"huge notes", hugeNotes, `(?s)vzdump-lxc-101.*backup notes|backup notes.*vzdump-lxc-101`, ""},
		{"huge notes beside a symlink", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if a = hugeNotes(c, a); c.ID() == "local-files" {
				a.Stdout = append(a.Stdout, "l 9 1795746660 +0100 /var/lib/vz/dump/a.tar\n"...)
			}
			return a
		}, `could not be listed`, ""},
	} {
		result, sent := harness.AskAndCount(t, "home-local-and-usb-backups", `list_backups {"detail":"detailed"}`, tt.spoil)
		readers := slices.DeleteFunc(slices.Sorted(maps.Keys(sent)), func(id string) bool {
			return !strings.HasSuffix(id, "-notes") && id != "backups" && id != "content"
		})
		if got := strings.Join(readers, " "); got != tt.sent || !regexp.MustCompile(tt.want).MatchString(result) {
			t.Errorf("%s: sent %q: %s", tt.name, got, result)
		}
	}
}

func TestOneDockerContainerDoesNotBlindItsBatch(t *testing.T) {
	app := strings.Repeat("a", 64)
	for id, failure := range map[string]fixtures.Answer{
		"lxc-docker-errors":  {Exit: 2, Stderr: []byte("grep: memory exhausted\n")},
		"lxc-docker-inspect": {Stdout: make([]byte, allowlist.ByID("lxc-docker-inspect").Cap+1)},
	} {
		result, sent := harness.AskAndCount(t, "container-error-in-log", "config_audit {}", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == id && slices.Contains(c.Values()["container"], app) {
				return failure
			}
			return a
		})
		if !strings.Contains(result, "database files belong to another server version") || sent[id] != 3 {
			t.Errorf("%s was sent %d times: %s", id, sent[id], result)
		}
	}
}

func TestAnAutomountStopsTheSearchOfTheRootFilesystem(t *testing.T) {
	for automount, want := range map[string]int{"/proc/sys/fs/binfmt_misc": 1, "/mnt/nas": 0} {
		_, sent := harness.AskAndCount(t, "root-full-of-backups", "status {}", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "mounts" {
				a.Stdout = slices.Concat(a.Stdout, []byte("systemd-1 "+automount+" autofs rw\n"))
			}
			return a
		})
		if sent["root-usage"] != want {
			t.Errorf("with an automount at %s, du ran %d times", automount, sent["root-usage"])
		}
	}
}

func TestAnAutomountAtMntLeavesTheSitesOfAVM(t *testing.T) {
	for automount, want := range map[string]string{"/mnt/nas": "1", "/mnt": "0", "/etc": ""} {
		var sent atomic.Value
		sent.Store("")
		harness.AskAndCount(t, "usual-homelab", "list_sites {}", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			switch c.ID() {
			case "qemu-survey":
				a.Stdout = bytes.Replace(a.Stdout, []byte("/etc/mtab:"), []byte("/etc/mtab:99: "+automount+` autofs rw\n/etc/mtab:`), 1)
			case "qemu-proxy-config":
				sent.Store(c.Values()["packaged"][0])
			}
			return a
		})
		if got := sent.Load(); got != want {
			t.Errorf("with an automount at %s, the search was sent with %q, want %q", automount, got, want)
		}
	}
}

// Before qemu-server 8.3.2, listing the files of VMs lets qemu-img obey a header that a VM has written.
func TestAnOldNodeDoesNotListTheDiskFilesOfVMs(t *testing.T) {
	for version, isSafe := range map[string]bool{"7.4-6": false, "8.3.1": false, "8.3.2": true, "9.0.10": true} {
		var isListed atomic.Bool
		spoil := func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = bytes.ReplaceAll(a.Stdout, []byte("content iso,vztmpl"), []byte("content iso,vztmpl,images"))
			switch c.ID() {
			case "content":
				isListed.CompareAndSwap(false, c.Values()["storage"][0] == "local")
			case "node-packages":
				a.Stdout = append(a.Stdout, "qemu-server\t"+version+"\tii \n"...)
			case "local-files", "local-templates": // so that only Proxmox can list the storage
				a = fixtures.Answer{Exit: 2}
			}
			return a
		}
		for _, question := range []string{`status {}`, `list_storage {"storage":"local","detail":"detailed"}`} {
			result, _ := harness.AskAndCount(t, "backup-by-hand", question, spoil)
			if got := isListed.Swap(false); got != isSafe || strings.Contains(result, "would trust the contents") == isSafe {
				t.Errorf("%s with %s: listed %t: %s", question, version, got, result)
			}
		}
	}
}
