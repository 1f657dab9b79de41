package guests

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
)

// leaveObjects needs the digests of two images. It writes the IDs of those without a tag into files of the home directory.
const leaveObjects = `cd
	run() { docker run -d --network none "$@"; }
	build() { printf "FROM $2\nENV A=$3\nENV B=b\n" | DOCKER_BUILDKIT=0 docker build -t "$1" -; }
	id() { docker image inspect -f '{{.ID}}' "$1" | cut -c8-19 >"id-$2"; }
	run --name pinned "lab/app@$1"; id "lab/app@$1" pinned
	docker pull "lab/app@$2"; id "lab/app@$2" parent
	build lab/child:1 "lab/app@$2" 1; id lab/child:1 replaced
	run --name holder lab/child:1 # the containerd store deletes a replaced image that nothing uses
	build lab/child:1 "lab/app@$2" 2
	docker rm -f holder
	for name in mounted bound idle; do docker volume create --label com.docker.compose.project=notes $name; done
	run --name binder -v ~/root/volumes/bound:/data "lab/app@$1"`

const startNotes = `docker run -d --network none --name notes-app-1 -v mounted:/data \
	--label com.docker.compose.project=notes --label com.docker.compose.service=app \
	--label com.docker.compose.container-number=1 --label com.docker.compose.oneoff=False lab/child:1`

func TestRealUnusedObjectsInTheClassicStore(t *testing.T)    { testRealUnusedObjects(t, false) }
func TestRealUnusedObjectsInTheContainerdStore(t *testing.T) { testRealUnusedObjects(t, true) }

func testRealUnusedObjects(t *testing.T, usesContainerd bool) {
	testbed.Needs(t, testbed.Unpacked("PVELENS_TEST_DOCKER26"), testbed.Unpacked("PVELENS_TEST_DOCKER29"))
	t.Setenv("PATH", os.ExpandEnv("$PVELENS_TEST_DOCKER26/usr/sbin:$PVELENS_TEST_DOCKER26/usr/bin:$PATH"))
	ctx, dir, ok := realEnv(t, "docker", "dockerd")
	if !ok {
		return
	}
	mirror := newImageMirror(t)
	testbed.SetUp(t, `mkdir -p /etc/docker; echo "$1" >/etc/docker/daemon.json`,
		fmt.Sprintf(`{"registry-mirrors":[%q],"features":{"containerd-snapshotter":%v}}`, mirror.url, usesContainerd))
	if usesContainerd {
		t.Setenv("DOCKER_DRIVER", "native")
	}
	l, _ := dockerd(t, ctx, dir)
	if info, _ := l.here(nil, "docker", "info"); strings.Contains(info, "io.containerd.snapshotter") != usesContainerd {
		t.Fatalf("the wrong image store: %s", info)
	}
	l.script(t, leaveObjects+"\n"+startNotes, mirror.publish("1", "1"), mirror.publish("2", "2"))
	id := func(name string) string {
		text, _ := l.here(nil, "cat", dir+"/id-"+name)
		return text
	}
	want := map[string]dockerobjects.State{
		"lab/app@" + id("pinned"): dockerobjects.Used, "lab/app@" + id("parent"): dockerobjects.Unused,
		"<none>@" + id("replaced"): dockerobjects.Unused, "lab/child:1": dockerobjects.Used,
		"mounted": dockerobjects.Used, "bound": dockerobjects.Used, "idle": dockerobjects.Unused,
	}
	for version, client := range map[string]string{"26": "$PVELENS_TEST_DOCKER26/usr/bin/docker", "29": "$PVELENS_TEST_DOCKER29/bin/docker"} {
		t.Run("client "+version, func(t *testing.T) {
			// Some commands have a PATH of their own.
			testbed.SetUp(t, `mount -t tmpfs tmpfs /usr/local/sbin; ln -s "$1" /usr/local/sbin/docker`, os.ExpandEnv(client))
			l := l
			l.env = []string{allowlist.GuestPath, "HOME=" + dir, "DOCKER_HOST=" + l.socket}
			l.script(t, `docker --version | grep "version $1\."`, version)
			wantStates(t, l, nil, want)
			wantImagesInGuests(t, l)

			var once sync.Once
			wantStates(t, l, func(c allowlist.Command) {
				if c.ID() == "host-docker-inspect" {
					once.Do(func() { l.script(t, "docker rm -f notes-app-1\n"+startNotes) })
				}
			}, want)
		})
	}
	l.onEachRoute(t, func(t *testing.T, l local) { wantStates(t, l, nil, want) })
}

