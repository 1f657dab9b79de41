package docker

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/collect/machines"
	"pvelens/tools/collect/vm"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A dockerPlace is a guest or a docker host, and what its runtime said. The
// runtime is asked through lxc-attach, through the agent, or directly.
type DockerPlace struct {
	model.RuntimeAnswer
	machines.Machine
	seen   parse.Runtimes    // which runtimes run there
	Listed []parse.Container // by its runtime
	part   bool              // there may be more than those
	Brief  bool              // only what runs is wanted: neither versions nor what is installed
	Err    error             // why there is no whole answer, for problems

	// OnlyRoot leaves out all runtimes but root's Docker and Podman.
	OnlyRoot bool

	// Undescribed are the stopped containers that the runtime lists, but fails to inspect.
	Undescribed []parse.Container
	// IsUnused is set if Docker is installed and not running, and its files show that it has no containers.
	IsUnused bool

	isInspected bool         // Containers is complete
	Fallback    *DockerPlace // the Docker host as which the guest was read, or nil
}

const noteNotQueried = "not queried, because a query could start it"

// maxIDs is how many containers one inspect is asked for.
const maxIDs = 100

// ReadContainers asks every place at once for its containers and their details: what ps says
// alone is not enough to judge a container. It records what could not be read. A machine
// with several runtimes has a further place for each at the end.
func ReadContainers(s *session.Session, places []*DockerPlace) []*DockerPlace {
	Declare(s, EarlyInspection)
	done := s.Counter(len(show.Only(places, func(p *DockerPlace) bool { return !p.Off() })))
	out := slices.Concat(places, slices.Concat(concurrent.Each(places, func(p *DockerPlace) []*DockerPlace {
		second := readPlace(s, p)
		runtimes := append([]*DockerPlace{p}, second...)
		startListedReads(s, runtimes)
		for _, q := range runtimes {
			if q.Place.Status == model.PlaceOK && !q.isInspected {
				inspectContainers(s, q)
			}
		}
		if s.Detailed && !p.Brief {
			readRuntimeVersion(s, p)
		}
		if !p.Off() {
			done("%s", p.Name())
		}
		return second
	})...))
	for _, p := range out {
		MissPlace(s, p)
	}
	FollowMovedTasks(out)
	rememberContainers(s, out)
	return out
}

// ListContainers returns a guest's containers without their details. It reports no failure, and shares
// its commands with [ReadContainers].
func ListContainers(s *session.Session, guest *inventory.Place) []model.RuntimeAnswer {
	p := NewDockerPlace(guest)
	p.Brief = true
	second := readPlace(s, p)
	places := show.Each(append([]*DockerPlace{p}, second...), (*DockerPlace).asListed)
	rememberContainers(s, places)
	return Answers(places)
}

// Answers are what the runtimes of places said.
func Answers(places []*DockerPlace) []model.RuntimeAnswer {
	return show.Each(places, func(p *DockerPlace) model.RuntimeAnswer { return p.RuntimeAnswer })
}

func (p *DockerPlace) Name() string {
	if p.Guest == nil {
		return p.Place.Text()
	}
	return p.Guest.Who()
}

// ProblemNode is whom a problem with the place is about.
func (p *DockerPlace) ProblemNode() string { return cmp.Or(p.Place.Node, p.Place.Host) }

