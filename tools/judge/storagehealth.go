package judge

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "BTRFS_ERRORS",
		Keyed:     true,
		Severity:  Warning,
		Compare:   ">=",
		Warning:   1,
		Unit:      "errors",
		Why:       "A disk of a Btrfs filesystem had read, write or checksum errors.",
		Detection: "Sums the error counters in /sys/fs/btrfs, which persist until they are reset.",
		Remedy: &Remedy{
			Advice:   "Check the cables and SMART data of its disks. After the repair, scrub the filesystem and reset its device statistics.",
			Commands: []Command{onNode("btrfs", "filesystem", "show", "{name}")},
		},
	}, Rule{
		Code:      "LVM_DISK_MISSING",
		Severity:  Critical,
		Priority:  priorityDataLoss,
		Why:       "A volume group is missing a disk, so volumes with data on it are damaged even if they look active.",
		Detection: "Reads lvs. Critical if a volume is partial, otherwise a warning.",
		Remedy: &Remedy{
			Advice:   "Find the missing disk and check its cable, power and bay.",
			Commands: []Command{onNode("pvs")},
		},
	}, Rule{
		Code:      "RAID_DEGRADED",
		Keyed:     true,
		Severity:  Critical,
		Priority:  priorityDataLoss,
		Why:       "A RAID array or Btrfs filesystem is missing a disk, so another failure can destroy its data.",
		Detection: "Reads /proc/mdstat and /sys/fs/btrfs, on nodes and in VMs, and lvs on nodes. A warning if the array is inactive, its state is not recognised, or a spare has taken over.",
		Notes: "Firmware RAID and Unraid's array count too. An empty parity slot of Unraid is normal, and so are " +
			"the empty bays in the small mirror that holds the system of a NAS.",
		Remedy: &Remedy{
			Advice:   "Find the missing disk and check its cable, power and bay.",
			Commands: []Command{onNode("mdadm", "--detail", "/dev/{name}")},
		},
	}, Rule{
		Code:      "THIN_DATA_FULL",
		Severity:  Warning,
		Compare:   ">=",
		Warning:   80,
		Critical:  90,
		Unit:      "percent",
		Priority:  priorityDataLoss,
		Why:       "When a thin pool is full, writes fail for every guest on it.",
		Detection: "Reads data_percent and the health flag from lvs.",
		Notes: "Guests that are paused or stopped because the pool refuses writes, and the " +
			"kernel's messages about it, are listed under this finding.",
		Remedy: &Remedy{
			Advice: "Find the disks and snapshots that use the space. To return unused blocks, trim LXC guests with pct fstrim. " +
				"For a VM, enable Discard on its disks, stop and start it, then trim inside it.",
			Commands: []Command{onNode("lvs")},
		},
	}, Rule{
		Code:      "THIN_METADATA_FULL",
		Severity:  Warning,
		Compare:   ">=",
		Warning:   80,
		Critical:  90,
		Unit:      "percent",
		Priority:  priorityDataLoss,
		Why:       "A thin pool becomes read-only when its metadata volume is full.",
		Detection: "Reads metadata_percent and the health flag from lvs.",
		Remedy: &Remedy{
			Advice:       "Extend the metadata volume.",
			Precondition: "Do this only while the pool is still writable. The volume group needs 2 GiB free, and metadata cannot exceed 15.8 GiB.",
			Commands:     []Command{onNode("lvextend", "--poolmetadatasize", "+1G", "{name}")},
		},
	}, Rule{
		Code:      "THIN_OVERCOMMIT",
		Severity:  Info,
		Compare:   ">",
		Info:      1,
		Warning:   1.5,
		Unit:      "ratio",
		Priority:  priorityDataLoss,
		Why:       "The volumes on a thin pool can grow beyond its size.",
		Detection: "Divides the total size of thin volumes, without snapshots, by the size of the pool. Information until the pool is 70% full.",
		Remedy: &Remedy{
			Advice:   "Extend the pool before it fills up.",
			Commands: []Command{pvelens("disks", "{node}")},
		},
	}, Rule{
		Code:      "THIN_POOL_FAILED",
		Severity:  Critical,
		Path:      impact.Path{At: impact.Node, Effect: impact.Breaks, Scope: impact.Guests},
		Priority:  priorityDataLoss,
		Why:       "LVM marks the thin pool as failed, partial or in need of a check.",
		Detection: "Reads lv_attr from lvs.",
		Remedy: &Remedy{
			Advice:   "Check the state of the pool. Do not repair it while guests are using it.",
			Commands: []Command{onNode("lvs", "-a")},
		},
	})
}

