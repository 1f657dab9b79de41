package allowlist

// Patterns for the routes of reverse proxies. Like allowlist.go, this file is data only.
//
// Each filter is a lexer for grep -zoP, which sees a file as one line. It is a list of rules, which
// grep tries in order. Some print a token, and the others step over everything else, so nothing in a
// comment or a string is taken for a token. A value of an unexpected shape leaves only its keyword,
// which the client reports as unknown. Sets of braces are written }{, because find would replace the
// reverse.
//
// Whatever is intricate belongs in the definitions that follow the rules. A rule may call them only
// in a condition, before \K, or to step over text, so a reviewer need not read them.

// discard ends an alternative whose match is not printed.
const discard = `(*SKIP)(*F)`

// oversized steps over a file of more than 1 MiB, on which the other alternatives could exhaust grep.
const oversized = `\A(?s:(?:.{32768}){32}.++)` + discard

// routePath matches a first segment of up to 24 letters, and after it only common words.
const routePath = `/(?:[A-Za-z._][a-z._-]{0,23}(?:[0-9]{1,2}[a-z]{0,5})?` +
	`(?:/(?:api|v[0-9]|wss?|websockets?|socket|auth|hub|health|metrics|app|ui|web)){0,2}/?)?`

const (
	siteName     = `[\w.*-]++`
	hostAndPort  = `[\w.:\[\]-]++`
	doubleQuoted = `"(?:[^"\\]++|\\[\s\S])*+"`
	singleQuoted = `'(?:[^'\\]++|\\[\s\S])*+'`
	anyQuote     = `["']?+`
)

const (
	// If a token ends inside a string of one plain word, the rest is stepped over like a word without quotes.
	nginxQuote    = `(?:(?=(?&one_word))["'])?+`
	nginxPass     = `(?:proxy|grpc|fastcgi|uwsgi)_pass`
	nginxUpstream = `(?!(?&user))(?:[$}{\w]+://)?+(?:\$\{\w+\}|[\w$.:\[\]-])++` + anyQuote
)

const nginxFilter = oversized +
	`|\A(?!(?&nginx_file))[\s\S]++` + discard +
	`|\G(?<=set_by_lua_block)(?&words)(?&lua)` + discard +
	`|\G(?<=[^}{;])(?&words)` + discard + // the rest of a directive
	`|(?:\s++|#.*+)` + discard +
	`|set_by_lua(?:_block|_file)?(?=\s)` +
	`|\w+_by_lua_block\b(?&words)?(?&lua)` + discard +
	`|(?:map|geo|split_clients)\b(?&words)?(?&block)` + discard +
	`|[}{]` +
	`|server_name(?=\s)(?:\s+` + nginxQuote + siteName + anyQuote + `(?=[\s;]))*+(?:\s*;)?` +
	`|listen\s+[\w.:\[\]*]++(?:\s+(?:ssl|http2|quic|default\w*|reuseport|deferred|` +
	`proxy_protocol|\w+=(?:on|off|[0-9]+)))*+\s*;|ssl\s+on\b` +
	`|location\s*(?:(?:=|\^~)\s*)?` + nginxQuote + `(?:` + routePath + `|@[\w-]+)` + anyQuote + `(?=\s*\{)` +
	`|try_files(?&files)\K@[\w-]+` + anyQuote +
	`|upstream\s+[\w.-]+` +
	`|server\s[^;{]*\sdown\b` + discard + `|server\s+` + hostAndPort + `(?=[\s;])` +
	`|` + nginxPass + `\s+` + nginxQuote + nginxUpstream +
	// A variable has a value only if Nginx Proxy Manager defines it, or an upstream's address uses it.
	`|set\s+\$(?:server|port|forward_scheme)\s+` + nginxQuote + `(?!(?&user))` + hostAndPort + anyQuote + `(?=\s*;)` +
	`|set\s+\$(?=(?&used_by_upstream))\w+\s+` + nginxQuote + nginxUpstream +
	`|set\s+\$\w+` +
	`|include\s+` + nginxQuote + `[\w./*?\[\]-]++` + anyQuote + `(?=\s*;)` +
	`|rewrite(?=(?&redirects_all))` +
	`|(?:http|server|listen|location|include|if|root|alias|return|internal|` + nginxPass + `)(?=[\s;({~])` +
	`|(?&words)` + discard + nginxDefinitions

