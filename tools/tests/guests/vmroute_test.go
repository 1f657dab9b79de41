package guests

import (
	"context"
	"net"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/profiles"
	"pvelens/tools/parse"
	"pvelens/tools/recording"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/toolkit"
	"pvelens/transport"
)

const (
	routedVMID = 102
	routedMAC  = "bc:24:11:00:00:66"

	agentIsNotRunning = "QEMU guest agent is not running"

	askContainers = `list_guest_containers {"guest":"102"}`
	askServices   = `list_services {"guest":"102"}`
	askLog        = `get_logs {"subject":"102/wiki"}`
)

// routedHomelab has a VM whose agent and programs agree about its interfaces and filesystems.
func routedHomelab(t *testing.T, h *harness.VMHomelab) fixtures.Scenario {
	h.Entries = map[string]string{
		"birch/qemu-interfaces+birch+102.out": `{"result":[{"name":"ens18","hardware-address":"` + routedMAC +
			`","ip-addresses":[{"ip-address":"10.20.0.102","ip-address-type":"ipv4","prefix":24}]}]}`,
		"birch/qemu-kernel-tables+102.inner.out": "2: ens18: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc fq_codel state UP\n" +
			"    link/ether " + routedMAC + " brd ff:ff:ff:ff:ff:ff\n    inet 10.20.0.102/24 brd 10.20.0.255 scope global ens18\n",
		"birch/qemu-filesystems+birch+102.out": `{"result":[{"disk":[{"dev":"/dev/sda1"}],"mountpoint":"/","name":"sda1","type":"ext4",` +
			`"total-bytes":30000000000,"used-bytes":10000000000}]}`,
		"birch/qemu-df+102.inner.out":      "Filesystem Type Used Avail Mounted on\n/dev/sda1 ext4 10000000000 20000000000 /\n",
		"birch/qemu-sockets+102.inner.out": "/etc/mtab: / ext4\n",

		"birch/qemu-podman-files+102.inner.out": "1800000000.0+0000\n",
	}
	return harness.WithBundles(h.Scenario(t))
}

// A routedVM is VM 102 with an SSH destination. Its fields may change between calls.
type routedVM struct {
	t        *testing.T
	scenario fixtures.Scenario
	history  string
	host     transport.Host

	mac        string
	connection uint64
	agentIsOff bool
	agentError string
	// ssh may replace what the destination answers.
	ssh func(context.Context, allowlist.Command, transport.Result) (transport.Result, error)

	mu               sync.Mutex
	overSSH, toAgent []string
}

func newRoutedVM(t *testing.T) *routedVM {
	return &routedVM{
		t: t, scenario: routedHomelab(t, harness.NewVMHomelab(2)), mac: routedMAC, connection: 1,
		host: transport.Host{Target: &profiles.Target{Name: "apps", HostName: "127.0.0.1", Port: 22, User: "root"}, Become: allowlist.AsIs, Logs: true},
	}
}

// inVM returns what a command's program prints in the VM.
func (vm *routedVM) inVM(c allowlist.Command) transport.Result {
	if c.ID() == "host-macs" {
		return transport.Result{Stdout: []byte("==> /sys/devices/pci0000:00/0000:00:12.0/virtio1/net/ens18/address <==\n" + vm.mac + "\n")}
	}
	a, _ := vm.scenario.Machines[0].Source.Answer(c)
	if !c.Form().EntersGuest() {
		return transport.Result{Stdout: a.Stdout}
	}
	inner, err := parse.QemuGuestExec(a.Stdout)
	if err != nil {
		vm.t.Errorf("the scenario lacks %s: %s%s", c.ID(), a.Lost, a.Stderr)
	}
	return transport.Result{Stdout: inner.Stdout, Stderr: inner.Stderr, Exit: inner.Exit}
}

func (vm *routedVM) forget() {
	vm.mu.Lock()
	defer vm.mu.Unlock()
	vm.overSSH, vm.toAgent = nil, nil
}

