package transport

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"pvelens/profiles"
)

// probeText is all that a site is sent. Only the path and the host vary, and a health path accepts any type.
const probeText = "GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: pvelens-probe\r\nAccept: %s\r\nConnection: close\r\n\r\n"

const (
	maxProbes     = 192 // at once
	maxPortProbes = 64  // of these, to one address and port
	maxLookups    = 32
	maxHeaders    = 64 << 10

	// A body is read and discarded until the probe's time is over, because servers log an error if their
	// client hangs up.
	maxBody = 16 << 20
	// closeWait is for the server to end the connection, after which closing it sends no reset.
	closeWait = 200 * time.Millisecond
)

// networkTimeout is for a connection or a DNS query, which no busy application delays.
func networkTimeout(profile *profiles.Profile) time.Duration {
	return min(max(profile.Deadline/5, 4*time.Second), 15*time.Second)
}

// probeTimeout is for a whole probe. A site on a busy disk can need several seconds, and still works.
func probeTimeout(profile *profiles.Profile) time.Duration {
	return max(networkTimeout(profile), 10*time.Second)
}

// A ProbeResult says how far a probe came. It holds no text of a header or body, apart from RedirectHost.
type ProbeResult struct {
	Refused, Connected, TimedOut bool
	// Chain is the unverified chain, leaf first, of a handshake that was completed or that got as far as
	// the request for a client certificate.
	Chain []*x509.Certificate
	// CertificateRequested is set if the server made that request. None is ever sent.
	CertificateRequested bool
	// QueryFailed is set if a DNS server replied with an error other than that the name does not exist.
	QueryFailed bool
	// Unresolved is set instead if it is there, and cannot resolve a name under the profile's probe_resolve.
	Unresolved bool
	// Status is 0 without a valid response.
	Status int
	// IsPage is set if the response declares an HTML body.
	IsPage bool
	// Loops is set if the response redirects to the URL that was asked for.
	Loops bool
	// RedirectsWithinSite is set if it redirects to another page of the same site, and not to a login server there.
	RedirectsWithinSite bool
	// RedirectHost is the untrusted host and port to which it redirects, if they are not those of the request.
	RedirectHost string
	// FailedLogin is set if the response shows a server that has counted the request towards a lockout.
	FailedLogin bool
	// RetryAfter is how long a response with status 429 asks its client to wait, or 0.
	RetryAfter time.Duration
	Elapsed    time.Duration
	// From is this computer's address in the connection.
	From netip.Addr
}

// failed is the status in the audit log of a probe without a response. A successful handshake or
// lookup has 0.
const failed = -1

// Probe connects once to the target's address. An error says nothing about the site: the probe was
// not sent, or was cancelled. A pool that replays fails with [ErrNotRecorded].
func (p *Pool) Probe(ctx context.Context, t ProbeTarget) (result ProbeResult, err error) {
	r := t.request
	if !r.Address.IsValid() {
		return result, &Error{Code: Internal, Message: "the probe target was not checked"}
	}
	p.intrusions.Add(1)
	line := AuditLine{Node: r.Machine[0], Form: "probe-get", Values: map[string]string{"address": r.Address.String()}}
	if r.DNS {
		line.Form = "probe-dns"
		if r.outsideDomain != "" {
			line.Values["name"] = "*." + r.outsideDomain
		}
	} else if r.HandshakeOnly {
		line.Form = "probe-handshake"
	} else if r.Path != "" {
		line.Values["path"] = r.Path
	}
	if r.Name != "" {
		line.Values["name"] = r.Name
	}
	if _, vmid, isGuest := strings.Cut("/"+line.Node, "/guest/"); isGuest {
		line.Values["vmid"] = vmid
	}
	queues := []chan struct{}{p.queue(r.Address.String(), maxPortProbes), p.queue("all", maxProbes)}
	err = p.sendProbe(ctx, line, t.timeout, queues, func(ctx context.Context) (status int, err error) {
		result, err = p.visit(ctx, r, t.connectTimeout)
		if (r.HandshakeOnly || r.DNS) && result.Connected && r.TLS == (len(result.Chain) > 0) {
			return 0, err
		}
		return cmp.Or(result.Status, failed), err
	})
	return result, err
}

