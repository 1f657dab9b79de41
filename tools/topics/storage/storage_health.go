package storage

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/collect/backupdata"
	"pvelens/tools/collect/ceph"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/collect/storages"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// StorageHealth is the answer of storage_health: the worst rows first. OK counts
// the rows that are well and were left out, which detail=detailed gives.
type StorageHealth struct {
	show.Answer
	Health string `json:"health"`
	show.Page
	Items []judge.StorageComponent `json:"items"`
	OK    int                      `json:"ok"`
	judge.Found

	matched []judge.StorageComponent // the rows of all pages
}

const acceptedState = "accepted"

// displayState keeps a snoozed fault from reading as healthy.
func displayState(r judge.StorageComponent) string {
	if r.Accepted() {
		return acceptedState
	}
	return r.State
}

// Sentence counts the rows by state and names those that need attention.
func (l *StorageHealth) Sentence() string {
	names := map[string][]string{}
	for _, r := range l.matched {
		state := displayState(r)
		names[state] = append(names[state], show.ID(r.Name)+" on "+show.Clean(r.Node))
	}
	var parts []string
	if critical := names[model.HealthCritical]; critical != nil {
		parts = append(parts, fmt.Sprintf("%d critical (%s)", len(critical), show.Few(critical)))
	}
	if warning := names[model.HealthWarning]; warning != nil {
		parts = append(parts, fmt.Sprintf("%s (%s)", show.Many(len(warning), "warning"), show.Few(warning)))
	}
	if accepted := names[acceptedState]; accepted != nil {
		parts = append(parts, fmt.Sprintf("%d accepted (%s)", len(accepted), show.Few(accepted)))
	}
	if unknown := len(names[model.Unknown]); unknown > 0 {
		parts = append(parts, fmt.Sprintf("%d unknown", unknown))
	}
	healthy := l.OK + len(names[model.HealthOK])
	switch {
	case parts != nil:
		return fmt.Sprintf("%s, %d healthy.", strings.Join(parts, ", "), healthy)
	case l.Health != model.HealthOK:
		return fmt.Sprintf("%d healthy, but the result is incomplete.", healthy)
	case healthy == 0:
		return "No matching disks, pools or filesystems."
	}
	return fmt.Sprintf("%d healthy, no problems found.", healthy)
}

// Tables shows disks apart from pools and filesystems, which have other columns. A disk's own
// SMART verdict is left out: "good" beside a worn disk's "critical" reads as a contradiction.
func (l *StorageHealth) Tables() []show.Table {
	var disks, others []judge.StorageComponent
	for _, r := range l.Items {
		r.State = displayState(r)
		if r.Kind == model.ComponentDisk {
			disks = append(disks, r)
		} else {
			if model.ValueOr(r.InodesRatio, 0) < 0.5 {
				r.InodesRatio = nil // rarely worth a column
			}
			others = append(others, r)
		}
	}
	diskCount := len(show.Only(l.matched, func(r judge.StorageComponent) bool { return r.Kind == model.ComponentDisk }))
	tables := []show.Table{{Title: show.If(0 < diskCount && diskCount < len(l.matched), "Disks, pools and filesystems: ") + l.Sentence()}}
	if l.Returned < l.Total {
		tables[0] = tables[0].Noted(l.Page.Note("rows"))
	}
	if disks != nil {
		temperature := func(r judge.StorageComponent) string { return show.Count(r.TemperatureC, "°C") }
		tables = append(tables, show.TableOf("Disks", disks, "state node disk=name size_bytes life_left=wear_left_ratio >temp() model serial why=reason", temperature))
	}
	if others != nil {
		tables = append(tables, show.TableOf("Pools and filesystems", others,
			"state node kind name used=used_ratio size_bytes meta=metadata_ratio inodes=inodes_ratio frag=fragmentation_ratio >scrub() why=reason", lastScan))
	}
	return l.Below(tables...)
}

// lastScan describes a pool's last or running scrub or resilver.
func lastScan(r judge.StorageComponent) string {
	switch {
	case r.ScanRatio != nil:
		return r.Scan + ", " + show.Percent(r.ScanRatio) + " done"
	case r.Scrubbed():
		return show.Elapsed(r.ScanAgeS) + " ago"
	case r.ScanAgeS != nil:
		return r.Scan + " " + show.Elapsed(r.ScanAgeS) + " ago"
	}
	return r.Scan
}

type storageHealthIn struct {
	toolkit.Common
	toolkit.Listed
	Node string `json:"node,omitempty" help:"one node or backup server" pos:"true"`
	Kind string `json:"kind,omitempty" help:"only this kind of component" enum:"zpool,thin-pool,disk,filesystem,storage,ceph"`
}