func (vm *routedVM) note(list *[]string, c allowlist.Command) {
	vm.mu.Lock()
	defer vm.mu.Unlock()
	*list = append(*list, c.ID())
}

// withoutRoute starts a process whose profile gives the VM no destination.
func (vm *routedVM) withoutRoute() *session.Env {
	env := collecttest.Replay(vm.t, vm.scenario, fixtures.Options{Spoil: func(_ context.Context, _ string, c allowlist.Command, a fixtures.Answer) fixtures.Answer {
		if vm.agentIsOff {
			a.Stdout = []byte(strings.ReplaceAll(string(a.Stdout), "agent: 1", "agent: 0"))
		}
		if c.Form().Effect.Has(allowlist.Agent) {
			vm.note(&vm.toAgent, c)
			if vm.agentError != "" {
				return fixtures.Answer{Exit: 255, Stderr: []byte(vm.agentError + "\n")}
			}
		}
		return a
	}})
	backend, _ := env.Open("") // a replay always opens
	backend.History = vm.history
	backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	return env
}

// start starts a process whose profile has the destination.
func (vm *routedVM) start() *session.Env {
	env := vm.withoutRoute()
	backend, _ := env.Open("")
	cluster, _ := collecttest.Behind(vm.t, env)
	nodes := cluster.Pool
	backend.Profile.VMs = []profiles.VM{{VMID: routedVMID, Destination: vm.host.Target.Name}}
	backend.VMHost = func(context.Context, profiles.VM) (*transport.Host, error) { return &vm.host, nil }
	answer := func(ctx context.Context, h *transport.Host, c allowlist.Command) (transport.Result, error) {
		if h.Role != allowlist.VM {
			return nodes.Run(ctx, h, c)
		}
		vm.note(&vm.overSSH, c)
		result := vm.inVM(c)
		result.Connection = vm.connection
		if vm.ssh != nil {
			return vm.ssh(ctx, c, result)
		}
		return result, nil
	}
	backend.Connections = session.ConnectionsOf(transport.New(transport.Options{Audit: transport.MemoryAudit(), Answer: answer}))
	vm.t.Cleanup(func() { _ = nodes.Close() })
	return env
}

// expect asks a question, and looks for each text in the JSON result. "!" precedes one that must be absent.
func (vm *routedVM) expect(env *session.Env, question string, texts ...string) {
	vm.t.Helper()
	vm.forget()
	result := harness.Ask(vm.t, env, question)
	for _, text := range texts {
		if text, isAbsent := strings.CutPrefix(text, "!"); strings.Contains(result, text) == isAbsent {
			vm.t.Errorf("%s: %q should be absent: %v\n%.1500s", question, text, isAbsent, result)
		}
	}
}

// failWith makes the commands whose IDs contain a word fail in the VM.
func (vm *routedVM) failWith(word string, exit int, stderr string) {
	vm.ssh = func(_ context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
		if strings.Contains(c.ID(), word) {
			r.Stdout, r.Exit, r.Stderr = nil, exit, []byte(stderr+"\n")
		}
		return r, nil
	}
}

