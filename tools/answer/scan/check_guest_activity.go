package scan

import (
	"slices"
	"strconv"

	"pvelens/tools/collect/lxc"
	"pvelens/tools/collect/vm"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

var unresponsiveCodes = []string{"GUEST_AGENT_SILENT", "GUEST_FROZEN"}

func init() {
	Register(judge.Check{
		ID:      "guest-responsive",
		Title:   "Frozen guests and guest agents",
		Scope:   judge.ScopeGuest,
		Codes:   unresponsiveCodes,
		Running: true,
	}, checkGuestResponsive)
	Register(judge.Check{
		ID:      "guest-cpu",
		Title:   "Sustained CPU usage of guests",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_CPU_HIGH"},
		Running: true,
	}, checkGuestCPU)
	Register(judge.Check{
		ID:      "guest-balloon",
		Title:   "Memory ballooning",
		Scope:   judge.ScopeGuest,
		Codes:   []string{"GUEST_BALLOON_PRESSURE"},
		Running: true,
	}, checkBalloon)
}

// These sources start Perl, so checks read them only on a sign of trouble or in a deep scan.
var guestHistorySources = map[string]*judge.Source[[]parse.HistoryPoint]{
	"lxc":  judge.NewSource("lxc-history", parse.History),
	"qemu": judge.NewSource("qemu-history", parse.History),
}

// lastDay returns the guest's usage history. It only confirms a suspicion, so a failure leaves
// the scan complete, but it does keep an earlier finding with that code from resolving.
func lastDay(t *Target, code string) []parse.HistoryPoint {
	history, err := guestHistorySources[t.Place.Type].Try(t, t.Node, strconv.Itoa(t.Place.VMID))
	if err != nil {
		t.Settle(t.Subject, false, code)
	}
	return history
}

func checkGuestResponsive(t *Target) []*judge.Finding {
	guest := guestNow(t)
	if guest.Row.Type == "lxc" {
		_, err := lxc.ReadMounts(t.Session, t.Entry, guest.Row.VMID) // read together with the freezer state
		t.Miss(err)
		if !lxc.IsFrozen(t.Session, t.Entry, guest.Row.VMID) {
			return nil
		}
		guest.Tasks = judge.TasksSource.Get(t).Tasks
		if snapshot := guest.BackupSnapshot(); snapshot != nil && snapshot.Overdue() {
			return []*judge.Finding{t.Judge.FrozenByBackup(guest, *snapshot)}
		}
		return unlessTaskExplains(t, guest, t.Judge.FrozenContainer(guest))
	}
	var err error
	guest.Agent, guest.AgentState, err = vm.ReadFilesystems(t.Session, t.Entry, t.Place)
	if guest.Config.Current.AgentEnabled() {
		t.Miss(err)
	}
	if err == nil && t.Place.Routes(t.Session).ReadsOverSSH() && wasUnresponsive(t) {
		guest.AgentState = askAgent(t)
	}
	if guest.AgentState == parse.AgentFrozen {
		return unlessTaskExplains(t, guest, t.Judge.FrozenFilesystems(guest))
	}
	if !guest.MayHang() {
		return nil
	}
	guest.AgentWorked = guest.AgentUnresponsive() && t.Place.Routes(t.Session).AgentWorked(t.Entry)
	return t.Judge.VMResponsiveness(guest, lastDay(t, "GUEST_FROZEN"))
}

// wasUnresponsive reports whether the last stored scan found the guest frozen or its agent silent.
func wasUnresponsive(t *Target) bool {
	type key struct{}
	last, _ := session.Once(t.Session, key{}, func() (*history.Look, error) { return history.Folder(t.Session.History).Last(), nil })
	place := history.Place(t.Place.In.Name, t.Subject)
	return last != nil && slices.ContainsFunc(last.Findings, func(f history.Finding) bool {
		return slices.Contains(unresponsiveCodes, f.Code) && last.Place(f.Subject) == place
	})
}

// askAgent returns the state of the agent of a VM that is read over SSH. A scan otherwise takes the
// agent's process as a sign that it works, which is too little to end a finding.
func askAgent(t *Target) parse.Trouble {
	s := t.Session.Isolated()
	s.Whole = false
	_, state, _ := vm.ReadFilesystems(s, t.Entry, t.Place) // they have already been read
	if state == parse.OtherTrouble {
		t.Settle(t.Subject, false, unresponsiveCodes...)
	}
	return state
}

// unlessTaskExplains withholds a freeze while a backup or snapshot could be its cause. An
// earlier finding does not resolve meanwhile.
func unlessTaskExplains(t *Target, guest model.GuestLook, frozen *judge.Finding) []*judge.Finding {
	guest.Tasks = judge.TasksSource.Get(t).Tasks
	if guest.AtWork() {
		t.Settle(t.Subject, false, "GUEST_FROZEN")
		return nil
	}
	return []*judge.Finding{frozen}
}

func checkGuestCPU(t *Target) []*judge.Finding {
	guest := guestNow(t)
	guest.Cgroup = judge.CgroupsSource.Get(t)[guest.Row.VMID]
	guest.Sustained = sustainedPressure(t, guest)
	var history []parse.HistoryPoint
	if t.Judge.NeedsCPUHistory(guest) {
		history = lastDay(t, "GUEST_CPU_HIGH")
	}
	return []*judge.Finding{t.Judge.GuestCPU(guest, history)}
}

func checkBalloon(t *Target) []*judge.Finding {
	guest := guestNow(t)
	minimum := model.ValueOr(guest.Config.Current.BalloonBytes, 0)
	if minimum == 0 || minimum >= model.ValueOr(guest.Config.Current.MemoryBytes, 0) {
		t.NotApplicable("the guest has a fixed amount of memory")
		return nil
	}
	if !t.Deep && !judge.BalloonMayStarve(&t.Target) {
		t.LeftToDeepScan()
		return nil
	}
	guest.Status = vmStatusSource.Get(t, t.Node, strconv.Itoa(guest.Row.VMID))
	return []*judge.Finding{t.Judge.GuestBalloon(guest)}
}
