package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "STORAGE_DIR_NOT_MOUNTED",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		During:    impact.Down,
		Priority:  priorityStorage,
		Why:       "Data written to this directory storage fills the root filesystem instead of the intended disk.",
		Detection: "The path is on the root filesystem and is_mountpoint is not set. A warning below /mnt, /media or /srv, or directly below /; otherwise information.",
		Remedy: &Remedy{
			Advice:   "Mount the disk or share, then set the storage's is_mountpoint to the path of that mount. Check for missing mounts first.",
			Commands: []Command{onNode(listMissingMounts...)},
		},
	}, Rule{
		Code:      "STORAGE_INACTIVE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Mounts, Effect: impact.Breaks},
		During:    impact.Down,
		Excusable: true,
		Priority:  priorityStorage,
		Why:       "Guests and backup jobs cannot use a storage that is inactive.",
		Detection: "pvestatd does not report the storage, its is_mountpoint path is not mounted, or a guest has disks on a storage that is disabled, undefined or restricted to other nodes. Critical if a backup job, running guest or start-at-boot guest needs it.",
		Notes: "pvelens never activates a storage. It quotes pvestatd's latest error of the last " +
			"15 minutes, and suggests a ping only if there is one. An error that names no " +
			"storage is shown for each inactive storage of that type that has none of its " +
			"own.\n" +
			"Known reasons for NFS and SMB: export or share name, client address, login, " +
			"protocol version, root cannot write, stale mount. For iSCSI: rejected login, " +
			"unknown target, missing initiator. For a backup server: fingerprint, login, " +
			"datastore name or permission, maintenance mode.\n" +
			"For LVM: missing disk or pool, duplicate volume group, a thin pool that needs " +
			"repair or is half activated. For ZFS: missing disks, pool of another system, " +
			"duplicate name, newer features, suspended pool, key not loaded. Also a " +
			"third-party plugin or iSCSI provider that does not load, and a rejected section " +
			"of storage.cfg.\n" +
			"If the error began after a minor upgrade of libpve-storage-perl, the next step " +
			"is the previous version. If a guest with a configured static address serves the " +
			"storage, that guest is named when it is stopped or its share is not mounted.",
		Remedy: &Remedy{
			Advice:   "Check pvestatd's log for the cause. Proxmox VE reactivates the storage once it is reachable.",
			Commands: []Command{onNode("journalctl", "-u", "pvestatd", "-n", "20")},
		},
	}, Rule{
		Code:      "GUEST_STORAGE_UNUSABLE",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.Breaks},
		Priority:  priorityGuestDisk,
		Keyed:     true,
		Why:       "Proxmox VE refuses to start a guest whose storage does not allow its type of disk.",
		Detection: "Compares each attached disk with its storage's content types: images for VMs, rootdir for LXC guests. Templates are skipped. A disabled or undefined storage is reported as STORAGE_INACTIVE.",
		Remedy: &Remedy{
			Advice: "Add the content type under Datacenter → Storage → {key} → Edit.",
		},
	})
}

// StorageFindings judges rows of one cluster.
func (j Judge) StorageFindings(v StorageView, rows []model.Storage) []*Finding {
	return j.storageFindingsAmong(v, rows, rows)
}

// storageFindingsAmong judges rows, and uses all to tell whether a shared storage is inactive on
// every node.
func (j Judge) storageFindingsAmong(v StorageView, rows, all []model.Storage) []*Finding {
	var out []*Finding
	once := map[string]bool{}
	for _, r := range rows {
		out = append(out, j.volumeGroups(v, r.Node)...)
		switch {
		case r.State == model.StorageActive:
			if !r.Shared || !once[r.Storage] {
				out = append(out, j.full(v, r))
			}
			once[r.Storage] = once[r.Storage] || r.Shared
			out = append(out, j.notMounted(v, r))
			if m := model.MountOf(v.Sites[r.Node].Mounts, r.Config.Path); m != nil {
				out = append(out, j.noLongerWritable(model.Subject(v.Name, "node", r.Node), v.Sites[r.Node], m.Target))
			}
		case r.State == model.StorageInactive:
			out = append(out, j.inactive(v, r, all))
		}
	}
	return out
}

