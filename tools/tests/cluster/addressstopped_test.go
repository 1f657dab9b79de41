package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/tools/topics/addresses"
)

const (
	onlyNesting = "unprivileged: 1\nfeatures: nesting=1"
	cloudInit   = "ide2: local:300/vm-300-cloudinit.qcow2,media=cdrom\nipconfig0: ip=10.0.0.30/24"
	inDoubt     = "could have it"
	isFree      = "is free"
)

// addStopped adds a guest on vmbr0 that was never read. An LXC guest gets a static address.
func (l *addressLab) addStopped(kind string, vmid int, config string) {
	mac := fmt.Sprintf("BC:24:11:00:%02X:%02X", 16+vmid/256, vmid%256)
	nic := fmt.Sprintf("net0: name=eth0,bridge=vmbr0,hwaddr=%s,ip=10.0.0.%d/24", mac, 150+vmid%100)
	if kind == "qemu" {
		nic = "net0: virtio=" + mac + ",bridge=vmbr0"
	}
	l.guests[vmid] = &addressGuest{kind: kind, name: fmt.Sprint("guest", vmid), status: "stopped", config: nic + "\n" + config}
}

func TestWhichUnreadStoppedGuestsCastDoubt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ kind, config, want string }{
		"only nesting":               {"lxc", onlyNesting, inDoubt},
		"privileged with nesting":    {"lxc", "features: nesting=1", inDoubt},
		"unconfined":                 {"lxc", "lxc.apparmor.profile: unconfined", inDoubt},
		"a profile that nests":       {"lxc", "lxc.apparmor.profile: lxc-container-default-with-nesting", inDoubt},
		"nesting at its next start":  {"lxc", "unprivileged: 1\n\n[pve:pending]\nfeatures: nesting=1", inDoubt},
		"a VM with cloud-init":       {"qemu", "ostype: l26\n" + cloudInit, inDoubt},
		"no nesting":                 {"lxc", "unprivileged: 1\nfeatures: keyctl=1", isFree},
		"privileged without nesting": {"lxc", "", isFree},
		"a template":                 {"lxc", onlyNesting + "\ntemplate: 1", isFree},
		"Windows with cloud-init":    {"qemu", "ostype: win11\n" + cloudInit, isFree},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAddressLab(t)
			l.addStopped(c.kind, 300, c.config)
			l.ip("10.0.0.99", c.want)
		})
	}
}

func TestAGuestThatNeverRanCastsNoDoubt(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ kind, config, tasks, want string }{
		"created":                  {"lxc", onlyNesting, "vzcreate", isFree},
		"created for Docker":       {"lxc", "features: keyctl=1,nesting=1", "vzcreate", isFree},
		"backed up and resized":    {"lxc", onlyNesting, "vzcreate vzdump resize", isFree},
		"in the VMID of another":   {"lxc", onlyNesting, "vzcreate vzstart vzdestroy vzcreate", isFree},
		"no address yet":           {"lxc", "net1: name=eth1,bridge=vmbr0,hwaddr=BC:24:11:00:09:09", "vzcreate", isFree},
		"a VM with cloud-init":     {"qemu", cloudInit, "qmcreate qmconfig", isFree},
		"started":                  {"lxc", onlyNesting, "vzcreate vzstart", inDoubt},
		"started without a task":   {"lxc", onlyNesting, "vzcreate vzshutdown", inDoubt},
		"restored":                 {"lxc", onlyNesting, "vzcreate vzrestore", inDoubt},
		"a clone in its VMID":      {"lxc", onlyNesting, "vzcreate vzdestroy", inDoubt},
		"an image with a network":  {"lxc", "ostype: nixos", "vzcreate", inDoubt},
		"a VM that may be a move":  {"qemu", "", "qmcreate", inDoubt},
		"older than the task logs": {"lxc", onlyNesting, "vzdump", inDoubt},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAddressLab(t)
			l.addStopped(c.kind, 300, c.config)
			for task := range strings.FieldsSeq(c.tasks) {
				l.task(task, 300)
			}
			l.ip("10.0.0.99", c.want)
			l.failing = "node-tasks"
			l.ip("10.0.0.99", inDoubt)
		})
	}
}

