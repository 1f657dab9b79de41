package imageupdates

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

var someDigest = "@sha256:" + strings.Repeat("a", 64)

// A shop is a stack whose images were all pulled.
type shop struct {
	containers []model.Container
	images     map[string]*Image
	envLabels  map[string]string // as JSON
	// endangered names the container with a database in its layer. With isUnsearched, no search has run.
	endangered   string
	isUnsearched bool
}

func (s *shop) add(service, reference string) (*model.Container, *Image) {
	if s.images == nil {
		s.containers, s.images = make([]model.Container, 0, 8), map[string]*Image{}
	}
	name, _, _ := strings.Cut(reference, ":")
	s.images[service] = &Image{Tags: []string{reference}, Digests: []string{name + someDigest}, Created: "2026-01-01T00:00:00Z"}
	s.containers = append(s.containers, model.Container{
		ID: service, Name: service, Image: reference, ImageID: service, State: parse.StateRunning,
		Compose: parse.Compose{Project: "shop", Service: service, WorkingDir: "/s", ConfigFiles: []string{"/s/z.yml", "/s/a.yml"}},
	})
	return &s.containers[len(s.containers)-1], s.images[service]
}

func (s *shop) daemon() *Daemon {
	return NewDaemon(s.containers, s.images, "", time.Date(2027, 6, 1, 0, 0, 0, 0, time.UTC))
}

func (s *shop) report(v imagetags.Verdict) Report {
	d := s.daemon()
	var labels []byte
	for _, c := range d.Containers {
		labels = fmt.Appendf(labels, `{"id":%q,"environment_file":%s}`+"\n", c.of.ID, cmp.Or(s.envLabels[c.Name], `""`))
		if c.digests != nil {
			c.Apply(v)
		}
	}
	d.ApplyEnvFiles(labels)
	d.Searches = s.search(d.ToSearch())
	return NewReport([]*Daemon{d}, func(_ string, commands ...[]string) (lines []string) {
		for _, argv := range commands {
			lines = append(lines, strings.Join(argv, " "))
		}
		return lines
	})
}

type change func(*shop, *model.Container, *Image)

func shopWith(reference string, edit change) *shop {
	s := &shop{}
	if c, image := s.add("web", reference); edit != nil {
		edit(s, c, image)
	}
	return s
}

func TestWhichImagesAreLookedUp(t *testing.T) {
	for name, c := range map[string]struct {
		image, excluded string
		edit            change
		want            bool
	}{
		"pulled":                 {"nginx:1", "ngin", nil, true},
		"pinned":                 {"nginx:1" + someDigest, "", func(_ *shop, _ *model.Container, i *Image) { i.Tags = nil }, true},
		"its maker used Compose": {"a/b", "", func(_ *shop, _ *model.Container, i *Image) { i.Project = "upstream" }, true},
		"named by Compose":       {"shop-web", "", nil, false},
		"named by Compose 1":     {"shop_web", "", nil, false},
		"built by Compose":       {"caddy:2", "", func(_ *shop, _ *model.Container, i *Image) { i.Project = "shop" }, false},
		"built with containerd":  {"caddy:2", "", func(_ *shop, _ *model.Container, i *Image) { i.Tagged = "2026-01-01T00:00:09Z" }, false},
		"just published":         {"ghcr.io/a/b", "", func(_ *shop, _ *model.Container, i *Image) { i.Tagged = i.Created }, true},
		"built by Podman":        {"localhost/app", "", nil, false},
		"renamed":                {"secret", "", func(_ *shop, _ *model.Container, i *Image) { i.Digests[0] = "nginx" + someDigest }, false},
		"an add-on":              {"a/b", "", func(_ *shop, c *model.Container, _ *Image) { c.Supervised = true }, false},
		"stopped":                {"a/b", "", func(_ *shop, c *model.Container, _ *Image) { c.State = "exited" }, false},
		"excluded, short":        {"docker.io/library/nginx:1", "nginx", nil, false},
		"excluded, long":         {"nginx", "index.docker.io/library/nginx", nil, false},
		"excluded owner":         {"ghcr.io/anna/app", "ghcr.io/anna", nil, false},
		"a longer owner":         {"ghcr.io/annabel/app", "ghcr.io/anna", nil, true},
		"excluded registry":      {"docker.n8n.io/n8nio/n8n", "docker.io", nil, false},
		"through a gateway":      {"lscr.io/linuxserver/app", "ghcr.io/*", nil, false},
		"by a gateway's name":    {"ghcr.io/linuxserver/app", "lscr.io/linuxserver/*", nil, false},
		"beside a gateway":       {"ghcr.io/anna/app", "lscr.io/*", nil, true},
		"excluded, nested":       {"ghcr.io/anna/a/b", "ghcr.io/Anna/*", nil, false},
	} {
		got := shopWith(c.image, c.edit).daemon().Containers[0]
		got.Exclude(strings.Fields(c.excluded))
		if _, digests := got.Identity(); digests != nil != c.want || got.Status != Unknown && got.Status != Stopped {
			t.Errorf("%s: %s, digests %v", name, got.Status, digests)
		}
	}
}

