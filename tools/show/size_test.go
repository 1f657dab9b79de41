package show_test

import (
	"testing"

	"pvelens/tools/show"
)

func TestSizeRoundsAsUsageDoes(t *testing.T) {
	for n, want := range map[int64]string{0: "0 B", 4096: "4 KiB", 3 << 19: "1.5 MiB", 160 << 20: "160 MiB", 15 << 29: "7.5 GiB", 412e9: "384 GiB"} {
		if got := show.Size(&n); got != want {
			t.Errorf("Size(%d) = %q, want %q", n, got, want)
		}
	}
}
