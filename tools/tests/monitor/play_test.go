package monitor

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/notify"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/changes"
	"pvelens/tools/topics/watch"
)

// A home is a generated cluster that lives: its clock is set, guests and nodes change, and
// its nodes write down what was done, as Proxmox does.
type home struct {
	*harness.Cluster
	files    map[string]fstest.MapFS // what nodes print beside the generated outputs; those of "" hold for all
	log      map[string][]string     // tasks, requests and packages, by form and node
	archives []archive
	vzdump   map[string]string // the log of a guest's last backup, by node and VMID
	fails    map[int]string    // guests whose backup fails, and why
	stack    []service
	looks    history.Folder
	job      string // the backup job, as jobs.cfg has it
}

type archive struct {
	vmid, at int
	kind     string
}

// A service is a container in the guest 102.
type service struct {
	name, image, state    string
	created, started, end int // in epoch seconds
	exit, restarts        int
}

func newHome(start time.Time) *home {
	h := &home{Cluster: harness.NewCluster(harness.Size{Nodes: 3}), files: map[string]fstest.MapFS{"": {}}, log: map[string][]string{}, vzdump: map[string]string{}, fails: map[int]string{}}
	h.Now = int(start.Unix())
	h.Storages = []harness.Storage{{ID: "local", Kind: "dir", Content: "iso,vztmpl", Total: 100 * harness.GiB, Used: 20 * harness.GiB, Shared: 0}, {ID: "local-lvm", Kind: "lvmthin", Content: "images,rootdir", Total: 2000 * harness.GiB, Used: 400 * harness.GiB, Shared: 0}, {ID: "nas", Kind: "nfs", Content: "backup", Total: 8000 * harness.GiB, Used: 4000 * harness.GiB, Shared: 1}}
	for _, n := range h.Nodes {
		n.Mem, n.CPUs = 64*harness.GiB, 16
		h.files[n.Name] = fstest.MapFS{}
	}
	h.Now -= 90 * 86400
	h.add("lxc", 101, "web", 0)
	h.add("lxc", 102, "apps", 0).Docker = true
	h.add("qemu", 103, "mail", 1)
	h.add("lxc", 104, "dns", 1)
	h.add("qemu", 105, "home", 0)
	h.Now += 90 * 86400
	h.stack = []service{{"proxy", "caddy:2", "running", h.Now - 9e5, h.Now - 8e5, 0, 0, 0}, {"photos", "immich:1", "running", h.Now - 9e5, h.Now - 8e5, 0, 0, 0}}
	h.job = "vzdump: nightly\n\tall 1\n\tenabled 1\n\tmode snapshot\n\tprune-backups keep-daily=3\n\tschedule 02:30\n\tstorage nas\n"
	for day := 3; day > 0; day-- {
		h.backUp(h.Now/86400*86400 + 9000 - (day-1)*86400)
	}
	return h
}

func (h *home) add(kind string, vmid int, name string, node int) *harness.Guest {
	g := &harness.Guest{VMID: vmid, Node: h.Nodes[node], Kind: kind, Name: name, Running: 1, OnBoot: 1, CPUs: 2, CPU: 0.1, MaxMem: 2 * harness.GiB, Mem: harness.GiB, Disk: 16 * harness.GiB, Used: 5 * harness.GiB, Uptime: 500000, Agent: 1, IP: fmt.Sprintf("10.64.1.%d", vmid), Startup: fmt.Sprintf("order=%d", vmid), Made: h.Now}
	i, _ := slices.BinarySearchFunc(h.Guests, vmid, func(g *harness.Guest, vmid int) int { return g.VMID - vmid })
	h.Guests = slices.Insert(h.Guests, i, g)
	return g
}

func (h *home) guest(vmid int) *harness.Guest {
	return h.Guests[slices.IndexFunc(h.Guests, func(g *harness.Guest) bool { return g.VMID == vmid })]
}

// task notes one as a node does: id "" is the node's own.
func (h *home) task(node, kind, id, user, end string) {
	h.log["node-tasks "+node] = append(h.log["node-tasks "+node], fmt.Sprintf("/var/log/pve/tasks/index:UPID:%s:%08X:%08X:%08X:%s:%s:%s: %08X %s", node, 4096+len(h.log["node-tasks "+node]), 77, h.Now, kind, id, user, h.Now+5, end))
}