// readPlace finds out which runtimes run, without starting one, and asks them; second has the
// places of all but the first.
func readPlace(s *session.Session, p *DockerPlace) (second []*DockerPlace) {
	if p.isInspected || p.Place.UID != "" { // it is asked again
		*p = *p.blank()
	}
	if host := WithFallback(s, p); host != p {
		return readAsHost(s, p, host)
	}
	err := p.MayAsk()
	if err == nil {
		startEarlyReads(s, p, onReached)
		p.seen, err = guestos.ReadRuntimes(s, p.Machine)
	}
	switch {
	case err != nil:
	case p.seen.Docker == parse.Present:
		other := *p
		startEarlyReads(s, p, onRunning)
		err = listRuntime(s, p, "docker")
		startEarlyReads(s, p, onListed)
		if p.seen.Podman == parse.Present {
			other.failed(listRuntime(s, &other, "podman"))
			second = append(second, &other)
		}
	case p.seen.Podman == parse.Present:
		err = listRuntime(s, p, "podman")
		if p.seen.Docker == parse.Absent && HadContainers(s, p) {
			there, _ := readPrograms(s, p) // without it, Docker is not known to be installed
			p.Place.HidesContainers = dockerHidesContainers(s, p, there)
		}
	default:
		err = explainNotRunning(s, p)
	}
	if p.seen.Docker == parse.Absent {
		p.Place.Removed = removedContainers(s, p)
	}
	p.failed(err)
	classifyVM(s, p, err)
	rememberSeen(s, p)
	if p.OnlyRoot {
		return second
	}
	return addFurther(s, p, second)
}

// HasRuntime reports whether a container runtime was seen in the place, running or not.
func (p *DockerPlace) HasRuntime() bool {
	return p.Place.Runtime != "" || p.seen.Docker == parse.Present || p.seen.Podman == parse.Present
}

// explainNotRunning is for a place where no runtime was seen to run: what is installed
// there? A runtime itself is not asked.
func explainNotRunning(s *session.Session, p *DockerPlace) error {
	unsure := func(text, hint string) error {
		return machines.Verdict{Status: model.PlaceUnknown, Code: show.Unsupported, Text: text, Hint: hint}
	}
	switch {
	case p.seen.Docker == parse.CannotTell && p.Place.Type == "qemu" && vm.HasNoProcessList(p.Machine):
		return machines.ErrAppliance
	case p.seen.Docker == parse.CannotTell:
		return unsure("cannot determine whether a container runtime is running; "+noteNotQueried,
			"if /proc is mounted with hidepid, only root can see other users' processes")
	case p.seen.Docker == parse.Absent && len(p.seen.Running) > 0:
		p.Place.Runtime = "docker"
		return machines.Verdict{Status: model.PlaceDaemonStopped, Code: show.Unsupported, Text: "containers are running but the Docker daemon is not; " + noteNotQueried, Hint: ""}
	case p.Brief && !HadContainers(s, p):
		return errNoneRunning
	}
	there, err := readPrograms(s, p)
	if err != nil {
		return err
	}
	for _, name := range slices.Concat(there.Installed, there.Left) {
		p.Place.Runtime = cmp.Or(p.Place.Runtime, name)
	}
	switch {
	case slices.Contains(there.Installed, "docker"):
		p.Place.Runtime, p.Place.Note = "docker", noteNotQueried
		p.Place.Idle, p.Place.HidesContainers = true, dockerHidesContainers(s, p, there)
		p.IsUnused = there.DockerIsUnused && !p.Place.HidesContainers && len(there.Installed)+len(there.Left) == 1
		return machines.Verdict{Status: model.PlaceDaemonStopped, Text: "the Docker daemon is not running"}
	case p.Brief:
		p.Place.Runtime = ""
		if len(there.Installed)+len(there.Left) == 0 {
			return errNoRuntime
		}
		return errNoneRunning
	case len(there.Installed) > 0 && p.seen.Podman == parse.CannotTell:
		return unsure("cannot determine which user, if any, runs Podman containers; "+noteNotQueried, "")
	case len(there.Installed) > 0 && len(there.Left) == 0 && isPodmanUnused(s, p):
		p.Place.Runtime = ""
		return machines.Verdict{Status: model.PlaceNoDocker, Text: "Podman is installed, but root has no container"}
	case len(there.Installed) > 0:
		return unsure("no Podman container is running; stopped ones are not listed, because the first podman command creates files",
			"start one of its containers, or uninstall Podman if it is not used")
	case len(there.Left) > 0:
		p.Place.Note = noteNotQueried
		return machines.Verdict{Status: model.PlaceUnknown, Text: "no container runtime was found, but " +
			there.Left[0] + " data or settings exist and may include stopped containers"}
	}
	return errNoRuntime
}

