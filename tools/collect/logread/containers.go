package logread

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/parse"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A container is one of Docker or Podman. Its name and log driver are "" until they are known.
type container struct {
	id, name     string
	runtime      services.Kind
	uid          string // of rootless Docker, whose health checks come with the log
	driver       string
	checked      bool // it has a health check
	failing      bool
	passesChecks bool
}

func (c container) isDocker() bool { return c.runtime == services.Docker && c.uid == "" }

const shortID = 12

func (c container) label() string { return cmp.Or(c.name, c.id[:min(len(c.id), shortID)]) }

var fullID = regexp.MustCompile(`^[0-9a-f]{64}$`)

const containerLog = "the log of a container"

// knownContainer returns false for a service that its runtime has not listed.
func knownContainer(s services.Service) (container, bool) {
	if s.Container == nil || isUnqueried(s) || !fullID.MatchString(s.Container.ID) {
		return container{}, false
	}
	return container{
		id: s.Container.ID, name: s.Name, runtime: s.Kind, uid: s.Container.UID, checked: s.Container.Checked() || s.Container.Health != "",
		failing:      s.State == services.Failed || s.State == services.Restarting || s.Container.Health == "unhealthy",
		passesChecks: s.Container.Health == parse.HealthHealthy && model.ValueOr(s.Container.FailingChecks, 0) == 0,
	}, true
}

func (r *reader) containersOf(list []services.Service) (found []container) {
	for _, s := range show.Only(list, locate.IsContainer) {
		if isUnqueried(r.Machine.Listed(s)) {
			continue
		}
		if c, ok := knownContainer(r.Machine.Listed(s)); ok {
			found = append(found, c)
			continue
		}
		err := session.NotInspectable(r.Machine.Subject, "its runtime does not list it; it may have been removed, or the runtime stopped")
		r.gaps = append(r.gaps, Gap{What: containerLog, Container: s.Name, Err: err})
		r.lostContainer = true
	}
	return found
}

// allContainers needs no command: the processes show Docker's running containers, and its log
// files the others.
func (r *reader) allContainers() (found []container) {
	listed := map[string]bool{}
	add := func(c container) {
		if fullID.MatchString(c.id) && !listed[c.id] {
			found, listed[c.id] = append(found, c), true
		}
	}
	for _, s := range r.Machine.Services {
		if c, ok := knownContainer(s); ok {
			add(c)
		}
	}
	runtimes, _ := rawlogs.ReadRuntimes(r.s, r.Entry, r.Machine.Guest) // reading the files has reported it
	if runtimes.Podman == parse.Present && !slices.Contains(r.Machine.Runtimes, services.Podman) {
		err := session.NotInspectable(r.Machine.Subject, "only what they wrote to the journal is shown").WithHint("give a container as the subject")
		r.gaps = append(r.gaps, Gap{What: "Podman's logs and health checks", Err: err})
	}
	for _, instance := range runtimes.Further {
		if instance.HasDockerService() && !slices.ContainsFunc(found, func(c container) bool { return c.uid == instance.UID }) {
			r.gaps = append(r.gaps, Gap{What: "the logs of rootless Docker", Err: r.overBudget()})
			break
		}
	}
	if runtimes.Docker != parse.Present {
		return found
	}
	fileIDs := show.Each(r.logs[filesKey].Sources(), func(s logtext.Source) string { return s.ID })
	for _, id := range slices.Concat(runtimes.Running, fileIDs) {
		add(container{id: id, runtime: services.Docker})
	}
	return found
}

// readHealth also learns the containers' names and log drivers.
func (r *reader) readHealth(containers []container) {
	const mostPerCommand = 100
	for _, runtime := range []services.Kind{services.Docker, services.Podman} {
		ofRuntime := show.Only(containers, func(c container) bool { return c.uid == "" && c.runtime == runtime })
		command := show.Either(runtime == services.Docker, rawlogs.DockerHealth, rawlogs.PodmanHealth)
		for batch := range slices.Chunk(ofRuntime, mostPerCommand) {
			if r.commandsLeft() <= 0 {
				r.mu.Lock()
				defer r.mu.Unlock()
				r.gaps = append(r.gaps, Gap{What: "some health checks", Err: r.overBudget()})
				return
			}
			ids := show.Each(batch, func(c container) string { return c.id })
			if reply, ok := r.run(Gap{What: "the health checks"}, command, ids...); ok {
				r.keepHealth(ids[0], reply)
			}
		}
	}
}

