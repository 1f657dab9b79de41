package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/storages"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// BackupList is the answer of list_backups: every guest with its newest archive,
// failing ones first; archives by guest, the newest first; and the storages, read
// or not.
type BackupList struct {
	show.Answer
	Guests     []model.GuestBackup `json:"guests"`
	MoreGuests int                 `json:"more_guests,omitempty"`
	show.Page
	Items        []model.Archive     `json:"items"`
	Storages     []model.ReadStorage `json:"storages"`
	MoreStorages int                 `json:"more_storages,omitempty"`
	judge.Found

	newestOnly bool // the table shows one archive of each guest on each storage
}

// shownArchives returns the rows of the table, and a note that says how to see the others.
func (l *BackupList) shownArchives() ([]model.Archive, string) {
	if !l.newestOnly {
		return l.Items, l.Page.Note("archives")
	}
	type series struct {
		cluster, storage string
		vmid             int
	}
	seen := map[series]bool{}
	var newest []model.Archive
	for _, a := range l.Items {
		if key := (series{a.Cluster, a.Storage, model.ValueOr(a.VMID, 0)}); !seen[key] {
			seen[key] = true
			newest = append(newest, a)
		}
	}
	if len(newest) == len(l.Items) {
		return l.Items, l.Page.Note("archives")
	}
	return newest, fmt.Sprintf("The newest %d of %d archives. For more, give a guest, --since or --limit.", len(newest), len(l.Items))
}

// Tables shows the backups to people.
func (l *BackupList) Tables() []show.Table {
	rows, note := l.shownArchives()
	guest := func(a model.Archive) string {
		return show.If(a.VMID != nil, show.Guest(a.Type, model.ValueOr(a.VMID, 0), a.Guest))
	}
	archives := column.Table("Archives", rows, column.List[model.Archive]{
		{Name: "guest", Value: guest}, {Name: "created_at", Header: "created"}, {Name: "size_bytes", Header: "size"},
		{Name: "storage"}, {Name: "format"}, {Name: "protected"}, {Name: "verified"}, {Name: "volume"},
		{Name: "notes", Value: func(a model.Archive) string {
			owner := map[string]string{model.OwnerGone: "guest no longer exists", model.OwnerOther: "belongs to another guest", model.OwnerUnknown: "owner unknown"}[a.Owner]
			return show.Join("; ", owner, show.If(a.Encrypted && a.Useless == "", "encrypted"),
				show.If(a.Useless != "", "cannot be restored: "+a.Useless), strings.ReplaceAll(a.Notes, "\n", " / "))
		}},
	}).Noted(note)
	guests := model.BackupTable(l.Guests).Noted(show.If(l.MoreGuests > 0, show.More(l.MoreGuests, "guests; --limit 500 shows all")))
	guests.Title = cmp.Or(l.InShort, show.Many(l.Total, "archive")+" found.")
	return l.Below(guests, archives, model.StorageTable(l.Storages, 0))
}

// archivesInShort sums up the archives that a filter chose from some storages.
func archivesInShort(rows []model.Archive, storages []model.ReadStorage) string {
	var read, unread []string
	for _, st := range storages {
		if st.Read {
			read = show.AppendOnce(read, show.ID(st.Storage))
		} else {
			unread = show.AppendOnce(unread, show.Join(" on ", show.ID(st.Storage), st.Node))
		}
	}
	guests, newest := map[string]bool{}, ""
	for _, a := range rows {
		if a.VMID != nil {
			guests[fmt.Sprint(a.Cluster, "/", *a.VMID)] = true
		}
		newest = max(newest, a.CreatedAt)
	}
	var text string
	switch {
	case len(rows) > 0:
		text = fmt.Sprintf("%s of %s on %s", show.Many(len(rows), "archive"), show.Many(len(guests), "guest"), show.Few(read))
		text = show.Join("; the newest is from ", text, newest) + "."
	case len(read) > 0:
		text = "No matching archive on " + show.Few(read) + "."
	case len(unread) == 0:
		text = "No backup storage matches."
	}
	if len(unread) > 0 {
		text = show.Join(" ", text, "Not read: "+show.Few(unread)+".")
	}
	return text
}

type listBackupsIn struct {
	toolkit.Common
	toolkit.Listed
	Guest   inventory.Text `json:"guest,omitempty" help:"one guest: VMID or exact name" pos:"true"`
	Storage string         `json:"storage,omitempty" help:"only this backup storage"`
	Node    string         `json:"node,omitempty" help:"only storages available on this node"`
	Since   string         `json:"since,omitempty" help:"such as 7d or yesterday"`
}

