package guests

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/model/dockersettings"
	"pvelens/tools/model/settings"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
)

const daemonWithSecrets = `
	mkdir -p /etc/docker
	cat >/etc/docker/daemon.json <<-EOF
	{"labels": ["key=PLANTED-label"], "registry-mirrors": ["https://PLANTED-mirror.invalid"],
	 "insecure-registries": ["PLANTED-registry.invalid:5000"], "node-generic-resources": ["gpu=PLANTED-resource"],
	 "runtimes": {"custom": {"path": "/PLANTED-path", "runtimeArgs": ["PLANTED-argument"]}},
	 "default-address-pools": [{"base": "10.99.0.0/16", "size": 24}]}
	EOF`

const objectsWithSecrets = `
	cd /run/test
	echo '{"defaultAction": "SCMP_ACT_ALLOW", "comment": "PLANTED-seccomp"}' >seccomp.json
	docker network create --subnet 10.98.0.0/24 --ip-range 10.98.0.128/25 --internal --label key=PLANTED-network-label \
		-o com.docker.network.bridge.name=br-shop -o com.docker.network.driver.mtu=1400 -o Name=PLANTED-network-option \
		--ipam-opt key=PLANTED-ipam shop
	docker network create unused
	docker run -d --name plain --no-healthcheck --network shop lab/busybox:1 /bin/busybox sleep 600
	docker create --name local --log-driver local lab/busybox:1 /bin/sh
	docker create --name remote --log-driver syslog --log-opt syslog-address=udp://PLANTED-log.invalid:514 lab/busybox:1 /bin/sh
	docker create --name full --hostname box --user 1000 --read-only --init --restart on-failure:3 --stop-timeout 0 \
		--device /dev/null:/dev/sink:r --gpus '"count=2","options=key=PLANTED-gpu"' --group-add video --cpuset-cpus 0 \
		--cap-add NET_ADMIN --cap-drop MKNOD --security-opt no-new-privileges --security-opt seccomp=seccomp.json \
		--dns 10.0.0.53 --dns-search home.arpa --add-host nas:10.0.0.5 -p 127.0.0.1:8080:80 \
		--network name=shop,alias=www,driver-opt=key=PLANTED-endpoint \
		--tmpfs /cache:size=64m --shm-size 256m --sysctl net.core.somaxconn=1024 --ulimit core=0:0 --pid host \
		--mount type=volume,src=share,dst=/share,volume-label=key=PLANTED-volume-label,volume-opt=type=cifs,volume-opt=device=//PLANTED-nas/x,volume-opt=o=password=PLANTED-cifs \
		--log-opt max-size=10m --log-opt max-file=3 --log-opt tag=PLANTED-tag \
		--health-cmd PLANTED-check --health-interval 90s -e KEY=PLANTED-env --label key=PLANTED-label \
		--entrypoint PLANTED-entrypoint lab/busybox:1 PLANTED-command`

