package show

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestAbbreviationsKeepTheMeaning(t *testing.T) {
	for _, tt := range []struct {
		column, cell string
		width        int
		want         string
	}{
		{"image", "docker.io/vaultwarden/server:1.34.3", 25, "vaultwarden/server:1.34.3"},
		{"image", "vaultwarden/server:1.34.3", 23, "vaultwarden/ser…:1.34.3"},
		{"image", "minio/minio:RELEASE.2025-09-07T16-13-09Z", 23, "minio…"},
		{"image", "ghcr.io/immich-app/immich-server:release", 25, "immich-server:release"},
		{"image", "registry.lan:5000/library/redis:8@sha256:0123456789abcdef", 12, "redis:8"},
		{"subject", "node/pve1, node/pve2, node/pve3, node/pve4", 24, "node/pve1, node/pve2 +2"},
		{"address", "192.168.1.23 2001:db8::23", 15, "192.168.1.23 +1"},
		{"guest", "CT 104 (nextcloud-production-2)", 20, "CT 104 (nextcloud-…)"},
		{"guest", "CT 104 (nextcloud)", 10, "CT 104"},
		{"name", "写真のバックアップ", 10, "写真…ップ"},
		{"version", "16.10-alpine", 9, "16.10…"},
		{"version", "release-candidate", 9, "release-…"},
		{"url", "http://192.168.1.148:6052", 22, "192.168.1.148:6052"},
		{"url", "https://photos.example.com", 22, "photos.example.com"},
		{"url", "https://192.168.1.31:11443", 22, "https://192.168.1.31:…"},
		{"what", "the last backup, on nas, is old", 17, "the last backup…"},
		{"what", "it expires on 2026-12-05", 22, "it expires on…"},
		{"what", "mp0 is not backed up. It is a bind mount", 30, "mp0 is not backed up…"},
	} {
		if got := abbreviate(tt.column, tt.cell, tt.width); got != tt.want {
			t.Errorf("%s in %d columns: got %q, want %q", tt.cell, tt.width, got, tt.want)
		}
	}
}

func TestCompactDropsMinorColumnsBeforeCuttingNames(t *testing.T) {
	table := Table{Columns: []string{"name", "state", "policy", "node"}, Rows: [][]string{{"immich-machine-learning", "running", "unless-stopped", "pve1"}}}
	for width, want := range map[int][]string{
		80: table.Rows[0], 40: {"immich-machine-learning", "running", "pve1"}, 26: {"immich-m…learning", "running"},
	} {
		got, shortened := Terminal{Width: width}.Compact(table)
		if !slices.Equal(got.Rows[0], want) || shortened != (width < 80) {
			t.Errorf("%d columns: got %q, shortened: %v", width, got.Rows[0], shortened)
		}
	}
}

func TestDirectoriesComeBeforeFurtherPorts(t *testing.T) {
	columns := []string{"stack", "ports", "directory"}
	table := Table{Columns: columns, KeyColumns: columns, WholeColumns: []string{"directory"}, Rows: [][]string{
		{"grafana", "8082 3001 9090 9100", "/opt/stacks/monitoring"}, {"pihole", "10.77.0.53:53 10.77.0.53:80", "/opt/dns"},
	}}
	for width, want := range map[int][]string{40: {"8082 +3", "…:53 +1"}, 45: {"8082 3001 +2", "…:53 +1"}} {
		got, _ := Terminal{Width: width}.Compact(table)
		if got.Rows[0][2] != "/opt/stacks/monitoring" || got.Rows[0][1] != want[0] || got.Rows[1][1] != want[1] {
			t.Errorf("in %d columns: %q", width, got.Rows)
		}
	}
}

func TestAVersionKeepsItsNumber(t *testing.T) {
	columns := []string{"name", "where", "version"}
	table := Table{Columns: columns, KeyColumns: columns, WholeColumns: columns[:2], Rows: [][]string{
		{"pihole", "VM 110 (docker-apps)", "2026.10.1"}, {"db", "CT 101 (db)", "17-alpine3.22"},
	}}
	got, _ := Terminal{Width: 37}.Compact(table)
	if got.Rows[0][2] != "2026.10.1" || got.Rows[1][2] != "17…" {
		t.Errorf("got %q", got.Rows)
	}
}

func TestKeyColumnsStayAtAnyWidth(t *testing.T) {
	table := Table{
		Columns:    []string{"name", "policy", "model", "health", "ports"},
		KeyColumns: []string{"name", "health", "ports"},
		Rows:       [][]string{{"immich-machine-learning", "always", "small", "healthy", "2283"}},
	}
	for width, want := range map[int][]string{80: table.Columns, 48: {"name", "model", "health", "ports"}, 24: table.KeyColumns} {
		if got, _ := (Terminal{Width: width}).Compact(table); !slices.Equal(got.Columns, want) {
			t.Errorf("%d columns: got %q, want %q", width, got.Columns, want)
		}
	}
}

func TestCompactKeepsTheTimeAndTheMessageOfALogEntry(t *testing.T) {
	table := Table{
		Columns: []string{"time", "tool", "caller", "profile", "host", "command", "target", ">exit", ">ms", "note"},
		Rows:    [][]string{{"2026-11-29 19:15:02", "list_guest_containers", "terminal", "home", "root@pve1", "docker-inspect", "104", "1", "812", "refused: parameter"}},
	}
	got, _ := Terminal{Width: 80}.Compact(table)
	for _, want := range []string{"2026-11-29 19:15:02", "root@pve1", "docker-inspect", "104", "refused: parameter"} {
		if !slices.Contains(got.Rows[0], want) {
			t.Errorf("%q lacks %q", got.Rows[0], want)
		}
	}
}

func TestCompactTablesHaveOneLinePerRow(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	heads := []string{"name", "guest", "image", "address", ">size", "what", "notes", "node", "ports", "model"}
	pieces := []string{"a", "backup", "/", ":", ", ", " ", "写真", "👩‍💻", "é", "\n", "\t", "\x1b[31m", "CT 104 (", ")", "2026-11-29T19:15:00Z"}
	for range 500 {
		table := Table{Rows: make([][]string, 1+random.IntN(4))}
		for range 1 + random.IntN(9) {
			table.Columns = append(table.Columns, heads[random.IntN(len(heads))])
			for i := range table.Rows {
				cell := "x"
				for range random.IntN(30) {
					cell += pieces[random.IntN(len(pieces))]
				}
				table.Rows[i] = append(table.Rows[i], cell)
			}
		}
		terminal := Terminal{Width: 20 + random.IntN(120)}
		compact, _ := terminal.Compact(table)
		var out strings.Builder
		if err := terminal.Print(&out, compact); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
		tooWide := slices.ContainsFunc(lines, func(line string) bool { return Columns(line) > terminal.Width })
		if len(lines) != 1+len(table.Rows) || tooWide || !utf8.ValidString(out.String()) {
			t.Fatalf("%d rows in %d columns:\n%s", len(table.Rows), terminal.Width, out.String())
		}
	}
}