var (
	errNoneRunning = machines.Verdict{Status: model.PlaceUnknown, Text: "no container runtime is running"}
	errNoRuntime   = machines.Verdict{Status: model.PlaceNoDocker, Text: "no container runtime is installed"}
)

// isPodmanUnused is false if that cannot be told, as outside a VM.
func isPodmanUnused(s *session.Session, p *DockerPlace) bool {
	if p.Place.Type != "qemu" {
		return false
	}
	r, err := guestos.RunOnce(s, p.ReadAs(), "podman-storage", nil)
	return err == nil && parse.PodmanIsUnused(r.Exit, r.Stdout, r.Stderr)
}

// listRuntime lists the containers of one runtime. A line that cannot be read leaves the
// answer incomplete.
func listRuntime(s *session.Session, p *DockerPlace, program string) error {
	r, err := runProgram(s, p, program, "ps")
	if session.CauseOf(err).IsLimit() || session.CauseOf(err).IsRefusal() { // it was seen, and so is named as unread
		p.Place.Runtime = program
	}
	if err != nil {
		return err
	}
	if why, _ := parse.ClassifyDocker(program, r.Exit, r.Stderr); why != parse.NoTrouble {
		if why != parse.GuestStopped && why != parse.OtherTrouble {
			p.Place.Runtime = program
		}
		v, known := dockerVerdicts[why]
		if !known {
			return session.FailureOf(r)
		}
		return v
	}
	containers, notes, err := parse.DockerPs(r.Stdout)
	if err != nil {
		return session.Unread(program+" ps", err)
	}
	p.Listed = slices.DeleteFunc(slices.Clone(containers), parse.Container.IsRemnant)
	p.Place.Runtime, p.Place.Status = program, model.PlaceOK
	if len(notes) > 0 {
		p.Err = session.Errorf(show.Internal, "%s: %s ps: %s (%d in total)", p.Name(), program, notes[0], len(notes))
	}
	if program == "docker" {
		defer readGroups(s, p) // last, because it adds to the note
	}
	lines := strings.FieldsFunc(string(r.Stdout), func(c rune) bool { return c == '\n' })
	if lost := len(lines) - len(containers); lost > 0 {
		p.part, p.Place.Note = true, "the list is incomplete: "+show.Many(lost, "line")+" could not be parsed"
		return nil
	}
	p.Place.Note = show.Join("; ", p.Place.Note, remnantNote(containers))
	hidden := show.Only(p.seen.Running, func(id string) bool {
		return program == "docker" && !p.isRootlessDocker() && !slices.ContainsFunc(containers, func(c parse.Container) bool { return c.ID == id })
	})
	if hidden != nil { // a job that leaves nothing behind may have ended since
		if now, err := guestos.Look(s, p.Machine); err == nil && now.Docker == parse.Present {
			hidden = show.Only(hidden, func(id string) bool { return slices.Contains(now.Running, id) })
		}
	}
	if hidden != nil {
		p.part, p.Place.Note = true, "docker ps omits "+show.Many(len(hidden), "running container")
		p.Err = session.Errorf(show.Internal, "%s: docker ps omits %s; a second Docker daemon may be running", p.Name(), show.Many(len(hidden), "running container"))
	}
	return nil
}

// dockerVerdicts are those on a runtime that was seen to run.
var dockerVerdicts = map[parse.Trouble]machines.Verdict{
	parse.NoProgram: {Status: model.PlaceDaemonUnreachable, Code: show.Unsupported, Text: "the container runtime is running, but its command is not in root's PATH",
		Hint: "if Docker is a snap, link /snap/bin/docker into /usr/local/bin"},
	parse.DockerStopped:     {Status: model.PlaceDaemonUnreachable, Code: show.HostUnreachable, Text: "the daemon is running but not responding on its default socket", Hint: ""},
	parse.DockerUnreachable: {Status: model.PlaceDaemonUnreachable, Code: show.HostUnreachable, Text: "the daemon is not responding", Hint: ""},
	parse.DockerDenied: {Status: model.PlaceNoRights, Code: show.PermissionDenied, Text: "permission denied on the runtime's socket",
		Hint: "log in as root, set become = \"sudo\" or add the user to the docker group (equivalent to root)"},
	parse.GuestStopped: {Status: model.PlaceGuestStopped, Code: show.NotFound, Text: "the guest is not running", Hint: ""},
	parse.GuestMissing: {Status: model.PlaceUnknown, Code: show.NotFound, Text: "the guest is no longer on this node; it may have just migrated", Hint: ""},
	parse.DockerBadTemplate: {Status: model.PlaceUnknown, Code: show.Unsupported, Text: "this version of the container runtime is not supported",
		Hint: "pvelens needs Docker 20.10 or Podman 4, or later"},
}

