package containers

import (
	"strings"
	"testing"

	"pvelens/tools/model"
)

func TestContainerVersion(t *testing.T) {
	digest := "sha256:" + strings.Repeat("0123456789abcdef", 4)
	for image, want := range map[string]string{
		"redis:8": "8", "redis": "latest", "db": "latest", "registry.lan:5000/redis": "latest", "redis:8@" + digest: "8",
		"redis@" + digest: "0123456789ab", digest: "0123456789ab", "0123456789ab": "0123456789ab", "": "",
	} {
		if got := (model.Container{Image: image}).Tag(); got != want {
			t.Errorf("%s: got %q, want %q", image, got, want)
		}
	}
}
