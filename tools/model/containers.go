package model

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/parse/groups"
	"pvelens/tools/show"
)

// The words for what came of asking a guest or host for its containers. Only
// ok says how many there are, which may be none; no other one means "no
// containers".
const (
	PlaceOK                = "ok"
	PlaceNoDocker          = "no_docker"          // neither docker nor podman is installed
	PlaceDaemonStopped     = "daemon_stopped"     // docker is installed, its daemon does not run
	PlaceDaemonUnreachable = "daemon_unreachable" // the daemon runs and does not answer
	PlaceNoRights          = "no_rights"          // the user may not ask
	PlaceGuestStopped      = "guest_stopped"
	PlaceNodeOffline       = "node_offline"
	PlaceNodeNotReached    = "node_not_reached" // the node is online, but SSH to it fails
	PlaceAgentOff          = "agent_off"        // a VM whose agent is off or silent
	PlaceLocked            = "locked"           // a VM under a lock: its agent is left alone
	PlaceTimeout           = "timeout"
	PlaceUnknown           = "unknown"
)

// A Where says on which guest or docker host something is: a VMID, or the SSH
// destination of a host that is reached directly. Cluster is set if there are
// several.
type Where struct {
	Guest     int    `json:"guest,omitempty"`
	GuestName string `json:"guest_name,omitempty"`
	Cluster   string `json:"cluster,omitempty"`
	Host      string `json:"host,omitempty"`
	GuestType string `json:"-"` // lxc or qemu
}

// Subject names the place, or a stack in it, for findings.
func (w Where) Subject(project string) string {
	kind, at := "host", w.Host
	if w.Guest != 0 {
		kind, at = "guest", fmt.Sprint(w.Guest)
	}
	if project != "" {
		return Subject(w.Cluster, "stack", at, project)
	}
	return Subject(w.Cluster, kind, at)
}

func (w Where) Text() string {
	switch {
	case w.Guest == 0:
		return w.Host
	case w.Cluster != "":
		return show.Guest(w.GuestType, w.Guest, w.GuestName) + " in " + show.ID(w.Cluster)
	}
	return show.Guest(w.GuestType, w.Guest, w.GuestName)
}

// A ContainerPlace is one guest or docker host that was looked at. Containers
// and Running are absent unless the runtime answered. Note says what the reader
// must know of how it was asked.
type ContainerPlace struct {
	Where
	Type       string `json:"type,omitempty"`
	Node       string `json:"node,omitempty"`
	Runtime    string `json:"runtime,omitempty"`
	User       string `json:"user,omitempty"` // of a rootless runtime: the name, or else the UID
	UID        string `json:"-"`
	Version    string `json:"version,omitempty"`
	Status     string `json:"status"`
	Reason     string `json:"reason,omitempty"`
	Note       string `json:"note,omitempty"`
	Containers *int   `json:"containers,omitempty"`
	Running    *int   `json:"running,omitempty"`

	// Unread lists the machine's other runtimes that gave no answer because of a known limit.
	// It is a pointer, so that the type stays comparable.
	Unread *[]UnreadRuntime `json:"unread_runtimes,omitempty"`

	// Idle is set when the daemon is stopped and none of its containers is running, which
	// is normal with socket activation.
	Idle bool `json:"-"`

	// HidesContainers is set if root's Docker is stopped, and is known to have containers.
	HidesContainers bool `json:"-"`
	// Removed names the containers that root's Docker was seen to have lost before it stopped.
	Removed []string `json:"-"`

	// SwarmUnread is set if Docker Swarm has tasks here, and their stacks are not known.
	SwarmUnread bool `json:"-"`
}

