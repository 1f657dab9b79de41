package main

import (
	"strings"
	"testing"
)

func TestAFlagWithoutItsValueIsNamed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ line, flag, hint string }{
		{"serve --http", "--http", "`pvelens serve --http 127.0.0.1:8765`"},
		{"serve --http --profile demo", "--http", "`pvelens serve --http 127.0.0.1:8765`"},
		{"serve --http --watch 2h", "--http", "`pvelens serve --http 127.0.0.1:8765 --watch 2h`"},
		{"serve --http [::1]:9000 --watch", "--watch", " --watch 1h`"},
		{"backups immich --node --profile demo", "--node", "pvelens backups --help"},
		{"backups --node", "--node", "pvelens backups --help"}, // the example's node may not be the owner's
		{"guests -o", "--output", "pvelens guests --help"},
	} {
		code, _, errs := onDemo(t, c.line)
		errs = strings.ReplaceAll(errs, " --profile demo", "")
		if code != exitUsage || !strings.Contains(errs, c.flag+" needs a value") || !strings.Contains(errs, c.hint) {
			t.Errorf("%s: exit status %d, want the hint %s: %s", c.line, code, c.hint, errs)
		}
	}
}
