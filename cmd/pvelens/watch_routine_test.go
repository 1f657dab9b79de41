package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/notify"
	"pvelens/tools/show"
)

// A stagedRun watches a stagedCluster.
type stagedRun struct {
	stagedCluster
	t     *testing.T
	in    *installation
	inbox *receiver
}

var messageFrame = regexp.MustCompile(`^\w+: |(; )?ping$`)

func (r *stagedRun) watch() string {
	r.in.simulate(r.scenario()).backends["lab"].Profile.Share = notify.Names
	out, err := r.in.try("watch")
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Log(out)
	r.now = r.now.Add(20 * time.Second)
	return messageFrame.ReplaceAllString(r.inbox.take(), "")
}

// sends runs watch, and expects one message with this news, or none.
func (r *stagedRun) sends(news ...string) {
	r.t.Helper()
	if got, want := r.watch(), strings.Join(news, ", "); got != want {
		r.t.Errorf("watch sent %q, want %q", got, want)
	}
}

func (r *stagedRun) prints(command, want string) {
	r.t.Helper()
	out, err := r.in.simulate(r.scenario()).try(strings.Fields(command)...)
	r.t.Log(out)
	if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
		r.t.Errorf("%s does not say %q (error: %v)", command, want, err)
	}
}

func (c *stagedCluster) wait(minutes time.Duration) { c.now = c.now.Add(minutes * time.Minute) }

const (
	noSSH      = "HOST_UNREACHABLE\nconnection refused"
	goingDown  = "HOST_UNREACHABLE\nserver message: \"System is going down. Unprivileged users are not permitted to log in anymore.\""
	keyRefused = "AUTH_FAILED\nroot@pve1 refused 1 key"

	restarting = "NODE_RESTARTING node/pve1"
	offline    = "NODE_OFFLINE node/pve1"
	noMargin   = "CLUSTER_VOTE_MARGIN_ZERO cluster"
	stopped    = "GUEST_STOPPED_ONBOOT guest/101"
	// A stopped guest needs no backup job, so this must not be sent while it is only interrupted.

	skewed   = `"MON_CLOCK_SKEW":{"severity":"HEALTH_WARN","summary":{"message":"clock skew detected on mon.pve1"}}`
	degraded = `"PG_DEGRADED":{"severity":"HEALTH_WARN","summary":{"message":"Degraded data redundancy"}}`
)

func osdDownOn(node string) string {
	return fmt.Sprintf(`"OSD_DOWN":{"severity":"HEALTH_WARN","summary":{"message":"1 osds down"},"detail":[{"message":"osd.%s (root=default,host=%s) is down"}]}`, node[3:], node)
}

func (c *stagedCluster) orderReboot() {
	c.log("pve1", "systemd-logind", "System is rebooting.")
	c.units["pvescheduler"] = "inactive"
}

func (c *stagedCluster) stopSSH() { c.lrmMode, c.lrmStopped, c.lost["pve1"] = "restart", c.now, noSSH }

func (c *stagedCluster) stopCorosync() {
	c.log("pve2", "corosync", "  [CFG   ] Node 1 was shut down by sysadmin")
	c.departures += c.log("pve3", "corosync", "  [CFG   ] Node 1 was shut down by sysadmin")
	c.leave()
}

func (c *stagedCluster) leave() {
	c.logMembership("left: 1")
	c.offline["pve1"] = true
}

func (c *stagedCluster) boot() {
	c.booted, c.guestStopped = c.now.Add(-15*time.Second), true
	c.lrmMode, c.lrmStopped, c.lost["pve1"], c.offline["pve1"] = "", time.Time{}, "", false
	c.units = map[string]string{"pveproxy": "inactive", "pve-guests": "inactive", "pvescheduler": "inactive"}
	c.log("pve1", "systemd-journald", "Journal started")
	c.logMembership("joined: 1")
}

func (c *stagedCluster) finishBoot() {
	c.wait(3)
	c.guestStopped, c.nasDown = false, false
	clear(c.units)
}

func (c *stagedCluster) lockForBackup() {
	c.begin("pve1", "vzdump", "")
	c.lock = "backup"
	c.extra["backup-logs"] = "/var/log/vzdump/lxc-101.log:" + c.now.Format(time.DateTime) + " INFO: Starting Backup of VM 101 (lxc)\n"
}

