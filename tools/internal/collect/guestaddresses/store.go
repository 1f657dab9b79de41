package guestaddresses

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/internal/collect/baseline"
	"pvelens/tools/internal/collect/statefile"
	"pvelens/tools/internal/model/places"
	"pvelens/tools/show"
)

const (
	largestFile = 64 << 20
	lockWait    = 2 * time.Second
)

// path has the version of the format, so that no release overwrites a newer one.
func (d Directory) path() string { return filepath.Join(d.s.History, "addresses", "guests-v1.json") }

// load needs no lock, because a file is complete before it gets its name. It notes a file that cannot be
// used. canReplace is false if that may still be intact.
func (d Directory) load() (records map[string]record, canReplace bool) {
	if !baseline.Kept(d.s) {
		return map[string]record{}, false
	}
	file, err := os.OpenFile(d.path(), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return map[string]record{}, true
	}
	if err != nil {
		d.note(fmt.Sprintf("cannot read the remembered addresses: %s", err))
		return map[string]record{}, false
	}
	defer file.Close()
	if json.NewDecoder(io.LimitReader(file, largestFile)).Decode(&records) != nil || records == nil {
		d.note(fmt.Sprintf("%s is damaged, so the addresses of guests are learned again", d.path()))
		return map[string]record{}, true
	}
	records, _ = places.Rekey(d.inv.FormerNames(), records)
	return records, true
}

// Save stores what this call has read. A failure is noted, and leaves the result complete.
func (d Directory) Save() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.unsaved) == 0 || !baseline.Kept(d.s) {
		return
	}
	if err := d.write(); err != nil {
		d.note(fmt.Sprintf("cannot remember the addresses of guests: %s", err))
	}
	d.unsaved = nil
}

// write applies the readings to the latest file, which another process may have written.
func (d Directory) write() error {
	dir := filepath.Dir(d.path())
	unlock, err := history.Folder(dir).Lock(time.Now().Add(lockWait))
	if err != nil {
		return err
	}
	defer unlock()
	records, canReplace := d.load()
	if !canReplace {
		return nil
	}
	for _, u := range d.unsaved {
		d.apply(records, u)
	}
	exists := estate.Index(Guests(d.inv), func(p **ask.Place) string { return keyOf(*p) })
	maps.DeleteFunc(records, func(key string, _ record) bool {
		return exists[key] == nil && slices.ContainsFunc(d.inv.Clusters, func(c *ask.Cluster) bool { return c.Name == estate.ThingOf(key).Cluster })
	})
	return statefile.Replace(d.path(), filepath.Join(dir, "next"), statefile.JSON(records))
}

func (d Directory) note(message string) {
	d.s.Note("", ask.Errorf(show.Config, "%s", message).WithCause(show.CauseStateUnsaved))
}
