package monitor

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
)

// This file models a homelab whose state alone decides what a visitor of each site sees, and renders that
// state as a scenario. nginx in CT 101 has its routes in files, and Traefik in CT 103 takes one from labels.

type modelSite string

const (
	notesSite modelSite = "https://notes.example.org" // nginx in CT 104
	shopSite  modelSite = "https://buy.example.org"   // a container with a published port
	vaultSite modelSite = "https://vault.example.org" // the same, behind a login
	nasSite   modelSite = "https://nas.example.org"   // no known machine
	jobsSite  modelSite = "http://jobs.example.org"   // a container behind Traefik
)

var (
	modelSites      = []modelSite{notesSite, shopSite, vaultSite, nasSite, jobsSite}
	modelContainers = map[modelSite]string{shopSite: "shop", vaultSite: "vault", jobsSite: "jobs"}
	publishedPorts  = map[string]int{"shop": 8080, "vault": 8081, "edge": 80}
	modelUpstreams  = map[modelSite]string{
		notesSite: "10.20.0.104:80", shopSite: "10.20.0.103:8080", vaultSite: "10.20.0.103:8081", nasSite: "10.20.0.9:5000",
	}
)

func (s modelSite) host() string { return string(s)[strings.Index(string(s), "://")+3:] }

// A partState is that of a container or of CT 104.
type partState int

const (
	partRuns partState = iota
	partCrashed
	partStoppedByOwner
	partRemoved
)

// A blindness is a source that pvelens cannot use, while visitors notice nothing.
type blindness int

const (
	seesAll blindness = iota
	routesMoved
	dockerUnlisted
	proxyUnverified
	networkMistyped
)

type homelabModel struct {
	// responses holds what an application returns instead of 200, in the terms of a probe script.
	responses   map[modelSite]string
	unresolved  map[modelSite]bool
	unrouted    map[modelSite]bool
	containers  map[string]partState
	guest       partState
	tasksForgot bool // the node no longer lists the task that stopped the guest
	proxyIsDown bool
	deadNodes   map[string]bool // those of a [clusterModel]
	blindness   blindness
	clock       time.Duration
	// protected lists the sites whose applications want a password.
	protected []modelSite
}

func newHomelabModel() *homelabModel {
	return &homelabModel{responses: map[modelSite]string{}, unresolved: map[modelSite]bool{}, unrouted: map[modelSite]bool{}, containers: map[string]partState{}, deadNodes: map[string]bool{}}
}

func (m *homelabModel) applicationRuns(s modelSite) bool {
	return m.containers[modelContainers[s]] == partRuns && (s != notesSite || m.guest == partRuns && !m.deadNodes["cedar"])
}

func (m *homelabModel) proxyRuns(s modelSite) bool {
	return show.Either(s == jobsSite, m.containers["edge"] == partRuns, !m.proxyIsDown)
}

// works is what a visitor finds.
func (m *homelabModel) works(s modelSite) bool {
	return m.proxyRuns(s) && m.applicationRuns(s) && m.responses[s] == "" && !m.unresolved[s] && !m.unrouted[s]
}

func (m *homelabModel) probes() string {
	var script strings.Builder
	for _, s := range modelSites {
		direct := show.Either(m.applicationRuns(s), cmp.Or(m.responses[s], "200"), "refused")
		front := show.Either(m.applicationRuns(s), direct, show.Either(s == jobsSite, "404", "502"))
		switch {
		case !m.proxyRuns(s):
			front = "refused"
		case m.unrouted[s]:
			front = "404"
		case s == vaultSite:
			front = "302"
		}
		fmt.Fprintln(&script, show.Either(s == jobsSite, "10.20.0.103:80", "10.20.0.101:443"), s.host(), front)
		if upstream := modelUpstreams[s]; upstream != "" {
			fmt.Fprintln(&script, upstream, "*", direct)
		}
		fmt.Fprintln(&script, "lookup", s.host(), show.Either(m.unresolved[s], "no_such_name", show.Either(s == jobsSite, "10.20.0.103", "10.20.0.101")))
	}
	return withPassword(m.protected...).Replace(script.String()) + "* * 200\nlookup * 10.20.0.102\n"
}

// withPassword edits a probe script, so that the applications of some sites return 401 while they work.
func withPassword(sites ...modelSite) *strings.Replacer {
	var pairs []string
	for _, s := range sites {
		pairs = append(pairs, s.host()+" 200", s.host()+" 401", modelUpstreams[s]+" * 200", modelUpstreams[s]+" * 401")
	}
	return strings.NewReplacer(pairs...)
}

func modelContainerID(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }

