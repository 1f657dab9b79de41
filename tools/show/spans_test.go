package show

import (
	"slices"
	"testing"
)

func TestWrapKeepsACommandWholeIfItFits(t *testing.T) {
	for width, want := range map[int][]string{
		24: {"If so, run", "`pvelens accept A:1`."},
		19: {"If so, run `pvelens", "accept A:1`."},
	} {
		if got := Wrap("If so, run `pvelens accept A:1`.", width); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestWrapKeepsAnSSHCommandWhole(t *testing.T) {
	if got, want := Wrap("Run `ssh -p 2222 pve1` once.", 20), []string{"Run", "`ssh -p 2222 pve1`", "once."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
