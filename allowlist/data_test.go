package allowlist

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// dataFiles are all files of the package except the few that hold its logic.
var dataFiles = func() []string {
	logic := []string{"arguments.go", "check.go", "form.go", "journal.go", "line.go", "logsearch.go", "mountedfiles.go", "pathslot.go", "registry.go", "settings.go", "slot.go", "timelimit.go", "upgrade.go", "vm.go", "words.go"}
	all, _ := filepath.Glob("*.go") // the pattern is valid
	return slices.DeleteFunc(all, func(name string) bool {
		return strings.HasSuffix(name, "_test.go") || slices.Contains(logic, name)
	})
}()

func TestTableNeedsNoHorizontalScrolling(t *testing.T) {
	commands, _ := filepath.Glob("commands_*.go") // the pattern is valid
	for _, name := range append(commands, "allowlist.go", "attributes.go", "evidence.go") {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if len(line) > 100 {
				t.Errorf("%s:%d: %d characters, want at most 100", name, i+1, len(line))
			}
		}
	}
}

// The table's files hold data: nothing in them can run, and nothing is fetched
// from elsewhere.
func TestTableIsData(t *testing.T) {
	for _, name := range dataFiles {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, what := range notData(f) {
			t.Errorf("%s: holds a %s, want data only", name, what)
		}
	}
}

// Nobody reads a word of a thousand bytes: long ones are lists.
func TestWordsCanBeRead(t *testing.T) {
	for _, name := range dataFiles {
		fset := token.NewFileSet()
		f, err := parser.ParseFile(fset, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if l, ok := n.(*ast.BasicLit); ok && len(l.Value) > 160 {
				t.Errorf("%s: a text of %d bytes: make it a list", fset.Position(l.Pos()), len(l.Value))
			}
			return true
		})
	}
}

func TestNotDataSeesCode(t *testing.T) {
	const src = `package p
import "os"
func f() {}
var a = f()
var b = func() {}
var c = <-d`
	f, err := parser.ParseFile(token.NewFileSet(), "", src, 0)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"import", "function", "call", "function literal", "receive or address"}
	if got := notData(f); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func notData(f *ast.File) (found []string) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.ImportSpec:
			found = append(found, "import")
		case *ast.FuncDecl:
			found = append(found, "function")
		case *ast.FuncLit:
			found = append(found, "function literal")
		case *ast.CallExpr:
			found = append(found, "call")
		case *ast.UnaryExpr:
			found = append(found, "receive or address")
		}
		return true
	})
	return found
}

func TestIDsAreUnique(t *testing.T) {
	seen := map[string]bool{}
	for _, f := range forms {
		if seen[f.ID] {
			t.Errorf("%s: twice in the table", f.ID)
		}
		seen[f.ID] = true
		if f.ID == "" || strings.Trim(f.ID, "abcdefghijklmnopqrstuvwxyz-") != "" {
			t.Errorf("%q: an identity is lower-case letters and hyphens", f.ID)
		}
	}
	if !seen[ClientOnly] {
		t.Errorf("no form %s", ClientOnly)
	}
}

func TestColumnsAreFilled(t *testing.T) {
	for _, f := range forms {
		if !slices.Contains([]Role{PVE, Docker, PBS, Both}, f.Role) ||
			!slices.Contains([]Rights{Any, WWWData, Root}, f.Rights) ||
			slices.ContainsFunc(strings.Split(string(f.Effect), ", "), func(e string) bool {
				return !slices.ContainsFunc(effects, func(known [2]string) bool { return known[0] == e })
			}) {
			t.Errorf("%s: role %q, rights %q, effect %q: not in the lists", f.ID, f.Role, f.Rights, f.Effect)
		}
		if f.Limit < 1 || f.Limit > 60 || f.Cap < kib || f.Cap > 64*mib || len(f.exits.codes) == 0 || f.exits.codes[0] != 0 {
			t.Errorf("%s: limit %d s, cap %d bytes, exits %s", f.ID, f.Limit, f.Cap, f.Exits())
		}
		if f.Reveals == "" || f.Why == "" {
			t.Errorf("%s: says not what it reveals, or why", f.ID)
		}
	}
}

