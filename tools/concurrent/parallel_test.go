package concurrent

import (
	"errors"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestItemsThatWaitUseAllWorkersAndNoMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for workers := 1; workers <= 8; workers++ {
			for items := range 20 {
				runs, start := make([]int, items), time.Now()
				Limited(workers, runs, func(i, _ int) {
					time.Sleep(time.Second)
					runs[i]++
				})
				rounds := (items + workers - 1) / workers
				if took := time.Since(start); took != time.Duration(rounds)*time.Second || !slices.Equal(runs, slices.Repeat([]int{1}, items)) {
					t.Errorf("%d workers ran the items %v times in %s, want once each in %ds", workers, runs, took, rounds)
				}
			}
		}
	})
}

func TestAPanicReachesTheCallerAfterTheOtherItems(t *testing.T) {
	const items = 4
	for broken := range items {
		synctest.Test(t, func(t *testing.T) {
			var finished atomic.Int64
			defer func() {
				if p := fmt.Sprint(recover()); !strings.HasPrefix(p, "broken\n") || finished.Load() != items-1 {
					t.Errorf("item %d: got the panic %.20q after %d other items", broken, p, finished.Load())
				}
			}()
			Limited(2, make([]int, items), func(i, _ int) {
				if i == broken {
					panic("broken")
				}
				time.Sleep(time.Second)
				finished.Add(1)
			})
		})
	}
}

func TestBackgroundWorkLogsFaultsButNotTheEndOfItsCall(t *testing.T) {
	defer log.SetOutput(log.Writer())
	for reason, isFault := range map[error]bool{ErrCallOver: false, errors.New("broken parser"): true} {
		var logged strings.Builder
		log.SetOutput(&logged)
		func() {
			defer LogPanic()
			Together(func() {}, func() { panic(reason) })
		}()
		if strings.Contains(logged.String(), reason.Error()) != isFault {
			t.Errorf("%v: logged %q", reason, logged.String())
		}
	}
}
