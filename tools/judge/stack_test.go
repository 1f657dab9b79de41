package judge_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/parse"
)

// psFile reads a recorded docker ps.
func psFile(t *testing.T, name string) model.RuntimeAnswer {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("..", "parse", "testdata", "b", name))
	if err != nil {
		t.Fatal(err)
	}
	return answerOf(t, string(b), "")
}

// answerOf is what a runtime says that prints these lines for ps and inspect.
func answerOf(t *testing.T, ps, inspect string) model.RuntimeAnswer {
	t.Helper()
	cs, notes, err := parse.DockerPs([]byte(ps))
	if err != nil || len(notes) > 0 {
		t.Fatalf("%v, %v", err, notes)
	}
	ds, notes, err := parse.DockerInspect([]byte(inspect))
	if err != nil || len(notes) > 0 {
		t.Fatalf("%v, %v", err, notes)
	}
	told := map[string]*parse.ContainerDetail{}
	for i, d := range ds {
		told[d.ID] = &ds[i]
	}
	at := model.ContainerPlace{Where: model.Where{Guest: 105, GuestName: "apps"}, Status: model.PlaceOK, Runtime: "docker"}
	return model.RuntimeAnswer{Place: at, Containers: model.ContainersOf(at, cs, told)}
}

// A service's containers in the words of a test: project/service#number state
// status [image ID, policy].
type con struct {
	project, service string
	number           int
	state, status    string
	dir, depends     string
	oneoff           bool
	image, policy    string // policy "-" is for one that inspect told nothing of
	exit             int
	extra            string // further fields of inspect
}

func stackOf(t *testing.T, project string, cons ...con) *judge.Stack {
	t.Helper()
	var ps, inspect strings.Builder
	for i, c := range cons {
		id := fmt.Sprintf("%064x", i+1)
		name := fmt.Sprintf("%s-%s-%d", c.project, c.service, c.number)
		oneoff := "False"
		if c.oneoff {
			oneoff = "True"
		}
		fmt.Fprintf(&ps, `{"id":%q,"names":%q,"image":"img","state":%q,"status":%q,"created":"","ports":"","networks":"n","project":%q,"service":%q,"number":"%d","oneoff":%q,"config_files":"","working_dir":%q}`+"\n",
			id, name, c.state, c.status, c.project, c.service, c.number, oneoff, c.dir)
		if c.policy != "-" {
			fmt.Fprintf(&inspect, `{"id":%q,"name":%q,"image":"img","image_id":%q,"status":%q,"exit_code":%d,"restart_policy":%q,"compose":{"project":%q,"service":%q,"number":"%d","oneoff":%q,"working_dir":%q,"depends_on":%q}%s}`+"\n",
				id, "/"+name, c.image, c.state, c.exit, c.policy, c.project, c.service, c.number, oneoff, c.dir, c.depends, c.extra)
		}
	}
	return judge.StackOf(answerOf(t, ps.String(), inspect.String()), project, judge.GuestFiles{Kind: "lxc"}, judge.Judge{})
}

func up(service string, n int) con {
	return con{project: "app", service: service, number: n, state: "running", status: "Up 2 hours", extra: `,"health":{"status":"healthy"}`}
}

func ended(service string, n, code int) con {
	return con{project: "app", service: service, number: n, state: "exited", status: fmt.Sprintf("Exited (%d) 2 hours ago", code), exit: code}
}

func with(c con, policy, depends string) con {
	c.policy, c.depends = policy, depends
	return c
}

func image(c con, id string) con {
	c.image = id
	return c
}

func more(c con, extra string) con {
	c.extra = extra
	return c
}

