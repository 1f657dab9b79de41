package toolkit

import (
	"cmp"
	"reflect"
	"strconv"
	"strings"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// A concise answer is at most this long as JSON, so that a model's context is
// not filled by one call. Whoever gives a limit gets that many rows.
const (
	MaxList    = 32 << 10  // holds 60 guests or containers
	MaxConcise = 8 << 10   // of what judges, not lists
	maxAnswer  = 512 << 10 // of any, whatever was asked for and whatever nodes send
	maxRow     = 1 << 10   // what each row that was asked for may add to a concise answer
	MaxAside   = 4 << 10   // up to which a result keeps what was not asked for

	defaultRows  = 240 // four ports or addresses for each of 60 guests
	ConciseLimit = 50  // a caller who sets a higher limit gets whole rows
	FewEntries   = 3   // what other lists keep while rows are left out
	mostInShort  = 240 // of an answer's first 300 bytes; no further finding is added beyond it
)

// InBrief reports whether rows need only what a concise answer tells. Fields that were
// asked for by name are always told.
func InBrief(s *session.Session) bool { return !s.Detailed && !s.Env.Uncut && s.Fields == nil }

// A summarised report writes its own summary.
type summarised interface{ Sentence() string }

// A judged report has findings.
type judged interface{ Judged() []judge.Finding }

// inShort is what a report says of itself, and the most urgent of what was found.
func inShort(s *session.Session, p sizePolicy, r show.Tabler) string {
	text := r.Head().InShort
	if t, ok := r.(summarised); ok {
		text = t.Sentence()
	}
	if f, ok := r.(judged); ok && !optional(p.StatesUrgent, r) {
		found, room := f.Judged(), mostInShort-len(text)
		if len(found) > 0 && found[0].Severity != judge.Info && room > 80 { // else no sentence fits
			names := judge.GuestLabels(InventoryGuests(inventory.Last(s)))
			text = show.Join(" ", text, judge.Urgent(judge.Needs(found, names), room))
		}
	}
	return show.Join(" ", wholeSentences(text, show.MaxNote), optional(p.Postscript, r))
}

// ForModel reports whether rows can do even without what people's tables have columns
// for. Whoever raises the limit gets whole ones.
func ForModel(s *session.Session, limit int) bool {
	return s.Fields == nil && !Uncut(s, limit)
}

// Uncut reports whether somebody asked for more than a concise answer.
func Uncut(s *session.Session, limit int) bool {
	return s.Detailed || s.Env.Uncut || limit > ConciseLimit && limit != defaultRows && limit != allConciseRows
}

// shorten makes every concise answer fit, however large the cluster. Problems may take a
// quarter. Then lists give up their last rows, last those that take most. Only what is
// counted can go: in more_NAME, or in the page. Where that is not enough, a node has sent
// too much within a row: no list is spared then.
func shorten(s *session.Session, p sizePolicy, r show.Tabler, limit int) {
	if p.Whole {
		return
	}
	most := maxAnswer
	if !Uncut(s, limit) {
		most = p.MaxBytes
		dropStructuredText(p, r)
		if p.Shorten != nil {
			p.Shorten(r, most)
			most = MaxList
		} else {
			if most >= MaxList { // the room is for rows
				dropInformation(r, MaxAside+sizeOfRows(p, r))
			}
			fewerRows(p, r, most, "")
		}
	}
	if s.Env.Uncut || p.ForPeople {
		return // people's, who want it whole
	}
	squeeze(p, r, most)
}

// shortenAroundRows keeps every row of the page, because the caller chose their number, and
// makes the rest of the answer concise.
func shortenAroundRows(p sizePolicy, r show.Tabler) {
	dropStructuredText(p, r)
	if p.MaxBytes >= MaxList {
		dropInformation(r, MaxAside+sizeOfRows(p, r))
	}
	fewerRows(p, r, p.MaxBytes+sizeOfRows(p, r), pagedList(r))
	squeeze(p, r, maxAnswer)
}

// sizeOfRows is the room that the rows of a page are given.
func sizeOfRows(p sizePolicy, r show.Tabler) int {
	name := pagedList(r)
	if name == "" {
		return 0
	}
	rows := reflect.ValueOf(r).Elem().FieldByName(name)
	return min(SizeOf(rows.Interface()), rows.Len()*maxRow) + optional(p.MoreRows, r)
}

// pagedList names the list that limit and offset apply to, or is empty if there is none.
func pagedList(r show.Tabler) string {
	v := reflect.ValueOf(r).Elem()
	if !v.FieldByName("Page").IsValid() {
		return ""
	}
	return show.Either(v.FieldByName("Items").IsValid(), "Items", "Guests")
}

// squeeze cuts all lists and texts until most bytes hold the answer.
func squeeze(p sizePolicy, r show.Tabler, most int) {
	if p.Trim != nil {
		p.Trim(r, most)
	}
	summary := r.Head().InShort
	for lists := MostRowsPerPage; lists > 0 && SizeOf(r) > most; lists /= 2 {
		show.Squeeze(r, lists, show.Either(lists > 8, show.MaxError, 25*lists))
		r.Head().InShort = summary
	}
}

// FewerProblems leaves the problems a quarter of most bytes.
func FewerProblems(r show.Tabler, most int) {
	h := r.Head()
	if SizeOf(h.Problems) > most/4 { // one of each kind stays longest
		seen, once, more := map[show.Code]bool{}, []show.Problem{}, []show.Problem{}
		for _, p := range h.Problems {
			if seen[p.Code] && !p.Cause.IsRefusal() {
				more = append(more, p)
			} else {
				once = append(once, p)
			}
			seen[p.Code] = true
		}
		h.Problems = append(once, more...)
	}
	for SizeOf(h.Problems) > most/4 && show.Less(r, "Problems", 1) {
	}
}

// fewerRows leaves out rows, until most bytes hold the answer. The list named keep stays whole.
func fewerRows(p sizePolicy, r show.Tabler, most int, keep string) {
	FewerProblems(r, most)
	if p.Trim != nil {
		p.Trim(r, most)
	}
	for _, list := range strings.Fields(cmp.Or(p.FirstToGo, "Findings:6")) {
		name, least, _ := strings.Cut(list, ":")
		if name == "Findings" && pagedList(r) != "" {
			dropInformation(r, most)
		}
		for n, _ := strconv.Atoi(least); name != keep && SizeOf(r) > most && show.Less(r, name, n); {
		}
	}
	for SizeOf(r) > most && show.Less(r, longest(r, pagedList(r), FewEntries), FewEntries) {
	}
	for keep == "" && SizeOf(r) > most && show.Less(r, longest(r, "", 1), 1) {
	}
}

// dropInformation leaves out informational findings, until most bytes hold the answer.
func dropInformation(r show.Tabler, most int) {
	if f, ok := r.(judged); ok {
		urgent := len(show.Only(f.Judged(), func(f judge.Finding) bool { return f.Severity != judge.Info }))
		for SizeOf(r) > most && show.Less(r, "Findings", urgent) {
		}
	}
}

// longest names the list that takes most of an answer, of those whose missing entries are
// counted and that have more than least.
func longest(r show.Tabler, except string, least int) (name string) {
	v, most := reflect.ValueOf(r).Elem(), 1
	for _, f := range reflect.VisibleFields(v.Type()) {
		list := v.FieldByIndex(f.Index)
		if f.Type.Kind() != reflect.Slice || f.Name == except || list.Len() <= least || !v.FieldByName("More"+f.Name).IsValid() && (f.Name != "Items" || !v.FieldByName("Page").IsValid()) {
			continue
		}
		if n := SizeOf(list.Interface()); n > most {
			most, name = n, f.Name
		}
	}
	return name
}

// SizeOf returns the length of a value as JSON.
func SizeOf(v any) int {
	b, err := Encode(v)
	if err != nil {
		return 0
	}
	return len(b)
}
