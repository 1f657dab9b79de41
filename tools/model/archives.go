package model

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// An Archive is one row of list_backups. CreatedAt is when the backup began.
// Verified is ok or failed where a backup server looked, absent where nobody
// has. Owner is absent for an archive of the guest that has its VMID now; else it
// is gone, other or unknown, and OwnerReason says why. Notes are text by people,
// with detail=detailed only. Useless says why nothing can be restored from it, and is
// absent when nothing speaks against that.
type Archive struct {
	VMID        *int   `json:"vmid,omitempty"`
	Guest       string `json:"guest,omitempty"`
	Cluster     string `json:"cluster,omitempty"`
	Type        string `json:"type,omitempty"`
	Storage     string `json:"storage,omitempty"`
	Node        string `json:"node"`
	Volume      string `json:"volume"`
	CreatedAt   string `json:"created_at,omitempty"`
	AgeS        *int64 `json:"age_s,omitempty"`
	SizeBytes   *int64 `json:"size_bytes,omitempty"`
	Format      string `json:"format,omitempty"`
	Protected   bool   `json:"protected"`
	Encrypted   bool   `json:"encrypted,omitempty"`
	Verified    string `json:"verified,omitempty"`
	VerifiedAt  string `json:"verified_at,omitempty"`
	Owner       string `json:"owner,omitempty"`
	OwnerReason string `json:"owner_reason,omitempty"`
	Notes       string `json:"notes,omitempty"`
	Useless     string `json:"useless,omitempty"`
	Orphan      bool   `json:"orphan,omitempty"` // Owner is gone

	Created *time.Time `json:"-"`
	// ForeignWriter is set when the archive proves that another cluster uses its storage.
	ForeignWriter bool `json:"-"`
}

// Whose an archive is, when it is not surely the guest's that has its VMID now.
const (
	OwnerGone    = "gone"    // a guest of this cluster that does not exist any more
	OwnerOther   = "other"   // another guest: of another cluster, or one that had the VMID before
	OwnerUnknown = "unknown" // nobody can tell
)

// AnotherWrites is the reason of an archive that proves that another cluster writes
// into the storage.
const AnotherWrites = "its notes name another guest, and those of an older archive name this one"

// An archive of a VM that is smaller holds its configuration and no disk: even of
// an empty disk there is more to note.
const leastDisk = 4096

// Archives returns every archive of the sources, by VMID, the newest first.
func (v *Backups) Archives() []Archive {
	rows := []Archive{}
	for _, src := range v.Sources {
		if src.Content == nil {
			continue
		}
		for _, a := range src.Content.Archives {
			r := Archive{
				VMID: a.VMID, Cluster: v.Name, Type: a.Type, Storage: show.Clean(src.Storage), Node: src.Node, Volume: show.Clean(a.Volume), SizeBytes: a.Size,
				Format: show.Clean(a.Format), Protected: a.Protected, Encrypted: a.Key != "", Verified: a.Verified, Notes: show.CleanNote(a.Notes), Created: a.Created,
			}
			if a.Created != nil {
				r.CreatedAt, r.AgeS = show.At(a.Created.Unix()), show.AgeS(v.Now, a.Created.Unix())
			}
			if a.VerifiedAt != nil {
				r.VerifiedAt = show.At(a.VerifiedAt.Unix())
			}
			r.Useless = v.useless(r, src.Storage, a.Key)
			rows = append(rows, r)
		}
	}
	show.Sort(rows, func(a, b Archive) int {
		newer := ValueOr(b.Created, time.Time{}).Compare(ValueOr(a.Created, time.Time{}))
		return cmp.Or(cmp.Compare(a.vmid(), b.vmid()), newer, cmp.Compare(a.Volume, b.Volume), cmp.Compare(a.Node, b.Node))
	})
	o := v.owners(rows)
	for i := range rows {
		if r := &rows[i]; r.VMID != nil {
			if r.Owner, r.OwnerReason = o.whose(r); r.Owner == "" {
				r.Guest = v.Guest(*r.VMID).Name
			}
			r.Orphan = r.Owner == OwnerGone
		}
	}
	return rows
}

// vmid puts archives without one last.
func (a Archive) vmid() int { return ValueOr(a.VMID, math.MaxInt) }

// ArchivesOf are those of a VMID, the newest first; all are in the order of Archives.
func ArchivesOf(all []Archive, vmid int) []Archive {
	from := sort.Search(len(all), func(i int) bool { return all[i].vmid() >= vmid })
	n := sort.Search(len(all)-from, func(i int) bool { return all[from+i].vmid() > vmid })
	return all[from : from+n]
}

// NewestGood is the newest archive that is the guest's own and can be restored;
// archives are the newest first.
func NewestGood(archives []Archive) *Archive {
	return Find(archives, func(a Archive) bool { return a.Owner == "" && a.Useless == "" && a.Created != nil })
}

