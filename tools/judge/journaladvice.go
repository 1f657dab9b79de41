package judge

import (
	"fmt"
	"slices"
)

// The commands below read backwards: with --since or --grep, systemd 252 does not count --lines
// from the end otherwise. None filters by priority, because the kernel logs some faults as
// information.

// latestJournal is the command line that the other commands narrow down.
var latestJournal = []string{"journalctl", "-r", "-n", "60"}

// journalLatest shows the last messages, of any boot.
func journalLatest(filters ...string) Command {
	return onNode(slices.Concat(latestJournal, filters)...)
}

// journalBefore shows the last messages before a moment, in whichever boot that was.
func journalBefore(unix int64, filters ...string) Command {
	return journalLatest(append([]string{fmt.Sprintf("--until=@%d", unix-1)}, filters...)...)
}

// journalAround shows an event, what led to it and the trace that follows it. It has no line
// limit, which a long trace or the messages of a boot would fill.
func journalAround(unix int64, filters ...string) Command {
	window := []string{"journalctl", "-r", fmt.Sprintf("--since=@%d", unix-30), fmt.Sprintf("--until=@%d", unix+2)}
	return onNode(append(window, filters...)...)
}

// showingEventAt turns a journalLatest command of the default remedy into journalAround.
func (f *Finding) showingEventAt(unix int64) *Finding {
	if f == nil || f.draft == nil || f.draft.template == nil {
		return f
	}
	remedy := *f.draft.template
	remedy.Commands = slices.Clone(remedy.Commands)
	for i, c := range remedy.Commands {
		if n := len(latestJournal); len(c.Argv) >= n && slices.Equal(c.Argv[:n], latestJournal) {
			remedy.Commands[i].Argv = journalAround(unix, c.Argv[n:]...).Argv
		}
	}
	return f.remedyTemplate(&remedy)
}
