package services

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/procfs"
	"pvelens/tools/recording"
	"pvelens/tools/show"
)

var containerID = strings.Repeat("ab12", 16)

// search returns the output of host-processes for a description as in fixtures/README.md, in
// which ID stands for containerID.
func search(description string) []byte {
	text := "address 192.168.1.50\n" + strings.ReplaceAll(description, "ID", containerID)
	source := fixtures.WithServices(recording.Recorded(fstest.MapFS{}, ".", nil), fstest.MapFS{"services.txt": {Data: []byte(text)}})
	answer, _ := source.Answer(recording.Command("host-processes"))
	return answer.Stdout
}

func hostOf(out []byte, runtimes ...model.RuntimeAnswer) (host Host) {
	snapshot, _, _ := procfs.Parse(out)
	facts := Facts{Processes: ByContainer(snapshot.Processes)[0], Runtimes: runtimes}
	if network := snapshot.Networks[procfs.OwnNamespace]; network != nil {
		facts.Network, facts.Holders = *network, snapshot.Holders(network.Sockets)
	}
	host.Fill(facts)
	return host
}

func summary(host Host) (lines []string) {
	for _, s := range host.Services {
		line := fmt.Sprint(s.Kind, " ", s.Name, show.If(s.State != Running, " "+string(s.State)), show.If(s.Plumbing, " hidden"))
		for _, p := range s.Ports {
			line += fmt.Sprint(" ", p.Addresses, p.Number, "/", p.Protocol, show.If(p.Activated, " activated"), show.If(p.Published, " published"))
		}
		lines = append(lines, strings.ReplaceAll(line, "] ", "]:"))
	}
	return lines
}

func runtime(name Kind, c model.Container) []model.RuntimeAnswer {
	c.ID, c.Name = containerID, "web"
	return []model.RuntimeAnswer{{Place: model.ContainerPlace{Runtime: string(name)}, Containers: []model.Container{c}}}
}

