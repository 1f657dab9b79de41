//go:build ci

package toolkit_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"pvelens/tools"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// Whatever a node sends, and wherever in a result it stands.
func TestEveryResultCanBeSplit(t *testing.T) {
	pager := &toolkit.Pager{MaxBytes: 7600}
	longText := []byte(strings.Repeat("x", show.MaxText))
	for _, tool := range tools.All() {
		r := reflect.New(tool.Out).Interface().(show.Tabler)
		fill(reflect.ValueOf(r).Elem(), 3)
		whole, err := toolkit.Encode(r)
		if err != nil {
			t.Fatal(err)
		}
		parts, err := toolkit.Parts(pager, r)
		if err != nil {
			t.Fatalf("%s: %v", tool.Name, err)
		}
		for i, part := range parts {
			if size := toolkit.SentSize(pager, string(part)); size > pager.MaxBytes || i < len(parts)-1 && !bytes.Contains(part, []byte("part=")) {
				t.Errorf("%s: part %d of %d has %d bytes: %.200s", tool.Name, i+1, len(parts), size, part)
			}
		}
		// Each part with some of a stack's commands repeats their advice. No other text may repeat.
		joined, advice := bytes.Join(parts, nil), append([]byte(`"advice":"`), longText...)
		repeated := max(bytes.Count(joined, advice)-bytes.Count(whole, advice), 0)
		if got, want := bytes.Count(joined, longText)-repeated, bytes.Count(whole, longText); got != want {
			t.Errorf("%s: the parts have %d of %d texts", tool.Name, got, want)
		}
	}
}
