package description

import (
	"strings"
	"testing"
)

func TestASummaryHasNoWholeDigest(t *testing.T) {
	digest := "@sha256:" + strings.Repeat("ab", 32)
	for image, want := range map[string]string{"docker.io/valkey/valkey:8" + digest: "valkey:8", "redis" + digest: "redis@abababababab"} {
		if got := (Part{Details: Details{Image: image}}).Summary(); !strings.HasSuffix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