// A ContainerPort is one way into a container. HostPort is absent when it is
// only exposed (Published false), or ephemeral. Addresses are those of the guest it
// listens on; * is every one, and so is none where there is a HostPort. Configured means
// that the container does not run, so nothing listens now.
type ContainerPort struct {
	Protocol         string   `json:"protocol"`
	ContainerPort    int      `json:"container_port"`
	ContainerPortEnd int      `json:"container_port_end,omitempty"`
	HostPort         int      `json:"host_port,omitempty"`
	HostPortEnd      int      `json:"host_port_end,omitempty"`
	Addresses        []string `json:"addresses,omitempty"`
	Published        bool     `json:"published"`
	Ephemeral        bool     `json:"ephemeral,omitempty"`
	Configured       bool     `json:"configured,omitempty"`
}

// A Container is one container; a concise answer has the first twelve digits of its ID,
// and of what follows ImageID only whether the image is old. State is the runtime's word,
// but restarting also for one that is up only until it ends again. Health exists only while
// it runs and has a check; ExitCode only of one that ended. HostNetwork means that it
// listens on ports of the guest that no runtime knows.
type Container struct {
	Where
	ID    string `json:"id,omitempty"`
	Name  string `json:"name"`
	Image string `json:"image"`
	// ImageVersion is the version behind a tag such as latest. Only details have it.
	ImageVersion string `json:"app_version,omitempty"`
	State        string `json:"state"`
	Health       string `json:"health,omitempty"`
	ExitCode     *int   `json:"exit_code,omitempty"`
	parse.Compose
	Ports       []ContainerPort `json:"ports"`
	HostNetwork bool            `json:"host_network,omitempty"`

	// Runtime is empty for Docker. A rootless container has a User, and a pod's a Namespace. Name and
	// Project then end in @USER or @NAMESPACE, which makes them unique on their machine.
	Runtime   string `json:"runtime,omitempty"`
	User      string `json:"user,omitempty"`
	UID       string `json:"-"`
	Namespace string `json:"namespace,omitempty"`
	Pod       string `json:"pod,omitempty"`
	Unit      string `json:"-"` // the user's service that runs a quadlet, or the container's name in its pod
	// Routine is set if files show no fault in a container that is not running, as for a finished job.
	Routine bool `json:"-"`
	// IsFinishedJob is set if its stack shows that it is a job that has ended well.
	IsFinishedJob bool `json:"-"`

	ImageID    string `json:"image_id,omitempty"`
	ImageStale bool   `json:"image_stale,omitempty"`
	Status     string `json:"status,omitempty"`
	CreatedAt  string `json:"created_at,omitempty"`
	StartedAt  string `json:"started_at,omitempty"`
	FinishedAt string `json:"finished_at,omitempty"`
	parse.ContainerFacts
	// LAN is set if other machines reach it at an address of its own, as on a macvlan network.
	LAN *ContainerLAN `json:"lan,omitempty"`
	// Via is set if it uses the network of another container, which publishes its ports.
	Via *ContainerVia `json:"via,omitempty"`

	Told *parse.ContainerDetail `json:"-"` // by inspect, uncleaned; nil where it told nothing
	// EarlierDatabases are the loose ones that the last finished search found in it.
	EarlierDatabases []LooseDatabase `json:"-"`
	MaybeHost        bool            `json:"-"` // podman names no network: it may use the guest's
	ManuallyStopped  bool            `json:"-"` // see stoppedManually
	Supervised       bool            `json:"-"` // see markSupervised
	Replaced         bool            `json:"-"` // a task of Docker Swarm that another one followed
	RestartsAnHour   float64         `json:"-"` // while they were counted
	Unproven         time.Duration   `json:"-"` // how long it runs without any check having succeeded
	Ran              time.Duration   `json:"-"` // from its last start to its end; 0 while it runs
	Lasted           time.Duration   `json:"-"` // how long it ran each time, if it runs now and is likely to end again

	// Swarm is set for a task of Docker Swarm whose stack is Project.
	Swarm bool `json:"-"`
	// FailedCheck is set if Swarm has stopped this task for its health check, or the one that it restarts.
	FailedCheck bool `json:"-"`
	// Listening holds its open ports inside a network that it shares, if its sockets were read.
	Listening []ContainerPort `json:"-"`
	// Hook is the kind of a Compose hook, such as pre_start, that Service has yet to pass.
	Hook string `json:"-"`
	// Manager names the program that ran Compose in a container of its own. WorkingDir and ConfigFiles are paths
	// on the machine, unless HasManagerPaths is set.
	Manager         string `json:"-"`
	HasManagerPaths bool   `json:"-"`
}

