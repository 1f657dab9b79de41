package collect

import (
	"net/netip"
	"strings"

	"pvelens/profiles"
)

// splitName parts a destination into its first label and its domain, without user
// and port; an address has neither.
func splitName(dest string) (name, domain string) {
	dest = profiles.HostPart(dest)
	if _, err := netip.ParseAddr(dest); err == nil {
		return "", ""
	}
	name, domain, _ = strings.Cut(dest, ".")
	return name, domain
}

func shortName(dest string) string {
	name, _ := splitName(dest)
	return name
}

func Digits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