// An interrupted machine lets a test act before a command runs.
type interrupted struct {
	local
	before func(allowlist.Command)
}

func (m interrupted) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if m.before != nil {
		m.before(c)
	}
	return m.local.Answer(c)
}

func wantStates(t *testing.T, l local, before func(allowlist.Command), want map[string]dockerobjects.State) {
	t.Helper()
	got := map[string]dockerobjects.State{}
	for _, topic := range []string{"volumes", "images"} {
		env := collecttest.Replay(t, realHost(interrupted{l, before}), fixtures.Options{})
		list := harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"topic":"`+topic+`"}`)
		for _, o := range append(show.Each(list.Volumes, dockerobjects.Volume.Common), show.Each(list.Images, dockerobjects.Image.Common)...) {
			if got[o.Name] = o.State; o.RemovedStacks != nil || !list.Complete {
				t.Errorf("%+v, problems %v", o, list.Problems)
			}
		}
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

// wantImagesInGuests runs here what the commands for guests would run there. Each must find what Docker 26 lists by default.
func wantImagesInGuests(t *testing.T, l local) {
	t.Helper()
	listed, _ := l.here(nil, os.ExpandEnv("$PVELENS_TEST_DOCKER26/usr/bin/docker"), "image", "ls", "--quiet", "--no-trunc")
	want := slices.Compact(slices.Sorted(strings.FieldsSeq(listed)))
	testbed.SetUp(t, `mkdir -p /run/systemd/units; ln -sf 1 /run/systemd/units/invocation:docker.service`)
	for _, c := range []allowlist.Command{
		recording.Command("lxc-docker-objects", "101"), recording.Command("qemu-docker-objects", "101"), recording.Command("qemu-compose-files", "101", "9"),
	} {
		a, _ := dockerGuests{here: l}.Answer(c)
		if strings.HasPrefix(c.ID(), "qemu-") {
			inner, _ := parse.QemuGuestExec(a.Stdout)
			a.Stdout = inner.Stdout
		}
		images := show.Only(stackfiles.ParseObjects(a.Stdout).Images.Value, func(image stackfiles.Image) bool { return !image.IsIntermediate })
		got := show.Each(images, func(image stackfiles.Image) string { return image.ID })
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q\n%s", c.ID(), got, want, a.Stdout)
		}
	}
}

func TestRealVolumesReachedIndirectly(t *testing.T) {
	ctx, dir, ok := realEnv(t, "docker", "dockerd")
	if !ok {
		return
	}
	l, _ := dockerd(t, ctx, dir)
	l.image(t, "docker")
	l.script(t, `ln -s "$HOME/root" /var/lib/docker; cd /var/lib/docker/volumes
		for name in device linked links idle; do docker volume create $name; done
		docker volume create -o type=none -o o=bind -o device=$PWD/device/_data via
		docker volume create -o type=none -o o=bind -o device=$PWD/idle/_data idle-via
		ln -s ../../linked/_data links/_data/link
		docker create --network none -v via:/a -v $PWD/links/_data/link:/b "$(docker images -q | head -n 1)" true`)
	got := map[string]dockerobjects.State{}
	env := collecttest.Replay(t, realHost(l), fixtures.Options{})
	for _, v := range harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"topic":"volumes"}`).Volumes {
		got[v.Name] = v.State
	}
	const used, unused = dockerobjects.Used, dockerobjects.Unused
	want := map[string]dockerobjects.State{"device": used, "via": used, "linked": used, "links": used, "idle": unused, "idle-via": unused}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}
