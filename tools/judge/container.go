package judge

import (
	"fmt"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "DOCKER_DOWN",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit},
		Predicate: "is not running",
		During:    impact.ServicesDown,
		Excusable: true,
		Priority:  priorityContainer,
		Group:     groupContainerDown,
		Keyed:     true,
		Why:       "A service container is paused or stopped.",
		Detection: "The container is paused, or exited cleanly and belongs to no stack. It is informational after a " +
			"week, or if its restart policy shows that it was stopped manually. A pod counts if it has run nothing for 15 minutes and has not finished.",
		Notes: "A container in a state that is not recognised, such as Podman's unknown, is reported too, and so is " +
			"a service outside a stack that is still stopping or being removed.",
		Remedy: &Remedy{
			Advice:   "If it should be running, check its log. Without a restart policy it does not start after a reboot.",
			Commands: []Command{inGuest("docker", "logs", "--tail", "50", "{key}")},
		},
	}, Rule{
		Code:      "DOCKER_EXITED_NONZERO",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit},
		Predicate: "has failed",
		During:    impact.Teardown | impact.Packages,
		Excusable: true,
		Priority:  priorityContainer,
		Group:     groupContainerDown,
		Keyed:     true,
		Why:       "A container exited with an error or could not be started.",
		Detection: "The runtime reports a start error or a non-zero exit code. It is informational if the container was stopped " +
			"manually, or is a one-off that exited over a week ago or ended by itself within a minute (an hour if its name is generated). " +
			"A one-off has no stack, restart policy, health check or published port.",
		Notes: "A container counts as stopped manually if its restart policy is always or " +
			"unless-stopped, and it exited on a stop signal, or with status 1 or 2 and no " +
			"earlier restart. It is still a warning if it did not come back after a reboot, " +
			"or a running service depends on it.\n" +
			"In a stack that another manager has labelled, such as Nextcloud All-in-One, a container " +
			"without the restart policy of the others is a job, and is reported only if it fails.\n" +
			"A start error can show a missing device, network or bind mount source, a volume " +
			"that does not mount, or a port in use. In an LXC container without nesting, that " +
			"is named if no other reason is known.\n" +
			"The log of the two minutes before the exit is searched for the errors of " +
			"GUEST_SERVICE_FAILED. That needs Docker with the json-file driver, " +
			"/var/lib/docker and GNU grep. It stops after 10,000 errors or a few seconds, so " +
			"it can miss the end of a large log.",
		Remedy: &Remedy{
			Advice:   "Check the container's log.",
			Commands: []Command{inGuest("docker", "logs", "--tail", "50", "{key}")},
		},
	}, Rule{
		Code:      "DOCKER_OOM",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Breaks, Scope: impact.Unit},
		Predicate: "ran out of memory",
		Priority:  priorityContainer,
		Group:     groupGuestMemory,
		Keyed:     true,
		Why:       "The kernel killed a process in the container because it ran out of memory.",
		Detection: "The runtime's OOMKilled flag is set. It resets when the container restarts.",
		Remedy: &Remedy{
			Advice:   "Check memory usage, then raise the container's limit or add memory to its guest.",
			Commands: []Command{inGuest("docker", "stats", "--no-stream")},
		},
	}, Rule{
		Code:      "DOCKER_PRIVILEGED",
		Severity:  Info,
		Priority:  priorityContainer,
		Keyed:     true,
		Why:       "Root in a privileged container has full control of its host.",
		Detection: "The container was created in privileged mode.",
		Remedy: &Remedy{
			Advice:   "Use cap_add and devices instead of privileged in its Compose file.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:      "DOCKER_RESTARTING",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit, NeverIntended: true},
		Predicate: "keeps restarting",
		During:    impact.ServicesDown,
		Priority:  priorityContainer,
		Keyed:     true,
		Why:       "The container keeps exiting, and its service is down until each restart completes.",
		Detection: "The runtime reports it as restarting, or its restart count and uptime show a loop. More than 10 restarts " +
			"an hour is critical, or five in all for a pod. A pod or a rootless Podman container needs two restarts in the last hour.",
		Remedy: &Remedy{
			Advice:   "Check the container's log.",
			Commands: []Command{inGuest("docker", "logs", "--tail", "50", "{key}")},
		},
	}, Rule{
		Code:      "DOCKER_SOCKET_MOUNTED",
		Severity:  Info,
		Priority:  priorityContainer,
		Keyed:     true,
		Why:       "Access to the runtime's socket is equivalent to root on its host.",
		Detection: "A bind mount includes the Docker or Podman socket.",
		Remedy: &Remedy{
			Advice:   "If the container needs only part of the API, use a socket proxy in its Compose file.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:      "DOCKER_START_DENIED",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Breaks, Scope: impact.Unit},
		Predicate: "cannot start",
		Priority:  priorityContainer,
		Group:     groupContainerDown,
		Keyed:     true,
		Why:       "The runtime was denied an operation that it needs to start the container.",
		Detection: "The last start failed with \"permission denied\" or \"operation not permitted\".",
		Remedy: &Remedy{
			Advice: "Check the Error field for the denied operation. In an LXC container, a denied sysctl is fixed by updating " +
				"the node and restarting the guest; leave AppArmor enabled.",
			Commands: []Command{inGuest("docker", "inspect", "{key}")},
		},
	}, Rule{
		Code:      "DOCKER_UNHEALTHY",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit, NeverIntended: true},
		Predicate: "is unhealthy",
		During:    impact.ServicesDown,
		Priority:  priorityContainer,
		Keyed:     true,
		Why:       "The container is running, but its own health check is failing.",
		Detection: "The health status is unhealthy, or has been starting for an hour. A task that Swarm has stopped for its health and not replaced also counts.",
		Notes:     "The last ten minutes of its log are searched, as for DOCKER_EXITED_NONZERO.",
		Remedy: &Remedy{
			Advice:   "Check the health check's output under State.Health.",
			Commands: []Command{inGuest("docker", "inspect", "{key}")},
		},
	}, Rule{
		Code:      "DOCKER_NETWORK_LOST",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Breaks, Scope: impact.Unit},
		Predicate: "has lost its network",
		During:    impact.Teardown | impact.Packages,
		Why:       "The container is running but has no working network.",
		Detection: "It shares the network of another container, such as a VPN client, that has since been restarted, stopped " +
			"or replaced.",
		Remedy: &Remedy{
			Advice:   "Restart the container to reconnect it.",
			Commands: []Command{inGuest("docker", "restart", "{key}")},
		},
		Priority: priorityContainer,
		Group:    groupContainerDown,
		Keyed:    true,
	})
}

