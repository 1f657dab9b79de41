package mcp

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/why"
)

var demoSubjects = samples.Subjects{Node: "pve1", Guest: "104", Project: "immich", Address: "192.168.1.50", Network: "192.168.1.0/24"}

func forSmallModels(ts []toolkit.Tool) []toolkit.Tool {
	return show.Each(ts, func(t toolkit.Tool) toolkit.Tool {
		t.ForSmallModels = true
		return t
	})
}

// A reader calls tools, and follows what their results say about the rest.
type reader struct {
	*wire
	env      *session.Env
	maxBytes int
}

func newReader(t *testing.T, env *session.Env, isSmall bool) reader {
	w := dialServer(t, t.Context(), env, show.Either(isSmall, forSmallModels(tools.All()), tools.All()))
	w.hello()
	return reader{w, env, show.Either(isSmall, 8_000, 40_000)}
}

type result struct {
	show.Page
	Rest         string
	ReusedAgeS   *int              `json:"reused_age_s"`
	Items        []json.RawMessage `json:"items"`
	Findings     []json.RawMessage `json:"findings"`
	Sites        []json.RawMessage `json:"sites"`
	MoreFindings int               `json:"more_findings"`
	MoreSites    int               `json:"more_sites"`

	text string
}

// get fails if the whole message is too long. An error of the tool has only its text.
func (r reader) get(tool, arguments string) (got result, ok bool) {
	r.t.Helper()
	reply := r.call(2, tool, arguments)
	got.text = reply.Result.Content[0].Text
	if len(reply.Raw) >= r.maxBytes {
		r.t.Errorf("%s %s: %d bytes", tool, arguments, len(reply.Raw))
	}
	if reply.Result.IsError {
		return got, false
	}
	if err := json.Unmarshal([]byte(got.text), &got); err != nil {
		r.t.Fatalf("%s %s: %v", tool, arguments, err)
	}
	if rows := strings.Index(got.text, `"items":`); rows >= 0 && strings.Contains(got.text[rows:], `"problems":`) {
		r.t.Errorf("%s %s: the problems follow the rows", tool, arguments)
	}
	return got, true
}

var nextPart, nextOffset = regexp.MustCompile(`part=(\d+)`), regexp.MustCompile(`offset=(\d+)`)

// follow returns the parts of each page, up to a number of calls. It fails if a later call reads
// from a host, or if the pages skip or repeat rows.
func (r reader) follow(call samples.Call, mostCalls int) (all []result) {
	r.t.Helper()
	cluster, _ := collecttest.Behind(r.t, r.env)
	sent, rows := 0, 0
	for page, next := call, call; len(all) < mostCalls; {
		got, ok := r.get(call.Tool.Name, next.JSON())
		switch {
		case !ok && len(all) == 0 && !strings.HasPrefix(got.text, string(show.Internal)):
			return nil // the cluster lacks the subject
		case !ok:
			r.t.Fatalf("%s: %s", next, got.text)
		case len(all) == 0:
			sent = len(cluster.Seen())
		case len(cluster.Seen()) > sent:
			r.t.Fatalf("%s sent %s", next, cluster.Seen()[sent].ID())
		}
		all = append(all, got)
		if part := nextPart.FindStringSubmatch(got.Rest); part != nil {
			next = page.With("part", part[1])
			continue
		}
		rows += got.Returned
		offset := nextOffset.FindStringSubmatch(got.Rest)
		if offset == nil {
			if rows != got.Total || got.Truncated {
				r.t.Errorf("%s: ended after %d rows with %+v", call, rows, got.Page)
			}
			break
		}
		if offset[1] != strconv.Itoa(rows) || got.Next == nil || *got.Next != rows || !got.Truncated {
			r.t.Fatalf("%s: after %d rows: %s %+v", next, rows, got.Rest, got.Page)
		}
		page = call.With("offset", offset[1])
		next = page
	}
	return all
}

func hasArgument(call samples.Call, name string) bool {
	return slices.ContainsFunc(call.Tool.Params, func(p toolkit.Param) bool { return p.Name == name })
}

// largest returns the call with the arguments that give the most.
func largest(call samples.Call) samples.Call {
	if hasArgument(call, "limit") {
		call = call.With("limit", "500")
	}
	return call.Detailed()
}

// countValues counts the scalars of a result by their path, apart from those that describe the call.
func countValues(counts map[string]int, path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			countValues(counts, path+"."+name, member)
		}
	case []any:
		for _, entry := range value {
			countValues(counts, path, entry)
		}
	default:
		field, _, _ := strings.Cut(path[1:], ".")
		if !slices.Contains([]string{"returned", "truncated", "next", "in_short", "reused_age_s", "sources", "not_shown"}, field) {
			counts[fmt.Sprint(path, "=", value)]++
		}
	}
}