// StorageComponents builds the rows of the nodes that were looked at, and judges them.
func (j Judge) StorageComponents(v StorageView) (rows []StorageComponent) {
	for _, node := range slices.Sorted(maps.Keys(v.Sites)) {
		rows = append(rows, j.componentsOn(node, v)...)
	}
	return rows
}

func (j Judge) componentsOn(node string, v StorageView) (rows []StorageComponent) {
	row := func(kind, name string, judge func(c *StorageComponent)) {
		c := j.component(v.Name, node, kind, name)
		judge(c)
		c.settle()
		rows = append(rows, *c)
	}
	site := v.Sites[node]
	for _, name := range slices.Sorted(maps.Keys(site.States)) {
		row(model.ComponentZPool, name, func(c *StorageComponent) { c.zpool(v, name) })
	}
	for _, a := range site.Arrays {
		row(model.ComponentArray, a.Name, func(c *StorageComponent) { c.array(a) })
	}
	for _, p := range site.LVM.Pools {
		row(model.ComponentThin, p.Group+"/"+p.Name, func(c *StorageComponent) { c.thin(v, p) })
	}
	for _, g := range lacking(site.LVM) {
		row(model.ComponentThin, g.Name, func(c *StorageComponent) { c.lacksDisk(g) })
	}
	for _, volume := range site.LVM.Degraded {
		row(model.ComponentThin, volume, (*StorageComponent).degradedVolume)
	}
	for _, d := range site.Disks {
		name := cmp.Or(d.Disk.Name, strings.TrimPrefix(d.Disk.Path, "/dev/"))
		row(model.ComponentDisk, name, func(c *StorageComponent) { c.disk(d, rebuilding(site)) })
	}
	rows = append(rows, j.filesystemsOn(node, v)...)
	for kind, why := range site.Unread {
		if why != "" {
			row(kind, show.Either(kind == model.ComponentNode, node, "all"), func(c *StorageComponent) { c.unknown(why) })
		}
	}
	return rows
}

