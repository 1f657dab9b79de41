package parse

import "strings"

// A Property is a setting whose value is a property string, as it is written.
type Property struct {
	Key, Value string
	Unreadable bool
}

// defaultOptions lists the settings that are kept as a [Property], each with the option whose
// name Proxmox lets one omit.
var defaultOptions = map[string]string{"agent": "enabled", "cpu": "cputype", "dev": "path", "kvm": "enabled", "net": "", "startup": "order"}

func defaultOption(key string) (name string, kept bool) {
	name, kept = defaultOptions[strings.TrimRight(key, "0123456789")]
	return name, kept
}

// OptionsOf returns every option of a current setting, in the order of the file, or none if it
// is not set. whole is false if the value was not kept or not understood.
func (g GuestConfig) OptionsOf(key string) (options []Option, whole bool) {
	name, whole := defaultOption(key)
	for _, p := range g.Properties {
		if p.Key == key { // the last line counts
			options, whole = splitOptions(p.Value, name), !p.Unreadable
		}
	}
	return options, whole
}
