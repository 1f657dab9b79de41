//go:build linux

// Command pvelens-gate is an SSH forced command that enforces the allowlist on the host.
//
//	restrict,command="/usr/local/libexec/pvelens-gate" ssh-ed25519 …   in authorized_keys
//	pvelens ALL=(root) NOPASSWD: /usr/local/libexec/pvelens-gate       in sudoers
//
// As a forced command it reads SSH_ORIGINAL_COMMAND, which must be exactly the line that
// the client renders for a permitted command. Called with arguments, as through sudo, it
// compares those. It expands nothing, starts no shell and reads no other variable. Its only
// settings are in root-owned files (see thisHost and timeFactor). It checks
// preconditions itself (see seen), and logs every command and refusal to syslog.
// Installed for a VM, it also accepts qm guest exec for that VMID, and runs what follows "--".
//
// Exit status: the command's own (128+N after signal N); 124 timeout; 126 refused;
// 127 not started; 129 client disconnected; 153 output limit exceeded.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"pvelens/allowlist"
)

const (
	exitLimit   = 124
	exitRefused = 126
	exitNoStart = 127
	exitGone    = 129
	exitCap     = 153

	sudo = "/usr/bin/sudo"
)

// environment is all that a command sees of one; what enters a guest sees only the
// first. HOME is nobody's, so that no configuration file of a user redirects docker
// or podman.
func environment(f allowlist.Form) []string {
	return []string{allowlist.GuestPath, f.Locale(), "HOME=/"}
}

var (
	syslog  = "/dev/log"
	setting = "/etc/pvelens-gate.allow"
)

func main() {
	runtime.LockOSThread() // Pdeathsig watches the thread that starts the command
	os.Exit(gate(os.Args[1:], os.Getenv("SSH_ORIGINAL_COMMAND")))
}

func gate(words []string, line string) int {
	h := thisHost()
	if len(words) == 1 && words[0] == "--version" {
		return printVersion(h)
	}
	if len(words) == 1 && words[0] == "--list" {
		return printList(os.Stdout, h)
	}
	c, err := judge(h, words, line)
	if err != nil {
		log(warning, "%v (uid %d, %d bytes)", err, os.Getuid(), max(len(line), len(strings.Join(words, " "))))
		return fail(exitRefused, "%v", err)
	}
	if c.ID() == "gate-version" {
		log(info, "runs %s (uid %d)", describe(c), os.Getuid())
		return printVersion(h)
	}
	if os.Geteuid() != 0 && needsRoot(c.Form()) {
		argv := append([]string{sudo, "-n", allowlist.GatePath}, c.Argv()...)
		err := syscall.Exec(sudo, argv, environment(c.Form())) // the gate that it starts does the rest
		return fail(exitNoStart, "command %s needs root: %s: %v", c.ID(), sudo, err)
	}
	if !seen(c, h) {
		_, what := c.Form().After()
		log(warning, "command %s: skipped because it could start, wake or mount something (precondition: %s) (uid %d)", c.ID(), what, os.Getuid())
		return fail(exitRefused, "command %s: skipped because it could start, wake or mount something (precondition: %s)", c.ID(), what)
	}
	if !startsAtDisk(c, h) {
		log(warning, "command %s: skipped because its starting point is not on a local disk (uid %d)", c.ID(), os.Getuid())
		return fail(exitRefused, "command %s: skipped because its starting point is not on a local disk", c.ID())
	}
	if opensMountedFile(c) {
		log(warning, "command %s: skipped because it could open what a container has mounted (uid %d)", c.ID(), os.Getuid())
		return fail(exitRefused, "command %s: skipped because it could open what a container has mounted", c.ID())
	}
	return supervise(c, h)
}

// A host is what a command is compared with beside the table.
type host struct {
	role  allowlist.Role
	name  string
	allow allowlist.Reach
	logs  logAccess
	pbs   bool // Proxmox Backup Server is installed, which adds its role
	vmid  int  // of the VM that the gate was installed for, or 0; always 0 on a node
}

// serves reports whether a command is meant for one of the host's roles.
func (h host) serves(f allowlist.Form) bool {
	return f.SentTo(h.role) || h.pbs && f.SentTo(allowlist.PBS) || h.vmid != 0 && f.SentTo(allowlist.VM)
}

// thisHost takes the role from what is installed: where pvesh is, the host is a
// Proxmox node, elsewhere a Docker host, and the other's forms are refused. /etc/pve
// would tell too, but asking it hangs when the cluster filesystem does.
func thisHost() host {
	h := host{role: allowlist.Docker, allow: allowed(), logs: allowedLogs()}
	if _, err := os.Lstat("/usr/bin/pvesh"); err == nil {
		h.role = allowlist.PVE
	} else {
		h.vmid, _ = strconv.Atoi(strings.TrimSpace(read("etc/pvelens-gate.vm")))
	}
	if vmid := strconv.Itoa(h.vmid); h.vmid != 0 && h.logs.has("host") && !h.logs.has(vmid) {
		h.logs = append(h.logs, vmid) // the host is that VM
	}
	if _, err := os.Lstat("/usr/sbin/proxmox-backup-manager"); err == nil {
		h.pbs = true
	}
	name, _ := os.Hostname()
	h.name, _, _ = strings.Cut(name, ".") // as Proxmox names a node
	return h
}

// allowed reads the access level: files, node, reports or guests. Without the file that
// is guests; a file that cannot be read, or that says something else, allows nothing.
func allowed() allowlist.Reach {
	b, err := os.ReadFile(setting)
	if errors.Is(err, os.ErrNotExist) {
		return allowlist.Guests
	}
	allow := allowlist.Reach(strings.TrimSpace(string(b)))
	if err != nil || !slices.Contains(allowlist.Reaches(), allow) {
		return "nothing"
	}
	return allow
}

