package judge

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

var failureAdvice = map[allowlist.FailureKind]string{
	allowlist.FailureDNS:          "Check the node's DNS server under System → DNS.",
	allowlist.FailureAuth:         "Without a subscription, disable the enterprise repositories for Proxmox VE and Ceph under Updates → Repositories.",
	allowlist.FailureRepository:   "Correct or disable that repository under Updates → Repositories. A refresh shows which one it is.",
	allowlist.FailureSigningKey:   "Install the repository's current signing key. A refresh shows which one it is.",
	allowlist.FailureMemory:       "Free up memory on the node, or give the guest less.",
	allowlist.FailureSpace:        "Free up space on the storage or the guest's disk, then try again.",
	allowlist.FailureMissing:      "Restore what is missing, or correct the guest's configuration, then try again.",
	allowlist.FailurePCI:          "Check that the IOMMU is enabled, that the PCI address has not changed, and that nothing else uses a device of the same IOMMU group.",
	allowlist.FailureOSVersion:    "Update pve-container if the guest's OS release is new. If the release is very old, use a newer one.",
	allowlist.FailureHostKey:      "Check that root can log in over SSH from this node to the target node. After a reinstallation or key change, run pvecm updatecerts on both.",
	allowlist.FailureHookscript:   "Read the hookscript's output in the task log. The guest cannot start until its pre-start phase succeeds.",
	allowlist.FailureKVM:          "Enable VT-x or SVM in the node's firmware. If the node is itself a VM, enable nested virtualization.",
	allowlist.FailureCPU:          "Choose a CPU type and core count that the node supports, under Hardware → Processors.",
	allowlist.FailurePCIInUse:     "Shut down the other VM, or remove the PCI device from one of them.",
	allowlist.FailureImageInUse:   "Find the other VM or process that has the disk image open.",
	allowlist.FailureCorrupt:      "Copy the disk image, and examine the copy with qemu-img info and qemu-img check. Restore a backup only if it is damaged.",
	allowlist.FailureStorage:      "Check under Datacenter → Storage that the storage is enabled and reachable on each node that needs it.",
	allowlist.FailureIDMap:        "Check that the guest's lxc.idmap ranges do not overlap, and that /etc/subuid and /etc/subgid allow them for root.",
	allowlist.FailureInit:         "Check that the guest's root volume is mounted and contains a system for the node's CPU architecture.",
	allowlist.FailureMountEntry:   "Check that the source and target of each lxc.mount.entry in the guest's configuration exist.",
	allowlist.FailureCgroup:       "Check the lxc.cgroup and lxc.cgroup2 lines in the guest's configuration against the node's cgroup version.",
	allowlist.FailureGuestNIC:     "Check the bridge and VLAN tag of each of the guest's network devices.",
	allowlist.FailureSnapshot:     "Local snapshots can move only on ZFS, Btrfs or qcow2, and only while the guest is stopped or replicated. Otherwise remove the snapshots first.",
	allowlist.FailureLocalOnly:    "Detach the local ISO image, device or bind mount before you migrate the guest.",
	allowlist.FailureClone:        "A linked clone needs its template's disks. Make a full clone, or move its disks to another storage to make them independent.",
	allowlist.FailureReplica:      "The target already has that volume. If both nodes see the same storage, it is the guest's own disk: mark the storage as shared. Otherwise check that the copy is unused and holds no newer data before you remove it there.",
	allowlist.FailureShutdown:     "The guest OS did not shut down in time. Check its console, and that the guest agent runs if it is enabled.",
	allowlist.FailureQuorum:       "Restore the cluster's quorum, then try again.",
	allowlist.FailureLocked:       "Wait for the task that holds the lock. If none is running, remove the lock with qm unlock or pct unlock.",
	allowlist.FailureLockTimeout:  "Another task held the lock. Wait for it or stop it in the task list, then try again.",
	allowlist.FailureProtected:    "If you do mean to remove or replace it, turn off Protection under the guest's Options.",
	allowlist.FailureScope:        "A process from the VM's last run has not ended. If it is stuck on a storage or PCI device, restore that or reboot the node.",
	allowlist.FailureTimeout:      "A command took too long, usually because its storage is overloaded or a disk is failing. Check both, then try again.",
	allowlist.FailureIOMMU:        "Enable VT-d or AMD-Vi (IOMMU) in the node's firmware. Kernels before 6.8 also need intel_iommu=on on Intel CPUs.",
	allowlist.FailurePCIReset:     "The PCI device did not come back from a reset. Power-cycle the node. If it recurs, try the kernel option vfio-pci.disable_idle_d3=1.",
	allowlist.FailurePCIRemapping: "The IOMMU refused the device. The kernel log says whether interrupt remapping is missing or the firmware reserves its memory; check for a firmware update.",
	allowlist.FailureMapping:      "Select the device or directory for this node again under Datacenter → Resource Mappings or Directory Mappings.",
	allowlist.FailureMdev:         "Check that the vGPU driver is loaded for the running kernel, and that other VMs have left an instance of that type free.",
	allowlist.FailureIGD:          "Legacy IGD mode needs the i440fx machine, the display set to none, and the device 00:02.0 alone, with ROM-Bar and without Primary GPU.",
	allowlist.FailureQ35:          "Set the machine type to q35 under Hardware → Machine, or turn off the PCI-Express or vIOMMU option.",
	allowlist.FailureMachine:      "Update the node, or choose a machine version that it supports under Hardware → Machine.",
	allowlist.FailureNUMA:         "Check the VM's memory size, memory hotplug and hugepages against its NUMA setting under Hardware → Processors.",
	allowlist.FailureTPM:          "The TPM emulator failed. Check that the TPM state volume is available, and read its log in /run/qemu-server. Replacing the volume loses BitLocker keys.",
	allowlist.FailureFirmware:     "Reinstall pve-edk2-firmware-ovmf, or on ARM guests pve-edk2-firmware-aarch64.",
	allowlist.FailureGL:           "The VirGL display needs a GPU on the node and the packages libgl1 and libegl1. Otherwise choose another display.",
	allowlist.FailureVirtiofs:     "Install the virtiofsd package on the node.",
	allowlist.FailureArgs:         "QEMU rejected an option. Check the args line and the devices in the VM's configuration; the task log names the option.",
	allowlist.FailureDirectIO:     "The storage does not support this I/O mode. Set the disk's cache to Write back and its Async IO to threads.",
	allowlist.FailureMTU:          "Lower the MTU of the guest's network device, or raise that of the bridge.",
	allowlist.FailureContent:      "Enable that content type under Datacenter → Storage, or choose another storage.",
	allowlist.FailureUnmounted:    "Check that the storage's disk or share is connected, and mount or import it.",
	allowlist.FailureThinRepair:   "The thin pool's metadata failed its check. Copy the disk if you can, then repair the pool with lvconvert --repair.",
	allowlist.FailureThinActive:   "Deactivate the pool's _tmeta and _tdata volumes with lvchange -an, then activate the pool with lvchange -ay.",
	allowlist.FailureZvol:         "Check that the ZFS volume exists and that its encryption key is loaded. udevadm trigger recreates missing links.",
	allowlist.FailureKey:          "Load the encryption key: with zfs load-key for a dataset, or on the storage's Encryption tab for a backup.",
	allowlist.FailureBusy:         "Something still uses the volume. Check for a mount, a linked clone, or a volume group of the guest that the node has activated.",
	allowlist.FailureExists:       "That name or VMID is taken, so choose another one. Remove what has it only if it is an unused leftover of an earlier attempt.",
	allowlist.FailureNoSnapshots:  "Every volume must support snapshots. Bind mounts, passed-through disks and raw images on directory or thick LVM storage do not.",
	allowlist.FailureRollback:     "This storage can return only to the newest snapshot. Remove the newer ones first, if you no longer need them.",
	allowlist.FailureSnapshotGone: "The storage no longer has that snapshot. Check the other disks, then remove its entry with the --force option of qm delsnapshot or pct delsnapshot.",
	allowlist.FailureArchive:      "The archive is damaged or incomplete. Copy or download it again, or use another backup.",
	allowlist.FailureDeviceNodes:  "The archive holds device nodes or IDs that an unprivileged container cannot have. If you trust its contents, restore it as a privileged container, which is less isolated from the node.",
	allowlist.FailurePermission:   "Check the storage's permissions. An NFS export needs no_root_squash, and an unprivileged container accesses it as user 100000.",
	allowlist.FailureImmutable:    "A file that Proxmox rewrites at each start is immutable. Clear that with pct mount and chattr -i. A file such as /etc/.pve-ignore.resolv.conf makes Proxmox skip it.",
	allowlist.FailureOldSystemd:   "Upgrade the guest's distribution, or move its workload to a VM.",
	allowlist.FailureOffline:      "Shut the guest down and migrate it offline, or use restart mode for an LXC guest.",
	allowlist.FailureLiveState:    "QEMU could not load the VM's saved or transferred state. Check that the QEMU version, CPU type and devices match those it ran with. For a migration, update both nodes or migrate offline.",
	allowlist.FailureStorageType:  "Choose a target storage of the same type, or move the guest by backup and restore.",
	allowlist.FailureMirror:       "Copying a disk failed. Check the free space and the kernel log on both sides, or copy it while the VM is stopped.",
	allowlist.FailureChallenge:    "The CA could not validate the domain. For HTTP, port 80 must reach this node from the internet. For DNS, check the plugin and raise its validation delay.",
	allowlist.FailureACMEPlugin:   "Check the account, and the DNS plugin's credentials, under Datacenter → ACME.",
	allowlist.FailureRateLimit:    "Wait until the CA's rate limit ends, and test with its staging directory meanwhile.",
	allowlist.FailureFilesystem:   "Check the kernel log for disk and filesystem errors.",
	allowlist.FailureOpenFiles:    "Raise fs.inotify.max_user_instances on the node, or the limit on open files.",
	allowlist.FailureMapper:       "A stale device-mapper entry has the volume's name. Check on that node that it is not open, then remove it with dmsetup remove.",
	allowlist.FailureNotDevice:    "A file or directory has the device's name on the node. Remove the entry under Resources, or move the file away and load the device's driver.",
	allowlist.FailureNetwork:      "Check that the other host is running and can be reached from this node.",

	allowlist.FailureBridge:          "Choose an existing bridge for the guest's network device, or create it under System → Network. If it is an SDN VNet, apply the SDN configuration instead.",
	allowlist.FailureISO:             "The ISO image is gone. Set the VM's CD/DVD drive to \"Do not use any media\" under Hardware, or upload the image again.",
	allowlist.FailureAppArmor:        "AppArmor could not confine the guest. Check that the node runs a Proxmox kernel without apparmor=0, and any lxc.apparmor lines in the guest's configuration.",
	allowlist.FailureLoop:            "The raw image could not be attached. Check that it exists and that root can write to it. If so, load the loop module, or reboot if the running kernel's modules were removed.",
	allowlist.FailureLXCOption:       "LXC rejected a custom lxc.* line in the guest's configuration. Correct or remove it.",
	allowlist.FailureInitExec:        "Check that the guest's root volume is mounted, has /sbin/init, and is for the node's CPU architecture.",
	allowlist.FailureOSType:          "Proxmox does not recognise the guest's system. Check that its root volume or template is complete, or set its ostype to unmanaged.",
	allowlist.FailureVolumeName:      "Check how that volume is written in the guest's configuration or in the request. It needs a storage and a name that fits its type, such as local-lvm:vm-100-disk-0 or local:100/vm-100-disk-0.qcow2.",
	allowlist.FailurePartialVG:       "A disk of the volume group is missing. Reconnect it; pvs shows which one it is.",
	allowlist.FailureDuplicateVG:     "LVM sees the volume group twice. If one disk has several paths, set up multipath. If it is a cloned disk or a second installation, disconnect that disk.",
	allowlist.FailureSuspended:       "ZFS has suspended the pool after disk errors. Reconnect its disks, then run zpool clear or reboot the node.",
	allowlist.FailureEncrypted:       "Proxmox VE cannot migrate or replicate encrypted ZFS datasets. Move the disk to unencrypted storage, or move the guest by backup and restore.",
	allowlist.FailureZFSVersion:      "The target pool lacks a ZFS feature that the source uses. Update the target node, then compare the features of both pools with zpool get all.",
	allowlist.FailureNoBase:          "The two nodes have no replication snapshot in common. If this node has the current data, remove the replication job, which deletes the target's copy. Once it is gone, create it again.",
	allowlist.FailureNoReplication:   "Only ZFS volumes can be replicated. Move that disk to ZFS, or set Skip replication on it.",
	allowlist.FailureReplicaTarget:   "Migrate the VM to one of its replication targets, add a replication job for that node, or migrate it offline.",
	allowlist.FailureReplicaSnapshot: "Replication still needs that snapshot. Run the guest's replication job, then remove the snapshot.",
	allowlist.FailureOwner:           "A disk belongs to another guest, or two storages point to the same volume. Reassign or detach that disk, or remove the duplicate storage.",
	allowlist.FailureOldTarget:       "Update the target node. Migration to an older version is not supported.",
	allowlist.FailureMigrationNet:    "Each node needs exactly one address in the migration network. Check it under Datacenter → Options → Migration Settings.",
	allowlist.FailureShellOutput:     "Root's shell on the target probably prints text at login. Make its startup files, such as /root/.bashrc, silent for non-interactive shells.",
	allowlist.FailureLiveAborted:     "The memory transfer broke off. Read the VM's start task and the journal on the target node, where QEMU logs why it stopped.",
	allowlist.FailureAddressSpace:    "The CPU type has too few address bits for the VM's memory and devices. Use the CPU type host, or set phys-bits=host.",
	allowlist.FailureRNG:             "Set the source of the VM's VirtIO RNG device to /dev/urandom under Hardware.",
	allowlist.FailureDiskSize:        "The target storage rounds the disk to another size. Move it while the VM is stopped, or enlarge it to a whole number of GiB first.",
	allowlist.FailureArchiveName:     "Proxmox reads a backup's type from its file name. Rename it to the form vzdump-qemu-100-2026_01_31-12_00_00.vma.zst, keeping its extension, and check that it is complete.",
	allowlist.FailureChunk:           "A chunk of this backup is missing or corrupt on the backup server. Verify the datastore there, and restore a backup that passes.",
	allowlist.FailureUnreadable:      "The source disk could not be read. Check the kernel log and the SMART data of the disks behind it.",
	allowlist.FailureShare:           "A share or FUSE mount has lost its server. Check the server, then unmount and mount it again.",
	allowlist.FailureUnresponsive:    "QEMU does not answer, usually because it waits for its storage. Check the storage, then stop the VM if it stays frozen.",
	allowlist.FailureShrink:          "Proxmox VE can only enlarge a disk. To shrink one, copy its data to a new disk.",
	allowlist.FailureTemplate:        "A template cannot be started. Clone it and start the clone.",
	allowlist.FailureHostPath:        "Proxmox treated a path on the node as a storage volume. If it is a bind mount or a passed-through disk, the entry is valid, so leave it as it is. Install updates, and check that this operation supports such entries.",
	allowlist.FailurePlugin:          pluginAdvice,
	allowlist.FailureNoStorage:       "Add that storage under Datacenter → Storage, or choose another one. If /etc/pve/storage.cfg already lists it, its third-party plugin does not load, as often after an upgrade; update the plugin.",
	allowlist.FailureClusterFS:       "The node could not write to /etc/pve. Check that it has quorum, that pve-cluster is running, and that the root filesystem has free space.",
	allowlist.FailureStorageLock:     "The operation outlasted the 60 seconds for which a shared storage can be locked. On NFS or SMB, set the storage's Preallocation to Off. Otherwise check its load.",
	allowlist.FailurePoolLate:        "The ZFS pool with the VM's cloud-init disk was not imported yet. Start the VM again, and enable zfs-import@ for that pool so that it is imported at boot.",
	allowlist.FailureACMEPort:        "The HTTP challenge needs port 80, on which another program on the node listens. Move that program, or use a DNS plugin for the domain.",
	allowlist.FailureHibernated:      "The VM is hibernated. Resume it first, and do not remove the lock.",
	allowlist.FailureMounted:         "The guest's volumes are mounted on the node. When that work is finished, release them with pct unmount.",
	allowlist.FailureActivation:      "The kernel refused to activate the thin volume. Read the kernel log for the reason, and check the pool with lvs -a. Make an image of the disk before any repair.",
}

