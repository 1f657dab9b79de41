package profiles

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func setupWith(t *testing.T, first First, port int) *Setup {
	t.Helper()
	home := t.TempDir()
	writeAll(t, home, map[string]string{".ssh/config": "Host ops\n User operator\n Port 2200\nHost mine\n User me\n"}, home)
	setup, err := NewSetup(t.Context(), Env{Home: home, User: "me"}, first, port)
	if err != nil {
		t.Fatal(err)
	}
	return setup
}

func TestSetupKeepsTheRequestedUser(t *testing.T) {
	for _, c := range []struct {
		nodes, user         string
		port                int
		wantNodes, wantUser string
	}{
		{nodes: "pve1 https://pve2:8006", wantNodes: "pve1 pve2", wantUser: "root"},
		{nodes: "admin@pve1", wantNodes: "admin@pve1"},
		{nodes: "ops mine pve1", wantNodes: "ops mine root@pve1"},
		{nodes: "ops", user: "audit", wantNodes: "ops", wantUser: "audit"},
		{nodes: "admin@pve1 pve2", user: "audit", wantNodes: "admin@pve1 audit@pve2"},
		{nodes: "pve1 pve2:23", port: 2222, wantNodes: "ssh://pve1:2222 ssh://pve2:23", wantUser: "root"},
	} {
		got := setupWith(t, First{Nodes: strings.Fields(c.nodes), User: c.user}, c.port).Result()
		if diff := cmp.Diff(First{Nodes: strings.Fields(c.wantNodes), User: c.wantUser}, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.nodes, diff)
		}
	}
}

func TestPeersInheritUserAndPort(t *testing.T) {
	setup := setupWith(t, First{}, 0)
	for _, c := range []struct{ seed, host, want string }{
		{"admin@pve1", "pve2", "admin@pve2"},
		{"ssh://root@pve1:2222", "fd00::2", "ssh://root@[fd00::2]:2222 root@fd00::2"},
		{"ops", "pve2", "ssh://operator@pve2:2200 operator@pve2"},
		{"ssh://root@pve1:2222", "ops", "ops"},
		{"admin@pve1", "root@nas", ""},
	} {
		if got := strings.Join(setup.Peers(t.Context(), c.seed, c.host), " "); got != c.want {
			t.Errorf("%s from %s: got %q, want %q", c.host, c.seed, got, c.want)
		}
	}
}

func TestAMachineTrustsItsOwnHostKeysOnlyAtALoopbackAddress(t *testing.T) {
	etc := t.TempDir()
	writeAll(t, etc, map[string]string{"ssh/ssh_host_ed25519_key.pub": "ssh-ed25519 OWN root@pve1\n"}, etc)
	for node, want := range map[string]string{"localhost": "localhost ssh-ed25519 OWN\n", "other": ""} {
		file := filepath.Join(t.TempDir(), "known_hosts")
		err := setupWith(t, First{Nodes: []string{node}}, 0).TrustLocalHost(t.Context(), etc, file)
		if got, _ := os.ReadFile(file); err != nil || string(got) != want {
			t.Errorf("%s: %v\n%s", node, err, got)
		}
	}
}