func valuesOf(t *testing.T, texts ...string) map[string]int {
	counts := map[string]int{}
	for _, text := range texts {
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		countValues(counts, "", value)
	}
	return counts
}

// The API, which has no such limit, says what the pages and parts must add up to. With every tool
// made small, even the demo needs many of both.
func TestNoResultIsTooLongAndNoneLosesAnything(t *testing.T) {
	testbed.Slow(t)
	for _, isSmall := range []bool{false, true} {
		t.Run(fmt.Sprint("small=", isSmall), func(t *testing.T) {
			t.Parallel()
			r, continued := newReader(t, harness.WithLogs(t, fixtures.Homelab(), nil), isSmall), 0
			api := harness.WithLogs(t, fixtures.Homelab(), nil)
			for _, call := range demoSubjects.All() {
				if isSmall {
					r.follow(call, 1000)
				}
				all := r.follow(largest(call), 1000)
				if len(all) == 1 {
					continue
				}
				continued++
				whole, err := call.Tool.Call(toolkit.WithOffered(t.Context(), tools.All()), api, []byte(largest(call).JSON()))
				if err != nil {
					t.Fatalf("%s: %v", call, err)
				}
				text, _ := toolkit.Encode(whole)
				got := valuesOf(t, show.Each(all, func(part result) string { return part.text })...)
				for value, count := range valuesOf(t, string(text)) {
					if got[value] < count {
						t.Fatalf("%s: %s arrived %d times of %d", call, value, got[value], count)
					}
				}
			}
			if continued < 3 {
				t.Errorf("only %d results were continued", continued)
			}
		})
	}
}

func TestResultsOfLargeClustersFit(t *testing.T) {
	for _, size := range []harness.Size{{Nodes: 3, Guests: 150, Offline: 1, Seed: 7}, {Nodes: 8, Guests: 5000, Offline: 1, Plain: true, Seed: 1}} {
		t.Run(strconv.Itoa(size.Guests), func(t *testing.T) {
			show.Either(size.Guests > 1000, testbed.Exhaustive, testbed.Slow)(t)
			env := harness.WithLogs(t, harness.Generate(size), nil)
			_, profile := collecttest.Behind(t, env)
			profile.Deadline = 10 * time.Minute
			r := newReader(t, env, false)
			for _, call := range samples.Generated.Main() {
				t.Log(call, len(r.follow(call, 3)), len(r.follow(largest(call), 8)))
			}
		})
	}
}

func TestLaterPagesOfAnyLimitReadNothing(t *testing.T) {
	testbed.Slow(t)
	r := newReader(t, harness.WithLogs(t, fixtures.Homelab(), nil), false)
	for _, call := range demoSubjects.Main() {
		if !hasArgument(call, "limit") {
			continue
		}
		for i, page := range r.follow(call.With("limit", "2"), 3) {
			if page.Returned > 2 || page.Truncated && page.Returned < 2 || i > 0 && (page.ReusedAgeS == nil || len(page.Findings) > 0) {
				t.Errorf("%s, page %d: %.600s", call, i+1, page.text)
			}
		}
	}
}

func TestSixtyGuestsOrContainersFitOneResult(t *testing.T) {
	guests := collecttest.Replay(t, harness.Generate(harness.Size{Nodes: 2, Guests: 60, Seed: 7}), fixtures.Options{})
	containers := collecttest.Replay(t, harness.NewVMHomelab(30).Scenario(t), fixtures.Options{})
	for tool, env := range map[string]*session.Env{"list_guests": guests, "backup_coverage": guests, "list_guest_containers": containers, "list_services": containers} {
		if got, _ := newReader(t, env, false).get(tool, `{}`); len(got.Items) < 60 || got.Rest != "" {
			t.Errorf("%s: %d of %d rows; %s", tool, len(got.Items), got.Total, got.Rest)
		}
	}
}

func TestAPartNeedsItsFirstCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newReader(t, collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}), true)
		expect := func(arguments, want string) {
			t.Helper()
			if got, _ := r.get("list_backups", `{"detail":"detailed",`+arguments+`}`); !strings.Contains(got.text, want) {
				t.Errorf("%s: want %s in %.400s", arguments, want, got.text)
			}
		}
		const unknown = "NOT_FOUND: no recent result with these arguments has further parts. Hint: call again without part"
		expect(`"part":2`, unknown)
		expect(`"part":0`, "part=2")
		expect(`"part":"2"`, "part=3")
		expect(`"part":2,"guest":104`, unknown)
		expect(`"part":999`, "INVALID_ARGUMENT: the result has only")
		expect(`"part":-1`, "INVALID_ARGUMENT: part must be a whole number")
		expect(`"offset":5`, "reused_age_s")
		time.Sleep(11 * time.Minute)
		expect(`"part":2`, unknown)
		if got, _ := r.get("list_backups", `{"detail":"detailed","offset":5}`); got.ReusedAgeS != nil || len(got.Items) == 0 {
			t.Errorf("an expired page was not read again: %.400s", got.text)
		}
	})
}

