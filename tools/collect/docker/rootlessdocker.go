package docker

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/bundle"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// noObject fills the parameter of a bundle whose inspect part is not needed.
var noObject = strings.Repeat("0", 64)

// wrapperError can match no more than the first line, which the daemon cannot begin.
var wrapperError = regexp.MustCompile(`^(?:/usr/bin/)?(env|timeout|prlimit|setpriv|find): `)

func (p *DockerPlace) isRootlessDocker() bool {
	return p.Place.UID != "" && p.Place.Runtime == string(runtimes.Docker)
}

// readRootlessDocker lists a user's containers, and leaves their details to [inspectContainers].
func readRootlessDocker(s *session.Session, p *DockerPlace, instance runtimes.Instance) error {
	if !instance.HasDockerService() {
		return session.NotInspectable("", "the user's docker.service is not running, and a query could start it")
	}
	out, _ := runRootlessBundle(s, p, "rootless-docker-containers", p.rootlessIDs()) // listRuntime gets the same error
	p.Place.User = cmp.Or(session.SocketOwner(out), p.Place.User)
	if err := listRuntime(s, p, "docker"); err != nil {
		if session.SocketOwner(out) != "" && session.SpoiledOutput(err) {
			return errInvalidAnswer
		}
		return err
	}
	p.Place.Note = show.Join("; ", p.Place.Note, "routes and disk usage are not read")
	const mostContainers = 5 * maxIDs
	if len(p.Listed) > mostContainers {
		p.Listed, p.part = p.Listed[:mostContainers], true
		p.Err = session.Errorf(show.Internal, "%s: only the first %d containers were read", p.runtimeName(), mostContainers)
	}
	foreign := slices.Clone(p.seen.Running)
	for _, other := range p.seen.Further {
		if other.UID != instance.UID {
			foreign = append(foreign, other.DockerIDs()...)
		}
	}
	p.Listed = slices.DeleteFunc(p.Listed, func(c parse.Container) bool {
		return slices.Contains(foreign, c.ID) && !slices.Contains(instance.DockerIDs(), c.ID)
	})
	return nil
}

// rootlessIDs returns the containers to inspect along with the list. If all run, that saves a command.
func (p *DockerPlace) rootlessIDs() []string {
	for _, instance := range p.seen.Further {
		if ids := instance.DockerIDs(); instance.UID == p.Place.UID && len(ids) > 0 {
			return ids[:min(len(ids), maxIDs)]
		}
	}
	return []string{noObject}
}

// runRootless gives for a user's daemon what a command such as docker-ps gives for root's.
func runRootless(s *session.Session, p *DockerPlace, command string, values []string) (session.Output, error) {
	id := "rootless-docker-containers"
	switch command {
	case "docker-ps":
		values = p.rootlessIDs()
	case "docker-inspect":
		values = slices.Sorted(slices.Values(values))
	case "docker-image-inspect":
		id = "rootless-docker-image-inspect"
	case "docker-overview":
		id, values = "rootless-docker-settings", slices.Concat(values, []string{"network", noObject})
	case "docker-settings-inspect":
		id, values = "rootless-docker-settings", slices.Concat([]string{"network", "ls"}, values)
	default:
		return session.Output{}, session.NotInspectable(p.Place.Subject(""), "this is not read from rootless Docker")
	}
	out, err := runRootlessBundle(s, p, id, values)
	if err == nil {
		out, err = WithoutUserName(out)
	}
	if err != nil {
		return session.Output{}, err
	}
	wanted := model.Find(bundle.Chained(out.Stdout), func(p bundle.Part) bool { return p.Command == "qemu-"+command })
	switch {
	case wanted == nil:
	case wanted.Succeeded:
		out.Stdout, out.Stderr, out.Exit = wanted.Stdout, nil, 0
		return out, nil
	case out.Exit == 0 && strings.HasSuffix(command, "-inspect"): // an object may have been removed
		out.Stdout, out.Exit = wanted.Stdout, 1
		return out, nil
	}
	// The daemon's own words decide nothing: they could imitate those of pct, sudo or the gate.
	return session.Output{}, errInvalidAnswer
}

func runRootlessBundle(s *session.Session, p *DockerPlace, id string, values []string) (session.Output, error) {
	out, err := guestos.RunOnce(s, p.ReadAs(), id, slices.Concat([]string{p.Place.UID}, values))
	if err != nil && session.AsError(err).Code == show.PermissionDenied && cmp.Or(p.Fallback, p).Guest == nil {
		err = session.NotInspectable("", "sudo does not run its command").WithHint("allow /usr/bin/env in the sudoers rule and run `pvelens doctor`, or use the gate")
	}
	return out, cmp.Or(daemonFault(out, err), err)
}

// WithoutUserName removes the first line of a bundle's output, or says why Docker was not started.
func WithoutUserName(out session.Output) (session.Output, error) {
	var failed string
	if m := wrapperError.FindSubmatch(session.SudoWarnings.ReplaceAll(out.Stderr, nil)); m != nil {
		failed = string(m[1])
	}
	_, rest, hasName := bytes.Cut(out.Stdout, []byte("\n"))
	switch {
	case hasName && failed == "find":
		return out, session.NotInspectable("", "the docker command is not installed for all users").WithHint("install Docker's client in /usr/bin or /usr/local/bin")
	case hasName:
		out.Stdout = rest
		return out, nil
	case failed == "find", out.Exit == 0:
		return out, session.NotInspectable("", "its docker.sock in /run/user is missing, a symlink or not the user's own")
	case failed == "setpriv":
		return out, session.NotInspectable("", "reading it needs root's rights").WithHint(`log in as root, or set become = "sudo" or "gate"`)
	case failed != "", out.Exit == 127:
		return out, session.NotInspectable("", "reading it needs GNU's env and find, and util-linux")
	}
	return out, session.FailureOf(session.WithoutLogText(out))
}

// FindRootlessDaemons returns a place for each rootless Docker daemon of a machine, for use with
// [RunOn]. It records those that cannot be read.
func FindRootlessDaemons(s *session.Session, machine *DockerPlace, seen parse.Runtimes) (daemons []*DockerPlace) {
	machine = machine.blank()
	machine.seen = seen
	machine.seen.Further = show.Only(seen.Further, func(i runtimes.Instance) bool { return i.Kind == runtimes.Docker })
	places, unread := readFurther(s, machine)
	for _, runtime := range unread {
		s.Miss(machine.ProblemNode(), session.NotInspectable("", machine.Name()+": "+runtime.String()+" was not read: "+runtime.Reason))
	}
	for _, p := range places {
		if s.Miss(p.ProblemNode(), p.Err); p.Place.Status == model.PlaceOK {
			daemons = append(daemons, p)
		}
	}
	return daemons
}

// runtimeName names the machine, and a user's runtime on it.
func (p *DockerPlace) runtimeName() string {
	if p.Place.User == "" {
		return p.Name()
	}
	return p.Name() + ", " + runtimes.Kind(p.Place.Runtime).Title(p.Place.User)
}