// wantedSettings are taken from the commands above. Each line is a topic, a section, and one of its rows.
const wantedSettings = `docker_containers full devices cgroup_permissions=r, path_in_container=/dev/sink, path_on_host=/dev/null
	docker_containers full device_requests capabilities=gpu, count=2
	docker_containers full device_requests.options.key (withheld)
	docker_containers full group_add video
	docker_containers plain healthcheck disabled
	docker_containers full cpuset_cpus 0
	docker_containers full security_opt no-new-privileges, label=disable
	docker_containers full security_opt.seccomp (withheld)
	docker_containers full dns 10.0.0.53
	docker_containers full dns_search home.arpa
	docker_containers full extra_hosts nas:10.0.0.5
	docker_containers full port_bindings 80/tcp host_ip=127.0.0.1, host_port=8080
	docker_containers full networks.shop.aliases www
	docker_containers full networks.shop.driver_opts.key (withheld)
	docker_containers full tmpfs /cache size=64m
	docker_containers full shm_size 256.0 MiB
	docker_containers full sysctls.net.core.somaxconn 1024
	docker_containers full ulimits hard=0, name=core, soft=0
	docker_containers full pid_mode host
	docker_containers full readonly_rootfs true
	docker_containers full stop_timeout 0
	docker_containers full restart_policy.maximum_retry_count 3
	docker_containers full mounts.volume_options.driver_config.options.o (withheld)
	docker_containers full mounts.volume_options.labels (withheld)
	docker_containers full log_config.options.tag (withheld)
	docker_containers full log_rotation at 10m, keeps 3
	docker_containers full healthcheck.interval 1m30s
	docker_containers full healthcheck.test (withheld)
	docker_containers full env (withheld)
	docker_containers full labels (withheld)
	docker_containers full entrypoint (withheld)
	docker_containers full cmd (withheld)
	docker_containers local log_rotation at 20m, keeps 5
	docker_containers remote log_config.options.syslog-address (withheld)
	docker_networks shop ipam.config ip_range=10.98.0.128/25, subnet=10.98.0.0/24
	docker_networks shop ipam.options.key (withheld)
	docker_networks shop bridge br-shop
	docker_networks shop internal true
	docker_networks shop containers plain
	docker_networks shop options.com.docker.network.driver.mtu 1400
	docker_networks shop options.name (withheld)
	docker_networks shop labels (withheld)
	docker_networks unused driver bridge
	docker_daemon  data_root /run/test/root
	docker_daemon  storage_driver vfs
	docker_daemon  log_driver json-file
	docker_daemon  live_restore false
	docker_daemon  default_address_pools base=10.99.0.0/16, size=24
	docker_daemon  runtime_args (withheld)
	docker_daemon  http_proxy (withheld)
	docker_daemon  https_proxy (withheld)
	docker_daemon  no_proxy (withheld)
	docker_daemon  labels (withheld)
	docker_daemon  generic_resources (withheld)
	docker_daemon  insecure_registries (withheld)
	docker_daemon  registry_mirrors (withheld)`

// A secretless source fails the test if a command prints a planted secret.
type secretless struct {
	t *testing.T
	fixtures.Source
}

func (s secretless) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	a, ok := s.Source.Answer(c)
	if sent := string(a.Stdout) + string(a.Stderr); strings.Contains(strings.ToUpper(sent), "PLANTED") {
		s.t.Errorf("%s sends a secret:\n%.4000s", c.ID(), sent)
	}
	return a, ok
}

func realSettings(t *testing.T, l local, arguments string) *settings.Result {
	t.Helper()
	result := harness.MustCall[*settings.Result](t, collecttest.Replay(t, realHost(secretless{t, l}), fixtures.Options{}), "get_settings", arguments)
	if !result.Complete {
		t.Errorf("%s: %v", arguments, result.Problems)
	}
	return result
}

func TestRealDockerSettings(t *testing.T) {
	ctx, dir, ok := realEnv(t, "docker", "dockerd")
	if !ok {
		return
	}
	testbed.SetUp(t, daemonWithSecrets)
	for _, variable := range []string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"} {
		t.Setenv(variable, "http://127.0.0.1:9/PLANTED-proxy")
	}
	l, _ := dockerd(t, ctx, dir)
	l.image(t, "docker")
	if out, err := l.here(nil, "sh", "-ec", objectsWithSecrets); err != nil {
		t.Fatal(out)
	}
	l.onEachRoute(t, readsDockerSettings)
	t.Run("the client of the distribution", func(t *testing.T) {
		l.env = append(slices.Clone(l.env), "PATH=/usr/bin:/bin")
		readsDockerSettings(t, l)
	})
	t.Run("no key is unknown", func(t *testing.T) { knowsEveryKey(t, l) })
}

// newerContainer has keys that neither pvelens nor the client knows, and some that Docker 20.10 lacks.
// It also serves as the daemon's report, with the status that the real test's storage driver lacks.
const newerContainer = `{"DriverStatus": [["Backing Filesystem", "extfs"]],
	"Id": "a", "Name": "/new", "Future": "PLANTED-top", "NetworkSettings": {"Networks": {"lan": {"Future": "PLANTED-endpoint"}}},
	"Config": {"Future": {"User": "PLANTED-nested"}, "Shell": ["PLANTED-shell"], "OnBuild": ["PLANTED-build"], "User": "app"},
	"HostConfig": {"Future": ["PLANTED-list"], "Annotations": {"key": "PLANTED-annotation"}, "SecurityOpt": ["credentialspec=PLANTED-spec"],
		"Mounts": [{"Target": "/data", "Future": "PLANTED-mount"}]}}`