// judge returns the command that words, or else line, ask for, or a
// *allowlist.Refusal.
func judge(h host, words []string, line string) (allowlist.Command, error) {
	c, err := allowlist.CheckLine(allowlist.Both, line)
	if len(words) > 0 {
		c, err = allowlist.Check(allowlist.Both, words...)
	}
	if err != nil {
		return allowlist.Command{}, err
	}
	if !h.serves(c.Form()) {
		return allowlist.Command{}, &allowlist.Refusal{Class: allowlist.WrongRole, Form: c.ID(), Rule: "it requires host role " + string(c.Form().Role)}
	}
	if h.vmid != 0 && c.Form().EntersGuest() && c.InVM(h.vmid) == nil {
		return allowlist.Command{}, &allowlist.Refusal{Class: allowlist.BadSlot, Form: c.ID(), Slot: "{vmid}", Rule: fmt.Sprintf("this gate was installed for VM %d", h.vmid)}
	}
	if c.ID() == allowlist.ClientOnly {
		return allowlist.Command{}, &allowlist.Refusal{Class: allowlist.NoForm, Form: c.ID(), Rule: "a gate always refuses this command"}
	}
	if err := c.Form().Within(h.allow); err != nil {
		return allowlist.Command{}, err
	}
	if c.NeedsLogAccess() && !h.logs.covers(c) {
		return allowlist.Command{}, &allowlist.Refusal{Class: allowlist.NoLogs, Form: c.ID(), Rule: "the gate does not allow these logs"}
	}
	if node := c.Node(); node != "" && node != h.name {
		return allowlist.Command{}, &allowlist.Refusal{Class: allowlist.BadSlot, Form: c.ID(), Slot: "{node}", Rule: "must be this node's own hostname", Len: len(node)}
	}
	return c, nil
}

// fail says one line on stderr; it never holds a word of what was asked.
func fail(exit int, format string, args ...any) int {
	fmt.Fprintf(os.Stderr, "pvelens-gate: "+format+"\n", args...)
	return exit
}

// The kinds of lines in the system log: security messages.
const (
	info    = 10<<3 | 6
	warning = 10<<3 | 4
)

// log sends one line to the system log. Of what was refused it never holds a word,
// only the class, the form and the length. A log that does not answer is not waited
// for.
func log(kind int, format string, args ...any) {
	fd, e := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_DGRAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if e != nil {
		return
	}
	defer syscall.Close(fd)
	msg := fmt.Sprintf("<%d>%s pvelens-gate[%d]: ", kind, time.Now().Format(time.Stamp), os.Getpid()) + fmt.Sprintf(format, args...)
	_ = syscall.Sendto(fd, []byte(msg), syscall.MSG_NOSIGNAL, &syscall.SockaddrUnix{Name: syslog})
}

// describe names a command for the log: its form, and the checked values of its
// slots, none of which can be a secret.
func describe(c allowlist.Command) string {
	s, values := c.ID(), c.Values()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		s += " " + name + "=" + values[name][0]
		if more := len(values[name]) - 1; more > 0 {
			s += fmt.Sprintf(" and %d more", more)
		}
	}
	return s
}

// printList says what a key can do here, as sudo -l does, and so what a stolen one
// could.
func printList(w io.Writer, h host) int {
	fmt.Fprintf(w, "On %s, the gate permits only these commands (allow = %q, logs: %s):\n\n", h.name, h.allow, h.logs)
	if h.vmid != 0 {
		fmt.Fprintf(w, "This is VM %d. Of qm guest exec %[1]d, the gate runs the part after --.\n\n", h.vmid)
	}
	effects := map[string][]string{}
	for _, f := range allowlist.Forms() {
		if !h.serves(f) || f.ID == allowlist.ClientOnly || f.Within(h.allow) != nil || !h.logs.offers(f, h.vmid) {
			continue
		}
		fmt.Fprintf(w, "%s: %s\n    %s\n", f.ID, f.Reveals, f)
		for _, e := range strings.Split(string(f.Effect), ", ") {
			effects[e] = append(effects[e], f.ID)
		}
		for _, p := range f.Evidence() {
			if !f.Effect.Has(p.Effect) {
				effects[string(p.Effect)] = append(effects[string(p.Effect)], f.ID)
			}
		}
		if looks, _ := f.After(); looks != nil && f.Effect.Has(allowlist.Agent) && h.vmid == 0 {
			effects["starts"] = append(effects["starts"], f.ID)
		}
	}
	fmt.Fprint(w, "\nAll are read-only. A stolen key could read the data listed above and cause these side effects:\n\n")
	starts := [2]string{"starts", "Inside a VM, can start a socket-activated Docker daemon or make Podman create its directories; " +
		"elsewhere the gate first checks that the runtime is running"}
	for _, e := range append(allowlist.Effects(), starts) {
		if ids := effects[e[0]]; len(ids) > 0 && e[0] != string(allowlist.None) {
			fmt.Fprintf(w, "%s: %s\n    %s\n", e[0], e[1], strings.Join(ids, " "))
		}
	}
	return 0
}

// printVersion writes the version, the table's hash and each form's as JSON.
func printVersion(h host) int {
	version := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		version = info.Main.Version
	}
	answer := map[string]any{"version": version, "allowlist_sha256": allowlist.Hash(), "allow": h.allow, "logs": h.logs.String(), "forms": allowlist.Hashes()}
	if h.vmid != 0 {
		answer["vm"] = h.vmid
	}
	if err := json.NewEncoder(os.Stdout).Encode(answer); err != nil {
		return fail(exitNoStart, "version: %v", err)
	}
	return 0
}
