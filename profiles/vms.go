package profiles

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A VM is an entry of vms: a virtual machine that is read over its own SSH.
type VM struct {
	// Cluster is the name of its cluster or standalone node, or "" if the key is only a VMID.
	Cluster     string
	VMID        int
	Destination string
	// SSHUser and Become are not inherited from the profile. An empty IdentityFile is.
	SSHUser, IdentityFile, Become string
	// HostKey is the fingerprint that this login accepts if known_hosts has no key for it.
	HostKey string
}

// Key returns the VM's key in vms.
func (vm VM) Key() string {
	return strings.TrimPrefix(vm.Cluster+"/"+strconv.Itoa(vm.VMID), "/")
}

// VM returns the entry for a guest. One that names the cluster wins over one that does not.
func (p *Profile) VM(cluster string, vmid int) (VM, bool) {
	for _, name := range []string{cluster, ""} {
		if i := slices.IndexFunc(p.VMs, func(vm VM) bool { return vm.VMID == vmid && strings.EqualFold(vm.Cluster, name) }); i >= 0 {
			return p.VMs[i], true
		}
	}
	return VM{}, false
}

// ForVM returns a copy of the profile with the VM's login, to resolve its destination and connect to it.
func (p *Profile) ForVM(vm VM) *Profile {
	own := *p
	own.SSHUser, own.Become = vm.SSHUser, cmp.Or(vm.Become, "none")
	own.IdentityFile = cmp.Or(vm.IdentityFile, p.IdentityFile)
	return &own
}

// ParseVM checks a key of vms and the settings of its table.
func ParseVM(key string, settings map[string]string) (VM, error) {
	parts := vmKeyShape.FindStringSubmatch(key)
	if parts == nil {
		return VM{}, errors.New(`the key must be a VMID, such as 110, or "CLUSTER/110"`)
	}
	vm := VM{Cluster: parts[1], Become: "none"}
	vm.VMID, _ = strconv.Atoi(parts[2]) // at most nine digits
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if err := vm.set(name, settings[name]); err != nil {
			return VM{}, err
		}
	}
	if vm.Destination == "" {
		return VM{}, errors.New("needs a destination")
	}
	return vm, nil
}

var vmKeyShape = regexp.MustCompile(`^(?:([A-Za-z0-9][A-Za-z0-9._-]{0,62})/)?([1-9][0-9]{2,8})$`)

var fingerprintShape = regexp.MustCompile(`^SHA256:[A-Za-z0-9+/]{43}$`)

func (vm *VM) set(name, value string) error {
	var isValid bool
	switch name {
	case "destination":
		d, err := parseDestination(value)
		if err != nil && value != "" {
			return err
		}
		vm.Destination, isValid = d.String(), err == nil
	case "ssh_user":
		vm.SSHUser, isValid = value, userShape.MatchString(value)
	case "identity_file":
		vm.IdentityFile, isValid = value, isConfigPath(value)
	case "host_key":
		vm.HostKey, isValid = value, fingerprintShape.MatchString(value)
	case "become":
		vm.Become = strings.ToLower(value)
		isValid = slices.Contains([]string{"none", "sudo", "gate"}, vm.Become)
	default:
		if forms[name] != "" {
			return fmt.Errorf("%s is a key of the whole profile; move it above this table", name)
		}
		return fmt.Errorf("unknown key %s", quoteName(name))
	}
	if !isValid {
		return fmt.Errorf("%s must be %s", name, forms[name])
	}
	return nil
}

func (c *checker) vms(tables map[string]looseTable, p *Profile) {
	if len(tables) > 0 && len(p.Nodes) == 0 {
		c.fail("vms", "needs nodes; without them, list the machine in docker_hosts")
	}
	for _, key := range slices.Sorted(maps.Keys(tables)) {
		settings := map[string]string{}
		for name, value := range tables[key] {
			settings[name], _ = value.(string) // no setting may be empty, so another type is refused
		}
		vm, err := ParseVM(key, settings)
		if err == nil {
			err = vm.conflict(p.VMs)
		}
		if err != nil && c.err == nil {
			c.err = c.doc.fail(append(c.at("vms"), key), "%v", err)
		}
		p.VMs = append(p.VMs, vm)
	}
}

func (vm VM) conflict(earlier []VM) error {
	for _, other := range earlier {
		switch {
		case strings.EqualFold(other.Key(), vm.Key()):
			return errors.New("is listed twice")
		case other.Destination == vm.Destination:
			return fmt.Errorf("%s is also the destination of VM %s", quoteName(vm.Destination), other.Key())
		}
	}
	return nil
}
