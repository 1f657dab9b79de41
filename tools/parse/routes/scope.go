package routes

import "slices"

// A scope is the set of requests that the matchers of Caddy or Traefik select.
type scope struct {
	host, path string
	exact      bool
	// conditional is set if a matcher was not understood, and restricted if one tests the client.
	conditional, restricted bool
	// rewritten is set if further matchers no longer see the path that the client sent.
	rewritten bool
	// login is the server that an earlier handler asks whether a visitor may pass.
	login Upstream
	// excluded are the paths that a negated matcher takes out of it.
	excluded []scope
}

var (
	unknownScope = scope{host: anyHost, path: "/", conditional: true}
	someClients  = scope{host: anyHost, path: "/", restricted: true}
)

func (s scope) site(scheme Scheme, port uint16) Site {
	return Site{Scheme: scheme, Host: s.host, Port: port, Path: s.path, Exact: s.exact}
}

// intersect returns the requests that are in both unions of scopes.
func (b *builder) intersect(left, right []scope) (both []scope) {
	const stepsPerScope = 8 // a scope takes memory
	if !b.spend(stepsPerScope * len(left) * len(right)) {
		return nil
	}
	for _, l := range left {
		for _, r := range right {
			if !b.spend(stepsPerScope * (len(l.excluded) + len(r.excluded))) {
				return nil
			}
			if s, ok := l.and(r); ok {
				both = append(both, s)
			}
		}
	}
	return both
}

func (s scope) and(other scope) (scope, bool) {
	switch {
	case hostRank(s.host, other.host) > 0:
		s.host = other.host
	case hostRank(other.host, s.host) > 0:
	case !hostShape.MatchString(s.host) || !hostShape.MatchString(other.host):
		s.host = unknownValue
	default:
		return scope{}, false
	}
	switch {
	case !s.exact && s.site("", 0).covers(other.path):
		s.path, s.exact = other.path, other.exact
	case !other.site("", 0).covers(s.path):
		return scope{}, false
	}
	s.conditional, s.restricted = s.conditional || other.conditional, s.restricted || other.restricted
	s.excluded = slices.Concat(s.excluded, other.excluded)
	return s, true
}
