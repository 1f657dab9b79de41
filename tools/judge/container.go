package judge

import (
	"fmt"
	"slices"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// containerFinding reports a Docker or Podman container. predicate continues its name.
func (j Judge) containerFinding(c estate.Container, code string, severity Severity, predicate string, evidence ...Evidence) *Finding {
	return j.Find(code, severity, c.Subject(c.Project), "container "+show.Quote(c.Name)+" "+predicate, evidence...).keyed(c.Name)
}

func (j Judge) oneContainer(c estate.Container) []*Finding {
	finishedOneOff := c.OneOff && c.State != parse.StateRunning && c.State != parse.StateRestarting
	if c.Replaced || c.HoldsPod() || finishedOneOff {
		return nil
	}
	state := j.containerState(c).explains(containerDownCause(c)).mayFollowFrom(noWritesCause(c.Subject("")))
	if mayLackNesting(c) {
		state.mayFollowFrom(nestingCause(c.Subject("")))
	}
	if databaseImage.MatchString(c.Image) {
		state.explains(databaseCause(c.Subject(c.Project)))
	}
	if estate.ValueOr(c.ExitCode, 0) == 128+sigill {
		state.detail("It crashed on an illegal instruction, so the image probably needs a CPU feature such as AVX.")
		if c.GuestType == "qemu" {
			state.remedy(Remedy{Advice: "Set the VM's CPU type to host under Hardware → Processors, then shut it down and start it. If it is already host, use an image built for older CPUs."})
		}
	}
	out := []*Finding{state}
	if c.OOMKilled {
		predicate := "was OOM-killed"
		if c.State == parse.StateRunning {
			predicate = "is running, but one of its processes was OOM-killed"
		}
		if c.MemoryLimit != nil {
			predicate += " (limit " + show.Bytes(c.MemoryLimit) + ")"
		}
		var severity Severity
		if c.Unwanted() {
			severity = Info
		}
		out = append(out, j.containerFinding(c, "DOCKER_OOM", severity, predicate, measured("memory_limit_bytes", c.MemoryLimit, "bytes")...).
			explains(containerDownCause(c)))
	}
	if c.Privileged {
		out = append(out, j.containerFinding(c, "DOCKER_PRIVILEGED", "", "is privileged"))
	}
	if source := estate.SocketMount(c); source != "" {
		out = append(out, j.containerFinding(c, "DOCKER_SOCKET_MOUNTED", "", "has access to the runtime's socket", fact("source", source)))
	}
	return out
}

func (j Judge) containerState(c estate.Container) *Finding {
	switch {
	case c.Health == parse.HealthUnhealthy:
		return j.containerFinding(c, "DOCKER_UNHEALTHY", "", "is unhealthy", measured("failing_in_a_row", c.FailingChecks, "")...)
	case c.Unproven >= time.Hour:
		return j.containerFinding(c, "DOCKER_UNHEALTHY", "", "has not passed a health check since it started "+show.Long(int64(c.Unproven.Seconds()))+" ago")
	case c.State == parse.StateRestarting, c.Lasted > 0:
		return j.containerRestarts(c)
	case c.State == parse.StatePaused:
		return j.containerFinding(c, "DOCKER_DOWN", "", "is paused").remedyTemplate(&Remedy{
			Advice:       "Unpause the container if it should be running.",
			Precondition: "Make sure that no backup tool has paused it.",
			Commands:     []Command{inGuest("docker", "unpause", "{key}")},
		})
	case c.StartError != "" && c.Abandoned(j.Now):
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", Info, "failed to start and has never run", fact("created", c.CreatedAt)).
			remedy(Remedy{Advice: "Remove the container if it is not needed."})
	case c.StartError != "":
		return j.containerStartError(c)
	}
	return j.containerExit(c)
}

func (j Judge) containerRestarts(c estate.Container) *Finding {
	severity := Warning
	restarts := estate.ValueOr(c.Restarts, 0)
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
	case c.State == parse.StateRestarting && c.RestartsAnHour > 10:
		severity = Critical
	}
	evidence := slices.Concat(measured("exit_code", c.ExitCode, ""), measured("restarts", c.Restarts, ""))
	return j.containerFinding(c, "DOCKER_RESTARTING", severity, predicate, evidence...)
}

func (j Judge) containerStartError(c estate.Container) *Finding {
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

func (j Judge) containerExit(c estate.Container) *Finding {
	severity := Warning
	if c.Unwanted() {
		severity = Info
	}
	code := estate.ValueOr(c.ExitCode, 0)
	evidence := measured("exit_code", c.ExitCode, "")
	exited := c.State == parse.StateExited || c.State == parse.StateDead
	switch {
	case !exited, c.OOMKilled:
		return nil
	case c.Left():
		return j.containerFinding(c, "DOCKER_DOWN", severity, "is stopped", evidence...)
	case code == 130, code == 143, code != 0 && c.ManuallyStopped:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", Info, fmt.Sprintf("was stopped (exit code %d)", code), evidence...)
	case code == 137:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", severity, "was killed (exit code 137)", evidence...)
	case code != 0:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", severity, fmt.Sprintf("exited with code %d", code), evidence...)
	case c.State == parse.StateDead:
		return j.containerFinding(c, "DOCKER_EXITED_NONZERO", "", "is dead; the runtime failed to remove it")
	}
	return nil
}

// afterNetworkOwner lists a failed start under the failure of the container whose network it
// has to join.
func (f *Finding) afterNetworkOwner(c estate.Container, runtime estate.RuntimeAnswer) *Finding {
	owner, _ := c.NetworkOwner(runtime.Containers)
	if owner == nil || c.StartError == "" {
		return f
	}
	return f.mayFollowFrom(containerDownCause(*owner))
}

// containerNetwork finds a container left behind in the old network namespace of another
// container, which gets a new namespace each time it starts.
func (j Judge) containerNetwork(c estate.Container, runtime estate.RuntimeAnswer) *Finding {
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
			remedy(Remedy{Advice: "Recreate the container from its Compose file. A restart fails, because it still refers to the old container's ID."})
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
