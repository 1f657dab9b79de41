package show

import (
	"strings"
	"testing"
)

func TestAShortenedCellLeadsWithItsMostExposedPort(t *testing.T) {
	for _, tt := range []struct {
		cell  string
		width int
		want  string
	}{
		{"127.0.0.1:7359/udp 8096", 10, "8096 +1"},
		{"127.0.0.1:80 10.0.0.5:443", 16, "10.0.0.5:443 +1"},
		{"127.0.0.1:80 10.0.0.5:443", 12, "…:443 +1"},
		{"127.0.0.1,10.0.0.5:443", 12, "…:443"},
		{"127.0.0.1:8392", 10, "lo:8392"},
		{"127.0.0.1,[::1]:8392 127.0.0.1:53/udp", 12, "lo:8392 +1"},
		{"127.0.0.1:80 host network", 16, "host network +1"},
		{"80/tcp 127.0.0.1:8405->8080/tcp", 20, "127.0.0.1:8405 +1"},
		{"53/udp 80/tcp 8405->8080/tcp", 18, "8405->8080/tcp +2"},
		{"80/tcp 5353->53/udp", 12, "5353/udp +1"},
		{"127.0.0.1:80, 443, 8443", 14, "443, 8443 +1"},
		{"9696 8085 (shared) via gluetun", 26, "9696 8085 (shared) via gl…"},
		{"9696 8085 (shared) via gluetun", 10, "9696 +1"},
		{"via gluetun", 8, "via glu…"},
		{"49152-65535/udp", 8, "…"},
	} {
		if got := abbreviate("ports", tt.cell, tt.width); got != tt.want {
			t.Errorf("%s in %d columns: got %q, want %q", tt.cell, tt.width, got, tt.want)
		}
	}
}

func TestACompactTableHasRoomForOnePort(t *testing.T) {
	for _, last := range []string{"directory", "image"} {
		columns := []string{"name", "ports", last}
		table := Table{Columns: columns, KeyColumns: columns, WholeColumns: []string{"name", last}, Rows: [][]string{
			{"a-stack-with-a-long-name", "127.0.0.1:80 49152-65535/udp", "/home/someone/docker/stacks/a-stack-with-a-long-name"},
		}}
		if got, _ := (Terminal{Width: 60}).Compact(table); !strings.HasPrefix(got.Rows[0][1], "49152-65535/udp") {
			t.Errorf("beside the %s: %q", last, got.Rows)
		}
	}
}
