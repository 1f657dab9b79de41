package allowlist

import (
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// commandsThroughRoots returns those that reach the root of a process from a node.
func commandsThroughRoots(t *testing.T) (commands []Command) {
	t.Helper()
	isInRoot := func(word string) bool { return strings.HasPrefix(word, "/proc/{") && strings.Contains(word, "}/root") }
	for _, f := range forms {
		if f.SentTo(PVE) && !f.EntersGuest() && slices.ContainsFunc(f.Argv, isInRoot) {
			c, err := Check(PVE, fill(f.Argv, 0)...)
			if err != nil {
				t.Fatal(err)
			}
			commands = append(commands, c)
		}
	}
	return commands
}

func TestEveryCommandThatOpensAGuestsFilesIsGuarded(t *testing.T) {
	guarded := 0
	for _, c := range commandsThroughRoots(t) {
		arguments, err := c.Form().Arguments()
		if err != nil {
			t.Fatal(err)
		}
		programs := map[string]bool{}
		for _, a := range arguments {
			if !slices.Contains([]string{"prlimit", "env"}, a.Program) {
				programs[a.Program] = true
			}
		}
		// The guard knows how grep chooses files by itself, and find and stat open none.
		isGuarded := len(c.SearchedProcesses()) == 1
		if len(programs) != 1 || isGuarded != programs["grep"] || !isGuarded && !programs["find"] && !programs["stat"] {
			t.Errorf("%s runs %v, and guarded = %v", c.ID(), programs, isGuarded)
		}
		if isGuarded {
			guarded++
		}
	}
	if guarded < 14 {
		t.Errorf("only %d commands are guarded", guarded)
	}
}

func TestTheGuardKnowsWhichFilesGrepOpens(t *testing.T) {
	directories := strings.Fields(`. etc etc/etc etc/ssl etc/nginx etc/nginx/sites-enabled etc/traefik/dynamic etc/pihole etc/kea root
		root/.ssh root/.config/caddy opt opt/app opt/AdGuardHome/data usr/bin usr/lib usr/share run/systemd/resolve var/log var/lib/misc
		var/lib/docker/containers data/nginx home/me proc/sys sys/fs dev/net énx né étc`)
	names := strings.Fields(`fstab os-release resolv.conf hosts nginx.conf default shadow a.key traefik.yml autosave.json config.v2.json
		dpkg.log dnsmasq.leases leases.json update .notes .bash_history .Upper App_version.txt .é`)
	names = append(names, ".a\rb", ".a b")
	root := t.TempDir() + "/"
	var files []string
	for _, directory := range directories {
		for _, name := range names {
			file := path.Join("/", directory, name)
			if err := os.MkdirAll(root+directory, 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(root+file, []byte("x\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			files = append(files, file)
		}
	}
	for _, c := range commandsThroughRoots(t) {
		if c.SearchedProcesses() == nil {
			continue
		}
		words := []string{"-rl", "--null"}
		for _, word := range c.words {
			if strings.HasPrefix(word, "--include") || strings.HasPrefix(word, "--exclude") {
				words = append(words, word)
			}
		}
		opened := map[string]bool{}
		for _, locale := range []string{byteLocale, textLocale} {
			grep := exec.Command(grepPath, append(words, "x", root)...)
			grep.Env = []string{locale}
			out, err := grep.Output()
			if err != nil {
				t.Fatalf("%s: %v", c.ID(), err)
			}
			for file := range strings.SplitSeq(string(out), "\x00") {
				opened["/"+strings.TrimPrefix(file, root)] = true
			}
		}
		for _, file := range files {
			if c.opens(file) != opened[file] {
				t.Errorf("%s: grep opens %q = %v, but the guard says otherwise", c.ID(), file, opened[file])
			}
		}
	}
}
