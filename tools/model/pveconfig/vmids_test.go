package pveconfig

import (
	"testing"

	"pvelens/tools/parse"
)

func TestAVMIDForSeveralClustersIsOneThatNoneRejects(t *testing.T) {
	rules := func(text string) parse.VMIDRules {
		r, _, err := parse.ParseVMIDRules([]byte("next-id: " + text + "\n\"nodename\"\n"))
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	for _, c := range []struct {
		first, second string
		want          int
	}{
		{"upper=200", "lower=200", 101},
		{"upper=200", "lower=200,enforce=1", 200},
		{"", "unique=1\n100-150", 101},
		{"", "unique=1,enforce=1\n100-150", 151},
		{"upper=200,enforce=1", "lower=200,enforce=1", 0},
	} {
		if got := NextVMID([]parse.GuestRef{{VMID: 100}}, rules(c.first), rules(c.second)); got != c.want {
			t.Errorf("%q and %q: got %d, want %d", c.first, c.second, got, c.want)
		}
	}
}
