package parse

import (
	"strings"
	"testing"
)

func TestSerialOfLink(t *testing.T) {
	disks := []DiskSerial{{"sda", "WD-WCC7K4LJ9Z2F", "0x50014ee2b5d1c8a1"}, {"sdb", "AB 123", ""}}
	for link, want := range map[string]string{
		"wwn-0x50014ee2b5d1c8a1-part1":                   "WD-WCC7K4LJ9Z2F",
		"scsi-350014ee2b5d1c8a1":                         "WD-WCC7K4LJ9Z2F",
		"usb-JMicron_Generic_AB_123-0:0-part2":           "AB 123",
		"nvme-Samsung_SSD_980_1TB_S649NX0T12345_1-part3": "S649NX0T12345",
		"wwn-0x5000c500a1b2c3d4":                         "",
		"nvme-eui.0025385991b00001":                      "",
		"sda1":                                           "",
	} {
		if got := SerialOfLink(disks, link); got != want {
			t.Errorf("%s: got %q, want %q", link, got, want)
		}
	}
}

func TestLinkedTemplatesHaveNoSize(t *testing.T) {
	listing, notes, err := ParseTemplateFiles([]byte("l 9 1795746660 +0100 /var/lib/vz/template/cache\n" +
		"l 20 1795746660 +0100 /var/lib/vz/template/iso/latest.iso\n"))
	want := TemplateFile{Content: "iso", Name: "latest.iso"}
	if err != nil || len(notes) > 0 || !listing.Linked || len(listing.Files) != 1 || listing.Files[0] != want {
		t.Errorf("got %+v, %v, %v", listing, notes, err)
	}
}

func FuzzSensors(f *testing.F) {
	f.Add([]byte("/sys/devices/platform/a/name:x\n/sys/devices/platform/a/temp1_input:41000\n/sys/devices/platform/a/fan1_input:0\n"))
	f.Add([]byte("/sys/bus/pci/drivers/amdgpu/0000:03:00.0/gpu_busy_percent:101\n/sys/bus/pci/drivers/amdgpu/0000:03:00.0/hwmon/hwmon1/power1_input:9\n"))
	f.Fuzz(func(t *testing.T, out []byte) {
		board, _, _ := BoardSensors(out)
		gpus, _, _ := GPUSensors(out)
		for _, s := range append(board, gpus...) {
			impossible := s.LoadRatio != nil && *s.LoadRatio > 1 || s.TemperatureC != nil && *s.TemperatureC > 125
			if impossible || s == (Sensor{Name: s.Name}) || strings.Contains(s.Name, "\n") {
				t.Errorf("%q gives %+v", out, s)
			}
		}
	})
}
