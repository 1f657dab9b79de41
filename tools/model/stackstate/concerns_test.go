package stackstate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

func portConcerns(f Facts) []string {
	stacks := f.Stacks()
	return show.Each(Concerns(Port, stacks, f.Naming(stacks)), func(c Concern) string {
		return c.Subject() + ": " + strings.Join(c.Texts(func(paths []string) string { return "check " + strings.Join(paths, " ") }), "; ")
	})
}

// newDoubtfulShop also has three stacks on a share, and two edited ones with a port in an unknown variable.
func newDoubtfulShop() *machine {
	m := newShop()
	m.files.Unsearched = []string{"/mnt/nas"}
	for _, name := range []string{"a", "b", "c"} {
		m.run(name, "web", "nginx", "/mnt/nas/"+name+"/compose.yaml")
	}
	for _, name := range []string{"d", "e"} {
		file := m.write("/opt/my stacks/"+name+"/compose.yaml", service("web", "nginx"))
		file.Ports.Coverage, file.ModifiedAt = stackfiles.PartlyRead, edited
		m.run(name, "web", "nginx", file.Path)
	}
	return m
}

func TestEachReasonIsGivenOnce(t *testing.T) {
	got := portConcerns(newDoubtfulShop().facts())
	if len(got) != 2 || !strings.HasPrefix(got[0], "stacks a, b, c: ") || !strings.HasSuffix(got[0], "`check /mnt/nas`") ||
		!strings.HasPrefix(got[1], "stacks d, e: each of ") || !strings.HasSuffix(got[1], "`check /opt/my stacks/d/compose.yaml /opt/my stacks/e/compose.yaml`") {
		t.Errorf("got %q", got)
	}
}

func TestACheckSettlesFilesUntilTheyAreEdited(t *testing.T) {
	for name, c := range map[string]struct {
		checks []Check
		want   []string
	}{
		"all":               {[]Check{{"/mnt/nas", now}, {"/opt", now}}, nil},
		"one of each":       {[]Check{{"/mnt/nas/a", now}, {"/opt/my stacks/d/compose.yaml", now}}, []string{"stacks b, c", "stack e"}},
		"before an edit":    {[]Check{{"/", edited.Add(-time.Minute)}}, []string{"stacks d, e"}},
		"a similar subtree": {[]Check{{"/mnt/na", now}, {"/opt", now}}, []string{"stacks a, b, c"}},
	} {
		f := newDoubtfulShop().facts()
		f.Checks = c.checks
		if got := show.Each(Concerns(Port, f.Stacks(), Naming{}), Concern.Subject); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTreesBesideKnownStacks(t *testing.T) {
	for directory, want := range map[string]string{
		"/home/al/lab/stacks/media/notes": "/home/al/lab/stacks",
		"/home/al/lab/.off/notes":         "/home/al/lab/.off",
		"/var/www/notes":                  "/var/www",
		"/tank/docker/notes":              "/tank/docker",
		"/opt/link/notes":                 "/tank/docker",
		"/opt/stacks/notes":               "", // the search goes there anyway
		"/var/lib/notes":                  "",
		"/notes":                          "",
	} {
		if got := strings.Join(Trees([]string{directory}, parse.Symlinks{"/opt/link": "/tank/docker"}), " "); got != want {
			t.Errorf("%s: got %q, want %q", directory, got, want)
		}
	}
}
