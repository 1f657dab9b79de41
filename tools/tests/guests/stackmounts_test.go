package guests

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

const (
	stacksMount = "/opt/wiki"
	stackFile   = stacksMount + "/compose.yaml"
	isCompared  = `"service":"extra"`
)

// withStacksMounted has the file of the stack wiki on a further filesystem. It names a service without a container.
type withStacksMounted struct{ fixtures.Source }

func (s withStacksMounted) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	out := " / ext4 \n " + stacksMount + " ext4 \n"
	kind, verb, _ := strings.Cut(c.ID(), "-")
	if verb != "compose-files" {
		return s.Source.Answer(c)
	}
	if c.Values()["mountpoint"][0] == stacksMount {
		out += "file 1700000000 " + stackFile + "\n"
		for _, token := range []string{"1:services", "services:", "  extra:", "    image: redis:8"} {
			out += stackFile + ":" + token + "\x00"
		}
	}
	if kind == "qemu" {
		text, _ := json.Marshal(out) // a string always has an encoding
		out = `{"exited":1,"exitcode":0,"out-data":` + string(text) + `}`
	}
	return fixtures.Answer{Stdout: []byte(out)}, true
}

func TestStacksOnAFurtherFilesystemOfAVM(t *testing.T) {
	vm, h := newRoutedVM(t), harness.NewVMHomelab(2)
	h.Wiki().ComposeFile = stackFile
	vm.scenario = routedHomelab(t, h)
	vm.scenario.Machines[0].Source = withStacksMounted{vm.scenario.Machines[0].Source}
	vm.expect(vm.start(), `list_stacks {"guest":"102"}`, isCompared)
	if !slices.Contains(vm.overSSH, "qemu-compose-files") {
		t.Errorf("the list sent %v", vm.overSSH)
	}
}

func TestStacksOnAMountPointOfAnLXCGuest(t *testing.T) {
	for storage, isSearched := range map[string]bool{"local-lvm": true, "tank": false} {
		g := harness.BehindNginx()
		g.Wiki().ComposeFile = stackFile
		sc := g.Scenario(t)
		sc.Machines[0].Source = withStacksMounted{sc.Machines[0].Source}
		rootDisk := regexp.MustCompile(`(?m)^(.*)rootfs: local-lvm:vm-103-disk-0.*$`)
		env := collecttest.Replay(t, sc, fixtures.Options{Spoil: func(_ context.Context, _ string, _ allowlist.Command, a fixtures.Answer) fixtures.Answer {
			a.Stdout = rootDisk.ReplaceAll(a.Stdout, []byte("$0\n${1}mp7: "+storage+":vm-103-disk-7,mp="+stacksMount+",size=8G"))
			return a
		}})
		if got := harness.Ask(t, env, `list_stacks {"guest":"103"}`); strings.Contains(got, isCompared) != isSearched {
			t.Errorf("a mount point on %s should be searched: %v\n%s", storage, isSearched, got)
		}
	}
}

func TestImagesOfAVMAreListedAlthoughTheSearchFails(t *testing.T) {
	vm := newRoutedVM(t)
	vm.failWith("compose-files", 124, "")
	vm.expect(vm.start(), `list_workloads {"subject":"102","topic":"images"}`, `"wiki"`)
	if !slices.Contains(vm.overSSH, "qemu-docker-objects") {
		t.Errorf("the list sent %v", vm.overSSH)
	}
}
