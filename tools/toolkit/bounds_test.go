//go:build ci

package toolkit_test

import (
	"reflect"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

// fill makes every list below v long and every text as long as a node's may be.
func fill(v reflect.Value, entries int) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), entries)
	case reflect.String:
		v.SetString(strings.Repeat("x", show.MaxText))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), entries, entries))
		for i := range entries {
			fill(v.Index(i), max(entries/4, 2)) // lists within lists
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() && f.Tag.Get("json") != "-" {
				fill(v.Field(i), entries)
			}
		}
	}
}

// However much a node sends, and wherever in an answer it stands: the answer has an end,
// and counts what was left out.
func TestEveryAnswerHasABound(t *testing.T) {
	testbed.Slow(t)
	for _, tool := range tools.All() {
		ceiling := max(toolkit.MaxBytesOf(tool), 2*toolkit.MaxConcise)
		if tool.Out == reflect.TypeFor[why.DiagnosisReport]() {
			ceiling = toolkit.MaxList
		}
		for detailed, most := range map[bool]int{false: ceiling, true: toolkit.MaxAnswer} {
			r := reflect.New(tool.Out).Interface().(show.Tabler)
			fill(reflect.ValueOf(r).Elem(), 24)
			before := toolkit.SizeOf(r)
			s := &session.Session{Env: &session.Env{}, Tool: tool.Name, Detailed: detailed}
			toolkit.Shorten(s, tool, r)
			b, err := toolkit.Encode(r)
			if err != nil {
				t.Fatal(err)
			}
			if len(b) > most {
				t.Errorf("%s, detailed %v: %d bytes of %d, want at most %d", tool.Name, detailed, len(b), before, most)
			}
			if len(b) < before && r.Head().LeftOut == 0 && !strings.Contains(string(b), `"more_`) && !strings.Contains(string(b), `"truncated":true`) {
				t.Errorf("%s, detailed %v: cut from %d bytes without a word: %.300s", tool.Name, detailed, before, b)
			}
		}
	}
}
