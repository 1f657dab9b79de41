package parse

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// GuestStatus is one guest's state as its own node sees it now. There is no CPU
// load: pvesh starts anew for each call and has no earlier sample to compare
// with, so it always prints 0.
type GuestStatus struct {
	RRDGuest         // what pvestatd reports too, but for CPU; a paused VM is running here
	Type      string `key:"type"`      // lxc or qemu
	QMPStatus string `key:"qmpstatus"` // VMs: running, paused, prelaunch, io-error, …; "" for containers
	SwapTotal *int64 `key:"maxswap"`   // containers

	// These stand only while the guest runs.
	Swap    *int64   `key:"swap"`            // containers
	Machine string   `key:"running-machine"` // VMs
	QEMU    string   `key:"running-qemu"`
	Balloon *Balloon // VMs whose driver reports
}

// Balloon is what the driver inside a VM reports, in bytes.
type Balloon struct {
	Target     *int64     `key:"balloon|ballooninfo.actual,positive"` // what the host grants now
	Minimum    *int64     `key:"balloon_min,positive"`                // configured
	GuestTotal *int64     `key:"ballooninfo.total_mem,positive"`
	GuestFree  *int64     `key:"ballooninfo.free_mem"` // without the guest's page cache
	Updated    *time.Time `key:"ballooninfo.last_update"`

	// Counters since the guest booted.
	SwappedIn   *int64 `key:"ballooninfo.mem_swapped_in"`
	MajorFaults *int64 `key:"ballooninfo.major_page_faults"` // pages, not bytes
}

// StatusCurrent reads /nodes/N/{lxc,qemu}/ID/status/current of pvesh (PVE 7 to 9):
//
//	{"cpu":0,"cpus":2,"disk":2109440,"maxmem":536870912,"mem":430080,"name":"web-proxy","pressurecpusome":"0.52","status":"running","type":"lxc","uptime":1616,"vmid":101,…}
//
// Numbers may be text. A field that is none is absent and noted.
func StatusCurrent(out []byte) (*GuestStatus, []Note, error) {
	o, err := jsonOne("guest status", out, "vmid", "status")
	if err != nil {
		return nil, nil, err
	}
	g := &GuestStatus{Type: "qemu"} // VMs do not name their type
	o.fill(g)
	g.CPU = nil
	g.RRDGuest = g.measured(g.Type)
	switch {
	case g.Status != "running":
		g.Swap, g.Machine, g.QEMU = nil, "", ""
	case g.Type == "qemu":
		g.Swap = nil
		if o.has("ballooninfo") {
			g.Balloon = &Balloon{}
			o.fill(g.Balloon)
		}
	}
	return g, *o.notes, nil
}

// A HistoryPoint is one slice of a guest's past, averaged over the slice (half an
// hour in a day's view). What was not measured is nil.
type HistoryPoint struct {
	Time     time.Time // UTC
	CPU      *float64  `key:"cpu"`  // share of CPUs, 0..1
	Memory   *float64  `key:"mem"`  // bytes
	Disk     *float64  `key:"disk"` // containers
	Pressure           // PVE 9

	NetOut    *float64 `key:"netout"`    // bytes per second
	DiskWrite *float64 `key:"diskwrite"` // bytes per second
}

// Measured reports whether the node wrote anything in this slice.
func (p HistoryPoint) Measured() bool { return p.CPU != nil || p.Memory != nil }

// bareNaN is what Perl may print and JSON does not have.
var bareNaN = regexp.MustCompile(`(?i)([:,\[]\s*)-?(nan|inf(inity)?)\b`)

// History reads /nodes/N/{lxc,qemu}/ID/rrddata of pvesh (PVE 7 to 9), any time frame:
//
//	[{"time":1795969140},{"cpu":0,"maxcpu":2,"maxmem":536870912,"mem":425984,"netin":128.731707317073,"time":1795969200}]
//
// Slices without data keep their time. Points are sorted by time; one without is left
// out and noted. null, "NaN" and a bare nan are not measured.
func History(out []byte) ([]HistoryPoint, []Note, error) {
	read := func(p *HistoryPoint, o jsonObject) bool {
		at := unixSeconds(o.integer("time"))
		if !o.want(at != nil, "time", "seconds since 1970") {
			return false
		}
		p.Time = *at
		if !p.Measured() {
			p.Pressure = Pressure{}
		}
		return true
	}
	points, notes, err := jsonRows("guest history", out, read)
	if err != nil && bareNaN.Match(out) {
		points, notes, err = jsonRows("guest history", bareNaN.ReplaceAll(out, []byte("${1}null")), read)
	}
	sortRows(points, func(a, b HistoryPoint) int { return a.Time.Compare(b.Time) })
	return points, notes, err
}

// GuestList reads pct list and qm list: the state of each guest of a node, running or
// stopped, by VMID. Text without the header is an error. Lines before the header are
// skipped. Printed by PVE 7.4 to 9.2:
//
//	VMID       Status     Lock         Name
//	1234567    running    snapshot-delete a-very-long-container-hostname.lab.example
//
//	VMID NAME                 STATUS     MEM(MB)    BOOTDISK(GB) PID
//	 110 VM 110               stopped    4096               0.00 0
func GuestList(out []byte) (map[int]string, []Note, error) {
	states, header := map[int]string{}, false
	notes, err := checkLines("guest list", "a VMID and its state", out, func(line string) bool {
		if !header {
			header = firstWord(line) == "VMID"
			return true
		}
		m := guestListRow.FindStringSubmatch(line)
		if m != nil {
			states[int(*parseInt(m[1]))] = m[2] + m[3]
		}
		return m != nil
	})
	if err == nil && !header && strings.TrimSpace(string(out)) != "" {
		err = errors.New("guest list: expected a header that begins with VMID")
	}
	return states, notes, err
}