// Checked reports whether a container has a health check, whether it runs or not.
func (c Container) Checked() bool { return c.Told != nil && c.Told.Checked }

// A RuntimeAnswer is what was found out of one guest or host: the place, and if
// its status is ok the containers. Config is of a container of Proxmox, and nil elsewhere;
// OnNode is what its node has mounted, nil where that was not read.
type RuntimeAnswer struct {
	Place      ContainerPlace
	Containers []Container
	Config     *parse.GuestConfig
	OnNode     []parse.NodeFilesystem
}

// MayNest reports whether a container of Proxmox may run containers: by its feature, by
// the raw key behind it, or because nothing confines it.
func MayNest(c parse.GuestSettings) bool {
	return parse.IsOn(c.RawLXC.Lines, "lxc.apparmor.allow_nesting") || c.RawLXC.AppArmorProfile == "unconfined" || parse.IsOn(c.Features, "nesting")
}

// IsPreparedForDocker reports whether an LXC guest has the settings that guides give for Docker: nesting, and
// keyctl unless it is privileged. Docker also runs without keyctl, so false does not rule it out.
func IsPreparedForDocker(c parse.GuestSettings) bool {
	return MayNest(c) && (!c.Unprivileged || parse.IsOn(c.Features, "keyctl"))
}

// SumPlaces sums up the runtimes of one guest. One that gave no list leaves no
// number, and its status.
func SumPlaces(answers []RuntimeAnswer) HealthContainers {
	sum := HealthContainers{Status: PlaceOK, Containers: new(int), Running: new(int)}
	var runtimes []string
	for _, a := range answers {
		p := a.Place
		if p.Runtime != "" {
			runtimes = show.AppendOnce(runtimes, p.Runtime)
		}
		if p.Status != PlaceOK {
			sum.Status, sum.Reason = p.Status, show.Clean(p.Reason)
		}
		if sum.Containers == nil || p.Containers == nil || p.Running == nil {
			sum.Containers, sum.Running = nil, nil
			continue
		}
		*sum.Containers += *p.Containers
		*sum.Running += *p.Running
	}
	sum.Runtime = strings.Join(runtimes, ", ")
	return sum
}

// Brief takes away what a concise answer does not tell of containers, and the fields
// also. Of their IDs the first twelve digits stay, as with docker.
func Brief(rows []Container, also ...string) {
	for i, c := range rows {
		rows[i].ID = c.ID[:min(len(c.ID), 12)]
	}
	show.Without(rows, append(also, "image_id", "status", "created_at", "finished_at", "health_failing_in_a_row",
		"network_mode", "networks", "mounts", "memory_limit_bytes", "cpu_limit")...)
}

// BriefPorts leaves out of ports that they are open on every address.
func BriefPorts(rows []Container) {
	for _, c := range rows {
		for i := range c.Ports {
			p := &c.Ports[i]
			if !slices.ContainsFunc(p.Addresses, func(a string) bool { return !everywhere(a) }) {
				p.Addresses = nil
			}
		}
	}
}

// Containers returns those of all answers, by place, project, service, number and name.
func Containers(answers ...RuntimeAnswer) []Container {
	rows := slices.Concat(show.Each(answers, func(a RuntimeAnswer) []Container { return a.Containers })...)
	sortContainers(rows)
	return rows
}

func sortContainers(rows []Container) {
	show.Sort(rows, func(a, b Container) int {
		return cmp.Or(compareWhere(a.Where, b.Where),
			strings.Compare(a.Project, b.Project), strings.Compare(a.Service, b.Service), cmp.Compare(ValueOr(a.Number, 0), ValueOr(b.Number, 0)),
			strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID))
	})
}

