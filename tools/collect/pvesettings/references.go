package pvesettings

import (
	"cmp"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model/pveconfig"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// referencesOf returns what the jobs, nodes, storages and guests of a cluster refer to.
func referencesOf(s *session.Session, c *inventory.Cluster, files pveconfig.Files) (found []pveconfig.Reference) {
	defaults := backupDefaults(s, c)
	for _, job := range append(show.Each(jobsFile.parts(files), jobsFile.section), cronJobs(s, c)...) {
		if job.Kind != jobsFile.kind { // other jobs write no backups
			found = append(found, jobReferences(job, defaults)...)
		}
	}
	for _, file := range defaults {
		found = append(found, pveconfig.References("vzdump.conf of "+file.Host, file.Host, pveconfig.Part{Values: file.Values})...)
	}
	for _, storage := range storageFile.parts(files) {
		if base := storage.Get("base"); base != "" {
			found = append(found, pveconfig.Reference{User: "storage " + show.ID(storage.ID), Key: "base", Target: base})
		}
	}
	eachGuest(s, c, func(g parse.GuestRef, file pveconfig.File) { found = append(found, guestReferences(g, file, files)...) })
	return found
}

func guestReferences(g parse.GuestRef, file pveconfig.File, ofCluster pveconfig.Files) []pveconfig.Reference {
	parts := file.WithSharedPaths(ofCluster[directoryMappings.path()], g.Node)
	return pveconfig.References(show.Guest(g.Type, g.VMID, file.Guest(g).Name), g.Node, parts...)
}

// jobReferences includes where a job writes on each node if it names no place itself.
func jobReferences(job settings.Section, defaults []settings.Section) []pveconfig.Reference {
	user, node := string(job.Kind)+" "+show.ID(job.ID), job.Get("node")
	if job.Get("enabled") == "0" {
		user += " (disabled)"
	}
	found := pveconfig.References(user, node, pveconfig.Part{Values: job.Values})
	if job.Has("storage") || job.Has("dumpdir") {
		return found
	}
	for _, file := range defaults {
		if node == "" || node == file.Host {
			target := cmp.Or(file.Get("storage"), file.Get("dumpdir"), pveconfig.LocalStorage)
			found = append(found, pveconfig.Reference{User: user, Key: "its default storage", Target: target, Node: file.Host})
		}
	}
	return found
}
