package show_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/show"
)

type row struct {
	VMID     int      `json:"vmid"`
	Name     string   `json:"name"`
	Online   *bool    `json:"online"`
	Used     *int64   `json:"used_bytes"`
	Share    *float64 `json:"cpu_ratio"`
	Up       *int64   `json:"uptime_s"`
	Tags     []string `json:"tags"`
	Cluster  string   `json:"cluster"`
	Template bool     `json:"template"`
}

// Fields are shown in the unit that their name says; what no row tells has no column.
func TestTableOf(t *testing.T) {
	rows := []row{
		{VMID: 101, Name: "a", Online: show.Ptr(false), Used: show.Ptr(int64(3 << 30)), Share: show.Ptr(0.5), Up: show.Ptr(int64(7200)), Tags: []string{"x", "y"}},
		{VMID: 102, Name: "b"},
	}
	got := show.TableOf("", rows, "vmid name online loud() used=used_bytes cpu_ratio up=uptime_s tags cluster template",
		func(r row) string { return strings.ToUpper(r.Name) })
	want := show.Table{
		Columns: []string{">vmid", "name", "online", "loud", ">used", ">cpu", ">up", "tags"},
		Rows: [][]string{
			{"101", "a", "no", "A", "3 GiB", "50%", "2 hours", "x, y"},
			{"102", "b", "unknown", "B", "", "", "", ""},
		},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}
