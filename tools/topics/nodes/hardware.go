package nodes

import (
	"slices"

	"pvelens/tools/answer/scan"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/nodestatus"
	"pvelens/tools/concurrent"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/storage"
)

// hardware is what a node's inventory adds to its capacity. No check needs it, so scans skip it.
type hardware struct {
	filesystems []model.Filesystem
	sensors     []parse.Sensor
}

func hardwareOf(s *session.Session, at inventory.Site) (h hardware) {
	e, err := at.Cluster.At(at.Node)
	if err != nil || model.Offline(at.Cluster.State, at.Node) {
		return h // reading its capacity reports that
	}
	var mounts []parse.Mount
	var df []parse.NodeFilesystem
	concurrent.Together(
		func() { mounts = inventory.ReadMounts(s, at.Cluster, at.Node) },
		func() { df = session.Tell(s, e, "node-df", parse.DF).Value },
		func() { h.sensors = nodestatus.ReadSensors(s, e) },
	)
	if len(mounts)+len(df) > 0 {
		h.filesystems = model.Filesystems(mounts, df, at.Cluster.State.RRD, at.Node)
	}
	return h
}

func (h hardware) addTo(c *judge.Capacity) {
	c.Filesystems = h.filesystems
	if c.CPUTemperatureC != nil {
		c.Sensors = []parse.Sensor{{Name: "cpu", TemperatureC: c.CPUTemperatureC}}
	}
	for _, sensor := range h.sensors {
		sensor.Name = show.Clean(sensor.Name)
		c.Sensors = append(c.Sensors, sensor)
	}
}

// AddInventory completes a report with what its scan did not need. It reads as a check does, so
// that a limit leaves the report complete.
func AddInventory(s *session.Session, result *scan.Result, r *judge.Report) {
	s = s.ForCheck()
	r.Disks = []judge.StorageComponent{}
	for _, c := range result.Clusters {
		disks := show.Only(c.Components, func(row judge.StorageComponent) bool {
			return row.Kind == model.ComponentDisk && row.Name != "all" // that row says why none could be listed
		})
		var nodes []hardware
		concurrent.Together(
			func() { storage.AddSerials(s.Isolated(), c.Of, disks) },
			func() { storage.AddFiles(s, c.Of, c.Storages, storage.FileQuery{WithBackups: true}, &r.StorageFiles) },
			func() {
				nodes = concurrent.Each(c.Nodes, func(n scan.Node) hardware { return hardwareOf(s, inventory.Site{Cluster: c.Of, Node: n.Name}) })
			},
		)
		r.Disks = slices.Concat(r.Disks, disks)
		for i, n := range c.Nodes {
			capacity := n.Capacity
			nodes[i].addTo(&capacity)
			r.Nodes = append(r.Nodes, capacity)
		}
	}
	r.StorageServers = model.StorageServers(r.StorageRows)
}
