package allowlist

// The filters of routepatterns.go for BusyBox's grep, which reads line by line and cannot step over
// a comment or a string. A value is therefore printed only where its key begins a line or a JSON
// member, and only if it has the expected shape. This file is data only.

const (
	plainWord  = `[A-Za-z0-9_-]+`
	plainHost  = `[A-Za-z0-9_.*-]+`
	plainQuote = `["']?`
	plainFiles = `[A-Za-z0-9_./-]+`

	// plainPath is routePath.
	plainPath = `/([A-Za-z._][a-z._-]{0,23}([0-9]{1,2}[a-z]{0,5})?` +
		`(/(api|v[0-9]|wss?|websockets?|socket|auth|hub|health|metrics|app|ui|web)){0,2}/?)?`
)

const (
	// Only digits or a variable may follow the colon, so user:password is no address.
	nginxReference = `(\$\w+|\$\{\w+\})`
	nginxAddress   = `(([a-z]+|` + nginxReference + `)://)?([A-Za-z0-9_.-]|` + nginxReference + `)+` +
		`(:([0-9]|` + nginxReference + `)+)?`
	nginxPassKeyword = `(proxy|grpc|fastcgi|uwsgi)_pass`

	nginxNames     = `server_name(\s+` + plainQuote + plainHost + plainQuote + `)+`
	nginxBlockHead = `(http|server|upstream\s+` + plainHost +
		`|location\s*(=|\^~)?\s*` + plainQuote + `(` + plainPath + `|@` + plainWord + `)` + plainQuote + `)`

	nginxWholeDirective = nginxBlockHead + `\s*\{` +
		`|(` + nginxNames + `|ssl\s+on` +
		`|listen\s+[][0-9a-f.:*]+(\s+(ssl|http2|quic|default\w*|reuseport|deferred|proxy_protocol|\w+=(on|off|[0-9]+)))*` +
		`|server\s+(` + plainHost + `:[0-9]+|[0-9.]+)(\s+(backup|down|resolve|\w+=[0-9]+s?))*` +
		`|include\s+` + plainQuote + `[][A-Za-z0-9_./*?-]+` + plainQuote +
		`|(` + nginxPassKeyword + `|set\s+\$(server|port|forward_scheme|backend|upstream(_app|_port|_proto)?))\s+` +
		plainQuote + nginxAddress + `/?` + plainQuote + `)\s*;`

	nginxDirectiveStart = nginxPassKeyword + `\s+` + plainQuote + `(` + nginxAddress + `/|unix:)` +
		`|` + nginxNames + `(\s|$)|` + nginxBlockHead + `\s*$` +
		`|set\s+\$\w+|` + nginxKeyword
	nginxKeyword = `(http|server|server_name|upstream|listen|location|include|if|root|alias|return|internal|set|` +
		`set_by_lua(_block|_file)?|try_files|rewrite(\s+\^?/?(\(?\.\*\)?\$?)?\s+https?)?|` + nginxPassKeyword + `)\b`
)

// nginxFragments matches the known directives with which a line begins. Of the rest it matches only
// keywords, and the punctuation by which the client follows blocks, strings and comments.
const nginxFragments = `^(\s*(` + nginxWholeDirective + `|\}))+(\s*(` + nginxDirectiveStart + `))?` +
	`|^\s*(` + nginxDirectiveStart + `)` +
	`|[}{;](\s*` + nginxKeyword + `)?|(^|\s|[}{;])#|\\?["']|\\\\|\$\{|\s@`

const (
	caddyHost     = `"(localhost|[A-Za-z0-9_*-]+\.` + plainHost + `)"`
	caddyAddress  = `"[][A-Za-z0-9_.:-]*:[0-9]+"`
	caddyPathItem = `"(` + plainPath + `)?\*?"`
)

