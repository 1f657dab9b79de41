package storage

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
)

// StorageList is the answer of list_storage. Totals is absent when nothing has a
// size.
type StorageList struct {
	show.Answer
	judge.Found
	show.Page
	Items  []model.Storage      `json:"items"`
	Totals *model.StorageTotals `json:"totals,omitempty"`
	model.StorageFiles
	MoreFiles int `json:"more_files,omitempty"`

	contentCommands []string // set if one storage is listed
	view            *column.View
}

// A storageRow is a storage with the colour of the worst finding about its space.
type storageRow struct {
	model.Storage
	useColour show.Colour
}

var storageColumns = column.List[storageRow]{
	{Name: "storage", Also: "name", Placement: column.Always, Value: func(s storageRow) string { return s.Storage.Storage }},
	{Name: "node", Placement: column.Always},
	{Name: "type"},
	{
		Name: "state", Also: "status", Placement: column.Always,
		Choices: []string{model.StorageActive, model.StorageInactive, model.StorageDisabled, model.StorageElsewhere, model.Unknown},
		Colour: func(s storageRow) show.Colour {
			return show.Either(s.Enabled && s.State != model.StorageElsewhere && !model.ValueOr(s.Active, false), show.Yellow, "")
		},
	},
	{
		Name: "used", Placement: column.Key, Right: true, Value: func(s storageRow) string { return usedSpace(s.Storage) },
		Size: func(s storageRow) *int64 { return s.UsedBytes }, Share: func(s storageRow) *float64 { return s.UsedRatio },
	},
	{Name: "used_ratio", Header: "use", Also: "usage full", Colour: func(s storageRow) show.Colour { return s.useColour }},
	{
		Name: "free", Also: "available", Placement: column.Key, Right: true, Value: func(s storageRow) string { return freeSpace(s.Storage) },
		Size: func(s storageRow) *int64 { return cmp.Or(s.AvailableAtMostBytes, s.AvailableBytes) },
	},
	{Name: "shared"},
	{Name: "content"},
	{Name: "notes", Partial: true, Value: func(s storageRow) string {
		return show.Join("; ", s.Reason, show.If(len(s.SharesSpaceWith) > 0, "shares space with "+strings.Join(s.SharesSpaceWith, ", ")))
	}},
	{Name: "cluster"},
	{Name: "total_bytes", Header: "size", Also: "total", Placement: column.OnRequest},
	{Name: "server", Placement: column.OnRequest},
	{Name: "path", Placement: column.OnRequest, Partial: true},
}

func plainRows(storages []model.Storage) []storageRow {
	return show.Each(storages, func(s model.Storage) storageRow { return storageRow{Storage: s} })
}

func selectStorages(view *column.View, all []model.Storage) []model.Storage {
	return show.Each(column.Select(storageColumns, view, plainRows(all)), func(s storageRow) model.Storage { return s.Storage })
}

// ContentCommands are those that show what fills a storage.
func ContentCommands(s *session.Session, storage model.Storage) (lines []string) {
	if c := storage.Config; c != nil && c.Type == "zfspool" {
		lines = append(lines, toolkit.CommandLine(s, "datasets", c.Pool))
	} else if slices.Contains(storage.Content, "images") || slices.Contains(storage.Content, "rootdir") {
		lines = append(lines, toolkit.CommandLine(s, "settings", "storages", storage.Storage))
	}
	if slices.Contains(storage.Content, "backup") {
		lines = append(lines, toolkit.CommandLine(s, "list-backups")+" --storage "+judge.Pasted(storage.Storage))
	}
	return lines
}

