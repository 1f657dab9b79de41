package find

import (
	"path"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// searchBindMounts matches the containers that bind a file or directory. A plain word counts only if nothing
// else has it, or each stack's name would find its directories too.
func (f *finder) searchBindMounts(containers []model.Container) {
	if !strings.ContainsAny(string(f.query.text), "/.") && len(f.out.Items) > 0 {
		return
	}
	for _, c := range containers {
		var mounts []string
		for _, m := range c.Mounts {
			if how := f.query.describeBind(m); how != "" {
				mounts = show.AppendOnce(mounts, how)
			}
		}
		if mounts != nil {
			f.add(containerMatch(c, "mounts "+show.Few(mounts)))
		}
	}
}

// describeBind is "" unless a bind mount has the text in one of its paths, or holds the file that it names.
func (q findQuery) describeBind(m parse.ContainerMount) string {
	if m.Type != "bind" {
		return ""
	}
	wanted, source := model.CleanPath(string(q.text)), model.CleanPath(m.Source)
	switch inPath := text(wanted).in; {
	case inPath(source), inPath("/var"+source) && strings.HasPrefix(source, "/run/") && strings.Contains(wanted, "/run/"):
		return source
	case inPath(m.Destination):
		return source + " at " + m.Destination
	case model.Below(wanted, source) && source != "/", holdsSocket(source, wanted):
		return source + ", which holds it"
	}
	return ""
}

// holdsSocket reports whether the text names a runtime's socket, which a directory has at its usual place.
func holdsSocket(directory, wanted string) bool {
	for _, socket := range []string{"/run/docker.sock", "/run/podman/podman.sock"} {
		isNamed := strings.EqualFold(wanted, path.Base(socket)) || strings.TrimPrefix(wanted, "/var") == socket
		if isNamed && (model.Below(socket, directory) || model.Below("/var"+socket, directory)) {
			return true
		}
	}
	return false
}