// logLinks logs the state of both corosync links to pve1.
func (c *stagedCluster) logLinks(state string) {
	for link := range 2 {
		c.log("pve2", "corosync", fmt.Sprintf("  [KNET  ] %s: host: 1 link: %d is %s", show.Either(state == "up", "rx", "link"), link, state))
	}
}

func (c *stagedCluster) rebootUnseen() {
	c.orderReboot()
	c.stopCorosync()
	c.logLinks("down")
	c.wait(2)
	c.boot()
	c.logLinks("up")
}

func (c *stagedCluster) complete(kind string) {
	c.begin("pve1", kind, "101")
	c.finish(kind, "OK")
}

// runContainer gives the guest one Docker container.
func (c *stagedCluster) runContainer(state string) {
	id := strings.Repeat("7c", 32)
	c.extra["guest-configs"] = "/etc/pve/nodes/pve1/lxc/101.conf:features: nesting=1\n"
	c.extra["lxc-services"] = "/proc/1101/cgroup:0::/lxc/101/ns/init.scope\n/proc/1101/status:NSpid:\t1101\t1\n" +
		"/proc/812/comm:dockerd\n/proc/812/cgroup:0::/lxc/101/ns/system.slice/docker.service\n"
	c.extra["lxc-docker-ps"] = fmt.Sprintf(`{"id":%q,"names":"api","image":"api:1","state":%q}`+"\n", id, state)
	c.extra["lxc-docker-inspect"] = fmt.Sprintf(`{"id":%q,"name":"/api","image":"api:1","status":%q,"restart_policy":"always"}`+"\n", id, state)
}

const webServer = "nginx.service nginx boot *:80\n"

