package stackread

import (
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
)

// machineOf names a machine as an entry of checked_files does.
func machineOf(p *docker.DockerPlace) string {
	if p.Guest != nil {
		return p.Vmid()
	}
	return strings.TrimPrefix(p.Place.Subject(""), "host/")
}

func checksOf(s *session.Session, p *docker.DockerPlace) (checks []stackstate.Check) {
	for _, entry := range s.Profile.CheckedFiles {
		isNamed := p.Guest != nil && strings.EqualFold(entry.Machine, p.Guest.Name)
		if isNamed || entry.Machine == machineOf(p) {
			checks = append(checks, stackstate.Check{Path: entry.Path, At: entry.At})
		}
	}
	return checks
}

// Concerns returns the doubts about one kind of value in the machine's files.
func (r Runtime) Concerns(v stackstate.Value) []stackstate.Concern {
	return stackstate.Concerns(v, r.Stacks, r.Naming)
}

// Explain words one of [Runtime.Concerns]. Each text begins with its subject.
func (r Runtime) Explain(s *session.Session, c stackstate.Concern, subject string) []string {
	return model.Prefixed(subject+": ", c.Texts(func(path string) string {
		return s.InitCommand("--checked-files " + desktop.Current.Line(machineOf(r.DockerPlace)+":"+path))
	}))
}