const (
	nginxDefinitions = `(?(DEFINE)(?<nginx_file>[\s\S]*?(?m:^[ \t]*+(?:(?:http|server|(?:location|upstream) .*)\s*\{|` +
		`(?:include|listen|server_name|set|return|` + nginxPass + `)\s.*;)))` +
		`(?<words>(?:\s++|` + nginxWord + `)++)` +
		`(?<one_word>"` + nginxPlain + `"|'` + nginxPlain + `')` +
		`(?<block>\{(?:(?<!\S)#\s.*+|` + doubleQuoted + `|` + singleQuoted + `|[^}{]|(?&block))*+\})` +
		`(?<lua>\{(?>(?:--)?\[(?<level>=*)\[[\s\S]*?\]\k<level>\]|--.*+|` + doubleQuoted + `|` + singleQuoted +
		`|[^}{]|(?&lua))*+\})` +
		`(?<files>(?:\s++(?!["']?@)` + nginxWord + `)*+\s++` + nginxQuote + `)` +
		// An @ in the rest of the directive, or of the string that has just begun.
		`(?<user>(?:(?:[^;@\\]++|\\[^@]?)*+|(?<=")(?:[^"@\\]++|\\[^@]?)*+|(?<=')(?:[^'@\\]++|\\[^@]?)*+|[^\s"'@]*+)@)` +
		`(?<used_by_upstream>(?<name>\w+)\s+` + nginxQuote + nginxUpstream + `(?:/[^;\s]*)?\s*;[\s\S]{0,4000}?` +
		`(?<=[\n;}{])[ \t]*+` + nginxPass + `\s+"?(?!(?&user))(?:[$}{\w]+://)?(?:[$}{\w.-]+:)?\$\{?\k<name>\b)` +
		`(?<redirects_all>\s+\^?/?(?:\(?\.\*\)?\$?)?\s+(?:https?://|\S+\s+(?:permanent|redirect))))`

	nginxWord  = `(?:#.*+|` + doubleQuoted + `|` + singleQuoted + `|(?:\$\{\w+\}|\\.|[^\s;}{])(?:\$\{|\\.|[^\s;{])*+)`
	nginxPlain = `(?:\$\{\w+\}|[^\s;}{"'\\])*+`
)

const (
	caddyName = `"(?:\{env\.\w+\}|[\w.*:\[\]-])++"`
	caddyPath = `"(?:` + routePath + `)?\*?"`
)

// caddyFilter prints only the colon of a key that is not listed.
const caddyFilter = `(?<="query":|"header":|"headers":|"vars":|"provider":|"providers":|"storage":)` +
	`(?<object>\{(?:` + doubleQuoted + `|[^}{"]++|(?&object))*+\})` + discard +
	`|[}{\[\]:]` +
	`|"(?:host|listen|skip)":\[` + caddyName + `(?:,` + caddyName + `)*+\]` +
	`|"path":\[` + caddyPath + `(?:,` + caddyPath + `)*+\]` +
	`|"dial":"[\w.:\[\]-]*:[0-9]+"|"handler":"[a-z_]+"|"protocol":"fastcgi"` +
	`|"https?_port":[0-9]+|"(?:disable|terminal)":true` +
	`|"(?:apps|http|servers|routes|match|handle|upstreams|transport|tls|handle_response|rewrite|` +
	`host|remote_ip|client_ip|automatic_https|tls_connection_policies)":` +
	`|` + doubleQuoted + discard

// The files that are searched, for find. The exclusions of each grep admit the same directories.
const (
	routeRoot = `.*/proc/[0-9]+/root/`
	routeFile = `[^/:[:cntrl:]]+`

	nginxDirectory = `(etc|data|config|usr/local(/openresty)?)/nginx(/(conf|conf\.d|http\.d|sites|` +
		`default\.d|vhosts|custom|includes?|snippets|proxy_host|site-confs|proxy-confs|sites-(enabled|available)))*`
	nginxFiles = routeRoot + `(` + nginxDirectory + `/` + routeFile + `\.conf` +
		`|etc/nginx/sites-(enabled|available)/` + routeFile + `)`

	caddyFiles = routeRoot + `(config|(root|var/lib/caddy)/\.config)/caddy/autosave\.json`

	traefikDirectory = `(traefik|data|conf|conf\.d|configs?|configurations?|dynamic|rules)`
	traefikFiles     = routeRoot + `(etc/traefik/)?(` + traefikDirectory + `/)*` + routeFile + `\.(ya?ml|toml)`

	containerFiles = routeRoot + `var/lib/docker/containers/[0-9a-f]{64}/config\.v2\.json`

	routeDirectories = routeRoot + `(etc(/traefik)?|usr(/local(/openresty)?)?|` + nginxDirectory +
		`|var(/lib(/docker(/containers(/[0-9a-f]{64})?)?)?)?` +
		`|config/caddy|(root|var/lib/caddy)(/\.config(/caddy)?)?` +
		`|(etc/traefik/)?(` + traefikDirectory + `/)*` + traefikDirectory + `)?`

	// otherDirectories are only listed, to show that Traefik may have more files.
	otherDirectories = routeRoot + `(etc/traefik|(` + traefikDirectory + `/)*(dynamic|rules|conf\.d))/(` +
		traefikDirectory + `/)*[[:alnum:]_-]+`

	routeEntries = routeDirectories + `|` + otherDirectories + `|` + nginxFiles + `|` + caddyFiles + `|` + traefikFiles + `|` + containerFiles
)

// routeEntryFormat prints the type, size, modification time, path and a symlink's target.
const routeEntryFormat = `%y %s %Ts %p:%l\0`

// routeTrees holds those directories, as the guest or host names them.
var routeTrees = argv{
	"/etc", "/usr/local", "/var/lib/docker/containers", "/var/lib/caddy", "/root/.config", "/data", "/traefik",
	"/conf", "/conf.d", "/config", "/configs", "/configuration", "/configurations", "/dynamic", "/rules",
}
