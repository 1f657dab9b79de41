package model

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// Rooms says of every node what it has left for others' guests, by name.
func (v *EvacView) Rooms() []EvacNode {
	own := v.Sites[v.Node].Version
	return show.Each(NodeNames(v.Cluster.State), func(node string) EvacNode {
		version, proc := v.Sites[node].Version, v.Sites[node].Proc
		r := EvacNode{Node: node, PVEVersion: show.Clean(version), copies: map[string]int64{}}
		r.MemoryTotalBytes = Positive(v.Cluster.State.RRD.Nodes[node].MemTotal)
		if proc != nil {
			r.MemoryTotalBytes = cmp.Or(r.MemoryTotalBytes, Positive(proc.Meminfo.Total))
		}
		if r.MemoryTotalBytes != nil {
			kept := v.cacheMin(&r)
			reserved := v.reserved[node] + kept
			r.ZFSCacheMinBytes, r.ReservedBytes, r.IncomingBytes = &kept, &reserved, new(int64)
			r.FreeAfterBytes = show.Ptr(*r.MemoryTotalBytes - reserved)
		}
		r.takes, r.Reason = v.takes(r)
		if r.Reason == "" && version != "" && parse.CompareReleases(minorPVE.FindString(version), minorPVE.FindString(own)) < 0 {
			r.Reason = fmt.Sprintf("it runs an older Proxmox VE (%s) than %s (%s)", show.ID(version), v.Node, show.ID(own))
		}
		r.Target = r.Reason == ""
		return r
	})
}

// cacheMin is the least that a node's ZFS cache keeps. Where that is not told, it is what
// OpenZFS takes by default, a thirty-second of the memory, unless the node is known to have
// no cache.
func (v *EvacView) cacheMin(r *EvacNode) int64 {
	arc, proc := v.Cluster.State.RRD.Nodes[r.Node].ARCSize, v.Sites[r.Node].Proc
	switch {
	case proc == nil && arc != nil && *arc == 0, proc != nil && proc.Size == nil:
		return 0
	case proc != nil && proc.ARC.Min != nil:
		return *proc.ARC.Min
	}
	r.ZFSCacheMinAssumed = true
	return *r.MemoryTotalBytes / 32
}

// takes says whether a node can take guests of another one, and why not or why
// that is not known.
func (v *EvacView) takes(r EvacNode) (verdict, why string) {
	online, _ := Membership(v.Cluster.State, r.Node)
	_, reported := v.Cluster.State.RRD.Nodes[r.Node]
	ha := v.Cluster.HAState
	state, mode := haNode(ha, r.Node).State, LRMOf(ha, r.Node).Mode
	switch {
	case online == nil:
		return Unknown, "its online state is unknown"
	case !*online:
		return BackupNo, "it is offline"
	case ha == nil:
		return Unknown, "its maintenance state is unknown"
	case slices.Contains([]string{"maintenance", "fence", "gone"}, state):
		return BackupNo, "its HA state is " + state
	case slices.Contains([]string{"maintenance", "shutdown", "restart"}, mode):
		return BackupNo, "it is in " + mode + " mode"
	case !reported:
		return Unknown, "its pvestatd is not reporting"
	case r.MemoryTotalBytes == nil:
		return Unknown, "its memory is unknown"
	case v.unsure[r.Node] > 0:
		return Unknown, "the memory of " + show.Many(v.unsure[r.Node], "guest") + " there is unknown"
	}
	return BackupYes, ""
}

// minorPVE is the 8.4 of 8.4.14, and the 7.4 of 7.4-19.
var minorPVE = regexp.MustCompile(`^\d+\.\d+`)

// Place decides what becomes of every guest of the node, first of those that need
// most memory, and takes their room on the other nodes. What needs a person comes
// first, then the guests are by VMID.
func (v *EvacView) Place(others []EvacNode) []EvacGuest {
	mine := slices.DeleteFunc(slices.Clone(v.guests), func(g Guest) bool { return g.Node != v.Node })
	size := func(g Guest) int64 {
		if v.mayRun(g) {
			return ValueOr(v.memory(g), 0)
		}
		return 0
	}
	show.Sort(mine, func(a, b Guest) int { return cmp.Or(cmp.Compare(size(b), size(a)), cmp.Compare(a.VMID, b.VMID)) })
	out := show.Each(mine, func(g Guest) EvacGuest { return v.decide(g, others) })
	show.Sort(out, func(a, b EvacGuest) int {
		return cmp.Or(cmp.Compare(slices.Index(evacActions, a.Action), slices.Index(evacActions, b.Action)), cmp.Compare(a.VMID, b.VMID))
	})
	return out
}