// Actions for adviceFor, besides those that model.TaskAction returns.
const (
	actionRefresh     = "refresh"
	actionBackup      = "backup"
	actionReplication = "replication"
)

// adviceFor returns the advice for an error in a task with the given action. It returns "" where
// other programs print the same phrase, or where it only comes from a cleanup.
func adviceFor(kind allowlist.FailureKind, action string) string {
	switch kind {
	case allowlist.FailureAuth, allowlist.FailureRepository, allowlist.FailureSigningKey:
		if action != actionRefresh {
			return ""
		}
	case allowlist.FailureSnapshotGone:
		if action != "delsnapshot" {
			return ""
		}
	case allowlist.FailurePoolLate:
		if action != "start" {
			return failureAdvice[allowlist.FailureExists]
		}
	case allowlist.FailureHostKey:
		if !strings.HasPrefix(action, "migrate") && action != actionReplication {
			return "Check root's SSH login from this node to the other host. A ZFS over iSCSI storage uses its own key in /etc/pve/priv/zfs."
		}
	case allowlist.FailureShutdown:
		if action == "stop" {
			return "A process of the guest cannot be killed, usually because it waits for a share or disk. Restore that storage, or reboot the node."
		}
	case allowlist.FailureSpace:
		if action == actionRefresh {
			return "Free up space on the node's root filesystem."
		}
		if action == actionReplication {
			return "Check the free space of the ZFS pool on both nodes, then run the job again."
		}
	}
	return failureAdvice[kind]
}

