package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/model/apps"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/model/protection"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
)

// coverageOfApps has "at risk" or the coverage of each application of CT 103.
func coverageOfApps(t *testing.T, g *harness.DockerGuest, spoil fixtures.Spoil) map[string]string {
	t.Helper()
	coverage := map[string]string{}
	for _, app := range listApps(t, collecttest.Replay(t, g.Scenario(t), fixtures.Options{Spoil: spoil}), "").Items {
		if app.Guest == 103 {
			coverage[app.Name] = show.Either(app.Risk() != "", "at risk", string(app.InBackup))
		}
	}
	return coverage
}

func TestAContainerThatCannotBeSearchedBlindsNoOther(t *testing.T) {
	t.Parallel()
	const marker = "/app/tiles/cache.db"
	for name, spoil := range map[string]func(a fixtures.Answer, root string) fixtures.Answer{
		"too many files": func(_ fixtures.Answer, root string) fixtures.Answer {
			return harness.Stdout(strings.Repeat("1 0 "+root+"/app/tiles/tile-of-the-region-number-000001.db\x00", 20_000))
		},
		"too slow": func(fixtures.Answer, string) fixtures.Answer { return fixtures.Answer{Exit: 124} },
		"ended": func(a fixtures.Answer, root string) fixtures.Answer {
			return fixtures.Answer{Stdout: a.Stdout, Exit: 1, Stderr: []byte("/usr/bin/find: '" + root + "/': No such file or directory\n")}
		},
		"unreadable": func(a fixtures.Answer, root string) fixtures.Answer {
			return fixtures.Answer{Stdout: a.Stdout, Exit: 1, Stderr: []byte("/usr/bin/find: '" + root + "/app': Input/output error\n")}
		},
	} {
		g := harness.BehindNginx()
		g.Add(harness.Container{Name: "maps", Image: "maps:1", Network: "edge"})
		g.Add(harness.Container{Name: "plain", Image: "plain:1", Network: "edge"})
		g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = "database wiki /app/data/wiki.db\ndatabase maps " + marker + "\n"
		got := coverageOfApps(t, g, func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			before, _, hasMaps := strings.Cut(string(a.Stdout), marker)
			if c.ID() != "host-database-files" || !hasMaps {
				return a
			}
			return spoil(a, before[strings.LastIndex(before, " ")+1:])
		})
		if got["wiki"] != "at risk" || got["maps"] != string(protection.MaybeBackedUp) || got["plain"] != string(protection.WithoutVolumes) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestOnlyAFailedSearchCastsDoubtOnBackedUpVolumes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reply fixtures.Answer
		want  protection.Coverage
	}{
		"failed":  {fixtures.Answer{Exit: 2}, protection.MaybeBackedUp},
		"BusyBox": {fixtures.Answer{Exit: 1, Stderr: []byte("find: unrecognized: -ignore_readdir_race\nBusyBox v1.37.0\n")}, protection.BackedUp},
	} {
		reply := func(context.Context, fixtures.Answer) fixtures.Answer { return c.reply }
		env := collecttest.Replay(t, fixtures.HomelabOnline(), harness.WithFault(reply, "", "host-database-files"))
		usual := listApps(t, harness.ScenarioEnv(t, fixtures.HomelabOnline()), "").Items
		compared := 0
		for i, app := range listApps(t, env, "").Items {
			isSearched := app.Kind == apps.Stack && app.State == "running" && app.Guest != 110
			if isSearched && usual[i].InBackup == protection.BackedUp {
				compared++
				if app.InBackup != c.want {
					t.Errorf("%s: %s in guest %d is %s, want %s", name, app.Name, app.Guest, app.InBackup, c.want)
				}
			}
		}
		if compared == 0 {
			t.Errorf("%s: no stack was compared", name)
		}
	}
}

func TestAStoppedContainerWithoutVolumesIsUnknown(t *testing.T) {
	t.Parallel()
	g := harness.BehindNginx()
	g.Add(harness.Container{Name: "notes", Image: "notes:1", Network: "edge", Crashed: true})
	if got := coverageOfApps(t, g, nil); got["notes"] != string(protection.MaybeBackedUp) {
		t.Errorf("got %v", got)
	}
}

