package guests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/why"
)

// What qm prints when a request fails.
var (
	stillRunning = fixtures.Answer{Stdout: []byte(`{"pid":4711}`), Stderr: []byte("timeout reached, returning pid\n")}
	undelivered  = fixtures.Answer{Exit: 255, Stderr: []byte("VM 102 qga command 'guest-exec-status' failed - got timeout\n")}
	missedPing   = fixtures.Answer{Exit: 255, Stderr: []byte("QEMU guest agent is not running\n")}
	strayReply   = fixtures.Answer{Exit: 255, Stderr: []byte("VM 102 qga command 'guest-exec' failed - got wrong command id '91202' (expected 9102)\n")}
	hungAgent    = fixtures.Answer{Exit: 255, Stderr: []byte("VM 102 qga command 'guest-exec' failed - got timeout\n")}
)

// requestTakes is the simulated time of one request to an agent.
const requestTakes = 2 * time.Second

// A servedVM is a [harness.VMHomelab] behind one lasting server, in simulated time.
type servedVM struct {
	*harness.VMHomelab
	t   *testing.T
	env *session.Env

	mu   sync.Mutex
	node fixtures.Source
	// fault may replace the reply of the agent. It can be nil.
	fault func(allowlist.Command, fixtures.Answer) fixtures.Answer
	sent  []string
}

func withServedVM(t *testing.T, h *harness.VMHomelab, story func(*servedVM)) {
	synctest.Test(t, func(t *testing.T) {
		vm := &servedVM{VMHomelab: h, t: t}
		sc := vm.apply()
		vm.env = collecttest.Replay(t, sc, fixtures.Options{Spoil: vm.reply})
		vm.env.At = &sc.Clock
		defer time.Sleep(time.Hour) // cached log pages must expire: their timers cannot be stopped from another test
		story(vm)
	})
}

// apply makes changes to the VM visible.
func (vm *servedVM) apply() fixtures.Scenario {
	sc := harness.WithBundles(vm.Scenario(vm.t))
	vm.node = sc.Machines[0].Source
	return sc
}

func (vm *servedVM) reply(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
	if !c.Form().Effect.Has(allowlist.Agent) {
		time.Sleep(time.Millisecond)
		return a
	}
	time.Sleep(requestTakes)
	a, _ = vm.node.Answer(c)
	vm.mu.Lock()
	defer vm.mu.Unlock()
	vm.sent = append(vm.sent, c.ID())
	if vm.fault != nil {
		return vm.fault(c, a)
	}
	return a
}

// fail gives one reply to all commands whose IDs have a prefix.
func (vm *servedVM) fail(prefix string, reply fixtures.Answer) {
	vm.fault = func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		return show.Either(strings.HasPrefix(c.ID(), prefix), reply, a)
	}
}

// expectSent checks the requests to the agent since its last call, in any order.
func (vm *servedVM) expectSent(want ...string) {
	vm.t.Helper()
	slices.Sort(want)
	if slices.Sort(vm.sent); !slices.Equal(vm.sent, want) {
		vm.t.Errorf("sent %v, want %v", vm.sent, want)
	}
	vm.sent = nil
}

func (vm *servedVM) list() *containers.ContainerList {
	return harness.MustCall[*containers.ContainerList](vm.t, vm.env, "list_guest_containers", `{"guest":102}`)
}

func (vm *servedVM) logs(subject string) *why.LogReport {
	return harness.MustCall[*why.LogReport](vm.t, vm.env, "get_logs", harness.SubjectArgs(subject))
}

func (vm *servedVM) expectAllListed() {
	vm.t.Helper()
	if l := vm.list(); !l.Complete || l.Total != len(vm.Containers) {
		vm.t.Errorf("%d containers; %v", l.Total, l.Problems)
	}
}

func TestASlowReadLeavesTheVMReadable(t *testing.T) {
	for _, reply := range []fixtures.Answer{stillRunning, undelivered} {
		for command, subject := range map[string]string{"qemu-journal": "102", "qemu-log-files": "102", "qemu-docker-logs": "102/wiki"} {
			withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
				vm.fail(command, reply)
				for range 2 {
					if vm.logs(subject).Complete {
						t.Errorf("complete without %s", command)
					}
					vm.expectAllListed()
				}
			})
		}
	}
}

