package judge

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:     "GUEST_AGENT_OFF",
		Severity: Info,
		Priority: priorityGuest,
		Why: "Without the guest agent, backups cannot freeze the VM's filesystems, and its addresses and disk usage are " +
			"unknown.",
		Detection: "The VM's agent option is not enabled.",
		Remedy: &Remedy{
			Advice: "Install the QEMU guest agent in the VM and enable it under {vmid} → Options. The change takes effect at " +
				"the next start.",
		},
	}, Rule{
		Code:      "GUEST_AGENT_SILENT",
		Severity:  Info,
		During:    impact.ServicesDown,
		Excusable: true,
		Priority:  priorityGuest,
		Transient: true,
		Why: "While the guest agent is not responding, backups cannot freeze the VM's filesystems and pvelens cannot " +
			"inspect it.",
		Detection: "The agent option is enabled, but a request fails. This is a warning if the agent is known to have worked " +
			"before, and information if it may never have been installed.",
		Notes: "An earlier scan, or the log of the VM's last backup, shows that it worked. The " +
			"warning also makes the scan incomplete.",
		Remedy: &Remedy{
			Advice: "Open {vmid} → Console and install or restart the QEMU guest agent. If the VM is not meant to have one, " +
				"disable it under {vmid} → Options.",
		},
	}, Rule{
		Code:      "GUEST_IO_ERROR",
		Path:      impact.Path{At: impact.Guest, Effect: impact.Breaks},
		Predicate: "is paused by an I/O error",
		vmOnly:    true,
		Severity:  Critical,
		Priority:  priorityGuestDisk,
		Why:       "QEMU pauses a VM when a write fails, usually because its storage is full or unreachable.",
		Detection: "QEMU reports the run state io-error.",
		Remedy: &Remedy{
			Advice:       "Fix the VM's storage, then resume the VM.",
			Precondition: "Make sure the storage is online and has free space.",
			Commands:     []Command{guestTool("resume")},
		},
	}, Rule{
		Code:      "GUEST_LOCKED",
		Severity:  Info,
		During:    impact.Down,
		Excusable: true,
		Priority:  priorityGuest,
		Why:       "A lock blocks backups, snapshots, migration and configuration changes.",
		Detection: "The configuration has a lock. This is a warning if no running task holds it, and information during a " +
			"task or hibernation.",
		Remedy: &Remedy{
			Advice:   "If a task holds the lock, wait for it. Only if none does, release the lock with qm unlock or pct unlock.",
			Commands: []Command{pvelens("tasks", "--node", "{node}")},
		},
	}, Rule{
		Code:      "GUEST_NO_ONBOOT",
		Severity:  Info,
		Priority:  priorityGuest,
		Why:       "The guest will stay stopped after its node reboots.",
		Detection: "A running guest has no onboot setting and is not managed by HA.",
		Remedy: &Remedy{
			Advice:   "Enable Start at boot if the guest should always run.",
			Commands: []Command{guestTool("set", "--onboot", "1")},
		},
	}, Rule{
		Code:      "GUEST_PAUSED",
		Path:      impact.Path{At: impact.Guest, Effect: impact.Symptom},
		Predicate: "is paused",
		During:    impact.Down,
		Excusable: true,
		vmOnly:    true,
		Severity:  Warning,
		Priority:  priorityGuest,
		Why:       "The VM holds its memory but is not executing.",
		Detection: "QEMU reports a paused or crashed state, or a transitional state with no task running. A VM that its own " +
			"OS put to sleep is information, unless it is set to start at boot or managed by HA.",
		Remedy: &Remedy{
			Advice:       "Resume the VM.",
			Precondition: "Make sure it was not paused on purpose.",
			Commands:     []Command{guestTool("resume")},
		},
	}, Rule{
		Code:      "GUEST_STOPPED_ONBOOT",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Guest, Effect: impact.Symptom},
		Predicate: "is stopped",
		During:    impact.Down,
		Priority:  priorityGuest,
		Down:      true,
		Why:       "A guest that is configured to run is stopped.",
		Detection: "The guest is stopped although onboot is set or its requested HA state is started. This is information " +
			"while a reboot, migration, backup or other task explains it.",
		Remedy: &Remedy{
			Advice:   "Start the guest, or disable Start at boot if it should stay off.",
			Commands: []Command{guestTool("start")},
		},
	})
}