// hookStatusHints says what usually lies behind an exit status of the pre-start hook.
var hookStatusHints = map[parse.HookStatus]string{
	parse.HookSetupFailed:  "Proxmox could not update the guest's /etc: its disk is full, a file such as resolv.conf is immutable, or it is damaged",
	parse.HookNotFound:     "a directory is missing, or the root volume is empty because it is not mounted",
	parse.HookDenied:       "root was denied access to a mount point, as on NFS with root_squash",
	parse.HookNoDevice:     "an automount failed",
	parse.HookRejected:     "pve-container does not support the guest's OS release",
	parse.HookReadOnly:     "a mount point is on a read-only filesystem",
	parse.HookHostDown:     "the server of a share is down",
	parse.HookStaleHandle:  "a share has a stale file handle",
	parse.HookIOError:      "a volume or bind mount has I/O errors",
	parse.HookNotDirectory: "the path of a mount point contains a symbolic link or a file",
	parse.HookNoSpace:      "a volume or the node's root filesystem is full",
	parse.HookDisconnected: "the program behind a FUSE mount, such as mergerfs or rclone, has stopped",
}

// withFailureRemedy replaces the default remedy by the most specific one.
func withFailureRemedy(f *Finding, t model.Task) *Finding {
	if hint := hookStatusHints[parse.PreStartStatus(t.Causes)]; hint != "" {
		f.detail("Without a custom hook, that status usually means that " + hint + ".")
	}
	if remedy, found := undoUpgradeRemedy(t); found {
		return f.remedy(remedy)
	}
	advice := taskAdvice(t)
	switch {
	case t.Type == "aptupdate" && advice == "":
		return f
	case t.Type == "aptupdate":
		return f.remedy(Remedy{Advice: advice, Commands: []Command{onNode("pvesh", "create", "/nodes/"+t.Node+"/apt/update")}})
	case parse.PreStartStatus(t.Causes) == parse.HookMountFailed:
		return f.remedy(Remedy{
			Advice:   "Check that the storage has free space. If the kernel log shows a damaged filesystem, copy the volume and repair it with pct fsck.",
			Commands: []Command{journalLatest("-t", "kernel", "-g", "EXT4-fs|XFS|BTRFS|I/O error")},
		})
	case failureKind(t) == allowlist.FailureExited && t.VMID != nil:
		return f.remedy(Remedy{
			Advice:   "The guest's service or its init process ended at once. Read the service's log.",
			Commands: []Command{onNode("journalctl", "-n", "30", "-u", "pve-container@"+strconv.Itoa(*t.VMID))},
		})
	case slices.Contains(explainedInLog, failureKind(t)):
		return f.remedy(Remedy{Advice: advice, Commands: []Command{showTaskLog(t)}})
	case advice != "":
		return f.remedy(Remedy{Advice: advice})
	case t.Type == "vzstart" && !t.UnderHA: // HA drops the debug option
		return f.remedy(Remedy{
			Advice:   "Start the guest with debug output to see which step fails.",
			Commands: []Command{guestTool("start", "--debug")},
		})
	}
	return f.remedy(Remedy{Advice: "Read the task's log.", Commands: []Command{showTaskLog(t)}})
}

