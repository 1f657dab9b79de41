package parse

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/parse/runtimes"
)

// A Presence is a question's answer from what was seen. Its zero value is "cannot tell".
type Presence string

const (
	CannotTell Presence = ""
	Present    Presence = "yes"
	Absent     Presence = "no"
)

// Runtimes says which container runtimes run in one place, a guest or a host, from
// its processes and their control groups: asking a runtime itself could start it,
// and a first question to podman writes files.
type Runtimes struct {
	Docker    Presence // a daemon of root
	Podman    Presence // running containers of the user who looked
	Running   []string // the containers of root's Docker that have processes, by ID
	Elsewhose []string // docker or podman of other users, whom that user cannot ask; sorted
	OnDemand  []string // where something is mounted on demand; nil where that was not seen
	First     string   // in a container of Proxmox: the number of its first process on the node; "" where it was not seen

	// Further lists the running runtimes that Docker and Podman above do not stand for.
	Further []runtimes.Instance
}

// LXCServices reads the form lxc-services: what runs in each container of a Proxmox
// node, by VMID. A container that is missing does not run, or was not seen, which is
// "cannot tell". Printed by grep 3.4 to 3.11 on /proc:
//
//	/proc/4180/cgroup:0::/lxc/105/ns/init.scope
//	/proc/4180/status:NSpid:	4180	1
//	/proc/4211/comm:dockerd
//	/proc/4211/cgroup:0::/lxc/105/ns/system.slice/docker.service
func LXCServices(out []byte) (map[int]Runtimes, []Note, error) {
	seen, _, err := processes(out)
	if err != nil {
		return nil, nil, err
	}
	places := map[int][]process{}
	for _, p := range seen {
		if m := inLXC.FindStringSubmatch(p.group); m != nil { // else it is the node's own
			vmid := int(*parseInt(m[1]))
			p.group = m[2]
			places[vmid] = append(places[vmid], p)
		}
	}
	all := map[int]Runtimes{}
	for vmid, list := range places {
		all[vmid] = runtimesOf(list, "")
	}
	return all, nil, nil
}

// ContainerdWithoutDocker parses lxc-services for the containers that run containerd but not
// dockerd, which is what a Docker daemon that failed to start leaves behind.
func ContainerdWithoutDocker(out []byte) (map[int]bool, []Note, error) {
	seen, _, err := processes(out)
	containerd, docker := map[int]bool{}, map[int]bool{}
	for _, p := range seen {
		m := inLXC.FindStringSubmatch(p.group)
		switch {
		case m == nil:
		case p.dockerd, strings.HasSuffix(p.group, "/kubelet.service"): // either needs containerd
			docker[int(*parseInt(m[1]))] = true
		case strings.HasSuffix(p.group, "/containerd.service"):
			containerd[int(*parseInt(m[1]))] = true
		}
	}
	maps.DeleteFunc(containerd, func(vmid int, _ bool) bool { return docker[vmid] })
	return containerd, nil, err
}

var inLXC = regexp.MustCompile(`^.*?/lxc/(\d{1,9})(/.*|$)`)

// HostServices reads the forms host-services and qemu-services: what runs on a host or
// in a VM, and where something is mounted on demand:
//
//	/proc/812/comm:dockerd
//	/proc/812/cgroup:0::/system.slice/docker.service
//	/proc/self/cgroup:0::/user.slice/user-1000.slice/session-3.scope
//	/etc/mtab: / ext4
//	/etc/mtab: /home autofs
//
// Where the first process is not seen, others may be hidden too: nothing is absent then.
// A grep without these options, as BusyBox has, shows nothing. root says who looked:
// podman's containers belong to users, and only their own can be asked for.
func HostServices(out []byte, root bool) (Runtimes, error) {
	seen, onDemand, err := processes(out)
	if err != nil {
		return Runtimes{}, err
	}
	first, user := seen["1"].group != "", userOf(seen["self"].group)
	delete(seen, "self")
	r := runtimesOf(slices.Collect(maps.Values(seen)), user)
	if r.Docker == Absent && !first {
		r.Docker = CannotTell
	}
	if r.Podman == Absent && !first || !root && user == "" {
		r.Podman = CannotTell
	}
	r.OnDemand = onDemand
	return r, nil
}