func TestASlowCommandDoesNotPileUp(t *testing.T) {
	withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
		vm.fail("qemu-docker-inspect", stillRunning)
		for _, backoff := range []time.Duration{20 * time.Second, 5 * time.Minute} {
			vm.list()
			vm.expectSent("qemu-survey", "qemu-docker-inspect")
			time.Sleep(backoff - 2*requestTakes)
			if vm.list().Complete {
				t.Error("complete without the details")
			}
			vm.expectSent("qemu-survey")
		}
		vm.fault = nil
		vm.expectAllListed()
	})
}

func TestLogsFitWhatTheAgentDelivers(t *testing.T) {
	const deliverable = 1 << 20
	for _, width := range []int{80, 3000} {
		h := harness.NewVMHomelab(12)
		text := strings.Repeat("ok ", width/3) + "\n"
		h.Entries[harness.EvidenceDir+"guest-102-journal.txt"] = strings.Repeat("2026-11-29T15:00:00+00:00 vm job.service[9]: "+text, 1100)
		for _, c := range h.Containers {
			h.Entries[harness.ContainerLog(c.Name)] = strings.Repeat("2026-11-29T15:00:00Z "+text, 50_000/width)
		}
		withServedVM(t, h, func(vm *servedVM) {
			var lost []string
			vm.fault = func(c allowlist.Command, a fixtures.Answer) fixtures.Answer {
				if len(a.Stdout) > deliverable {
					lost = append(lost, c.ID())
					return undelivered
				}
				return a
			}
			r := vm.logs("102")
			if want := show.Either(width > 80, "[qemu-journal-tail]", "[]"); !r.Complete || fmt.Sprint(lost) != want {
				t.Errorf("with lines of %d bytes, %v were lost: %v", width, lost, r.NotRead)
			}
			if len(r.NotRead) == 0 {
				t.Error("the result does not say that older lines exist")
			}
		})
	}
}

func TestAnAgentThatIsBusyWithAnotherClientIsAskedAgain(t *testing.T) {
	for _, reply := range []fixtures.Answer{missedPing, strayReply} {
		withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
			vm.fault = func(_ allowlist.Command, a fixtures.Answer) fixtures.Answer {
				return show.Either(len(vm.sent) == 2, reply, a)
			}
			vm.expectAllListed()
			vm.expectSent("qemu-survey", "qemu-docker-inspect", "qemu-docker-inspect")
		})
	}
}

func TestADeadAgentIsLeftAlone(t *testing.T) {
	for _, reply := range []fixtures.Answer{missedPing, hungAgent, {Exit: 124}} {
		withServedVM(t, harness.NewVMHomelab(1), func(vm *servedVM) {
			vm.list()
			vm.fail("qemu-", reply)
			vm.list()
			vm.sent = nil
			if vm.list().Complete || vm.logs("102").Complete || vm.diagnose("102").Complete {
				t.Errorf("complete after %q", reply.Stderr)
			}
			vm.expectSent()
			vm.fault = nil
			time.Sleep(20 * time.Second)
			vm.expectAllListed()
		})
	}
}

func TestRequestsToTheAgentDoNotCrowdOutASyslog(t *testing.T) {
	h := harness.NewVMHomelab(1)
	h.Entries[harness.EvidenceDir+"guest-102-log-files.txt"] = "==> /var/log/messages 1m <==\nNov 29 14:00:00 vm daemon.err notes[9]: cannot open the database\n" +
		strings.Repeat("Nov 29 15:59:00 vm user.info qemu-ga: info: guest-ping called\n", 3000)
	withServedVM(t, h, func(vm *servedVM) {
		if r := vm.logs("102"); !strings.Contains(r.Items[0].Text, "cannot open the database") {
			t.Errorf("%+v", r.Items)
		}
	})
}
