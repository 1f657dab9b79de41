package networks

import (
	"strings"
	"testing"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// After a node's reboot many VMs start at once: none of them is called stopped.
func TestManyGuestsThatStart(t *testing.T) {
	var nics []*DynamicNIC
	for vmid := 101; vmid < 121; vmid++ {
		nics = append(nics, &DynamicNIC{Place: &inventory.Place{Guest: model.Guest{VMID: vmid, Type: "qemu", Status: model.Running}}, Nic: parse.GuestNIC{Key: "net0"}})
	}
	if text := strings.Join(StoppedText(nics), "\n"); !strings.Contains(text, "120") || strings.Contains(text, "stopped") {
		t.Error(text)
	}
}
