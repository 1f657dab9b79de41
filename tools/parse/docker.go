package parse

import (
	"cmp"
	"fmt"
	"net/netip"
	"path"
	"regexp"
	"strings"
	"time"
)

// What a runtime says that a container does: the words of docker, which stand for
// podman's too; the last is for words that neither program has had so far.
const (
	StateCreated      = "created" // never started; also podman's initialized and configured
	StateRunning      = "running"
	StatePaused       = "paused"
	StateRestarting   = "restarting"
	StateStopping     = "stopping" // podman only
	StateRemoving     = "removing"
	StateExited       = "exited" // also podman's stopped
	StateDead         = "dead"
	StateUnrecognized = "unrecognized"
)

// The verdicts of a container's own check; none means that there is no check, which is
// not "healthy". A verdict exists only while the container runs: a stopped one keeps its
// last, which says nothing.
const (
	HealthNone      = ""
	HealthStarting  = "starting"
	HealthHealthy   = "healthy"
	HealthUnhealthy = "unhealthy"
)

// A Container is one line of docker ps or podman ps.
type Container struct {
	ID       string `key:"id"` // 64 lower-case hex digits
	Name     string // without the leading slash
	Image    string `key:"image"` // as the runtime prints it; an image without a name is "sha256:…"
	State    string
	Status   string `key:"status"` // the program's own words: "Up 2 hours (healthy)"
	Health   string
	ExitCode *int     // of exited, dead and restarting containers
	Ports    []Port   // what ps prints; a host's network shows none although every open port is reachable
	On       []string `key:"networks"` // names of networks, sorted
	Pod      string   `key:"pod"`      // podman: the pod's ID
	Compose  *Compose // nil: not part of a project
	// Inherited holds labels that come only from an image which Compose built. Compose is then nil.
	Inherited *Compose `json:"-"`
	// Swarm is set for a task of a Swarm stack, and Hook is the kind of a Compose hook. Both come
	// from another command, which also sets Compose.
	Swarm bool   `json:"-"`
	Hook  string `json:"-"`
	// Nameless is set if the list has no name for it. Name is then the beginning of its ID.
	Nameless bool `json:"-"`
}

// IsStopped reports whether a container has no process.
func (c Container) IsStopped() bool {
	return c.State == StateExited || c.State == StateCreated || c.State == StateDead
}

// IsRemnant reports whether Docker has only the files of a container. Before 29.4, it lists such a one, but can
// neither inspect nor start it (moby/moby#51724).
func (c Container) IsRemnant() bool { return c.Nameless && (c.IsStopped() || c.State == StateRemoving) }

// DockerPs reads what docker ps (20.10 to 29) and podman ps (4 and 5) print for the
// table's template: one JSON object a line. No container is no line.
//
//	{"id":"77d2…f67a","names":"labels","image":"lab/base:1","state":"exited","status":"Exited (137) 32 minutes ago","created":"2026-11-29 16:04:16 +0000 UTC","ports":"",…}
//
// A line that is no container becomes a note and does not cost the others; when no line
// is one, that is an error. The order is the program's.
func DockerPs(out []byte) ([]Container, []Note, error) {
	return jsonLines("docker ps", out, func(c *Container, o jsonObject) bool {
		var ok bool
		c.Ports, ok = portsProse(o.text("ports"))
		o.want(ok, "ports", "HOST:PORT->PORT/PROTOCOL in each part")
		return c.read(o)
	})
}

// read takes what ps and inspect tell in nearly the same words. Every later question needs
// the ID, because names repeat and move.
func (c *Container) read(o jsonObject) bool {
	c.Name = containerName(append(o.texts("names"), o.texts("name")...))
	if c.Nameless = c.Name == "" && o.has("names") && isContainerID(c.ID); c.Nameless {
		c.Name = c.ID[:12]
	}
	c.State = stateWord(cmp.Or(o.text("state"), c.Status))
	if o.yes("dead") {
		c.State = StateDead
	}
	if c.State == StateRunning {
		var known bool
		c.Health, known = healthWord(o.text("health.status"), c.Status)
		o.want(known, "health", "starting, healthy or unhealthy")
	}
	c.ExitCode = exitCode(o, *c)
	labels := o
	if o.has("compose") {
		labels = o.in("compose")
	}
	c.Compose = newCompose(labels, c.Name)
	if own := c.Compose; own != nil && own.Service != "" && own.WorkingDir+labels.text("number")+labels.text("oneoff") == "" {
		c.Compose, c.Inherited = nil, own
	}
	return o.want(isContainerID(c.ID), "id", "64 lower-case hex digits") && o.want(c.Name != "", "names", "a name") &&
		o.want(c.Status != "" || o.has("state"), "status", "the container's state")
}