var stagedOperations = []struct {
	name  string
	nodes int
	ha    bool
	run   func(r *stagedRun)
}{
	{name: "reboot", nodes: 3, run: func(r *stagedRun) {
		r.orderReboot()
		r.sends("new " + restarting)
		r.begin("pve1", "stopall", "")
		r.units["pve-guests"], r.guestStopped, r.nasDown = "deactivating", true, true
		r.sends()
		r.prints("status", "Under way pve1 is shutting down.")
		r.prints("why 101", "pve1 is shutting down; try again")
		r.finish("stopall", "OK")
		r.stopSSH()
		r.sends()
		r.stopCorosync()
		r.logLinks("down")
		r.ceph = osdDownOn("pve1") + "," + degraded
		r.sends()
		r.prints("why pve1", "pve1 is rebooting or was just shut down; try again")
		r.wait(2)
		r.boot()
		r.ceph += "," + skewed
		r.extra["cluster-configs"] = "/etc/pve/replication.cfg:local: 101-0\n/etc/pve/replication.cfg:\ttarget pve2\n/etc/pve/replication.cfg:\tsource pve1\n"
		r.extra["replication"] = "\"101\":{\n\"local/pve2\":{\n\"fail_count\":1\n"
		r.wait(1)
		r.sends()
		r.logLinks("up")
		r.begin("pve1", "startall", "")
		r.units["pveproxy"], r.units["pve-guests"], r.ceph = "", "activating", degraded
		r.wait(10)
		r.sends()
		r.finish("startall", "OK")
		r.finishBoot()
		r.sends("resolved " + restarting)
		ceph := r.ceph
		r.ceph = ""
		r.prints("status", "pve1 has just started. This affects CT 101 (web).")
		r.ceph = ceph
		r.wait(5)
		r.sends("new REPL_FAILED guest/101", "new CEPH_UNHEALTHY storage/ceph")
	}},
	{name: "reboots between two runs, and then a loop", nodes: 2, run: func(r *stagedRun) {
		for range 3 {
			r.rebootUnseen()
			r.finishBoot()
		}
		r.ceph = osdDownOn("pve1")
		r.prints("status", "osd.1 on pve1 is down")
		r.ceph = ""
		r.wait(40)
		r.sends()
		for range 6 {
			r.rebootUnseen()
		}
		clear(r.units)
		r.sends("new " + stopped)
	}},
	{name: "shutdown that hangs and was not logged", nodes: 1, run: func(r *stagedRun) {
		r.begin("pve1", "stopall", "")
		r.units["pve-guests"] = "deactivating"
		r.sends("new " + restarting)
		r.wait(60)
		r.sends("worse " + restarting)
	}},
	{name: "backup server's reboot", nodes: 1, run: func(r *stagedRun) {
		server := scenarios.Cluster(r.t, "pbs-real-healthy").Machines[0]
		output := map[string]string{}
		server.Address, server.Source = "10.0.0.20", stagedNode{&cachedSource{Source: server.Source}, output}
		r.backupServer = &server
		r.watch()
		output["journal-events"] = r.log("pbs1", "systemd-logind", "System is rebooting.")
		r.sends()
		server.Lost, r.nasDown = noSSH, true
		r.sends()
		r.sends()
		r.wait(15)
		r.sends("new STORAGE_INACTIVE storage/pve1/nas")
	}},
	{name: "VM that reboots, dies and is backed up", nodes: 1, run: func(r *stagedRun) {
		r.vmState = "running"
		r.watch()
		r.complete("qmreboot")
		r.vmState = "stopped"
		r.sends()
		r.complete("qmstart")
		r.wait(1)
		r.sends("new " + stopped)
		r.lockForBackup()
		r.vmState = "prelaunch"
		r.sends()
	}},
	{name: "container in a guest that reboots", nodes: 1, run: func(r *stagedRun) {
		const looping = "DOCKER_RESTARTING guest/101"
		r.guestServices = "booted 20s\n"
		r.runContainer("restarting")
		r.sends()
		r.guestServices = ""
		r.sends("new " + looping)
		r.guestServices = "booted 20s\n"
		r.runContainer("running")
		r.sends()
		r.guestServices = "session-1.scope dpkg 10s\n"
		r.sends()
		r.guestServices = ""
		r.sends("resolved " + looping)
	}},
	{name: "guest in a reboot loop", nodes: 1, run: func(r *stagedRun) {
		for range 4 {
			r.wait(1)
			r.complete("vzreboot")
		}
		r.guestServices = "booted 5s\n"
		r.sends("new GUEST_RESTART_LOOP guest/101")
		r.guestStopped = true
		r.sends()
	}},
	{name: "shutdown that is first seen late and lasts", nodes: 3, run: func(r *stagedRun) {
		r.stopSSH()
		r.stopCorosync()
		r.sends("new " + restarting)
		r.wait(15)
		r.sends("new "+offline, "new "+noMargin)
		r.prints("status", "has not come back")
		r.boot()
		r.finishBoot()
		r.sends("resolved "+offline, "resolved "+noMargin, "resolved "+restarting)
	}},
	{name: "shutdown that locks out the gate and hangs", nodes: 3, run: func(r *stagedRun) {
		r.lost["pve1"] = goingDown
		r.sends("new " + restarting)
		r.wait(15)
		r.sends("new NODE_SILENT node/pve1")
		r.sends()
		r.prints("status", "has not come back")
	}},
	{name: "standalone reboot that locks out the gate", nodes: 1, run: func(r *stagedRun) {
		r.lost["pve1"] = goingDown
		r.sends()
		r.stopSSH()
		r.sends()
		r.wait(15)
		r.sends("new NODE_SILENT host/pve1")
	}},
	{name: "node that rejoins during a scan, and then crashes", nodes: 3, run: func(r *stagedRun) {
		r.stopSSH()
		r.stopCorosync()
		r.wait(2)
		r.logMembership("joined: 1")
		r.now = r.now.Add(-10 * time.Second)
		r.sends("new " + restarting)
		r.leave()
		r.sends("new "+offline, "new "+noMargin)
	}},
	{name: "other faults during a reboot", nodes: 3, run: func(r *stagedRun) {
		r.stopSSH()
		r.stopCorosync()
		r.ceph, r.lost["pve3"] = osdDownOn("pve2"), noSSH
		r.sends("new NODE_SILENT node/pve3", "new "+restarting)
		r.sends("new CEPH_UNHEALTHY storage/ceph")
	}},
	{name: "crash soon after a reboot", nodes: 3, run: func(r *stagedRun) {
		r.stopCorosync()
		r.wait(2)
		r.boot()
		r.finishBoot()
		r.leave()
		r.lrmStopped, r.lost["pve1"] = r.now, noSSH
		r.sends("new "+offline, "new "+noMargin)
		r.boot()
		r.sends("resolved "+offline, "resolved "+noMargin)
	}},
	{name: "fenced after corosync was stopped", nodes: 3, run: func(r *stagedRun) {
		r.stopCorosync()
		r.lrmStopped, r.lost["pve1"] = r.now, noSSH
		r.sends("new "+offline, "new "+noMargin)
	}},
	{name: "reboot that costs the quorum", nodes: 2, run: func(r *stagedRun) {
		r.stopSSH()
		r.stopCorosync()
		r.sends("new " + restarting)
	}},
	{name: "standalone reboot after which a guest stays down", nodes: 1, run: func(r *stagedRun) {
		r.orderReboot()
		r.sends("new " + restarting)
		r.stopSSH()
		r.sends()
		r.sends()
		r.boot()
		r.sends()
		r.finishBoot()
		r.guestStopped = true
		r.sends("new "+stopped, "resolved "+restarting)
		r.lost["pve1"] = noSSH
		r.sends("new NODE_SILENT host/pve1")
	}},
	{name: "standalone shutdown that lasts", nodes: 1, run: func(r *stagedRun) {
		r.orderReboot()
		r.dockerHost = true
		r.sends("new " + restarting)
		r.stopSSH()
		r.sends()
		r.wait(15)
		r.sends("new NODE_SILENT host/pve1", "new NODE_SILENT host/web")
	}},
	{name: "shutdown that hangs", nodes: 1, run: func(r *stagedRun) {
		r.orderReboot()
		r.units["pve-guests"] = "deactivating"
		r.sends("new " + restarting)
		r.wait(60)
		r.sends("new NODE_SERVICE_DOWN node/pve1", "worse "+restarting)
	}},
	{name: "migration", nodes: 2, run: func(r *stagedRun) {
		r.begin("pve2", "vzmigrate", "101")
		r.guestStopped, r.lock = true, "migrate"
		r.wait(30)
		r.sends()
		r.lock = ""
		r.sends()
		r.begin("pve1", "vzstart", "101")
		r.sends()
		r.finish("vzstart", "startup for container '101' failed")
		r.finish("vzmigrate", "OK")
		r.sends("new "+stopped, "new TASK_FAILED guest/101")
		r.begin("pve1", "vzstart", "101")
		r.sends()
		r.finish("vzstart", "OK")
		r.guestStopped = false
		r.sends("resolved "+stopped, "resolved TASK_FAILED guest/101")
	}},
	{name: "HA move", nodes: 3, ha: true, run: func(r *stagedRun) {
		r.begin("pve2", "vzshutdown", "101")
		r.finish("vzshutdown", "OK")
		r.haState, r.guestStopped = "relocate", true
		r.sends()
		r.begin("pve2", "vzmigrate", "101")
		r.finish("vzmigrate", "OK")
		r.haState = "started"
		r.sends()
		r.wait(1)
		r.sends("new " + stopped)
	}},
	{name: "HA move that hangs", nodes: 2, ha: true, run: func(r *stagedRun) {
		r.complete("vzshutdown")
		r.haState, r.guestStopped = "relocate", true
		r.wait(15)
		r.sends("new " + stopped)
	}},
	{name: "stop-mode backup", nodes: 1, run: func(r *stagedRun) {
		r.lockForBackup()
		r.guestStopped, r.nasDown = true, true
		r.sends()
		r.lock = ""
		r.sends()
		r.extra["backup-logs"] += "/var/log/vzdump/lxc-101.log:" + r.now.Format(time.DateTime) + " INFO: Finished Backup of VM 101 (00:00:40)\n"
		r.guestServices = "booted 5s\n"
		r.sends()
		r.guestServices, r.nasDown = "", false // it has died, and the job goes on with other guests
		r.sends("new " + stopped)
	}},
	{name: "guest reboot that hangs", nodes: 1, run: func(r *stagedRun) {
		r.guestServices = webServer
		r.sends()
		r.begin("pve1", "vzreboot", "101")
		r.guestServices = ""
		r.sends()
		r.sends()
		r.guestStopped = true
		r.sends()
		r.wait(15)
		r.sends("new " + stopped)
	}},
	{name: "node upgrade", nodes: 1, run: func(r *stagedRun) {
		r.services, r.units["pveproxy"] = "session-1.scope dpkg 10s\n", "inactive"
		r.extra["package-states"] = "libc6\t2.41\tiU \n"
		r.sends()
		r.guestStopped = true
		r.sends("new " + stopped)
		r.units["pveproxy"] = "failed"
		r.sends("new NODE_SERVICE_DOWN node/pve1")
		r.services = ""
		r.sends()
		r.sends("new PACKAGES_BROKEN node/pve1")
	}},
	{name: "guest upgrade", nodes: 1, run: func(r *stagedRun) {
		r.guestServices = webServer
		r.sends()
		r.guestServices = "session-1.scope dpkg 10s\n"
		r.sends()
		r.sends()
		r.prints("why nginx", "CT 101 (web) is installing packages; try again")
		r.guestServices = ""
		r.sends()
		r.sends("new SERVICE_GONE guest/101")
	}},
	{name: "service that stops after another was accepted", nodes: 1, run: func(r *stagedRun) {
		const broker = "mosquitto.service mosquitto boot *:1883\n"
		r.guestServices = webServer + broker
		r.sends()
		r.guestServices = broker
		r.prints("accept SERVICE_GONE:guest/101", "Accepted as normal: CT 101 (web): nginx")
		r.wait(15)
		r.guestServices = "mosquitto.service mosquitto 10m\n"
		r.sends()
		r.sends("new SERVICE_GONE guest/101")
		r.prints("accept SERVICE_GONE:guest/101 --until 30d", "mosquitto")
		r.guestServices = ""
		r.prints("status", "mosquitto is not running")
	}},
	{name: "stopped pve-cluster", nodes: 3, run: func(r *stagedRun) {
		r.offline["pve1"], r.lost["pve1"] = true, keyRefused
		r.sends("new NODE_CLUSTER_FS_DOWN node/pve1", "new "+offline, "new "+noMargin)
		r.prints("status", "pve1: refuses root's SSH key; pve-cluster is probably stopped")
		r.prints("why 101", "may be down, because pve1 refuses root's SSH key")
		r.prints("why pve1", "pve1 refuses root's SSH key; pve-cluster is probably stopped.")
		r.prints("why pve1", "its cluster lists it as offline")
		r.offline["pve1"], r.lost["pve1"] = false, ""
		r.sends("resolved NODE_CLUSTER_FS_DOWN node/pve1", "resolved "+offline, "resolved "+noMargin)
	}},
	{name: "stopped pve-cluster on a standalone node", nodes: 1, run: func(r *stagedRun) {
		r.lost["pve1"] = keyRefused
		r.prints("watch", "pve-cluster is probably stopped")
	}},
}

