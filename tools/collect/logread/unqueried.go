package logread

import (
	"slices"
	"strings"

	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// isUnqueried reports whether a service is a container whose runtime is never asked. A pod's log is
// among the files, and that of a rootless Podman container in the journal.
func isUnqueried(s services.Service) bool {
	return s.Container != nil && (s.Kind == services.Kubernetes || s.Kind == services.Podman && s.Container.UID != "")
}

// wrote reports whether a source is the output of such a container, or of its unit.
func wrote(c model.Container, s logtext.Source) bool {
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
	wanted := show.Only(slices.Concat(r.Down, r.Services), isUnqueried)
	ofPodman := show.Only(wanted, func(s services.Service) bool { return s.Kind == services.Podman })
	if len(ofPodman) < len(wanted) && r.shouldRead(filesKey) {
		r.readFiles()
	}
	if len(ofPodman) > 0 && r.shouldRead(journalKey) { // it also has the errors of Podman itself
		r.readJournal("")
	}
	for _, s := range ofPodman {
		if name := runtimes.NativeName(s.Name); isCutAfter(r.logs[journalKey], r.Since) && r.shouldRead(journalKey+name) {
			r.readNamed(name)
		}
	}
	if len(r.Services) == 1 && len(ofPodman) > 0 && r.answered && !r.hasOutputOf(*ofPodman[0].Container) {
		err := session.NotInspectable(r.Machine.Subject, "the journal has none, and rootless Podman's other log drivers are not read")
		r.gaps = append(r.gaps, Gap{What: containerLog, Container: ofPodman[0].Name, Err: err})
	}
}

// shouldRead reports whether a log is still missing, and records a gap if no command is left for it.
func (r *reader) shouldRead(key string) bool {
	_, isRead := r.logs[key]
	if !isRead && r.commandsLeft() <= 0 {
		r.gaps = append(r.gaps, Gap{What: containerLog, Err: r.overBudget()})
		return false
	}
	return !isRead
}

func (r *reader) hasOutputOf(c model.Container) bool {
	for _, log := range r.logs {
		if slices.ContainsFunc(log.Sources(), func(s logtext.Source) bool { return wrote(c, s) }) {
			return true
		}
	}
	return false
}

// readNamed reads a container whose messages are buried under those of others.
func (r *reader) readNamed(name string) {
	const namedLines = 500
	since, until := r.journalPeriod()
	reply, ok := r.run(Gap{What: "the journal"}, rawlogs.NamedJournalLog, journalTime(since), journalTime(until), name)
	if !ok {
		return
	}
	read := r.describe(reply, namedLines)
	read.Since, read.Until = since, r.Until
	log := logtext.ParseJournal(reply.Stdout, read)
	again := sourceSet(log.Sources())
	journal := r.logs[journalKey].Only(func(s logtext.Source) bool { return !again[s] })
	if len(r.Services) == 1 && len(again) > 0 {
		journal.Gaps = nil
	}
	r.logs[journalKey], r.logs[journalKey+name] = journal, log
}
