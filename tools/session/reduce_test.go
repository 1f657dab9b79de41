package session

import (
	"strconv"
	"strings"
	"testing"

	"pvelens/allowlist"
)

func TestAGuestsRulesLoseTheirFreeText(t *testing.T) {
	const rules = `# PLANTED-heading
*filter
:INPUT ACCEPT [0:0]
-A INPUT -s 10.0.0.1/32 -m comment --comment "say \" -s PLANTED-quoted
-A PLANTED-line" -j DROP
-A INPUT -m comment --comment PLANTED-word -m string --string PLANTED-knock -j LOG --log-prefix PLANTED-prefix
COMMIT
`
	for id, out := range map[string]string{
		"lxc-filter-rules":  rules,
		"qemu-filter-rules": `{"exitcode":0,"exited":1,"out-data":` + strconv.Quote(rules) + "}",
	} {
		command, err := allowlist.Check(allowlist.PVE, allowlist.ByID(id).Words("101")...)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(reducedOutput(command, []byte(out))); strings.Contains(got, "PLANTED") || !strings.Contains(got, "-s 10.0.0.1/32 -j DROP") {
			t.Errorf("%s: %s", id, got)
		}
	}
}
