package routes

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// A Table is what is known of one proxy.
type Table struct {
	Routes []Route
	// Partial is set if the proxy may have other sites, whose names or files were not understood.
	Partial bool
	// Skipped names an included file or directory that was not read, and seldom holds a site. It is not sanitised.
	Skipped string
	// Ports are those on which nginx is configured to listen.
	Ports []uint16
}

// The reasons why a proxy has no table.
var (
	ErrTooLarge = errors.New("its configuration is too large")
	ErrNotFound = errors.New("its configuration is not in a usual place")
	ErrSyntax   = errors.New("its configuration was not understood")
)

// Includes and lists of names multiply, so the work is limited as well as the input.
const (
	mostRules     = 50_000
	mostSteps     = 2_000_000
	mostUpstreams = 32
	deepest       = 64
)

// A target is where a rule sends requests.
type target struct {
	action       Action
	upstreams    []Upstream
	inLabels     bool
	conflict     *Conflict
	middlewares  []string
	router       Router
	file, edited File
	resolvedOnce bool
	usesGroup    bool
	origin       OriginRequest
	login        Upstream
}

func (t target) equal(other target) bool {
	return t.action == other.action && slices.Equal(t.upstreams, other.upstreams)
}

// forwardTo is unknown unless every address is understood.
func forwardTo(addresses ...string) target {
	if len(addresses) == 0 || len(addresses) > mostUpstreams {
		return target{action: Unknown}
	}
	t := target{action: Forward}
	for _, address := range addresses {
		u, ok := parseUpstream(address)
		if !ok {
			return target{action: Unknown}
		}
		t.upstreams = append(t.upstreams, u)
	}
	return t
}

// A builder collects the rules of a proxy.
type builder struct {
	rules map[Site]target
	// conditional holds the rules that apply to an unknown part of a host's requests, by its root.
	conditional map[Site]target
	partial     bool
	skipped     string
	ports       []uint16
	steps       int

	// restricted holds the rules that apply only to some client addresses, until all others are known.
	restricted map[Site]target
	// ignored holds the rules that came too late for their site.
	ignored map[Site][]target
}

func newBuilder() *builder {
	return &builder{rules: map[Site]target{}, conditional: map[Site]target{}, ignored: map[Site][]target{}}
}

// spend reports whether more work may be done.
func (b *builder) spend(steps int) bool {
	b.steps += steps
	return b.steps <= mostSteps && len(b.rules)+len(b.conditional) <= mostRules
}

// tokensOf exhausts the budget if the file was too large to be filtered.
func (b *builder) tokensOf(e *entry) []string {
	if e.size > largestFile {
		b.steps = mostSteps + 1
	}
	return e.tokens
}

// costOf returns the steps that reading texts takes.
func costOf(texts []string) (steps int) {
	const bytesPerStep = 8
	for _, text := range texts {
		steps += 1 + len(text)/bytesPerStep
	}
	return steps
}

// Root returns the site with all its paths.
func (s Site) Root() Site { return Site{Scheme: s.Scheme, Host: s.Host, Port: s.Port, Path: "/"} }

// add makes a site unknown if its rules disagree.
func (b *builder) add(site Site, t target, conditional bool) {
	rules := b.rules
	if conditional {
		rules, site = b.conditional, site.Root()
	}
	switch earlier, known := rules[site]; {
	case conditional && (t.action == respond || t.action == Serve):
	case site.Port == 0 || len(site.Host) > longestName || !hostShape.MatchString(site.Host) || !pathShape.MatchString(site.Path):
		b.partial = b.partial || t.action != respond
	case known && !earlier.equal(t):
		rules[site] = target{action: Unknown}
	default:
		rules[site] = t
	}
}

// ignore notes a rule that an earlier one hides, if that has the same site and another target.
func (b *builder) ignore(site Site, t target) {
	const mostIgnored = 3
	winner, isKnown := b.rules[site]
	if isKnown && t.action == Forward && !winner.equal(t) && len(b.ignored[site]) < mostIgnored && !slices.ContainsFunc(b.ignored[site], t.equal) {
		b.ignored[site] = append(b.ignored[site], t)
	}
}