func (vm *routedVM) cutNetwork() {
	vm.ssh = func(context.Context, allowlist.Command, transport.Result) (transport.Result, error) {
		time.Sleep(5 * time.Second)
		return transport.Result{}, &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
}

const (
	isComplete = `"complete":true`
	hasNote    = `"cause":"vm_ssh"`
	hasWiki    = `"wiki-db"`
)

// asOverSSH rewrites the suggested commands in a result, which alone may depend on the route.
var asOverSSH = strings.NewReplacer(
	"ssh root@birch qm guest exec 102 --timeout 300 -- ", "ssh root@apps ",
	`"host":"birch","argv":["qm","guest","exec","102","--timeout","300","--",`, `"host":"apps","argv":[`,
).Replace

func TestAVMWithoutAnAgentIsReadOverSSH(t *testing.T) {
	vm := newRoutedVM(t)
	vm.agentIsOff = true
	vm.expect(vm.withoutRoute(), askContainers, "!"+hasWiki)
	for question, fact := range map[string]string{
		askContainers: hasWiki, askServices: hasWiki, askLog: "wiki", "list_sites {}": "wiki.example.org", "config_audit {}": "GUEST_AGENT_OFF",
		`get_guest_status {"guest":"102"}`:     `"agent":"not-configured"`,
		`guest_health_summary {"guest":"102"}`: "30000000000",
	} {
		vm.expect(vm.start(), question, isComplete, fact, "!"+hasNote)
		if vm.toAgent != nil {
			t.Errorf("%s sent %v to the agent", question, vm.toAgent)
		}
	}
}

func TestQuestionsAboutContainersNeedNeitherRootNorAProcessList(t *testing.T) {
	vm := newRoutedVM(t)
	vm.host.Target.User = "anna"
	// A stack takes two commands more: one for its files, and one for the versions of its images.
	for question, most := range map[string]int{askContainers: 4, askLog: 4, `inspect_compose_stack {"guest":"102","project":"wiki"}`: 6} {
		env := vm.start()
		vm.expect(env, question, isComplete, "wiki", "!"+hasNote)
		if vm.toAgent != nil || len(vm.overSSH) > most || harness.CommandCounts(t, env)["processes"] > 0 {
			t.Errorf("%s sent %v over SSH, and %v to the node", question, vm.overSSH, harness.CommandCounts(t, env))
		}
	}
}

func TestADeadAgentIsReportedBesideSSH(t *testing.T) {
	vm := newRoutedVM(t)
	vm.history = t.TempDir()
	vm.expect(vm.start(), "status {}", "!GUEST_AGENT_SILENT")
	vm.agentError = agentIsNotRunning
	vm.expect(vm.start(), "status {}", isComplete, "GUEST_AGENT_SILENT")
	vm.expect(vm.start(), `get_guest_status {"guest":"102"}`, `"agent":"not-running"`, "30000000000")
}

func TestAnotherMachineIsRefused(t *testing.T) {
	vm := newRoutedVM(t)
	for mac, message := range map[string]string{
		"bc:24:11:00:00:67": "another machine, CT 103",
		"bc:24:11:99:99:99": "another machine, without the MAC address " + routedMAC,
		"":                  "cannot be identified",
	} {
		vm.mac, vm.agentIsOff = mac, false
		vm.expect(vm.start(), askContainers, isComplete, hasWiki, hasNote, message)
		if !slices.Equal(vm.overSSH, []string{"host-macs"}) {
			t.Errorf("the machine with %q was sent %v", mac, vm.overSSH)
		}
		vm.agentIsOff = true
		vm.expect(vm.start(), askContainers, "!"+isComplete, "!"+hasWiki, message)
	}
}

func TestEachConnectionToAVMIsIdentifiedOnce(t *testing.T) {
	vm := newRoutedVM(t)
	vm.agentIsOff = true
	env := vm.start()
	for i, connection := range []uint64{1, 1, 2, 2} {
		vm.connection = connection
		vm.expect(env, askServices, hasWiki)
		if n := len(show.Only(vm.overSSH, func(id string) bool { return id == "host-macs" })); n != 1-i%2 {
			t.Errorf("call %d identified the VM %d times", i, n)
		}
	}
	vm.connection, vm.mac = 3, "bc:24:11:99:99:99" // a clone has taken the address
	vm.expect(env, askServices, "another machine", "!"+hasWiki)
}

func TestTheAgentAnswersWhenALoginFails(t *testing.T) {
	for _, c := range []struct {
		become       allowlist.Become
		commands     string
		exit         int
		stderr, note string
	}{
		{allowlist.Sudo, "qemu", 1, "sudo: a password is required", "sudo failed"},
		{allowlist.Sudo, "qemu", 127, "bash: line 1: /usr/bin/sudo: No such file or directory", "sudo failed"},
		{allowlist.ViaGate, "qemu", 127, "sh: 1: /usr/sbin/qm: not found", "cannot start commands"},
		{allowlist.ViaGate, "qemu", 126, "pvelens-gate: refused (wrong-role): command qemu-services", "--vm 102"},
		{allowlist.AsIs, "docker", 1, "permission denied while trying to connect to the Docker daemon socket", "lacks root"},
	} {
		vm := newRoutedVM(t)
		vm.host.Target.User, vm.host.Become = "anna", c.become
		vm.failWith(c.commands, c.exit, c.stderr)
		vm.expect(vm.start(), askContainers, isComplete, hasWiki, hasNote, c.note)
	}
}

func TestALoginInTheDockerGroupLosesNoFactInSilence(t *testing.T) {
	vm := newRoutedVM(t)
	vm.host.Target.User = "anna"
	vm.expect(vm.start(), askServices, isComplete, hasWiki, "through its guest agent")
	if slices.Contains(vm.overSSH, "qemu-survey") {
		t.Error("the survey ran without root")
	}
	vm.agentIsOff = true
	vm.expect(vm.start(), askServices, hasWiki, "which service owns a port")
}

func TestTheAgentDoesNotReadLogsPastAVMsGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		vm := newRoutedVM(t)
		vm.host.Become = allowlist.ViaGate
		refuse := func() {
			vm.ssh = func(_ context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
				if c.NeedsLogAccess() {
					r = transport.Result{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-logs): log access is off\n")}
				}
				return r, nil
			}
		}
		for message, spoil := range map[string]func(){"the gate on apps does not allow": refuse, "SSH to apps": vm.cutNetwork} {
			spoil()
			vm.expect(vm.start(), askLog, message)
			if slices.ContainsFunc(vm.toAgent, func(id string) bool { return allowlist.ByID(id).ReadsLogs() }) {
				t.Errorf("the agent was sent %v", vm.toAgent)
			}
		}
	})
}

