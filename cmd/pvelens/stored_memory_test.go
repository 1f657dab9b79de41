package main

import (
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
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

	storedNICs          = "pvelens/history/" + addressesProfile + "/addresses/nics-v1.json"
	storedImageVersions = "pvelens/history/" + imagesProfile + "/image-versions.json"
	storedContainerIDs  = "pvelens/history/" + namesProfile + "/containers-102-*.json"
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

// Only the file knows that a stale neighbour entry is that of a network device which its guest has lost.
func checkStoredNICs(t *testing.T, r release) {
	const mac, address = "bc:24:11:5e:00:66", "192.168.1.21"
	type nic struct{ Addresses []string }
	if stored := decodeJSON[map[string]nic](t, r.storedText(t, storedNICs)); !slices.Contains(stored[mac].Addresses, address) {
		t.Fatalf("the file lacks %s at %s: %v", mac, address, stored)
	}
	replaced := strings.NewReplacer(mac, "bc:24:11:5e:09:09", strings.ToUpper(mac), "BC:24:11:5E:09:09")
	for _, isStored := range []bool{true, false} {
		in := r.installWith(t, addressesProfile, fixtures.HomelabOnline())
		in.simulateWith(fixtures.HomelabOnline(), fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = []byte(replaced.Replace(string(a.Stdout)))
			if c.ID() == "neighbours" {
				a.Stdout = fmt.Appendf(nil, `[{"dst":%q,"dev":"vmbr0","lladdr":%q,"state":["STALE"]}]`, address, mac)
			}
			return a
		}})
		if !isStored {
			in.remove(storedNICs)
		}
		if out, err := in.try("list-addresses", "--json", "--limit", "200"); err != nil || strings.Contains(out, mac) == isStored {
			t.Errorf("with the file: %t; got %v, %.2000s", isStored, err, out)
		}
	}
}

// While no image can be read, only the file knows the version in its labels.
func checkStoredImageVersions(t *testing.T, r release) {
	versions := decodeJSON[map[string]map[string]string](t, r.storedText(t, storedImageVersions))["host/box"]
	delete(versions, "rules")
	if len(versions) == 0 {
		t.Fatal("the file has no version")
	}
	for _, isStored := range []bool{true, false} {
		host := hostWithPublicImages(t)
		in := r.installWith(t, imagesProfile, host)
		in.simulateWith(host, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if strings.HasSuffix(c.ID(), "docker-image-inspect") {
				return fixtures.Answer{Exit: 124}
			}
			return a
		}})
		if !isStored {
			in.remove(storedImageVersions)
		}
		out, err := in.try("containers")
		for _, version := range versions {
			if strings.Contains(out, version) != isStored {
				t.Errorf("%s, with the file: %t; got %v, %s", version, isStored, err, out)
			}
		}
	}
}

// Only with the file can the command that lists a VM's containers also inspect them.
func checkStoredContainerIDs(t *testing.T, r release) {
	type list struct{ IDs []string }
	ids := strings.Join(decodeJSON[list](t, r.storedText(t, storedContainerIDs)).IDs, " ")
	for _, isStored := range []bool{true, false} {
		var isBundled atomic.Bool
		lab := scenarios.Cluster(t, dockerInAVM)
		in := r.installWith(t, namesProfile, lab)
		in.simulateWith(lab, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "qemu-docker-survey" && strings.Contains(strings.Join(c.Argv(), " "), ids) {
				isBundled.Store(true)
			}
			return a
		}})
		if !isStored {
			in.remove(storedContainerIDs)
		}
		if out, err := in.try("containers", "--guest", "102"); isBundled.Load() != isStored {
			t.Errorf("with the file: %t; got %v, %s", isStored, err, out)
		}
	}
}
