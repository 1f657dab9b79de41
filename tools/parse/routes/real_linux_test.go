package routes

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pvelens/fixtures/testdata/testbed"
)

// Each proxy runs in namespaces of its own, where /etc is a copy and loopback the only network.
func TestRealProxiesTakeTheSameRoutes(t *testing.T) {
	testbed.Slow(t)
	for name, argv := range map[string][]string{
		"nginx-debian":      {"nginx", "-e", "stderr", "-g", "daemon off; master_process off;"},
		"caddy-debian":      {"caddy", "run", "--config", "/etc/caddy/Caddyfile"},
		"traefik-clients":   {"traefik"},
		"traefik-files":     {"traefik"},
		"traefik-negations": {"traefik"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("PATH", os.Getenv("PATH")+":"+os.Getenv("PVELENS_TEST_DAEMONS")+"/usr/sbin")
			testbed.Needs(t, testbed.Programs(argv[0]))
			if testbed.Isolated(t) {
				compareWithProxy(t, installFile(t, "testdata/"+name+".txtar"), argv)
			}
		})
	}
}

func compareWithProxy(t *testing.T, in installation, argv []string) {
	table, err := in.table(in.send(t, fromInside))
	must(t, err)
	forwarded := slices.DeleteFunc(table.Routes, func(r Route) bool { return r.Action != Forward })
	startUpstreams(t, forwarded)
	writeCertificate(t, "/etc/site.pem")
	must(t, os.RemoveAll("/etc/"+in.program))
	must(t, os.Symlink(in.root()+"/etc/"+in.program, "/etc/"+in.program))
	home := in.root() + "/var/lib/caddy"
	must(t, os.RemoveAll(home))

	proxy := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	proxy.Env, proxy.Stdout, proxy.Stderr = []string{"HOME=" + home}, os.Stderr, os.Stderr
	must(t, proxy.Start())
	t.Cleanup(func() { _ = proxy.Wait() }) // it has been killed
	for _, r := range forwarded {
		var reached string
		testbed.Await(t, r.URL(), func() bool { reached = get(r.Site); return reached != "" })
		if !slices.ContainsFunc(r.Upstreams, func(u Upstream) bool { return u.String() == reached }) {
			t.Errorf("%s reaches %s, not %v", r.URL(), reached, r.Upstreams)
		}
	}
	testbed.Await(t, "the saved configuration", func() bool { table, err = in.table(in.send(t, fromInside)); return err == nil })
	if diff := cmp.Diff(in.want, describe(table)); diff != "" {
		t.Error(diff)
	}
}

// startUpstreams starts servers that answer with their own address.
func startUpstreams(t *testing.T, all []Route) {
	taken := map[uint16]bool{HTTP.Port(): true} // by the proxy
	for _, r := range all {
		for _, u := range r.Upstreams {
			if taken[u.Port] {
				continue
			}
			taken[u.Port] = true
			listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", u.Port))
			must(t, err)
			answer := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, u) }
			server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(answer)}}
			if u.Scheme == HTTPS {
				server.StartTLS()
			} else {
				server.Start()
			}
			t.Cleanup(server.Close)
		}
	}
}

func writeCertificate(t *testing.T, file string) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	must(t, err)
	must(t, os.WriteFile(file, slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	), 0o600))
}

// get returns the body of a successful response from the proxy on loopback, or "".
func get(site Site) string {
	client := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
		DialContext: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("tcp", fmt.Sprint("127.0.0.1:", site.Port))
		},
	}}
	response, err := client.Get(site.URL())
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		return ""
	}
	return string(body)
}
