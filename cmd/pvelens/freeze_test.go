//go:build linux

package main

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/tools/history"
	"pvelens/tools/judge"
)

var (
	freezeBinary = flag.String("freeze-binary", "", "for .ci/freeze-release: the release's pvelens")
	freezeInto   = flag.String("freeze-into", "", "for .ci/freeze-release: the folder to create")
)

// notifyLines has a line for each kind of target, in the spellings that the file allows.
// Nothing is ever sent to them.
var notifyLines = []string{
	`PVELENS_NTFY=https://:tk_test@ntfy.example.org/lab`,
	`PVELENS_TELEGRAM=https://telegram.example.org/bot1:test/sendMessage?chat_id=-100`,
	`PVELENS_DISCORD=https://discord.example.org/api/webhooks/1/test`,
	`PVELENS_SLACK=https://slack.example.org/services/T0/B0/test`,
	`PVELENS_GOTIFY=https://gotify.example.org/message?token=test`,
	`PVELENS_WEBHOOK = "https://ha.example.org/api/webhook/pve"`,
	`PVELENS_MAIL='smtps://me:p%40ss@mail.example.org/?from=pve@example.org&to=a@example.org'`,
	`PVELENS_SWITCH=https://kuma.example.org/api/push/abc?status=up&msg=OK&ping=`,
}

// A freezer runs the binary of a release against one node behind sshd, and keeps what it stores.
type freezer struct {
	*installation
	nodeHome string // the PVELENS_HOME that reaches the node
}

// output runs the release, with environment variables that override the installation's.
func (f freezer) output(env []string, args ...string) string {
	f.t.Helper()
	cmd := exec.CommandContext(f.t.Context(), *freezeBinary, args...)
	cmd.Dir = filepath.Dir(f.nodeHome)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	for name, value := range f.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	cmd.Env = append(cmd.Env, env...)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if status := cmd.ProcessState.ExitCode(); err != nil && status != exitIncomplete {
		f.t.Fatalf("%s: %v\n%s%s", args, err, out, errs.String())
	}
	return string(out)
}

// onNode runs the release with the node's profile, and its state in the given folder.
func (f freezer) onNode(state string, args ...string) string {
	f.t.Helper()
	env := []string{"PVELENS_HOME=" + f.nodeHome, "XDG_STATE_HOME=" + state}
	return f.output(env, append(args, "--at", fixtures.HeimlaborClock.Format(time.RFC3339))...)
}

// TestFreezeStoredData is the step of .ci/freeze-release that writes fixtures/releases/COMMIT.
func TestFreezeStoredData(t *testing.T) {
	if *freezeBinary == "" {
		t.Skip("only .ci/freeze-release runs this")
	}
	f := freezer{newInstallation(t, ""), realNode(t)("PVELENS_HOME")}
	// Suggested commands name the ssh_config, so its path must not be one of this machine.
	profile := filepath.Join(f.nodeHome, "profiles.toml")
	putFile(t, profile, strings.ReplaceAll(fileText(t, profile), filepath.Dir(f.nodeHome), "/proc/self/cwd"))
	f.remove("profiles.toml")
	initArgs := []string{"init", "--node", "pve1", "--node", "ssh://admin@pve2:2222", "--docker-host", "nas"}
	if strings.Contains(f.output(nil, "init", "--help"), "--offline") {
		initArgs = append(initArgs, "--offline")
	}
	f.output(nil, initArgs...)
	f.onNode(f.dir, "list-nodes") // a whole scan would make the audit log large
	if strings.Contains(f.output(nil, "--help"), "watch") {
		f.freezeAlerts()
		f.freezeTokens()
		f.freezeNotifyFile()
		f.freezeRecording()
	}
	f.remove("lock", "pvelens/*.lock", storedHistory+"/lock")
	if err := os.CopyFS(*freezeInto, os.DirFS(f.dir)); err != nil {
		t.Fatal(err)
	}
}

func (f freezer) freezeAlerts() {
	f.receiver()
	f.onNode(f.dir, "watch", "--test") // for the audit log
	state := f.t.TempDir()
	folder := filepath.Join(state, storedHistory)
	f.onNode(state, "watch")
	findings := history.Folder(folder).Last().Findings
	alert := slices.IndexFunc(findings, func(found history.Finding) bool {
		return found.Severity != judge.Info && strings.HasPrefix(found.Subject, "guest/")
	})
	if alert < 0 {
		f.t.Fatal("the scan found nothing to accept")
	}
	selector := findings[alert].Code + ":" + strings.TrimPrefix(findings[alert].Subject, "guest/")
	f.onNode(state, "accept", selector, "--until", "2099-01-01", "--why", "known")
	f.onNode(state, "watch")
	if err := os.CopyFS(filepath.Join(f.dir, storedHistory), os.DirFS(folder)); err != nil {
		f.t.Fatal(err)
	}
}

func (f freezer) freezeTokens() {
	page := f.output(nil, "token", "phone", "page", "--profile", demoName)
	read := f.output(nil, "token", "scripts", "read", "metrics", "--tools", "list_nodes")
	secrets := strings.NewReplacer(strings.TrimSpace(page), pageToken, strings.TrimSpace(read), readToken)
	f.write("http.toml", secrets.Replace(fileText(f.t, filepath.Join(f.dir, "http.toml"))))
}

// freezeNotifyFile writes the one file that no command writes, with the kinds that the release names.
func (f freezer) freezeNotifyFile() {
	help := f.output(nil, "watch", "--help")
	text := "# one target of each kind\n"
	for _, line := range notifyLines {
		if variable, _, _ := strings.Cut(line, "="); strings.Contains(help, strings.TrimSpace(variable)) {
			text += line + "\n"
		}
	}
	f.write("notify", text)
}

func (f freezer) freezeRecording() {
	file := filepath.Join(f.dir, "recording.txt.gz")
	state := f.t.TempDir()
	f.onNode(state, "record", file)
	guests, err := json.Marshal(guestsIn(f.t, f.output([]string{"XDG_STATE_HOME=" + state}, "list-guests", "--json", "--replay", file)))
	if err != nil {
		f.t.Fatal(err)
	}
	f.write("recorded-guests.json", string(guests)+"\n")
}
