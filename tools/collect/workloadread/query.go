// Package workloadread reads the usage, schedules, Docker disk usage, Docker settings and mount owners
// of one machine.
package workloadread

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A Query is a question about one machine. Its methods report to Session what they could only read in part.
type Query struct {
	Session *session.Session
	// Place is a guest, a Docker host or a node.
	Place *docker.DockerPlace
	// Name selects rows, unless it is empty.
	Name string
}

// run runs a search. find exits with 1 if a path is missing, so its output must show that it worked.
func (q Query) run(place *docker.DockerPlace, command string, values ...string) (session.Output, error) {
	out, err := docker.RunOn(q.Session, place, command, values...)
	switch {
	case err != nil, out.Exit == 0, out.Exit == 1:
		return out, err
	case out.Exit == 124, out.Exit == 143: // the timeout of GNU and of BusyBox
		return out, q.errorf(show.Timeout, "%s exceeded its time limit", out.Form.ID)
	case out.Exit == 127:
		return out, q.unsupported("it lacks the program find or timeout")
	}
	return out, cmp.Or(session.Failure(out), q.errorf(show.Internal, "%s exited with status %d", out.Form.ID, out.Exit))
}

func (q Query) errorf(code show.Code, format string, args ...any) *session.Error {
	return session.Wrapf(session.Errorf(code, format, args...), "%s", q.Place.Name())
}

func (q Query) unsupported(reason string) *session.Error {
	return q.errorf(show.Unsupported, "%s", reason).WithCause(show.CauseNotInspectable)
}

func (q Query) miss(err error) { q.Session.Miss(q.Place.ProblemNode(), err) }

// reachRuntime fails if the machine's container runtime cannot be asked.
func (q Query) reachRuntime() error {
	if q.Place.Guest == nil && q.Place.Entry.Role != allowlist.Docker {
		return q.unsupported("Docker on a node is read only if the profile lists the node in docker_hosts")
	}
	return q.Place.Reach()
}

// Runtimes returns the container runtimes that run on the machine, and starts none.
func (q Query) Runtimes() (parse.Runtimes, error) {
	if err := q.reachRuntime(); err != nil {
		return parse.Runtimes{}, err
	}
	return rawlogs.ReadRuntimes(q.Session, q.Place.Entry, q.Place.Guest)
}

// selected returns the rows that have the query's name, or else those with a name that contains it.
// The first of a row's names is its own. The result is not nil.
func selected[T any](q Query, noun string, rows []T, names func(T) []string) ([]T, error) {
	if q.Name == "" {
		return append([]T{}, rows...), nil
	}
	for _, matches := range []func(string) bool{
		func(name string) bool { return strings.EqualFold(name, q.Name) },
		func(name string) bool { return strings.Contains(strings.ToLower(name), strings.ToLower(q.Name)) },
	} {
		if found := show.Only(rows, func(row T) bool { return slices.ContainsFunc(names(row), matches) }); found != nil {
			return found, nil
		}
	}
	if !q.Session.IsComplete() { // it may be among what was not read
		return []T{}, nil
	}
	return nil, locate.UnknownName(noun+" of "+q.Place.Name(), q.Name, show.Each(rows, func(row T) string { return names(row)[0] }))
}
