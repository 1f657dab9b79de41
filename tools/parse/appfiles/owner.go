package appfiles

import (
	"path"
	"slices"
	"strings"
)

// Owner parses the output of lxc-program-owner, and returns the package of the program that runs under a name.
// It is "" if that program is in no package, or if several programs have the name.
//
//	nginx: /usr/sbin/nginx
//	runs /usr/sbin/nginx
func Owner(out []byte, program string) string {
	owners, running := map[string]string{}, []string{}
	for line := range strings.Lines(string(out)) {
		line = strings.TrimSuffix(line, "\n")
		if file, isRunning := strings.CutPrefix(line, "runs "); isRunning {
			// A program that was updated runs from a deleted file.
			if file = strings.TrimSuffix(file, " (deleted)"); path.Base(file) == program && !slices.Contains(running, file) {
				running = append(running, file)
			}
		} else if owner, file, ok := strings.Cut(line, ": "); ok && !strings.Contains(owner, " ") {
			owners[file], _, _ = strings.Cut(owner, ":") // which precedes an architecture
		}
	}
	if len(running) != 1 {
		return ""
	}
	if owner := owners[running[0]]; owner != "" {
		return owner
	}
	return owners[strings.TrimPrefix(running[0], "/usr")] // /bin and /lib are links into /usr
}
