package probes_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
	"pvelens/profiles"
	"pvelens/tools/parse/probe"
	"pvelens/tools/session"
	"pvelens/transport"
)

const labAddress = "10.20.0.60"

// labNetwork delivers the servers' address locally without giving it to an interface, where it
// would be refused as this computer's own.
const labNetwork = `
	ip address add 10.20.0.2/32 dev lo
	ip route add local 10.20.0.60 dev lo src 10.20.0.2
	ip link add docker0 type bridge
	ip address add 10.20.1.1/24 dev docker0
	rm -f /etc/resolv.conf
	printf 'nameserver 127.0.0.1\nsearch example.com\n' >/etc/resolv.conf
	echo 'hosts: dns' >/etc/nsswitch.conf
`

const labNginx = `daemon off; master_process off; pid /run/nginx.pid; error_log /run/error.log;
events { worker_connections 2048; }
http {
	access_log /run/access.log;
	client_body_temp_path /run; proxy_temp_path /run; fastcgi_temp_path /run; uwsgi_temp_path /run; scgi_temp_path /run;
	ssl_certificate /run/valid.pem; ssl_certificate_key /run/key.pem;
	server { listen 443 ssl default_server; ssl_reject_handshake on; }
	server { listen 443; listen 80; server_name ~^ok; return 200; }
	server { listen 443; server_name ~^login; return 401; }
	server { listen 443; server_name ~^moved; return 302 https://ok.example.com/next; }
	server { listen 443; server_name ~^closes; return 444; }
	server { listen 443; server_name ~^dead; location / { proxy_pass http://127.0.0.1:81; } }
	server { listen 443; server_name ~^hangs; location / { proxy_pass http://127.0.0.1:82; } }
	server { listen 443; server_name ~^private; ssl_client_certificate /run/ca.pem; ssl_verify_client on; location / { return 200; } }
	server { listen 443; server_name ~^optional; ssl_client_certificate /run/ca.pem; ssl_verify_client optional; return 200; }
	server { listen 443; server_name ~^expired; ssl_certificate /run/expired.pem; return 200; }
	server { listen 443; server_name ~^selfsigned; ssl_certificate /run/selfsigned.pem; return 200; }
}`

// siteLab starts nginx and dnsmasq in namespaces with no route out. It returns nil outside them.
func siteLab(t *testing.T) *session.Backend {
	daemons := os.Getenv("PVELENS_TEST_DAEMONS")
	libraries, _ := filepath.Glob(daemons + "/usr/lib/*-linux-gnu")
	t.Setenv("PATH", os.Getenv("PATH")+":"+daemons+"/usr/sbin")
	testbed.Needs(t, testbed.Programs("nginx", "dnsmasq"))
	if !testbed.Isolated(t, "SSL_CERT_FILE=/run/ca.pem", "LD_LIBRARY_PATH="+strings.Join(libraries, ":")) {
		return nil
	}
	if out, err := exec.Command("sh", "-ec", labNetwork).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	net.DefaultResolver = &net.Resolver{PreferGo: true}
	writeLabCertificates(t)
	silent, err := net.Listen("tcp", "127.0.0.1:82")
	must(t, err)
	t.Cleanup(func() { silent.Close() })
	must(t, os.WriteFile("/run/nginx.conf", []byte(labNginx), 0o600))
	startServer(t, "443", "nginx", "-e", "stderr", "-c", "/run/nginx.conf")
	startServer(t, "53", "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", "--local=/example.com/",
		"--address=/example.com/"+labAddress, "--address=/gone.example.com/", "--address=/ok-split.example.com/203.0.113.7")

	pool := transport.New(transport.Options{Audit: transport.FileAudit(t.TempDir() + "/audit.log")})
	t.Cleanup(func() { pool.Close() })
	return &session.Backend{
		Connections: session.ConnectionsOf(pool), Now: time.Now,
		Profile: &profiles.Profile{
			Probe: true, ProbeDomains: []string{"example.com", "lan"}, PermittedNetworks: []netip.Prefix{netip.MustParsePrefix("10.20.0.0/16")},
			DockerHosts: []string{labAddress, "10.20.0.2", "10.20.1.2", "10.20.2.2"},
		},
		Host: func(_ context.Context, destination string, _ allowlist.Role) (*transport.Host, error) {
			return &transport.Host{Target: &profiles.Target{HostName: destination}}, nil
		},
	}
}

func labRequest(name string, port uint16) probe.Request {
	return probe.Request{Machine: "host/" + labAddress, Address: netip.AddrPortFrom(netip.MustParseAddr(labAddress), port), Name: name, TLS: true}
}

func startServer(t *testing.T, port, program string, args ...string) {
	server := exec.CommandContext(t.Context(), program, args...)
	server.Stderr = os.Stderr
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // it has been killed
	testbed.Await(t, program, func() bool { return testbed.Accepts("tcp", "127.0.0.1:"+port) })
}

func writeLabCertificates(t *testing.T) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	write := func(name, kind string, der []byte) {
		must(t, os.WriteFile("/run/"+name+".pem", pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	must(t, err)
	write("key", "PRIVATE KEY", der)
	template := func(name string) *x509.Certificate {
		return &x509.Certificate{
			Subject: pkix.Name{CommonName: name}, DNSNames: []string{"*.example.com"}, IsCA: name == "ca", BasicConstraintsValid: true,
			NotBefore: time.Now().AddDate(0, -1, 0), NotAfter: time.Now().AddDate(0, 2, 0),
		}
	}
	for name, issuer := range map[string]string{"ca": "ca", "valid": "ca", "expired": "ca", "selfsigned": "selfsigned"} {
		certificate := template(name)
		if name == "expired" {
			certificate.NotAfter = time.Now().Add(-time.Hour)
		}
		der, err := x509.CreateCertificate(rand.Reader, certificate, template(issuer), key.Public(), key)
		must(t, err)
		write(name, "CERTIFICATE", der)
	}
}
