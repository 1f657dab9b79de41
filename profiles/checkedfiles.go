package profiles

import (
	"fmt"
	"path"
	"strings"
	"time"
)

// CheckedFiles is an entry of checked_files: the Compose and env files at or below a path take no port or address
// beyond those that are known.
type CheckedFiles struct {
	// Machine is a VMID, or the name of a Docker host.
	Machine string
	Path    string
	// At is when the owner said so.
	At time.Time
}

// String returns the entry in its canonical spelling.
func (c CheckedFiles) String() string {
	return c.Machine + ":" + c.Path + " " + c.At.UTC().Format(time.RFC3339)
}

// ParseCheckedPath reads MACHINE:PATH.
func ParseCheckedPath(text string) (CheckedFiles, error) {
	machine, rest, hasPath := strings.Cut(strings.TrimSpace(text), ":/")
	if !hasPath || machine == "" || strings.ContainsAny(machine, " /") {
		return CheckedFiles{}, fmt.Errorf("%s is not a VMID or Docker host with an absolute path, such as 104:/mnt/nas", quoteName(text))
	}
	return CheckedFiles{Machine: machine, Path: path.Clean("/" + rest)}, nil
}

func parseCheckedFiles(entry string) (CheckedFiles, error) {
	space := strings.LastIndexByte(entry, ' ')
	at, err := time.Parse(time.RFC3339, entry[space+1:])
	if err != nil || space < 0 {
		return CheckedFiles{}, fmt.Errorf("%s does not end with a time such as 2027-01-31T12:00:00Z", quoteName(entry))
	}
	checked, err := ParseCheckedPath(entry[:space])
	checked.At = at
	return checked, err
}

func (c *checker) checkedFiles(entries []string) (all []CheckedFiles) {
	c.list("checked_files", entries, func(entry string) error {
		checked, err := parseCheckedFiles(entry)
		all = append(all, checked)
		return err
	})
	return all
}
