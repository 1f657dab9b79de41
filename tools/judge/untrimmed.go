package judge

import (
	"strconv"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "CT_VOLUME_UNTRIMMED",
		Severity: Info,
		Why:      "A thin volume keeps the blocks of deleted files until it is trimmed, and an LXC guest cannot trim it itself.",
		Detection: "The LVM-thin root volume of a running LXC guest has more than twice the size of its files allocated. " +
			"The difference exceeds 2 GiB and 5% of the volume.",
		Remedy: &Remedy{
			Advice:   "Trim the guest's volumes to return the space to the thin pool. The guest keeps running.",
			Commands: []Command{guestTool("fstrim")},
		},
		containerOnly: true,
	})
}

// UntrimmedRoot compares the files in a container's root filesystem with its thin volume.
func UntrimmedRoot(t *Target, volume parse.LogicalVolume) *Finding {
	const (
		leastSurplus  = 2 << 30
		metadataShare = 0.05 // ext4's journal and inode tables are allocated, but are not files
	)
	size := float64(*volume.Size)
	allocated := int64(*volume.DataUsed * size)
	used := *t.Guest.Row.DiskUsedBytes
	if surplus := allocated - used; surplus <= max(used, leastSurplus, int64(size*metadataShare)) {
		return nil
	}
	summary := "its root volume takes " + show.Size(&allocated) + " of the thin pool for " + show.Size(&used) + " of files"
	f := t.Judge.Find("CT_VOLUME_UNTRIMMED", "", t.Subject, summary,
		Evidence{"allocated_bytes", strconv.FormatInt(allocated, 10), "bytes"}, Evidence{"used_bytes", strconv.FormatInt(used, 10), "bytes"})
	if len(t.Guest.Config.Snapshots) > 0 {
		f.detail("Blocks that a snapshot holds stay allocated.")
	}
	return f.unlessLocked(t.Guest.GuestLook)
}
