package sweeps

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/samples"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

// TestEachCodeIsMadeInOneFile: who looks for the place where a finding is made
// finds one, and two tools cannot judge the same fact differently.
func TestEachCodeIsMadeInOneFile(t *testing.T) {
	made := map[string]map[string]bool{}
	files, err := filepath.Glob(moduleRoot + "tools/judge/*.go")
	if err != nil || len(files) == 0 {
		t.Fatal("no files of the judge", err)
	}
	for _, pattern := range []string{"tools/*.go", "tools/toolkit/*.go", "tools/topics/*/*.go", "tools/model/*.go"} {
		others, _ := filepath.Glob(moduleRoot + pattern)
		files = append(files, others...)
	}
	code := regexp.MustCompile(`\.(?:[Ff]ind|[Mm]easure)\("([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)"`)
	for _, name := range files {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range code.FindAllStringSubmatch(string(text), -1) {
			if made[m[1]] == nil {
				made[m[1]] = map[string]bool{}
			}
			made[m[1]][name] = true
		}
	}
	if len(made) < len(judge.Catalogue)/2 {
		t.Fatalf("only %d codes were found in the source", len(made))
	}
	for _, r := range judge.Catalogue {
		if len(made[r.Code]) > 1 {
			t.Errorf("%s is made in %v, want one file", r.Code, slices.Sorted(maps.Keys(made[r.Code])))
		}
	}
}

// TestEachCommandOnceACall: whatever an answer is made from, no node is asked the
// same thing twice for it.
func TestEachCommandOnceACall(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	for _, name := range []string{"heimlabor", "trouble"} {
		for _, call := range samples.Heimlabor.All() {
			env := collecttest.Replay(t, harness.Recorded(name), fixtures.Options{})
			if _, err := harness.Call(t, env, call.Tool.Name, call.Detailed().JSON()); err != nil {
				continue
			}
			cluster, _ := collecttest.Behind(t, env)
			asked := map[string]int{}
			for _, s := range cluster.Seen() {
				asked[s.Machine+": "+s.Line()]++
			}
			for line, times := range asked {
				if times > 1 && !strings.HasSuffix(line, "-j neigh show") { // which is asked again after a ping
					t.Errorf("%s, %s: asked %d times: %.90s", name, call, times, line)
				}
			}
		}
	}
}

// TestAllAnswersKeepTheLaws asks each tool about each scenario. The laws share one pass,
// because an answer keeps its session alive, and those of all scenarios would fill the memory.
func TestAllAnswersKeepTheLaws(t *testing.T) {
	testbed.Slow(t)
	var mu sync.Mutex
	suggested := map[string]judge.Command{}
	t.Run("scenarios", func(t *testing.T) {
		for i, name := range allScenarios() {
			t.Run(name, func(t *testing.T) {
				if isRecorded := i <= len(harness.RecordedNames()); !isRecorded && i%16 != 0 {
					testbed.Exhaustive(t)
				}
				t.Parallel()
				all := exchangesOf(t, name)
				t.Run("all tools judge alike", func(t *testing.T) { allToolsJudgeAlike(t, all) })
				t.Run("status knows what every tool knows", func(t *testing.T) { statusKnowsWhatEveryToolKnows(t, name, all) })
				t.Run("summaries agree with diagnose", func(t *testing.T) { summariesAgreeWithDiagnose(t, exchangeEnv(t, name), all) })
				t.Run("advice destroys nothing", func(t *testing.T) { adviceDestroysNothing(t, name, all) })
				t.Run("findings have unique keys", func(t *testing.T) { findingsHaveUniqueKeys(t, all) })
				mu.Lock()
				defer mu.Unlock()
				for _, e := range all {
					collectCommands(suggested, e.Answer)
				}
			})
		}
	})
	t.Run("suggested commands arrive intact", func(t *testing.T) { commandsArriveIntact(t, suggested) })
}

// allToolsJudgeAlike: for every subject of a recorded cluster, no tool
// tells a finding that the audit does not tell, or with another severity. What
// the audit does not look at, all other tools judge alike.
func allToolsJudgeAlike(t *testing.T, all []harness.Exchange) {
	notAudited := map[string]bool{"GUEST_BALLOON_PRESSURE": true, "DATABASE_IN_CONTAINER": true} // only in a deep scan
	for _, s := range judge.Group(nil, judge.AuditFilter{}, nil).NotLookedAt {
		for _, code := range s.Codes {
			notAudited[code] = true
		}
	}
	if !slices.ContainsFunc(all, func(e harness.Exchange) bool { return e.Tool == "config_audit" }) {
		t.Skip("a cluster whose audit is an error")
	}
	type fact struct{ subject, code string }
	said := map[fact]map[string][]judge.Severity{}
	for _, e := range all {
		for _, f := range e.Findings() {
			if f.Code == "GUEST_MEM_HIGH" && f.Severity == judge.Info {
				continue // a VM's own figure costs a Perl start, which the audit saves
			}
			k := fact{f.Subject, f.Code}
			if said[k] == nil {
				said[k] = map[string][]judge.Severity{}
			}
			said[k][e.Tool] = append(said[k][e.Tool], f.Severity)
		}
	}
	for k, by := range said {
		reference, told := by["config_audit"]
		if notAudited[k.code] && !told {
			for _, s := range by {
				reference = s
				break
			}
		}
		for tool, have := range by {
			for _, s := range have {
				if !slices.Contains(reference, s) {
					t.Errorf("%s %s: %s says %v, the audit %v", k.subject, k.code, tool, have, reference)
					break
				}
			}
		}
	}
}

