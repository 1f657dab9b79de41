package storages

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"pvelens/tools/collect/ceph"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// maxNotesBytes is far more than the notes of a real storage take together.
const maxNotesBytes = 4 << 20

// ReadContent lists a storage without starting Perl where that gives the same answer, and
// otherwise through pvesh. It keeps a costly listing for later calls.
func ReadContent(s *session.Session, c *inventory.Cluster, e *session.Entry, node string, st parse.StorageConfig) (parse.StorageContent, error) {
	var kept *keptListing
	l, begun := listing{c, e, node, st}, time.Now()
	before, isListed := stateBefore(s, l), false
	defer func() { l.memory().record(s.Reuse().CallNumber(), kept, isListed) }()
	if err := ceph.CheckAnswers(s, c, st); err != nil {
		return parse.StorageContent{}, err
	}
	// A failed attempt is no problem of the result, because pvesh then answers.
	direct := s.Isolated()
	directory := listDirectory(direct, c, e, node, st)
	content, ok := readDirectContent(direct, c, e, node, st, directory)
	if directory.hasOversizedNotes() {
		// pvesh would load them too.
		skipped := session.Errorf(show.Unsupported, "storage %s has more than %d MiB of backup notes, which were not read", show.ID(st.ID), maxNotesBytes>>20).
			WithHint("look for large .notes files in its dump directory")
		if !ok {
			return parse.StorageContent{}, session.Wrapf(skipped, "the contents could not be listed")
		}
		s.Note(e.Name(), skipped)
	}
	isWorthKeeping := time.Since(begun) >= storagePatience(s)
	if !ok {
		listed, err := readPveshContent(s, e, node, st)
		if err != nil {
			return parse.StorageContent{}, err
		}
		content, isWorthKeeping = listed.Value, !listed.Lost
	}
	isListed = true
	if isWorthKeeping && before != nil {
		kept = before
		kept.content = content
	}
	return content, nil
}

func readPveshContent(s *session.Session, e *session.Entry, node string, st parse.StorageConfig) (session.Heard[parse.StorageContent], error) {
	if !wantsDisks(s, st) {
		return session.HearWithin(s.Ctx, s, e, "backups", parse.Content, []string{node, st.ID})
	}
	if err := checkSafeToList(s, e, st); err != nil {
		return session.Heard[parse.StorageContent]{}, err
	}
	return session.HearWithin(s.Ctx, s, e, "content", parse.Content, []string{node, st.ID})
}

// firstToNameDiskFormats is the first qemu-server that needs libpve-storage-perl 8.2.10.
const firstToNameDiskFormats = "8.3.2"

// checkSafeToList keeps an older Proxmox from listing the disk files of VMs. It lets qemu-img guess their format,
// so a VM can write a header into its raw disk that makes root open a file of the node.
func checkSafeToList(s *session.Session, e *session.Entry, st parse.StorageConfig) error {
	if !model.HoldsVMDiskFiles(st) {
		return nil
	}
	version := session.Told(s, e, "node-packages", parse.ParsePackages, session.IgnoreProblem).Value.QEMUServer
	if version == "" || parse.CompareReleases(version, firstToNameDiskFormats) >= 0 {
		return nil
	}
	return session.Errorf(show.Unsupported, "storage %s was not listed, because this version of Proxmox VE would trust the contents of its VMs' disks", show.ID(st.ID)).
		WithCause(show.CauseNotInspectable).
		WithHint("update the node, so that it has qemu-server %s or later", firstToNameDiskFormats)
}

func wantsDisks(s *session.Session, st parse.StorageConfig) bool {
	return s.Whole && model.HoldsDisks(st)
}

func readDirectContent(s *session.Session, c *inventory.Cluster, e *session.Entry, node string, st parse.StorageConfig, directory storageDirectory) (content parse.StorageContent, ok bool) {
	wantDisks := wantsDisks(s, st)
	switch {
	case directory.files.Ok:
		content, ok = readDirectoryContent(s, e, st, directory, wantDisks)
	case wantDisks && (st.Type == "lvm" || st.Type == "lvmthin"):
		content.Volumes, ok = readLVMVolumes(s, c, e, st)
	case wantDisks && st.Type == "zfspool":
		content.Volumes, ok = readZFSVolumes(s, c, e, st)
	}
	if !ok || !wantDisks {
		return content, ok
	}
	return content, c.Has(inventory.NeedConfigs) && configuredVolumes(s, c, st.ID).confirm(content.Volumes, node, st.Shared)
}

// A storageDirectory is the listing of a file-based storage, and how to read its notes.
type storageDirectory struct {
	files session.Heard[parse.StorageFiles]
	notes string // the command
	args  []string
}

func (d storageDirectory) hasOversizedNotes() bool { return d.files.Value.NotesExceed(maxNotesBytes) }

// listDirectory returns the zero value for a storage that only Proxmox can list.
func listDirectory(s *session.Session, c *inventory.Cluster, e *session.Entry, node string, st parse.StorageConfig) storageDirectory {
	switch directory := path.Clean(st.Path); {
	case !slices.Contains([]string{"dir", "nfs", "cifs", "cephfs"}, st.Type), len(st.ContentDirs) > 0:
	case directory == "/var/lib/vz":
		return storageDirectory{session.Tell(s, e, "local-files", parse.ParseStorageFiles), "local-dump-notes", nil}
	case directory == "/mnt/pve/"+st.ID:
		mount := model.MountOf(inventory.ReadMounts(s, c, node), directory)
		needsMount := st.Type != "dir" || st.MustBeMounted != ""
		if mount != nil && (!needsMount || mount.Target == directory) {
			return storageDirectory{session.Tell(s, e, "storage-files", parse.ParseStorageFiles, st.ID), "storage-dump-notes", []string{st.ID}}
		}
	}
	return storageDirectory{}
}

