package parse

import (
	"slices"
	"strings"
)

// kernelInterfaces are filesystem types that store nothing, and that df leaves out.
var kernelInterfaces = []string{
	"binfmt_misc", "bpf", "cgroup", "cgroup2", "configfs", "debugfs", "devpts", "fuse.lxcfs", "fusectl", "hugetlbfs", "mqueue",
	"nfsd", "nsfs", "proc", "pstore", "ramfs", "rpc_pipefs", "securityfs", "selinuxfs", "sysfs", "tracefs",
}

// IsKernelInterface reports whether a mount is a pseudo-filesystem such as /proc.
func (m Mount) IsKernelInterface() bool {
	return slices.Contains(kernelInterfaces, m.Type) || strings.HasPrefix(m.Target, "/proc/")
}

// IsRemote reports whether a mount's data is on another machine.
func (m Mount) IsRemote() bool {
	return m.Type != "fuse.mergerfs" && slices.Contains(remoteTypes, m.Type) || remoteSource.MatchString(m.Source)
}

// IsVirtual reports whether a mount has no disk of its own, as with tmpfs and overlay.
func (m Mount) IsVirtual() bool {
	return m.Type != "autofs" && slices.Contains(virtualTypes, m.Type) || m.Type == "efivarfs" || m.Target == "/etc/pve"
}

// IsGuestVolume reports whether a mount is the ZFS dataset of a container's disk.
func (m Mount) IsGuestVolume() bool {
	return m.Type == "zfs" && volumeOwner(m.Source[strings.LastIndexByte(m.Source, '/')+1:]) != nil
}
