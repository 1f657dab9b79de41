package profiles

import (
	"cmp"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// assignments returns the settings that are not empty.
func (vm VM) assignments() (all []assignment) {
	for _, a := range []assignment{
		{key: "destination", value: vm.Destination}, {key: "ssh_user", value: vm.SSHUser},
		{key: "identity_file", value: vm.IdentityFile}, {key: "become", value: cmp.Or(vm.Become, "none")},
		{key: "host_key", value: vm.HostKey},
	} {
		if a.value != "" {
			a.value, _ = quoteTOML(a.value) // strings always encode
			all = append(all, a)
		}
	}
	return all
}

func (vm VM) inlineTable() string {
	var pairs []string
	for _, a := range vm.assignments() {
		pairs = append(pairs, a.key+" = "+a.value)
	}
	return "{ " + strings.Join(pairs, ", ") + " }"
}

// assignVM changes a VM's entry where it is. A new one gets a line and no heading, because keys that the
// owner appends to the file would fall under that heading.
func assignVM(text, profile string, vm VM) (edited string, ok bool) {
	path := []string{"profiles", profile, "vms", vm.Key()}
	edited = text
	for _, a := range vm.assignments() {
		edited, ok = assign(edited, path, a)
	}
	if !ok {
		edited, ok = assign(text, path[:3], assignment{key: dotted(path[3:]), value: vm.inlineTable()})
	}
	if !ok {
		edited, ok = assign(text, path[:2], assignment{key: dotted(path[2:]), value: vm.inlineTable()})
	}
	return edited, ok && toml.Unmarshal([]byte(edited), new(looseConfig)) == nil // an inline vms cannot be extended
}
