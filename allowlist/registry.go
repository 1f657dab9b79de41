package allowlist

import (
	"slices"
	"strings"
)

// RegistryNamed returns the permitted registry for the first part of an image's name.
func RegistryNamed(name string) (Registry, bool) {
	for _, r := range registries {
		if slices.Contains(strings.Fields(r.Names), name) {
			return r, true
		}
	}
	return Registry{}, false
}
