package servicelist

import (
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/services"
	"pvelens/tools/show"
)

func TestRowsTakeOneLineEach(t *testing.T) {
	now := time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC)
	row := Row{
		Name: "nextcloud-aio-mastercontainer-with-a-suffix", Who: "VM 100000 (docker-production-01.home.arpa)", VMID: 100000, Node: "pve-basement",
		Kind: services.Docker, State: services.Running, StartedAt: "2026-11-29T01:00:00Z", Port: 10443, Reach: services.ReachUnknown,
		Link: "https://192.168.178.200:10443",
	}
	for width, want := range map[int]string{0: row.Name, 160: "pve-basement", 80: "-suffix"} {
		var screen strings.Builder
		terminal := show.Terminal{Width: width}
		table, _ := terminal.Compact(Tables([]Row{row}, now)[0])
		if err := terminal.Print(&screen, table); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSpace(screen.String()), "\n")
		last := lines[len(lines)-1]
		if len(lines) != 3 || width > 0 && show.Columns(last) > width || !strings.HasSuffix(last, row.Link) || !strings.Contains(last, want) {
			t.Errorf("width %d:\n%s", width, screen.String())
		}
	}
}

func TestUnhealthyShowsWithoutRoomForUptime(t *testing.T) {
	row := Row{
		Name: strings.Repeat("a", 40), Who: strings.Repeat("b", 20), State: services.Running, Unhealthy: true,
		Condition: model.ConditionOf("unhealthy"), Port: 80, Reach: services.LAN, Link: "http://192.168.178.200",
	}
	table, _ := show.Terminal{Width: 80}.Compact(Tables([]Row{row}, time.Time{})[0])
	if !strings.Contains(strings.Join(table.Rows[0], " "), "unhealthy") {
		t.Error(table.Rows)
	}
}