// decide says what becomes of one guest, and takes its room.
func (v *EvacView) decide(g Guest, others []EvacNode) EvacGuest {
	r := EvacGuest{VMID: g.VMID, Name: g.Name, Type: g.Type, Status: g.Status, Runs: v.mayRun(g)}
	switch {
	case Lone(v.Cluster.State):
		return r.stays("standalone node, so there is no migration target")
	case !Quorate(v.Cluster.State):
		return r.blocked("the cluster has no quorum, so nothing can be migrated")
	case v.Offline() && g.Template:
		return r.stays("it is a template")
	}
	n, ha := v.needsOf(g), v.haOf(g)
	if r.Runs {
		r.MemoryBytes = v.memory(g)
	}
	switch task, why := v.busy(g); {
	case v.Offline():
		for _, id := range slices.Sorted(maps.Keys(n.local)) {
			n.block("its disks on %s are on the offline node%s", show.ID(id), v.replicasOf(g.VMID))
		}
	case task != "" && len(n.hard) == 0:
		r.Action, r.Reason = EvacWait, why+"; plan again when it has finished"
		if strings.HasSuffix(task, "migrate") || ha != nil {
			return r
		}
	case g.Template && len(n.local) > 0:
		return r.stays("a template on local storage, which cannot be cloned while the node is down")
	case why != "":
		r.Held = g.Lock != "" || g.Status != Unknown && v.Sites[v.Node].StateAge == ""
		n.hard = slices.Insert(n.hard, 0, why)
	case ha != nil && len(n.hard) > 0:
		n.block("HA would still try to migrate it")
	}
	if why := v.HATrouble(g); why != "" && len(n.hard) == 0 {
		r.Held = true
		n.block("%s", why)
	}
	if len(n.hard) > 0 {
		return r.blocked(n.hard...)
	}
	if g.Type == "qemu" && r.Runs && len(n.noLive) == 0 && ha == nil && !v.Offline() { // HA forces it
		n.only = show.Each(v.replicas[g.VMID], func(r replica) string { return r.Target })
	}
	to, why, noRoom := v.target(r, n, ha, others)
	switch {
	case to == nil && r.Action == EvacWait:
		r.Reason += "; currently " + why
		return r
	case to == nil:
		r.NoRoom = noRoom
		return r.blocked(show.If(ha != nil, "HA has no target: ") + why)
	}
	v.take(to, r, n)
	if ha == nil {
		r.Target = to.Node
	} else if ha.State == "stopped" || ha.State == "disabled" {
		r.OnRequest = to.Node
	}
	if r.Action == "" {
		if len(n.local) > 0 {
			r.CopyBytes, _ = sumAndLargest(slices.Collect(maps.Values(n.local)))
		}
		r.Action, r.Reason = v.way(g, r.Runs, n, ha)
	}
	return r
}

// busy says why a guest must be left alone for now: a running task, whose type it
// returns, its lock, or a state that is not known or neither running nor stopped.
func (v *EvacView) busy(g Guest) (task, why string) {
	t := runningTask(v.Tasks, g.VMID, v.Cluster.State.RRD.Nodes[v.Node].Boot(), lockTasks[g.Lock])
	switch {
	case t != nil:
		return t.Type, "a task is running (" + show.ID(t.Type) + ")"
	case g.Lock == "suspended":
		return "", "it is suspended to disk: resume it and stop it, or discard its state"
	case g.Lock != "" && v.TasksNotRead != "":
		return "", "it is locked (" + g.Lock + "), and tasks could not be read: " + v.TasksNotRead
	case g.Lock != "":
		return "", "it is locked (" + g.Lock + ") without a running task"
	case v.Sites[v.Node].StateAge != "":
		return "", "its state is unknown: " + v.Sites[v.Node].StateAge
	case g.Status == Unknown:
		return "", "its state is unknown"
	case g.Status != Running && g.Status != Stopped:
		return "", "the VM is in state " + g.Status + ": resume or stop it first"
	}
	return "", ""
}

