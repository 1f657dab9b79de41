package lxc

import (
	"slices"

	"pvelens/tools/collect/batches"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/parse"
	"pvelens/tools/session"
)

// linkedOSTypes are the container types whose only release file is behind a symlink.
var linkedOSTypes = []string{"centos", "fedora", "opensuse"}

// ReadLinkedOSRelease reads /usr/lib/os-release of a running container, for the types that
// ReadSystem cannot identify. For any other guest it returns the zero value.
func ReadLinkedOSRelease(s *session.Session, e *session.Entry, p *inventory.Place) (parse.OSRelease, error) {
	if p.Type != "lxc" || p.Config == nil || !slices.Contains(linkedOSTypes, p.Config.Current.OSType) {
		return parse.OSRelease{}, nil
	}
	pid, _, err := FindInits(s, e, p.VMID)
	if err != nil {
		return parse.OSRelease{}, err
	}
	all, err := batches.HearInBatch(s, e, "lxc-os-release", parse.ReadGuestSystems, []string{pid}, pid, p.VMID)
	return all.ByInit[pid].OS, err
}
