package guests

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/updates"
	"pvelens/transport"
)

func withRegistries(env *session.Env, script string) *session.Env {
	backend, _ := env.Open("") // a replay always opens
	backend.Registries, backend.Profile.Registries = script, true
	return env
}

func demoWithRegistries(t *testing.T, o fixtures.Options) *session.Env {
	return withRegistries(collecttest.Replay(t, fixtures.HomelabOnline(), o), fixtures.DemoRegistries())
}

func imageStates(list *updates.UpdatesList) map[string]string {
	containers, states := slices.Clone(list.OtherContainers), map[string]string{}
	for _, stack := range list.OutdatedStacks {
		containers = append(containers, stack.Containers...)
	}
	for _, c := range containers {
		states[c.Name] = show.Join(" ", c.Version, string(c.Status), show.If(c.Pulled, "pulled"), show.If(c.TagMoved && !c.Pulled, "moved"), c.NewerTag, c.NewMajor) +
			show.If(c.Status == "unknown", ": "+c.Reason)
	}
	return states
}

func TestImageUpdatesOfAHomelab(t *testing.T) {
	t.Parallel()
	env := demoWithRegistries(t, fixtures.Options{})
	states := imageStates(harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"detail":"detailed"}`))
	for name, want := range map[string]string{
		"immich-server": "v2.2.3 outdated moved", "grafana": "12.2.0 outdated 12.3.0", "paperless-db": "17 new_major 18",
		"paperless-webserver": "2.18.4 current", "sonarr": "4.0.16.2944-ls298 matches_tag", "jellyfin": "10.10.6 stopped",
	} {
		if states[name] != want {
			t.Errorf("%s: got %q, want %q", name, states[name], want)
		}
	}
	for args, want := range map[string]int{`{}`: 4, `{"node":"109"}`: 2, `{"node":"pbs"}`: 0, `{"offset":1}`: 0, `{"fields":"node"}`: 0} {
		if got := imageStates(harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", args)); len(got) != want {
			t.Errorf("%s: got %v, want %d containers", args, got, want)
		}
	}
}

func TestRegistriesNeedTheOwnersPermission(t *testing.T) {
	t.Parallel()
	const asked, notAsked = "outdated", "registries were not asked"
	off := func(b *session.Backend) { b.Profile.Registries = false }
	edited := func(p profiles.Profile, err error) func(*session.Backend) {
		return func(b *session.Backend) { b.Reload = func() (*profiles.Profile, error) { return &p, err } }
	}
	for name, c := range map[string]struct {
		flag   *bool
		change func(*session.Backend)
		want   string
	}{
		"by default":      {nil, off, notAsked},
		"with the flag":   {new(true), off, asked},
		"the flag is off": {new(false), func(*session.Backend) {}, notAsked},
		"withdrawn":       {nil, edited(profiles.Profile{}, nil), notAsked},
		"a broken file":   {new(true), edited(profiles.Profile{}, errors.New("bad")), notAsked},
		"newly excluded":  {new(true), edited(profiles.Profile{RegistriesExclude: []string{"grafana/*"}}, nil), "registries_exclude"},
		"a replay":        {new(true), func(b *session.Backend) { b.Source, b.Registries = "replay", "" }, notAsked},
		"while recording": {nil, func(b *session.Backend) {
			b.Via = func(_ *transport.Host, _ allowlist.Command, send session.Send) (transport.Result, error) {
				return send()
			}
		}, notAsked},
	} {
		env := demoWithRegistries(t, fixtures.Options{})
		backend, _ := env.Open("")
		c.change(backend)
		r, err := updates.UpdatesTool(&updates.UpdatesOptions{Registries: c.flag}).Call(t.Context(), env, []byte(`{"guest":"109"}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := imageStates(r.(*updates.UpdatesList))["grafana"]; !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if _, err := harness.Call(t, demoWithRegistries(t, fixtures.Options{}), "pending_updates", `{"registries":true}`); err == nil {
		t.Error("registries is an argument")
	}
}

func TestUnreadImagesAreUnknown(t *testing.T) {
	t.Parallel()
	const inspect = "lxc-docker-image-inspect"
	olderGate := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == inspect {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		return a
	}
	for reason, c := range map[string]struct {
		options   fixtures.Options
		isFailure bool
	}{
		"is outdated":      {fixtures.Options{Spoil: olderGate}, true},
		"did not describe": {harness.WithFault(harness.NoOutput, "", inspect), false},
		"did not finish":   {harness.WithFault(harness.TimedOut, "", inspect), true},
		"image inspect":    {harness.WithFault(harness.JunkOutput, "", inspect), true},
	} {
		for _, args := range []string{`{}`, `{"guest":"109"}`} {
			list := harness.MustCall[*updates.UpdatesList](t, demoWithRegistries(t, c.options), "pending_updates", args)
			if got := imageStates(list)["prometheus"]; !strings.HasPrefix(got, "v3.6.0 unknown") || !strings.Contains(got, reason) || list.Complete == c.isFailure {
				t.Errorf("%s, %s: got %q, complete %v", reason, args, got, list.Complete)
			}
		}
	}
	list := harness.MustCall[*updates.UpdatesList](t, demoWithRegistries(t, harness.WithFault(harness.TimedOut, "", "lxc-docker-ps")), "pending_updates", `{}`)
	if !strings.Contains(strings.Join(list.NotSearched, " "), "CT 109") || !strings.Contains(list.InShort, "more may exist") {
		t.Errorf("%q, not searched: %v", list.InShort, list.NotSearched)
	}
}