// dockerLines returns what docker ps and docker inspect print for a container.
func dockerLines(name string, state partState) (listed, inspected string) {
	id, image := modelContainerID(name), show.Either(name == "edge", "traefik:3", "registry.example/"+name+":1")
	status, words, exit, finished, ports, bindings := "running", "Up 2 hours", 0, "0001-01-01T00:00:00Z", "", "{}"
	if port := publishedPorts[name]; port != 0 {
		ports, bindings = fmt.Sprintf("0.0.0.0:%d->80/tcp", port), fmt.Sprintf(`{"80/tcp":[{"HostIp":"0.0.0.0","HostPort":"%d"}]}`, port)
	}
	if state != partRuns {
		exit = show.Either(state == partCrashed, 1, 0)
		status, words, finished, ports = "exited", fmt.Sprintf("Exited (%d) 20 minutes ago", exit), "2026-11-29T15:40:00Z", ""
	}
	compose := fmt.Sprintf(`"project":%q,"service":%[1]q,"number":"1","oneoff":"False","config_files":"/opt/%[1]s/compose.yaml","working_dir":"/opt/%[1]s"`, name)
	listed = fmt.Sprintf(`{"id":%q,"names":%q,"image":%q,"state":%q,"status":%q,"created":"2026-11-29 14:00:00 +0000 UTC","ports":%q,"networks":"web",%s}`+"\n",
		id, name, image, status, words, ports, compose)
	inspected = fmt.Sprintf(`{"id":%q,"name":"/%s","created":"2026-11-29T14:00:00Z","image":%q,"image_id":"sha256:%[1]s","status":%[4]q,"exit_code":%d,`+
		`"error":[""],"started":"2026-11-29T14:00:00Z","finished":%q,"restart_policy":%q,"network_mode":"web","bindings":%s,"ports":%s,"networks":{},"mounts":[],"compose":{%s}}`+"\n",
		id, name, image, status, exit, finished, show.Either(state == partCrashed, "on-failure", "unless-stopped"), bindings, show.Either(state == partRuns, bindings, "{}"), compose)
	return listed, inspected
}

func scenarioEntry(t *testing.T, scenario, name string) string {
	text, err := fs.ReadFile(scenarios.Open(scenario+".txtar"), name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// entries returns how the model differs from the scenario probes-healthy.
func (m *homelabModel) entries(t *testing.T) map[string]string {
	const evidence, nginx = "birch/root/evidence/", "birch/root/evidence/guest-101-files/etc/nginx/"
	const listed, inspected, processes = "birch/lxc-docker-ps+103.out", "birch/lxc-docker-inspect+103.out", evidence + "guest-103-services.txt"
	entries := map[string]string{"baseline": "", "probes": m.probes(), processes: "address 10.20.0.103\n", listed: "", inspected: "", nginx + "sites-enabled/all": "\n"}
	for _, s := range modelSites {
		if s != jobsSite && !m.unrouted[s] {
			entries[nginx+"sites-enabled/all"] += fmt.Sprintf("server { listen 443 ssl; server_name %s; location / { proxy_pass http://%s; } }\n", s.host(), modelUpstreams[s])
		}
	}
	records := map[string]string{
		"edge": `{"Args":["--providers.docker","--providers.docker.exposedbydefault=false","--entrypoints.web.address=:80"]}`,
		"jobs": `{"Config":{"Labels":{"traefik.enable":"true","traefik.http.routers.a.rule":"Host(` + "`jobs.example.org`" + `)","traefik.http.services.a.loadbalancer.server.port":"81"}}}`,
	}
	for _, name := range []string{"edge", "jobs", "shop", "vault"} {
		state := m.containers[name]
		if state == partRemoved {
			continue
		}
		line, details := dockerLines(name, state)
		entries[listed] += line
		entries[inspected] += details
		entries[evidence+"guest-103-files/var/lib/docker/containers/"+modelContainerID(name)+"/config.v2.json"] = cmp.Or(records[name], `{"Config":{"Hostname":"a"}}`) + "\n"
		if state == partRuns {
			entries[processes] += "system.slice/docker-" + modelContainerID(name) + ".scope " + show.Either(name == "edge", "traefik", name) + " boot\n"
		}
	}
	entries[evidence+"guest-101-services.txt"] = "address 10.20.0.101\ncron.service cron boot\n" + show.If(!m.proxyIsDown, "nginx.service nginx boot *:443\n")
	if m.guest != partRuns {
		const samples, tasks = "birch/root/etc/pve/.rrd", "birch/root/var/log/pve/tasks/active"
		entries[samples] = scenarioEntry(t, "probes-guest-died", samples)
		if m.guest == partStoppedByOwner && !m.tasksForgot {
			entries[tasks] = scenarioEntry(t, "probes-guest-shut-down", tasks)
		}
	}
	switch m.blindness {
	case routesMoved:
		entries[nginx+"nginx.conf"] = "http { include /opt/sites/*; }\n"
	case dockerUnlisted:
		entries[listed], entries["birch/lxc-docker-ps+103.exit"] = "", "1\n"
	case proxyUnverified:
		entries["birch/neighbours.out"] = strings.Replace(scenarioEntry(t, "probes-healthy", "birch/neighbours.out"), "bc:24:11:00:00:65", "bc:24:11:00:00:99", 1)
	}
	return entries
}

// env is a new process that has only what is stored in dir.
func (m *homelabModel) env(t *testing.T, dir string) *session.Env {
	sc := scenarios.Variant(t, "probes-healthy", m.entries(t))
	env := collecttest.Replay(t, sc, fixtures.Options{})
	backend, _ := env.Open("") // a replay always opens
	now := sc.Clock.Add(m.clock)
	backend.Source, backend.History, backend.Now = "", dir, func() time.Time { return now }
	if _, profile := collecttest.Behind(t, env); m.blindness == networkMistyped {
		profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.2.0.0/24")}
	}
	return env
}