// failed says why a place gave no answer; the problem names the place.
func (p *DockerPlace) failed(err error) {
	if err == nil {
		return
	}
	e, own := *session.AsError(err), machines.Verdict{}
	switch p.Place.Reason = e.Message; {
	case errors.As(err, &own):
		if p.Place.Status = own.Status; own.Code == "" || own.Status == model.PlaceGuestStopped {
			return
		}
	case errors.As(err, new(machines.NodeUnreachable)), e.Cause.IsRefusal():
		p.Place.Status = show.Either(e.Unreached, model.PlaceNodeNotReached, model.PlaceUnknown)
		p.Err = err
		return
	case e.Code == show.Timeout, e.Code == show.Cancelled:
		p.Place.Status = model.PlaceTimeout
	case e.Code == show.PermissionDenied: // the node's, for all of its guests
		p.Place.Status, p.Err = model.PlaceNoRights, err
		return
	default:
		p.Place.Status = model.PlaceUnknown
	}
	if p.Guest != nil || p.Place.User != "" {
		e.Message = p.runtimeName() + ": " + e.Message
	}
	if p.Guest != nil {
		e.Subject = p.Guest.Subject()
	}
	p.Err = &e
}

// readRuntimeVersion asks a daemon that runs for its version; where it does not
// answer, the client's own is told. A VM's agent is not asked for that.
func readRuntimeVersion(s *session.Session, p *DockerPlace) {
	if p.isRootlessDocker() {
		return
	}
	if p.Place.Runtime != "docker" || p.Place.Status != model.PlaceOK && p.Place.Status != model.PlaceDaemonUnreachable || p.Place.Type == "qemu" {
		return
	}
	r, err := runProgram(s, p, "docker", "version")
	if err != nil {
		s.Note(p.ProblemNode(), err)
		return
	}
	client, server, err := parse.DockerVersion(r.Stdout)
	switch {
	case err != nil:
		s.Note(p.ProblemNode(), session.Unread(r.Form.ID, err))
	case server != "":
		p.Place.Version = show.Clean(server)
	default:
		p.Place.Version = show.Clean(client) + " (client)"
	}
}

// inspectContainers adds the details of the listed containers.
func inspectContainers(s *session.Session, p *DockerPlace) {
	told, gone := readDetails(s, p)
	if gone != nil && !p.isRootlessDocker() {
		told = readSuccessors(s, p, told, gone)
	}
	if p.Undescribed != nil {
		p.Place.Note = show.Join("; ", p.Place.Note, undescribedText(p.Undescribed))
	}
	p.setContainers(withEarlierDatabases(s, p, model.ContainersOf(p.Place, p.Listed, told)))
	rememberStacks(s, p)
}

