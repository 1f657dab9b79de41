package storages

import (
	"path"
	"slices"

	"pvelens/tools/collect/backupjobs"
	"pvelens/tools/collect/ceph"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// ReadTemplateFiles lists the ISO images and container templates of a storage on a node where it is
// active. With usePerl, Proxmox lists a storage whose directories cannot be read directly.
func ReadTemplateFiles(s *session.Session, c *inventory.Cluster, node string, st parse.StorageConfig, usePerl bool) ([]parse.TemplateFile, error) {
	e, err := backupjobs.ReachStorage(s, c, st, node)
	if err != nil {
		return nil, err
	}
	if err := ceph.CheckAnswers(s, c, st); err != nil {
		return nil, err
	}
	files, err := readTemplateDirectory(s, c, e, node, st)
	if err != nil && usePerl && session.AsError(err).Code != show.Timeout && session.CauseOf(err) != show.CauseStorageInactive {
		if err := checkSafeToList(s, e, st); err != nil {
			return nil, err
		}
		return session.Hear(s, e, "content", parse.TemplatesOfContent, node, st.ID)
	}
	return files, err
}

// readTemplateDirectory lists a storage with the standard layout.
func readTemplateDirectory(s *session.Session, c *inventory.Cluster, e *session.Entry, node string, st parse.StorageConfig) ([]parse.TemplateFile, error) {
	unusual := session.Errorf(show.Unsupported, "only Proxmox can list its directories")
	var listing parse.TemplateFiles
	var err error
	switch directory := path.Clean(st.Path); {
	case !slices.Contains([]string{"dir", "btrfs", "nfs", "cifs", "cephfs"}, st.Type), len(st.ContentDirs) > 0:
		return nil, unusual
	case directory == "/var/lib/vz":
		listing, err = session.Hear(s, e, "local-templates", parse.ParseTemplateFiles)
	case directory == "/mnt/pve/"+st.ID:
		mount := model.MountOf(inventory.ReadMounts(s, c, node), directory)
		needsMount := st.Type != "dir" && st.Type != "btrfs" || st.MustBeMounted != ""
		if mount == nil || mount.Type == "autofs" || needsMount && mount.Target != directory {
			return nil, session.Errorf(show.HostUnreachable, "it is not known to be mounted").WithCause(show.CauseStorageInactive)
		}
		listing, err = session.Hear(s, e, "storage-templates", parse.ParseTemplateFiles, st.ID)
	default:
		return nil, unusual
	}
	if err == nil && listing.Linked {
		return nil, unusual
	}
	return listing.Files, err
}
