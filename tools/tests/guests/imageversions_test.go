package guests

import (
	"encoding/json"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
)

func TestTheDetailsOfAContainerHaveItsVersion(t *testing.T) {
	t.Parallel()
	for tool, args := range map[string]string{
		"inspect_compose_stack": `{"project":"immich","detail":"detailed"}`,
		"list_guest_containers": `{"text":"immich-server"}`,
	} {
		encoded, _ := json.Marshal(harness.MustCall[show.Tabler](t, demoWithRegistries(t, fixtures.Options{}), tool, args))
		if !strings.Contains(string(encoded), `"app_version":"v2.2.3"`) {
			t.Errorf("%s: %s", tool, encoded)
		}
	}
}
