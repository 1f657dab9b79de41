package session

import (
	"net/netip"
	"strings"

	"pvelens/profiles"
)

// SplitName parts a destination into its first label and its domain, without user
// and port; an address has neither.
func SplitName(dest string) (name, domain string) {
	dest = profiles.HostPart(dest)
	if _, err := netip.ParseAddr(dest); err == nil {
		return "", ""
	}
	name, domain, _ = strings.Cut(dest, ".")
	return name, domain
}

func ShortName(dest string) string {
	name, _ := SplitName(dest)
	return name
}

func Digits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
