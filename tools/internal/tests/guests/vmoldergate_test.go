package guests

import (
	"slices"
	"testing"

	"pvelens/allowlist"
)

func TestAVMsOlderGateLosesOnlyTheNewCommands(t *testing.T) {
	vm := newRoutedVM(t)
	vm.agentIsOff, vm.host.Become = true, allowlist.ViaGate
	vm.failWith("qemu-fstab", 126, "pvelens-gate: refused (no-form): no")
	env := vm.start()
	vm.expect(env, `inspect_machine {"subject":"102","topic":"mounts"}`, "!was not installed for this VM")
	if !slices.Contains(vm.overSSH, "qemu-fstab") || !slices.Contains(vm.overSSH, "qemu-system-files") {
		t.Errorf("the older command did not replace the new one: %v", vm.overSSH)
	}
	vm.expect(env, askContainers, isComplete, hasWiki)
}
