package pvesettings

import (
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The topics that are no more than their files.
var (
	HA = clusterFiles.topic("",
		sectionFile{name: "ha/resources.cfg", kind: kindHAResource},
		sectionFile{name: "ha/groups.cfg", kind: kindHAGroup},
		sectionFile{name: "ha/rules.cfg", kind: kindHARule},
	)
	Mappings = clusterFiles.topic("",
		sectionFile{name: "mapping/pci.cfg", kind: kindPCIMapping},
		sectionFile{name: "mapping/usb.cfg", kind: kindUSBMapping},
		directoryMappings,
	)
	CPUModels     = clusterFiles.topic("", sectionFile{name: "virtual-guest/cpu-models.conf", kind: kindCPUModel})
	MetricServers = serviceFiles.topic(privateFiles, sectionFile{name: "status.cfg", kind: "metric server"})
	Realms        = serviceFiles.topic(privateFiles, sectionFile{
		name: "domains.cfg", kind: "realm",
		builtIn: []pveconfig.Part{builtIn("pam", "pam"), builtIn("pve", "pve")},
	})
	Notifications = serviceFiles.topic(privateFiles+" Whether a target delivers was not tested.", sectionFile{
		name: "notifications.cfg", kind: "target", kinds: map[string]settings.Kind{"matcher": "matcher"},
		builtIn: []pveconfig.Part{
			builtIn("sendmail", "mail-to-root", "mailto-user", "root@pam"),
			builtIn("matcher", "default-matcher", "mode", "all", "target", "mail-to-root"),
		},
	})
	SDN = serviceFiles.topic("These are the saved settings, which may not have been applied yet. Route maps and prefix lists are not read.",
		sectionFile{name: "sdn/zones.cfg", kind: kindZone},
		sectionFile{name: "sdn/vnets.cfg", kind: kindVNet},
		sectionFile{name: "sdn/subnets.cfg", kind: kindSubnet},
		sectionFile{name: "sdn/controllers.cfg", kind: kindController},
		sectionFile{name: "sdn/fabrics.cfg", kind: kindFabric},
		sectionFile{name: "sdn/ipams.cfg", kind: kindIPAM},
		sectionFile{name: "sdn/dns.cfg", kind: kindDNSServer},
	)
)

const privateFiles = "Passwords and tokens in /etc/pve/priv are not read, so it is unknown whether they are set."

const (
	datacenterFile = "/etc/pve/datacenter.cfg"
	vzdumpFile     = "/etc/vzdump.conf"
)

// Datacenter reads the options of each cluster, and works out its next free VMID.
func Datacenter(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		var files pveconfig.Files
		var ok bool
		var rules session.Heard[parse.VMIDRules]
		concurrent.Together(
			func() { files, ok = optionFiles.read(s, c.Server) },
			func() { rules = session.Tell(s, c.Server, "vmid-rules", parse.ParseVMIDRules) },
		)
		if !ok {
			return nil
		}
		section := settings.Section{Kind: kindDatacenter, Values: files[datacenterFile].Top().WithNotes()}
		if rules.Ok {
			vmid := pveconfig.NextVMID(c.State.Guests, rules.Value)
			section.Add("next-free-vmid", show.Either(vmid == 0, "none in the range of next-id", strconv.Itoa(vmid)))
		}
		return []settings.Section{section}
	})
	listing.KnownKeys = knownKeys(datacenterFile)
	return listing
}

var (
	jobsFile          = sectionFile{name: "jobs.cfg", kind: "job", kinds: map[string]settings.Kind{"vzdump": kindBackupJob}}
	directoryMappings = sectionFile{name: "mapping/directory.cfg", kind: kindDirectoryMapping}
	replicationFile   = sectionFile{name: "replication.cfg", kind: kindReplicationJob}
)

// BackupJobs reads the scheduled jobs, and each node's defaults for them.
func BackupJobs(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		return slices.Concat(clusterFiles.sections(s, c, jobsFile), cronJobs(s, c), backupDefaults(s, c))
	})
	listing.KnownKeys = knownKeys(jobsFile.path(), vzdumpFile)
	listing.Notes = []string{"A key that a job does not set comes from the vzdump.conf of the node that runs it."}
	return listing
}

