package main

import (
	"strings"
	"testing"
)

func TestLeftoversAreListedWithTheirStackAndAge(t *testing.T) {
	t.Parallel()
	for line, want := range map[string][]string{
		"volumes --unused":        {"freshrss (removed)", "may hold the only copy"},
		"docker volume ls":        {"freshrss (removed)", "immich"},
		"images --unused":         {"freshrss (removed)"},
		"images --sort size":      {"SIZE", "Unused images take at most"},
		"containers":              {"Stopped jellyfin 271 days ago"},
		"containers --ended >90d": {"1 container:", "271 days ago"},
		"help cleanup":            {"pvelens volumes", "pvelens images"},
		"help unused":             {"pvelens volumes", "pvelens images"},
		"report --markdown":       {"| directory | images | volumes |", "| freshrss | VM 110 (media) | removed | | | 8081 | /opt/freshrss |"},
	} {
		_, out, _ := onDemo(t, line)
		assertContainsAll(t, strings.Join(strings.Fields(out), " "), want...)
	}
	if _, out, _ := onDemo(t, "volumes --unused"); strings.Contains(out, "immich") {
		t.Errorf("a volume in use is listed:\n%s", out)
	}
}

func TestSizesAreReadOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]bool{
		"volumes": false, "images --unused": false, "list-workloads --topic volumes": false,
		"volumes --size": true, "images --sort size": true, "list-workloads --topic volumes --sizes": true,
	} {
		if _, out, _ := onDemo(t, line+" --detail detailed --json"); strings.Contains(out, "-docker-disk") != want || strings.Contains(out, "size_bytes") != want {
			t.Errorf("%s: want sizes: %v\n%s", line, want, out)
		}
	}
}
