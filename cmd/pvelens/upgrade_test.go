//go:build linux

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/tools/collect/gates"
	"pvelens/tools/show"
)

// buildLastRelease builds its programs from the git history into dir/COMMIT.
// With -trimpath, the build cache holds their packages whatever the temporary directory.
// Without inlining, they compile in about half the time.
func buildLastRelease(t *testing.T, dir string) {
	t.Helper()
	commit := string(lastRelease(t))
	if exec.Command("git", "cat-file", "-e", commit).Run() != nil {
		t.Fatal("this test needs the full git history")
	}
	source := t.TempDir()
	shell(t, `git archive "$1" | tar -xC "$2"`, commit, source)
	build := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-gcflags=pvelens/...=-l -dwarf=false", "-ldflags=-s -w", "-o", filepath.Join(dir, commit)+"/", "./cmd/...")
	build.Dir = source
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// program is the path of a program that buildLastRelease built.
func (r release) program(name string) string {
	return filepath.Join(os.Getenv(inside), string(r), name)
}

// askRelease is ask with a released client, which keeps a state of its own.
func (c *client) askRelease(t *testing.T, r release, args ...string) (a answer) {
	t.Helper()
	cmd := exec.Command(r.program("pvelens"), append(args, "--json", "--at", c.at)...)
	cmd.Env = []string{"PVELENS_HOME=" + c.home, "XDG_STATE_HOME=" + c.home + "/" + string(r), "HOME=/root", "PATH=" + os.Getenv("PATH")}
	out, _ := cmd.Output() // the exit status reflects the findings
	a.out = string(out)
	a.read(out)
	if a.report == nil || a.errorIsCode != "" {
		t.Fatalf("client %s, %s: %s", r, args, out)
	}
	return a
}

func updateGate(t *testing.T, gate string) {
	t.Helper()
	shell(t, `sh cmd/pvelens/gate_install.sh --update --gate "$1"`, gate)
}

// restoreGate replaces a released gate with the current one.
func (c *client) restoreGate(t *testing.T) {
	t.Helper()
	updateGate(t, filepath.Join(os.Getenv(inside), "gate"))
	steps, _ := c.doctor(t, exitOK)
	wants(t, steps, "gate", "ok: active")
}

func TestGateUpgrade(t *testing.T) {
	t.Parallel()
	programs := []string{"sshd", "ssh-keygen", "sudo", "git"}
	if !inNamespace(t, programs, buildLastRelease) {
		return
	}
	user := startNodes(t).as("pvelens", "gate")
	keepFresh(t)
	last := lastRelease(t)
	t.Run("commands", func(t *testing.T) {
		updateGate(t, last.program("pvelens-gate"))
		user.pairWith(t, last)
	})
	t.Run("settings", func(t *testing.T) { checkGateSettings(t, last) })
}

// checkGateSettings has a release's own script restrict its gate, and then updates the gate.
func checkGateSettings(t *testing.T, r release) {
	shell(t, `"$1" gate install-script >"$3"; sh "$3" --update --gate "$2" --allow node --logs host,101 --time-factor 3`,
		r.program("pvelens"), r.program("pvelens-gate"), filepath.Join(t.TempDir(), "gate-install.sh"))
	updateGate(t, filepath.Join(os.Getenv(inside), "gate"))
	type settings struct {
		Allow allowlist.Reach
		Logs  string
	}
	if got, want := decodeJSON[settings](t, shell(t, `"$1" --version`, allowlist.GatePath)), (settings{allowlist.Node, "host,101"}); got != want {
		t.Errorf("the updated gate has %+v, want %+v", got, want)
	}
	if factor := strings.TrimSpace(fileText(t, "/etc/pvelens-gate.time-factor")); factor != "3" {
		t.Errorf("the time factor is %q, want 3", factor)
	}
}

// pairWith requires that each answer behind a release's gate is either the whole one, or says how to update the gate.
func (c *client) pairWith(t *testing.T, r release) {
	queries := []string{
		"list-guests", "list-nodes", "list-storage", "list-backups", "backup-coverage", "cluster-health", "storage-health",
		"pending-updates", "recent-tasks", "list-addresses", "list-guest-containers 102", "guest-health-summary 101", "config-audit",
	}
	ask := func(query string) answer {
		return c.ask(t.Context(), append(strings.Fields(query), "--json", "--at", c.at)...)
	}
	refusals := func(a answer) int { return strings.Count(a.out, `"`+string(show.CauseGateOutdated)+`"`) }
	outdated, released := map[string]answer{}, map[string]answer{}
	for _, query := range queries {
		outdated[query], released[query] = ask(query), c.askRelease(t, r, strings.Fields(query)...)
	}

	isCurrent := decodeJSON[gates.Gate](t, shell(t, `"$1" --version`, r.program("pvelens-gate"))).IsCurrent()
	steps, _ := c.doctor(t, show.Either(isCurrent, exitOK, exitIncomplete))
	wants(t, steps, "gate", show.Either(isCurrent, "ok: active", "warn: the gate is outdated"))
	if shown := c.ask(t.Context(), "doctor").out; !isCurrent && strings.Count(shown, "sh gate-install.sh --update") != 1 {
		t.Errorf("doctor must say once how to update the gate:\n%s", shown)
	}
	if diff := c.ask(t.Context(), "allowlist", "diff"); !isCurrent && !strings.Contains(diff.out, " changed, ") {
		t.Errorf("allowlist diff must count the differences:\n%.500s\n%s", diff.out, diff.errs)
	}
	hints := refusals(ask("status"))
	if status := c.ask(t.Context(), "status").out; strings.Count(status, "sh gate-install.sh --update") != hints {
		t.Errorf("status must say %d times how to update the gate:\n%s", hints, status)
	}

	c.restoreGate(t)
	for _, query := range queries {
		before, want := outdated[query], ask(query)
		switch {
		case refusals(want) > 0 || released[query].complete && !want.complete:
			t.Errorf("after the update, %s lacks %v", query, want.problems)
		case refusals(before) > 0:
			if before.complete || refusals(before) > 1 || !strings.Contains(before.out, "pvelens-gate-setup --update") {
				t.Errorf("behind the old gate, %s must be incomplete and say once what to do: %v", query, before.problems)
			}
		default:
			if diff := same(query, before.report, want.report); diff != "" {
				t.Errorf("behind the old gate, %s differs in silence:\n%s", query, diff)
			}
		}
	}
}
