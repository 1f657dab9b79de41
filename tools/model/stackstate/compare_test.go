package stackstate

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

const (
	overrideFile = "/opt/stacks/shop/compose.override.yaml"
	extraFile    = "/opt/stacks/shop/extra.yaml"
	digest       = "@sha256:aac91a7075280a03cd36c035690f3dc97b5ad2fa12b33f80ad3991c9fed5333a"
)

func verdictOn(s *Stack) string {
	if len(s.Differences) == 0 {
		return show.Either(s.Unknown == nil, "same", "unknown")
	}
	return strings.Join(show.Each(s.Differences, func(d model.StackDifference) string { return show.Join(" ", string(d.Kind), d.Service) }), ", ")
}

func (m *machine) label(files ...string) {
	for _, d := range m.containers {
		d.Compose.ConfigFiles = files
	}
}

func TestDifferencesAndTheirLookAlikes(t *testing.T) {
	for name, c := range map[string]struct {
		change func(m *machine)
		want   string
	}{
		"as written": {func(*machine) {}, "same"},

		"another tag":           {func(m *machine) { m.web().Image.Value = "nginx:1.28" }, "image web"},
		"another registry":      {func(m *machine) { m.web().Image.Value = "ghcr.io/nginx:1.27" }, "image web"},
		"a full name":           {func(m *machine) { m.web().Image.Value = "docker.io/library/nginx:1.27" }, "same"},
		"an implied latest":     {func(m *machine) { m.web().Image.Value, m.containers[0].Image = "nginx", "nginx:latest" }, "same"},
		"a digest added":        {func(m *machine) { m.web().Image.Value += digest }, "same"},
		"one digest":            {func(m *machine) { m.web().Image.Value, m.containers[0].Image = "nginx:1"+digest, "nginx"+digest }, "same"},
		"made from an ID":       {func(m *machine) { m.containers[0].Image = digest[1:] }, "same"},
		"a variable":            {func(m *machine) { m.web().Image = stackfiles.Fact[string]{} }, "same"},
		"a built image":         {func(m *machine) { m.web().Image.Value, m.containers[0].Image = "", "shop-web" }, "same"},
		"a stopped old version": {func(m *machine) { m.containers[0].State, m.containers[0].Image = parse.StateExited, "nginx:1.1" }, "image web"},
		"replicas": {func(m *machine) {
			m.containers[1].Image, m.run("shop", "db", "postgres:16", shopFile).Name = "postgres:16", "shop-db-2"
		}, "image db"},
		"a one-off of another image": {func(m *machine) { m.run("shop", "db", "postgres:9", shopFile).Compose.OneOff = true }, "same"},

		"another port":     {func(m *machine) { m.web().Ports.Value[0].Published = 8081 }, "port web"},
		"another target":   {func(m *machine) { m.web().Ports.Value[0].Target = 81 }, "port web"},
		"another protocol": {func(m *machine) { m.web().Ports.Value[0].Protocol = stackfiles.UDP }, "port web"},
		"another address":  {func(m *machine) { m.web().Ports.Value[0].HostIP = netip.MustParseAddr("127.0.0.1") }, "port web"},
		"a deleted port":   {func(m *machine) { m.web().Ports.Value = nil }, "port web"},
		"every address":    {func(m *machine) { m.containers[0].Bindings[0].HostIP = "0.0.0.0" }, "same"},
		"a default": {func(m *machine) {
			m.put(envFile)
			m.web().Ports, m.web().DefaultPorts = stackfiles.Fact[[]stackfiles.Port]{}, []stackfiles.Port{tcp(2283, 80)}
		}, "same"},
		"an internal network": {func(m *machine) { m.containers[0].Ports = []parse.Port{} }, "same"},
		"the host's network":  {func(m *machine) { m.containers[0].NetworkMode, m.containers[0].Bindings = "host", []parse.Port{} }, "same"},
		"a random port": {func(m *machine) {
			random := binding("", 0, 5432)
			random.Ephemeral = true
			m.containers[1].Bindings, m.containers[1].Ports = []parse.Port{random}, []parse.Port{binding("0.0.0.0", 32768, 5432)}
		}, "same"},
		"a range": {func(m *machine) {
			m.web().Ports.Value = []stackfiles.Port{tcp(8080, 80), tcp(8081, 81)}
			m.containers[0].Bindings[0].HostEnd, m.containers[0].Bindings[0].ContainerEnd = 8081, 81
		}, "same"},
		"a range to choose from": {func(m *machine) {
			m.web().Ports.Value[0].PublishedEnd = 8089
			m.containers[0].Bindings[0].HostEnd, m.containers[0].Bindings[0].Ephemeral = 8089, true
			m.containers[0].Ports = []parse.Port{binding("0.0.0.0", 8083, 80)}
		}, "same"},

		"an orphan": {func(m *machine) { m.run("shop", "cadvisor", "cadvisor", shopFile) }, "orphan cadvisor"},
		"an included service": {func(m *machine) {
			m.run("shop", "cadvisor", "cadvisor", shopFile)
			m.file(shopFile).HasInclude, m.file(shopFile).Services.IsKnown = true, false
		}, "same"},
		"a child that only has the project": {func(m *machine) { m.run("shop", "", "helper") }, "same"},
		"a service of a second file": {func(m *machine) {
			m.write(extraFile, service("cadvisor", "cadvisor"))
			m.run("shop", "cadvisor", "cadvisor", extraFile)
		}, "same"},
		"a service of a former file": {func(m *machine) {
			m.write(extraFile, service("cadvisor", "cadvisor"))
			m.run("shop", "cadvisor", "cadvisor", extraFile).Created = new(created.Add(-time.Hour))
		}, "orphan cadvisor"},
		"a kept service of a former file": {func(m *machine) {
			m.write(extraFile, service("db", "postgres:17"))
			m.containers[1].Compose.ConfigFiles, m.containers[1].Created = []string{extraFile}, new(created.Add(-time.Hour))
		}, "same"},
		"a service that moved to the override": {func(m *machine) {
			m.write(overrideFile, service("cadvisor", "cadvisor"))
			m.run("shop", "cadvisor", "cadvisor", shopFile)
		}, "unknown"},
		"a service that moved to a neighbour's file": {func(m *machine) {
			m.write(extraFile, service("cadvisor", "cadvisor"))
			m.label(shopFile, extraFile)
			m.run("shop", "cadvisor", "cadvisor", shopFile)
		}, "unknown"},
		"another file of that project name": {func(m *machine) { m.write("/root/examples/shop/compose.yaml", service("app", "other")) }, "same"},

		"a new service":      {func(m *machine) { m.declare(service("cache", "redis")) }, "missing cache"},
		"a profile":          {func(m *machine) { m.declare(service("cache", "redis")).HasProfiles.Value = true }, "same"},
		"no replicas":        {func(m *machine) { m.declare(service("cache", "redis")).MayHaveNoContainer = true }, "same"},
		"an inheriting one":  {func(m *machine) { m.declare(stackfiles.Service{Name: "cache", Inherits: true}) }, "same"},
		"an incomplete list": {func(m *machine) { m.declare(service("cache", "redis")); m.isPartial = true }, "same"},
		"a stopped service":  {func(m *machine) { m.containers[1].State = parse.StateExited }, "same"},
		"a profile in the override": {func(m *machine) {
			off := service("cache", "")
			off.HasProfiles.Value = true
			m.declare(service("cache", "redis"))
			m.write(overrideFile, off)
			m.label(shopFile, overrideFile)
		}, "same"},
		"an old copy that a kept container names": {func(m *machine) {
			m.write("/root/shop/compose.yaml", service("db", "postgres:17"), service("cache", "redis"))
			m.containers[1].Compose.WorkingDir, m.containers[1].Compose.ConfigFiles = "/root/shop", []string{"/root/shop/compose.yaml"}
		}, "same"},

		"an applied override": {func(m *machine) {
			m.write(overrideFile, service("web", "nginx:1.26"))
			m.containers[0].Image = "nginx:1.26"
			m.label(shopFile, overrideFile)
		}, "same"},
		"an edited override": {func(m *machine) { m.write(overrideFile, service("web", "nginx:1.26")); m.label(shopFile, overrideFile) }, "image web"},
		"an unused override": {func(m *machine) { m.write(overrideFile, service("web", "nginx:1.26")) }, "unknown"},
		"a new override":     {func(m *machine) { m.write(overrideFile, service("web", "nginx:1.26")).ModifiedAt = edited }, "newer"},
		"a lost override":    {func(m *machine) { m.containers[0].Image = "nginx:1.26"; m.label(shopFile, overrideFile) }, "unknown"},

		"another edit":    {func(m *machine) { m.file(shopFile).ModifiedAt = edited }, "newer"},
		"up of a service": {func(m *machine) { m.file(shopFile).ModifiedAt, m.containers[0].Created = edited, &now }, "unknown"},
		"an applied edit": {func(m *machine) {
			m.file(shopFile).ModifiedAt, m.containers[0].Created, m.containers[1].Created = edited, &now, &now
		}, "same"},
		"a copy of one":   {func(m *machine) { m.containers[0].Hostname = "0123456789ab" }, "unknown"},
		"a known edit":    {func(m *machine) { m.file(shopFile).ModifiedAt, m.web().Image.Value = edited, "nginx:2" }, "image web, newer"},
		"only a time":     {func(m *machine) { *m.file(shopFile) = stackfiles.File{Path: shopFile, ModifiedAt: edited} }, "newer"},
		"only an old one": {func(m *machine) { *m.file(shopFile) = stackfiles.File{Path: shopFile, ModifiedAt: written} }, "unknown"},
		"no search":       {func(m *machine) { m.files = stackfiles.Machine{} }, "unknown"},
		"a piped file":    {func(m *machine) { m.label("-") }, "unknown"},
	} {
		m := newShop()
		c.change(m)
		if got := verdictOn(m.shop()); got != c.want {
			t.Errorf("%s: %s, want %s: %v", name, got, c.want, m.shop().Differences)
		}
	}
}

