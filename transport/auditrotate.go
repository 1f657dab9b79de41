package transport

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// The files of a log, the oldest first:
//
//	audit.jsonl-000041.gz   archives, numbered upwards
//	audit.jsonl-000042      an archive that is not compressed yet
//	audit.jsonl.1           the previous file; older releases keep up to .8
//	audit.jsonl             the current file
//
// Each step of a rotation is one rename or removal, so a crash leaves every line in place.
const (
	auditSize     = 16 << 20  // a file is rotated when it is larger
	auditKept     = 8         // plain rotated files of older releases
	archiveSpace  = 104 << 20 // with two plain files and room to compress one: 144 MiB
	archivesKept  = 90        // bounds the time to read the whole log
	packedPerTurn = 2         // bounds the time that a rotation holds the lock
)

// The values of a rotated line. The chain thus tells rotation from other removals of files.
const (
	removedValue = "removed"    // how many archives this rotation removes
	firstValue   = "first_prev" // if any: Prev of the line with which the log then begins
)

// An archive is an older file of the log.
type archive struct {
	number int
	path   string
	size   int64
}

func archivePath(path string, number int) string { return fmt.Sprintf("%s-%06d", path, number) }

// archives lists the archives of the log at path, the oldest first. If one exists both plain
// and compressed, the plain file counts.
func archives(path string) []archive {
	entries, _ := os.ReadDir(filepath.Dir(path))
	var found []archive
	for _, entry := range entries { // sorted, so a plain file precedes its compressed copy
		name := strings.TrimSuffix(entry.Name(), packedSuffix)
		number, err := strconv.Atoi(strings.TrimPrefix(name, filepath.Base(path)+"-"))
		if err != nil || name != archivePath(filepath.Base(path), number) || len(found) > 0 && found[len(found)-1].number == number {
			continue
		}
		a := archive{number: number, path: filepath.Join(filepath.Dir(path), entry.Name())}
		if info, err := entry.Info(); err == nil {
			a.size = info.Size()
		}
		found = append(found, a)
	}
	return found
}

// AuditFiles are the files of the log at path, the oldest first.
func AuditFiles(path string) []string {
	var files []string
	for _, a := range archives(path) {
		files = append(files, a.path)
	}
	for i := auditKept; i >= 0; i-- {
		if exists(rotated(path, i)) {
			files = append(files, rotated(path, i))
		}
	}
	return files
}

// rotate archives the earlier files and moves the log aside. When that fails, the log grows
// on where it is. An archive that cannot be compressed is tried again at the next rotation.
func rotate(path string) {
	number := 0
	if all := archives(path); len(all) > 0 {
		number = all[len(all)-1].number
	}
	for i := auditKept; i > 0; i-- {
		if !exists(rotated(path, i)) {
			continue
		}
		number++
		if os.Rename(rotated(path, i), archivePath(path, number)) != nil {
			return
		}
	}
	if os.Rename(path, rotated(path, 1)) != nil {
		return
	}
	plain := slices.DeleteFunc(archives(path), func(a archive) bool { return isPacked(a.path) })
	for _, a := range plain[max(0, len(plain)-packedPerTurn):] {
		_ = pack(a.path, path+".packing")
	}
}

// expired returns the archives that exceed the limits, and the values that announce their removal.
func (a *Audit) expired() (old []archive, values map[string]string) {
	all := archives(a.path)
	kept, space := 0, int64(0)
	for _, one := range slices.Backward(all) {
		if space += one.size; kept > 0 && (space > a.space || kept == a.archives) {
			break
		}
		kept++
	}
	old = all[:len(all)-kept]
	values = map[string]string{removedValue: strconv.Itoa(len(old))}
	if len(old) > 0 {
		values[firstValue] = firstLine(all[len(old)].path).Prev
	}
	return old, values
}

// remove deletes archives, the oldest first. What stays is tried again at the next rotation.
func remove(path string, old []archive) {
	for _, a := range old {
		_ = os.Remove(archivePath(path, a.number) + packedSuffix)
		_ = os.Remove(archivePath(path, a.number))
		if exists(a.path) {
			return // removing later ones would leave a gap
		}
	}
}

// exists reports whether a file is there, or may be: a folder can be closed to us.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// rotated names the i-th file before the newest, which is 0.
func rotated(path string, i int) string {
	if i == 0 {
		return path
	}
	return fmt.Sprintf("%s.%d", path, i)
}