func TestReach(t *testing.T) {
	want := map[string]Reach{
		"state": Files, "guest-configs": Files, "stamps": Files, "node-df": Files, "node-packages": Files, "addresses": Files, "bridge-vlans": Files, "clock": Files, "probe": Files, "gate-version": Files,
		"quorum": Node, "storage-reasons": Node, "ping": Node, "lvs": Node, "zpool-list": Node, "zfs-list": Node, "smart": Node, "lxc-list": Node, "resources": Node, "backups": Node, "lxc-programs": Node, "host-docker-ps": Node, "host-podman-ps": Node,
		"lxc-df": Guests, "lxc-interfaces": Guests, "lxc-docker-ps": Guests, "qemu-interfaces": Guests, "qemu-filesystems": Guests, "qemu-podman-ps": Guests,
	}
	for _, f := range forms {
		if w := want[f.ID]; w != "" && f.Reach() != w {
			t.Errorf("%s: reaches %s, want %s", f.ID, f.Reach(), w)
		}
		delete(want, f.ID)
		if f.Reach() != Guests && (slices.Contains(f.Argv, "exec") || strings.Contains(strings.Join(f.Argv, " "), "/agent/")) {
			t.Errorf("%s: goes into a guest, and reaches %s", f.ID, f.Reach())
		}
		for i, allow := range reaches {
			if got := f.Within(allow) == nil; got != (slices.Index(reaches, f.Reach()) <= i) {
				t.Errorf("%s: allow = %s permits it: %v", f.ID, allow, got)
			}
		}
		if got := f.Within(Reports) == nil; got != slices.Contains(reportCommands, f.ID) {
			t.Errorf("%s: allow = reports permits it: %v", f.ID, got)
		}
		if f.Within("") != nil || f.Within("all") == nil {
			t.Errorf("%s: no setting is no limit, an unknown one permits nothing", f.ID)
		}
	}
	for id := range want {
		t.Errorf("no form %s", id)
	}
}

// A slot stands only as a path segment or its head, and is one that exists.
func TestSlotsStandAlone(t *testing.T) {
	parameter := regexp.MustCompile(`\{[a-z,]+\}`)
	for _, f := range forms {
		for i, word := range f.Argv {
			if !parameter.MatchString(word) || strings.HasPrefix(word, `{"`) {
				continue // a template or a pattern, which is literal
			}
			if pathSlotIndex(word) >= 0 {
				continue // see TestPathsAreOnlyPatternsAndCheckedMountPoints
			}
			for segment := range strings.SplitSeq(word, "/") {
				s, suffix := slotOf(segment)
				if strings.ContainsAny(suffix, "{}") {
					t.Errorf("%s: word %d: %q holds no known slot at its head", f.ID, i, segment)
				}
				if s != nil && suffix != "" && s.holds(samples[s.name][0]+suffix[:1]) {
					t.Errorf("%s: word %d: %q: the suffix could be part of the value", f.ID, i, segment)
				}
				if s != nil && s.most > 1 && i != repeatingIndex(f.Argv) {
					t.Errorf("%s: word %d: %s is a second repeating argument", f.ID, i, s.name)
				}
			}
			if hasSlot(word) && quote(word) != "'"+word+"'" && strings.Trim(word, alnum+"_./:,@+-{}*") != "" {
				t.Errorf("%s: word %d: %q would need quotes beside its slot", f.ID, i, word)
			}
		}
	}
}

// No slot admits the head of an option, a blank, a quote or a separator, wherever it stands.
func TestSlotsAdmitNoSyntax(t *testing.T) {
	for _, s := range slots {
		if slices.Contains(pathSlots, s.name) {
			continue // see TestPathSlotValues
		}
		for _, v := range samples[s.name] {
			for b := range 256 {
				c := string([]byte{byte(b)})
				for i := range len(v) + 1 {
					for _, changed := range []string{v[:i] + c + v[i:], v[:i] + c + v[min(i+1, len(v)):]} {
						if s.holds(changed) && (changed[0] == '-' || quote(changed) != changed || firstSyntax(c) != "") {
							t.Errorf("%s: admits %q", s.name, changed)
						}
					}
				}
			}
		}
		if s.rule == "" || s.most < 1 || samples[s.name] == nil {
			t.Errorf("%s: rule %q, at most %d times, samples %q", s.name, s.rule, s.most, samples[s.name])
		}
	}
}

