package parse

import (
	"regexp"
	"strings"
)

// A DiskSerial identifies a disk independently of its kernel name.
type DiskSerial struct {
	Name   string `key:"name"`
	Serial string `key:"serial"`
	WWN    string `key:"wwn"`
}

// DiskSerials parses disk-serials (util-linux 2.33 and later). It leaves out devices without a
// serial number.
//
//	{"blockdevices":[{"name":"sda","serial":"WD-WCC7K4LJ9Z2F","wwn":"0x50014ee2b5d1c8a1"}]}
func DiskSerials(out []byte) ([]DiskSerial, []Note, error) {
	o, err := jsonOne("disk serials", out, "blockdevices")
	if err != nil {
		return nil, nil, err
	}
	disks := fillRows(o.objects("blockdevices"), func(d *DiskSerial, _ jsonObject) bool {
		d.Serial = strings.TrimSpace(d.Serial)
		return d.Serial != ""
	})
	return disks, *o.notes, nil
}

var (
	kernelPartition = regexp.MustCompile(`^(?:([hsv]d[a-z]+)\d*|(nvme\d+n\d+)(?:p\d+)?)$`)
	linkSuffix      = regexp.MustCompile(`(?:_\d{1,2}|-\d+:\d+)?(?:-part\d+)?$`) // namespace or LUN, and partition
	linkWithSerial  = regexp.MustCompile(`^(?:ata|nvme)-.+_([A-Za-z0-9-]{6,})$`)
)

// SerialOfDevice returns the serial number of the disk that holds a device such as sdb1, or "".
func SerialOfDevice(disks []DiskSerial, device string) string {
	if m := kernelPartition.FindStringSubmatch(device); m != nil {
		device = m[1] + m[2]
	}
	for _, d := range disks {
		if d.Name == device {
			return d.Serial
		}
	}
	return ""
}

// SerialOfLink returns the serial number of the disk with a name in /dev/disk/by-id, or "". The
// name of an ATA or NVMe disk ends in it, so it is known even if the disk is gone.
func SerialOfLink(disks []DiskSerial, link string) string {
	link = linkSuffix.ReplaceAllString(link, "")
	for _, d := range disks {
		byWWN := d.WWN != "" && strings.HasSuffix(link, strings.TrimPrefix(d.WWN, "0x"))
		if byWWN || strings.HasSuffix(link, "_"+strings.ReplaceAll(d.Serial, " ", "_")) {
			return d.Serial
		}
	}
	if m := linkWithSerial.FindStringSubmatch(link); m != nil {
		return m[1]
	}
	return ""
}
