package parse

import (
	"regexp"
	"slices"
	"strings"
)

// LVM is a node's volume groups and thin pools.
type LVM struct {
	Groups  []VolumeGroup
	Pools   []ThinPool
	Volumes []LogicalVolume // without hidden ones
	// Duplicates are the names that LVM warned belong to several volume groups.
	Duplicates []string
	// Degraded are the RAID volumes with a failed disk that is still present, as GROUP/NAME.
	Degraded []string
	// Flagged are the volumes, also hidden ones, whose lv_attr is abnormal in a way that no other field shows.
	Flagged []LogicalVolume
}

// A LogicalVolume is one row of lvs. Pool is set for a thin volume.
type LogicalVolume struct {
	Group, Name, Pool, Attr string
	Size                    *int64
	DataUsed                *float64 // the allocated share of a thin volume, 0..1
}

// Active reports whether the state letter of lv_attr says that the volume can be used.
func (v LogicalVolume) Active() bool { return len(v.Attr) > 4 && v.Attr[4] == 'a' }

type VolumeGroup struct {
	Name    string
	Missing []string // disks that it lacks, where they were last: /dev/sdc, or ""
	Partial []string // volumes with a part on a disk that is gone, by name
}

// A ThinPool is one thin pool, or a VDO pool, which promises more than it has in the same
// way. It is full when its data or its metadata is.
type ThinPool struct {
	Group        string   `key:"vg_name"`
	Name         string   `key:"lv_name"`
	Size         *int64   `key:"lv_size"`          // bytes of data
	DataUsed     *float64 `key:"data_percent"`     // share, 0..1
	MetadataUsed *float64 `key:"metadata_percent"` // share, 0..1; says nothing about space used
	Trouble      PoolTrouble
	VirtualBytes int64 // sum of the thin volumes' sizes, without snapshots
}

// A PoolTrouble is the pool's own flag: the ninth letter of lv_attr, and the fifth where it
// is a c.
type PoolTrouble string

const (
	PoolFine             PoolTrouble = ""
	PoolOutOfData        PoolTrouble = "out of data space"
	PoolMetadataReadOnly PoolTrouble = "metadata is read-only"
	PoolFailed           PoolTrouble = "failed"
	PoolPartial          PoolTrouble = "a disk is missing"
	PoolNeedsCheck       PoolTrouble = "its metadata must be checked"
	PoolUnknown          PoolTrouble = "unknown"
)

var poolTroubles = map[byte]PoolTrouble{'-': PoolFine, 'D': PoolOutOfData, 'M': PoolMetadataReadOnly, 'F': PoolFailed, 'p': PoolPartial}

// LVs reads lvs --reportformat json --units b --nosuffix -a -o lv_name,vg_name,
// lv_attr,lv_size,pool_lv,data_percent,metadata_percent (lvm2 2.03). Numbers are text,
// "" is none; names in brackets are parts.
//
//	{"report":[{"lv":[{"lv_name":"data","vg_name":"pve","lv_attr":"twi-aotz--","lv_size":"343597383680","pool_lv":"","data_percent":"61.20","metadata_percent":"93.75"}]}]}
func LVs(out []byte) (LVM, []Note, error) {
	l := LVM{Groups: []VolumeGroup{}, Pools: []ThinPool{}}
	o, err := jsonOne("lvs", out, "report")
	if err != nil {
		return l, nil, err
	}
	thin := map[[2]string]int64{} // bytes by group and pool
	for _, report := range o.objects("report") {
		for _, lv := range report.objects("lv") {
			l.add(lv, thin)
		}
	}
	for _, said := range o.objects("log") {
		if name := namedIn(duplicateGroup, said.text("log_message")); name != "" {
			l.Duplicates = append(l.Duplicates, name)
		}
		if m := missingDisk.FindStringSubmatch(said.text("log_message")); m != nil {
			if g := l.group(m[1]); g != nil {
				g.Missing = append(g.Missing, m[2])
			}
		}
	}
	for i, p := range l.Pools {
		l.Pools[i].VirtualBytes = thin[[2]string{p.Group, p.Name}]
		if p.Trouble != PoolFine { // its volumes share its fate
			l.Flagged = slices.DeleteFunc(l.Flagged, func(v LogicalVolume) bool { return v.Group == p.Group && v.Pool == p.Name })
		}
	}
	return l, *o.notes, nil
}

