package trace

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/estate"
	"pvelens/tools/internal/locate"
	"pvelens/tools/internal/services"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// An effect says what a finding means for the path.
type effect int

const (
	breaks   effect = iota + 1 // it keeps something from working, and says why
	shows                      // something does not work, for a reason that it does not establish
	mayBreak                   // it often does no harm
)

// A bearing places a finding on the path.
type bearing struct {
	stage  Stage
	effect effect
}

// bearings holds the codes that bear on whether a service works. A finding with another code, such
// as one about backups, is on the path only as the cause of one of these.
var bearings = byCode(map[bearing]string{
	{Node, shows}:  "NODE_OFFLINE NODE_SILENT NODE_SERVICE_DOWN NODE_UNIT_FAILED NODE_CLUSTER_FS_DOWN NODE_CRASHED NODE_LOGIN_FAILED",
	{Node, breaks}: "NODE_WEB_UI_BROKEN NODE_NAME_WRONG NODE_FS_READ_ONLY CLUSTER_NO_QUORUM ZFS_POOL_SUSPENDED THIN_POOL_FAILED",
	{Node, mayBreak}: "NODE_MEM_HIGH NODE_CPU_HIGH NODE_IO_WAIT NODE_OOM NODE_LIMIT_REACHED NODE_ROOTFS_FULL KERNEL_STALL " +
		"PRESSURE_CPU PRESSURE_IO PRESSURE_MEM DISK_IO_ERRORS FS_ERRORS PACKAGE_FILE_DAMAGED DEVICE_GONE",

	{Guest, shows}: "GUEST_STOPPED_ONBOOT GUEST_PAUSED GUEST_FROZEN GUEST_NOT_BOOTING GUEST_RESTART_LOOP HA_RESOURCE_ERROR",
	{Guest, breaks}: "CT_START_BLOCKED GUEST_DEVICE_MISSING GUEST_DISK_MISSING GUEST_IO_ERROR GUEST_STORAGE_UNUSABLE " +
		"GUESTS_STRANDED CT_DOCKER_NO_NESTING",
	{Guest, mayBreak}: "GUEST_MEM_HIGH GUEST_OOM GUEST_CPU_HIGH GUEST_CPU_THROTTLED GUEST_BALLOON_PRESSURE GUEST_KERNEL_ERROR " +
		"GUEST_DEVICE_CONFLICT CT_DEVICE_UNUSABLE",

	{Network, breaks}: "NET_ADDRESS_NOT_APPLIED NET_NO_LEASE NET_BRIDGE_MISSING NET_NO_BRIDGE NET_VLAN_NOT_CARRIED " +
		"NET_LINK_DOWN IP_DUPLICATE MAC_DUPLICATE NODE_GUESTS_DETACHED NODE_LINK_DOWN NODE_DOCKER_BLOCKS_GUESTS",
	{Network, mayBreak}: "NET_NO_DEFAULT_ROUTE NET_GATEWAY_UNREACHABLE NET_DNS_UNUSABLE NET_SUBNET_SHADOWED DOCKER_SUBNET_OVERLAP " +
		"NODE_FORWARDING_OFF NODE_NIC_HANG NODE_LINK_UNSTABLE NODE_GATEWAY_UNREACHABLE NODE_NO_DEFAULT_ROUTE " +
		"NODE_DNS_UNREACHABLE NODE_SUBNET_SHADOWED NODE_SUBNET_MISROUTED NODE_MTU_ABOVE_UPLINK",

	{Firewall, breaks}: "FIREWALL_BLOCKS_GUEST",
	{Port, breaks}:     "SERVICE_LOOPBACK_ONLY",
	{Port, mayBreak}:   "PORT_CONFLICT",

	{Service, shows}: "GUEST_SERVICE_FAILED DOCKER_DOWN DOCKER_EXITED_NONZERO DOCKER_RESTARTING DOCKER_UNHEALTHY " +
		"DOCKER_UNREACHABLE COMPOSE_PARTIAL COMPOSE_SERVICE_MISSING SERVICE_GONE",
	{Service, breaks}: "DOCKER_OOM DOCKER_START_DENIED DOCKER_NETWORK_LOST",

	{Mounts, breaks}: "CT_BIND_MOUNT_DENIED CT_BIND_MOUNT_EMPTY GUEST_SHARE_NOT_MOUNTED GUEST_FS_READONLY " +
		"MOUNT_GONE MOUNT_STALE MOUNT_MISSING STORAGE_INACTIVE STORAGE_DIR_NOT_MOUNTED",
	{Mounts, mayBreak}: "GUEST_FS_FULL GUEST_INODES_FULL GUEST_START_ORDER",
})

func byCode(table map[bearing]string) map[string]bearing {
	index := map[string]bearing{}
	for b, codes := range table {
		for code := range strings.FieldsSeq(codes) {
			index[code] = b
		}
	}
	return index
}

