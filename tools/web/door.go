package web

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"pvelens/tools/judge"
	"pvelens/tools/parse/logscope"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/watch"
)

// A Door answers over HTTP what pvelens answers elsewhere, to those whom its settings
// name. What it needs from outside are functions.
type Door struct {
	Settings *Settings
	Tools    []toolkit.Tool
	// MCP serves some of the tools to clients that speak MCP.
	MCP func([]toolkit.Tool) http.Handler
	// For returns a context whose questions the audit log notes as those of a caller.
	For func(ctx context.Context, caller string) context.Context
	// Call asks a tool, and returns the answer as JSON.
	Call func(context.Context, toolkit.Tool, json.RawMessage) ([]byte, *show.Problem)
	// Look looks at everything once.
	Look func(context.Context) (*judge.Report, error)
	// Metrics writes a look for Prometheus; nil is one that could not be made.
	Metrics func(io.Writer, *judge.Report) error
	// Ready is told when callers are answered.
	Ready   func()
	Version string // of the program

	// Reload, if set, returns the current settings. It is called for each request that has a
	// token, and only its tokens are used.
	Reload func() (*Settings, error)
	// Profiles, if set, serves several profiles and replaces MCP, Look and Metrics.
	Profiles Profiles
	// Timelines, if set, supplies what a monitor has stored.
	Timelines *watch.Timelines

	mu      sync.Mutex        // guards the next three fields
	tokens  map[string]*Token // from which callers were made
	callers []*caller
	caches  map[string]*lookout // by profile

	connections connectionLimit
	scan        func(profile string) (*judge.Report, error)
	signed      atomic.Pointer[verifier]        // nil until there is an issuer that answered
	others      *caller                         // whoever shows a token of the issuer
	pair        atomic.Pointer[tls.Certificate] // that is used now
	told        rate.Sometimes                  // of wrong tokens
	renewal     rate.Sometimes                  // of certificates that cannot be used
	broken      rate.Sometimes                  // of settings that cannot be loaded
}

// Profiles gives a Door access to several profiles.
type Profiles interface {
	// Grant limits tools to the named profiles; nil permits all.
	Grant(profiles []string, offered []toolkit.Tool) Grant
	Scan(ctx context.Context, profile string) (*judge.Report, error)
	// Metrics writes a report for Prometheus. The report is nil if the scan failed.
	Metrics(w io.Writer, profile string, r *judge.Report) error
}

const (
	maxConns  = 2048
	maxBody   = 64 << 10         // bytes of a request; arguments are short
	longest   = time.Minute      // for the turn to come, and for the answer
	farewell  = 5 * time.Second  // for running answers when the server ends
	slowest   = 10 * time.Second // for a request to arrive
	forgotten = time.Minute      // an open connection without a request
)

// Serve answers on l until ctx is done. Beyond this machine it speaks TLS, or with the
// proxies that the settings name.
func (d *Door) Serve(ctx context.Context, l net.Listener) error {
	defer l.Close()
	ctx, stop := context.WithCancel(ctx)
	defer d.awaitScans()
	defer stop()
	s := d.Settings
	if s.Cert == "" && len(s.Proxies) == 0 && !loopback(host(l.Addr().String())) {
		return errors.New("remote access needs TLS to protect the tokens: set cert and key, or proxies")
	}
	if err := d.know(ctx); err != nil {
		return err
	}
	d.told.Interval, d.renewal.Interval = time.Minute, time.Hour
	d.broken.Interval = time.Minute
	d.connections.max = cmp.Or(d.connections.max, maxConns)
	d.caches = map[string]*lookout{}
	d.scan = func(profile string) (*judge.Report, error) {
		if d.Profiles != nil {
			return d.Profiles.Scan(ctx, profile)
		}
		return d.Look(ctx)
	}
	server := &http.Server{
		Handler: d.handler(), ReadHeaderTimeout: slowest, WriteTimeout: slowest + 2*longest, IdleTimeout: forgotten, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(slog.Default().Handler(), slog.LevelDebug), BaseContext: func(net.Listener) context.Context { return ctx },
		ConnContext: d.connections.opened, ConnState: d.connections.changed,
	}
	serve := server.Serve
	if s.Cert != "" {
		if _, err := d.certificate(nil); err != nil {
			return err
		}
		server.TLSConfig = &tls.Config{GetCertificate: d.certificate}
		serve = func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}
	d.Ready()
	ended := make(chan error, 1)
	go func() { ended <- serve(l) }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	last, cancel := context.WithTimeout(context.Background(), farewell)
	defer cancel()
	if server.Shutdown(last) != nil {
		server.Close()
	}
	return nil
}