// containerName picks a container's own name out of those that --link gave it, which
// hold a second slash: "/db", "/web/db".
func containerName(names []string) string {
	for _, n := range names {
		if n = strings.TrimPrefix(n, "/"); !strings.Contains(n, "/") {
			return n
		}
	}
	return strings.TrimPrefix(strings.Join(names[:min(1, len(names))], ""), "/")
}

var stateWords = map[string]string{
	"created": StateCreated, "initialized": StateCreated, "configured": StateCreated, "running": StateRunning, "up": StateRunning,
	"paused": StatePaused, "restarting": StateRestarting, "stopping": StateStopping, "removing": StateRemoving, "removal": StateRemoving,
	"exited": StateExited, "stopped": StateExited, "dead": StateDead,
}

// stateWord takes the state's own word, or the first of the status: podman 4 has no
// other.
func stateWord(text string) string {
	text = strings.ToLower(strings.TrimSpace(text))
	first, _, _ := strings.Cut(text, " ")
	state := cmp.Or(stateWords[first], StateUnrecognized)
	if state == StateRunning && strings.HasSuffix(text, "(paused)") {
		return StatePaused
	}
	return state
}

// Up is the time since a running container's last start, by the runtime's own clock
// and as roughly as its status says that: "Up 7 seconds", "Up About an hour (healthy)",
// podman's "Up 3 days ago". It is 0 for one that does not run.
func Up(status string) time.Duration { return since(status, "up") }

// Ended is the time since a container ended, as roughly: "Exited (0) 9 months ago".
func Ended(status string) time.Duration { return since(status, "exited") }

// since reads how long ago a status began whose first word is this one.
func since(status, word string) time.Duration {
	m := ago.FindStringSubmatch(strings.ToLower(status))
	if m == nil || m[1] != word {
		return 0
	}
	n := cmp.Or(parseInt(m[2]), new(int64(1)))
	const day = 24 * time.Hour
	units := map[string]time.Duration{
		"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day, "month": 30 * day, "year": 365 * day,
	}
	return time.Duration(*n) * units[m[3]]
}

var ago = regexp.MustCompile(`^(up|exited) (?:\(-?\d+\) )?(?:about |less than )?(an?|\d{1,3}) (second|minute|hour|day|week|month|year)`)

// healthWord is the verdict of a running container's check: the last word of its status,
// where docker writes "(health: starting)" and podman "(starting)", or inspect's only one.
func healthWord(inspected, status string) (health string, known bool) {
	_, listed, _ := strings.Cut(strings.TrimSuffix(status, ")"), "(")
	switch word := strings.ToLower(cmp.Or(inspected, strings.TrimPrefix(listed, "health: "))); word {
	case HealthStarting, HealthHealthy, HealthUnhealthy:
		return word, true
	case "", "none", "reset", "stopped": // Podman has the last two until the next check
		return HealthNone, true
	}
	return HealthNone, false
}

// exitCode is the number in "Exited (137) …" and "Restarting (1) …", or inspect's: a
// running container still carries that of the run before. podman's list has a field of its
// own, which is 0 for a container that never ended.
func exitCode(o jsonObject, c Container) *int {
	if c.State != StateExited && c.State != StateRestarting && c.State != StateDead {
		return nil
	}
	_, rest, _ := strings.Cut(c.Status, "(")
	number, _, _ := strings.Cut(rest, ")")
	if n := cmp.Or(smallInt(parseInt(number)), o.small("exit_code")); n != nil || c.State != StateExited {
		return n
	}
	return o.small("exit")
}

