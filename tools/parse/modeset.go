package parse

import (
	"regexp"
	"slices"
)

// ModesetOptions are the kernel options that turn GPU drivers off.
type ModesetOptions []string

var modesetOption = regexp.MustCompile(`^(nomodeset|\w+\.modeset=0)$`)

// ReadModesetOptions parses modeset-options, which prints one option a line.
func ReadModesetOptions(out []byte) (ModesetOptions, []Note, error) {
	var options ModesetOptions
	notes, err := checkLines("modeset options", "a kernel option", out, func(line string) bool {
		known := modesetOption.MatchString(line)
		if known {
			options = append(options, line)
		}
		return known
	})
	return options, notes, err
}

// Disabling returns the option that turns a driver off, or "".
func (o ModesetOptions) Disabling(driver string) string {
	for _, option := range []string{"nomodeset", driver + ".modeset=0"} {
		if IsModesetDriver(driver) && slices.Contains(o, option) {
			return option
		}
	}
	return ""
}

// IsModesetDriver reports whether a driver refuses its GPUs without kernel mode setting.
// NVIDIA's own driver does not.
func IsModesetDriver(driver string) bool {
	return slices.Contains([]string{"amdgpu", "radeon", "i915", "xe", "nouveau"}, driver)
}
