package tools

import (
	"bytes"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/ask"
	"pvelens/tools/ask/asktest"
	"pvelens/tools/recording"
	"pvelens/tools/show"
)

// watchCommands returns the result of a question, and how often each command was sent for it.
func watchCommands(t *testing.T, scenario, question string, spoil func(allowlist.Command, fixtures.Answer) fixtures.Answer) (string, map[string]int) {
	var mu sync.Mutex
	sent := map[string]int{}
	count := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		mu.Lock()
		defer mu.Unlock()
		sent[c.ID()]++
		return spoil(c, a)
	}
	result := replied(t, asktest.Replay(t, scenarios.Cluster(t, scenario), fixtures.Options{Spoil: count}), question)
	mu.Lock()
	defer mu.Unlock()
	return result, maps.Clone(sent)
}

func TestNotesAreReadOnlyWithAMemoryLimit(t *testing.T) {
	notesSize := regexp.MustCompile(`(?m)^f \d+ (.*\.notes)$`)
	hugeNotes := func(_ allowlist.Command, a fixtures.Answer) fixtures.Answer {
		a.Stdout = notesSize.ReplaceAll(a.Stdout, []byte("f 1073741824 $1"))
		return a
	}
	for _, tt := range []struct {
		name       string
		spoil      func(allowlist.Command, fixtures.Answer) fixtures.Answer
		want, sent string
	}{
		{"healthy", func(_ allowlist.Command, a fixtures.Answer) fixtures.Answer { return a }, `"frigate"`, "local-dump-notes storage-dump-notes"},
		{"older gate", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.Form().Since >= 3 {
				return fixtures.OldGate(t.Context(), "", c, a)
			}
			return a
		}, `"frigate"`, "backups local-dump-notes storage-dump-notes"},
		{"older recording", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.Form().Since >= 3 {
				return fixtures.Answer(recording.NotRecorded(c.Form()))
			}
			return a
		}, `"frigate"`, "local-dump-notes local-notes storage-dump-notes storage-notes"},
		{"huge notes", hugeNotes, `(?s)vzdump-lxc-101.*backup notes|backup notes.*vzdump-lxc-101`, ""},
		{"huge notes beside a symlink", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if a = hugeNotes(c, a); c.ID() == "local-files" {
				a.Stdout = append(a.Stdout, "l 9 1795746660 +0100 /var/lib/vz/dump/a.tar\n"...)
			}
			return a
		}, `could not be listed`, ""},
	} {
		result, sent := watchCommands(t, "home-local-and-usb-backups", `list_backups {"detail":"detailed"}`, tt.spoil)
		readers := slices.DeleteFunc(slices.Sorted(maps.Keys(sent)), func(id string) bool {
			return !strings.HasSuffix(id, "-notes") && id != "backups" && id != "content"
		})
		if got := strings.Join(readers, " "); got != tt.sent || !regexp.MustCompile(tt.want).MatchString(result) {
			t.Errorf("%s: sent %q: %s", tt.name, got, result)
		}
	}
}

func TestOneContainerDoesNotBlindItsBatch(t *testing.T) {
	const culprit = "104"
	scenario := scenarios.Cluster(t, "nic-hang-healthy")
	processes := fixtures.Ask(scenario.Machines[0].Source, "lxc-services").Stdout
	pid := string(regexp.MustCompile(`/proc/(\d+)/cgroup:.*/lxc/` + culprit + `/`).FindSubmatch(processes)[1])
	for _, id := range []string{"lxc-system-files", "lxc-mount-tables", "lxc-unit-links", "lxc-resolvers", "lxc-routes", "listeners"} {
		for name, failure := range map[string]fixtures.Answer{
			"memory": {Exit: 2, Stderr: []byte("/bin/grep: memory exhausted\n")},
			"output": {Stdout: bytes.Repeat([]byte("x"), allowlist.ByID(id).Cap+1)},
		} {
			if name == "memory" && id == "lxc-unit-links" { // find streams
				continue
			}
			spoil := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if c.ID() == id && slices.Contains(c.Values()["init"], pid) {
					return failure
				}
				return a
			}
			errs := readContainers(t, asktest.Replay(t, scenario, fixtures.Options{Spoil: spoil}), id, 101, 103, 104)
			if errs[0] != nil || errs[1] != nil || errs[2] == nil {
				t.Errorf("%s, too much %s in CT %s: %v", id, name, culprit, errs)
			}
		}
	}
}

