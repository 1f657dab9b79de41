package monitor

import (
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/concurrent"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/parse/reply"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/watch"
)

// rememberedSource answers each command once, because simulating it can start a program.
type rememberedSource struct {
	fixtures.Source
	answers sync.Map
}

func (s *rememberedSource) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	first := sync.OnceValues(func() (fixtures.Answer, bool) { return s.Source.Answer(c) })
	answer, _ := s.answers.LoadOrStore(strings.Join(c.Argv(), "\x00"), first)
	return answer.(func() (fixtures.Answer, bool))()
}

func rememberedCluster(t *testing.T, name string) fixtures.Scenario {
	sc := scenarios.Cluster(t, name)
	for i, m := range sc.Machines {
		if m.Source != nil {
			sc.Machines[i].Source = &rememberedSource{Source: m.Source}
		}
	}
	return sc
}

// deepWatch returns a deep scan for alerts, and the commands that it sent.
func deepWatch(t *testing.T, sc fixtures.Scenario, spoil fixtures.Spoil) (*history.Look, []string) {
	env := collecttest.Replay(t, sc, fixtures.Options{Spoil: spoil})
	result, err := watch.WatchTool.Call(t.Context(), env, []byte(`{"deep":true}`))
	if err != nil {
		t.Error(err)
		return &history.Look{}, nil
	}
	cluster, _ := collecttest.Behind(t, env)
	sent := show.Each(cluster.Seen(), func(c collecttest.Seen) string { return c.ID() })
	slices.Sort(sent)
	return result.(*history.Look), slices.Compact(sent)
}

// firing is the alert state after a scan has been seen twice, so that nothing is pending.
func firing(scan *history.Look) *history.Look { return scan.After(scan.After(nil)) }

// announced is what watch and changes say about findings.
func announced(before, now *history.Look) []history.Piece {
	return show.Only(history.News(before, now, judge.Info), func(p history.Piece) bool { return p.What == history.Better || p.Notable() })
}

func isGoodNews(p history.Piece) bool { return p.What == history.Resolved || p.What == history.Better }

// reportsSilence is true of findings which say that something does not answer.
func reportsSilence(p history.Piece) bool {
	return slices.Contains([]string{"DISK_NOT_RESPONDING", "DOCKER_UNREACHABLE", "GUEST_AGENT_SILENT", "NODE_CLUSTER_FS_DOWN", "NODE_SILENT", "NODE_STATUS_STALE"}, p.Code)
}

func headlines(news []history.Piece) []string {
	return show.Each(news, func(p history.Piece) string { return show.Join(" ", p.What, string(p.Severity), p.Code, p.Subject) })
}

// falseNews lists what is said about findings when a damaged scan comes between intact ones.
func falseNews(intact, damaged *history.Look) []string {
	return headlines(newsOfDamage(intact, damaged))
}

// falseNewsOfEmptyList is falseNews without the outages of sites whose containers are not listed.
func falseNewsOfEmptyList(intact, damaged *history.Look) []string {
	isRemoval := func(p history.Piece) bool { return p.Code == "SITE_DOWN" && strings.Contains(p.Message, "was removed") }
	return headlines(slices.DeleteFunc(newsOfDamage(intact, damaged), isRemoval))
}

func newsOfDamage(intact, damaged *history.Look) []history.Piece {
	before := firing(intact)
	first := damaged.After(before)
	second := damaged.After(first) // some alerts resolve only in a second scan
	news := slices.Concat(announced(before, first), show.Only(announced(first, second), isGoodNews), announced(first, intact.After(first)))
	return slices.DeleteFunc(news, reportsSilence)
}

func falseChanges(intact, damaged *history.Look) []string {
	return show.Each(history.Changes(intact, damaged), func(c history.Change) string { return fmt.Sprintf("change %+v", c) })
}

func gradedCodes(scan *history.Look) map[string]bool {
	all := map[string]bool{}
	for _, f := range scan.Findings {
		all[f.Code+" "+string(f.Severity)] = true
	}
	return all
}

func TestUnreadablePoolsAreNoChange(t *testing.T) {
	sc := rememberedCluster(t, "settings-real-node")
	intact, _ := deepWatch(t, sc, nil)
	if pool := intact.Facts["pve1/guest/200"]["pool"]; pool != "lab" {
		t.Fatalf("the guest's pool is %q", pool)
	}
	damaged, _ := deepWatch(t, sc, harness.UnreadableReply.To("pools"))
	if said := slices.Concat(falseChanges(intact, damaged), falseChanges(damaged, intact)); len(said) > 0 {
		t.Error(said)
	}
}

