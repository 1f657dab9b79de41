package judge

import (
	"fmt"
	"math"
	"slices"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func init() {
	registerCheck(Check{
		ID:            "time-sync",
		Title:         "Time synchronisation",
		Scope:         ScopeNode,
		Requires:      []Input{nodeUnitsSource},
		HostOnly:      true,
		BackupServers: true,
	}, checkTimeSync, Rule{
		Code:      "NODE_TIME_UNSYNCED",
		Severity:  Warning,
		Priority:  priorityNode,
		Transient: true,
		Why:       "An unsynchronised clock drifts, which breaks two-factor logins, certificate checks and Ceph.",
		Detection: "No NTP or PTP service is running, or chrony has had no usable source for a day. The first 15 minutes " +
			"after boot do not count.",
		Notes: "Of NTP services other than chrony, and of PTP, it checks only whether they run.",
		Remedy: &Remedy{
			Advice:   "Check that the node can resolve and reach its NTP servers (UDP port 123).",
			Commands: []Command{onNode("chronyc", "-n", "sources")},
		},
	})
}

func checkTimeSync(t *Target) []*Finding {
	if bootedWithin(t, 15*time.Minute) {
		return t.tooEarly()
	}
	// The init script of a removed package still yields a unit, which exits at once.
	units := slices.DeleteFunc(slices.Clone(nodeUnitsSource.Get(t)), parse.SystemdUnit.Exited)
	if !slices.ContainsFunc(timeServices, func(name string) bool { return units.Service(name).Running() }) {
		return []*Finding{noTimeService(t, units)}
	}
	if !units.Service("chrony").Running() {
		return nil
	}
	sync, read := timeSyncSource.Read(t)
	var summary string
	switch {
	case !read:
		return nil
	case sync == nil:
		t.NotInspected("chronyd does not answer on its monitoring port, so time synchronisation is unknown")
		return nil
	case !sync.Synchronised:
		summary = "the clock is not synchronised, because chrony has no usable time source"
	case show.Age(t.Now, sync.Updated) > 24*time.Hour:
		summary = "chrony has not reached a time source for " + show.Long(t.Now.Unix()-sync.Updated)
	case math.Abs(sync.Offset) > 10:
		summary = fmt.Sprintf("the clock is off by %.0f s, which chrony is correcting only slowly", math.Abs(sync.Offset))
		return []*Finding{t.Judge.Find("NODE_TIME_UNSYNCED", "", t.Subject, summary).explains(clockCause(t.Subject)).remedy(Remedy{
			Advice:       "Step the clock to the correct time.",
			Precondition: "The jump also affects LXC guests, HA and Ceph, so choose a quiet moment.",
			Commands:     []Command{onNode("chronyc", "makestep")},
		})}
	default:
		return nil
	}
	return []*Finding{t.Judge.Find("NODE_TIME_UNSYNCED", "", t.Subject, summary).explains(clockCause(t.Subject)).mayFollowFrom(internetCause(t))}
}

func noTimeService(t *Target, units parse.SystemdUnits) *Finding {
	if t.BackupServer {
		t.NotApplicable("no NTP service is running; a backup server in an LXC guest uses the clock of its host")
		return nil
	}
	// timemaster starts an NTP daemon of its own, which a second one would disturb.
	if ptp, _ := ptpUnitsSource.Try(t); slices.ContainsFunc(ptp, parse.SystemdUnit.RunsPTP) {
		return nil
	}
	remedy := Remedy{Advice: "Install chrony.", Commands: []Command{onNode("apt", "install", "chrony").interactive()}}
	if packages, _ := packageStatesSource.Try(t); units.Service("chrony").Load == "masked" && packages["chrony"].Installed() {
		remedy = Remedy{
			Advice:   "Unmask and start chrony.",
			Commands: []Command{onNode("systemctl", "unmask", "chrony"), onNode("systemctl", "enable", "--now", "chrony")},
		}
	}
	for _, name := range timeServices {
		if units.Service(name).Load == "loaded" {
			remedy = Remedy{Advice: "Enable and start " + name + ".", Commands: []Command{onNode("systemctl", "enable", "--now", name)}}
			break
		}
	}
	f := t.Judge.Find("NODE_TIME_UNSYNCED", "", t.Subject, "no time synchronisation (NTP) service is running")
	return f.remedy(remedy).explains(clockCause(t.Subject))
}
