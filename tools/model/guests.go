package model

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// The words for a guest's state in lists.
const (
	Running = "running"
	Stopped = "stopped"
	Unknown = "unknown"
)

// A Guest is one row of list_guests. In a concise row only what identifies the
// guest and what is set stands. Numbers are as pvestatd measured them at most
// five minutes ago; a VM's used disk is never measured there, and its memory may be
// what its driver told long before. LastStatus is the state last reported by a node
// that the cluster now calls offline.
type Guest struct {
	VMID       int      `json:"vmid"`
	Name       string   `json:"name,omitempty"`
	Type       string   `json:"type"`
	Node       string   `json:"node"`
	Cluster    string   `json:"cluster,omitempty"`
	Status     string   `json:"status"`
	LastStatus string   `json:"last_status,omitempty"`
	Template   bool     `json:"template,omitempty"`
	Tags       []string `json:"tags,omitempty"`
	Pool       string   `json:"pool,omitempty"`
	Lock       string   `json:"lock,omitempty"`
	HAState    string   `json:"ha_state,omitempty"`
	GuestUse
	GuestSetup
	// StatusAgeS is set if the guest's node could not be asked, so that Status is pvestatd's last sample.
	StatusAgeS *int64 `json:"status_age_s,omitempty"`
	GuestOptions
}

// Who names the guest for people: CT 101 (web).
func (g Guest) Who() string { return show.Guest(g.Type, g.VMID, g.Name) }

// Subject is how findings name the guest.
func (g Guest) Subject() string { return Subject(g.Cluster, "guest", fmt.Sprint(g.VMID)) }

// GuestUse is what a guest may have, and what it uses.
type GuestUse struct {
	CPUCount         *float64 `json:"cpu_count,omitempty"`
	CPURatio         *float64 `json:"cpu_ratio,omitempty"`
	MemoryUsedBytes  *int64   `json:"memory_used_bytes,omitempty"`
	MemoryTotalBytes *int64   `json:"memory_total_bytes,omitempty"`
	DiskUsedBytes    *int64   `json:"disk_used_bytes,omitempty"`
	DiskTotalBytes   *int64   `json:"disk_total_bytes,omitempty"`
	UptimeS          *int64   `json:"uptime_s,omitempty"`
	// WaitsRatio is the share of the last ten seconds spent waiting for the CPU, a disk or memory.
	WaitsRatio *float64 `json:"waits_ratio,omitempty"`
	// NetInBytes and NetOutBytes count from the guest's start. Only list_guests sets them.
	NetInBytes  *int64 `json:"net_in_bytes,omitempty"`
	NetOutBytes *int64 `json:"net_out_bytes,omitempty"`
}

// A ClusterView is what the guests' rows of one cluster are made from: the
// state, and what else was read; a part that was not read is nil.
type ClusterView struct {
	Name    string // "" leaves the cluster out of the rows
	State   *parse.State
	Configs []parse.GuestConfig
	Pools   map[int]string    // pool by VMID
	HA      map[string]string // HA state by service, such as ct:101
	HAState *parse.HAState    // nil where it was not read
	// Live holds states that were read from the nodes themselves, where
	// pvestatd reports none.
	Live map[int]string
	// StateAges holds the ages in seconds of the samples that no node has confirmed.
	StateAges map[int]int64
}

// Guests returns a row for every guest of a cluster, by VMID, with numbers if
// detailed. A guest of a node that the cluster calls offline is unknown, and so
// is one that nothing is reported of.
func Guests(v ClusterView, detailed bool) []Guest {
	configs := Index(v.Configs, func(c *parse.GuestConfig) int { return c.VMID })
	rows := show.Each(v.State.Guests, func(ref parse.GuestRef) Guest { return guest(v, ref, configs[ref.VMID], detailed) })
	show.Sort(rows, func(a, b Guest) int { return cmp.Compare(a.VMID, b.VMID) })
	return rows
}

// GuestNames are the names of a cluster's guests, by VMID.
func GuestNames(v ClusterView) map[int]string {
	names := map[int]string{}
	for _, g := range Guests(v, false) {
		names[g.VMID] = g.Name
	}
	return names
}

