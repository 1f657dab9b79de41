package show_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/show"
)

func TestTableWidth(t *testing.T) {
	table := show.Table{
		Title:   "Guests",
		Columns: []string{">VMID", "name", "", "why"},
		Rows: [][]string{
			{"101", "web", "ok", ""},
			{"123456789", "a-name-of-sixty-characters-which-is-more-than-a-line-can-hold", "", "the newest archive is older than its job's schedule promises"},
			{"103", "日本語", "  in", "é \x1b[2Jx\ny"},
		},
		Notes: []string{"3 guests, of which one has a name that is longer than anybody needs"},
	}
	for _, tt := range []struct {
		terminal show.Terminal
		want     string
	}{
		{show.Terminal{}, `Guests
     VMID  NAME                                                                 WHY
      101  web                                                            ok    -
123456789  a-name-of-sixty-characters-which-is-more-than-a-line-can-hold  -     the newest archive is older than its job's schedule promises
      103  日本語                                                           in  é x y
3 guests, of which one has a name that is longer than anybody needs
`},
		{show.Terminal{Width: 60}, `Guests
     VMID  NAME
      101  web     ok
123456789  a-name-of-sixty-characters-which-is-more-than-a-line-can-hold
                   -
    the newest archive is older than its job's schedule
    promises
      103  日本語    in
    é x y
3 guests, of which one has a name that is longer than
anybody needs
`},
	} {
		var b strings.Builder
		if err := tt.terminal.Print(&b, table); err != nil {
			t.Fatal(err)
		}
		if d := cmp.Diff(tt.want, b.String()); d != "" {
			t.Errorf("width %d (-want +got):\n%s", tt.terminal.Width, d)
		}
	}
}

// FuzzWrap: only a single word makes a line wider than asked, and none is lost.
func FuzzWrap(f *testing.F) {
	for _, s := range []string{"", " ", "a b c", "  indented text", strings.Repeat("x", 60), "日本語 日本語 日本語", "e\u0301e\u0301e\u0301e\u0301e\u0301e\u0301"} {
		f.Add(s, 12)
	}
	f.Fuzz(func(t *testing.T, s string, width int) {
		s, width = show.Clean(s), 8+max(width, 0)%100
		lines := show.Wrap(s, width)
		for _, l := range lines {
			if show.Columns(l) > width && len(strings.Fields(l)) > 1 {
				t.Errorf("Wrap(%q, %d): line %q has %d columns", s, width, l, show.Columns(l))
			}
		}
		if have, want := strings.Fields(strings.Join(lines, " ")), strings.Fields(s); !slices.Equal(have, want) {
			t.Errorf("Wrap(%q, %d): %q, want %q", s, width, have, want)
		}
	})
}

// Where room is short, sentences go below their row first, then text, then numbers;
// what the row is about stays. Times are the reader's, colours say how bad it is.
func TestRoom(t *testing.T) {
	table := show.Table{Columns: []string{"name", "tags", "state", ">last run failed", "at", "why"}, Rows: [][]string{
		{"one", "", "critical", "3", "2026-11-29T23:55:00Z", "a reason that has many words"}, {"two", "", "ok", "12.5 GiB", "", ""}}}
	for width, want := range map[int]string{
		60: `<2NAME>  <2STATE>     <2LAST RUN FAILED>  <2AT>
one   <31critical>                3  2026-11-30 00:55
    a reason that has many words
two   ok               12.5 GiB  <2->
`,
		24: `<2NAME>  <2LAST RUN FAILED>
one                 3
    a reason that has
    many words
    state: critical; at:
    2026-11-30 00:55
two          12.5 GiB
    state: ok
`} {
		var b strings.Builder
		if err := (show.Terminal{Width: width, Colour: true, Zone: time.FixedZone("CET", 3600)}).Print(&b, table); err != nil {
			t.Fatal(err)
		}
		seen := strings.NewReplacer("\x1b[0m", ">", "\x1b[2m", "<2", "\x1b[31m", "<31").Replace(b.String())
		if d := cmp.Diff(want, seen); d != "" {
			t.Errorf("%d (-want +got):\n%s", width, d)
		}
	}
}

