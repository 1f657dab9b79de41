package parse

import (
	"encoding/base64"
	"strings"
)

// HostKeys parses the output of qemu-host-keys, and returns the keys in SSH's wire format.
//
//	ssh-ed25519 AAAAC3NzaC1lZDI1NTE5…
func HostKeys(out []byte) (keys [][]byte, _ []Note, _ error) {
	notes, err := checkLines("qemu-host-keys", "TYPE KEY", out, func(line string) bool {
		_, text, _ := strings.Cut(line, " ")
		key, err := base64.StdEncoding.DecodeString(text)
		if err != nil || len(key) == 0 {
			return false
		}
		keys = append(keys, key)
		return true
	})
	return keys, notes, err
}
