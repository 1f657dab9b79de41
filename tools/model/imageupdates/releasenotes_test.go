package imageupdates

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"text/template"

	"pvelens/allowlist"
)

// Docker fills its templates with this package too.
func TestOnlyARepositoryOnAKnownForgeIsLinked(t *testing.T) {
	argv := allowlist.ByID("host-docker-image-inspect").Argv
	quote := func(v any) string { text, _ := json.Marshal(v); return string(text) }
	format := template.Must(template.New("").Funcs(template.FuncMap{"json": quote}).Parse(argv[slices.Index(argv, "--format")+1]))
	for source, want := range map[string]string{
		"https://github.com/immich-app/immich":     "https://github.com/immich-app/immich/releases",
		"https://codeberg.org/forgejo/forgejo.git": "https://codeberg.org/forgejo/forgejo/releases",
		"https://gitlab.com/a/b/":                  "https://gitlab.com/a/b/-/releases",
		"https://github.com/a/../b":                "",
		"https://codeberg.org.example.net/a/b":     "",
		"https://me:SECRET@github.com/a/b":         "",
		"https://git.SECRET.example/a/b":           "",
		"":                                         "",
	} {
		var out strings.Builder
		type config struct{ Labels map[string]string }
		image := struct {
			ID, Created           string
			RepoTags, RepoDigests []string
			Config                config
			Metadata              struct{ LastTagTime string }
		}{ID: "sha256:1", Config: config{map[string]string{"org.opencontainers.image.source": source}}}
		if err := format.Execute(&out, image); err != nil {
			t.Fatal(err)
		}
		images, err := ParseImages([]byte(out.String()))
		if err != nil || strings.Contains(out.String(), "SECRET") {
			t.Fatalf("%v: %s", err, &out)
		}
		if got := images["sha256:1"].releaseNotes(); got != want {
			t.Errorf("%q: got %q, want %q", source, got, want)
		}
	}
}