func TestUnknownDockerKeysStayOnTheHost(t *testing.T) {
	testbed.Needs(t, testbed.Programs("docker"))
	if !testbed.Isolated(t) {
		return
	}
	socket, err := net.Listen("unix", "/run/docker.sock")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	go http.Serve(socket, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Api-Version", "1.44")
		fmt.Fprint(w, newerContainer)
	}))
	testbed.SetUp(t, `cp /bin/sleep /run/dockerd; /run/dockerd 600 >/dev/null 2>&1 &`) // for the gate
	routes := testbed.Routes(t, allowlist.MaxTimeFactor)
	l := local{ctx: t.Context(), env: []string{"PATH=" + os.Getenv("PATH"), "HOME=/run"}}
	check := func(id string, values ...string) {
		for _, l.route = range routes {
			a, _ := secretless{t, l}.Answer(recording.Command(id, append(values, "container", strings.Repeat("a", 64))...))
			objects, err := dockersettings.Parse(a.Stdout)
			if err != nil || len(objects) != 1 {
				t.Fatalf("%v: %s%s", err, a.Stdout, a.Stderr)
			}
			const want = "{[mounts: target=/data user: app] " +
				"[annotations future mounts.future on_build security_opt.credentialspec shell networks.lan.future] []}"
			if got := fmt.Sprint(objects[0].Container().Values); got != want {
				t.Errorf("got %s", got)
			}
		}
	}
	check("host-docker-settings-inspect")
	if a, _ := (secretless{t, l}).Answer(recording.Command("host-docker-overview", "system", "info")); !strings.Contains(string(a.Stdout), "Backing Filesystem: extfs") {
		t.Errorf("the daemon: %s%s", a.Stdout, a.Stderr)
	}
	testbed.StandInForQM(t, `"$@"`)
	check("qemu-docker-settings-inspect", "110")
}

func readsDockerSettings(t *testing.T, l local) {
	var rows []string
	for _, topic := range []string{"docker_containers", "docker_networks", "docker_daemon"} {
		for _, section := range realSettings(t, l, `{"topic":"`+topic+`","detail":"detailed"}`).Items {
			for _, row := range section.Rows() {
				rows = append(rows, topic+" "+section.ID+" "+strings.Join(row, " "))
			}
		}
	}
	isMissing := false
	for want := range strings.SplitSeq(wantedSettings, "\n\t") {
		if !slices.Contains(rows, want) {
			isMissing = true
			t.Errorf("missing: %s", want)
		}
	}
	if isMissing {
		t.Log(strings.Join(rows, "\n"))
	}
	var unrotated []string
	for _, c := range realSettings(t, l, `{"topic":"docker_containers","keys":"log_rotation,gpus,cap_add"}`).Items {
		if slices.Contains(c.Unset, "log_rotation") {
			unrotated = append(unrotated, c.ID)
		}
		if isFull := c.ID == "full"; slices.Contains(c.Unset, "gpus") == isFull || strings.HasSuffix(c.Get("cap_add"), "NET_ADMIN") != isFull {
			t.Errorf("%+v", c)
		}
	}
	if fmt.Sprint(unrotated) != "[plain]" {
		t.Errorf("without log rotation: %s", unrotated)
	}
}

// knowsEveryKey asks for each key that the daemon has, set or not. The filter would withhold a new
// one, but somebody should decide whether it is harmless.
func knowsEveryKey(t *testing.T, l local) {
	out, err := l.here(nil, "docker", "container", "inspect", "full")
	var containers []struct{ Config, HostConfig map[string]json.RawMessage }
	if err != nil || json.Unmarshal([]byte(out), &containers) != nil || len(containers[0].HostConfig) < 50 {
		t.Fatal(out)
	}
	template := strings.Join(allowlist.ByID("host-docker-settings-inspect").Argv, " ")
	for _, keys := range []map[string]json.RawMessage{containers[0].Config, containers[0].HostConfig} {
		for key := range keys {
			if strings.Contains(template, `"`+key+`"`) == slices.Contains(dockersettings.WithheldFields, key) {
				t.Errorf("%s must be either in allowlist/dockersettings.go or in WithheldFields", key)
			}
		}
	}
}