// StorageHealthTool is the tool storage_health.
var StorageHealthTool = toolkit.Define("storage_health", "Check disk and pool health",
	"Reports the health of disks (SMART, wear, temperature, serial number), ZFS pools, RAID arrays, LVM thin pools, Ceph and node filesystems, worst first. "+
		"Without kind, node or detail, healthy ones are only counted. Disks in standby are not woken. "+
		"For free space per storage, use list_storage.",
	toolkit.Policy[storageHealthIn, *StorageHealth]{MaxBytes: toolkit.MaxConcise},
	func(s *session.Session, in storageHealthIn) (*StorageHealth, error) {
		hosts, err := lookup.ChooseHosts(s, inventory.NeedCluster|inventory.NeedConfigs, in.Node)
		if err != nil {
			return nil, err
		}
		inv := hosts.Inv
		at, clusters, err := inv.Narrow(hosts.Node)
		if err != nil {
			return nil, err
		}
		all := in.Kind == ""
		rows := slices.Concat(concurrent.Each(clusters, func(c *inventory.Cluster) (rows []judge.StorageComponent) {
			inventory.MissOfflineNodes(s, c, in.Node)
			v := ViewOf(s, inv, c, at.Wants, show.Either(all, allComponents, []string{in.Kind})...)
			// A pool that was not imported is in no list of pools, and a share in none of filesystems.
			rows = show.Only(toolkit.JudgeOf(s).TroubledStorages(v), func(r judge.StorageComponent) bool { return all || r.Kind == in.Kind })
			if all || in.Kind == model.ComponentCeph {
				rows = append(rows, cephOf(s, inv, c)...)
			}
			rows = append(rows, toolkit.JudgeOf(s).StorageComponents(v)...)
			AddSerials(s, c, rows)
			return rows
		})...)
		rows = append(rows, slices.Concat(lookup.FromBackupServers(s, hosts, func(s *session.Session, e *session.Entry) []judge.StorageComponent {
			rows := BackupServerComponents(s, e, in.Kind)
			if all || in.Kind == model.ComponentStorage {
				rows = append(rows, toolkit.JudgeOf(s).UnavailableDatastores(backupdata.ReadDatastoreMounts(s, e))...)
			}
			return rows
		})...)...)
		out := &StorageHealth{Health: judge.SortComponents(rows)}
		out.Findings = judge.Findings(judge.FindingsOf(rows)...)
		if out.Health == model.HealthOK && !s.IsComplete() {
			out.Health = model.Unknown
		}
		if toolkit.InBrief(s) {
			if in.Kind == "" && in.Node == "" && !toolkit.Uncut(s, in.Limit) {
				total := len(rows)
				rows = slices.DeleteFunc(rows, func(r judge.StorageComponent) bool { return displayState(r) == model.HealthOK })
				out.OK = total - len(rows)
			}
			for i := range rows {
				whole := rows[i]
				rows[i].Brief()
				rows[i].TemperatureC = whole.TemperatureC
				if s.Env.Uncut {
					rows[i].Model = whole.Model
				}
			}
		}
		out.matched = rows
		out.Items, out.Page = show.Cut(rows, in.Offset, in.Limit)
		return out, nil
	})

// allComponents are what a node is asked for.
var allComponents = []string{model.ComponentZPool, model.ComponentThin, model.ComponentDisk, model.ComponentFilesystem}

// cephOf judges the cluster's own Ceph, where it has one.
func cephOf(s *session.Session, inv *inventory.Inventory, c *inventory.Cluster) []judge.StorageComponent {
	node, h := ceph.ReadHealthWithOSDs(s, c)
	switch {
	case h.Ok:
		return []judge.StorageComponent{toolkit.JudgeOf(s).Ceph(inv.Label(c), node, *h.Value)}
	case h.Why != "":
		return []judge.StorageComponent{{Kind: model.ComponentCeph, Name: "ceph", Node: node, Cluster: inv.Label(c), State: model.Unknown, Reason: h.Why}}
	}
	return nil
}

// BackupServerComponents returns the disks, pools and filesystems, or only those of one kind.
func BackupServerComponents(s *session.Session, e *session.Entry, kind string) []judge.StorageComponent {
	kinds := show.Only([]string{model.ComponentZPool, model.ComponentDisk, model.ComponentFilesystem}, func(k string) bool { return kind == "" || k == kind })
	if len(kinds) == 0 {
		return nil
	}
	sites := map[string]model.StorageSite{model.HostName(e.Dest): storages.ReadHost(s, e, kinds...)}
	rows := toolkit.JudgeOf(s).StorageComponents(judge.StorageView{Now: s.Judged, Sites: sites})
	for i, row := range rows {
		if row.Kind == model.ComponentDisk || row.BlamesDisk() {
			rows[i].AddSerials(nodestatus.ReadDiskSerials(s, e))
		}
	}
	return rows
}

// AddSerials adds serial numbers to the rows of a cluster's disks, and to findings about disks.
func AddSerials(s *session.Session, c *inventory.Cluster, rows []judge.StorageComponent) {
	var nodes []string
	for _, r := range rows {
		if r.Kind == model.ComponentDisk || r.BlamesDisk() {
			nodes = show.AppendOnce(nodes, r.Node)
		}
	}
	serials := concurrent.By(nodes, func(node string) []parse.DiskSerial {
		e, err := c.At(node)
		if err != nil {
			return nil
		}
		return nodestatus.ReadDiskSerials(s, e)
	})
	for i, r := range rows {
		rows[i].AddSerials(serials[r.Node])
	}
}