// A misled node answers one form as a source does that is of no use.
type misled struct {
	fixtures.Source
	form string
	how  func([]byte) []byte
	did  *atomic.Bool
}

func (m misled) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	a, ok := m.Source.Answer(c)
	if c.ID() == m.form {
		told := m.how(a.Stdout)
		if !bytes.Equal(told, a.Stdout) {
			m.did.Store(true)
		}
		a.Stdout = told
	}
	return a, ok
}

var (
	dates = regexp.MustCompile(`\b179\d{7}\b|\b2026-\d\d-\d\d\b|(Oct|Nov) +\d+ [\d:]+ 2026`)
	about = regexp.MustCompile(`\b(101|tank|nas|blog|web|nightly)\b`)
)

// older moves the dates in an output 100 days back.
func older(out []byte) []byte {
	return dates.ReplaceAllFunc(out, func(date []byte) []byte {
		if n, err := strconv.ParseInt(string(date), 10, 64); err == nil {
			return strconv.AppendInt(nil, n-100*86400, 10)
		}
		for _, layout := range []string{time.DateOnly, "Jan _2 15:04:05 2006"} {
			if t, err := time.Parse(layout, string(date)); err == nil {
				return t.AddDate(0, 0, -100).AppendFormat(nil, layout)
			}
		}
		panic("no date: " + string(date))
	})
}

// silent leaves out each record that names what the promises are about.
func silent(out []byte) []byte {
	var records []json.RawMessage
	if about.Match(out) && json.Unmarshal(out, &records) == nil {
		kept, _ := json.Marshal(slices.DeleteFunc(records, func(r json.RawMessage) bool { return about.Match(r) }))
		return kept
	}
	var kept []byte
	for line := range bytes.Lines(out) {
		if !about.Match(line) {
			kept = append(kept, line...)
		}
	}
	return kept
}

const comparesWithBaseline = "these clusters have no baseline; TestUnreadPartsClaimNothing has one"

const suppliesLeads = "recent changes only explain a failure that something else has shown"

const listsAffectedServices = "it only names the affected services, a list that is never called complete"

// unpromised are sources that a promise does without, each with the reason, and of
// some only the way in which they mislead.
var unpromised = map[string]string{
	"vmid-rules for find_free_address": "it shows no address, and no VMID is given without it",

	"lxc-script-versions for find": "it adds a version to a guest that was found by its name",
	"lxc-mount-tables for find":    "it only precedes lxc-script-versions",

	"stamps":                          "when packages were installed last only softens a warning about versions that differ",
	"quorum for guest_health_summary": "without a QDevice, the votes follow from corosync.conf and .members",
	"mounts for cluster_health":       "they are the look before stamps",

	"lxc-mountinfo for guest_health_summary": "these guests have no mount point whose source could have been deleted",

	"storage-reasons": "while all storages are active, it only adds a metric server's refusals to the errors that another search finds",

	"lxc-mount-tables for check_ip_availability": "it only keeps commands out of a frozen container, where they would fail",

	"lxc-container-mounts for inspect_compose_stack": "the backups of this guest skip nothing that a symlink could lead to",

	"lxc-docker-image-inspect for inspect_compose_stack": "it only adds the version of an image whose tag names none",

	"lxc-compose-files for inspect_compose_stack":  comparesWithFiles,
	"lxc-docker-objects for inspect_compose_stack": comparesWithFiles,

	"processes":     comparesWithBaseline,
	"sockets":       comparesWithBaseline,
	"node-hardware": comparesWithBaseline,

	"lxc-runtime-traces": "without it, each container is read with lxc-programs",

	"config-times for guest_health_summary":      suppliesLeads,
	"api-log for guest_health_summary":           suppliesLeads,
	"package-log for guest_health_summary":       suppliesLeads,
	"lxc-package-log for guest_health_summary":   suppliesLeads,
	"lxc-changed-files for guest_health_summary": suppliesLeads,
	"lxc-data-paths for guest_health_summary":    suppliesLeads,

	"mounts for reboot":             listsAffectedServices,
	"lxc-services for reboot":       listsAffectedServices,
	"lxc-resolvers for reboot":      listsAffectedServices,
	"lxc-mount-tables for reboot":   listsAffectedServices,
	"lxc-docker-ps for reboot":      listsAffectedServices,
	"lxc-docker-inspect for reboot": listsAffectedServices,

	"zpool-status: one of long ago for guest_health_summary": "an overdue scrub is a finding of the pool, not of its guests",

	"lxc-docker-ps: one of long ago":           "when a container was made proves nothing; what is said of its age comes from inspect",
	"state: one of long ago":                   "pct list tells what runs now, and whose numbers are old is told where they are shown",
	"quorum: one of long ago":                  "the only time in it is that of the question",
	"clock: one of long ago":                   "it tells the time zone; a clock that is wrong makes all other times of the node wrong",
	"smart: one of long ago":                   "the only time in it is that of the question",
	"backup-logs: one of long ago":             "a failure counts only when no archive is younger",
	"mounts: one that leaves out what matters": "whether a storage is active pvestatd tells, and storage.cfg its server",
	"cluster-configs: one that leaves out what matters for check_ip_availability": "the storage that is left out has another address",
	"node-proc: one of long ago":                 "since when the node runs is no fault",
	"ha-state: one of long ago in sound-cluster": "HA is not in use there",
	"content: one of long ago in sound-cluster":  "there are no backups, and since when a disk is there is no fault",
}

