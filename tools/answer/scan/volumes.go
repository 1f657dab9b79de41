package scan

import (
	"cmp"
	"path"
	"strings"

	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/storages"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// The volumes of guests, for the checks that read them.

// measureContainer measures a container's volumes from the node. It runs df inside
// only if the node's figures leave open whether a volume is nearly full.
func measureContainer(t *Target) ([]parse.GuestFilesystem, error) {
	var fromNode []parse.GuestFilesystem
	var rootInDoubt, volumeInDoubt bool
	roomy := 0
	for _, d := range t.Guest.ContainerVolumes() {
		if d.Bus == "rootfs" {
			rootInDoubt = t.Judge.Approaches("GUEST_FS_FULL", model.Ratio(t.Place.DiskUsedBytes, t.Place.DiskTotalBytes))
		} else if fs := zfsSubvolume(t, d); fs != nil {
			fromNode = append(fromNode, *fs)
		} else if t.Deep || !thinVolumeHasRoom(t, d) {
			volumeInDoubt = true
		} else {
			roomy++
		}
	}
	if !rootInDoubt && !volumeInDoubt {
		for range roomy {
			t.Judge.RuledOut("GUEST_FS_FULL", t.Subject)
		}
		return fromNode, nil
	}
	inside, err := lxc.ReadFilesystems(t.Session, t.Entry, t.Place)
	switch {
	case err == nil:
		return inside, nil
	case volumeInDoubt:
		return fromNode, err
	}
	return fromNode, nil // pvestatd's figure for the root stands
}

// storageOfDisk returns the configuration of a disk's storage, or the zero value.
func storageOfDisk(t *Target, d parse.GuestDisk) parse.StorageConfig {
	for _, storage := range cmp.Or(t.Files, &parse.ClusterConfigs{}).Storages {
		if storage.ID == d.Storage {
			return storage
		}
	}
	return parse.StorageConfig{}
}

func volumeNameOf(d parse.GuestDisk) string {
	return path.Base(strings.TrimPrefix(d.Volume, d.Storage+":"))
}

// zfsSubvolume measures a volume that is a ZFS dataset, which the node has mounted too.
func zfsSubvolume(t *Target, d parse.GuestDisk) *parse.GuestFilesystem {
	storage := storageOfDisk(t, d)
	if storage.Type != "zfspool" {
		return nil
	}
	filesystems, _ := judge.FilesystemsSource.Try(t)
	for _, fs := range filesystems {
		if fs.Source == storage.Pool+"/"+volumeNameOf(d) && fs.Size != nil && fs.Used != nil && fs.Available != nil {
			return &parse.GuestFilesystem{Mountpoint: path.Join("/", d.MountPoint), Total: *fs.Size, Used: *fs.Used, Available: *fs.Available}
		}
	}
	return nil
}

// thinVolumeHasRoom reports whether too little of an LVM-thin volume has been written for its
// filesystem to be nearly full. Space that is only preallocated shows up in a deep scan.
func thinVolumeHasRoom(t *Target, d parse.GuestDisk) bool {
	storage := storageOfDisk(t, d)
	if storage.Type != "lvmthin" {
		return false
	}
	for _, volume := range lvmReader(t)().Volumes {
		if volume.Group == storage.VGName && volume.Name == volumeNameOf(d) {
			return volume.DataUsed != nil && !t.Judge.Approaches("GUEST_FS_FULL", volume.DataUsed)
		}
	}
	return false
}

// lvmReader lets a check put off reading a node's logical volumes until it needs them.
func lvmReader(t *Target) func() parse.LVM {
	return func() parse.LVM {
		if t.Entry == nil {
			return parse.LVM{}
		}
		volumes, _ := storages.ReadLogicalVolumes(t.Session, t.Cluster.Of, t.Entry)
		return volumes
	}
}