// containerFinding reports a Docker or Podman container. predicate continues its name.
func (j Judge) containerFinding(c model.Container, code string, severity Severity, predicate string, evidence ...Evidence) *Finding {
	return j.Find(code, severity, c.Subject(c.Project), "container "+show.Quote(c.Name)+" "+predicate, evidence...).
		ofService(predicate).keyed(c.Name).withNativeRemedy(c)
}

func isFinishedOneOff(c model.Container) bool {
	return c.OneOff && c.State != parse.StateRunning && c.State != parse.StateRestarting && !c.FailedJob()
}

func (j Judge) oneContainer(c model.Container) []*Finding {
	if c.Routine || c.Replaced || c.HoldsPod() || isFinishedOneOff(c) {
		return nil
	}
	state := j.containerState(c).explains(containerDownCause(c)).mayFollowFrom(noWritesCause(c.Subject("")))
	if mayLackNesting(c) {
		state.mayFollowFrom(nestingCause(c.Subject("")))
	}
	if model.DatabaseImage.MatchString(c.Image) {
		state.explains(databaseCause(c.Subject(c.Project)))
	} else if c.Health == parse.HealthUnhealthy && len(c.DependsOn) > 0 {
		state.mayFollowFrom(databaseCause(c.Subject(c.Project)))
	}
	if model.ValueOr(c.ExitCode, 0) == 128+sigill {
		state.detail("It crashed on an illegal instruction, so the image probably needs a CPU feature such as AVX.")
		if c.GuestType == "qemu" {
			state.remedy(Remedy{
				Advice:   "Set the VM's CPU type to host under Hardware → Processors, then shut it down and start it. If it is already host, use an image built for older CPUs.",
				replaces: true,
			})
		}
	}
	if c.IsCurrentTask() && c.State == parse.StateExited {
		state.detail("Swarm has given up, or has restarted the task on a machine that was not read.")
	}
	out := []*Finding{state}
	if c.OOMKilled {
		predicate := "was OOM-killed"
		if c.State == parse.StateRunning {
			predicate = "is running, but one of its processes was OOM-killed"
		}
		if c.MemoryLimit != nil {
			predicate += " (limit " + show.Size(c.MemoryLimit) + ")"
		}
		var severity Severity
		if c.Unwanted() {
			severity = Info
		}
		oom := j.containerFinding(c, "DOCKER_OOM", severity, predicate, measured("memory_limit_bytes", c.MemoryLimit, "bytes")...).
			explains(containerDownCause(c))
		if c.MemoryLimit != nil {
			oom.explains(innerLimitCause(c.Subject("")))
		}
		out = append(out, oom)
	}
	if c.Privileged {
		out = append(out, j.containerFinding(c, "DOCKER_PRIVILEGED", "", "is privileged"))
	}
	if source := model.SocketMount(c); source != "" {
		out = append(out, j.containerFinding(c, "DOCKER_SOCKET_MOUNTED", "", "has access to the runtime's socket", fact("source", source)))
	}
	return out
}

