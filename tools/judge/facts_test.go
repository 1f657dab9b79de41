package judge

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

func TestImpliedLinksJoinLiveAndStoredFindings(t *testing.T) {
	var j Judge
	exited := func(code int) *Finding {
		return j.containerExit(model.Container{Where: model.Where{Guest: 101}, Name: "db", State: parse.StateExited, ExitCode: &code})
	}
	find := func(code string) *Finding { return j.Find(code, Warning, "guest/101", code) }
	for name, c := range map[string]struct {
		findings []*Finding
		items    int
	}{
		"killed while memory is short": {[]*Finding{exited(137), find("GUEST_MEM_HIGH")}, 1},
		"another exit code":            {[]*Finding{exited(1), find("GUEST_MEM_HIGH")}, 2},
		"one group":                    {[]*Finding{find("BACKUP_STALE"), find("BACKUP_JOB_FAILED")}, 1},
		"two groups":                   {[]*Finding{find("BACKUP_STALE"), find("GUEST_MEM_HIGH")}, 2},
		"stopped after a failed start": {[]*Finding{find("GUEST_STOPPED_ONBOOT"), find("TASK_FAILED").keyed("vzstart")}, 1},
		"stopped after another task":   {[]*Finding{find("GUEST_STOPPED_ONBOOT"), find("TASK_FAILED").keyed("vzsnapshot")}, 2},
	} {
		live := Findings(c.findings...)
		bare := show.Each(live, func(f Finding) Finding {
			f.Evidence, f.Message, f.Summary = nil, "", ""
			return f
		})
		for form, findings := range map[string][]Finding{"live": live, "without evidence or text": bare, "stored": storedCopy(t, live)} {
			if got := len(faultsOf(findings)); got != c.items {
				t.Errorf("%s, %s: %d items, want %d", name, form, got, c.items)
			}
		}
	}
}

func storedCopy(t *testing.T, findings []Finding) (stored []Finding) {
	text, err := json.Marshal(findings)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

func TestFindingsOfOtherProgramsFallBackOnEvidence(t *testing.T) {
	first := time.Date(2026, 3, 1, 4, 0, 0, 0, time.UTC)
	f := Judge{}.Find("GUEST_FROZEN", "", "guest/101", "frozen",
		Evidence{Name: "at", Value: "2026-03-02T04:00:00Z"}, Evidence{Name: "first_at", Value: "2026-03-01T04:00:00Z"},
		Evidence{Name: "since", Value: "2026-03-01T03:00:00Z"}, Evidence{Name: "total", Value: "7", Unit: "errors"})
	if at, ok := f.FirstFailure(); !ok || !at.Equal(first) || !f.IsHungVM() || f.Count("errors") != 7 {
		t.Errorf("first failure %v, hung %v, %v errors", at, f.IsHungVM(), f.Count("errors"))
	}
}

func TestMergedFindingHasNoFactsOfItsParts(t *testing.T) {
	part := func(name string) *Finding {
		return Judge{}.Find("DOCKER_EXITED_NONZERO", "", "stack/101/app", name).keyed(name).exitedWith(killedExit).failingSince(1)
	}
	merged := Merged([]*Finding{part("db"), part("web")})
	if diff := cmp.Diff(findingFacts{}, merged[0].facts, cmp.AllowUnexported(findingFacts{}, wording{}, Remedy{}, guard{}, dataloss.Risk{})); diff != "" {
		t.Error(diff)
	}
}
