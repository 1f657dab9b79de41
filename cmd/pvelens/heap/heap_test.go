package heap

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
)

func percent() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func TestOnlyTheFirstCollectionIsLate(t *testing.T) {
	const inChild = "PVELENS_TEST_HEAP"
	if os.Getenv(inChild) == "" {
		child := exec.Command(os.Args[0], "-test.run="+t.Name(), "-test.timeout=1m")
		child.Env = append(os.Environ(), inChild+"=1", "GOGC=")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	if got := percent(); got != 800 {
		t.Fatalf("the program starts with GOGC=%d", got)
	}
	if ExpectOneAnswer(); percent() != 2000 {
		t.Fatalf("a command runs with GOGC=%d", percent())
	}
	for percent() != 35 { // cleanups run in the background
		runtime.GC()
	}
	if ExpectOneAnswer(); percent() != 35 {
		t.Errorf("a repeated command runs with GOGC=%d", percent())
	}
}