func readDirectoryContent(s *session.Session, e *session.Entry, st parse.StorageConfig, directory storageDirectory, wantDisks bool) (content parse.StorageContent, ok bool) {
	files := directory.files.Value
	// Proxmox creates these directories when it activates the storage.
	lacksDirectory := model.HoldsBackups(st) && !files.HasDump || wantDisks && !files.HasImages
	if directory.files.Lost || files.Unusual || lacksDirectory {
		return content, false
	}
	if wantDisks {
		content.Volumes = files.Volumes(st.ID)
	}
	if !model.HoldsBackups(st) {
		return content, true
	}
	var notes session.Heard[map[string]string]
	if files.HasNotes() && !directory.hasOversizedNotes() {
		notes = session.Tell(s, e, directory.notes, parse.ArchiveNotes, directory.args...)
		if !notes.Ok || notes.Lost {
			return content, false
		}
	}
	content.Archives = files.Archives(st.ID, notes.Value, readNamedZone(s, e))
	return content, true
}

// readNamedZone returns nil if only the node's current UTC offset is known.
func readNamedZone(s *session.Session, e *session.Entry) *time.Location {
	if zone := inventory.ReadZone(s, e); strings.Contains(zone.String(), "/") {
		return zone
	}
	return nil
}

func readLVMVolumes(s *session.Session, c *inventory.Cluster, e *session.Entry, st parse.StorageConfig) (volumes []parse.Volume, ok bool) {
	lvm, complete := ReadLogicalVolumes(s, c, e)
	for _, lv := range lvm.Volumes {
		if lv.Group != st.VGName {
			continue
		}
		ok = ok || st.Type == "lvm" || lv.Name == st.ThinPool
		if volume, isDisk := parse.GuestVolume(st.ID, lv.Name, lv.Size); isDisk && lv.Pool == st.ThinPool {
			volumes = append(volumes, volume)
		}
	}
	return volumes, ok && complete
}

func readZFSVolumes(s *session.Session, c *inventory.Cluster, e *session.Entry, st parse.StorageConfig) (volumes []parse.Volume, ok bool) {
	datasets, complete := ReadDatasets(s, c, e)
	for _, dataset := range datasets {
		ok = ok || dataset.Name == st.Pool
		name, isChild := strings.CutPrefix(dataset.Name, st.Pool+"/")
		if volume, isDisk := parse.GuestVolume(st.ID, name, dataset.Size()); isChild && isDisk {
			volumes = append(volumes, volume)
		}
	}
	return volumes, ok && complete
}

// A volumeIndex holds the volumes of one storage that guest configurations refer to.
type volumeIndex struct {
	byName map[string]parse.GuestDisk
	// attached lists, by node, the names in the current configurations.
	attached map[string][]string
}

func configuredVolumes(s *session.Session, c *inventory.Cluster, storage string) volumeIndex {
	type key struct {
		cluster *inventory.Cluster
		storage string
	}
	index, _ := session.Once(s, key{c, storage}, func() (volumeIndex, error) {
		index := volumeIndex{byName: map[string]parse.GuestDisk{}, attached: map[string][]string{}}
		for _, config := range c.Configs {
			for _, snapshot := range config.Snapshots {
				index.add(storage, snapshot.Settings)
			}
			index.attached[config.Node] = append(index.attached[config.Node], index.add(storage, config.Current)...)
		}
		return index, nil
	})
	return index
}

func (index volumeIndex) add(storage string, settings parse.GuestSettings) (names []string) {
	for _, disk := range slices.Concat(settings.Disks, []parse.GuestDisk{{Volume: settings.VMState}}) {
		if name, onStorage := strings.CutPrefix(disk.Volume, storage+":"); onStorage && disk.Kind != parse.DiskCDROM {
			index.byName[path.Base(name)] = disk
			names = append(names, path.Base(name))
		}
	}
	return names
}

// confirm reports whether a listing agrees with the configurations, and completes it from
// them. A volume that looks missing or orphaned is left to Proxmox, which also knows its age
// and the base image of a linked clone.
func (index volumeIndex) confirm(volumes []parse.Volume, node string, shared bool) bool {
	listed := map[string]bool{}
	for i, volume := range volumes {
		disk := index.byName[volume.Name]
		_, location, _ := strings.Cut(volume.Volume, ":")
		linkedClone := strings.HasSuffix(disk.Volume, "/"+location)
		if disk.Volume != volume.Volume && !linkedClone {
			return false
		}
		listed[volume.Name] = true
		volumes[i].Volume = disk.Volume
		volumes[i].Size = cmp.Or(volume.Size, disk.SizeBytes)
	}
	for owner, names := range index.attached {
		if (shared || owner == node) && slices.ContainsFunc(names, func(name string) bool { return !listed[name] }) {
			return false
		}
	}
	show.Sort(volumes, func(a, b parse.Volume) int { return strings.Compare(a.Volume, b.Volume) })
	return true
}