// array judges an array of Linux's own RAID, and a Btrfs filesystem.
func (c *StorageComponent) array(a parse.Array) {
	c.Says = show.Either(a.Active, "active", "inactive")
	if a.Btrfs {
		if a.Missing {
			c.find("RAID_DEGRADED", "", c.called("Btrfs filesystem")+" is missing a disk").
				remedy(c.run("Find the missing disk and check its cable, power and bay.", "btrfs", "filesystem", "show"))
		}
		if a.Errors > 0 {
			errors := show.Many(int(min(a.Errors, math.MaxInt32)), "device error")
			c.measure("BTRFS_ERRORS", c.called("Btrfs filesystem")+" has "+errors, "errors", float64(a.Errors)).
				remedy(c.run(RuleOf("BTRFS_ERRORS").Remedy.Advice, "btrfs", "filesystem", "show", operand(c.Name)))
		}
		return
	}
	c.Says, c.failedMembers = cmp.Or(show.Clean(a.Fault), c.Says), a.Failed
	name, failed := c.called("RAID array"), show.Few(show.IDs(a.Failed))
	inspect := func(advice string) Remedy { return c.run(advice, "mdadm", "--detail", "/dev/"+c.Name) }
	if a.Unraid {
		name = "Unraid array"
		inspect = func(advice string) Remedy { return Remedy{Advice: advice + " Unraid's Main page shows each disk."} }
	}
	findDisk := inspect(RuleOf("RAID_DEGRADED").Remedy.Advice)
	missing := int(model.ValueOr(a.Want, 0) - model.ValueOr(a.Have, 0))
	whichFailed := show.If(failed != "", " ("+failed+" failed)")
	switch {
	case a.Fault == parse.ArrayBroken, a.Active && a.Want == nil && failed != "":
		c.find("RAID_DEGRADED", "", name+" is broken"+whichFailed).countingParts(max(missing, len(a.Failed))).
			detail("It has lost more disks than it can do without.").
			remedy(inspect("Check the cables, power and controller of its disks. Do not create the array again or add disks to it: that can overwrite its data."))
	case a.Fault != "" && missing <= 0:
		c.find("RAID_DEGRADED", Warning, name+" reports the unrecognised state "+show.Quote(a.Fault)).remedy(inspect("Check the state of the array."))
	case a.Unraid && !a.Active && missing <= 0:
		c.find("RAID_DEGRADED", Warning, name+" is stopped").remedy(inspect("Start the array, unless it was stopped for maintenance."))
	case !a.Active && a.Fault == "":
		c.find("RAID_DEGRADED", Warning, name+" is inactive"+whichFailed).remedy(findDisk)
	case missing > 0:
		summary := fmt.Sprintf("%s has %d of %d disks%s", name, *a.Have, *a.Want, whichFailed)
		f := c.find("RAID_DEGRADED", "", summary).countingParts(missing).remedy(findDisk)
		if a.Rebuilding {
			f.remedy(inspect("Wait for the rebuild to finish before removing any disk."))
		}
	case failed != "":
		c.find("RAID_DEGRADED", Warning, "disk "+failed+" failed and a spare has taken over").countingParts(len(a.Failed)).
			remedy(inspect("Check that disk's cable and SMART data, then add a new spare."))
	}
}

// degradedVolume reports an LVM RAID volume from which the kernel has dropped a disk that is still present.
func (c *StorageComponent) degradedVolume() {
	c.Says = "refresh needed"
	advice := "Check the cable and SMART data of the flagged disk. Then refresh the volume or replace the disk, as lvmraid(7) describes."
	c.find("RAID_DEGRADED", "", "LVM RAID volume has a failed disk").remedy(c.run(advice, "lvs", "-a", "-o", "+devices,lv_health_status"))
}

func (c *StorageComponent) thin(v StorageView, p parse.ThinPool) {
	c.Says, c.SizeBytes, c.UsedRatio, c.MetadataRatio = string(p.Trouble), p.Size, p.DataUsed, p.MetadataUsed
	switch {
	case p.Trouble == parse.PoolUnknown:
		c.unknown("LVM reports an unknown health flag")
	case p.DataUsed == nil:
		c.unknown("the pool is inactive, so its usage is unknown")
	}
	c.thinTroubles(v, p)
	if p.DataUsed != nil && p.Trouble != parse.PoolOutOfData {
		c.measure("THIN_DATA_FULL", "thin pool is "+show.Percent(p.DataUsed)+" full", "data", *p.DataUsed*100).
			explains(spaceCause(c.Cluster, c.Node, c.Name))
	}
	if p.Size == nil || *p.Size <= 0 {
		return
	}
	j, size := c.judge, float64(*p.Size)
	if p.DataUsed != nil {
		c.UsedBytes = show.Ptr(int64(size * *p.DataUsed))
	}
	if p.DataUsed == nil || *p.DataUsed < model.ThinWorry { // then it is worth knowing, and no more
		j.Limits = map[string]Limit{"THIN_OVERCOMMIT": {Warning: show.Ptr(math.Inf(1))}}
	}
	c.OvercommitRatio = show.Ptr(model.Round(float64(p.VirtualBytes) / size))
	c.add(j.Measure("THIN_OVERCOMMIT", c.subject, "thin volumes total "+show.Size(&p.VirtualBytes)+" on a pool of "+show.Size(p.Size),
		"disks / pool", *c.OvercommitRatio, Evidence{"virtual_bytes", fmt.Sprint(p.VirtualBytes), "bytes"})).
		causedBy(spaceCause(c.Cluster, c.Node, c.Name))
}

