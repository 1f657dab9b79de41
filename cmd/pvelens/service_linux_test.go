package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

const monitorUnit = "pvelens-monitor-home.service"

// A computer is an installation whose systemctl, loginctl and journalctl only record their arguments.
type computer struct {
	*installation
	unitDir string
}

// recordCall fails if a word of the call is the name of a file in the directory failing.
const recordCall = `#!/bin/sh
echo "${0##*/} $*" >>"${0%/*}/calls"
[ "${0##*/}" = journalctl ] && echo 'pvelens: address already in use'
for word; do [ -e "${0%/*}/failing/$word" ] && exit 1; done
exit 0
`

func newComputer(t *testing.T, config string, asRoot bool) *computer {
	c := &computer{installation: newInstallation(t, config)}
	c.unitDir = map[bool]string{true: "etc/systemd/system/", false: ".config/systemd/user/"}[asRoot]
	for _, program := range []string{"systemctl", "loginctl", "journalctl", "pvelens"} {
		c.put("bin/"+program, recordCall)
	}
	t.Setenv("PATH", c.path("bin")+":"+os.Getenv("PATH"))
	replace(t, &etcDir, c.path("etc"))
	replace(t, &isRoot, asRoot)
	replace(t, &systemdRuntime, c.dir)
	replace(t, &startupTime, 0)
	replace(t, &executable, func() (string, error) { return c.path("bin/pvelens"), nil })
	return c
}

func replace[T any](t *testing.T, variable *T, value T) {
	original := *variable
	*variable = value
	t.Cleanup(func() { *variable = original })
}

func (c *computer) path(name string) string { return filepath.Join(c.dir, name) }

func (c *computer) put(name, text string) { (&lab{T: c.t, dir: c.dir}).put(name, text) }

// get returns "" for a missing file.
func (c *computer) get(name string) string {
	text, _ := os.ReadFile(c.path(name))
	return string(text)
}

// wantCalls checks the calls since it was last used.
func (c *computer) wantCalls(want ...string) {
	c.t.Helper()
	if got := strings.TrimSpace(c.get("bin/calls")); got != strings.Join(want, "\n") {
		c.t.Errorf("got the calls:\n%s\nwant:\n%s", got, strings.Join(want, "\n"))
	}
	os.Remove(c.path("bin/calls"))
}

const watchedProfile = "[profiles.home]\nnodes = ['pve1'] # mine\npermitted_networks = ['10.20.0.0/24']\n"

func TestTheInstallScriptWritesAValidUnit(t *testing.T) {
	for _, asRoot := range []bool{true, false} {
		c := newComputer(t, watchedProfile, asRoot)
		c.env["XDG_STATE_HOME"] = "/srv/my lab/100%"
		script := c.run("watch", "--install")
		assertContainsAll(t, script, `XDG_STATE_HOME='/srv/my lab/100\%' `+c.path("bin/pvelens")+" watch --profile home\n")
		if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		assertContainsAll(t, c.get(c.unitDir+monitorUnit), `Environment="XDG_STATE_HOME=/srv/my lab/100%%"`, "Environment=HOME="+c.dir+"\n", "pvelens watch --follow --profile home\n")
		assertContainsAll(t, c.get("bin/calls"), " enable "+monitorUnit, " restart "+monitorUnit)
		verify := exec.Command(testbed.Program(t, "systemd-analyze"), map[bool]string{true: "--system", false: "--user"}[asRoot], "--recursive-errors=no", "verify", c.path(c.unitDir+monitorUnit))
		verify.Env = append(os.Environ(), "XDG_RUNTIME_DIR="+t.TempDir(), "HOME="+c.dir)
		if out, err := verify.CombinedOutput(); err != nil || strings.Contains(string(out), monitorUnit) {
			t.Errorf("systemd-analyze: %v: %s", err, out)
		}
	}
}

func TestTheServiceIsKeptOnlyIfItRuns(t *testing.T) {
	const user = "systemctl --user "
	c := newComputer(t, watchedProfile, false)

	c.put("bin/failing/is-active", "")
	if _, err := c.try("init", "--service"); err == nil || !strings.Contains(err.Error(), "exited after its start: pvelens: address already in use") {
		t.Errorf("a monitor that exits: %v", err)
	}
	if pathExists(c.path(c.unitDir + monitorUnit)) {
		t.Error("the unit that failed is still installed")
	}

	os.Remove(c.path("bin/calls"))
	os.Rename(c.path("bin/failing/is-active"), c.path("bin/failing/enable-linger"))
	assertContainsAll(t, c.run("init", "--service", "--http", "127.0.0.1:8765"), "The monitor is running.", "sudo loginctl", "Probing is off", "Alerts go only to")
	c.wantCalls(fmt.Sprint("loginctl show-user ", os.Getuid(), " --property=Linger"), "loginctl --no-ask-password enable-linger",
		user+"daemon-reload", user+"restart "+monitorUnit, user+"is-active "+monitorUnit, user+"enable "+monitorUnit)
	working := c.get(c.unitDir + monitorUnit)
	assertContainsAll(t, working, " serve --http 127.0.0.1:8765 --watch 1h --profile home\n")

	c.put("bin/failing/is-active", "")
	if _, err := c.try("init", "--service", "--http", "127.0.0.1:80"); err == nil || c.get(c.unitDir+monitorUnit) != working || !strings.Contains(c.get("bin/calls"), " start "+monitorUnit) {
		t.Errorf("the working unit was not restored: %v", err)
	}
}

