package judge

import (
	"slices"
	"strings"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// leadingOptions come first in a property string, in this order.
var leadingOptions = []string{"enabled", "cputype", "path", "name", "type", "flags", "order", "up"}

// unnamedOptions are conventionally written without their name.
var unnamedOptions = []string{"enabled", "cputype", "path"}

// x86CPUType returns the CPU type that an x86 VM sets, or else the one that Proxmox gives it.
func x86CPUType(config *parse.GuestConfig) string {
	if config.Current.CPUType != "" {
		return config.Current.CPUType
	}
	if kvm, _ := config.OptionsOf("kvm"); len(kvm) > 0 && !parse.IsOn(kvm, "enabled") {
		return "qemu64"
	}
	return "kvm64"
}

// setOptions suggests changing options of a guest's setting, such as the gid of dev0. pct set
// and qm set replace the whole property string, so the command repeats every other option. If
// those are not all known, the remedy's commands are withheld.
func setOptions(config *parse.GuestConfig, key string, changes ...parse.Option) Command {
	return guestTool("set", "--"+key, propertyWith(config, key, changes...))
}

// propertyWith returns a setting's value after changes, or "" if it cannot be built exactly.
func propertyWith(config *parse.GuestConfig, key string, changes ...parse.Option) string {
	options, whole := config.OptionsOf(key)
	if !whole || slices.ContainsFunc(options, func(o parse.Option) bool { return o.Key == "" }) {
		return ""
	}
	for _, change := range changes {
		options = slices.DeleteFunc(options, func(o parse.Option) bool { return o.Key == change.Key })
	}
	options = append(options, changes...)
	// The earlier in the list, the higher; other options are lowest.
	precedence := func(o parse.Option) int {
		if i := slices.Index(leadingOptions, o.Key); i >= 0 {
			return len(leadingOptions) - i
		}
		return 0
	}
	show.Sort(options, func(a, b parse.Option) int { return precedence(b) - precedence(a) })
	return strings.Join(show.Each(options, func(o parse.Option) string {
		if slices.Contains(unnamedOptions, o.Key) && !strings.Contains(o.Value, "=") {
			return o.Value
		}
		return o.Key + "=" + o.Value
	}), ",")
}
