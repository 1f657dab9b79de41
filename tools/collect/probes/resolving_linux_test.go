package probes_test

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"sync"
	"syscall"
	"testing"

	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/collect/probes"
	"pvelens/tools/parse/probe"
)

// A resolverChain is dnsmasq, which forwards to Unbound, which asks a stand-in for the internet. Both serve
// expired answers from their caches.
type resolverChain struct {
	front, unbound, outside *exec.Cmd
	// port is that of the front. The others follow it.
	port uint16
}

const labUnbound = `server:
	interface: 0.0.0.0
	interface-automatic: yes
	port: %d
	access-control: 10.20.0.0/16 allow
	do-ip6: no
	do-not-query-localhost: no
	serve-expired: yes
	username: ""
	chroot: ""
	directory: /run
	pidfile: ""
	use-syslog: no
forward-zone:
	name: "."
	forward-addr: 127.0.0.1@%d
`

func startResolver(t *testing.T, port uint16, program string, args ...string) *exec.Cmd {
	server := exec.CommandContext(t.Context(), program, args...)
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // it has been killed
	testbed.Await(t, program, func() bool { return testbed.Accepts("tcp", fmt.Sprint("127.0.0.1:", port)) })
	return server
}

func startDnsmasq(t *testing.T, port uint16, args ...string) *exec.Cmd {
	return startResolver(t, port, "dnsmasq", append(args, "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
		"--host-record=localhost,127.0.0.1", fmt.Sprint("--port=", port))...)
}

func forwardTo(port uint16) string { return fmt.Sprint("--server=127.0.0.1#", port) }

func startChain(t *testing.T, port uint16) resolverChain {
	settings := fmt.Sprint("/run/unbound-", port)
	must(t, os.WriteFile(settings, fmt.Appendf(nil, labUnbound, port+1, port+2), 0o600))
	return resolverChain{
		port:    port,
		outside: startDnsmasq(t, port+2, "--address=/example.net/203.0.113.7", "--local-ttl=3600"),
		unbound: startResolver(t, port+1, "unbound", "-d", "-c", settings),
		front:   startDnsmasq(t, port, forwardTo(port+1), "--use-stale-cache"),
	}
}

// halt returns once the server has ended or stopped.
func halt(t *testing.T, server *exec.Cmd, signal syscall.Signal) {
	must(t, server.Process.Signal(signal))
	testbed.Await(t, "the effect of the signal", func() bool {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", server.Process.Pid))
		return regexp.MustCompile(`State:\s+[TZ]`).Match(status)
	})
}

func TestRealResolversAreUpOnlyIfTheyResolve(t *testing.T) {
	testbed.Slow(t)
	testbed.Needs(t, testbed.Programs(os.Getenv("PVELENS_TEST_DAEMONS")+"/usr/sbin/unbound"))
	backend := siteLab(t)
	if backend == nil {
		return
	}
	type outcomes map[uint16]probe.Outcome
	expect := func(domain string, want outcomes) {
		t.Helper()
		backend.Profile.ProbeResolve, backend.Profile.Devices = domain, nil
		for port := range want {
			address := netip.AddrPortFrom(netip.MustParseAddr(labAddress), port)
			backend.Profile.Devices = append(backend.Profile.Devices, profiles.Device{Protocol: profiles.DeviceDNS, Address: address})
		}
		var running sync.WaitGroup
		for _, d := range backend.Profile.Devices {
			s := sessionOf(t, backend)
			running.Go(func() {
				got := probes.Send(t.Context(), s, nil, probe.Request{Machine: "host/dns", Address: d.Address, HandshakeOnly: true, Listed: true, DNS: true})
				if got.Outcome != want[d.Address.Port()] {
					t.Errorf("%s with %q: got %+v, want %s", d, domain, got, want[d.Address.Port()])
				}
			})
		}
		running.Wait()
	}
	const works, fails = probe.Connected, probe.Unresolved
	const ownZoneOnly, withoutRoute, withSpare, denying = 53, 5350, 5351, 5352
	stopped, frozen, offline, hung := startChain(t, 5310), startChain(t, 5320), startChain(t, 5330), startChain(t, 5340)
	startDnsmasq(t, withoutRoute, "--server=10.20.2.2")
	startDnsmasq(t, withSpare, "--strict-order", forwardTo(frozen.port+1), forwardTo(hung.port+1))
	startDnsmasq(t, denying, "--address=/example.net/")
	expect("example.net", outcomes{stopped.port: works, frozen.port: works, offline.port: works, hung.port: works, withSpare: works, denying: works})

	halt(t, stopped.unbound, syscall.SIGKILL)
	halt(t, frozen.unbound, syscall.SIGSTOP)
	halt(t, offline.outside, syscall.SIGSTOP)
	halt(t, hung.front, syscall.SIGSTOP)
	expect("", outcomes{stopped.port: works, frozen.port: works, offline.port + 1: works, withoutRoute: works})
	expect("example.net", outcomes{
		stopped.port: fails, frozen.port: fails, offline.port: fails, offline.port + 1: fails, withoutRoute: fails,
		stopped.port + 1: probe.Refused, hung.port: probe.Unreachable, ownZoneOnly: probe.QueryFailed, withSpare: works,
	})

	must(t, frozen.unbound.Process.Signal(syscall.SIGCONT))
	must(t, offline.outside.Process.Signal(syscall.SIGCONT))
	expect("example.net", outcomes{frozen.port: works, offline.port: works})
}
