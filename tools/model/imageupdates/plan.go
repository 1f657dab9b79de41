package imageupdates

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// A plan updates containers of one origin, and reconnects those that use their networks.
type plan struct {
	daemon  *Daemon
	routine []*Container
	// sharers keep the network of a removed container until they are recreated. They can be of any stack.
	sharers []*Container
}

func (d *Daemon) plan(routine []*Container) plan {
	p := plan{daemon: d, routine: routine}
	for owners := routine; len(owners) > 0; {
		owners = show.Only(d.Containers, func(c *Container) bool {
			return slices.ContainsFunc(owners, c.usesNetworkOf) && !slices.Contains(p.sharers, c)
		})
		p.sharers = append(p.sharers, owners...)
	}
	return p
}

func (c *Container) usesNetworkOf(owner *Container) bool {
	name, isShared := strings.CutPrefix(c.of.NetworkMode, "container:")
	return isShared && (name == owner.of.ID || name == owner.Name)
}

// hasOtherImage is true if recreating the container may change its image, even without a pull.
func (c *Container) hasOtherImage() bool { return c.Pulled || c.Retagged }

// blockers are the sharers that must not be recreated.
func (p plan) blockers() []*Container {
	return show.Only(p.sharers, func(c *Container) bool { return c.isUnpinnedDatabase() && c.hasOtherImage() })
}

// recreated returns the containers that the commands name.
func (p plan) recreated() []*Container {
	return show.Only(p.daemon.Containers, func(c *Container) bool {
		return (slices.Contains(p.routine, c) || slices.Contains(p.sharers, c)) && c.Status != Stopped && p.daemon.canCompose(c)
	})
}

// commands name services, so that the others are neither pulled nor started without need. touched holds
// the containers that they may recreate, which includes dependencies that differ from their files.
func (p plan) commands() (commands [][]string, touched []*Container) {
	updated := show.Only(p.routine, p.daemon.canCompose)
	if len(updated) == 0 {
		return nil, nil
	}
	if pulled := servicesOf(show.Only(updated, (*Container).needsPull)); pulled != nil {
		commands = append(commands, append(updated[0].compose("pull"), pulled...))
	}
	for waiting := p.recreated(); len(waiting) > 0; {
		ready := readyAmong(waiting)
		if len(ready) == 0 {
			return nil, nil // the networks form a cycle
		}
		for _, group := range show.Groups(ready, (*Container).origin) {
			argv, reached := p.up(group, without(p.recreated(), waiting))
			commands = append(commands, argv)
			touched = append(touched, reached...)
		}
		waiting = without(waiting, ready)
	}
	return commands, touched
}

// readyAmong returns the containers that need no other's network, and those that Compose creates
// after them in the same call.
func readyAmong(waiting []*Container) []*Container {
	isFirst := func(c *Container) bool { return !slices.ContainsFunc(waiting, c.usesNetworkOf) }
	return show.Only(waiting, func(c *Container) bool {
		return isFirst(c) || slices.ContainsFunc(waiting, func(owner *Container) bool {
			isOwner := func(d parse.Dependency) bool { return d.Service == owner.of.Service }
			return c.usesNetworkOf(owner) && isFirst(owner) && c.origin() == owner.origin() && slices.ContainsFunc(c.of.DependsOn, isOwner)
		})
	})
}

// up recreates containers of one origin, after earlier commands have recreated those that are done.
// It also returns the containers that the command may recreate.
func (p plan) up(group, done []*Container) (argv []string, touched []*Container) {
	first := group[0]
	project := show.Only(p.daemon.Containers, func(c *Container) bool { return c.of.Project == first.of.Project && !c.of.OneOff })
	argv = first.compose("up", "-d")
	services := servicesOf(group)
	touched = project
	replicas := func(service string) int {
		return len(show.Only(project, func(c *Container) bool { return c.of.Service == service }))
	}
	// Compose sees no change in a service whose network_mode names a container.
	isForced := slices.ContainsFunc(group, func(c *Container) bool { return slices.Contains(p.sharers, c) })
	mayChange := func(c *Container) bool {
		mayDiffer := !c.isEnvRead || c.origin() != first.origin() || replicas(c.of.Service) > 1
		mayBeUpdated := c.hasOtherImage() && !slices.Contains(done, c) || c.isUnpinnedDatabase()
		mayStart := c.Status == Stopped && !c.isAwaitedBy(project)
		isForcedToo := isForced && first.of.IsOfCompose1() // which forces dependencies
		return mayDiffer || mayBeUpdated || mayStart || isForcedToo
	}
	// The option is not the default, because it empties the label depends_on. Without it, Compose recreates
	// a dependency whose settings were edited.
	if others := without(project, group); slices.ContainsFunc(others, mayChange) || p.daemon.riskOf(others...).IsKnown() {
		argv = append(argv, "--no-deps")
		jobs := show.Only(others, func(c *Container) bool {
			isJob := c.isAwaitedBy(group) && c.origin() == first.origin()
			return isJob && p.daemon.canCompose(c) && !p.daemon.riskOf(c).IsKnown()
		})
		touched = slices.Concat(group, jobs)
		services = servicesOf(touched)
	}
	if isForced {
		argv = append(argv, "--force-recreate")
	}
	for _, service := range services {
		if n := replicas(service); n > 1 {
			argv = append(argv, "--scale", fmt.Sprint(service, "=", n))
		}
	}
	return append(argv, services...), touched
}

// isAwaitedBy is true of a job, such as a migration, that must finish before one of the others starts.
func (c *Container) isAwaitedBy(others []*Container) bool {
	job := parse.Dependency{Service: c.of.Service, Condition: "service_completed_successfully"}
	return slices.ContainsFunc(others, func(other *Container) bool { return slices.Contains(other.of.DependsOn, job) })
}

// networkAdvice names every sharer, given the containers that the printed commands recreate.
func (p plan) networkAdvice(recreated []*Container) (sentences []string) {
	manual := without(p.sharers, recreated)
	if covered := without(p.sharers, manual); len(covered) > 0 {
		sentences = append(sentences, "The commands also recreate "+namesOf(covered)+", which would otherwise lose a shared network.")
	}
	if len(manual) > 0 {
		sentences = append(sentences, "Afterwards, recreate "+namesOf(manual)+", which will lose a shared network; a restart is not enough.")
	}
	return sentences
}

func servicesOf(containers []*Container) (services []string) {
	for _, c := range containers {
		services = show.AppendOnce(services, c.of.Service)
	}
	return services
}

func without(all, excluded []*Container) []*Container {
	return show.Only(all, func(c *Container) bool { return !slices.Contains(excluded, c) })
}
