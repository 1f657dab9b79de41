package harness

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/answer/conclusion"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/why"
)

// A DockerGuest describes CT 103, whose first container is the proxy of wiki.example.org.
type DockerGuest struct {
	Containers []*Container
	// Upstream is the URL to which nginx forwards.
	Upstream string
	// Response is that of the site, or "" without probes.
	Response string
	// Programs and Baseline are further lines of those entries, and Entries further entries.
	Programs, Baseline string
	Entries            map[string]string
	// AlsoHost is the name of a Docker host that shows the same as the guest, or "".
	AlsoHost string
}

// Container is a simulated Docker container.
type Container struct {
	Name, Image, Program string
	// Network is "edge", another name, or "container:" and a name.
	Network string
	// Sockets are as in a scenario. They are unknown if it is "".
	Sockets            string
	Exposed, Published int
	Crashed            bool
	Project            string
	ComposeFile        string
	// WorkingDir is /opt/PROJECT if it is "".
	WorkingDir string
	Arguments  []string
	Labels     map[string]string
	// Inspected replaces fields of docker inspect.
	Inspected map[string]any
}

const (
	// WikiURL is the site of a [DockerGuest].
	WikiURL = "https://wiki.example.org"
	// EvidenceDir holds the input for the simulated commands of the node birch.
	EvidenceDir = "birch/root/evidence/"
)

// ContainerID returns the ID of the simulated container with a name.
func ContainerID(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }

// ContainerLog returns the entry that holds the log of the simulated container with a name.
func ContainerLog(name string) string {
	return EvidenceDir + "docker-" + ContainerID(name)[:12] + "-log.txt"
}

// BehindNginx is a wiki that works, and has done so in earlier scans.
func BehindNginx() *DockerGuest {
	return &DockerGuest{Upstream: "http://wiki:3000", Response: "200", Entries: map[string]string{}, Containers: []*Container{
		{Name: "proxy", Image: "jc21/nginx-proxy-manager:2", Program: "nginx", Network: "edge", Sockets: "*:443", Exposed: 443, Published: 443},
		{Name: "wiki", Image: "registry.example/wiki:2", Network: "edge", Sockets: "*:3000", Exposed: 3000, Project: "wiki"},
	}}
}

// BehindTraefik is BehindNginx with the route in the wiki's labels.
func BehindTraefik() *DockerGuest {
	g := BehindNginx()
	proxy := g.Containers[0]
	proxy.Image, proxy.Program = "traefik:v3.6", "traefik"
	proxy.Arguments = []string{"--providers.docker.exposedbydefault=false", "--entrypoints.tls.address=:443", "--entrypoints.tls.http.tls=true"}
	g.Wiki().Labels = RouterLabels("wiki", "wiki.example.org")
	return g
}

// RouterLabels returns the labels that make Traefik forward a host name to port 3000.
func RouterLabels(router, host string) map[string]string {
	return map[string]string{
		"traefik.enable": "true", "traefik.http.routers." + router + ".rule": "Host(`" + host + "`)",
		"traefik.http.services." + router + ".loadbalancer.server.port": "3000",
	}
}

// Wiki returns the container that serves [WikiURL].
func (g *DockerGuest) Wiki() *Container { return g.Containers[1] }

// Add adds a container, with an image named after it unless it has one.
func (g *DockerGuest) Add(c Container) {
	c.Image = cmp.Or(c.Image, "registry.example/"+c.Name+":1")
	g.Containers = append(g.Containers, &c)
}

// AddressOf returns the address of a container, and the gateway of its network.
func (g *DockerGuest) AddressOf(name string) (address, gateway string) {
	for i, c := range g.Containers {
		if owner, isShared := strings.CutPrefix(c.Network, "container:"); c.Name == name && isShared {
			return g.AddressOf(owner)
		} else if c.Name == name {
			prefix := show.Either(c.Network == "edge", "172.20.0.", "172.21.0.")
			return fmt.Sprint(prefix, i+2), prefix + "1"
		}
	}
	panic("no container " + name)
}

