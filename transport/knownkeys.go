package transport

import (
	"os"
	"slices"

	"golang.org/x/crypto/ssh"

	"pvelens/profiles"
)

// KnownKeys returns the fingerprints that a target's known_hosts files list for it, also under a hashed
// name. It neither connects nor starts a program. An authority is left out, since it covers hosts that
// need not exist.
func KnownKeys(t *profiles.Target) (fingerprints []string) {
	known := hostKeys{names: namesOf(t.HostName, t.Port, t.HostKeyAlias)}
	for _, file := range slices.Concat(t.UserKnownHosts, t.GlobalKnownHosts) {
		text, _ := os.ReadFile(file) // an unreadable file lists nothing
		known.parse(text, file)
	}
	for _, line := range known.keys {
		if line.marker == "" && known.checkRevoked(line.key) == nil {
			fingerprints = append(fingerprints, ssh.FingerprintSHA256(line.key))
		}
	}
	return fingerprints
}
