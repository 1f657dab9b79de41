package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// A programOwner reaches a real sshd with an ssh_config that starts a program, which leaves the file ran.
type programOwner struct {
	*computer
	lab  *lab
	init string
}

// newProgramOwner puts a setting first into ssh_config. In it, RAN stands for that file.
func newProgramOwner(t *testing.T, setting string) programOwner {
	l := initLab(t, "")
	setting = strings.ReplaceAll(setting, "RAN", l.path("ran"))
	l.put("ssh_config", fmt.Sprintf("%s\nHost pve1\n Port %d\n", setting, l.ports["node"])+l.get("ssh_config"))
	return programOwner{newComputerWithoutProfile(t), l, fmt.Sprintf("init %s@pve1 -i %s -F %s", l.user, l.path("id"), l.path("ssh_config"))}
}

// wantConsent checks that a program has run since the last check if, and only if, the profile allows that.
func (o programOwner) wantConsent(want bool) {
	o.t.Helper()
	p := o.app(nil).selectedProfile()
	hasRun, isSaved := os.Remove(o.lab.path("ran")) == nil, p != nil && p.AllowLocalCommands
	if hasRun != want || isSaved != want {
		o.t.Errorf("a program has run: %v; the profile allows it: %v; want %v", hasRun, isSaved, want)
	}
}

const (
	matchExec    = `Match host * exec "touch RAN"`
	proxyCommand = "Host %s\n ProxyCommand bash -c 'touch RAN; exec 3<>/dev/tcp/127.0.0.1/%%p; cat <&3 & cat >&3; kill $!'"
)

func TestInitStartsALocalProgramOnlyWithTheFlagThatItNames(t *testing.T) {
	takesLong(t)
	for name, setting := range map[string]string{
		"Match exec":        matchExec,
		"ProxyCommand":      fmt.Sprintf(proxyCommand, "*"),
		"KnownHostsCommand": "KnownHostsCommand /usr/bin/touch RAN",
	} {
		o := newProgramOwner(t, setting)
		code, out := o.pipe("y\n", strings.Fields(o.init)...)
		assertContainsAll(t, oneLine(out), "ssh_config:", name, "with --allow-local-commands")
		if o.wantConsent(false); code == exitOK || pathExists(o.path("profiles.toml")) {
			t.Errorf("%s: exit status %d: %s", name, code, out)
		}
		_, out = o.pipe("", strings.Fields(o.init+" --allow-local-commands --offline")...)
		if os.Remove(o.lab.path("ran")); !o.app(nil).selectedProfile().AllowLocalCommands || os.Remove(o.path("profiles.toml")) != nil {
			t.Errorf("%s: the flag was not saved offline: %s", name, out)
		}
	}
}

func TestInitFindsTheClusterBehindALocalProgram(t *testing.T) {
	takesLong(t)
	for _, setting := range []string{matchExec, fmt.Sprintf(proxyCommand, "*")} {
		o := newProgramOwner(t, setting)
		_, out := o.pipe("", strings.Fields(o.init+" --allow-local-commands")...)
		o.wantConsent(true)
		assertContainsAll(t, out+o.get("profiles.toml"), "Found cluster heimlabor", fmt.Sprintf(`nodes = ["%s@pve1","%[1]s@pve2","%[1]s@pve3"]`, o.lab.user))
	}
}

func TestInitAsksBeforeItStartsALocalProgram(t *testing.T) {
	takesLong(t)
	o := newProgramOwner(t, matchExec)
	for _, refusal := range []string{"\n", "n\n", ctrlD} {
		user, program := openTerminal(t)
		fmt.Fprint(user, refusal)
		code := run(t.Context(), strings.Fields(o.init), stdio{program, program, program}, func(name string) string { return o.env[name] })
		if o.wantConsent(false); code == exitOK {
			t.Errorf("init has succeeded after %q", refusal)
		}
	}
	assertContainsAll(t, oneLine(o.converse(o.init, "y", ctrlD)), "ssh_config:1: Match exec", "Found cluster heimlabor")
	o.wantConsent(true)
	assertContainsAll(t, o.get("profiles.toml"), `@pve3"]`)
}

func TestInitAsksForAProgramThatOnlyAnotherMemberNeeds(t *testing.T) {
	takesLong(t)
	o := newProgramOwner(t, fmt.Sprintf(proxyCommand, "pve3"))
	assertContainsAll(t, oneLine(o.converse(o.init, "n", ctrlD)), "Allow those programs?", "Found cluster heimlabor", "with --allow-local-commands")
	o.wantConsent(false)
	if err := os.Remove(o.path("profiles.toml")); err != nil {
		t.Fatal(err)
	}
	o.converse(o.init, "y", ctrlD)
	o.wantConsent(true)
}

func TestInitSavesTheConsentInAnExistingProfile(t *testing.T) {
	takesLong(t)
	o := newProgramOwner(t, matchExec)
	profile := fmt.Sprintf("[profiles.home]\nnodes = ['%s@pve1']\nssh_config = %q\nidentity_file = %q\n", o.lab.user, o.lab.path("ssh_config"), o.lab.path("id"))
	o.write("profiles.toml", profile)
	_, out := o.pipe("", "init", "pve1")
	assertContainsAll(t, oneLine(out), "with --allow-local-commands")
	o.wantConsent(false)
	_, out = o.pipe("", "init", "pve1", "--allow-local-commands")
	assertContainsAll(t, out, "lacks 2 nodes of its cluster")
	o.wantConsent(true)

	o.write("profiles.toml", profile)
	o.converse("init", "y", ctrlD)
	o.wantConsent(true)

	o.write("profiles.toml", profile)
	if o.run("init", "--allow-local-commands"); o.get("profiles.toml") != profile+"allow_local_commands = true\n" {
		t.Errorf("the profile is:\n%s", o.get("profiles.toml"))
	}
}