// does is what a person does with a guest on the web page, which ends in a task.
func (h *home) does(g *harness.Guest, task, method, path string) {
	h.asks(method, fmt.Sprintf("nodes/%s/%s/%d/%s", g.Node.Name, g.Kind, g.VMID, path))
	h.task(g.Node.Name, task, fmt.Sprint(g.VMID), "root@pam", "OK")
}

// asks is a request that alters something at once.
func (h *home) asks(method, path string) {
	h.log["api-log node-01"] = append(h.log["api-log node-01"], fmt.Sprintf(`::ffff:10.64.0.9 - root@pam [%s] "%s /api2/extjs/%s`, time.Unix(int64(h.Now), 0).UTC().Format("02/01/2006:15:04:05 -0700"), method, path))
}

// pass lets time go by. Each night at 02:30 all guests are backed up.
func (h *home) pass(d time.Duration) {
	for s := int(d.Seconds()); s > 0; {
		step := min(s, 86400-(h.Now-9000)%86400)
		h.Now, s = h.Now+step, s-step
		for _, n := range h.Nodes {
			n.Uptime += step * n.Online
		}
		for _, g := range h.Guests {
			g.Uptime += step * g.Running
		}
		if h.Now%86400 == 9000 && strings.Contains(h.job, "enabled 1") {
			h.backUp(h.Now)
		}
	}
}

func (h *home) backUp(at int) {
	now := h.Now
	h.Now = at
	failed := map[*harness.Node]string{}
	for _, g := range h.Guests {
		name := fmt.Sprintf("%s-%d", g.Kind, g.VMID)
		log := fmt.Sprintf("/var/log/vzdump/%s.log:%s INFO: ", name, time.Unix(int64(at), 0).UTC().Format(time.DateTime))
		text := log + fmt.Sprintf("Starting Backup of VM %d (%s)\n", g.VMID, g.Kind)
		if why := h.fails[g.VMID]; why != "" {
			failed[g.Node] = "job errors"
			h.vzdump[g.Node.Name+" "+name] = text + strings.Replace(log, "INFO", "ERROR", 1) + fmt.Sprintf("Backup of VM %d failed - %s\n", g.VMID, why)
			continue
		}
		h.vzdump[g.Node.Name+" "+name] = text + log + "archive file size: 1.20GB\n" + log + fmt.Sprintf("Finished Backup of VM %d (00:01:10)\n", g.VMID)
		h.archives = append(h.archives, archive{g.VMID, at, g.Kind})
		if all := slices.DeleteFunc(slices.Clone(h.archives), func(a archive) bool { return a.vmid != g.VMID }); len(all) > 3 {
			h.archives = slices.DeleteFunc(h.archives, func(a archive) bool { return a == all[0] })
		}
	}
	for _, n := range h.Nodes {
		if n.Online > 0 && slices.ContainsFunc(h.Guests, func(g *harness.Guest) bool { return g.Node == n }) {
			h.task(n.Name, "vzdump", "", "root@pam", show.Either(failed[n] == "", "OK", failed[n]))
		}
	}
	h.Now = now
}

// print sets what a node prints; "" is each of them. Where grep finds nothing it says so.
func (h *home) print(node, form, text string) {
	h.files[node][form+".out"] = &fstest.MapFile{Data: []byte(text)}
	if text == "" && form != "storage-reasons" {
		h.files[node][form+".exit"] = &fstest.MapFile{Data: []byte("1")}
	} else {
		delete(h.files[node], form+".exit")
	}
}

func asJSON(v any) string { b, _ := json.Marshal(v); return string(b) }

