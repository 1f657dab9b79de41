package scale

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/collect/lxc"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/toolkit"
)

func TestTheSocketsOfManyGuestsAreReadInShares(t *testing.T) {
	read := func(recording string) (_ map[int]*procfs.Network, shares []int) {
		var mu sync.Mutex
		count := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "sockets" {
				mu.Lock()
				defer mu.Unlock()
				shares = append(shares, len(c.Values()["init"]))
			}
			return a
		}
		env := collecttest.Replay(t, scenarios.Cluster(t, "cost-30-containers"), fixtures.Options{Spoil: count})
		env.Recording = recording
		s, err := toolkit.OpenSession(env, t.Context(), toolkit.Common{})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		result, err := lxc.ReadSockets(s, s.Nodes[0])
		if err != nil {
			t.Fatal(err)
		}
		slices.Sort(shares)
		return result, shares
	}
	want, whole := read("homelab.rec")
	got, shares := read("")
	if !slices.Equal(whole, []int{31}) || !slices.Equal(shares, []int{9, 11, 11}) {
		t.Errorf("a replay read %v namespaces at a time, and a node %v", whole, shares)
	}
	if len(got) != 31 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
