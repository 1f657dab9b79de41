package transport

import (
	"os"
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"pvelens/profiles"
)

// KnownKeys returns the fingerprints that a target's known_hosts files list for it, also under a hashed
// name. It neither connects nor starts a program. An authority is left out, since it covers hosts that
// need not exist.
func KnownKeys(t *profiles.Target) (fingerprints []string) {
	known := listedKeys(t)
	for _, line := range known.keys {
		if line.marker == "" && known.checkRevoked(line.key) == nil {
			fingerprints = append(fingerprints, ssh.FingerprintSHA256(line.key))
		}
	}
	return fingerprints
}

func listedKeys(t *profiles.Target) *hostKeys {
	known := &hostKeys{names: namesOf(t.HostName, t.Port, t.HostKeyAlias)}
	for _, file := range slices.Concat(t.UserKnownHosts, t.GlobalKnownHosts) {
		text, _ := os.ReadFile(file) // an unreadable file lists nothing
		known.parse(text, file)
	}
	return known
}

// A ReportedKey is what one host says that another's host key is.
type ReportedKey struct{ key ssh.PublicKey }

const leastReportedRSABits = 2048

// ParseReportedKey reads the wire format of a plain public key that is strong enough.
func ParseReportedKey(blob []byte) (_ ReportedKey, ok bool) {
	key, err := ssh.ParsePublicKey(blob)
	if err != nil {
		return ReportedKey{}, false
	}
	return ReportedKey{key}, slices.Contains(hostKeyAlgorithms, key.Type()) || key.Type() == ssh.KeyAlgoRSA && rsaBits(key) >= leastReportedRSABits
}

// String is the key's kind and fingerprint.
func (r ReportedKey) String() string { return shownKey(r.key) }

// Fingerprint is the key's SHA-256, as ssh-keygen prints it.
func (r ReportedKey) Fingerprint() string { return ssh.FingerprintSHA256(r.key) }

// KeyShownTo returns the one of a server's keys that it shows to a client which knows none of them.
func KeyShownTo(t *profiles.Target, keys []ReportedKey) (_ ReportedKey, ok bool) {
	for _, algorithm := range new(hostKeys).askedFor(t, t.HostKeyAlgorithms) {
		i := slices.IndexFunc(keys, func(r ReportedKey) bool { return r.key.Type() == keyTypeOf(algorithm) })
		if i >= 0 && slices.Contains(hostKeyAlgorithms, algorithm) {
			return keys[i], true
		}
	}
	return ReportedKey{}, false
}

// ConflictAt returns an *Error if the key is revoked, or if a target is known with another one of its kind.
func (r ReportedKey) ConflictAt(t *profiles.Target) error {
	known := listedKeys(t)
	if err := known.revoke(t.RevokedHostKeys, ""); err != nil {
		return err
	}
	if err := known.checkRevoked(r.key); err != nil {
		return err
	}
	same := known.ofKind(r.key.Type())
	if len(same) == 0 || same[0].portless || slices.ContainsFunc(same, func(l knownKey) bool { return equalKeys(l.key, r.key) }) {
		return nil
	}
	return known.changed(same[0], r.key)
}

// LineFor returns the line of known_hosts that gives a target this key. It is "" if the target has any key
// already, because a second one would let a changed key pass, or if its name would match other hosts.
func (r ReportedKey) LineFor(t *profiles.Target) string {
	known := listedKeys(t)
	if name := known.names[0]; known.hasPlainKey() || strings.ContainsAny(name, "*?!,|@# \t") {
		return ""
	}
	return known.names[0] + " " + strings.TrimSpace(string(ssh.MarshalAuthorizedKey(r.key)))
}