// LookUp resolves a name under the profile's probe_domains. The error is a *net.DNSError only if
// the resolver was asked.
func (p *Pool) LookUp(ctx context.Context, profile *profiles.Profile, name string) (found []netip.Addr, err error) {
	if !mayLookUp(profile, name) {
		return nil, &Error{Code: Refused, Message: "the profile does not permit this lookup"}
	}
	line := AuditLine{Form: "probe-lookup", Values: map[string]string{"name": name}}
	queues := []chan struct{}{p.queue("lookups", maxLookups)}
	var failure error
	err = p.sendProbe(ctx, line, networkTimeout(profile), queues, func(ctx context.Context) (int, error) {
		found, failure = cmp.Or(p.resolver, net.DefaultResolver).LookupNetIP(ctx, "ip", name+".") // the dot disables search domains
		if failure != nil {
			return failed, nil
		}
		return 0, nil
	})
	return found, cmp.Or(err, failure)
}

// sendProbe calls send once each queue has room and the audit log has the line. It waits for one
// round of hanging probes at most.
func (p *Pool) sendProbe(ctx context.Context, line AuditLine, timeout time.Duration, queues []chan struct{}, send func(context.Context) (status int, err error)) error {
	ctx, done, err := p.beginWriting(ctx)
	if err != nil {
		return err
	}
	defer done()
	patience := time.After(timeout * 3 / 2)
	for _, queue := range queues {
		select {
		case queue <- struct{}{}:
			defer give(queue)
		case <-patience:
			return &Error{Code: Timeout, Message: "too many other probes are waiting for a response"}
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			return ended(ctx, "nothing was sent")
		}
	}
	line.Event = "allowed"
	line.Asker, _ = ctx.Value(askerKey{}).(Asker)
	_, err = p.auditedProbe(ctx, line, func() (Result, error) {
		if p.opt.Answer != nil {
			return Result{}, &Error{Code: Unsupported, Message: "a recording is never probed", Err: ErrNotRecorded}
		}
		limited, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		status, err := send(limited)
		if deadline, ok := ctx.Deadline(); ok && !time.Now().Before(deadline) {
			<-ctx.Done() // a dial can notice the deadline before the context does
		}
		if status == failed && ctx.Err() != nil {
			err = ended(ctx, "probing")
		}
		return Result{Exit: status}, err
	})
	return err
}

// queue returns the tokens that limit one kind of probe.
func (p *Pool) queue(name string, size int) chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	key := "probe " + name
	if p.doors[key] == nil {
		p.doors[key] = make(chan struct{}, size)
	}
	return p.doors[key]
}

// visit uses no HTTP client, and so has no proxies, redirects, cookies or retries.
func (p *Pool) visit(ctx context.Context, r ProbeRequest, connectTimeout time.Duration) (result ProbeResult, err error) {
	start := time.Now()
	finish := func() ProbeResult {
		result.Elapsed, result.TimedOut = time.Since(start), ctx.Err() != nil
		return result
	}
	dial := p.opt.Dial
	if dial == nil {
		dial = dialerFor(r.Address).DialContext
	}
	network := "tcp"
	if r.DNS {
		network = "udp"
	}
	connecting, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	tcp, err := dial(connecting, network, r.Address.String())
	if call, ok := errors.AsType[*os.SyscallError](err); ok && call.Syscall == "socket" {
		return result, asError("", err) // a failure of this computer
	}
	if err != nil {
		result.Refused = isRefused(err)
		// A dial can notice the deadline before the context does.
		result.Elapsed, result.TimedOut = time.Since(start), connecting.Err() != nil || os.IsTimeout(err)
		return result, nil
	}
	result.Connected = true
	defer tcp.Close()
	if p.opt.Dial == nil && r.reachedOtherDevice() {
		return ProbeResult{}, &Error{Code: Refused, Message: ErrOtherDevice.Error(), Err: ErrOtherDevice}
	}
	defer context.AfterFunc(ctx, func() { tcp.Close() })()
	if r.DNS {
		result = query(tcp, r.outsideDomain)
		return finish(), nil
	}
	local, _ := tcp.LocalAddr().(*net.TCPAddr)
	result.From = local.AddrPort().Addr().Unmap()

	stream := tcp
	if r.TLS {
		// Nothing secret is sent, and the caller judges the certificate.
		sendNone := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			result.CertificateRequested = true
			return &tls.Certificate{}, nil
		}
		secure := tls.Client(tcp, &tls.Config{ServerName: r.Name, InsecureSkipVerify: true, GetClientCertificate: sendNone})
		if secure.Handshake() != nil {
			if result.CertificateRequested { // before TLS 1.3, the refusal is part of the handshake
				result.Chain = secure.ConnectionState().PeerCertificates
			}
			return finish(), nil
		}
		defer secure.Close()
		stream, result.Chain = secure, secure.ConnectionState().PeerCertificates
	}
	if r.HandshakeOnly {
		result = finish()
		if secure, ok := stream.(*tls.Conn); ok && secure.CloseWrite() == nil {
			awaitClose(stream) // it may still send session tickets
		}
		return result, nil
	}
	response := r.get(stream)
	if response == nil {
		return finish(), nil
	}
	result.Status, result.Loops, result.RetryAfter = response.StatusCode, r.loops(response), retryAfter(response)
	result.IsPage = strings.HasPrefix(strings.ToLower(response.Header.Get("Content-Type")), "text/html") && response.ContentLength != 0
	result.RedirectsWithinSite, result.FailedLogin = r.redirectsWithinSite(response), isFailedLogin(response)
	result.RedirectHost = r.redirectHost(response)
	result = finish()
	if _, err := io.Copy(io.Discard, response.Body); err == nil {
		awaitClose(stream)
	}
	return result, nil
}