func TestWatchAtEachStageOfRoutineWork(t *testing.T) {
	testbed.Slow(t)
	shortenSSHRetry(t)
	sound := scenarios.Cluster(t, "sound-cluster")
	base := &cachedSource{Source: sound.Machines[0].Source}
	for _, op := range stagedOperations {
		t.Run(op.name, func(t *testing.T) {
			in := newInstallation(t, oneProfile)
			r := &stagedRun{t: t, in: in, inbox: in.receiver(), stagedCluster: stagedCluster{
				base: base, now: sound.Clock, booted: sound.Clock.Add(-240 * time.Hour),
				nodes: []string{"pve1", "pve2", "pve3"}[:op.nodes], haState: show.If(op.ha, "started"),
				offline: map[string]bool{}, lost: map[string]string{}, journal: map[string]string{}, units: map[string]string{}, extra: map[string]string{},
			}}
			r.watch() // the cluster has no backups
			op.run(r)
		})
	}
}

func TestUnsavedBaselineIsAnAlert(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(scenarios.Cluster(t, "three-idle-nodes"))
	inbox := in.receiver()
	if err := os.MkdirAll(filepath.Join(in.dir, "pvelens/history/lab/baseline/lock"), 0o700); err != nil {
		t.Fatal(err)
	}
	_, err := in.try("watch")
	if got := inbox.take(); !strings.HasSuffix(got, "Monitoring is not working") || !strings.Contains(fmt.Sprint(err), "cannot save the baseline") {
		t.Errorf("received %q, error %v", got, err)
	}
}