// readContainers returns the error that each container gets from a batched command.
func readContainers(t *testing.T, env *ask.Env, id string, vmids ...int) (errs []error) {
	s, err := openOf(env, t.Context(), Common{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	inv, err := s.Inventory(ask.NeedConfigs)
	if err != nil {
		t.Fatal(err)
	}
	e, _ := s.EntryOf(inv.Clusters[0], "birch")
	for _, p := range inv.Places(inv.Clusters[0]) {
		if !slices.Contains(vmids, p.VMID) {
			continue
		}
		switch id {
		case "lxc-system-files", "lxc-mount-tables":
			_, err = s.GuestSystem(e, p)
		case "lxc-unit-links":
			_, err = s.ContainerUnitLinks(e, p.VMID)
		case "lxc-resolvers":
			_, err = s.ContainerResolvers(e)
		case "lxc-routes":
			_, err = s.ContainerNetworks(e)
		case "listeners":
			_, err = s.Listeners(e)
		}
		errs = append(errs, ask.ErrorFor(p.VMID, err))
	}
	return errs
}

func TestOneDockerContainerDoesNotBlindItsBatch(t *testing.T) {
	app := strings.Repeat("a", 64)
	for id, failure := range map[string]fixtures.Answer{
		"lxc-docker-errors":  {Exit: 2, Stderr: []byte("grep: memory exhausted\n")},
		"lxc-docker-inspect": {Stdout: make([]byte, allowlist.ByID("lxc-docker-inspect").Cap+1)},
	} {
		result, sent := watchCommands(t, "container-error-in-log", "config_audit {}", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == id && slices.Contains(c.Values()["container"], app) {
				return failure
			}
			return a
		})
		if !strings.Contains(result, "database files belong to another server version") || sent[id] != 3 {
			t.Errorf("%s was sent %d times: %s", id, sent[id], result)
		}
	}
}

func TestAnAutomountStopsTheSearchOfTheRootFilesystem(t *testing.T) {
	for automount, want := range map[string]int{"/proc/sys/fs/binfmt_misc": 1, "/mnt/nas": 0} {
		_, sent := watchCommands(t, "root-full-of-backups", "status {}", func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if c.ID() == "mounts" {
				a.Stdout = slices.Concat(a.Stdout, []byte("systemd-1 "+automount+" autofs rw\n"))
			}
			return a
		})
		if sent["root-usage"] != want {
			t.Errorf("with an automount at %s, du ran %d times", automount, sent["root-usage"])
		}
	}
}

func TestDockerLogsOfAHostAreReadOnlyWithAMemoryLimit(t *testing.T) {
	const bounded, unbounded = "host-docker-log-errors", "host-docker-errors"
	for name, tt := range map[string]struct {
		answer    fixtures.Answer
		fallsBack bool
	}{
		"current":         {fixtures.Answer{Exit: 1}, false},
		"older gate":      {fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-form)\n")}, false},
		"older recording": {fixtures.Answer(recording.NotRecorded(allowlist.ByID(bounded))), true},
	} {
		var sent sync.Map
		spoil := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
			sent.Store(c.ID(), true)
			return show.Either(c.ID() == bounded, tt.answer, a)
		}
		s, err := openOf(asktest.Replay(t, scenarioNamed("docker-hosts"), fixtures.Options{Spoil: spoil}), t.Context(), Common{})
		if err != nil {
			t.Fatal(err)
		}
		places, _, err := s.DockerPlaces("", "nas")
		if err != nil {
			t.Fatal(err)
		}
		_, err = s.DockerLogErrors(s.AskDocker(places)[0], []string{strings.Repeat("a", 64)})
		s.Close()
		if ask.Unavailable(err) != (name == "older gate") {
			t.Errorf("%s: %v", name, err)
		}
		_, asked := sent.Load(bounded)
		if _, fellBack := sent.Load(unbounded); !asked || fellBack != tt.fallsBack {
			t.Errorf("%s: sent %s: %v, %s: %v", name, bounded, asked, unbounded, fellBack)
		}
	}
}