// useless says why nothing can be restored from an archive: nothing is in it, or the one
// key that the cluster has for each storage does not open it.
func (v *Backups) useless(a Archive, storage, key string) string {
	s := cmp.Or(v.Storage(storage), &parse.StorageConfig{})
	switch {
	case a.Verified == parse.VerifyFailed:
		return "it failed verification"
	case a.Created != nil && a.Created.After(v.Now.Add(time.Hour)):
		return "its timestamp is in the future"
	case a.SizeBytes != nil && *a.SizeBytes == 0 && !strings.HasPrefix(a.Format, "pbs-"):
		return "it is an empty file"
	case a.Type == "qemu" && a.VMID != nil && a.SizeBytes != nil && *a.SizeBytes < leastDisk && v.hasDisk(*a.VMID):
		return fmt.Sprintf("it is only %d bytes, too small to contain a disk", *a.SizeBytes)
	case key == "" || s.Type != "pbs":
	case s.Key == "":
		return "it is encrypted, and this cluster has no key for " + show.ID(storage)
	case len(key) > 1 && len(s.Key) > 1 && !strings.HasPrefix(key, string(s.Key)):
		return "it is encrypted with another key, not the one this cluster has for " + show.ID(storage)
	}
	return ""
}

func (v *Backups) hasDisk(vmid int) bool {
	cfg := v.Config(vmid)
	return cfg != nil && len(dataDisks(cfg.Current)) > 0
}

// owners tells whose the archives of a cluster's storages are. A VMID says little:
// another cluster may write into the same place, and a VMID is used again.
type owners struct {
	*Backups
	all    []Archive
	named  map[int]time.Time // the oldest archive whose notes name the guest
	shapes map[string]bool   // of notes that name their guest
	common map[string][]int  // the VMIDs in whose notes a word is
}

func (v *Backups) owners(all []Archive) *owners {
	o := &owners{Backups: v, all: all, named: map[int]time.Time{}, shapes: map[string]bool{}, common: map[string][]int{}}
	for _, a := range all {
		if a.VMID == nil || a.Created == nil || a.Notes == "" {
			continue
		}
		for _, w := range words(a.Notes) {
			if !slices.Contains(o.common[w], *a.VMID) && len(o.common[w]) < 2 {
				o.common[w] = append(o.common[w], *a.VMID)
			}
		}
		if g := o.holder(a); g != nil && names(a.Notes, g.Name) {
			o.shapes[shape(a.Notes)], o.named[*a.VMID] = true, *a.Created // the oldest comes last
		}
	}
	return o
}

// holder is the guest that has an archive's VMID now; nil when none of its kind does.
func (v *Backups) holder(a Archive) *Guest {
	if g := v.Guest(*a.VMID); g != nil && (a.Type == "" || a.Type == g.Type) {
		return g
	}
	return nil
}

// MayBeOwn reports whether an archive is, or may be, of the guest that has its VMID.
func (v *Backups) MayBeOwn(a Archive) bool {
	return a.VMID != nil && (a.Owner == "" || a.Owner == OwnerUnknown && v.holder(a) != nil)
}

// whose says whose an archive is and why; "" is the guest that has its VMID now.
// It also sets row.ForeignWriter.
func (o *owners) whose(row *Archive) (owner, reason string) {
	a := *row
	g, run := o.holder(a), o.Runs[*a.VMID]
	made := run.Made(a, 2*time.Second) // another cluster's may be little older
	switch {
	case made && g == nil: // the node's own log tells of this very backup
		return OwnerGone, "the vzdump log on " + run.Node + " shows that this cluster created it"
	case g == nil:
		return o.nobodys(a)
	}
	born := o.Born(*a.VMID)
	if born != nil && a.Created != nil && a.Created.Before(*born) {
		return OwnerOther, "it is older than the guest, which was created at " + show.At(born.Unix())
	}
	t, theirs := o.tenant(a)
	shared := t != nil
	mine := names(a.Notes, g.Name)
	// The log outlives its guest, and a restore can give the VMID to another one.
	mayBeReplaced := made && o.Restored[*a.VMID].After(*a.Created) && !mine && o.namesAnother(a)
	switch {
	case made && !mayBeReplaced:
		return "", ""
	case shared && !mine && names(a.Notes, theirs.Name):
		return OwnerOther, "its notes refer to a guest in cluster " + show.ID(t.Cluster)
	case mine && (!shared || !strings.EqualFold(theirs.Name, g.Name)):
		return "", ""
	case !mine && o.namesAnother(a):
		if at, ok := o.named[*a.VMID]; ok && a.Created != nil && a.Created.After(at) {
			row.ForeignWriter = true
			return OwnerOther, AnotherWrites
		}
		return OwnerUnknown, "its notes name " + show.ID(a.Notes) + " and not " + cmp.Or(show.ID(g.Name), "this guest")
	case shared:
		return OwnerUnknown, fmt.Sprintf("guest %d of cluster %s may be backed up to the same location", *a.VMID, show.ID(t.Cluster))
	}
	return "", ""
}