func TestStackStates(t *testing.T) {
	created := con{project: "app", service: "web", number: 1, state: "created", status: "Created"}
	again := con{project: "app", service: "web", number: 1, state: "restarting", status: "Restarting (1) 8 seconds ago"}
	paused := con{project: "app", service: "web", number: 1, state: "paused", status: "Up 2 hours (Paused)"}
	untold := ended("job", 1, 0)
	untold.policy = "-"
	const port, check = `,"exposed":{"80/tcp":{}}`, `,"health":{"status":"unhealthy"}`
	// since is a container that was started again n times, the last time a while ago.
	since := func(service, while string, n int) con {
		c := up(service, 1)
		c.status = "Up " + while
		return more(c, fmt.Sprintf(`,"restarts":%d,"health":{"status":"starting"}`, n))
	}
	for _, tc := range []struct {
		name     string
		cons     []con
		want     string
		services string
		findings string
	}{
		{"all run", []con{up("web", 1), up("db", 1)}, "running", "db running 1/1, web running 1/1", ""},
		{"two run and one ended", []con{up("web", 1), up("web", 2), ended("web", 3, 1)}, "partial", "web partial 2/3", "COMPOSE_PARTIAL DOCKER_EXITED_NONZERO"},
		{"restarting is neither up nor down", []con{again}, "restarting", "web restarting 0/1", "DOCKER_RESTARTING"},
		{"one created, three ended", []con{created, ended("a", 1, 0), ended("b", 1, 1), ended("c", 1, 137)}, "down", "a down 0/1, b down 0/1, c down 0/1, web down 0/1",
			"COMPOSE_SERVICE_MISSING COMPOSE_SERVICE_MISSING COMPOSE_SERVICE_MISSING COMPOSE_SERVICE_MISSING DOCKER_EXITED_NONZERO DOCKER_EXITED_NONZERO"},
		{"paused", []con{paused}, "paused", "web paused 0/1", "DOCKER_DOWN"},
		{"of another project", []con{up("web", 1), {project: "other", service: "x", number: 1, state: "dead", status: "Dead"}}, "running", "web running 1/1", ""},

		{"a job that ended well", []con{up("web", 1), ended("migrate", 1, 0)}, "running", "migrate finished 0/1, web running 1/1", ""},
		{"a job of unless-stopped that others wait for", []con{with(up("web", 1), "always", "migrate:service_completed_successfully:false"), with(more(ended("migrate", 1, 0), port), "unless-stopped", "")}, "running", "migrate finished 0/1, web running 1/1", ""},
		{"a job that others wait for, removed", []con{with(up("web", 1), "always", "migrate:service_completed_successfully:false")}, "running", "migrate finished 0/1, web running 1/1", ""},
		{"a job from a service's image, which exposes a port", []con{with(image(more(up("web", 1), port), "aa"), "always", ""), image(more(ended("migrate", 1, 0), port), "aa")}, "running", "migrate finished 0/1, web running 1/1", "DOCKER_NO_HEALTHCHECK"},
		{"a service waits for a job that runs", []con{with(created, "always", "migrate:service_completed_successfully:false"), since("migrate", "3 minutes", 0)}, "partial", "migrate running 1/1, web down 0/1", "COMPOSE_SERVICE_MISSING info"},
		{"a service waits for a job that never ends", []con{with(created, "always", "migrate:service_completed_successfully:false"), up("migrate", 1)}, "partial", "migrate running 1/1, web down 0/1", "COMPOSE_SERVICE_MISSING"},
		{"a service waits for a healthy one", []con{with(created, "always", "db:service_healthy:false"), since("db", "40 seconds", 0)}, "partial", "db running 1/1, web down 0/1", "COMPOSE_SERVICE_MISSING info"},
		{"every job is done", []con{with(ended("job", 1, 0), "on-failure", "")}, "finished", "job finished 0/1", ""},
		{"it ended well, and no more is told", []con{untold}, "unknown", "job unknown 0/1", ""},

		{"a service that its owner stopped", []con{up("web", 1), with(ended("db", 1, 0), "unless-stopped", "")}, "partial", "db down 0/1, web running 1/1", "COMPOSE_SERVICE_MISSING info"},
		{"a stopped service with a port", []con{up("web", 1), more(ended("db", 1, 0), port)}, "partial", "db down 0/1, web running 1/1", "COMPOSE_SERVICE_MISSING"},
		{"a stopped service with a health check", []con{more(ended("db", 1, 0), check)}, "down", "db down 0/1", "COMPOSE_SERVICE_MISSING"},
		{"a stopped service on the guest's network", []con{more(ended("db", 1, 0), `,"network_mode":"host"`)}, "down", "db down 0/1", "COMPOSE_SERVICE_MISSING"},
		{"a stopped service that another one needs", []con{with(up("web", 1), "no", "db:service_started:false"), ended("db", 1, 0)}, "partial", "db down 0/1, web running 1/1", "COMPOSE_SERVICE_MISSING"},
		{"stopped together with a service", []con{more(ended("web", 1, 0), port), ended("db", 1, 0)}, "down", "db down 0/1, web down 0/1", "COMPOSE_SERVICE_MISSING COMPOSE_SERVICE_MISSING"},
		{"a job that others wait for in a stopped stack", []con{with(more(ended("web", 1, 0), port), "no", "migrate:service_completed_successfully:false"), ended("migrate", 1, 0)}, "down", "migrate finished 0/1, web down 0/1", "COMPOSE_SERVICE_MISSING"},
		{"a service that others need, removed", []con{with(up("web", 1), "always", "db:service_healthy:false")}, "running", "db missing 0/1, web running 1/1", "COMPOSE_SERVICE_MISSING info"},

		{"a number is no count", []con{up("web", 1), up("web", 4)}, "running", "web running 2/2", ""},
		{"a one-off is no part", []con{up("web", 1), {project: "app", service: "web", number: 1, state: "exited", status: "Exited (1) 1 hour ago", exit: 1, oneoff: true}}, "running", "web running 1/1", ""},

		{"up between two crashes", []con{since("web", "7 seconds", 4)}, "restarting", "web restarting 0/1", "DOCKER_RESTARTING"},
		{"up between two crashes, half an hour each", []con{since("web", "25 minutes (health: starting)", 48)}, "restarting", "web restarting 0/1", "DOCKER_RESTARTING"},
		{"up between two crashes, five hours each", []con{more(since("web", "4 hours", 3), `,"restarts":3,"created":"2026-11-28T20:00:00Z","started":"2026-11-29T11:00:00Z","health":{"status":"healthy"}`)}, "running", "web running 1/1", "DOCKER_RESTARTING"},
		{"three crashes in a year", []con{more(since("web", "4 hours", 3), `,"restarts":3,"created":"2025-11-28T20:00:00Z","started":"2026-11-29T11:00:00Z"`)}, "running", "web running 1/1", "DOCKER_NO_HEALTHCHECK"},
		{"started again a moment ago", []con{since("web", "Less than a second", 1)}, "restarting", "web restarting 0/1", "DOCKER_RESTARTING"},
		{"a crash of long ago", []con{more(since("web", "3 days", 57), `,"health":{"status":"healthy"}`)}, "running", "web running 1/1", ""},
		{"one crash an hour ago", []con{more(since("web", "About an hour", 1), `,"health":{"status":"healthy"}`)}, "running", "web running 1/1", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := stackOf(t, "app", tc.cons...)
			var got, codes []string
			for _, x := range s.Services {
				got = append(got, fmt.Sprintf("%s %s %d/%d", x.Service, x.State, x.Running, x.ExpectedMin))
			}
			for _, f := range s.Findings {
				codes = append(codes, f.Code)
				if f.Code == "COMPOSE_SERVICE_MISSING" && f.Severity == judge.Info {
					codes = append(codes, "info")
				}
			}
			slices.Sort(codes)
			if s.State != tc.want || strings.Join(got, ", ") != tc.services || strings.Join(codes, " ") != tc.findings {
				t.Errorf("%s: %s: %v", s.State, strings.Join(got, ", "), codes)
			}
		})
	}
}

