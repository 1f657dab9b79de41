package stackstate

import (
	"path"
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

const (
	envFile  = "/opt/stacks/shop/.env"
	baseFile = "/opt/stacks/base.yaml"
)

// newUsualShop has images that cannot be compared, an env file and a base file.
func newUsualShop() *machine {
	m := newShop()
	for i := range m.file(shopFile).Services.Value {
		m.file(shopFile).Services.Value[i].Image = stackfiles.Fact[string]{}
	}
	m.put(envFile)
	m.write(baseFile, service("base", ""))
	m.refer(stackfiles.Extended, "../base.yaml")
	return m
}

func timeVerdict(s *Stack) string {
	if s.Unknown != nil {
		return show.Join(" ", string(s.Unknown.Cause), s.Unknown.File)
	}
	return strings.Join(show.Each(s.Differences, func(d model.StackDifference) string { return string(d.Kind) + " " + d.File }), ", ")
}

func TestTimesDecide(t *testing.T) {
	const same, dir = "", "/opt/stacks/shop/"
	edit := func(name string) func(*machine) { return func(m *machine) { m.file(name).ModifiedAt = edited } }
	add := func(name string) func(*machine) { return func(m *machine) { m.put(name).ModifiedAt = edited } }
	referTo := func(kind stackfiles.ReferenceKind, path string, files ...string) func(*machine) {
		return func(m *machine) {
			m.refer(kind, path)
			for _, name := range files { // of which the last was edited
				m.put(name).HasServices = kind != stackfiles.EnvFile
			}
			if files != nil {
				edit(files[len(files)-1])(m)
			}
		}
	}
	for name, c := range map[string]struct {
		change func(m *machine)
		want   string
	}{
		"nothing was edited":    {func(*machine) {}, same},
		"its env file":          {edit(envFile), "newer " + envFile},
		"its base":              {edit(baseFile), "newer " + baseFile},
		"an application's YAML": {add(dir + "config.yaml"), same},
		"an unused env file":    {add(dir + ".env.example"), same},
		"the base's .env":       {add("/opt/stacks/.env"), same},
		"a service's env file":  {referTo(stackfiles.EnvFile, "db.env", dir+"db.env"), "newer " + dir + "db.env"},
		"an included file":      {referTo(stackfiles.Included, "db/a.yml", dir+"db/a.yml"), "newer " + dir + "db/a.yml"},
		"an included .env": {func(m *machine) {
			m.put(dir + "db/a.yml")
			m.refer(stackfiles.Included, "db/a.yml")
			add(dir + "db/.env")(m)
		}, "newer " + dir + "db/.env"},
		"the base's env file": {func(m *machine) {
			m.file(baseFile).References = []stackfiles.Reference{{Kind: stackfiles.EnvFile, Path: "all.env"}, {Kind: stackfiles.Extended, Path: "base.yaml"}}
			add("/opt/stacks/all.env")(m)
		}, "newer /opt/stacks/all.env"},
		"one for another base": {func(m *machine) {
			m.file(baseFile).References = []stackfiles.Reference{{Kind: stackfiles.EnvFile, Path: "other.env"}}
		}, same},
		"an --env-file": {func(m *machine) {
			m.containers[0].Compose.EnvFiles = []string{"/opt/all.env"}
			add("/opt/all.env")(m)
			edit(envFile)(m)
		}, "newer /opt/all.env"},
		"a preferred name": {func(m *machine) {
			copyTo(m, dir+"docker-compose.yml")
			m.label(dir + "docker-compose.yml")
			edit(shopFile)(m)
		}, "newer " + shopFile},
		"a file of another stack": {func(m *machine) { copyTo(m, extraFile); m.label(extraFile); edit(shopFile)(m) }, same},
		"a shared symlink": {func(m *machine) {
			add("/opt/all.env")(m)
			edit(envFile)(m)
			m.file(envFile).Target = "/opt/all.env"
		}, "newer /opt/all.env"},

		"a variable that fits one file": {referTo(stackfiles.EnvFile, "${DIR}/db.env", "/opt/a/db.env", dir+"db.env"), "newer " + dir + "db.env"},
		"one that fits two":             {referTo(stackfiles.Included, "$HOST/a.yml", dir+"a/a.yml", dir+"b/a.yml"), "path_has_variable " + dir + "b/a.yml"},
		"one that fits none":            {referTo(stackfiles.Included, "$HOST/a.yml"), "inputs_not_read " + shopFile},
		"an unread path":                {referTo(stackfiles.EnvFile, ""), "inputs_not_read " + shopFile},
		"a missing base":                {func(m *machine) { m.delete(baseFile) }, "file_missing " + baseFile},
		"no .env":                       {func(m *machine) { m.delete(envFile) }, same},
		"an optional file":              {func(m *machine) { m.refer(stackfiles.EnvFile, "a.env").IsOptional = true }, same},
		"a hidden directory":            {referTo(stackfiles.EnvFile, ".keys/db/a.env"), "outside_search " + dir + ".keys/db/a.env"},
		"a symlink to nowhere":          {func(m *machine) { m.delete(envFile); m.files.Unsearched = []string{envFile} }, "behind_link_or_mount " + envFile},
		"the future":                    {func(m *machine) { m.file(envFile).ModifiedAt = now.Add(time.Hour) }, "time_not_usable " + envFile},
		"a container from the future":   {func(m *machine) { m.containers[0].Created = new(now.Add(2 * time.Hour)) }, "time_not_usable"},
		"no time":                       {func(m *machine) { m.file(envFile).ModifiedAt = time.Unix(1, 0) }, "time_not_usable " + envFile},
		"no search":                     {func(m *machine) { m.files = stackfiles.Machine{} }, "not_searched"},

		"an update of one service": {func(m *machine) { edit(envFile)(m); m.containers[0].Created = &now }, "compose_ran_since"},
		"an update of both":        {func(m *machine) { edit(envFile)(m); m.containers[0].Created, m.containers[1].Created = &now, &now }, same},
		"an edit before a copy": {func(m *machine) {
			edit(envFile)(m)
			m.containers[0].Created, m.containers[0].Hostname = &now, "0123456789ab"
		}, "newer " + envFile},
		"only copies": {func(m *machine) { m.containers[0].Hostname, m.containers[1].Hostname = "0123456789ab", "0123456789ac" }, "container_copied"},
	} {
		m := newUsualShop()
		c.change(m)
		s := m.shop()
		if got := timeVerdict(s); got != c.want || (s.Preview != "") != (strings.HasPrefix(got, "newer") || got == "compose_ran_since" || got == "container_copied") {
			t.Errorf("%s: %q, want %q; preview %q", name, got, c.want, s.Preview)
		}
	}
}

func TestThePreviewHasTheFilesThatComposeWouldChoose(t *testing.T) {
	m := newUsualShop()
	m.label(path.Dir(shopFile) + "/docker-compose.yml")
	m.write(overrideFile, service("web", "")).ModifiedAt = edited
	m.containers[0].Compose.EnvFiles, m.containers[1].Compose.EnvFiles = []string{"/opt/a b.env"}, []string{"/opt/a b.env"}
	const want = "docker compose -p shop -f " + shopFile + " -f " + overrideFile + " --env-file '/opt/a b.env' up -d --dry-run"
	if got := m.shop().Preview; got != want {
		t.Error(got)
	}
}

func TestThePreviewOfAnEnvFileLetsItChooseTheFiles(t *testing.T) {
	m := newUsualShop()
	m.file(envFile).ModifiedAt = edited
	if s := m.shop(); s.Preview != "cd /opt/stacks/shop && docker compose -p shop up -d --dry-run" || s.PreviewNote != "" {
		t.Errorf("%+v", s.FileVerdict)
	}
	copyTo(m, extraFile)
	m.label(shopFile, extraFile)
	if s := m.shop(); !strings.Contains(s.Preview, "-f "+extraFile) || !strings.Contains(s.PreviewNote, "COMPOSE_FILE") {
		t.Errorf("%+v", s.FileVerdict)
	}
}

func TestALostEnvFileNeverGivesNo(t *testing.T) {
	type change = func(*machine)
	const same, optional = "", "/opt/stacks/shop/a.env"
	look := func(m *machine) {
		m.seen = Learn(m.seen, m.facts().Containers, now)
		m.seen = m.facts().Checked()
	}
	remove := func(m *machine) { m.delete(envFile) }
	recreate := func(i int) change { return func(m *machine) { m.containers[i].Created = &now } }
	needsVariables := func(m *machine) { m.file(shopFile).NeedsVariables = true }
	defaultPort := func(port int) change {
		return func(m *machine) {
			m.web().Ports, m.web().DefaultPorts = stackfiles.Fact[[]stackfiles.Port]{}, []stackfiles.Port{tcp(port, 80)}
		}
	}
	for name, c := range map[string]struct {
		changes []change
		want    string
	}{
		"one that was seen":       {[]change{look, remove, look, look}, "file_missing " + envFile},
		"after a failed search":   {[]change{look, func(m *machine) { files := m.files; m.files = stackfiles.Machine{}; look(m); m.files = files }, remove}, "file_missing " + envFile},
		"one that is back":        {[]change{look, remove, look, func(m *machine) { m.put(envFile) }}, same},
		"up of one service since": {[]change{look, remove, recreate(0), look}, "file_missing " + envFile},
		"up of all since":         {[]change{look, remove, recreate(0), recreate(1), look}, same},
		"an optional one": {[]change{
			func(m *machine) { m.put(optional); m.refer(stackfiles.EnvFile, "a.env").IsOptional = true }, look, func(m *machine) { m.delete(optional) },
		}, "file_missing " + optional},

		"a variable without a default": {[]change{needsVariables, remove}, "variables_not_set " + shopFile},
		"one that .env can set":        {[]change{needsVariables}, same},
		"a port that is no default":    {[]change{defaultPort(80), remove}, "variables_not_set " + shopFile},
		"the default port":             {[]change{defaultPort(8080), remove}, same},
	} {
		m := newUsualShop()
		for _, change := range c.changes {
			change(m)
		}
		if got := timeVerdict(m.shop()); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestCopiesAndTheirLookAlikes(t *testing.T) {
	const own, other = "000000000000", "0123456789ab"
	for name, c := range map[string]struct {
		hostname, network, label, version, driver, neighbour string
		isCopy                                               bool
	}{
		"made by Compose":                {hostname: own, label: "new"},
		"a copy of an unchanged image":   {hostname: other, label: "new", isCopy: true},
		"in another container's network": {hostname: other, network: "container:" + other, label: "new"},
		"a name of twelve letters":       {hostname: "media-server", label: "new"},
		"a named copy":                   {label: "old", version: "2.40.3", driver: "overlayfs", isCopy: true},
		"one in the classic store":       {label: "old", version: "5.0.1", driver: "overlay2", isCopy: true},
		"a manifest's digest":            {label: "manifest", version: "5.0.1", driver: "overlayfs"},
		"one beside an updater":          {label: "old", version: "5.0.1", driver: "overlayfs", neighbour: "nickfedor/watchtower", isCopy: true},
		"one with its own ID":            {hostname: own, label: "manifest", version: "5.0.1", driver: "overlayfs", neighbour: "nickfedor/watchtower"},
		"Compose 1, which sets no label": {version: "1.29.2", driver: "overlay2"},
	} {
		m := newShop()
		d := m.containers[0]
		d.Hostname, d.NetworkMode, d.Driver, d.ImageID, d.Compose.ImageDigest, d.Compose.Version = c.hostname, c.network, c.driver, "new", c.label, c.version
		m.containers[1].Image = c.neighbour
		f := m.facts()
		if web := model.Find(f.Containers, func(c model.Container) bool { return c.Service == "web" }); f.isCopy(*web) != c.isCopy {
			t.Errorf("%s: want a copy: %t", name, c.isCopy)
		}
	}
}
