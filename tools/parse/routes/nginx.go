package routes

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// Nginx returns the routes of nginx, OpenResty, Nginx Proxy Manager or SWAG. own is its container, or
// the zero value.
func Nginx(root Root, own Container) (Table, error) {
	n := nginx{
		builder: newBuilder(), domain: own.domain,
		groups: map[string][]string{}, secure: map[listener]bool{}, taken: map[serverKey]bool{},
	}
	main, err := loadNginx(root, n.builder)
	if err != nil {
		return Table{}, err
	}
	http := named(main, "http")
	if len(http) != 1 {
		return Table{Partial: true}, nil
	}
	n.lacksGroups = has(http[0].block, "include")
	n.partial = n.lacksGroups
	for _, group := range named(http[0].block, "upstream") {
		members := []string{}
		for _, server := range named(group.block, "server") {
			members = append(members, server.arg(0))
		}
		n.groups[strings.ToLower(group.arg(0))] = members
	}
	n.groupsEdited = newestFile(File{}, named(http[0].block, "upstream"))
	servers := named(http[0].block, "server")
	for _, server := range servers {
		for _, d := range named(server.block, "listen") {
			if slices.Contains(d.args, "ssl") {
				n.secure[listenerOf(d)] = true // for every server on that socket
			}
		}
	}
	for _, server := range servers {
		n.addServer(server.block, server.file)
	}
	return n.table()
}

type nginx struct {
	*builder
	domain string
	groups map[string][]string
	secure map[listener]bool
	taken  map[serverKey]bool
	// lacksGroups is set if a file that may define upstream groups was not read.
	lacksGroups bool
	// groupsEdited is the newest file with an upstream group.
	groupsEdited File
}

type listener struct {
	address string
	port    uint16
}

type serverKey struct {
	listener
	name string
}

func named(block []directive, name string) (found []directive) {
	for _, d := range block {
		if d.name == name {
			found = append(found, d)
		}
	}
	return found
}

func has(block []directive, names ...string) bool {
	return slices.ContainsFunc(block, func(d directive) bool { return slices.Contains(names, d.name) })
}

func listenerOf(d directive) listener {
	text := d.arg(0)
	if _, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
		text += ":80"
	}
	address := text[:max(0, strings.LastIndexByte(text, ':'))]
	if address == "*" || address == "0.0.0.0" {
		address = ""
	}
	return listener{address, portOf(text)}
}

func (n *nginx) addServer(block []directive, file File) {
	listens := named(block, "listen")
	hasUnread := has(block, "include")
	if len(listens) == 0 && !hasUnread {
		listens = []directive{{args: []string{"80"}}}
	}
	// A socket file, like any other listener that the filter cuts short, has no port. Beside one that
	// has, it hides no site, and an unread file seldom does once the server has its names.
	if known := slices.DeleteFunc(slices.Clone(listens), func(d directive) bool { return listenerOf(d).port == 0 }); len(known) > 0 {
		listens, hasUnread = known, hasUnread && !has(block, "server_name")
	} else if !hasUnread && !has(block, "server_name") {
		return
	}
	n.partial = n.partial || hasUnread
	for _, d := range named(block, "include") {
		n.skipped = cmp.Or(n.skipped, d.arg(0))
	}
	edited := newestFile(file, block)
	names, locations, sslOn := n.serverNames(block), n.serverLocations(block), has(block, "ssl")
	for _, d := range listens {
		if slices.Contains(d.args, "quic") {
			continue
		}
		l, scheme := listenerOf(d), HTTP
		n.ports = append(n.ports, l.port)
		if n.secure[l] || sslOn {
			scheme = HTTPS
		}
		for _, name := range names {
			if !n.spend(1 + len(locations)) {
				return
			}
			key := serverKey{l, name}
			for _, at := range locations {
				if at.file, at.edited = file, edited; at.usesGroup && n.groupsEdited.Modified > edited.Modified {
					at.edited = n.groupsEdited
				}
				site := Site{Scheme: scheme, Host: name, Port: l.port, Path: at.path, Exact: at.exact}
				if n.taken[key] { // nginx ignores a later server of that name
					n.ignore(site, at.target)
				} else {
					n.add(site, at.target, at.path == "")
				}
			}
			n.taken[key] = true
		}
	}
}

func (n *nginx) serverNames(block []directive) (names []string) {
	directives := named(block, "server_name")
	if len(directives) == 0 {
		return []string{anyHost}
	}
	for _, d := range directives {
		n.partial = n.partial || !d.whole
		for _, name := range d.args {
			switch name = strings.ToLower(name); {
			case strings.HasPrefix(name, "nginxproxymanager") && !strings.Contains(name, "."): // its own interface
			case name == "_":
				names = append(names, cmp.Or(n.domain, anyHost))
			case strings.HasPrefix(name, "."):
				names = append(names, name[1:], "*"+name)
			case strings.HasSuffix(name, ".*") && n.domain != "":
				names = append(names, strings.TrimSuffix(name, "*")+n.domain)
			default:
				names = append(names, name)
			}
		}
	}
	return names
}