// explainedInLog lists the failures whose details are in text that stays on the node.
var explainedInLog = []allowlist.FailureKind{
	allowlist.FailureHookscript, allowlist.FailureArgs, allowlist.FailureLXCOption, allowlist.FailureOwner,
}

func showTaskLog(t model.Task) Command {
	return onHost(t.Node, "pvenode", "task", "log", operand(t.UPID))
}

// failureKind returns the kind of a task's most specific known error, or "".
func failureKind(t model.Task) allowlist.FailureKind {
	if len(t.Causes) == 0 {
		return ""
	}
	return t.Causes[0].Kind
}

// taskAdvice returns the next step for a task's error, or "" if the error is unknown.
func taskAdvice(t model.Task) string {
	kind := failureKind(t)
	advice := adviceFor(kind, model.TaskAction(t.Type))
	switch {
	case t.Type == "aptupdate":
		return adviceFor(kind, actionRefresh)
	case kind == allowlist.FailureTimeout && parse.NamesSSHCommand(t.Message):
		return "The other host did not answer over SSH in time. Check the network path to it. With jumbo frames, every switch must allow the same MTU."
	case kind == allowlist.FailureTimeout && t.Type == "qmstart":
		return "Check the storage's load and the node's free memory. A VM with PCI passthrough allocates all of its memory at the start; " +
			"hugepages speed that up, and the --timeout option of qm start allows more time."
	case t.VMID == nil: // its network errors are not about a storage
		return advice
	}
	return cmp.Or(advice, storageAdvice(t.Message))
}

