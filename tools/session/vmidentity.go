package session

import (
	"errors"
	"regexp"
	"slices"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

const IdentityCommand = "host-macs"

// An Identity says which guest an SSH destination is. A clone keeps the host name, host keys and
// machine ID of its original, but Proxmox VE gives it new MAC addresses.
type Identity struct {
	MACs []string // in lower case
}

var macLine = regexp.MustCompile(`(?m)^[0-9a-f]{2}(:[0-9a-f]{2}){5}$`)

// ParseIdentity parses the output of host-macs.
func ParseIdentity(out []byte) (Identity, []parse.Note, error) {
	macs := macLine.FindAllString(string(out), -1)
	if macs == nil {
		return Identity{}, nil, errors.New("it lists no network interface")
	}
	return Identity{macs}, nil, nil
}

func (id Identity) Matches(g Guest) bool {
	return slices.ContainsFunc(g.MACs(), func(mac string) bool { return slices.Contains(id.MACs, mac) })
}

// mismatch returns nil if the machine is the guest, and can be no other guest that runs.
func (id Identity) mismatch(guests []Guest, p Guest) error {
	const checkDestination = "correct the destination in the profile"
	others := show.Only(guests, func(other Guest) bool {
		return other.Subject() != p.Subject() && other.Status != model.Stopped && !other.Template && id.Matches(other)
	})
	switch {
	case id.Matches(p) && len(others) == 0:
		return nil
	case id.Matches(p):
		return Errorf(show.Config, "the destination could also be %s, which has the same MAC address", others[0].Who()).
			WithHint("give one of the two guests another MAC address")
	case len(others) > 0:
		return Errorf(show.Config, "the destination is another machine, %s", others[0].Who()).WithHint(checkDestination)
	case len(p.MACs()) == 0:
		return Errorf(show.Config, "the destination cannot be identified, because the guest has no virtual network device").
			WithHint("add a network device to the guest; it can stay disconnected")
	}
	return Errorf(show.Config, "the destination is another machine, without the MAC address %s", show.ID(p.MACs()[0])).
		WithHint(checkDestination)
}
