package scan

import (
	"slices"
	"strconv"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/logread"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:    "guest-state",
		Title: "Guest state, settings and resources",
		Scope: judge.ScopeGuest,
		Codes: []string{
			"CT_APPARMOR_OFF", "CT_PRIVILEGED", "CT_PRIVILEGED_NESTING", "FIREWALL_IDLE",
			"GUEST_AGENT_OFF", "GUEST_CACHE_UNSAFE", "GUEST_CPU_THROTTLED", "GUEST_CPU_TYPE_KVM64",
			"GUEST_DISK_IDE", "GUEST_EMULATED", "GUEST_IO_ERROR", "GUEST_LOCKED", "GUEST_MEM_HIGH",
			"GUEST_MACHINE_OLD", "GUEST_NO_ONBOOT", "GUEST_OOM", "GUEST_PAUSED", "GUEST_RESTART_PENDING",
			"GUEST_STOPPED_ONBOOT", "ISO_LEFT_MOUNTED", "NET_BRIDGE_MISSING", "NET_LINK_DOWN",
			"NET_NO_BRIDGE", "PRESSURE_CPU", "PRESSURE_IO", "PRESSURE_MEM", "UNUSED_DISK",
		},
		Uses:    []judge.Input{judge.TasksSource, judge.CgroupsSource, judge.LinksSource},
		Offline: true,
	}, checkGuestState)
	Register(judge.Check{
		ID:    "containers",
		Title: "Docker containers and Compose stacks",
		Scope: judge.ScopeContainer,
		Codes: []string{
			"COMPOSE_PARTIAL", "COMPOSE_PROJECT_COLLISION", "COMPOSE_SERVICE_MISSING",
			"CT_DOCKER_NO_NESTING", "DOCKER_DOWN", "DOCKER_EXITED_NONZERO", "DOCKER_IMAGE_OLD",
			"DOCKER_NO_HEALTHCHECK", "DOCKER_OOM", "DOCKER_PRIVILEGED", "DOCKER_RESTARTING",
			"DOCKER_SOCKET_MOUNTED", "DOCKER_START_DENIED", "DOCKER_UNHEALTHY", "DOCKER_UNREACHABLE",
			"DATABASE_IN_ANONYMOUS_VOLUME", "DATABASE_IN_CONTAINER", "DOCKER_NETWORK_LOST", "PORT_ALL_INTERFACES", "PORT_CONFLICT", "VOLUME_NOT_IN_BACKUP",
		},
	}, checkContainers)
}

func checkGuestState(t *Target) []*judge.Finding {
	facts := t.Cluster.Facts
	facts.Guests = []model.AuditGuest{*t.Guest}
	facts.Nodes = map[string]model.AuditNode{}
	firewalls, err := inventory.ReadFirewalls(t.Session, t.Place)
	t.Miss(err)
	facts.Firewalls = firewalls
	guest := t.Guest.GuestLook
	guest.Tasks = judge.TasksSource.Get(t).Tasks
	if guest.ArrivingLock() { // the task that holds the lock may run on another node
		facts.Nodes = tasksByNode(t)
	}
	facts.Nodes[t.Node] = model.AuditNode{
		Tasks:   guest.Tasks,
		Cgroups: judge.CgroupsSource.Get(t),
		Links:   judge.LinksSource.Get(t),
	}
	guest.Cgroup = facts.Nodes[t.Node].Cgroups[guest.Row.VMID]
	guest.Sustained = sustainedPressure(t, guest)
	memory := model.Ratio(guest.Row.MemoryUsedBytes, guest.Row.MemoryTotalBytes)
	if t.focused && guest.Row.Type == "qemu" && t.Judge.Approaches("GUEST_MEM_HIGH", memory) { // only QEMU knows how old that figure is
		guest.Status, _ = vmStatusSource.Try(t, t.Node, strconv.Itoa(guest.Row.VMID))
	}
	if facts.LacksBridge() {
		facts.VNets = vnetNames(t)
	}
	if settings := guest.Config.Current; guest.Row.Type == "qemu" && settings.CPUType == "" && settings.Arch == "" {
		// The default CPU type depends on the node. x86 is assumed if this cannot be read.
		hardware, _ := judge.HardwareSource.Try(t)
		guest.NodeArch = hardware.Arch
	}
	return t.Judge.AuditGuest(facts, model.AuditGuest{GuestLook: guest})
}

// vnetNames lists the SDN VNets. They only explain a missing bridge, so a failure is no gap.
func vnetNames(t *Target) []string {
	sdn := session.Told(t.Session, t.Cluster.Of.Server, "sdn", parse.ParseSDN, t.Session.Note).Value
	if sdn == nil {
		return nil
	}
	return show.Each(sdn.VNets, func(n parse.SDNVNet) string { return n.ID })
}

func checkContainers(t *Target) []*judge.Finding {
	var files judge.GuestFiles
	if t.Place != nil {
		files.Mounts = docker.ReadScannedGuestMounts(t.Session, t.Docker)
		files.Judge(backupReport.Peek(t), t.Place.Guest)
	}
	findings := t.Judge.ContainerFindings([]model.RuntimeAnswer{*t.Runtime}, nil, files)
	t.Judge.ExplainFromLogs(findings, *t.Runtime, func(ids []string) []parse.LoggedError {
		var previewed []parse.LoggedError
		if t.readsLogs {
			failed := show.Only(t.Runtime.Containers, func(c model.Container) bool { return slices.Contains(ids, c.ID) })
			var complete bool
			if previewed, complete = logread.KnownContainerErrors(t.Session, t.Docker, failed); complete {
				return previewed
			}
		}
		logged, err := docker.ReadLogErrors(t.Session, t.Docker, ids)
		if session.CauseOf(err) == show.CauseNotInspectable && !t.readsLogs {
			t.Miss(err)
		}
		noteSpoiled(t, err, "the search of its containers' logs for the reason of a failure")
		return append(previewed, logged...)
	})
	return findings
}