// scanGuest evaluates a guest from the cluster's files and its node's cgroups and tasks.
func (j Judge) scanGuest(subject string, l model.GuestLook, links []parse.Link, vnets []string) []*Finding {
	st := BuildGuestStatus(l)
	out := []*Finding{j.guestState(subject, l), j.guestLock(subject, l), j.guestAgent(subject, l), j.throttled(subject, st)}
	return slices.Concat(out, j.guestMemory(subject, l, st), j.guestPressure(subject, l, st), j.guestSettings(subject, l), j.guestNICs(subject, l, links, vnets))
}

// guestState compares a guest's state with the one it is configured to have.
func (j Judge) guestState(subject string, l model.GuestLook) *Finding {
	state, _, _ := l.State()
	switch {
	case state == "io-error":
		return j.Find("GUEST_IO_ERROR", "", subject, "paused after a disk I/O error", fact("status", state)).ofSubject("is").
			detail("Its storage may be full or unreachable.").
			mayFollowFrom(noWritesCause(subject)).
			resumes(l)
	case model.Halted(state), model.Passing(state) && !l.AtWork():
		return j.pausedVM(subject, l, state)
	case state == model.Stopped && l.Wanted() != "":
		return j.stoppedGuest(subject, l)
	case state == model.Running && l.Config != nil && !l.Config.Current.OnBoot && !l.Managed():
		return j.Find("GUEST_NO_ONBOOT", "", subject, "running, but not set to start at boot", fact("onboot", "0")).changes(l, "onboot")
	}
	return nil
}

func (j Judge) pausedVM(subject string, l model.GuestLook, state string) *Finding {
	severity := Warning
	if state == "suspended" && l.Wanted() == "" {
		severity = Info // a desktop OS has gone to sleep
	}
	f := j.Find("GUEST_PAUSED", severity, subject, "not running (QEMU state: "+state+")", fact("status", state)).ofSubject("is")
	f.crashedIf(state == "guest-panicked" || state == "internal-error" || state == "watchdog")
	switch state {
	case "postmigrate":
		return f.remedy(checkTasks(l.Row.Node, "Check whether the VM is running on the migration target before you resume it. Two instances would corrupt its disks."))
	case "guest-panicked":
		return f.remedy(Remedy{Advice: "The guest OS has crashed. Read the error on its console, then stop and start the VM."})
	case "shutdown":
		return f.remedy(Remedy{Advice: "The guest OS has shut down. Stop and start the VM."})
	case "internal-error":
		return f.remedy(Remedy{
			Advice: "QEMU cannot resume from this state, so stop and start the VM. Its log shows whether KVM failed or a " +
				"passed-through PCI device reported an error.",
			Commands: []Command{onNode("journalctl", "-t", "QEMU", "-n", "60")},
		})
	}
	if model.Passing(state) {
		return f.remedy(checkTasks(l.Row.Node, "Find the task that was interrupted, then resume or stop the VM."))
	}
	return f.resumes(l)
}

// resumes withholds qm resume while Proxmox would refuse it: under any lock except a backup's.
func (f *Finding) resumes(l model.GuestLook) *Finding {
	if f == nil || l.Row.Lock == "" || l.Row.Lock == "backup" {
		return f
	}
	return f.remedy(Remedy{
		Advice:       "Resolve the " + show.ID(l.Row.Lock) + " lock, then resume the VM.",
		Precondition: f.Remedy.Precondition,
	})
}

func checkTasks(node, advice string) Remedy {
	return Remedy{Advice: advice, Commands: []Command{pvelens("tasks", "--node", operand(node))}}
}

func (j Judge) stoppedGuest(subject string, l model.GuestLook) *Finding {
	f := j.Find("GUEST_STOPPED_ONBOOT", "", subject, "stopped, although "+l.Wanted(), fact("status", model.Stopped), fact("wanted", l.Wanted())).ofSubject("is")
	lock := l.Lock()
	switch {
	case lock != nil && model.ValueOr(lock.Explained, false):
		return f.ExpectedDuring(l.Row.Who() + " is locked by a running task")
	case lock != nil && lock.Name != "mounted": // pct start ignores this lock
		return f.detail("It is locked (" + show.ID(lock.Name) + ").").
			remedy(Remedy{Advice: "Resolve the lock first; the guest cannot start while it is locked."})
	case l.Managed() && l.Ha().State == "error":
		return f.remedyOf("HA_RESOURCE_ERROR")
	case l.Managed():
		// Starting it would only request the state that is already requested.
		return f.remedy(Remedy{Advice: "Find out why HA has not started it.", Commands: []Command{onNode("ha-manager", "status")}})
	}
	return f
}

