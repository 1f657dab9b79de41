package transport

import (
	"path/filepath"
	"slices"
)

const (
	// usualAttempts is sshd's default for MaxAuthTries.
	usualAttempts = 6
	// filePlaces is how many key files may go before a key of the agent.
	filePlaces = 3
)

// inOrder returns the keys in the order in which they are offered. That is ssh's, which has the
// agent before the files, with two exceptions: files that the owner has named go before the agent,
// and other files take the last of the usual attempts if the agent would use them all.
func inOrder(preferred, namedFiles, agent, defaultFiles []offer) []offer {
	early := min(len(namedFiles), filePlaces)
	first := slices.Concat(preferred, namedFiles[:early])
	files := slices.Concat(namedFiles[early:], defaultFiles)
	free := max(usualAttempts-len(first), 0)
	if len(agent) < free {
		return slices.Concat(first, agent, files)
	}
	places := min(len(files), filePlaces-early, free)
	return slices.Concat(first, agent[:free-places], files[:places], agent[free-places:], files[places:])
}

// countNamed returns how many of a target's identity files somebody has named. If ssh_config names
// none, ssh's defaults follow, which begin alike in every version.
func countNamed(files []string) int {
	for i := range len(files) - 1 {
		if filepath.Base(files[i]) == "id_rsa" && filepath.Base(files[i+1]) == "id_ecdsa" {
			return i
		}
	}
	return len(files)
}
