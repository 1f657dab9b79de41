package registry

import (
	"net"
	"os"
	"testing"
	"time"

	"pvelens/tools/model/imagetags"
	"pvelens/transport"
)

// TestPublicRegistries is the only test that uses the internet. Run it alone, because the others replace the
// trusted certificates:
//
//	PVELENS_TEST_PUBLIC_REGISTRIES=true go test ./tools/collect/registry -run PublicRegistries -v
func TestPublicRegistries(t *testing.T) {
	if os.Getenv("PVELENS_TEST_PUBLIC_REGISTRIES") != "true" {
		t.Skip("asks public registries: run it alone with PVELENS_TEST_PUBLIC_REGISTRIES=true")
	}
	for _, outdated := range []string{
		"postgres:16.4-alpine", "docker.n8n.io/n8nio/n8n:1.100.1", "docker.getoutline.com/outlinewiki/outline:0.82.0",
		"ghcr.io/home-assistant/home-assistant:2025.1.0", "lscr.io/linuxserver/jellyfin:10.10.7", "quay.io/prometheus/node-exporter:v1.8.0",
		"codeberg.org/forgejo/forgejo:11.0.0", "registry.gitlab.com/gitlab-org/release-cli:v0.16.0", "gcr.io/cadvisor/cadvisor:v0.47.2",
		"mcr.microsoft.com/dotnet/runtime:8.0.0",
	} {
		t.Run(outdated, func(t *testing.T) {
			audit := transport.MemoryAudit()
			dialer := net.Dialer{Resolver: &net.Resolver{}} // testbed disables the default one
			pool := transport.New(transport.Options{Audit: audit, Dial: dialer.DialContext})
			defer pool.Close()
			got := Client{Connect: pool.Registry, Now: time.Now}.Check(t.Context(), []Image{pulled(outdated, digestOf("another image"))})[0]
			t.Logf("%+v after %d requests", got, len(audit.Lines())/2)
			if !got.Moved || got.SameMajor == "" && got.NewMajor == "" && got.Reason != imagetags.Ambiguous {
				t.Error("want a moved tag and a newer version")
			}
		})
	}
}
