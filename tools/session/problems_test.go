package session

import (
	"testing"

	"pvelens/tools/show"
)

func TestEachProblemIsRecordedOnce(t *testing.T) {
	const problems = 20
	var s Session
	for range 2 {
		for i := range problems {
			s.Note("pve1", Errorf(show.Internal, "problem %d", i))
		}
	}
	if len(s.Problems) != problems {
		t.Errorf("got %d problems, want %d", len(s.Problems), problems)
	}
}