func sample(tool string) samples.Call {
	return samples.Call{Tool: harness.Tool(tool), Arguments: map[string]json.RawMessage{}}
}

// The pages of a raw log go back in time, but each is in order.
func TestPagesOfALongRawLogAddUp(t *testing.T) {
	want := harness.DistinctMessages(300)
	for _, isSmall := range []bool{false, true} {
		env := harness.WithLogs(t, fixtures.Homelab(), harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf(want...))})
		call := sample("get_logs").With("subject", `"113/zigbee2mqtt"`).With("raw", "true")
		for _, limit := range []string{"null", "500"} {
			var got []string
			for _, page := range newReader(t, env, isSmall).follow(call.With("limit", limit), 100) {
				var report why.LogReport
				if err := json.Unmarshal([]byte(page.text), &report); err != nil || len(report.Items) != report.Returned {
					t.Fatalf("%v: %.400s", err, page.text)
				}
				got = append(harness.LogTexts(&report), got...)
			}
			if !slices.Equal(got, want) {
				t.Errorf("limit %s: %d lines, beginning with %.3q", limit, len(got), got[:min(len(got), 3)])
			}
		}
	}
}

func TestNoPartOutlastsLogAccess(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	backend, _ := env.Open("")
	current := *backend.Profile
	backend.Reload = func() (*profiles.Profile, error) { return &current, nil }
	r, call := newReader(t, env, true), sample("diagnose").With("subject", `"113/zigbee2mqtt"`).Detailed()
	if all := r.follow(call, 2); len(all) < 2 {
		t.Fatal("the result has one part")
	}
	current.Logs = profiles.LogAccess{}
	if got, ok := r.get("diagnose", call.With("part", "2").JSON()); ok {
		t.Errorf("got %.200s", got.text)
	}
}

func TestUpdatesEnterOnlyTheGuestsOfAPage(t *testing.T) {
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	r := newReader(t, env, false)
	first, _ := r.get("pending_updates", `{"guests":true,"limit":5}`)
	entered := harness.CommandCounts(t, env)["lxc-apt-list"]
	second, _ := r.get("pending_updates", `{"guests":true,"limit":5,"offset":5}`)
	if entered != 1 || first.Total < 10 || len(second.Items) != 5 || *second.Next != 10 || string(second.Items[0]) == string(first.Items[0]) {
		t.Errorf("entered %d guests, and then got %s", entered, second.text)
	}
}

func TestAFirstPageIsAlwaysRead(t *testing.T) {
	env := collecttest.Replay(t, fixtures.Heimlabor(), fixtures.Options{})
	r := newReader(t, env, false)
	for want := 1; want <= 2; want++ {
		r.get("list_guests", `{"limit":1}`)
		if got := harness.CommandCounts(t, env)["guest-configs"]; got != want {
			t.Errorf("%d reads after %d calls", got, want)
		}
	}
}

func TestUnaskedListsAreOnlyCounted(t *testing.T) {
	r := newReader(t, collecttest.Replay(t, harness.NewVMHomelab(5).Scenario(t), fixtures.Options{}), false)
	all, _ := r.get("list_services", `{"detail":"detailed"}`)
	if got, _ := r.get("list_services", `{"fields":"name"}`); len(all.Sites) < 5 || len(got.Sites) > 0 || got.MoreSites != len(all.Sites) {
		t.Errorf("with fields: %d sites and %d more, of %d", len(got.Sites), got.MoreSites, len(all.Sites))
	}
	got, _ := r.get("list_services", `{}`)
	if got.MoreSites < 5 || len(got.Sites)+got.MoreSites != len(all.Sites) {
		t.Errorf("want only the sites with a fault: %s and %d more", got.Sites, got.MoreSites)
	}

	r = newReader(t, collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{}), false)
	got, _ = r.get("list_guest_containers", `{"fields":"name"}`)
	if len(got.Findings) > 0 || got.MoreFindings == 0 || !strings.Contains(got.text, `"not_searched":["CT 115`) {
		t.Errorf("with fields: %s", got.text)
	}
	got, _ = r.get("pending_updates", `{}`)
	if strings.Count(got.text, "UPDATES_PENDING") != 3 || strings.Count(got.text, "Install the updates") != 1 {
		t.Errorf("want the advice once: %s", got.text)
	}
	got, _ = r.get("config_audit", `{"subject":"106"}`)
	if strings.Count(got.text, "pct set 106 --memory") != 1 || !strings.Contains(got.text, `"fix":"As for GUEST_MEM_HIGH of guest/106."`) {
		t.Errorf("want the fix once: %s", got.text)
	}
}
