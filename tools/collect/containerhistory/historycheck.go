package containerhistory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"pvelens/tools/history/statefile"
	"pvelens/tools/session"
)

// Check says why the stacks that calls see are not remembered. It is nil if no history is kept yet.
func Check(s *session.Session) error {
	if s.History == "" || s.Source != "" {
		return nil
	}
	entries, err := os.ReadDir(s.History)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	probe, err := os.CreateTemp(s.History, ".probe-")
	if err != nil {
		return fmt.Errorf("%s cannot be written", s.History)
	}
	if err := errors.Join(probe.Close(), os.Remove(probe.Name())); err != nil {
		return err
	}
	for _, entry := range entries {
		file := filepath.Join(s.History, entry.Name())
		isList := strings.HasPrefix(entry.Name(), "containers-") && filepath.Ext(file) == ".json"
		if isList && statefile.ReadJSON(file, statefile.LargestCache, new(List)) != nil {
			return fmt.Errorf("%s is damaged", file)
		}
	}
	return nil
}