// way names the way in which a guest that can be moved moves, and why that one.
func (v *EvacView) way(g Guest, runs bool, n evacNeeds, ha *parse.HAResource) (action, reason string) {
	var why []string
	switch {
	case ha != nil && v.Offline():
		action, why = EvacHA, []string{"HA starts it on another node once this one is fenced"}
	case ha != nil && (ha.State == "stopped" || ha.State == "disabled"):
		action, why = EvacHA, []string{"it is a stopped HA resource, which HA migrates only on request"}
	case ha != nil:
		action, why = EvacHA, []string{"HA migrates it to a node of its choice" + show.If(len(n.noLive) > 0, ", live if possible ("+joinReasons(n.noLive)+")")}
	case v.Offline():
		action, why = EvacOffline, []string{"its disks are on shared storage, so its configuration can be moved once the node is confirmed powered off"}
	case g.Template:
		action, why = EvacOffline, []string{"a template on shared storage: only its configuration moves"}
	case !runs:
		action, why = EvacOffline, []string{"it is stopped"}
	case g.Type == "lxc":
		action, why = EvacRestart, []string{"LXC guests restart when they migrate"}
	case len(n.noLive) > 0:
		action, why = EvacOffline, n.noLive
	case len(n.local) == 0:
		action, why = EvacLive, []string{"its disks are on shared storage"}
	default:
		action = EvacLive
	}
	if ha == nil && len(n.local) > 0 {
		why = append(why, "its local disks are copied")
	}
	return action, joinReasons(append(why, n.caveats...))
}

// target chooses the node with the most room among those that have what the
// guest needs; one that has a replica of its disks comes first. Without one it
// says why each is none.
func (v *EvacView) target(g EvacGuest, n evacNeeds, ha *parse.HAResource, others []EvacNode) (node *EvacNode, reason string, noRoom bool) {
	var best *EvacNode
	need, most := ValueOr(g.MemoryBytes, 0), int64(-1)
	lacking := map[string][]string{} // nodes, by what they lack
	for i := range others {
		to := &others[i]
		switch lacks := v.lacks(to, g.VMID, n, ha); {
		case lacks != "":
			lacking[lacks] = append(lacking[lacks], to.Node)
		case *to.FreeAfterBytes < need:
			most = max(most, *to.FreeAfterBytes, 0)
		case best == nil || v.better(to, best, g.VMID, n):
			best = to
		}
	}
	if best != nil || len(others) == 0 {
		return best, "there is no other node", false
	}
	var why []string
	for lacks, nodes := range lacking {
		why = append(why, show.SomeOf(nodes, "node")+": "+lacks)
	}
	slices.Sort(why)
	if most >= 0 {
		why = slices.Insert(why, 0, fmt.Sprintf("it needs %s of memory, and no node has more than %s free", show.Bytes(&need), show.Bytes(&most)))
	}
	return nil, joinReasons(why), most >= 0
}

func (v *EvacView) better(a, b *EvacNode, vmid int, n evacNeeds) bool {
	x, y := v.replicated(vmid, a.Node), v.replicated(vmid, b.Node)
	if len(n.local) > 0 && x != y {
		return x
	}
	return *a.FreeAfterBytes > *b.FreeAfterBytes
}

// replicated reports whether a replication job has copied the guest's disks to
// node: one that never ran has copied nothing.
func (v *EvacView) replicated(vmid int, node string) bool {
	return slices.ContainsFunc(v.replicas[vmid], func(r replica) bool { return r.Target == node && !r.Disabled && r.last != nil })
}

// replicasOf names the nodes that should have a copy of a guest's disks. Whether it
// was ever made only the node knows that is off.
func (v *EvacView) replicasOf(vmid int) string {
	var on []string
	for _, r := range v.replicas[vmid] {
		if !r.Disabled {
			on = append(on, r.Target)
		}
	}
	return show.If(on != nil, " ("+strings.Join(on, ", ")+" should have a replica; verify it there first)")
}

