package guestaddresses

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/history/statefile"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

const (
	largestFile = 64 << 20
	lockWait    = 2 * time.Second
)

// The names of the files have the version of their format, so that no release overwrites a newer one.
const (
	recordsFile = "guests-v1.json"
	usesFile    = "uses-v1.json"
	nicsFile    = "nics-v1.json"
)

func (d Directory) path(name string) string { return filepath.Join(d.s.History, "addresses", name) }

// IsKept reports whether later calls will know what this one learns.
func (d Directory) IsKept() bool { return baseline.Kept(d.s) && !d.saveFailed.Load() }

// loadFile needs no lock, because a file is complete before it gets its name. It notes a file that cannot be
// used. canReplace is false if that may still be intact.
func loadFile[K comparable, V record | []Use | guestNIC](d Directory, name string) (content map[K]V, canReplace bool) {
	if !baseline.Kept(d.s) {
		return map[K]V{}, false
	}
	file, err := os.OpenFile(d.path(name), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return map[K]V{}, true
	}
	if err != nil {
		d.note(fmt.Sprintf("cannot read the remembered addresses: %s", err))
		return map[K]V{}, false
	}
	defer file.Close()
	if json.NewDecoder(io.LimitReader(file, largestFile)).Decode(&content) != nil || content == nil {
		d.note(fmt.Sprintf("%s is damaged, so its addresses are learned again", d.path(name)))
		return map[K]V{}, true
	}
	return content, true
}

func (d Directory) load() (records map[string]record, canReplace bool) {
	records, canReplace = loadFile[string, record](d, recordsFile)
	records, _ = places.Rekey(d.inv.FormerNames(), records)
	return records, canReplace
}

func (d Directory) loadUses() (all uses, canReplace bool) {
	all, canReplace = loadFile[netip.Addr, []Use](d, usesFile)
	d.expire(all)
	return all, canReplace
}

// Save stores what this call has read. A failure is noted, and leaves the result complete.
func (d Directory) Save() {
	d.mu.Lock()
	defer d.mu.Unlock()
	// The guests' network devices are worth saving even if no node has a permitted address.
	if len(d.unsaved)+len(d.unsavedUses)+len(d.unsavedNICs)+len(d.nodeSubnets) == 0 || !baseline.Kept(d.s) {
		return
	}
	if err := d.write(); err != nil {
		d.saveFailed.Store(true)
		d.note(fmt.Sprintf("cannot remember the addresses of guests: %s", err))
	}
	d.unsaved, d.unsavedUses, d.unsavedNICs = nil, nil, nil
}

// write applies the readings to the latest files, which another process may have written.
func (d Directory) write() error {
	unlock, err := history.Folder(d.path("")).Lock(time.Now().Add(lockWait))
	if err != nil {
		return err
	}
	defer unlock()
	if d.unsaved != nil {
		err = d.writeRecords()
	}
	if d.unsavedUses != nil && err == nil {
		err = d.writeUses()
	}
	if err == nil {
		err = d.writeNICs()
	}
	return err
}

func (d Directory) writeRecords() error {
	records, canReplace := d.load()
	if !canReplace {
		return nil
	}
	for _, u := range d.unsaved {
		d.apply(records, u)
	}
	exists := model.Index(Guests(d.inv), func(p **inventory.Place) string { return keyOf(*p) })
	maps.DeleteFunc(records, func(key string, _ record) bool {
		return exists[key] == nil && slices.ContainsFunc(d.inv.Clusters, func(c *inventory.Cluster) bool { return c.Name == model.ThingOf(key).Cluster })
	})
	return statefile.Replace(d.path(recordsFile), d.path("next"), statefile.JSON(records))
}

func (d Directory) writeUses() error {
	all, canReplace := d.loadUses()
	if !canReplace {
		return nil
	}
	for _, u := range d.unsavedUses {
		all.add(u)
	}
	return statefile.Replace(d.path(usesFile), d.path("next"), statefile.JSON(all))
}

func (d Directory) note(message string) {
	d.s.Note("", session.Errorf(show.Config, "%s", message).WithCause(show.CauseStateUnsaved))
}
