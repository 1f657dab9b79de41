package guests

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/guests"
)

func TestEachMeasurementOfAVMIsNew(t *testing.T) {
	var requests, measurements atomic.Int32
	count := func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if c.Form().Costly() {
			requests.Add(1)
		}
		if c.ID() == "qemu-workloads" {
			measurements.Add(1)
		}
		return a
	}
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{Spoil: count})
	harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"subject":110,"topic":"schedules"}`)
	if n := requests.Load(); n != 1 {
		t.Errorf("the schedules took %d requests", n)
	}
	for range 2 {
		harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"subject":110}`)
	}
	if n := measurements.Load(); n != 3 {
		t.Errorf("three questions took %d measurements", n)
	}
}

func TestTopLooksInsideOneGuest(t *testing.T) {
	for _, c := range []struct {
		text, want string
		spoil      fixtures.Spoil
	}{
		{"immich", "immich-server uses the most memory", nil},
		{"immi", "immich-server uses the most memory", nil},
		{"pve1", "on pve1 uses the most CPU", nil},
		{"immich", "on pve1 uses the most CPU", fixtures.OldGate},
	} {
		env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{Spoil: c.spoil})
		result, err := guests.TopTool.Call(t.Context(), env, json.RawMessage(`{"text":"`+c.text+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		top := result.(*guests.Guests)
		if !strings.Contains(top.Sentence, c.want) || top.Complete != (c.spoil == nil) || len(top.Items) == 0 || (len(top.Problems) > 0) != (c.spoil != nil) {
			t.Errorf("%s: %+v", c.text, top)
		}
	}
}

func TestTopListsTheContainersOfADockerHost(t *testing.T) {
	env := collecttest.Replay(t, harness.Recorded("docker-hosts"), fixtures.Options{})
	result, err := guests.TopTool.Call(t.Context(), env, json.RawMessage(`{"text":"nas"}`))
	if err != nil {
		t.Fatal(err)
	}
	running := result.(*guests.Guests).Inside.Running
	if len(running) == 0 {
		t.Fatal("nothing runs there")
	}
	if screen := fmt.Sprint(result.Tables()[1:]); !strings.Contains(screen, running[0].Name) {
		t.Errorf("%s is not in %s", running[0].Name, screen)
	}
}

func TestTopSaysWhichOrdersAGuestsServicesLack(t *testing.T) {
	env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	for by, isLacking := range map[string]bool{"node": false, "cpu": false, "memory": false, "wait": true, "disk": true, "network": true} {
		result, err := guests.TopTool.Call(t.Context(), env, json.RawMessage(`{"text":"immich","by":"`+by+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		if screen := fmt.Sprint(result.Tables()); strings.Contains(screen, "are sorted by CPU") != isLacking {
			t.Errorf("by %s: %s", by, screen)
		}
	}
}

func TestWorkloadsSayWhatWasNotRead(t *testing.T) {
	const process = "/proc/1/cgroup:0::/init.scope\n"
	log := " 5 /var/lib/docker/containers/" + strings.Repeat("a", 64) + "/a-json.log\n"
	for _, c := range []struct{ topic, command, stdout, stderr, want string }{
		{"services", "lxc-workloads", process + "/var/run/systemd/system\n", "", "systemd did not answer"},
		{"schedules", "lxc-workloads", process + "/proc/mounts: /var/spool \n", "", "separate mount"},
		{"schedules", "lxc-workloads", process, "find: '/var/spool/cron/crontabs': Permission denied\n", "crontabs could not be read"},
		{"docker_disk", "lxc-docker-disk", log, "", "docker system df failed"},
		{"mount_owners", "host-mount-owners", "", "find: unrecognized: -regextype\n", "BusyBox"},
	} {
		spoil := func(_ context.Context, _ string, command allowlist.Command, a fixtures.Answer) fixtures.Answer {
			if command.ID() == c.command {
				return fixtures.Answer{Exit: 1, Stdout: []byte(c.stdout), Stderr: []byte(c.stderr)}
			}
			return a
		}
		env := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{Spoil: spoil})
		list := harness.MustCall[*containers.WorkloadList](t, env, "list_workloads", `{"subject":"immich","topic":"`+c.topic+`"}`)
		if list.Complete || len(list.Problems) != 1 || !strings.Contains(list.Problems[0].Message, c.want) {
			t.Errorf("want %q, got %+v", c.want, list.Answer)
		}
		if !strings.Contains(list.InShort, " not ") {
			t.Errorf("%s: the summary looks complete: %s", c.want, list.InShort)
		}
	}
}

func TestTopSaysWhichGuestsItCompared(t *testing.T) {
	online := collecttest.Replay(t, fixtures.HomelabOnline(), fixtures.Options{})
	outage := collecttest.Replay(t, fixtures.Homelab(), fixtures.Options{})
	for _, c := range []struct {
		env        *session.Env
		args, want string
	}{
		{online, `{}`, ""},
		{online, `{"node":"pve2"}`, "Of the matching guests"},
		{online, `{"text":"pve2","since":"12h"}`, "Of the matching guests"},
		{outage, `{}`, "Of the guests that were measured"},
	} {
		result, err := guests.TopTool.Call(t.Context(), c.env, json.RawMessage(c.args))
		if err != nil {
			t.Fatal(err)
		}
		sentence := result.(*guests.Guests).Sentence
		if scope := sentence[:max(strings.Index(sentence, ","), 0)]; scope != c.want {
			t.Errorf("%s: want %q, got %s", c.args, c.want, sentence)
		}
	}
}

// summaryOf returns what list_workloads concludes from the output of one command.
func summaryOf(t *testing.T, topic, command, output string) string {
	t.Helper()
	sc := scenarios.Variant(t, "nic-hang-healthy", map[string]string{"birch/" + command + ".out": output})
	list := harness.MustCall[*containers.WorkloadList](t, harness.ScenarioEnv(t, sc), "list_workloads", `{"subject":103,"topic":"`+topic+`"}`)
	return strings.TrimPrefix(list.InShort, list.Machine+": ")
}

func TestUsageIsCountedOnceAndComparedOnlyIfMeasured(t *testing.T) {
	// A figure of 0 is not reported. The counters include those of the cgroups below.
	type cgroup struct {
		path                          string
		percent, mib, mibOfItsProcess int
	}
	ssh := cgroup{"/ssh.service", 1, 12, 12}
	for want, cgroups := range map[string][]cgroup{
		"tmux.scope (outside any service) uses the most memory (900 MiB) and the most CPU (50.0% of a core).": {
			{"/user@1.service", 51, 906, 6}, {"/user@1.service/app.slice/tmux.scope", 50, 900, 900},
		},
		"sync uses the most memory (~300 MiB) and the most CPU (50.0% of a core).": {
			{"/user@1.service", 51, 906, 6}, {"/user@1.service/sync.service", 50, 0, 300},
		},
		"lxc.payload.a (outside any service) uses the most memory (90 MiB) and the most CPU (9.0% of a core).": {
			ssh, {"/lxc.payload.a", 9, 90, 0}, {"/lxc.payload.a/init.scope", 4, 40, 40}, {"/lxc.payload.a/b.service", 5, 50, 50},
		},
		"other (outside any service) uses the most memory (~700 MiB) and the most CPU (80.0% of a core).": {ssh, {"/", 81, 0, 700}},
		"ssh uses 12 MiB of memory and other (outside any service) the most CPU (80.0% of a core).":       {ssh, {"/", 81, 0, 0}},
		"ssh uses the most memory (12 MiB) and 1.0% of a core; not everything was measured.":              {ssh, {"/new.service", 0, 5, 5}},
		"ssh uses 12 MiB of memory and 1.0% of a core; not everything was measured.":                      {ssh, {"/a.service", 1, 5, 5}, {"/openrc.b", 0, 0, 0}},
		"apart from its guests, ssh uses 12 MiB of memory and 1.0% of a core.":                            {ssh, {"/", 81, 0, 0}, {"/lxc/101/ns", 0, 0, 700}},
	} {
		var before, after, rest string
		for i, g := range cgroups {
			dir := path.Join("/sys/fs/cgroup", g.path)
			rest += fmt.Sprintf("/proc/%d/cgroup:0::%s\n", i+1, g.path)
			if g.percent > 0 {
				before += dir + "/cpu.stat:usage_usec 0\n"
				after += fmt.Sprintf("%s/cpu.stat:usage_usec %d\n", dir, g.percent*10_000)
			}
			if g.mib > 0 {
				rest += fmt.Sprintf("%s/memory.current:%d\n%[1]s/memory.stat:inactive_file 0\n", dir, g.mib<<20)
			}
			if g.mibOfItsProcess > 0 {
				rest += fmt.Sprintf("/proc/%d/status:VmRSS:\t%d\n", i+1, g.mibOfItsProcess<<10)
			}
		}
		const start, end = "/proc/uptime:1.00\n", "/proc/uptime:2.00\n"
		if got := summaryOf(t, "usage", "lxc-workloads", start+before+start+end+after+end+rest); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestDockersUnusedSpaceMustFitItsItems(t *testing.T) {
	const unknown = "no reliable figure"
	for name, c := range map[string]struct{ kind, reported, used, unused, want string }{
		"shared layers of used images":    {"Images", "2GB", "3GB 3GB", "", "all of it in use"},
		"more than the unused images":     {"Images", "2.2GB", "1.5GB 1.5GB 1.5GB", "200MB", unknown},
		"the base of an image in use":     {"Images", "4GB", "3.9GB", "4GB", unknown},
		"less than the used images leave": {"Images", "1GB", "1GB", "3GB", unknown},
		"an image without a size":         {"Images", "1GB", "N/A", "1GB", unknown},
		"rounded items":                   {"Images", "1.074GB", "2.93GB", "1.07GB", "up to 1 GiB is unused"},
		"volumes, which share nothing":    {"Local Volumes", "4GB", "2.926GB", "1.074GB", "up to 1 GiB is unused"},
	} {
		var items []string
		for users, sizes := range []string{c.unused, c.used} {
			for size := range strings.FieldsSeq(sizes) {
				items = append(items, fmt.Sprintf(`{"name":"a","size":%q,"users":"%d"}`, size, users))
			}
		}
		output := fmt.Sprintf(`{"total":%q,"count":"%d","active":"%d","size":"4GB","unused":%q}`+"\n"+`{"images":[%s],"volumes":[%[5]s]}`+"\n",
			c.kind, len(items), len(strings.Fields(c.used)), c.reported, strings.Join(items, ","))
		if got := summaryOf(t, "docker_disk", "lxc-docker-disk", output); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in %s", name, c.want, got)
		}
	}
}