func TestVersionsDistrustInheritedLabels(t *testing.T) {
	for _, c := range []struct{ image, label, source, want string }{
		{"a/wiki", "13.2.1", "", "13.2.1"},
		{"a/wiki", "main", "", ""},
		{"ubuntu:24.04", "24.04", "", "24.04"},
		{"a/wiki:v3", "v3.6.1", "", "v3.6.1"},
		{"a/wiki:3", "3.6", "", "3.6"},
		{"a/wiki:2", "24.1", "", "2"},
		{"a/wiki:1.2.3-alpine", "3.20", "", "1.2.3-alpine"},
		{"a/wiki:alpine", "2.1.0-alpine", "a/wiki", "2.1.0-alpine"},
		{"a/wiki", "2.1", "a/wiki", "2.1"},
		{"pihole/pihole", "2025.11.1", "pi-hole/docker-pi-hole", "2025.11.1"},
		{"vaultwarden/server", "1.34.3", "dani-garcia/vaultwarden", "1.34.3"},
		{"homeassistant/home-assistant:stable", "2026.1.2", "home-assistant/core", "2026.1.2"},
		{"ghcr.io/goauthentik/server", "2025.10.1", "goauthentik/authentik", "2025.10.1"},
		{"lscr.io/linuxserver/sonarr", "4.0.16.2944-ls298", "linuxserver/docker-sonarr", "4.0.16.2944-ls298"},
		{"a/caddy-cloudflare", "v2.10.2", "caddyserver/caddy-docker", "v2.10.2"},
		{"supabase/studio", "1.2.3", "supabase/supabase", "1.2.3"},

		{"a/wiki", "24.04", "a/wiki", ""},          // Ubuntu
		{"a/wiki", "40", "a/wiki", ""},             // Fedora
		{"a/wiki", "15.5.5.28", "", ""},            // openSUSE Leap
		{"a/wiki", "20190517.6.190", "a/wiki", ""}, // Tumbleweed
		{"a/wiki", "9.3", "", ""},
		{"a/wiki", "0.7.13", "astral-sh/uv", ""},
		{"a/wiki:2", "2.10.2", "caddyserver/caddy-docker", "2"},
		{"a/wiki-server", "v2.10.2", "caddyserver/caddy-docker", ""},
		{"a/wiki", "1.2.13-alpine", "a/wiki", ""},
		{"a/wiki", "0.9.26-python3.14-trixie-slim", "", ""},
		{"ghcr.io/anna/wiki", "3.1.0", "anna/docker-baseimage", ""},
	} {
		got := shopWith(c.image, func(_ *shop, _ *model.Container, i *Image) {
			i.Version, i.Source = c.label, show.If(c.source != "", "https://github.com/"+c.source)
		}).daemon().Containers[0]
		if got.Version != c.want {
			t.Errorf("%+v: got %q", c, got.Version)
		}
	}
}

func TestTheReleaseNotesOfABaseAreNotLinked(t *testing.T) {
	for source, want := range map[string]string{"https://github.com/oven-sh/bun": "", "https://github.com/b/wiki": "https://github.com/b/wiki/releases"} {
		s := shopWith("a/wiki:2", func(_ *shop, _ *model.Container, i *Image) { i.Source = source })
		if got := s.daemon().Containers[0].ReleaseNotes; got != want {
			t.Errorf("%s: got %q", source, got)
		}
	}
}

