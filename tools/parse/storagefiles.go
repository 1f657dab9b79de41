package parse

import (
	"cmp"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// StorageFiles is the listing of a directory storage's dump and images directories.
type StorageFiles struct {
	HasDump, HasImages bool
	// Unusual is set when an entry, such as a symbolic link, needs Proxmox to interpret it.
	Unusual bool

	dump, images []storageFile
}

type storageFile struct {
	name     string // relative to dump or images
	size     int64
	modified time.Time // with the UTC offset that the node had then
}

var storageFileLine = regexp.MustCompile(
	`^([a-zA-Z]) (\d{1,18}) (\d{1,11}) ([+-]\d{4}) (?:/var/lib/vz|/mnt/pve/[^/]+)/(dump|images)(?:/(.+))?$`)

// ParseStorageFiles reads the output of local-files and storage-files:
//
//	f 183500 1795746660 +0100 /var/lib/vz/dump/vzdump-lxc-101-2026_11_27-03_30_01.tar.zst
func ParseStorageFiles(out []byte) (StorageFiles, []Note, error) {
	var files StorageFiles
	if len(out) > 0 && out[len(out)-1] != '\n' {
		return files, nil, errors.New("storage files: the last line is truncated")
	}
	notes, err := checkLines("storage files", "TYPE SIZE TIME OFFSET PATH", out, func(line string) bool {
		m := storageFileLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		offset, err := time.ParseInLocation("-0700", m[4], time.UTC)
		if err != nil {
			return false
		}
		files.add(m[1], m[5], storageFile{m[6], *parseInt(m[2]), time.Unix(*parseInt(m[3]), 0).In(offset.Location())})
		return true
	})
	return files, notes, err
}

func (f *StorageFiles) add(fileType, directory string, file storageFile) {
	switch {
	case fileType != "f" && fileType != "d":
		f.Unusual = true
	case file.name == "" && directory == "dump":
		f.HasDump = true
	case file.name == "":
		f.HasImages = true
	case directory == "images":
		f.images = append(f.images, file)
	case fileType == "f":
		f.dump = append(f.dump, file)
		renamed := archiveExtension.MatchString(file.name) && !standardArchive.MatchString(file.name)
		f.Unusual = f.Unusual || renamed
	}
}

const archiveFormats = `\.(tgz|(?:tar|vma)(?:\.(?:gz|lzo|zst|bz2))?)$`

var (
	archiveExtension = regexp.MustCompile(archiveFormats)
	standardArchive  = regexp.MustCompile(`^vzdump-(lxc|openvz|qemu)-([1-9]\d{2,8})-(\d{4}_\d\d_\d\d-\d\d_\d\d_\d\d)` + archiveFormats)
	imageFile        = regexp.MustCompile(`^(\d+)/[^/]+\.(raw|qcow2|vmdk|subvol)$`)
)

// HasNotes reports whether any archive has a notes file.
func (f StorageFiles) HasNotes() bool {
	return slices.ContainsFunc(f.dump, func(file storageFile) bool { return path.Ext(file.name) == ".notes" })
}

// NotesExceed reports whether the notes files together are larger than limit bytes.
func (f StorageFiles) NotesExceed(limit int64) bool {
	for _, file := range f.dump {
		if path.Ext(file.name) != ".notes" {
			continue
		}
		if limit -= file.size; limit < 0 {
			return true
		}
	}
	return false
}

// Archives returns the backups as Proxmox lists them. notes come from ArchiveNotes. The time
// in an archive's name is local; without a zone, the file's own UTC offset is used.
func (f StorageFiles) Archives(storage string, notes map[string]string, zone *time.Location) []Archive {
	exists := map[string]bool{}
	for _, file := range f.dump {
		exists[file.name] = true
	}
	archives := []Archive{}
	for _, file := range f.dump {
		m := standardArchive.FindStringSubmatch(file.name)
		if m == nil {
			continue
		}
		archive := Archive{
			Volume: storage + ":backup/" + file.name, Type: guestKinds[m[1]], VMID: guestNumber(parseInt(m[2])), Format: m[4],
			Size: &file.size, Notes: notes[file.name], Protected: exists[file.name+".protected"],
		}
		if created, err := time.ParseInLocation("2006_01_02-15_04_05", m[3], cmp.Or(zone, file.modified.Location())); err == nil {
			archive.Created = new(created.UTC())
		}
		archives = append(archives, archive)
	}
	sortRows(archives, func(a, b Archive) int { return strings.Compare(a.Volume, b.Volume) })
	return archives
}

// Volumes returns the disk images. Only a raw image's file size is the size of the disk.
func (f StorageFiles) Volumes(storage string) []Volume {
	var volumes []Volume
	for _, file := range f.images {
		m := imageFile.FindStringSubmatch(file.name)
		if m == nil {
			continue
		}
		volume := Volume{Volume: storage + ":" + file.name, Name: path.Base(file.name), VMID: guestNumber(parseInt(m[1]))}
		if m[2] == "raw" {
			volume.Size = &file.size
		}
		volumes = append(volumes, volume)
	}
	return volumes
}

// GuestVolume describes a logical volume or dataset if its name is that of a guest's disk.
func GuestVolume(storage, name string, size *int64) (Volume, bool) {
	owner := volumeOwner(name)
	return Volume{Volume: storage + ":" + name, Name: name, VMID: owner, Size: size}, owner != nil && !strings.Contains(name, "/")
}

var archiveNotesLine = regexp.MustCompile(`^(?:/var/lib/vz|/mnt/pve/[^/]+)/(dump/)?(.+?)\.notes:(.*)$`)

// ArchiveNotes reads the output of the notes commands, by archive file name. Notes beside the
// dump directory belong to no archive.
func ArchiveNotes(out []byte) (map[string]string, []Note, error) {
	byArchive := map[string]string{}
	notes, err := checkLines("archive notes", "ARCHIVE.notes:TEXT", out, func(line string) bool {
		m := archiveNotesLine.FindStringSubmatch(line)
		if m != nil && m[1] != "" {
			byArchive[m[2]] = m[3]
		}
		return m != nil
	})
	return byArchive, notes, err
}
