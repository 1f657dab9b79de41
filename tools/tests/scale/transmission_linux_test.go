package scale

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/fixtures/scenarios"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/session"
	"pvelens/tools/tests/harness"
	"pvelens/transport"
)

const transmissionAddress = "127.0.0.1:30096"

// startTransmission reports whether this is the run in namespaces, where the daemon listens.
func startTransmission(t *testing.T) bool {
	daemons := os.Getenv("PVELENS_TEST_DAEMONS")
	program := daemons + "/usr/bin/transmission-daemon"
	testbed.Needs(t, testbed.Programs(program))
	libraries, _ := filepath.Glob(daemons + "/usr/lib/*-linux-gnu")
	if !testbed.Isolated(t, "LD_LIBRARY_PATH="+strings.Join(libraries, ":")) {
		return false
	}
	// Version 3 always counts, and version 4 needs this setting.
	if err := os.WriteFile("/run/settings.json", []byte(`{"anti-brute-force-enabled": true}`), 0o600); err != nil {
		t.Fatal(err)
	}
	daemon := exec.CommandContext(t.Context(), program, strings.Fields(`--foreground --config-dir /run --download-dir /run
		--no-dht --no-lpd --no-portmap --port 30096 --auth --username owner --password secret`)...)
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // it has been killed
	testbed.Await(t, program, func() bool { return testbed.Accepts("tcp", transmissionAddress) })
	return true
}

// The daemon stands for a device, a service in a guest, and what a proxy serves under two names.
func TestRealTransmissionCountsOneLoginForEachEndpoint(t *testing.T) {
	const endpoints, locksAfter = 4, 100
	if !startTransmission(t) {
		return
	}
	forwarder := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: transmissionAddress})
	forwarder.ModifyResponse = func(r *http.Response) error {
		r.Header.Set("Server", "nginx")
		return nil
	}
	routes := http.NewServeMux()
	routes.Handle("notes.example.org/", forwarder)
	routes.Handle("nas.example.org/", forwarder)
	proxy := httptest.NewTLSServer(routes)
	defer proxy.Close()
	servers := map[string]string{"10.20.0.101:443": proxy.Listener.Addr().String(), "10.20.0.104:80": transmissionAddress, "10.20.0.9:30096": transmissionAddress}

	env, nodes := overSSH(t, scenarios.Cluster(t, "probes-healthy"), 0, nil)
	backend, _ := env.Open("") // a replay always opens
	backend.Source, backend.Probes, backend.Reload, backend.History = "", "", nil, t.TempDir()
	backend.Connections = session.ConnectionsOf(transport.New(transport.Options{
		Audit: transport.MemoryAudit(), Getenv: func(string) string { return "" },
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			if server, ok := servers[address]; ok {
				return new(net.Dialer).DialContext(ctx, network, server)
			}
			if nodes.machines[address] == nil {
				return nil, errors.New("no such server")
			}
			return nodes.Dial(ctx, network, address)
		},
	}))
	defer backend.Connections.Close()
	backend.Profile.PermittedNetworks = []netip.Prefix{netip.MustParsePrefix("10.20.0.0/24")}
	backend.Profile.Devices = []profiles.Device{{Name: "box", Protocol: profiles.DeviceHTTP, Address: netip.MustParseAddrPort("10.20.0.9:30096")}}
	for day, question := range []string{`status {}`, `why {"subject":"notes.example.org"}`, `why {"subject":"box"}`, `list_services {}`} {
		backend.Now = func() time.Time { return nodes.clock.AddDate(0, 0, day) } // when no other limit on refusals applies
		harness.Ask(t, env, question)
	}

	// The logins that remain show how many the daemon has counted.
	left := 0
	for ; left <= locksAfter; left++ {
		response, err := http.Get("http://" + transmissionAddress)
		if err != nil {
			t.Fatal(err)
		}
		if response.Body.Close(); response.StatusCode == http.StatusForbidden {
			break
		}
	}
	if counted := locksAfter - left; counted != endpoints {
		t.Errorf("Transmission has counted %d failed logins, want %d", counted, endpoints)
	}
}
