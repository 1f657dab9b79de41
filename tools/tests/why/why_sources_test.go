package why

import (
	"fmt"
	"strings"
	"testing"

	"pvelens/tools/model/impact"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/why"
)

// listing is what the search for paths prints for some old directories. One that ends in @ is another disk's mount point.
func listing(paths string) (out string) {
	for name := range strings.FieldsSeq("/ /opt " + paths) {
		name, isMount := strings.CutSuffix(name, "@")
		out += fmt.Sprintf("path 755 0 0 %s 1 1 1 root directory %s\n", show.Either(isMount, "8", "7"), name)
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
	const project = "/opt/wiki /opt/wiki/compose.yaml "
	for name, c := range map[string]struct{ source, paths, want string }{
		"present":                  {"/opt/wiki/data", project + "/opt/wiki/data", ""},
		"in an unusual place":      {"/tank/wiki", project + "/tank /tank/wiki", ""},
		"its folder was moved":     {"/opt/wiki/data", "", "mounts /opt/wiki/data, which is gone"},
		"its file was removed":     {"/opt/wiki/token", project, "mounts /opt/wiki/token, which is gone"},
		"gone in an unusual place": {"/usr/local/wiki", project + "/usr /usr/local", "mounts /usr/local/wiki, which is gone"},
		"without its Compose file": {"/opt/wiki/disk/data", "/opt/wiki /opt/wiki/disk@", "from a folder that has lost its Compose file"},
		"a refused name":           {"/opt/wiki/my data", project, `"unchecked":"mounts`},
		"out of reach":             {"/tank/wiki", project + "/tank@", `"unchecked":"mounts`},
	} {
		inLXC, inVM := harness.BehindNginx(), harness.NewVMHomelab(1)
		bindToWiki(inLXC, c.source)
		bindToWiki(&inVM.DockerGuest, c.source)
		inLXC.Entries["birch/lxc-data-paths.out"] = listing(c.paths)
		inVM.Entries["birch/qemu-data-paths+102.inner.out"] = listing(c.paths)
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
	g.Entries["birch/lxc-data-paths.out"] = listing("/mnt /mnt/nas@") +
		"path 777 0 0 7 1 1 1 root symbolic link /opt/wiki\n" + `lrwxrwxrwx 1 0 0 9 Jan  9 13:31 "/opt/wiki" -> "/mnt/nas/wiki"` + "\n"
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
	const justNow = "9999999999"
	for times, isDoubted := range map[string]bool{justNow + " " + justNow: true, "W " + justNow: true, "1 " + justNow: false, "1 1": false} {
		g := harness.BehindNginx()
		bindToWiki(g, "/opt/wiki/data")
		g.Entries["probes"] = "* * 404\n"
		g.Entries["birch/lxc-data-paths.out"] = listing("/opt/wiki /opt/wiki/compose.yaml") + "path 755 0 0 7 " + times + " 1 root directory /opt/wiki/data\n"
		if r := g.Why(t); strings.Contains(fmt.Sprint(r.Path), "mounts unknown Docker may have created /opt/wiki/data") != isDoubted {
			t.Errorf("with %q: %s\n%v", times, firstScreen(r), r.Path)
		}
	}
}
