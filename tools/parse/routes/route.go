// Package routes derives the routes of nginx, Caddy, Traefik and cloudflared from their filtered configuration.
// It is pure. What a configuration leaves open is unknown, and never guessed.
package routes

import (
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Scheme is the protocol of a site or an upstream.
type Scheme string

// The schemes. An upstream that speaks another protocol, such as FastCGI, has none.
const (
	HTTP  Scheme = "http"
	HTTPS Scheme = "https"
)

// Port returns the default port, or 0.
func (s Scheme) Port() uint16 {
	switch s {
	case HTTP:
		return 80
	case HTTPS:
		return 443
	}
	return 0
}

// A Site is the part of a URL by which a proxy chooses a route.
type Site struct {
	Scheme Scheme `json:"scheme"`
	// Host is in lower case. It can start or end with a wildcard, and is "*" for any name.
	Host string `json:"host"`
	Port uint16 `json:"port"`
	// Path is a prefix, unless Exact is set.
	Path  string `json:"path"`
	Exact bool   `json:"exact,omitempty"`
	// Device is the name that the owner has given the address of a listed device.
	Device string `json:"device,omitempty"`
}

const anyHost = "*"

// IsNamed reports whether the site has one host name, so that its URL can be opened.
func (s Site) IsNamed() bool { return !strings.Contains(s.Host, "*") && s.Host != "localhost" }

// URL leaves out a default port and the path "/". The name of a device is its fragment.
func (s Site) URL() string {
	url := string(s.Scheme) + "://" + s.Host
	if s.Port != s.Scheme.Port() {
		url += ":" + strconv.Itoa(int(s.Port))
	}
	if s.Path != "/" {
		url += s.Path
	}
	if s.Device != "" {
		url += "#" + s.Device
	}
	return url
}

// An Action is what a proxy does with the requests for a site.
type Action string

// The actions.
const (
	Forward Action = "forward"
	// Serve answers from files, a FastCGI socket or the proxy's own interface.
	Serve   Action = "serve"
	Unknown Action = "unknown"
	// respond is a redirect or a fixed response. It hides other rules, but is no route.
	respond Action = "respond"
)

// An Origin says where a route is written down.
type Origin string

// The origins. That of a route stored by an earlier release is "".
const (
	InFile Origin = "file"
	// InLabels is a route that exists only while its container does.
	InLabels Origin = "labels"
)

// A Route leads from a site to its upstreams.
type Route struct {
	Site
	// Proxy is the unit of the proxy's service.
	Proxy     string     `json:"proxy"`
	Action    Action     `json:"action"`
	Upstreams []Upstream `json:"upstreams,omitempty"`
	Origin    Origin     `json:"origin,omitempty"`
	// Tunnel is set if its proxy is a tunnel, which does not listen on the site's port.
	Tunnel bool `json:"tunnel,omitempty"`
	// Exceptions is set if a rule that was not understood sends some of the requests elsewhere.
	Exceptions bool `json:"exceptions,omitempty"`
	// Conflict is set if the proxy discards the rule. Its action is then unknown.
	Conflict *Conflict `json:"conflict,omitempty"`
	// Middlewares names those of a Traefik router. It is not stored.
	Middlewares []string `json:"-"`
	// Login is the server that Caddy asks whether a visitor may pass, or the zero value. It is not stored.
	Login Upstream `json:"-"`
	// Router is the rule of Traefik that defines it. It is not stored.
	Router Router `json:"-"`
	// ResolvedOnce is set if the proxy looks its upstreams up only when it loads its configuration, and
	// PlainHTTP says what it does with the same request on port 80. They are not stored.
	ResolvedOnce bool      `json:"-"`
	PlainHTTP    PlainHTTP `json:"-"`
	// File has the server block of a route of nginx. It is not stored.
	File File `json:"-"`
	// Edited is the newest of the files that define it, and NotLoaded is set if nginx has not read that since. They are
	// not stored.
	Edited    File `json:"-"`
	NotLoaded bool `json:"-"`
	// Ignored holds the other rules for the same site, over which this one wins. It is not stored.
	Ignored []IgnoredRule `json:"-"`
	// OriginRequest is how a tunnel asks its upstream.
	OriginRequest OriginRequest `json:"origin_request,omitzero"`
	// Remembered is set if only an earlier scan read the route.
	Remembered bool `json:"-"`
	// Gone is set if its proxy no longer has it, and GoneSince once a scan has stored that.
	Gone      bool      `json:"-"`
	GoneSince time.Time `json:"gone_since,omitzero"`
}

// An IgnoredRule would forward a site to other upstreams, but the proxy never chooses it.
type IgnoredRule struct {
	Upstreams []Upstream
	// File has the server block of nginx, and Router is that of Traefik. Both are zero for other proxies.
	File   File
	Router Router
}

// A Router is defined in the labels of a container, or in a file.
type Router struct {
	Name, Container, File string
	// HasOldSyntax is set if its rule is valid only in the syntax of Traefik 2.
	HasOldSyntax bool
}

// A File is a part of a proxy's configuration.
type File struct {
	// Path is as the proxy sees it, and is not sanitised. Modified is in Unix seconds.
	Path     string
	Modified int64
}

// PlainHTTP is what a proxy does with a plain request for one of its HTTPS sites.
type PlainHTTP int

// The values of [PlainHTTP]. The zero value is any other rule, or an unknown one.
const (
	// NoPlainRule leaves it to the proxy's default, which is usually a redirect.
	NoPlainRule PlainHTTP = iota + 1
	// FixedResponse is a rule that always redirects or refuses.
	FixedResponse
)

// A Conflict is a router that the labels of several containers define differently.
type Conflict struct {
	Router     string   `json:"router"`
	Containers []string `json:"containers"`
}

// An Upstream is a server to which a proxy forwards requests.
type Upstream struct {
	Scheme Scheme `json:"scheme,omitempty"`
	// Host is an address or a name, as the proxy has it.
	Host string `json:"host"`
	Port uint16 `json:"port"`
	// Subject and Unit identify its machine and its service, as far as they are known.
	Subject string `json:"subject,omitempty"`
	Unit    string `json:"unit,omitempty"`
	// Internal is set if Port is one inside a Docker container, and not one of the machine.
	Internal bool `json:"internal,omitempty"`
	// Direct is set besides if the container is reached over the LAN, at an address of its own.
	Direct bool `json:"direct,omitempty"`
	// Proven is set once the service was seen to listen at that address, and it was its machine's only
	// one on that network. A second address may be a floating one.
	Proven bool `json:"proven,omitempty"`
}

func (u Upstream) String() string {
	if address := u.Address(); address.IsValid() {
		return netip.AddrPortFrom(address, u.Port).String()
	}
	return u.Host + ":" + strconv.Itoa(int(u.Port))
}

// Address returns the zero value if the upstream is given by name.
func (u Upstream) Address() netip.Addr {
	address, _ := netip.ParseAddr(u.Host)
	return address.Unmap()
}

var localDomains = []string{"home", "home.arpa", "internal", "lan", "local", "localdomain"}

// IsLocalName reports whether a host name is below a domain for private use, or one of the owner's.
func IsLocalName(host string, own []string) bool {
	return slices.ContainsFunc(slices.Concat(localDomains, own), func(domain string) bool {
		return strings.HasSuffix(strings.TrimSuffix(host, "."), "."+domain)
	})
}

// A guest can send anything in place of a filter's output, so these shapes are checked again.
var (
	hostShape     = regexp.MustCompile(`^(\*|(\*\.)?[\w-]+(\.[\w-]+)*(\.\*)?)$`)
	pathShape     = regexp.MustCompile(`^/[\w./-]{0,80}$`)
	upstreamShape = regexp.MustCompile(`^(?:(\w+)://)?(?:([\w.-]+)|\[([0-9a-f:.]+)\])(?::(\d+))?$`)
)

const longestName = 253

func parseUpstream(text string) (u Upstream, ok bool) {
	parts := upstreamShape.FindStringSubmatch(strings.ToLower(text))
	if parts == nil || len(text) > longestName {
		return Upstream{}, false
	}
	u.Host = parts[2] + parts[3]
	if scheme := Scheme(parts[1]); scheme.Port() != 0 {
		u.Scheme, u.Port = scheme, scheme.Port()
	}
	if parts[4] != "" {
		u.Port = portOf(parts[4])
	}
	return u, u.Port != 0
}

// portOf returns the number after the last colon, or 0.
func portOf(address string) uint16 {
	port, err := strconv.ParseUint(address[strings.LastIndexByte(address, ':')+1:], 10, 16)
	if err != nil {
		return 0
	}
	return uint16(port)
}

func unquote(text string) string { return strings.Trim(text, "\"' \t\r\n") }
