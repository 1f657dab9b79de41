package concurrent

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// A thousand goroutines that wait for nodes cost some 20 MB.
const mostAtOnce = 1000

// Parallel runs f for every item, side by side, and waits for all. A panic in one
// becomes the caller's, so that it ends one call and not the program.
func Parallel[T any](items []T, f func(i int, item T)) { Limited(mostAtOnce, items, f) }

// Limited is Parallel with at most the given number of workers.
func Limited[T any](workers int, items []T, f func(i int, item T)) {
	forIndexes(workers, len(items), func(i int) { f(i, items[i]) })
}

// forIndexes is not generic, so that the binary has one copy of it.
func forIndexes(workers, count int, f func(i int)) {
	if count == 1 {
		f(0)
		return
	}
	var unfinished sync.WaitGroup
	var once sync.Once
	var next atomic.Int64
	var broken any
	run := func(i int) {
		defer unfinished.Done()
		defer func() {
			if p := recover(); p == ErrCallOver {
				once.Do(func() { broken = p }) // no fault, so callers must still recognise it
			} else if p != nil {
				once.Do(func() { broken = fmt.Sprintf("%v\n%s", p, debug.Stack()) })
			}
		}()
		if detectsRaces {
			runtime.Gosched() // to the other workers: the detector sees no race within one goroutine
		}
		f(i)
	}
	// The caller is the first worker, and each starts another while items remain. Most items
	// only read a cached reply, which costs less than a goroutine and the growth of its stack.
	var work func(worker int)
	work = func(worker int) {
		if worker < workers && int(next.Load())+1 < count {
			go work(worker + 1)
		}
		for i := int(next.Add(1)) - 1; i < count; i = int(next.Add(1)) - 1 {
			run(i)
		}
	}
	unfinished.Add(count)
	work(1)
	unfinished.Wait()
	if broken != nil {
		panic(broken)
	}
}

// LogPanic is deferred by work that can outlast its call, where nobody is left to report a fault.
func LogPanic() {
	if p := recover(); p != nil && p != ErrCallOver {
		slog.Error("panic in the background", "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	}
}

// Together runs jobs side by side, as Parallel does.
func Together(jobs ...func()) { Parallel(jobs, func(_ int, job func()) { job() }) }

// Each is Parallel for what f tells of each item, in their order.
func Each[T, R any](items []T, f func(item T) R) []R {
	out := make([]R, len(items))
	Parallel(items, func(i int, item T) { out[i] = f(item) })
	return out
}

// By is Each with the answers by item, such as the name of a node.
func By[T comparable, R any](items []T, f func(item T) R) map[T]R {
	out := make(map[T]R, len(items))
	for i, r := range Each(items, f) {
		out[items[i]] = r
	}
	return out
}

// ErrCallOver is the panic that ends work on a call which has been answered or abandoned.
var ErrCallOver = errors.New("the call is over")

// OnceValues is that of sync, for what waits for nodes: who comes second waits on a
// channel and not on a lock, during which the clock of a synctest stands still.
func OnceValues[A, B any](f func() (A, B)) func() (A, B) {
	var begun atomic.Bool
	done, values := make(chan struct{}), sync.OnceValues(f)
	return func() (A, B) {
		if begun.Swap(true) {
			<-done
		} else {
			defer close(done)
		}
		return values()
	}
}

// OnceValue is [OnceValues] for one result.
func OnceValue[T any](f func() T) func() T {
	once := OnceValues(func() (T, struct{}) { return f(), struct{}{} })
	return func() T {
		value, _ := once()
		return value
	}
}
