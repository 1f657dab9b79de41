package tools

import (
	"slices"
	"testing"
)

// responses asks the lab's web servers from its node, because the test itself has no route to them.
func (l *realLab) responses(t *testing.T) string {
	const ask = `for a in 10.20.0.101:80 10.20.0.102:80; do curl -s -o /dev/null -w "$a * %{http_code}\n" "http://$a/"; done`
	script, err := l.here.here(nil, slices.Concat(l.node, []string{"sh", "-ec", ask})...)
	if err != nil {
		t.Fatal(script, err)
	}
	return script
}

// probes checks the answers with probing on.
func (o *labOwner) probes(t *testing.T, right ...inquiry) {
	t.Helper()
	if len(right) > 0 {
		probing := *o
		probing.responses = o.lab.responses(t)
		probing.after(t, 0, right...)
	}
}

func onlyItem(summary string) []inquiry {
	return []inquiry{asks(`status {}`, `[.needs[].summary] == ["`+summary+`"]`)}
}