func TestTheAllowLevelKeepsPvelensOutOfAVM(t *testing.T) {
	vm := newRoutedVM(t)
	env := vm.start()
	_, profile := collecttest.Behind(t, env)
	profile.Allow = string(allowlist.Node)
	vm.expect(env, askContainers, "!"+hasWiki, "allow")
	if vm.overSSH != nil {
		t.Errorf("the VM was sent %v", vm.overSSH)
	}
}

func TestADeadConnectionIsAwaitedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		vm := newRoutedVM(t)
		vm.history = t.TempDir()
		vm.cutNetwork()
		first := vm.start()
		for i, env := range []*session.Env{first, first, vm.start()} {
			vm.expect(env, askContainers, isComplete, hasWiki, hasNote)
			if len(vm.overSSH) != max(1-i, 0) {
				t.Errorf("call %d waited for %v", i, vm.overSSH)
			}
		}
		vm.ssh = nil
		time.Sleep(2 * time.Minute)
		vm.expect(first, askContainers, hasWiki, "!"+hasNote)

		vm.cutNetwork()
		vm.agentIsOff = true
		vm.expect(vm.start(), "status {}", "!"+isComplete, "SSH to apps", "!GUEST_AGENT_SILENT")
	})
}

func TestAConnectionThatDiesLeavesTimeForTheAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		vm := newRoutedVM(t)
		env := vm.start()
		_, profile := collecttest.Behind(t, env)
		profile.Deadline = 20 * time.Second
		var isCut atomic.Bool
		vm.ssh = func(ctx context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
			if isCut.Load() {
				<-ctx.Done()
			} else if c.ID() == "qemu-docker-ps" {
				time.Sleep(9 * time.Second)
			}
			return r, nil
		}
		vm.expect(env, askContainers, isComplete, hasWiki, "!"+hasNote)
		isCut.Store(true)
		vm.expect(env, askContainers, isComplete, hasWiki, "stopped responding")
	})
}