// lacks says why a node is no target for a guest; "" when it has all that it needs.
func (v *EvacView) lacks(to *EvacNode, vmid int, n evacNeeds, ha *parse.HAResource) string {
	if why := cmp.Or(to.Reason, v.haForbids(ha, to.Node)); why != "" {
		return why
	}
	var out []string
	site := v.Sites[to.Node]
	if len(n.only) > 0 && !slices.Contains(n.only, to.Node) {
		out = append(out, "a replicated VM migrates live only to its replication target")
	}
	out = append(out, v.without(v.Node, to.Node, n)...)
	for _, b := range n.bridges {
		if site.Links == nil {
			out = append(out, "bridge "+show.ID(b)+" not verified: "+cmp.Or(site.NotAsked, "the node could not be read"))
		}
	}
	for _, id := range n.storages {
		if why := v.lacksStorage(to, id, vmid, n.local[id]); why != "" {
			out = append(out, why)
		}
	}
	return strings.Join(out, ", ")
}

// without says what a node surely has not that a guest of another one needs to start.
func (v *EvacView) without(from, to string, n evacNeeds) (out []string) {
	row, reported := v.Cluster.State.RRD.Nodes[to]
	if row.CPUs != nil && n.vcpus > *row.CPUs {
		out = append(out, fmt.Sprintf("it has %d CPUs, but the VM needs %d", *row.CPUs, n.vcpus))
	}
	for _, b := range n.bridges {
		if links := v.Sites[to].Links; links != nil && links[b] == nil {
			out = append(out, "no bridge "+show.ID(b))
		}
	}
	for _, id := range n.storages {
		if why := v.unreached(id, from, to); reported && why != "" {
			out = append(out, why)
		}
	}
	for _, m := range n.mappings {
		if !slices.ContainsFunc(m.Entries, func(e parse.MappingEntry) bool { return e.Node == to }) {
			out = append(out, "mapping "+show.ID(m.ID)+" has no entry there")
		}
	}
	return out
}

// unreached says why a storage that a node uses is not the same one on another; ""
// when it is there.
func (v *EvacView) unreached(id, from, to string) string {
	st := v.storages[id]
	switch {
	case st == nil:
		return "no storage " + show.ID(id)
	case !OnNode(*st, to):
		return "storage " + show.ID(id) + " is restricted to other nodes"
	case v.Cluster.State.RRD.Storages[parse.StorageOn{Node: to, Storage: id}] == nil:
		return "storage " + show.ID(id) + " is not active there"
	case v.unmounted(*st, from, to):
		return "storage " + show.ID(id) + " is not mounted there"
	case st.Shared && v.onDifferentDisks(*st, from, to):
		return "storage " + show.ID(id) + " is marked shared, but is on different disks there"
	}
	return ""
}

// unmounted reports whether nothing is mounted on a node at the folder of a storage that
// is shared, or on a disk of its own, unless it is so where the guest is.
func (v *EvacView) unmounted(st parse.StorageConfig, from, to string) bool {
	here, there := MountOf(v.Sites[from].Mounts, st.Path), MountOf(v.Sites[to].Mounts, st.Path)
	return ownFolder(st) && (st.Shared || MountPoint(st.Path)) && there != nil && there.Target == "/" && (here == nil || here.Target != "/")
}

// ownFolder reports whether a person mounts what a storage lies on, not Proxmox.
func ownFolder(st parse.StorageConfig) bool { return st.Type == "dir" || st.Type == "btrfs" }

// lacksStorage says why it is not proven that a guest's disks can lie on a storage that a
// node has; copied are the bytes that must go there.
func (v *EvacView) lacksStorage(to *EvacNode, id string, vmid int, copied int64) string {
	row := v.Cluster.State.RRD.Storages[parse.StorageOn{Node: to.Node, Storage: id}]
	switch {
	case v.unreached(id, v.Node, to.Node) != "":
		return ""
	case v.storages[id].Shared && ownFolder(*v.storages[id]) && v.Sites[to.Node].Mounts == nil:
		return "mount of storage " + show.ID(id) + " not verified: " + cmp.Or(v.Sites[to.Node].NotAsked, "the node could not be read")
	case copied == 0 || v.replicated(vmid, to.Node):
		return ""
	case row.Total == nil || row.Used == nil || *row.Total == 0:
		return "the free space of storage " + show.ID(id) + " is unknown"
	}
	left := max(*row.Total-*row.Used-to.copies[id], 0)
	return show.If(left < copied, fmt.Sprintf("storage %s has %s free, but %s is needed", show.ID(id), show.Bytes(&left), show.Bytes(&copied)))
}

// onDifferentDisks reports whether a storage is another one on each of two nodes.
func (v *EvacView) onDifferentDisks(st parse.StorageConfig, a, b string) bool {
	return v.placeOn(st, a).Same(v.placeOn(st, b)) == Other && !v.oneFilesystem(st, a, b)
}