// certificate is read anew for each connection, since it is renewed. Until its files fit
// together again, the one before goes on.
func (d *Door) certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	pair, err := tls.LoadX509KeyPair(d.Settings.Cert, d.Settings.Key)
	if err == nil {
		d.pair.Store(&pair)
	} else if d.pair.Load() != nil {
		d.renewal.Do(func() { slog.Warn("cannot load the new certificate; keeping the previous one", "error", err) })
		err = nil
	}
	return d.pair.Load(), err
}

func (d *Door) handler() http.Handler {
	m := http.NewServeMux()
	m.Handle("/mcp", d.admit(Read, func(w http.ResponseWriter, r *http.Request, c *caller) { c.MCP.ServeHTTP(w, r) }))
	m.Handle("/api/{tool}", d.admit(Read, d.api))
	m.Handle("GET /openapi.json", d.admit(Read, d.openAPI))
	m.Handle("GET /metrics", d.admit(Metrics, d.withCache(d.metrics)))
	m.Handle("GET /summary.json", d.admit(Metrics, d.withCache(d.summary)))
	m.Handle("GET /{$}", d.admit(Page, d.withCache(d.page)))
	m.Handle("GET /update", d.admit(Page, d.withCache(d.update)))
	m.Handle("/", d.admit("", func(w http.ResponseWriter, r *http.Request, _ *caller) { http.NotFound(w, r) }))
	if d.Settings.Issuer != "" { // a client must read this before it can have a token
		m.HandleFunc("GET /.well-known/oauth-protected-resource", d.resource)
		m.HandleFunc("GET /.well-known/oauth-protected-resource/mcp", d.resource)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(slowest))
		h := w.Header()
		h.Set("Cache-Control", "no-store")
		h.Set("Content-Security-Policy", policy+"; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		if r.URL.Path == "/healthz" {
			fmt.Fprintln(w, "ok")
		} else if why := d.stranger(r); why != "" {
			http.Error(w, why, http.StatusForbidden)
		} else {
			m.ServeHTTP(w, r)
		}
	})
}

// stranger says why a request is not taken whoever sent it. A page of another site could
// ask with the token that a browser remembers, by its own name or by one that it made
// point here.
func (d *Door) stranger(r *http.Request) string {
	name, from := host(r.Host), r.Header.Get("Sec-Fetch-Site")
	_, notAddress := netip.ParseAddr(name)
	origin, err := url.Parse(r.Header.Get("Origin"))
	switch {
	case notAddress != nil && name != "localhost" && !slices.ContainsFunc(d.Settings.Names, func(n string) bool { return strings.EqualFold(n, name) }):
		return "unknown host name " + show.Quote(name) + "; add it to names in http.toml"
	case r.Header.Get("Origin") != "" && (err != nil || origin.Host != r.Host):
		return "cross-site requests are not allowed"
	case (from == "cross-site" || from == "same-site") && (r.Header.Get("Sec-Fetch-Dest") != "document" || r.Method != http.MethodGet):
		return "cross-site requests are not allowed"
	case r.TLS == nil && !loopback(host(r.RemoteAddr)) && !d.proxied(r):
		return "requests without TLS are accepted only from the proxies in http.toml"
	}
	return ""
}

func (d *Door) proxied(r *http.Request) bool {
	from, err := netip.ParseAddr(host(r.RemoteAddr))
	return err == nil && slices.Contains(d.Settings.Proxies, from.Unmap())
}

// host is the name or address of an authority: of [::1]:8765, ::1.
func host(authority string) string {
	if name, _, err := net.SplitHostPort(authority); err == nil {
		return name
	}
	return strings.Trim(authority, "[]")
}

func loopback(name string) bool {
	a, err := netip.ParseAddr(name)
	return name == "localhost" || err == nil && a.Unmap().IsLoopback()
}