// ListBackupsTool is the tool list_backups.
var ListBackupsTool = toolkit.Define("list_backups", "List backup archives",
	"Lists the backups on every active storage, including Proxmox Backup Server, with date, size, protection and verification state. Use it to see what can be restored and from when. To find guests without a current backup, use backup_coverage.",
	toolkit.Policy[listBackupsIn, *BackupList]{MaxBytes: toolkit.MaxList, FirstToGo: "Findings:20 Storages:5 Items:60 Findings:3 Guests:5 Items:1"},
	toolkit.With(toolkit.Inventory(inventory.NeedCluster|inventory.NeedConfigs|inventory.NeedPools|inventory.NeedLive), func(s *session.Session, inv *inventory.Inventory, in listBackupsIn) (*BackupList, error) {
		only, at, clusters, err := lookup.GuestAndNode(inv, in.Guest, in.Node)
		if err != nil {
			return nil, err
		}
		since, err := toolkit.ParseSince(s, in.Since)
		if err != nil {
			return nil, err
		}
		out := &BackupList{Guests: []model.GuestBackup{}, Storages: []model.ReadStorage{}}
		var rows []model.Archive
		var findings []*judge.Finding
		known := in.Storage == ""
		var names []string
		reader := s
		if in.Storage != "" {
			reader = storages.FocusedOn(s, nil, in.Storage)
			defer s.Inherit(reader)
		}
		for _, r := range backupsOf(reader, inv, clusters, true) {
			// Everything is read and judged whole; what is chosen decides what is shown.
			shown := func(storage, node string) bool {
				st := r.Kept.Storage(storage)
				return (in.Storage == "" || storage == in.Storage) && (at.Wants(node) || st != nil && st.Shared && model.OnNode(*st, at.Node))
			}
			for _, st := range show.Only(r.Kept.Storages, model.HoldsBackups) {
				names = append(names, st.ID)
				if r.Kept.Storage(in.Storage) == nil && strings.EqualFold(st.ID, in.Storage) {
					in.Storage = st.ID
				}
			}
			st := r.Kept.Storage(in.Storage)
			known = known || !r.Kept.JobsRead || st != nil && model.HoldsBackups(*st)
			if only != 0 {
				r.Findings = r.About(only)
			}
			rows = append(rows, show.Only(r.Archives, func(a model.Archive) bool {
				return shown(a.Storage, a.Node) && (only == 0 || model.ValueOr(a.VMID, 0) == only)
			})...)
			out.Guests = append(out.Guests, show.Only(r.Guests, func(g model.GuestBackup) bool { return only == 0 || g.VMID == only })...)
			storages := show.Only(r.Kept.ReadStorages(), func(st model.ReadStorage) bool { return shown(st.Storage, st.Node) })
			out.Storages = append(out.Storages, storages...)
			findings = append(findings, r.Findings...)
		}
		if !known {
			hint := cmp.Or(show.DidYouMean(in.Storage, names), "list_storage --content backup lists the backup storages")
			return nil, session.Errorf(show.NotFound, "no backup storage named %s", in.Storage).WithHint("%s", hint)
		}
		if _, err := inv.Find(in.Guest); only != 0 && err != nil && len(rows) == 0 {
			return nil, session.Errorf(show.NotFound, "no guest or backup has VMID %d", only).WithHint("list_guests lists all guests")
		}
		show.Sort(out.Guests, model.CompareBackups)
		rows = slices.DeleteFunc(rows, func(a model.Archive) bool { return a.Created != nil && a.Created.Before(since) })
		if in.Storage != "" || in.Node != "" || in.Since != "" {
			out.InShort = archivesInShort(rows, out.Storages)
		}
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		out.newestOnly = s.Env.Uncut && !s.Detailed && only == 0 && in.Since == "" && in.Offset == 0 && in.Limit > toolkit.MostRowsPerPage
		out.Findings = judge.Findings(findings...)
		if toolkit.InBrief(s) {
			show.Without(out.Items, "notes", "type", "age_s")
			for i := range out.Guests {
				out.Guests[i].Brief()
			}
			show.Without(out.Guests, "node", "interval_s", "copies", "survives_node_loss", "verified_at", "promises", "passed", "excluded_volumes")
		}
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "storage", "format") // the volume's name has them
			show.Without(out.Guests, "type")
			if only == 0 {
				show.Without(out.Guests, "covered", "covered_reason", "jobs", "newest_age_s", "newest_storage")
			}
		}
		if in.Offset > 0 {
			out.MoreGuests, out.Guests = len(out.Guests), []model.GuestBackup{}
		}
		return out, nil
	}))