func TestStackFromTwoDirectories(t *testing.T) {
	a, b := up("web", 1), up("db", 1)
	a.dir, b.dir = "/opt/one", "/opt/two/"
	s := stackOf(t, "app", a, b)
	if d := cmp.Diff([]string{"/opt/one", "/opt/two"}, s.WorkingDirs); d != "" {
		t.Errorf("directories (-want +got):\n%s", d)
	}
	if !slices.ContainsFunc(s.Findings, func(f judge.Finding) bool {
		return f.Code == "COMPOSE_PROJECT_COLLISION" && f.Subject == "stack/105/app"
	}) {
		t.Errorf("findings %v", s.Findings)
	}
	b.dir = "/opt/./one"
	if s := stackOf(t, "app", a, b); len(s.WorkingDirs) != 1 || len(s.Findings) != 0 {
		t.Errorf("one directory: %v, %v", s.WorkingDirs, s.Findings)
	}
}

func TestStackMixesImages(t *testing.T) {
	a, b := with(up("web", 1), "always", ""), with(up("web", 2), "always", "")
	a.image, b.image = "sha256:aa", "sha256:bb"
	if s := stackOf(t, "app", a, b); !s.Services[0].MixedImages {
		t.Error("two images of one service are not told")
	}
	b.image = a.image
	if s := stackOf(t, "app", a, b); s.Services[0].MixedImages {
		t.Error("one image is two")
	}
}

