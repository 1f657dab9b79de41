package routes

import (
	"cmp"
	"strings"
)

// An IngressRule is a rule of cloudflared, with its values as they are written.
type IngressRule struct {
	Host, Path, Service string
	// These are set if the rule has a value that was withheld or not understood.
	UnknownHost, UnknownPath bool
	Request                  OriginRequest
}

// An OriginRequest holds the settings of a rule that decide whether its origin can serve it. It is the zero
// value if they are not known.
type OriginRequest struct {
	// Host replaces the site's name in requests.
	Host string `json:"host,omitempty"`
	// VerifiedName is the name that the origin's certificate must have, or "*" for that of the request.
	VerifiedName string `json:"verified_name,omitempty"`
	// Unverified is set if any certificate is accepted, and OwnIssuers if the tunnel trusts further issuers.
	Unverified bool `json:"unverified,omitempty"`
	OwnIssuers bool `json:"own_issuers,omitempty"`
}

// Upstream returns the zero value for a rule that forwards no HTTP requests.
func (r IngressRule) Upstream() Upstream { return cmp.Or(r.target().upstreams...) }

// IsHTTP is false for a rule that forwards another protocol, such as SSH, and so is no site.
func (r IngressRule) IsHTTP() bool {
	scheme, _, isURL := strings.Cut(r.Service, "://")
	if isURL {
		return webSchemes[scheme] != ""
	}
	return r.Service != "bastion" && r.Service != "socks-proxy"
}

var webSchemes = map[string]Scheme{"http": HTTP, "ws": HTTP, "https": HTTPS, "wss": HTTPS}

func (r IngressRule) target() target {
	scheme, address, _ := strings.Cut(r.Service, "://")
	switch {
	case !r.IsHTTP(), strings.HasPrefix(r.Service, "http_status:"), strings.HasPrefix(r.Service, "hello"):
		return target{action: respond}
	case address == "":
		return target{action: Unknown}
	}
	return forwardTo(string(webSchemes[scheme]) + "://" + address)
}

// Ingress returns the routes of a tunnel, whose first matching rule wins. Cloudflare serves each site over
// HTTPS. A path is a regular expression, of which the filters send only those that amount to a prefix.
func Ingress(rules []IngressRule) (Table, error) {
	b := newBuilder()
	for _, r := range rules {
		if !b.spend(1) {
			break
		}
		prefix := strings.TrimRight(strings.TrimLeft(r.Path, "^/"), "/.*")
		site := Site{Scheme: HTTPS, Host: cmp.Or(strings.ToLower(r.Host), anyHost), Port: HTTPS.Port(), Path: "/" + prefix}
		switch t := r.target(); {
		case r.UnknownHost:
			b.partial = b.partial || t.action != respond
		case !b.hidden(site):
			t.origin = r.Request
			b.add(site, t, r.UnknownPath)
		case !r.UnknownPath:
			b.ignore(site, t)
		}
	}
	table, err := b.table()
	isSite := map[string]bool{}
	for _, r := range rules {
		host := strings.ToLower(r.Host)
		isSite[host] = isSite[host] || r.IsHTTP()
	}
	var kept []Route
	for _, r := range table.Routes {
		if r.Tunnel = true; isSite[r.Host] || r.Host == anyHost {
			kept = append(kept, r)
		}
	}
	table.Routes = kept
	return table, err
}

// IsHostName reports whether text has the shape of a site's name.
func IsHostName(text string) bool { return len(text) <= longestName && hostShape.MatchString(text) }
