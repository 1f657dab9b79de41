package guests

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/tools/txtar"

	"pvelens/fixtures"
	"pvelens/tools/model"
	"pvelens/tools/recording"
	"pvelens/tools/show"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/why"
)

// podRecording returns the recording, and the output of other commands at that time.
func podRecording(t *testing.T) (fixtures.Scenario, map[string]string) {
	t.Helper()
	text, err := os.ReadFile("testdata/pods.txtar")
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := fixtures.Open(text)
	if err != nil {
		t.Fatal(err)
	}
	archive, err := txtar.ParseFile("testdata/pods-native.txtar")
	if err != nil {
		t.Fatal(err)
	}
	native := map[string]string{}
	for _, f := range archive.Files {
		native[f.Name] = string(f.Data)
	}
	return scenario, native
}

func TestPodsAndRootlessPodmanAgreeWithTheNativeCommands(t *testing.T) {
	scenario, native := podRecording(t)
	list := harness.MustCall[*containers.ContainerList](t, harness.ScenarioEnv(t, scenario), "list_guest_containers", `{"limit":100,"detail":"detailed"}`)
	states := map[string]string{
		"Running": "running", "Completed": "exited", "Error": "exited", "CrashLoopBackOff": "restarting", "ErrImageNeverPull": "created",
		"running": "running", "exited": "exited", "created": "created", "auto-restart": "restarting", "failed": "exited", "dead": "exited",
	}
	var want []string
	for line := range strings.Lines(native["kubectl get pods"] + native["podman ps"] + native["systemctl --user show"]) {
		f := strings.Fields(line)
		want = append(want, fmt.Sprintln(f[0], f[1], f[2], states[f[3]], f[4]))
	}
	got := show.Each(list.Items, func(c model.Container) string {
		name := show.Join("/", c.Pod, c.Unit)
		if name == "" {
			name = strings.TrimSuffix(c.Name, "@"+c.User)
		}
		return fmt.Sprintln(c.GuestName, c.Namespace+c.User, name, c.State, model.ValueOr(c.Restarts, 0))
	})
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestOnlyFailingPodsAndQuadletsAreReported(t *testing.T) {
	scenario, _ := podRecording(t)
	list := harness.MustCall[*containers.ContainerList](t, harness.ScenarioEnv(t, scenario), "list_guest_containers", `{"limit":100,"detail":"detailed"}`)
	got := map[string][]string{}
	for _, f := range list.Findings {
		workload, _, _ := strings.Cut(strings.TrimPrefix(f.Key, "systemd-"), "-")
		got[f.Code] = append(got[f.Code], workload)
		slices.Sort(got[f.Code])
	}
	want := map[string][]string{
		"DOCKER_RESTARTING":     {"badinit", "crash", "nocommand", "quits", "syncer@alice", "zigbee"},
		"DOCKER_EXITED_NONZERO": {"gaveup@alice"},
		"DOCKER_DOWN":           {"noimage"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestToolsKnowPodsAndQuadlets(t *testing.T) {
	scenario, native := podRecording(t)
	replies := harness.LogReplies{"lxc-journal": harness.ReplyWith(harness.JournalOf(harness.DistinctMessages(5000)...))}
	for _, id := range []string{"lxc-log-files", "lxc-named-journal"} {
		replies[id] = harness.ReplyWith(harness.Stdout(native[id]))
	}
	for _, c := range []struct{ question, want, never string }{
		{`diagnose {"subject":"213/zigbee"}`, "keeps restarting", "docker logs"},
		{`diagnose {"subject":"212/sync"}`, "_SYSTEMD_USER_UNIT=sync.service", "podman logs"},
		{`diagnose {"subject":"212/wiki"}`, "readiness and ingresses", "is not running"},
		{`get_logs {"subject":"213/zigbee"}`, `"Error: no adapter found`, "mqtt"},
		{`get_logs {"subject":"213/photos","since":"90d"}`, "thumbnail failed", "zigbee"},
		{`list_services {"guest":"212"}`, "systemd-photos@alice", "backup-"},
	} {
		got := harness.Ask(t, harness.WithLogs(t, harness.SimulatingLogs(scenario), replies), c.question)
		if !strings.Contains(got, c.want) || strings.Contains(got, c.never) {
			t.Errorf("%s: want %q without %q, got %s", c.question, c.want, c.never, got)
		}
	}
	if _, err := harness.Call(t, harness.ScenarioEnv(t, scenario), "get_logs", harness.SubjectArgs("213/zigbee")); err == nil {
		t.Error("a pod's log was read without log access")
	}
}

func TestAnOlderGateLeavesPodsUnread(t *testing.T) {
	scenario, _ := podRecording(t)
	refused := harness.ReplyWith(fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-form)\n")})
	env := harness.WithLogs(t, scenario, harness.LogReplies{"lxc-pod-files": refused})
	list := harness.MustCall[*containers.ContainerList](t, env, "list_guest_containers", `{"guest":"213"}`)
	isUnknown := func(p model.ContainerPlace) bool { return p.Runtime == "kubernetes" && p.Status == model.PlaceUnknown }
	if list.Complete || !slices.ContainsFunc(list.Places, isUnknown) {
		t.Errorf("got %+v", list.Places)
	}
}

func TestARestartLoopIsNotExplainedByItsNeighbours(t *testing.T) {
	scenario, _ := podRecording(t)
	recorded, err := os.ReadFile("testdata/pods.txtar")
	if err != nil {
		t.Fatal(err)
	}
	at := scenario.Clock.Add(-time.Minute)
	for _, writers := range []string{"badinit|crash|nocommand|quits", "crash", "quits", "web"} {
		var sizes, tails string
		for _, m := range regexp.MustCompile(`(?m)^\d+ '(/var/log/pods/[a-z]+_(`+writers+`)-\S+\.log)'`).FindAllSubmatch(recorded, -1) {
			line := fmt.Sprintf("%s stderr F Error: cannot open /data/%s.db: permission denied\n", at.Format(time.RFC3339Nano), m[2])
			sizes += fmt.Sprintf("%d %d %s\n", at.Unix(), len(line), m[1])
			tails += fmt.Sprintf("==> %s <==\n%s\n", m[1], line)
		}
		files := harness.ReplyWith(recording.GuestExec(harness.Stdout(sizes + tails)))
		env := harness.WithLogs(t, harness.SimulatingLogs(scenario), harness.LogReplies{"qemu-log-files-tail": files})
		r := harness.MustCall[*why.DiagnosisReport](t, env, "why", harness.SubjectArgs("212"))
		if !strings.HasPrefix(r.InShort, "Container badinit") || !strings.Contains(r.InShort, "keeps restarting") {
			t.Errorf("with errors of %s: %s", writers, r.InShort)
		}
		answer := fmt.Sprintf("%+v", r.Conclusion)
		for writer := range strings.SplitSeq(writers, "|") {
			if strings.Contains(answer, "/data/"+writer+".db") != (writer == "badinit") {
				t.Errorf("with an error of %s: %s", writer, answer)
			}
		}
	}
}
