package backups

import (
	"strings"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/lookup"
)

// BackupServerList is the result of backup_server_health.
type BackupServerList struct {
	show.Answer
	Servers []judge.BackupServerHealth `json:"servers"`
	judge.Found
}

type backupServerHealthIn struct {
	toolkit.Common
	Server string `json:"server,omitempty" help:"only this backup server" pos:"true"`
}

// BackupServerHealthTool is the tool backup_server_health.
var BackupServerHealthTool = toolkit.Define("backup_server_health", "Check Proxmox Backup Server",
	"Reports each Proxmox Backup Server's datastores, disks, missing, failed or overdue jobs, and when each backup group, including hosts, was last backed up and verified. For the backups of a guest, use backup_coverage.",
	toolkit.Policy[backupServerHealthIn, *BackupServerList]{MaxBytes: toolkit.MaxConcise, FirstToGo: "Servers.Groups:12 Findings:6 Servers.Groups:3"},
	func(s *session.Session, in backupServerHealthIn) (*BackupServerList, error) {
		entries, err := lookup.ChooseBackupServers(s, in.Server)
		if err != nil {
			return nil, err
		}
		var inv *inventory.Inventory
		if len(entries) > 0 {
			// The nodes only add which jobs write to the server, which must work without them.
			inv, err = collect.ReadInventoryIfAny(s.Isolated(), inventory.NeedCluster|inventory.NeedPools)
			s.Note("", err)
		}
		out := &BackupServerList{Servers: concurrent.Each(entries, func(e *session.Entry) judge.BackupServerHealth {
			return scan.BackupServer(s, toolkit.JudgeOf(s), inv, e)
		})}
		var findings []*judge.Finding
		for _, server := range out.Servers {
			findings = append(findings, server.Findings...)
			if server.State == model.Unknown && len(server.Datastores) == 0 {
				s.Incomplete() // even if the cause is a limit that a scan would only list
			}
		}
		out.Findings = judge.Findings(findings...)
		return out, nil
	})

// Sentence gives the state of each server.
func (l *BackupServerList) Sentence() string {
	if len(l.Servers) == 0 {
		return `No backup server is configured. Add backup_servers = ["HOST"] to the profile.`
	}
	return strings.Join(show.Each(l.Servers, backupServerSentence), " ")
}

func backupServerSentence(server judge.BackupServerHealth) string {
	name := "Backup server " + show.ID(server.Server)
	switch server.State {
	case model.HealthOK:
		return name + show.Either(len(server.NotChecked) == 0, " is healthy.", ": no problem found, but not everything was checked.")
	case model.HealthWarning, model.HealthCritical:
		return name + " needs attention."
	case model.Unknown:
		return name + " could not be fully checked."
	}
	return name + " is " + server.State + "."
}

// Tables shows each server's datastores and jobs.
func (l *BackupServerList) Tables() []show.Table {
	if len(l.Servers) == 0 {
		return []show.Table{{Title: l.Sentence()}}
	}
	var tables []show.Table
	for _, server := range l.Servers {
		tables = append(tables, show.TableOf(backupServerSentence(server), server.Datastores,
			"datastore state used=used_ratio free=available_bytes maintenance=maintenance_mode notes=reason").Noted(server.Notes()...))
		if len(server.Jobs) > 0 {
			tables = append(tables, show.TableOf("", server.Jobs, "datastore job() state schedule last_run=last_run_at",
				func(job judge.BackupServerJob) string {
					if job.Kind == parse.PBSGarbageCollection {
						return "garbage collection"
					}
					return string(job.Kind) + " " + job.Job
				}))
		}
		if len(server.Groups) > 0 {
			tables = append(tables, server.GroupTable(""))
		}
	}
	return l.Below(tables...)
}
