package tools

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/ask/asktest"
)

// A fault is what becomes of an answer; ctx ends when nobody waits for it any more.
type fault func(ctx context.Context, a fixtures.Answer) fixtures.Answer

// withFault gives the answers to some forms a fault, on one machine or, with "", on all.
func withFault(f fault, machine string, forms ...string) fixtures.Options {
	return fixtures.Options{Spoil: func(ctx context.Context, name string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if machine != "" && machine != name || !slices.Contains(forms, c.ID()) {
			return a
		}
		return f(ctx, a)
	}}
}

func halfOutput(_ context.Context, a fixtures.Answer) fixtures.Answer {
	a.Stdout = a.Stdout[:len(a.Stdout)/2]
	return a
}

func noOutput(context.Context, fixtures.Answer) fixtures.Answer { return fixtures.Answer{} }

func junkOutput(context.Context, fixtures.Answer) fixtures.Answer {
	return printed("\x1b[31m\x00\xff{]}\u202e==> <==\n:::\n")
}

// timedOut is what timeout(1) does.
func timedOut(context.Context, fixtures.Answer) fixtures.Answer { return fixtures.Answer{Exit: 124} }

func hangs(ctx context.Context, a fixtures.Answer) fixtures.Answer {
	<-ctx.Done()
	return a
}

// withoutRoot is a login whose user reads the cluster's files and starts no Perl.
var withoutRoot = fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	if c.Form().Rights == allowlist.Root {
		return permissionDenied(c)
	}
	return a
}}

// permissionDenied: pct, qm, pvesh and docker as recorded for uid 65534, tail
// and grep as GNU coreutils 9.1 and grep 3.8 print it; the others are written
// from the programs' sources.
func permissionDenied(c allowlist.Command) fixtures.Answer {
	argv := c.Argv()
	switch argv[0] {
	case "/usr/bin/tail":
		a := fixtures.Answer{Exit: 1}
		for _, f := range argv[4:] {
			a.Stderr = fmt.Appendf(a.Stderr, "%s: cannot open '%s' for reading: Permission denied\n", argv[0], f)
		}
		return a
	case "/bin/grep":
		return fixtures.Answer{Exit: 2, Stderr: grepDenied(argv)}
	case "/usr/sbin/pct", "/usr/sbin/qm", "/usr/bin/pvesh":
		return fixtures.Answer{Exit: 255, Stderr: []byte("ipcc_send_rec[1] failed: Unknown error -1\nipcc_send_rec[2] failed: Unknown error -1\nipcc_send_rec[3] failed: Unknown error -1\nUnable to load access control list: Unknown error -1\n")}
	case "/usr/sbin/corosync-quorumtool":
		return fixtures.Answer{Exit: 1, Stderr: []byte("Cannot initialize QUORUM service\n")}
	case "/usr/bin/journalctl":
		return fixtures.Answer{Exit: 1, Stderr: []byte("No journal files were opened due to insufficient permissions.\n")}
	case "/sbin/lvs":
		return fixtures.Answer{Exit: 5, Stderr: []byte("  WARNING: Running as a non-root user. Functionality may be unavailable.\n  /run/lock/lvm/P_global:aux: open failed: Permission denied\n")}
	case "/usr/sbin/smartctl":
		return fixtures.Answer{Exit: 2, Stdout: fmt.Appendf(nil, `{"smartctl":{"messages":[{"string":"Smartctl open device: %s failed: Permission denied","severity":"error"}],"exit_status":2}}`, argv[len(argv)-1])}
	case "docker":
		return fixtures.Answer{Exit: 1, Stderr: []byte("permission denied while trying to connect to the Docker daemon socket at unix:///var/run/docker.sock: Get \"http://%2Fvar%2Frun%2Fdocker.sock/v1.50/containers/json?all=1\": dial unix /var/run/docker.sock: connect: permission denied\n")}
	}
	return fixtures.Answer{Exit: 1, Stderr: fmt.Appendf(nil, "%s: Permission denied\n", argv[0])}
}

// grepDenied: -s silences grep about files it cannot read.
func grepDenied(argv []string) []byte {
	for _, w := range argv[1:] {
		if strings.HasPrefix(w, "-") && !strings.HasPrefix(w, "--") && strings.Contains(w, "s") {
			return nil
		}
	}
	return fmt.Appendf(nil, "%s: %s: Permission denied\n", argv[0], argv[len(argv)-1])
}

// An output that came in part, not at all or as something else may change an
// answer, but then the answer is not complete and says why.
func TestSpoiledOutputsAreToldFrom(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	calls := []struct{ tool, args string }{
		{"list_nodes", `{}`}, {"get_node_capacity", `{}`}, {"list_guests", `{}`}, {"list_storage", `{}`}, {"list_snapshots", `{}`}, {"list_backups", `{}`},
		{"get_guest_config", `{"guest":101}`}, {"get_guest_status", `{"guest":101}`}, {"guest_health_summary", `{"guest":101}`},
	}
	// What prints nothing where there is nothing: a runtime without containers, a
	// journal without messages.
	mayBeEmpty := []string{"lxc-docker-ps", "lxc-podman-ps", "storage-reasons"}
	faults := map[string]fault{"half": halfOutput, "nothing": noOutput, "junk": junkOutput, "timed out": timedOut}
	for _, c := range calls {
		ask := func(o fixtures.Options) (rest string, complete bool, problems int, used map[string]int) {
			env := asktest.Replay(t, scenarioNamed("pve8-single"), o)
			r, err := call(t, env, c.tool, c.args)
			if err != nil {
				return "", false, 1, nil
			}
			b, err := Encode(r)
			if err != nil {
				t.Fatal(err)
			}
			var m map[string]any
			if err := json.Unmarshal(b, &m); err != nil {
				t.Fatal(err)
			}
			complete, problems = m["complete"].(bool), len(m["problems"].([]any))
			delete(m, "complete")
			delete(m, "problems")
			b, _ = json.Marshal(m)
			return string(b), complete, problems, forms(t, env)
		}
		whole, _, before, used := ask(fixtures.Options{})
		for _, form := range slices.Sorted(maps.Keys(used)) {
			for name, f := range faults {
				if name == "nothing" && slices.Contains(mayBeEmpty, form) {
					continue
				}
				got, complete, problems, _ := ask(withFault(f, "", form))
				if got != whole && (complete || problems <= before) {
					t.Errorf("%s with %s %s: another answer, complete %v, %d problems", c.tool, name, form, complete, problems)
				}
			}
		}
	}
}
