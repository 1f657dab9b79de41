package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"pvelens/fixtures/scenarios"
)

// installedFor returns an installation whose only node is the lab's pve1, as root.
func (l *lab) installedFor() *installation {
	l.put("known", l.known("pve1", "host"))
	l.put("ssh_config", fmt.Sprintf("HostName 127.0.0.1\nPort %d\nIdentityFile %s\nIdentityAgent none\nUserKnownHostsFile %s\n", l.ports["pve1"], l.path("id"), l.path("known")))
	return newInstallation(l.T, fmt.Sprintf("[profiles.lab]\nnodes = [\"root@pve1\"]\nssh_config = %q\ndeadline = \"5m\"\nconnect_timeout = \"1m\"\n", l.path("ssh_config")))
}

func TestAServerFollowsTheGreetingOfTheShell(t *testing.T) {
	l := newLab(t)
	var greeting atomic.Pointer[string]
	l.relay(scenarios.Cluster(t, "three-idle-nodes").Machines[0], func(_ string, stdout []byte) []byte {
		return append([]byte(*greeting.Load()), stdout...)
	})
	session := serveMCP(t, l.installedFor().app(io.Discard))
	want := ""
	for _, text := range []string{"", "Welcome\n", "Welcome\nto pve1\n", "Hello\n", ""} {
		greeting.Store(&text)
		result, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: "list_nodes"})
		if err != nil {
			t.Fatal(err)
		}
		answer, _ := json.Marshal(result)
		got := fmt.Sprint(result.IsError, strings.Count(string(answer), "pve"))
		if want == "" {
			want = got
		}
		if result.IsError || got != want {
			t.Errorf("with the greeting %q, the answer differs: %s", text, answer)
		}
	}
}

func TestRootIsNotRejectedAgainAndAgain(t *testing.T) {
	l := newLab(t)
	l.relay(scenarios.Cluster(t, "three-idle-nodes").Machines[0], func(_ string, stdout []byte) []byte { return stdout })
	in := l.installedFor()
	guests := func() error { return in.execute(t.Context(), io.Discard, "guests") }
	l.put("authorized", "")
	for range 3 {
		if err := guests(); err == nil || strings.Contains(err.Error(), "last tried at") {
			t.Fatalf("got %v, want a new rejection", err)
		}
	}
	l.put("authorized", l.get("id.pub"))
	if err := guests(); err == nil || !strings.Contains(err.Error(), "last tried at") {
		t.Fatalf("got %v, want the remembered rejection", err)
	}
	stored, _ := filepath.Glob(filepath.Join(in.app(io.Discard).historyPath("lab"), "rejected-*.json"))
	if len(stored) != 1 {
		t.Fatalf("stored: %q", stored)
	}
	text, err := os.ReadFile(stored[0])
	if err == nil {
		earlier := []byte(`"at":"` + time.Now().Add(-20*time.Second).Format(time.RFC3339) + `"`)
		err = os.WriteFile(stored[0], regexp.MustCompile(`"at": ?"[^"]*"`).ReplaceAll(text, earlier), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := guests(); err != nil {
		t.Errorf("20 seconds later: %v", err)
	}
}
