package stackfiles

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

var (
	seed     = flag.Uint64("seed", 1, "the seed of the generated Compose files")
	projects = flag.Int("projects", 40, "how many generated projects to compare with Compose")
)

func generateFiles(t *testing.T, count int) (paths []string, texts map[string]string) {
	g := generator{rand.New(rand.NewPCG(*seed, 0))}
	texts = map[string]string{"base.yaml": baseFile, ".env": envFile}
	for i := range count {
		texts[fmt.Sprint(i, ".yaml")] = g.file()
	}
	dir := writeFiles(t, texts)
	for i := range count {
		paths = append(paths, filepath.Join(dir, fmt.Sprint(i, ".yaml")))
	}
	return paths, texts
}

func TestNoPlantedSecretLeaves(t *testing.T) {
	paths, texts := generateFiles(t, 1000)
	search, printed := filter(t, append(paths, filepath.Join(filepath.Dir(paths[0]), ".env"))...)
	for path, matches := range matchesIn(printed) {
		if i := slices.IndexFunc(matches, plantedSecret.MatchString); i >= 0 {
			t.Fatalf("printed %q of:\n%s", matches[i], texts[filepath.Base(path)])
		}
	}
	understood, planted := 0, 0
	for _, file := range search.Files {
		for _, kind := range []ReferenceKind{Included, Extended, EnvFile} {
			text := texts[filepath.Base(file.Path)]
			isMet := slices.ContainsFunc(file.References, func(r Reference) bool { return r.Kind == kind })
			if isService := kind == Included && !strings.Contains(text, "- base.yaml"); !isMet && !isService && strings.Contains(text, string(kind)+":") {
				t.Fatalf("missed %s in:\n%s", kind, text)
			}
		}
		if file.IsCompose.Value {
			understood++
			planted += len(plantedSecret.FindAllString(texts[filepath.Base(file.Path)], -1))
		}
	}
	t.Logf("%d secrets in the %d files that were understood", planted, understood)
	if understood < len(paths)/2 {
		t.Errorf("only %d of %d files were understood", understood, len(paths))
	}
}

// Every other project has an override file, and every other pair has its variables set by .env.
func TestFilterAgreesWithCompose(t *testing.T) {
	testbed.Needs(t, testbed.Programs(realCompose))
	paths, texts := generateFiles(t, 2**projects)
	base, env := filepath.Join(filepath.Dir(paths[0]), "base.yaml"), filepath.Join(filepath.Dir(paths[0]), ".env")
	search, _ := filter(t, append(paths, base, env)...)
	variables := [][]string{{"IMAGE=a"}, {"COMPOSE_ENV_FILES=" + env}}
	verdicts, valid := newTally(), 0
	for i := range *projects {
		files := paths[2*i : 2*i+1+i%2]
		want, err := composeConfig(t, variables[i/2%2], files...)
		if err != nil {
			t.Logf("project %d: %v", i, err)
			continue
		}
		valid++
		verdicts.compare(fmt.Sprint("project ", i), search.Project(files...), want)
		if !strings.Contains(texts[filepath.Base(files[0])]+texts[filepath.Base(files[len(files)-1])], `po\x72ts`) { // which only a parser could read
			inputs, sure := append(slices.Clone(files), base), HasDefaults
			if i/2%2 == 1 {
				inputs, sure = append(inputs, env), NeedsEnv
			}
			verdicts.compareMentions(fmt.Sprint("project ", i), search, inputs, want, sure)
		}
		if verdicts.wrong != nil {
			t.Fatalf("%s\n%s\n%s", strings.Join(verdicts.wrong, "\n"), texts[filepath.Base(files[0])], onlyIf(len(files) > 1, texts[filepath.Base(paths[2*i+1])]))
		}
	}
	t.Logf("%d valid projects; right: %v; unknown: %v", valid, verdicts.right, verdicts.unknown)
	for fact, unknown := range verdicts.unknown {
		if right := verdicts.right[fact]; right < valid/4 || right < unknown/5 {
			t.Errorf("%s: only %d are known, and %d are not", fact, right, unknown)
		}
	}
	if valid < *projects/2 {
		t.Errorf("Compose accepts only %d of %d projects", valid, *projects)
	}
}
