package main

import (
	"bytes"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/status"
)

var update = harness.Update

// What people see of the demo homelab. Read the files: they are the screens.
func TestTerminal(t *testing.T) {
	port, state := regexp.MustCompile(`127\.0\.0\.1:\d+`), t.TempDir()
	for _, words := range []string{
		"demo", "status", "status --why", "guests", "apps", "apps immich", "show immich", "stacks", "stacks paperless", "services", "backups", "disks", "updates", "ip 192.168.1.50", "ip 192.168.1.25", "find jellyfin",
		"inspect-compose-stack immich", "why paperless", "history", "backup-server-health",
		"reboot pve2", "top --node pve1", "top immich", "timers nextcloud",
		"list-guests", "list-storage", "list-snapshots", "recent-tasks", "cluster-health", "config-audit", "config-audit --why", "list-guest-containers", "guest-health-summary 106",
		"status --profile demo-outage", "backups --profile demo-outage", "reboot pve2 --profile demo-outage", "ip 192.168.1.50 --profile demo-outage",
	} {
		for _, width := range []int{80, 100, 160} {
			name := strings.ReplaceAll(words, " ", "_") + "-" + strconv.Itoa(width) + ".txt"
			t.Run(name, func(t *testing.T) {
				if width != 80 && !*update {
					testbed.QuickOneIn(t, 6)
				}
				var out, errs bytes.Buffer
				run(t.Context(), strings.Fields("--profile demo "+words), stdio{out: &out, err: &errs}, func(v string) string {
					return map[string]string{"COLUMNS": strconv.Itoa(width), "XDG_STATE_HOME": state, "PVELENS_HOME": state}[v]
				})
				if errs.Len() > 0 {
					t.Fatal(errs.String())
				}
				got := port.ReplaceAllString(out.String(), "127.0.0.1:PORT")
				for l := range strings.Lines(got) {
					if regexp.MustCompile(`\pL…\pL`).MatchString(l) || show.Columns(strings.TrimRight(l, "\n")) > width && !strings.Contains(l, "  ssh ") {
						t.Errorf("cut, or wider than the terminal: %s", l)
					}
				}
				path := filepath.Join("testdata", "terminal", name)
				if *update {
					if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
						t.Fatal(err)
					}
				}
				want, err := os.ReadFile(path)
				if err != nil {
					t.Fatal(err)
				}
				if d := cmp.Diff(string(want), got); d != "" {
					t.Errorf("%s (-want +got):\n%s", path, d)
				}
			})
		}
	}
}

// TestPicture makes the manual's picture of status from what a terminal shows.
func TestPicture(t *testing.T) {
	a := &app{profile: demoName, getenv: func(string) string { return "" }}
	defer a.shutdown()
	r, err := a.answer(t.Context(), status.StatusTool)
	if err != nil {
		t.Fatal(err)
	}
	s := page{Terminal: show.Terminal{Width: screenWidth, Colour: true}}
	s.status(r.(*judge.Status))
	checkPicture(t, "status", "$ pvelens\n"+s.String())
}

func checkPicture(t *testing.T, name, screen string) {
	t.Helper()
	lines := strings.Split(strings.TrimRight(screen, "\n"), "\n")
	styles := map[string]string{"1": "font-weight:bold", "2": "fill:#8b949e", "31": "fill:#ff8a80", "32": "fill:#7ee787", "33": "fill:#f0b860", "36": "fill:#79c0ff"}
	var svg strings.Builder
	fmt.Fprintf(&svg, "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 696 %d\" font-family=\"ui-monospace,Menlo,Consolas,monospace\" font-size=\"14\" fill=\"#e8eaed\">\n<rect width=\"100%%\" height=\"100%%\" rx=\"8\" fill=\"#14171a\"/>\n", len(lines)*20+28)
	for i, l := range lines {
		l = regexp.MustCompile(`\x1b\[(\d+)m([^\x1b]*)\x1b\[0m`).ReplaceAllStringFunc(html.EscapeString(l), func(m string) string {
			code, text, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(m, "\x1b["), "\x1b[0m"), "m")
			return `<tspan style="` + styles[code] + `">` + text + "</tspan>"
		})
		fmt.Fprintf(&svg, "<text x=\"12\" y=\"%d\" xml:space=\"preserve\">%s</text>\n", i*20+28, l)
	}
	svg.WriteString("</svg>\n")
	if strings.Contains(svg.String(), "\x1b") {
		t.Error("a colour was not understood")
	}
	path := "../../.github/" + name + ".svg"
	if *update {
		if err := os.WriteFile(path, []byte(svg.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), svg.String()); d != "" {
		t.Errorf("%s is old; `just pictures` makes it (-want +got):\n%s", path, d)
	}
}