// volumeGroups finds those that lack a disk, and thin pools of storages that can fail
// although there is space.
func (j Judge) volumeGroups(v StorageView, node string) (out []*Finding) {
	l := v.Sites[node].LVM
	for _, g := range lacking(l) {
		c := j.component(v.Name, node, model.ComponentThin, g.Name)
		c.lacksDisk(g)
		out = append(out, c.found...)
	}
	for _, p := range l.Pools {
		if slices.ContainsFunc(v.Storages, func(s parse.StorageConfig) bool {
			return s.VGName == p.Group && s.ThinPool == p.Name && !s.Disabled && model.OnNode(s, node)
		}) {
			c := j.component(v.Name, node, model.ComponentThin, p.Group+"/"+p.Name)
			c.thinTroubles(v, p)
			out = append(out, c.found...)
		}
	}
	return out
}

// inactive is the same finding on all nodes for a shared storage that is active nowhere,
// else one a node.
func (j Judge) inactive(v StorageView, r model.Storage, rows []model.Storage) *Finding {
	is := func(state string) (nodes []string) {
		for _, o := range rows {
			if o.Storage == r.Storage && o.State == state {
				nodes = append(nodes, o.Node)
			}
		}
		return nodes
	}
	nodes := is(model.StorageInactive)
	whole := r.Shared && len(nodes) > 1 && is(model.StorageActive) == nil
	if !whole {
		nodes = []string{r.Node}
	} else { // every node's row must give the same finding
		r = *model.Find(rows, func(o model.Storage) bool { return o.Storage == r.Storage && o.Node == nodes[0] })
	}
	needed := v.needed(r, nodes)
	severity, evidence := show.Either(len(needed) > 0, Critical, Warning), append([]Evidence{{Name: "reason", Value: r.Reason}}, needed...)
	summary := "storage is inactive"
	if whole {
		summary += " on " + show.Few(nodes)
	}
	if v.Resting[r.Config.ID] {
		return j.Find("STORAGE_INACTIVE", Info, v.subject(r, whole), "storage is offline between backup runs", evidence...).
			detail("The last run succeeded.").remedy(v.revive(r))
	}
	f := j.Find("STORAGE_INACTIVE", severity, v.subject(r, whole), summary+" ("+r.Reason+")", evidence...).remedy(v.revive(r))
	if message := v.loggedError(*r.Config, r.Node); parse.StorageFaultOf(message) != 0 {
		if r.Config.Server != "" { // a ping would show nothing new
			f.remedy(runOn(r.Node, "", "pvesm", "status", "--storage", operand(r.Config.ID)))
		}
		f.explainStorageFault(message)
	}
	f.needsServer(r.Config.Server)
	if r.Shared || len(is(model.StorageInactive)) == 1 { // otherwise each node has its own fault
		f.needsStorage(v.Name, r.Storage)
	}
	if mountPoint := cmp.Or(r.Config.MustBeMounted, r.Config.Path); mountPoint != "" {
		f.causedBy(nodeMountCause(model.Subject(v.Name, "node", r.Node), mountPoint))
	}
	if pool, _, _ := strings.Cut(cmp.Or(r.Config.VGName, r.Config.Pool), "/"); pool != "" {
		f.causedBy(poolFailure(v.Name, r.Node, pool))
	}
	v.stopsGuests(f, r.Config.ID, nodes...)
	return f
}

