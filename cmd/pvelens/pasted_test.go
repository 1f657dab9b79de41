package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/profiles"
	"pvelens/tools/notify"
	"pvelens/tools/web"
)

func TestEveryConfigurationFileNamesPastedCharacters(t *testing.T) {
	in := newInstallation(t, "")
	file := filepath.Join(in.dir, "file")
	for name, tt := range map[string]struct {
		text  string // whose second line is a setting
		value string
		read  func() error
	}{
		"profiles.toml": {"[profiles.a]\nssh_user = \"me\"\nnodes = [\"pve1\"]\n", "me", func() error {
			_, err := profiles.Load(file)
			return err
		}},
		"http.toml": {"\nscope_prefix = \"me\"\n", "me", func() error {
			_, err := web.Decode([]byte(fileText(t, file)))
			return err
		}},
		"notify": {"\nPVELENS_NTFY = \"https://ntfy.example.org/me\"\n", "https://ntfy.example.org/me", func() error {
			_, err := notify.Targets(file, func(string) string { return "" })
			return err
		}},
	} {
		for _, change := range []struct{ from, to, want string }{
			{" =", "\u00a0=", "non-breaking space"},
			{"= ", "=\u202f", "non-breaking space"},
			{"= ", "=\u2003", "typographic space"},
			{"= ", "= \u200b", "invisible character"},
			{`= "`, `= “`, "typographic quote"},
			{`"` + tt.value + `"`, `“` + tt.value + `”`, "typographic quote"},
			{`"` + tt.value + `"`, `"` + tt.value + "\"\u200b", "invisible character"},
			{`me"`, `me”`, "typographic quote"},
			{`me"`, "me\" # a “comment”\u00a0is free", ""},
		} {
			in.write("file", strings.Replace(tt.text, change.from, change.to, 1))
			err := tt.read()
			got := fmt.Sprint(err)
			located := strings.Contains(got, "line 2:") || strings.Contains(got, "file:2:")
			if (err == nil) != (change.want == "") || err != nil && !(located && strings.Contains(got, change.want)) {
				t.Errorf("%s with %q: got %s, want %q in line 2", name, change.to, got, change.want)
			}
		}
	}
}

func TestAPastedCharacterDoesNotBecomePartOfATopic(t *testing.T) {
	in := newInstallation(t, "")
	in.write("notify", "PVELENS_NTFY=https://ntfy.example.org/lab\u200b\n")
	_, err := notify.Targets(filepath.Join(in.dir, "notify"), func(string) string { return "" })
	if !strings.Contains(fmt.Sprint(err), "invisible character") {
		t.Errorf("got %v", err)
	}
}
