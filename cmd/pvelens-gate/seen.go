//go:build linux

package main

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"pvelens/allowlist"
)

var root = "/" // where the files lie that are looked at

// seen reports whether what a command could start, mount or wake runs already: the
// look that the table wants before it, made here from files alone. A node cannot
// look into a VM.
func seen(c allowlist.Command, h host) bool {
	looks, what := c.Form().After()
	values := c.Values()
	vmid := strings.Join(values["vmid"], "")
	if h.vmid != 0 {
		vmid = "" // the guest is this host
	}
	switch {
	case c.Form().Effect.Has(allowlist.Agent) && h.vmid == 0:
		return true
	case what == "docker":
		return runs("dockerd", vmid, "")
	case what == "rootless-docker":
		_, all := processes(vmid)
		unit := regexp.MustCompile(`^` + values["uid"][0] + `\.slice/user@\d+\.service/([^/]+\.slice/)*docker\.service/`)
		return slices.ContainsFunc(all, func(p process) bool {
			return p.name == "dockerd" && unit.MatchString(below(p.group, "/user-"))
		})
	case what == "podman" && vmid != "":
		return runs("conmon", vmid, "") // one conmon watches each container
	case what == "podman":
		return runs("conmon", "", strconv.Itoa(os.Geteuid()))
	case slices.Contains(looks, "lxc-mount-tables") && values["vmid"] == nil:
		return !slices.ContainsFunc(values["init"], func(pid string) bool { return !mountsNothing(c, pid, "/proc/"+pid+"/root") })
	case what == "files":
		pid, at := "self", "" // whose mounts are in the way, and where its root lies
		if vmid != "" {
			first, _ := processes(vmid)
			pid = first.pid
		}
		if values["pid"] != nil {
			pid = values["pid"][0]
			at = "/proc/" + pid + "/root"
		}
		return mountsNothing(c, pid, at)
	case what == "storage":
		return active(h.name + "/" + values["storage"][0])
	case what == "lvm": // for LVM, pvestatd reads the labels of disks every ten seconds
		return active(h.name) && strings.Contains("\n"+read("etc/pve/storage.cfg"), "\nlvm")
	case what == "gpu":
		return regexp.MustCompile(allowlist.PassiveGPUKernels).MatchString(read("proc/sys/kernel/osrelease"))
	case what == "zfs": // zpool would load the kernel's module, or hang
		return !slices.ContainsFunc(values["pool"], func(pool string) bool {
			return slices.Contains([]string{"", "SUSPENDED\n"}, read("proc/spl/kstat/zfs/"+pool+"/state"))
		})
	}
	return true
}

// mountsNothing reports whether a command reads none of the automounts of a process whose root lies at a path.
func mountsNothing(c allowlist.Command, pid, at string) bool {
	mounts := strings.Split(read("proc/"+pid+"/mounts"), "\n")
	return len(mounts) > 1 && !slices.ContainsFunc(mounts, func(line string) bool {
		f := strings.Fields(line)
		return len(f) > 2 && f[2] == "autofs" && !strings.HasPrefix(f[1], "/proc/") && c.Reads(at+f[1])
	})
}

// dockerService runs the daemon behind Docker's own socket; tools/parse knows the same.
var dockerService = regexp.MustCompile(`/(docker|snap\.docker\.dockerd|pkg-(ContainerManager|Docker)-dockerd)\.service/`)

// A process is one of this host's, or of a container of it.
type process struct{ pid, name, user, group string }

// processes are the first and all of a container of this node, or of the host itself where
// vmid is "". What runs in a container inside has one process number more, and does not count.
func processes(vmid string) (first process, all []process) {
	depth := min(len(vmid), 1) + 1
	files, _ := filepath.Glob(root + "proc/[1-9]*/status")
	for _, file := range files {
		file = strings.TrimPrefix(file, root)
		fields := map[string][]string{}
		for line := range strings.Lines(read(file)) {
			name, text, _ := strings.Cut(line, ":")
			fields[name] = append(strings.Fields(text), "")
		}
		pids, group := fields["NSpid"], strings.ReplaceAll(read(filepath.Dir(file)+"/cgroup"), "\n", "/")
		if len(pids) != depth+1 || vmid != "" && !strings.HasPrefix(below(group, "/lxc/"), vmid+"/") {
			continue
		}
		p := process{pids[0], fields["Name"][0], fields["Uid"][0], group}
		if all = append(all, p); pids[depth-1] == "1" {
			first = p
		}
	}
	return first, all
}

// below returns a control group's path after the first match of parent. A container or user
// chooses the names further down, and could repeat parent there.
func below(group, parent string) string {
	_, rest, _ := strings.Cut(group, parent)
	return rest
}

// runs reports whether a user runs a program in a container of this node, or on the
// host itself where vmid is "". The user "" is who runs the first process there. A
// second dockerd, which a service of another name runs, does not count: it has a socket
// of its own.
func runs(program, vmid, user string) bool {
	first, all := processes(vmid)
	user = cmp.Or(user, first.user)
	return slices.ContainsFunc(all, func(p process) bool {
		if p.name != program || p.user != user {
			return false
		}
		isOtherService := strings.Contains(p.group, ".service/") && !dockerService.MatchString(p.group)
		return program != "dockerd" || !isOtherService
	})
}

// active reports whether pvestatd has reported NODE/STORAGE, or any storage of NODE,
// within the last minute: it activates what it reports every ten seconds.
func active(what string) bool {
	for line := range strings.Lines(read("etc/pve/.rrd")) {
		if f := strings.Split(line, ":"); len(f) > 1 && strings.Contains(f[0], "storage") && strings.Contains(f[0]+"/", "/"+what+"/") {
			at, _ := strconv.ParseInt(f[1], 10, 64)
			return time.Since(time.Unix(at, 0)).Abs() < time.Minute
		}
	}
	return false
}

// largestFile limits what a container can make the gate hold, as with its table of mounts.
const largestFile = 16 << 20

// read returns a file's text, "" where it cannot be read or is too large.
func read(path string) string {
	text, _ := readFile(path)
	return text
}

func readFile(path string) (string, error) {
	file, err := os.Open(root + path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	b, err := io.ReadAll(io.LimitReader(file, largestFile+1))
	if len(b) > largestFile {
		return "", syscall.EFBIG
	}
	return string(b), err
}
