package tools

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/transport"
)

const (
	pveDown = "ipcc_send_rec[1] failed: Connection refused\nUnable to load access control list: Connection refused\n"
	pveUser = "ipcc_send_rec[1] failed: Unknown error -1\nUnable to load access control list: Unknown error -1\n"
)

// TestWhyACommandFailed: what is missing is called by its name, and an exit that
// is sudo's or a closed journal's is no empty answer.
func TestWhyACommandFailed(t *testing.T) {
	for _, tt := range []struct {
		name, form, user string
		become           allowlist.Become
		exit             int
		stdout, stderr   string
		code             show.Code // "" is good
		message          string
	}{
		{"pct as a user", "lxc-list", "viewer", allowlist.AsIs, 255, "", pveUser, show.PermissionDenied, "lxc-list needs root on the node"},
		{"pct as root without pmxcfs", "lxc-list", "root", allowlist.AsIs, 255, "", pveDown, show.NotFound, "lxc-list: the cluster filesystem (pmxcfs) is not running"},
		{"quorum as a user", "quorum", "viewer", allowlist.AsIs, 1, "", "Cannot initialize CMAP service\n", show.PermissionDenied, "quorum needs root on the node"},
		{"quorum as root without corosync", "quorum", "root", allowlist.AsIs, 1, "", "Cannot initialize CMAP service\n", show.NotFound, "quorum: corosync is not running"},
		{"quorum through the gate without corosync", "quorum", "pvelens", allowlist.ViaGate, 1, "", "Cannot initialize QUORUM service\n", show.NotFound, "quorum: corosync is not running"},
		{"journal as a user", "storage-reasons", "viewer", allowlist.AsIs, 1, "", "No journal files were opened due to insufficient permissions.\n", show.PermissionDenied, "storage-reasons needs root on the node, or the group systemd-journal"},
		{"journal as a user with one", "storage-reasons", "viewer", allowlist.AsIs, 0, "", "Hint: You are currently not seeing messages from other users and the system.\n", show.PermissionDenied, "storage-reasons needs root on the node, or the group systemd-journal"},
		{"journal as a user with one, quiet", "storage-reasons", "viewer", allowlist.AsIs, 0, "", "", show.PermissionDenied, "storage-reasons needs root on the node, or the group systemd-journal"},
		{"a log that a user may not read, quiet", "api-log", "viewer", allowlist.AsIs, 2, "", "", show.PermissionDenied, "api-log needs root on the node"},
		{"an empty log as root", "api-log", "root", allowlist.AsIs, 1, "", "", "", ""},
		{"journal as a user of its group", "storage-reasons", "viewer", allowlist.AsIs, 0, "1.0 pve1 pvestatd[1]: storage 'x' is not online\n", "", "", ""},
		{"journalctl fails with the status of no match", "journal-events", "root", allowlist.AsIs, 1, "", "Failed to open journal\n", show.Internal, `journal-events failed with exit status 1: "Failed to open journal"`},
		{"grep fails with the status of a missing file", "node-config", "root", allowlist.AsIs, 2, "", "grep: memory exhausted\n", show.Internal, `node-config failed with exit status 2: "grep: memory exhausted"`},
		{"journal without a line", "storage-reasons", "root", allowlist.AsIs, 0, "", "", "", ""},
		{"sudo wants a password, grep finds nothing", "storage-reasons", "asker", allowlist.Sudo, 1, "", "sudo: a password is required\n", show.PermissionDenied, `sudo refused to run storage-reasons for this user: "a password is required"`},
		{"sudo has another rule", "lxc-list", "asker", allowlist.Sudo, 1, "", "Sorry, user asker is not allowed to execute '/usr/sbin/pct list' as root on pve1.\n", show.PermissionDenied, `sudo refused to run lxc-list for this user: "Sorry, user asker is not allowed to execute '/usr/sbin/pct list' as root on pve1."`},
		{"sudo warns and runs", "lxc-df", "asker", allowlist.Sudo, 1, "/ 1 2 3\n", "sudo: unable to resolve host pve1: Name or service not known\n", "", ""},
		{"sudo is not there", "lxc-list", "asker", allowlist.Sudo, 127, "", "/usr/bin/timeout: failed to run command '/usr/bin/sudo': No such file or directory\n", show.PermissionDenied, "lxc-list needs root, and sudo is not installed on the node"},
		{"the gate finds no sudo", "lxc-list", "pvelens", allowlist.ViaGate, 127, "", "pvelens-gate: form lxc-list needs root: /usr/bin/sudo: no such file or directory\n", show.PermissionDenied, "lxc-list needs root, and sudo is not installed on the node"},
		{"the program is not there", "lxc-list", "root", allowlist.AsIs, 127, "", "/usr/bin/timeout: failed to run command '/usr/sbin/pct': No such file or directory\n", show.Unsupported, "lxc-list: /usr/sbin/pct is not installed on the node"},
		{"files as a user without the group", "state", "stranger", allowlist.AsIs, 1, "", "/usr/bin/tail: cannot open '/etc/pve/.members' for reading: Permission denied\n/usr/bin/tail: cannot open '/etc/pve/.rrd' for reading: No such file or directory\n", show.PermissionDenied, "state needs root or the group www-data on the node"},
		{"root is denied", "quorum", "root", allowlist.AsIs, 1, "", "corosync-quorumtool: Permission denied\n", show.PermissionDenied, `quorum was denied on the node although it ran as root: "corosync-quorumtool: Permission denied"`},
		{"ping as a user", "ping", "pvelens", allowlist.ViaGate, 2, "", "/bin/ping: socket: Operation not permitted\n", show.PermissionDenied, "net.ipv4.ping_group_range does not let the SSH user ping"},
		{"ping as root", "ping", "root", allowlist.AsIs, 2, "", "/bin/ping: socket: Operation not permitted\n", show.PermissionDenied, `ping was denied on the node although it ran as root: "/bin/ping: socket: Operation not permitted"`},
		{"a gate on another kind of host", "quorum", "pvelens", allowlist.ViaGate, 126, "", "pvelens-gate: refused (wrong-role)\n", show.Unsupported, `the gate on the node refuses quorum: "pvelens-gate: refused (wrong-role)"`},
	} {
		f := allowlist.ByID(tt.form)
		raised := f.Raised(tt.become)
		res := transport.Result{Stdout: []byte(tt.stdout), Stderr: []byte(tt.stderr), Exit: tt.exit}
		out := session.Output{Result: res, Form: f, Become: tt.become, Root: raised || tt.user == "root"}
		bad := session.Failure(out)
		if raised {
			if sudo := session.SudoTrouble(out); sudo != nil {
				bad = sudo
			}
		}
		got := [2]string{}
		if bad != nil {
			got = [2]string{string(bad.Code), bad.Message}
			if bad.Hint == "" {
				t.Errorf("%s: no hint", tt.name)
			}
		}
		if d := cmp.Diff([2]string{string(tt.code), tt.message}, got); d != "" {
			t.Errorf("%s:\n%s", tt.name, d)
		}
	}
}
