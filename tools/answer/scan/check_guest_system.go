package scan

import (
	"slices"
	"strings"

	"pvelens/tools/collect/guestos"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/judge"
	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

func init() {
	Register(judge.Check{
		ID:      "guest-system",
		Title:   "Mounts and OS releases inside guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_FS_READONLY", "GUEST_OS_EOL", "GUEST_SHARE_NOT_MOUNTED"},
		Running: true,
	}, checkGuestSystem)
	Register(judge.Check{
		ID:      "guest-services",
		Title:   "Failed services inside guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_SERVICE_FAILED"},
		Running: true,
	}, checkGuestServices)
	Register(judge.Check{
		ID:      "guest-kernel",
		Title:   "Kernel errors inside VMs",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_KERNEL_ERROR"},
		Running: true,
	}, checkGuestKernel)
}

func checkGuestSystem(t *Target) []*judge.Finding {
	guest := guestNow(t)
	system := guestSystem.Get(t)
	if system.OS.ID == "" {
		release, err := lxc.ReadLinkedOSRelease(t.Session, t.Entry, t.Place)
		t.Miss(err)
		system.OS = release
	}
	if slices.ContainsFunc(system.Unmounted(), func(m parse.SystemMount) bool { return m.IsShare() && !m.OnDemand }) {
		system.Links = guestos.ReadSymlinks(t.Session, t.Entry, t.Place)
	}
	out := t.Judge.GuestSystem(guest, system, guestJournal{t})
	if guest.Row.Type == "lxc" {
		out = append(out, t.Judge.StaleBindMounts(guest, system.Mounts, judge.MountsSource.Get(t))...)
	}
	return out
}

var containerdSource = judge.NewSource("lxc-services", parse.ContainerdWithoutDocker)

func checkGuestServices(t *Target) []*judge.Finding {
	links := unitLinks(t)
	if links.OpenRC.InUse() {
		return checkOpenRCServices(t, links.OpenRC)
	}
	if !t.Deep && !serviceMayHaveFailed(t, links) {
		t.LeftToDeepScan()
		return nil
	}
	units, err := guestos.ReadUnits(t.Session, t.Entry, t.Place)
	t.Miss(err)
	if err == nil && units == nil {
		t.NotApplicable("the guest does not use systemd")
	}
	return judge.GuestUnits(&t.Target, units, guestJournal{t})
}

var openRCProcessesSource = judge.NewSource("lxc-services", parse.OpenRCProcesses)

// checkOpenRCServices needs no command of its own, so a deep scan adds nothing.
func checkOpenRCServices(t *Target, state parse.OpenRC) []*judge.Finding {
	running, ok := runningOpenRCServices(t)
	if !ok {
		return nil
	}
	if state.HasDaemonWithoutCgroup() {
		t.NotInspected("a crash cannot be detected for OpenRC services that have no cgroup")
		if t.Place.Type == "qemu" { // that is usual in a VM, and no alert was raised for such a crash
			t.Settle(t.Subject, true, "GUEST_SERVICE_FAILED")
		}
	}
	return judge.OpenRCServices(&t.Target, state, running)
}

func runningOpenRCServices(t *Target) (running map[string]bool, ok bool) {
	if t.Place.Type == "lxc" {
		byVMID, ok := openRCProcessesSource.Read(t)
		return byVMID[t.Place.VMID], ok
	}
	snapshot, err := vm.ReadProcesses(t.Session, t.Entry, t.Place)
	t.Miss(err)
	running = map[string]bool{}
	for _, process := range snapshot.Processes {
		if cgroup, isService := strings.CutPrefix(process.Cgroup, "/openrc."); isService {
			name, _, _ := strings.Cut(cgroup, "/")
			running[name] = true
		}
	}
	return running, err == nil
}

// serviceMayHaveFailed looks for a signal that the node can read from outside.
func serviceMayHaveFailed(t *Target, links parse.UnitLinks) bool {
	if t.Place.Type == "qemu" {
		overview := vmOverview(t)
		return overview.ContainerdOnly || overview.OOMKills > 0 && ranOutOfMemoryThisWeek(t)
	}
	dockerMayHaveFailed, _ := containerdSource.Try(t)
	return dockerMayHaveFailed[t.Place.VMID] || judge.ServiceMayHaveFailed(guestNow(t), links)
}

// ranOutOfMemoryThisWeek reads the kernel log that checkGuestKernel needs anyway.
func ranOutOfMemoryThisWeek(t *Target) bool {
	journal, err := guestos.ReadVMKernelLog(t.Session, t.Entry, t.Place) // that check reports a failure
	return journal.HasOOMKill() || timedOut(err)
}

func checkGuestKernel(t *Target) []*judge.Finding {
	if t.Place.Type != "qemu" {
		t.NotApplicable("an LXC guest uses its node's kernel")
		return nil
	}
	if !t.Deep && vmOverview(t).OOMKills == 0 {
		t.LeftToDeepScan()
		return nil
	}
	journal, err := guestos.ReadVMKernelLog(t.Session, t.Entry, t.Place)
	t.Miss(err)
	if session.CauseOf(err) == show.CauseNotInspectable {
		return []*judge.Finding{judge.UndatedOOMKills(&t.Target, vmOverview(t).OOMKills)}
	}
	return judge.GuestKernelErrors(&t.Target, journal)
}
