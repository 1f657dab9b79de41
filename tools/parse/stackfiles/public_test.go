package stackfiles

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

var collection = flag.String("collection", "", "the absolute path of a directory of Compose files to compare with Compose")

var (
	composeSection = regexp.MustCompile(`(?m)^\W*(services|include)["']?\s*:`)
	bareVariable   = regexp.MustCompile(`\$\{?(\w+)(?::?\?|[^\w:+-]|:[^+-])`)
	usesOtherFiles = regexp.MustCompile(`\b(include|extends):`)
	overrideSuffix = regexp.MustCompile(`\.(override|dev|prod)(\.ya?ml)$`)
)

// standIns gives a value to each variable that has no default.
func standIns(text string) (variables []string) {
	for _, match := range bareVariable.FindAllStringSubmatch(text, -1) {
		name, value := match[1], "1234"
		switch {
		case strings.HasPrefix(name, "COMPOSE_"): // Compose's own settings
			continue
		case regexp.MustCompile(`(^|_)IP(_|$)|ADDR`).MatchString(name):
			value = "10.9.9.9"
		case regexp.MustCompile(`DIR|PATH|ROOT|HOME|PWD|DATA|VOL|CONFIG|LOCATION|FOLDER`).MatchString(name):
			value = "/nonexistent"
		}
		variables = append(variables, name+"="+value)
	}
	return variables
}

// A file such as compose.override.yaml is merged with its base. Files that Compose rejects have no verdict.
func TestCollectionAgreesWithCompose(t *testing.T) {
	if *collection == "" {
		t.Skip("needs -collection")
	}
	testbed.Needs(t, testbed.Programs(realCompose))
	var paths []string
	contents := map[string]string{}
	err := filepath.WalkDir(*collection, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !yamlFiles().MatchString(path) {
			return err
		}
		text, err := os.ReadFile(path)
		if composeSection.Match(text) {
			paths, contents[path] = append(paths, path), string(text)
		}
		return err
	})
	if err != nil || paths == nil {
		t.Fatalf("found no files: %v", err)
	}
	search, _ := filter(t, paths...)
	verdicts, valid := newTally(), 0
	for _, path := range paths {
		files := []string{path}
		if base := overrideSuffix.ReplaceAllString(path, "$2"); base != path && contents[base] != "" {
			files = []string{base, path}
		}
		want, err := composeConfig(t, standIns(contents[files[0]]+contents[path]), files...)
		if err != nil {
			t.Logf("rejected %s: %q", path, err)
			continue
		}
		valid++
		got := search.Project(files...)
		if got.Services.Value == nil {
			t.Logf("not understood: %s", path)
		}
		verdicts.compare(path, got, want)
		if !slices.ContainsFunc(files, func(name string) bool { return usesOtherFiles.MatchString(contents[name]) }) {
			verdicts.compareMentions(path, search, files, want, Literal)
		}
	}
	t.Logf("%d files, %d valid; right: %v; unknown: %v", len(paths), valid, verdicts.right, verdicts.unknown)
	if verdicts.wrong != nil {
		t.Errorf("%d wrong:\n%s", len(verdicts.wrong), strings.Join(verdicts.wrong, "\n"))
	}
}