// nodeFaultsOfGuests are the node's faults that can affect a running guest although no check has
// linked them to it.
var nodeFaultsOfGuests = strings.Fields(`NODE_MEM_HIGH NODE_CPU_HIGH NODE_IO_WAIT NODE_LIMIT_REACHED KERNEL_STALL
	PRESSURE_CPU PRESSURE_IO PRESSURE_MEM DISK_IO_ERRORS FS_ERRORS ZFS_POOL_SUSPENDED THIN_POOL_FAILED
	NODE_GUESTS_DETACHED NODE_LINK_DOWN NODE_DOCKER_BLOCKS_GUESTS NODE_FORWARDING_OFF NODE_NIC_HANG NODE_LINK_UNSTABLE DEVICE_GONE`)

// RoleOf says whether a problem may be called a cause.
func RoleOf(c judge.RootCause) Role {
	switch bearings[c.Code].effect {
	case shows:
		return Symptom
	case breaks:
		return Cause
	}
	explains := slices.ContainsFunc(c.Members, func(f judge.FindingRef) bool { return bearings[f.Code].effect == shows })
	return show.Either(explains, Cause, Problem)
}

// isFailedStart reports whether a finding says why the target's guest is stopped: it was meant to
// run, and the task that should have started it failed.
func (w *walk) isFailedStart(f judge.Finding) bool {
	action := estate.TaskAction(f.Key)
	return f.Code == "TASK_FAILED" && f.Severity != judge.Info && (action == "start" || action == "reboot") &&
		w.target.Machine.State == services.Stopped && w.isOwn(f)
}

// bearingOf is the zero value for a finding that is not on the path.
func (w *walk) bearingOf(f judge.Finding) bearing {
	if w.isFailedStart(f) {
		return bearing{Guest, breaks}
	}
	return bearings[f.Code]
}

// isAboutService reports whether a finding is about one service, container or project.
func isAboutService(f judge.Finding) bool {
	stage := bearings[f.Code].stage
	return (stage == Service || stage == Port) && f.Code != "DOCKER_UNREACHABLE" || f.Code == "NODE_UNIT_FAILED"
}

// names reports whether a finding about a service is about one of the target's.
func (w *walk) names(f judge.Finding) bool {
	if locate.InFamily(f.Key, w.target.Family) {
		return true
	}
	project := estate.ThingOf(f.Subject).Part
	return project != "" && project == w.target.Project || slices.ContainsFunc(slices.Concat(w.target.Services, w.backends()), func(s services.Service) bool {
		isRuntime := s.Kind == services.Docker && strings.TrimSuffix(f.Key, ".service") == "docker"
		return f.Key == s.Unit || isRuntime || s.Container != nil && project == s.Container.Project && f.Key == s.Container.Service
	})
}

// concerns reports whether a finding bears on the target.
func (w *walk) concerns(f judge.Finding) bool {
	switch {
	case w.bearingOf(f).effect == 0:
		return false
	case w.target.IsMachine():
		return true
	case f.Code == "DOCKER_UNREACHABLE":
		return slices.ContainsFunc(w.target.Services, locate.IsContainer)
	}
	return !isAboutService(f) || w.names(f)
}

// isOwn reports whether a finding is about the target's machine or something in it.
func (w *walk) isOwn(f judge.Finding) bool {
	own, thing := estate.ThingOf(w.target.Machine.Subject), estate.ThingOf(f.Subject)
	return thing.Cluster == own.Cluster && thing.Name == own.Name && thing.VMID() == own.VMID()
}

// placeFindings puts the problems of the machine on the path, and keeps those that concern the target.
func (w *walk) placeFindings(facts judge.DiagnosisFacts) {
	placed := map[string]bool{}
	for _, cause := range judge.Diagnose(facts).Causes {
		if !slices.ContainsFunc(cause.Findings, w.concerns) {
			continue
		}
		if w.isBesidePath(cause) {
			if cause.Role = string(Problem); w.target.IsMachine() {
				w.causes = append(w.causes, cause)
			}
			continue
		}
		for _, f := range cause.Findings {
			placed[f.Code] = true
		}
		if slices.ContainsFunc(cause.Findings, w.isFailedStart) && RoleOf(cause) == Problem {
			cause.Role = string(Cause)
		}
		before := len(w.seen)
		w.placeFault(cause)
		if !slices.ContainsFunc(w.seen[before:], func(o observation) bool { return o.state == Broken }) {
			cause.Role = string(Problem) // whatever else it explains
		}
		w.causes = append(w.causes, cause)
	}
	w.placeInformation(facts.Findings)
	w.placeOperation(facts)
	m := w.target.Machine
	for _, f := range facts.Findings {
		thing := estate.ThingOf(f.Subject)
		onNode := thing.Kind == "node" && thing.Name == m.Node && thing.Cluster == m.Cluster && m.Guest != nil
		if onNode && f.Severity != judge.Info && !placed[f.Code] && slices.Contains(nodeFaultsOfGuests, f.Code) {
			w.add(observation{stage: bearings[f.Code].stage, state: Suspect, text: m.Node + ": " + summaryOf(f), detail: f.Detail})
		}
	}
}