// oneFilesystem reports whether two nodes mount the same device for a storage, with the same size
// and usage. Separate disks would differ by the volumes of their guests.
func (v *EvacView) oneFilesystem(st parse.StorageConfig, a, b string) bool {
	here, there := MountOf(v.Sites[a].Mounts, st.Path), MountOf(v.Sites[b].Mounts, st.Path)
	if here == nil || there == nil || here.Target == "/" || here.Source != there.Source || !BelowAny(here.Source, []string{"/dev"}) {
		return false
	}
	sample := func(node string) (total, used int64) {
		row := ValueOr(v.Cluster.State.RRD.Storages[parse.StorageOn{Node: node, Storage: st.ID}], parse.RRDStorage{})
		return ValueOr(row.Total, 0), ValueOr(row.Used, 0)
	}
	totalA, usedA := sample(a)
	totalB, usedB := sample(b)
	return totalA > 0 && totalA == totalB && max(usedA-usedB, usedB-usedA) <= usedA/100 // the samples are seconds apart
}

// placeOn is where a storage lies, as a node sees it.
func (v *EvacView) placeOn(st parse.StorageConfig, node string) Place {
	return PlaceOf(st, Spot{Node: node}, v.Sites[node].Mounts)
}

// take reserves a guest's memory and disk space on its target.
func (v *EvacView) take(to *EvacNode, g EvacGuest, n evacNeeds) {
	to.IncomingGuests++
	*to.IncomingBytes += ValueOr(g.MemoryBytes, 0)
	*to.FreeAfterBytes -= ValueOr(g.MemoryBytes, 0)
	if !v.replicated(g.VMID, to.Node) {
		for id, b := range n.local {
			to.copies[id] += b
		}
	}
}

// haOf is the HA resource of a guest that HA really moves; an ignored one is as
// if it were none.
func (v *EvacView) haOf(g Guest) *parse.HAResource {
	if ha := v.resources[HAID(g.Type, g.VMID)]; HAManages(ha) && ManagerOf(v.Cluster.HAState).Disarmed != parse.HAIgnore {
		return ha
	}
	return nil
}

// haSilentAfter is when a part of HA counts as dead, as in HA itself.
const haSilentAfter = 120 * time.Second

func (v *EvacView) silent(lastWord *int64) bool {
	return lastWord == nil || v.Now.Sub(time.Unix(*lastWord, 0)) > haSilentAfter
}

// HATrouble says why HA does nothing for a guest that it should see to; "" when it does.
func (v *EvacView) HATrouble(g Guest) string {
	ha := v.haOf(g)
	if ha == nil {
		return ""
	}
	s, state := v.services[ha.SID], v.Cluster.HAState
	switch {
	case state == nil:
		return "the HA state could not be read"
	case ManagerOf(state).Disarmed != "":
		return "HA is disarmed, so its resources are frozen"
	case v.silent(ManagerOf(state).Timestamp):
		return "the HA manager is not responding"
	case s != nil && slices.Contains([]string{"error", "fence", "recovery"}, s.State):
		return "its HA state is " + s.State
	case !v.Offline() && v.silent(LRMOf(state, v.Node).Timestamp):
		return "pve-ha-lrm on " + v.Node + " is not responding"
	}
	return ""
}

// haForbids says why HA would not use a node for a resource; "" when it may.
func (v *EvacView) haForbids(ha *parse.HAResource, node string) string {
	if ha == nil {
		return ""
	}
	if v.silent(LRMOf(v.Cluster.HAState, node).Timestamp) {
		return "its pve-ha-lrm is not responding"
	}
	return v.rulesForbid(ha, node)
}

