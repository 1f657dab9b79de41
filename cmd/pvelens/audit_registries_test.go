package main

import (
	"slices"
	"testing"

	"pvelens/transport"
)

func TestAuditShowsRequestsToRegistries(t *testing.T) {
	row := auditRow{AuditLine: transport.AuditLine{
		Event: "done", Node: "ghcr.io", Form: "registry-digest", Values: map[string]string{"image": "me/app", "tag": "v1"}, Exit: new(429),
	}}
	if cells := row.cells(); !slices.Contains(cells, "me/app:v1") || !slices.Contains(cells, "HTTP 429") {
		t.Errorf("got %q", cells)
	}
}
