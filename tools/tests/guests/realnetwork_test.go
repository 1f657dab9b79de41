package guests

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/tools/concurrent"
	"pvelens/tools/model"
	"pvelens/tools/parse"
	"pvelens/tools/recording"
	"pvelens/tools/tests/collecttest"
	"pvelens/tools/tests/harness"
	"pvelens/tools/topics/addresses"
)

// A namespace answers what a node says of its network with the real programs, in a
// network namespace of its own.
type namespace struct {
	ctx  context.Context
	name string
}

func (n namespace) Answer(c allowlist.Command) (fixtures.Answer, bool) {
	if program := c.Argv()[0]; program != "/bin/ip" && program != "/bin/ping" && program != "/sbin/bridge" {
		return fixtures.Answer{}, false
	}
	return local{ctx: n.ctx, env: []string{"LC_ALL=C"}}.run(append([]string{"ip", "netns", "exec", n.name}, testbed.Direct.Argv(c)...)), true
}

// awaitCable waits until the kernel reports the node's end of the cable as up or not. It announces
// at most one such change a second for the whole machine, and shows the former state until then.
func (n namespace) awaitCable(t *testing.T, up bool) {
	t.Helper()
	testbed.Await(t, "the kernel to report the state of the cable", func() bool {
		out, err := exec.Command("ip", "-n", n.name, "address", "show", "dev", "vmbr0").Output()
		return err == nil && strings.Contains(string(out), " state UP ") == up
	})
}

// realNetwork makes two namespaces with a cable between them: a node, whose end is
// called vmbr0, and everybody else on its network.
func realNetwork(t *testing.T, label string) (node namespace, lan string, on func(namespace string, command string)) {
	t.Helper()
	testbed.Needs(t, testbed.Linux, testbed.Root, testbed.Programs("/bin/ip", "/bin/ping"))
	node = namespace{t.Context(), fmt.Sprintf("pvelens-%s-node-%d", label, os.Getpid())}
	lan = fmt.Sprintf("pvelens-%s-lan-%d", label, os.Getpid())
	on = func(namespace, command string) {
		t.Helper()
		if out, err := exec.Command("ip", append([]string{"-n", namespace}, strings.Fields(command)...)...).CombinedOutput(); err != nil {
			t.Fatalf("ip -n %s %s: %s", namespace, command, out)
		}
	}
	for _, name := range []string{node.name, lan} {
		if out, err := exec.Command("ip", "netns", "add", name).CombinedOutput(); err != nil {
			t.Skipf("no network namespace can be made here (%s); the recordings stand in", lastLine(out))
		}
		t.Cleanup(func() { _ = exec.Command("ip", "netns", "delete", name).Run() })
	}
	on(node.name, "link add vmbr0 type veth peer name lan0 netns "+lan)
	on(node.name, "link set vmbr0 up")
	on(lan, "link set lan0 up")
	node.awaitCable(t, true)
	on(node.name, "address add 10.20.0.10/24 dev vmbr0")
	// Nobody has the time of a real network: ARP gives up after 0.3 s instead of 3, and
	// an answer is old after 0.1 s instead of 30.
	for key, value := range map[string]string{"retrans_time_ms": "100", "base_reachable_time_ms": "100", "delay_first_probe_time": "0"} {
		if out, err := exec.Command("ip", "netns", "exec", node.name, "sh", "-c", "echo "+value+" > /proc/sys/net/ipv4/neigh/vmbr0/"+key).CombinedOutput(); err != nil {
			t.Fatalf("%s: %s", key, out)
		}
	}
	return node, lan, on
}

