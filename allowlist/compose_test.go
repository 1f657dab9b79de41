package allowlist

import (
	"slices"
	"testing"
)

func isComposeCommand(f Form) bool {
	return slices.ContainsFunc(composeCommands, func(c Form) bool { return c.ID == f.ID })
}

func TestComposeVariantsSearchAlike(t *testing.T) {
	search := func(id string) argv {
		words := ByID(id).Argv
		start := slices.Index(words, DockerVolumes)
		return slices.Concat(words[start-1:start+5], words[slices.Index(words, volumesOnDemand)-5:])
	}
	for _, id := range []string{"qemu-compose-files", "host-compose-files"} {
		if !slices.Equal(search(id), search("lxc-compose-files")) {
			t.Errorf("%s differs from lxc-compose-files", id)
		}
	}
	rules := func(id string) argv { return ByID(id).Argv[slices.Index(ByID(id).Argv, composeMounts):] }
	for _, id := range []string{"lxc-compose-mount", "qemu-compose-mount"} {
		if !slices.Equal(rules(id), rules("lxc-compose-files")) {
			t.Errorf("the rules of %s differ from those of lxc-compose-files", id)
		}
	}
}

func TestComposeSearchAsksDockerOnlyIfItIsActive(t *testing.T) {
	c, err := innermost(ByID("qemu-compose-files").Argv)
	if err != nil {
		t.Fatal(err)
	}
	calls := 0
	for _, rule := range rulesOf(c) {
		for _, action := range rule {
			if !slices.Contains(action.command, "docker") {
				continue
			}
			calls++
			if first := rule[0]; first.isNegated || first.name != "-path" || first.value != dockerIsActive {
				t.Errorf("%q runs without the test that Docker is active", action.command)
			}
		}
	}
	if calls != 3 {
		t.Errorf("found %d calls of Docker, want 3", calls)
	}
}

func TestOnlyComposeFiltersGetFilesFromTheRoot(t *testing.T) {
	words := ByID("lxc-compose-files").Argv
	words[slices.Index(words, composeFilterBy2)] = "."
	if _, err := unwrap(words); err == nil {
		t.Error("the table lets another pattern read what a search of the root finds")
	}
}
