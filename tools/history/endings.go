package history

import (
	"cmp"
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/judge"
)

// excusable are the codes, beside those that say that something is down, which become information
// when the fault is excused rather than repaired.
var excusable = []string{
	"COMPOSE_PARTIAL", "COMPOSE_SERVICE_MISSING", "DOCKER_DOWN", "DOCKER_EXITED_NONZERO", "GUEST_AGENT_SILENT",
	"GUEST_LOCKED", "GUEST_PAUSED", "GUEST_SERVICE_FAILED", "MOUNT_MISSING", "MOUNT_STALE", "NODE_HOT",
	"PBS_JOB_FAILED", "SNAPSHOT_STUCK", "STORAGE_INACTIVE", judge.VoteMarginZero,
}

// awaitsRepair reports whether an alert stays open although its finding is now information.
func (l *Look) awaitsRepair(f, was *Finding) bool {
	fired := was.Unrepaired || was.Severity != judge.Info && was.State != StatePending
	if !fired || was.Outdated || f.Severity != judge.Info || f.Accepted != "" || f.rule().Event {
		return false
	}
	guestIsOff := cmp.Or(l.GuestFacts(f)["status"], estate.Running) != estate.Running
	return guestIsOff || f.SaysDown() || slices.Contains(excusable, f.Code)
}

// onlyAges reports whether a finding becomes information with time, which repairs nothing. A failed
// task does so when a later one settles it.
func (f *Finding) onlyAges() bool { return f.rule().Event && f.Code != "TASK_FAILED" }