// admit lets those with a scope in, a few at once of each.
func (d *Door) admit(scope string, next func(http.ResponseWriter, *http.Request, *caller)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, err := d.caller(r)
		if c == nil {
			d.refuse(w, r, scope, err)
			return
		}
		d.connections.trust(r)
		if scope != "" && !slices.Contains(c.scopes, scope) {
			d.forbid(w, r, scope, c)
			return
		}
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBody)) // all of it: who sends slowly takes nobody's turn
		if err != nil {
			http.Error(w, fmt.Sprintf("the request body must be at most %d bytes and arrive within %s", maxBody, slowest), http.StatusRequestEntityTooLarge)
			return
		}
		_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
		r.Body = io.NopCloser(bytes.NewReader(body))
		select {
		case c.turns <- struct{}{}:
			defer func() { <-c.turns }()
		case <-r.Context().Done():
			return
		case <-time.After(longest):
			w.Header().Set("Retry-After", "10")
			http.Error(w, "too many concurrent requests", http.StatusServiceUnavailable)
			return
		}
		ctx := d.For(r.Context(), c.name)
		if !slices.Contains(c.scopes, Logs) {
			ctx = logscope.Deny(ctx)
		}
		next(w, r.WithContext(ctx), c)
	})
}

// refuse answers a request without a valid token. Only the log gets the reason.
func (d *Door) refuse(w http.ResponseWriter, r *http.Request, scope string, err error) {
	switch {
	case errors.Is(err, errSettings):
		d.broken.Do(func() { slog.Error(err.Error()) })
		http.Error(w, errSettings.Error()+"; see the server's log", http.StatusServiceUnavailable)
	case err != nil:
		d.told.Do(func() { slog.Warn("rejected a token", "from", r.RemoteAddr, "reason", show.CleanError(err.Error())) })
		d.challenge(w, r, scope, `error="invalid_token"`)
		http.Error(w, errWrongToken.Error(), http.StatusUnauthorized)
	default:
		d.challenge(w, r, scope)
		http.Error(w, "a token is required: Authorization: Bearer TOKEN", http.StatusUnauthorized)
	}
}

// forbid answers a request whose token lacks the scope.
func (d *Door) forbid(w http.ResponseWriter, r *http.Request, scope string, c *caller) {
	d.challenge(w, r, scope, `error="insufficient_scope"`)
	if c.oauth {
		scope = d.announced(scope)
	}
	status := http.StatusForbidden
	if _, _, browser := r.BasicAuth(); browser {
		status = http.StatusUnauthorized // after a 403, a browser would not prompt for another token
	}
	http.Error(w, c.name+" lacks the scope "+scope, status)
}

// challenge tells the client how to authenticate (RFC 6750).
func (d *Door) challenge(w http.ResponseWriter, r *http.Request, scope string, params ...string) {
	if d.Settings.Issuer != "" {
		params = append(params, fmt.Sprintf(`resource_metadata="%s/.well-known/oauth-protected-resource"`, d.origin(r)))
		if scope != "" {
			params = append(params, fmt.Sprintf(`scope="%s"`, d.announced(scope)))
		}
	}
	w.Header().Add("WWW-Authenticate", show.Join(" ", "Bearer", strings.Join(params, ", ")))
	isPollWithToken := r.URL.Path == "/update" && r.Header.Get("Authorization") != "" // a prompt would keep the page from saying why
	if r.URL.Path != "/mcp" && !isPollWithToken {
		w.Header().Add("WWW-Authenticate", `Basic realm="pvelens: the password is your token", charset="UTF-8"`)
	}
}

// announced is the name under which an OAuth client requests a scope.
func (d *Door) announced(scope string) string { return d.Settings.ScopePrefix + prefix + scope }

// origin is how the caller reached us.
func (d *Door) origin(r *http.Request) string {
	trusted := d.proxied(r) || loopback(host(r.RemoteAddr))
	return show.Either(r.TLS != nil || trusted && r.Header.Get("X-Forwarded-Proto") == "https", "https://", "http://") + r.Host
}

// resource tells clients whose tokens are taken here (RFC 9728).
func (d *Door) resource(w http.ResponseWriter, r *http.Request) {
	writeJSON(w, http.StatusOK, object{
		"resource": d.origin(r) + "/mcp", "authorization_servers": []string{d.Settings.Issuer},
		"scopes_supported": []string{d.announced(Read)}, "bearer_methods_supported": []string{"header"},
	})
}