// ContainersOf joins what a place's runtime listed with what it told of each container,
// by ID.
func ContainersOf(at ContainerPlace, listed []parse.Container, told map[string]*parse.ContainerDetail) []Container {
	var awake *time.Time // when the first of those that run was started
	for _, d := range told {
		if d.State == parse.StateRunning && d.Started != nil && (awake == nil || d.Started.Before(*awake)) {
			awake = d.Started
		}
	}
	rows := show.Each(listed, func(c parse.Container) Container {
		r := Container{
			Where: at.Where, ID: c.ID, Name: show.Clean(c.Name), Image: show.Clean(c.Image), State: c.State, Health: c.Health,
			ExitCode: c.ExitCode, Ports: containerPorts(c.Ports), HostNetwork: slices.Contains(c.On, "host"),
			Swarm: c.Swarm, Hook: show.Clean(c.Hook),
		}
		if id, ok := strings.CutPrefix(c.Image, "sha256:"); ok && len(id) == 64 {
			r.ImageID = r.Image
		}
		if d := told[c.ID]; d != nil {
			r.detail(c, d)
			r.relapse(d.Created, awake)
			r.ManuallyStopped = at.Runtime != "podman" && r.stoppedManually(awake)
			if !c.Swarm {
				c.Compose = cmp.Or(d.Compose, c.Compose) // podman's list does not know the directory
			}
		} else {
			r.MaybeHost = at.Runtime == "podman" && len(c.On) == 0 && len(c.Ports) == 0 && c.Pod == ""
		}
		if r.Health == parse.HealthStarting {
			r.Unproven = parse.Up(c.Status)
		}
		if task, isTask := groups.TaskOf(c.Name); isTask && c.Compose != nil && !c.Swarm { // its owner has labelled it
			c.Compose, r.Swarm = task.InStack(c.Compose.Project), true
		}
		if c.Compose != nil {
			r.Compose = show.Cleaned(*c.Compose)
		}
		return r
	})
	locateFiles(rows)
	markSupervised(rows)
	followTasks(rows, awake)
	markJobs(rows)
	forgetPastHooks(rows)
	for i := range rows {
		rows[i].setOwner(at)
	}
	AssignSharedPorts(rows)
	return rows
}

// HoldsPod reports whether a container of podman does no more than hold the network of a
// pod for the others in it.
func (r Container) HoldsPod() bool {
	return strings.HasSuffix(r.Name, "-infra") && (r.Image == "" || pauseImage.MatchString(r.Image))
}

var pauseImage = regexp.MustCompile(`(^|/)(podman-)?pause([:@][^/]*)?$`)

// OwnPorts are the ports that no other container holds for it: podman tells those of a pod
// of each container in it.
func (r Container) OwnPorts() []ContainerPort {
	if strings.HasPrefix(r.NetworkMode, "container:") {
		return nil
	}
	return r.Ports
}

func (r *Container) detail(c parse.Container, d *parse.ContainerDetail) {
	r.Told, r.ContainerFacts = d, show.Cleaned(d.ContainerFacts)
	r.State, r.Health, r.ExitCode, r.Ports = d.State, d.Health, d.ExitCode, containerPorts(d.Ports)
	r.HostNetwork = d.NetworkMode == "host"
	r.ImageID, r.ImageStale = show.If(d.ImageID != "", "sha256:"+show.Clean(d.ImageID)), stale(c, d)
	if r.ImageStale || !strings.HasPrefix(d.Image, "sha256:") {
		r.Image = show.Clean(d.Image)
	}
	r.Status = show.Clean(c.Status)
	r.CreatedAt, r.StartedAt, r.FinishedAt = moment(d.Created), moment(d.Started), moment(d.Finished)
	if d.Started != nil && d.Finished != nil {
		r.Ran = max(0, d.Finished.Sub(*d.Started))
	}
}

