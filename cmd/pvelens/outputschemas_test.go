package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"

	"pvelens/fixtures"
)

func TestOutputSchemasAreListedOnRequest(t *testing.T) {
	in := newInstallation(t, oneProfile).simulate(fixtures.Homelab())
	listed := func(flags ...string) map[string]*jsonschema.Schema {
		var list struct {
			Tools []struct {
				Name         string
				OutputSchema *jsonschema.Schema
			}
		}
		if err := json.Unmarshal(in.requestMCP(t, "tools/list", "{}", flags...), &list); err != nil {
			t.Fatal(err)
		}
		schemas := map[string]*jsonschema.Schema{}
		for _, tool := range list.Tools {
			schemas[tool.Name] = tool.OutputSchema
		}
		return schemas
	}
	full := listed("--output-schemas")
	for name, short := range listed() {
		if short.Type != "object" || len(short.Properties) > 0 || full[name].Properties["complete"] == nil {
			t.Errorf("%s: want a full schema only with the flag", name)
		}
	}

	// Clients reject a result that does not fit the listed schema.
	for _, call := range []string{
		`list_guests {"fields":"name,os"}`, `find {"text":"jellyfin","fields":"where"}`, `usage_history {"by":"cpu"}`,
		`plan_node_evacuation {"node":"pve2","migrate":false}`, `config_audit {"checks":true,"code":"BACKUP_STALE"}`,
	} {
		tool, arguments, _ := strings.Cut(call, " ")
		schema, err := full[tool].Resolve(nil)
		if err != nil {
			t.Fatal(err)
		}
		var result map[string]any
		if err := json.Unmarshal([]byte(in.callTool(t, tool, arguments)), &result); err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(result); err != nil {
			t.Errorf("%s: %v", call, err)
		}
	}

	token := in.run("token", "assistant", "read")
	in.serve("--output-schemas")
	in.expect(token, "/mcp", `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, http.StatusOK, `"os_type"`)
}