// Sockets reads the forms host-sockets and qemu-sockets, which a grep without those
// options understands too:
//
//	/proc/1/stat:1 (init)
//	/proc/net/unix:Num
//	/proc/net/unix:/run/docker.sock
//	/etc/mtab: / ext4
//
// Docker's socket is open while its daemon runs, and under systemd also while it does
// not: then it cannot be told. Whose podman a container is cannot be told either.
func Sockets(out []byte) Runtimes {
	r := Runtimes{Elsewhose: []string{}}
	seen, first := map[string]bool{}, "systemd"
	for line := range strings.Lines(string(out)) {
		file, what, _ := strings.Cut(strings.TrimSpace(line), ":")
		switch {
		case file == "/proc/1/stat":
			first = strings.Trim(what, "1 ()")
		case file == "/proc/net/unix":
			seen[what] = true
		case file == "/etc/mtab":
			r.OnDemand = onDemand(r.OnDemand, what)
		}
	}
	switch docker := seen["/run/docker.sock"]; {
	case docker && first != "systemd":
		r.Docker = Present
	case !docker && seen["Num"]:
		r.Docker = Absent
	}
	if !seen["/attach"] && seen["Num"] {
		r.Podman = Absent
	}
	return r
}

// A process is one that was seen.
type process struct {
	dockerd bool   // its name
	first   string // its number, if it is the first in a namespace of the node's
	group   string // its control group: /system.slice/docker.service
}

// processes returns those that were seen by number, and where something is mounted on
// demand. The one that looks is there as self too.
func processes(out []byte) (all map[string]process, mounts []string, err error) {
	all = map[string]process{}
	text := false
	for line := range lines(out) {
		file, what, _ := strings.Cut(line, ":")
		dir, name := path.Split(file)
		pid := strings.TrimSuffix(strings.TrimPrefix(dir, "/proc/"), "/")
		p := all[pid]
		switch {
		case name == "comm" && what == "dockerd":
			p.dockerd = true
		case name == "status" && strings.HasPrefix(what, "NSpid:"):
			p.first = pid
		case name == "cgroup" && strings.HasPrefix(dir, "/proc/"):
			if _, group, _ := strings.Cut(what, ":/"); p.group == "" || p.group == "/" { // version 2's comes after systemd's of version 1
				p.group = "/" + group
			}
		case file == "/etc/mtab":
			mounts = onDemand(mounts, what)
			continue
		default:
			text = true
			continue
		}
		all[pid] = p
	}
	if text && len(all) == 0 {
		return nil, nil, errors.New("processes: expected lines of /proc")
	}
	return all, mounts, nil
}

// container cuts a control group where that of a container begins: of podman, of Docker
// with its ID, or of another program. A daemon below it is the container's, not the
// place's.
var container = regexp.MustCompile(`^(.*?)(?:$|/(?:(libpod-|libpod_parent)|docker[-/]([0-9a-f]{64})(?:\.scope)?(?:/|$)|` +
	`[0-9a-f]{64}(?:/|$)|kubepods|machine-|systemd-nspawn@|lxc\.payload|lxc/|cri-|crio-|nerdctl-|buildkit/))`)

// lowerPID ignores "". With it, a guard and a collector that parse one reply choose the same process.
func lowerPID(a, b string) string {
	switch {
	case a == "" || b == "":
		return cmp.Or(a, b)
	case len(a) == len(b):
		return min(a, b)
	case len(a) < len(b):
		return a
	}
	return b
}

// runtimesOf judges the processes of one place as a user sees them.
func runtimesOf(list []process, user string) Runtimes {
	r := Runtimes{Docker: Absent, Podman: Absent, Elsewhose: []string{}}
	second := false
	for _, p := range list {
		r.First = lowerPID(r.First, p.first)
		m := container.FindStringSubmatch(p.group)
		owner, daemon := userOf(m[1]), p.dockerd && m[1] == p.group
		further := runtimes.KindOf(m[1], p.group[len(m[1]):])
		switch {
		case daemon && owner != "":
			r.Elsewhose = appendOnce(r.Elsewhose, "docker")
			further = runtimes.Docker
		case daemon && !ownsSocket(p.group):
			second = true
		case daemon:
			r.Docker = Present
		case m[2] != "" && owner == user:
			r.Podman = Present
		case m[2] != "":
			r.Elsewhose = appendOnce(r.Elsewhose, "podman")
			further = runtimes.Podman
		case m[3] != "" && owner == "":
			r.Running = appendOnce(r.Running, m[3])
		case owner != user && owner != "" && strings.Contains(m[1], "/podman-pause-"): // all that runs between two restarts
			further = runtimes.Podman
		case m[3] != "":
			further = runtimes.Docker
		}
		if further != "" {
			r.Further = runtimes.Add(r.Further, further, runtimes.UIDOf(m[1]), strings.TrimPrefix(p.group, "/ns")) // as an LXC guest sees it
		}
	}
	if second && r.Docker == Absent {
		r.Docker = CannotTell
	}
	slices.Sort(r.Elsewhose)
	return r
}

