package main

import (
	"bytes"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
)

const (
	stacksProfile   = "stacks"
	declaredProfile = "declared"

	storedSeenGuests   = "pvelens/history/" + stacksProfile + "/guests-*.json"
	storedSeenStacks   = "pvelens/history/" + stacksProfile + "/containers-103-*.json"
	storedDeclarations = "pvelens/history/" + declaredProfile + "/addresses/declarations-v1.json"

	stackInAContainer = "probes-healthy" // has the stack shop in CT 103
	declaredVM        = "116 windows11 bc:24:11:5e:00:74 2026-11-01T09:43:16Z"
	unusedAddress     = "192.168.1.77"
)

// installAfterSighting changes the lab an hour after the release has seen it.
func (r release) installAfterSighting(t *testing.T, change dockerChange) *installation {
	type guest struct {
		LastSeen time.Time `json:"last_seen"`
	}
	lab := scenarios.Cluster(t, stackInAContainer)
	lab.Baseline = ""
	lab.Clock = decodeJSON[[]guest](t, r.storedText(t, storedSeenGuests))[0].LastSeen.Add(time.Hour)
	return r.installWith(t, stacksProfile, lab).simulateWith(lab, fixtures.Options{
		Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			return change(c.ID(), a)
		},
	})
}

// Only the file knows a guest that was destroyed.
func checkStoredSeenGuests(t *testing.T, r release) {
	for _, isStored := range []bool{true, false} {
		in := r.installAfterSighting(t, destroyFilms)
		if !isStored {
			in.remove(storedSeenGuests)
		}
		if _, out, errs := in.typed("guests films"); strings.Contains(errs, "CT 104 (films) is gone") != isStored {
			t.Errorf("with the file: %t; got %s%s", isStored, out, errs)
		}
	}
}

// Only the file knows a stack without volumes that was taken down, and its container and port.
func checkStoredSeenStacks(t *testing.T, r release) {
	for _, isStored := range []bool{true, false} {
		in := r.installAfterSighting(t, composeDown)
		if !isStored {
			in.remove(storedSeenStacks)
		}
		for line, want := range map[string]string{"stacks": "removed 8080 /opt/shop", "why shop-web-1": "was removed"} {
			_, out, errs := in.typed(line)
			if strings.Contains(strings.Join(strings.Fields(out+errs), " "), want) != isStored {
				t.Errorf("%s, with the file: %t; got %s%s", line, isStored, out, errs)
			}
		}
	}
}

// withoutCloudInit leaves the addresses of VM 116 to its own system, so that only a declaration rules them out.
type withoutCloudInit struct{ fixtures.Source }

func (s withoutCloudInit) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	answer, ok := s.Source.Answer(c)
	answer.Stdout = bytes.ReplaceAll(answer.Stdout, []byte("local-zfs:vm-116-cloudinit"), []byte("none"))
	return answer, ok
}

// nodeOfDeclaredVM has a task log whose only task concerns that VM, and came after its declaration.
func nodeOfDeclaredVM(logFile, task string) fixtures.Scenario {
	lab := fixtures.HomelabOnline()
	lab.Machines = lab.Machines[1:2]
	lab.Machines[0].Source = withoutCloudInit{lab.Machines[0].Source}
	log := fmt.Appendf(nil, "/var/log/pve/tasks/%s:UPID:pve2:00038DE2:507E0A28:6B0B801A:%s:116:root@pam: 6B0B8443 OK\n", logFile, task)
	return answering(lab, fixtures.Answer{Stdout: log}, "node-tasks")
}

// Once a task log has been rotated, only the file knows what its earlier tasks did to a declared guest.
func checkStoredDeclarations(t *testing.T, r release) {
	const replaced, unchecked = "rolled back later", "does not reach back"
	declared, err := profiles.ParseDeclaredGuests([]string{declaredVM})
	if err != nil {
		t.Fatal(err)
	}
	stored := r.storedText(t, storedDeclarations)
	for text, want := range map[string]string{stored: replaced, strings.Replace(stored, `"replaced":true,`, "", 1): "", "{}": unchecked} {
		in := r.installWith(t, declaredProfile, nodeOfDeclaredVM("index.1", "vzdump"))
		profile := in.backends[declaredProfile].Profile
		profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24")}
		profile.NoOtherAddresses = declared
		in.write(storedDeclarations, text)
		out, err := in.try("check-ip-availability", unusedAddress, "--json")
		for _, reason := range []string{replaced, unchecked} {
			if strings.Contains(out, reason) != (reason == want) {
				t.Errorf("with %s: want %q, got %v, %.2000s", text, want, err, out)
			}
		}
	}
}
