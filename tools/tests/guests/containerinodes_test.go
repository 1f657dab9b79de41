package guests

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

func TestInodesAreReadFromTheNodeWherePossible(t *testing.T) {
	printed := func(text string) fixtures.Answer { return fixtures.Answer{Stdout: []byte(text)} }
	full, roomy := printed("1000 3\n"), printed("1000 900\n")
	refused := fixtures.OldGate(t.Context(), "", recording.Command("lxc-root-inodes", "1"), full)
	const fromNode, fromInside, gap = "inodes (3 free)", "inodes (7 free)", "lxc-root-inodes"
	for name, tt := range map[string]struct {
		mounts     string
		stat       fixtures.Answer
		stats, dfs int
		want       string
	}{
		"healthy":         {"/ ext4", roomy, 1, 0, ""},
		"full":            {"/ xfs,/mnt nfs4", full, 1, 0, fromNode},
		"no limit":        {"/ zfs", full, 0, 0, ""},
		"a second volume": {"/ ext4,/srv ext4", roomy, 0, 1, fromInside},
		"a FUSE root":     {"/ fuse.sshfs,/srv ext4", roomy, 0, 1, fromInside},
		"a covered root":  {"/ fuse.sshfs,/ ext4", roomy, 0, 1, fromInside},
		"an older gate":   {"/ ext4", refused, 1, 1, fromInside},
		"a timeout":       {"/ ext4", fixtures.Answer{Exit: 124}, 1, 0, gap},
		"a cut reply":     {"/ ext4", printed("1000 9"), 1, 1, fromInside},
		"too many free":   {"/ ext4", printed("10 90\n"), 1, 1, fromInside},
	} {
		t.Run(name, func(t *testing.T) {
			node := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				switch c.ID() {
				case "lxc-mount-tables":
					a = fixtures.Answer{}
					for i, mount := range strings.Split(tt.mounts, ",") {
						a.Stdout = fmt.Appendf(a.Stdout, "/proc/%s/mounts:%d: %s rw\n", c.Values()["init"][0], i+1, mount)
					}
				case "lxc-root-inodes":
					a = tt.stat
				case "lxc-df-inodes":
					a = printed("Type Inodes IUsed Mounted on\next4 1000 993 /\n")
				}
				return a
			}
			env := collecttest.Replay(t, harness.Generate(harness.Size{Nodes: 1, Guests: 1, Plain: true}), fixtures.Options{Spoil: node})
			report, err := harness.Call(t, env, "config_audit", `{"code":"GUEST_INODES_FULL"}`)
			if err != nil {
				t.Fatal(err)
			}
			encoded, err := toolkit.Encode(report)
			text := string(encoded)
			if err != nil || !strings.Contains(text, tt.want) || tt.want == "" && strings.Contains(text, "of its inodes") {
				t.Errorf("want %q, got %s, %v", tt.want, text, err)
			}
			if tt.want != gap && strings.Contains(text, gap) {
				t.Errorf("a gap is reported although df answered: %s", text)
			}
			if sent := harness.CommandCounts(t, env); sent["lxc-root-inodes"] != tt.stats || sent["lxc-df-inodes"] != tt.dfs {
				t.Errorf("sent %v, want %d stat and %d df", sent, tt.stats, tt.dfs)
			}
		})
	}
}
