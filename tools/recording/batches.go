package recording

import (
	"bytes"
	"regexp"
	"slices"

	"pvelens/allowlist"
)

var processDirectory = regexp.MustCompile(`^/proc/\d+/`)

// searchesProcesses reports whether a command searches the files of any batch of processes. All
// batches have the same [Key].
func searchesProcesses(c allowlist.Command) bool {
	f := c.Form()
	isGrep := slices.Contains(f.Argv, "/bin/grep") && !slices.Contains(f.Argv, "/usr/bin/find")
	return (isGrep || f.ID == "lxc-file-types") && hasParameter(f, "{init}") && !hasParameter(f, "{vmid}")
}

// mergedByProcess returns the longer answer, with the processes that only the other one has.
func mergedByProcess(a, b Answer) Answer {
	if len(a.Stdout) <= len(b.Stdout) {
		a, b = b, a
	}
	if wasInterrupted := a.Exit > 2 || b.Exit > 2; wasInterrupted {
		return a
	}
	end := []byte{'\n'}
	if bytes.HasSuffix(a.Stdout, []byte{0}) { // grep -z
		end = []byte{0}
	}
	known := map[string]bool{}
	for line := range bytes.SplitAfterSeq(a.Stdout, end) {
		known[string(processDirectory.Find(line))] = true
	}
	a.Stdout = slices.Clip(a.Stdout)
	for line := range bytes.SplitAfterSeq(b.Stdout, end) {
		if process := processDirectory.Find(line); process != nil && !known[string(process)] {
			a.Stdout = append(a.Stdout, line...)
		}
	}
	return a
}

// mergedRecords joins two answers whose records end with NUL and name their process.
func mergedRecords(a, b Answer) Answer {
	if b.Exit > a.Exit { // so that a search that has failed is not replayed as finished
		a, b = b, a
	}
	known := map[string]bool{}
	for record := range bytes.SplitAfterSeq(a.Stdout, []byte{0}) {
		known[string(record)] = true
	}
	a.Stdout = slices.Clip(a.Stdout)
	for record := range bytes.SplitAfterSeq(b.Stdout, []byte{0}) {
		if !known[string(record)] {
			a.Stdout = append(a.Stdout, record...)
		}
	}
	a.Stderr = slices.Concat(a.Stderr, b.Stderr)
	return a
}