// userOf returns the slice of a user who is not root, or "".
func userOf(group string) string { return userSlice.FindString(group) }

var userSlice = regexp.MustCompile(`/user-[1-9][^/]*`)

// ownsSocket reports whether a daemon is the one behind Docker's own socket. A second
// one, as docker-ci.service, has a socket of its own, and says nothing of the first,
// which systemd would start for whoever asks. Without systemd there is no such service.
func ownsSocket(group string) bool {
	own := []string{"docker.service", "snap.docker.dockerd.service", "pkg-ContainerManager-dockerd.service", "pkg-Docker-dockerd.service"}
	return !slices.ContainsFunc(strings.Split(group, "/"), func(d string) bool { return strings.HasSuffix(d, ".service") && !slices.Contains(own, d) })
}

// onDemand adds what a line tells; found is not nil once the root was seen. What systemd
// keeps below /proc is the kernel's own.
func onDemand(found []string, line string) []string {
	switch f := strings.Fields(line); {
	case len(f) == 2 && f[0] == "/" && found == nil:
		return []string{}
	case len(f) == 2 && f[1] == "autofs" && !strings.HasPrefix(f[0], "/proc/"):
		return append(found, f[0])
	}
	return found
}

// Programs are the container runtimes of a place that may be stopped: docker, podman;
// sorted.
type Programs struct {
	Installed []string // a program or a service of it is there
	Left      []string // only its data or settings are: it may lie in an unusual place, or be gone
	// DockerHasContainers is set if Docker's usual data directory holds any.
	DockerHasContainers bool
	// DockerIsUnused is set if that directory holds none, and nothing suggests another.
	DockerIsUnused bool
}

// RuntimePrograms reads the forms lxc-programs, qemu-programs and host-programs, as stat
// of coreutils 8.32 to 9.7 and of BusyBox prints them: links and path. A folder with two
// links has no other in it; some file systems always say one. Where /var/lib/docker is a
// link to another place, its containers are not seen from the node. Without the line of
// /etc nothing was seen, as when a container has ended.
//
//	1:/usr/bin/dockerd
//	14:/var/lib/docker/containers
//	75:/etc
func RuntimePrograms(out []byte) (Programs, []Note, error) {
	installed, left := []string{}, []string{}
	var seen, data, empty, filled, mayBeElsewhere bool
	for line := range strings.Lines(string(out)) {
		links, file, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ":")
		if _, inside, ok := strings.Cut(file, "/root/"); ok {
			file = "/" + inside
		}
		mayBeElsewhere = mayBeElsewhere || file == "/etc/docker/daemon.json" || strings.HasPrefix(file, "/var/snap/") || strings.HasPrefix(file, "/var/packages/")
		switch file {
		case "/etc":
			seen = true
		case "/usr/bin/podman", "/usr/local/bin/podman":
			installed = appendOnce(installed, "podman")
		case "/var/lib/containers/storage":
			left = appendOnce(left, "podman")
		case "/var/lib/docker":
			data = true
		case "/var/lib/docker/containers":
			count, _ := strconv.Atoi(links) // 0 says nothing
			empty, filled = count == 2, count > 2
		case "/run/docker.sock", "/etc/docker/daemon.json":
			left = appendOnce(left, "docker")
		default:
			if strings.Contains(strings.ToLower(file), "docker") || strings.HasSuffix(file, "/ContainerManager") {
				installed = appendOnce(installed, "docker")
			}
		}
	}
	if !seen {
		return Programs{}, nil, errors.New("programs of a container: its init process has exited")
	}
	if data && !empty {
		left = appendOnce(left, "docker")
	}
	left = slices.DeleteFunc(left, func(name string) bool { return slices.Contains(installed, name) })
	slices.Sort(installed)
	slices.Sort(left)
	return Programs{installed, left, filled, empty && !mayBeElsewhere}, nil, nil
}

func isContainerID(s string) bool {
	return len(s) == 64 && strings.Trim(s, "0123456789abcdef") == ""
}