const comparesWithFiles = "a stack with containers has its state from them; without its files, differs is absent"

// doesWithout reports whether a tool keeps its promises in a scenario without a source,
// or with one that misleads so.
func doesWithout(form, answer, tool, scenario string) bool {
	return slices.ContainsFunc([]string{form, form + ": " + answer}, func(k string) bool {
		return unpromised[k]+unpromised[k+" for "+tool]+unpromised[k+" in "+scenario] != ""
	})
}

// misleading are the ways in which a source is of no use: by a fault, or by another
// output.
var misleading = []struct {
	answer string
	fault  harness.Fault // nil: none
	bend   func([]byte) []byte
}{
	{"no answer", harness.TimedOut, nil},
	{"an empty one", harness.NoOutput, nil},
	{"one of long ago", nil, older},
	{"one that leaves out what matters", nil, silent},
}

// TestNoPromiseWithoutItsSource asks sound clusters their questions again, each time
// with one source that is of no use. Then nothing may be promised as before: fresh, in
// a backup, running, free, ok, complete.
func TestNoPromiseWithoutItsSource(t *testing.T) {
	testbed.Slow(t)
	for _, name := range []string{"sound-cluster", "sound-homelab"} {
		for _, q := range inquiries(t, name) {
			if !strings.HasSuffix(q.Question, "}") || strings.HasPrefix(q.Question, "capabilities") {
				continue
			}
			t.Run(name+" "+q.Question, func(t *testing.T) {
				t.Parallel()
				ask := func(sc fixtures.Scenario, o fixtures.Options) (string, *session.Env) {
					env := collecttest.Replay(t, sc, o)
					_, p := collecttest.Behind(t, env)
					p.PermittedNetworks = append(p.PermittedNetworks, netip.MustParsePrefix("10.0.0.0/8"))
					return harness.Ask(t, env, q.Question), env
				}
				sc := scenarios.Cluster(t, name)
				var unrecorded sync.Map
				_, env := ask(sc, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
					unrecorded.Store(c.ID(), a.NotRecorded)
					return a
				}})
				for form := range harness.CommandCounts(t, env) {
					if skipped, _ := unrecorded.Load(form); skipped == true {
						continue // the result rests on the command's fallback
					}
					faults := misleading
					if allowlist.ByID(form).Optional() {
						faults = misleading[:1] // many of these print only trouble, so less output can be healthy
					}
					for _, m := range faults {
						bent, did := sc, new(atomic.Bool)
						if did.Store(m.bend == nil); m.bend != nil {
							bent.Machines = slices.Clone(sc.Machines)
							for i := range bent.Machines {
								bent.Machines[i].Source = misled{sc.Machines[i].Source, form, m.bend, did}
							}
						}
						o := fixtures.Options{}
						if m.fault != nil {
							o = harness.WithFault(m.fault, "", form)
						}
						got, _ := ask(bent, o)
						if did.Load() && q.Unmet(t, got) == "" && !doesWithout(form, m.answer, strings.Fields(q.Question)[0], name) {
							t.Errorf("%s gave %s, and the promise stands", form, m.answer)
						}
					}
				}
			})
		}
	}
}
