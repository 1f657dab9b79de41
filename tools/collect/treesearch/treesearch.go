// Package treesearch repeats a search of a machine's files that has timed out, as it does at a
// share that does not respond. It searches each top-level directory that holds a share by itself.
package treesearch

import (
	"slices"
	"strings"

	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/guestos"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/busybox"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// trees are the values of the parameter {tree}.
var trees = strings.Fields("etc opt srv home root mnt data docker compose stacks app apps usr lib var")

// A Result is what the search found in the directories that responded.
type Result struct {
	// Output has the lines of both the search for owners and that for changed files.
	Output []byte
	// Omitted names what was left out.
	Omitted []string
	// shares are the mount points that can have blocked the first search.
	shares []string
}

// Retry searches a machine after its search from the root failed with cause. It returns that error
// unless it is a timeout that a share can explain, and some directory could be searched.
func Retry(s *session.Session, place *docker.DockerPlace, cause error) (Result, error) {
	isRecording := s.Via != nil // a recording tells commands apart neither by PID nor by directory
	if session.AsError(cause).Code != show.Timeout || isRecording {
		return Result{}, cause
	}
	m, err := machineAt(s, place)
	shares := sharesAmong(m.mounts)
	if err != nil || shares == nil {
		return Result{}, cause
	}
	groups := groupTrees(m.mounts)
	outputs, finished := make([][]byte, len(groups)), make([]bool, len(groups))
	concurrent.Parallel(groups, func(i int, group []string) { outputs[i], finished[i] = m.search(group) })
	r := Result{Output: slices.Concat(outputs...), shares: shares}
	if len(r.Output) == 0 {
		return Result{}, cause
	}
	for i, group := range groups {
		if !finished[i] {
			r.Omitted = append(r.Omitted, "/"+strings.Join(group, ", /"))
		}
	}
	return r, nil
}

// Err says what was left out, or is nil.
func (r Result) Err() error {
	if r.Omitted == nil {
		return nil
	}
	return session.Errorf(show.Timeout, "the search timed out, and left out %s", strings.Join(r.Omitted, ", ")).
		WithHint("check whether these mounts respond: %s", show.Few(show.IDs(r.shares)))
}

// IsOnShare reports whether a path is on one of the shares.
func (r Result) IsOnShare(path string) bool {
	return slices.ContainsFunc(r.shares, func(share string) bool { return model.Below(path, share) })
}

// sharesAmong returns the mount points whose status depends on a server or a program.
func sharesAmong(mounts []parse.SystemMount) (shares []string) {
	for _, m := range mounts {
		canBlock := m.IsShare() || m.Type == "autofs" || strings.HasPrefix(m.Type, "fuse")
		isKernel := parse.Mount{Target: m.Target, Type: m.Type}.IsKernelInterface()
		if canBlock && !isKernel && !slices.Contains(shares, m.Target) {
			shares = append(shares, m.Target)
		}
	}
	return shares
}

// groupTrees returns the directories for each command. Like the search from the root, it enters
// no mount point, which could wake a disk.
func groupTrees(mounts []parse.SystemMount) (groups [][]string) {
	var local []string
	shares := sharesAmong(mounts)
	for _, tree := range trees {
		switch {
		case slices.ContainsFunc(mounts, func(m parse.SystemMount) bool { return m.Target == "/"+tree }):
		case slices.ContainsFunc(shares, func(share string) bool { return model.Below(share, "/"+tree) }):
			groups = append(groups, []string{tree})
		default:
			local = append(local, tree)
		}
	}
	if local != nil {
		groups = slices.Insert(groups, 0, local)
	}
	return groups
}

// A machine is a VM, or the root directory of a process on a host.
type machine struct {
	session *session.Session
	place   *docker.DockerPlace // for an LXC guest, its node
	pid     string
	mounts  []parse.SystemMount
}

func machineAt(s *session.Session, place *docker.DockerPlace) (machine, error) {
	m := machine{session: s, place: place, pid: "1"}
	if err := place.Reach(); err != nil {
		return m, err
	}
	if place.Guest != nil && place.Guest.Type == "qemu" {
		system, err := guestos.ReadSystem(s, place.Entry, place.Guest)
		m.mounts = system.Mounts
		return m, err
	}
	if place.Guest != nil {
		runtimes, err := guestos.ReadRuntimes(s, place.Machine)
		if err != nil || runtimes.First == "" {
			return m, err
		}
		m.place, m.pid = docker.NewDockerHost(place.Entry), runtimes.First
	}
	systems, err := session.Hear(s, place.Entry, "host-mount-points", parse.ReadGuestSystems, m.pid)
	m.mounts = systems.ByInit[m.pid].Mounts
	return m, err
}

func (m machine) search(group []string) (_ []byte, finished bool) {
	isVM := m.place.Guest != nil
	if !isVM {
		group = append([]string{m.pid}, group...)
	}
	out, err := docker.RunOn(m.session, m.place, "trees", group...)
	if isVM && busybox.Rejected(out.Stdout, out.Stderr) {
		out, err = docker.RunOn(m.session, m.place, "busybox-trees", group...)
	}
	if err != nil || out.Exit > 1 { // 1 is for a directory that does not exist
		return nil, false
	}
	return out.Stdout, true
}
