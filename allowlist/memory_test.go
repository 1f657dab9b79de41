package allowlist

import (
	"slices"
	"strings"
	"testing"
)

// untrustedOperands returns the paths of a host command that are not known to be written only by
// the administrator, a package or the kernel.
func untrustedOperands(f Form) (paths []string) {
	if f.Costly() { // its operands are API paths, or paths inside a guest
		return nil
	}
	for _, word := range f.Argv[1:] {
		if !strings.HasPrefix(word, "/") || word == "/bin/grep" {
			continue
		}
		top, _, _ := strings.Cut(word[1:], "/")
		inContainer := top == "proc" && strings.Contains(word+"/", "/root/")
		if inContainer || !slices.Contains([]string{"etc", "usr", "dev", "sys", "proc"}, top) {
			paths = append(paths, word)
		}
	}
	return paths
}

// bufferedOperands returns the untrusted paths that reach a program, at any depth, which is not
// known to stream. The table permits tail only a number of bytes, or the whole file.
func bufferedOperands(t *testing.T, f Form) (paths []string) {
	arguments, err := f.Arguments()
	if err != nil {
		t.Fatal(err)
	}
	untrusted := untrustedOperands(f)
	for _, a := range arguments {
		streams := slices.Contains([]string{"find", "head", "ls", "stat", "tail"}, a.Program)
		if a.Kind == PathArgument && !streams && slices.Contains(untrusted, a.Text) {
			paths = append(paths, a.Text)
		}
	}
	return paths
}

// Docker and Podman reserve more address space than the limit allows, and journalctl maps its files.
func TestOnlySmallProgramsInheritALimitOfAddressSpace(t *testing.T) {
	small := strings.Fields("prlimit env timeout find grep tail du sleep systemctl")
	for _, f := range forms {
		arguments, err := unwrap(slices.Concat(f.MemoryLimit(), f.Argv))
		if err != nil {
			t.Fatal(err)
		}
		isLimited := false
		for _, a := range arguments {
			isLimited = isLimited || a.Option == "--as"
			if isLimited && a.Kind == ProgramArgument && !slices.Contains(small, a.Text) {
				t.Errorf("%s runs %s under prlimit --as", f.ID, a.Text)
			}
		}
	}
}

// Every command counts, because all of them run as root after a root login.
func TestReadersOfUntrustedFilesHaveAMemoryLimit(t *testing.T) {
	readers := 0
	for _, f := range forms {
		paths := bufferedOperands(t, f)
		if f.Effect.Has(Activates) {
			paths = append(paths, "a storage")
		}
		if f.ID == "host-workloads" || f.ID == "host-busybox-compose-files" { // the exceptions, which docs/guarantees.md states
			if f.MemoryLimit() != nil {
				t.Errorf("%s must work on a host without prlimit", f.ID)
			}
			continue
		}
		if paths == nil || f.ID == "host-compose-files" { // see TestComposeFiltersLimitMemoryAndSkipDevices
			continue
		}
		readers++
		c, err := Check(f.Role, fill(f.Argv, 0)...)
		if err != nil {
			t.Fatal(err)
		}
		run := slices.Concat(f.MemoryLimit(), f.Argv)
		if run[0] != "/usr/bin/prlimit" || !strings.HasPrefix(run[1], "--as=") && !strings.HasPrefix(run[1], "--data=") {
			t.Errorf("%s reads %s without a memory limit", f.ID, paths[0])
		}
		// sudo resets resource limits, so the limit has to follow it.
		for _, become := range []Become{AsIs, Sudo, SudoAll} {
			if want := strings.Join(append(f.MemoryLimit(), c.Line()), " "); !strings.HasSuffix(c.Wire(become), want) {
				t.Errorf("%s is sent without its memory limit with become = %s", f.ID, become)
			}
		}
	}
	if readers < 15 {
		t.Errorf("only %d commands read untrusted files", readers)
	}
}

// An older gate adds no limit. Logs quote guests only in lines that Proxmox or Postfix wrote;
// every other untrusted file needs a limit that is part of the command.
func TestCommandsForOlderGatesCarryTheirOwnLimit(t *testing.T) {
	writtenByHost := []string{
		"/var/log", "/var/spool/postfix", "/var/lib/rrdcached", "/var/lib/proxmox-backup", "/var/lib/pve-manager",
	}
	for _, f := range forms {
		if f.Rights != Root || f.Argv[0] != "/bin/grep" {
			continue
		}
		for _, word := range untrustedOperands(f) {
			if !slices.ContainsFunc(writtenByHost, func(dir string) bool { return strings.HasPrefix(word, dir+"/") }) {
				t.Errorf("%s reads %s, and has no memory limit", f.ID, word)
			}
		}
	}
}

func TestMemoryLimit(t *testing.T) {
	for want, commands := range map[bool][]argv{
		true: {
			{"/bin/grep", "x", "/srv/new"}, {"/bin/grep", "x", "/etcetera"}, {"/bin/grep", "x", "/proc/{pid}/root/etc"},
			{"/bin/grep", "x", "/etc/hosts", "/var/log/x"}, {"/usr/bin/sort", "/"},
		},
		false: {
			{"/bin/grep", "x", "/etc/hosts", "/proc"}, {"/usr/bin/find", "/mnt"},
			{"/usr/bin/lxc-attach", "-n", "{vmid}", "--clear-env", "--", "grep", "x", "/var/log/x"}, // the guest would inherit it
		},
	} {
		for _, words := range commands {
			if got := (Form{Argv: words}).MemoryLimit(); (got != nil) != want {
				t.Errorf("%q: got %q", words, got)
			}
		}
	}
}

func TestReadsWithATrailingSlash(t *testing.T) {
	for _, tt := range []struct {
		operand, dir string
		want         bool
	}{
		{"/", "/mnt/nas", true},
		{"/", "/", true},
		{"/var/lib/vz/", "/var/lib/vz/dump", true},
		{"/var/lib/vz/", "/var", true},
		{"/var/lib/vz", "/var/lib/vz/", true},
		{"/var/lib/vz/", "/var/lib/vz2", false},
		{"", "/mnt", false},
	} {
		if got := (Command{words: []string{"du", tt.operand}}).Reads(tt.dir); got != tt.want {
			t.Errorf("%q reads %q: %v", tt.operand, tt.dir, got)
		}
	}
}