func guest(v ClusterView, ref parse.GuestRef, cfg *parse.GuestConfig, detailed bool) Guest {
	g := Guest{VMID: ref.VMID, Type: ref.Type, Node: ref.Node, Cluster: v.Name, Status: Unknown, Pool: show.Clean(v.Pools[ref.VMID])}
	rrd := v.State.RRD.Guests[ref.VMID] // empty where nothing is reported
	g.Name, g.Template, g.Status = show.Clean(rrd.Name), ValueOr(rrd.Template, false), cmp.Or(v.Live[ref.VMID], GuestState(rrd.Status))
	if cfg != nil {
		if cfg.Current.Name != "" {
			g.Name = show.Clean(cfg.Current.Name)
		} else if g.Name == "" {
			g.Name = unnamed(ref)
		}
		g.Template = cfg.Current.Template
		g.Lock = show.Clean(cfg.Current.Lock)
		g.Tags = CleanAll(cfg.Current.Tags)
	}
	g.HAState = show.Clean(v.HA[HAID(ref.Type, ref.VMID)])
	offline := Offline(v.State, ref.Node)
	if offline {
		if g.Status != Unknown {
			g.LastStatus = g.Status
		}
		g.Status = Unknown
	}
	if age, isUnconfirmed := v.StateAges[ref.VMID]; isUnconfirmed && g.Status != Unknown && v.Live[ref.VMID] == "" {
		g.StatusAgeS = &age
	}
	if detailed && !offline {
		g.numbers(rrd)
	}
	return g
}

// numbers fills in what pvestatd measured; nothing is measured of a guest that
// does not run but its configured size.
func (g *Guest) numbers(r parse.RRDGuest) {
	g.CPUCount, g.MemoryTotalBytes, g.DiskTotalBytes = r.CPUs, r.MemMax, Positive(r.DiskMax)
	if g.Status != Running {
		return
	}
	g.CPURatio, g.MemoryUsedBytes, g.UptimeS = r.CPU, Positive(r.Mem), r.Uptime
	if g.Type == "lxc" {
		g.DiskUsedBytes = r.Disk
	}
}

// Index finds the items of a list by a key of theirs.
func Index[K comparable, T any](all []T, key func(*T) K) map[K]*T {
	out := make(map[K]*T, len(all))
	for i := range all {
		out[key(&all[i])] = &all[i]
	}
	return out
}

// Find is the first item of a list that is the one meant; nil when none is.
func Find[T any](all []T, is func(T) bool) *T {
	if i := slices.IndexFunc(all, is); i >= 0 {
		return &all[i]
	}
	return nil
}

// numbered finds the item of a list that is in the order of VMIDs; nil when none has it.
func numbered[T any](all []T, vmid int, of func(*T) int) *T {
	i := sort.Search(len(all), func(i int) bool { return of(&all[i]) >= vmid })
	if i == len(all) || of(&all[i]) != vmid {
		return nil
	}
	return &all[i]
}

// ConfigOf finds a guest's configuration among those of a cluster.
func ConfigOf(all []parse.GuestConfig, vmid int) *parse.GuestConfig {
	return numbered(all, vmid, func(c *parse.GuestConfig) int { return c.VMID })
}

// Positive leaves out what is not known, and 0 where that means the same.
func Positive(n *int64) *int64 {
	if n == nil || *n <= 0 {
		return nil
	}
	return n
}

// unnamed is how Proxmox shows a guest without a name.
func unnamed(ref parse.GuestRef) string {
	return show.Either(ref.Type == "qemu", "VM ", "CT") + fmt.Sprint(ref.VMID)
}

// HAID is HA's name for a guest: vm:200 or ct:101.
func HAID(kind string, vmid int) string {
	return show.Either(kind == "qemu", "vm:", "ct:") + fmt.Sprint(vmid)
}

// Offline reports whether the cluster says that a node is offline. What a member
// without quorum says of others counts too: it cannot see them. What it says of
// itself does not: it answered.
func Offline(st *parse.State, node string) bool {
	if node == st.Members.Node {
		return false
	}
	m := st.Members.Find(node)
	return m != nil && m.Online != nil && !*m.Online
}

// The states of a guest that QEMU or Proxmox names, beside running, stopped and
// unknown, in which a VM has a process but does not work; true where it only passes
// through: while it is started, moved, saved or shut down.
var vmStates = map[string]bool{
	"prelaunch": true, "inmigrate": true, "finish-migrate": true, "save-vm": true, "restore-vm": true, "shutdown": true,
	"paused": false, "suspended": false, "postmigrate": false,
	"io-error": false, "internal-error": false, "watchdog": false, "guest-panicked": false, "colo": false,
}

// GuestState is a guest's state as a node names it, or unknown when the word is
// none that is known.
func GuestState(word string) string {
	if _, halted := vmStates[word]; halted || word == Running || word == Stopped {
		return word
	}
	return Unknown
}

// Asleep reports whether a guest goes on some day where it was stopped: a VM that stands
// still in memory, or was saved to disk.
func (g Guest) Asleep() bool {
	return Halted(g.Status) || Passing(g.Status) || g.Status == Stopped && g.Lock == "suspended"
}

// Halted reports whether a VM has a process but does not work, and stays so.
func Halted(status string) bool {
	passing, known := vmStates[status]
	return known && !passing
}

// Passing reports whether a VM is in a state that it only passes through.
func Passing(status string) bool { return vmStates[status] }
