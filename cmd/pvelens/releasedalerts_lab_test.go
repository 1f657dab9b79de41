//go:build linux

package main

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/parse"
	"pvelens/tools/recording"
)

// A hostOutage befalls the host that a [profileKind] is about.
type hostOutage string

const (
	noHostOutage    hostOutage = "healthy"
	portClosed      hostOutage = "port closed"
	portSilent      hostOutage = "timeout"
	hostKeyChanged  hostOutage = "host key changed"
	loginRejected   hostOutage = "login rejected"
	sudoRevoked     hostOutage = "sudo revoked"
	gateDeleted     hostOutage = "gate deleted"
	dockerDeaf      hostOutage = "Docker does not answer"
	vmStopped       hostOutage = "VM stopped"
	agentAndSSHDead hostOutage = "agent dead and port closed"
)

// An agentCondition is what qm says of the guest agent of VM 102, or "" if that works.
type agentCondition string

const (
	agentDisabled    agentCondition = "No QEMU guest agent configured"
	agentNotRunning  agentCondition = "QEMU guest agent is not running"
	agentForbidsExec agentCondition = "Agent error: The command guest-exec has been disabled for this instance"
)

// A profileKind has the node birch and, unless its role is that of the node, the host box.
type profileKind struct {
	name, settings string
	role           allowlist.Role
	guest          int // the VMID of box, or 0
	agent          agentCondition
	sudoers        []string // the programs that the rule of box lists; nil is all
	outages        []hostOutage
}

// An outageLab serves one kind of profile over SSH. CT 103, VM 102 and box run the same container.
type outageLab struct {
	*installation
	profileKind
	clock        time.Time
	node, victim *simulatedNode
	nodeDir      string
	victimDir    string
	sudoRefusals atomic.Int64
}

func newOutageLab(t *testing.T, kind profileKind) *outageLab {
	l := &outageLab{installation: newInstallation(t, ""), profileKind: kind, nodeDir: t.TempDir(), victimDir: t.TempDir()}
	l.node, l.victim = startSimulatedNode(t, l.nodeDir), startSimulatedNode(t, l.victimDir)
	l.write("profiles.toml", fmt.Sprintf("[profiles.lab]\nnodes = ['birch']\nssh_config = '%s/ssh_config'\nresolver = 'builtin'\n"+
		"connect_timeout = '1m'\ndeadline = '200s'\n%s\n", l.dir, kind.settings))
	return l
}

// outageLabSlowness is the factor by which its deadline lengthens time limits.
const outageLabSlowness = 10

func (l *outageLab) machines(isVMStopped bool) (node, box fixtures.Source) {
	const base, vmConfig, samples = "cost-vm-and-docker", "root/etc/pve/nodes/birch/qemu-server/102.conf", "root/etc/pve/.rrd"
	const docker = "/proc/1/cgroup:0::/init.scope\n/proc/812/comm:dockerd\n/proc/812/cgroup:0::/system.slice/docker.service\n/etc/mtab: / ext4\n"
	files := scenarios.Open(base + ".txtar")
	edited := func(name string, replacements ...string) string {
		text, err := fs.ReadFile(files, "birch/"+name)
		if err != nil {
			l.t.Fatal(err)
		}
		return strings.NewReplacer(replacements...).Replace(string(text))
	}
	entries := map[string]string{
		"birch/" + vmConfig:                      edited(vmConfig, "onboot: 1\n", ""),
		"birch/qemu-services+102.inner.out":      docker,
		"birch/qemu-sockets+102.inner.out":       "/etc/mtab: / ext4\n",
		"birch/qemu-df+102.inner.out":            "Filesystem Type Used Avail Mounted on\n/dev/sda1 ext4 10000000000 20000000000 /\n",
		"birch/qemu-kernel-tables+102.inner.out": "2: ens18: <BROADCAST,UP,LOWER_UP> mtu 1500 state UP\n    link/ether bc:24:11:00:00:66 brd ff:ff:ff:ff:ff:ff\n",
		"box/host-services.out":                  docker,
		"box/host-macs.out":                      fmt.Sprintf("==> /sys/devices/virtual/net/eth0/address <==\nbc:24:11:00:00:%02x\n", l.guest),
	}
	for _, verb := range []string{"ps", "inspect"} {
		output := edited("lxc-docker-" + verb + "+103.out")
		entries["box/host-docker-"+verb+".out"], entries["birch/qemu-docker-"+verb+"+102.inner.out"] = output, output
	}
	if l.agent == agentDisabled {
		entries["birch/"+vmConfig] = edited(vmConfig, "onboot: 1\n", "", "agent: 1\n", "")
	}
	if isVMStopped {
		entries["birch/"+samples] = edited(samples, "14370:house:running", "0:house:stopped")
		entries["birch/qemu-list.out"] = edited("qemu-list.out", "running", "stopped", "2102", "0")
	}
	cluster := scenarios.Variant(l.t, base, entries)
	l.clock = cluster.Clock
	if l.role == allowlist.PBS {
		others := scenarios.Cluster(l.t, "home-pbs-with-offsite-sync").Machines
		cluster.Machines[1] = others[slices.IndexFunc(others, func(m fixtures.Machine) bool { return m.Role == allowlist.PBS })]
	}
	return fixtures.Living(cluster.Machines[0]), fixtures.Living(cluster.Machines[1])
}