// scenario is the home as it is now.
func (h *home) scenario() fixtures.Scenario {
	h.Rendered.Clear()
	volumes := map[string][]map[string]any{}
	backups := []map[string]any{}
	for _, g := range h.Guests {
		kind := map[string]string{"lxc": "rootdir", "qemu": "images"}[g.Kind]
		volumes[g.Node.Name+kind] = append(volumes[g.Node.Name+kind], map[string]any{"content": kind, "ctime": g.Made, "format": "raw", "size": g.Disk, "vmid": g.VMID, "volid": fmt.Sprintf("local-lvm:vm-%d-disk-0", g.VMID)})
		if strings.Contains(g.More, "-disk-1") {
			volumes[g.Node.Name+kind] = append(volumes[g.Node.Name+kind], map[string]any{"content": kind, "ctime": h.Now, "format": "raw", "size": harness.GiB, "vmid": g.VMID, "volid": fmt.Sprintf("local-lvm:vm-%d-disk-1", g.VMID)})
		}
	}
	for _, a := range h.archives {
		format := map[string]string{"lxc": "tar.zst", "qemu": "vma.zst"}[a.kind]
		backups = append(backups, map[string]any{"content": "backup", "ctime": a.at, "format": format, "size": harness.GiB, "subtype": a.kind, "vmid": a.vmid, "volid": fmt.Sprintf("nas:backup/vzdump-%s-%d-%s.%s", a.kind, a.vmid, time.Unix(int64(a.at), 0).UTC().Format("2006_01_02-15_04_05"), format)})
	}
	h.print("", "backups", asJSON(backups))
	h.print("", "content", asJSON(backups))
	h.print("", "lvs", fmt.Sprintf(`{"report":[{"lv":[{"lv_name":"data","vg_name":"pve","lv_attr":"twi-aotz--","lv_size":"%d","pool_lv":"","data_percent":"%d","metadata_percent":"2.10","lv_metadata_size":"16777216000","vg_size":"2199023255552","vg_free":"17179869184"}]}]}`, h.Storages[1].Total, 100*h.Storages[1].Used/h.Storages[1].Total))
	h.print("", "cluster-configs", h.cluster())
	h.print("", "storage-reasons", "")
	h.containers()
	s := fixtures.Scenario{Name: "play", Clock: time.Unix(int64(h.Now), 0)}
	for _, n := range h.Nodes {
		h.print(n.Name, "content+"+n.Name+"+local-lvm", asJSON(append(append([]map[string]any{}, volumes[n.Name+"rootdir"]...), volumes[n.Name+"images"]...)))
		for _, form := range []string{"node-tasks", "api-log", "package-log"} {
			h.print(n.Name, form, strings.Join(append(h.log[form+" "+n.Name], ""), "\n"))
		}
		logs := ""
		for _, of := range slices.Sorted(maps.Keys(h.vzdump)) {
			logs += show.If(strings.HasPrefix(of, n.Name+" "), h.vzdump[of])
		}
		h.print(n.Name, "backup-logs", logs)
		m := fixtures.Machine{Name: n.Name, Role: allowlist.PVE, Source: recording.Recorded(h.files[n.Name], ".", recording.Recorded(h.files[""], ".", harness.NodeSource{Cluster: h.Cluster, Node: n}))}
		if n.Online == 0 {
			m.Behaviour, m.Source = fixtures.Silent, nil
		}
		s.Machines = append(s.Machines, m)
	}
	return s
}

// cluster is what the forms take of storage.cfg and jobs.cfg.
func (h *home) cluster() (out string) {
	for _, st := range h.Storages {
		out += fmt.Sprintf("/etc/pve/storage.cfg:%s: %s\n/etc/pve/storage.cfg:\tcontent %s\n", st.Kind, st.ID, st.Content)
		for _, line := range map[string][]string{"dir": {"path /var/lib/vz"}, "lvmthin": {"thinpool data", "vgname pve"}, "nfs": {"export /pve", "path /mnt/pve/nas", "server 10.64.0.5"}}[st.Kind] {
			out += "/etc/pve/storage.cfg:\t" + line + "\n"
		}
	}
	for line := range strings.Lines(h.job) {
		out += "/etc/pve/jobs.cfg:" + line
	}
	return out
}