func TestAnUnusedVolumeWithADatabaseIsMarked(t *testing.T) {
	t.Parallel()
	forAllVolumes := func(reply recording.Answer) fixtures.Options {
		return fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "qemu-database-files" && c.Values()["name"][0] == "volumes" {
				return fixtures.Answer(recording.GuestExec(reply))
			}
			return a
		}}
	}
	const found = "freshrss_data none_found [], freshrss_pgdata yes [{/ PostgreSQL}]"
	for _, c := range []struct {
		options    fixtures.Options
		want, note string
	}{
		{fixtures.Options{}, found, "A database is in freshrss_pgdata"},
		{forAllVolumes(recording.Answer{Exit: 124}), found, "A database is in freshrss_pgdata"},
		{forAllVolumes(recording.Answer{Stdout: []byte(strings.Repeat("many files ", 100_000))}), found, "A database is in freshrss_pgdata"},
		{harness.WithFault(harness.TimedOut, "", "qemu-database-files"), "freshrss_data unknown [], freshrss_pgdata unknown []", "2 unused volumes could not be searched"},
	} {
		list := harness.MustCall[*containers.WorkloadList](t, collecttest.Replay(t, fixtures.HomelabOnline(), c.options), "list_workloads", `{"topic":"volumes","unused":true}`)
		rows := show.Each(list.Volumes, func(v dockerobjects.Volume) string {
			return fmt.Sprintf("%s %s %v", v.Name, v.HasDatabase, v.Databases)
		})
		hasNote := slices.ContainsFunc(list.Notes, func(note string) bool { return strings.Contains(note, c.note) })
		if got := strings.Join(rows, ", "); got != c.want || !hasNote {
			t.Errorf("got %s and the notes %q, want %s and %q", got, list.Notes, c.want, c.note)
		}
	}
}

func TestAStackThatDiffersNamesTheDatabaseThatItWouldLose(t *testing.T) {
	t.Parallel()
	withDatabase := fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() != "host-database-files" {
			return a
		}
		var found strings.Builder
		for _, pid := range c.Values()["init"] {
			fmt.Fprintf(&found, "4000000000 249856 /proc/%s/root/app/panels.sqlite\x00", pid)
		}
		return harness.Stdout(found.String())
	}}
	for _, options := range []fixtures.Options{withDatabase, {}} {
		env := collecttest.Replay(t, fixtures.HomelabOnline(), options)
		stack := harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"project":"monitoring"}`)
		if strings.Contains(stack.Note, "grafana keeps the database /app/panels.sqlite") != (options.Spoil != nil) {
			t.Errorf("the note is %q", stack.Note)
		}
	}
}

func TestADatabaseAtRiskIsRememberedUntilTheNextSearch(t *testing.T) {
	t.Parallel()
	const database = "/app/data/wiki.db"
	g, history := harness.BehindNginx(), t.TempDir()
	g.Entries[harness.EvidenceDir+"guest-103-apps.txt"] = "database wiki " + database + "\n"
	// answerSearch is nil for a search that finds the database.
	names := func(tool, args string, answerSearch func(context.Context, fixtures.Answer) fixtures.Answer) bool {
		spoil := func(ctx context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "host-database-files" && answerSearch != nil {
				return answerSearch(ctx, a)
			}
			return a
		}
		env := collecttest.Replay(t, g.Scenario(t), fixtures.Options{Spoil: spoil})
		backend, _ := env.Open("") // a replay always opens
		backend.Source, backend.History = "", history
		text, err := json.Marshal(harness.MustCall[show.Tabler](t, env, tool, args))
		if err != nil {
			t.Fatal(err)
		}
		return strings.Contains(string(text), database)
	}
	expect := func(when string, isNamed bool) {
		t.Helper()
		for tool, args := range map[string]string{"status": `{}`, "show": `{"name":"wiki"}`} {
			if names(tool, args, harness.TimedOut) != isNamed {
				t.Errorf("%s: %s names the database: %t", when, tool, !isNamed)
			}
		}
	}
	const detailed = `{"detail":"detailed"}`
	expect("before any search", false)
	if !names("list_apps", detailed, nil) || !names("list_apps", detailed, harness.TimedOut) {
		t.Error("apps lacks the database after a search, or after the next one has failed")
	}
	expect("after a search", true)
	if names("list_apps", detailed, harness.NoOutput) {
		t.Error("apps has the database after a search without it")
	}
	expect("after a search without it", false)
}