func TestChangingTheRouteChangesNothing(t *testing.T) {
	vm := newRoutedVM(t)
	vm.history = t.TempDir()
	var before string
	for i, env := range []*session.Env{vm.withoutRoute(), vm.start(), vm.withoutRoute()} {
		losses, look := harness.ScanForLosses(t, keepingState(env))
		findings, err := toolkit.Encode(look.Findings)
		if err != nil || losses != nil || !look.Complete || i > 0 && asOverSSH(string(findings)) != before {
			t.Errorf("scan %d: %v, lost %v, problems %v\n%s\nbefore: %s", i, err, losses, look.Problems, findings, before)
		}
		before = asOverSSH(string(findings))
	}
}

func TestARecordingOfAVMWithoutAnAgentReplays(t *testing.T) {
	vm := newRoutedVM(t)
	vm.agentIsOff = true
	env := vm.start()
	fleet, _ := env.Fleet("")
	var r recording.Recording
	fleet.Via = func(h *transport.Host, c allowlist.Command, send session.Send) (transport.Result, error) {
		result, err := send()
		if err == nil {
			r.Keep(h.Target.Name, c, recording.Answer{Stdout: result.Stdout, Stderr: result.Stderr, Exit: result.Exit})
		}
		return result, err
	}
	want := harness.Ask(t, env, askContainers)
	text := r.Format("", vm.scenario.Clock, nil, map[string]string{"birch": "birch"}, recording.MaskSecrets{})
	recorded, err := fixtures.Open(text)
	if err != nil || !strings.Contains(string(text), "qemu-docker-ps+102.inner.out") { // the form that can be anonymised
		t.Fatalf("%v in %s", err, text)
	}
	recorded.Baseline = vm.scenario.Baseline // which advice uses, and a recording lacks
	replay := collecttest.Replay(t, recorded, fixtures.Options{})
	_, profile := collecttest.Behind(t, replay)
	profile.VMs = show.Each(fleet.VMsReadOverSSH(), func(vmid int) profiles.VM { return profiles.VM{VMID: vmid} })
	suggestedLogin := regexp.MustCompile(`Run: ssh [^"]*`) // a recording does not name the destination
	vm.expect(replay, askContainers, append(suggestedLogin.Split(want, -1), hasWiki)...)
}

func TestTheLoginLeavesNoTraceInAReply(t *testing.T) {
	vm := newRoutedVM(t)
	vm.ssh = func(_ context.Context, c allowlist.Command, r transport.Result) (transport.Result, error) {
		r.Stderr = append([]byte("sudo: unable to resolve host apps: Name or service not known\n"), r.Stderr...)
		if c.ID() == "qemu-services" {
			const user = "/cgroup:0::/user.slice/user-1000.slice/"
			r.Stdout = append(r.Stdout, "/proc/self"+user+"session-3.scope\n"+
				"/proc/77"+user+"user@1000.service/user.slice/libpod-"+harness.ContainerID("own")+".scope/container\n"...)
		}
		return r, nil
	}
	vm.expect(vm.start(), askContainers, isComplete, harness.ContainerID("own")[:12], `"runtime":"podman","user":"1000"`)
	vm.expect(vm.start(), askLog, harness.Ask(t, vm.withoutRoute(), askLog))
}

func TestACommandThatHangsInAVMIsNotRepeated(t *testing.T) {
	vm := newRoutedVM(t)
	vm.failWith("docker-ps", 124, "")
	env := vm.start()
	vm.expect(env, askContainers, "timed out in the guest")
	vm.expect(env, askContainers, "timed out in the guest")
	if slices.Contains(slices.Concat(vm.overSSH, vm.toAgent), "qemu-docker-ps") {
		t.Errorf("sent %v over SSH and %v to the agent", vm.overSSH, vm.toAgent)
	}
}
