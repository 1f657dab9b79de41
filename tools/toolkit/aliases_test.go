//go:build ci

package toolkit_test

import (
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/guests"
)

// resultText returns a call's JSON, or the text of its error.
func resultText(t *testing.T, env *session.Env, tool, args string) (string, bool) {
	t.Helper()
	result, err := toolkit.Named(tools.All(), tool).Call(t.Context(), env, []byte(args))
	if err != nil {
		return err.Error(), false
	}
	result.Head().Problems = nil // those of the offline node depend on when it was last tried
	text, err := toolkit.Encode(result)
	if err != nil {
		t.Fatal(err)
	}
	return string(text), true
}

func TestOtherSpellingsGiveTheSameResult(t *testing.T) {
	testbed.Slow(t)
	type spelling struct{ tool, canonical, other string }
	cases := []spelling{
		{"list_guests", `{"type":"qemu","status":"running"}`, `{"guest_type":"VM","status":"Running"}`},
		{"list_guests", `{}`, `{"guest_type":"all"}`},
		{"get_guest_status", `{"guest":104}`, `{"vmid":"104","node":null}`},
		{"check_ip_availability", `{"address":"192.168.1.50"}`, `{"ip":"192.168.1.50/24"}`},
		{"list_addresses", `{"network":"192.168.1.0/24"}`, `{"network":"192.168.1.*"}`},
		{"find_free_address", `{"after":"192.168.1.49"}`, `{"after":"192.168.1.49/24"}`},
		{"list_guest_containers", `{"port":2283,"protocol":"tcp"}`, `{"port":":2283/TCP"}`},
		{"recent_tasks", `{"hours":168}`, `{"hours":"1 week"}`},
		{"what_changed", `{"since":"48h"}`, `{"since":"2 Days ago"}`},
		{"config_audit", `{"subject":"guest/107","code":"BACKUP_STALE"}`, `{"vmid":107,"node":"pve2","code":"backup_stale"}`},
	}
	for _, tool := range tools.All() {
		if toolkit.HasParam(tool.Params, "guest") {
			cases = append(cases,
				spelling{tool.Name, `{"guest":104}`, `{"vmid":104,"node":"PVE1","guest_type":"lxc"}`},
				spelling{tool.Name, `{"guest":104}`, `{"guest":"` + show.Guest("lxc", 104, "immich") + `"}`})
		}
	}
	lab := fixtures.Homelab()
	newProcess := func() *session.Env { // a second call may reuse a reply, and would state its age
		env := collecttest.Replay(t, lab, fixtures.Options{})
		env.Uncut = true
		return env
	}
	for _, c := range cases {
		want, ok := resultText(t, newProcess(), c.tool, c.canonical)
		if got, _ := resultText(t, newProcess(), c.tool, c.other); !ok || got != want {
			t.Errorf("%s %s:\n got %.300s\nwant %.300s", c.tool, c.other, got, want)
		}
	}
}

func TestContradictoryArgumentsAreRefused(t *testing.T) {
	type refusal struct{ tool, args, want string }
	cases := []refusal{
		{"get_guest_config", `{"vmid":104,"guest":105}`, "either guest or vmid"},
		{"get_guest_config", `{"vmid":104,"guest_type":"qemu"}`, "CT 104"},
		{"get_guest_config", `{"vmid":104,"guest_type":"jail"}`, "lxc or qemu"},
		{"get_guest_config", `{"vmid":[104]}`, "vmid must be"},
		{"get_guest_config", `{"node":"pve1"}`, "node needs guest or vmid"},
		{"list_guest_containers", `{"port":"53/udp","protocol":"tcp"}`, "contradicts"},
		{"config_audit", `{"vmid":104,"node":"pve2"}`, "pve1"},
	}
	for _, tool := range tools.All() {
		if toolkit.HasParam(tool.Params, "guest") {
			cases = append(cases, refusal{tool.Name, `{"vmid":104,"node":"pve2"}`, "pve1"})
		}
	}
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, c := range cases {
		got, _ := resultText(t, env, c.tool, c.args)
		if !strings.HasPrefix(got, string(show.InvalidArgument)) || !strings.Contains(got, c.want) {
			t.Errorf("%s %s: got %.200s, want an error with %q", c.tool, c.args, got, c.want)
		}
	}
}

func TestUncutListsHaveNoDefaultLimit(t *testing.T) {
	type input struct {
		toolkit.Common
		toolkit.Listed
	}
	many := harness.NewTool("many", "", "", func(_ *session.Session, in input) (*guests.GuestList, error) {
		list := &guests.GuestList{}
		_, list.Page = show.Cut(make([]int, 2000), in.Offset, in.Limit)
		return list, nil
	})
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, c := range []struct {
		uncut bool
		args  string
		want  int
	}{{false, `{}`, toolkit.DefaultRows}, {true, `{}`, 2000}, {true, `{"limit":50}`, 50}, {true, `{"offset":1}`, 1999}} {
		env.Uncut = c.uncut
		result, err := many.Call(t.Context(), env, []byte(c.args))
		if err != nil || result.(*guests.GuestList).Returned != c.want {
			t.Errorf("%+v: got %+v, %v", c, result, err)
		}
	}
}