func TestPodmansImagesAndPortsAreNotCompared(t *testing.T) {
	m := newShop()
	m.containers[0].Image = "quay.io/nginx/nginx:1.27"
	f := m.facts()
	f.Containers[0].Runtime = "podman"
	if s := f.Stacks()[0]; s.Differences != nil || s.IsCompared {
		got := verdictOn(&s)
		t.Error(got)
	}
}

func TestWhatFilesClaim(t *testing.T) {
	for name, c := range map[string]struct {
		change func(m *machine)
		claims string
	}{
		"nothing":            {func(*machine) {}, ""},
		"an edit":            {func(m *machine) { m.web().Ports.Value[0].Published = 8081 }, "8081 not_applied"},
		"a profile":          {func(m *machine) { m.declare(service("ui", "ui", tcp(9000, 80))).HasProfiles.Value = true }, "9000 no_container"},
		"an unused override": {func(m *machine) { m.write(overrideFile, service("web", "", tcp(9000, 80))) }, "9000 not_applied"},
		"a deleted file":     {func(m *machine) { m.delete(shopFile) }, ""},
		"removed":            {func(m *machine) { m.down("shop") }, "8080 removed"},
		"removed and edited": {func(m *machine) { m.down("shop"); m.web().Ports.Value[0].Published = 8081 }, "8081 removed"},
		"only a container of compose run": {func(m *machine) {
			m.down("shop")
			m.run("shop", "db", "postgres:17", shopFile).Compose.OneOff = true
		}, "8080 no_container"},
		"one port of a range": {func(m *machine) {
			m.web().Ports.Value[0].PublishedEnd = 8083
			m.containers[0].Ports, m.containers[0].Bindings[0].HostEnd = []parse.Port{binding("", 8080, 80)}, 8083
		}, ""},
		"a large range": {func(m *machine) {
			leftovers(m)
			for port := 49152; port <= 65535; port++ {
				m.web().Ports.Value = append(m.web().Ports.Value, tcp(port, port))
			}
		}, "8080 removed, 49152-65535 removed"},
	} {
		m := newShop()
		c.change(m)
		if got := claimsOf(m.shop()); got != c.claims {
			t.Errorf("%s: %q", name, got)
		}
	}
}