func (j Judge) containerState(c model.Container) *Finding {
	switch {
	case c.Health == parse.HealthUnhealthy:
		return j.containerFinding(c, "DOCKER_UNHEALTHY", "", "is unhealthy", measured("failing_in_a_row", c.FailingChecks, "")...)
	case c.Unproven >= time.Hour:
		return j.containerFinding(c, "DOCKER_UNHEALTHY", "", "has not passed a health check since it started "+show.Long(int64(c.Unproven.Seconds()))+" ago")
	case c.State == parse.StateRestarting, c.Lasted > 0:
		return j.containerRestarts(c)
	case c.State == parse.StateExited && c.FailedCheck:
		return j.containerFinding(c, "DOCKER_UNHEALTHY", "", "was stopped by Swarm, because its health check failed")
	case c.IsEnding(j.Now):
		return j.containerFinding(c, "DOCKER_DOWN", "", "has not finished "+c.State).
			remedyTemplate(&Remedy{Advice: "If it stays so, check its state and the runtime's log.", Commands: []Command{inGuest("docker", "inspect", "{key}")}})
	case c.State == parse.StateCreated && c.Pod != "":
		return j.containerFinding(c, "DOCKER_DOWN", "", "has been waiting to start for over 15 minutes")
	case c.State == parse.StateExited && c.Pod != "":
		return j.containerNotRestarted(c)
	case c.State == parse.StateUnrecognized:
		return j.containerFinding(c, "DOCKER_DOWN", "", "is in an unrecognised state").
			remedyTemplate(&Remedy{Advice: "Check its state.", Commands: []Command{inGuest("docker", "inspect", "{key}")}})
	case c.State == parse.StatePaused:
		return j.containerFinding(c, "DOCKER_DOWN", "", "is paused").remedyTemplate(&Remedy{
			Advice:       "Unpause the container if it should be running.",
			Precondition: "Make sure that it was not paused for a backup or a rescue of its data.",
			Commands:     []Command{inGuest("docker", "unpause", "{key}")},
		}).withNativeRemedy(c)
	case c.Hook != "" && c.FailedJob():
		predicate := fmt.Sprintf("exited with code %d as the %s hook of %s, which therefore did not start", *c.ExitCode, show.ID(c.Hook), show.Quote(c.Service))
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", predicate, measured("exit_code", c.ExitCode, "")...).remedy(hookRemedy(c))
	case c.StartError != "" && c.Abandoned(j.Now):
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", Info, "failed to start and has never run", fact("created", c.CreatedAt)).
			remedy(Remedy{Advice: "Remove the container if it is not needed.", replaces: true})
	case c.StartError != "":
		return j.containerStartError(c)
	}
	return j.containerExit(c)
}

// containerNotRestarted reports a container that has ended while the rest of its pod runs.
func (j Judge) containerNotRestarted(c model.Container) *Finding {
	if code := model.ValueOr(c.ExitCode, 0); code != 0 {
		predicate := fmt.Sprintf("exited with code %d and has not been restarted", code)
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", predicate, measured("exit_code", c.ExitCode, "")...)
	}
	return j.containerFinding(c, "DOCKER_DOWN", "", "has ended and has not been restarted")
}

// isSevereLoop goes by a pod's total, because kubelet's back-off keeps its rate around the threshold.
func isSevereLoop(c model.Container) bool {
	if c.Pod != "" {
		return model.ValueOr(c.Restarts, 0) >= 5
	}
	return c.RestartsAnHour > 10
}

func (j Judge) containerRestarts(c model.Container) *Finding {
	severity := Warning
	restarts := model.ValueOr(c.Restarts, 0)
	predicate := "keeps restarting"
	switch {
	case c.Lasted > 0:
		predicate = fmt.Sprintf("has restarted %s, on average every %s", show.Many(restarts, "time"), show.Seconds(new(int64(c.Lasted.Seconds()))))
	case restarts == 1:
		predicate = "exited and was just restarted"
	case restarts > 1:
		predicate += " (" + show.Many(restarts, "restart") + ")"
	}
	switch {
	case c.Lasted > 12*time.Hour:
		severity = Info
	case c.State == parse.StateRestarting && isSevereLoop(c):
		severity = Critical
	}
	evidence := slices.Concat(measured("exit_code", c.ExitCode, ""), measured("restarts", c.Restarts, ""))
	if c.FailedCheck {
		return j.containerFinding(c, "DOCKER_RESTARTING", severity, predicate+", because its health check fails", evidence...).remedyTemplate(&Remedy{
			Advice:   "Check the health check's output under State.Health. Swarm stops a task that fails it, so a slow start needs a longer start_period.",
			Commands: []Command{inGuest("docker", "inspect", "{key}")},
		})
	}
	return j.containerFinding(c, "DOCKER_RESTARTING", severity, predicate, evidence...).exitedWith(model.ValueOr(c.ExitCode, 0))
}