// storagesInShort says which storage is fullest, where most is free, and which cannot be
// used. Where only the size and the use are known, less than the rest may be free.
func storagesInShort(rows []model.Storage) string {
	if len(rows) == 0 {
		return "No storages found."
	}
	var out []string
	full, free, most, about := "", "", int64(-1), ""
	used := -1.0
	for _, r := range rows {
		name := show.ID(r.Storage) + show.If(r.Node != "", " on "+show.ID(r.Node))
		if r.Enabled && r.Active != nil && !*r.Active {
			out = append(out, name)
			continue
		}
		if r.UsedRatio != nil && *r.UsedRatio > used {
			full, used = name, *r.UsedRatio
		}
		left, word := r.AvailableBytes, ""
		if left == nil && r.TotalBytes != nil && r.UsedBytes != nil {
			left, word = show.Ptr(*r.TotalBytes-*r.UsedBytes), "at most "
		}
		if left != nil && *left > most && r.Reason == "" { // else it may be read-only, or lack a disk
			free, most, about = name, *left, word
		}
	}
	use := "Usage is unknown."
	measured := show.Only(rows, func(r model.Storage) bool { return r.UsedRatio != nil })
	if full != "" && full == free && isOneStorage(measured) {
		use = fmt.Sprintf("%s: %s used, %s%s free.", show.Either(measured[0].Shared, show.ID(measured[0].Storage), full), show.Percent(&used), about, show.Size(&most))
	} else if full != "" {
		use = fmt.Sprintf("Fullest: %s, %s used. ", full, show.Percent(&used))
		use += show.Either(free == "", "None is known to have free space.", fmt.Sprintf("Most free: %s, %s%s.", free, about, show.Size(&most)))
	}
	return show.Join(" ", show.If(len(out) > 0, "Inactive: "+show.SomeOf(out, "storage")+"."), use)
}

// isOneStorage reports whether there is only one row, or several views of one shared storage.
func isOneStorage(rows []model.Storage) bool {
	isAnother := func(r model.Storage) bool {
		return !r.Shared || r.Storage != rows[0].Storage || r.Cluster != rows[0].Cluster
	}
	return !slices.ContainsFunc(rows[1:], isAnother)
}

// screenRows has one row for a shared storage, unless its nodes see it differently.
func (l *StorageList) screenRows() (rows []storageRow) {
	colours := toolkit.Colours{}
	for _, f := range l.Findings {
		if f.Code == "STORAGE_FULL" {
			colours.Add(f.Subject, f)
		}
	}
	for _, same := range show.Groups(l.Items, func(s model.Storage) [6]string {
		return [6]string{s.Cluster, s.Storage, show.If(!s.Shared, s.Node), s.State, s.Reason, usedSpace(s)}
	}) {
		row := storageRow{same[0], colours[model.StorageSubject(same[0].Cluster, same[0].Node, same[0].Storage, same[0].Shared)]}
		if len(same) > 1 {
			row.Node = show.Many(len(same), "node")
		}
		rows = append(rows, row)
	}
	return rows
}

func usedSpace(s model.Storage) string { return show.Memory(s.UsedBytes, s.TotalBytes) }

func (l *StorageList) Tables() []show.Table {
	t := column.Show(storageColumns, l.view, l.InShort, l.screenRows()).Noted(toolkit.PageNote(l.Page, "rows"))
	if c := l.Totals; c != nil {
		sum := fmt.Sprintf("%s used on %s (shared space counted once)", show.Memory(&c.UsedBytes, &c.TotalBytes), show.Many(c.Counted, "storage"))
		t = t.Noted(show.Join("; not counted: ", sum, strings.Join(show.IDs(c.NotCounted), ", ")))
	}
	if slices.ContainsFunc(l.Items, func(s model.Storage) bool { return s.AvailableAtMostBytes != nil }) {
		t = t.Noted("≤: Proxmox reports only size and usage, and a part of the rest may be reserved.")
	}
	tables := []show.Table{model.StorageServerTable(model.StorageServers(l.Items)), l.FileTable().Noted(show.More(l.MoreFiles, "files"))}
	if l.view.Selects() || l.view.HasColumns() { // the question is about the storages themselves
		tables = nil
	}
	tables = append(tables, show.Table{}.NotedCommand("What fills it", l.contentCommands...))
	return append(l.Below(t), show.Only(tables, func(t show.Table) bool { return len(t.Rows)+len(t.Notes) > 0 })...)
}

func freeSpace(s model.Storage) string {
	if s.AvailableAtMostBytes != nil {
		return "≤" + show.Size(s.AvailableAtMostBytes)
	}
	return show.Size(s.AvailableBytes)
}

