//go:build linux

package main

import (
	"fmt"
	"strings"
	"testing"
)

// The gate, sshd, sudo and grep are real. The backup server is only its files.
func TestBackupServerBehindTheGate(t *testing.T) {
	t.Parallel()
	if !inNamespace(t, []string{"sshd", "ssh-keygen", "sudo"}) {
		return
	}
	user := startNodes(t).as("pvelens", "gate")
	putFile(t, "/etc/proxmox-backup/datastore.cfg", "datastore: vault\n\tpath /mnt/datastore/vault\n")
	shell(t, `
		printf '%s\n' 'Package: proxmox-backup-server' 'Status: install ok installed' 'Version: 4.2.3-1' \
			'Maintainer: a <a@example.org>' 'Architecture: amd64' 'Description: a' >>/var/lib/dpkg/status
		chmod 0700 /etc/proxmox-backup
		echo 'backup_servers = ["pve1"]' >>"$1/profiles.toml"
	`, user.home)
	for _, step := range []struct {
		host, change  string
		seesDatastore bool
	}{
		{"only a node", ":", false},
		{"both roles", "touch /usr/sbin/proxmox-backup-manager", true},
		{"only a backup server", `rm /usr/bin/pvesh; sed -i '/^nodes =/d' "$1/profiles.toml"`, true},
	} {
		shell(t, step.change, user.home)
		got := user.ask(t.Context(), "backup-server-health", "--json")
		if strings.Contains(got.out, `"vault"`) != step.seesDatastore || got.complete && !step.seesDatastore {
			t.Errorf("%s: %s%s", step.host, got.out, got.errs)
		}
		if step.seesDatastore && (len(got.denied()) > 0 || strings.Contains(fmt.Sprint(got.problems), "gate")) {
			t.Errorf("%s: commands were refused: %v", step.host, got.problems)
		}
	}
	if doctor := user.ask(t.Context(), "doctor"); doctor.code != exitOK || !strings.Contains(doctor.out, "all checks passed") {
		t.Errorf("doctor: exit %d: %s%s", doctor.code, doctor.out, doctor.errs)
	} else if !strings.Contains(doctor.out, "Logged in as pvelens, through the gate") {
		t.Errorf("doctor does not confirm the gate: %s", doctor.out)
	}
	shell(t, `: >/etc/ssh/pvelens_authorized_keys`)
	if doctor := user.ask(t.Context(), "doctor"); !strings.Contains(doctor.out, "identity_file") {
		t.Errorf("a key that the gate does not know: %s", doctor.out)
	}
}