func (l *LVM) group(name string) *VolumeGroup {
	for i := range l.Groups {
		if l.Groups[i].Name == name {
			return &l.Groups[i]
		}
	}
	return nil
}

// missingDisk is how lvm2 2.03 names a disk that a group lacks. Of a group without
// volumes there is no row, and nobody misses it.
var missingDisk = regexp.MustCompile(`^WARNING: VG (\S+) is missing PV \S+(?: \(last written to (/dev/\S+)\))?`)

var duplicateGroup = regexp.MustCompile(`^WARNING: VG name (\S+) is used by VGs`)

// DuplicateGroups returns the sorted names that belong to several volume groups. Versions of lvs
// that keep their warnings out of the report show it only by listing a volume twice.
func (l LVM) DuplicateGroups() []string {
	names := slices.Clone(l.Duplicates)
	seen := map[string]bool{}
	for _, v := range l.Volumes {
		path := v.Group + "/" + v.Name
		if seen[path] {
			names = append(names, v.Group)
		}
		seen[path] = true
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// The letters of lv_attr that raise no doubt about a volume.
const (
	plainStates = "a-hI"  // active, inactive, historical, or a snapshot that has overflowed
	plainHealth = "-wsRm" // RAID: write-mostly, reshaping, left over from that, or mismatches, which healthy mirrors have too
)

var raidPart = regexp.MustCompile(`_r(image|meta)_\d+`)

func (l *LVM) checkFlags(v LogicalVolume) {
	attr := v.Attr + "          "
	kind, state, health := attr[0], attr[4], attr[8]
	switch {
	case health == 'p', raidPart.MatchString(v.Name): // its group or its RAID volume shows the fault
	case (kind == 't' || kind == 'd') && poolTrouble(state, health) != PoolUnknown:
	case health == 'r':
		l.Degraded = append(l.Degraded, v.Group+"/"+v.Name)
	case strings.IndexByte(plainStates, state) < 0, strings.IndexByte(plainHealth, health) < 0:
		l.Flagged = append(l.Flagged, v)
	}
}

func poolTrouble(state, health byte) PoolTrouble {
	trouble, known := poolTroubles[health]
	switch {
	case trouble != PoolFine:
		return trouble
	case state == 'c', state == 'C':
		return PoolNeedsCheck
	case !known, strings.IndexByte(plainStates, state) < 0:
		return PoolUnknown
	}
	return PoolFine
}

func (l *LVM) add(o jsonObject, thin map[[2]string]int64) {
	var v ThinPool
	o.fill(&v)
	if !o.want(v.Group != "" && v.Name != "", "lv_name", "a volume and its group") {
		return
	}
	if l.group(v.Group) == nil {
		l.Groups = append(l.Groups, VolumeGroup{Name: v.Group})
	}
	volume := LogicalVolume{Group: v.Group, Name: strings.Trim(v.Name, "[]"), Pool: o.text("pool_lv"), Attr: o.text("lv_attr"), Size: v.Size, DataUsed: share(v.DataUsed)}
	l.checkFlags(volume)
	if strings.HasPrefix(v.Name, "[") {
		return
	}
	l.Volumes = append(l.Volumes, volume)
	attr := o.text("lv_attr") + "          "
	if attr[8] == 'p' {
		g := l.group(v.Group)
		g.Partial = append(g.Partial, v.Name)
	}
	if attr[0] == 't' || attr[0] == 'd' {
		v.Trouble = poolTrouble(attr[4], attr[8])
		v.DataUsed, v.MetadataUsed = share(v.DataUsed), share(v.MetadataUsed)
		l.Pools = append(l.Pools, v)
	} else if v.Size != nil && !strings.HasPrefix(v.Name, "snap_") { // a guest's snapshot, by Proxmox's naming
		thin[[2]string{v.Group, o.text("pool_lv")}] += *v.Size
	}
}
