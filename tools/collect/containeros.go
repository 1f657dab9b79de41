package collect

import (
	"slices"

	"pvelens/tools/parse"
)

// linkedOSTypes are the container types whose only release file is behind a symlink.
var linkedOSTypes = []string{"centos", "fedora", "opensuse"}

// ReadLinkedOSRelease reads /usr/lib/os-release of a running container, for the types that
// ReadSystem cannot identify. For any other guest it returns the zero value.
func ReadLinkedOSRelease(s *Session, e *Entry, p *Place) (parse.OSRelease, error) {
	if p.Type != "lxc" || p.Config == nil || !slices.Contains(linkedOSTypes, p.Config.Current.OSType) {
		return parse.OSRelease{}, nil
	}
	pid, _, err := findInits(s, e, p.VMID)
	if err != nil {
		return parse.OSRelease{}, err
	}
	all, err := hearInBatch(s, e, "lxc-os-release", parse.ReadGuestSystems, []string{pid}, pid, p.VMID)
	return all.ByInit[pid].OS, err
}
