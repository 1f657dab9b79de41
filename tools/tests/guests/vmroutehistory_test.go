package guests

import (
	"slices"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/history"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
)

// newRoutedVMWith has one more container, and a directory for its history.
func newRoutedVMWith(t *testing.T, c harness.Container) *routedVM {
	vm, h := newRoutedVM(t), harness.NewVMHomelab(2)
	c.Network = "edge"
	h.Add(c)
	vm.scenario, vm.history = routedHomelab(t, h), t.TempDir()
	return vm
}

// keepingState makes a replay store its baseline, as a real profile does.
func keepingState(env *session.Env) *session.Env {
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.Baseline = "", ""
	return env
}

// watch scans, stores the result, and reports whether it has a finding with the code.
func (vm *routedVM) watch(env *session.Env, code string) bool {
	vm.t.Helper()
	vm.forget()
	_, look := harness.ScanForLosses(vm.t, keepingState(env))
	folder := history.Folder(vm.history)
	if err := folder.Add(look.After(folder.Last())); err != nil {
		vm.t.Fatal(err)
	}
	return slices.ContainsFunc(look.Findings, func(f history.Finding) bool { return f.Code == code })
}

func TestOnlyTheAgentItselfEndsAnAlertAboutIt(t *testing.T) {
	for code, message := range map[string]string{
		"GUEST_AGENT_SILENT": agentIsNotRunning,
		"GUEST_FROZEN":       "Agent error: The command guest-get-fsinfo has been disabled: the agent is in frozen state",
	} {
		vm := newRoutedVMWith(t, harness.Container{Name: "agent", Program: "qemu-ga"})
		if vm.watch(vm.start(), code) || vm.toAgent != nil {
			t.Fatalf("a healthy VM has %s, or its agent was sent %v", code, vm.toAgent)
		}
		vm.agentError = message
		if !vm.watch(vm.withoutRoute(), code) {
			t.Fatalf("%s was not found through the agent", code)
		}
		if !vm.watch(vm.start(), code) {
			t.Errorf("turning SSH on ended %s", code)
		}
		vm.agentError = ""
		if vm.watch(vm.start(), code) {
			t.Errorf("%s remains although the agent responds", code)
		}
	}
}

func TestALogByBareNameNeedsNoProcessListAfterAScan(t *testing.T) {
	vm := newRoutedVMWith(t, harness.Container{Name: "caddy"})
	check := func(name string, wantsSearch bool) {
		t.Helper()
		question, env := `get_logs {"subject":"`+name+`"}`, keepingState(vm.start())
		vm.expect(env, question, harness.Ask(t, keepingState(vm.withoutRoute()), question))
		if searched := harness.CommandCounts(t, env)["processes"] > 0; searched != wantsSearch {
			t.Errorf("%s listed the node's processes: %v, want %v", question, searched, wantsSearch)
		}
	}
	check("wiki-db", true)
	harness.ScanForLosses(t, keepingState(vm.start()))
	check("wiki-db", false)
	check("wiki", false) // also a project
	check("caddy", true) // also a service of another guest
	check("notes", true)
}

func TestALogByBareNameDoesNotHideANamesake(t *testing.T) {
	const question = `get_logs {"subject":"caddy"}`
	vm := newRoutedVMWith(t, harness.Container{Name: "caddy"})
	harness.ScanForLosses(t, keepingState(vm.start()))
	vm.expect(keepingState(vm.start()), question, "AMBIGUOUS: caddy has 2 matches: caddy in CT 101 (proxy), container caddy in VM 102 (house). Hint: use one of them: 101/caddy, 102/caddy")
}

func TestSuggestedCommandsUseAVMsLoginWhileItWorksAsRoot(t *testing.T) {
	const overSSH, throughAgent = "ssh root@apps docker logs", "qm guest exec 102"
	for name, c := range map[string]struct {
		change func(*routedVM)
		want   string
	}{
		"root":         {func(*routedVM) {}, overSSH},
		"another user": {func(vm *routedVM) { vm.host.Target.User = "anna" }, throughAgent},
		"another VM":   {func(vm *routedVM) { vm.mac = "bc:24:11:99:99:99" }, throughAgent},
		"a gate":       {func(vm *routedVM) { vm.host.Become = allowlist.ViaGate }, throughAgent},
	} {
		t.Run(name, func(t *testing.T) {
			vm := newRoutedVMWith(t, harness.Container{Name: "broken", Crashed: true})
			c.change(vm)
			vm.expect(vm.start(), `list_guest_containers {"guest":"102","detail":"detailed"}`, c.want)
		})
	}
}