// A location has no path if the filter did not send it.
type location struct {
	path  string
	exact bool
	target
}

// An nginxServer holds what the locations of a server share.
type nginxServer struct {
	*nginx
	variables map[string]string
	fallbacks map[string][]directive // named locations
	hasRoot   bool
}

func (n *nginx) serverLocations(block []directive) []location {
	if has(block, "return", "rewrite") {
		return []location{{path: "/", target: target{action: respond}}}
	}
	s := nginxServer{n, assignments(block), map[string][]directive{}, has(block, "root")}
	for _, d := range named(block, "location") {
		if strings.HasPrefix(d.arg(0), "@") {
			s.fallbacks[d.arg(0)] = d.block
		}
	}
	all := s.locations(block, true)
	hasDefault := slices.ContainsFunc(all, func(l location) bool { return l.path == "/" && !l.exact })
	if !hasDefault && (s.hasRoot || has(block, "include")) {
		all = append(all, location{path: "/", target: s.targetOf(block, true)})
	}
	return all
}

func (s nginxServer) locations(block []directive, parentKnown bool) (all []location) {
	for _, d := range named(block, "location") {
		if strings.HasPrefix(d.arg(0), "@") || has(d.block, "internal") {
			continue
		}
		l := location{target: s.targetOf(d.block, true)}
		if parentKnown {
			l.path, l.exact = strings.Trim(d.arg(0), `=^~"'`), strings.HasPrefix(d.arg(0), "=")
		}
		all = append(append(all, l), s.locations(d.block, l.path != "")...)
	}
	return all
}

var passDirectives = []string{"proxy_pass", "grpc_pass", "fastcgi_pass", "uwsgi_pass"}

func (s nginxServer) targetOf(block []directive, mayFallBack bool) target {
	if !s.spend(len(block)) || has(block, "return", "rewrite") {
		return target{action: respond}
	}
	t := target{action: Unknown}
	pass := slices.IndexFunc(block, func(d directive) bool { return slices.Contains(passDirectives, d.name) })
	fallback := slices.IndexFunc(block, func(d directive) bool { return strings.HasPrefix(d.name, "@") })
	own := assignments(block)
	switch {
	case pass >= 0:
		t = s.passTarget(block[pass], own)
		t.resolvedOnce = !nginxVariable.MatchString(block[pass].arg(0))
	case fallback >= 0 && mayFallBack:
		t = s.targetOf(s.fallbacks[block[fallback].name], false)
	case has(block, "include"):
	case s.hasRoot || has(block, "root", "alias"):
		t.action = Serve
	default:
		t.action = respond
	}
	for _, branch := range named(block, "if") {
		for _, d := range branch.block {
			if slices.Contains(passDirectives, d.name) && !s.passTarget(d, own).equal(t) {
				return target{action: Unknown}
			}
		}
	}
	return t
}

// unknownValue is part of no address.
const unknownValue = "?"

// otherVariables stands for those that a block does not set by name.
const otherVariables = "*"

func assignments(block []directive) map[string]string {
	values := map[string]string{}
	for _, d := range block {
		switch d.name {
		case "set":
			values[d.arg(0)] = cmp.Or(d.arg(1), unknownValue)
		case "set_by_lua", "set_by_lua_block", "set_by_lua_file":
			values = map[string]string{otherVariables: unknownValue} // which one it sets is not sent
		case "if":
			conditional := assignments(d.block)
			if conditional[otherVariables] != "" {
				values = map[string]string{}
			}
			for name := range conditional {
				values[name] = unknownValue
			}
		}
	}
	return values
}

var nginxVariable = regexp.MustCompile(`\$\w+|\$\{\w+\}`)

func (s nginxServer) passTarget(d directive, own map[string]string) target {
	address := d.arg(0)
	if d.name == "fastcgi_pass" && address == "unix:" {
		return target{action: Serve}
	}
	if len(address) > longestName {
		return target{action: Unknown}
	}
	address = nginxVariable.ReplaceAllStringFunc(address, func(reference string) string {
		name := strings.Trim(reference, "${}")
		if name == "request_uri" || name == "uri" {
			return "/"
		}
		value := cmp.Or(own["$"+name], own[otherVariables], s.variables["$"+name], unknownValue)
		return value[:min(len(value), longestName+1)]
	})
	scheme := ""
	if before, after, ok := strings.Cut(address, "://"); ok {
		scheme, address = before+"://", after
	}
	address, _, _ = strings.Cut(address, "/")
	members, isGroup := s.groups[strings.ToLower(address)]
	_, notAnAddress := netip.ParseAddr(address)
	if mayBeGroup := s.lacksGroups && notAnAddress != nil && portOf(address) == 0; !isGroup && !mayBeGroup {
		return forwardTo(scheme + address)
	}
	var addresses []string
	for _, member := range members[:min(len(members), mostUpstreams+1)] {
		if portOf(member) == 0 {
			member += ":80" // also for HTTPS
		}
		addresses = append(addresses, scheme+member)
	}
	t := forwardTo(addresses...)
	t.usesGroup = true
	return t
}
