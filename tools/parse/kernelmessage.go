package parse

import (
	"regexp"
	"strings"

	"pvelens/allowlist"
)

// The kernel quotes text that a container chooses: the names of its processes, files and
// cgroups, and its mount options. Such text must not pass for the kernel's own words.

// processName is up to 15 arbitrary bytes. journalctl prints a tab as eight spaces.
const processName = `(?s:.| {8}){0,15}?`

// ledByProcess matches the messages that begin with a process name, such as a segfault, an OOM
// kill, an allocation failure or a warning about a system call.
var ledByProcess = regexp.MustCompile(`^(?:traps: )?` + processName +
	`(?:\[\d+\]|/\d+: potentially |: page allocation |: vmalloc|\s(?:\(\d+\)|invoked oom-killer|uses obsolete |sets custom speed ))`)

// ledByDevice matches the prefix of a driver's message, "DRIVER DEVICE [INTERFACE]: ", and the
// two messages that have only one name there.
var ledByDevice = regexp.MustCompile(`^[\w-]+ [\w:.-]+(?: [^\s'"]+)?: |^[\w.@-]+: (?:received packet on|probe of) `)

var beginsWithAnyWord = regexp.MustCompile(`^(?:\(\?P<\w+>)?\\S\+`)

// fullerForms extend signatures that are short enough to be a process name.
var fullerForms = map[allowlist.EventKind]*regexp.Regexp{
	allowlist.EventBoot:        regexp.MustCompile(`^Linux version \d+\.\d`),
	allowlist.EventMemoryError: regexp.MustCompile(`^EDAC MC\d+: \d+ [CU]E .*\bon `),
}

// writtenByKernel reports whether the words that matched a signature are the kernel's.
func writtenByKernel(s allowlist.Signature, message string) bool {
	if s.Kind == allowlist.EventSegfault || s.Kind == allowlist.EventToolCrash {
		return true // these match the whole process name
	}
	if ledByProcess.MatchString(message) {
		return false
	}
	if s.Kind == allowlist.EventOOMCgroup {
		// The name of a cgroup can imitate the other fields.
		return !strings.HasPrefix(message, "oom-kill:constraint=CONSTRAINT_MEMCG") && strings.Count(message, ",task_memcg=") == 1
	}
	if fuller := fullerForms[s.Kind]; fuller != nil {
		return fuller.MatchString(message)
	}
	return !beginsWithAnyWord.MatchString(s.Pattern) || ledByDevice.MatchString(message)
}
