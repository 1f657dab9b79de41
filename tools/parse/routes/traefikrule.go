package routes

import (
	"regexp"
	"strings"
)

var (
	ruleToken    = regexp.MustCompile(`\w+\([^()]*\)|&&|\|\||[()!]`)
	ruleArgument = regexp.MustCompile(`[\w./*?-]+`)
)

// listMatcher is a matcher with several values, which only the rule syntax of Traefik 2 accepts.
var listMatcher = regexp.MustCompile(`\w\([^()]*,`)

var notInName = regexp.MustCompile(`[^A-Za-z0-9]+`)

func normalize(name string) string { return strings.Trim(notInName.ReplaceAllString(name, "-"), "-") }

// defaultName is what Traefik calls the service and the router that it creates for a container.
func (c Container) defaultName() string {
	if c.Project != "" {
		return normalize(c.Service + "_" + c.Project)
	}
	return normalize(c.Name)
}

// expand returns the default rule for a container, or "" if it is unknown.
func (c Container) expand(template string) string {
	before, rest, _ := strings.Cut(template, "{{")
	action, after, _ := strings.Cut(rest, "}}")
	name := ""
	switch {
	case strings.Contains(action, ".ContainerName"):
		name = c.Name
	case strings.Contains(action, ".Labels"):
		name = c.Service
	case strings.Contains(action, ".Name"):
		name = c.defaultName()
	}
	if name == "" {
		return ""
	}
	if strings.Contains(action, "normalize") {
		name = normalize(name)
	}
	return before + name + after
}

// A ruleParser reads a router's rule, which the filter may have cut before any matcher.
type ruleParser struct {
	*builder
	tokens []string
}

func (b *builder) ruleScopes(rule string) []scope {
	p := ruleParser{b, ruleToken.FindAllString(rule, -1)}
	scopes := p.union(0)
	if len(p.tokens) > 0 {
		return []scope{unknownScope}
	}
	return scopes
}

func (p *ruleParser) accept(token string) bool {
	found := len(p.tokens) > 0 && p.tokens[0] == token
	if found {
		p.tokens = p.tokens[1:]
	}
	return found
}

func (p *ruleParser) union(depth int) (all []scope) {
	for more := true; more; more = p.accept("||") {
		scopes := p.operand(depth)
		for p.accept("&&") {
			scopes = p.intersect(scopes, p.operand(depth))
		}
		all = append(all, scopes...)
	}
	return all
}

func (p *ruleParser) operand(depth int) (scopes []scope) {
	if len(p.tokens) == 0 || depth > deepest {
		return []scope{unknownScope}
	}
	if p.accept("!") {
		return []scope{complement(p.operand(depth + 1))}
	}
	if p.accept("(") {
		if scopes = p.union(depth + 1); !p.accept(")") { // any condition may follow the cut
			return p.intersect(scopes, []scope{unknownScope})
		}
		return scopes
	}
	matcher, arguments, _ := strings.Cut(p.tokens[0], "(")
	p.tokens = p.tokens[1:]
	if strings.EqualFold(matcher, "ClientIP") {
		return []scope{someClients}
	}
	for _, argument := range ruleArgument.FindAllString(arguments, -1) {
		if strings.EqualFold(matcher, "Host") {
			scopes = append(scopes, scope{host: strings.ToLower(argument), path: "/"})
		} else {
			scopes = append(scopes, scope{host: anyHost, path: argument, exact: strings.EqualFold(matcher, "Path")})
		}
	}
	return scopes
}

// complement is known only for paths.
func complement(scopes []scope) scope {
	for _, s := range scopes {
		if s.host != anyHost || s.conditional || s.restricted || s.excluded != nil || s.path == "/" && !s.exact {
			return unknownScope
		}
	}
	return scope{host: anyHost, path: "/", excluded: scopes}
}
