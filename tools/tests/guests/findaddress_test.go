package guests

import (
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/find"
)

func TestFindSuggestsAProbeOnlyWithANode(t *testing.T) {
	sc := listedGuest{isUnknown: true}.scenario(t)
	for _, hasNode := range []bool{true, false} {
		if !hasNode {
			sc.Machines = sc.Machines[1:]
		}
		found := harness.MustCall[*find.Finds](t, collecttest.Replay(t, sc, fixtures.Options{}), "find", `{"text":"10.20.0.251"}`)
		if !strings.HasPrefix(found.Sentence, "Nothing matches") || strings.Contains(found.Sentence, "pvelens ip") != hasNode {
			t.Errorf("with a node: %t: %s", hasNode, found.Sentence)
		}
	}
}