func (v StorageView) revive(r model.Storage) Remedy {
	c := r.Config
	mount := model.MountOf(v.Sites[r.Node].Mounts, c.Path)
	mounted := mount != nil && strings.HasPrefix(mount.Type, "nfs")
	logged := v.loggedError(*c, r.Node)
	// Without an error from pvestatd, nothing says that the server is at fault.
	unexplained := c.Server != "" && logged == ""
	switch {
	case parse.StorageFaultOf(logged) == parse.StorageDisksHang: // zpool and pvs would hang too
		return runOn(r.Node, "Read the kernel log.", "journalctl", "-k", "-n", "50")
	case r.Type == "zfspool":
		return runOn(r.Node, "Check that the pool's disks are connected, and list the pools that can be imported.", "zpool", "import")
	case r.Type == "lvm" || r.Type == "lvmthin":
		return runOn(r.Node, "Check that the volume group's disks are connected.", "pvs")
	case c.MustBeMounted != "":
		return runOn(r.Node, "Check why it is not mounted.", listMissingMounts...)
	case unexplained && mounted:
		return runOn(r.Node, "Read pvestatd's log for the reason. The share is still mounted, so whatever uses it can hang if its server does not answer.", "journalctl", "-u", "pvestatd", "-n", "20")
	case unexplained:
		return runOn(r.Node, "Check the error that Proxmox VE reports.", "pvesm", "status", "--storage", operand(c.ID))
	case r.Type == "nfs" && c.Server != "" && mounted:
		return runOn(r.Node, "The share is still mounted, so whatever uses it can hang until its server answers. Check the server and the network path to it.", "ping", "-c3", operand(c.Server))
	case r.Type == "nfs" && c.Server != "":
		return runOn(r.Node, "Check that its server is reachable. If it offers only NFSv4, set the storage's NFS version to 4.", "ping", "-c3", operand(c.Server))
	case c.Server != "":
		return runOn(r.Node, "Check that its server is reachable.", "ping", "-c3", operand(c.Server))
	}
	return runOn(r.Node, "Check the error that Proxmox VE reports.", "pvesm", "status", "--storage", operand(c.ID))
}

// TroubledStorages makes rows of the storages that are not active, and of those that no
// other component shows, each with the findings of list_storage.
func (j Judge) TroubledStorages(v StorageView) (rows []StorageComponent) {
	all, told := StorageRows(v, false, false), map[string]bool{}
	for _, r := range all {
		if _, wanted := v.Sites[r.Node]; !wanted {
			continue
		}
		c := j.component(r.Cluster, r.Node, model.ComponentOf(r.Type), r.Storage)
		c.Says = r.State
		switch {
		case r.State == model.StorageInactive:
			if f := j.inactive(v, r, all); f != nil && !told[f.Subject] {
				told[c.add(f).Subject] = true
			}
		case r.State == model.StorageActive && c.Kind == model.ComponentStorage:
			c.add(j.notMounted(v, r))
			if r.Shared && !told[r.Storage] {
				c.add(j.full(v, r))
				told[r.Storage] = true
			}
		}
		if c.settle(); c.State != model.HealthOK {
			rows = append(rows, *c)
		}
	}
	return rows
}

// Unusable finds the storages that hold disks of guests although their node may not
// use them, or that storage.cfg does not have: without them they cannot start.
func (j Judge) Unusable(v StorageView, guests ...parse.GuestConfig) []*Finding {
	type at struct{ node, storage string }
	holds, reasons := map[at][]parse.GuestConfig{}, map[at]string{}
	var out []*Finding
	for _, g := range guests {
		if g.Current.Template {
			continue
		}
		for _, name := range model.DiskStorages(g) {
			reason := "not defined in storage.cfg"
			if s := model.Find(v.Storages, func(s parse.StorageConfig) bool { return s.ID == name }); s != nil {
				state, why := v.stateOf(*s, g.Node)
				if state != model.StorageDisabled && state != model.StorageElsewhere {
					out = append(out, j.wrongContent(v, g, *s))
					continue
				}
				reason = why
			}
			k := at{g.Node, show.Clean(name)}
			holds[k], reasons[k] = append(holds[k], g), reason
		}
	}
	for k, affected := range holds {
		who := show.Each(affected, func(g parse.GuestConfig) string { return show.Guest(g.Kind, g.VMID, g.Current.Name) })
		subject := model.StorageSubject(v.Name, k.node, k.storage, false)
		summary := fmt.Sprintf("storage is %s, but holds disks of %s", reasons[k], show.Few(who))
		advice := "Add or enable the storage for " + k.node + " under Datacenter → Storage. Until then, these guests cannot start."
		f := j.Find("STORAGE_INACTIVE", Warning, subject, summary, fact("reason", reasons[k])).remedy(Remedy{Advice: advice})
		for _, g := range affected {
			f.explains(downCause(model.Subject(v.Name, "guest", strconv.Itoa(g.VMID))))
		}
		out = append(out, f)
	}
	return out
}