// backupDefaults reads the vzdump.conf of each node.
func backupDefaults(s *session.Session, c *inventory.Cluster) []settings.Section {
	return ofNodes(s, c, func(e *session.Entry, node string) []settings.Section {
		files, ok := optionFiles.read(s, e)
		if !ok {
			return nil
		}
		return []settings.Section{{Kind: kindBackupDefaults, Host: node, Values: files[vzdumpFile].Top().Clone()}}
	})
}

// cronJobs names the jobs from before Proxmox VE 7.1, which are command lines.
func cronJobs(s *session.Session, c *inventory.Cluster) []settings.Section {
	extras := session.Tell(s, c.Server, "vzdump-extras", (&parse.VzdumpSettings{}).WithExtras)
	if !extras.Ok {
		return nil
	}
	return show.Each(extras.Value.CronJobs, func(job parse.BackupJob) settings.Section {
		section := settings.Section{Kind: kindLegacyJob, ID: job.ID}
		section.Add("schedule", job.Schedule)
		section.Add("enabled", flag(&job.Enabled))
		section.Add("all", show.If(job.All, "1"))
		section.Add("vmid", strings.Join(show.Each(job.VMIDs, strconv.Itoa), ","))
		section.Add("exclude", strings.Join(show.Each(job.Exclude, strconv.Itoa), ","))
		section.Add("pool", job.Pool)
		section.Add("node", job.Node)
		section.Add("storage", job.Storage)
		section.Add("dumpdir", job.DumpDir)
		section.Add("mode", job.Mode)
		section.Add("remove", flag(job.Remove))
		section.Add("stdexcludes", flag(job.StdExcludes))
		if job.MaxFiles != nil {
			section.Add("maxfiles", strconv.FormatInt(*job.MaxFiles, 10))
		}
		for _, option := range job.Prune {
			section.Add("prune-backups."+option.Key, option.Value)
		}
		for _, path := range job.ExcludePath {
			section.Add("exclude-path", path)
		}
		if job.HasHook {
			section.Withhold("script")
		}
		section.Withhold("command-line")
		section.RestIn = "command-line"
		return section
	})
}

// flag spells a boolean as Proxmox VE does, and is "" for nil.
func flag(on *bool) string {
	if on == nil {
		return ""
	}
	return show.Either(*on, "1", "0")
}

// Replication reads the jobs, and the state that each one's source node keeps.
func Replication(s *session.Session, inv *inventory.Inventory) settings.Listing {
	listing := ofClusters(s, inv, func(c *inventory.Cluster) []settings.Section {
		return concurrent.Each(clusterFiles.sections(s, c, replicationFile), func(job settings.Section) settings.Section {
			addReplicationState(s, c, &job)
			return job
		})
	})
	listing.KnownKeys = append(knownKeys(replicationFile.path()), "last_sync", "fail_count")
	if len(listing.Sections) > 0 {
		listing.Notes = []string{"A job without a schedule runs every 15 minutes."}
	}
	return listing
}

func addReplicationState(s *session.Session, c *inventory.Cluster, job *settings.Section) {
	owner := slices.IndexFunc(c.State.Guests, func(g parse.GuestRef) bool { return strings.HasPrefix(job.ID, strconv.Itoa(g.VMID)+"-") })
	if owner < 0 {
		return
	}
	guest := c.State.Guests[owner]
	job.Host = guest.Node
	inventory.MissOfflineNodes(s, c, guest.Node)
	e, _ := inventory.EntryOf(s, c, guest.Node)
	if e == nil {
		return
	}
	for _, state := range session.Tell(s, e, "replication", parse.ReplicationStates).Value {
		if state.VMID != guest.VMID || state.Target != job.Get("target") {
			continue
		}
		if state.LastSync != nil {
			job.Add("last_sync", show.At(*state.LastSync))
		}
		job.Add("fail_count", show.Count(state.FailCount, ""))
	}
}
