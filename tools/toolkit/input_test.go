//go:build ci

package toolkit_test

import (
	"encoding/json"
	"testing"

	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
)

func BenchmarkDecode(b *testing.B) {
	type input struct {
		toolkit.Common
		toolkit.Listed
		Node     string `json:"node"`
		Template *bool  `json:"template"`
	}
	ps := harness.NewTool("list", "", "", func(*session.Session, input) (*guests.GuestList, error) { return nil, nil }).Params
	for b.Loop() {
		var in input
		if err := toolkit.Decode(ps, json.RawMessage(`{"limit":5,"node":"pve1","template":true}`), &in); err != nil {
			b.Fatal(err)
		}
	}
}

func TestEveryArgumentHasAType(t *testing.T) {
	for _, tool := range tools.All() {
		for _, p := range tool.Params {
			if p.Type == "" {
				t.Errorf("%s: argumentType does not know the Go type of %s", tool.Name, p.Name)
			}
		}
	}
}

func TestWhatTakesFieldsHasRows(t *testing.T) {
	for _, tool := range tools.All() {
		for _, p := range tool.Params {
			if p.Name != "fields" {
				continue
			}
			if _, err := toolkit.Chosen(tool.Out, "x"); err == nil {
				t.Errorf("%s: a field x", tool.Name)
			}
		}
	}
}