func (h *home) containers() {
	stamp := func(at int) string {
		if at == 0 {
			return "0001-01-01T00:00:00Z"
		}
		return time.Unix(int64(at), 0).UTC().Format(time.RFC3339)
	}
	var ps, inspect string
	for i, c := range h.stack {
		id := fmt.Sprintf("%056x%08x", c.created, i)
		compose := map[string]any{"project": "apps", "service": c.name, "number": "1", "oneoff": "False", "config_files": "/opt/apps/compose.yaml", "working_dir": "/opt/apps", "version": "2.39.1", "depends_on": ""}
		ps += asJSON(map[string]any{"id": id, "names": "apps-" + c.name + "-1", "image": c.image, "state": c.state, "status": show.Either(c.state == "running", "Up 3 days", fmt.Sprintf("Exited (%d) 2 hours ago", c.exit)), "created": time.Unix(int64(c.created), 0).UTC().Format("2006-01-02 15:04:05 -0700 MST"), "ports": "", "networks": "apps_default", "project": "apps", "service": c.name, "number": "1", "oneoff": "False", "config_files": "/opt/apps/compose.yaml", "working_dir": "/opt/apps", "compose_version": "2.39.1"}) + "\n"
		inspect += strings.Replace(asJSON(map[string]any{"ID": id, "id": id, "name": "/apps-" + c.name + "-1", "created": stamp(c.created), "image": c.image, "image_id": "sha256:" + id, "status": c.state, "exit_code": c.exit, "oom_killed": false, "dead": false, "error": []string{""}, "started": stamp(c.started), "finished": stamp(c.end), "restarts": c.restarts, "health": nil, "restart_policy": "no", "restart_max": 0, "auto_remove": false, "privileged": false, "readonly_rootfs": false, "user": "", "log_driver": "json-file", "memory": 0, "nano_cpus": 0, "cpu_quota": 0, "cpu_period": 0, "network_mode": "apps_default", "pid_mode": "", "cap_add": nil, "exposed": nil, "bindings": nil, "ports": nil, "networks": map[string]any{}, "mounts": []any{}, "tmpfs": nil, "compose": compose}), `"ID":"`+id+`",`, "", 1) + "\n"
	}
	h.print("", "lxc-docker-ps", ps)
	h.print("", "lxc-docker-inspect", inspect)
}

// An act is something that happens at home. What is right to say of it stands in
// testdata/play.txt.
type act struct {
	after time.Duration
	what  string
	do    func(h *home)
}

