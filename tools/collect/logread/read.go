// Package logread collects the logs of a machine, of some of its services, or of a task.
//
// What cannot be read is a [Gap] of the result, never a problem of the session.
package logread

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/locate"
	"pvelens/tools/collect/rawlogs"
	"pvelens/tools/concurrent"
	"pvelens/tools/model/services"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Week is how recently a file must have been written to be read. The journal is read at least
// that far back, because earlier messages show which of the later ones are new.
const Week = 7 * 24 * time.Hour

// guestCommands is the most log commands for one guest. In a VM, each costs its node a Perl start.
const guestCommands = 3

// The limits of the commands.
const (
	journalLines   = 5000
	containerLines = 1000
	fileTailBytes  = 64 << 10
	taskTailBytes  = 256 << 10
)

// A Request says whose logs to read.
type Request struct {
	Machine *locate.Machine
	// Services is empty for the whole machine, which then need not have been entered.
	Services []services.Service
	// Favoured are services of a whole machine that get a command of their own if one is left and
	// the journal is too long.
	Favoured []services.Service
	// Down are services whose last words are fetched before anything else that needs a command of
	// its own.
	Down []services.Service
	// Since and Until are the period of interest; zero means the last [Week], and no end. The
	// result can hold more, so select from it with a [logtext.Filter].
	Since, Until time.Time
	// Mentioning, if set, chooses the messages of the journal that match it instead of services.
	Mentioning *regexp.Regexp
	// Entry, if set, is asked instead of the machine's own.
	Entry *session.Entry
	// PreviewSuffices is set if nothing fails, so that a VM's logs may be from before the probes.
	PreviewSuffices bool
	// Follows is set if the request is repeated every few seconds. The result then has no Memory.
	Follows bool
	// JournalFrom, if set, is where the journal is read from, because all before it is known.
	JournalFrom time.Time
}

// A Result is what was read.
type Result struct {
	// Log holds only what was asked for. Its own Gaps describe logs that were read in part.
	Log logtext.Log
	// OtherFiles are the recently written files that are not in Log.
	OtherFiles []logtext.Source
	// Gaps lists what was not read at all.
	Gaps []Gap
	// Answered is set if any log command succeeded.
	Answered bool
	// LostContainer is set if a container that was asked for no longer exists under its name.
	LostContainer bool
	// Memory is nil if none is kept.
	Memory *logtext.Memory
}

// A Gap is a log that was not read. It holds no log text.
type Gap struct {
	// What is a fixed phrase, such as "the journal".
	What string
	// Container is its name, if the gap concerns one.
	Container string
	Err       error
}

// Harmless reports whether there was nothing to read.
func (g Gap) Harmless() bool { return g.Err == rawlogs.ErrNoJournal }

// Allowed returns an error that says how to allow them, unless the logs of a machine may be read.
func Allowed(s *session.Session, m *locate.Machine) error {
	if m.Guest != nil {
		return rawlogs.CheckAccess(s, nil, m.Guest)
	}
	e, err := entryOf(s, m)
	if err != nil {
		e = &session.Entry{Dest: m.Node}
	}
	return rawlogs.CheckAccess(s, e, nil)
}

func entryOf(s *session.Session, m *locate.Machine) (*session.Entry, error) {
	if m.Docker != nil {
		return m.Docker, nil
	}
	if e := docker.FindFallbackHost(s, m.Guest); e != nil {
		return e, nil
	}
	if e := WithoutClusterFS(s, m); e != nil {
		return e, nil
	}
	if e := m.Site.Cluster.Isolated(m.Site.Node); e != nil {
		return e, nil
	}
	e, err := m.Site.Cluster.At(m.Site.Node)
	if late := WithoutClusterFS(s, m); late != nil { // At has waited for its answer
		return late, nil
	}
	return e, err
}

// WithoutClusterFS returns the entry of a node that answers but has no /etc/pve, or nil. Its own
// logs can still be read, unlike those of its guests.
func WithoutClusterFS(s *session.Session, m *locate.Machine) *session.Entry {
	for e, site := range inventory.NodesWithoutClusterFS(s) {
		if m.Guest == nil && site == m.Site {
			return e
		}
	}
	return nil
}

