package mcp

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools"
	"pvelens/tools/parse/logscope"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// The clients of an OAuth issuer share one server.
func TestAKeptResultBelongsToItsCaller(t *testing.T) {
	env, pager := harness.WithLogs(t, fixtures.Homelab(), nil), newPager(forSmallModels(tools.All()))
	owner := session.ForClient(t.Context(), "owner")
	others := map[string]context.Context{"another client": session.ForClient(t.Context(), "guest"), "a token without logs": logscope.Deny(owner)}
	for _, c := range []struct{ tool, arguments, rest, sign string }{
		{"diagnose", `"subject":"113/zigbee2mqtt","detail":"detailed"`, `"part":2`, "collected_at"},
		{"list_guests", `"limit":2`, `"offset":2`, "reused_age_s"},
	} {
		if _, err := pager.Call(owner, env, harness.Tool(c.tool), []byte("{"+c.arguments+"}")); err != nil {
			t.Fatal(err)
		}
		continues := func(ctx context.Context) bool {
			text, err := pager.Call(ctx, env, harness.Tool(c.tool), []byte("{"+c.arguments+","+c.rest+"}"))
			return err == nil && strings.Contains(string(text), c.sign)
		}
		if !continues(owner) {
			t.Errorf("%s: the owner's result was not kept", c.tool)
		}
		for who, ctx := range others {
			if continues(ctx) {
				t.Errorf("%s: %s got the owner's result", c.tool, who)
			}
		}
	}
}

// entriesIn returns the length of each list of a result, and each of its numbers.
func entriesIn(t *testing.T, text string) (lists, numbers map[string]int) {
	t.Helper()
	var members map[string]json.RawMessage
	if err := json.Unmarshal([]byte(text), &members); err != nil {
		t.Fatal(err)
	}
	lists, numbers = map[string]int{}, map[string]int{}
	for name, value := range members {
		var list []json.RawMessage
		var number int
		if json.Unmarshal(value, &list) == nil {
			lists[name] = len(list)
		} else if json.Unmarshal(value, &number) == nil {
			numbers[name] = number
		}
	}
	return lists, numbers
}

// A program that knows nothing of parts must find each list, and learn that it is not whole.
func TestTheFirstPartCountsWhatFollows(t *testing.T) {
	r := newReader(t, collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{}), true)
	for _, tool := range []string{"list_guest_containers", "backup_coverage", "list_backups", "list_services"} {
		parts := r.follow(sample(tool).Detailed(), 30)
		following := map[string]int{}
		for i := 1; nextPart.MatchString(parts[i-1].Rest); i++ {
			lists, _ := entriesIn(t, parts[i].text)
			for name, entries := range lists {
				following[name] += entries
			}
		}
		lists, counts := entriesIn(t, parts[0].text)
		leftOut := 0
		for name, entries := range following {
			if _, isThere := lists[name]; !isThere {
				t.Errorf("%s: the first part lacks %s", tool, name)
			}
			leftOut += entries - counts["more_"+name]
		}
		if len(following) == 0 || counts["more_findings"] != following["findings"] || counts["left_out"] != leftOut {
			t.Errorf("%s: counted %v, but %v follow", tool, counts, following)
		}
	}
}

func TestFindingsDoNotCrowdOutTheRows(t *testing.T) {
	h := harness.NewVMHomelab(16)
	for _, c := range h.Containers[1:] {
		c.Crashed = true
	}
	r := newReader(t, collecttest.Replay(t, h.Scenario(t), fixtures.Options{}), false)
	got, _ := r.get("list_guest_containers", `{"detail":"detailed"}`)
	if len(got.Items) < 12 || len(got.Findings) == 0 || got.MoreFindings == 0 {
		t.Errorf("%d of %d rows, with %d findings and %d more", len(got.Items), got.Total, len(got.Findings), got.MoreFindings)
	}
}