func TestAManagersPathsBecomeThoseOfTheMachine(t *testing.T) {
	const volume, inPortainer = "/var/lib/docker/volumes/portainer_data/_data", "/data/compose/7/docker-compose.yml"
	manager := func(image, source, target string) func(*machine) {
		return func(m *machine) {
			m.run(strings.Trim(source, "/"), "ui", image, "/root/ui/compose.yaml").Mounts = []parse.ContainerMount{{Type: "bind", Source: source, Destination: target}}
		}
	}
	stored := func(name string) func(*machine) {
		return func(m *machine) { m.write(volume+"/compose/7/docker-compose.yml", service(name, "nginx:1.28")) }
	}
	portainer := manager("portainer/portainer-ce:2.33", volume, "/data")
	for name, c := range map[string]struct {
		label   string
		changes []func(*machine)
		want    string
	}{
		"Portainer":               {inPortainer, []func(*machine){portainer, stored("web")}, volume + "/compose/7: image web"},
		"Portainer, no search":    {inPortainer, []func(*machine){portainer}, volume + "/compose/7: unknown"},
		"only its volume":         {inPortainer, []func(*machine){stored("web")}, volume + "/compose/7: image web"},
		"another one's volume":    {inPortainer, []func(*machine){stored("other")}, "/data/compose/7 (in Portainer): unknown"},
		"on another machine":      {inPortainer, nil, "/data/compose/7 (in Portainer): unknown"},
		"two of them":             {inPortainer, []func(*machine){portainer, manager("portainer/portainer-ee", "/srv/b", "/data")}, "/data/compose/7 (in Portainer): unknown"},
		"another user of /data":   {inPortainer, []func(*machine){manager("redis", "/srv/redis", "/data")}, "/data/compose/7 (in Portainer): unknown"},
		"the machine's /data":     {"/data/shop/compose.yaml", []func(*machine){portainer}, "/data/shop: unknown"},
		"Arcane":                  {"/app/data/projects/shop/compose.yaml", []func(*machine){manager("ghcr.io/getarcaneapp/arcane:v1", "/srv/a", "/app/data")}, "/srv/a/projects/shop: unknown"},
		"Dockge with equal paths": {shopFile, []func(*machine){manager("louislam/dockge:1", "/opt/stacks", "/opt/stacks")}, "/opt/stacks/shop: unknown"},
	} {
		m := &machine{}
		m.run("shop", "web", "nginx:1.27", c.label)
		for _, change := range c.changes {
			change(m)
		}
		if got := m.shop().Directory + ": " + verdictOn(m.shop()); got != c.want {
			t.Errorf("%s: %s", name, got)
		}
	}
}
