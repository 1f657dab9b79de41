package stackstate

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/show"
)

func TestOnlyWhatCouldClashIsADoubt(t *testing.T) {
	type change = func(*machine)
	edit := func(m *machine) { m.file(shopFile).ModifiedAt = edited }
	ports := func(name string, c stackfiles.Coverage) change {
		return func(m *machine) { m.file(name).Ports.Coverage = c }
	}
	addresses := func(c stackfiles.Coverage) change {
		return func(m *machine) { m.file(shopFile).Addresses.Coverage = c }
	}
	setInEnv := func(m *machine) {
		m.file(envFile).Ports.Values = []stackfiles.PortRange{{First: 8080, Last: 8080}}
		m.file(envFile).Addresses.Values = []netip.Addr{netip.MustParseAddr("10.0.0.5")}
	}
	unreadPort, down := ports(shopFile, stackfiles.PartlyRead), func(m *machine) { m.down("shop") }
	hiddenBase := func(m *machine) { m.refer(stackfiles.Extended, "/var/www/a.yml") }
	for name, c := range map[string]struct {
		changes       []change
		port, address DoubtCause
		scope         Scope
	}{
		"an edit alone":               {changes: []change{edit}},
		"an applied variable":         {changes: []change{unreadPort}},
		"an edited one":               {changes: []change{unreadPort, edit}, port: ValueNotRead},
		"one in the base":             {changes: []change{ports(baseFile, stackfiles.PartlyRead), edit}, port: ValueNotRead},
		"one with a default":          {changes: []change{ports(shopFile, stackfiles.HasDefaults), edit}},
		"one that the env file sets":  {changes: []change{ports(shopFile, stackfiles.NeedsEnv), setInEnv, edit}},
		"one that a shell sets":       {changes: []change{ports(shopFile, stackfiles.NeedsEnv), edit}, port: ValueNotRead},
		"an unread value in env":      {changes: []change{ports(shopFile, stackfiles.HasDefaults), ports(envFile, stackfiles.PartlyRead), edit}, port: ValueNotRead},
		"one that no port uses":       {changes: []change{ports(envFile, stackfiles.PartlyRead), edit}},
		"an unfiltered edit":          {changes: []change{ports(shopFile, stackfiles.Unfiltered), edit}, port: FileNotFiltered},
		"BusyBox":                     {changes: []change{ports(shopFile, stackfiles.Unfiltered), edit, func(m *machine) { m.files.LacksFilter = true }}, port: NoFilter},
		"a profile that is off":       {changes: []change{unreadPort, func(m *machine) { m.declare(stackfiles.Service{Name: "ui"}) }}, port: ValueNotRead},
		"only its address is unread":  {changes: []change{unreadPort, func(m *machine) { m.declare(service("ui", "ui")).Addresses.IsKnown = false }}},
		"a copy":                      {changes: []change{unreadPort, func(m *machine) { m.containers[0].Hostname = "0123456789ab" }}, port: ValueNotRead},
		"a base that is out of reach": {changes: []change{hiddenBase}, port: FileOutsideSearch},
		"an edit beside it":           {changes: []change{hiddenBase, edit}, port: FileOutsideSearch, address: FileOutsideSearch, scope: DockerLANs},
		"an env file out of reach":    {changes: []change{func(m *machine) { m.refer(stackfiles.EnvFile, "") }, edit}},
		"variables out of reach": {
			changes: []change{ports(shopFile, stackfiles.HasDefaults), func(m *machine) { m.containers[0].Compose.EnvFiles = []string{"/etc/shop.env"} }},
			port:    FileOutsideSearch,
		},
		"a deleted file": {changes: []change{func(m *machine) { m.delete(shopFile) }}},

		"removed as it was seen":          {changes: []change{unreadPort, down}},
		"removed and edited":              {changes: []change{unreadPort, down, edit}, port: ValueNotRead},
		"never seen running":              {changes: []change{unreadPort, leftovers}, port: ValueNotRead},
		"never seen, but read":            {changes: []change{leftovers}},
		"removed from the host's network": {changes: []change{func(m *machine) { m.containers[1].NetworkMode = "host" }, down}, port: UsesHostNetwork},

		"an unread address":   {changes: []change{addresses(stackfiles.PartlyRead), edit}, address: ValueNotRead, scope: DockerLANs},
		"an address from env": {changes: []change{addresses(stackfiles.NeedsEnv), setInEnv, edit}, address: ValueNotRead, scope: PublicLANs},
		"a network of its own": {
			changes: []change{addresses(stackfiles.PartlyRead), edit, func(m *machine) { m.file(baseFile).DefinesLAN = true }},
			address: ValueNotRead, scope: AnyNetwork,
		},
	} {
		m := newUsualShop()
		for _, change := range c.changes {
			change(m)
		}
		if d := m.shop().Doubts; d.PortDoubt.Cause != c.port || d.AddressDoubt.Cause != c.address || c.address != NoDoubt && d.AddressScope != c.scope {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

// ofUnused joins the doubts about the files that never ran.
func ofUnused(f Facts) Doubts {
	all := Doubts{AddressScope: DockerLANs}
	for _, d := range f.Naming(f.Stacks()).Doubts {
		all = all.with(d)
	}
	return all
}

func TestOnlyEnvFilesOfComposeCount(t *testing.T) {
	m := newUsualShop()
	m.write("/root/example/compose.yaml").References = []stackfiles.Reference{{Kind: stackfiles.EnvFile, Path: "../site.env"}}
	m.containers[0].Compose.EnvFiles = []string{"/srv/given.env"}
	counted := []string{envFile, "/root/example/.env.sample", "/root/site.env", "/srv/given.env"}
	for _, name := range append(counted[1:], "/opt/rails/.env") {
		m.put(name)
	}
	f := m.facts()
	files := show.Only(f.Naming(f.Stacks()).Files, func(file stackfiles.File) bool { return file.IsEnv })
	if got := show.Each(files, func(file stackfiles.File) string { return file.Path }); !slices.Equal(got, counted) {
		t.Error(got)
	}
}

func TestAFileOfNoStackIsADoubtOnlyWithoutAFilter(t *testing.T) {
	for _, lacksFilter := range []bool{false, true} {
		m := newShop()
		m.files.LacksFilter, m.file(shopFile).Ports.Coverage = lacksFilter, stackfiles.Unfiltered
		if f := m.facts(); ofUnused(f).PortDoubt != (Doubt{}) {
			t.Error("a running stack that was not edited casts doubt")
		}
		m.write(exampleFile).Ports.Coverage = stackfiles.Unfiltered
		f := m.facts()
		if d := ofUnused(f); (d.PortDoubt == Doubt{NoFilter, exampleFile}) != lacksFilter || d.AddressDoubt != (Doubt{}) {
			t.Errorf("%+v", d)
		}
	}
}

func TestAnUnreadValueOfAFileThatNeverRan(t *testing.T) {
	const file, env = "/opt/new/compose.yaml", "/opt/new/.env"
	const literal, unread, needsEnv = stackfiles.Literal, stackfiles.PartlyRead, stackfiles.NeedsEnv
	for name, c := range map[string]struct {
		ports, addresses, inEnv stackfiles.Coverage
		env                     string
		want                    Doubts
	}{
		"a port":                 {unread, literal, literal, env, Doubts{PortDoubt: Doubt{ValueNotRead, file}}},
		"an address":             {literal, unread, literal, env, Doubts{AddressDoubt: Doubt{ValueNotRead, file}}},
		"made of others in .env": {needsEnv, literal, unread, env, Doubts{PortDoubt: Doubt{ValueNotRead, env}}},
		"an example":             {unread, unread, literal, env + ".example", Doubts{}},
		"an unset port":          {needsEnv, needsEnv, literal, env, Doubts{}},
		"one that no port uses":  {literal, literal, unread, env, Doubts{}},
	} {
		m := newShop()
		own := m.write(file, service("web", "nginx"))
		own.Ports.Coverage, own.Addresses.Coverage = c.ports, c.addresses
		m.put(c.env).Ports.Coverage = c.inEnv
		f := m.facts()
		if d := ofUnused(f); d.PortDoubt != c.want.PortDoubt || d.AddressDoubt != c.want.AddressDoubt || d.AddressScope != DockerLANs {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestAFileThatNeverRanMayGetItsPortFromAnotherEnvFile(t *testing.T) {
	const file = "/opt/new/app/compose.yaml"
	for env, c := range map[string]struct{ isCounted, castsDoubt bool }{
		"/opt/new/app/stack.env":      {true, true},
		"/opt/global.env":             {true, true},
		"/opt/new/.env":               {true, true},
		"/opt/new/app/.env.example":   {true, false},
		"/opt/new/app/config/app.env": {false, false},
		"/opt/other/.env":             {false, false},
	} {
		for _, hasDefault := range []bool{false, true} {
			m := newShop()
			own := m.write(file, service("web", "nginx"))
			own.Ports.Coverage = stackfiles.PartlyRead
			own.NeedsVariables = !hasDefault
			m.put(env)
			f := m.facts()
			n := f.Naming(f.Stacks())
			isCounted := slices.ContainsFunc(n.Files, func(f stackfiles.File) bool { return f.Path == env })
			if isCounted != c.isCounted || (ofUnused(f).PortDoubt.File == file) != (c.castsDoubt && !hasDefault) {
				t.Errorf("%s, with a default: %t; counted: %t, %+v", env, hasDefault, isCounted, ofUnused(f).PortDoubt)
			}
		}
	}
}

func TestRecreatingIsAdvisedOnlyWhereItHelps(t *testing.T) {
	for _, coverage := range []stackfiles.Coverage{stackfiles.PartlyRead, stackfiles.Unfiltered} {
		m := newUsualShop()
		m.file(shopFile).Ports.Coverage, m.file(shopFile).ModifiedAt = coverage, edited
		advice := func() string { return portConcerns(m.facts())[0] }
		if !strings.Contains(advice(), "recreate") {
			t.Errorf("after an edit: %s", advice())
		}
		m.declare(stackfiles.Service{Name: "ui", HasProfiles: stackfiles.Known(true)})
		if _, step, _ := strings.Cut(advice(), "; "); step == "" || strings.Contains(step, "recreate") {
			t.Errorf("with a profile that is off: %s", advice())
		}
	}
}

func TestAnUnreadSymlinkOfAFileThatNeverRan(t *testing.T) {
	link := func(m *machine, name string) {
		m.delete(name)
		file := m.put(name)
		*file = stackfiles.File{Path: name, ModifiedAt: written, IsEnv: file.IsEnv, IsLink: true}
	}
	const file, env = "/opt/new/compose.yaml", "/opt/new/.env"
	for name, c := range map[string]struct {
		ports, addresses stackfiles.Coverage
		link             string
		want             Doubts
	}{
		"no variables":       {stackfiles.Literal, stackfiles.Literal, env, Doubts{}},
		"a port":             {stackfiles.HasDefaults, stackfiles.Literal, env, Doubts{PortDoubt: Doubt{LinkNotRead, env}}},
		"an address":         {stackfiles.Literal, stackfiles.NeedsEnv, env, Doubts{AddressDoubt: Doubt{LinkNotRead, env}}},
		"an unused env file": {stackfiles.NeedsEnv, stackfiles.NeedsEnv, "/opt/new/old.env", Doubts{}},
		"other YAML":         {stackfiles.NeedsEnv, stackfiles.NeedsEnv, "/opt/new/config.yaml", Doubts{}},
		"the file itself":    {stackfiles.Literal, stackfiles.Literal, file, Doubts{PortDoubt: Doubt{LinkNotRead, file}}},
		"a stack that runs":  {stackfiles.NeedsEnv, stackfiles.NeedsEnv, envFile, Doubts{}},
	} {
		m := newShop()
		m.file(shopFile).Ports.Coverage = stackfiles.NeedsEnv
		own := m.write(file, service("web", "nginx"))
		own.Ports.Coverage, own.Addresses.Coverage = c.ports, c.addresses
		link(m, c.link)
		f := m.facts()
		if d := ofUnused(f); d.PortDoubt != c.want.PortDoubt || d.AddressDoubt != c.want.AddressDoubt {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestTakingAStackDownKeepsTheDoubtOfAnUnappliedEdit(t *testing.T) {
	for name, c := range map[string]struct {
		modifiedAt time.Time
		hostname   string
		want       DoubtCause
	}{
		"applied":                        {written, "", NoDoubt},
		"edited before it was last seen": {created.Add(time.Hour), "", ValueNotRead},
		"last seen as a copy":            {written, "0123456789ab", ValueNotRead},
	} {
		m := newShop()
		m.file(shopFile).Ports.Coverage, m.file(shopFile).ModifiedAt = stackfiles.PartlyRead, c.modifiedAt
		m.containers[0].Hostname = c.hostname
		m.down("shop")
		if got := m.shop().PortDoubt.Cause; got != c.want {
			t.Errorf("%s: got the cause %d, want %d", name, got, c.want)
		}
	}
}
