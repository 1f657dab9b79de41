package stackstate

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
	"time"

	"pvelens/tools/parse"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

const exampleFile = "/root/examples/shop/compose.yaml"

// leftovers takes the shop down before any call has seen it.
func leftovers(m *machine) {
	m.downUnseen("shop")
	m.leave("shop", "data")
	m.pull("nginx:1.27", "postgres:17")
}

func copyTo(m *machine, name string) *stackfiles.File {
	return m.write(name, m.file(shopFile).Services.Value...)
}

func TestRemovedStacksAndTheirLookAlikes(t *testing.T) {
	const seen, inferred, absent = "removed seen /opt/stacks/shop", "removed /opt/stacks/shop", ""
	for name, c := range map[string]struct {
		change func(m *machine)
		want   string
	}{
		"was removed":        {func(m *machine) { m.down("shop") }, seen},
		"years ago":          {func(m *machine) { m.down("shop"); m.seen[0].LastSeen = now.AddDate(-3, 0, 0) }, seen},
		"stopped":            {func(m *machine) { m.containers[0].State, m.containers[1].State = parse.StateExited, parse.StateExited }, "down /opt/stacks/shop"},
		"brought up again":   {func(m *machine) { m.down("shop"); m.run("shop", "db", "postgres:17", shopFile) }, "running /opt/stacks/shop"},
		"an incomplete list": {func(m *machine) { m.down("shop"); m.isPartial = true }, absent},
		"its files deleted":  {func(m *machine) { m.down("shop"); m.delete(shopFile) }, absent},
		"only its override left": {func(m *machine) {
			copyTo(m, overrideFile)
			m.label(shopFile, overrideFile)
			m.down("shop")
			m.delete(shopFile)
		}, absent},
		"its file renamed":        {func(m *machine) { m.down("shop"); copyTo(m, "/opt/stacks/shop/docker-compose.yml"); m.delete(shopFile) }, seen},
		"its file rewritten":      {func(m *machine) { m.down("shop"); m.write(shopFile, service("other", "other")) }, absent},
		"its file unread":         {func(m *machine) { m.down("shop"); m.file(shopFile).Project = stackfiles.Project{} }, seen},
		"running by another name": {func(m *machine) { m.down("shop"); m.run("store", "db", "postgres:17", shopFile) }, absent},
		"a piped file":            {func(m *machine) { m.label("-"); m.down("shop") }, absent},
		"a task of Swarm":         {func(m *machine) { m.containers = m.containers[:1]; m.containers[0].Swarm = true; m.down("shop") }, absent},
		"only compose run": {func(m *machine) {
			m.containers = m.containers[:1]
			m.containers[0].Compose.OneOff = true
			m.down("shop")
		}, absent},
		"an example instead": {func(m *machine) { m.down("shop"); leftovers(m); copyTo(m, exampleFile); m.delete(shopFile) }, absent},

		"a failed search": {func(m *machine) { m.down("shop"); m.files = stackfiles.Machine{} }, seen + " unchecked"},
		"failed for weeks": {func(m *machine) {
			m.down("shop")
			m.files = stackfiles.Machine{}
			m.seen[0].LastSeen = now.AddDate(0, 0, -31)
		}, absent},
		"failed since the deletion": {func(m *machine) {
			m.down("shop")
			m.delete(shopFile)
			m.seen, m.files = m.facts().Checked(), stackfiles.Machine{}
		}, absent},
		"restored": {func(m *machine) { m.down("shop"); m.seen[0].FilesGone = true }, seen},

		"a volume and images": {leftovers, inferred},
		"only a file":         {func(m *machine) { m.downUnseen("shop") }, absent},
		"no volume":           {func(m *machine) { leftovers(m); m.files.Volumes.Value[0].Project = "" }, absent},
		"no images":           {func(m *machine) { leftovers(m); m.files.Images.Value = nil }, absent},
		"one of its images":   {func(m *machine) { leftovers(m); m.web().Image.Value = "nginx:1.20" }, absent},
		"no file":             {func(m *machine) { leftovers(m); m.delete(shopFile) }, absent},
		"a profile's image":   {func(m *machine) { leftovers(m); m.declare(service("ui", "ui")).HasProfiles.Value = true }, inferred},
		"a variable":          {func(m *machine) { leftovers(m); m.web().Image = stackfiles.Fact[string]{} }, inferred},
		"only variables":      {func(m *machine) { leftovers(m); m.write(shopFile, stackfiles.Service{Name: "web"}) }, inferred},
		"a built image":       {func(m *machine) { leftovers(m); m.write(shopFile, service("web", "")); m.pull("shop-web:latest") }, inferred},
		"one never built":     {func(m *machine) { leftovers(m); m.web().Image.Value = "" }, absent},
		"a pinned image": {func(m *machine) {
			leftovers(m)
			m.web().Image.Value, m.files.Images.Value[0].Digests = "nginx:1.28"+digest, []string{"nginx" + digest}
		}, inferred},
		"a digest that Docker does not list": {func(m *machine) { leftovers(m); m.web().Image.Value += digest }, inferred},
		"pruned images beside running stacks": {func(m *machine) {
			leftovers(m)
			m.files.Images.Value = nil
			m.run("wiki", "wiki", "wiki", "/opt/stacks/wiki/compose.yaml")
		}, inferred},
		"a file that is not understood": {func(m *machine) { leftovers(m); m.delete(shopFile); m.put(shopFile) }, inferred},
		"another name in it":            {func(m *machine) { leftovers(m); m.file(shopFile).Name.Value = "store" }, absent},
		"its name in it":                {func(m *machine) { leftovers(m); copyTo(m, "/srv/a/b.yml").Name.Value = "shop"; m.delete(shopFile) }, "removed /srv/a"},
		"a capital directory":           {func(m *machine) { leftovers(m); copyTo(m, "/srv/_Sh op/compose.yml"); m.delete(shopFile) }, "removed /srv/_Sh op"},
		"only a sample":                 {func(m *machine) { leftovers(m); copyTo(m, "/opt/stacks/shop/compose.example.yml"); m.delete(shopFile) }, absent},
		"another stack's file":          {func(m *machine) { leftovers(m); m.run("store", "db", "postgres:17", shopFile) }, absent},
		"a copy":                        {func(m *machine) { leftovers(m); copyTo(m, exampleFile) }, "removed"},
		"a copy far from others": {func(m *machine) {
			leftovers(m)
			copyTo(m, exampleFile)
			m.run("wiki", "wiki", "wiki", "/opt/stacks/wiki/compose.yaml")
		}, inferred},
	} {
		m := newShop()
		c.change(m)
		got := absent
		if s := m.shop(); s != nil && s.Removal == nil {
			got = s.State + " " + s.Directory
		} else if s != nil {
			got = show.Join(" ", s.State, show.If(s.Removal.LastSeenAt != "", "seen"), s.Directory, show.If(s.Removal.FilesUnchecked, "unchecked"))
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestARemovedStackKeepsWhatItHad(t *testing.T) {
	const anonymous = "aac91a7075280a03cd36c035690f3dc97b5ad2fa12b33f80ad3991c9fed5333a"
	m := newShop()
	m.run("wiki", "wiki", "wiki", "/opt/stacks/wiki/compose.yaml")
	m.containers[1].Mounts = []parse.ContainerMount{{Type: "volume", Name: anonymous, Anonymous: true}}
	m.files.Volumes.Value = []stackfiles.Volume{{Name: anonymous}, {Name: "shop_unlabelled"}}
	m.leave("shop", "data")
	m.leave("wiki", "data")
	m.web().Ports.Value[0].Published = 8081
	m.down("shop")
	stacks := m.facts().Stacks()
	const want = "it was last seen at 2026-11-29T14:00:00Z; its files are in /opt/stacks/shop; it left the volumes shop_data, aac91a707528"
	if len(stacks) != 2 || stacks[1].Removal.String() != want {
		t.Fatalf("%+v", stacks)
	}
	if shop := stacks[1]; !shop.Published(8080) || shop.Published(8081) || !shop.Had("shop-db-1") || shop.Had("wiki-wiki-1") {
		t.Errorf("%+v", shop)
	}
}

func TestOnlyACertainPortOfAnUnseenStackExplainsAnOutage(t *testing.T) {
	m := newShop()
	leftovers(m)
	m.web().DefaultPorts = []stackfiles.Port{tcp(2283, 81)}
	m.declare(service("ui", "ui", tcp(9000, 80))).HasProfiles.Value = true
	if s := m.shop(); !s.Published(8080) || s.Published(2283) || s.Published(9000) {
		t.Error(claimsOf(s))
	}
}

func TestARemovedStackHasThePortsOfItsFile(t *testing.T) {
	for areAllRead, want := range map[bool]string{true: "8005 removed", false: "8080 removed, 8005 removed"} {
		m := newShop()
		m.down("shop")
		m.web().Ports = stackfiles.Fact[[]stackfiles.Port]{Value: []stackfiles.Port{tcp(8005, 80)}, IsKnown: areAllRead}
		if s := m.shop(); claimsOf(s) != want || s.Ports[0] != want[:4] {
			t.Errorf("all ports were read: %t; got %q and %s", areAllRead, s.Ports, claimsOf(s))
		}
	}
}

func TestMemoryIsBoundedAndSurvivesJSON(t *testing.T) {
	m := newShop()
	for i := range 2 * mostRemoved {
		m.seen = append(m.seen, Seen{Name: fmt.Sprint("old", i), LastSeen: now.Add(time.Duration(i-1000) * time.Hour)})
	}
	m.down("shop")
	if len(m.seen) != mostRemoved || m.seen[0].Name != "shop" || m.seen[1].Name != fmt.Sprint("old", 2*mostRemoved-1) {
		t.Fatalf("%d stacks, beginning with %s and %s", len(m.seen), m.seen[0].Name, m.seen[1].Name)
	}
	var stored []Seen
	text, _ := json.Marshal(m.seen)
	if err := json.Unmarshal(text, &stored); err != nil || !reflect.DeepEqual(stored, m.seen) {
		t.Errorf("%v: %+v", err, stored[0])
	}
}
