package storages

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	// idlePeriod is how often a scan reads an idle hard disk. Reading SMART data restarts the
	// spin-down timer of many disks, and the longest ATA timer is 5.5 hours. Periods are
	// aligned, so all of a node's disks are read by the same scan.
	idlePeriod = 6 * time.Hour
	// linkErrorWindow is how long an increase in CRC errors is reported.
	linkErrorWindow = 7 * 24 * time.Hour
)

// A diskReading is the last SMART output of a disk. Times are Unix seconds.
type diskReading struct {
	Model   string  `json:"model"`
	Output  string  `json:"output"`
	At      int64   `json:"at"`
	Sectors *uint64 `json:"sectors,omitempty"` // the kernel's I/O counter at that time

	NewLinkErrors int64 `json:"new_link_errors,omitempty"`
	LinkErrorAt   int64 `json:"link_error_at,omitempty"`
}

func rawOutput(out []byte) (string, []parse.Note, error) { return string(out), nil, nil }

// readDisks lists a host's disks and reads their SMART data without waking one.
func readDisks(s *session.Session, c *inventory.Cluster, e *session.Entry, problem func(string, error)) (disks []model.DiskFacts, why string) {
	list := session.Told(s, e, "disks", parse.Disks, problem)
	if !list.Ok {
		return nil, list.Why
	}
	cache := hostCacheOf[map[string]diskReading](s, c, e, "smart")
	var mu sync.Mutex
	readings := map[string]diskReading{}
	disks = concurrent.Each(list.Value, func(d parse.PhysicalDisk) model.DiskFacts {
		if d.Name == "" {
			return model.DiskFacts{Disk: d, Reason: "SMART is read only for sdX and nvmeXnY disks"}
		}
		reading := cache.Value[d.Name]
		if reading.Model != d.Model {
			reading = diskReading{Model: d.Model}
		}
		facts := readDisk(s, e, d, &reading, problem)
		if reading.Output != "" && strings.HasPrefix(d.Name, "sd") {
			mu.Lock()
			defer mu.Unlock()
			readings[d.Name] = reading
		}
		return facts
	})
	if !maps.Equal(readings, cache.Value) {
		cache.save(readings)
	}
	return disks, ""
}

// readDisk returns a disk's SMART data and updates its last reading. That reading stands in
// while the disk is in standby and, in a scan, while it is idle.
func readDisk(s *session.Session, e *session.Entry, d parse.PhysicalDisk, last *diskReading, problem func(string, error)) model.DiskFacts {
	if show.Age(s.Begun, last.LinkErrorAt) > linkErrorWindow {
		last.NewLinkErrors = 0
	}
	facts := func(smart parse.SMART, readAt int64) model.DiskFacts {
		return model.DiskFacts{Disk: d, SMART: &smart, ReadAt: readAt, NewLinkErrors: last.NewLinkErrors, LinkErrorAt: last.LinkErrorAt}
	}
	earlier, _, err := parse.Smart([]byte(last.Output))
	known := err == nil
	samePeriod := time.Unix(last.At, 0).Truncate(idlePeriod).Equal(s.Begun.Truncate(idlePeriod))
	routineScan := s.Whole && !s.Deep
	if routineScan && known && samePeriod && idleHardDisk(earlier, last.Sectors, readSectors(s, e, d)) {
		return facts(earlier, last.At)
	}
	smart := session.Told(s, e, "smart", parse.Smart, func(node string, err error) { problem(node, nameHangingDisk(d, err)) }, d.Name)
	switch {
	case !smart.Ok:
		return model.DiskFacts{Disk: d, Reason: smart.Why}
	case smart.Value.Asleep && known:
		earlier.Temperature = nil
		return facts(earlier, last.At)
	case smart.Value.Asleep, smart.Value.Unreadable:
		return facts(smart.Value, 0)
	}
	if added := addedLinkErrors(earlier, smart.Value, show.Age(s.Begun, last.At)); added > 0 {
		last.NewLinkErrors += added
		last.LinkErrorAt = s.Begun.Unix()
	}
	last.Output, _ = session.Hear(s, e, "smart", rawOutput, d.Name)
	last.At = s.Begun.Unix()
	last.Sectors = readSectors(s, e, d)
	return facts(smart.Value, 0)
}