// nobodys judges an archive whose guest this cluster has not. Whoever removes it
// must know that no other cluster lives on it.
func (o *owners) nobodys(a Archive) (owner, reason string) {
	if t, g := o.tenant(a); t != nil {
		return OwnerOther, fmt.Sprintf("cluster %s has a guest %s", show.ID(t.Cluster), strings.TrimSpace(fmt.Sprint(*a.VMID, " ", g.Name)))
	}
	what := fmt.Sprintf("this cluster has no guest %d", *a.VMID)
	if g := o.Guest(*a.VMID); g != nil {
		what = fmt.Sprintf("guest %d is %s now", *a.VMID, show.Either(g.Type == "lxc", "an LXC guest", "a VM"))
	}
	// The newest one of its kind is in this cluster's log: nobody has written since.
	newest := Find(ArchivesOf(o.all, *a.VMID), func(b Archive) bool { return b.Storage == a.Storage && b.Type == a.Type })
	run := o.Runs[*a.VMID]
	if run != nil && run.At != nil && run.Type == a.Type && a.Created != nil && !newest.Created.After(run.At.Add(2*time.Second)) {
		return OwnerGone, what + ", and the vzdump log on " + run.Node + " records its last backup"
	}
	if o.private(a) {
		return OwnerGone, what
	}
	return OwnerUnknown, what + ", but another cluster may use " + show.ID(a.Storage) + " too"
}

// tenant is another cluster of the profile that may have written an archive, and its guest.
func (o *owners) tenant(a Archive) (t *Tenant, g Guest) {
	t = Find(o.Others[a.Storage], func(t Tenant) (ok bool) {
		g, ok = t.Guests[*a.VMID]
		return ok && (a.Type == "" || a.Type == g.Type)
	})
	return t, g
}

// namesAnother reports whether notes name a guest, and not this one. Proxmox writes
// the guest's name into them unless a person chose a template of his own. The VMID,
// the cluster's own names, and what stands in the notes of several guests name none.
func (o *owners) namesAnother(a Archive) bool {
	all, id := words(a.Notes), fmt.Sprint(*a.VMID)
	left := slices.DeleteFunc(slices.Clone(all), func(w string) bool {
		return w == id || len(o.common[w]) > 1 || slices.Contains(o.Nodes, w) || slices.ContainsFunc(o.Jobs, func(j parse.BackupJob) bool { return j.ID == w })
	})
	if len(left) == 0 {
		return false
	}
	return len(all) == 1 && all[0] == strings.TrimSpace(a.Notes) || len(all) > 1 && (o.shapes[shape(a.Notes)] || slices.Contains(all, id))
}

// word is what may be a name, or a part of one.
var word = regexp.MustCompile(`[-.\w]+`)

func words(notes string) []string { return word.FindAllString(notes, -1) }

// shape is a text without its words: two notes of one template have the same.
func shape(notes string) string { return word.ReplaceAllLiteralString(notes, "x") }

// names reports whether notes hold a guest's name as a word. A VM without a name is
// called "VM 205".
func names(notes, guest string) bool {
	if word.FindString(guest) != guest {
		return strings.Contains(strings.ToLower(notes), strings.ToLower(guest))
	}
	return guest != "" && slices.ContainsFunc(words(notes), func(w string) bool { return strings.EqualFold(w, guest) })
}

// PlaceName tells people where a storage's archives really are.
func PlaceName(s parse.StorageConfig) string {
	return show.Clean(show.Join(" ", s.Server, s.Datastore, s.Namespace, s.Export, s.Share, s.Subdir, s.Volume))
}

// PlaceOn is where a storage lies, as a node sees it.
func (v *Backups) PlaceOn(s parse.StorageConfig, node string) Place {
	return PlaceOf(s, v.Sites[node].Spot, v.Sites[node].Mounts)
}

// IsOn reports whether a guest has, by its configuration, the address of a place's server.
func (p Place) IsOn(c parse.GuestConfig) bool {
	return slices.ContainsFunc(slices.Concat(c.Current.NICs, c.Current.CloudInit), func(n parse.GuestNIC) bool {
		return slices.Contains(p.servers, n.IPv4Address.Addr().String()) || slices.Contains(p.servers, n.IPv6Address.Addr().String())
	})
}

// Served is a place that a guest serves: where that guest keeps its largest volume.
type Served struct {
	VMID int
	Place
}

func (v *Backups) servedFrom(c *parse.GuestConfig) *Served {
	if c == nil || len(c.Current.Devices) > 0 {
		return nil
	}
	var data parse.GuestDisk
	for _, d := range c.Current.Disks {
		switch {
		case d.Kind == parse.DiskBind || d.Kind == parse.DiskDevice:
			return nil
		case d.Kind == parse.DiskVolume && (data.Key == "" || ValueOr(d.SizeBytes, 0) > ValueOr(data.SizeBytes, 0)):
			data = d
		}
	}
	if s := v.Storage(data.Storage); s != nil {
		return &Served{c.VMID, v.PlaceOn(*s, c.Node)}
	}
	return nil
}

// private reports whether only this cluster can have written into a storage: it is
// a folder on a node's own disks, and no place where people plug others in.
func (v *Backups) private(a Archive) bool {
	s := v.Storage(a.Storage)
	if s == nil || s.Shared || OftenMounted(CleanPath(s.Path)) {
		return false
	}
	p := v.PlaceOn(*s, a.Node)
	return p.servers == nil && (p.kind != "" || v.Sites[a.Node].Mounts == nil)
}