// guestLock reports a lock, as a warning if no task holds it.
func (j Judge) guestLock(subject string, l model.GuestLook) *Finding {
	lock := l.Lock()
	if lock == nil {
		return nil
	}
	name := fact("lock", lock.Name)
	locked := "locked (" + show.ID(lock.Name) + ")"
	switch {
	case lock.Explained == nil:
		return j.Find("GUEST_LOCKED", Info, subject, locked, name).detail("It is unknown whether a task holds the lock.")
	case *lock.Explained && lock.Task == "":
		return j.Find("GUEST_LOCKED", Info, subject, locked+": "+lock.Reason, name).
			remedy(Remedy{Advice: "Start the VM when you need it.", Commands: []Command{guestTool("start")}})
	case *lock.Explained:
		// The UPID names the task's node. A migration runs on the source node.
		node, _, _ := strings.Cut(strings.TrimPrefix(lock.Task, "UPID:"), ":")
		return j.Find("GUEST_LOCKED", Info, subject, locked+" by a task on "+show.ID(node), name, fact("task", lock.Task)).
			remedy(checkTasks(node, "Wait for the task to finish."))
	}
	f := j.Find("GUEST_LOCKED", Warning, subject, locked+", but no task is running", name).
		remedy(staleLockRemedy(l)).
		explains(interruptedCause(subject, lock.Name))
	start := lastStartOf(l.Tasks, l.Row.VMID)
	if failedOtherwise := start.Class == parse.TaskFailed && parse.BlockingLock(start.Status) == ""; !failedOtherwise {
		f.explains(downCause(subject))
	}
	return f
}

func staleLockRemedy(l model.GuestLook) Remedy {
	node := l.Row.Node
	r := Remedy{
		Advice:       "Release the stale lock.",
		Precondition: "Make sure no backup, migration or clone of this guest is running on any node.",
		Commands:     []Command{guestTool("unlock")},
	}
	switch l.Row.Lock {
	case "create":
		return checkTasks(node, "Find out why the create or restore task did not finish, then repeat it. Do not start the guest: its disks may be incomplete.")
	case "destroyed":
		return checkTasks(node, "Find out why the guest's removal did not finish. Some disks may be gone, so either complete the removal or restore a backup.")
	case "snapshot", "snapshot-delete":
		r.Advice = "Release the stale lock, then delete any unfinished snapshot. If the storage no longer has it, use delsnapshot with --force."
	case "rollback":
		r.Advice = "Release the lock and roll back again before you start the guest. Only some of its disks may have been rolled back."
	case "suspending":
		// Proxmox records vmstate before it saves the memory, and loads it at the next start.
		if l.Config == nil || l.Config.Current.VMState != "" {
			r.Advice = "Release the lock. The saved memory may be incomplete, so remove the hibernation state under Hardware before the next start."
		}
	case "fstrim":
		r.Precondition = "Make sure no fstrim process is running on the node; it does not appear as a task."
	case "mounted":
		r.Advice = "Unmount the guest's volumes from the node."
		r.Precondition = "Make sure they are no longer in use."
		r.Commands = []Command{guestTool("unmount")}
	}
	return r
}

// guestAgent reports a VM whose guest agent is disabled or not responding.
func (j Judge) guestAgent(subject string, l model.GuestLook) *Finding {
	if l.Row.Type != "qemu" || l.Row.Template || l.Config == nil {
		return nil
	}
	agent := cmp.Or(l.Config.Current.Agent, &parse.Agent{})
	if !agent.Enabled {
		return j.Find("GUEST_AGENT_OFF", "", subject, "the guest agent is not enabled", fact("agent", "0")).
			remedy(Remedy{
				Advice:       "Enable the guest agent. The change takes effect at the next start.",
				Precondition: "Install the QEMU guest agent in the VM first.",
				Commands:     []Command{setOptions(l.Config, "agent", parse.Option{Key: "enabled", Value: "1"})},
			}).
			changes(l, "agent")
	}
	if !l.AgentUnresponsive() {
		return nil
	}
	state := fact("agent", string(l.AgentState))
	if l.AgentWorked {
		return j.Find("GUEST_AGENT_SILENT", Warning, subject, "the guest agent has stopped responding", state).
			advise("Open {vmid} → Console to see whether the VM has hung. If it responds, restart the QEMU guest agent in it. " +
				"If it does not, reset the VM, which loses unsaved data.").
			mayFollowFrom(hangCause(subject))
	}
	return j.Find("GUEST_AGENT_SILENT", Info, subject, "the guest agent is enabled but not responding", state)
}
