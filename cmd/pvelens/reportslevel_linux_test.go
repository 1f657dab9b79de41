package main

import (
	"strings"
	"testing"
)

// The gate enforces the level by itself, so the profile here has none.
func TestReportsAreTheSameThroughAGateAtTheirLevel(t *testing.T) {
	t.Parallel()
	if !inNamespace(t, []string{"sshd", "ssh-keygen", "sudo"}) {
		return
	}
	user := startNodes(t).as("pvelens", "gate")
	keepFresh(t)
	queries := []string{"list-guests", "list-nodes", "list-stacks", "list-guest-containers 102", "list-addresses", "check-ip-availability 192.168.20.99"}
	ask := func(query string) answer {
		return user.ask(t.Context(), append(strings.Fields(query), "--json", "--at", user.at)...)
	}
	usual := map[string]answer{}
	for _, query := range append(queries, queries...) { // the second round remembers the first
		usual[query] = ask(query)
	}

	shell(t, `sh cmd/pvelens/gate_install.sh --update --allow reports`)
	for _, query := range queries {
		got := ask(query)
		if got.report == nil || got.errorIsCode != "" {
			t.Errorf("%s: %s%s", query, got.out, got.errs)
		} else if diff := same(query, got.report, usual[query].report); diff != "" {
			t.Errorf("%s differs:\n%s", query, diff)
		}
	}
	if got := ask("storage-health"); got.complete || !strings.Contains(got.out, "does not allow these commands") {
		t.Errorf("the gate must refuse other commands: %s", got.out)
	}
	steps, _ := user.doctor(t, exitOK)
	wants(t, steps, "gate", "ok: active")
	wants(t, steps, "rights", "ok: root, through the gate")
}