func TestHowAStackIsUpdated(t *testing.T) {
	const compose = "docker compose -p shop -f /s/z.yml -f /s/a.yml "
	const routine = compose + "pull web; " + compose + "up -d web"
	moved := imagetags.Verdict{Moved: true}
	pulled := func(_ *shop, _ *model.Container, i *Image) { i.Tags, i.Digests = nil, nil }
	manager := func(source string) change {
		return func(s *shop, _ *model.Container, _ *Image) {
			m, _ := s.add("ui", "localhost/ui")
			m.Compose = parse.Compose{}
			m.Mounts = []parse.ContainerMount{{Type: "bind", Source: "/run/docker.sock"}, {Source: source, Destination: "/s"}}
		}
	}
	for name, c := range map[string]struct {
		image            string
		edit             change
		verdict          imagetags.Verdict
		advice, commands string
	}{
		"moved":                   {"postgres:16", nil, moved, "", routine},
		"latest":                  {"app", nil, moved, "can bring a new major", routine},
		"pulled":                  {"app:1", pulled, moved, "", compose + "up -d web"},
		"newer":                   {"app:1.1", nil, imagetags.Verdict{SameMajor: "1.2", NewMajor: "2.0"}, "make sure that web has the tag 1.2.", routine},
		"major":                   {"app:1", nil, imagetags.Verdict{NewMajor: "2"}, "no routine update", ""},
		"pinned":                  {"app:1" + someDigest, nil, moved, "replace the pinned digest", routine},
		"a database":              {"postgres:alpine", nil, moved, "Do not recreate web", ""},
		"a pulled database":       {"mariadb", pulled, moved, "Do not recreate web", ""},
		"a manager":               {"app:1", manager("/opt/ui"), moved, "Container ui manages", ""},
		"a manager with our path": {"app:1", manager("/s"), moved, "", routine},
		"Portainer":               {"app:1", func(_ *shop, c *model.Container, _ *Image) { c.Manager = model.Portainer }, moved, "Portainer manages", ""},
		"docker run":              {"app:1", func(_ *shop, c *model.Container, _ *Image) { c.Compose = parse.Compose{} }, moved, "tool that created", ""},
		"standard input":          {"app:1", func(_ *shop, c *model.Container, _ *Image) { c.ConfigFiles[1] = "-" }, moved, "tool that created", ""},
		"an option as a service":  {"app:1", func(_ *shop, c *model.Container, _ *Image) { c.Service = "-V" }, moved, "tool that created", ""},
		"rootless":                {"app:1", func(_ *shop, c *model.Container, _ *Image) { c.User = "anna" }, moved, "as user anna", ""},
		"beside a database": {"app:1", func(s *shop, _ *model.Container, _ *Image) {
			db, _ := s.add("db", "other/fork")
			db.Ports = []model.ContainerPort{{ContainerPort: 5432}}
		}, moved, "Do not recreate db", compose + "pull web; " + compose + "up -d --no-deps web"},
		"Compose 1 elsewhere": {"app:1", func(_ *shop, c *model.Container, i *Image) {
			c.Compose.Version, c.WorkingDir, i.Tags = "1.29.2", "/d", nil
		}, imagetags.Verdict{}, "", "docker-compose -p shop --project-directory /d -f /s/z.yml -f /s/a.yml up -d web"},
	} {
		got := shopWith(c.image, c.edit).report(c.verdict).OutdatedStacks[0]
		if !strings.Contains(got.Advice, c.advice) || c.advice == "" && got.Advice != caveats(nil)[0] || show.Join("; ", got.Commands...) != c.commands {
			t.Errorf("%s: %q, %q", name, got.Advice, got.Commands)
		}
	}
}

func TestARenamedImageIsNotCalledPulled(t *testing.T) {
	s := shopWith("app:1", func(_ *shop, _ *model.Container, i *Image) { i.Tags[0] = "app:old" })
	if c := s.daemon().Containers[0]; c.Pulled || !c.Retagged {
		t.Errorf("renamed: %s", c.updateText())
	}
	s.add("worker", "app:1")
	if c := s.daemon().Containers[0]; !c.Pulled {
		t.Errorf("another image has the tag: %s", c.updateText())
	}
}

func TestATagThatMayBeGoneIsNoUpdate(t *testing.T) {
	s := shopWith("app:1", func(_ *shop, _ *model.Container, i *Image) { i.Tags[0] = "app:old" })
	if r := s.report(imagetags.Verdict{}); r.ContainerCounts[Unknown] != 1 || !strings.Contains(r.OtherContainers[0].Reason, "replaced or removed") {
		t.Errorf("%+v", r)
	}
}

func TestAPulledImageNeedsNoPull(t *testing.T) {
	s := shopWith("app:1", func(_ *shop, c *model.Container, i *Image) { c.Compose, i.Tags = parse.Compose{}, nil })
	if advice := s.report(imagetags.Verdict{}).OutdatedStacks[0].Advice; !strings.HasPrefix(advice, "Recreate with") {
		t.Error(advice)
	}
}

func TestUnsearchedMachinesAreInTheSentence(t *testing.T) {
	if got := Sentence(Report{NotSearched: []string{"VM 100"}}); !strings.Contains(got, "unknown") || Sentence(Report{}) != "" {
		t.Error(got)
	}
}

func TestABriefReportKeepsUnknownAndOldImages(t *testing.T) {
	for _, c := range []struct {
		built  string
		reason imagetags.Reason
		kept   int
	}{{"2027", "", 0}, {"2027", imagetags.ListCut, 1}, {"2023", "", 1}, {"1970", "", 0}} {
		s := shopWith("app:1", func(_ *shop, _ *model.Container, i *Image) { i.Created = c.built + "-01-01T00:00:00Z" })
		if r := Brief(s.report(imagetags.Verdict{Reason: c.reason})); len(r.OtherContainers) != c.kept || r.MoreOtherContainers != 1-c.kept {
			t.Errorf("%v: kept %d", c, len(r.OtherContainers))
		}
	}
}

func FuzzParseImages(f *testing.F) {
	f.Add(`{"id":"sha256:a","created":"","tags":null,"digests":[]}` + "\n{")
	f.Fuzz(func(t *testing.T, text string) {
		if images, _ := ParseImages([]byte(text + "\n" + `{"id":"b","version":"1"}`)); images["sha256:b"] == nil {
			t.Error("a bad line hides a good one")
		}
	})
}
