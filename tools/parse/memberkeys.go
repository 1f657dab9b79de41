package parse

import (
	"encoding/base64"
	"regexp"
)

var memberKeyLine = regexp.MustCompile(`^/etc/pve/nodes/([^/:]+)/ssh_known_hosts:(\S+) \S+ (\S+)$`)

// MemberKeys parses the output of member-keys, and returns each node's host keys in SSH's wire format.
// Since pve-cluster 8.0.6, a node writes its RSA key into its own directory. A line that names another
// host than its directory does not count.
//
//	/etc/pve/nodes/pve2/ssh_known_hosts:pve2 ssh-rsa AAAAB3NzaC1yc2E…
func MemberKeys(out []byte) (map[string][][]byte, []Note, error) {
	keys := map[string][][]byte{}
	notes, err := checkLines("member-keys", "FILE:NODE TYPE KEY", out, func(line string) bool {
		m := memberKeyLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		if key, err := base64.StdEncoding.DecodeString(m[3]); err == nil && m[1] == m[2] {
			keys[m[1]] = append(keys[m[1]], key)
		}
		return true
	})
	return keys, notes, err
}
