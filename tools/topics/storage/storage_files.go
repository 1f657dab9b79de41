package storage

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// templateContent are the content types of ISO images and container templates.
var templateContent = []string{"iso", "vztmpl"}

// A FileQuery says which storages' ISO images and templates to list. Listing a directory can wake
// its disk, so by default only the local storage and those that hold guest disks are read.
type FileQuery struct {
	content     string // iso or vztmpl; any other value selects both
	WithBackups bool   // also storages that hold backups, which the caller has listed already
	requested   bool   // all storages, through Proxmox where necessary
}

func (q FileQuery) wants(storage model.Storage, content string) bool {
	return slices.Contains(storage.Content, content) && (q.content == content || !slices.Contains(templateContent, q.content))
}

func (q FileQuery) mayRead(st parse.StorageConfig) bool {
	return q.requested || st.ID == "local" || model.HoldsDisks(st) || q.WithBackups && model.HoldsBackups(st)
}

// AddFiles lists the active storages among rows, which belong to one cluster.
func AddFiles(s *session.Session, c *inventory.Cluster, rows []model.Storage, q FileQuery, to *model.StorageFiles) {
	var storages []model.Storage
	for _, r := range rows {
		holdsFiles := slices.ContainsFunc(templateContent, func(content string) bool { return q.wants(r, content) })
		if !holdsFiles || r.State != model.StorageActive {
			continue
		}
		same := slices.IndexFunc(storages, func(other model.Storage) bool { return r.Shared && other.Storage == r.Storage })
		if same < 0 {
			storages = append(storages, r)
		} else if _, err := c.At(storages[same].Node); err != nil { // a shared one is read on one reachable node
			storages[same] = r
		}
	}
	for _, listed := range concurrent.Each(storages, func(r model.Storage) model.StorageFiles { return filesOf(s, c, r, q) }) {
		if listed.Files != nil && to.Files == nil {
			to.Files = []model.StorageFile{}
		}
		to.Files = append(to.Files, listed.Files...)
		to.FilesNotListed = append(to.FilesNotListed, listed.FilesNotListed...)
	}
}

func filesOf(s *session.Session, c *inventory.Cluster, r model.Storage, q FileQuery) model.StorageFiles {
	node := show.If(!r.Shared, r.Node)
	notListed := func(reason string) model.StorageFiles {
		hint := show.If(!q.requested, "; ask for this storage by name")
		return model.StorageFiles{FilesNotListed: []string{show.Join(" on ", show.ID(r.Storage), node) + ": " + reason + hint}}
	}
	if !q.mayRead(*r.Config) {
		return notListed("listing it could wake a disk")
	}
	found, err := storages.ReadTemplateFiles(s, c, r.Node, *r.Config, q.requested)
	if err != nil {
		if q.requested {
			s.Miss(r.Node, session.Wrapf(err, "the files of storage %s", show.ID(r.Storage)))
		}
		return notListed(session.AsError(err).Message)
	}
	files := []model.StorageFile{}
	for _, f := range found {
		if q.wants(r, f.Content) {
			files = append(files, model.StorageFile{
				Storage: r.Storage, Node: node, Cluster: r.Cluster, Content: f.Content, Name: show.Clean(f.Name), SizeBytes: f.Size,
			})
		}
	}
	show.Sort(files, func(a, b model.StorageFile) int {
		return cmp.Or(cmp.Compare(a.Content, b.Content), cmp.Compare(a.Name, b.Name))
	})
	return model.StorageFiles{Files: files}
}