// The runtime's word decides: 137 alone is no proof of an OOM kill.
func TestOOMOnlyWhenTheRuntimeSaysSo(t *testing.T) {
	killed := with(ended("web", 1, 137), "always", "")
	oom := killed
	oom.extra = `,"oom_killed":true`
	has := func(s *judge.Stack, code string) bool {
		return slices.ContainsFunc(s.Findings, func(f judge.Finding) bool { return f.Code == code })
	}
	if s := stackOf(t, "app", killed); has(s, "DOCKER_OOM") || !has(s, "DOCKER_EXITED_NONZERO") || s.Services[0].Containers[0].OOMKilled {
		t.Errorf("killed: %v", s.Findings)
	}
	if s := stackOf(t, "app", oom); !has(s, "DOCKER_OOM") || has(s, "DOCKER_EXITED_NONZERO") {
		t.Errorf("oom: %v", s.Findings)
	}
}

func TestContainerWords(t *testing.T) {
	a := psFile(t, "docker-health-words.txt")
	found := map[string]string{}
	for _, f := range judge.Findings(judge.Judge{}.ContainerFindings([]model.RuntimeAnswer{a}, nil)...) {
		found[f.Key] = string(f.Severity) + " " + f.Code
	}
	want := map[string]string{
		"app-db-1": "warning DOCKER_UNHEALTHY", "app-job-1": "warning DOCKER_EXITED_NONZERO", "vpn": "warning DOCKER_RESTARTING", "gone": "warning DOCKER_EXITED_NONZERO", "frozen": "warning DOCKER_DOWN",
	}
	if d := cmp.Diff(want, found); d != "" {
		t.Errorf("findings (-want +got):\n%s", d)
	}
	words := map[string]string{}
	for _, c := range model.Containers(a) {
		words[c.Name] = c.Condition().Text()
	}
	want = map[string]string{
		"app-web-1": "healthy", "app-db-1": "unhealthy", "app-init-1": "exited (0)", "app-job-1": "exited (137)", "app-cache-1": "starting",
		"vpn": "restarting (1)", "old": "created", "frozen": "paused", "nohc": "running", "gone": "dead", "rm": "removing",
	}
	if d := cmp.Diff(want, words); d != "" {
		t.Errorf("words (-want +got):\n%s", d)
	}
}

func TestContainerPortsOfPs(t *testing.T) {
	got := map[string]string{}
	rows := model.Containers(psFile(t, "docker-ps-lines-and-labels.txt"))
	for _, c := range rows {
		got[c.Name] = c.PortsText()
	}
	want := map[string]string{"app-web-1": "8080->80/tcp 443/tcp", "media_db_1": "", "standalone": "53->53/udp 127.0.0.1:9000-9002->9000-9002/tcp"}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("ports (-want +got):\n%s", d)
	}
	if p := rows[slices.IndexFunc(rows, func(c model.Container) bool { return c.Name == "app-web-1" })].Ports[0]; len(p.Addresses) != 2 || !p.Listens(8080) || p.Listens(80) {
		t.Errorf("one publication with two listeners: %+v", p)
	}
}

