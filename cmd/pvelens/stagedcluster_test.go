package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing/fstest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/show"
)

// A stagedCluster is a healthy cluster that a test takes through the stages of an operation. CT 101
// is on pve1, which is the node that the fields without a node describe.
type stagedCluster struct {
	base    fixtures.Source
	now     time.Time
	nodes   []string
	offline map[string]bool
	lost    map[string]string // why SSH fails, by node
	journal map[string]string
	tasks   []stagedTask

	booted     time.Time
	units      map[string]string // the states that are not active
	lrmMode    string
	lrmStopped time.Time
	services   string // as in evidence/services.txt
	departures string
	extra      map[string]string // further output, by command

	guestStopped  bool
	guestServices string
	lock, haState string
	dockerHost    bool // the profile also lists the guest as one, which does not answer
	nasDown       bool
	ceph          string // its health checks
	vmState       string // if set, the guest is a VM in this state

	backupServer *fixtures.Machine // it provides the storage nas in place of the guest
}

type stagedTask struct {
	node, kind, id, status string
	start, end             time.Time
}

func (c *stagedCluster) begin(node, kind, id string) {
	c.tasks = append(c.tasks, stagedTask{node: node, kind: kind, id: id, start: c.now.Add(-10 * time.Second)})
}

func (c *stagedCluster) finish(kind, status string) {
	i := slices.IndexFunc(c.tasks, func(t stagedTask) bool { return t.kind == kind && t.status == "" })
	c.tasks[i].end, c.tasks[i].status = c.now.Add(-5*time.Second), status
}

func (c *stagedCluster) log(node, program, message string) string {
	line := fmt.Sprintf("%d.000000 %s %s[1]: %s\n", c.now.Unix(), node, program, message)
	c.journal[node] = line + c.journal[node]
	return line
}

func (c *stagedCluster) logMembership(message string) {
	c.departures += fmt.Sprintf("%d.500000 pve2 corosync[1]:   [TOTEM ] A new membership (1.5f) was formed. Members %s\n", c.now.Unix(), message)
}

func (c *stagedCluster) scenario() fixtures.Scenario {
	sc := fixtures.Scenario{Clock: c.now}
	for i, node := range c.nodes {
		descriptions := fstest.MapFS{}
		if node == "pve1" {
			descriptions["services.txt"] = &fstest.MapFile{Data: []byte(c.services)}
			descriptions["guest-101-services.txt"] = &fstest.MapFile{Data: []byte("address 10.0.0.101\n" + c.guestServices)}
		}
		sc.Machines = append(sc.Machines, fixtures.Machine{
			Name: node, Role: allowlist.PVE, Address: fmt.Sprint("10.0.0.1", i+1), Lost: c.lost[node],
			Source: fixtures.WithServices(stagedNode{c.base, c.output(node)}, descriptions),
		})
	}
	if c.dockerHost {
		sc.Machines = append(sc.Machines, fixtures.Machine{Name: "web", Role: allowlist.Docker, Address: "10.0.0.101", Lost: noSSH})
	}
	if c.backupServer != nil {
		sc.Machines = append(sc.Machines, *c.backupServer)
	}
	return sc
}

