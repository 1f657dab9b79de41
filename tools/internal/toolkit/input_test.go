package tools

import (
	"encoding/json"
	"testing"
)

func BenchmarkDecode(b *testing.B) {
	ps := listGuests.Params
	for b.Loop() {
		var in listGuestsIn
		if err := decode(ps, json.RawMessage(`{"limit":5,"node":"pve1","template":true}`), &in); err != nil {
			b.Fatal(err)
		}
	}
}

func TestEveryArgumentHasAType(t *testing.T) {
	for _, tool := range All() {
		for _, p := range tool.Params {
			if p.Type == "" {
				t.Errorf("%s: argumentType does not know the Go type of %s", tool.Name, p.Name)
			}
		}
	}
}
