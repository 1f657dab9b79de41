package allowlist

import "testing"

func TestTraitsNameCommands(t *testing.T) {
	for trait, ids := range traits {
		for _, id := range ids {
			if !ByID(id).Is(trait) {
				t.Errorf("%q names %s, which is no command", trait, id)
			}
		}
	}
	if ByID("probe").Is(NeverShared) {
		t.Error("a command has a trait that does not name it")
	}
}
