package workloadread

import (
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/model"
	"pvelens/tools/model/dockersettings"
	"pvelens/tools/model/settings"
	"pvelens/tools/parse"
	"pvelens/tools/parse/groups"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The methods in this file need [Query.Runtimes] to have shown that Docker runs. They can return
// some sections together with an error.

// ContainerSettings returns the settings of Docker's containers, also of stopped ones.
func (q Query) ContainerSettings() ([]settings.Section, error) {
	out, err := q.docker("docker-ps")
	if err != nil {
		return nil, err
	}
	listed, notes, err := parse.DockerPs(out)
	if err != nil {
		return nil, session.Unread("docker ps", err)
	}
	if len(notes) > 0 {
		q.miss(q.errorf(show.Internal, "docker ps: %s", notes[0]))
	}
	if groups.HasTasks(listed) {
		q.Session.Tolerate(q.Place.ProblemNode(), q.addSwarmStacks(listed))
	}
	projects, runsUnchecked := map[string]string{}, map[string]bool{}
	for _, c := range listed {
		runsUnchecked[c.ID] = c.State == parse.StateRunning && c.Health == parse.HealthNone
		if c.Compose != nil {
			projects[c.ID] = c.Compose.Project
		}
	}
	objects, err := q.inspectAll("container", show.Each(listed, func(c parse.Container) string { return c.ID }))
	return show.Each(objects, func(o dockersettings.Object) settings.Section {
		section := o.Container()
		section.Add("project", projects[o.ID])
		if runsUnchecked[o.ID] {
			dockersettings.MarkUnchecked(&section)
		}
		return section
	}), err
}

func (q Query) addSwarmStacks(listed []parse.Container) error {
	out, err := q.docker("docker-groups")
	if err != nil {
		return err
	}
	if err := groups.Apply(listed, out); err != nil {
		return session.Unread("docker ps", err)
	}
	return nil
}

// NetworkSettings returns the settings of Docker's networks, also of unused ones.
func (q Query) NetworkSettings() ([]settings.Section, error) {
	listed, err := q.objects("docker-overview", "network", "ls")
	if err != nil {
		return nil, err
	}
	objects, err := q.inspectAll("network", show.Each(listed, func(o dockersettings.Object) string { return o.ID }))
	return show.Each(objects, dockersettings.Object.Network), err
}

// DaemonSettings returns the settings of Docker's daemon.
func (q Query) DaemonSettings() ([]settings.Section, error) {
	objects, err := q.objects("docker-overview", "system", "info")
	return show.Each(objects, dockersettings.Object.Daemon), err
}

// inspectAll returns objects by their names, without those that were removed meanwhile.
func (q Query) inspectAll(kind string, ids []string) (all []dockersettings.Object, err error) {
	const mostPerCommand = 100
	for batch := range slices.Chunk(ids, mostPerCommand) {
		var objects []dockersettings.Object
		if objects, err = q.objects("docker-settings-inspect", append([]string{kind}, batch...)...); err != nil {
			break
		}
		all = append(all, objects...)
	}
	show.Sort(all, func(a, b dockersettings.Object) int { return strings.Compare(a.Name, b.Name) })
	// A recording has one output for all batches.
	return slices.CompactFunc(all, func(a, b dockersettings.Object) bool { return a.ID == b.ID }), err
}

func (q Query) objects(command string, values ...string) ([]dockersettings.Object, error) {
	out, err := q.docker(command, values...)
	if err != nil {
		return nil, err
	}
	objects, err := dockersettings.Parse(out)
	if err != nil {
		return nil, session.Unread(command, err)
	}
	return objects, nil
}

// removedObjects matches the whole of Docker's errors if they only say that objects no longer exist.
var removedObjects = regexp.MustCompile(`^(Error.*: (No such (container|network): [0-9a-f]+|network [0-9a-f]+ not found)\n)+$`)

// docker returns a command's output. No error quotes Docker's own, which can hold a value.
func (q Query) docker(command string, values ...string) ([]byte, error) {
	out, err := q.runOnce(command, values)
	if err != nil {
		return nil, err
	}
	switch trouble, _ := parse.ClassifyDocker("docker", out.Exit, out.Stderr); {
	case trouble == parse.DockerDenied:
		return nil, q.errorf(show.PermissionDenied, "permission denied on Docker's socket").WithHint(`log in as root, or set become = "sudo"`)
	case trouble == parse.NoProgram:
		return nil, q.unsupported("Docker is running, but its command is not in root's PATH")
	case trouble == parse.NoTrouble, removedObjects.Match(out.Stderr):
		return out.Stdout, nil
	}
	return nil, q.errorf(show.Internal, "%s exited with status %d", out.Form.ID, out.Exit).
		WithHint("`pvelens containers` shows whether Docker responds")
}

// runOnce sends a command to a daemon at most once a call.
func (q Query) runOnce(command string, values []string) (session.Output, error) {
	type key struct {
		machine                    model.Where
		kind, uid, command, values string
	}
	at := q.Place.Place
	return session.Once(q.Session, key{at.Where, at.Type, at.UID, command, strings.Join(values, " ")}, func() (session.Output, error) {
		return docker.RunOn(q.Session, q.Place, command, values...)
	})
}