func TestImagesOfAVMWithoutAnAgentAreAKnownLimit(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("pve8-single"), fixtures.Options{})
	list := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"guest":"202"}`)
	if !list.Complete || len(list.NotSearched) != 1 {
		t.Errorf("%v, not searched: %v", list.Problems, list.NotSearched)
	}
}

func TestImagesOfRootlessDocker(t *testing.T) {
	for _, route := range []string{"qemu", "lxc", "host"} {
		l := newRootlessLab(t, route)
		id := regexp.MustCompile(`"image_id":("[^"]+")`).FindStringSubmatch(l.Recorded["containers+2001"])[1]
		_, succeeded, _ := strings.Cut(l.Recorded["containers+2001"][strings.LastIndex(l.Recorded["containers+2001"], "}"):], "\n")
		l.Recorded["image-inspect+2001"] = fmt.Sprintf("alice\n\x00qemu-docker-image-inspect\n{\"id\":%s,\"tags\":[]}\n%s", id, succeeded)
		l.expect("pending_updates", `{}`, `"project":"wiki@alice"`, "pulled_not_in_use", "as user alice", "@bob", "!as user bob", "!docker compose")
	}
}

func TestImagesOfAFailingRegistryMakeTheResultIncomplete(t *testing.T) {
	env := withRegistries(demoWithRegistries(t, fixtures.Options{}), "grafana/grafana !rate_limited")
	for _, flag := range []*bool{nil, new(true)} {
		r, err := updates.UpdatesTool(&updates.UpdatesOptions{Registries: flag}).Call(t.Context(), env, []byte(`{}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := imageStates(r.(*updates.UpdatesList))["grafana"]; !strings.Contains(got, "unknown") || r.Head().Complete {
			t.Errorf("flag %v: %q, complete %v", flag != nil, got, r.Head().Complete)
		}
	}
}

func TestImagesOfPodsAndRootlessPodmanAreUnknown(t *testing.T) {
	scenario, _ := podRecording(t)
	env := withRegistries(collecttest.Replay(t, scenario, fixtures.Options{}), fixtures.DemoRegistries())
	list := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"guest":"213"}`)
	for name, runtime := range map[string]string{"mqtt-bfd797fd7-dwh6r@home": "Kubernetes", "systemd-photos@alice": "rootless Podman"} {
		if got := imageStates(list)[name]; !strings.Contains(got, "unknown: the images of "+runtime) {
			t.Errorf("%s: %q", name, got)
		}
	}
	if !strings.Contains(list.InShort, "Containers: 3 unknown, 1 stopped.") || harness.CommandCounts(t, env)["lxc-podman-image-inspect"] > 0 {
		t.Errorf("%q after %v", list.InShort, harness.CommandCounts(t, env))
	}
}

func TestImagesHaveNoDateOfAnswersIfEveryLookUpFailed(t *testing.T) {
	for script, hasDate := range map[string]bool{
		"grafana/grafana !rate_limited\nprom/prometheus !rate_limited": false, fixtures.DemoRegistries(): true,
	} {
		env := withRegistries(demoWithRegistries(t, fixtures.Options{}), script)
		if list := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", `{"guest":"109"}`); (list.RegistriesAskedAt != "") != hasDate {
			t.Errorf("%q for %v", list.RegistriesAskedAt, imageStates(list))
		}
	}
}

func TestUpdatesSayHowToIncludeGuests(t *testing.T) {
	env := demoWithRegistries(t, fixtures.Options{})
	for args, want := range map[string]string{`{}`: "^the packages of guests; add .*guests", `{"guests":true}`: "^$"} {
		list := harness.MustCall[*updates.UpdatesList](t, env, "pending_updates", args)
		if !harness.MatchAll([]string{list.NotChecked}, want) || imageStates(list)["grafana"] == "" {
			t.Errorf("%s: %q, with %v", args, list.NotChecked, imageStates(list))
		}
	}
}

func TestUnreadEnvironmentFilesAreWarnedOf(t *testing.T) {
	t.Parallel()
	const command = "lxc-docker-env-files"
	olderGate := func(ctx context.Context, machine string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.ID() == command {
			return fixtures.OldGate(ctx, machine, c, a)
		}
		return a
	}
	for i, options := range []fixtures.Options{
		{}, {Spoil: olderGate}, harness.WithFault(harness.NoOutput, "", command),
		harness.WithFault(harness.TimedOut, "", command), harness.WithFault(harness.JunkOutput, "", command),
	} {
		list := harness.MustCall[*updates.UpdatesList](t, demoWithRegistries(t, options), "pending_updates", `{"guest":"109"}`)
		if advice := list.OutdatedStacks[0].Advice; strings.Contains(advice, "Add any --env-file") != (options.Spoil != nil) || list.Complete == (i == 1) {
			t.Errorf("%d: %q, complete %v", i, advice, list.Complete)
		}
	}
}