// output returns what depends on the stage, by command.
func (c *stagedCluster) output(node string) map[string]string {
	now := c.now.Unix()
	healthy := func(command string) string {
		a, _ := c.base.Answer(recording.Command(command))
		return string(a.Stdout)
	}
	uptime := func(node string) int64 { return show.Either(node == "pve1", now-c.booted.Unix(), 864000) }
	out := map[string]string{
		"clock":           fmt.Sprintf("%d.000000000+0000\n", now),
		"journal-events":  c.journal[node],
		"departures":      c.departures,
		"node-tasks":      "",
		"node-proc":       strings.Replace(healthy("node-proc"), "864000.", fmt.Sprint(uptime(node), "."), 1),
		"guest-configs":   healthy("guest-configs") + show.If(c.lock != "", "/etc/pve/nodes/pve1/lxc/101.conf:lock: "+c.lock+"\n"),
		"package-states":  "bash\t5.2\tii \n",
		"cluster-configs": "/etc/pve/storage.cfg:" + strings.Join([]string{"nfs: nas", "\tserver 10.0.0.101", "\tcontent iso", "rbd: vms", "\tpool vms\n"}, "\n/etc/pve/storage.cfg:"),
		"ceph-health":     fmt.Sprintf(`{"status":%q,"checks":{%s}}`, show.Either(c.ceph == "", "HEALTH_OK", "HEALTH_WARN"), c.ceph),
	}
	var members []string
	var rrd, votes string
	for i, name := range c.nodes {
		members = append(members, fmt.Sprintf(`%q: {"id": %d, "online": %d, "ip": "10.0.0.1%[2]d"}`, name, i+1, show.Either(c.offline[name], 0, 1)))
		votes += show.If(!c.offline[name], fmt.Sprintf("%d 1 %s\n", i+1, name))
		rrd += fmt.Sprintf("pve-node-9.0/%s:%d::%d:0.3:16:0.01:0.001:68719476736:8589934592:0:0:103079215104:21474836480:0:0:60129542144:0:0:0:0:0:0\n", name, uptime(name), now)
		for _, storage := range []string{"local", "vms", "nas"} {
			rrd += show.If(storage != "nas" || !c.nasDown, fmt.Sprintf("pve-storage-9.0/%s/%s:%d:103079215104:21474836480\n", name, storage, now))
		}
		mode, at := "active", c.now
		if name == "pve1" {
			mode, at = cmp.Or(c.lrmMode, mode), cmp.Or(c.lrmStopped, at)
		}
		out["ha-state"] += fmt.Sprintf(`/etc/pve/nodes/%s/lrm_status:{"mode":%q,"timestamp":%d}`+"\n", name, mode, at.Unix())
		out["corosync"] += show.If(len(c.nodes) > 1, fmt.Sprintf("node {\nname: %s\nnodeid: %d\n}\n", name, i+1))
	}
	present, needed := strings.Count(votes, "\n"), len(c.nodes)/2+1
	out["quorum"] = fmt.Sprintf("Quorate: %s\nExpected votes: %d\nTotal votes: %d\nQuorum: %d\nNodeid Votes Name\n%s", show.Either(present >= needed, "Yes", "No"), len(c.nodes), present, needed, votes)
	cluster := fmt.Sprintf(`, "cluster": {"name": "lab", "nodes": %d, "quorate": %d}, "nodelist": {%s}`, len(c.nodes), show.Either(present >= needed, 1, 0), strings.Join(members, ","))
	out["members"] = fmt.Sprintf("==> /etc/pve/.members <==\n{\"nodename\": %q, \"version\": 4%s}\n", node, show.If(len(c.nodes) > 1, cluster))
	out["state"] = out["members"] + "\n==> /etc/pve/.vmlist <==\n" + `{"version": 3, "ids": {"101": {"node": "pve1", "type": "lxc", "version": 2}}}` + "\n\n==> /etc/pve/.rrd <==\n" + rrd +
		fmt.Sprintf("pve-vm-9.0/101:86400:web:%s:0:%d:1:0:536870912:63963136:8350298112:1288490188:98672:1328:4096000:1024000:63963136:0:0:0:0:0:0\n", show.Either(c.guestStopped, "stopped", "running"), now)
	if c.haState != "" {
		out["cluster-configs"] += "/etc/pve/ha/resources.cfg:ct: 101\n"
		out["ha-state"] += fmt.Sprintf(`/etc/pve/ha/manager_status:{"master_node":"pve2","timestamp":%d,"node_status":{"pve1":"online","pve2":"online","pve3":"online"},`+
			`"service_status":{"ct:101":{"node":"pve1","state":%q}}}`+"\n", now, c.haState)
	}
	for i, t := range c.tasks {
		ending := show.Either(t.status == "", "0", fmt.Sprintf("1 %X %s", t.end.Unix(), t.status))
		out["node-tasks"] += show.If(t.node == node, fmt.Sprintf("/var/log/pve/tasks/active:UPID:%s:%08X:00000001:%X:%s:%s:root@pam: %s\n", node, i, t.start.Unix(), t.kind, t.id, ending))
	}
	for _, unit := range []string{"pve-cluster", "corosync", "pveproxy", "pvescheduler", "pve-guests", "chrony"} {
		out["node-units"] += fmt.Sprintf("Id=%s.service\nLoadState=loaded\nActiveState=%s\n\n", unit, cmp.Or(show.If(node == "pve1", c.units[unit]), "active"))
	}
	if node != "pve1" || c.guestStopped && c.guestServices == "" {
		out["lxc-services"] = ""
	}
	if c.vmState != "" {
		out["state"] = strings.NewReplacer(`"lxc"`, `"qemu"`, ":running:", ":"+c.vmState+":").Replace(out["state"])
		out["guest-configs"] = strings.NewReplacer("/lxc/", "/qemu-server/", "hostname", "name", "net0", "#", "rootfs", "scsi0").Replace(out["guest-configs"])
		out["qemu-status"] = fmt.Sprintf(`{"vmid":101,"status":%q,"qmpstatus":%q}`, show.Either(c.vmState == "stopped", "stopped", "running"), c.vmState)
		out["lxc-services"] = ""
	}
	if c.backupServer != nil {
		out["cluster-configs"] = strings.NewReplacer("nfs:", "pbs:", "10.0.0.101", c.backupServer.Address, "content iso", "datastore main").Replace(out["cluster-configs"])
	}
	for command, text := range c.extra {
		out[command] += show.If(node == "pve1", text)
	}
	return out
}

type stagedNode struct {
	base   fixtures.Source
	output map[string]string
}

func (n stagedNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if text, staged := n.output[c.ID()]; staged {
		a := fixtures.Answer{Exit: show.Either(text == "", 1, 0)}
		if c.ID() == "node-proc" { // tail names the files that are missing
			a, _ = n.base.Answer(c)
		}
		a.Stdout = []byte(text)
		return a, true
	}
	if strings.Contains(c.ID(), "process") || c.ID() == "sockets" || c.ID() == "qemu-survey" {
		return fixtures.Answer{}, false // left to fixtures.WithServices
	}
	return n.base.Answer(c)
}

// cachedSource answers each command once, because simulating it can start a program.
type cachedSource struct {
	fixtures.Source
	answers sync.Map
}

func (s *cachedSource) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	first := sync.OnceValues(func() (fixtures.Answer, bool) { return s.Source.Answer(c) })
	answer, _ := s.answers.LoadOrStore(strings.Join(c.Argv(), "\x00"), first)
	return answer.(func() (fixtures.Answer, bool))()
}