func TestPortConflicts(t *testing.T) {
	line := func(n int, state, status, ports string) string {
		return fmt.Sprintf(`{"id":"%064x","names":"c%d","image":"i","state":%q,"status":%q,"created":"","ports":%q,"networks":"n"}`+"\n", n, n, state, status, ports)
	}
	detail := func(n int, state, bindings string) string {
		return fmt.Sprintf(`{"id":"%064x","name":"/c%d","image":"i","status":%q,"exit_code":128,"error":"driver failed programming external connectivity: Bind for 0.0.0.0:8080 failed: port is already allocated","bindings":%s,"ports":{}}`+"\n", n, n, state, bindings)
	}
	for _, tc := range []struct {
		name, ports, bindings string
		want                  string
	}{
		{"the same", "0.0.0.0:8080->80/tcp", `{"80/tcp":[{"HostIp":"","HostPort":"8080"}]}`, "8080/tcp"},
		{"in a range", "0.0.0.0:8079-8081->79-81/tcp", `{"80/tcp":[{"HostIp":"0.0.0.0","HostPort":"8080"}]}`, "8080/tcp"},
		{"another protocol", "0.0.0.0:8080->80/udp", `{"80/tcp":[{"HostIp":"","HostPort":"8080"}]}`, ""},
		{"another address", "127.0.0.1:8080->80/tcp", `{"80/tcp":[{"HostIp":"10.0.0.1","HostPort":"8080"}]}`, ""},
		{"one address of all", "127.0.0.1:8080->80/tcp", `{"80/tcp":[{"HostIp":"0.0.0.0","HostPort":"8080"}]}`, "8080/tcp"},
		{"the other family", "[::1]:8080->80/tcp", `{"80/tcp":[{"HostIp":"0.0.0.0","HostPort":"8080"}]}`, ""},
		{"any host port", "0.0.0.0:8080->80/tcp", `{"80/tcp":[{"HostIp":"","HostPort":""}]}`, ""},
	} {
		a := answerOf(t, line(1, "running", "Up", tc.ports)+line(2, "created", "Created", ""), detail(2, "created", tc.bindings))
		got := ""
		for _, f := range judge.Findings(judge.Judge{}.ContainerFindings([]model.RuntimeAnswer{a}, nil)...) {
			if f.Code == "PORT_CONFLICT" {
				got = f.Message
			}
		}
		if (tc.want == "") != (got == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// Podman tells the ports of a pod of each container in it: that is one port, of who holds
// the pod's network, and nothing that two want.
func TestPortsOfAPod(t *testing.T) {
	const ports = `"ports":{"80/tcp":[{"HostIp":"","HostPort":"8080"}]}`
	ps, inspect := "", ""
	for i, mode := range []string{"bridge", "container:" + strings.Repeat("a", 64)} {
		ps += fmt.Sprintf(`{"id":"%064x","names":"c%d","image":"i","state":"Up 7 seconds","status":"Up 7 seconds","created":"","ports":"0.0.0.0:8080->80/tcp","networks":""}`+"\n", i, i)
		inspect += fmt.Sprintf(`{"id":"%064x","name":"c%d","image":"i","status":"running","restarts":%d,"network_mode":%q,%s}`+"\n", i, i, 4*i, mode, ports)
	}
	var got []string
	for _, f := range judge.Findings(judge.Judge{}.ContainerFindings([]model.RuntimeAnswer{answerOf(t, ps, inspect)}, nil)...) {
		if strings.HasPrefix(f.Code, "PORT_") {
			got = append(got, f.Message)
		}
	}
	if d := cmp.Diff([]string{`1 port is published on all interfaces: "c0" 8080->80/tcp`}, got); d != "" {
		t.Errorf("findings (-want +got):\n%s", d)
	}
}

// Laws: no list of a report is nil, whatever the place's answer was.
func TestStackListsAreNeverNil(t *testing.T) {
	s := judge.StackOf(model.RuntimeAnswer{Place: model.ContainerPlace{Status: model.PlaceNoDocker}}, "x", judge.GuestFiles{}, judge.Judge{})
	if s.WorkingDirs == nil || s.ConfigFiles == nil || s.Services == nil || s.OneOff == nil || s.Networks == nil || s.Mounts == nil || s.Findings == nil {
		t.Errorf("%+v", s)
	}
}