func (r *reader) keepHealth(firstID string, reply rawlogs.LogReply) {
	r.keep("health "+firstID, logtext.ParseHealth(reply.Stdout, r.describe(reply, 0)), false)
	r.mu.Lock()
	defer r.mu.Unlock()
	for line := range bytes.Lines(reply.Stdout) {
		var described struct{ ID, Name, Driver string }
		if json.Unmarshal(line, &described) == nil { // ParseHealth counts the other lines
			name := show.Clean(strings.TrimPrefix(described.Name, "/"))
			r.containers[described.ID] = container{name: name, driver: described.Driver}
			r.lostContainer = r.lostContainer || r.containerName(described.ID) != name
		}
	}
}

// keepRootlessHealth replaces the ID and name, with which a user's daemon could speak for another container.
func (r *reader) keepRootlessHealth(c container, line []byte) {
	var described struct {
		ID     string          `json:"id"`
		Name   string          `json:"name"`
		Health json.RawMessage `json:"health"`
	}
	if json.Unmarshal(line, &described) == nil {
		described.ID, described.Name = c.id, c.name
		line, _ = json.Marshal(described) // it has just been decoded
		r.keepHealth(c.id, rawlogs.LogReply{Stdout: append(line, '\n')})
	}
}

func (r *reader) containerName(id string) string {
	for _, s := range r.Machine.Services {
		if s.Container != nil && s.Container.ID == id {
			return s.Name
		}
	}
	return container{id: id, name: r.containers[id].name}.label()
}

// sawAllFiles reports whether the files hold every JSON log that was written in the last week. One
// such log proves that Docker keeps them where they were searched for.
func (r *reader) sawAllFiles() bool {
	files := r.logs[filesKey]
	isJSONLog := func(s logtext.Source) bool { return s.ID != "" }
	isCut := func(g logtext.Gap) bool { return g.Kind == logtext.OutputCut || g.Kind == logtext.NotReceived }
	return slices.ContainsFunc(files.Sources(), isJSONLog) && !slices.ContainsFunc(files.Gaps, isCut)
}

// unreadOf returns the containers whose logs are in neither the files nor the journal.
func (r *reader) unreadOf(containers []container) (unread []container) {
	files, journal := r.logs[filesKey], r.logs[journalKey].Sources()
	inFiles := map[string]bool{}
	for _, s := range files.Sources() {
		if s.ID != "" {
			inFiles[s.ID] = true
		}
	}
	sawAllFiles := r.sawAllFiles()
	for _, c := range containers {
		c.name, c.driver = cmp.Or(c.name, r.containers[c.id].name), r.containers[c.id].driver
		inJournal := slices.ContainsFunc(journal, func(s logtext.Source) bool { return s.Kind == logtext.Container && s.Name == c.name })
		switch {
		case inFiles[c.id], inJournal, slices.Contains(r.asked, c.id):
		case c.driver == "json-file" && c.isDocker() && sawAllFiles: // silent for a week
		case c.driver == "journald" && len(journal) > 0 && !isCutAfter(r.logs[journalKey], r.Since):
		case c.driver == "none":
			r.gaps = append(r.gaps, Gap{What: containerLog, Container: c.label(), Err: rawlogs.ErrNoLogKept})
		default:
			unread = append(unread, c)
		}
	}
	return unread
}

// readContainers asks the runtime for as many logs as the budget allows, failing containers first.
func (r *reader) readContainers(containers []container) {
	containers = slices.Concat(
		show.Only(containers, func(c container) bool { return c.failing }),
		show.Only(containers, func(c container) bool { return !c.failing }),
	)
	affordable := min(len(containers), max(r.commandsLeft(), 0))
	for _, c := range containers[affordable:] {
		r.gaps = append(r.gaps, Gap{What: containerLog, Container: c.label(), Err: r.overBudget()})
	}
	r.asked = append(r.asked, show.Each(containers[:affordable], func(c container) string { return c.id })...)
	described := maps.Clone(r.containers)
	concurrent.Parallel(containers[:affordable], func(_ int, c container) {
		command := show.Either(c.isDocker(), rawlogs.DockerLog, rawlogs.PodmanLog)
		values := []string{c.id}
		if c.runtime == services.Docker && c.uid != "" {
			command, values = rawlogs.RootlessDockerLog, []string{c.uid, c.id}
		}
		if reply, ok := r.run(Gap{What: containerLog, Container: c.label()}, command, values...); ok {
			log := logtext.ParseContainer(reply.Stdout, reply.Stderr, c.id, c.label(), r.describe(reply, containerLines))
			r.keep("container "+c.id, log, true)
			if c.uid != "" {
				r.keepRootlessHealth(c, reply.Health)
			} else if _, isKnown := described[c.id]; !isKnown && reply.Health != nil {
				r.keepHealth(c.id, rawlogs.LogReply{Stdout: reply.Health})
			}
		}
	})
}

func (r *reader) overBudget() error {
	return session.NotInspectable(r.Machine.Subject, "it needs a command of its own").
		WithHint("use the subject %s/CONTAINER", locate.Target{Machine: r.Machine}.Selector())
}
