package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// openTerminal returns both ends of a new pseudo-terminal.
func openTerminal(t *testing.T) (user, program *os.File) {
	t.Helper()
	user, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { user.Close() })
	if err := unix.IoctlSetPointerInt(int(user.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(user.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	program, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return user, program
}

func TestInitOffersHostsInATerminal(t *testing.T) {
	for _, c := range []struct{ typed, node, message string }{
		{"2\n", "pve2", "Created"},
		{"3\n0\n 1 \n", "pve1", "The number must be from 1 to 2."},
		{"1 2\npve1,pve2\n2\n", "pve2", "Enter only one."},
		{"admin@other\n", "admin@other", "Created"},
		{"\n", "", "init needs a node"},
		{"\x04", "", "init needs a node"},
	} {
		dir := t.TempDir()
		config := filepath.Join(dir, "ssh_config")
		if err := os.WriteFile(config, []byte("Host pve1 pve2\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		user, program := openTerminal(t)
		fmt.Fprint(user, c.typed+"\n") // and Enter for the question about logs
		vars := map[string]string{"HOME": dir, "PVELENS_HOME": dir}
		run(t.Context(), []string{"init", "--offline", "-F", config}, stdio{program, program, program}, func(name string) string { return vars[name] })
		program.Close()
		screen, _ := io.ReadAll(user) // ends with EIO once the other end is closed
		assertContainsAll(t, string(screen), "1  pve1", "2  pve2", c.message)
		profile, err := os.ReadFile(filepath.Join(dir, "profiles.toml"))
		if c.node == "" && err == nil || c.node != "" && !strings.Contains(string(profile), `nodes = ["`+c.node+`"]`) {
			t.Errorf("typed %q, want node %q in:\n%s", c.typed, c.node, profile)
		}
	}
}
