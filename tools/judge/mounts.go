package judge

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/model/facts"
	"pvelens/tools/parse"
	"pvelens/tools/parse/machine"
	"pvelens/tools/show"
)

// A node's mounts and their users, for the checks that read them.

var disconnectedSharesSource = NewSource("smb-disconnected", parse.DisconnectedShares)

// disconnectedShares covers SMB outages that the journal misses: the kernel logs one timeout at
// most, and then reconnects silently. Storages are left to pvestatd.
func disconnectedShares(t *Target) []*Finding {
	mounts := show.Only(MountsSource.Get(t), func(m parse.Mount) bool {
		return m.IsSMB() && !strings.HasPrefix(m.Target, storageMounts)
	})
	if len(mounts) == 0 {
		return nil
	}
	shares, _ := disconnectedSharesSource.Read(t)
	targetsByServer := map[string][]string{}
	for _, share := range shares {
		for _, m := range show.Only(mounts, share.IsSourceOf) {
			targetsByServer[share.Server] = show.AppendOnce(targetsByServer[share.Server], show.ID(m.Target))
		}
	}
	var findings []*Finding
	for server, targets := range targetsByServer {
		summary := fmt.Sprintf("SMB server %s is disconnected, so %s cannot be used", show.ID(server), show.Few(targets))
		findings = append(findings, t.Judge.Find("MOUNT_STALE", Warning, t.Subject, summary).keyed(server).needsServer(server))
	}
	return findings
}

func staleMount(t *Target, severity Severity, summary string, lastAt int64) *Finding {
	return t.Judge.Find("MOUNT_STALE", severity, t.Subject, summary, fact("last_at", show.At(lastAt)))
}

// storageMounts is where Proxmox VE mounts its network storages.
const storageMounts = "/mnt/pve/"

// storageReport returns pvestatd's report on the storage at a mount point, or nil if it is inactive.
func storageReport(t *Target, target string) (report *parse.RRDStorage, isStorage bool) {
	id, isStorage := strings.CutPrefix(target, storageMounts)
	if !isStorage || t.View.State == nil {
		return nil, false
	}
	return t.View.State.RRD.Storages[parse.StorageOn{Node: t.Node, Storage: id}], true
}

var symlinksSource = NewSource("host-changed-files", parse.ReadSymlinks)

// missingMounts returns the entries of a node's fstab that should be mounted, and are not.
func missingMounts(t *Target) []parse.NodeFstabEntry {
	fstab := nodeConfigSource.Get(t).Fstab
	missingWith := func(links parse.Symlinks) []parse.NodeFstabEntry {
		unmounted := facts.UnmountedOnNode(
			show.Each(fstab, func(e parse.NodeFstabEntry) parse.SystemMount {
				return parse.SystemMount{Target: e.Target, Type: e.Type, OnDemand: e.OnDemand}
			}),
			show.Each(MountsSource.Get(t), func(m parse.Mount) facts.Mount { return facts.Mount{Target: m.Target, Type: m.Type} }),
			func() parse.Symlinks { return links },
		)
		return show.Only(fstab, func(e parse.NodeFstabEntry) bool {
			return !e.OnDemand && slices.ContainsFunc(unmounted, func(m facts.Mount) bool { return m.Target == e.Target })
		})
	}
	if missingWith(nil) == nil {
		return nil
	}
	links, _ := symlinksSource.Try(t) // without them, paths count as written
	return missingWith(links)
}

func unmountedEntry(t *Target, entry parse.NodeFstabEntry) *Finding {
	summary := show.ID(entry.Target) + " is in /etc/fstab but not mounted"
	users := bindMountUsers(t, entry.Target)
	var f *Finding
	switch {
	case !entry.Network && !entry.NoFail:
		f = t.Judge.Find("FSTAB_BLOCKS_BOOT", "", t.Subject, summary).detail("If its disk is missing, the next boot stops in emergency mode.")
	case entry.NoFail && len(users) == 0 && !likelyMergerfsBranch(t, entry.Target):
		f = t.Judge.Find("MOUNT_MISSING", Info, t.Subject, summary)
	default:
		f = t.Judge.Find("MOUNT_MISSING", "", t.Subject, summary)
	}
	if len(users) > 0 {
		f.detail("It is bind-mounted into " + show.Few(users) + ".")
	}
	return f
}

// likelyMergerfsBranch guesses from names such as /mnt/disk1 and /mnt/disk2, because a pool's
// branches are in the source field of fstab, which is not read.
func likelyMergerfsBranch(t *Target, target string) bool {
	mounts := MountsSource.Get(t)
	hasPool := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return m.Type == "fuse.mergerfs" })
	hasSibling := slices.ContainsFunc(mounts, func(m parse.Mount) bool { return machine.Unnumbered(m.Target) == machine.Unnumbered(target) })
	return hasPool && hasSibling
}

func bindMountUsers(t *Target, target string) []string {
	var users []string
	for _, g := range t.Guests {
		var sources []string
		for _, disk := range g.Config.Current.Disks {
			sources = append(sources, disk.Source)
		}
		for _, mount := range g.Config.Current.Mounts {
			sources = append(sources, mount.Source)
		}
		if slices.ContainsFunc(sources, func(source string) bool { return strings.HasPrefix(source+"/", target+"/") }) {
			users = append(users, show.Guest(g.Row.Type, g.Row.VMID, g.Row.Name))
		}
	}
	return users
}
