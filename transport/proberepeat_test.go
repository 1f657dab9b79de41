package transport

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRepeatedProbesAreLoggedOnceAWeek(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rig := newProbeRig(t, respondWith(responseOK))
		rig.interfaces.expires = time.Now().Add(2 * repeatFor)
		repeated := Repeated(t.Context())
		for i, step := range []struct {
			ctx   context.Context
			name  string
			after time.Duration
			lines int
		}{
			{repeated, "a.example.com", 0, 2},
			{repeated, "a.example.com", time.Hour, 2},
			{repeated, "b.example.com", 0, 4},
			{t.Context(), "a.example.com", 0, 6},
			{repeated, "a.example.com", repeatFor - time.Hour, 8},
		} {
			time.Sleep(step.after)
			ctx := AskedBy(step.ctx, Asker{Tool: "watch", Call: uint64(i + 1)}) // each round is a call of its own
			result, err := rig.send(ctx, siteRequest(probedSite, step.name))
			if lines := rig.opt.Audit.Lines(); result.Status != http.StatusOK || len(lines) != step.lines || lines[0].Values["repeated_until"] == "" {
				t.Errorf("step %d: status %d, %v, and the lines %+v", i, result.Status, err, lines)
			}
		}
	})
}

// probeServer sends one probe to a real server, whatever address it names.
func probeServer(t *testing.T, address string, r ProbeRequest) {
	t.Helper()
	rig := newProbeRig(t, nil)
	rig.opt.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, network, address)
	}
	if result, err := rig.send(t.Context(), r); err != nil || !result.Connected {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestAProbeReadsASlowAndLongPageToItsEnd(t *testing.T) {
	written := make(chan error, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).Flush()
		time.Sleep(2 * closeWait)
		_, err := io.WriteString(w, strings.Repeat("x", maxBody/2))
		if err == nil {
			err = r.Context().Err()
		}
		written <- err
	}))
	defer server.Close()
	probeServer(t, server.Listener.Addr().String(), siteRequest(probedSite, ""))
	if err := <-written; err != nil {
		t.Errorf("the server got the error %v", err)
	}
}

func TestAHandshakeEndsWithoutAReset(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ended := make(chan error, 1)
	go func() {
		tcp, err := listener.Accept()
		if err != nil {
			ended <- err
			return
		}
		defer tcp.Close()
		secure := tls.Server(tcp, certified.TLS)
		if err = secure.Handshake(); err == nil { // as a server does that greets, or sends its session tickets late
			for range 2 {
				_, err = secure.Write([]byte("x"))
				time.Sleep(closeWait / 20)
			}
		}
		ended <- err
	}()
	request := siteRequest(probedSite, "")
	request.TLS, request.HandshakeOnly = true, true
	probeServer(t, listener.Addr().String(), request)
	if err := <-ended; err != nil {
		t.Errorf("the server got the error %v", err)
	}
}
