package main

import (
	"regexp"
	"strings"
	"testing"

	"pvelens/fixtures"
)

func TestReportsDrawTheMap(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	_, diagram, _ := strings.Cut(in.run("report", "--markdown"), "\n## Map\n\n```mermaid\n")
	diagram, _, _ = strings.Cut(diagram, "```")
	for _, want := range []string{"<b>jellyfin</b><br>CT 103 · 192.168.1.22", "monitoring: grafana, prometheus", `-->|"proxy"|`,
		"<b>pbs</b><br>storage", "<b>pbs</b><br>other machine"} {
		if !strings.Contains(diagram, want) {
			t.Errorf("the diagram lacks %q:\n%s", want, diagram)
		}
	}

	_, section, _ := strings.Cut(in.run("report", "--html"), `<figure id="map"`)
	section, _, _ = strings.Cut(section, "</section>")
	drawn, listed, _ := strings.Cut(section, "</figure>")
	links := regexp.MustCompile(`href="http[^"]*"`).FindAllString(listed, -1)
	if len(links) == 0 {
		t.Fatal("no service has a link")
	}
	for _, link := range links {
		if !strings.Contains(drawn, link) {
			t.Errorf("the map lacks %s", link)
		}
	}
}
