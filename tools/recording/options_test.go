package recording

import (
	"strings"
	"testing"
)

func TestProxmoxOptionsSurvive(t *testing.T) {
	const vm = "/etc/pve/nodes/pve1/qemu-server/101.conf:"
	for _, line := range []string{
		vm + "scsi0: local:vm-101-disk-0,aio=native,cache=writeback,detect_zeroes=0,iothread=1,iops_rd_max=500,size=32G",
		vm + "efidisk0: local:vm-101-disk-1,efitype=4m,pre-enrolled-keys=1",
		vm + "hostpci0: 0000:01:00,rombar=0",
		vm + "mp0: local:vm-101-disk-2,mountoptions=noatime;lazytime",
		vm + "ostype: win11",
		vm + "vga: qxl2,clipboard=vnc",
		vm + "tablet: 0",
		"/etc/pve/storage.cfg:\tpreallocation falloc",
		"/etc/vzdump.conf:bwlimit: 5000",
	} {
		if got := Renamer("a key")(line); got != line {
			t.Errorf("%s became %s", line, got)
		}
	}
}

func TestOptionWordsAreReplacedElsewhere(t *testing.T) {
	for text, gone := range map[string]string{
		"101.conf:hostname: gentoo":       "gentoo",
		"101.conf:name: tablet":           "tablet",
		"101.conf:mp0: /srv/tablet,ro=1":  "tablet",
		"101.conf:ostype: alice":          "alice",
		"101.conf:mp0: /srv/a,alice=1":    "alice",
		"101.conf:mp0: a,cache=native;bo": "bo",
	} {
		if got := Renamer("a key")(text); strings.Contains(got, gone) {
			t.Errorf("%s became %s", text, got)
		}
	}
}
