package tools

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/profiles"
	"pvelens/tools/ask"
	"pvelens/tools/estate"
	"pvelens/tools/history"
	"pvelens/tools/internal/decode/logscope"
	"pvelens/tools/internal/model/places"
	"pvelens/tools/judge"
	"pvelens/tools/show"
)

// open starts a session: one call's deadline, clock and record of what it read.
func openOf(env *ask.Env, ctx context.Context, in Common) (*ask.Session, error) {
	f, err := env.Fleet(in.Profile)
	if err != nil {
		return nil, err
	}
	now := f.Now()
	s := &ask.Session{Fleet: f, Env: env, Caller: ctx, Begun: now, Judged: now, Detailed: in.Detail == "detailed"}
	if env.At != nil {
		s.Judged = *env.At
	}
	late := ask.Errorf(show.Timeout, "the deadline of %s was exceeded", f.Profile.Deadline).WithHint("raise `deadline` in the profile, or narrow the request")
	s.Ctx, s.Cancel = context.WithTimeoutCause(ctx, f.Profile.Deadline, late)
	return s, nil
}

// CheckProfile refuses a profile whose thresholds or ignore rules name findings
// that do not exist, or give limits to findings that have none.
func CheckProfile(p *profiles.Profile) error {
	bad := func(key, message, hint string) error {
		return &profiles.Error{Code: "CONFIG", Key: key, Message: fmt.Sprintf("profile %s: %s: %s", p.Name, key, message), Hint: hint}
	}
	unknownCode := func(key, code string) error {
		codes := show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
		return bad(key, "unknown finding code "+code, cmp.Or(show.DidYouMean(code, codes), "`pvelens status --why` shows the code of each problem"))
	}
	if _, err := Offered(p.Tools, nil); err != nil {
		return bad("tools", ask.AsError(err).Message, ask.AsError(err).Hint)
	}
	if _, err := Offered(p.Tools, p.Without); err != nil {
		return bad("without", ask.AsError(err).Message, ask.AsError(err).Hint)
	}
	for _, rule := range p.Ignore {
		if code, _, _ := strings.Cut(rule, ":"); !judge.Known(code) {
			return unknownCode("ignore", code)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(p.Thresholds)) {
		if !judge.Known(code) {
			return unknownCode("thresholds", code)
		}
		if judge.RuleOf(code).Compare == "" {
			return bad("thresholds", code+" has no thresholds", "see `pvelens explain "+code+"`")
		}
	}
	return nil
}

// judge holds the profile's thresholds and ignore rules, and what a person has accepted.
func judgeOf(s *ask.Session) judge.Judge {
	j := judge.Judge{Limits: map[string]judge.Limit{}, Ignore: s.Profile.Ignore, Home: s.Home, Accepted: acceptedOf(s), New: newOf(s)}
	j.GuestLabel = guestLabelOf(s)
	j.Login, j.VMLogin = loginOf(s), vmLoginOf(s)
	j.IgnoresForGuest = func(code, subject string) bool {
		return s.IgnoresForGuest(code, subject) || ignoresAsHost(s, code, subject)
	}
	j.Now = s.Judged
	j.AnyNode = s.AnyNode
	j.Flags = profileFlags(s)
	j.ToolCall = toolCallOf(s)
	if !s.Profile.Logs.Any() {
		j.LogAdvice = logAccessAdvice(logscope.HowToAllow)
	}
	for code, l := range s.Profile.Thresholds {
		j.Limits[code] = judge.Limit{Warning: l.Warning, Critical: l.Critical}
	}
	return j
}

// ignoresAsHost reports whether the profile ignores a finding under its guest's name in docker_hosts.
func ignoresAsHost(s *ask.Session, code, subject string) bool {
	return slices.ContainsFunc(s.Profile.Ignore, func(entry string) bool {
		name, isOfCode := strings.CutPrefix(entry, code+":")
		return isOfCode && slices.ContainsFunc(s.Last().FormerNames().AsHost(subject), func(former string) bool { return judge.IgnoreCovers(name, former) })
	})
}

// newOf tells what earlier looks know of a guest's age.
func newOf(s *ask.Session) func(string, int) *time.Time {
	type key struct{}
	return func(cluster string, vmid int) *time.Time {
		last, _ := ask.Once(s, key{}, func() (*history.Look, error) { return history.Folder(s.History).Last(), nil })
		inv := s.Last()
		if last == nil || inv == nil {
			return nil
		}
		if cluster == "" {
			cluster = inv.Clusters[0].Name
		}
		return last.New(estate.Subject(cluster, "guest", strconv.Itoa(vmid)))
	}
}

// acceptedOf tells what a person has accepted of a finding, or is nil when there is nothing.
func acceptedOf(s *ask.Session) func(*judge.Finding) string {
	type key struct{}
	known, _ := ask.Once(s, key{}, func() ([]history.Acceptance, error) { return history.Folder(s.History).Accepted(), nil })
	if len(known) == 0 {
		return nil
	}
	return func(f *judge.Finding) string {
		inv := s.Last()
		if inv == nil {
			return "" // nobody knows whose it is
		}
		place := f.Subject
		if len(inv.Clusters) == 1 {
			place = history.Place(inv.Clusters[0].Name, place)
		}
		for _, a := range known {
			isOfHost := places.OnHost(a.Place) // whose name says nothing about a reused VMID
			a.Place = inv.FormerNames().Current(a.Place)
			if a.Of(f, place) && a.Holds(f, show.Either(isOfHost, a.Name, judge.Who(f.Subject, namesIn(inv))), s.Judged) {
				return a.String()
			}
		}
		return ""
	}
}

// namesIn are the names of guests by subject.
func namesIn(inv *ask.Inventory) map[string]string {
	out := map[string]string{}
	for _, g := range inventoryGuests(inv) {
		out[g.Subject()] = g.Name
	}
	return out
}

// guestLabelOf labels guests from the session's latest inventory.
func guestLabelOf(s *ask.Session) func(subject string) string {
	type key struct{ inv *ask.Inventory }
	return func(subject string) string {
		inv := s.Last()
		labels, _ := ask.Once(s, key{inv}, func() (map[string]string, error) {
			return judge.GuestLabels(inventoryGuests(inv)), nil
		})
		return labels[subject]
	}
}

// inventoryGuests lists the guests of all clusters. inv is nil for a profile with only Docker hosts.
func inventoryGuests(inv *ask.Inventory) []estate.Guest {
	if inv == nil {
		return nil
	}
	var guests []estate.Guest
	for _, c := range inv.Clusters {
		guests = append(guests, estate.Guests(c.View(inv), false)...)
	}
	return guests
}

// A concise answer is at most this long as JSON, so that a model's context is
// not filled by one call. Whoever gives a limit gets that many rows.
const (
	maxList    = 32 << 10  // holds 60 guests or containers
	maxConcise = 8 << 10   // of what judges, not lists
	maxAnswer  = 512 << 10 // of any, whatever was asked for and whatever nodes send
	maxRow     = 1 << 10   // what each row that was asked for may add to a concise answer
	maxAside   = 4 << 10   // up to which a result keeps what was not asked for

	defaultRows  = 240 // four ports or addresses for each of 60 guests
	conciseLimit = 50  // a caller who sets a higher limit gets whole rows
	fewEntries   = 3   // what other lists keep while rows are left out
	mostInShort  = 240 // of an answer's first 300 bytes; no further finding is added beyond it
)

// inBrief reports whether rows need only what a concise answer tells. Fields that were
// asked for by name are always told.
func inBrief(s *ask.Session) bool { return !s.Detailed && !s.Env.Uncut && s.Fields == nil }

// A summarised report writes its own summary.
type summarised interface{ Sentence() string }

// A judged report has findings.
type judged interface{ Judged() []judge.Finding }

// inShort is what a report says of itself, and the most urgent of what was found.
func inShort(s *ask.Session, p sizePolicy, r show.Tabler) string {
	text := r.Head().InShort
	if t, ok := r.(summarised); ok {
		text = t.Sentence()
	}
	if f, ok := r.(judged); ok && !optional(p.StatesUrgent, r) {
		found, room := f.Judged(), mostInShort-len(text)
		if len(found) > 0 && found[0].Severity != judge.Info && room > 80 { // else no sentence fits
			names := judge.GuestLabels(inventoryGuests(s.Last()))
			text = show.Join(" ", text, judge.Urgent(judge.Needs(found, names), room))
		}
	}
	return show.Join(" ", wholeSentences(text, show.MaxNote), optional(p.Postscript, r))
}

// forModel reports whether rows can do even without what people's tables have columns
// for. Whoever raises the limit gets whole ones.
func forModel(s *ask.Session, limit int) bool {
	return s.Fields == nil && !uncut(s, limit)
}

// uncut reports whether somebody asked for more than a concise answer.
func uncut(s *ask.Session, limit int) bool {
	return s.Detailed || s.Env.Uncut || limit > conciseLimit && limit != defaultRows && limit != allConciseRows
}

// shorten makes every concise answer fit, however large the cluster. Problems may take a
// quarter. Then lists give up their last rows, last those that take most. Only what is
// counted can go: in more_NAME, or in the page. Where that is not enough, a node has sent
// too much within a row: no list is spared then.
func shorten(s *ask.Session, p sizePolicy, r show.Tabler, limit int) {
	if p.Whole {
		return
	}
	most := maxAnswer
	if !uncut(s, limit) {
		most = p.MaxBytes
		dropStructuredText(p, r)
		if p.Shorten != nil {
			p.Shorten(r, most)
			most = maxList
		} else {
			if most >= maxList { // the room is for rows
				dropInformation(r, maxAside+sizeOfRows(p, r))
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
	if p.MaxBytes >= maxList {
		dropInformation(r, maxAside+sizeOfRows(p, r))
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
	return min(sizeOf(rows.Interface()), rows.Len()*maxRow) + optional(p.MoreRows, r)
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
	for lists := mostRowsPerPage; lists > 0 && sizeOf(r) > most; lists /= 2 {
		show.Squeeze(r, lists, show.Either(lists > 8, show.MaxError, 25*lists))
		r.Head().InShort = summary
	}
}

// fewerProblems leaves the problems a quarter of most bytes.
func fewerProblems(r show.Tabler, most int) {
	h := r.Head()
	if sizeOf(h.Problems) > most/4 { // one of each kind stays longest
		seen, once, more := map[show.Code]bool{}, []show.Problem{}, []show.Problem{}
		for _, p := range h.Problems {
			if seen[p.Code] {
				more = append(more, p)
			} else {
				once = append(once, p)
			}
			seen[p.Code] = true
		}
		h.Problems = append(once, more...)
	}
	for sizeOf(h.Problems) > most/4 && show.Less(r, "Problems", 1) {
	}
}

// fewerRows leaves out rows, until most bytes hold the answer. The list named keep stays whole.
func fewerRows(p sizePolicy, r show.Tabler, most int, keep string) {
	fewerProblems(r, most)
	if p.Trim != nil {
		p.Trim(r, most)
	}
	for _, list := range strings.Fields(cmp.Or(p.FirstToGo, "Findings:6")) {
		name, least, _ := strings.Cut(list, ":")
		if name == "Findings" && pagedList(r) != "" {
			dropInformation(r, most)
		}
		for n, _ := strconv.Atoi(least); name != keep && sizeOf(r) > most && show.Less(r, name, n); {
		}
	}
	for sizeOf(r) > most && show.Less(r, longest(r, pagedList(r), fewEntries), fewEntries) {
	}
	for keep == "" && sizeOf(r) > most && show.Less(r, longest(r, "", 1), 1) {
	}
}

// dropInformation leaves out informational findings, until most bytes hold the answer.
func dropInformation(r show.Tabler, most int) {
	if f, ok := r.(judged); ok {
		urgent := len(show.Only(f.Judged(), func(f judge.Finding) bool { return f.Severity != judge.Info }))
		for sizeOf(r) > most && show.Less(r, "Findings", urgent) {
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
		if n := sizeOf(list.Interface()); n > most {
			most, name = n, f.Name
		}
	}
	return name
}

func sizeOf(v any) int {
	b, err := Encode(v)
	if err != nil {
		return 0
	}
	return len(b)
}

// Completions offers the values of an argument that begin with prefix, from
// what this process has seen; it dials nothing. The slice is never nil.
func CompletionsOf(env *ask.Env, argument, prefix string) []string {
	env.Mu.Lock()
	defer env.Mu.Unlock()
	out := []string{}
	for _, f := range env.Fleets {
		if names := f.Known.Load(); names != nil && (argument == "guest" || argument == "node") { // a client may lack the tools for others
			out = append(out, (*names)[argument]...)
		}
	}
	if argument == "profile" && env.Profiles != nil {
		out = env.Profiles()
	}
	if argument == "code" {
		out = show.Each(judge.Catalogue, func(r judge.Rule) string { return r.Code })
	}
	out = slices.DeleteFunc(out, func(v string) bool {
		return v == "" || len(v) < len(prefix) || !strings.EqualFold(v[:len(prefix)], prefix)
	})
	slices.Sort(out)
	return slices.Compact(out)
}
