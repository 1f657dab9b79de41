package guests

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

func TestAListReadsOnlyTheSocketsThatItShows(t *testing.T) {
	vm, h := newRoutedVM(t), harness.NewVMHomelab(2)
	h.Add(harness.Container{
		Name: "pihole", Network: "lan", Sockets: "*:8053", Exposed: 80, Project: "pihole",
		Inspected: map[string]any{"networks": map[string]lanNetwork{"lan": macvlan}},
	})
	vm.scenario = routedHomelab(t, h)
	throughAgent := harness.Ask(t, vm.withoutRoute(), askContainers)
	vm.expect(vm.start(), askContainers, asOverSSH(throughAgent), isComplete, lanAddress, "8053")
	if slices.Contains(vm.overSSH, "qemu-survey") || !slices.Contains(vm.overSSH, "qemu-container-sockets") {
		t.Errorf("the list sent %v", vm.overSSH)
	}
}

// The survey runs a program for each process, which only the guest agent's slow rounds justify.
func TestOnlyTheMonitorSurveysAVMOverSSH(t *testing.T) {
	for _, question := range []string{"status {}", askServices, `show {"name":"102"}`} {
		vm := newRoutedVM(t)
		harness.Ask(t, vm.start(), question)
		if slices.Contains(vm.overSSH, "qemu-survey") || !slices.Contains(vm.overSSH, "qemu-processes") {
			t.Errorf("%s sent %v", question, vm.overSSH)
		}
	}
	vm := newRoutedVM(t)
	vm.history = t.TempDir()
	vm.watch(vm.start(), "")
	if !slices.Contains(vm.overSSH, "qemu-survey") || slices.Contains(vm.overSSH, "qemu-processes") {
		t.Errorf("the monitor sent %v", vm.overSSH)
	}
}

// The kernel walks all of a machine's connections for each container whose sockets are read.
func TestOnlyTheSocketsThatAnAnswerNeedsAreRead(t *testing.T) {
	for question, want := range map[string]int{"status {}": 5, "list_apps {}": 0, `show {"name":"stack/app1"}`: 2} {
		vm := newRoutedVM(t)
		var read atomic.Int32
		vm.ssh = func(_ context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
			if c.ID() == "qemu-container-sockets" {
				read.Add(int32(len(c.Values()["init"])))
			}
			return r, nil
		}
		harness.Ask(t, vm.start(), question)
		if int(read.Load()) != want {
			t.Errorf("%s read the sockets of %d containers, want %d", question, read.Load(), want)
		}
	}
}