// describe returns a container as docker ps and docker inspect show it.
func (g *DockerGuest) describe(c *Container) (listed, inspected map[string]any) {
	address, gateway := g.AddressOf(c.Name)
	port := fmt.Sprint(c.Exposed, "/tcp")
	bindings := map[string]any{}
	if c.Published != 0 {
		bindings[port] = []map[string]string{{"HostIp": "0.0.0.0", "HostPort": fmt.Sprint(c.Published)}}
	}
	listed = map[string]any{
		"id": ContainerID(c.Name), "names": c.Name, "image": c.Image, "state": "running", "status": "Up 2 hours",
		"created": "2026-11-29 14:00:00 +0000 UTC", "ports": port, "networks": c.Network,
	}
	inspected = map[string]any{
		"id": ContainerID(c.Name), "name": "/" + c.Name, "created": "2026-11-29T14:00:00Z", "image": c.Image, "status": "running",
		"started": "2026-11-29T14:00:00Z", "restarts": 0, "restart_policy": "unless-stopped", "network_mode": c.Network,
		"exposed": map[string]any{port: struct{}{}}, "bindings": bindings, "ports": map[string]any{port: bindings[port]}, "mounts": []string{},
		"networks": map[string]any{c.Network: map[string]any{"ip": address, "prefix": 24, "gw": gateway}},
	}
	if owner, isShared := strings.CutPrefix(c.Network, "container:"); isShared {
		listed["networks"], inspected["networks"], inspected["network_mode"] = "", struct{}{}, "container:"+ContainerID(owner)
	}
	if c.Project != "" {
		compose := map[string]any{"project": c.Project, "service": c.Name, "number": "1", "oneoff": "False", "working_dir": cmp.Or(c.WorkingDir, "/opt/"+c.Project)}
		if c.ComposeFile != "" {
			compose["config_files"] = c.ComposeFile
		}
		inspected["compose"] = compose
		maps.Copy(listed, compose)
	}
	if c.Crashed {
		listed["state"], listed["status"] = "exited", "Exited (1) 20 minutes ago"
		inspected["status"], inspected["exit_code"], inspected["finished"], inspected["restart_policy"] = "exited", 1, "2026-11-29T15:40:00Z", "no"
	}
	maps.Copy(inspected, c.Inspected)
	if inspected["status"] == "created" {
		listed["state"], listed["status"] = "created", "Created"
	}
	return listed, inspected
}

// Scenario returns the cluster with the guest in its present state.
func (g *DockerGuest) Scenario(t *testing.T) fixtures.Scenario {
	const files, processes = EvidenceDir + "guest-103-files/", EvidenceDir + "guest-103-services.txt"
	line := func(v any) string {
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return string(text) + "\n"
	}
	entries := map[string]string{
		files + "data/nginx/proxy_host/1.conf": "server {\n  listen 443 ssl;\n  server_name wiki.example.org;\n  location / { proxy_pass " + g.Upstream + "; }\n}\n",
		processes:                              "address 10.20.0.103 172.20.0.1 172.21.0.1\n" + g.Programs,
		"baseline":                             "guest/103 2h route proxy " + WikiURL + " http://wiki:3000 guest/103 wiki\n" + g.Baseline,
		"probes":                               show.If(g.Response != "", "10.20.0.103:443 wiki.example.org "+g.Response+"\n* * 200\n"),
	}
	for _, c := range g.Containers {
		listed, inspected := g.describe(c)
		entries["birch/lxc-docker-ps+103.out"] += line(listed)
		entries["birch/lxc-docker-inspect+103.out"] += line(inspected)
		config := map[string]any{"Hostname": ContainerID(c.Name)[:12], "Cmd": c.Arguments, "Image": c.Image, "Labels": c.Labels}
		entries[files+"var/lib/docker/containers/"+ContainerID(c.Name)+"/config.v2.json"] = line(map[string]any{"Config": config})
		if address, _ := g.AddressOf(c.Name); !c.Crashed {
			entries[processes] += fmt.Sprintf("system.slice/docker-%s.scope %s 2026-11-29T14:00:00Z %s\n",
				ContainerID(c.Name), cmp.Or(c.Program, "node"), show.If(c.Sockets != "", "@"+address+" "+c.Sockets))
		}
	}
	g.addHost(entries, "103", "birch/lxc-docker-%s+103.out")
	maps.Copy(entries, g.Entries)
	return scenarios.Variant(t, "why-route-uses-published-port", entries)
}