// wrongContent reports a guest with a disk on a storage that does not allow such disks.
func (j Judge) wrongContent(v StorageView, g parse.GuestConfig, s parse.StorageConfig) *Finding {
	needed := "images"
	if g.Kind == "lxc" {
		needed = "rootdir"
	}
	content := model.ContentOf(s)
	isDisk := func(d parse.GuestDisk) bool { return d.Storage == s.ID && !strings.HasPrefix(d.Volume, s.ID+":iso/") }
	if slices.Contains(content, needed) || !slices.ContainsFunc(g.Current.Disks, isDisk) {
		return nil
	}
	content = append(slices.DeleteFunc(content, func(c string) bool { return c == "none" }), needed)
	summary := fmt.Sprintf("its next start will fail, because storage %s does not allow content type %s", show.ID(s.ID), needed)
	subject := model.Subject(v.Name, "guest", strconv.Itoa(g.VMID))
	return j.Find("GUEST_STORAGE_UNUSABLE", "", subject, summary, fact("storage", s.ID)).givingReason().
		keyed(s.ID).explains(downCause(subject)).
		remedy(runOn(g.Node, "Add the content type to the storage.", "pvesm", "set", operand(s.ID), "--content", operand(strings.Join(content, ","))))
}

// needed tells who needs a storage on nodes: enabled backup jobs, guests that run,
// and those that should, which may be stopped for want of it.
func (v StorageView) needed(r model.Storage, nodes []string) []Evidence {
	var out []Evidence
	for _, job := range v.Jobs {
		if job.Enabled && job.Schedule != "" && job.Storage == r.Config.ID && (job.Node == "" || slices.Contains(nodes, job.Node)) {
			out = append(out, fact("backup job", job.ID))
		}
	}
	for _, g := range v.Configs {
		rrd := v.State.RRD.Guests[g.VMID]
		runs := rrd.Status != "" && rrd.Status != model.Stopped
		if !runs && (!g.Current.OnBoot || g.Current.Template) || !slices.Contains(nodes, g.Node) || len(out) >= 5 {
			continue
		}
		who := show.Either(!runs, "guest that starts at boot", "running guest")
		if slices.ContainsFunc(g.Current.Disks, func(d parse.GuestDisk) bool { return d.Storage == r.Config.ID && d.Kind != parse.DiskUnused }) {
			out = append(out, fact(who, fmt.Sprint(g.VMID)))
		}
	}
	return out
}

// notMounted finds a folder storage that lies on the root filesystem although
// its path looks like a mount point.
func (j Judge) notMounted(v StorageView, r model.Storage) *Finding {
	c := r.Config
	path := "/" + strings.Trim(c.Path, "/")
	if c.Type != "dir" && c.Type != "btrfs" || c.Path == "" || c.MustBeMounted != "" || model.BelowAny(path, model.RootPaths) {
		return nil
	}
	site := v.Sites[r.Node]
	evidence := []Evidence{{Name: "path", Value: show.Clean(c.Path)}}
	switch m := model.MountOf(site.Mounts, c.Path); {
	case m != nil && m.Target != "/":
		return nil
	case m != nil:
		evidence = append(evidence, fact("filesystem", show.ID(m.Source)+" mounted at /"))
	default:
		root := v.State.RRD.Nodes[r.Node].RootTotal
		if root == nil || r.TotalBytes == nil || *root != *r.TotalBytes {
			return nil
		}
		evidence = append(evidence, Evidence{"total_bytes", fmt.Sprint(*root), "bytes, same as the root filesystem"})
	}
	evidence = append(evidence, fact("is_mountpoint", "not set"))
	severity := show.Either(model.MountPoint(path), Warning, Info)
	message := "nothing is mounted at " + show.ID(c.Path) + ", so it uses the root filesystem"
	subject := v.subject(r, false)
	node := model.Subject(model.ThingOf(subject).Cluster, "node", r.Node)
	return j.Find("STORAGE_DIR_NOT_MOUNTED", severity, subject, message, evidence...).causedBy(nodeMountCause(node, path))
}
