package why

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/tools/model/impact"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// listing is what the search for the owners of mounts prints for some paths below the root of a process.
func listing(pid int, paths string) (out string) {
	for name := range strings.FieldsSeq("/ /opt /opt/other " + paths) {
		out += fmt.Sprintf("d 755 0 0 /proc/%d/root%s\n", pid, name)
	}
	return out
}

func bindToWiki(g *harness.DockerGuest, source string) {
	g.Wiki().ComposeFile = "/opt/wiki/compose.yaml"
	g.Wiki().Inspected = map[string]any{"mounts": []map[string]string{
		{"type": "bind", "src": source, "dst": "/data"}, {"type": "bind", "src": "/etc/localtime", "dst": "/etc/localtime"},
	}}
}

func TestMountsAreFineOnlyIfTheirSourcesWereSeen(t *testing.T) {
	t.Parallel()
	const gone = "gone /opt/wiki/compose.yaml\n"
	for name, c := range map[string]struct{ source, paths, stacks, want string }{
		"present":                 {"/opt/wiki/data", "/opt/wiki /opt/wiki/data /opt/wiki/compose.yaml", "", ""},
		"its folder was moved":    {"/opt/wiki/data", "/opt/wiki.old /opt/wiki.old/data", gone, "mounts /opt/wiki/data, which is gone"},
		"its file was removed":    {"/opt/wiki/app.toml", "/opt/wiki /opt/wiki/compose.yaml", "", "mounts /opt/wiki/app.toml, which is gone"},
		"moved on a further disk": {"/opt/wiki/data", "/opt/wiki", gone, "from a folder that has lost its Compose file"},
		"it may be a file":        {"/opt/wiki/token", "/opt/wiki /opt/wiki/compose.yaml", "", `"unchecked":"mounts`},
		"out of reach":            {"/tank/wiki/data", "/tank /opt/wiki /opt/wiki/compose.yaml", "", `"unchecked":"mounts`},
	} {
		inLXC, inVM := harness.BehindNginx(), harness.NewVMHomelab(1)
		bindToWiki(inLXC, c.source)
		bindToWiki(&inVM.DockerGuest, c.source)
		inLXC.Entries["birch/host-mount-owners.out"], inLXC.Entries[harness.EvidenceDir+"guest-103-stacks.txt"] = listing(1103, c.paths), c.stacks
		inVM.Entries["birch/qemu-mount-owners+102.inner.out"], inVM.Entries[harness.EvidenceDir+"guest-102-stacks.txt"] = listing(1, c.paths), c.stacks
		for kind, r := range map[string]*why.DiagnosisReport{"LXC": inLXC.Why(t), "VM": diagnose(t, inVM.Scenario(t), harness.WikiURL)} {
			t.Run(name+" in "+kind, func(t *testing.T) {
				wantInAnswer(t, r.Conclusion, r.Conclusion.Kind, c.want)
				if isFine := c.want == ""; strings.Contains(r.Conclusion.Fine, "mounts") != isFine || isOK(r, impact.Mounts) != isFine {
					t.Error(firstScreen(r), r.Path)
				}
			})
		}
	}
}

func TestASymlinkIsNoMissingSource(t *testing.T) {
	t.Parallel()
	g := harness.BehindNginx()
	bindToWiki(g, "/opt/wiki/data")
	g.Entries["birch/host-mount-owners.out"] = listing(1103, "")
	g.Entries["birch/lxc-compose-files.out"] = " / ext4 \nunsearched /opt/wiki\n"
	if r := g.Why(t); !strings.Contains(r.Conclusion.Unchecked, "mounts") || !r.Conclusion.IsHealthy() || r.Conclusion.Next != nil {
		t.Error(firstScreen(r))
	}
}

func TestAMountPointWhoseSourceWasMovedOnTheNode(t *testing.T) {
	t.Parallel()
	for held, isMoved := range map[string]bool{"/media/films": false, "/media/films.old": true, "/films": true} {
		h := withBroker("24")
		h.Entries["birch/root"+brokerConfig] += "mp0: /tank/media/films,mp=/films\n"
		h.Entries["birch/root/proc/self/mounts"] = "/dev/mapper/pve-root / ext4 rw 0 0\ntank /tank zfs rw 0 0\n"
		h.Entries["birch/lxc-mountinfo+103.out"] = "700 600 0:50 / /\n701 700 0:51 " + held + " /films\n"
		r := diagnose(t, h.Scenario(t), "103/mosquitto")
		if strings.Contains(firstScreen(r), "mounts /tank/media/films of birch, which has been moved") != isMoved || isOK(r, impact.Mounts) == isMoved {
			t.Errorf("%s: %s\n%v", held, firstScreen(r), r.Path)
		}
	}
}

func TestASourceThatDockerMayHaveCreatedIsNotFine(t *testing.T) {
	t.Parallel()
	for content, isDoubted := range map[string]bool{"": true, "/opt/wiki/data/pages": false} {
		g := harness.BehindNginx()
		bindToWiki(g, "/opt/wiki/data")
		g.Entries["probes"] = "* * 404\n"
		g.Entries["birch/host-mount-owners.out"] = listing(1103, "/opt/wiki /opt/wiki/compose.yaml /opt/wiki/data "+content)
		if r := g.Why(t); strings.Contains(fmt.Sprint(r.Path), "mounts unknown Docker may have created /opt/wiki/data") != isDoubted {
			t.Errorf("with %q: %s\n%v", content, firstScreen(r), r.Path)
		}
	}
}