// rulesForbid says which HA group or rule keeps a resource off a node, or "".
func (v *EvacView) rulesForbid(ha *parse.HAResource, node string) string {
	has := func(nodes parse.HANodes) bool { return slices.Contains(nodes, node) }
	for _, g := range v.Configs.HAGroups {
		if g.ID == ha.Group && g.Restricted && !has(g.Nodes) {
			return "it is not in the HA group " + show.ID(g.ID)
		}
	}
	for _, r := range v.Configs.HARules {
		if r.Disabled || !slices.Contains(r.Resources, ha.SID) {
			continue
		}
		avoids := r.Affinity == "negative"
		if r.Type == "node-affinity" && r.Strict && has(r.Nodes) == avoids {
			return "it is excluded by the strict HA rule " + show.ID(r.ID)
		}
		for _, other := range r.Resources {
			home := v.homes[other]
			if r.Type != "resource-affinity" || home == "" || home == v.Node {
				continue // those that leave the same node are not looked at
			}
			if apart := r.Affinity == "negative"; apart == (home == node) {
				return "HA rule " + show.ID(r.ID) + " keeps it " + show.Either(apart, "apart from ", "with ") + show.ID(other)
			}
		}
	}
	return ""
}

// evacNeeds is what a guest needs to be moved: what forbids it anywhere, what
// forbids it while it runs, and what the target must have.
type evacNeeds struct {
	hard     []string // against any move
	noLive   []string // against a move of a running VM
	only     []string // where Proxmox lets a running VM go that is replicated, also by a job that is disabled
	caveats  []string
	bridges  []string
	storages []string         // needed on the target
	local    map[string]int64 // bytes to copy, by storage
	mappings []*parse.ResourceMapping
	vcpus    int64
	passed   bool // something of the node is passed through
}

func (n *evacNeeds) block(format string, args ...any) {
	n.hard = show.AppendOnce(n.hard, fmt.Sprintf(format, args...))
}

func (n *evacNeeds) hold(holds bool, why string) {
	if holds {
		n.hard = show.AppendOnce(n.hard, why)
	}
}

// needsOf reads a guest's configuration for everything that ties it to its node,
// as qemu-server (QemuMigrate) and pve-container (Migrate) check it in PVE 7 to
// 9, and what these do not check but a start on the target needs.
func (v *EvacView) needsOf(g Guest) evacNeeds {
	n, cfg := evacNeeds{local: map[string]int64{}}, ConfigOf(v.Cluster.Configs, g.VMID)
	if cfg == nil {
		n.block("its configuration was not read")
		return n
	}
	if cfg.BadLines > 0 {
		n.block("%s of its configuration could not be read", show.Many(cfg.BadLines, "line"))
	}
	disks, own := withMemory(cfg.Current), len(withMemory(cfg.Current))
	kept, seen := map[string]string{}, map[string]bool{} // kept: the snapshot that keeps a volume
	for _, snap := range cfg.Snapshots {
		for _, d := range withMemory(snap.Settings) {
			if d.Volume != "" && d.Kind != parse.DiskCDROM && d.Kind != parse.DiskCloudInit {
				kept[d.Volume] = snap.Name
			}
			if d.Kind != parse.DiskBind { // an ISO image in a drive is looked for, too
				disks = append(disks, d)
			}
		}
	}
	for i, d := range disks {
		if i < own || !seen[d.Volume] {
			v.disk(g, d, kept[d.Volume], &n)
		}
		seen[d.Volume] = true
	}
	v.settings(g.Type, cfg.Current, &n)
	if cfg.Pending != nil { // comes into force when it starts on the target
		v.settings(g.Type, cfg.Pending.Settings, &n)
	}
	return n
}

// withMemory are the disks of a section and the volume of a VM's saved memory.
func withMemory(s parse.GuestSettings) []parse.GuestDisk {
	disks := slices.Clip(s.Disks) // who appends to them writes into a copy
	if s.VMState == "" {
		return disks
	}
	storage, _, _ := strings.Cut(s.VMState, ":")
	return append(disks, parse.GuestDisk{Key: "vmstate", Kind: parse.DiskVolume, Storage: storage, Volume: s.VMState})
}

