//go:build linux

package main

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
)

var pve1 = host{role: allowlist.PVE, name: "pve1"}

func TestJudge(t *testing.T) {
	const status = "/usr/bin/pvesh --noproxy get /nodes/pve1/lxc/101/status/current --output-format json"
	tests := []struct {
		name string
		host host
		line string
		want allowlist.Class
		id   string
	}{
		{"file form", pve1, "/usr/bin/tail -v -n +1 /etc/pve/sdn/pve-ipam-state.json", "", "sdn-ipam"},
		{"own node", pve1, status, "", "lxc-status"},
		{"another node", pve1, strings.Replace(status, "pve1", "pve2", 1), allowlist.BadSlot, ""},
		{"own node in other letters", pve1, strings.Replace(status, "pve1", "PVE1", 1), allowlist.BadSlot, ""},
		{"backup server", host{role: allowlist.Docker, pbs: true}, formLine(t, "pbs-config"), "", "pbs-config"},
		{"disks of a backup server", host{role: allowlist.Docker, pbs: true}, formLine(t, "smart"), "", "smart"},
		{"guests of a backup server", host{role: allowlist.Docker, pbs: true}, formLine(t, "qemu-list"), allowlist.WrongRole, ""},
		{"both roles, as backup server", host{role: allowlist.PVE, pbs: true}, formLine(t, "pbs-config"), "", "pbs-config"},
		{"both roles, as node", host{role: allowlist.PVE, pbs: true}, formLine(t, "qemu-list"), "", "qemu-list"},
		{"a node that is no backup server", pve1, formLine(t, "pbs-config"), allowlist.WrongRole, ""},
		{"no host name", host{role: allowlist.PVE}, status, allowlist.BadSlot, ""},
		{"client only", pve1, "/bin/true lock-probe", allowlist.NoForm, ""},
		{"the client's prefix", pve1, "/usr/bin/timeout -k 2 20 /usr/sbin/qm list", allowlist.NoForm, ""},
		{"nothing", pve1, "", allowlist.Empty, ""},
		{"Docker form on a node", pve1, dockerVersion(t), allowlist.WrongRole, ""},
		{"a node's form on a Docker host", host{role: allowlist.Docker, name: "nas"}, formLine(t, "storage-reasons"), allowlist.WrongRole, ""},
		{"Docker form elsewhere", host{role: allowlist.Docker, name: "nas"}, dockerVersion(t), "", "host-docker-version"},
	}
	for _, tt := range tests {
		c, err := judge(tt.host, nil, tt.line)
		var r *allowlist.Refusal
		if tt.want == "" && (err != nil || c.ID() != tt.id) || tt.want != "" && (!errors.As(err, &r) || r.Class != tt.want || !c.IsZero()) {
			t.Errorf("%s: got %q, %v", tt.name, c.ID(), err)
		}
	}
}

// A file that every node of the cluster has may be read for another node.
func TestJudgeReadsFilesOfOtherNodes(t *testing.T) {
	for _, f := range allowlist.Forms() {
		if f.ID != "lxc-config" {
			continue
		}
		words := []string{f.Argv[0], f.Argv[1], f.Argv[2], "/etc/pve/nodes/pve3/lxc/101.conf"}
		if c, err := judge(pve1, words, "ignored"); err != nil || c.ID() != "lxc-config" {
			t.Errorf("got %q, %v", c.ID(), err)
		}
	}
}

func TestJudgeComparesWordsAsAnArray(t *testing.T) {
	for _, words := range [][]string{
		{"/usr/sbin/qm list"}, {"/usr/sbin/qm", "list", ""}, {"", "/usr/sbin/qm", "list"}, {"--", "/usr/sbin/qm", "list"},
		{"/usr/bin/lxc-attach", "-n", "101 --clear-env -- df", "-P", "-k"}, {"/usr/bin/lxc-attach", "-n", "101", "--clear-env", "-- df -P -k"}, {"--version", "x"}, {"-version"},
		{"/usr/sbin/qm", "list\n"}, {"/usr/sbin/qm", "list", "--full"}, {"/bin/true", "lock-probe"},
	} {
		if c, err := judge(pve1, words, "/usr/sbin/qm list"); err == nil {
			t.Errorf("%q: permitted as %s", words, c.ID())
		}
	}
	if c, err := judge(pve1, []string{"/usr/sbin/qm", "list"}, ""); err != nil || c.ID() != "qemu-list" {
		t.Errorf("got %q, %v", c.ID(), err)
	}
}

// Law: the gate permits what Check permits, rendered by Line, and nothing else,
// save the form for clients alone, logs, and a node that is not its own.
func FuzzJudge(f *testing.F) {
	for _, form := range allowlist.Forms() {
		f.Add(strings.Join(fill(form), "\x1f"))
	}
	for _, line := range hostileLines(f) {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, s string) {
		words := strings.Split(s, "\x1f")
		for _, h := range []host{pve1, {role: allowlist.Docker, name: "nas"}} {
			want, err := allowlist.Check(h.role, words...)
			permitted := err == nil && want.ID() != allowlist.ClientOnly && !want.NeedsLogAccess() && (want.Node() == "" || want.Node() == h.name)
			got, err := judge(h, words, "")
			if (err == nil) != permitted || permitted && !slices.Equal(got.Argv(), words) {
				t.Fatalf("words %q: %v, want permitted = %v", words, err, permitted)
			}
			if permitted {
				if got, err = judge(h, nil, want.Line()); err != nil || !slices.Equal(got.Argv(), words) {
					t.Fatalf("line %q: %v", want.Line(), err)
				}
			}
			if got, err = judge(h, nil, s); err == nil && got.Line() != s {
				t.Fatalf("line %q: permitted as %q", s, got.Line())
			}
		}
	})
}

