package main

import (
	"context"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
)

const (
	namesProfile  = "names"
	silentProfile = "silent"

	storedNames        = "pvelens/history/" + namesProfile + "/names.json"
	storedAddressUses  = "pvelens/history/" + addressesProfile + "/addresses/uses-v1.json"
	storedAgentSilence = "pvelens/history/" + silentProfile + "/silent-agent-102-*.json"
)

// absentAgents answers as if no VM ran its guest agent.
type absentAgents struct{ fixtures.Source }

func (a absentAgents) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if c.Form().Effect.Has(allowlist.Agent) {
		return fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}, true
	}
	return a.Source.Answer(c)
}

func vmWithoutAgent(t *testing.T) fixtures.Scenario {
	s := scenarios.Cluster(t, dockerInAVM)
	s.Machines = slices.Clone(s.Machines)
	s.Machines[0].Source = absentAgents{s.Machines[0].Source}
	return s
}

// Completion does not connect, so only the file knows the names.
func checkStoredNames(t *testing.T, r release) {
	stored := decodeJSON[map[string][]string](t, r.storedText(t, storedNames))
	if stored["guest"] == nil || stored["container 102"] == nil {
		t.Fatalf("the file lacks guests or containers: %v", stored)
	}
	for _, isStored := range []bool{true, false} {
		in := r.installWith(t, namesProfile, scenarios.Cluster(t, dockerInAVM))
		if !isStored {
			in.remove(storedNames)
		}
		var out strings.Builder
		for _, begun := range []string{"", "1"} { // VMIDs need a digit
			if err := command(t, in.app(&out), "__complete", "show", begun); err != nil {
				t.Fatal(err)
			}
		}
		offered := strings.Split(out.String(), "\n")
		for key, names := range stored {
			for _, name := range names {
				if slices.Contains(offered, name) != isStored {
					t.Errorf("%s (%s), with the file: %t; got %q", name, key, isStored, offered)
				}
			}
		}
	}
}

// While no neighbour table can be read, only the file knows which devices have answered.
func checkStoredAddressUses(t *testing.T, r release) {
	type use struct {
		SeenAt time.Time `json:"seen_at"`
	}
	lab := fixtures.HomelabOnline()
	stored := decodeJSON[map[netip.Addr][]use](t, r.storedText(t, storedAddressUses))
	for _, uses := range stored {
		lab.Clock = uses[0].SeenAt.Add(time.Hour)
	}
	for _, isStored := range []bool{true, false} {
		in := r.installWith(t, addressesProfile, lab)
		in.simulateWith(lab, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "neighbours" {
				return fixtures.Answer{Exit: 124}
			}
			return a
		}})
		if !isStored {
			in.remove(storedAddressUses)
		}
		out, err := in.try("list-addresses", "--json", "--limit", "200")
		var lost []netip.Addr
		for address := range stored {
			if !strings.Contains(out, `"`+address.String()+`"`) {
				lost = append(lost, address)
			}
		}
		if (lost == nil) != isStored || strings.Contains(out, "last used by a device") != isStored {
			t.Errorf("with the file: %t; lost %v; got %v, %.600s", isStored, lost, err, out)
		}
	}
}

// A scan does not ask an agent that has just been silent. The file expires by the real clock, so it gets new dates.
func checkStoredAgentSilence(t *testing.T, r release) {
	in := r.installWith(t, silentProfile, scenarios.Cluster(t, dockerInAVM))
	text := r.storedText(t, storedAgentSilence)
	files, _ := filepath.Glob(filepath.Join(in.dir, storedAgentSilence)) // the pattern is valid
	recently := time.Now().Add(-2 * time.Minute).Format(time.RFC3339)
	putFile(t, files[0], regexp.MustCompile(`"(since|asked_at)":"[^"]+"`).ReplaceAllString(text, `"$1":"`+recently+`"`))

	if out, err := in.try("status", "--json"); !strings.Contains(out, "last asked at") {
		t.Errorf("want the remembered silence; got %v, %.900s", err, out)
	}
}