// nameHangingDisk says which disk a timeout of smartctl is about.
func nameHangingDisk(d parse.PhysicalDisk, err error) error {
	if session.AsError(err).Code != show.Timeout {
		return err
	}
	return session.Wrapf(err, "disk %s", d.Name).WithHint("the disk or its USB enclosure may hang on SMART commands")
}

// readSectors returns the kernel's I/O counter of a disk, or nil if it is unknown or not needed.
func readSectors(s *session.Session, e *session.Entry, d parse.PhysicalDisk) *uint64 {
	if s.History == "" {
		return nil
	}
	activity, _ := session.Hear(s, e, "disk-activity", parse.ReadDiskActivity)
	if count, ok := activity.Sectors[d.Name]; ok {
		return &count
	}
	return nil
}

// idleHardDisk reports whether a disk may be waiting to spin down. Without I/O counters, as
// in an older recording, every hard disk may be.
func idleHardDisk(smart parse.SMART, before, now *uint64) bool {
	if before == nil || now == nil {
		return smart.Spins && smart.WearLeft == nil
	}
	return *before == *now && smart.WearLeft == nil
}

// addedLinkErrors returns the increase in CRC errors between two readings of one disk. If the
// power-on hours do not fit the time between them, another disk has taken the name.
func addedLinkErrors(before, now parse.SMART, elapsed time.Duration) int64 {
	hours := model.ValueOr(now.PowerOnHours, 0) - model.ValueOr(before.PowerOnHours, 0)
	sameDisk := hours >= 0 && float64(hours) <= elapsed.Hours()+24
	if before.LinkErrors == nil || now.LinkErrors == nil || !sameDisk {
		return 0
	}
	return *now.LinkErrors - *before.LinkErrors
}

// A poolReading is the output of the ZFS commands from the last scan that read every pool.
type poolReading struct {
	At       int64  `json:"at"`
	Status   string `json:"status"`
	Sizes    string `json:"sizes"`
	Datasets string `json:"datasets"`
}

func rememberPools(s *session.Session, c *inventory.Cluster, e *session.Entry, pools []string) {
	output := func(command string) string {
		return session.Told(s, e, command, rawOutput, session.IgnoreProblem, pools...).Value
	}
	reading := poolReading{At: s.Begun.Unix(), Status: output("zpool-status"), Sizes: output("zpool-list"), Datasets: output("zfs-list")}
	hostCacheOf[poolReading](s, c, e, "zfs").save(reading)
}

// recallPools fills in the pools that were not read from a recent reading, as long as the
// kernel shows the same state. Their findings would otherwise vanish while a disk is idle.
func recallPools(s *session.Session, c *inventory.Cluster, e *session.Entry, site *model.StorageSite, read []string) {
	last := hostCacheOf[poolReading](s, c, e, "zfs").Value
	if show.Age(s.Begun, last.At) > idlePeriod {
		return
	}
	pools, _, _ := parse.ZPoolStatus([]byte(last.Status), inventory.ReadZone(s, e))
	sizes, _, _ := parse.ZPoolList([]byte(last.Sizes))
	datasets, _, _ := parse.ZFSList([]byte(last.Datasets))
	site.PoolsReadAt = map[string]int64{}
	for _, p := range pools {
		if slices.Contains(read, p.Name) || site.States[p.Name] != p.State {
			continue
		}
		site.PoolsReadAt[p.Name] = last.At
		site.Pools = append(slices.Clip(site.Pools), p)
		site.Sizes = slices.Concat(site.Sizes, show.Only(sizes, func(z parse.ZPoolSize) bool { return z.Name == p.Name }))
		site.Datasets = slices.Concat(site.Datasets, show.Only(datasets, func(d parse.Dataset) bool { return d.Name == p.Name }))
	}
}
