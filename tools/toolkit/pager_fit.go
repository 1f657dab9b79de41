package toolkit

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// SizeOf returns the bytes that a piece of JSON adds to a message.
func (p *Pager) sizeOf(text string) int {
	size, escapes := len(text), 0
	for i := range len(text) {
		switch text[i] {
		case '"', '\\':
			escapes++
		case '<', '>', '&':
			size += len(`\u003c`) - 1
		}
	}
	return show.Either(p.IsSentTwice, 2*size, size) + escapes
}

// textBytes is the length of a typical result that fits: a fifth of it is quotes.
func (p *Pager) textBytes() int {
	const typical = `"text`
	return p.MaxBytes * len(typical) / p.sizeOf(typical)
}

// PageBytes returns the length of a typical result that fits one page, if the call is a [Pager]'s.
func PageBytes(s *session.Session) (room int, isPaged bool) {
	if call := pagedCallOf(s); call != nil {
		return call.pager.textBytes(), true
	}
	return 0, false
}

// FitsPage reports whether a result leaves some bytes of its page free. The call must be a [Pager]'s.
func FitsPage(s *session.Session, r show.Tabler, free int) bool {
	p := pagedCallOf(s).pager
	text, _ := Encode(r) // encode reports an error
	return len(text) <= p.textBytes()-free && p.sizeOf(string(text)) <= p.MaxBytes-free*p.sizeOf(" ")
}

// shorten makes a result concise. It only leaves out what detail=detailed returns.
func (p *Pager) shorten(s *session.Session, size sizePolicy, r show.Tabler, hasLimit bool) {
	dropStructuredText(size, r)
	if s.Fields != nil {
		omitAsides(r)
	}
	const restBytes = 64 // the sentence that names the next offset
	most, rows, isList := min(size.MaxBytes-restBytes, p.textBytes()), pagedList(r), size.MaxBytes >= MaxList
	if isList {
		dropInformation(r, MaxAside+sizeOfRows(size, r))
	}
	dropUnasked(size, r)
	switch {
	case size.Shorten != nil:
		size.Shorten(r, most)
	case rows == "" || !isList && !hasLimit:
		fewerRows(size, r, most, "")
	case hasLimit || SizeOf(r) > most: // two thirds of the room are for rows
		FewerProblems(r, most)
		list := reflect.ValueOf(r).Elem().FieldByName(rows).Interface()
		fewerRows(size, r, most/3+SizeOf(list), rows)
	}
	shortenRepeatedFixes(r) // last, so that the finding with the whole fix stays
}

// omitAsides empties the counted lists beside the rows, except those that say what is missing.
func omitAsides(r show.Tabler) {
	v := reflect.ValueOf(r).Elem()
	for _, f := range reflect.VisibleFields(v.Type()) {
		if f.Type.Kind() != reflect.Slice || f.Name == pagedList(r) || !v.FieldByName("More"+f.Name).IsValid() {
			continue
		}
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); !namesAGap(name) {
			for show.Less(r, f.Name, 0) {
			}
		}
	}
}

// namesAGap reports whether a field of a result says what the result lacks.
func namesAGap(name string) bool {
	prefix, _, _ := strings.Cut(name, "_")
	return slices.Contains([]string{"not", "no", "more", "cannot", "unmeasured"}, prefix) ||
		slices.Contains([]string{"problems", "left_out", "skipped", "unseen", "unknown", "missing", "withheld", "logs_off", "files_not_listed"}, name)
}

// manyDigits stands for a count or an offset whose room must be reserved before it is known.
const manyDigits = 10_000_000