func awaitClose(stream net.Conn) {
	if stream.SetReadDeadline(time.Now().Add(closeWait)) == nil {
		_, _ = io.CopyN(io.Discard, stream, maxHeaders)
	}
}

// dialerFor returns a dialer that checks the final address just before it connects.
func dialerFor(checked netip.AddrPort) *net.Dialer {
	return &net.Dialer{ControlContext: func(_ context.Context, _, address string, _ syscall.RawConn) error {
		if address != checked.String() {
			return errors.New("the address was not checked")
		}
		return nil
	}}
}

// get returns the final response, or nil. Its body ends after maxBody at the latest.
func (r ProbeRequest) get(stream io.ReadWriter) *http.Response {
	path, accepted := "/", "text/html" // to which a login responds with a redirect, and not with a refusal
	if r.Path != "" {
		path, accepted = r.Path, "text/html, */*"
	}
	if _, err := fmt.Fprintf(stream, probeText, path, r.host(), accepted); err != nil {
		return nil
	}
	limited := &io.LimitedReader{R: stream, N: maxHeaders}
	headers := bufio.NewReader(limited)
	for {
		response, err := http.ReadResponse(headers, nil)
		if err != nil {
			return nil
		}
		if response.StatusCode >= http.StatusOK {
			limited.N = maxBody
			return response
		}
	}
}

// loops reports whether a browser would repeat the request forever. A cookie may change the next response.
func (r ProbeRequest) loops(response *http.Response) bool {
	location := response.Header.Get("Location")
	if response.StatusCode/100 != 3 || location == "" || response.Header.Get("Set-Cookie") != "" {
		return false
	}
	asked, defaultPort := url.URL{Scheme: "http", Host: r.host(), Path: cmp.Or(r.Path, "/")}, ":80"
	if r.TLS {
		asked.Scheme, defaultPort = "https", ":443"
	}
	next, err := asked.Parse(location)
	return err == nil && next.Scheme == asked.Scheme && next.RequestURI() == asked.Path &&
		strings.EqualFold(strings.TrimSuffix(next.Host, defaultPort), asked.Host)
}

// retryAfter returns between a second and a day, or 0 if the response names no valid time.
func retryAfter(response *http.Response) time.Duration {
	const longest = 24 * time.Hour
	if response.StatusCode != http.StatusTooManyRequests {
		return 0
	}
	header := response.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return min(max(time.Duration(seconds)*time.Second, time.Second), longest)
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(at), time.Second), longest)
	}
	return 0
}

// host is the Host header as a browser sends it.
func (r ProbeRequest) host() string {
	host := net.JoinHostPort(cmp.Or(r.Name, r.Address.Addr().String()), strconv.Itoa(int(r.Address.Port())))
	if r.TLS {
		return strings.TrimSuffix(host, ":443")
	}
	return strings.TrimSuffix(host, ":80")
}