func TestWhatRunsAndListens(t *testing.T) {
	running := model.Container{State: "running"}
	published := model.Container{State: "running", Ports: []model.ContainerPort{
		{Protocol: "tcp", HostPort: 8080, Published: true, Addresses: []string{"192.168.1.50"}},
	}}
	for name, c := range map[string]struct {
		description string
		runtimes    []model.RuntimeAnswer
		want        []string
	}{
		"systemd": {
			description: "nginx.service nginx 2h *:80 [::]:80\nnginx.service nginx 1h *:80\ncron.service cron boot\n" +
				"system-postgresql.slice/postgresql@15-main.service postgres boot [::1]:5432\n" + `my\x2dapp.service app boot`,
			want: []string{"systemd cron hidden", "systemd my-app", "systemd nginx [0.0.0.0 ::]:80/tcp", "systemd postgresql@15-main [::1]:5432/tcp"},
		},
		"OpenRC": {
			description: "init.scope init boot\nopenrc.dnsmasq dnsmasq boot *:53 *:53/udp",
			want:        []string{"openrc dnsmasq [0.0.0.0]:53/tcp [0.0.0.0]:53/udp"},
		},
		"programs outside units": {
			description: "user.slice/session-1.scope bash 1h\nuser.slice/session-1.scope python3 1h *:8000\nuser.slice/session-1.scope dig 1s *:45123/udp",
			want:        []string{"process dig hidden [0.0.0.0]:45123/udp", "process python3 [0.0.0.0]:8000/tcp"},
		},
		"socket activation": {
			description: "init.scope systemd boot *:22 *:631 *:9090\ncups.service cupsd 1h *:631",
			want: []string{
				"systemd cups [0.0.0.0]:631/tcp activated", "port port 22 hidden [0.0.0.0]:22/tcp activated", "port port 9090 [0.0.0.0]:9090/tcp activated",
			},
		},
		"socket activation for a user": {
			description: "user@1000.service/init.scope systemd 2h *:6600\nuser@1000.service/app.slice/mpd.service mpd 1h *:6600",
			want:        []string{"systemd mpd [0.0.0.0]:6600/tcp activated", "systemd user@1000 hidden"},
		},
		"a desktop": {
			description: "user.slice/user@1000.service/pipewire.service/x pipewire 1h\nuser.slice/user@1000.service/sync.service/x sync 1h *:8384",
			want:        []string{"systemd pipewire hidden", "systemd sync [0.0.0.0]:8384/tcp"},
		},
		"an inherited socket": {
			description: "child.service child 1h *:80\nparent.service parent 2h *:80",
			want:        []string{"systemd child", "systemd parent [0.0.0.0]:80/tcp"},
		},
		"a nested machine": {
			description: "lxc.payload.test/system.slice/nginx.service/main nginx 1h\nmachine.slice/systemd-nspawn@a.service/payload/b.service/main b 1h",
		},
		"a published port": {
			description: "docker.service docker-proxy 1h 192.168.1.50:8080\nsystem.slice/docker-ID.scope nginx 1h\nother.service other 1h 127.0.0.1:8080",
			runtimes:    runtime(Docker, published),
			want:        []string{"systemd docker hidden", "systemd other [127.0.0.1]:8080/tcp", "docker web [192.168.1.50]:8080/tcp published"},
		},
		"Docker in the host's network": {
			description: "docker/ID nginx 1h *:80", runtimes: runtime(Docker, running), want: []string{"docker web [0.0.0.0]:80/tcp"},
		},
		"Podman in the host's network": {
			description: "machine.slice/libpod-ID.scope/container nginx 1h *:80\nmachine.slice/libpod-conmon-ID.scope conmon 1h",
			runtimes:    runtime(Podman, running), want: []string{"podman web [0.0.0.0]:80/tcp"},
		},
		"a Quadlet": {
			description: "system.slice/site.service/libpod-payload-ID nginx 1h *:80\nsystem.slice/site.service/runtime conmon 1h",
			runtimes:    runtime(Podman, running), want: []string{"systemd site", "podman web [0.0.0.0]:80/tcp"},
		},
		"a container whose runtime was not asked": {
			description: "system.slice/docker-ID.scope/system.slice/a.service nginx 1h", want: []string{"docker ab12ab12ab12"},
		},
		"a one-off container": {
			description: "docker/ID sh 1s",
			runtimes:    runtime(Docker, model.Container{State: "running", Compose: parse.Compose{OneOff: true}}),
			want:        []string{"docker web hidden"},
		},
		"a crashed container": {
			runtimes: runtime(Docker, model.Container{State: "exited", ExitCode: new(1)}), want: []string{"docker web failed"},
		},
		"a container that its owner stopped": {
			runtimes: runtime(Docker, model.Container{State: "exited", ExitCode: new(137), ManuallyStopped: true}), want: []string{"docker web stopped"},
		},
		"odd names": {
			description: `a\x1b\x5b2J\x0ab.service a boot` + "\nx.scope \x1b[0m boot *:81",
			want:        []string{"systemd a b", "process unnamed [0.0.0.0]:81/tcp"},
		},
	} {
		if d := cmp.Diff(c.want, summary(hostOf(search(c.description), c.runtimes...))); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestPortsOfAKernelWithoutInodes(t *testing.T) {
	out := search("a.service a boot 127.0.0.1:80 192.168.1.50:80 127.0.0.1:25 *:68/udp")
	got := summary(hostOf(regexp.MustCompile(`.*:ino:.*\n`).ReplaceAll(out, nil)))
	want := []string{"systemd a", "port port 25 hidden [127.0.0.1]:25/tcp", "port port 68 hidden [0.0.0.0]:68/udp", "port port 80 [127.0.0.1 192.168.1.50]:80/tcp"}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestConnectionsHaveADirection(t *testing.T) {
	host := hostOf(search("web.service nginx boot 192.168.1.50:80 <-192.168.1.31:80 ->192.168.1.60:5432\n" +
		"www.service other boot 127.0.0.1:80\nclosing.service postgres boot <-192.168.1.32:5432"))
	want := []Connection{
		{Inbound: true, Peer: netip.MustParseAddr("192.168.1.31"), Port: 80, Unit: "web.service"},
		{Inbound: true, Peer: netip.MustParseAddr("192.168.1.32"), Port: 5432, Unit: "closing.service"},
		{Peer: netip.MustParseAddr("192.168.1.60"), Port: 5432, Unit: "web.service"},
	}
	if d := cmp.Diff(fmt.Sprint(want), fmt.Sprint(host.Connections)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestStartTimesAndAddresses(t *testing.T) {
	host := hostOf(search("address 172.17.0.1 10.0.0.2\nbooted 72h\na.service a 1h\na.service a 2h"))
	if age := host.Services[0].StartedAt.Sub(host.BootedAt).Hours(); age != 70 {
		t.Errorf("it started %v hours after the boot", age)
	}
	all := []netip.Addr{netip.MustParseAddr("172.17.0.1"), netip.MustParseAddr("192.168.1.50")}
	if got := LANFirst(all, netip.MustParseAddr("192.168.1.1")); got[0] != all[1] {
		t.Errorf("got %v", got)
	}
}

func TestProcessesAreSortedByContainer(t *testing.T) {
	got := ByContainer(map[procfs.PID]*procfs.Process{
		1: {Cgroup: "/lxc.monitor/101"}, 2: {Cgroup: "/lxc/101/ns/init.scope"}, 3: {Cgroup: "/lxc/1010/ns"}, 4: {Cgroup: "/lxc/101/ns/lxc/102/ns"},
	})
	if len(got) != 3 || len(got[0]) != 1 || len(got[101]) != 2 || len(got[1010]) != 1 || got[101][2].Cgroup != "/init.scope" {
		t.Errorf("got %v", got)
	}
}

// A guest controls its output. Whatever it prints gives named, sanitised services.
func FuzzServices(f *testing.F) {
	f.Add(search("init.scope systemd boot *:22\na\\x1b.service a 1h [::]:80 <-192.168.1.31:80 *:53/udp\ndocker/ID b 1h ->10.0.0.1:80"))
	f.Add([]byte("/proc/-1/stat:1:1 () S\n/proc/net/tcp:1:0:0 0:0 0A 1 2 3 4 5 6\n/proc/1/fdinfo/:1:ino:\n/proc/net/route:1:a b c"))
	f.Fuzz(func(t *testing.T, out []byte) {
		host := hostOf(out)
		for _, s := range host.Services {
			for _, text := range append(s.Programs, s.Name, s.Unit) {
				if strings.ContainsAny(text, "\x00\x1b\r\n") || s.Name == "" || s.Unit == "" {
					t.Errorf("got %+v", s)
				}
			}
			for _, p := range s.Ports {
				if len(p.Addresses) == 0 || !p.Addresses[0].IsValid() {
					t.Errorf("got %+v", p)
				}
			}
		}
	})
}