func TestSizesForPeople(t *testing.T) {
	for _, c := range []struct {
		used, total int64
		render      func(used, total *int64) string
		want        string
	}{
		{7578 << 20, 12 << 30, show.Memory, "7.4 of 12 GiB"}, {205 << 20, 512 << 20, show.Memory, "205 of 512 MiB"}, {5 << 20, 6 << 30, show.Memory, "5 MiB of 6 GiB"}, {0, 6 << 30, show.Memory, "0 of 6 GiB"},
		{342e9, 960e9, show.Disk, "319 of 894 GiB"}, {826e9, 1.93e12, show.Disk, "769 GiB of 1.8 TiB"}, {6.24e12, 7.9e12, show.Disk, "5.7 of 7.2 TiB"}, {9.97e12, 2e15, show.Disk, "9.1 TiB of 1.8 PiB"},
	} {
		if got := c.render(&c.used, &c.total); got != c.want {
			t.Errorf("%d of %d: got %s, want %s", c.used, c.total, got, c.want)
		}
	}
}

func TestSteps(t *testing.T) {
	for fix, want := range map[string][2]string{
		"See why it is down, then: ssh pve1 pct start 104":     {"See why it is down, then", "ssh pve1 pct start 104"},
		"ssh pve1 zpool scrub tank":                            {"", "ssh pve1 zpool scrub tank"},
		"See who holds it: pvelens list-guests":                {"See who holds it", "pvelens list-guests"},
		"First: ssh a b; then: ssh a c":                        {"First: ssh a b; then: ssh a c", ""},
		"Mend it, then: ssh a b off, and after it: ssh a b on": {"Mend it, then: ssh a b off, and after it: ssh a b on", ""},
		"If it is done: ssh a b. Else: ssh a c":                {"If it is done: ssh a b. Else: ssh a c", ""},
		"Order a disk.":                                        {"Order a disk.", ""},
	} {
		if say, line := show.Steps(fix); (say != want[0]) || line != want[1] {
			t.Errorf("%q is %q and %q, want %q", fix, say, line, want)
		}
	}
}

func TestWhatIsAlikeIsSaidOnce(t *testing.T) {
	var b strings.Builder
	table := show.Table{Columns: []string{"who", "what", "fix"}, Rows: [][]string{
		{"pve1", "12 updates wait", "Install them: ssh pve1 apt dist-upgrade"},
		{"nas", "a disk fails", "Order a new one."},
		{"pve2", "12 updates wait", "Install them: ssh pve2 apt dist-upgrade"},
		{"usb", "a disk fails", "Order a new one."},
		{"pve3", "12 updates wait", "Install them: ssh pve3 apt dist-upgrade"},
	}}
	if err := (show.Terminal{Width: 80}).Print(&b, table.Alike("who")); err != nil {
		t.Fatal(err)
	}
	want := `WHO               WHAT
pve1, pve2, pve3  12 updates wait
    → Install them:
      ssh pve1 apt dist-upgrade
      ssh pve2 apt dist-upgrade
      ssh pve3 apt dist-upgrade
nas, usb          a disk fails
    → Order a new one.
`
	if b.String() != want {
		t.Errorf("got\n%s", b.String())
	}
}

func TestWideColumnsGoBelowTheRow(t *testing.T) {
	table := show.Table{Columns: []string{">vmid", "format", "volume", "note"}, Rows: [][]string{
		{"104", "pbs-ct", "pbs:backup/ct/104/2026-11-29T00:00:00Z", "immich"},
	}}
	assertPrints(t, 52, table, `VMID  FORMAT  NOTE
 104  pbs-ct  immich
    volume: pbs:backup/ct/104/2026-11-29T00:00:00Z
`)
}

func TestAWrappedItemIsIndentedAmongOthers(t *testing.T) {
	table := show.Table{}.Noted(show.Beside("Containers", "db: running, postgres:17-alpine, port 5432", "web: running")...).
		Noted(show.Beside("Backup", "fresh, 16 hours ago on nas-backup")...)
	assertPrints(t, 40, table, `Containers  db: running,
              postgres:17-alpine, port
              5432
            web: running
Backup      fresh, 16 hours ago on
            nas-backup
`)
}

func TestTimesInsideNamesAreNotConverted(t *testing.T) {
	const at = "2026-11-29T00:00:00Z"
	got := show.Terminal{Zone: time.FixedZone("CET", 3600)}.Local("ct/104/" + at + " and tank@auto-" + at + " (" + at + ")")
	if want := "ct/104/" + at + " and tank@auto-" + at + " (2026-11-29 01:00)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAgo(t *testing.T) {
	for seconds, want := range map[int64]string{0: "just now", 59: "just now", 60: "1 minute ago", 7200: "2 hours ago"} {
		if got := show.Ago(seconds); got != want {
			t.Errorf("%d: got %q, want %q", seconds, got, want)
		}
	}
}
