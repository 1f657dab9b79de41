package scale

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/tests/harness"
)

// These tests check that the remembered IDs of containers change a call's speed, and never its answer.

// askAfresh is a later call, which reuses no reply.
func (r *roundCounter) askAfresh(t *testing.T, tool, args string) string {
	t.Helper()
	time.Sleep(time.Hour)
	return r.ask(t, tool, args)
}

func (r *roundCounter) storedLists(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(r.history, "containers-*"))
	if err != nil || len(files) != 2 {
		t.Fatalf("the stored lists are %q, want one for each Docker guest: %v", files, err)
	}
	return files
}

func (r *roundCounter) forgetIDs(t *testing.T) {
	t.Helper()
	for _, file := range r.storedLists(t) {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
}

// wantPlainAnswer compares an answer with that of a call which knows no ID, and returns that call's cost.
func (r *roundCounter) wantPlainAnswer(t *testing.T, got, tool, args string) cost {
	t.Helper()
	r.forgetIDs(t)
	if want := r.askAfresh(t, tool, args); got != want {
		t.Errorf("%s %s differs with remembered IDs:\n got %s\nwant %s", tool, args, got, want)
	}
	return r.cost()
}

func TestRememberedIDsChangeNoAnswer(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	for _, tt := range usualCosts {
		synctest.Test(t, func(t *testing.T) {
			r := countRounds(t, homelab, nil)
			r.ask(t, "stacks", `{}`)
			r.askAfresh(t, tt.tool, tt.args) // which may store a baseline
			r.wantPlainAnswer(t, r.askAfresh(t, tt.tool, tt.args), tt.tool, tt.args)
		})
	}
}

// A changingNode replaces texts in what a node prints, and the other way round in what it is asked. It still
// answers for a replaced ID, so that stale details would show.
type changingNode struct {
	fixtures.Source
	changes map[string]string
}

func (n changingNode) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	words := c.Argv()
	isStale := slices.ContainsFunc(words, func(word string) bool { return n.changes[word] != "" })
	for old, now := range n.changes {
		for i, word := range words {
			words[i] = strings.ReplaceAll(word, now, old)
		}
	}
	original, err := allowlist.Check(c.Form().Role, words...)
	if err != nil || isStale {
		return n.Source.Answer(c)
	}
	a, ok := n.Source.Answer(original)
	for old, now := range n.changes {
		a.Stdout = bytes.ReplaceAll(a.Stdout, []byte(old), []byte(now))
	}
	return a, ok
}

// changingHomelab returns the usual homelab, and the changes to what its node prints.
func changingHomelab(t *testing.T) (fixtures.Scenario, map[string]string) {
	sc, changes := scenarios.Cluster(t, "usual-homelab"), map[string]string{}
	sc.Machines = slices.Clone(sc.Machines)
	sc.Machines[0].Source = changingNode{fixtures.Living(sc.Machines[0]), changes}
	return sc, changes
}

var containerID = regexp.MustCompile(`[0-9a-f]{64}`)

func TestARecreatedContainerIsInspectedAgain(t *testing.T) {
	homelab, changes := changingHomelab(t)
	synctest.Test(t, func(t *testing.T) {
		r := countRounds(t, homelab, nil)
		r.env.Uncut = true
		r.ask(t, "stacks", `{}`)
		for _, file := range r.storedLists(t) {
			text, _ := os.ReadFile(file)                 // without an ID, the costs below are wrong
			if id := containerID.Find(text); id != nil { // only a VM's list has them
				changes[string(id)] = harness.ContainerID(file)
			}
		}
		changes["unless-stopped"] = "on-failure"

		got := r.askAfresh(t, "list_guest_containers", `{}`)
		if want := (cost{2, 2, 2}); r.cost() != want {
			t.Errorf("the call after the change costs %+v, want %+v as without remembered IDs", r.cost(), want)
		}
		if !strings.Contains(got, "on-failure") || strings.Contains(got, "unless-stopped") {
			t.Errorf("the details are those of the former containers: %s", got)
		}
		if r.askAfresh(t, "list_guest_containers", `{}`); r.cost() != (cost{1, 2, 1}) {
			t.Errorf("the new IDs were not remembered: the next call costs %+v", r.cost())
		}
		r.wantPlainAnswer(t, got, "list_guest_containers", `{}`)
	})
}