// zonedTime reads "2026-11-29 16:04:16.2 +0100 CET": the client's own zone, its
// name not needed. RFC 3339 does as well. The zero time means never.
func zonedTime(s string) *time.Time {
	t, err := time.Parse(time.RFC3339Nano, s)
	if f := strings.Fields(s); err != nil && len(f) >= 3 {
		t, err = time.Parse("2006-01-02 15:04:05 -0700", strings.Join(f[:3], " "))
	}
	if err != nil || t.Year() <= 1970 {
		return nil
	}
	return new(t.UTC())
}

// DockerVersion reads docker version (20.10 to 29) with the table's template. It is
// printed, with exit 1, also when the daemon does not answer; server is "" then.
//
//	{"client":"28.2.2","client_api":"1.50","server":null}
func DockerVersion(out []byte) (client, server string, err error) {
	o, err := jsonOne("docker version", out)
	if client = o.text("client"); err == nil && client == "" {
		err = fmt.Errorf("docker version: expected the client's version in %q", "client")
	}
	return client, o.in("server").text("version"), err
}

// A ContainerDetail is one line of container inspect. There is no field for an
// environment, a command, a label map or a hash of the configuration.
type ContainerDetail struct {
	Container // Image is what it was made from, and may have moved to another since; without Pod
	ContainerFacts
	Created  *time.Time    `key:"created"`
	Started  *time.Time    `key:"started"`  // nil: never
	Finished *time.Time    `key:"finished"` // nil: never
	ImageID  string        // without "sha256:"
	Checked  bool          // it has a health check, whether it runs or not
	Obstacle StartObstacle // of a failed start
	// LastStreak is the number of health checks that had failed in a row when it stopped.
	LastStreak int
	// Bindings are the ports that it was made to publish, or nil if they were not told.
	Bindings []Port
	// Hostname is "" unless it is as long as Docker's default. Driver is that of its storage.
	Hostname, Driver string
}

// ContainerFacts are what inspect tells of a container and answers tell too. StartError is
// why its last start failed, in fixed words.
type ContainerFacts struct {
	Restarts      *int               `json:"restarts,omitempty" key:"restarts"`
	RestartPolicy string             `json:"restart_policy,omitempty" key:"restart_policy"`    // no, always, unless-stopped, on-failure
	RestartMax    *int               `json:"restart_max,omitempty" key:"restart_max,positive"` // of on-failure, when limited
	OOMKilled     bool               `json:"oom_killed,omitempty" key:"oom_killed"`            // podman does not set it on cgroup v1
	StartError    string             `json:"start_error,omitempty"`
	FailingChecks *int               `json:"health_failing_in_a_row,omitempty" key:"health.streak"` // nil: no check, or not running
	Privileged    bool               `json:"privileged,omitempty" key:"privileged"`
	NetworkMode   string             `json:"network_mode,omitempty" key:"network_mode"` // default, bridge, host, none, a network's name, container:ID
	Networks      []ContainerNetwork `json:"networks,omitempty"`
	Mounts        []ContainerMount   `json:"mounts,omitempty"`
	MemoryLimit   *int64             `json:"memory_limit_bytes,omitempty" key:"memory,positive"`
	CPUs          *float64           `json:"cpu_limit,omitempty"` // in cores
}

// A ContainerNetwork is one network of a container. A container that does not
// run has no addresses.
type ContainerNetwork struct {
	Name     string       `json:"name"`
	IPv4     netip.Prefix `json:"ipv4,omitzero"`
	IPv6     netip.Prefix `json:"ipv6,omitzero"`
	Gateway  netip.Addr   `json:"gateway,omitzero" key:"gw"`
	MAC      string       `json:"mac,omitempty" key:"mac,mac"`
	Assigned bool         `json:"-"` // it has an address
	Fixed    []netip.Addr `json:"-"` // the addresses that it was made with; podman does not tell them
}

// A ContainerMount is one mount of a container, or a tmpfs.
type ContainerMount struct {
	Type        string `json:"type" key:"type"` // bind, volume, tmpfs, npipe, cluster
	Name        string `json:"volume,omitempty" key:"name"`
	Anonymous   bool   `json:"-"`                          // a volume without a name of its own
	Source      string `json:"source,omitempty" key:"src"` // a path in the guest or host
	Destination string `json:"destination" key:"dst"`
	ReadOnly    bool   `json:"read_only,omitempty"`
	Driver      string `json:"driver,omitempty" key:"driver"`
}

