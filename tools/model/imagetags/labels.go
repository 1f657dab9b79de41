package imagetags

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// systemRelease has the forms of Ubuntu's label, Fedora's, openSUSE Leap's and Tumbleweed's.
	systemRelease = regexp.MustCompile(`^(\d\d\.(04|10)|\d\d|1[56]\.\d\.\d+\.\d+|20\d{6}\.\d+\.\d+)$`)
	baseVariant   = regexp.MustCompile(`\b(alpine|debian|slim|distroless|python|bullseye|bookworm|trixie)`)
)

// IsLabelOfBase reports whether a version label has the form of one that an image inherits: the release of a system,
// or a variant that the image's own reference does not name.
func IsLabelOfBase(label, reference string) bool {
	variants := baseVariant.FindAllString(label, -1)
	return systemRelease.MatchString(label) ||
		variants != nil && !slices.ContainsFunc(variants, func(variant string) bool { return strings.Contains(reference, variant) })
}