func TestWithoutSystemdInitPrintsTheCommand(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	systemdRuntime = c.path("missing")
	if out, err := c.try("init", "--service"); err == nil || !strings.Contains(out, "bin/pvelens watch --follow --profile home") {
		t.Errorf("%v\n%s", err, out)
	}
	executable = func() (string, error) { return imageProgram, nil }
	assertContainsAll(t, c.run("init", "--http", "127.0.0.1:81"), "echo PVELENS_USER=", "echo 'PVELENS_COMMAND=serve --http 127.0.0.1:81 --watch 1h --profile home' >> .env", "http://127.0.0.1:81\n")
	c.wantCalls()
}

func TestInitKeepsTheOwnersEditsOfAUnit(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	c.env["TZ"] = "UTC"
	const ownLines = "[Service]\n# mine\nEnvironment=TZ=Europe/Oslo \"HTTPS_PROXY=http://10.20.0.9:3128\"\nEnvironmentFile=/etc/lens\n"
	edit := strings.NewReplacer(unitHome, c.dir, "--profile monitor", "--profile home", "[Service]\n", ownLines,
		"--follow", "--follow \\\n  --interval 2m --no-color", "1h", "2h --without get_logs")
	for i, withPage := range []string{"--watch 1h --no-color --profile home\n", "--watch 2h --without get_logs --profile home\n"} {
		edited := edit.Replace(fileText(t, monitorRelease.path(storedUnits[i])))
		c.put(c.unitDir+monitorUnit, edited)
		assertContainsAll(t, c.run("watch", "--install"), edited)
		if out := c.run("init", "--service"); c.get(c.unitDir+monitorUnit) != edited || strings.Contains(out, "replaced") {
			t.Errorf("%s\n%s", out, c.get(c.unitDir+monitorUnit))
		}

		moved := strings.ReplaceAll(edited, c.dir, "/old")
		c.put(c.unitDir+monitorUnit, moved)
		assertContainsAll(t, c.run("init", "--service", "--http", "127.0.0.1:81"), "were replaced", "ExecStart=/old/bin/pvelens")
		unit := c.get(c.unitDir + monitorUnit)
		assertContainsAll(t, unit, ownLines, "PVELENS_HOME="+c.dir, c.path("bin/pvelens")+" serve --http 127.0.0.1:81 "+withPage)
		if strings.Contains(unit, "/old") || c.get(c.unitDir+monitorUnit+copySuffix) != moved {
			t.Errorf("old paths stay, or there is no copy:\n%s", unit)
		}
	}
}

func TestInitNoticesAPageThatCannotStart(t *testing.T) {
	c := newComputer(t, watchedProfile, true)
	c.put("bin/systemctl", "#!/bin/sh\necho 'port in use' >"+c.path("pvelens/history/home/delivery/"+errorNote)+"\n")
	if _, err := c.try("init", "--service"); err == nil || !strings.Contains(err.Error(), "port in use") {
		t.Errorf("got %v", err)
	}
	c.put("bin/systemctl", recordCall)
	c.run("init", "--service")
}

func TestLingeringWithoutPolkit(t *testing.T) {
	c := newComputer(t, watchedProfile, false)
	c.put("bin/failing/enable-linger", "")
	c.put("bin/failing/daemon-reload", "")
	_, out := c.pipe("", "init", "--service")
	assertContainsAll(t, out, "daemon-reload failed", "sudo loginctl enable-linger")

	os.Remove(c.path("bin/failing/daemon-reload"))
	c.put("bin/loginctl", "#!/bin/sh\n[ $1 = show-user ] && echo Linger=yes\n")
	if out := c.run("init", "--service") + c.run("watch", "--install"); strings.Contains(out, "enable-linger") {
		t.Errorf("lingering is on:\n%s", out)
	}
}

func TestInitSaysFirstThatTheMonitorWouldStopAtLogout(t *testing.T) {
	c := newComputer(t, watchedProfile, false)
	c.connectTo(usualHomelab(t))
	before, after, _ := strings.Cut(c.converse("init", noRange, "n", "n", withMonitor, "", "a"), "Start the monitor and its page?")
	if !strings.Contains(before, "log out") || strings.Contains(after, "log out") {
		t.Errorf("lingering was off, and init could turn it on:\n%s%s", before, after)
	}
	c.put("bin/failing/enable-linger", "")
	first, _, _ := strings.Cut(c.run("init", "--service"), "The monitor is running")
	assertContainsAll(t, first, "will stop when you log out", fmt.Sprint("  sudo loginctl enable-linger ", os.Getuid(), "\n"))
}
