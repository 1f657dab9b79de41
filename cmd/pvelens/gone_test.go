package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
)

// A dockerChange rewrites what the commands about CT 103 of reworkedLab print.
type dockerChange func(id string, answer fixtures.Answer) fixtures.Answer

func withoutLines(text []byte, pattern string) []byte {
	return regexp.MustCompile(`(?m)^.*(?:`+pattern+`).*\n`).ReplaceAll(text, nil)
}

func composeDown(id string, answer fixtures.Answer) fixtures.Answer {
	if id == "lxc-docker-ps" || id == "lxc-docker-inspect" {
		answer.Stdout = nil
	}
	answer.Stdout = withoutLines(answer.Stdout, `docker-[0-9a-f]{64}`)
	return answer
}

// stopDocker leaves a data directory with some links.
func stopDocker(links string) dockerChange {
	return func(id string, answer fixtures.Answer) fixtures.Answer {
		if id == "lxc-programs" && bytes.Contains(answer.Stdout, []byte("lxc/103")) {
			answer.Stdout = append(answer.Stdout, "1:/proc/1/root/usr/bin/dockerd\n1:/proc/1/root/run/docker.sock\n"+links+":/proc/1/root/var/lib/docker/containers\n"...)
		} else if !strings.HasSuffix(id, "-programs") {
			answer.Stdout = withoutLines(answer.Stdout, `docker-[0-9a-f]{64}|docker\.service|containerd`)
		}
		return answer
	}
}

// changedLab is reworkedLab after a change to its Docker. It fails the test if a stopped Docker is asked.
func changedLab(t *testing.T, baseline string, change dockerChange, before ...string) *installation {
	t.Helper()
	var isChanged, isStopped atomic.Bool
	spoil := func(_ context.Context, _ string, c allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if !isChanged.Load() {
			return answer
		}
		if c.ID() == "lxc-services" {
			isStopped.Store(!bytes.Contains(change(c.ID(), answer).Stdout, []byte("docker.service")))
		}
		if isStopped.Load() && strings.HasPrefix(c.ID(), "lxc-docker-") {
			t.Errorf("%s could have started Docker", c.ID())
		}
		return change(c.ID(), answer)
	}
	scenario := scenarios.Variant(t, "why-healthy", map[string]string{"baseline": baseline, "logs": ""})
	in := newInstallation(t, oneProfile).simulateWith(scenario, fixtures.Options{Spoil: spoil})
	for _, line := range before {
		if code, out, errs := in.typed(line); code != exitOK {
			t.Fatalf("%s: exit status %d: %s%s", line, code, out, errs)
		}
	}
	isChanged.Store(true)
	return in
}

// expectSaid fails unless the answer to each question matches one pattern and not another, in every format.
// Questions are as in questionsOfExistence.
func (in *installation) expectSaid(want, unwanted string, mayExitWithZero bool, questions ...string) {
	in.t.Helper()
	check := func(question, text string, succeeded bool) {
		in.t.Helper()
		text = strings.Join(strings.Fields(text), " ")
		in.t.Log(question, "=>", text)
		if !regexp.MustCompile(want).MatchString(text) || regexp.MustCompile(unwanted).MatchString(text) || succeeded && !mayExitWithZero {
			in.t.Errorf("%s (succeeded: %t): %.600s", question, succeeded, text)
		}
	}
	for _, question := range questions {
		if strings.Contains(question, "=") {
			text, _ := in.overMCP(question)
			check(question, text, false)
			continue
		}
		for _, line := range []string{question, question + " --json"} {
			code, out, errs := in.typed(line)
			check(line, out+errs, code == exitOK)
		}
	}
}

const scannedWorker = "guest/103 2h docker.shop-worker-1\n"

var questionsAboutShop = []string{
	"ip shop", "stacks shop", "stacks 103/shop", "show shop", "show stack/shop", "status shop", "why shop", "compose shop", "logs shop",
	"ip shop-worker-1", "stacks shop-worker-1", "show shop-worker-1", "show 103/shop-worker-1", "status container/shop-worker-1", "why shop-worker-1",
	"compose shop-worker-1", "logs shop-worker-1", "ports shop-worker-1", "containers --stack shop",
	"inspect_compose_stack project=shop", "diagnose subject=shop", "get_logs subject=shop-worker-1", "overview subject=shop",
}

