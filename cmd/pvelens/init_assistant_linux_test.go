package main

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// pastedEntry decodes the JSON with which the screen must end.
func pastedEntry(t *testing.T, screen string) clientEntry {
	t.Helper()
	var file struct{ MCPServers map[string]clientEntry }
	if err := json.Unmarshal([]byte(screen[max(strings.Index(screen, `{"mcpServers"`), 0):]), &file); err != nil {
		t.Fatalf("%v:\n%s", err, screen)
	}
	return file.MCPServers["pvelens"]
}

func TestInitForAnAssistantNeedsNoRefusalAndStartsNothing(t *testing.T) {
	for flag, answers := range map[string][]string{" --assistant": {"y", "y"}, "": {noRange, "y", "y", "assistant"}} {
		c := newComputerWithoutProfile(t)
		c.connectTo(usualHomelab(t))
		screen := c.converse(firstInit+flag, answers...)
		assertContainsAll(t, screen, "Logs:      Allowed.", "Probes:    Allowed.", "its own shell")
		c.wantAccess(fullAccess)
		c.wantCalls()
		if entry := pastedEntry(t, screen); entry.Command != c.path("bin/pvelens") || fmt.Sprint(entry.Args) != "[serve]" {
			t.Errorf("the entry is %+v", entry)
		}
		if flag != "" && regexp.MustCompile(`(?i)\b(alerts?|monitor|watch)\b`).MatchString(screen) {
			t.Errorf("the setup speaks of monitoring:\n%s", screen)
		}
		pastedEntry(t, c.converse(firstInit+" --assistant")) // a second run asks nothing
	}
}

func TestInitForAnAssistantAllowsNothingUnasked(t *testing.T) {
	c := newComputerWithoutProfile(t)
	probes, inbox := c.connectTo(usualHomelab(t)), c.receiver()
	_, out := c.pipe("y\ny\n", strings.Fields(firstInit+" --assistant")...)
	assertContainsAll(t, out, "Logs:      Off", "Probes:    Off", "claude mcp add")
	assertContainsAll(t, c.converse("init --assistant", "", ctrlD), "to continue, run: pvelens init --assistant")
	for _, flag := range []string{"--service", "--share=names", "--http=127.0.0.1:81", "--notify=webhook=" + inbox.url, "--import"} {
		if code, out := c.pipe("", "init", "--assistant", flag); code != exitUsage || !strings.Contains(out, "--assistant") {
			t.Errorf("%s: exit status %d: %s", flag, code, out)
		}
	}
	if c.wantAccess(noAccess); probes() != "" || inbox.take() != "" || c.get("notify") != "" {
		t.Error("a site was probed, or a target of the environment was used")
	}
	assertContainsAll(t, c.converse("init --assistant --probe"), "Logs:      Off", "Probes:    Allowed")
}

func TestAShellPassesTheEntryToEachClient(t *testing.T) {
	c := newComputer(t, "default = 'home'\n"+watchedProfile+"[profiles.nas]\ndocker_hosts = ['nas']\n", true)
	const program = `/opt/Ann's "$tools"/pvelens`
	executable = func() (string, error) { return program, nil }
	screen := c.run("init", "--assistant", "--profile", "nas")
	named := pastedEntry(t, screen)
	named.Name = "pvelens"
	rest := fmt.Sprintf("pvelens|--env|PVELENS_HOME=%s|--env|XDG_STATE_HOME=%[1]s|--|%s|serve|--profile|nas|", c.dir, program)
	for client, want := range map[string]string{
		"claude": "mcp|add|--scope|user|" + rest,
		"codex":  "mcp|add|" + rest,
		"code":   "--add-mcp|" + named.asJSON() + "|",
	} {
		c.put("bin/"+client, "#!/bin/sh\nprintf '%s|' \"$@\"\n")
		line := regexp.MustCompile(`(?m)^  ` + client + ` .*`).FindString(screen)
		if got, err := exec.Command("sh", "-c", line).CombinedOutput(); err != nil || string(got) != want {
			t.Errorf("%s got %s, %v; want %s", client, got, err, want)
		}
	}
}

func TestAClientGetsNoPathThatItCannotStart(t *testing.T) {
	for program, want := range map[string]string{
		imageProgram:                       `^sh \[-c exec docker run --rm -i .* pvelens serve\]$`,
		"/cache/go-build/b001/exe/pvelens": `^pvelens \[serve\]$`,
	} {
		c := newComputerWithoutProfile(t)
		executable = func() (string, error) { return program, nil }
		entry := pastedEntry(t, c.run(strings.Fields(firstInit+" --assistant --offline")...))
		if !regexp.MustCompile(want).MatchString(fmt.Sprint(entry.Command, " ", entry.Args)) {
			t.Errorf("%s: the entry is %+v", program, entry)
		}
	}
}

func TestAClientGetsTheAgentOnlyIfTheLoginNeedsIt(t *testing.T) {
	l := initLab(t, "")
	l.put("ssh_config", fmt.Sprintf("Host *\n HostName 127.0.0.1\n Port %d\n User %s\n IdentityFile %s\n UserKnownHostsFile %s\n",
		l.ports["node"], l.user, l.path("locked"), l.path("known")))
	c := newComputer(t, fmt.Sprintf("[profiles.home]\nnodes = ['pve1']\nssh_config = %q\n", l.path("ssh_config")), true)
	c.env[agentVariable] = l.agent()
	if entry := pastedEntry(t, c.run("init", "--assistant")); entry.Env[agentVariable] != c.env[agentVariable] {
		t.Errorf("with a locked key: %+v", entry)
	}
	if entry := pastedEntry(t, c.run("init", "--assistant", "-i", l.path("id"))); entry.Env[agentVariable] != "" {
		t.Errorf("with an open key: %+v", entry)
	}
}
