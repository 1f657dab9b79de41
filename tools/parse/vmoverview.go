package parse

import (
	"fmt"
	"regexp"
	"strings"
)

// A VMOverview is what one search of a VM's /proc and /etc shows.
type VMOverview struct {
	Runtimes Runtimes
	System   GuestSystem
	// OOMKills counts the kills since the VM booted, including those within a cgroup's limit.
	OOMKills int64
	// ContainerdOnly is set if containerd runs without dockerd or kubelet, as after a failed Docker start.
	ContainerdOnly bool
	// OpenRC is read only with the command for BusyBox.
	OpenRC OpenRC
}

var (
	overviewLine = regexp.MustCompile(`^(/[\w/-]+):(\d+):(.+)$`)
	oomKillCount = regexp.MustCompile(`^oom_kill (\d{1,18})$`)
)

// ParseVMOverview parses qemu-overview (GNU grep 3.8). BusyBox rejects the command; the empty
// output then gives an overview that knows nothing.
//
//	/proc/812/comm:1:dockerd
//	/proc/812/cgroup:1:0::/system.slice/docker.service
//	/proc/vmstat:91:oom_kill 2
//	/etc/mtab:1: / ext4 rw
//	/etc/os-release:6:ID=debian
func ParseVMOverview(out []byte) (VMOverview, []Note, error) {
	var overview VMOverview
	var processLines []byte
	files := guestFiles{}
	runsContainerd := false
	runsKubelet := false
	notes, err := checkLines("VM overview", "PATH:LINE:TEXT", out, func(line string) bool {
		m := overviewLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		file, number, text := m[1], m[2], m[3]
		switch kills := oomKillCount.FindStringSubmatch(text); {
		case strings.HasPrefix(file, "/etc/"):
			files.add(file, number, text)
		case file == "/proc/vmstat" && kills != nil:
			overview.OOMKills = *parseInt(kills[1])
		default:
			processLines = fmt.Appendf(processLines, "%s:%s\n", file, text)
			runsContainerd = runsContainerd || strings.HasSuffix(text, "/containerd.service")
			runsKubelet = runsKubelet || strings.HasSuffix(text, "/kubelet.service")
		}
		return true
	})
	if err != nil {
		return VMOverview{}, nil, err
	}
	overview.Runtimes, err = HostServices(processLines, true)
	if err != nil {
		return VMOverview{}, nil, err
	}
	overview.System = GuestSystem{Mounts: files.mounts("/etc/mtab"), Fstab: files.mounts("/etc/fstab"), OS: files.release()}
	for _, mount := range overview.System.Mounts {
		overview.Runtimes.OnDemand = onDemand(overview.Runtimes.OnDemand, mount.Target+" "+mount.Type)
	}
	overview.ContainerdOnly = runsContainerd && !runsKubelet && overview.Runtimes.Docker == Absent
	return overview, notes, nil
}
