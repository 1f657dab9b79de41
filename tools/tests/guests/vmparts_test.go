package guests

import (
	"slices"
	"testing"

	"pvelens/tools/tests/harness"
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
