package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

func TestInitAddsNewMembersAndKeepsEdits(t *testing.T) {
	const edited = "# mine\n[profiles.lab]\nssh_user = \"root\"\nnodes = [\n  'pve1', # in the cellar\n]\nlogs = true # please\n"
	original := openForSetup
	t.Cleanup(func() { openForSetup = original })
	for _, tt := range testbed.QuickRows(4, []struct {
		cluster     fixtures.Scenario
		node, added string
		fails       bool
	}{
		{fixtures.HomelabOnline(), "pve1", "  \"pve2\",\n  \"pve3\",\n", false},
		{fixtures.HomelabOnline(), "root@pve3", "  \"pve2\",\n  \"pve3\",\n", false},
		{fixtures.Homelab(), "pve1", "  \"pve2\",\n", true},
		{fixtures.HomelabOnline(), "elsewhere", "", true},
	}) {
		openForSetup = func(_ *app, p *profiles.Profile) (*session.Backend, error) {
			sc := tt.cluster
			sc.Machines = show.Only(sc.Machines, func(m fixtures.Machine) bool { return slices.Contains(p.Nodes, m.Name) })
			return collecttest.Replay(t, sc, fixtures.Options{}).Open("")
		}
		in := newInstallation(t, edited)
		for range 2 {
			out, err := in.try("init", tt.node)
			saved, _ := os.ReadFile(filepath.Join(in.dir, "profiles.toml"))
			if (err != nil) != tt.fails || string(saved) != strings.Replace(edited, "cellar\n", "cellar\n"+tt.added, 1) {
				t.Errorf("init %s: %v\n%s\n%s", tt.node, err, out, saved)
			}
		}
	}
}

func TestInitAgainUsesTheProfilesLoginAndSkipsMembersThatRejectIt(t *testing.T) {
	takesLong(t)
	l := initLab(t, "")
	profile := fmt.Sprintf("[profiles.lab]\nnodes = [\"%s@pve1:%d\"]\nidentity_file = %q\nssh_config = %q\n", l.user, l.ports["node"], l.path("id"), l.path("ssh_config"))
	l.put("conf/profiles.toml", profile)
	code, out := l.runInit("pve1")
	assertContainsAll(t, out, "lacks 2 nodes", "pve2  not connected: ", "could not be added")
	if code == exitOK || l.get("conf/profiles.toml") != profile {
		t.Errorf("exit status %d with\n%s", code, l.get("conf/profiles.toml"))
	}
}
