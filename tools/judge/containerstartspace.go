package judge

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var containerHistorySource = NewSource("lxc-history", parse.History)

// nearlyFull allows for ext4's metadata and for its reserved blocks, which an unprivileged
// container cannot use.
const nearlyFull = 0.88

// nearlyFullRootVolume estimates the usage of a raw image or logical volume, which is not mounted
// while its container is stopped. A thin volume that was never trimmed also looks full, so its
// allocation is only a lead if the recorded usage was low and not growing.
func nearlyFullRootVolume(t *Target, readLVM func() parse.LVM) *Finding {
	root := model.Find(t.Guest.Config.Current.Disks, func(d parse.GuestDisk) bool { return d.Bus == "rootfs" })
	if root == nil || model.ValueOr(root.SizeBytes, 0) <= 0 {
		return nil
	}
	name := path.Base(strings.TrimPrefix(root.Volume, root.Storage+":"))
	if strings.HasPrefix(name, "subvol-") {
		return nil
	}
	used, growing := lastRootUsage(t, *root.SizeBytes)
	if model.ValueOr(used, 0) >= nearlyFull {
		return probablyFull(t, show.Percent(used)+" used when it last ran")
	}
	allocated := thinAllocation(t, root.Storage, name, readLVM)
	switch {
	case model.ValueOr(allocated, 0) < nearlyFull:
		return nil
	case used == nil || growing:
		return probablyFull(t, show.Percent(allocated)+" allocated")
	}
	f := startLead(t, "its root volume is "+show.Percent(allocated)+" allocated, although it was "+show.Percent(used)+" used when last recorded")
	f.AddLead("its root volume is " + show.Percent(allocated) + " allocated and may have filled up since its usage was last recorded; " +
		"check with pct df " + strconv.Itoa(t.Guest.Row.VMID))
	return f
}

func probablyFull(t *Target, figure string) *Finding {
	resize := "pct resize " + strconv.Itoa(t.Guest.Row.VMID) + " rootfs +2G"
	return probablyBlocked(t, "its root volume is full ("+figure+")").
		remedy(Remedy{
			Advice: "Check the volume's usage first, because it cannot be shrunk again. " +
				"If it is full, enlarge it with " + resize + " and start the guest.",
			Commands: []Command{guestTool("df")},
		}).
		unlessLocked(t.Guest.GuestLook)
}

// lastRootUsage returns the used share of the root volume when the container last ran, or nil if
// that was over a day ago. A stopped container is recorded with zero, which lowers the average
// of the period in which it stopped, so the period before counts too.
func lastRootUsage(t *Target, size int64) (share *float64, growing bool) {
	const noticeable = 0.02 // of the volume
	points, _ := containerHistorySource.Try(t, t.Node, strconv.Itoa(t.Guest.Row.VMID))
	var shares []float64
	for _, point := range points {
		if used := model.ValueOr(point.Disk, 0); used > 0 {
			shares = append(shares, used/float64(size))
		}
	}
	if shares == nil {
		return nil, false
	}
	peak := slices.Max(shares[max(len(shares)-2, 0):])
	return &peak, peak-shares[max(len(shares)-3, 0)] > noticeable
}

// thinAllocation returns the allocated share of an active thin volume, or nil.
func thinAllocation(t *Target, storageID, name string, readLVM func() parse.LVM) *float64 {
	if t.Files == nil {
		return nil
	}
	storage := model.Find(t.Files.Storages, func(s parse.StorageConfig) bool { return s.ID == storageID })
	if storage == nil || storage.Type != "lvmthin" {
		return nil
	}
	for _, volume := range readLVM().Volumes {
		if volume.Group == storage.VGName && volume.Name == name {
			return volume.DataUsed
		}
	}
	return nil
}