// stage begins an outage, and ends the one before it.
func (l *outageLab) stage(outage hostOutage, node, box fixtures.Source) {
	agent, port, knownHosts, patience := l.agent, int(l.victim.port), filepath.Join(l.victimDir, "known_hosts"), 60
	switch outage {
	case portClosed:
		port = testbed.RefusingPort(l.t)
	case agentAndSSHDead:
		port, agent = testbed.RefusingPort(l.t), agentNotRunning
	case vmStopped:
		port = testbed.RefusingPort(l.t)
		node, _ = l.machines(true)
	case portSilent:
		patience = 1
	case hostKeyChanged:
		_, otherKey, _ := strings.Cut(fileText(l.t, filepath.Join(l.nodeDir, "known_hosts")), " ")
		l.write("known_hosts", fmt.Sprintf("[127.0.0.1]:%d %s", port, otherKey))
		knownHosts = filepath.Join(l.dir, "known_hosts")
	}
	name := "box"
	if l.role == allowlist.PVE {
		name, box = "birch", node
	}
	l.write("ssh_config", fmt.Sprintf("Host %s\n Port %d\n UserKnownHostsFile %s\n ConnectTimeout %d\n%s",
		name, port, knownHosts, patience, fileText(l.t, filepath.Join(l.nodeDir, "ssh_config"))))
	l.victim.isSilent.Store(outage == portSilent)
	l.victim.rejectsLogin.Store(outage == loginRejected)
	l.victim.shell.Store(new(func(line string) fixtures.Answer { return l.answerAsVictim(parseSentLine(line), outage, node, box) }))
	l.node.shell.Store(new(func(line string) fixtures.Answer {
		c := parseSentLine(line).command
		if agent != "" && c.Form().Effect.Has(allowlist.Agent) && (agent != agentForbidsExec || c.InVM(102) != nil) {
			return failedWith(255, string(agent))
		}
		return l.answerFrom(node, c)
	}))
}

func failedWith(exit int, message string) fixtures.Answer {
	return fixtures.Answer{Exit: exit, Stderr: []byte(message + "\n")}
}

func (l *outageLab) answerFrom(machine fixtures.Source, c allowlist.Command) fixtures.Answer {
	if c.IsZero() {
		l.t.Error("a line is not in the allowlist")
		return failedWith(127, "not found")
	}
	if c.ID() == "qemu-docker-survey" { // a bundle without its parts
		c = recording.Command("qemu-survey", c.Values()["vmid"][0])
	}
	a, _ := machine.Answer(c) // a living machine always answers
	if a.NotRecorded {
		l.t.Logf("the lab lacks %s", c.ID())
		return fixtures.OldGate(l.t.Context(), "", c, a)
	}
	return a
}

func (l *outageLab) answerAsVictim(line sentLine, outage hostOutage, node, box fixtures.Source) fixtures.Answer {
	c := line.command
	switch isUnlisted := l.sudoers != nil && !slices.Contains(l.sudoers, filepath.Base(line.sudoProgram)); {
	case outage == gateDeleted:
		return failedWith(127, "sh: 1: "+allowlist.GatePath+": not found")
	case line.isForGate && !c.Form().SentTo(l.role):
		return failedWith(126, "pvelens-gate: refused (wrong-role): command "+c.ID())
	case line.sudoProgram != "" && (isUnlisted || outage == sudoRevoked):
		l.sudoRefusals.Add(1)
		return failedWith(1, "sudo: a password is required")
	case outage == dockerDeaf && strings.HasSuffix(c.ID(), "-docker-ps"):
		return failedWith(1, "Cannot connect to the Docker daemon at unix:///var/run/docker.sock. Is the docker daemon running?")
	case l.role == allowlist.PVE || c.InVM(102) == nil:
		return l.answerFrom(box, c)
	}
	wrapped := l.answerFrom(node, c)
	inner, err := parse.QemuGuestExec(wrapped.Stdout)
	if err != nil {
		return wrapped
	}
	return fixtures.Answer{Exit: inner.Exit, Stdout: inner.Stdout, Stderr: inner.Stderr}
}

// A sentLine is a command line as a host receives it.
type sentLine struct {
	command     allowlist.Command // zero if it is not in the allowlist
	sudoProgram string            // what sudo is asked to start, or ""
	isForGate   bool
}

var vmLinePrefix = regexp.MustCompile(`^/usr/bin/env -i PATH=\S+ LC_ALL=\S+ /usr/bin/timeout -k 2 (\d+) `)

func parseSentLine(line string) (sent sentLine) {
	if before, after, found := strings.Cut(line, "/usr/bin/sudo -n -- "); found {
		sent.sudoProgram, _, _ = strings.Cut(after, " ")
		line = before + after
	}
	bare := line[len(commandPrefix.FindString(line)):]
	if prefix := vmLinePrefix.FindStringSubmatch(line); prefix != nil {
		seconds, _ := strconv.Atoi(prefix[1])
		bare = fmt.Sprintf("/usr/sbin/qm guest exec 102 --timeout %d -- %s", seconds/outageLabSlowness, line[len(prefix[0]):])
	}
	sent.command, _ = allowlist.CheckLine(allowlist.Both, bare)
	if sent.isForGate = bare == line; sent.isForGate && sent.command.Form().Raised(allowlist.ViaGate) {
		sent.sudoProgram = allowlist.GatePath
	}
	return sent
}
