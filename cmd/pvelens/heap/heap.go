// Package heap tunes the garbage collector when it is imported. Since it imports nothing of this module, and its
// path sorts early, that happens before the other packages build their tables.
package heap

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

const (
	// firstPercent puts the first collection at 32 MiB, which most commands never reach.
	firstPercent = 800
	// answerPercent puts it at 80 MiB, which a scan of twenty guests does not reach.
	answerPercent = 2000
	// laterPercent keeps the heap small in a server, and on large clusters.
	laterPercent = 35
	// softLimit makes the collector run earlier; no memory is refused.
	softLimit = 400 << 20
)

var (
	mu sync.Mutex
	// isTuning is set until the first collection, unless the user has set GOGC.
	isTuning bool
)

func init() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(softLimit)
	}
	if isTuning = os.Getenv("GOGC") == ""; isTuning {
		debug.SetGCPercent(firstPercent)
		garbage := new(*byte) // with a pointer, so that it shares its block with nothing
		runtime.AddCleanup(garbage, tune, laterPercent)
	}
}

func tune(percent int) {
	mu.Lock()
	defer mu.Unlock()
	if isTuning {
		debug.SetGCPercent(percent)
		isTuning = percent != laterPercent
	}
}

// ExpectOneAnswer delays the first collection further, for a program that ends soon.
func ExpectOneAnswer() { tune(answerPercent) }

// StopTuning is for a test program that sets the collector itself, before the first collection.
func StopTuning() {
	mu.Lock()
	defer mu.Unlock()
	isTuning = false
}