type listStorageIn struct {
	toolkit.Common
	toolkit.Listed
	Storage string `json:"storage,omitempty" help:"only this storage"`
	Node    string `json:"node,omitempty" help:"only on this node"`
	Content string `json:"content,omitempty" help:"only storages that allow this content type" enum:"backup,images,rootdir,iso,vztmpl,snippets,import"`
}

// ListStorageTool is the tool list_storage.
var ListStorageTool = toolkit.Define("list_storage", "List storages and free space",
	"Lists each Proxmox storage with its type, content, state, usage, free space, server and export, and says why one is inactive. "+
		"With storage, or content iso or vztmpl, it also lists ISO images and templates. "+
		"For disks and pools, use storage_health; for growth, usage_history; for its disks and users, get_settings.",
	toolkit.Policy[listStorageIn, *StorageList]{MaxBytes: toolkit.MaxList, Columns: column.Describe(storageColumns, "storage")},
	toolkit.With(toolkit.Inventory(inventory.NeedCluster|inventory.NeedConfigs), func(s *session.Session, inv *inventory.Inventory, in listStorageIn) (*StorageList, error) {
		at, clusters, err := inv.Narrow(in.Node)
		if err != nil {
			return nil, err
		}
		if in.Storage != "" {
			if in.Storage, err = inv.StorageID(in.Storage); err != nil {
				return nil, err
			}
		}
		out := &StorageList{view: in.View()}
		var rows []model.Storage
		var findings []*judge.Finding
		j := toolkit.JudgeOf(s)
		for _, c := range clusters {
			if !c.Has(inventory.NeedCluster) {
				continue
			}
			offlineStoragesOf(s, c, at.Wants)
			v := ViewOf(s, inv, c, at.Wants, Space...)
			mine := slices.DeleteFunc(judge.StorageRows(v, in.Node != "" || in.Storage != "", !toolkit.InBrief(s)), func(r model.Storage) bool {
				return in.Storage != "" && r.Storage != in.Storage || !at.Wants(r.Node) && r.Node != "" ||
					in.Content != "" && !slices.Contains(r.Content, in.Content)
			})
			mine = selectStorages(out.view, mine)
			rows = append(rows, mine...)
			files := FileQuery{content: in.Content, requested: in.Storage != "" || slices.Contains(templateContent, in.Content)}
			if files.requested || in.Content == "" && (s.Detailed || s.Env.Uncut) {
				AddFiles(s, c, mine, files, &out.StorageFiles)
			}
			findings = append(findings, j.StorageFindings(v, mine)...)
		}
		rows = selectStorages(out.view, rows) // which orders those of several clusters
		if len(clusters) == 1 {
			out.Totals = model.TotalsOf(rows)
		}
		if in.Storage != "" && len(rows) == 0 && !out.view.Filters() {
			return nil, session.Errorf(show.NotFound, "storage %s does not match the other filters", in.Storage).WithHint("omit node and content")
		}
		if in.Storage != "" && len(rows) > 0 {
			out.contentCommands = ContentCommands(s, rows[0])
		}
		out.InShort = storagesInShort(rows)
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		column.Record(storageColumns, out.view, plainRows(out.Items))
		out.Findings = judge.Findings(findings...)
		if toolkit.ForModel(s, in.Limit) {
			show.Without(out.Items, "used_bytes") // the ratio tells it
		}
		return out, nil
	}))

// offlineStorages says that a part is unknown because nodes are not seen.
func offlineStoragesOf(s *session.Session, c *inventory.Cluster, wanted func(node string) bool) {
	if !model.Quorate(c.State) {
		inventory.MissOfflineNodes(s, c, "")
		return
	}
	for _, n := range c.Nodes() {
		if wanted(n) && model.Offline(c.State, n) {
			s.Miss(n, session.NodeOffline(n))
		}
	}
}

// Space are the components that tell of storages what pvestatd does not: what is
// free, and whether a disk is missing.
var Space = []string{model.ComponentThin, model.ComponentFilesystem}

// ViewOf reads what the checks of a cluster's storages need.
func ViewOf(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster, wanted func(node string) bool, kinds ...string) judge.StorageView {
	return judge.StorageView(storages.Read(s, inv, c, wanted, kinds...))
}
