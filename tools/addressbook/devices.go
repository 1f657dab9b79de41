package addressbook

import (
	"slices"

	"pvelens/tools/estate"
	"pvelens/tools/show"
)

// devices reserves the addresses of the devices that the profile lists, unless a node or guest has them.
func (b *Book) devices() {
	isMachine := func(h estate.Holder) bool { return h.Who != "" && h.Aside == "" }
	for _, device := range b.s.Profile.Devices {
		address := device.Address.Addr().Unmap()
		switch {
		case slices.ContainsFunc(b.holders[address], isMachine):
		case device.Name == "":
			b.reserve("profile", address, "a device in the profile")
		default:
			b.reserve("profile", address, "device %s in the profile", show.ID(device.Name))
		}
	}
}