func TestARemovedStackIsCalledGone(t *testing.T) {
	t.Parallel()
	for name, baseline := range testbed.QuickEntries(2, map[string]string{"listed": "", "scanned": scannedWorker}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in := changedLab(t, baseline, composeDown, "stacks")
			const gone, present = `(gone|was removed|"removed").*(last.seen|last worked|last_worked).*\d\d:\d\d`, `runs in|is a container|pvelens show`
			in.expectSaid(gone, present, false, append(slices.Clone(questionsAboutShop), "backups shop-worker-1")...)
			in.expectSaid(gone, present, true, "find shop", "containers shop", "services shop")
		})
	}
}

func TestAStoppedDockerIsNamed(t *testing.T) {
	t.Parallel()
	const stopped, wrong = `Docker is (stopped|not running)`, `NOT_FOUND|runs in|\bgone\b`
	lists := []string{"stacks", "stacks 103", "containers", "containers 103", "compose", "compose 103", "find shop", "list_guest_containers guest=103"}
	ofGuest := []string{"show apps", "status apps", "ports", "ports 8080", "services 103"}
	for name, in := range testbed.QuickEntries(2, map[string]*installation{
		"listed":  changedLab(t, "", stopDocker("1"), "stacks"),
		"scanned": changedLab(t, scannedWorker, stopDocker("1"), "stacks"),
	}) {
		t.Log(name)
		in.expectSaid(stopped, wrong, false, slices.Concat(questionsAboutShop, lists, ofGuest)...)
		in.expectSaid("which had shop", wrong, false, "stacks")
	}
	firstContact := changedLab(t, "", stopDocker("6"))
	firstContact.expectSaid(stopped, wrong, false, append(lists, "show shop", "ip shop", "stacks shop", "why shop", "compose shop")...)
	if code, out, errs := firstContact.typed("backups wiki"); code == exitFailed && out == "" {
		t.Errorf("another guest's service is not found: %s", errs)
	}
}

func TestARemovedContainerStaysGoneWhenDockerStops(t *testing.T) {
	t.Parallel()
	var isStopped atomic.Bool
	in := changedLab(t, scannedWorker, func(id string, answer fixtures.Answer) fixtures.Answer {
		if isStopped.Load() {
			return stopDocker("6")(id, answer)
		}
		return composeDown(id, answer)
	}, "stacks")
	in.typed("stacks")
	isStopped.Store(true)
	in.expectSaid(".", "shop-worker-1", true, "show apps", "services 103", "why 103", "status")
}

func TestAnUnusedDockerLeavesAnswersComplete(t *testing.T) {
	t.Parallel()
	in := changedLab(t, "", stopDocker("2"))
	in.expectSaid(".", "incomplete|Docker is stopped", true, "stacks", "containers", "ports", "show apps")
	in.expectMissing("show shop")
}

func TestWhatOnlyAScanSawDoesNotRun(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "guest/104 2h cache.service *:6380\n")
	in.expectSaid(`cache is gone from CT 104 \(films\); it was last seen at`, "runs in", false, "ip cache", "status cache", "backups cache")
}

func TestARemovedSiteIsCalledGone(t *testing.T) {
	t.Parallel()
	const route = "guest/101 2h route nginx.service https://diary.example.net http://10.20.0.104:80 guest/104 nginx.service\n"
	scenario := scenarios.Variant(t, "why-healthy", map[string]string{
		"baseline": route,
		"birch/root/evidence/guest-101-services.txt": "address 10.20.0.101\nnginx.service nginx boot *:443\n",
		"birch/root/evidence/guest-101-routes.txt":   "wiki.example.net http://10.20.0.104:80\n",
	})
	in := newInstallation(t, oneProfile).simulate(scenario)
	in.expectSaid(`diary.example.net is gone from nginx in CT 101`, "runs in", false, "ip diary.example.net", "status diary.example.net")
}

// destroyFilms replaces CT 104 with another guest.
func destroyFilms(_ string, answer fixtures.Answer) fixtures.Answer {
	answer.Stdout = []byte(strings.NewReplacer("films", "other", `"104"`, `"144"`, "/104", "/144").Replace(string(answer.Stdout)))
	return answer
}

