package routes

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Traefik returns the routes of Traefik's file and Docker providers. own is its container, or the zero
// value. A stopped container keeps its routes, although Traefik withdraws them.
func Traefik(root Root, own Container, containers []Container) (Table, error) {
	if root.exceeds(TraefikFilter, largestSkipped) {
		return Table{}, ErrTooLarge
	}
	t := traefik{builder: newBuilder(), own: own, services: map[string]target{}, redirects: map[string]bool{}}
	static := t.staticSettings(root, own)
	if static == nil {
		return Table{}, ErrNotFound
	}
	t.partial = static.get("providers").isFlow()
	t.readEntryPoints(static.get("entrypoints"))
	for _, name := range static.get("providers").keys() {
		switch options := static.get("providers", name); {
		case options.isOff():
		case name == "file":
			t.readFiles(root, options)
		case name == "docker" && options.get("constraints") == nil && !options.isFlow():
			for _, c := range containers {
				t.readLabels(c, options)
			}
		default:
			t.partial = true
		}
	}
	t.markConflicts()
	slices.SortStableFunc(t.routers, func(a, b router) int { return cmp.Compare(b.priority, a.priority) })
	t.priorities, t.gaps = map[Site]int{}, map[Site][]Site{}
	for _, r := range t.routers {
		t.addRouter(r)
	}
	t.addRestricted()
	t.closeGaps()
	table, err := t.table()
	return table.datedBy(root, func(r Route) string { return r.Router.File }), err
}

// staticSettings returns the first of a file, the arguments and the environment, as Traefik does.
func (t *traefik) staticSettings(root Root, own Container) *settings {
	var names []string
	if name := own.arguments.get("configfile").text(); name != "" {
		names = []string{name}
	} else {
		for _, base := range []string{"/etc/traefik/traefik", "/traefik"} {
			names = append(names, base+".toml", base+".yaml", base+".yml")
		}
	}
	for _, name := range names {
		if e := root.file(name); e != nil && !e.isDir {
			return parseSettings(name, t.tokensOf(e))
		}
	}
	for _, s := range []*settings{&own.arguments, &own.environment} {
		if s.get("providers") != nil {
			return s
		}
	}
	return nil
}

type traefik struct {
	*builder
	own         Container
	entryPoints map[string]entryPoint
	defaults    []string // the entry points of a router that names none
	routers     []router
	services    map[string]target // by name@provider
	redirects   map[string]bool   // middlewares, by name@provider
	priorities  map[Site]int
	// gaps are the paths that a rule excludes and no later one has taken, by their root.
	gaps map[Site][]Site
}

type entryPoint struct {
	port           uint16
	tls, redirects bool
}

type router struct {
	*settings
	provider, service, rule string
	priority                int
	name                    string
	// container has the router in its labels, and is ready.
	container  string
	conflict   *Conflict
	definition Router
}

func (t *traefik) readEntryPoints(all *settings) {
	t.entryPoints = map[string]entryPoint{}
	if all == nil {
		t.entryPoints["http"] = entryPoint{port: HTTP.Port()}
	}
	for _, name := range all.keys() {
		e := all.get(name)
		address, protocol, _ := strings.Cut(e.get("address").text(), "/")
		if protocol == "udp" {
			continue
		}
		if e.get("http").isFlow() {
			address = unknownValue // it may have TLS, or redirect
		}
		t.entryPoints[name] = entryPoint{portOf(address), e.get("http", "tls").isOn(), e.get("http", "redirections") != nil}
		if e.get("asdefault").isOn() {
			t.defaults = append(t.defaults, name)
		}
	}
	if t.defaults == nil {
		t.defaults = slices.DeleteFunc(slices.Sorted(maps.Keys(t.entryPoints)), func(name string) bool { return name == "traefik" })
	}
}

// readFiles marks the table as partial if the file provider has a subdirectory without entries. The
// commands list an unusual directory without entering it, so it cannot be told from an empty one.
func (t *traefik) readFiles(root Root, options *settings) {
	location := cmp.Or(options.get("directory").text(), options.get("filename").text(), unknownValue)
	start, e := root.resolve(location)
	if e == nil {
		t.partial = true
		return
	}
	for pending := []string{start}; len(pending) > 0; pending = pending[1:] {
		name := pending[0]
		pending = append(pending, root.children[name]...)
		mayBeUnsearched := name != start && root.entries[name].isDir && len(root.children[name]) == 0
		t.partial = t.partial || mayBeUnsearched
		if !slices.Contains([]string{".yml", ".yaml", ".toml"}, path.Ext(name)) {
			continue
		}
		var file *settings
		if e := root.file(name); e != nil && t.spend(0) && t.spend(costOf(t.tokensOf(e))) {
			file = parseSettings(name, t.own.withVariables(e.tokens, traefikVariable))
		}
		t.partial = t.partial || file == nil || file.get("http").isFlow()
		services := file.get("http", "services")
		for _, service := range services.keys() {
			to := forwardTo(services.get(service, "loadbalancer", "servers", "url").all()...)
			if earlier, known := t.services[service+"@file"]; known && !earlier.equal(to) {
				to = target{action: Unknown}
			}
			t.services[service+"@file"] = to
		}
		t.readRouters(file.get("http"), router{provider: "file", definition: Router{File: name}})
	}
}

