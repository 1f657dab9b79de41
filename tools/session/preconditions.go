package session

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/parse/runtimes"
	"pvelens/tools/show"
)

// This file keeps a command from starting, mounting or waking anything. Its form names looks, which are
// passive commands, and what one of them must have shown for the very same host, guest or storage.

// rootlessDocker is the precondition of the commands for a user's daemon.
const rootlessDocker = "rootless-docker"

// A precondition is that of one command.
type precondition struct {
	s  *Session
	e  *Entry
	vm *VMRoutes // nil unless the command is for a VM
	c  allowlist.Command
}

func (p precondition) check(ctx context.Context) error {
	looks, shows := p.c.Form().After()
	values := p.c.Values()
	places := slices.Concat(values["vmid"], values["storage"], values["pool"])
	if slices.Contains(looks, mountTables) {
		places = values["init"]
		if values["vmid"] != nil {
			places = []string{p.s.root().sights.initOf(p.e, values["vmid"][0])}
		}
	}
	if places == nil {
		places = []string{""}
	}
	switch shows {
	case "":
		return nil
	case "files":
		return cmp.Or(show.Each(places, func(place string) error { return p.checkAutomounts(ctx, looks, place) })...)
	case "docker", "podman", rootlessDocker:
		return p.checkRuntime(looks, shows, places[0])
	}
	if !slices.ContainsFunc(places, func(name string) bool { return !p.s.root().sights.isAwake(p.e, Device(shows), name) }) {
		return nil
	}
	if Device(shows) == LVMDisks {
		return Errorf(show.Unsupported, "LVM was not queried: pvestatd is not polling it, so a query could wake sleeping disks")
	}
	return notSeenToRun(shows)
}

func notSeenToRun(what string) error {
	return Errorf(show.Unsupported, "%s was not queried: it does not appear to be running, and a query could start it", what)
}

// checkRuntime refuses a query of a container runtime that was not seen to run. If the call has reused what a
// VM told an earlier one, the VM is asked again.
func (p precondition) checkRuntime(looks []string, runtime, vmid string) error {
	look := p.lookThatShows(p.s, looks, runtime, vmid)
	if look == "" {
		return notSeenToRun(runtime)
	}
	if !p.s.Reuse().hasEarlierReplyOf(vmid) {
		return nil
	}
	if p.vm == nil {
		return notSeenToRun(runtime)
	}
	type key Question
	fresh, err := Once(p.s, key{Entry: p.e, Form: look, Values: vmid}, func() (*Session, error) {
		s := p.s
		fresh := &Session{Fleet: s.Fleet, Tool: s.Tool, Env: s.Env, Ctx: s.Ctx, Caller: s.Caller, Begun: s.Begun, Judged: s.Judged}
		fresh.SetDirectory(s.Directory())
		out, trouble, err := fresh.RoutesTo(p.vm.vm).Ask(p.e, look, vmid)
		if err == nil && (trouble != parse.NoTrouble || IsStillRunning(out)) {
			err = Errorf(show.Unsupported, "the guest agent did not confirm that %s still runs, and a query could start it", runtime)
		}
		return fresh, err
	})
	if err == nil && p.lookThatShows(fresh, looks, runtime, vmid) == "" {
		return Errorf(show.NotFound, "%s has just stopped, and a query could start it", runtime)
	}
	return err
}

// lookThatShows returns one of the looks by which a session has seen a runtime run, or "".
func (p precondition) lookThatShows(s *Session, looks []string, runtime, vmid string) string {
	runs := func(seen parse.Runtimes) bool {
		switch runtime {
		case "docker":
			return seen.Docker == parse.Present
		case "podman":
			return seen.Podman == parse.Present
		}
		return slices.ContainsFunc(seen.Further, func(i runtimes.Instance) bool {
			return i.HasDockerService() && slices.Equal(p.c.Values()["uid"], []string{i.UID})
		})
	}
	for _, look := range looks {
		if slices.ContainsFunc(s.root().sights.shownBy(p.e, look, vmid), runs) {
			return look
		}
	}
	return ""
}

// An AutomountError is the refusal of a command that would trigger an automount.
type AutomountError struct{ Reason error }

func (e AutomountError) Error() string { return e.Reason.Error() }
func (e AutomountError) Unwrap() error { return e.Reason }

// checkAutomounts refuses a command that reads what is mounted on demand, or where it was not seen what is.
func (p precondition) checkAutomounts(ctx context.Context, looks []string, vmid string) error {
	onDemand, isSeen := []string(nil), false
	if p.e.Role != allowlist.Docker && slices.Contains(looks, "mounts") {
		mounts, err := HearWithin(ctx, p.s, p.e, "mounts", parse.Mounts, nil)
		if err != nil {
			return err
		}
		for _, m := range mounts.Value {
			// systemd puts one on /proc/sys/fs/binfmt_misc, which is no storage.
			if m.Type == "autofs" && !strings.HasPrefix(m.Target, "/proc/") {
				onDemand = append(onDemand, m.Target)
			}
		}
		isSeen = true
	}
	for _, look := range looks {
		for _, seen := range p.s.root().sights.shownBy(p.e, look, vmid) {
			onDemand, isSeen = append(onDemand, seen.OnDemand...), isSeen || seen.OnDemand != nil
		}
	}
	if !isSeen {
		return Errorf(show.Unsupported, "%s was skipped: the list of automounts could not be read", p.c.ID())
	}
	for _, dir := range onDemand {
		isNodeView := strings.HasPrefix(dir, "/proc/")
		if p.c.Reads(dir) && !(isNodeView && p.c.Form().EntersGuest()) {
			return AutomountError{Errorf(show.Unsupported, "%s was skipped: it would trigger the automount at %s", p.c.ID(), show.ID(dir))}
		}
	}
	return nil
}
