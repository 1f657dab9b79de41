package monitor

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/judge"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

// everyGuestRuns describes the same services for each guest.
type everyGuestRuns string

func (text everyGuestRuns) Open(name string) (fs.File, error) {
	if !strings.HasPrefix(name, "guest-") {
		return nil, fs.ErrNotExist
	}
	return fstest.MapFS{name: {Data: []byte(text)}}.Open(name)
}

// withoutProcesses hides a machine's own services.
type withoutProcesses struct{ fixtures.Source }

func (w withoutProcesses) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if slices.Contains([]string{"processes", "sockets", "qemu-survey"}, c.ID()) {
		return fixtures.Answer{}, false
	}
	return w.Source.Answer(c)
}

// learningEnv scans a scenario as a real profile, some time after its clock.
func learningEnv(t *testing.T, sc fixtures.Scenario, dir string, later time.Duration, services everyGuestRuns) (*session.Env, *session.Backend) {
	t.Helper()
	sc.Machines = slices.Clone(sc.Machines)
	for i, m := range sc.Machines {
		if m.Source != nil {
			sc.Machines[i].Source = fixtures.WithServices(withoutProcesses{m.Source}, services)
		}
	}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	backend.Source, backend.History, backend.Now = "", dir, func() time.Time { return sc.Clock.Add(later) }
	return env, backend
}

func TestHealthyHomelabsLoseNothingInAMonth(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	const day = 24 * time.Hour
	for _, name := range scenarios.Names() {
		if !strings.HasPrefix(name, "home-") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sc, dir := scenarios.Cluster(t, name), t.TempDir()
			at := func(d time.Duration) string { return sc.Clock.Add(d).Format(time.RFC3339) }
			stack := func(booted time.Duration, php, postgres, more string) everyGuestRuns {
				return everyGuestRuns(fmt.Sprintf("booted %s\nnginx.service nginx boot *:80\nphp%s-fpm.service php-fpm boot\n"+
					"postgresql@%s-main.service postgres boot *:5432\n%s\n", at(booted), php, postgres, more))
			}
			scan := func(later time.Duration, services everyGuestRuns) []string {
				env, _ := learningEnv(t, sc, dir, later, services)
				losses, _ := harness.ScanForLosses(t, env)
				return losses
			}
			for _, step := range []struct {
				later    time.Duration
				services everyGuestRuns
			}{
				{0, stack(-day, "8.2", "15", "backup.service restic 2h 127.0.0.1:8000")},
				{2 * day, stack(-day, "8.2", "15", "cockpit.service cockpit-ws "+at(day)+" *:9090 *:41234")},
				{9 * day, everyGuestRuns("booted " + at(9*day-time.Minute))},
				{16 * day, stack(15*day, "8.4", "15", "init.scope systemd boot *:9090")},
				{30 * day, stack(29*day, "8.4", "17", "init.scope systemd boot *:9090")},
			} {
				if losses := scan(step.later, step.services); losses != nil {
					t.Fatalf("after %s: %v", step.later, losses)
				}
			}
			// The same scans would have noticed, wherever a guest can be inspected.
			env, _ := learningEnv(t, sc, dir, 31*day, everyGuestRuns("booted "+at(29*day)))
			losses, look := harness.ScanForLosses(t, env)
			for place, facts := range look.Facts {
				want := "SERVICE_GONE guest/" + filepath.Base(place) + " nginx.service"
				if facts["type"] == "lxc" && facts["status"] == "running" && !slices.Contains(losses, want) {
					t.Errorf("%s is not among %v", want, losses)
				}
			}
		})
	}
}

func TestOnlyRealScansLearn(t *testing.T) {
	sc := scenarios.Cluster(t, "nic-hang-healthy")
	for name, tt := range map[string]struct {
		change func(*session.Env, *session.Backend)
		learns bool
	}{
		"real":   {func(*session.Env, *session.Backend) {}, true},
		"demo":   {func(_ *session.Env, b *session.Backend) { b.Source = "demo" }, false},
		"replay": {func(_ *session.Env, b *session.Backend) { b.Source = "replay" }, false},
		"--at":   {func(env *session.Env, _ *session.Backend) { env.At = &sc.Clock }, false},
		"record": {func(_ *session.Env, b *session.Backend) {
			b.Via = func(_ *transport.Host, _ allowlist.Command, send session.Send) (transport.Result, error) {
				return send()
			}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			env, backend := learningEnv(t, sc, dir, 0, "nginx.service nginx boot *:80")
			tt.change(env, backend)
			status := harness.MustCall[*judge.Status](t, env, "status", `{}`)
			if _, err := os.Stat(filepath.Join(dir, "baseline")); (err == nil) != tt.learns {
				t.Errorf("want a baseline: %v; got %v", tt.learns, err)
			}
			if !status.Complete || len(status.Needs)+len(status.NotKnown)+len(status.Problems) > 0 {
				t.Errorf("without a baseline, status says %+v", status)
			}
			if checks := harness.Ask(t, env, `checks {"detail":"detailed"}`); tt.learns == strings.Contains(checks, "there is no baseline") {
				t.Errorf("the second scan's checks say %.2000s", checks)
			}
		})
	}
}

func TestUnreadPartsClaimNothing(t *testing.T) {
	sc := scenarios.Cluster(t, "baseline-losses")
	for command, unreported := range map[string]string{
		"processes":                  "SERVICE_LOOPBACK_ONLY",
		"sockets":                    "SERVICE_LOOPBACK_ONLY",
		"qemu-survey qemu-processes": "SERVICE_GONE",
		"mounts":                     "MOUNT_GONE",
		"disks":                      "DEVICE_GONE",
		"node-hardware":              "DEVICE_GONE",
	} {
		for name, f := range map[string]harness.Fault{"times out": harness.TimedOut, "is empty": harness.NoOutput} {
			t.Run(command+" "+name, func(t *testing.T) {
				t.Parallel()
				losses, look := harness.ScanForLosses(t, collecttest.Replay(t, sc, harness.WithFault(f, "", strings.Fields(command)...)))
				codes := show.Each(losses, func(loss string) string { return strings.Fields(loss)[0] })
				if len(codes) != 3 || slices.Contains(codes, unreported) || look.Complete && name == "times out" {
					t.Errorf("got %v; complete: %v", losses, look.Complete)
				}
			})
		}
	}
	losses, look := harness.ScanForLosses(t, collecttest.Replay(t, sc, fixtures.Options{Spoil: fixtures.OldGate}))
	if want := []string{"MOUNT_GONE node/birch /mnt/archive"}; !slices.Equal(losses, want) || look.Complete {
		t.Errorf("behind an old gate: got %v, want %v; complete: %v", losses, want, look.Complete)
	}
}
