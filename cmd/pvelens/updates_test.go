package main

import (
	"strings"
	"testing"
)

func TestUpdatesCoverTheHomelabAndKeepTheirRows(t *testing.T) {
	in := newInstallation(t, oneProfile)
	for flags, c := range map[string]struct{ has, lacks string }{
		"":                      {"lists of CT 107 (vaultwarden) are 94 days old", "pihole"},
		"--guests":              {"pihole", "sonarr"},
		"--guests=false":        {"docker compose -p immich", "jellyfin"},
		"--json":                {`"name":"jellyfin"`, "not_checked"},
		"--format csv":          {"jellyfin", "docker compose"},
		"--json --guests=false": {"outdated_stacks", `"vmid"`},
		"--registries=false":    {"the images' names", "docker compose"},
	} {
		got := strings.Join(strings.Fields(in.run(strings.Fields("updates --profile demo "+flags)...)), " ")
		if !strings.Contains(got, c.has) || strings.Contains(got, c.lacks) {
			t.Errorf("updates %s: want %q without %q:\n%s", flags, c.has, c.lacks, got)
		}
	}
}
