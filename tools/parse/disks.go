package parse

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

type SMART struct {
	Asleep     bool // not woken to be asked: everything else is unknown
	Unreadable bool // smartctl could not open it or read its identity
	Hidden     bool // unreadable since a RAID controller or a USB bridge stands before it
	// NoResponse is smartctl's error for a disk that accepts no commands at all.
	NoResponse string

	Health   DiskHealth
	Reasons  []string // why it failed, in words of our own; [] unless Health is failed
	OnlyWear bool     // failed, and the rated writes being used up is the only reason
	OnlyHeat bool     // failed, and its temperature is the only reason

	WearLeft       *int   // percent of the rated life, 0..100
	PercentageUsed *int   `key:"percentage_used"`           // NVMe, SCSI: may exceed 100
	Spare          *int   `key:"available_spare"`           // NVMe: percent of the spare blocks that is left
	SpareLimit     *int   `key:"available_spare_threshold"` // NVMe: below this it fails
	MediaErrors    *int64 `key:"media_errors"`              // NVMe; ATA: pending or unreadable sectors or reported errors, the largest; SCSI: uncorrected errors
	CriticalBits   *int64 `key:"critical_warning"`          // NVMe: the critical warning as a bit mask
	Temperature    *int64 `key:"temperature,positive"`      // °C
	PowerOnHours   *int64 `key:"power_on_hours"`
	Reallocated    *int64 // ATA: sectors; SCSI: grown defects
	FailingNow     []string

	LinkErrors *int64 // ATA: transfers that failed their CRC check; the count never resets
	SCSI       bool   // a SAS or SCSI disk
	Spins      bool   // a hard disk, going by its attributes
}

// A DiskHealth is a disk's own verdict about itself. Unknown behind a RAID
// controller or on USB is normal.
type DiskHealth string

const (
	DiskUnknown DiskHealth = "unknown"
	DiskGood    DiskHealth = "good"
	DiskFailed  DiskHealth = "failed"
)

// criticalWarnings are the bits of NVMe's critical warning, from the lowest.
var criticalWarnings = []string{
	"available spare is below the threshold", "temperature is outside the allowed range", "reliability is degraded",
	"the disk is read-only", "volatile memory backup failed", "persistent memory is read-only",
}

const (
	heatBit = 2 // the temperature is beyond its limit
	wearBit = 4 // reliability is degraded
)

// Smart reads smartctl -n standby -H -A -j (smartmontools 7.2 to 7.5), which without
// -i tells no serial number. The exit
// status, which is also in the output, is a bit mask; only its first two bits mean that
// the disk was not read.
//
//	{"smartctl":{"exit_status":8,…},"device":{"name":"/dev/nvme0n1","protocol":"NVMe"},"smart_status":{"passed":false,"nvme":{"value":4}},"nvme_smart_health_information_log":{"critical_warning":4,"available_spare":100,"available_spare_threshold":10,"percentage_used":103,"media_errors":0,…}}
func Smart(out []byte) (SMART, []Note, error) {
	s := SMART{Health: DiskUnknown, Reasons: []string{}, FailingNow: []string{}}
	o, err := jsonOne("smartctl", out, "smartctl")
	if err != nil {
		return s, nil, err
	}
	said := ""
	for _, m := range o.in("smartctl").objects("messages") {
		said += m.text("string") + "\n"
	}
	exit := *cmp.Or(o.integer("smartctl.exit_status"), new(int64(0)))
	mode := o.text("power_mode.ata_string") + o.text("power_mode.scsi_string")
	if exit == 2 && strings.Contains(strings.ToUpper(mode), "STANDBY") || isAsleep.MatchString(said) {
		s.Asleep = true
		return s, *o.notes, nil
	}
	s.Unreadable = exit&3 != 0
	s.Hidden = s.Unreadable && wantsType.MatchString(said)
	if m := noResponse.FindStringSubmatch(said); m != nil {
		s.NoResponse = cmp.Or(m[1], m[2])
	}
	s.read(o)
	return s, *o.notes, nil
}

var (
	isAsleep = regexp.MustCompile(`(?i)device is in .*(standby|sleep)`)
	// wantsType is how smartctl asks for a device type with -d. Of a disk that dies it has an
	// error of its own.
	wantsType = regexp.MustCompile(`(?i)unable to detect device type|unknown usb bridge|'-d `)
	// noResponse leaves out a failed ATA identification, which working USB enclosures also cause.
	noResponse = regexp.MustCompile(`(?m)^(?:` +
		`Smartctl open device: .* failed: (INQUIRY failed|No such device or address)|` +
		`Read NVMe Identify Controller failed: NVME_IOCTL_ADMIN_CMD: (Input/output error|No such device))$`)
)