func (j Judge) containerStartError(c model.Container) *Finding {
	// A denied operation or a broken driver affects many containers of a guest at once.
	shared := startErrorCause(c)
	var f *Finding
	_, explained := obstacleOf(c)
	switch {
	case c.StartError == "operation not permitted", c.StartError == "permission denied":
		return j.containerFinding(c, "DOCKER_START_DENIED", "", "could not start: "+c.StartError).causedBy(shared).explainObstacle(c)
	case c.StartError == parse.StartErrorNVIDIA:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "could not start: "+c.StartError).causedBy(shared).remedy(Remedy{
			Advice:   "Check that the driver is loaded and matches its libraries. After a driver update, reboot; an LXC container needs the same version as its node.",
			Commands: []Command{inGuest("nvidia-smi")},
		})
	case c.StartError == "other" && explained:
		f = j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "could not start")
	case c.StartError == "other":
		f = j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "could not start").
			detail("The runtime's error is not shown because it may contain the container's command line.")
	default:
		f = j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "could not start: "+c.StartError)
	}
	// A container that never started has no log.
	f.remedyTemplate(&Remedy{
		Advice:   "Read the full error under State.Error, fix its cause and start the container. The runtime does not retry a failed start.",
		Commands: []Command{inGuest("docker", "inspect", "{key}")},
	})
	return f.explainObstacle(c)
}

func (j Judge) containerExit(c model.Container) *Finding {
	severity := Warning
	if c.Unwanted() {
		severity = Info
	}
	code := model.ValueOr(c.ExitCode, 0)
	evidence := measured("exit_code", c.ExitCode, "")
	exited := c.State == parse.StateExited || c.State == parse.StateDead
	switch {
	case !exited, c.OOMKilled:
		return nil
	case c.Left():
		return j.containerFinding(c, "DOCKER_DOWN", severity, "is stopped", evidence...).exitedWith(code)
	case code == 130, code == 143, code != 0 && c.ManuallyStopped:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", Info, fmt.Sprintf("was stopped (exit code %d)", code), evidence...).exitedWith(code)
	case code == killedExit:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", severity, "was killed (exit code 137)", evidence...).exitedWith(code)
	case code != 0:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", severity, fmt.Sprintf("exited with code %d", code), evidence...)
	case c.State == parse.StateDead:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "is dead; the runtime failed to remove it")
	}
	return nil
}

// afterNetworkOwner lists a failed start under the failure of the container whose network it
// has to join.
func (f *Finding) afterNetworkOwner(c model.Container, runtime model.RuntimeAnswer) *Finding {
	owner, _ := c.NetworkOwner(runtime.Containers)
	if owner == nil || c.StartError == "" {
		return f
	}
	return f.mayFollowFrom(containerDownCause(*owner))
}

// containerNetwork finds a container left behind in the old network namespace of another
// container, which gets a new namespace each time it starts.
func (j Judge) containerNetwork(c model.Container, runtime model.RuntimeAnswer) *Finding {
	owner, shared := c.NetworkOwner(runtime.Containers)
	if !shared || c.State != parse.StateRunning {
		return nil
	}
	lost := func(cause string) *Finding {
		return j.containerFinding(c, "DOCKER_NETWORK_LOST", "", "lost its network when "+cause)
	}
	listComplete := runtime.Place.Containers != nil
	switch {
	case owner == nil && listComplete:
		return lost("the container that provided it was replaced").
			remedy(Remedy{Advice: "Recreate the container from its Compose file. A restart fails, because it still refers to the old container's ID.", replaces: true})
	case owner == nil:
		return nil
	case owner.State == parse.StateExited, owner.State == parse.StateDead:
		return lost(show.Quote(owner.Name) + " stopped").
			mayFollowFrom(containerDownCause(*owner)).
			remedy(Remedy{Advice: "Start " + show.Quote(owner.Name) + ", then restart " + show.Quote(c.Name) + "."})
	case c.StartedAt != "" && owner.StartedAt > c.StartedAt:
		return lost(show.Quote(owner.Name) + " restarted")
	}
	return nil
}