// Real neighbour tables: who answers ARP has the address, whatever becomes of the
// ping; silence is free; who was there a moment ago is remembered, although our own
// question made the kernel forget.
func TestARealNetwork(t *testing.T) {
	testbed.Slow(t)
	t.Parallel()
	node, lan, on := realNetwork(t, "addresses")
	for _, a := range []string{"10.20.0.50", "10.20.0.60", "10.20.0.61", "10.20.0.62"} {
		on(lan, "address add "+a+"/24 dev lan0")
	}
	sc := harness.OneNode(`[]`)
	answers := sc.Machines[0].Source.(harness.Override).Answers
	for _, form := range []string{"addresses", "routes", "neighbours"} {
		delete(answers, form)
	}
	sc.Machines[0].Source = harness.Override{Base: node, Answers: answers}
	env := collecttest.Replay(t, sc, fixtures.Options{})
	_, p := collecttest.Behind(t, env)
	p.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	// expect asks for addresses at once: a ping in vain lasts 3 s.
	expect := func(when string, verdicts map[string]string) {
		t.Helper()
		concurrent.Parallel(slices.Collect(maps.Keys(verdicts)), func(_ int, address string) {
			r, err := harness.Call(t, env, "check_ip_availability", `{"address":"`+address+`"}`)
			if err != nil {
				t.Errorf("%s, %s: %v", when, address, err)
			} else if r := r.(*addresses.AddressReport); r.Verdict != verdicts[address] {
				t.Errorf("%s, %s: %s because %s; evidence %+v, missing %q", when, address, r.Verdict, r.Reason, r.Evidence, r.Missing)
			}
		})
	}
	expect("all are there", map[string]string{"10.20.0.99": model.Free, "10.20.0.50": model.InUse, "10.20.0.60": model.InUse, "10.20.0.61": model.InUse, "10.20.0.62": model.InUse})
	on(lan, "address delete 10.20.0.50/24 dev lan0")
	expect("just switched off", map[string]string{"10.20.0.50": model.Unknown, "10.20.0.98": model.Free})
	expect("asked again", map[string]string{"10.20.0.50": model.Unknown})
	on(lan, "link set lan0 down")
	node.awaitCable(t, false)
	expect("the cable is out", map[string]string{"10.20.0.97": model.Unknown})
}

// readIn runs an allowlisted command in a namespace and parses its output.
func readIn[T any](t *testing.T, n namespace, parser func([]byte) (T, []parse.Note, error), id string, values ...string) T {
	t.Helper()
	argv := testbed.Direct.Argv(recording.Command(id, values...))
	answer := local{ctx: n.ctx, env: []string{"LC_ALL=C"}}.run(append([]string{"ip", "netns", "exec", n.name}, argv...))
	value, notes, err := parser(answer.Stdout)
	if notes != nil || err != nil || len(answer.Stderr) > 0 {
		t.Fatalf("%v: %v, %v\n%s%s", argv, notes, err, answer.Stdout, answer.Stderr)
	}
	return value
}

// pingFrom makes a namespace ask for an address on the test's own cable.
func pingFrom(n namespace, address string) (answered bool) {
	return exec.Command("ip", "netns", "exec", n.name, "ping", "-c1", "-W1", address).Run() == nil
}

func TestRealNetworkTables(t *testing.T) {
	node, lan, on := realNetwork(t, "tables")
	on(lan, "address add 10.20.0.53/24 dev lan0")
	on(node.name, "route add default via 10.20.0.1")
	pingFrom(node, "10.20.0.53")
	pingFrom(node, "10.20.0.1")
	// The kernel drops failed entries once all namespaces together have 128, unless they have this flag.
	on(node.name, "neighbour replace 10.20.0.1 dev vmbr0 nud failed extern_learn")

	// The process simulates the init of a container, and prints once it is in the namespace.
	process := exec.CommandContext(t.Context(), "ip", "netns", "exec", node.name, "sh", "-c", "echo; exec sleep 60")
	started, err := process.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = process.Wait() })
	if _, err := started.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	pid := strconv.Itoa(process.Process.Pid)
	own := readIn(t, node, parse.NetworkNamespaces, "lxc-routes", pid)[pid]
	const routes = "[{vmbr0 0.0.0.0 10.20.0.1} {vmbr0 10.20.0.0 0.0.0.0}]"
	if got := fmt.Sprint(own.Routes, own.Addresses, own.Answered); got != routes+" [10.20.0.10] map[10.20.0.1:false 10.20.0.53:true]" {
		t.Errorf("lxc-routes: %s", got)
	}

	// A bridge and its port link to each other in sysfs, which must not be followed.
	on(node.name, "link add name br0 type bridge")
	on(node.name, "link add name port0 master br0 type veth peer name port1")
	network := readIn(t, node, parse.ParseNodeNetwork, "node-network")
	_, hasForwarding := network.Forwarding["vmbr0"]
	card := network.Cards["vmbr0"]
	if fmt.Sprint(network.Routes) != routes || !hasForwarding || model.ValueOr(card.SpeedMbit, 0) != 10000 || card.DamagedFrames == nil {
		t.Errorf("node-network: %+v", network)
	}
}

