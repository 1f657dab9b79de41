// Package statefile replaces stored files, so that a reader sees either the old content or the new.
package statefile

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
)

// A Content writes a new file. It also syncs that, unless a power cut may empty it.
type Content func(*os.File) error

// Replace writes a temporary file that only its owner can read, and renames it to path. A caller that holds
// a lock names that file, so that killed processes leave only one behind. With "", it gets a unique name.
func Replace(path, temporary string, content Content) error {
	var file *os.File
	var err error
	if temporary == "" {
		file, err = os.CreateTemp(filepath.Dir(path), "next-")
	} else {
		file, err = os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	}
	if err != nil {
		return err
	}
	if err = cmp.Or(content(file), file.Close()); err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name()) // the first error is the one to report
	}
	return err
}

// JSON encodes a value, and syncs the file.
func JSON[T any](value T) Content {
	return func(file *os.File) error { return cmp.Or(json.NewEncoder(file).Encode(value), file.Sync()) }
}

// GzipJSON is [JSON] with compression. The comment goes into the gzip header.
func GzipJSON[T any](value T, comment string) Content {
	return func(file *os.File) error {
		buffered := bufio.NewWriter(file)
		packed := gzip.NewWriter(buffered)
		packed.Comment = comment
		return cmp.Or(json.NewEncoder(packed).Encode(value), packed.Close(), buffered.Flush(), file.Sync())
	}
}