// Read reads the journal, log files, container logs and health checks that a request needs. In a
// guest it sends at most three log commands, so ask for all services of a machine at once.
func Read(s *session.Session, request Request) Result {
	r := &reader{Request: request, s: s.Isolated()}
	if err := r.connect(); err != nil {
		return Result{Gaps: []Gap{{What: "the logs", Err: err}}}
	}
	switch {
	case r.Mentioning != nil:
		r.readJournal("")
	case len(r.Services) == 0:
		r.readMachine()
	default:
		r.readServices()
	}
	r.readUnqueried()
	return r.finish()
}

// A reader collects the logs of one machine.
type reader struct {
	Request
	s *session.Session

	mu       sync.Mutex
	sent     int
	answered bool
	gaps     []Gap
	// logs is by command and its first value, which gives them a stable order.
	logs map[string]logtext.Log
	// chosen are the sources that a command returned for a requested service.
	chosen []logtext.Source
	// containers are those that the runtime has described, by ID.
	containers map[string]container
	// asked are the IDs of the containers whose logs were requested from the runtime.
	asked         []string
	lostContainer bool
}

func (r *reader) connect() (err error) {
	r.logs, r.containers = map[string]logtext.Log{}, map[string]container{}
	m := r.Machine
	if r.Entry != nil {
		return rawlogs.CheckAccess(r.s, r.Entry, nil)
	}
	if err := Allowed(r.s, m); err != nil {
		return err
	}
	if r.Entry, err = entryOf(r.s, m); err != nil || m.Guest == nil {
		return err
	}
	if m.State == services.Stopped || m.State == services.Paused {
		return session.NotInspectable(m.Subject, "the guest is "+show.Clean(m.Guest.Status)+", and only a running guest can be read")
	}
	_, err = rawlogs.ReadRuntimes(r.s, r.Entry, m.Guest)
	return err
}

// commandsLeft is the number of commands that may still be sent.
func (r *reader) commandsLeft() int {
	const hostCommands = 40
	r.mu.Lock()
	defer r.mu.Unlock()
	return show.Either(r.Machine.Guest != nil, guestCommands, hostCommands) - r.sent
}

// run sends a command, and records its failure as the gap. ok is false if nothing arrived.
func (r *reader) run(gap Gap, command rawlogs.LogCommand, values ...string) (reply rawlogs.LogReply, ok bool) {
	reply, err := rawlogs.Read(r.s, r.Entry, r.Machine.Guest, command, values...)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sent++
	r.answered = r.answered || err == nil
	if gap.Err = show.Either(err != nil, err, reply.Failure); gap.Err != nil {
		r.gaps = append(r.gaps, gap)
		r.lostContainer = r.lostContainer || gap.Container != "" && session.AsError(gap.Err).Code == show.NotFound
	}
	return reply, err == nil
}

func (r *reader) keep(key string, log logtext.Log, chosen bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.logs[key] = log
	if chosen {
		r.chosen = append(r.chosen, log.Sources()...)
	}
}

func (r *reader) describe(reply rawlogs.LogReply, limit int) logtext.Read {
	return logtext.Read{Host: r.Machine.Place, At: r.s.Begun, Limit: cmp.Or(reply.Limit, limit), Cut: reply.Cut}
}

// The keys in reader.logs of the whole journal and of the files.
const (
	journalKey = "journal "
	filesKey   = "files"
)

func (r *reader) readFiles() {
	if r.readPreview() {
		return
	}
	if reply, ok := r.run(Gap{What: "the log files"}, rawlogs.LogFiles); ok {
		r.keep(filesKey, logtext.ParseFiles(reply.Stdout, r.describe(reply, fileTailBytes)), false)
	}
}

func (r *reader) readMachine() {
	concurrent.Together(func() { r.readJournal("") }, r.readFiles)
	r.readLastWords()
	containers := r.allContainers()
	if r.commandsLeft() > 0 || slices.ContainsFunc(containers, func(c container) bool { return c.checked || c.name == "" }) {
		r.readHealth(containers)
	}
	r.readContainers(r.unreadOf(containers))
	r.readBuriedUnits(r.Favoured)
}

