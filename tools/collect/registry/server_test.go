//go:debug x509usefallbackroots=1

package registry

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/tools/model/imagetags"
	"pvelens/transport"
)

const (
	indexType    = "application/vnd.oci.image.index.v1+json"
	manifestType = "application/vnd.oci.image.manifest.v1+json"
	hubChallenge = `Bearer realm="https://auth.docker.io/token",service="registry.docker.io"`
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// certificate is the only one that this process trusts after its first use. It is not valid for quay.io.
var certificate = sync.OnceValue(func() tls.Certificate {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		DNSNames: []string{"registry-1.docker.io", "auth.docker.io", "ghcr.io", "elsewhere.test"}, IPAddresses: []net.IP{{127, 0, 0, 1}},
		NotAfter: time.Now().Add(24 * time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	leaf := must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))))
	roots := x509.NewCertPool()
	roots.AddCert(leaf)
	x509.SetFallbackRoots(roots)
	return tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: key, Leaf: leaf}
})

// A server gets every connection of its clients, whatever name they ask for.
type server struct {
	t              testing.TB
	address, cache string
	audit          *transport.Audit
	now            time.Time
	dials          atomic.Int32

	mu       sync.Mutex
	requests []string
}

func serve(t testing.TB, handler http.HandlerFunc) *server {
	s := &server{t: t, cache: t.TempDir(), audit: transport.MemoryAudit(), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	https := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.requests = append(s.requests, r.Method+" "+r.Host+r.RequestURI)
		s.mu.Unlock()
		handler(w, r)
	}))
	https.TLS = &tls.Config{Certificates: []tls.Certificate{certificate()}}
	https.Config.ErrorLog = log.New(io.Discard, "", 0)
	https.StartTLS()
	s.address = https.Listener.Addr().String()
	t.Cleanup(https.Close)
	return s
}

// check acts as a new process: it shares only the cache's folder with other calls. It clears CheckedAt.
func (s *server) check(images ...Image) []imagetags.Verdict {
	return s.checkUntil(s.t.Context(), images...)
}

func (s *server) checkUntil(ctx context.Context, images ...Image) []imagetags.Verdict {
	address := s.address
	pool := transport.New(transport.Options{Audit: s.audit, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		s.dials.Add(1)
		return new(net.Dialer).DialContext(ctx, network, address)
	}})
	defer pool.Close()
	client := Client{Connect: pool.Registry, Cache: s.cache, Now: func() time.Time { return s.now }}
	verdicts := client.Check(transport.AskedBy(ctx, transport.Asker{Tool: "pending_updates"}), images)
	for i := range verdicts {
		verdicts[i].CheckedAt = time.Time{}
	}
	return verdicts
}

func (s *server) expect(image Image, want imagetags.Verdict) {
	s.t.Helper()
	if got := s.check(image)[0]; got != want {
		s.t.Errorf("%.80s: got %+v, want %+v", image.Reference, got, want)
	}
}

// received returns the requests since its last call.
func (s *server) received() (requests []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	requests, s.requests = s.requests, nil
	return requests
}

func digestOf(content string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(content))) }

func pulled(reference, digest string) Image {
	name, _, _ := strings.Cut(reference, ":")
	return Image{Reference: reference, Digests: []string{name + "@" + digest}, ID: digestOf("configuration")}
}

var app = pulled("app:1.0.0", digestOf("1.0.0"))

func manyApps(n int) (images []Image) {
	for i := range n {
		images = append(images, pulled(fmt.Sprintf("app%d:1.0.0", i), digestOf("1.0.0")))
	}
	return images
}

// hub has the same tags in every repository, and latest is 1.1.0.
func hub(w http.ResponseWriter, r *http.Request) {
	tags := []string{"1.0.0", "1.1.0", "1.2.0", "latest"}
	switch name := path.Base(r.URL.Path); {
	case name == "token":
		fmt.Fprint(w, `{"token":"anonymous-token"}`)
	case r.Header.Get("Authorization") != "Bearer anonymous-token":
		reply(http.StatusUnauthorized, "Www-Authenticate", hubChallenge)(w, r)
	case name == "list":
		_ = json.NewEncoder(w).Encode(map[string][]string{"tags": tags})
	case slices.Contains(tags, name):
		digest := digestOf(strings.Replace(name, "latest", "1.1.0", 1))
		reply(http.StatusOK, "Docker-Content-Digest", digest, "Content-Type", indexType, "Content-Length", "100")(w, r)
	default:
		http.NotFound(w, r)
	}
}

// hubExcept hands the requests with the given last path segment to another handler.
func hubExcept(name string, other http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == name {
			other(w, r)
		} else {
			hub(w, r)
		}
	}
}

func reply(status int, headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for header := range slices.Chunk(headers, 2) {
			w.Header().Set(header[0], header[1])
		}
		w.WriteHeader(status)
	}
}

func page(link, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if link != "" {
			w.Header().Set("Link", "<"+link+`>; rel="next"`)
		}
		fmt.Fprint(w, body)
	}
}