// disk looks at one disk, mount point or drive; snapshot is the one that keeps
// its volume, or "".
func (v *EvacView) disk(g Guest, d parse.GuestDisk, snapshot string, n *evacNeeds) {
	key, st := show.Clean(d.Key), v.storages[d.Storage]
	shared := d.Shared != nil && *d.Shared
	switch {
	case d.Volume == "" && d.Source == "": // an empty drive
	case d.Volume == "" && d.Source == "cdrom":
		n.block("%s is the node's physical CD drive", key)
	case d.Volume == "" && shared:
		n.caveats = append(n.caveats, fmt.Sprintf("%s (%s) is marked shared; check that it exists on the target", key, show.ID(d.Source)))
	case d.Volume == "" && d.Kind == parse.DiskBind && g.Type == "lxc":
		n.block("%s is a bind mount of %s and is not marked shared", key, show.ID(d.Source))
	case d.Volume == "":
		n.block("%s is the local device %s", key, show.ID(d.Source))
	case v.Configs == nil:
		n.block("storage.cfg was not read, so the location of %s is unknown", key)
	case st == nil:
		n.block("%s is on storage %s, which does not exist", key, show.ID(d.Storage))
	case st.Disabled:
		n.block("%s is on storage %s, which is disabled", key, show.ID(d.Storage))
	case !st.Shared && v.Lacks(g.Node, d.Storage):
		n.block("%s is on storage %s, which is not active on %s", key, show.ID(d.Storage), g.Node)
	case d.Kind == parse.DiskCDROM && !st.Shared:
		n.block("%s holds %s, which is on local storage", key, show.ID(d.Volume))
	default:
		n.storages = show.AppendOnce(n.storages, d.Storage)
		if !st.Shared && !shared {
			v.localDisk(g, d, *st, snapshot, n)
		}
	}
}

// cloudInitBytes is what a cloud-init drive takes at most.
const cloudInitBytes = 4 << 20

// localDisk looks at a volume that must be copied.
func (v *EvacView) localDisk(g Guest, d parse.GuestDisk, st parse.StorageConfig, snapshot string, n *evacNeeds) {
	key, volume := show.ID(d.Key), show.ID(d.Volume)
	size := d.SizeBytes
	if d.Kind == parse.DiskCloudInit {
		size = show.Ptr(int64(cloudInitBytes))
	}
	_, name, _ := strings.Cut(d.Volume, ":")
	if parent, _, linked := strings.Cut(name, "/vm-"); linked && strings.Contains(parent, "base-") || strings.Contains(name, "/subvol-") && strings.Contains(name, "base") {
		n.block("%s is a linked clone on local storage (%s)", key, volume)
	}
	if m := volumeOwner.FindStringSubmatch(name); m != nil && m[1]+m[2] != strconv.Itoa(g.VMID) {
		n.block("%s (%s) is a local volume owned by VMID %s", key, volume, m[1]+m[2])
	}
	isVM := g.Type == "qemu"
	savedMemory := d.Key == "vmstate"
	internalSnapshots := isVM && strings.HasSuffix(name, ".qcow2") && !st.SnapshotAsVolumes
	replicated := st.Type == "zfspool" && len(v.replicas[g.VMID]) > 0 && ValueOr(d.Replicate, true)
	switch {
	case snapshot == "" || savedMemory:
	case st.Type != "zfspool" && st.Type != "btrfs" && !internalSnapshots:
		n.block("%s has snapshot %s; local snapshots migrate only on ZFS, Btrfs or inside a qcow2 image", volume, show.ID(snapshot))
	case isVM && !replicated:
		n.noLive = show.AppendOnce(n.noLive, "it has snapshots on local storage")
	}
	switch {
	case size != nil:
	case d.Kind == parse.DiskUnused || savedMemory: // the configuration never has their size
		n.caveats = append(n.caveats, fmt.Sprintf("%s (%s) is copied too, and its size is not counted", key, volume))
	default:
		n.block("the size of %s (%s) is unknown, so it may not fit on a target", key, volume)
		return
	}
	n.local[d.Storage] += ValueOr(size, 0)
}

// volumeOwner finds the VMID that owns a volume: its directory, or the number in its name.
var volumeOwner = regexp.MustCompile(`(?:^|/)(?:(\d+)/|(?:vm|base|subvol|basevol)-(\d+)-)[^/]*$`)

// settings looks at devices, networks and whatever else names something of the
// node.
func (v *EvacView) settings(kind string, s parse.GuestSettings, n *evacNeeds) {
	for _, d := range s.Devices {
		v.device(d, n)
	}
	for _, nic := range s.AllNICs() {
		if nic.Bridge != "" {
			n.bridges = show.AppendOnce(n.bridges, nic.Bridge)
		}
	}
	for _, o := range append(slices.Clip(s.CICustom), parse.Option{Value: s.HookScript}) {
		v.script(o.Value, n)
	}
	if kind == "qemu" {
		machine(s, n)
	} else {
		raw(s, n)
	}
}

