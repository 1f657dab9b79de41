package guests

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/updates"
)

// An imageMirror gives a runtime images to pull. All its repositories have the same tags.
type imageMirror struct {
	url, layer string
	objects    sync.Map // a mirroredObject by its tag or digest
}

type mirroredObject struct{ mediaType, content string }

func digestOf(content string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(content))) }

func newImageMirror(t *testing.T) *imageMirror {
	layer, err := exec.Command("tar", "-C", path.Dir(testbed.Program(t, "busybox")), "-c", "busybox").Output()
	if err != nil {
		t.Fatal(err)
	}
	m := &imageMirror{layer: string(layer)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if stored, found := m.objects.Load(path.Base(r.URL.Path)); found {
			o := stored.(mirroredObject)
			w.Header().Set("Content-Type", o.mediaType)
			w.Header().Set("Content-Length", fmt.Sprint(len(o.content)))
			w.Header().Set("Docker-Content-Digest", digestOf(o.content))
			fmt.Fprint(w, o.content)
		} else if r.URL.Path != "/v2/" {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	m.url = server.URL
	return m
}

// publish points a tag at a new index, and returns its digest.
func (m *imageMirror) publish(tag, version string) string {
	const oci, platform = "application/vnd.oci.image.", `"os":"linux","architecture":"` + runtime.GOARCH + `"`
	add := func(kind, content string) string {
		m.objects.Store(digestOf(content), mirroredObject{oci + kind, content})
		return fmt.Sprintf(`"mediaType":%q,"digest":%q,"size":%d`, oci+kind, digestOf(content), len(content))
	}
	config := `{` + platform + `,"created":"2024-01-01T00:00:00Z","rootfs":{"type":"layers","diff_ids":["` + digestOf(m.layer) + `"]},` +
		`"config":{"Cmd":["/busybox","sleep","600"],"StopSignal":"SIGKILL","Env":["KEY=PLANTED-env"],` +
		`"Labels":{"other":"PLANTED-label","org.opencontainers.image.version":"` + version + `"}}}`
	manifest := `{"schemaVersion":2,"mediaType":"` + oci + `manifest.v1+json","config":{` + add("config.v1+json", config) + `},"layers":[{` + add("layer.v1.tar", m.layer) + `}]}`
	index := `{"schemaVersion":2,"mediaType":"` + oci + `index.v1+json","manifests":[{` + add("manifest.v1+json", manifest) + `,"platform":{` + platform + `}}]}`
	add("index.v1+json", index)
	m.objects.Store(tag, mirroredObject{oci + "index.v1+json", index})
	return digestOf(index)
}

// Only the order z, a of the files gives the service moved its image.
const startImageStack = `
	mkdir -p ~/.docker/cli-plugins "/srv/my shop"; cd "/srv/my shop"
	ln -s "$(command -v docker-compose-2)" ~/.docker/cli-plugins/docker-compose
	echo "services:
  current: {network_mode: none, image: 'lab/app:1.4'}
  pulled: {network_mode: none, image: 'lab/app:stable'}
  moved: {network_mode: none, image: 'lab/app:1.4'}
  sidecar: {network_mode: 'service:moved', image: 'lab/app:1.4@$1'}" >z.yaml
	echo "services: {moved: {image: lab/app}}" >a.yaml
	docker compose -p shop -f z.yaml -f a.yaml up -d
	printf 'FROM lab/app:1.4\nENV A=b\n' | DOCKER_BUILDKIT=0 docker build -t lab/app:mine -
	docker run -d --network none --name built lab/app:mine`

func (l local) script(t *testing.T, script string, arguments ...string) {
	t.Helper()
	if out, err := l.here(nil, append([]string{"sh", "-ec", script, "sh"}, arguments...)...); err != nil {
		t.Fatalf("%s: %s", script, out)
	}
}

func wantRealImages(t *testing.T, l local, registries string, want map[string]string) *updates.UpdatesList {
	t.Helper()
	env := withRegistries(collecttest.Replay(t, realHost(secretless{t, l}), fixtures.Options{}), registries)
	list := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"detail":"detailed"}`)
	if d := cmp.Diff(want, imageStates(list)); d != "" || !list.Complete {
		t.Fatalf("%v (-want +got):\n%s", list.Problems, d)
	}
	return list
}

func TestRealDockerImagesInTheClassicStore(t *testing.T) { testRealDockerImages(t, false) }

func TestRealDockerImagesInTheContainerdStore(t *testing.T) {
	const newerDocker = "PVELENS_TEST_DOCKER26" // Debian 12's Docker lacks that store
	testbed.Needs(t, testbed.Unpacked(newerDocker))
	t.Setenv("PATH", os.ExpandEnv("$"+newerDocker+"/usr/sbin:$"+newerDocker+"/usr/bin:$PATH"))
	testRealDockerImages(t, true)
}

func testRealDockerImages(t *testing.T, usesContainerd bool) {
	ctx, dir, ok := realEnv(t, "docker", "dockerd", "docker-compose-2")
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
	fixed, oldStable, oldLatest := mirror.publish("1.4", "1.4.2"), mirror.publish("stable", "1.2.0"), mirror.publish("latest", "1.3.0")
	l.script(t, startImageStack, fixed)
	registries := fmt.Sprintf("lab/app 1.4=%s 1.2.0=%s 1.3.0=%s stable=%s latest=%s mine", fixed, oldStable, oldLatest,
		mirror.publish("stable", "1.4.0"), mirror.publish("latest", "1.4.1"))
	l.script(t, "docker pull lab/app:stable")

	want := map[string]string{
		"shop-current-1": "1.4.2 current", "shop-sidecar-1": "1.4.2 current",
		"shop-pulled-1": "1.2.0 outdated pulled", "shop-moved-1": "1.3.0 outdated moved",
		"built": "unknown: the image was built, loaded or named locally",
	}
	if usesContainerd {
		want["built"] = "unknown: the image seems to be a local build, since it is as old as its tag"
	}
	if out, _ := l.here(nil, "docker", "image", "inspect", oldStable); usesContainerd && strings.Contains(out, "No such image") {
		want["shop-pulled-1"] = "outdated pulled" // the pull has deleted the image with its labels
	}
	l.onEachRoute(t, func(t *testing.T, l local) { wantRealImages(t, l, registries, want) })
	older := l
	older.env = []string{"PATH=/usr/bin:/bin", "HOME=" + dir}
	stack := wantRealImages(t, older, registries, want).OutdatedStacks[0]
	if !strings.Contains(stack.Advice, "mirror") {
		t.Errorf("the mirror is not mentioned: %s", stack.Advice)
	}

	l.script(t, `ssh() { for remote; do :; done; sh -c "$remote"; }`+"\n"+strings.Join(stack.Commands, "\n"))
	want["shop-pulled-1"], want["shop-moved-1"] = "1.4.0 matches_tag", "1.4.1 matches_tag"
	wantRealImages(t, l, registries, want)
	l.script(t, `test "$(docker inspect -f '{{.HostConfig.NetworkMode}}' shop-sidecar-1)" = "$(docker inspect -f 'container:{{.ID}}' shop-moved-1)"`)

	l.script(t, `for tag in taken removed; do
			docker tag lab/app:1.4 lab/app:$tag; docker run -d --network none --name $tag lab/app:$tag
		done; docker rmi lab/app:removed`)
	registries += " taken=" + mirror.publish("taken", "1.5.0")
	l.script(t, "docker pull lab/app:taken")
	for _, tag := range []string{"taken", "removed"} {
		want[tag] = "1.4.2 unknown: the tag " + tag + " was replaced or removed; if the machine still has it, recreate the container to use that image"
	}
	wantRealImages(t, l, registries, want)

	l.script(t, `s=/run/user/2001/docker.sock; mkdir -p ${s%/*}; touch $s; mount --bind ~/docker.sock $s; chown 2001 $s`)
	id, _ := l.here(nil, "docker", "image", "ls", "-q", "lab/app:1.4")
	if a, _ := (secretless{t, l}).Answer(recording.Command("host-rootless-docker-image-inspect", "2001", id)); !strings.Contains(string(a.Stdout), fixed) {
		t.Errorf("as the socket's owner: %s%s", a.Stdout, a.Stderr)
	}
}

func TestRealPodmanImages(t *testing.T) {
	ctx, dir, ok := realEnv(t, "podman")
	if !ok {
		return
	}
	mirror := newImageMirror(t)
	l := local{ctx: ctx, env: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}, route: testbed.Direct}
	t.Cleanup(func() { _, _ = l.here(nil, "podman", "rm", "--all", "--force", "--time", "0") })
	registries := "lab/app 1.4=latest=" + mirror.publish("1.4", "1.4.2") + " 1.2.0=" + mirror.publish("stable", "1.2.0")
	l.script(t, `mkdir -p /etc/containers; cd /etc/containers
		printf '[storage]\ndriver="vfs"\ngraphroot="%s/root"\nrunroot="%s/run"\n' ~ ~ >storage.conf
		printf '[containers]\ndefault_ulimits=["nofile=1024:1024","nproc=1024:1024"]\n' >containers.conf
		printf '[[registry]]\nprefix="docker.io"\nlocation="%s"\ninsecure=true\n' "${1#http://}" >registries.conf
		podman run -d --network host --name current docker.io/lab/app:1.4
		podman run -d --network host --name pulled docker.io/lab/app:stable`, mirror.url)
	registries += " stable=" + mirror.publish("stable", "1.4.0")
	l.script(t, "podman pull docker.io/lab/app:stable")
	l.onEachRoute(t, func(t *testing.T, l local) {
		wantRealImages(t, l, registries, map[string]string{"current": "1.4.2 current", "pulled": "1.2.0 outdated pulled"})
	})
}
