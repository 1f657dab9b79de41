package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model"
)

// writeScanFailed writes the metric of a scan that failed.
func writeScanFailed(w io.Writer, profile string) error {
	return exportTemplates.ExecuteTemplate(w, "down", profile)
}

// A gauge holds the samples of one metric by their labels.
type gauge struct {
	help    string
	samples map[string]float64
}

// gauges collects metrics by name, because the text format needs each one's samples together.
type gauges map[string]gauge

// A sampler adds samples with the same labels.
type sampler struct {
	gauges gauges
	labels []string
}

// with adds a label. Prometheus treats an empty label as absent.
func (s sampler) with(name, value string) sampler {
	if value != "" {
		s.labels = append(slices.Clip(s.labels), label(name, value))
	}
	return s
}

func (s sampler) guest(cluster, node, guestType string, vmid int, name string) sampler {
	return s.with("cluster", cluster).with("node", node).with("type", guestType).with("vmid", strconv.Itoa(vmid)).with("name", name)
}

// sample records a value, unless it was not measured.
func sample[T int | int64 | float64](s sampler, name string, value *T, help string) {
	if value == nil {
		return
	}
	if _, exists := s.gauges[name]; !exists {
		s.gauges[name] = gauge{help, map[string]float64{}}
	}
	s.gauges[name].samples[strings.Join(s.labels, ",")] = float64(*value)
}

func sampleBool(s sampler, name string, value *bool, help string) {
	if value != nil {
		sample(s, name, new(model.BoolInt(*value)), help)
	}
}

// writeUsageMetrics writes the gauges of nodes, guests, storages, backups and sensors.
func writeUsageMetrics(w io.Writer, r *judge.Report) error {
	all := gauges{}
	profile := sampler{gauges: all}.with("profile", r.Profile)
	for _, n := range r.Nodes {
		sampleNode(profile.with("cluster", n.Cluster).with("node", n.Node), n)
	}
	for _, g := range r.Guests {
		if !g.Template {
			sampleGuest(profile.guest(g.Cluster, g.Node, g.Type, g.VMID, g.Name), g)
		}
	}
	for _, b := range r.Backups {
		if !b.Template && b.Verdict != model.Unknown {
			sampleBackup(profile.guest(b.Cluster, b.Node, b.Type, b.VMID, b.Name), b.GuestBackup)
		}
	}
	sampleBackupSummary(profile, r.BackupSummary)
	for _, st := range r.StorageRows {
		if st.Shared {
			st.Node = "" // one series, so that sums count it once
		}
		s := profile.with("cluster", st.Cluster).with("node", st.Node).with("storage", st.Storage)
		sample(s, "pvelens_storage_size_bytes", st.TotalBytes, "Size of the storage.")
		sample(s, "pvelens_storage_used_bytes", st.UsedBytes, "Used space on the storage.")
		sample(s, "pvelens_storage_usage_ratio", st.UsedRatio, "How full the storage is, from 0 to 1.")
	}
	for _, t := range r.Temperatures {
		s := profile.with("cluster", t.Cluster).with("node", t.Node).with("sensor", t.Sensor)
		sample(s, "pvelens_temperature_celsius", &t.Celsius, temperatureHelp)
	}
	sampleInventory(profile, r)
	_, err := io.WriteString(w, all.String())
	return err
}

func sampleNode(s sampler, n judge.Capacity) {
	sampleBool(s, "pvelens_node_online", n.Online, "1 if the node is online.")
	sample(s, "pvelens_node_cpus", n.CPUCount, "Logical CPUs of the node.")
	sample(s, "pvelens_node_cpu_usage_ratio", n.CPURatio, "CPU usage of the node, from 0 to 1.")
	sample(s, "pvelens_node_memory_size_bytes", n.MemoryTotalBytes, "Memory of the node.")
	sample(s, "pvelens_node_memory_used_bytes", n.InUse(), "Used memory of the node, without reclaimable ZFS ARC.")
	sample(s, "pvelens_node_rootfs_size_bytes", n.RootfsTotalBytes, "Size of the root filesystem.")
	sample(s, "pvelens_node_rootfs_used_bytes", n.RootfsUsedBytes, "Used space on the root filesystem.")
	sample(s, "pvelens_node_uptime_seconds", n.UptimeS, "Uptime of the node at the time of the scan.")
}

func sampleGuest(s sampler, g model.Guest) {
	if g.Status != model.Unknown {
		sampleBool(s, "pvelens_guest_running", new(g.Status == model.Running), "1 if the guest is running.")
	}
	sample(s, "pvelens_guest_cpu_usage_ratio", g.CPURatio, "Usage of the guest's CPUs, from 0 to 1.")
	sample(s, "pvelens_guest_memory_size_bytes", g.MemoryTotalBytes, "Configured memory of the guest.")
	sample(s, "pvelens_guest_memory_used_bytes", g.MemoryUsedBytes, "Used memory of the guest.")
	sample(s, "pvelens_guest_disk_size_bytes", g.DiskTotalBytes, "Size of the guest's root disk.")
	sample(s, "pvelens_guest_disk_used_bytes", g.DiskUsedBytes, "Used space on an LXC guest's root disk.")
}

func sampleBackup(s sampler, b model.GuestBackup) {
	sampleBool(s, "pvelens_guest_backup_exists", new(b.NewestAt != ""), "1 if the guest has a backup.")
	sample(s, "pvelens_guest_backup_age_seconds", b.NewestAgeS, "Age of the guest's newest backup at the time of the scan.")
}

func sampleBackupSummary(s sampler, n model.BackupSummary) {
	for verdict, guests := range map[string]int{
		model.BackupFresh: n.Fresh, model.BackupLate: n.Late, model.BackupRecent: n.Recent,
		model.BackupStale: n.Stale, model.BackupNever: n.Never, model.Unknown: n.Unknown,
	} {
		sample(s.with("verdict", verdict), "pvelens_backup_guests", &guests, "Number of guests by backup verdict, without templates.")
	}
	sample(s, "pvelens_backup_volumes_excluded", &n.VolumesExcluded, "Number of guest volumes that backups leave out.")
}

// String renders the Prometheus text format.
func (all gauges) String() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(all)) {
		g := all[name]
		fmt.Fprintf(&b, "# HELP %s %s\n# TYPE %s gauge\n", name, g.help, name)
		for _, labels := range slices.Sorted(maps.Keys(g.samples)) {
			fmt.Fprintf(&b, "%s{%s} %s\n", name, labels, strconv.FormatFloat(g.samples[labels], 'f', -1, 64))
		}
	}
	return b.String()
}