// Files that hold secrets are read by a grep that lists keys, or not at all. homeReads lists
// the commands that reach /root or /home without naming them.
func TestFilesOfForms(t *testing.T) {
	filtered := strings.Fields("/etc/pve/storage.cfg /etc/pve/datacenter.cfg /etc/pve/user.cfg /etc/pve/corosync.conf /etc/pve/jobs.cfg /etc/vzdump.conf /etc/apt /etc/pve/nodes " +
		"/etc/pve/domains.cfg /etc/pve/notifications.cfg /etc/pve/status.cfg /etc/pve/sdn/ipams.cfg /etc/pve/sdn/dns.cfg /etc/pve/sdn/controllers.cfg")
	never := strings.Fields("/proc/kmsg /etc/pve/priv /etc/shadow /root /home /etc/ssh /etc/subscription /etc/apt/auth.conf")
	publicHostKeys := strings.Fields("/etc/ssh/ssh_host_ed25519_key.pub /etc/ssh/ssh_host_ecdsa_key.pub /etc/ssh/ssh_host_rsa_key.pub")
	for _, f := range forms {
		for _, word := range f.Argv[1:] {
			if word != "/" && path.Clean(word) != strings.TrimSuffix(word, "/") && strings.HasPrefix(word, "/") {
				t.Errorf("%s: %s is not in its shortest form", f.ID, word)
			}
			isPublicHostKey := f.ID == "qemu-host-keys" && slices.Contains(publicHostKeys, word)
			for _, p := range never {
				if !isPublicHostKey && (under(p)(word) || under(p)(resolvedFile(word))) {
					t.Errorf("%s: reads %s", f.ID, word)
				}
			}
			if strings.HasPrefix(word, "--include") && strings.Contains(word, "priv") || strings.Contains(word, "/priv") {
				t.Errorf("%s: %s", f.ID, word)
			}
			opensNoFile := f.Argv[0] == "/usr/bin/find" && !slices.Contains(f.Argv, "-exec")
			for _, p := range filtered {
				if (word == p || strings.HasPrefix(word, p+"/")) && f.Argv[0] != "/bin/grep" && !opensNoFile {
					t.Errorf("%s: %s reads %s whole", f.ID, f.Argv[0], word)
				}
			}
		}
		if f.Argv[0] == "/bin/grep" && strings.HasPrefix(f.Argv[1], "-r") && slices.ContainsFunc(f.Argv, under("/etc/pve")) && !slices.Contains(f.Argv, "--exclude-dir=priv") {
			t.Errorf("%s: descends into priv", f.ID)
		}
	}
}

func TestBackupServerCredentialsAreNeverRead(t *testing.T) {
	withoutSecrets := []string{"datastore.cfg", "prune.cfg", "verification.cfg", "sync.cfg", "proxy.pem"}
	for _, f := range forms {
		for _, arg := range f.Argv {
			if under("/etc/proxmox-backup")(arg) && !slices.Contains(withoutSecrets, path.Base(arg)) {
				t.Errorf("%s reads %s", f.ID, arg)
			}
		}
	}
}

func under(dir string) func(string) bool {
	return func(word string) bool { return word == dir || strings.HasPrefix(word, dir+"/") }
}

// No argv matches two forms, whatever stands in their slots.
func TestFormsAreDisjoint(t *testing.T) {
	for i, f := range forms {
		for _, g := range forms[:i] {
			if unify(f.Argv, g.Argv) {
				t.Errorf("%s and %s match the same words", f.ID, g.ID)
			}
		}
	}
}

func unify(a, b argv) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	if a = stretch(a, len(b)); a == nil {
		return false
	}
	for i := range b {
		if !unifyWord(a[i], b[i]) {
			return false
		}
	}
	return true
}

func unifyWord(p, q string) bool {
	ps, qs := strings.Split(p, "/"), strings.Split(q, "/")
	if !hasSlot(p) && !hasSlot(q) || len(ps) != len(qs) {
		return p == q
	}
	for i := range ps {
		if s, _ := slotOf(ps[i]); s != nil {
			continue
		}
		if s, _ := slotOf(qs[i]); s == nil && ps[i] != qs[i] {
			return false
		}
	}
	return true
}

// Files that no service of Proxmox reads all the time can lie on a mount on demand.
func TestReadingMountsNothing(t *testing.T) {
	inUse := []string{"/dev", "/run", "/proc", "/sys", "/etc", "/usr/bin", "/usr/share", "/var/lib/pve-manager", "/var/log/pve/tasks"} // pvescheduler's, pvestatd's
	for _, f := range forms {
		if f.Role != PVE || f.Reach() != Files || f.Effect == Reads {
			continue
		}
		for _, word := range f.Argv[1:] {
			if strings.HasPrefix(word, "/") && !slices.ContainsFunc(inUse, func(dir string) bool { return under(dir)(word) }) {
				t.Errorf("%s: reading %s could mount it", f.ID, word)
			}
		}
	}
}

// mayMount reports whether a path can lie on a mount on demand: what starts a system can not.
func mayMount(word string) bool {
	return strings.HasPrefix(word, "/") && !under("/proc")(word) && !under("/etc")(word)
}