// script looks at a snippet: on storage of the node alone it is not known to be
// on the target.
func (v *EvacView) script(volume string, n *evacNeeds) {
	if volume == "" {
		return
	}
	id, _, _ := strings.Cut(volume, ":")
	switch st := v.storages[id]; {
	case st == nil || st.Disabled:
		n.block("it uses %s, whose storage is not usable", show.ID(volume))
	case st.Shared:
		n.storages = show.AppendOnce(n.storages, id)
	default:
		n.block("it uses %s, which is on local storage", show.ID(volume))
	}
}

func (v *EvacView) device(d parse.PassedDevice, n *evacNeeds) {
	key, hosts := show.Clean(d.Key), strings.Join(show.IDs(d.Hosts), ", ")
	kind := cmp.Or(map[string]string{"virtiofs": "directory"}[d.Kind], d.Kind)
	m := v.mappings[[2]string{kind, d.Mapping}]
	switch {
	case d.Mapping != "" && m == nil:
		n.block("%s uses mapping %s, which does not exist", key, show.ID(d.Mapping))
	case d.Mapping != "":
		n.mappings = append(n.mappings, m)
		if kind != "pci" || !m.LiveMigrate {
			n.noLive = show.AppendOnce(n.noLive, fmt.Sprintf("%s uses the mapped device %s", key, show.ID(d.Mapping)))
		}
	case d.Kind == "usb" && hosts == "spice", d.Kind == "serial" && hosts == "socket":
	case d.Kind == "virtiofs":
		n.passed = true
		n.block("%s shares a host directory", key)
	default:
		n.passed = true
		n.block("%s passes through host device %s", key, hosts)
	}
}

// baselineCPUs start on every 64-bit CPU of the last fifteen years.
var baselineCPUs = []string{"", "kvm32", "kvm64", "qemu32", "qemu64", "486", "pentium", "x86-64-v2", "x86-64-v2-AES"}

// machine looks at what only a VM has.
func machine(s parse.GuestSettings, n *evacNeeds) {
	n.hold(slices.Contains(s.SetKeys, "args"), "args is set and may refer to local resources")
	n.hold(slices.Contains(s.SetKeys, "ivshmem"), "ivshmem shares memory with the host")
	n.hold(s.AMDSEV != "", "amd-sev prevents live migration, and the target's CPU may not support it")
	n.hold(s.IntelTDX != "", "intel-tdx prevents live migration, and the target's CPU may not support it")
	n.hold(s.Hugepages != "", "hugepages is set, and the target may not provide them")
	const most = 1 << 20 // more would be nobody's, and overflow
	n.vcpus = max(n.vcpus, min(ValueOr(s.Cores, 1), most)*min(ValueOr(s.Sockets, 1), most))
	switch model := show.Clean(s.CPUType); {
	case model == "host" || model == "max":
		n.noLive = show.AppendOnce(n.noLive, "its CPU type is "+model+", and the nodes' CPUs may differ")
	case !slices.Contains(baselineCPUs, s.CPUType):
		n.caveats = show.AppendOnce(n.caveats, "its CPU type is "+model+"; if the target does not support it, the VM keeps running here")
	}
}

// raw looks at what only a container has: lines that Proxmox passes on unread.
func raw(s parse.GuestSettings, n *evacNeeds) {
	for _, m := range s.RawLXC.Mounts {
		n.block("lxc.mount.entry mounts host path %s", show.ID(m.Source))
	}
	n.hold(len(s.RawLXC.IDMaps) > 0, "lxc.idmap is set, and the target's /etc/subuid may not allow it")
	n.hold(slices.ContainsFunc(s.RawLXC.Lines, func(o parse.Option) bool { return o.Key == "lxc.seccomp.profile" && o.Value != "" }),
		"lxc.seccomp.profile refers to a host file")
	p := s.RawLXC.AppArmorProfile
	n.hold(!slices.Contains([]string{"", "unconfined", "generated"}, p) && !strings.HasPrefix(p, "lxc-container-default"),
		"lxc.apparmor.profile "+show.ID(p)+" may not exist on the target")
	for _, key := range s.SetKeys {
		harmless := []string{"lxc.environment", "lxc.prlimit.", "lxc.sysctl.", "lxc.init."}
		n.hold(strings.HasPrefix(key, "lxc.") && !slices.ContainsFunc(harmless, func(p string) bool { return strings.HasPrefix(key, p) }),
			show.ID(key)+" is set and may refer to local resources")
	}
}
