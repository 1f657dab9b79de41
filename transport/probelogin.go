package transport

import (
	"net/http"
	"regexp"
	"slices"
)

// Transmission names itself in both headers. A proxy may replace Server, but passes the challenge on.
var (
	transmissionServer = regexp.MustCompile(`(?i)^transmission\b`)
	transmissionRealm  = regexp.MustCompile(`(?i)\brealm\s*=\s*"?transmission\b`)
)

// isFailedLogin reports whether the server has counted an anonymous request towards a lockout.
func isFailedLogin(response *http.Response) bool {
	return response.StatusCode == http.StatusUnauthorized &&
		(slices.ContainsFunc(response.Header.Values("Server"), transmissionServer.MatchString) ||
			slices.ContainsFunc(response.Header.Values("WWW-Authenticate"), transmissionRealm.MatchString))
}
