package configuration

import (
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/pvesettings"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A settingsTopic is one value of the topic of get_settings.
type settingsTopic struct {
	name settings.Topic
	// hint tells a model what the topic holds, if its name does not.
	hint string
	read settingsReader
}

// A settingsReader returns the sections of a subject, or all for "". It reports to s what it
// could not read.
type settingsReader func(s *session.Session, subject inventory.Text) (settings.Listing, error)

var proxmoxTopics = []settingsTopic{
	{"guests", "any key of all guests", bySubject(inventory.NeedConfigs, pvesettings.Guests)},
	{"storages", "also what uses one, and its disks", readStorages},
	{"backup_jobs", "also vzdump.conf", readBackupJobs},
	{"datacenter", "also the next free VMID", bySubject(0, pvesettings.Datacenter)},
	{"nodes", "", bySubject(0, pvesettings.Nodes)},
	{"access", "users, API tokens, permissions", pvesettings.Access},
	{"realms", "", bySubject(0, pvesettings.Realms)},
	{"repositories", "", readRepositories},
	{"notifications", "", bySubject(0, pvesettings.Notifications)},
	{"replication", "", bySubject(0, pvesettings.Replication)},
	{"ha", "", bySubject(0, pvesettings.HA)},
	{"certificates", "", bySubject(0, pvesettings.Certificates)},
	{"mappings", "", bySubject(0, pvesettings.Mappings)},
	{"sdn", "", bySubject(0, pvesettings.SDN)},
	{"metric_servers", "", bySubject(0, pvesettings.MetricServers)},
	{"cpu_models", "", bySubject(0, pvesettings.CPUModels)},
}

var settingsTopics = slices.Concat(proxmoxTopics, []settingsTopic{
	{"os", "guests' releases", readOSReleases},
	{"dns", "servers in use in guests", readDNSServers},
	{composeTopic, "stacks as YAML", readCompose},
	{"docker_containers", "keys such as gpus, cap_add, log_rotation", readDockerContainers},
	{"docker_networks", "", readDockerNetworks},
	{"docker_daemon", "", readDockerDaemons},
})

// readStorages reads the guests' disks for the inventory only if a storage is to be listed.
func readStorages(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	need := show.Either(subject == "", 0, pvesettings.StorageNeed)
	return bySubject(need, pvesettings.Storages(string(subject)))(s, subject)
}

// readBackupJobs reads the pools only for a subject, which a job may select by its pool.
func readBackupJobs(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	return bySubject(show.Either(subject == "", 0, inventory.NeedPools), pvesettings.BackupJobs)(s, subject)
}

func readRepositories(s *session.Session, subject inventory.Text) (settings.Listing, error) {
	listing, err := bySubject(0, pvesettings.Repositories)(s, subject)
	if len(listing.Sections) > 0 {
		listing.Summary = pvesettings.RejectedRepositories(listing.Sections)
	}
	return listing, err
}
