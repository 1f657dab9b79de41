package containerhistory

import (
	"path/filepath"
	"strconv"
	"sync"
	"testing"
)

func TestConcurrentChangesAreAllKept(t *testing.T) {
	const writers = 20
	file := File(filepath.Join(t.TempDir(), "history", "containers-a.json"))
	var all sync.WaitGroup
	for i := range writers {
		all.Go(func() {
			file.Change(func(list *List) bool {
				list.IDs = append(list.IDs, strconv.Itoa(i))
				return true
			})
		})
	}
	all.Wait()
	if ids := file.Read().IDs; len(ids) != writers {
		t.Errorf("of %d changes, these remain: %q", writers, ids)
	}
}
