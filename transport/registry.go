package transport

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"pvelens/allowlist"
)

// The limits of one request, from the name lookup to the last byte.
const (
	registryTimeout = 4 * time.Second
	tagListTimeout  = 8 * time.Second
	maxTokenReply   = 128 << 10
	maxTagListReply = 4 << 20
	maxRegistryURL  = 2 << 10
)

// The requests' names in the audit log.
const (
	registryToken  = "registry-token"
	registryDigest = "registry-digest"
	registryTags   = "registry-tags"
)

// registryPath admits no dot segment and nothing that needs escaping.
var registryPath = regexp.MustCompile(`^/v2/([a-z0-9][a-z0-9._-]*(?:/[a-z0-9][a-z0-9._-]*)*)/(?:tags/list|manifests/(\w[\w.:-]*))$`)

// A RegistryConn sends the three requests of an [allowlist.Registry], and refuses every other. It uses no
// proxy, and never returns a redirect.
type RegistryConn struct {
	pool     *Pool
	registry allowlist.Registry
	https    *http.Transport
}

// Registry connects to nothing yet. If the name is not that of a permitted registry, every request is refused.
func (p *Pool) Registry(name string) *RegistryConn {
	p.intrusions.Add(1)
	registry, _ := allowlist.RegistryNamed(name)
	https := &http.Transport{
		DialContext: p.opt.Dial, ForceAttemptHTTP2: true, TLSHandshakeTimeout: registryTimeout,
		MaxResponseHeaderBytes: maxHeaders, MaxIdleConnsPerHost: maxDials, IdleConnTimeout: tagListTimeout,
	}
	if https.DialContext == nil {
		https.DialContext = (&net.Dialer{Timeout: registryTimeout}).DialContext
	}
	return &RegistryConn{pool: p, registry: registry, https: https}
}

// Close ends its connections.
func (c *RegistryConn) Close() { c.https.CloseIdleConnections() }

// Send makes a request about one repository. The response's body has been read, and wait is its Retry-After.
// An error is an *Error; that of a pool that replays wraps [ErrNotRecorded].
func (c *RegistryConn) Send(repository string, proposed *http.Request) (response *http.Response, wait time.Duration, err error) {
	if c.pool.opt.Answer != nil {
		return nil, 0, &Error{Code: Unsupported, Message: "a recording asks no registry", Err: ErrNotRecorded}
	}
	ctx, done, err := c.pool.beginWriting(proposed.Context())
	if err != nil {
		return nil, 0, err
	}
	defer done()
	request, line := c.permit(repository, proposed)
	line.Asker, _ = ctx.Value(askerKey{}).(Asker)
	if request == nil {
		return nil, 0, &Error{Code: Refused, Message: "the request is not permitted", Err: c.pool.record(ctx, line)}
	}
	_, err = c.pool.audited(ctx, line, func() (result Result, err error) {
		if response, result.Stdout, err = c.exchange(ctx, line.Form, request); err == nil {
			result.Exit = response.StatusCode
		}
		return result, err
	})
	if err != nil {
		return nil, 0, err
	}
	if response.StatusCode/100 == 3 {
		return nil, 0, &Error{Code: Refused, Message: "redirects are not followed"}
	}
	return response, retryAfter(response), nil
}

// permit builds a new request from the permitted parts of the proposed one, or returns nil.
func (c *RegistryConn) permit(repository string, proposed *http.Request) (*http.Request, AuditLine) {
	refused := AuditLine{Event: "refused", Node: c.registry.Host, Class: "registry"}
	asked := proposed.URL
	if asked.Scheme != "https" || asked.Host == "" || asked.User != nil || len(asked.String())+len(repository) > maxRegistryURL {
		return nil, refused
	}
	target := &url.URL{Scheme: "https", Host: asked.Host, Path: asked.Path}
	request := &http.Request{Method: proposed.Method, URL: target, Header: http.Header{"User-Agent": {"pvelens"}}}
	line := AuditLine{Event: "allowed", Node: target.Host, Values: map[string]string{"image": repository}}
	path := registryPath.FindStringSubmatch(target.Path)
	switch {
	case request.Method == http.MethodGet && target.String() == c.registry.TokenURL:
		line.Form = registryToken
		target.RawQuery = url.Values{"service": {c.registry.Service}, "scope": {"repository:" + repository + ":pull"}}.Encode()
		return request, line
	case target.Host != c.registry.Host || path == nil || path[1] != repository:
		return nil, refused
	case request.Method == http.MethodHead && path[2] != "": // a GET would count as a pull
		line.Form, line.Values["tag"] = registryDigest, path[2]
	case request.Method == http.MethodGet && path[2] == "":
		line.Form, target.RawQuery = registryTags, asked.Query().Encode() // selects the page
	default:
		return nil, refused
	}
	request.Header["Accept"] = proposed.Header["Accept"]
	if token := proposed.Header.Get("Authorization"); strings.HasPrefix(token, "Bearer ") {
		request.Header.Set("Authorization", token)
	}
	return request, line
}

func (c *RegistryConn) exchange(ctx context.Context, form string, request *http.Request) (*http.Response, []byte, error) {
	timeout, limit := registryTimeout, maxTokenReply
	if form == registryTags {
		timeout, limit = tagListTimeout, maxTagListReply
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := c.https.RoundTrip(request.WithContext(ctx))
	if errors.Is(ctx.Err(), context.Canceled) && err != nil {
		return nil, nil, ended(ctx, "asking a registry")
	}
	if err != nil {
		return nil, nil, &Error{Code: Unreachable, Message: "no response from the registry", Err: err}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)+1))
	if err != nil {
		return nil, nil, &Error{Code: Unreachable, Message: "the registry's response is incomplete", Err: err}
	}
	if len(body) > limit {
		return nil, nil, &Error{Code: Unsupported, Message: "the registry's response is too long"}
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, body, nil
}
