package guests

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"pvelens/fixtures"
	"pvelens/tools/judge"
	"pvelens/tools/model/settings"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
)

type describedService struct {
	User        string
	NetworkMode string `yaml:"network_mode"`
	Volumes     []string
	DNSSearch   []string `yaml:"dns_search"`
	Labels      map[string]string
}

func describedServices(t *testing.T, document string) map[string]describedService {
	t.Helper()
	var file struct{ Services map[string]describedService }
	first, _, _ := strings.Cut(document, "\n")
	if err := yaml.Unmarshal([]byte(document), &file); err != nil || !strings.HasPrefix(first, "# Describes ") || !strings.Contains(first, "It cannot replace") {
		t.Fatalf("%v in:\n%s", err, document)
	}
	return file.Services
}

func describe(t *testing.T, env *session.Env, subject string) *settings.Result {
	t.Helper()
	return harness.MustCall[*settings.Result](t, env, "get_settings", fmt.Sprintf(`{"topic":"compose","subject":%q}`, subject))
}

func onNarrowScreen(t *testing.T, tables ...show.Table) string {
	var screen strings.Builder
	if err := (show.Terminal{Width: 80}).Print(&screen, tables...); err != nil {
		t.Fatal(err)
	}
	return screen.String()
}

func TestComposeKeepsUntrustedTextAsText(t *testing.T) {
	long := strings.Repeat("many words ", 40) + "end"
	values := map[string]string{
		"${HOME} $x": "$${HOME} $$x", "a\nprivileged: true": "a privileged: true", "\x1b[31mred\u202e": "red", "\u200b": "",
		"password=hunter2": "password=[hidden]", "-----BEGIN PRIVATE KEY-----": "[hidden]",
	}
	for _, same := range []string{long, "*a", "&a", "!!binary x", "a, b]", "{a: b}", `'"`, "a #b", "null", "~", "<<", "---", "|", "1e3", "2026-11-29T14:00:00Z", "token:"} {
		values[same] = same
	}
	g, keys := harness.BehindNginx(), slices.Sorted(maps.Keys(values))
	for i, value := range keys {
		name := fmt.Sprint("app", i)
		quoted, _ := json.Marshal(value)
		g.Add(harness.Container{Name: name, Project: "odd", Network: "edge", Exposed: 80})
		g.Entries["birch/lxc-docker-settings-inspect.out"] += fmt.Sprintf(`{"id":%q,"name":%q,"keys":[{"Image":"app","User":%[3]s,"DnsSearch":[%[3]s],`+
			`"Sysctls":{%[3]s:"1"},%[3]s:"(withheld)","Binds":["/etc/passwd:/etc/passwd:ro"]}]}`+"\n", harness.ContainerID(name), name, quoted)
	}
	r := describe(t, harness.ScenarioEnv(t, g.Scenario(t)), "odd")
	for _, document := range []string{r.YAMLStream(), onNarrowScreen(t, r.Items[0].Table(""))} {
		services := describedServices(t, document)
		for i, value := range keys {
			got, want := services[fmt.Sprint("app", i)], values[value]
			if got.User != want || !slices.Equal(got.DNSSearch, []string{want}) || fmt.Sprint(got.Volumes) != "[/etc/passwd:/etc/passwd:ro]" {
				t.Errorf("%q became %+v", value, got)
			}
		}
		if strings.Contains(document, "hunter2") || strings.Count(document, "# masked or sanitised") != 10 {
			t.Error(document)
		}
	}
}

func TestComposeMasksSecretsThatSpanAColon(t *testing.T) {
	for value, isSecret := range map[string]bool{
		"https://bob:hunter2@example.org": true, "curl -u bob:hunter2": true, "password=a:hunter2": true, "token: hunter2": true,
		"https:/\u200b/bob:hunter2@example.org": true, "example/onetimesecret:latest": false,
	} {
		g := harness.BehindNginx()
		g.Add(harness.Container{Name: "app", Project: "odd", Network: "edge", Exposed: 80})
		g.Entries["birch/lxc-docker-settings-inspect.out"] = fmt.Sprintf(`{"id":%q,"name":"app","keys":[{"Image":%[2]q,"Binds":[%[2]q],"VolumesFrom":[%[2]q],"Links":[%[2]q]}]}`+"\n",
			harness.ContainerID("app"), value)
		got := describe(t, harness.ScenarioEnv(t, g.Scenario(t)), "odd").YAMLStream()
		if strings.Contains(got, "hunter2") || !strings.Contains(got, show.Either(isSecret, "[hidden]", "image: "+value)) {
			t.Errorf("%q became:\n%s", value, got)
		}
	}
}