// isBesidePath reports whether a fault elsewhere affects a guest only in ways that keep nothing in
// it from working, as an inactive storage fails its backup.
func (w *walk) isBesidePath(cause judge.RootCause) bool {
	own := show.Only(cause.Findings, w.isOwn)
	isOnPath := func(f judge.Finding) bool { return w.bearingOf(f).effect != 0 }
	return w.target.Machine.Guest != nil && !w.isOwn(cause.Findings[0]) && len(own) > 0 && !slices.ContainsFunc(own, isOnPath)
}

// placeFault adds the cause of a fault, and the first of its symptoms at each other stage.
func (w *walk) placeFault(cause judge.RootCause) {
	head, role := cause.Findings[0], cmp.Or(Role(cause.Role), RoleOf(cause))
	own := show.Only(cause.Findings, w.concerns)
	b, known := bearings[head.Code]
	o := observation{stage: b.stage, state: Broken, text: summaryOf(head), symptom: role != Cause, cause: &cause}
	switch {
	case !known || !w.isOwn(head) && b.stage == Guest:
		o.stage = show.Either(w.isOwn(head), w.bearingOf(own[0]).stage, Node)
	case !w.concerns(head):
		o.stage = Dependency
	case b.stage == Node && w.isOwn(head) && w.target.Machine.Guest != nil:
		o.stage = Guest // pressure is measured for both
	}
	if !w.isOwn(head) {
		o.text = cause.Who + ": " + o.text
	}
	// A fault of the machine need not affect this one service.
	ownFailure := slices.ContainsFunc(own, func(f judge.Finding) bool {
		b := w.bearingOf(f)
		return isAboutService(f) || b.stage == Service || b.effect != mayBreak && w.blocksAll(f, b.stage)
	})
	if role == Problem || !w.target.IsMachine() && !ownFailure {
		o.state = Suspect
	}
	w.add(o)
	stages := []Stage{o.stage}
	for _, f := range own {
		if b := bearings[f.Code]; b.effect == shows && w.isOwn(f) && !slices.Contains(stages, b.stage) {
			stages = append(stages, b.stage)
			w.add(observation{stage: b.stage, state: Broken, text: summaryOf(f), symptom: true, follows: true, cause: &cause})
		}
		if isAboutService(f) {
			w.reported = append(w.reported, report{bearings[f.Code].stage == Port, f.Key})
		}
	}
}

// blocksAll reports whether a fault at a stage stops every service of the machine.
func (w *walk) blocksAll(f judge.Finding, stage Stage) bool {
	if w.target.Machine.Kind == services.Node {
		return f.SaysDown() || f.Code == "NODE_WEB_UI_BROKEN" && slices.ContainsFunc(w.target.Services, func(s services.Service) bool { return s.Name == "pveproxy" })
	}
	return stage != Mounts
}

// placeInformation adds the informational and accepted findings that could explain trouble. That
// something was stopped on purpose is no such finding.
func (w *walk) placeInformation(findings []judge.Finding) {
	for _, f := range findings {
		b := bearings[f.Code]
		hasFailed := f.Code == "GUEST_SERVICE_FAILED" || f.Code == "DOCKER_UNHEALTHY" || f.Code == "DOCKER_RESTARTING"
		if f.Severity != judge.Info || f.During != "" || !w.isOwn(f) || !w.concerns(f) || b.effect == shows && !hasFailed {
			continue
		}
		if b.stage == Node && w.target.Machine.Guest != nil {
			b.stage = Guest
		}
		w.add(observation{stage: b.stage, state: Suspect, text: summaryOf(f), detail: show.Join(" ", f.Detail, show.If(f.Accepted != "", "It was accepted: "+show.Sentence(f.Accepted)))})
	}
}

// placeOperation names the routine work that keeps the target from running.
func (w *walk) placeOperation(facts judge.DiagnosisFacts) {
	m := w.target.Machine
	interrupted := slices.ContainsFunc(facts.Findings, func(f judge.Finding) bool { return f.During != "" && w.isOwn(f) && w.concerns(f) }) ||
		slices.ContainsFunc(w.target.Services, func(s services.Service) bool { return locate.Find(m.Services, s.Unit) == nil })
	if facts.InProgress == "" || m.State == services.Running && (!interrupted || w.has(Service, Broken)) {
		return
	}
	stage := show.Either(m.Guest == nil || m.State == services.Unknown, Node, Guest)
	if !w.has(stage, Broken) {
		w.add(observation{stage: stage, state: Broken, text: facts.InProgress, next: "Wait for that to finish."})
	}
}

func summaryOf(f judge.Finding) string { return cmp.Or(f.Summary, f.Message) }