// addHost copies the entries of a guest for AlsoHost. output is the pattern of those from Docker.
func (g *DockerGuest) addHost(entries map[string]string, vmid, output string) {
	if g.AlsoHost == "" {
		return
	}
	for entry, text := range maps.Clone(entries) {
		if name, isOfGuest := strings.CutPrefix(entry, EvidenceDir+"guest-"+vmid+"-"); isOfGuest {
			entries[g.AlsoHost+"/root/evidence/"+name] = text
		}
	}
	for _, verb := range []string{"ps", "inspect"} {
		entries[g.AlsoHost+"/host-docker-"+verb+".out"] = entries[fmt.Sprintf(output, verb)]
	}
	entries[g.AlsoHost+"/host-services.out"] = runningDocker + "/proc/900/cgroup:0::/system.slice/docker-" + ContainerID("proxy") + ".scope\n"
}

const runningDocker = "/proc/1/cgroup:0::/init.scope\n/proc/812/comm:dockerd\n/proc/812/cgroup:0::/system.slice/docker.service\n/etc/mtab: / ext4\n"

// Why diagnoses [WikiURL].
func (g *DockerGuest) Why(t *testing.T) *why.DiagnosisReport {
	return MustCall[*why.DiagnosisReport](t, ScenarioEnv(t, g.Scenario(t)), "why", SubjectArgs(WikiURL))
}

// StatusItems returns what status lists as needing attention.
func (g *DockerGuest) StatusItems(t *testing.T) []judge.Need {
	return MustCall[*judge.Status](t, ScenarioEnv(t, g.Scenario(t)), "status", "{}").Needs
}

// WantCause checks that status has one item, and that it and why give a cause.
func (g *DockerGuest) WantCause(t *testing.T, cause string) {
	t.Helper()
	states := func(text string) bool {
		_, reason, _ := strings.Cut(text, " because ")
		return strings.Contains(reason, cause)
	}
	if sentence := g.Why(t).Conclusion.Sentence; !states(sentence) {
		t.Errorf("why lacks the cause %q: %s", cause, sentence)
	}
	if needs := g.StatusItems(t); len(needs) != 1 || !states(needs[0].What) {
		t.Errorf("status lacks one item with the cause %q: %q", cause, show.Each(needs, func(n judge.Need) string { return n.What }))
	}
}

// GuestChanges is the entry that lists the changed files of a [DockerGuest].
const GuestChanges = EvidenceDir + "guest-103-changes.txt"

// LogErrors has a container log an error until just now.
func (g *DockerGuest) LogErrors(name, message string) {
	for minute := 55; minute < 60; minute++ {
		g.Entries[ContainerLog(name)] += fmt.Sprintf("2026-11-29T15:%d:58.000000000Z ERROR %s\n", minute, message)
	}
}

// WithEvidence lets why read logs and changed files.
func WithEvidence(g *DockerGuest, changes string) *DockerGuest {
	g.Entries["logs"], g.Entries[GuestChanges] = "", "100h /etc/hostname\n"+changes
	return g
}

// WithHistory returns the guest at a time, with a history that it shares with other calls.
func (g *DockerGuest) WithHistory(t *testing.T, history string, ago time.Duration) *session.Env {
	return WithHistoryAt(t, g.Scenario(t), history, ago)
}

// WhyAfterScan scans the guest, changes it, and asks about its site ten minutes later.
func (g *DockerGuest) WhyAfterScan(t *testing.T, change func()) conclusion.Answer {
	history := t.TempDir()
	MustCall[*judge.Status](t, g.WithHistory(t, history, 10*time.Minute), "status", "{}")
	change()
	return MustCall[*why.DiagnosisReport](t, g.WithHistory(t, history, 0), "why", SubjectArgs(WikiURL)).Conclusion
}
