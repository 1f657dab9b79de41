package probes_test

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"pvelens/fixtures/testdata/testbed"
)

func TestCertificateNamesMatchOpenSSL(t *testing.T) {
	testbed.Needs(t, testbed.Unix, testbed.Programs("openssl"))
	dir := t.TempDir()
	openssl := func(input, words string, more ...string) string {
		command := exec.CommandContext(t.Context(), "openssl", append(strings.Fields(words), more...)...)
		command.Dir, command.Stdin = dir, strings.NewReader(input)
		out, err := command.Output()
		if err != nil {
			t.Fatalf("openssl %s: %v", words, err)
		}
		return string(out)
	}
	if !strings.HasPrefix(openssl("", "version"), "OpenSSL 3") {
		t.Skip("needs OpenSSL 3")
	}
	serve := func(issuer string) *httptest.Server {
		const create = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 "
		openssl("", create+"-keyout ca.key -out ca.pem -subj", issuer)
		openssl("", create+"-keyout leaf.key -out leaf.pem -CA ca.pem -CAkey ca.key -subj /CN=leaf -addext",
			"subjectAltName=DNS:example.com,DNS:*.example.com,IP:10.20.0.60")
		pair, err := tls.LoadX509KeyPair(dir+"/leaf.pem", dir+"/leaf.key")
		if err != nil {
			t.Fatal(err)
		}
		server := httptest.NewUnstartedServer(http.NotFoundHandler())
		server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
		server.StartTLS()
		t.Cleanup(server.Close)
		return server
	}

	address := serve("/C=US/O=Home Lab/CN=Root 1").Listener.Addr()
	served := openssl("", "s_client -connect", address.String())
	native := openssl(served, "x509 -noout -issuer -nameopt RFC2253 -ext subjectAltName")
	native = strings.NewReplacer("DNS:", "", "IP Address:", "").Replace(native)
	got := probeOfServer(t, address, false).Certificate
	if !strings.HasPrefix(native, "issuer="+got.Issuer+"\n") || !strings.HasSuffix(native, "\n    "+strings.Join(got.Names, ", ")+"\n") {
		t.Errorf("got %+v, but openssl says:\n%s", got, native)
	}

	got = probeOfServer(t, serve("/CN=one\x1b[2J\ntwo").Listener.Addr(), false).Certificate
	if strings.ContainsAny(got.Issuer, "\x1b\n") || !strings.HasSuffix(got.Issuer, "two") {
		t.Errorf("the issuer %q was not sanitised", got.Issuer)
	}
}
