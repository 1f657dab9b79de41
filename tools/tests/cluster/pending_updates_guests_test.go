package cluster

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/updates"
)

func updatesRow(r model.NodeUpdates) string {
	return strings.Join([]string{r.OS, show.Count(r.Updates, ""), show.Count(r.Security, ""), r.List, r.Reboot}, "|")
}

func TestUpdatesOfGuests(t *testing.T) {
	t.Parallel()
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	rows := map[int]string{}
	for _, r := range guestUpdates(harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"guests":true,"detail":"detailed"}`)) {
		rows[r.VMID] = updatesRow(r)
	}
	for vmid, want := range map[int]string{
		101: "Debian 13|0|0|valid|no",
		103: "Debian 13|3|2|valid|no",
		106: "Debian 13||||no", // short of memory
		107: "Debian 13|||stale|no",
		110: "Debian 13|0|0|valid|yes",
		115: "||||unknown", // stopped
		900: "",            // a template
	} {
		if rows[vmid] != want {
			t.Errorf("guest %d: got %q, want %q", vmid, rows[vmid], want)
		}
	}
}

func TestUpdatesEnterOnlyTheRequestedGuests(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		tool, args string
		want       []int
	}{
		{"status", `{"deep":true}`, nil},
		{"pending_updates", `{}`, nil},
		{"pending_updates", `{"guest":"jellyfin"}`, []int{103}},
		{"pending_updates", `{"node":"103"}`, []int{103}},
		{"pending_updates", `{"guests":true,"node":"pve1","limit":2}`, []int{101}},
		{"pending_updates", `{"guests":true,"node":"pve1","limit":2,"offset":3}`, []int{103, 104}},
		{"pending_updates", `{"guests":true,"offset":100}`, nil},
	} {
		env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
		var got []int
		if list, ok := harness.MustCall[show.Tabler](t, env, c.tool, c.args).(*updates.UpdatesList); ok {
			for _, g := range guestUpdates(list) {
				got = append(got, g.VMID)
			}
		}
		sent := harness.CommandCounts(t, env)
		if entered := sent["lxc-apt-state"] + sent["qemu-apt-state"]; !slices.Equal(got, c.want) || entered != len(c.want) {
			t.Errorf("%s %s: listed %v and entered %d, want %v", c.tool, c.args, got, entered, c.want)
		}
	}
}

func TestUnreadGuestsAreNeverUpToDate(t *testing.T) {
	t.Parallel()
	replying := func(id string, a fixtures.Answer) fixtures.Options {
		return harness.WithFault(func(context.Context, fixtures.Answer) fixtures.Answer { return a }, "", id)
	}
	withAutomount := func(_ context.Context, a fixtures.Answer) fixtures.Answer {
		for _, table := range regexp.MustCompile(`/proc/\d+/mounts:`).FindAllString(string(a.Stdout), -1) {
			a.Stdout = slices.Concat(a.Stdout, []byte(table+"900: /var/lib/apt autofs rw\n"))
		}
		return a
	}
	for _, c := range []struct {
		options  fixtures.Options
		reason   string
		complete bool
	}{
		{replying("lxc-apt-state", fixtures.Answer{Exit: 2, Stderr: []byte("grep: unrecognized option\n")}), "only guests with APT", true},
		{replying("lxc-apt-state", fixtures.Answer{Exit: 2, Stdout: []byte("Package: dpkg\n")}), "no package lists", true},
		{replying("lxc-apt-list", fixtures.Answer{Exit: 127}), "only guests with APT", true},
		{replying("lxc-apt-list", fixtures.Answer{Exit: 100}), "status 100", false},
		{harness.WithFault(withAutomount, "", "lxc-mount-tables"), "automount at /var/lib/apt", false},
		{harness.WithFault(harness.TimedOut, "", "lxc-apt-list"), "did not finish", false},
		{harness.WithFault(harness.NoOutput, "", "lxc-apt-list"), "apt list", false},
		{harness.WithFault(harness.JunkOutput, "", "lxc-apt-state"), "APT state", false},
		{fixtures.Options{Spoil: fixtures.OldGate}, "gate on pve1 is outdated", false},
	} {
		list := harness.MustCall[*updates.UpdatesList](t, collecttest.Replay(t, fixtures.Homelab(), c.options), "pending_updates", `{"guest":"101"}`)
		if row := list.Items[0]; row.Updates != nil || !strings.Contains(row.Reason, c.reason) || list.Complete != c.complete {
			t.Errorf("%s: got %+v, complete %v", c.reason, row, list.Complete)
		}
	}
}

func TestUpdatesSummaryClaimsOnlyWhatIsListed(t *testing.T) {
	t.Parallel()
	env := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for args, want := range map[string]string{
		`{"guests":true,"offset":100}`: "",
		`{"offset":100}`:               "",
		`{"guest":"117"}`:              "Update status is unknown for CT 117 (pihole-2): node pve3 is offline. The images of containers are unknown, because some machines could not be searched.",
	} {
		if got := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", args).Sentence(); got != want {
			t.Errorf("%s: got %q, want %q", args, got, want)
		}
	}
}

func guestUpdates(list *updates.UpdatesList) []model.NodeUpdates {
	return show.Only(list.Items, func(row model.NodeUpdates) bool { return row.VMID != 0 })
}
