package harness

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/show"
)

// A VMHomelab has Compose stacks behind Traefik in VM 102, and a site in CT 104 behind Caddy in CT 101.
// Probes and logs are on, and earlier scans have seen every site work.
type VMHomelab struct {
	DockerGuest
	// Failing is the URL of the site that returns 502, or "".
	Failing string
	// WithoutLogs turns log access off.
	WithoutLogs bool
}

const (
	// VersionLabel is the label that holds an image's version.
	VersionLabel = "org.opencontainers.image.version"
	// NotesURL is the site in CT 104.
	NotesURL = "https://notes.example.org"
	// JournaldService is the line for journald in a guest's services.txt.
	JournaldService = "systemd-journald.service systemd-journal boot\n"
)

// NewVMHomelab gives each stack an application with a health check, and a database. The first is the wiki.
func NewVMHomelab(stacks int) *VMHomelab {
	h := &VMHomelab{DockerGuest: *BehindTraefik()}
	h.Containers = h.Containers[:1]
	for i := range stacks {
		name := show.Either(i == 0, "wiki", fmt.Sprint("app", i))
		h.Add(Container{
			Name: name, Project: name, Network: "edge", Sockets: "*:3000 ->" + containerAddress(2*i+2) + ":5432", Exposed: 3000,
			Labels: RouterLabels(name, name+".example.org"),
		})
		h.Add(Container{Name: name + "-db", Project: name, Program: "postgres", Network: "edge", Sockets: "*:5432", Exposed: 5432})
	}
	return h
}

func containerAddress(i int) string { return fmt.Sprintf("172.20.%d.%d", i/250, i%250+2) }

// Scenario returns the cluster with the VM in its present state.
func (h *VMHomelab) Scenario(t testing.TB) fixtures.Scenario {
	const files, processes, search = EvidenceDir + "guest-102-files/", EvidenceDir + "guest-102-services.txt", "birch/qemu-services+102.inner.out"
	line := func(v any) string {
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return string(text) + "\n"
	}
	neighbour := func(vmid int) map[string]any {
		return map[string]any{"dst": fmt.Sprint("10.20.0.", vmid), "dev": "vmbr0", "lladdr": fmt.Sprintf("bc:24:11:00:00:%x", vmid), "state": []string{"REACHABLE"}}
	}
	entries := map[string]string{
		"logs":   "",
		"probes": show.If(h.Failing != "", "* "+strings.TrimPrefix(h.Failing, "https://")+" 502\n") + "* * 200\n",
		"baseline": "guest/101 2h route caddy.service " + NotesURL + " http://10.20.0.104:3000 guest/104 notes.service\n" +
			"guest/104 2h notes.service *:3000\nguest/102 2h address 10.20.0.102\nguest/102 2h docker.proxy *:443\n",
		"birch/lxc-services.out": "/proc/1101/cgroup:0::/lxc/101/ns/init.scope\n/proc/1101/status:NSpid:\t1101\t1\n" +
			"/proc/1103/cgroup:0::/lxc/103/ns/init.scope\n/proc/1103/status:NSpid:\t1103\t1\n" +
			"/proc/1104/cgroup:0::/lxc/104/ns/init.scope\n/proc/1104/status:NSpid:\t1104\t1\n",
		"birch/neighbours.out":                 line(show.Each([]int{101, 102, 104}, neighbour)),
		EvidenceDir + "guest-101-services.txt": "address 10.20.0.101\ncaddy.service caddy 2h *:443\n" + JournaldService,
		EvidenceDir + "guest-103-services.txt": "address 10.20.0.103\n",
		EvidenceDir + "guest-104-services.txt": "address 10.20.0.104\nnotes.service node 2h *:3000\n" + JournaldService,
		EvidenceDir + "guest-101-files/var/lib/caddy/.config/caddy/autosave.json": `{"apps":{"http":{"servers":{"srv0":{"listen":[":443"],"routes":[` +
			`{"match":[{"host":["notes.example.org"]}],"handle":[{"handler":"reverse_proxy","upstreams":[{"dial":"10.20.0.104:3000"}]}],"terminal":true}]}}}}}`,
		search:    runningDocker,
		processes: "address 10.20.0.102 172.20.0.1\n",
	}
	for i, c := range h.Containers {
		listed, inspected := h.describe(c)
		if c.Inspected["networks"] == nil {
			inspected["networks"] = map[string]any{c.Network: map[string]any{"ip": containerAddress(i), "prefix": 16, "gw": "172.20.0.1"}}
		}
		inspected["image_id"] = "sha256:" + ContainerID(c.Image+c.Labels[VersionLabel])
		if c.Published != 0 {
			listed["ports"] = fmt.Sprintf("0.0.0.0:%d->%d/tcp", c.Published, c.Exposed)
		}
		if c.Labels != nil {
			entries["baseline"] += fmt.Sprintf("guest/102 2h route proxy https://%s.example.org http://%[1]s:3000 guest/102 %[1]s\n", c.Name)
			if _, hasOwnHealth := inspected["health"]; !c.Crashed && !hasOwnHealth {
				listed["status"], inspected["health"] = "Up 2 hours (healthy)", map[string]any{"status": "healthy", "streak": 0}
			}
		}
		entries["birch/qemu-docker-ps+102.inner.out"] += line(listed)
		entries["birch/qemu-docker-inspect+102.inner.out"] += line(inspected)
		config := map[string]any{"Hostname": ContainerID(c.Name)[:12], "Cmd": c.Arguments, "Image": c.Image, "Labels": c.Labels}
		entries[files+"var/lib/docker/containers/"+ContainerID(c.Name)+"/config.v2.json"] = line(map[string]any{"Config": config})
		if !c.Crashed {
			entries[processes] += fmt.Sprintf("system.slice/docker-%s.scope %s %s @%s %s\n", ContainerID(c.Name), cmp.Or(c.Program, "node"), inspected["started"], containerAddress(i), c.Sockets)
		}
	}
	h.addHost(entries, "102", "birch/qemu-docker-%s+102.inner.out")
	if h.WithoutLogs {
		delete(entries, "logs")
	}
	maps.Copy(entries, h.Entries)
	return scenarios.Variant(t, "cost-vm-and-docker", entries)
}