func (s *SMART) read(o jsonObject) {
	switch o.text("smart_status.passed") {
	case "true":
		s.Health = DiskGood
	case "false":
		s.Health = DiskFailed
	}
	o.in("nvme_smart_health_information_log").fill(s)
	s.Temperature = cmp.Or(positive(o.integer("temperature.current")), s.Temperature)
	s.PowerOnHours = cmp.Or(o.integer("power_on_time.hours"), s.PowerOnHours)
	s.readATA(o)
	s.readSCSI(o)
	// endurance_used: 7.4 and later, every protocol
	s.PercentageUsed = cmp.Or(s.PercentageUsed, o.small("endurance_used.current_percent"))
	if s.PercentageUsed != nil {
		s.WearLeft = new(max(0, 100-*s.PercentageUsed))
	}
	if s.Health == DiskFailed {
		s.explain(o.in("smart_status").in("scsi"))
	}
}

// wearAttributes are the attributes whose normalised value is the remaining life, in
// Proxmox's order of preference (pve-storage, Diskmanage.pm). That holds also for those
// named "Used". The last one is SanDisk's, which Proxmox does not read.
var wearAttributes = []string{
	"Media_Wearout_Indicator", "SSD_Life_Left", "Wear_Leveling_Count", "Perc_Write/Erase_Ct_BC",
	"Perc_Rated_Life_Remain", "Remaining_Lifetime_Perc", "Percent_Lifetime_Remain", "Lifetime_Left",
	"PCT_Life_Remaining", "Lifetime_Remaining", "Percent_Life_Remaining", "Percent_Lifetime_Used",
	"Perc_Rated_Life_Used", "Perc_Write/Erase_Count",
}

// wearRank returns the position of an attribute in wearAttributes, or -1.
func wearRank(name string) int {
	return slices.IndexFunc(wearAttributes, func(known string) bool { return strings.Contains(name, known) })
}

// Vendors reuse attribute numbers: on some SSDs 198 and 199 count the data read and written.
// An attribute counts errors only if smartctl's name for it agrees, or it has no name.
var (
	reallocatedName = regexp.MustCompile(`^$|Realloc|Bad_Bl|Retired|Retried_Blk`)
	mediaErrorName  = regexp.MustCompile(`^$|Unc|Pending|_UE_|Read_Failure|ECC_Error`)
)

func (s *SMART) readATA(o jsonObject) {
	bestRank := len(wearAttributes)
	for _, a := range o.in("ata_smart_attributes").objects("table") {
		name := a.text("name")
		count := rawCount(a)
		switch a.text("id") {
		case "3", "10", "193":
			s.Spins = s.Spins || slices.Contains([]string{"Spin_Up_Time", "Spin_Retry_Count", "Load_Cycle_Count"}, name)
		case "5":
			if reallocatedName.MatchString(name) {
				s.Reallocated = count
			}
		case "187", "197", "198":
			// The Crucial MX500 flips this attribute between 0 and 1 in normal operation.
			spurious := name == "Current_Pending_ECC_Cnt" && count != nil && *count == 1
			if mediaErrorName.MatchString(name) && !spurious {
				s.MediaErrors = larger(s.MediaErrors, count)
			}
		case "199":
			if strings.Contains(name, "CRC") {
				s.LinkErrors = count
			}
		}
		if rank := wearRank(name); rank >= 0 && rank < bestRank {
			if left := lifeLeft(a); left != nil {
				s.WearLeft = new(int(min(max(*left, 0), 100)))
				bestRank = rank
			}
		}
		if when := a.text("when_failed"); when == "now" {
			s.FailingNow = append(s.FailingNow, name)
		} else {
			a.want(when == "" || when == "past", "when_failed", "now, past or nothing")
		}
	}
}

// lifeLeft returns the remaining life, in percent, that a wear attribute reports.
func lifeLeft(a jsonObject) *int64 {
	switch a.text("id") {
	case "230":
		// WD's and SanDisk's normalised value counts up or never changes. The second byte of
		// the raw value is the percentage used.
		if raw := a.integer("raw.value"); raw != nil {
			return new(100 - *raw>>8&0xff)
		}
		return nil
	case "177", "233":
		// smartctl gives these numbers a wear name on every SSD that it does not know. All
		// zeros mean that the vendor does not normalise the attribute.
		defaultName := a.text("name") == "Wear_Leveling_Count" || a.text("name") == "Media_Wearout_Indicator"
		if defaultName && a.text("value") == "0" && a.text("worst") == "0" && a.text("thresh") == "0" {
			return nil
		}
	}
	return a.integer("value")
}

// FailingAttributes splits the attributes that are at or below their threshold into
// temperature and defects. Wear attributes are left out, because WearLeft covers them.
func (s SMART) FailingAttributes() (temperature, defects []string) {
	for _, name := range s.FailingNow {
		switch {
		case strings.Contains(name, "Temp"):
			temperature = append(temperature, name)
		case wearRank(name) < 0:
			defects = append(defects, name)
		}
	}
	return temperature, defects
}

