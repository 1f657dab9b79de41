package appfiles

import (
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
)

// runOnTree runs a node's command with the real programs, on files that stand for the root of process 7.
func runOnTree(t *testing.T, id string, values []string, files map[string]string, links ...string) []byte {
	t.Helper()
	dir := t.TempDir()
	root := filepath.Join(dir, "proc/7/root")
	for name, text := range files {
		file := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for link := range slices.Chunk(links, 2) {
		if err := os.Symlink(filepath.Join(root, link[1]), filepath.Join(root, link[0])); err != nil {
			t.Fatal(err)
		}
	}
	words := allowlist.ByID(id).Words(values...)
	for i, word := range words {
		if strings.HasPrefix(word, "/proc/") {
			words[i] = dir + word
		}
	}
	if _, err := exec.LookPath(words[0]); err != nil && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	command := exec.Command(words[0], words[1:]...)
	command.Env = []string{"LC_ALL=C"}
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	return []byte(strings.ReplaceAll(string(out), dir, ""))
}

const oldUpdate = `bash -c "$(curl -fsSL https://raw.githubusercontent.com/community-scripts/ProxmoxVE/main/ct/uptimekuma.sh)"` + "\n"

func TestOnlyWholeVersionsLeaveAGuest(t *testing.T) {
	files := map[string]string{
		"usr/bin/update": oldUpdate, "root/.uptime-kuma": "2.1.3\n", "root/.sonarr": "4.0.15.2941\n", "root/.tool": "v1.2.0-rc1",
		"opt/Gitea_version.txt": "1.22.0\n", "root/.gitea": "1.25.1\n", "opt/Old_version.txt": "0.9\n",
	}
	secrets := map[string]string{
		"root/.pin": "482913\n", "root/.router": "192.168.1.1\n", "root/.v-router": "v10.0.0.1\n", "root/.endpoint": "10.0.0.1-80\n",
		"root/.two": "1.5\n7.7\n", "root/.noted": "1.5 hunter2\n", "root/.suffix": "1.5-hunter2\n", "root/.later": "x\n3.14\n",
		"root/.binary": "x\x003.14\x00", "root/.long": "123456.789\n", "root/visible": "3.14\n", "root/.ssh/.key": "3.14\n",
		"home/me/.app": "3.14\n", "etc/.app": "3.14\n", "root/boot/.app": "3.14\n", "root/login/.app": "3.14\n", "sbin/.app": "3.14\n",
		"root/.bash_history": "ls\n" + oldUpdate, "secret/.target": "3.14\n",
	}
	maps.Copy(files, secrets)
	out := runOnTree(t, "lxc-script-versions", []string{"7"}, files, "root/.link", "secret/.target", "root/opt", "secret")
	if records := strings.Count(string(out), "\x00"); records != 7 {
		t.Errorf("%d records left the guest, want 7: %q", records, out)
	}
	all, _, _ := ParseInstallations(out)
	got := all["7"]
	want := map[string]string{"uptime-kuma": "2.1.3", "sonarr": "4.0.15.2941", "tool": "1.2.0-rc1", "gitea": "1.25.1", "old": "0.9"}
	if got.Script != "uptimekuma" || !maps.Equal(got.Versions, want) {
		t.Errorf("got %+v", got)
	}
}

func TestTheGeneratedUpdateCommandNamesItsScript(t *testing.T) {
	const update = "#!/usr/bin/env bash\n# Community-Scripts update entrypoint (generated).\n# More.\n" +
		"export SCRIPT_SLUG=\"gitea\"\nexport UPDATE_SCRIPT_NAME=\"alpine-gitea\"\nexport URL=\"https://user:secret@example.org\"\n"
	out := runOnTree(t, "lxc-script-versions", []string{"7"}, map[string]string{"usr/bin/update": update})
	if got, _, _ := ParseInstallations(out); got["7"].Script != "alpine-gitea" || strings.Contains(string(out), "secret") {
		t.Errorf("got %q", out)
	}
}

func TestALargeLogDoesNotHideAVersion(t *testing.T) {
	log := strings.Repeat("a line of a log\n", 200<<20/16)
	out := runOnTree(t, "lxc-script-versions", []string{"7"}, map[string]string{"root/.notes": "2.4.0\n", "root/.session-errors": log})
	if got, _, _ := ParseInstallations(out); got["7"].Versions["notes"] != "2.4.0" {
		t.Errorf("got %q", out)
	}
}

func TestARealProgramHasItsPackage(t *testing.T) {
	if _, err := exec.LookPath("dpkg-query"); err != nil && os.Getenv("CI") == "" {
		t.Skip(err)
	}
	// find sees itself among the processes.
	words := allowlist.ByID("lxc-program-owner").Words("100", "find")
	words = words[slices.Index(words, "--")+1:]
	out, _ := exec.Command(words[0], words[1:]...).Output() // it fails for the processes of other users
	if got := Owner(out, "find"); got != "findutils" {
		t.Errorf("got %q from %q", got, out)
	}
}
