package toolkit

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// dropStructuredText removes the summary, detail and remedy from each finding of a concise
// result. Message and fix say the same in less than half the bytes.
func dropStructuredText(p sizePolicy, r show.Tabler) {
	if p.ForPeople {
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

// dropUnasked removes from a concise result what a model's question did not ask for. Entries of
// lists are counted.
func dropUnasked(p sizePolicy, r show.Tabler) {
	if p.DropUnasked != nil {
		p.DropUnasked(r)
	}
	for show.Less(r, "OnNode", FewEntries) { // those that can be the cause are listed as such
	}
	eachFinding(reflect.ValueOf(r), func(f *judge.Finding) {
		if f.Severity == judge.Info {
			f.Evidence = nil
		}
	})
}

// shortenRepeatedFixes refers to an earlier finding instead of repeating its fix word for word. Of
// the informational findings with one code, only the first has a fix, and those that must be preceded by a rescue.
func shortenRepeatedFixes(r show.Tabler) {
	references, advised := map[string]string{}, map[string]bool{}
	eachFinding(reflect.ValueOf(r), func(f *judge.Finding) {
		if f.Severity == judge.Info && advised[f.Code] && !f.NeedsRescue() {
			f.Fix = ""
		}
		advised[f.Code] = advised[f.Code] || !f.NeedsRescue()
		reference, isRepeated := references[f.Fix]
		if !isRepeated {
			references[f.Fix] = "As for " + f.Code + " of " + f.Subject + "."
		} else if 2*len(reference) < len(f.Fix) {
			f.Fix = reference
		}
	})
}

// DeleteCounting returns how many entries it has deleted.
func DeleteCounting[T any](list *[]T, unwanted func(T) bool) int {
	before := len(*list)
	*list = slices.DeleteFunc(*list, unwanted)
	return before - len(*list)
}

// roundRatios gives each ratio below 1 three significant digits, unless that makes it 1.
func roundRatios(n *jsonNode) {
	if strings.HasSuffix(n.name(), "_ratio") && strings.HasPrefix(n.scalar, "0.") {
		fraction, err := strconv.ParseFloat(n.scalar, 64)
		if rounded := strconv.FormatFloat(fraction, 'g', 3, 64); err == nil && rounded != "1" {
			n.scalar = rounded
		}
	}
	for _, child := range n.children {
		roundRatios(child)
	}
}