// joinTaskToCause lists a failed task under the finding for the lock or storage that it ran into.
func joinTaskToCause(f *Finding, t model.Task) {
	if lock := snapshotLocks[model.TaskAction(t.Type)]; lock != "" {
		f.causedBy(interruptedCause(t.Subject(), lock))
	}
	f.mayFollowFromError(t.Cluster, t.Subject(), cmp.Or(t.Cause, t.Message))
}

// mayFollowFromError joins a guest's finding to a stale lock or an inactive storage that
// an error message names.
func (f *Finding) mayFollowFromError(cluster, guest, message string) {
	if lock := parse.BlockingLock(message); lock != "" {
		f.causedBy(interruptedCause(guest, lock))
	}
	if storage := parse.OfflineStorage(message); storage != "" {
		f.needsStorage(cluster, storage)
	}
}

// replicationFailure returns the most specific error of a job, and advice if there is any. The
// job's status is often only the exit code of a pipeline, whose message is in the log.
func replicationFailure(status string, log []string) (reason, advice string) {
	causes := parse.TaskCauses(append([]string{status}, log...))
	if parse.IsGarbledReply(status) {
		return status, failureAdvice[allowlist.FailureShellOutput]
	}
	if len(causes) == 0 {
		return status, ""
	}
	reason = causes[0].Text
	if strings.Contains(status, reason) {
		reason = status
	}
	return reason, adviceFor(causes[0].Kind, actionReplication)
}