// hidden reports whether the rules so far take all requests of a site.
func (b *builder) hidden(site Site) bool {
	if _, taken := b.rules[site]; taken {
		return true
	}
	_, domain, _ := strings.Cut(site.Host, ".")
	for _, host := range []string{site.Host, "*." + domain, anyHost} {
		for end := range min(len(site.Path), longestName) {
			if _, taken := b.rules[Site{Scheme: site.Scheme, Host: host, Port: site.Port, Path: site.Path[:end+1]}]; taken {
				return true
			}
		}
	}
	return false
}

func (b *builder) table() (Table, error) {
	if !b.spend(0) {
		return Table{}, ErrTooLarge
	}
	for root := range b.conditional {
		if t, known := b.rules[root]; !known || t.action == respond {
			b.rules[root] = target{action: Unknown}
		}
	}
	table := Table{Partial: b.partial, Skipped: b.skipped, Ports: b.ports}
	for site, t := range b.rules {
		if t.action == respond && b.interrupts(site) {
			t.action = Unknown
		}
		if t.action == respond || b.isRedundant(site, t) {
			continue
		}
		other, hasOther := b.conditional[site.Root()]
		route := Route{Site: site, Action: t.action, Upstreams: slices.Clone(t.upstreams), Origin: InFile, Exceptions: hasOther && !other.equal(t)}
		route.Conflict, route.Middlewares, route.Router, route.File = t.conflict, t.middlewares, t.router, t.file
		route.Edited = t.edited
		for _, lost := range b.ignored[site] {
			route.Ignored = append(route.Ignored, IgnoredRule{lost.upstreams, lost.file, lost.router})
		}
		route.ResolvedOnce, route.OriginRequest, route.PlainHTTP = t.resolvedOnce, t.origin, b.plainHTTP(site)
		route.Login = t.login
		if t.inLabels {
			route.Origin = InLabels
		}
		table.Routes = append(table.Routes, route)
	}
	slices.SortFunc(table.Routes, func(a, b Route) int {
		order := cmp.Or(cmp.Compare(a.Host, b.Host), cmp.Compare(a.Path, b.Path), cmp.Compare(b.Scheme, a.Scheme), cmp.Compare(a.Port, b.Port))
		if a.Exact {
			return cmp.Or(order, 1)
		}
		return cmp.Or(order, -1)
	})
	return table, nil
}

func (b *builder) plainHTTP(site Site) PlainHTTP {
	site.Scheme, site.Port = HTTP, HTTP.Port()
	switch twin, hasTwin := b.rules[site]; {
	case !hasTwin && !b.partial:
		return NoPlainRule
	case twin.action == respond:
		return FixedResponse
	}
	return 0
}

// interrupts reports whether a site would otherwise seem to lead to the upstream of a wildcard or a
// shorter path. A start page and files such as robots.txt do belong to that application.
func (b *builder) interrupts(site Site) bool {
	wider := site.Root()
	if site == wider {
		for domain := site.Host; domain != ""; {
			_, domain, _ = strings.Cut(domain, ".")
			if wider.Host = "*." + domain; b.rules[wider].action == Forward {
				return true
			}
		}
	}
	for end := 1; end < len(site.Path) && !strings.Contains(site.Path, "."); end++ {
		if wider.Path = site.Path[:end]; b.rules[wider].action == Forward {
			return true
		}
	}
	return false
}

// isRedundant is true of default pages, of files below another route's root, and of the plain twin
// of an HTTPS site, which often redirects under a condition that the filters do not send.
func (b *builder) isRedundant(site Site, t target) bool {
	isDefault := site.Host == anyHost || strings.HasPrefix(site.Host, "localhost")
	if isDefault && t.action != Forward || t.action == Serve && strings.HasPrefix(site.Path, "/.well-known") {
		return true
	}
	if t.action == Serve && site != site.Root() && b.rules[site.Root()].action == Serve {
		return true
	}
	twin := site
	twin.Scheme, twin.Port = HTTPS, HTTPS.Port()
	secure, hasTwin := b.rules[twin]
	return hasTwin && site.Port == HTTP.Port() && (secure.equal(t) || t.action != Forward)
}

// datedBy gives each route the time of the file that defines it, if it has one.
func (t Table) datedBy(root Root, fileOf func(Route) string) Table {
	for i, r := range t.Routes {
		if name := fileOf(r); name != "" && root.file(name) != nil {
			t.Routes[i].Edited = File{name, root.file(name).modified}
		}
	}
	return t
}
