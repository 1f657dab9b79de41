package facts

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/internal/decode/machine"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func guestWith(t *testing.T, kind, config string) Guest {
	parsed, err := parse.GuestConfigFile(kind, "pve1", 100, []byte(config))
	if err != nil {
		t.Fatal(err)
	}
	return Guest{Who: kind, GuestSettings: parsed.Current}
}

func TestWhoHasEachDevice(t *testing.T) {
	hardware := Hardware{
		Node:     "pve1",
		PCI:      []parse.PCIDevice{{Address: "0000:00:02.0"}, {Address: "0000:01:00.0"}, {Address: "0000:01:00.1"}, {Address: "0000:02:00.0"}},
		USB:      parse.NodeHardware{USB: []string{"1-2", "10c4:ea60", "1-3", "1a86:7523", "1-2", "10c4:ea60"}},
		Paths:    []string{"/dev/net/tun"},
		GPUFiles: map[string][]string{"0000:00:02.0": {"/dev/dri/renderD128"}},
		Mappings: []parse.ResourceMapping{{Kind: "pci", ID: "hba", Entries: parse.MappingEntries{{Node: "pve2", Path: "0000:00:02.0"}, {Node: "pve1", Path: "0000:02:00.0"}}}},
		Read:     map[Bus]bool{PCI: true, DeviceFile: true},
	}
	devices := hardware.Devices([]Guest{
		guestWith(t, "qemu", "hostpci0: 01:00,pcie=1\nhostpci1: mapping=hba\nhostpci2: 0000:09:00.0\nusb0: host=10C4:EA60\nusb1: host=1-3\nusb2: spice\nusb3: host=4-4\nserial0: socket\n"),
		guestWith(t, "lxc", "dev0: /dev/net/tun\nlxc.mount.entry: /dev/dri dev/dri none\n"),
	})
	want := []string{
		"0000:00:02.0 [lxc as lxc.mount.entry]", "0000:01:00.0 [qemu as hostpci0]", "0000:01:00.1 [qemu as hostpci0]",
		"0000:02:00.0 [qemu as hostpci1]", "1-2 [qemu as usb0]", "1-3 [qemu as usb1]", "0000:09:00.0 [qemu as hostpci2] missing",
		"4-4 [qemu as usb3]", // the list of USB devices was not complete
		"/dev/net/tun [lxc as dev0]",
	}
	got := show.Each(devices, func(d Device) string { return fmt.Sprint(d.Address, " ", d.Guests, show.If(d.Missing, " missing")) })
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestGuestsOfAVLAN(t *testing.T) {
	guest := guestWith(t, "lxc", "net0: bridge=vmbr0\nnet1: bridge=vmbr0,tag=20\nnet2: bridge=vmbr1,trunks=5;10-30\nnet3: bridge=iot\nnet4: bridge=vmbr0,tag=2\n")
	segments := Segments([]Guest{guest}, []machine.Link{{Name: "eno1.20", VLAN: 20, PortOf: "iot"}})
	got := fmt.Sprint(show.Only(segments, func(s Segment) bool { return s.Carries(20) }))
	if want := "[{iot 20 [] [lxc]} {vmbr0 20 [] [lxc]} {vmbr1 0 [5 10-30] [lxc]}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