// relapse finds a container that the runtime had to start again N times, and that
// will likely end again. It is restarting, though it is up, until it has run for N
// minutes (an hour at most), or for twice the time that it lasted so far: one that
// dies every few seconds is mostly seen running. One that lasts for hours does run.
// They are counted since the first try, or since the runtime was started, when the first
// of all was awake.
func (r *Container) relapse(since, awake *time.Time) {
	if r.Restarts == nil || *r.Restarts == 0 {
		return
	}
	up, started := parse.Up(r.Status), r.Told.Started
	times, lasted := time.Duration(*r.Restarts), time.Duration(0)
	if since != nil && started != nil {
		if awake != nil && awake.After(*since) && awake.Before(*started) {
			since = awake
		}
		counted := started.Sub(*since)
		lasted = counted / times
		r.RestartsAnHour = float64(times) / max(counted+up, time.Hour).Hours()
	}
	again := times > 1 && up < 2*lasted
	switch {
	case r.Told.State != parse.StateRunning:
	case up < min(times, 60)*time.Minute, again && lasted <= time.Hour:
		r.State = parse.StateRestarting
	case again && lasted <= 48*time.Hour:
		r.Lasted = lasted
	}
}

// stale reports whether the name that the container was made from now means
// another image or none: ps then prints the ID, inspect still the name.
func stale(c parse.Container, d *parse.ContainerDetail) bool {
	return strings.HasPrefix(c.Image, "sha256:") && d.Image != "" && !strings.HasPrefix(d.Image, "sha256:") && !strings.Contains(d.Image, "@sha256:") &&
		strings.TrimPrefix(c.Image, "sha256:") == d.ImageID
}

// moment is a time as text, "" when there is none.
func moment(t *time.Time) string {
	if t == nil {
		return ""
	}
	return show.At(t.Unix())
}

// Places returns the places of answers in their stable order, never nil.
func Places(answers []RuntimeAnswer) []ContainerPlace {
	ps := show.Each(answers, func(a RuntimeAnswer) ContainerPlace { return a.Place })
	show.Sort(ps, func(a, b ContainerPlace) int { return compareWhere(a.Where, b.Where) })
	return ps
}

func compareWhere(a, b Where) int {
	return cmp.Or(strings.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Guest, b.Guest), strings.Compare(a.Host, b.Host))
}

func (c Container) ServiceText() string {
	s := c.Service
	if c.Number != nil && *c.Number > 1 {
		s += fmt.Sprintf(" #%d", *c.Number)
	}
	if c.OneOff {
		s += " (" + cmp.Or(c.Hook, "run") + ")"
	}
	return s
}

func (c Container) PortsText() string {
	out := show.Each(c.Ports, ContainerPort.Text)
	if c.LAN != nil { // which has the ports that are only exposed
		out = append(show.Each(show.Only(c.Ports, func(p ContainerPort) bool { return p.Published }), ContainerPort.Text), c.LAN.Endpoints()...)
	}
	if c.Via != nil && len(c.Via.All()) > 0 { // which says more than the ports that are only exposed
		out = []string{c.Via.Text()}
	}
	if c.HostNetwork {
		out = append(out, "host network")
	}
	return strings.Join(out, " ")
}

func (c Container) Notes() string {
	return show.Join(", ", show.If(c.Replaced, "replaced"), show.If(c.FailedCheck && c.State == parse.StateExited, "failed its health check"),
		show.If(c.OOMKilled, "OOM kill"), show.If(c.ImageStale, "old image"),
		show.If(c.Privileged, "privileged"), show.If(c.StartError != "", "start failed: "+c.StartError))
}

// ShortImage cuts an image that has no name to what people compare.
func (c Container) ShortImage() string {
	if strings.HasPrefix(c.Image, "sha256:") && len(c.Image) > 19 {
		return c.Image[:19]
	}
	return c.Image
}