// DockerInspect reads what docker container inspect (20.10 to 29) and podman container
// inspect (4 and 5) print for the table's template: one JSON object a line, for no known
// ID a single blank line. Networks, mounts and ports, whose order is random in docker,
// are sorted.
//
//	{"id":"77d2…","name":"/labels","created":"2026-11-29T16:04:16.973987261Z","image":"lab/base:1",…,"status":"exited","exit_code":137,"oom_killed":false,…}
func DockerInspect(out []byte) ([]ContainerDetail, []Note, error) {
	return jsonLines("docker container inspect", out, func(c *ContainerDetail, o jsonObject) bool {
		c.ImageID = strings.TrimPrefix(o.text("image_id"), "sha256:")
		c.Hostname, c.Driver = o.text("hostname"), o.text("driver")
		if !c.read(o) {
			return false
		}
		code, failure := o.small("exit_code"), strings.Join(o.texts("error"), " ") // the host sends only fixed phrases
		neverStarted := c.State == StateCreated && (failure != "" || code != nil && *code != 0)
		restartFailed := c.State == StateExited && strings.TrimSpace(failure) != ""
		if neverStarted || restartFailed {
			c.StartError, c.ExitCode = startError(failure), code
			c.Obstacle = startObstacle(failure)
		}
		if c.RestartPolicy = cmp.Or(c.RestartPolicy, "no"); c.RestartPolicy != "on-failure" {
			c.RestartMax = nil
		}
		check := o.text("health.status")
		c.Checked = check != "" && check != "none"
		if c.Health == HealthNone {
			if c.FailingChecks != nil {
				c.LastStreak = *c.FailingChecks
			}
			c.FailingChecks = nil
		}
		c.CPUs, c.Networks, c.Mounts = cpuLimit(o), containerNetworks(o), containerMounts(o)
		c.Ports = inspectPorts(o, c.State, c.NetworkMode)
		if o.has("bindings") {
			c.Bindings = sortPorts(mergePorts(portMap(o.in("bindings"))))
		}
		return true
	})
}

// StartErrorNVIDIA is the start error of a container that could not get its NVIDIA GPU.
const StartErrorNVIDIA = "the NVIDIA driver or container toolkit failed"

// In older recordings the error is cut at 300 characters, often before the hook names itself.
var nvidiaFailure = regexp.MustCompile(`nvidia-container-|nvml error|auto-detected mode as|device driver.*gpu`)

func startError(failure string) string {
	failure = strings.ToLower(failure)
	if nvidiaFailure.MatchString(failure) {
		return StartErrorNVIDIA
	}
	return cmp.Or(startErrors.FindString(failure), "other")
}

// startErrors are the fixed words for a failed start. The runtime's own text is
// never shown: it repeats words of the command, which may be secrets.
var startErrors = regexp.MustCompile(`port is already allocated|address already in use|no space left on device|cannot allocate memory|` +
	`operation not permitted|permission denied|executable file not found|no such file or directory|not a directory|` +
	`no such device|invalid argument|read-only file system|network not found|input/output error|` +
	`cannot join network|no such container|cannot assign requested address`)

// cpuLimit is --cpus, or the quota that says the same.
func cpuLimit(o jsonObject) *float64 {
	if n := positive(o.integer("nano_cpus")); n != nil {
		return new(float64(*n) / 1e9)
	}
	quota, period := positive(o.integer("cpu_quota")), positive(o.integer("cpu_period"))
	if quota == nil {
		return nil
	}
	const kernelDefault = int64(100000) // µs
	return new(float64(*quota) / float64(*cmp.Or(period, new(kernelDefault))))
}

