package judge

import (
	"fmt"
	"slices"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/impact"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var containerStartsSource = NewSource("lxc-starts", parse.ContainerStarts)

func init() {
	registerCheck(Check{ID: "guest-restarts", Title: "Repeated restarts of guests", Scope: ScopeGuest, Running: true}, checkGuestRestarts, Rule{
		Code:     "GUEST_RESTART_LOOP",
		Severity: Warning,
		Path:     impact.Path{At: impact.Guest, Effect: impact.Symptom},
		Why:      "The guest looks healthy between restarts, but keeps crashing or is restarted by a watchdog.",
		Detection: "A guest that is meant to be running was started or reset in at least 12 of the last 24 hours, most " +
			"recently within three hours, and not after snapshot rollbacks. Or HA had to start it six times in an hour. " +
			"Or any guest is still being restarted every few minutes: four times at a steady interval of up to five " +
			"minutes, or ten times in an hour.",
		Notes: "Crashes or a watchdog are the usual cause. An LXC guest that reboots itself " +
			"leaves no task, so the node's journal is read for LXC guests that started in the " +
			"last ten minutes. A VM that reboots from inside leaves no trace and is not seen.",
		Remedy: &Remedy{
			Advice:   "If each start follows a stop task, look for a watchdog script or cron job. Otherwise read the guest's log from before a start.",
			Commands: []Command{pvelens("tasks", "--node", "{node}")},
		},
		Priority: priorityGuest,
	})
}

const (
	// restartLoopHours is more hours of a day than anyone spends restarting a guest by hand.
	restartLoopHours = 12
	// haRestartsPerHour is more often than anyone powers off a guest from inside to watch HA start it.
	haRestartsPerHour = 6

	// rapidInterval is the longest time between the starts of a rapid loop.
	rapidInterval = 10 * time.Minute
	// steadyInterval is the longest steady interval that counts: a job that runs every five minutes.
	steadyInterval = 5 * time.Minute
	// Nobody restarts a guest by hand this often at a steady interval, or this often in an hour.
	steadyStarts       = 4
	rapidStartsPerHour = 10
)

// guestTasks returns the target guest's tasks of some types that did not fail, newest first.
func guestTasks(t *Target, within time.Duration, types ...string) []parse.Task {
	return show.Only(TasksSource.Get(t).Tasks, func(task parse.Task) bool {
		ofGuest := model.ValueOr(task.VMID, 0) == t.Guest.Row.VMID
		return ofGuest && slices.Contains(types, task.Type) && task.Class != parse.TaskFailed && show.Age(t.Now, task.Start) < within
	})
}

func checkGuestRestarts(t *Target) []*Finding {
	if t.Guest.Wanted() == "" { // it is started on demand
		return []*Finding{restartedRapidly(t)}
	}
	for _, detect := range []func(*Target) *Finding{restartedByHA, restartedRapidly, restartedAllDay} {
		if f := detect(t); f != nil {
			return []*Finding{f}
		}
	}
	return nil
}

func restartLoop(t *Target, summary string, last parse.Task) *Finding {
	return t.Judge.Find("GUEST_RESTART_LOOP", "", t.Subject, summary, fact("last_at", show.At(last.Start))).ofSubject("")
}

func restartedByHA(t *Target) *Finding {
	starts := guestTasks(t, time.Hour, "qmstart", "vzstart")
	stops := guestTasks(t, time.Hour, "qmstop", "qmshutdown", "qmreboot", "qmrollback", "qmigrate",
		"vzstop", "vzshutdown", "vzreboot", "vzrollback", "vzmigrate")
	unprompted := len(starts) - len(stops)
	if !t.Guest.Managed() || unprompted < haRestartsPerHour {
		return nil
	}
	summary := fmt.Sprintf("stopped by itself and was restarted by HA %d times in the last hour", unprompted)
	return restartLoop(t, summary, starts[0])
}

func restartedAllDay(t *Target) *Finding {
	const day = 24 * time.Hour
	starts := guestTasks(t, day, "qmstart", "qmreset", "vzstart", "vzreboot")
	hours := map[int64]bool{}
	for _, start := range starts {
		hours[start.Start/3600] = true
	}
	if len(hours) < restartLoopHours || show.Age(t.Now, starts[0].Start) > 3*time.Hour {
		return nil
	}
	// A CI runner or a kiosk is reset to a snapshot after each use.
	if rollbacks := guestTasks(t, day, "qmrollback", "vzrollback"); len(rollbacks) > len(starts)/2 {
		return nil
	}
	summary := fmt.Sprintf("restarted %d times in 24 hours, last by %s", len(starts), show.ID(starts[0].User))
	return restartLoop(t, summary, starts[0])
}

// restartedRapidly finds a loop that is still going on, however recently it began.
func restartedRapidly(t *Target) *Finding {
	tasks := guestTasks(t, time.Hour, "qmstart", "qmreset", "vzstart", "vzreboot")
	starts := show.Each(tasks, func(task parse.Task) int64 { return task.Start })
	slices.Sort(starts)
	if rollbacks := guestTasks(t, time.Hour, "qmrollback", "vzrollback"); len(rollbacks) > len(starts)/2 {
		return nil
	}
	if interval, looping := loopInterval(t, starts); looping {
		return restartLoop(t, describeLoop("restarted", starts, interval)+", last by "+show.ID(tasks[0].User), tasks[0])
	}
	uptime := t.Guest.Row.UptimeS
	if t.Guest.Row.Type != "lxc" || uptime == nil || time.Duration(*uptime)*time.Second > rapidInterval {
		return nil
	}
	logged, _ := containerStartsSource.Read(t)
	starts = logged[t.Guest.Row.VMID]
	interval, looping := loopInterval(t, starts)
	if !looping {
		return nil
	}
	return t.Judge.Find("GUEST_RESTART_LOOP", "", t.Subject, describeLoop("rebooted", starts, interval), fact("last_at", show.At(starts[len(starts)-1]))).ofSubject("").
		detail("The task log does not account for that, so it probably reboots itself.").
		remedy(Remedy{
			Advice:   "Look in the guest for a cron job, timer or watchdog that reboots it. Its log from before the last reboot may name it.",
			Commands: []Command{inGuest("journalctl", "--no-pager", "-b", "-1", "-n", "100")},
		})
}

// loopInterval returns the time between the latest starts, which are given oldest first, and
// whether they form a loop that has not ended.
func loopInterval(t *Target, starts []int64) (interval time.Duration, looping bool) {
	if len(starts) < steadyStarts {
		return 0, false
	}
	latest := starts[len(starts)-steadyStarts:]
	var gaps []time.Duration
	for i := 1; i < len(latest); i++ {
		gaps = append(gaps, time.Duration(latest[i]-latest[i-1])*time.Second)
	}
	slices.Sort(gaps)
	shortest, interval, longest := gaps[0], gaps[len(gaps)/2], gaps[len(gaps)-1]
	jitter := max(5*time.Second, shortest/10)
	steady := longest-shortest <= jitter && shortest <= steadyInterval
	ongoing := show.Age(t.Now, latest[len(latest)-1]) <= min(2*longest, rapidInterval)+time.Minute
	return interval, ongoing && (steady || len(starts) >= rapidStartsPerHour)
}

func describeLoop(verb string, starts []int64, interval time.Duration) string {
	return fmt.Sprintf("%s %d times in the last hour, about %s apart", verb, len(starts), show.Long(int64(interval.Seconds())))
}
