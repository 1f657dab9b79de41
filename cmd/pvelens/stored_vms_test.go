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
	"pvelens/tools/ask"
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

	backend := in.backends[vmsProfile]
	backend.Profile.VMs = []profiles.VM{{VMID: 102, Destination: silentVM}}
	backend.VMHost = func(context.Context, profiles.VM) (*transport.Host, error) {
		target := &profiles.Target{Name: silentVM, User: "anna", HostName: "127.0.0.1", Port: silentVMPort}
		return &transport.Host{Target: target, Role: allowlist.VM, Become: "sudo"}, nil
	}
	type failure struct{ Error ask.Error }
	want := decodeJSON[failure](t, text).Error.Message
	if out := in.run("list-guest-containers", "--guest", "102", "--json"); want == "" || !strings.Contains(out, want) {
		t.Errorf("want %q in %.900s", want, out)
	}
}