// caddyFragments matches listed members, and the punctuation of all others.
const caddyFragments = `([][}{:"]|\\["\\]` +
	`|"(host|skip)":\[` + caddyHost + `(,` + caddyHost + `)*\]` +
	`|"listen":\[` + caddyAddress + `(,` + caddyAddress + `)*\]` +
	`|"path":\[` + caddyPathItem + `(,` + caddyPathItem + `)*\]` +
	`|"dial":` + caddyAddress + `|"handler":"[a-z_]+"|"protocol":"fastcgi"` +
	`|"https?_port":[0-9]+|"(disable|terminal)":true` +
	`|"(apps|http|servers|routes|match|handle|upstreams|transport|tls|handle_response|rewrite|` +
	`host|remote_ip|client_ip|automatic_https|tls_connection_policies)":)+`

const (
	matcherQuote = "(`|\\\\?\")"
	matcherHost  = matcherQuote + plainHost + matcherQuote

	// plainRule stops before the first matcher that could hold a secret.
	plainRule = `(( |\\n)*(Host\( *` + matcherHost + `( *, *` + matcherHost + `)* *\)` +
		`|ClientIP\(` + matcherQuote + `[0-9]+(\.[0-9]+){3}(/[0-9]+)?` + matcherQuote + `\)` +
		`|Path(Prefix)?\(` + matcherQuote + plainPath + matcherQuote + `\)|&&|\\u0026|\|\||[()!]))*`
	plainURL      = `(https?|h2c)://` + plainHost + `(:[0-9]+)?`
	plainListener = `[][0-9.:]*:[0-9]+(/tcp|/udp)?`
	plainItem     = plainQuote + plainWord + `(@[a-z]+)?` + plainQuote
	yamlLineEnd   = `(\s+#|\s*$)`
)

// traefikSections tells Traefik's YAML files from those of other programs.
const traefikSections = `^ *(routers|loadBalancer|middlewares|entryPoints):`

// traefikFragments matches a service or a list item only up to the indentation that it has in a
// router. Custom headers and the options of plugins are indented further.
const traefikFragments = `^ *(\{\{|&&|\|\||<<|- ` +
	`|rule: *` + plainQuote + plainRule +
	`|(entryPoints|middlewares): *(\[([ ,]*` + plainItem + `)*[ ,]*\]|` + plainItem + yamlLineEnd + `)` +
	`|- +url: *` + plainQuote + `(` + plainURL + `(["'/]|` + yamlLineEnd + `))?` +
	`|address: *` + plainQuote + plainListener +
	`|(directory|filename): *` + plainQuote + plainFiles + plainQuote + yamlLineEnd +
	`|(tls|asDefault|exposedByDefault|priority): *` + plainQuote + `(true|false|-?[0-9]+)` +
	`|(service|entryPoints|middlewares|constraints|defaultRule):` +
	`|` + plainQuote + plainHost + plainQuote + `:( *(\{ *\}|[{&*])|` + yamlLineEnd + `))` +
	`|^ {4,9}(service:|-) +` + plainItem + yamlLineEnd

// containerFragments is containerConfigLexer without the domains in variables. Only a string's opening
// quote can follow a bracket or a comma and precede a word.
const containerFragments = `[[{,]"(traefik\.(http\.routers\.` + plainWord + `\.rule":"` + plainRule +
	`|(enable|http\.routers\.` + plainWord + `\.(service|entrypoints|middlewares|tls|priority)` +
	`|http\.services\.` + plainWord + `\.loadbalancer\.server\.(port|scheme))":"([A-Za-z0-9_@, -]+")?` +
	`|http\.services\.` + plainWord + `\.loadbalancer\.server\.url":"(` + plainURL + `["/])?` +
	`|(http\.(routers\.` + plainWord + `\.tls|services\.` + plainWord +
	`|middlewares\.` + plainWord + `\.redirectscheme)|tcp|udp)\.)` +
	`|(--|TRAEFIK_)(entrypoints[._]` + plainWord + `[._](address=` + plainListener +
	`|(http[._](tls|redirections)|asDefault)(=false)?)` +
	`|(providers[._]file[._](directory|filename)|configFile)=` + plainFiles + `"` +
	`|providers[._](docker([._](exposedByDefault|constraints|defaultRule))?|swarm|http)(=false)?)` +
	`|org\.opencontainers\.image\.version":"[A-Za-z0-9_.+-]{1,40}"` +
	`|Hostname":"[A-Za-z0-9_.-]*|Aliases":\[("` + plainHost + `",)*"` + plainHost + `)`
