package why

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

func TestAProjectsChangesAreFoundWhereverItIs(t *testing.T) {
	t.Parallel()
	const (
		deep   = "/usr/local/repo/stacks/web/wiki"
		toDeep = "/usr /usr/local /usr/local/repo /usr/local/repo/stacks /usr/local/repo/stacks/web " + deep
		edit   = "path 640 1000 1000 7 1 9999999999 9999999999 ann regular file " + deep + "/config/app.toml\n"
		link   = "path 777 0 0 7 1 1 1 root symbolic link /usr/wiki\n" + `lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/usr/wiki" -> "` + deep + "\"\n"
	)
	for name, c := range map[string]struct{ directory, found, want string }{
		"outside the usual trees": {deep, listing(toDeep) + edit, deep + "/config/app.toml was written (owner ann, mode 640)"},
		"behind a symlink":        {"/usr/wiki", listing(toDeep) + link + edit, "/usr/wiki/config/app.toml was written"},
		"on a share":              {deep, listing("/usr /usr/local@"), "did not reach " + deep},
	} {
		inLXC, inVM := harness.BehindNginx(), harness.NewVMHomelab(1)
		for _, g := range []*harness.DockerGuest{inLXC, &inVM.DockerGuest} {
			g.Wiki().Project, g.Wiki().WorkingDir = "wiki", c.directory
		}
		inVM.Containers[2].WorkingDir = c.directory // its database
		inLXC.Entries["birch/lxc-data-paths.out"] = c.found
		inVM.Entries["birch/qemu-data-paths+102.inner.out"] = c.found
		for kind, r := range map[string]*why.DiagnosisReport{"LXC": inLXC.Why(t), "VM": diagnose(t, inVM.Scenario(t), harness.WikiURL)} {
			got := fmt.Sprint(r.Leads, r.CannotSee)
			if !strings.Contains(got, c.want) || strings.Contains(got, "did not reach") != strings.Contains(c.want, "did not reach") {
				t.Errorf("%s in %s: want %q, got %s", name, kind, c.want, got)
			}
		}
	}
}
