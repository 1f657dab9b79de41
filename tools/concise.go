package tools

import (
	"reflect"
	"slices"
	"strings"

	"pvelens/tools/ask"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// forPeople reports whether a tool exists only as a command, so no model's budget applies.
func forPeople(tool string) bool {
	return slices.Contains([]string{"status", "report", "guests", "top", "backups", "reboot", "why", "checks"}, tool)
}

// dropStructuredText removes the summary, detail and remedy from each finding of a concise
// result. Message and fix say the same in less than half the bytes.
func dropStructuredText(s *ask.Session, r show.Tabler) {
	if forPeople(s.Tool) {
		return
	}
	eachFinding(reflect.ValueOf(r), func(f *judge.Finding) {
		f.Summary = ""
		f.Detail = ""
		f.Remedy = nil
	})
}

// wholeSentences returns the leading sentences of a text that fit into limit bytes. Only a first
// sentence that is longer than that is cut.
func wholeSentences(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	for end := limit; end > 0; end-- {
		if text[end-1:end+1] == ". " && strings.Count(text[:end], `"`)%2 == 0 {
			return text[:end]
		}
	}
	return show.Begin(text, limit)
}

// eachFinding visits the findings that appear in the JSON encoding of v.
func eachFinding(v reflect.Value, visit func(*judge.Finding)) {
	switch v.Kind() {
	case reflect.Pointer:
		eachFinding(v.Elem(), visit)
	case reflect.Slice:
		for i := range v.Len() {
			eachFinding(v.Index(i), visit)
		}
	case reflect.Struct:
		if f, ok := reflect.TypeAssert[*judge.Finding](v.Addr()); ok {
			visit(f)
			return
		}
		for field, value := range v.Fields() {
			if field.IsExported() && field.Tag.Get("json") != "-" {
				eachFinding(value, visit)
			}
		}
	}
}
