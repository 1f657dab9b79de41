package cluster

import (
	"fmt"
	"testing"

	"pvelens/profiles"
	"pvelens/tools/collect/networks"
)

func TestAFailedReadHasAWayOut(t *testing.T) {
	const step = "If a read fails again, `pvelens doctor` looks for the cause."
	for _, command := range []string{"named-addresses", "mounts", "host-programs"} {
		t.Run(command, func(t *testing.T) {
			l := newAddressLab(t)
			l.ip("10.0.0.99", "is free", "!"+step)
			l.failing = command
			l.ip("10.0.0.99", step)
			l.ip("10.0.0.61", "is in use", "!"+step)
		})
	}
}

func TestTheLimitOfGuestsHasAWayOut(t *testing.T) {
	l := newAddressLab(t)
	for i := range networks.MaxObserved {
		config := fmt.Sprintf("agent: 1\nnet0: virtio=BC:24:11:00:03:%02d,bridge=vmbr0", i)
		l.guests[300+i] = &addressGuest{kind: "qemu", name: "worker", status: "running", config: config}
	}
	l.ip("10.0.0.99", "VM 323 (worker) was not queried for its containers", "give VMs their own SSH")
	l.vms = []profiles.VM{{VMID: 300, Destination: "root@worker"}}
	l.ip("10.0.0.99", "!was not queried for its containers")
}

func TestADeniedSearchDoubtsOnlyDockersNetworksOnTheLAN(t *testing.T) {
	for driver, want := range map[string]string{"macvlan": "may not enter every directory", "bridge": "!may not enter every directory"} {
		l := newAddressLab(t)
		l.runDocker(driver)
		l.entries["pve1/qemu-compose-files+201+3.inner.out"] = " / ext4 \nvolumes listed\nimages listed\n"
		l.entries["pve1/qemu-compose-files+201+3.inner.err"] = "find: '/root': Permission denied\n"
		l.ip("10.0.0.99", want)
	}
}
