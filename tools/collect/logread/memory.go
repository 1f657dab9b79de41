package logread

import (
	"crypto/rand"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"pvelens/tools/collect/baseline"
	"pvelens/tools/history"
	"pvelens/tools/history/statefile"
	"pvelens/tools/parse/logtext"
	"pvelens/tools/session"
)

const (
	memoryFile    = "seen.json"
	largestMemory = 32 << 20
	lockWait      = 2 * time.Second
)

// remember adds a log to the profile's memory, and returns that. It returns nil where no baseline
// is kept either. A memory only improves the ranking, so failing to load or save it is no error.
func remember(s *session.Session, log logtext.Log) *logtext.Memory {
	if !baseline.Kept(s) {
		return nil
	}
	return updateMemory(filepath.Join(s.History, "logs"), log, s.Begun)
}

func updateMemory(dir string, log logtext.Log, now time.Time) *logtext.Memory {
	unlock, err := history.Folder(dir).Lock(time.Now().Add(lockWait))
	if err == nil {
		defer unlock()
	}
	memory := loadMemory(dir)
	memory.Learn(log, now)
	if err == nil {
		_ = saveMemory(dir, memory)
	}
	return memory
}

// loadMemory returns a new memory if the file is missing or damaged.
func loadMemory(dir string) *logtext.Memory {
	var key [32]byte
	rand.Read(key[:])
	f, err := os.OpenFile(filepath.Join(dir, memoryFile), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return logtext.NewMemory(key)
	}
	defer f.Close()
	stored := logtext.NewMemory(key)
	if json.NewDecoder(io.LimitReader(f, largestMemory)).Decode(stored) != nil {
		return logtext.NewMemory(key)
	}
	return stored
}

// saveMemory needs the lock.
func saveMemory(dir string, memory *logtext.Memory) error {
	return statefile.Replace(filepath.Join(dir, memoryFile), filepath.Join(dir, "next"), statefile.JSON(memory))
}