func TestADestroyedGuestIsCalledGone(t *testing.T) {
	t.Parallel()
	var isDestroyed atomic.Bool
	renumber := func(_ context.Context, _ string, _ allowlist.Command, answer fixtures.Answer) fixtures.Answer {
		if isDestroyed.Load() {
			return destroyFilms("", answer)
		}
		return answer
	}
	scenario := scenarios.Variant(t, "nic-hang-healthy", nil)
	in := newInstallation(t, oneProfile).simulateWith(scenario, fixtures.Options{Spoil: renumber})
	in.typed("guests")
	isDestroyed.Store(true)
	in.typed("status")
	in.expectSaid(`CT 104 \(films\) is gone; it was last seen at`, "runs in", false, "guests films", "show films", "ip films", "status 104", "get-guest-status 104", "why films")
}

func TestAStandInIsOnlyForTheScreen(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "", "registry.example/worker", "registry.example/notes")
	for question, exact := range map[string]string{
		"status notes": "status 103/shop-worker-1", "why notes": "why 103/shop-worker-1", "status php-fpm": "status 104/wiki",
		"why wiki.gone.example.org": "why 104/wiki", "ip films.gone.example.org": "ip 104",
	} {
		if _, out, errs := in.typed(question); out == "" {
			t.Errorf("%s has no screen: %s", question, errs)
		}
		if code, out, _ := in.typed(question + " --json"); code != exitFailed || !strings.Contains(out, "NOT_FOUND") || !strings.Contains(out, "pvelens "+exact) {
			t.Errorf("%s --json: exit status %d: %.300s", question, code, out)
		}
		if _, out, errs := in.typed(exact + " --json"); errs != "" {
			t.Errorf("%s fails: %s", exact, out)
		}
	}
	in.expectMissing("diagnose subject=notes")
	in.expectMissing("diagnose subject=wiki.gone.example.org")
}

func TestAListOfANodeNeedsItsFlagInJSON(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "")
	for _, command := range []string{"stacks", "storage"} {
		in.expectMissing(command + " birch")
		if _, _, errs := in.typed(command + " birch --json"); !strings.Contains(errs, command+" --node birch") {
			t.Errorf("%s: %s", command, errs)
		}
		if _, out, errs := in.typed(command + " --node birch --json"); errs != "" {
			t.Errorf("%s: %s", command, out)
		}
	}
}

func TestOnlyAScreenIsAboutTheGuestOfAContainer(t *testing.T) {
	t.Parallel()
	in := reworkedLab(t, "")
	for _, line := range []string{"get-guest-config shop-worker-1", "config-audit shop-worker-1"} {
		in.expectMissing(line)
		if _, out, errs := in.typed(line); !hasPreface(out) {
			t.Errorf("%s: %.200s%s", line, out, errs)
		}
	}
}

func TestStacksAndContainersExitAlike(t *testing.T) {
	t.Parallel()
	lines := []string{"containers", "containers birch", "docker ps", "stacks", "stacks --json", "stacks shop"}
	for want, in := range map[int]*installation{
		exitOK:     reworkedLab(t, ""),
		exitFailed: reworkedLab(t, "", `"status":"running"`, `"status":"restarting"`),
	} {
		for _, line := range lines {
			if code, out, errs := in.typed(line); code != want {
				t.Errorf("%s: exit status %d, want %d: %.300s%s", line, code, want, out, errs)
			}
		}
	}
}

func TestAnOversizedListOfContainersIsReplaced(t *testing.T) {
	t.Parallel()
	in := changedLab(t, "", func(_ string, answer fixtures.Answer) fixtures.Answer { return answer }, "stacks")
	for _, backend := range in.backends {
		files, _ := filepath.Glob(filepath.Join(backend.History, "containers-*.json"))
		const huge = 1 << 40 // and sparse
		if len(files) != 1 || os.Truncate(files[0], huge) != nil {
			t.Skipf("no sparse file among %q", files)
		}
		code, _, errs := in.typed("stacks")
		if info, err := os.Stat(files[0]); code != exitOK || err != nil || info.Size() == huge {
			t.Errorf("exit status %d, %v: %s", code, err, errs)
		}
	}
}