// A cluster lives for two weeks, and somebody looks every hour. What is done is told once,
// and nothing else is. Only the first acts are played, except in the exhaustive run.
func TestTwoWeeksAreToldOnce(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	whole := os.Getenv("PVELENS_TEST_ALL") == "true" && !testing.Short()
	h := newHome(time.Date(2026, 11, 2, 8, 0, 0, 0, time.UTC))
	h.looks = history.Folder(t.TempDir())
	var told strings.Builder
	since := h.Now
	for i, a := range play {
		if !whole && i == 10 {
			break
		}
		news := []string{}
		for ; a.after > time.Hour; a.after -= time.Hour {
			h.pass(time.Hour)
			news = append(news, h.look(t)...)
		}
		h.pass(a.after - 5*time.Minute)
		if a.do != nil {
			a.do(h)
		}
		h.pass(5 * time.Minute)
		news = append(news, h.look(t)...)
		fmt.Fprintf(&told, "\n# %s: %s\n%s", time.Unix(int64(h.Now), 0).UTC().Format("Mon 2 15:04"), a.what, strings.Join(append(news, h.changes(t, since)...), ""))
		since = h.Now + 1
	}
	if whole {
		fmt.Fprintf(&told, "\n# All of it, from the looks that were kept\n%s", strings.Join(h.changes(t, h.Now-14*86400), ""))
	}
	const file = "testdata/play.txt"
	if *harness.Update && whole {
		if err := os.WriteFile(file, []byte(told.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(strings.Split(string(want)[:min(len(want), told.Len())], "\n"), strings.Split(told.String(), "\n")); d != "" {
		t.Errorf("(-want +got)\n%s", d)
	}
}

// accept keeps quiet what the last look found under a code.
func (h *home) accept(code string, hours int) {
	l := h.looks.Last()
	for i := range l.Findings {
		if f := &l.Findings[i]; f.Code == code {
			now := time.Unix(int64(h.Now), 0)
			if err := h.looks.SetAccepted(now, history.Accept(&f.Finding, l.Place(f.Subject), l.PlainName(f), now.Add(time.Duration(hours)*time.Hour), "known")); err != nil {
				panic(err)
			}
		}
	}
}

// ask starts the home as it is now, and a fresh process that knows its earlier looks.
func (h *home) ask(t *testing.T) *session.Env {
	env := collecttest.Replay(t, h.scenario(), fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.History = string(h.looks)
	return env
}

// look does what `pvelens watch` does, and returns the message that a phone gets.
func (h *home) look(t *testing.T) (message []string) {
	t.Helper()
	r, err := watch.WatchTool.Call(t.Context(), h.ask(t), nil)
	if err != nil {
		t.Fatal(err)
	}
	look := r.(*history.Look)
	if !look.Watches() {
		message = append(message, "no heartbeat\n")
	}
	err = h.looks.Tell("phone", look, judge.Warning, func(news []history.Piece) error {
		m := notify.Compose(news, notify.Names)
		message = append(message, "["+m.Title+"]\n"+m.Body+"\n")
		return nil
	})
	if err := errors.Join(err, h.looks.Add(look)); err != nil {
		t.Fatal(err)
	}
	return message
}

// changes are the lines of what_changed since a time.
func (h *home) changes(t *testing.T, since int) []string {
	t.Helper()
	all := harness.MustCall[*changes.ChangeList](t, h.ask(t), "what_changed", fmt.Sprintf(`{"detail":"detailed","limit":500,"since":%q}`, show.At(int64(since))))
	return show.Each(all.Items, func(e model.Event) string {
		return "- " + show.Join(" ", strings.Join(e.About, ", ")+":", e.What, show.If(len(e.Details) > 0, "("+strings.Join(e.Details, ", ")+")"), show.If(e.Times > 0, fmt.Sprint("on ", e.Times, " days")), show.If(e.By != "", "by "+e.By), "["+e.Source+"]") + "\n"
	})
}

var play = []act{
	{what: "the first look"},
	{after: time.Hour, what: "nothing"},
	{after: time.Hour, what: "guest made", do: func(h *home) {
		g := h.add("lxc", 106, "wiki", 1)
		g.Uptime = 60
		h.asks("POST", "nodes/node-02/lxc")
		h.task("node-02", "vzcreate", "106", "root@pam", "OK")
		h.task("node-02", "vzstart", "106", "root@pam", "OK")
	}},
	{after: time.Hour, what: "memory doubled", do: func(h *home) {
		h.guest(101).MaxMem *= 2
		h.asks("PUT", "nodes/node-01/lxc/101/config")
	}},
	{after: time.Hour, what: "cores of a VM", do: func(h *home) {
		h.guest(103).CPUs = 4
		h.asks("PUT", "nodes/node-02/qemu/103/config")
	}},
	{after: time.Hour, what: "disk resized", do: func(h *home) {
		h.guest(102).Disk = 32 * harness.GiB
		h.does(h.guest(102), "resize", "PUT", "resize")
	}},
	{after: time.Hour, what: "disk added to a VM", do: func(h *home) {
		h.guest(105).More = "scsi1: local-lvm:vm-105-disk-1,size=8G"
		h.does(h.guest(105), "qmconfig", "POST", "config")
	}},
	{after: time.Hour, what: "network, tags, name, a secret key in a shell", do: func(h *home) {
		h.guest(104).IP = "10.64.1.53"
		h.guest(104).Tags = "infra"
		h.guest(104).Name = "dns1"
		h.guest(103).More = "cipassword:"
	}},
	{after: time.Hour, what: "cloned", do: func(h *home) {
		g := h.add("lxc", 107, "dns2", 1)
		g.Running, g.Uptime, g.OnBoot = 0, 0, 0
		h.does(h.guest(104), "vzclone", "POST", "clone")
	}},
	{after: time.Hour, what: "snapshot made", do: func(h *home) {
		g := h.guest(101)
		g.Snapshots, g.Parent = []harness.Snapshot{{Name: "before", Parent: "", Time: h.Now}}, "before"
		h.does(g, "vzsnapshot", "POST", "snapshot")
	}},
	{after: time.Hour, what: "snapshot removed", do: func(h *home) {
		g := h.guest(101)
		g.Snapshots, g.Parent = nil, ""
		h.does(g, "vzdelsnapshot", "DELETE", "snapshot/before")
	}},
	{after: time.Hour, what: "template made", do: func(h *home) {
		g := h.guest(107)
		g.Template, g.OnBoot = 1, 0
		h.does(g, "vztemplate", "POST", "template")
	}},
	{after: time.Hour, what: "migrated", do: func(h *home) {
		g := h.guest(105)
		h.does(g, "qmigrate", "POST", "migrate")
		g.Node = h.Nodes[2]
	}},
	{after: time.Hour, what: "moved by HA", do: func(h *home) {
		g := h.guest(103)
		h.task("node-02", "hamigrate", "103", "root@pam", "OK")
		h.task("node-02", "qmigrate", "103", "root@pam", "OK")
		g.Node = h.Nodes[2]
	}},
	{after: time.Hour, what: "stopped", do: func(h *home) {
		g := h.guest(106)
		g.Running = 0
		h.does(g, "vzshutdown", "POST", "status/shutdown")
	}},
	{after: time.Hour, what: "started", do: func(h *home) {
		g := h.guest(106)
		g.Running, g.Uptime = 1, 0
		h.does(g, "vzstart", "POST", "status/start")
	}},
	{after: time.Hour, what: "crashed", do: func(h *home) { h.guest(103).Running = 0 }},
	{after: time.Hour, what: "started by itself", do: func(h *home) { h.guest(103).Running, h.guest(103).Uptime = 1, 0 }},
	{after: time.Hour, what: "locked", do: func(h *home) { h.guest(101).Lock = "backup" }},
	{after: time.Hour, what: "unlocked", do: func(h *home) { h.guest(101).Lock = "" }},
	{after: time.Hour, what: "backup will fail", do: func(h *home) { h.fails[104] = "no space left on device" }},
	{after: 20 * time.Hour, what: "backup failed"},
	{after: 24 * time.Hour, what: "backup failed again"},
	{after: 24 * time.Hour, what: "backup works again", do: func(h *home) { delete(h.fails, 104) }},
	{after: 24 * time.Hour, what: "the night after"},
	{after: time.Hour, what: "job disabled", do: func(h *home) {
		h.job = strings.Replace(h.job, "enabled 1", "enabled 0", 1)
		h.asks("PUT", "cluster/backup/nightly")
	}},
	{after: 48 * time.Hour, what: "backups late"},
	{after: time.Hour, what: "job enabled and another one added", do: func(h *home) {
		h.job = strings.Replace(h.job, "enabled 0", "enabled 1", 1) + "vzdump: weekly\n\tall 1\n\tenabled 1\n\tmode snapshot\n\tprune-backups keep-last=2\n\tschedule sun 05:00\n\tstorage nas\n"
		h.asks("PUT", "cluster/backup/nightly")
		h.asks("POST", "cluster/backup")
	}},
	{after: 24 * time.Hour, what: "backups back"},
	{after: time.Hour, what: "storage filling", do: func(h *home) { h.Storages[2].Used = h.Storages[2].Total * 88 / 100 }},
	{after: time.Hour, what: "that is known until Friday", do: func(h *home) { h.accept("STORAGE_FULL", 48) }},
	{after: time.Hour, what: "storage fuller", do: func(h *home) { h.Storages[2].Used = h.Storages[2].Total * 97 / 100 }},
	{after: time.Hour, what: "storage emptied", do: func(h *home) { h.Storages[2].Used = h.Storages[2].Total * 50 / 100 }},
	{after: time.Hour, what: "storage gone", do: func(h *home) { h.Storages[2].Total = 0 }},
	{after: time.Hour, what: "storage back", do: func(h *home) { h.Storages[2].Total = 8000 * harness.GiB }},
	{after: time.Hour, what: "pool degraded", do: func(h *home) {
		h.pool("DEGRADED", "UNAVAIL", "scrub repaired 0B in 03:12:44 with 0 errors on Sun Nov  8 03:36:45 2026")
	}},
	{after: time.Hour, what: "pool resilvered", do: func(h *home) {
		h.pool("ONLINE", "ONLINE", "resilvered 1.2G in 00:12:44 with 0 errors on Sun Nov 15 13:36:45 2026")
	}},
	{after: time.Hour, what: "disk wearing", do: func(h *home) { h.disk(true, 85) }},
	{after: time.Hour, what: "disk failed", do: func(h *home) { h.disk(false, 86) }},
	{after: time.Hour, what: "disk replaced", do: func(h *home) { h.disk(true, 0) }},
	{after: time.Hour, what: "updates came", do: func(h *home) {
		h.print("", "updates", "==> /var/lib/pve-manager/pkgupdates <==\n"+`[{"Package":"proxmox-kernel-6.17","Version":"6.17.9-1","OldVersion":"6.17.4-2","Origin":"Proxmox"},{"Package":"openssl","Version":"3.5.5","OldVersion":"3.5.4","Origin":"Debian"}]`)
	}},
	{after: time.Hour, what: "updates installed on node-01", do: func(h *home) {
		h.print("node-01", "updates", "==> /var/lib/pve-manager/pkgupdates <==\n[]")
		at := time.Unix(int64(h.Now), 0).UTC().Format(time.DateTime)
		h.log["package-log node-01"] = []string{at + " install proxmox-kernel-6.17.9-1-pve-signed:amd64 <none> 6.17.9-1", at + " upgrade openssl:amd64 3.5.4 3.5.5"}
		h.print("node-01", "node-packages", "proxmox-kernel-6.17.4-2-pve-signed\t6.17.4-2\tii \nproxmox-kernel-6.17.9-1-pve-signed\t6.17.9-1\tii \nproxmox-ve\t9.2.0\tii \npve-container\t6.1.10\tii \npve-manager\t9.2.11\tii \nqemu-server\t9.2.6\tii \n")
	}},
	{after: time.Hour, what: "node rebooted", do: func(h *home) {
		h.Nodes[0].Uptime = 0
		for _, g := range h.Guests {
			if g.Node == h.Nodes[0] {
				g.Uptime = 0
				h.task("node-01", map[string]string{"lxc": "vzstart", "qemu": "qmstart"}[g.Kind], fmt.Sprint(g.VMID), "root@pam", "OK")
			}
		}
		h.task("node-01", "startall", "", "root@pam", "OK")
		for i := range h.stack {
			h.stack[i].started = h.Now
		}
	}},
	{after: time.Hour, what: "node off", do: func(h *home) { h.Nodes[2].Online = 0 }},
	{after: time.Hour, what: "that is known", do: func(h *home) { h.accept("NODE_OFFLINE", 900) }},
	{after: time.Hour, what: "node still off, and a job is disabled for an hour", do: func(h *home) { h.job = strings.Replace(h.job, "enabled 1", "enabled 0", 1) }},
	{after: time.Hour, what: "the job is enabled", do: func(h *home) { h.job = strings.Replace(h.job, "enabled 0", "enabled 1", 1) }},
	{after: time.Hour, what: "node back", do: func(h *home) { h.Nodes[2].Online, h.Nodes[2].Uptime = 1, 0 }},
	{after: time.Hour, what: "node added", do: func(h *home) {
		h.Nodes = append(h.Nodes, &harness.Node{Name: "node-04", IP: "10.64.0.14", ID: 4, Online: 1, CPUs: 16, Mem: 64 * harness.GiB, Uptime: 600})
		h.files["node-04"] = fstest.MapFS{}
	}},
	{after: time.Hour, what: "node removed", do: func(h *home) { h.Nodes = h.Nodes[:3] }},
	{after: time.Hour, what: "quorum lost", do: func(h *home) { h.Nodes[1].Online, h.Nodes[2].Online = 0, 0 }},
	{after: time.Hour, what: "quorum back", do: func(h *home) {
		h.Nodes[1].Online, h.Nodes[2].Online = 1, 1
		h.Nodes[1].Uptime, h.Nodes[2].Uptime = 0, 0
	}},
	{after: time.Hour, what: "new image", do: func(h *home) { h.stack[1] = service{"photos", "immich:2", "running", h.Now, h.Now, 0, 0, 0} }},
	{after: time.Hour, what: "container restarted", do: func(h *home) { h.stack[0].started, h.stack[0].end = h.Now, h.Now-1 }},
	{after: time.Hour, what: "container died", do: func(h *home) { h.stack[0].state, h.stack[0].end, h.stack[0].exit = "exited", h.Now, 1 }},
	{after: time.Hour, what: "stack stopped", do: func(h *home) { h.stack[1].state, h.stack[1].end = "exited", h.Now }},
	{after: time.Hour, what: "stack started", do: func(h *home) {
		for i := range h.stack {
			h.stack[i].state, h.stack[i].started, h.stack[i].exit = "running", h.Now, 0
		}
	}},
	{after: time.Hour, what: "certificate ageing", do: func(h *home) {
		h.files["node-02"]["certificate-files.absent"] = &fstest.MapFile{} // so that the list below is used
		h.print("node-02", "certificates", fmt.Sprintf(`[{"filename":"pve-ssl.pem","notbefore":%d,"notafter":%d,"san":["127.0.0.1"],"subject":"/CN=node-02","issuer":"/CN=Proxmox Virtual Environment","fingerprint":"AA:BB"}]`, h.Now-86400*300, h.Now+86400*10))
	}},
	{after: time.Hour, what: "that is known until tomorrow", do: func(h *home) { h.accept("CERT_EXPIRING", 24) }},
	{after: time.Hour, what: "cluster options and firewall changed", do: func(h *home) {
		h.asks("PUT", "cluster/options")
		h.asks("POST", "cluster/firewall/rules")
	}},
	{after: time.Hour, what: "a container is stopped", do: func(h *home) {
		h.guest(106).Running = 0
		h.does(h.guest(106), "vzshutdown", "POST", "status/shutdown")
	}},
	{after: time.Hour, what: "that is known for long", do: func(h *home) { h.accept("GUEST_STOPPED_ONBOOT", 900) }},
	{after: time.Hour, what: "another guest gets its VMID, and is stopped too", do: func(h *home) {
		h.does(h.guest(106), "vzdestroy", "DELETE", "")
		h.Guests = slices.DeleteFunc(h.Guests, func(g *harness.Guest) bool { return g.VMID == 106 })
		h.add("qemu", 106, "other", 1).Running = 0
		h.task("node-02", "qmcreate", "106", "root@pam", "OK")
	}},
	{after: time.Hour, what: "it starts", do: func(h *home) {
		h.guest(106).Running = 1
		h.does(h.guest(106), "qmstart", "POST", "status/start")
	}},
	{after: time.Hour, what: "removed", do: func(h *home) {
		h.does(h.guest(107), "vzdestroy", "DELETE", "")
		h.Guests = slices.DeleteFunc(h.Guests, func(g *harness.Guest) bool { return g.VMID == 107 })
	}},
	{after: time.Hour, what: "restored", do: func(h *home) {
		h.guest(104).Uptime = 0
		h.task("node-02", "vzrestore", "104", "root@pam", "OK")
	}},
	{after: 48 * time.Hour, what: "nothing for two days"},
}

func (h *home) pool(state, disk, scan string) {
	h.print("node-01", "zpool-status", "  pool: tank\n state: "+state+"\n  scan: "+scan+"\nconfig:\n\n\tNAME        STATE     READ WRITE CKSUM\n\ttank        "+state+"       0     0     0\n\t  mirror-0  "+state+"       0     0     0\n\t    sda     ONLINE       0     0     0\n\t    sdb     "+disk+"       0     0     0\n\nerrors: No known data errors\n")
	h.print("node-01", "zpool-state", "/proc/spl/kstat/zfs/tank/state:"+state+"\n")
	h.print("node-01", "zpool-list", "tank\t7985729650688\t4120331442176\t3865398208512\t9\t51\t"+state+"\toff\n")
}

func (h *home) disk(passed bool, used int) {
	h.print("node-01", "smart+sda", fmt.Sprintf(`{"smartctl":{"version":[7,4],"exit_status":0},"device":{"name":"/dev/sda","type":"nvme","protocol":"NVMe"},"smart_status":{"passed":%t},"nvme_smart_health_information_log":{"critical_warning":0,"percentage_used":%d,"media_errors":0},"power_on_time":{"hours":9120}}`, passed, used))
}