// readLastWords reads the services that are down, unless the journal or the files had them.
func (r *reader) readLastWords() {
	r.readContainers(r.unreadOf(r.containersOf(r.Down)))
	journal := Result{Log: r.logs[journalKey]}
	r.readBuriedUnits(show.Only(r.Down, func(s services.Service) bool { return !HasOutput(journal.Of(s)) }))
}

// readServices asks a container's runtime if enough commands are left, since that returns more of
// its log. Units start with the whole journal, because journald cannot attribute the last words of
// a process that has already exited.
func (r *reader) readServices() {
	containers := r.containersOf(r.Services)
	isChecked := slices.ContainsFunc(containers, func(c container) bool { return c.checked })
	programs := show.Only(r.Services, func(s services.Service) bool { return !locate.IsContainer(s) })
	hasUnits := slices.ContainsFunc(programs, func(s services.Service) bool { return s.Kind != services.OpenRC })
	tooMany := len(containers) > r.commandsLeft()-show.Either(isChecked, 1, 0)
	hasDocker := slices.ContainsFunc(containers, container.isDocker)

	if len(programs) == 0 && hasDocker && r.readPreview() && r.sawAllFiles() {
		r.readContainers(r.unreadOf(containers[:1])) // the subject may have another log driver
		r.readHealth(show.Only(containers, func(c container) bool { return c.checked && !c.passesChecks }))
		return
	}
	if len(programs) == 0 && !tooMany && r.Machine.Kind == services.VM { // each log may bring its health checks
		r.readContainers(r.unreadOf(containers))
		r.readHealth(show.Only(containers, func(c container) bool { return c.checked && r.containers[c.id].name == "" }))
		return
	}

	var reads []func()
	// In a VM, a request that waits for another takes two seconds more.
	isHealthRead := len(programs) == 0 && r.Machine.Kind == services.VM
	if isHealthRead {
		reads = append(reads, func() { r.readHealth(containers) })
	}
	if len(programs) > 0 || tooMany && hasDocker {
		reads = append(reads, r.readFiles)
	}
	if hasUnits || tooMany && !hasDocker { // Podman logs to the journal by default
		reads = append(reads, func() { r.readJournal("") })
	}
	concurrent.Together(reads...)
	r.readLastWords()
	if !isHealthRead && (isChecked || len(r.unreadOf(containers)) > r.commandsLeft()) { // their log drivers may excuse some
		r.readHealth(containers)
	}
	r.readContainers(r.unreadOf(containers))
	r.readBuriedUnits(programs)
}

// finish names the containers, learns from everything, and keeps what was asked for.
func (r *reader) finish() Result {
	var all logtext.Log
	for _, key := range slices.Sorted(maps.Keys(r.logs)) {
		all = logtext.Merge(all, r.logs[key])
	}
	all = all.NameContainers(r.containerName).DemoteProbes(r.s.Connections.IsLocal)
	show.Sort(r.gaps, compareGaps)
	result := Result{Log: r.choose(all), Gaps: slices.CompactFunc(r.gaps, sameGap), Answered: r.answered, LostContainer: r.lostContainer}
	if r.answered && !r.Follows {
		result.Memory = remember(r.s, all)
	}
	named := map[string]bool{} // a syslog file is several sources
	for _, s := range result.Log.Sources() {
		named[s.Name] = true
	}
	for _, s := range all.Sources() {
		if s.Kind == logtext.File && !named[s.Name] {
			result.OtherFiles, named[s.Name] = append(result.OtherFiles, logtext.Source{Host: s.Host, Kind: s.Kind, Name: s.Name}), true
		}
	}
	return result
}

func (r *reader) choose(all logtext.Log) logtext.Log {
	if r.Mentioning != nil {
		return all.Where(func(e logtext.Entry) bool {
			return r.Mentioning.MatchString(e.Source.Name) || r.Mentioning.MatchString(e.Text.String())
		})
	}
	all = withoutJournalCopies(all)
	if len(r.Services) == 0 {
		return all
	}
	return selectServices(all, r.Services, sourceSet(r.chosen))
}

func compareGaps(a, b Gap) int {
	return cmp.Or(cmp.Compare(a.What, b.What), cmp.Compare(a.Container, b.Container))
}

func sameGap(a, b Gap) bool { return compareGaps(a, b) == 0 && a.Err.Error() == b.Err.Error() }
