package survey

import (
	"net/netip"
	"path"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var (
	diskTypes = []string{"ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "vfat", "exfat", "ntfs", "ntfs3", "fuseblk"}
	// managedDirectories hold what Proxmox VE, container runtimes and desktops mount for themselves.
	managedDirectories = []string{
		"/mnt/pve", "/mnt/vzsnap0", "/var/lib/lxc", "/var/lib/ceph", "/var/lib/docker", "/var/lib/containers", "/var/lib/containerd",
		"/var/lib/kubelet", "/var/lib/rancher", "/var/snap", "/snap", "/run", "/tmp", "/var/tmp", "/boot", "/efi", "/etc",
	}
)

// withMounts reads the mounts at the same time as the rest of a host.
func (c *collector) withMounts(rest func(), read func() ([]services.Mount, error)) {
	var mounts []services.Mount
	var err error
	concurrent.Together(rest, func() { mounts, err = read() })
	c.host.Mounts = mounts
	c.miss(err, services.MountsPart)
}

func nodeMounts(s *session.Session, e *session.Entry) ([]services.Mount, error) {
	table, err := session.Hear(s, e, "mounts", parse.Mounts)
	if err == nil && len(table) == 0 {
		err = session.Errorf(show.Internal, "the mount table is empty")
	}
	var all []parse.SystemMount
	for _, m := range table {
		// A pool stands for its datasets, which come and go with guests.
		if m.Type != "zfs" || !strings.Contains(m.Source, "/") {
			server, _ := netip.ParseAddr(m.Address)
			all = append(all, parse.SystemMount{Target: m.Target, Type: m.Type, Server: server})
		}
	}
	return disksAndShares(all), err
}

// containerMounts counts only shares as the container's own. Everything else is in its configuration.
func containerMounts(s *session.Session, e *session.Entry, p *inventory.Place) ([]services.Mount, error) {
	table, err := lxc.ReadMounts(s, e, p.VMID)
	var configured []string
	if p.Config != nil {
		for _, d := range p.Config.Current.Disks {
			if d.MountPoint != "" {
				configured = append(configured, path.Join("/", d.MountPoint))
			}
		}
		for _, m := range p.Config.Current.Mounts {
			configured = append(configured, path.Join("/", m.Target))
		}
	}
	mounts := disksAndShares(table)
	for i, m := range mounts {
		mounts[i].Managed = m.Managed || slices.Contains(diskTypes, m.Type) || model.BelowAny(m.Target, configured)
	}
	return mounts, err
}

func (c *collector) useVMMounts(system parse.GuestSystem) {
	if system.Mounts == nil {
		c.unread(services.MountsPart, "its mount table was not read")
	}
	c.host.Mounts = disksAndShares(system.Mounts)
	for i, m := range c.host.Mounts {
		noauto := slices.ContainsFunc(system.Fstab, func(entry parse.SystemMount) bool { return entry.OnDemand && entry.Target == m.Target })
		c.host.Mounts[i].OnDemand = m.OnDemand || noauto
		// Without its source, only the depth tells a pool from a dataset.
		c.host.Mounts[i].Managed = m.Managed || m.Type == "zfs" && strings.Count(m.Target, "/") > 2
	}
}

// disksAndShares leaves out the root and virtual filesystems, except for an idle automount.
func disksAndShares(table []parse.SystemMount) (mounts []services.Mount) {
	var automounts []string
	for _, m := range table {
		if m.Type == "autofs" {
			automounts = append(automounts, m.Target)
		}
	}
	for _, m := range table {
		idle := m.Type == "autofs" && !model.BelowAny(m.Target, []string{"/proc", "/sys"}) &&
			!slices.ContainsFunc(table, func(top parse.SystemMount) bool { return top.Target == m.Target && top.Type != m.Type })
		if m.Target != "/" && (m.IsShare() || slices.Contains(diskTypes, m.Type) || idle) {
			mounts = append(mounts, services.Mount{
				Target: show.Clean(m.Target), Type: show.Clean(m.Type), Server: m.Server, ReadOnly: m.ReadOnly,
				OnDemand: model.BelowAny(m.Target, automounts), Managed: model.BelowAny(m.Target, managedDirectories),
			})
		}
	}
	return mounts
}
