package main

import (
	"strings"
	"testing"
)

func TestTokensInAFileWithBareCarriageReturns(t *testing.T) {
	in := newInstallation(t, "")
	in.write("http.toml", "# callers\r[tokens.phone]\rtoken = \""+strings.Repeat("A", 43)+"\"\rscopes = [\"page\"]\r")
	in.run("token", "tablet", "page")
	if listed := in.run("token", "list"); !strings.Contains(listed, "phone") || !strings.Contains(listed, "tablet") {
		t.Error(listed)
	}
}