// containerPorts joins the listeners of one publication, which stand together and differ
// only in their address: IPv4 and IPv6 are two addresses of one port.
func containerPorts(ports []parse.Port) []ContainerPort {
	out := []ContainerPort{}
	var before parse.Port
	for i, p := range ports {
		address := cmp.Or(p.HostIP, "*")
		p.HostIP = ""
		if i == 0 || p != before {
			out = append(out, ContainerPort{
				Protocol: p.Protocol, ContainerPort: p.Container, HostPort: p.Host, Published: p.Published, Ephemeral: p.Ephemeral, Configured: p.Configured,
				ContainerPortEnd: show.Either(p.ContainerEnd > p.Container, p.ContainerEnd, 0), HostPortEnd: show.Either(p.HostEnd > p.Host, p.HostEnd, 0),
			})
		}
		if row := &out[len(out)-1]; p.Published {
			row.Addresses = append(row.Addresses, address)
		}
		before = p
	}
	return out
}

// Text renders a port for people: 8080->80/tcp, 127.0.0.1:9000-9002->9000-9002/tcp,
// 443/tcp if it is only exposed.
func (p ContainerPort) Text() string {
	target := portText(p.ContainerPort, p.ContainerPortEnd) + "/" + p.Protocol
	if !p.Published {
		return target
	}
	return p.hostSide() + "->" + target
}

// OnHost writes a published port, with its address unless it listens on all: 8080, 127.0.0.1:53/udp.
func (p ContainerPort) OnHost() string {
	return p.hostSide() + show.If(p.Protocol != "tcp", "/"+p.Protocol)
}

func (p ContainerPort) hostSide() string {
	ports := show.Either(p.HostPort > 0, portText(p.HostPort, p.HostPortEnd), "?")
	if p.Everywhere() || len(p.Addresses) == 0 {
		return ports
	}
	addresses := show.Each(p.Addresses, func(a string) string { return show.Either(strings.Contains(a, ":"), "["+a+"]", a) })
	return strings.Join(addresses, ",") + ":" + ports
}

func portText(from, to int) string {
	if to > from {
		return fmt.Sprintf("%d-%d", from, to)
	}
	return fmt.Sprint(from)
}

// Everywhere reports whether the port listens on every address of a family.
func (p ContainerPort) Everywhere() bool {
	return p.Published && slices.ContainsFunc(p.Addresses, everywhere)
}

func everywhere(address string) bool {
	return address == "*" || address == "0.0.0.0" || address == "::"
}

// Listens reports whether a published port covers the number on the host; an
// ephemeral range does so only perhaps, and counts.
func (p ContainerPort) Listens(port int) bool {
	return p.Published && p.HostPort > 0 && p.HostPort <= port && port <= max(p.HostPort, p.HostPortEnd)
}

// SocketMount returns the mount through which a container reaches the runtime's
// socket, or "".
func SocketMount(c Container) string {
	folders := []string{"/", "/run", "/var/run", "/var", "/run/podman", "/var/run/podman"}
	for _, m := range c.Mounts {
		src := CleanPath(m.Source)
		if m.Type == "bind" && (strings.HasSuffix(src, "/docker.sock") || strings.HasSuffix(src, "/podman.sock") || slices.Contains(folders, src)) {
			return m.Source
		}
	}
	return ""
}

// SharedPort is a port that two containers want on one address.
func SharedPort(x, y Container) (string, bool) {
	for _, p := range x.OwnPorts() {
		for _, q := range y.OwnPorts() {
			if p.HostPort == 0 || q.HostPort == 0 || p.Ephemeral || q.Ephemeral || p.Protocol != q.Protocol || !sameAddress(p, q) {
				continue
			}
			from, to := max(p.HostPort, q.HostPort), min(max(p.HostPort, p.HostPortEnd), max(q.HostPort, q.HostPortEnd))
			if from <= to {
				return portText(from, to) + "/" + p.Protocol, true
			}
		}
	}
	return "", false
}

func sameAddress(p, q ContainerPort) bool {
	return slices.ContainsFunc(p.Addresses, func(a string) bool {
		return slices.ContainsFunc(q.Addresses, func(b string) bool { return hears(a, b) || hears(b, a) })
	})
}

// hears reports whether who listens on a hears what is sent to b.
func hears(a, b string) bool {
	return a == b || a == "*" || a == "0.0.0.0" && !strings.Contains(b, ":") || a == "::" && strings.Contains(b, ":")
}
