package stackfiles

import (
	"slices"
	"strings"
)

// keywords counts the keys that composeKeywords has found in a file. They include those in a text of several lines.
type keywords struct {
	ports, addresses int
	references       map[ReferenceKind]int
	// usualEnvFiles counts "env_file: .env".
	usualEnvFiles int

	hasServices, hasVariables, hasProfiles, definesLAN bool
}

func keywordsIn(lines []string) keywords {
	found := keywords{references: map[ReferenceKind]int{}}
	const variable = "${"
	found.hasVariables = slices.Contains(lines, variable)
	lines = slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return line == variable })
	margin := func(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
	top := 0 // the margin of the sections
	if len(lines) > 0 {
		top = margin(lines[0])
	}
	for _, line := range lines {
		top = min(top, margin(line))
	}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ":")
		switch key := strings.TrimFunc(name, func(r rune) bool { return r < 'a' || r > 'z' }); key {
		case "services":
			found.hasServices = found.hasServices || margin(line) == top
		case "ports":
			found.ports++
		case "ipv4_address":
			found.addresses++
		case "profiles":
			found.hasProfiles = true
		case "driver":
			found.definesLAN = true
		case string(Included):
			if margin(line) == top {
				found.references[Included]++
			}
		case string(EnvFile):
			found.references[EnvFile]++
			if value != "" {
				found.usualEnvFiles++
			}
		case string(Extended), string(LabelFile):
			found.references[ReferenceKind(key)]++
		}
	}
	return found
}

// outsideTexts is for a file that the filter has understood. A scan of such a file meets all its keys, so any further
// keyword is in a text. Only that for ports may refuse it, if a line of a text looks like a section.
func (k keywords) outsideTexts(p Project, hasClaims bool) keywords {
	mayClaim := func(s Service) bool {
		return !s.Ports.IsKnown || !s.Addresses.IsKnown || len(s.Ports.Value)+len(s.Addresses.Value) > 0
	}
	if hasClaims || !slices.ContainsFunc(p.Services.Value, mayClaim) {
		k.ports, k.addresses = 0, 0
	}
	k.references, k.usualEnvFiles = nil, 0
	return k
}
