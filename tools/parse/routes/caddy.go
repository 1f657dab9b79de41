package routes

import (
	"cmp"
	"slices"
	"strings"
)

// Caddy returns the routes of the configuration that Caddy loaded last. own is its container, or the
// zero value.
func Caddy(root Root, own Container) (Table, error) {
	names := root.files(CaddyFilter)
	switch {
	case len(names) == 0:
		return Table{}, ErrNotFound
	case root.exceeds(CaddyFilter, largestFile):
		return Table{}, ErrTooLarge
	}
	newest := slices.MaxFunc(names, func(a, b string) int { return cmp.Compare(root.entries[a].modified, root.entries[b].modified) })
	config, ok := parseOutline(own.withVariables(root.entries[newest].tokens, caddyVariable))
	if !ok {
		return Table{}, ErrSyntax
	}
	b, http := newBuilder(), config.get("apps").get("http")
	for _, server := range http.get("servers").children {
		b.partial = b.partial || !server.has("listen")
		for _, address := range server.get("listen").values {
			if !b.spend(server.cost()) {
				break
			}
			c := caddyListener{builder: b, port: portOf(address), scheme: caddyScheme(http, server, portOf(address))}
			c.walk(server.get("routes"), scope{host: anyHost, path: "/"})
			c.addRestricted()
		}
	}
	table, err := b.table()
	return table.datedBy(root, func(Route) string { return newest }), err
}

// caddyScheme follows the conditions of Caddy's automatic HTTPS.
func caddyScheme(http, server outline, port uint16) Scheme {
	automatic := server.get("automatic_https")
	switch {
	case port == cmp.Or(portOf(http.text("http_port")), HTTP.Port()):
		return HTTP
	case server.has("tls_connection_policies"):
		return HTTPS
	case automatic.has("disable"):
		return HTTP
	case port == cmp.Or(portOf(http.text("https_port")), HTTPS.Port()):
		return HTTPS
	}
	skipped := map[string]bool{}
	for _, host := range automatic.get("skip").values {
		skipped[host] = true
	}
	for _, route := range server.get("routes").children {
		for _, matchers := range route.get("match").children {
			if slices.ContainsFunc(matchers.get("host").values, func(host string) bool { return !skipped[host] }) {
				return HTTPS
			}
		}
	}
	return HTTP
}

type caddyListener struct {
	*builder
	scheme Scheme
	port   uint16
}

func (c caddyListener) walk(routes outline, outer scope) {
	for _, route := range routes.children {
		for _, s := range c.scopes(route.get("match"), outer) {
			for _, handler := range route.get("handle").children {
				if !c.spend(handler.get("upstreams").cost()) {
					return
				}
				switch handler.text("handler") {
				case "subroute":
					c.walk(handler.get("routes"), s)
				case "rewrite":
					s.rewritten = true
					outer.rewritten = outer.rewritten || !route.has("match")
				case "reverse_proxy":
					to := caddyUpstreams(handler)
					if isForwardAuth := handler.has("rewrite") && handler.has("handle_response"); !isForwardAuth {
						c.answer(s, to)
					} else if len(to.upstreams) == 1 {
						if s.login = to.upstreams[0]; !route.has("match") {
							outer.login = s.login
						}
					}
				case "file_server":
					c.answer(s, target{action: Serve})
				case "static_response", "error", "metrics":
					c.answer(s, target{action: respond})
				case "invoke":
					c.answer(s, target{action: Unknown})
				}
			}
			if route.has("terminal") {
				c.answer(s, target{action: respond})
			}
		}
	}
}

// answer adds a rule, unless an earlier handler has answered its requests.
func (c caddyListener) answer(s scope, t target) {
	site := s.site(c.scheme, c.port)
	t.login = s.login
	switch {
	case c.hidden(site):
		if !s.restricted && !s.conditional {
			c.ignore(site, t)
		}
	case !s.restricted || s.conditional:
		c.add(site, t, s.conditional)
	default:
		c.restrict(site, t)
	}
}

// scopes returns the parts of outer that any of the matcher sets selects.
func (c caddyListener) scopes(sets outline, outer scope) (all []scope) {
	if !c.spend(sets.cost()) || len(sets.children) == 0 {
		return []scope{outer}
	}
	for _, set := range sets.children {
		selected := []scope{outer}
		for _, matcher := range set.children {
			selected = c.intersect(selected, caddyMatcher(matcher, outer.rewritten))
		}
		all = append(all, selected...)
	}
	return all
}

func caddyMatcher(matcher outline, rewritten bool) (alternatives []scope) {
	switch {
	case matcher.key == "host" && len(matcher.values) == 0:
		return []scope{{host: unknownValue, path: "/"}}
	case matcher.key == "host":
		for _, host := range matcher.values {
			alternatives = append(alternatives, scope{host: strings.ToLower(host), path: "/"})
		}
	case matcher.key == "path" && !rewritten:
		for _, pattern := range matcher.values {
			prefix, isPrefix := strings.CutSuffix(pattern, "*")
			alternatives = append(alternatives, scope{host: anyHost, path: cmp.Or(prefix, "/"), exact: !isPrefix})
		}
	case matcher.key == "remote_ip", matcher.key == "client_ip":
		return []scope{someClients}
	default:
		return []scope{unknownScope}
	}
	return alternatives
}

func caddyUpstreams(handler outline) target {
	scheme, transport := "http://", handler.get("transport")
	isFastCGI := transport.text("protocol") == "fastcgi"
	if isFastCGI {
		scheme = ""
	} else if transport.has("tls") {
		scheme = "https://"
	}
	var addresses []string
	for _, upstream := range handler.get("upstreams").children {
		address := upstream.text("dial")
		if strings.HasPrefix(address, ":") {
			address = "localhost" + address
		} else if address == "" && isFastCGI {
			return target{action: Serve}
		}
		addresses = append(addresses, scheme+address)
	}
	return forwardTo(addresses...)
}
