package stackread

import (
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/desktop"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
	"pvelens/tools/show"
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

// Explain words one of [Runtime.Concerns] after its subject. If the limit on a text's length would cut the command
// that settles it, that gets a text of its own.
func (r Runtime) Explain(s *session.Session, c stackstate.Concern, subject string) []string {
	texts := c.Texts(func(paths []string) string {
		var words []string
		for _, path := range paths {
			words = append(words, "--checked-files", machineOf(r.DockerPlace)+":"+path)
		}
		return s.InitCommand(desktop.Current.Line(words...))
	})
	if whole := subject + ": " + strings.Join(texts, "; "); len(whole) <= show.MaxText {
		return []string{whole}
	}
	return model.Prefixed(subject+": ", texts)
}