func TestUnreadBackupSettingsAreNoChange(t *testing.T) {
	sc := rememberedCluster(t, "settings-inactive-legacy-backup-job")
	intact, _ := deepWatch(t, sc, nil)
	for _, command := range []string{"cluster-configs", "vzdump-defaults", "vzdump-extras"} {
		for _, d := range []harness.Damage{harness.UnreadableReply, harness.LateReply} {
			damaged, _ := deepWatch(t, sc, d.To(command))
			if said := slices.Concat(falseChanges(intact, damaged), falseChanges(damaged, intact)); len(said) > 0 {
				t.Errorf("%s %s: %s", command, d.Name, said)
			}
		}
	}
	removed, _ := deepWatch(t, rememberedCluster(t, "nic-hang-healthy"), nil)
	want := []history.Change{{Subject: "birch/job/vzdump.cron:1", Went: true}}
	if got := history.Changes(intact, removed); !slices.Equal(got, want) {
		t.Errorf("after the job's removal: got %+v, want %+v", got, want)
	}
}

// Each source of each kind of finding is made unreadable, empty, late and stale in turn. Nothing
// may resolve, improve, fire or be listed as changed.
//
// Two empty replies are the same as true ones: that of a search, which a healthy host gives, and
// a successful listing without entries, which says that they were removed but not that they recovered.
func TestGoodNewsNeedsEvidence(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	type trial struct{ verdict, command string }
	tried, judged := map[trial]bool{}, map[string]bool{}
	for _, name := range scenarios.Sample() {
		t.Run(name, func(t *testing.T) {
			sc := rememberedCluster(t, name)
			if !slices.ContainsFunc(sc.Machines, func(m fixtures.Machine) bool { return m.Role == allowlist.PVE || m.Role == allowlist.PBS }) {
				t.Skip("watch needs a node or a backup server")
			}
			intact, sent := deepWatch(t, sc, nil)
			found := gradedCodes(intact)
			added := show.Only(slices.Collect(maps.Keys(found)), func(verdict string) bool { return !judged[verdict] })
			if len(added) < 4 && os.Getenv("PVELENS_TEST_ALL") != "true" {
				t.Skip("a hundred scans for few new findings are left to the exhaustive run")
			}
			maps.Copy(judged, found)
			untried := show.Only(sent, func(command string) (isNew bool) {
				for verdict := range found {
					isNew = isNew || !tried[trial{verdict, command}]
					tried[trial{verdict, command}] = true
				}
				return isNew
			})
			concurrent.Limited(runtime.GOMAXPROCS(0), commandsToDamage(untried), func(_ int, command string) {
				// A replay stays in memory until its test ends, so each command has a test of its own.
				t.Run(command, func(t *testing.T) { damageReplies(t, sc, intact, command) })
			})
		})
	}
}

// commandsToDamage leaves three in four to the exhaustive run, but never the one that every check uses.
func commandsToDamage(sent []string) []string {
	chosen := testbed.EveryNth(4, sent)
	if slices.Contains(sent, "state") {
		return show.AppendOnce(chosen, "state")
	}
	return chosen
}

// damageReplies repeats a scan with each kind of damage to one command's replies.
func damageReplies(t *testing.T, sc fixtures.Scenario, intact *history.Look, command string) {
	try := func(d harness.Damage, lists ...func(intact, damaged *history.Look) []string) *history.Look {
		damaged, _ := deepWatch(t, sc, d.To(command))
		for _, list := range lists {
			if said := list(intact, damaged); len(said) > 0 {
				t.Errorf("%s: %s", d.Name, strings.Join(said, "; "))
			}
		}
		return damaged
	}
	if maps.Equal(gradedCodes(try(harness.UnreadableReply, falseNews, falseChanges)), gradedCodes(intact)) {
		return // no finding here depends on the command
	}
	try(harness.LateReply, falseNews, falseChanges)
	if !reply.IsSearch(allowlist.ByID(command)) {
		try(harness.EmptyReply, falseNewsOfEmptyList)
	}
	if command == "state" {
		for _, d := range harness.StaleSamples {
			try(d, falseNews, falseChanges)
		}
	}
}