// thinTroubles judges what can end a thin pool although it has space.
func (c *StorageComponent) thinTroubles(v StorageView, p parse.ThinPool) {
	flagged := fact("flagged by LVM", string(p.Trouble))
	switch p.Trouble {
	case parse.PoolOutOfData:
		f := c.find("THIN_DATA_FULL", Critical, "thin pool is out of data space", flagged).explains(spaceCause(c.Cluster, c.Node, c.Name))
		v.thinPoolRefusesWrites(f, c.Node, p)
	case parse.PoolMetadataReadOnly:
		summary := "thin pool metadata is read-only"
		advice := "Check the state of the pool before changing anything."
		if exhausted := model.ValueOr(p.MetadataUsed, 0) >= 0.95; exhausted {
			summary += ", because it is " + show.Percent(p.MetadataUsed) + " full"
			advice += " Full metadata can be inconsistent: stop the pool's guests, copy their disks, and then repair and extend it as lvmthin(7) describes."
		}
		f := c.find("THIN_METADATA_FULL", Critical, summary, flagged).remedy(runOn(c.Node, advice, "lvs", "-a", operand(p.Group)))
		v.thinPoolRefusesWrites(f, c.Node, p)
		return
	case parse.PoolFailed, parse.PoolPartial, parse.PoolNeedsCheck:
		f := c.find("THIN_POOL_FAILED", "", "thin pool is damaged ("+string(p.Trouble)+")", flagged).explains(poolFailure(c.Cluster, c.Node, p.Group))
		v.thinPoolRefusesWrites(f, c.Node, p)
	}
	if p.MetadataUsed != nil {
		message := "thin pool metadata is " + show.Percent(p.MetadataUsed) + " full"
		c.measure("THIN_METADATA_FULL", message, "metadata", *p.MetadataUsed*100)
	}
}

// fullThin reports whether a thin pool that is so full is critical.
func (j Judge) fullThin(used float64) bool { return j.critical("THIN_DATA_FULL", used*100) }

// lacking are the volume groups that lack a disk. Thin pools tell it themselves.
func lacking(l parse.LVM) []parse.VolumeGroup {
	return show.Only(l.Groups, func(g parse.VolumeGroup) bool {
		return len(g.Partial)+len(g.Missing) > 0 && !slices.ContainsFunc(l.Pools, func(p parse.ThinPool) bool {
			return p.Group == g.Name && p.Trouble == parse.PoolPartial
		})
	})
}

// lacksDisk judges a volume group that lacks a disk. Its volumes still look active; those
// with a part on that disk are damaged, and are not found again after a restart.
func (c *StorageComponent) lacksDisk(g parse.VolumeGroup) {
	c.Says = "partial"
	severity, message := Warning, "volume group is missing "+show.Either(len(g.Missing) > 1, show.Many(len(g.Missing), "disk"), "a disk")
	fix := *RuleOf("LVM_DISK_MISSING").Remedy
	known := show.Only(g.Missing, func(disk string) bool { return disk != "" })
	if len(known) > 0 {
		message += ", last seen as " + show.Few(show.IDs(known))
		fix = runOn(c.Node, "Check the disk's cable, power and bay.", "vgextend", "--restoremissing", operand(c.Name), operand(known[0]))
		fix.Precondition = "Run this only if the same disk is back under that name and pvs still marks it as missing."
	}
	if len(g.Partial) > 0 {
		severity = Critical
		message += ", which holds part of " + show.Few(show.IDs(g.Partial))
	}
	c.find("LVM_DISK_MISSING", severity, message, show.Each(known, func(disk string) Evidence {
		return fact("last seen as", disk)
	})...).remedy(fix).explains(poolFailure(c.Cluster, c.Node, g.Name)).countingParts(len(g.Missing))
}
