// Package heap tunes the garbage collector when it is imported. Since it imports nothing of this module, and its
// path sorts early, that happens before the other packages build their tables.
package heap

import (
	"os"
	"runtime"
	"runtime/debug"
)

const (
	// firstPercent puts the first collection at 32 MiB, which most commands never reach.
	firstPercent = 800
	// laterPercent keeps the heap small in a server, and on large clusters.
	laterPercent = 35
	// softLimit makes the collector run earlier; no memory is refused.
	softLimit = 400 << 20
)

func init() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(softLimit)
	}
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(firstPercent)
		garbage := new(*byte) // with a pointer, so that it shares its block with nothing
		afterFirstCollection = runtime.AddCleanup(garbage, func(percent int) { debug.SetGCPercent(percent) }, laterPercent)
	}
}

var afterFirstCollection runtime.Cleanup

// StopTuning is for a test program that sets the collector itself, before the first collection.
func StopTuning() { afterFirstCollection.Stop() }
