package logread

import (
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/internal/decode/logtext"
	"pvelens/tools/internal/decode/runtimes"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/show"
)

// isUnqueried reports whether a service is a container whose runtime is never asked. A pod's log is
// among the files, and that of a rootless Podman container in the journal.
func isUnqueried(s services.Service) bool {
	return s.Container != nil && (s.Kind == services.Kubernetes || s.Kind == services.Podman && s.Container.UID != "")
}

// wrote reports whether a source is the output of such a container, or of its unit.
func wrote(c estate.Container, s logtext.Source) bool {
	switch {
	case c.Pod != "":
		return s.Kind == logtext.Container && s.Name == runtimes.Qualify(c.Pod+"_"+c.Unit, c.Namespace)
	case s.Kind == logtext.Container: // the journal may not know who wrote the last words
		return s.Name == runtimes.NativeName(c.Name) && (s.UID == c.UID || s.UID == "" && s.ID == "" && s.Unit == "")
	}
	return s.UID == c.UID && s.Name == strings.TrimSuffix(c.Unit, ".service")
}

// readUnqueried reads what the requested containers of that kind still need.
func (r *reader) readUnqueried() {
	tried := map[string]bool{}
	once := func(key string, read func()) {
		if _, done := r.logs[key]; done || tried[key] {
			return
		}
		if tried[key] = true; r.commandsLeft() > 0 {
			read()
		} else {
			r.gaps = append(r.gaps, Gap{What: containerLog, Err: r.overBudget()})
		}
	}
	for _, s := range show.Only(slices.Concat(r.Down, r.Services), isUnqueried) {
		if s.Kind == services.Kubernetes {
			once(filesKey, r.readFiles)
			continue
		}
		once(journalKey, func() { r.readJournal("") })
		if manager := "user@" + s.Container.UID + ".service"; isCutAfter(r.logs[journalKey], r.Since) {
			once(journalKey+manager, func() { r.readUserJournal(manager) })
		}
		isOwn := func(source logtext.Source) bool { return wrote(*s.Container, source) }
		if r.answered && len(r.Services) == 1 && !r.hasSource(isOwn) {
			err := ask.NotInspectable(r.Machine.Subject, "the journal has none, and rootless Podman's other log drivers are not read")
			r.gaps = append(r.gaps, Gap{What: containerLog, Container: s.Name, Err: err})
		}
	}
}

func (r *reader) hasSource(matches func(logtext.Source) bool) bool {
	for _, log := range r.logs {
		if slices.ContainsFunc(log.Sources(), matches) {
			return true
		}
	}
	return false
}

// readUserJournal reaches further back for one user, without choosing all of that user's services.
func (r *reader) readUserJournal(manager string) {
	chosen := r.chosen
	if r.readJournal(manager) {
		again := sourceSet(r.logs[journalKey+manager].Sources())
		r.logs[journalKey] = r.logs[journalKey].Only(func(s logtext.Source) bool { return !again[s] })
	}
	r.chosen = chosen
}
