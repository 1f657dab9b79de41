package guests

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/recording"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/why"
)

func (vm *servedVM) diagnose(subject string) *why.DiagnosisReport {
	return harness.MustCall[*why.DiagnosisReport](vm.t, vm.env, "diagnose", harness.SubjectArgs(subject))
}

// rounds counts how many requests in a row a question waits for.
func rounds(question func()) int {
	start := time.Now()
	question()
	return int(time.Since(start) / requestTakes)
}

func TestRoundsOfADiagnosisInAVM(t *testing.T) {
	for name, tt := range map[string]struct {
		subject string
		change  func(*harness.VMHomelab)
		want    int
	}{
		"healthy site":      {harness.WikiURL, func(*harness.VMHomelab) {}, 2},
		"by name":           {"102/wiki", func(*harness.VMHomelab) {}, 2},
		"without a scan":    {harness.WikiURL, func(h *harness.VMHomelab) { h.Entries["baseline"] = "" }, 2},
		"another is broken": {harness.WikiURL, func(h *harness.VMHomelab) { h.Containers[3].Crashed = true }, 2},
		"502":               {harness.WikiURL, func(h *harness.VMHomelab) { h.Failing = harness.WikiURL }, 3},
		"crash":             {harness.WikiURL, func(h *harness.VMHomelab) { h.Failing, h.Wiki().Crashed = harness.WikiURL, true }, 3},
		"an unusual folder without logs": {harness.WikiURL, func(h *harness.VMHomelab) {
			h.WithoutLogs, h.Wiki().WorkingDir, h.Containers[2].WorkingDir = true, "/var/www", "/var/www"
		}, 2},
	} {
		h := harness.NewVMHomelab(2)
		tt.change(h)
		withServedVM(t, h, func(vm *servedVM) {
			if got := rounds(func() { vm.diagnose(tt.subject) }); got != tt.want {
				t.Errorf("%s: %d rounds, want %d: %v", name, got, tt.want, vm.sent)
			}
		})
	}
}

func TestAFollowUpReusesTheListAndSaysItsAge(t *testing.T) {
	withServedVM(t, harness.NewVMHomelab(2), func(vm *servedVM) {
		nextPage := func() *containers.ContainerList {
			return harness.MustCall[*containers.ContainerList](vm.t, vm.env, "list_guest_containers", `{"guest":102,"offset":2}`)
		}
		vm.list()
		vm.expectSent("qemu-survey", "qemu-docker-inspect")
		time.Sleep(30 * time.Second)
		if l := nextPage(); len(l.Items) != 3 || model.ValueOr(l.ReusedAgeS, 0) != 32 {
			t.Errorf("the next page: %+v", l)
		}
		vm.expectSent()
		if r := vm.logs("102/wiki"); len(r.Items) == 0 || model.ValueOr(r.ReusedAgeS, 0) != 34 {
			t.Errorf("the log: %+v", r)
		}
		vm.expectSent("qemu-docker-logs-tail")
		time.Sleep(time.Minute)
		if l := nextPage(); l.ReusedAgeS != nil {
			t.Errorf("reused after %d s", *l.ReusedAgeS)
		}
		vm.expectSent("qemu-survey", "qemu-docker-inspect")
	})
}

func TestAQuestionAfterARepairSeesIt(t *testing.T) {
	withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
		for _, isBroken := range []bool{true, false, true} {
			vm.Wiki().Crashed = isBroken
			vm.apply()
			if l := vm.list(); strings.Contains(l.InShort, "Not running") != isBroken || l.ReusedAgeS != nil {
				t.Errorf("broken is %v: %s", isBroken, l.InShort)
			}
			if r := vm.diagnose("102/wiki"); (r.FirstBreak != nil) != isBroken {
				t.Errorf("broken is %v: %s", isBroken, r.InShort)
			}
		}
	})
}

func TestTheLogOfAContainerThatWasCreatedSinceTheList(t *testing.T) {
	for name, earlier := range map[string]*strings.Replacer{
		"new":       strings.NewReplacer("wiki", "blog"),
		"recreated": strings.NewReplacer(harness.ContainerID("wiki"), harness.ContainerID("removed")),
		"renamed":   strings.NewReplacer(harness.ContainerID("wiki"), harness.ContainerID("wiki-db"), harness.ContainerID("wiki-db"), harness.ContainerID("wiki")),
	} {
		h := harness.NewVMHomelab(1)
		h.Entries[harness.ContainerLog("wiki")] = "2026-11-29T15:59:00Z ready again\n"
		h.Wiki().Project, h.Containers[2].Project = "docs", "docs"
		withServedVM(t, h, func(vm *servedVM) {
			vm.fault = func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if c.ID() == "qemu-docker-inspect" { // of all, whichever were asked for
					a = fixtures.Ask(vm.node, c.ID(), "102", harness.ContainerID("proxy"), harness.ContainerID("wiki"), harness.ContainerID("wiki-db"))
				}
				return fixtures.Answer{Stdout: []byte(earlier.Replace(string(a.Stdout)))}
			}
			vm.expectAllListed()
			vm.fault = nil
			if r := vm.logs("102/wiki"); len(r.Items) != 1 || r.Items[0].Text != "ready again" || !r.Complete || r.ReusedAgeS != nil {
				t.Errorf("%s: %+v", name, r)
			}
		})
	}
}

func TestTheLogsOfAGroupIncludeItsNewContainer(t *testing.T) {
	for _, subject := range []string{"stack/102/wiki", "102"} {
		withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
			vm.list()
			vm.logs(subject)
			vm.Add(harness.Container{Name: "cache", Project: "wiki", Network: "edge"})
			vm.Entries[harness.ContainerLog("cache")] = "2026-11-29T15:59:00Z FATAL cannot start\n"
			vm.apply()
			r := vm.logs(subject)
			if !slices.Contains(harness.LogTexts(r), "FATAL cannot start") || r.ReusedAgeS != nil {
				t.Errorf("%s: %+v", subject, r)
			}
		})
	}
}

// A query would start Docker through its socket unit.
func TestAFollowUpDoesNotQueryADockerThatHasStopped(t *testing.T) {
	for _, subject := range []string{"102", "102/wiki"} {
		withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
			vm.list()
			vm.sent = nil
			vm.Entries["birch/qemu-services+102.inner.out"] = "/proc/1/cgroup:0::/init.scope\n/etc/mtab: / ext4\n"
			vm.apply()
			vm.fail("qemu-docker-logs-tail", recording.GuestExec(recording.Answer{Exit: 1}))
			_, _ = harness.Call(vm.t, vm.env, "get_logs", harness.SubjectArgs(subject)) // the container may no longer be found
			isQuery := func(id string) bool {
				_, needs := allowlist.ByID(id).After()
				return needs == "docker"
			}
			if slices.ContainsFunc(vm.sent, isQuery) || !slices.Contains(vm.sent, "qemu-survey") {
				t.Errorf("%s: sent %v", subject, vm.sent)
			}
		})
	}
}

func TestCallsAtOnceShareTheirRequests(t *testing.T) {
	withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
		concurrent.Together(vm.expectAllListed, vm.expectAllListed, vm.expectAllListed)
		vm.expectSent("qemu-survey", "qemu-docker-inspect")
	})
}