func containerNetworks(o jsonObject) []ContainerNetwork {
	out := []ContainerNetwork{}
	for name, n := range o.in("networks").each() {
		net := ContainerNetwork{Name: name, IPv4: parsePrefix(n.text("ip") + "/" + n.text("prefix"))}
		net.IPv6 = parsePrefix(n.text("ip6") + "/" + n.text("prefix6"))
		n.fill(&net)
		for _, key := range []string{"fixed.IPv4Address", "fixed.IPv6Address"} {
			if a, err := netip.ParseAddr(n.text(key)); err == nil {
				net.Fixed = append(net.Fixed, a)
			}
		}
		net.Assigned = net.IPv4.IsValid() || net.IPv6.IsValid()
		out = append(out, net)
	}
	return out
}

func containerMounts(o jsonObject) []ContainerMount {
	out := fillRows(o.objects("mounts"), func(m *ContainerMount, o jsonObject) bool {
		m.ReadOnly = o.has("rw") && !o.yes("rw")
		m.Anonymous = m.Type == "volume" && isContainerID(m.Name)
		return true
	})
	for _, destination := range o.in("tmpfs").keys() {
		out = append(out, ContainerMount{Type: "tmpfs", Destination: destination})
	}
	sortRows(out, func(a, b ContainerMount) int {
		return cmp.Or(strings.Compare(a.Destination, b.Destination), strings.Compare(a.Source, b.Source), strings.Compare(a.Type, b.Type))
	})
	return out
}

// Compose says which project a container belongs to, from its labels. podman-compose 1.x
// sets its own label beside Compose's. OneOff is made by "compose run" and not part of "up":
// those of version 1 have no number. Other managers set only the project, to group their containers.
type Compose struct {
	Project     string       `json:"project,omitempty" key:"podman_project|project"`
	Service     string       `json:"service,omitempty" key:"service"`
	Number      *int         `json:"number,omitempty" key:"number,positive"` // 1..N of a scaled service
	OneOff      bool         `json:"one_off,omitempty"`
	ConfigFiles []string     `json:"-"`
	WorkingDir  string       `json:"-" key:"working_dir"`
	Version     string       `json:"-" key:"version|compose_version"`
	DependsOn   []Dependency `json:"-"`
	// EnvFiles are the arguments of --env-file, and ImageDigest names the image that Compose chose. Only inspect tells them.
	EnvFiles    []string `json:"-"`
	ImageDigest string   `json:"-"`
}

// A Dependency is one entry of a service's depends_on, in the order of service.
type Dependency struct {
	Service   string
	Condition string // service_started, service_healthy, service_completed_successfully; "" in old labels
}

func newCompose(o jsonObject, container string) *Compose {
	c := Compose{}
	if o.fill(&c); c.Project == "" {
		return nil
	}
	unnumbered := c.Service != "" && o.text("number") == ""
	c.OneOff = strings.EqualFold(o.text("oneoff"), "true") || unnumbered || temporary.MatchString(container)
	c.ConfigFiles, c.DependsOn = configFiles(c.WorkingDir, o.text("config_files")), dependencies(o.text("depends_on"))
	if files := o.text("env_files"); files != "" {
		c.EnvFiles = configFiles(c.WorkingDir, files)
	}
	c.ImageDigest = strings.TrimPrefix(o.text("image_digest"), "sha256:")
	return &c
}

// temporary is a name that podman-compose's "run" gives: the labels are those of the
// service's first replica.
var temporary = regexp.MustCompile(`_tmp[0-9]{1,5}$`)

// configFiles splits at commas and makes relative paths absolute: Compose 1 and
// podman-compose write them relative to the working directory.
func configFiles(dir, files string) []string {
	out := []string{}
	for _, f := range splitFields(files) {
		windows := strings.Contains(f, `:\`) || strings.HasPrefix(f, `\\`)
		if !path.IsAbs(f) && path.IsAbs(dir) && f != "-" && !windows {
			f = path.Join(dir, f)
		}
		out = append(out, f)
	}
	return out
}

// dependencies reads "db:service_healthy:false,cache:service_started:true".
func dependencies(label string) []Dependency {
	out := []Dependency{}
	for _, part := range splitFields(label) {
		f := append(strings.Split(part, ":"), "")
		out = append(out, Dependency{Service: f[0], Condition: f[1]})
	}
	sortRows(out, func(a, b Dependency) int { return strings.Compare(a.Service, b.Service) })
	return out
}
