package tools

import (
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/scan"
	"pvelens/tools/show"
)

// backupServerTasks counts the list as rotated, because its older parts are compressed and not read.
func backupServerTasks(s *ask.Session, e *ask.Entry) estate.TaskFacts {
	v := estate.TaskFacts{Node: estate.HostName(e.Dest), Now: s.Judged, Rotated: true}
	ask.Together(
		func() {
			list := ask.Tell(s, e, "pbs-tasks", parse.PBSTaskList)
			v.Tasks, v.NotRead = list.Value, list.Why
		},
		func() {
			if proc, err := ask.Hear(s, e, "node-proc", parse.ParseNodeProc); err == nil && proc.Uptime != nil {
				v.Boot = s.Begun.Add(-time.Duration(*proc.Uptime) * time.Second).Unix()
			}
		},
	)
	return v
}

// backupServerComponents returns the disks, pools and filesystems, or only those of one kind.
func backupServerComponents(s *ask.Session, e *ask.Entry, kind string) []judge.StorageComponent {
	kinds := show.Only([]string{estate.ComponentZPool, estate.ComponentDisk, estate.ComponentFilesystem}, func(k string) bool { return kind == "" || k == kind })
	if len(kinds) == 0 {
		return nil
	}
	sites := map[string]estate.StorageSite{estate.HostName(e.Dest): s.HostStorage(e, kinds...)}
	rows := judgeOf(s).StorageComponents(judge.StorageView{Now: s.Judged, Sites: sites})
	for i, row := range rows {
		if row.Kind == estate.ComponentDisk || row.BlamesDisk() {
			rows[i].AddSerials(s.DiskSerials(e))
		}
	}
	return rows
}

func addBackupServers(s *ask.Session, result *scan.Result, r *judge.Report) {
	r.BackupServers = result.BackupServers()
	quiet, hosts := s.Isolated(), hostChoice{inv: result.Inv, servers: s.BackupServers} // the scan has recorded the gaps
	for _, facts := range fromBackupServers(quiet, hosts, (*ask.Session).BackupServerUpdates) {
		row, _ := judgeOf(s).NodeUpdatesOf(facts)
		r.Updates = append(r.Updates, row)
	}
	for _, disks := range fromBackupServers(quiet, hosts, func(s *ask.Session, e *ask.Entry) []judge.StorageComponent {
		return backupServerComponents(s, e, estate.ComponentDisk)
	}) {
		r.Disks = append(r.Disks, show.Only(disks, func(disk judge.StorageComponent) bool { return disk.Name != "all" })...)
	}
}

// statusOfScan summarises a scan. Without nodes, the overview is about the backup servers.
func statusOfScan(s *ask.Session, result *scan.Result) *judge.Status {
	status := result.Status(s)
	mentionHandshakes(status, result)
	dateOutages(s, status, result)
	if len(s.Nodes) > 0 {
		return status
	}
	var groups, usage []string
	for _, server := range result.BackupServers() {
		groups = append(groups, server.GroupSummary())
		for _, store := range server.Datastores {
			usage = append(usage, show.If(store.UsedRatio != nil, show.ID(store.Datastore)+" on "+show.ID(server.Server)+" at "+show.Percent(store.UsedRatio)))
		}
	}
	for _, remark := range []judge.Remark{{About: judge.AboutBackups, Text: show.Join("; ", groups...)}, {About: judge.AboutStorage, Text: show.Join(", ", usage...)}} {
		if remark.Text != "" {
			status.Fine = append(status.Fine, remark)
		}
	}
	return status
}
