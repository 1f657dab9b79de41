package main

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/transport"
)

const (
	// dockerInAVM is the scenario of both profiles. Its VM 102 is a Docker host of the first, and
	// has an SSH destination that never responds in the second.
	dockerInAVM   = "workloads-in-a-vm"
	mergedProfile = "merged"
	vmsProfile    = "vms"
	mergedHost    = "box"
	silentVM      = "ssh://silent:2299"
	silentVMPort  = 2299

	storedHostIdentity = "pvelens/history/" + mergedProfile + "/host-*.json"
	storedRouteFailure = "pvelens/history/" + vmsProfile + "/ssh-102-*.json"

	// In this profile, the same destination responds, but its sudo refuses.
	rejectedProfile   = "rejected"
	sudoWantsPassword = "sudo: a password is required"
	storedRejection   = "pvelens/history/" + rejectedProfile + "/rejected-*.json"
)

// A Docker host that cannot be asked is still known as its guest.
func checkStoredHostIdentity(t *testing.T, r release) {
	for _, isStored := range []bool{true, false} {
		lab := scenarios.Cluster(t, dockerInAVM)
		host := fixtures.Machine{Name: mergedHost, Role: allowlist.Docker, Source: lab.Machines[0].Source, Behaviour: fixtures.Refuses}
		lab.Machines = []fixtures.Machine{lab.Machines[0], host}
		in := r.installWith(t, mergedProfile, lab)
		if !isStored {
			in.remove(storedHostIdentity)
		}
		if out, err := in.try("list-guest-containers", "--guest", mergedHost, "--json"); strings.Contains(out, `"wiki"`) != isStored {
			t.Errorf("with the file: %t; got %v, %.600s", isStored, err, out)
		}
	}
}

// A destination that has just failed is not tried. The file expires by the real clock, so it gets a new date.
func checkStoredRouteFailure(t *testing.T, r release) {
	in := r.installWith(t, vmsProfile, scenarios.Cluster(t, dockerInAVM))
	text := r.storedText(t, storedRouteFailure)
	files, _ := filepath.Glob(filepath.Join(in.dir, storedRouteFailure)) // the pattern is valid
	soon := time.Now().Add(2 * time.Minute).Format(time.RFC3339)
	in.write(strings.TrimPrefix(files[0], in.dir), regexp.MustCompile(`"until":"[^"]+"`).ReplaceAllString(text, `"until":"`+soon+`"`))

	giveVMADestination(in.backends[vmsProfile])
	type failure struct{ Error session.Error }
	want := decodeJSON[failure](t, text).Error.Message
	if out := in.run("list-guest-containers", "--guest", "102", "--json"); want == "" || !strings.Contains(out, want) {
		t.Errorf("want %q in %.900s", want, out)
	}
}

// A sudo that has just refused is not asked again. This file too gets a new date.
func checkStoredRejection(t *testing.T, r release) {
	in := r.installWith(t, rejectedProfile, scenarios.Cluster(t, dockerInAVM))
	text := r.storedText(t, storedRejection)
	files, _ := filepath.Glob(filepath.Join(in.dir, storedRejection)) // the pattern is valid
	recently := time.Now().Add(-time.Minute).Format(time.RFC3339)
	putFile(t, files[0], regexp.MustCompile(`"at":"[^"]+"`).ReplaceAllString(text, `"at":"`+recently+`"`))

	giveVMADestination(in.backends[rejectedProfile])
	if out := in.run("list-guest-containers", "--guest", "102", "--json"); !strings.Contains(out, sudoWantsPassword+`\" (last tried at`) {
		t.Errorf("want the remembered refusal in %.900s", out)
	}
}

func giveVMADestination(backend *session.Backend) {
	backend.Profile.VMs = []profiles.VM{{VMID: 102, Destination: silentVM}}
	backend.VMHost = func(context.Context, profiles.VM) (*transport.Host, error) {
		target := &profiles.Target{Name: silentVM, User: "anna", HostName: "127.0.0.1", Port: silentVMPort}
		return &transport.Host{Target: target, Role: allowlist.VM, Become: "sudo"}, nil
	}
}
