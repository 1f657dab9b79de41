package judge

import (
	"cmp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Capacity is what one node has and what is left of it. Sizes are bytes.
//
// MemoryUsedBytes is what Proxmox shows: it counts the ZFS cache as used.
// MemoryUsedWithoutCacheBytes leaves out the part of that cache that the kernel
// gives back; it is absent where the cache's size is not known. Pressures are
// percent of the last 10 seconds, loads the kernel's averages. Configured sizes
// sum over the running guests; ratios hold them against the node.
type Capacity struct {
	MemoryForNewGuestsBytes *int64 `json:"memory_for_new_guests_bytes,omitempty"`
	Maintenance             bool   `json:"maintenance,omitempty"`
	model.NodeUse
	Kernel   string `json:"kernel,omitempty"`
	TimeZone string `json:"time_zone,omitempty"`

	CPUTemperatureC *float64 `json:"cpu_temperature_c,omitempty"`

	IOWaitRatio *float64 `json:"io_wait_ratio,omitempty"`
	Load1       *float64 `json:"load_1,omitempty"`
	Load5       *float64 `json:"load_5,omitempty"`
	Load15      *float64 `json:"load_15,omitempty"`

	MemoryAvailableBytes        *int64 `json:"memory_available_bytes,omitempty"`
	MemoryUsedWithoutCacheBytes *int64 `json:"memory_used_without_cache_bytes,omitempty"`
	ZFSCacheBytes               *int64 `json:"zfs_cache_bytes,omitempty"`
	ZFSCacheMinBytes            *int64 `json:"zfs_cache_min_bytes,omitempty"`
	ZFSCacheMaxBytes            *int64 `json:"zfs_cache_max_bytes,omitempty"`
	MemoryNote                  string `json:"memory_note,omitempty"`
	SwapTotalBytes              *int64 `json:"swap_total_bytes,omitempty"`
	SwapUsedBytes               *int64 `json:"swap_used_bytes,omitempty"`

	RootfsAvailableBytes *int64 `json:"rootfs_available_bytes,omitempty"`

	PressureCPU *float64 `json:"pressure_cpu,omitempty"`
	PressureIO  *float64 `json:"pressure_io,omitempty"`
	PressureMem *float64 `json:"pressure_memory,omitempty"`

	GuestsTotal           int      `json:"guests_total"`
	GuestsRunning         *int     `json:"guests_running,omitempty"`
	ConfiguredCPUs        *float64 `json:"configured_cpus,omitempty"`
	ConfiguredMemoryBytes *int64   `json:"configured_memory_bytes,omitempty"`
	CPUOvercommitRatio    *float64 `json:"cpu_overcommit_ratio,omitempty"`
	MemoryOvercommitRatio *float64 `json:"memory_overcommit_ratio,omitempty"`

	Findings []Finding `json:"findings"`

	// Only get_node_capacity and the report read these. The More fields count entries left out.
	Filesystems     []model.Filesystem `json:"filesystems,omitempty"`
	MoreFilesystems int                `json:"more_filesystems,omitempty"`
	Sensors         []parse.Sensor     `json:"sensors,omitempty"`
	MoreSensors     int                `json:"more_sensors,omitempty"`

	sustained parse.Pressure // of the last five minutes
}

// InUse is the memory in use, without the cache that is given back where that is known.
func (c Capacity) InUse() *int64 {
	if c.MemoryUsedWithoutCacheBytes != nil {
		return c.MemoryUsedWithoutCacheBytes
	}
	return c.MemoryUsedBytes
}

// NodeCapacity builds one node's capacity from what its pvestatd reported and
// what was read on it.
func NodeCapacity(v model.NodeView, j Judge) Capacity {
	own := *v.Cluster.State // its guests alone: all nodes are built side by side
	own.Guests = show.Only(own.Guests, func(g parse.GuestRef) bool { return g.Node == v.Node })
	v.Cluster.State, v.Cluster.Configs = &own, nil
	c := Capacity{NodeUse: model.NodeUse{Node: v.Node, Cluster: v.Cluster.Name, SSHDestination: v.Destination}}
	c.Online, _ = model.Membership(v.Cluster.State, v.Node)
	if !model.Offline(v.Cluster.State, v.Node) {
		c.reported(v.Cluster.State.RRD.Nodes[v.Node])
		c.measured(v)
		c.guests(v.Cluster)
	}
	c.GuestsTotal, c.Maintenance = len(own.Guests), model.Maintenance(v.Cluster.HAState, v.Node)
	c.Findings = Findings(c.judge(j, v.BackingUp, model.Away(v.Cluster.HAState, v.Node))...)
	return c
}

// reported fills in what pvestatd sent to the whole cluster.
func (c *Capacity) reported(r parse.RRDNode) {
	c.Reported(r)
	c.IOWaitRatio, c.Load1, c.MemoryAvailableBytes, c.SwapTotalBytes, c.SwapUsedBytes = r.IOWait, r.Load1, r.MemAvailable, r.SwapTotal, r.SwapUsed
	c.ZFSCacheBytes = model.Positive(r.ARCSize)
	c.PressureCPU, c.PressureIO, c.PressureMem = r.Pressure.CPUSome, r.Pressure.IOSome, r.Pressure.MemSome
}

// measured fills in what was read on the node itself.
func (c *Capacity) measured(v model.NodeView) {
	for _, f := range v.Filesystems {
		if f.Target == "/" {
			c.RootfsTotalBytes, c.RootfsUsedBytes, c.RootfsAvailableBytes = f.Size, f.Used, f.Available
		}
	}
	c.CPUTemperatureC = v.CPUCelsius
	p := v.Proc
	if p == nil {
		if c.MemoryUsedBytes != nil {
			c.MemoryNote = show.Either(c.ZFSCacheBytes != nil, cacheNotApart, "used memory may include ZFS cache, amount unknown")
		}
		return
	}
	c.Kernel, c.TimeZone = show.Clean(p.Kernel), show.Clean(p.TimeZone)
	if p.Uptime != nil {
		c.UptimeS = show.Ptr(int64(*p.Uptime))
	}
	c.Load1, c.Load5, c.Load15 = cmp.Or(p.Load1, c.Load1), p.Load5, p.Load15
	if p.CPUs > 0 {
		c.CPUCount = show.Ptr(int64(p.CPUs))
	}
	if m := p.Meminfo; m.Total != nil {
		c.MemoryTotalBytes, c.MemoryAvailableBytes = m.Total, m.Available
		if m.Available != nil {
			c.MemoryUsedBytes = show.Ptr(*m.Total - *m.Available)
		}
		if m.SwapTotal != nil && m.SwapFree != nil {
			c.SwapTotalBytes, c.SwapUsedBytes = m.SwapTotal, show.Ptr(*m.SwapTotal-*m.SwapFree)
		}
	}
	c.cache(p.ARC)
	if v.Proc != nil {
		c.sustained = v.Proc.Sustained
	}
	waits := p.Pressure
	c.PressureCPU, c.PressureIO = cmp.Or(waits.CPUSome, c.PressureCPU), cmp.Or(waits.IOSome, c.PressureIO)
	c.PressureMem = cmp.Or(waits.MemSome, c.PressureMem)
}

const cacheNotApart = "used memory includes the ZFS cache; the reclaimable part is unknown"

// cache takes the ZFS cache apart: what is above its minimum, the kernel gives
// back, though not at once.
func (c *Capacity) cache(a parse.ARC) {
	switch {
	case a.Size != nil:
		c.ZFSCacheBytes, c.ZFSCacheMinBytes, c.ZFSCacheMaxBytes = a.Size, a.Min, a.Max
		if c.MemoryUsedBytes != nil {
			c.MemoryUsedWithoutCacheBytes = show.Ptr(*c.MemoryUsedBytes - max(0, *a.Size-model.ValueOr(a.Min, 0)))
		}
	case c.ZFSCacheBytes != nil:
		c.MemoryNote = cacheNotApart
	default: // no ZFS here
		c.MemoryUsedWithoutCacheBytes = c.MemoryUsedBytes
	}
}

// guests sums what the running guests are configured for. It is unknown when the
// state of one of them is.
func (c *Capacity) guests(v model.ClusterView) {
	running, known := 0, true
	cpus, memory := 0.0, int64(0)
	for _, g := range model.Guests(v, true) {
		known = known && g.Status != model.Unknown
		if g.Status == model.Stopped {
			continue
		}
		if g.CPUCount == nil || g.MemoryTotalBytes == nil {
			known = false
			continue
		}
		memory += *g.MemoryTotalBytes // a paused VM holds its memory too
		if g.Status == model.Running {
			running++
			cpus += *g.CPUCount
		}
	}
	if !known {
		return
	}
	c.GuestsRunning, c.ConfiguredCPUs, c.ConfiguredMemoryBytes = &running, &cpus, &memory
	if c.CPUCount != nil && *c.CPUCount > 0 {
		c.CPUOvercommitRatio = show.Ptr(model.Round(cpus / float64(*c.CPUCount)))
	}
	if c.MemoryTotalBytes != nil && *c.MemoryTotalBytes > 0 {
		c.MemoryOvercommitRatio = show.Ptr(model.Round(float64(memory) / float64(*c.MemoryTotalBytes)))
	}
	if c.MemoryTotalBytes != nil && c.MemoryUsedWithoutCacheBytes != nil {
		kept := int64(0) // by the ZFS cache at least, by default a thirty-second
		if c.ZFSCacheBytes != nil {
			kept = model.ValueOr(c.ZFSCacheMinBytes, *c.MemoryTotalBytes/32)
		}
		// What running guests may take is theirs, whether they have taken it yet or not.
		taken := max(*c.MemoryUsedWithoutCacheBytes, memory+kept)
		c.MemoryForNewGuestsBytes = show.Ptr(max(*c.MemoryTotalBytes-taken, 0))
	}
}

func (c *Capacity) judge(j Judge, backingUp bool, away string) []*Finding {
	subject := model.Subject(c.Cluster, "node", c.Node)
	if c.Online != nil && !*c.Online {
		return []*Finding{j.offline(subject, away)}
	}
	out := slices.Concat(c.memoryFindings(j, subject), c.cpuFindings(j, subject), c.ioFindings(j, subject, backingUp))
	room := c.RootfsTotalBytes
	if c.RootfsUsedBytes != nil && c.RootfsAvailableBytes != nil { // what only root may still write counts as used, as in df
		room = show.Ptr(*c.RootfsUsedBytes + *c.RootfsAvailableBytes)
	}
	return append(out, j.rootfs(subject, model.Ratio(c.RootfsUsedBytes, room)))
}