func TestLog(t *testing.T) {
	syslog = filepath.Join(t.TempDir(), "log")
	l, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: syslog, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	logged := func(want ...string) {
		t.Helper()
		b := make([]byte, 1024)
		n, err := l.Read(b)
		got := string(b[:n])
		for _, w := range want {
			if err != nil || !strings.Contains(got, w) || strings.Contains(got, "7777") || strings.Contains(got, "\n") {
				t.Errorf("logged %q, %v, want %q", got, err, w)
			}
		}
	}
	setting = filepath.Join(t.TempDir(), "none")
	if exit := gate(nil, "/usr/bin/lxc-attach -n 7777777777 --clear-env -- timeout 15 df -P -k"); exit != exitRefused {
		t.Errorf("exit %d", exit)
	}
	logged("<84>", " pvelens-gate[", "refused (", "command lxc-df", "68 bytes")
	if exit := gate(nil, "/bin/echo pvelens-probe"); exit != 0 {
		t.Errorf("exit %d", exit)
	}
	logged("<86>", " pvelens-gate[", "runs probe (uid ")
	if exit := gate(nil, formLine(t, "gate-version")); exit != 0 {
		t.Errorf("exit %d", exit)
	}
	logged("<86>", "runs gate-version (uid ")
	for _, f := range allowlist.Forms() {
		if f.ID == "host-docker-inspect" || f.ID == "lxc-config" {
			words := fill(f)
			if f.ID == "host-docker-inspect" {
				words = append(words, words[len(words)-1])
			}
			c, err := allowlist.Check(f.Role, words...)
			want := map[string]string{"lxc-config": "lxc-config node=pve1 vmid=101", "host-docker-inspect": "host-docker-inspect container=" + strings.Repeat("a", 64) + " and 1 more"}[f.ID]
			if got := describe(c); err != nil || got != want {
				t.Errorf("got %q, %v, want %q", got, err, want)
			}
		}
	}
}

func TestALogThatIsNotThereIsNotWaitedFor(t *testing.T) {
	syslog = filepath.Join(t.TempDir(), "none")
	setting = filepath.Join(t.TempDir(), "none")
	for line, want := range map[string]int{"/bin/echo pvelens-probe": 0, "/bin/echo other": exitRefused} {
		if exit := gate(nil, line); exit != want {
			t.Errorf("%s: exit %d, want %d", line, exit, want)
		}
	}
	if _, err := os.Lstat(syslog); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the gate has created its log: %v", err)
	}
}

func TestAllowed(t *testing.T) {
	setting = filepath.Join(t.TempDir(), "allow")
	defer func() { setting = "/etc/pvelens-gate.allow" }()
	if got := allowed(); got != allowlist.Guests {
		t.Errorf("no file: %s", got)
	}
	for text, want := range map[string]allowlist.Reach{"files\n": allowlist.Files, "node": allowlist.Node, "guests\n": allowlist.Guests, "": "nothing", "\n": "nothing", "all": "nothing", "files node": "nothing"} {
		if err := os.WriteFile(setting, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := allowed(); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
	if err := os.Remove(setting); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(setting, 0o700); err != nil { // cannot be read
		t.Fatal(err)
	}
	if got := allowed(); got != "nothing" {
		t.Errorf("a folder: %s", got)
	}
}

// What the list says and what the gate permits are the same.
func TestListIsWhatIsPermitted(t *testing.T) {
	for _, allow := range append(allowlist.Reaches(), "nothing") {
		h := pve1
		h.allow = allow
		var b strings.Builder
		printList(&b, h)
		listed, _, _ := strings.Cut(b.String(), "\nNone asks for a change.")
		for _, f := range allowlist.Forms() {
			_, err := judge(h, fill(f), "")
			if permitted := strings.Contains(listed, "\n"+f.ID+": "); permitted != (err == nil) {
				t.Errorf("allow = %s: %s: listed %v, %v", allow, f.ID, permitted, err)
			}
		}
		if enters := strings.Contains(b.String(), "\nenters: "); enters != (allow == allowlist.Guests || allow == allowlist.Reports) {
			t.Errorf("allow = %s: says that somebody could enter guests: %v", allow, enters)
		}
	}
}

// The gate has no network and no C.
func TestTheGateHasFewDependencies(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for dep := range strings.FieldsSeq(string(out)) {
		if slices.Contains([]string{"net", "net/http", "os/user", "runtime/cgo", "plugin", "log/syslog", "text/template"}, dep) {
			t.Errorf("needs %s", dep)
		}
		first, _, _ := strings.Cut(dep, "/")
		if strings.Contains(first, ".") || strings.HasPrefix(dep, "pvelens/") && dep != "pvelens/allowlist" && dep != "pvelens/cmd/pvelens-gate" {
			t.Errorf("needs %s", dep)
		}
	}
}