// ordinaryContainers each have a bind mount, and every third has a port and a route.
func ordinaryContainers(t *testing.T, count, perStack int) *session.Env {
	g := harness.BehindTraefik()
	g.Containers = nil
	for i := range count {
		c := harness.Container{Name: fmt.Sprint("service", i), Project: fmt.Sprint("stack", i/perStack), Network: "edge", Exposed: 3000}
		c.Inspected = map[string]any{"mounts": []map[string]string{{"type": "bind", "src": "/srv/data/" + c.Name, "dst": "/config"}}}
		if i%3 == 0 {
			c.Published, c.Labels = 8000+i, harness.RouterLabels(c.Name, c.Name+".example.org")
		}
		g.Add(c)
	}
	return harness.ScenarioEnv(t, g.Scenario(t))
}

func TestThirtyContainersAsComposeAreSmall(t *testing.T) {
	r := describe(t, ordinaryContainers(t, 30, 3), "103")
	if size := harness.EncodedSize(t, r); size >= 12<<10 || len(r.Items) != 10 || !r.Complete {
		t.Errorf("%d stacks take %d bytes; %v", len(r.Items), size, r.Problems)
	}
	if got := describedServices(t, r.YAMLStream())["service0"].Labels; !maps.Equal(got, harness.RouterLabels("service0", "service0.example.org")) {
		t.Errorf("labels: %v", got)
	}
}

func TestEveryPageOfALargeStackIsYAML(t *testing.T) {
	env := ordinaryContainers(t, 70, 70)
	for _, pager := range []*toolkit.Pager{{MaxBytes: 39_000, IsSentTwice: true}, {MaxBytes: 6000}} {
		services, pages := map[string]describedService{}, 0
		for next := new(0); next != nil; pages++ {
			text, err := pager.Call(t.Context(), env, harness.Tool("get_settings"), fmt.Appendf(nil, `{"topic":"compose","subject":"103","offset":%d}`, *next))
			var page settings.Result
			if err != nil || json.Unmarshal(text, &page) != nil || page.LeftOut > 0 || page.InShort != "1 stack." {
				t.Fatalf("%v: %.500s", err, text)
			}
			for _, item := range page.Items {
				maps.Copy(services, describedServices(t, string(item.YAML)))
				if !strings.HasPrefix(string(item.YAML), "# Describes part of stack stack0") {
					t.Errorf("%.100s", item.YAML)
				}
			}
			next = page.Next
		}
		if len(services) != 70 || pages < 2 {
			t.Errorf("%d services on %d pages", len(services), pages)
		}
	}
}

func behindVPN(t *testing.T) *session.Env {
	g := harness.BehindNginx()
	g.Add(harness.Container{Name: "vpn", Project: "fetch", Network: "edge", Exposed: 80})
	g.Add(harness.Container{Name: "client", Project: "fetch", Network: "container:vpn", Exposed: 81})
	g.Add(harness.Container{Name: "indexer", Project: "search", Network: "container:vpn", Exposed: 82})
	return harness.ScenarioEnv(t, g.Scenario(t))
}

func TestComposeSubjects(t *testing.T) {
	env := behindVPN(t)
	for subject, want := range map[string]string{
		"103": "[[proxy] [client vpn] [indexer] [wiki]]", "Fetch": "[[client vpn]]", "103/fetch": "[[client vpn]]", "proxy": "[[proxy]]", "client": "[[client]]",
	} {
		got := show.Each(describe(t, env, subject).Items, func(s settings.Section) []string {
			return slices.Sorted(maps.Keys(describedServices(t, string(s.YAML))))
		})
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %s, want %s", subject, got, want)
		}
	}
	for tool, arguments := range map[string]string{"get_settings": `{"topic":"compose","subject":"103/old"}`, "inspect_compose_stack": `{"project":"old"}`} {
		if _, err := harness.Call(t, env, tool, arguments); err == nil || !strings.Contains(session.AsError(err).Hint, "only while it has its files") {
			t.Errorf("%s: %v", tool, err)
		}
	}
}

func TestAHealthyStackShowsItsSharedNetwork(t *testing.T) {
	env := behindVPN(t)
	for project, want := range map[string]string{"fetch": "service:vpn", "search": "container:vpn"} {
		stack := harness.MustCall[*judge.Stack](t, env, "inspect_compose_stack", `{"project":"`+project+`"}`)
		first, screen := stack.Services[0], onNarrowScreen(t, stack.Tables()...)
		described := describedServices(t, describe(t, env, project).YAMLStream())[first.Service]
		if first.NetworkMode != want || described.NetworkMode != want || !strings.Contains(screen, "network_mode: "+want) {
			t.Errorf("%s has %q and %q, want %s:\n%s", project, first.NetworkMode, described.NetworkMode, want, screen)
		}
	}
}

func TestPodmanIsNotDescribedAsCompose(t *testing.T) {
	r := describe(t, collecttest.Replay(t, harness.Recorded("docker-zoo"), fixtures.Options{}), "308/podstack")
	if len(r.Items) > 0 || !harness.MatchAll(r.Notes, "Podman runs .*Only Docker's") {
		t.Errorf("%+v", r)
	}
}