// readDetails asks in batches. It takes the containers that the runtime no longer has out of the list, and returns them.
func readDetails(s *session.Session, p *DockerPlace) (told map[string]*parse.ContainerDetail, vanished []parse.Container) {
	ids := vm.ContainerIDs(p.Listed)
	rememberIDs(s, p, ids)
	told, p.Undescribed = map[string]*parse.ContainerDetail{}, nil
	read := func(batch []string) (session.Output, error) {
		return runProgram(s, p, p.Place.Runtime, "inspect", batch...)
	}
	// A user's daemon could spoil every half, at the cost of a Perl start each.
	retry := func(err error) bool { return !p.isRootlessDocker() && session.SpoiledOutput(err) }
	for _, part := range batches.InBatches(ids, maxIDs, read, retry) {
		batch, r := part.IDs, part.Value
		if part.Err != nil {
			p.Err = part.Err
			continue
		}
		why, gone := parse.ClassifyDocker(p.Place.Runtime, r.Exit, r.Stderr)
		list, notes, err := parse.DockerInspect(r.Stdout)
		if err != nil {
			p.Err = session.Unread(p.Place.Runtime+" container inspect", err)
			break
		}
		for i, d := range list {
			told[d.ID] = &list[i]
		}
		if len(notes) > 0 {
			p.Err = session.Errorf(show.Internal, "%s: container inspect: %s (%d in total)", p.Name(), notes[0], len(notes))
		}
		isGone := func(c parse.Container) bool { return slices.Contains(gone, c.ID) }
		vanished = append(vanished, show.Only(p.Listed, isGone)...)
		p.Listed = slices.DeleteFunc(p.Listed, isGone)
		lost := show.Only(batch, func(id string) bool { return told[id] == nil && !slices.Contains(gone, id) })
		refused := p.refusedOneByOne(lost, r)
		switch {
		case refused != nil && (why == parse.OtherTrouble || why == parse.DockerVanished):
			p.Undescribed = append(p.Undescribed, refused...)
		case why != parse.NoTrouble && why != parse.DockerVanished:
			p.Err = session.FailureOf(r) // the lines that are there are good all the same
		case len(lost) > 0 && p.Err == nil:
			p.Err = session.Errorf(show.Internal, "%s: container inspect: %d containers are missing from the output", p.Name(), len(lost))
		}
	}
	return told, vanished
}

// classifyVM marks why a VM's containers could not be listed as a limit or a failure. Only a
// scan makes that distinction: a direct question about them stays unanswered either way.
func classifyVM(s *session.Session, p *DockerPlace, err error) {
	if !p.Brief || p.Place.Type != "qemu" || p.Err == nil {
		return
	}
	switch {
	case errors.Is(err, machines.ErrWindows), errors.Is(err, machines.ErrAppliance):
		p.Err = session.NotInspectable(p.Guest.Subject(), err.Error())
	case p.Guest.Asleep():
		p.Err = session.NotInspectable(p.Guest.Subject(), "its state is "+p.Guest.Status)
	case vm.AgentTroubleOf(err) != parse.NoTrouble:
		p.Err = vm.ClassifyAgentError(s, p.Entry, p.Guest, err)
	}
}

// rememberContainers keeps the names of containers and stacks for the command line, under keys such
// as "stack 104". A Docker host has its destination in place of the VMID.
func rememberContainers(s *session.Session, places []*DockerPlace) {
	names := map[string][]string{}
	for _, p := range places {
		if s.Env.Uncut && p.Place.Status == model.PlaceOK {
			at := cmp.Or(p.Place.Host, strconv.Itoa(p.Place.Guest))
			names["container "+at] = append(names["container "+at], show.Each(p.Containers, func(c model.Container) string { return c.Name })...)
			names["stack "+at] = append(names["stack "+at], show.Each(p.Containers, func(c model.Container) string { return c.Project })...)
		}
	}
	inventory.AddKnown(s, names)
}

// RootContainers reads the containers of root's Docker on one machine.
func RootContainers(s *session.Session, place *DockerPlace) (containers []model.Container, isListed bool) {
	place.Brief = true
	for _, runtime := range ReadContainers(s, []*DockerPlace{place}) {
		if runtime.HasRootDocker() {
			return model.Containers(runtime.RuntimeAnswer), true
		}
	}
	return nil, false
}

func (p *DockerPlace) HasRootDocker() bool {
	return p.Place.Status == model.PlaceOK && p.Place.Runtime == "docker" && !p.isRootlessDocker()
}

func (p *DockerPlace) IsReadAsVM() bool { return p.Place.Type == "qemu" && p.Fallback == nil }
