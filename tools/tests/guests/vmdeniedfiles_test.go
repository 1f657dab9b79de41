package guests

import (
	"context"
	"slices"
	"testing"

	"pvelens/allowlist"
	"pvelens/transport"
)

func TestTheAgentSearchesWhereALoginIsDenied(t *testing.T) {
	const search, askStacks = "qemu-compose-files", `list_stacks {"guest":"102"}`
	vm := newRoutedVM(t)
	vm.host.Target.User = "anna"
	vm.ssh = func(_ context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
		if c.ID() == search {
			r.Exit, r.Stderr = 1, []byte("find: '/root': Permission denied\n")
		}
		return r, nil
	}
	vm.expect(vm.start(), askStacks, isComplete, "wiki", "through its guest agent", "!files_not_searched")
	if !slices.Contains(vm.toAgent, search) {
		t.Errorf("the agent got %v", vm.toAgent)
	}
	vm.agentIsOff = true
	vm.expect(vm.start(), askStacks, "wiki", "files_not_searched", "!which service owns a port")
}
