package parse

import (
	"bytes"
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

var nodeProcPaths = []string{
	"/proc/loadavg", "/proc/uptime", "/proc/meminfo", "/proc/stat", "/proc/sys/kernel/osrelease",
	"/proc/pressure/cpu", "/proc/pressure/io", "/proc/pressure/memory", "/proc/spl/kstat/zfs/arcstats",
	"/etc/timezone", "/etc/kernel/proxmox-boot-pin",
}

// NodeProc is what the kernel of a node tells. What a file that is missing there would tell
// is nil or empty.
type NodeProc struct {
	Load1, Load5, Load15 *float64
	Uptime               *float64 `key:"/proc/uptime"` // seconds
	Meminfo
	CPUs     int
	CPUTimes []CPUTimes
	Kernel   string `key:"/proc/sys/kernel/osrelease"` // the running one, as 6.17.4-2-pve
	Pressure
	Sustained Pressure // over five minutes
	ARC
	TimeZone     string `key:"/etc/timezone"`
	PinnedKernel string `key:"/etc/kernel/proxmox-boot-pin"` // that is booted whatever is installed
}

// Meminfo is memory in bytes. Available does not count the ZFS cache, which the
// kernel would give back.
type Meminfo struct {
	Total     *int64 `key:"MemTotal,size"`
	Available *int64 `key:"MemAvailable,size"`
	SwapTotal *int64 `key:"SwapTotal,size"`
	SwapFree  *int64 `key:"SwapFree,size"`
}

// Pressure is how much tasks waited for each resource: the percentage of the last 10
// seconds in which some, or all, did; nil where the kernel does not tell it.
type Pressure struct {
	CPUSome *float64 `json:"cpu_some_percent,omitempty" key:"pressurecpusome"`
	CPUFull *float64 `json:"cpu_full_percent,omitempty" key:"pressurecpufull"`
	IOSome  *float64 `json:"io_some_percent,omitempty" key:"pressureiosome"`
	IOFull  *float64 `json:"io_full_percent,omitempty" key:"pressureiofull"`
	MemSome *float64 `json:"memory_some_percent,omitempty" key:"pressurememorysome"`
	MemFull *float64 `json:"memory_full_percent,omitempty" key:"pressurememoryfull"`
}

// ARC is the ZFS cache in bytes: its size now, nil without ZFS, and the bounds between which
// it can shrink and grow.
type ARC struct {
	Size *int64 `key:"size"`
	Min  *int64 `key:"c_min"`
	Max  *int64 `key:"c_max"`
}

// ParseNodeProc reads the form node-proc. Notes name the files whose text could not be
// read. Printed by tail -v of the kernel's files, Linux 5.10 to 6.18:
//
//	==> /proc/loadavg <==
//	3.12 13.29 22.68 4/173 6304
func ParseNodeProc(out []byte) (*NodeProc, []Note, error) {
	files, err := Files(out, nodeProcPaths)
	if err != nil {
		return nil, nil, err
	}
	if len(files) == 0 {
		return nil, nil, errors.New("node-proc: expected /proc/loadavg and others, got nothing")
	}
	var p NodeProc
	return &p, readFiles(files, nodeProcPaths, p.read), nil
}

func (p *NodeProc) read(path, text string) bool {
	resource, isPressure := strings.CutPrefix(path, "/proc/pressure/")
	switch {
	case isPressure:
		return readPressure(&p.Pressure, &p.Sustained, resource, text)
	case path == "/proc/loadavg":
		f := append(strings.Fields(text), "", "")
		return set(&p.Load1, parseFloat(f[0])) && set(&p.Load5, parseFloat(f[1])) && set(&p.Load15, parseFloat(f[2]))
	case path == "/proc/stat": // "cpu  1 2 3 …" is the sum, then one line a CPU, and others
		p.CPUs = strings.Count(text, "\ncpu")
		p.CPUTimes = cpuTimes(text)
		return strings.HasPrefix(text, "cpu ")
	case path == "/proc/meminfo", strings.HasSuffix(path, "/arcstats"):
		return fillCounters(p, text)
	}
	ok, _ := setField(p, path, firstWord(text))
	return ok
}

// fillCounters stores lines such as "MemTotal:  24683620 kB", "size 4 103079215104" and
// "oom_kill 0" in the fields that name their keys, and reports whether there was one.
func fillCounters(to any, text string) bool {
	found := false
	for line := range strings.Lines(text) {
		if f := strings.Fields(strings.Replace(line, " kB", "K", 1)); len(f) > 1 {
			ok, known := setField(to, strings.TrimSuffix(f[0], ":"), f[len(f)-1])
			found = found || ok && known
		}
	}
	return found
}

// readPressure reads "some avg10=38.47 avg60=35.79 avg300=70.58 total=3388402435" of cpu, io or
// memory: the averages of ten seconds and of five minutes.
func readPressure(recent, sustained *Pressure, resource, text string) bool {
	some := false
	for line := range strings.Lines(text) {
		kind, rest, _ := strings.Cut(line, " avg10=")
		ok, known := setField(recent, "pressure"+resource+kind, firstWord(rest))
		if _, average, found := strings.Cut(rest, " avg300="); found {
			setField(sustained, "pressure"+resource+kind, firstWord(average))
		}
		some = some || ok && known && kind == "some"
	}
	return some
}

// Clock reads the form clock: the node's time, in the zone it has now. Printed by date
// +%s.%N%z of coreutils:
//
//	1795970999.123456789+0100
func Clock(out []byte) (time.Time, error) {
	m := clockText.FindSubmatch(bytes.TrimSpace(out))
	if m == nil {
		return time.Time{}, errors.New("clock: expected SECONDS.NANOSECONDS+HHMM")
	}
	zone, err := time.Parse("-0700", string(m[3]))
	_, offset := zone.Zone()
	return time.Unix(*parseInt(string(m[1])), *parseInt(string(m[2]))).In(time.FixedZone("", offset)), err
}

var clockText = regexp.MustCompile(`^(\d{1,18})\.(\d{9})([+-]\d{4})$`)

// Stamp is when a file was last changed, in unix seconds.
type Stamp struct {
	Path     string
	Modified int64
}

// Stamps reads the form stamps, in the order of the output. A file that is missing has
// no stamp. Printed by stat --format=%Y:%s:%n of coreutils:
//
//	1795900000:29810:/var/lib/pve-manager/pkgupdates
func Stamps(out []byte) ([]Stamp, []Note, error) {
	return eachMatch("stamps", "SECONDS:BYTES:PATH", out, stampLine, func(m []string) Stamp {
		return Stamp{Path: m[2], Modified: *parseInt(m[1])}
	})
}

var stampLine = regexp.MustCompile(`^(-?\d{1,18}):\d{1,18}:(/.*)$`)

// A Certificate is one of a node's certificates.
type Certificate struct {
	File     string // pve-root-ca.pem, pve-ssl.pem, pveproxy-ssl.pem
	NotAfter *time.Time
	DER      []byte
}

// StorageReason is something that pvestatd said while it looked at storages.
// Storage is empty when the message names none. Time is the unix second of the
// latest of equal messages.
type StorageReason struct {
	Storage string
	Text    string
	Time    int64
}

// StorageReasons reads the form storage-reasons, the latest first, equal messages once.
// Printed by journalctl --output=short-unix of systemd 247 to 257:
//
//	1795970990.123456 pve1 pvestatd[1234]: storage 'nas-nfs' is not online
func StorageReasons(out []byte) ([]StorageReason, []Note, error) {
	messages, notes, err := pvestatdMessages(out)
	reasons := map[string]StorageReason{} // by text
	for _, r := range messages {
		if r.Time > reasons[r.Text].Time && r.Text != "" {
			reasons[r.Text] = r
		}
	}
	list := slices.AppendSeq([]StorageReason{}, maps.Values(reasons))
	sortRows(list, func(a, b StorageReason) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), strings.Compare(a.Text, b.Text))
	})
	return list, notes, err
}

// pvestatdMessages returns every message in the output of storage-reasons.
func pvestatdMessages(out []byte) (messages []StorageReason, notes []Note, err error) {
	notes, err = checkLines("storage reasons", "SECONDS HOST PROGRAM: TEXT", out, func(line string) bool {
		m := journalLine.FindStringSubmatch(line)
		if m == nil { // the journal's own remarks, and the further lines of a long message
			return strings.HasPrefix(line, "-- ") || line[0] == ' ' || line[0] == '\t'
		}
		r := StorageReason{Text: m[2], Time: *parseInt(m[1])}
		if named := namedStorage.FindStringSubmatch(r.Text); named != nil {
			r.Storage = named[1] + named[2]
		}
		messages = append(messages, r)
		return true
	})
	return messages, notes, err
}

var (
	journalLine = regexp.MustCompile(`^(\d{1,18})(?:\.\d*)? +\S+ +\S*:(?: +(.*))?$`)
	// namedStorage finds the storage in messages such as "storage 'x' is not online"
	// and "x: error fetching datastores - …".
	namedStorage = regexp.MustCompile(`storage '([A-Za-z][\w.-]*)'|^([A-Za-z][\w.-]*): (?:error fetching|Cannot find datastore)`)
)