// Docker's policy cuts off two machines on one bridge, and the suggested rule reconnects them.
func TestRealForwardPolicy(t *testing.T) {
	testbed.Needs(t, testbed.Programs("/usr/sbin/iptables"))
	if _, err := os.Stat("/proc/sys/net/bridge/bridge-nf-call-iptables"); err != nil {
		t.Skip("br_netfilter is not loaded")
	}
	guest, bridge, on := realNetwork(t, "guest")
	peer, peerEnd, _ := realNetwork(t, "peer")
	node := namespace{t.Context(), bridge}
	on(peer.name, "address add 10.20.0.20/24 dev vmbr0")
	on(peer.name, "route replace 10.20.0.0/24 dev vmbr0 src 10.20.0.20")
	on(guest.name, "address add 10.20.0.30/24 dev vmbr0")
	on(guest.name, "route replace 10.20.0.0/24 dev vmbr0 src 10.20.0.30")
	on(peerEnd, "link set lan0 down")
	on(peerEnd, "link set lan0 name lan1 netns "+bridge)
	on(bridge, "link add name vmbr0 up type bridge")
	on(bridge, "link set lan0 master vmbr0")
	on(bridge, "link set lan1 master vmbr0 up")
	iptables := func(arguments string) {
		t.Helper()
		argv := append([]string{"netns", "exec", bridge, "/usr/sbin/iptables"}, strings.Fields(arguments)...)
		if out, err := exec.Command("ip", argv...).CombinedOutput(); err != nil {
			t.Fatalf("iptables %s: %s", arguments, out)
		}
	}
	testbed.Await(t, "the bridge to forward", func() bool { return pingFrom(guest, "10.20.0.20") })
	iptables("-N DOCKER-USER")
	iptables("-A FORWARD -j DOCKER-USER")
	iptables("-P FORWARD DROP")
	answered := pingFrom(guest, "10.20.0.20")
	forward := readIn(t, node, parse.ParseFilterChain, "forward-rules")
	if answered || forward.Dropped == 0 || forward.Accepts != nil {
		t.Errorf("with the DROP policy: answered %v, chain %+v", answered, forward)
	}
	iptables("-I DOCKER-USER -i vmbr0 -o vmbr0 -j ACCEPT")
	answered = pingFrom(guest, "10.20.0.20")
	user := readIn(t, node, parse.ParseFilterChain, "docker-user-rules")
	if !answered || len(user.Accepts) != 1 || !user.Accepts[0].Covers("vmbr0") {
		t.Errorf("with the rule: answered %v, chain %+v", answered, user)
	}
}

// lxc-resolvers stays inside the container, and enters only the directories that it needs.
func TestResolversFollowNoSymlink(t *testing.T) {
	testbed.Needs(t, testbed.GNU)
	dir := t.TempDir()
	files := []string{"outside/resolv.conf", "root/run/systemd/resolve/resolv.conf", "root/home/resolv.conf", "root/bin/resolv.conf", "root/etc/rc.d/resolv.conf"}
	for _, name := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte("nameserver 10.20.0.1\n"), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Symlink(dir+"/outside/resolv.conf", dir+"/root/etc/resolv.conf"), os.Symlink(dir+"/outside", dir+"/root/etc/systemd")); err != nil {
		t.Fatal(err)
	}
	argv := allowlist.ByID("lxc-resolvers").Words("1")
	argv[len(argv)-1] = dir + "/root/"
	out, err := testbed.Command(t, "lxc-resolvers", argv).Output()
	if want := dir + "/root/run/systemd/resolve/resolv.conf:nameserver 10.20.0.1\n"; string(out) != want || err != nil {
		t.Errorf("got %q, %v; want %q", out, err, want)
	}
}