// encode returns the parts of a page.
func (p *Pager) encode(page *resultPage, isDetailed bool) ([][]byte, error) {
	text, err := Encode(page.report)
	if err != nil {
		return nil, err
	}
	result, err := parseJSON(text)
	if err != nil {
		return nil, err
	}
	if !isDetailed {
		roundRatios(result)
	}
	splitter := jsonSplitter{p.sizeOf}
	room := p.MaxBytes - splitter.measure(newMember("next", manyDigits)) -
		splitter.measure(restOf(contentOf(result), manyDigits, manyDigits, newMember("next", manyDigits)))
	if splitter.measure(result) > room {
		room -= splitter.roomForCounts(page.report, result)
	}
	page.fitRows(result, room)
	page.hasMore = result.member("next") != nil
	for _, member := range result.children {
		switch {
		case member.name() == page.rows:
			member.urgency = 5
		case member.size <= room/16:
			member.urgency = 4
		case member.name() == "findings":
			member.urgency = 3
		case page.isRows(member):
			member.urgency = 2
		case namesAGap(member.name()):
			member.urgency = 1
		}
	}
	page.order(result)
	parts, err := splitter.split(result, room)
	if err != nil {
		return nil, err
	}
	countLaterParts(page.report, parts[0], parts[1:])
	page.order(parts[0])
	return encodeParts(parts), nil
}

// fitRows moves to the next page the rows that do not fit. They give way to the lists beside them,
// which following next does not reach. To the sources, they give up only half of the room. If those
// lists would leave them less than a quarter, the rows take two thirds, and the lists go on in parts.
func (page *resultPage) fitRows(result *jsonNode, room int) {
	rows := result.member(page.rows)
	if rows == nil {
		return
	}
	excess := result.size - room
	if sources := result.member("sources"); sources != nil {
		excess = max(excess-sources.size, min(excess, rows.size-room/2))
	}
	if isCrowdedOut := rows.size-excess < room/4; isCrowdedOut {
		excess = min(excess, rows.size-2*room/3)
	}
	kept := len(rows.children)
	for ; excess > 0 && kept > 1; kept-- {
		excess -= rows.children[kept-1].size
	}
	if kept < len(rows.children) {
		rows.children = rows.children[:kept]
		result.set(newMember("returned", kept))
		result.set(newMember("truncated", true))
		result.set(newMember("next", page.offset+kept))
	}
}

func (page *resultPage) isRows(member *jsonNode) bool {
	return member.name() == cmp.Or(page.rows, "items")
}

func (page *resultPage) order(result *jsonNode) {
	show.Sort(result.children, func(a, b *jsonNode) int { return page.placeOf(a) - page.placeOf(b) })
}

// placeOf orders the fields of a result, so that its reader knows what is missing before the rows.
func (page *resultPage) placeOf(member *jsonNode) int {
	switch name := member.name(); {
	case name == "complete", name == "in_short":
		return 0
	case slices.Contains([]string{"total", "returned", "truncated", "next", "reused_age_s"}, name):
		return 1
	case namesAGap(name):
		return 2
	case page.isRows(member):
		return 4
	case name == "sources":
		return 5
	}
	return 3
}

// encodeParts tells in each part how to get what follows it.
func encodeParts(parts []*jsonNode) [][]byte {
	texts := make([][]byte, len(parts))
	var following []string
	for i, part := range slices.Backward(parts) {
		content := contentOf(part)
		if next := part.member("next"); next != nil || len(following) > 0 {
			part.children = slices.Insert(part.children, 1, restOf(following, i+2, len(parts), next)) // after complete
		}
		texts[i] = part.appendTo(nil)
		following = append(content, show.Only(following, func(name string) bool { return !slices.Contains(content, name) })...)
	}
	return texts
}

// contentOf names the members of an object that its parts do not repeat.
func contentOf(object *jsonNode) []string {
	return show.Each(show.Only(object.children, func(member *jsonNode) bool { return !member.isLabel() }), (*jsonNode).name)
}

// restOf returns the field that says how to get the members that follow, and the next rows.
func restOf(following []string, nextPart, parts int, nextOffset *jsonNode) *jsonNode {
	var sentences []string
	if len(following) > 0 {
		names := strings.Join(following, ", ")
		sentences = append(sentences, fmt.Sprintf("For the rest of %s, repeat this call with part=%d (of %d).", names, nextPart, parts))
	}
	if nextOffset != nil {
		sentences = append(sentences, "For more rows, repeat this call with offset="+nextOffset.scalar+show.If(parts > 1, " and no part")+".")
	}
	return newMember("rest", strings.Join(sentences, " "))
}