// guestListRow: a VM's name can have blanks and push the columns, and a container's lock is
// mostly blank, so a VM's state is looked for from the right, a container's from the left.
var guestListRow = regexp.MustCompile(`^\s*([1-9]\d{0,8})\s+(?:.*\s([a-z-]+)\s+\d+\s+[\d.]+\s+\d+|([a-z-]+)(?:\s+\S+){1,2})\s*$`)

// Cgroup is what the kernel counts for one running guest (cgroup v2): memory
// in bytes, CPU time since the guest's start. For a VM it is QEMU's process on the
// node, so guest memory and QEMU's own.
type Cgroup struct {
	MemoryCurrent *int64 `key:"memory_current"`
	MemoryMax     *int64 `key:"memory_max"` // nil: no limit
	SwapCurrent   *int64 `key:"memory_swap_current"`
	File          *int64 `key:"file"`
	Shmem         *int64 `key:"shmem"`
	OOMKills      *int64 `key:"oom_kill"` // since the guest's start
	Periods       *int64 `key:"nr_periods"`
	Throttled     *int64 `key:"nr_throttled"`
	ThrottledUS   *int64 `key:"throttled_usec"`
	Pressure      Pressure
	Sustained     Pressure // over five minutes
}

var cgroupFiles = []string{
	"memory.current", "memory.max", "memory.stat", "memory.events", "memory.swap.current",
	"cpu.stat", "cpu.pressure", "io.pressure", "memory.pressure",
}

// CgroupOf reads the forms lxc-cgroup and qemu-cgroup of one guest; kind is lxc or qemu.
// It tells nil without an error when none of the files is there: the guest is stopped, or
// the node has cgroup v1. Notes name the files whose text could not be read. Printed by
// tail -v of cgroup v2 files, Linux 5.15 to 6.17:
//
//	==> /sys/fs/cgroup/lxc/101/memory.max <==
//	536870912
func CgroupOf(kind string, vmid int) func(out []byte) (*Cgroup, []Note, error) {
	dir := fmt.Sprintf("/sys/fs/cgroup/lxc/%d/", vmid)
	if kind == "qemu" {
		dir = fmt.Sprintf("/sys/fs/cgroup/qemu.slice/%d.scope/", vmid)
	}
	return func(out []byte) (*Cgroup, []Note, error) {
		paths := make([]string, len(cgroupFiles))
		for i, name := range cgroupFiles {
			paths[i] = dir + name
		}
		files, err := Files(out, paths)
		if err != nil || len(files) == 0 {
			return nil, nil, err
		}
		var c Cgroup
		return &c, readFiles(files, paths, c.read), nil
	}
}

func (c *Cgroup) read(path, text string) bool {
	name := path[strings.LastIndexByte(path, '/')+1:]
	if resource, ok := strings.CutSuffix(name, ".pressure"); ok {
		return readPressure(&c.Pressure, &c.Sustained, resource, text)
	}
	if !strings.Contains(text, " ") { // a file with one number, or without a limit
		text = strings.ReplaceAll(name, ".", "_") + " " + text
	}
	// Without the cpu controller, cpu.stat has no nr_periods.
	usageOnly := name == "cpu.stat" && strings.HasPrefix(text, "usage_usec ")
	return fillCounters(c, text) || usageOnly || strings.HasSuffix(text, " max")
}

// Cgroups reads the form cgroups: what the kernel counts for each guest of a node, by
// VMID, as far as it is not 0. Printed by GNU grep -roE on cgroup v2 of PVE 8 and 9:
//
//	/sys/fs/cgroup/lxc/106/memory.events:oom_kill 3
//	/sys/fs/cgroup/lxc/106/cpu.stat:nr_throttled 37
//	/sys/fs/cgroup/qemu.slice/200.scope/cpu.pressure:some avg10=38.47
func Cgroups(out []byte) (map[int]*Cgroup, []Note, error) {
	guests := map[int]*Cgroup{}
	notes, err := checkLines("cgroups", "PATH:NAME NUMBER", out, func(line string) bool {
		m := cgroupLine.FindStringSubmatch(line)
		if m == nil || m[1]+m[2] == "" {
			return m != nil // a control group beside those of the guests
		}
		vmid := int(*parseInt(m[1] + m[2]))
		if guests[vmid] == nil {
			guests[vmid] = &Cgroup{}
		}
		return guests[vmid].read(m[3], m[4])
	})
	return guests, notes, err
}

var cgroupLine = regexp.MustCompile(`^(?:/sys/fs/cgroup/lxc/(\d{1,9})|/sys/fs/cgroup/qemu\.slice/(\d{1,9})\.scope|/.*)` +
	`(/(?:memory\.events|cpu\.stat|(?:cpu|io|memory)\.pressure)):(.+)$`)
