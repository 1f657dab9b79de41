package scale

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

// A pagedResult is what a client sees of any list.
type pagedResult struct {
	show.Page
	Items    []json.RawMessage
	Guests   json.RawMessage
	Findings []struct{ Severity judge.Severity }
	Places   []json.RawMessage
}

func pageOf(t *testing.T, env *session.Env, tool toolkit.Tool, args string) (page pagedResult) {
	t.Helper()
	r, err := tool.Call(t.Context(), env, []byte(args))
	if err != nil {
		t.Fatalf("%s %s: %v", tool.Name, args, err)
	}
	text, err := toolkit.Encode(r)
	if err == nil {
		err = json.Unmarshal(text, &page)
	}
	if err == nil && page.Items == nil { // the rows of a plan are its guests
		err = json.Unmarshal(page.Guests, &page.Items)
	}
	if err != nil {
		t.Fatalf("%s %s: %v", tool.Name, args, err)
	}
	return page
}

// eachList runs a test for every sample call of a tool that has a limit.
func eachList(t *testing.T, test func(*testing.T, *session.Env, samples.Call)) {
	for subjects, scenario := range map[samples.Subjects]fixtures.Scenario{
		{Node: "pve1", Guest: "113"}: fixtures.Homelab(),
		samples.Generated:            harness.Generate(harness.Size{Nodes: 2, Guests: 70, Seed: 7}),
	} {
		env := harness.WithLogs(t, scenario, nil)
		for _, tool := range tools.All() {
			if !hasParameter(tool, "limit") {
				continue
			}
			for _, call := range subjects.Of(tool) {
				t.Run(subjects.Node+"/"+call.String(), func(t *testing.T) { test(t, env, call) })
			}
		}
	}
}

func TestExplicitLimitIsHonoured(t *testing.T) {
	testbed.Slow(t)
	eachList(t, func(t *testing.T, env *session.Env, call samples.Call) {
		for _, limit := range []int{1, 15, 50, 51} {
			page := pageOf(t, env, call.Tool, call.With("limit", fmt.Sprint(limit)).JSON())
			want := min(limit, page.Total)
			if len(page.Items) != want || page.Returned != want || page.Truncated != (want < page.Total) {
				t.Errorf("limit %d: %d rows, page %+v", limit, len(page.Items), page.Page)
			}
		}
	})
}

func TestLimitStatesItsRange(t *testing.T) {
	for _, tool := range tools.All() {
		for _, p := range tool.Params {
			if s := p.Schema(); p.Name == "limit" && (s["minimum"] != 1 || s["maximum"] != 500) {
				t.Errorf("%s: %v", tool.Name, s)
			}
		}
		if _, paged := tool.Out.FieldByName("Page"); paged != hasParameter(tool, "limit") {
			t.Errorf("%s: a result has pages exactly if the tool has a limit", tool.Name)
		}
	}
}

func TestRowsAreTheLastToGoByDefault(t *testing.T) {
	testbed.Slow(t)
	eachList(t, func(t *testing.T, env *session.Env, call samples.Call) {
		page := pageOf(t, env, call.Tool, call.With("limit", "null").JSON())
		const defaultRows = 240
		if page.Returned == min(defaultRows, page.Total) {
			return
		}
		for _, f := range page.Findings {
			if f.Severity == judge.Info {
				t.Errorf("%d of %d rows, but an informational finding was kept", page.Returned, page.Total)
			}
		}
		if len(page.Places) > 2 { // one guest can have two runtimes
			t.Errorf("%d of %d rows, but %d places were kept", page.Returned, page.Total, len(page.Places))
		}
	})
}

func TestChosenFieldsStillCountWhatWasLeftOut(t *testing.T) {
	env := harness.WithLogs(t, fixtures.Homelab(), nil)
	count := func(args string) (listed, omitted int) {
		var node judge.Capacity
		if err := json.Unmarshal(pageOf(t, env, harness.Tool("get_node_capacity"), args).Items[0], &node); err != nil {
			t.Fatal(err)
		}
		return len(node.Filesystems), node.MoreFilesystems
	}
	all, _ := count(`{"detail":"detailed"}`)
	if listed, omitted := count(`{"fields":"node,filesystems"}`); omitted == 0 || listed+omitted != all {
		t.Errorf("%d filesystems and %d more, of %d", listed, omitted, all)
	}
}

// hasParameter reports whether a tool takes the named argument.
func hasParameter(tool toolkit.Tool, name string) bool {
	return slices.ContainsFunc(tool.Params, func(p toolkit.Param) bool { return p.Name == name })
}
