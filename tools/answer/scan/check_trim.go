package scan

import (
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

func init() {
	Register(judge.Check{
		ID:      "container-trim",
		Title:   "Untrimmed thin volumes",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"CT_VOLUME_UNTRIMMED"},
		Running: true,
	}, checkContainerTrim)
}

// checkContainerTrim leaves a failure of lvs to the check of thin pools.
func checkContainerTrim(t *Target) []*judge.Finding {
	root := model.Find(t.Guest.ContainerVolumes(), func(d parse.GuestDisk) bool { return d.Bus == "rootfs" })
	if root == nil || storageOfDisk(t, *root).Type != "lvmthin" {
		t.NotApplicable("the guest is not an LXC guest on LVM-thin")
		return nil
	}
	group := storageOfDisk(t, *root).VGName
	volume := model.Find(lvmReader(t)().Volumes, func(v parse.LogicalVolume) bool { return v.Group == group && v.Name == volumeNameOf(*root) })
	if volume == nil || volume.Size == nil || volume.DataUsed == nil || model.Positive(t.Guest.Row.DiskUsedBytes) == nil {
		t.NotApplicable("the root volume was not measured")
		t.Settle(t.Subject, false, "CT_VOLUME_UNTRIMMED")
		return nil
	}
	return []*judge.Finding{judge.UntrimmedRoot(&t.Target, *volume)}
}
