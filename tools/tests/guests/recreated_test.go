package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/parse"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
)

// A churn puts a container into the lists of a guest, which is gone when it is inspected.
type churn struct {
	mu    sync.Mutex
	lists int
	// edit changes the lines of the nth list. ghost is the first one with an ID that Docker does not have.
	edit func(n int, lines []string, ghost string) []string
}

const ghostPrefix = "000000"

var listedID = regexp.MustCompile(`"id":"[0-9a-f]{8}`)

func (ch *churn) spoil(source fixtures.Source) fixtures.Spoil {
	return func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		isList, isInspection := strings.HasSuffix(c.ID(), "-docker-ps"), strings.HasSuffix(c.ID(), "-docker-inspect")
		ghosts := show.Only(c.Values()["container"], func(id string) bool { return strings.HasPrefix(id, ghostPrefix) })
		if !isList && (!isInspection || ghosts == nil) {
			return a
		}
		if isInspection {
			real := show.Only(c.Argv(), func(word string) bool { return !slices.Contains(ghosts, word) })
			without, _ := allowlist.Check(allowlist.PVE, real...)
			a, _ = source.Answer(without)
		}
		isVM := strings.HasPrefix(c.ID(), "qemu-")
		if isVM {
			inner, _ := parse.QemuGuestExec(a.Stdout)
			a.Stdout = inner.Stdout
		}
		if isList {
			ch.mu.Lock()
			ch.lists++
			lines := slices.Collect(strings.Lines(string(a.Stdout)))
			ghost := listedID.ReplaceAllString(lines[0], fmt.Sprintf(`"id":"%08d`, ch.lists))
			a.Stdout = []byte(strings.Join(ch.edit(ch.lists, lines, ghost), ""))
			ch.mu.Unlock()
		} else {
			a.Exit, a.Stderr = 1, []byte("Error response from daemon: No such container: "+ghosts[0]+"\n")
		}
		if isVM {
			a.Stdout, _ = json.Marshal(map[string]any{"exited": 1, "exitcode": a.Exit, "out-data": string(a.Stdout), "err-data": string(a.Stderr)})
			a.Stderr, a.Exit = nil, 0
		}
		return a
	}
}

func withImageIDs(g *harness.DockerGuest) *harness.DockerGuest {
	for _, c := range g.Containers {
		c.Inspected = map[string]any{"image_id": "sha256:" + harness.ContainerID(c.Image)}
	}
	return g
}

func TestAContainerThatIsGoneWhenItIsInspected(t *testing.T) {
	guests := map[string]func(*testing.T) fixtures.Scenario{
		"103": func(t *testing.T) fixtures.Scenario {
			g := harness.BehindNginx()
			g.Containers[0].Project = "proxy"
			return withImageIDs(g).Scenario(t)
		},
		"102": func(t *testing.T) fixtures.Scenario {
			vm := harness.NewVMHomelab(1)
			vm.Containers[0].Project = "proxy"
			withImageIDs(&vm.DockerGuest)
			return vm.Scenario(t)
		},
	}
	replaced := func(lines []string, ghost string) []string { return append([]string{ghost}, lines[1:]...) }
	job := func(ghost string) string {
		return regexp.MustCompile(`"(project|service)":"[^"]*"`).ReplaceAllString(strings.Replace(ghost, `"names":"`, `"names":"job-`, 1), `"$1":""`)
	}
	for name, tt := range map[string]struct {
		edit    func(n int, lines []string, ghost string) []string
		isKnown bool
	}{
		"recreated": {func(n int, lines []string, ghost string) []string {
			return show.Either(n == 1, replaced(lines, ghost), lines)
		}, true},
		"recreated twice": {func(n int, lines []string, ghost string) []string {
			return show.Either(n <= 2, replaced(lines, ghost), lines)
		}, true},
		"a job has ended": {func(n int, lines []string, ghost string) []string {
			return show.Either(n == 1, append(lines, job(ghost)), lines)
		}, true},
		"recreated again and again": {func(_ int, lines []string, ghost string) []string { return replaced(lines, ghost) }, false},
		"not yet recreated": {func(n int, lines []string, ghost string) []string {
			return show.Either(n == 1, replaced(lines, ghost), lines[1:])
		}, false},
	} {
		for guest, scenarioOf := range guests {
			t.Run(name+" in "+guest, func(t *testing.T) {
				t.Parallel()
				sc := scenarioOf(t)
				images := func(o fixtures.Options) *containers.WorkloadList {
					return harness.MustCall[*containers.WorkloadList](t, collecttest.Replay(t, sc, o), "list_workloads", `{"topic":"images","subject":"`+guest+`"}`)
				}
				still, got := images(fixtures.Options{}), images(fixtures.Options{Spoil: (&churn{edit: tt.edit}).spoil(sc.Machines[0].Source)})
				isUsed := func(image dockerobjects.Image) bool { return image.State == dockerobjects.Used }
				if len(show.Only(still.Images, isUsed)) < 2 || len(got.Images) != len(still.Images) || got.Complete != tt.isKnown {
					t.Fatalf("%+v, want the rows of %+v", got, still)
				}
				for i, image := range got.Images {
					isRight := show.Either(tt.isKnown, image.State == still.Images[i].State, image.State != dockerobjects.Unused)
					if !isRight || image.RemovedStacks != nil {
						t.Errorf("%+v; undisturbed, it is %s", image, still.Images[i].State)
					}
				}
			})
		}
	}
}
