package transport

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// A login server can share the name of the site that it guards. These paths, and these parameters
// for the page to return to, are those of oauth2-proxy, authentik, Authelia and Caddy's portal.
var (
	loginPaths      = []string{"/oauth2/", "/outpost.goauthentik.io/"}
	loginParameters = []string{"rd", "redirect_url"}
)

// redirectsWithinSite is false for an upgrade to HTTPS, which a proxy sends without asking the
// application. Behind a proxy, an application may name plain HTTP, or leave out the port.
func (r ProbeRequest) redirectsWithinSite(response *http.Response) bool {
	asked := url.URL{Scheme: "http", Host: r.host(), Path: "/"}
	if r.TLS {
		asked.Scheme = "https"
	}
	next, err := asked.Parse(response.Header.Get("Location"))
	if response.StatusCode/100 != 3 || err != nil || next.RequestURI() == "/" {
		return false
	}
	sameSite := strings.EqualFold(next.Hostname(), asked.Hostname()) && (next.Scheme == asked.Scheme || next.Scheme == "http") &&
		slices.Contains([]string{asked.Port(), "", "80", "443"}, next.Port())
	toLogin := slices.ContainsFunc(loginParameters, next.Query().Has) ||
		slices.ContainsFunc(loginPaths, func(prefix string) bool { return strings.HasPrefix(next.Path, prefix) })
	return sameSite && !toLogin
}

// redirectHost leaves out the user, the path and the query, which can hold secrets.
func (r ProbeRequest) redirectHost(response *http.Response) string {
	next, err := url.Parse(response.Header.Get("Location"))
	if response.StatusCode/100 != 3 || err != nil || !slices.Contains([]string{"", "http", "https"}, next.Scheme) || strings.EqualFold(next.Host, r.host()) {
		return ""
	}
	return next.Host
}