func TestACreationProvesNothingIfItFailedOrAlsoStartedTheGuest(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addStopped("lxc", 300, onlyNesting)
	before, now := l.entries[labTasks], l.now
	l.task("vzcreate", 300)
	l.now = now
	l.task("vzstart", 300) // in the same second
	l.ip("10.0.0.99", inDoubt)

	l.entries[labTasks] = before
	l.task("vzcreate", 300)
	l.entries[labTasks] = strings.TrimSuffix(l.entries[labTasks], "OK\n") + "unable to create CT 300\n"
	l.ip("10.0.0.99", inDoubt)
}

func TestAGuestThatWasReadWithoutDocker(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ config, task, want string }{
		"in its last run":           {onlyNesting, "vzdump", isFree},
		"in an earlier run":         {onlyNesting, "vzstart", isFree},
		"before a restore":          {onlyNesting, "vzrestore", inDoubt},
		"before a rollback":         {onlyNesting, "vzrollback", inDoubt},
		"tagged, in its last run":   {onlyNesting + "\ntags: docker", "vzdump", isFree},
		"tagged, in an earlier run": {onlyNesting + "\ntags: docker", "vzstart", inDoubt},
		"keyctl, in an earlier run": {"unprivileged: 1\nfeatures: keyctl=1,nesting=1", "vzstart", inDoubt},
	} {
		t.Run(name, func(t *testing.T) {
			l := newAddressLab(t)
			l.guests[101].config += "\n" + c.config
			l.observe()
			l.stop(101)
			l.task(c.task, 101)
			l.ip("10.0.0.99", c.want)
		})
	}
}

func TestManyStoppedGuestsHaveOneReasonAndOneCommand(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	check := func(wantMissing, wantGuests string) {
		t.Helper()
		r := l.ip("10.0.0.99").(*addresses.AddressReport)
		wantMissing += " are stopped; they may have Docker containers with addresses of their own"
		if !slices.Equal(r.Missing, []string{wantMissing}) || r.DeclarationCommand != "pvelens init --no-other-addresses "+wantGuests {
			t.Errorf("missing is %q, and the command %q", r.Missing, r.DeclarationCommand)
		}
	}
	l.addStopped("lxc", 300, onlyNesting)
	l.addStopped("qemu", 301, cloudInit)
	check("CT 300 (guest300) and VM 301 (guest301)", "300,301")
	for vmid := 302; vmid < 310; vmid++ {
		l.addStopped("lxc", vmid, onlyNesting)
	}
	check("guests 300, 301, 302, 303, 304, 305, 306, 307, 308 and 309", "300,301,302,303,304,305,306,307,308,309")
	for vmid := 310; vmid < 340; vmid++ {
		l.addStopped("lxc", vmid, onlyNesting)
	}
	l.ip("10.0.0.99", "40 stopped guests could have it", "pvelens init --no-other-addresses all")
}

func TestTheCommandCoversTheOtherNetworks(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.addRoutedVLAN("nesting=1")
	l.addStopped("lxc", 300, onlyNesting)
	l.ip("10.0.0.99", "could have it: guest300.", "If it and 1 stopped guest on other networks have", "--no-other-addresses 120,300")
}

func TestDeclarationsThatEndTogetherHaveOneNotice(t *testing.T) {
	t.Parallel()
	l := newDeclaredLab(t)
	l.rotateTasks()
	l.ip("10.0.0.99", "does not apply to VM 201 (apps) and CT 104 (plex): for each, its node's task log")
}

func TestStoppingAGuestFreesNoAddressOfItsFiles(t *testing.T) {
	t.Parallel()
	l := newAddressLab(t)
	l.runDocker("macvlan")
	l.entries["pve1/root/evidence/guest-201-files/opt/dns/compose.yaml"] =
		"services:\n  dns:\n    image: dns:1\n    networks:\n      lan:\n        ipv4_address: 10.0.0.77\n"
	l.ip("10.0.0.77", "is reserved", "/opt/dns/compose.yaml")
	l.stop(201)
	l.ip("10.0.0.77", "is reserved", "/opt/dns/compose.yaml", "when it last ran")
	l.ip("10.0.0.78", "is free")
}
