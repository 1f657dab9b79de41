package userinput

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A GuestType is Proxmox's name for a kind of guest.
type GuestType string

// The guest types.
const (
	LXC  GuestType = "lxc"
	QEMU GuestType = "qemu"
)

// Type parses a guest type: lxc, ct, container, qemu, kvm or vm, or their plurals.
func Type(text string) (GuestType, bool) {
	switch strings.TrimSuffix(strings.ToLower(normalise(text)), "s") {
	case "lxc", "ct", "container":
		return LXC, true
	case "qemu", "kvm", "vm":
		return QEMU, true
	}
	return "", false
}

// A GuestRef identifies a guest. Fields that the input did not give are zero.
//
// Input such as vm102 is also a valid guest name, so it sets both Name and VMID. A guest
// with that name takes precedence, whatever its type.
type GuestRef struct {
	Cluster string
	Name    string
	VMID    int
	Type    GuestType
	Node    string // where the user expects the guest to be
}

const (
	minVMID = 100
	maxVMID = 999999999
)

var (
	// guestSuffixes matches the optional "(name)" and "on NODE", in either order.
	guestSuffixes = regexp.MustCompile(`(?i)^(.+?)(?: ?\(.*\))?(?: on (\S+))?(?: \(.*\))?$`)
	guestName     = regexp.MustCompile(`(?i)^(?:(.+?)/)??(?:(ct|lxc|vm|qemu|guest)[ :/])?([^/]+)$`)
	guestNumber   = regexp.MustCompile(`(?i)^(?:(.+?)/)??((?:(ct|lxc|container|vm|qemu|kvm|guest|vmid) ?[-_:/=]? ?)?#?(\d+))$`)
)

// Guest parses a name or a VMID: 101, CT101, ct:101, lxc/101, guest/101 or
// "CT 101 (pihole)". CLUSTER/ may precede it and "on NODE" may follow.
func Guest(text string) (GuestRef, error) {
	parts := guestSuffixes.FindStringSubmatch(normalise(text))
	if parts == nil {
		return GuestRef{}, errors.New("a guest is a VMID or a name, such as 101 or pihole")
	}
	id, node := parts[1], parts[2]
	numbered := guestNumber.FindStringSubmatch(id)
	if numbered == nil {
		return namedGuest(id, node)
	}
	cluster, literal, prefix, digits := numbered[1], numbered[2], numbered[3], numbered[4]
	ref := GuestRef{Cluster: cluster, Node: node}
	if prefix != "" && !strings.ContainsAny(literal, ":/=#") {
		ref.Name = literal
	}
	vmid, err := strconv.Atoi(digits)
	if err != nil || vmid < minVMID || vmid > maxVMID {
		if ref.Name != "" {
			return ref, nil
		}
		return GuestRef{}, fmt.Errorf("a VMID is a number from %d to %d", minVMID, maxVMID)
	}
	ref.VMID = vmid
	ref.Type, _ = Type(prefix)
	return ref, nil
}

// namedGuest parses a name, with an optional cluster and type before it.
func namedGuest(id, node string) (GuestRef, error) {
	parts := guestName.FindStringSubmatch(id)
	if parts == nil {
		return GuestRef{}, fmt.Errorf("%s needs a VMID or a name after the slash", quote(id))
	}
	guestType, _ := Type(parts[2])
	return GuestRef{Cluster: parts[1], Name: parts[3], Type: guestType, Node: node}, nil
}