// Whatever asks a container runtime, activates a storage, reads the labels of disks
// or loads a kernel's module waits for a look; a look waits for nothing, and has no
// such effect itself.
func TestWhatCouldStartWaitsForALook(t *testing.T) {
	byID := map[string]Form{}
	for _, f := range forms {
		byID[f.ID] = f
		runtime := slices.Contains(f.Argv, "docker") || slices.Contains(f.Argv, "podman")
		mounts := f.Effect.Has(Reads) || f.Effect.Has(Peeks) || slices.Contains(f.Argv, "df") && !slices.Contains(f.Argv, "--type=ext4") || f.EntersGuest() && slices.ContainsFunc(f.commands()[1], mayMount)
		if f.ID == "lxc-system-files" || f.ID == "lxc-fstab" || f.ID == "lxc-unit-links" || f.ID == "lxc-resolvers" {
			mounts = false // they open only /, /etc, /run and /sys, which a running system has mounted
		}
		if f.ID == "lxc-os-release" || f.ID == "lxc-devices" || f.ID == "lxc-foreign-directories" {
			mounts = false // they open only /dev, /usr and directories of the root filesystem
		}
		if strings.HasSuffix(f.ID, "-changed-files") && slices.Contains(f.Argv, "-xdev") {
			mounts = false // find stops at each mount point
		}
		if (strings.HasSuffix(f.ID, "-workloads") || strings.HasSuffix(f.ID, "-mount-owners")) && slices.Contains(f.Argv, "-xdev") {
			mounts = false // find starts in directories that a running system has mounted, and stops at each mount point
		}
		if (strings.HasSuffix(f.ID, "-database-files") || f.ID == "lxc-runtime-traces") && slices.Contains(f.Argv, "-xdev") {
			mounts = false // find stops at each mount point
		}
		if strings.HasSuffix(f.ID, "-directories") && slices.Contains(f.Argv, "-fstype") {
			mounts = false // find enters only the types of filesystem that it lists
		}
		if slices.Contains(f.Argv, "NETWORK") {
			mounts = false // its paths are the node's own programs
		}
		if f.ID == "qemu-pool-state" || f.ID == "qemu-mount-devices" {
			mounts = false // they open only the kernel's own files in /proc and /sys
		}
		if f.ID == "lxc-file-types" && slices.Contains(f.Argv, "-size") {
			mounts = false // find enters no directory of the size 0, which an automount has
		}
		if f.ID == "lxc-package-log" {
			mounts = false // it opens only /var/log, which a running system has mounted
		}
		if strings.HasSuffix(f.ID, "-kernel-tables") || strings.HasSuffix(f.ID, "-package-versions") {
			mounts = false // they open only /sys, /run and the package database, which a running system has mounted
		}
		if f.ID == "qemu-survey" || f.ID == "qemu-docker-survey" { // they open only /proc, /etc and /run, and look for Docker themselves
			docker := slices.Index(f.Argv, "docker")
			mounts, runtime = false, !slices.Equal(f.Argv[docker-8:docker-6], argv{"-path", dockerIsActive})
		}
		if f.ID == busyBoxSurvey { // likewise; see TestBusyBoxSurveyAsksDockerOnlyIfItRuns
			mounts, runtime = false, false
		}
		if f.ID == "qemu-docker-logs-tail" { // its only starting point exists only while Docker runs
			find := slices.Index(f.Argv, "find")
			mounts, runtime = false, !slices.Equal(f.Argv[find+1:find+3], argv{dockerIsActive, "-path"})
		}
		if f.ID == "qemu-compose-files" || f.ID == "qemu-busybox-compose-files" { // it looks for Docker and for automounts itself
			mounts, runtime = !slices.Contains(f.Argv, volumesOnDemand), !slices.Contains(f.Argv, dockerIsActive)
		}
		mounts = mounts || f.below != nil
		resumesGPU := slices.Contains(f.Argv, "/sys/bus/pci/drivers/amdgpu/")
		if ids, _ := f.After(); (ids != nil) != (runtime || mounts || resumesGPU || f.Effect.Has(Activates) || f.Effect.Has(Labels) || f.Effect.Has(ZFS)) {
			t.Errorf("%s: its looks are %q", f.ID, ids)
		}
	}
	for _, w := range forms {
		for _, id := range w.after.ids {
			f, ok := byID[id]
			if waiting, _ := f.After(); !ok || waiting != nil || !slices.Contains([]Effect{None, Agent}, f.Effect) || w.after.shows == "" {
				t.Errorf("%s is not passive: effect %s, after %q", id, f.Effect, waiting)
			}
		}
		for _, role := range []Role{PVE, Docker, PBS} {
			checkable := slices.ContainsFunc(w.after.ids, func(id string) bool { return byID[id].SentTo(role) })
			if w.after.ids != nil && w.SentTo(role) && !checkable {
				t.Errorf("%s: its precondition cannot be checked on role %s", w.ID, role)
			}
		}
	}
}