// A process ID of the last call may belong to another program by now.
func TestNoProcessIDIsRemembered(t *testing.T) {
	homelab, changes := changingHomelab(t)
	synctest.Test(t, func(t *testing.T) {
		var read []string
		r := countRounds(t, homelab, func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "qemu-dhcp-config" {
				read = append(read, c.Values()["pid"]...)
			}
			return a
		})
		r.ask(t, "find_free_address", `{}`)
		if len(read) != 1 {
			t.Fatalf("the DNS server's files were read for the processes %q, want one", read)
		}
		const restarted = "4000001"
		changes["/proc/"+read[0]+"/"] = "/proc/" + restarted + "/"
		changes[":"+read[0]+" ("] = ":" + restarted + " ("
		r.askAfresh(t, "find_free_address", `{}`)
		if !slices.Equal(read[1:], []string{restarted}) {
			t.Errorf("after %s became %s, the files were read for %q", read[0], restarted, read[1:])
		}
	})
}

func TestABundleThatFailsCostsOneStartADay(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	withoutDetails := regexp.MustCompile(`(?s)(-docker-inspect.*?)(\x00ok\n|\\u0000ok\\n)`)
	for _, tt := range []struct {
		name, bundle string
		fault        func(fixtures.Answer) fixtures.Answer
		starts       int
	}{
		{"a failure of qm", "qemu-docker-survey", func(fixtures.Answer) fixtures.Answer { return fixtures.Answer{Exit: 255} }, 4},
		{"a slow VM", "qemu-docker-survey", func(fixtures.Answer) fixtures.Answer {
			return fixtures.Answer{Stdout: []byte(`{"exited":1,"exitcode":124}`)}
		}, 4},
		{"a slow inspection in the VM", "qemu-docker-survey", func(a fixtures.Answer) fixtures.Answer {
			return fixtures.Answer{Stdout: withoutDetails.ReplaceAll(a.Stdout, []byte("$1"))}
		}, 3},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := countRounds(t, homelab, func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
					if c.ID() == tt.bundle {
						return tt.fault(a)
					}
					return a
				})
				want := r.ask(t, "stacks", `{}`)
				if got := r.askAfresh(t, "stacks", `{}`); got != want || r.cost().Starts != tt.starts {
					t.Errorf("with %d starts, want %d:\n got %s\nwant %s", r.cost().Starts, tt.starts, got, want)
				}
				for _, step := range []struct {
					wait time.Duration
					sent int
				}{{0, 1}, {24 * time.Hour, 2}} {
					time.Sleep(step.wait)
					r.askAfresh(t, "stacks", `{}`)
					if got := harness.CommandCounts(t, r.env)[tt.bundle]; got != step.sent {
						t.Errorf("after a further %v, the bundle has been sent %d times, want %d", step.wait, got, step.sent)
					}
				}
			})
		})
	}
}

func TestADamagedListOfIDsIsReplaced(t *testing.T) {
	homelab := scenarios.Cluster(t, "usual-homelab")
	tooMany := strings.Repeat(`"`+harness.ContainerID("any")+`",`, 100) + `"` + harness.ContainerID("last") + `"`
	for _, damage := range []string{"", "{", `{"ids":[]}`, `{"ids":["--help"]}`, `{"ids":[` + tooMany + `]}`} {
		synctest.Test(t, func(t *testing.T) {
			r := countRounds(t, homelab, nil)
			want := r.ask(t, "stacks", `{}`)
			for _, file := range r.storedLists(t) {
				if err := os.WriteFile(file, []byte(damage), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			for _, wantCost := range []cost{{2, 2, 3}, {1, 2, 2}} {
				if got := r.askAfresh(t, "stacks", `{}`); got != want || r.cost() != wantCost {
					t.Errorf("after %.20q, a call costs %+v, want %+v: %.300s", damage, r.cost(), wantCost, got)
				}
			}
		})
	}
}