// rawCount is an attribute that counts something. Disks pack more than one number into its
// six bytes; the text begins with the one that counts: {"value":12884901896,"string":"8 (3 0)"}.
func rawCount(a jsonObject) *int64 {
	return cmp.Or(parseInt(firstWord(a.text("raw.string"))), a.integer("raw.value"))
}

func (s *SMART) readSCSI(o jsonObject) {
	s.SCSI = o.text("device.protocol") == "SCSI"
	s.Spins = s.Spins || s.SCSI && o.integer("scsi_grown_defect_list") != nil && o.small("scsi_percentage_used_endurance_indicator") == nil
	s.PercentageUsed = cmp.Or(o.small("scsi_percentage_used_endurance_indicator"), s.PercentageUsed)
	s.Reallocated = cmp.Or(o.integer("scsi_grown_defect_list"), s.Reallocated)
	for _, counters := range o.in("scsi_error_counter_log").each() { // read, write, verify
		s.MediaErrors = larger(s.MediaErrors, counters.integer("total_uncorrected_errors"))
	}
}

func larger(a, b *int64) *int64 {
	if a == nil || b != nil && *b > *a {
		return b
	}
	return a
}

// explain finds the reasons of a failed verdict and whether wear is the only
// one: NVMe sets the reliability bit also when the rated writes are used up.
func (s *SMART) explain(scsi jsonObject) {
	if text := scsi.text("ie_string"); text != "" {
		s.Reasons = append(s.Reasons, text)
	}
	bits := *cmp.Or(s.CriticalBits, new(int64(0)))
	for i, text := range criticalWarnings {
		if bits&(1<<i) != 0 {
			s.Reasons = append(s.Reasons, text)
		}
	}
	usedUp := s.PercentageUsed != nil && *s.PercentageUsed >= 100
	if usedUp {
		s.Reasons = append(s.Reasons, fmt.Sprintf("rated endurance is used up (%d%%)", *s.PercentageUsed))
	}
	for _, name := range s.FailingNow {
		s.Reasons = append(s.Reasons, "attribute "+name+" is below its threshold")
	}
	if s.MediaErrors != nil && *s.MediaErrors > 0 {
		s.Reasons = append(s.Reasons, fmt.Sprintf("%d media errors", *s.MediaErrors))
	}
	s.OnlyHeat = len(s.Reasons) == 1 && (bits == heatBit || scsi.text("asc") == "11" && scsi.text("ascq") == "1")
	if s.MediaErrors == nil || *s.MediaErrors > 0 || s.Spare != nil && s.SpareLimit != nil && *s.Spare <= *s.SpareLimit {
		return
	}
	onlyWear := len(s.FailingNow) > 0 && !slices.ContainsFunc(s.FailingNow, func(name string) bool { return wearRank(name) < 0 })
	s.OnlyWear = bits == wearBit && usedUp || s.CriticalBits == nil && onlyWear
}

type PhysicalDisk struct {
	Path  string // /dev/nvme0n1
	Name  string // nvme0n1, as the smart form wants it; "" for a path of another shape
	Model string `key:"model"`
	Size  *int64 `key:"size,positive"` // bytes
}

var (
	// isDisk matches what Proxmox lists as a node's disks, and memory on the board (eMMC).
	isDisk    = regexp.MustCompile(`^([hsv]d[a-z]+|xvd[a-z]+|nvme[0-9]+n[0-9]+|mmcblk[0-9]+|cciss!c[0-9]+d[0-9]+)$`)
	smartDisk = regexp.MustCompile(`^(sd[a-z]{1,3}|nvme[0-9]{1,3}n[0-9]{1,3})$`)
)

// Disks reads lsblk --json --bytes --nodeps --output NAME,SIZE,MODEL (util-linux 2.33
// and later), which knows them from the kernel and from udev, by path:
//
//	{"blockdevices":[{"name":"nvme0n1","size":1000204886016,"model":"M1"},{"name":"zram0","size":0,"model":null}]}
//
// What is no disk of its own, such as dm-0, zd16 or sr0, is left out.
func Disks(out []byte) ([]PhysicalDisk, []Note, error) {
	o, err := jsonOne("disks", out, "blockdevices")
	if err != nil {
		return nil, nil, err
	}
	disks := fillRows(o.objects("blockdevices"), func(d *PhysicalDisk, o jsonObject) bool {
		name := o.text("name")
		d.Path, d.Name, d.Model = "/dev/"+name, smartDisk.FindString(name), strings.TrimSpace(strings.ReplaceAll(d.Model, "_", " "))
		return isDisk.MatchString(name)
	})
	sortRows(disks, func(a, b PhysicalDisk) int { return strings.Compare(a.Path, b.Path) })
	return disks, *o.notes, nil
}