func (t *traefik) readLabels(c Container, options *settings) {
	t.partial = t.partial || !c.recorded
	if enable := c.labels.get("enable"); !c.recorded || enable.isOff() || enable == nil && options.get("exposedbydefault").isOff() {
		return
	}
	services := c.labels.get("http", "services")
	names := services.keys()
	if len(names) == 0 {
		names = []string{strings.ToLower(c.defaultName())}
	}
	for _, name := range names {
		to := labelledTarget(c, services.get(name, "loadbalancer", "server"))
		if replicas, known := t.services[name+"@docker"]; known {
			to.upstreams = slices.Concat(replicas.upstreams, to.upstreams)
			if replicas.action != Forward || to.action != Forward || len(to.upstreams) > mostUpstreams {
				to = target{action: Unknown}
			}
		}
		t.services[name+"@docker"] = to
	}
	implied := ""
	if len(names) == 1 {
		implied = names[0]
	}
	http, template := c.labels.get("http"), options.get("defaultrule")
	isWeb := http != nil || c.Port != 0 && c.labels.get("tcp") == nil && c.labels.get("udp") == nil
	if template != nil && isWeb && implied != "" && http.get("routers") == nil {
		rule := c.expand(template.text())
		t.routers = append(t.routers, router{provider: "docker", service: implied, rule: rule, priority: len(rule), definition: Router{Container: c.Name}})
	}
	defaults := router{provider: "docker", service: implied, rule: c.expand(template.text()), definition: Router{Container: c.Name}}
	if c.Ready {
		defaults.container = c.Name
	}
	t.readRouters(http, defaults)
}

func labelledTarget(c Container, server *settings) target {
	if url := server.get("url"); url != nil {
		return forwardTo(url.text())
	}
	port := strconv.Itoa(int(c.Port))
	if label := server.get("port"); label != nil {
		port = label.text()
	}
	return forwardTo(cmp.Or(server.get("scheme").text(), "http") + "://" + c.Name + ":" + port)
}

func (t *traefik) readRouters(http *settings, defaults router) {
	for _, name := range http.get("middlewares").keys() {
		t.redirects[qualify(name, defaults.provider)] = http.get("middlewares", name, "redirectscheme") != nil
	}
	for _, name := range http.get("routers").keys() {
		r := defaults
		r.name, r.definition.Name, r.settings = name, name, http.get("routers", name)
		if rule := r.get("rule"); rule != nil {
			r.rule = rule.text()
		}
		if service := r.get("service"); service != nil {
			r.service = strings.ToLower(service.text())
		}
		r.definition.HasOldSyntax = listMatcher.MatchString(r.rule)
		explicit, _ := strconv.Atoi(r.get("priority").text()) // 0 selects the default
		r.priority = cmp.Or(explicit, len(r.rule))
		t.routers = append(t.routers, r)
	}
}

func qualify(name, provider string) string {
	if strings.Contains(name, "@") {
		return name
	}
	return name + "@" + provider
}

func (t *traefik) addRouter(r router) {
	names := r.get("entrypoints").names()
	if r.get("entrypoints") == nil {
		names = t.defaults
	}
	if len(names) == 0 || r.get("<<") != nil {
		t.partial = true
		return
	}
	scopes := t.ruleScopes(r.rule)
	middlewares := r.get("middlewares").names()
	redirects := slices.ContainsFunc(middlewares, func(name string) bool { return t.redirects[qualify(name, r.provider)] })
	for _, name := range names {
		if !t.spend(1 + len(scopes)) {
			return
		}
		e, scheme, to := t.entryPoints[name], HTTP, t.targetOf(r)
		to.inLabels, to.middlewares, to.router = r.provider == "docker", middlewares, r.definition
		if e.tls || r.get("tls").isOn() {
			scheme = HTTPS
		}
		if scheme == HTTP && redirects {
			to = target{action: respond}
		}
		// A router on every entry point also answers TLS on port 80, and plain HTTP on 443.
		isCrossed := len(names) > 1 && (e.port == HTTP.Port() || e.port == HTTPS.Port()) && e.port != scheme.Port()
		if e.redirects || isCrossed {
			continue
		}
		for _, s := range scopes {
			t.addScope(s, s.site(scheme, e.port), to, r.priority)
		}
	}
}

// addRule must be called in order of falling priority.
func (t *traefik) addRule(site Site, to target, conditional bool, priority int) {
	switch {
	case conditional:
		t.partial = t.partial || site.Host == anyHost && to.action != respond
		t.add(site, to, true)
	case !t.hidden(site) || t.priorities[site] == priority:
		t.priorities[site] = priority
		t.add(site, to, false)
	default:
		t.ignore(site, to)
	}
}

func (t *traefik) targetOf(r router) target {
	switch to, known := t.services[qualify(r.service, r.provider)]; {
	case r.conflict != nil:
		return target{action: Unknown, conflict: r.conflict}
	case known:
		return to
	case r.service == "noop@internal":
		return target{action: respond}
	case strings.HasSuffix(r.service, "@internal"):
		return target{action: Serve}
	}
	return target{action: Unknown}
}
