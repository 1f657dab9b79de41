package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerRules(Rule{
		Code:      "COMPOSE_PARTIAL",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit},
		During:    impact.ServicesDown,
		Excusable: true,
		Priority:  priorityStack,
		Group:     groupContainerDown,
		Keyed:     true,
		Why:       "A Compose service is running with fewer replicas than were created.",
		Detection: "Some containers of the service are running and others are not. It is informational if those were stopped " +
			"manually.",
		Remedy: &Remedy{
			Advice:   "Start the service's stopped containers.",
			Commands: []Command{inGuest("docker", "start", "{key}")},
		},
	}, Rule{
		Code:     "COMPOSE_PROJECT_COLLISION",
		Severity: Warning,
		Priority: priorityStack,
		Why:      "When two directories share a project name, Compose commands in one can replace the other's containers.",
		Detection: "Containers of one stack have different working directory labels, and no dependency joins those groups. " +
			"After a stack is moved, its unchanged containers keep the old label.",
		Remedy: &Remedy{
			Advice: "If the stack was only moved, keep its name and recreate its containers from the new directory. " +
				"Otherwise give one stack a different name in its Compose file. Named volumes are prefixed with the project name, " +
				"so pin their current names first.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:      "COMPOSE_SERVICE_MISSING",
		Severity:  Warning,
		Path:      impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Unit},
		During:    impact.ServicesDown,
		Excusable: true,
		Priority:  priorityStack,
		Group:     groupContainerDown,
		Keyed:     true,
		Why:       "A service of a stack is not running.",
		Detection: "None of the service's containers is running, and it is not a completed job. It is informational if the " +
			"service was stopped manually and no running service depends on it, or if it has no container and may be " +
			"optional.",
		Notes: "If a pre_start hook has failed or is still running, its container is named. Swarm's services are not covered.",
		Remedy: &Remedy{
			Advice:   "Check the service's log.",
			Commands: []Command{inGuest("docker", "logs", "--tail", "50", "{key}")},
		},
	}, Rule{
		Code:     "CT_DOCKER_NO_NESTING",
		Severity: Warning,
		Path:     impact.Path{At: impact.Guest, Effect: impact.Breaks},
		Why:      "Docker usually cannot start containers in an LXC container without the nesting feature.",
		Detection: "Docker runs in an LXC container that lacks nesting. It is informational while Docker containers are running " +
			"there.",
		Remedy: &Remedy{
			Advice: "Enable nesting under {vmid} → Options → Features, then restart the guest.",
		},
	}, Rule{
		Code:      "DOCKER_IMAGE_OLD",
		Severity:  Info,
		Priority:  priorityContainer,
		Why:       "A newer image was pulled or built, but the container still runs the previous one.",
		Detection: "The container's image tag no longer points to the image it was created from.",
		Remedy: &Remedy{
			Advice: "Recreate the container from its Compose file when convenient, with any --env-file that you use. " +
				"Data outside its volumes is lost. For a database, first check that the image is no new major.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:      "DOCKER_NO_HEALTHCHECK",
		Severity:  Info,
		Priority:  priorityContainer,
		Why:       "Without a health check, a hung service still appears as running.",
		Detection: "A running container has no health status.",
		Remedy: &Remedy{
			Advice:   "Add a healthcheck to the service in its Compose file.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:     "DOCKER_UNREACHABLE",
		Keyed:    true,
		Severity: Warning,
		Path:     impact.Path{At: impact.Service, Effect: impact.Symptom, Scope: impact.Containers},
		During:   impact.ServicesDown,
		Priority: priorityContainer,
		Why:      "Containers cannot be managed or checked while the runtime is unreachable.",
		Detection: "The daemon does not respond, denies access, or is stopped while its containers still run. " +
			"For rootless Docker, a partial answer also counts, and the key is its user.",
		Remedy: &Remedy{
			Advice:   "Check the state of the service, with rc-service on Alpine. If it runs, check that the user may access its socket.",
			Commands: []Command{inGuest("systemctl", "status", "--no-pager", "docker")},
		},
	}, Rule{
		Code:      "PORT_ALL_INTERFACES",
		Severity:  Info,
		Why:       "Unless a firewall blocks it, the port is reachable from every network that its host is connected to.",
		Detection: "A running container publishes a port on 0.0.0.0 or ::.",
		Notes: "The advice names a known user of the port: a proxy, a tunnel, a client or a site of the profile. It suggests " +
			"loopback only if a scan has read the proxies and found none.",
		Remedy: &Remedy{
			Advice:   "Before you restrict the port in the Compose file, check who uses it, such as a proxy in another guest.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	}, Rule{
		Code:      "PORT_CONFLICT",
		Severity:  Info,
		Path:      impact.Path{At: impact.Port, Effect: impact.MayBreak, Scope: impact.Unit},
		Keyed:     true,
		Why:       "Two containers that publish the same port cannot run at the same time.",
		Detection: "Their port, protocol and address overlap.",
		Remedy: &Remedy{
			Advice:   "Change one of the published ports in its Compose file.",
			Commands: []Command{inGuest("docker", "compose", "ls", "--all")},
			replaces: true,
		},
	})
}

// ContainerFindings judges what the runtimes said: the places, their containers and
// Compose stacks. All of a place is judged; told is what is about a container that is
// chosen (nil: each), and about the place itself. around is what is known of the guests'
// backups, by answer, where that was asked.
func (j Judge) ContainerFindings(answers []model.RuntimeAnswer, chosen func(model.Container) bool, around ...GuestFiles) []*Finding {
	var out []*Finding
	for i, a := range answers {
		if j.daemonOwner = (daemonOwner{}); a.Place.Runtime == "docker" {
			j.daemonOwner = daemonOwner{a.Place.User, a.Place.UID}
		}
		files := GuestFiles{}
		if around != nil {
			files = around[i]
		}
		files.Kind, files.Config = a.Place.Type, cmp.Or(files.Config, a.Config)
		out = append(out, j.placeFindings(a)...)
		rows := model.Containers(a)
		about := func(f *Finding, of ...model.Container) {
			if chosen == nil || slices.ContainsFunc(of, chosen) {
				out = append(out, f.forRuntime(a.Place.Runtime).forSwarm(of).aboutContainers(of))
			}
		}
		for _, c := range rows {
			for _, f := range j.oneContainer(c) {
				about(f.afterNetworkOwner(c, a), c)
			}
			about(j.containerNetwork(c, a), c)
			for _, f := range j.LooseDatabases(a.Place, c, model.LooseDatabases(c, model.DatabaseSearch{})) {
				about(f, c)
			}
		}
		j.portConflicts(a.Place, rows, about)
		projects := model.Projects(a.Containers)
		for _, name := range slices.Sorted(maps.Keys(projects)) {
			own, subject := projects[name], a.Place.Subject(name)
			// Swarm itself replaces a task that has ended, perhaps on another machine.
			if ofCompose := slices.DeleteFunc(slices.Clone(own), isInSwarm); name != "" {
				j.stack(subject, cmp.Or(a.Place.Runtime, "docker"), model.StackOf(ofCompose, name), ofCompose, about)
			}
			j.summed(subject, own, about)
			if files.Config != nil { // it alone shows some data to be in no backup; inspect_compose_stack asks for the rest
				for _, f := range j.lostMounts(subject, MountsOf(own, files), a.OnNode) {
					about(f, own...)
				}
			}
		}
	}
	return out
}

// placeFindings judges the guest: docker that does not answer, and a container
// whose nesting is off.
func (j Judge) placeFindings(a model.RuntimeAnswer) []*Finding {
	var out []*Finding
	p, subject := a.Place, a.Place.Subject("")
	stopped := p.Status == model.PlaceDaemonStopped && !p.Idle
	if p.User != "" {
		return j.userDaemonFindings(p)
	}
	if stopped || p.Status == model.PlaceDaemonUnreachable || p.Status == model.PlaceNoRights {
		f := j.Find("DOCKER_UNREACHABLE", Warning, subject, "containers cannot be listed: "+p.Reason)
		f.mayFollowFrom(runtimeCause(subject))
		if p.Status != model.PlaceNoRights {
			f.mayFollowFrom(nestingCause(subject))
		}
		out = append(out, f.forRuntime(p.Runtime))
	}
	there := slices.Contains([]string{model.PlaceOK, model.PlaceDaemonUnreachable, model.PlaceNoRights}, p.Status)
	if a.Config != nil && !model.MayNest(a.Config.Current) && p.Runtime == "docker" && there {
		severity := Warning
		if model.ValueOr(p.Running, 0) > 0 {
			severity = Info
		}
		out = append(out, j.Find("CT_DOCKER_NO_NESTING", severity, subject, "Docker is installed without the nesting feature").
			explains(nestingCause(subject)))
	}
	return out
}

// userDaemonFindings reports a user's daemon that gave no answer, or only part of one.
func (j Judge) userDaemonFindings(p model.ContainerPlace) []*Finding {
	summary := "containers of user " + show.ID(p.User)
	switch {
	case p.Status == model.PlaceDaemonUnreachable:
		summary += " cannot be listed: "
	case p.Status == model.PlaceOK && p.Reason != "":
		summary += " cannot all be checked: "
	default:
		return nil
	}
	return []*Finding{j.Find("DOCKER_UNREACHABLE", Warning, p.Subject(""), summary+p.Reason).keyed(p.User)}
}

// forRuntime adapts a default remedy, which is written for Docker, to Podman.
func (f *Finding) forRuntime(runtime string) *Finding {
	if f == nil || runtime != "podman" || f.draft == nil || f.draft.template == nil {
		return f
	}
	remedy := *f.draft.template
	remedy.Commands = show.Each(remedy.Commands, func(c Command) Command {
		c.Argv = slices.Clone(c.Argv)
		if listsComposeProjects(c) {
			c.Argv = []string{"podman", "ps", "--all"} // podman compose needs a provider and a Compose file
		}
		if i := slices.Index(c.Argv, "docker"); i >= 0 {
			c.Argv[i] = "podman"
		}
		return c
	})
	return f.remedyTemplate(&remedy)
}

// A sum is what one finding says of several containers.
type sum struct {
	said []string
	of   []model.Container
}

func (s *sum) add(c model.Container, more string) {
	s.said, s.of = append(s.said, show.Quote(c.Name)+more), append(s.of, c)
}

// summed are findings that would stand once a container and say the same.
func (j Judge) summed(subject string, rows []model.Container, about func(*Finding, ...model.Container)) {
	var old, unchecked, open sum
	var openPorts []model.ContainerPort
	for _, c := range rows {
		if c.Told == nil || c.State != parse.StateRunning {
			continue
		}
		if c.ImageStale {
			old.add(c, "")
		}
		if !c.Told.Checked && !c.HoldsPod() {
			unchecked.add(c, "")
		}
		for _, p := range show.Only(c.OwnPorts(), model.ContainerPort.Everywhere) {
			open.add(c, " "+p.Text())
			openPorts = append(openPorts, p)
		}
	}
	tell := func(code string, s sum, what, one, several string) (f *Finding) {
		if slices.Sort(s.said); s.said != nil {
			f = j.Find(code, "", subject, show.Many(len(s.said), what)+show.Either(len(s.said) == 1, one, several)+": "+show.Few(s.said))
			about(f, s.of...)
		}
		return f
	}
	tell("DOCKER_IMAGE_OLD", old, "running container",
		" uses a superseded image", " use superseded images")
	tell("DOCKER_NO_HEALTHCHECK", unchecked, "running container", " has no health check", " have no health check")
	tell("PORT_ALL_INTERFACES", open, "port", " is published on all interfaces", " are published on all interfaces").aboutPorts(openPorts)
}

// portConflicts finds two containers of one guest that want the same port,
// where at least one of them does not run: it cannot start beside the other.
func (j Judge) portConflicts(at model.ContainerPlace, rows []model.Container, about func(*Finding, ...model.Container)) {
	rows = show.Only(rows, func(c model.Container) bool {
		return !isFinishedOneOff(c) && slices.ContainsFunc(c.Ports, func(p model.ContainerPort) bool { return p.HostPort != 0 })
	})
	for i, x := range rows {
		var conflicts sum
		for _, y := range rows[i+1:] {
			if x.Replaced || y.Replaced || x.State == parse.StateRunning && y.State == parse.StateRunning {
				continue
			}
			if p, ok := model.SharedPort(x, y); ok {
				conflicts.add(y, " ("+p+")")
			}
		}
		if len(conflicts.of) > 0 {
			summary := "container " + show.Quote(x.Name) + " publishes the same port as " + show.Few(conflicts.said)
			about(j.Find("PORT_CONFLICT", "", at.Subject(""), summary).keyed(x.Name), append(conflicts.of, x)...)
		}
	}
}

// stack evaluates a Compose project's name and its services.
func (j Judge) stack(subject, runtime string, s model.ComposeStack, all []model.Container, about func(*Finding, ...model.Container)) {
	if len(s.WorkingDirs) > 1 && hasUnrelatedDirectories(all) {
		summary := fmt.Sprintf("project name %s is used in %s", show.Quote(s.Project), show.Few(show.Quotes(s.WorkingDirs)))
		about(j.Find("COMPOSE_PROJECT_COLLISION", "", subject, summary), all...)
	}
	for _, service := range s.Services {
		switch service.State {
		case model.StackMissing:
			f := j.Find("COMPOSE_SERVICE_MISSING", Info, subject, serviceOf(s, service)+" has no container").
				keyed(service.Service).
				detail("Another service depends on it, but it may be optional, a provider or scaled to 0.").
				remedy(Remedy{Advice: "If the service is required, create it from the stack's Compose file.", replaces: true}) // up can recreate the others
			about(f, all...)
		case model.StackDown, model.StackPartial:
			about(j.stoppedService(subject, runtime, s, service).keyed(service.Service), service.Containers...)
		}
	}
}

// serviceOf names the stack too, because a finding is listed under its machine, where several stacks may have a "db".
func serviceOf(s model.ComposeStack, service model.StackService) string {
	return "service " + show.Quote(service.Service) + " of " + show.Quote(s.Project)
}

// stoppedService reports a service of which some or all containers are not running. Its
// commands name containers, because compose start also reruns the jobs a service depends on.
func (j Judge) stoppedService(subject, runtime string, s model.ComposeStack, service model.StackService) *Finding {
	stopped := show.Only(service.Containers, func(c model.Container) bool { return c.State != parse.StateRunning })
	if len(stopped) == 0 {
		return nil
	}
	name := serviceOf(s, service)
	evidence := []Evidence{fact("running", fmt.Sprint(service.Running)), fact("containers", fmt.Sprint(len(service.Containers)))}
	remedy := Remedy{Advice: "Check the service's log.", Commands: []Command{inGuest(runtime, "logs", "--tail", "50", operand(stopped[0].Name))}}
	severity := Info
	if slices.ContainsFunc(stopped, func(c model.Container) bool { return !c.Unwanted() }) {
		severity = Warning
	}
	startable := !slices.ContainsFunc(stopped, func(c model.Container) bool { return c.State != parse.StateExited && c.State != parse.StateCreated })
	if startable && (severity == Info || service.Running > 0) {
		names := show.Each(stopped, func(c model.Container) string { return operand(c.Name) })
		remedy = Remedy{Advice: "Start the stopped containers if they are needed.", Commands: []Command{inGuest(append([]string{runtime, "start"}, names...)...)}}
	}
	if service.Running > 0 {
		summary := fmt.Sprintf("%s has %d of %d containers running", name, service.Running, len(service.Containers))
		return j.Find("COMPOSE_PARTIAL", severity, subject, summary, evidence...).remedy(remedy).mayFollowFrom(containerDownCause(stopped[0]))
	}
	dependent := model.Find(s.Services, func(o model.StackService) bool {
		return o.Running > 0 && slices.Contains(o.DependsOn, service.Service)
	})
	if hook := hookOf(s, service.Service); hook != nil {
		return j.serviceBehindHook(subject, name, *hook, evidence)
	}
	predicate := service.Condition().Predicate()
	switch {
	case service.WaitsFor != "":
		severity = Info
		predicate = "is waiting for " + show.Quote(service.WaitsFor) + " before it starts"
	case dependent != nil:
		severity = Warning
		predicate += ", but " + show.Quote(dependent.Service) + " depends on it"
	case severity == Info:
		predicate = "was stopped"
	}
	isNeeded := slices.ContainsFunc(s.Services, func(o model.StackService) bool { return slices.Contains(o.DependsOn, service.Service) })
	if c := stopped[0]; isNeeded && severity == Warning && c.State == parse.StateExited && model.ValueOr(c.ExitCode, 1) == 0 && c.RestartPolicy == "no" {
		remedy = Remedy{Advice: "Start it, and give it the restart policy unless-stopped.", Commands: []Command{inGuest(runtime, "start", operand(c.Name))}}
	}
	f := j.Find("COMPOSE_SERVICE_MISSING", severity, subject, name+" "+predicate, evidence...).ofService(predicate).
		remedy(remedy).mayFollowFrom(containerDownCause(stopped[0]))
	if isNeeded || model.DatabaseImage.MatchString(stopped[0].Image) { // its own container has no finding if it ended cleanly
		f.explains(databaseCause(subject))
	}
	for _, awaited := range awaitedBy(stopped[0], s) {
		f.mayFollowFrom(containerDownCause(awaited))
	}
	return f
}

// hookOf returns the container of the hook that keeps a service from starting, or nil.
func hookOf(s model.ComposeStack, service string) *model.Container {
	return model.Find(s.OneOff, func(c model.Container) bool {
		return c.Service == service && c.Hook != "" && (c.FailedJob() || c.State == parse.StateRunning)
	})
}

// serviceBehindHook reports a service that Compose has not started, so that its own log has no reason.
func (j Judge) serviceBehindHook(subject, name string, hook model.Container, evidence []Evidence) *Finding {
	its := "its " + show.ID(hook.Hook) + " hook"
	severity, predicate := Warning, "is not running, because "+its+" failed in container "+show.Quote(hook.Name)
	if hook.State == parse.StateRunning {
		predicate = "is waiting for " + its + " in container " + show.Quote(hook.Name)
		if parse.Up(hook.Status) < time.Hour {
			severity = Info
		}
	}
	return j.Find("COMPOSE_SERVICE_MISSING", severity, subject, name+" "+predicate, evidence...).ofService(predicate).
		remedy(hookRemedy(hook)).mayFollowFrom(containerDownCause(hook))
}

func hookRemedy(hook model.Container) Remedy {
	return Remedy{
		Advice:   "Check the hook's log. After a repair, start the stack with Compose, because docker start would skip the hook.",
		Commands: []Command{inGuest("docker", "logs", "--tail", "50", operand(hook.Name))},
		replaces: true,
	}
}

// awaitedBy returns the containers whose failure explains why Compose has created another one, but has not
// tried to start it.
func awaitedBy(c model.Container, s model.ComposeStack) (awaited []model.Container) {
	if c.State != parse.StateCreated || c.StartError != "" {
		return nil
	}
	for _, d := range c.DependsOn {
		if hook := hookOf(s, d.Service); hook != nil {
			awaited = append(awaited, *hook)
		}
		service := model.Find(s.Services, func(o model.StackService) bool { return o.Service == d.Service })
		needsSuccess := d.Condition == "service_healthy" || d.Condition == "service_completed_successfully"
		for _, other := range model.ValueOr(service, model.StackService{}).Containers {
			if needsSuccess || other.StartError != "" {
				awaited = append(awaited, other)
			}
		}
	}
	return awaited
}
