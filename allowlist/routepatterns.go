package allowlist

// Patterns for the routes of reverse proxies. Like allowlist.go, this file is data only.
//
// Each filter is a lexer for grep -zoP, which sees a file as one line. It prints listed tokens and
// steps over everything else, so nothing in a comment or a string is taken for a token. A value of
// an unexpected shape leaves only its keyword, which the client reports as unknown.
// Sets of braces are written }{, because find would replace the reverse.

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
	nginxWord  = `(?:#.*+|` + doubleQuoted + `|` + singleQuoted + `|(?:\$\{\w+\}|\\.|[^\s;}{])(?:\$\{|\\.|[^\s;{])*+)`
	nginxWords = `(?:\s++|` + nginxWord + `)++`
	// nginxQuote opens only a string that is one plain word. If a token ends inside it, the rest is
	// then stepped over like a word without quotes.
	nginxQuote = `(?:(?="` + nginxPlain + `"|'` + nginxPlain + `').)?+`
	nginxPlain = `(?:\$\{\w+\}|[^\s;}{"'\\])*+`
	nginxBlock = `(?<block>\{(?:(?<!\S)#\s.*+|` + doubleQuoted + `|` + singleQuoted +
		`|[^}{]|(?&block))*+\})`
	luaBlock = `(?<lua>\{(?>(?:--)?\[(?<level>=*)\[[\s\S]*?\]\k<level>\]|--.*+|` + doubleQuoted + `|` + singleQuoted +
		`|[^}{]|(?&lua))*+\})`
	// nginxNoUser rejects an @ in the rest of the directive, or of the string that has just begun.
	nginxNoUser   = `(?!(?:(?:[^;@\\]++|\\[^@]?)*+|(?<=")(?:[^"@\\]++|\\[^@]?)*+|(?<=')(?:[^'@\\]++|\\[^@]?)*+|[^\s"'@]*+)@)`
	nginxPass     = `(?:proxy|grpc|fastcgi|uwsgi)_pass`
	nginxUpstream = nginxNoUser + `(?:[$}{\w]+://)?+(?:\$\{\w+\}|[\w$.:\[\]-])++` + anyQuote
)

const nginxFilter = oversized +
	`|\A(?![\s\S]*?(?m:^[ \t]*+(?:(?:http|server|(?:location|upstream) .*)\s*\{|` +
	`(?:include|listen|server_name|set|return|` + nginxPass + `)\s.*;)))[\s\S]++` + discard +
	`|\G(?<=set_by_lua_block)` + nginxWords + `(?&lua)` + discard +
	`|\G(?<=[^}{;])` + nginxWords + discard + // the rest of a directive
	`|(?:\s++|#.*+)` + discard +
	`|set_by_lua(?:_block|_file)?(?=\s)` +
	`|\w+_by_lua_block\b(?:` + nginxWords + `)?` + luaBlock + discard +
	`|(?:map|geo|split_clients)\b(?:` + nginxWords + `)?` + nginxBlock + discard +
	`|[}{]` +
	`|server_name(?=\s)(?:\s+` + nginxQuote + siteName + anyQuote + `(?=[\s;]))*+(?:\s*;)?` +
	`|listen\s+[\w.:\[\]*]++(?:\s+(?:ssl|http2|quic|default\w*|reuseport|deferred|` +
	`proxy_protocol|\w+=(?:on|off|[0-9]+)))*+\s*;|ssl\s+on\b` +
	`|location\s*(?:(?:=|\^~)\s*)?` + nginxQuote + `(?:` + routePath + `|@[\w-]+)` + anyQuote + `(?=\s*\{)` +
	`|try_files(?:\s++(?!["']?@)` + nginxWord + `)*+\s++` + nginxQuote + `\K@[\w-]+` + anyQuote +
	`|upstream\s+[\w.-]+` +
	`|server\s[^;{]*\sdown\b` + discard + `|server\s+` + hostAndPort + `(?=[\s;])` +
	`|` + nginxPass + `\s+` + nginxQuote + nginxUpstream +
	// A variable has a value only if Nginx Proxy Manager defines it, or an upstream's address uses it.
	`|set\s+\$(?:server|port|forward_scheme)\s+` + nginxQuote + nginxNoUser + hostAndPort + anyQuote + `(?=\s*;)` +
	`|set\s+\$(?<name>\w+)\s+` + nginxQuote + nginxUpstream + `(?=(?:/[^;\s]*)?\s*;[\s\S]{0,4000}?` +
	`(?<=[\n;}{])[ \t]*+` + nginxPass + `\s+"?` + nginxNoUser + `(?:[$}{\w]+://)?(?:[$}{\w.-]+:)?\$\{?\k<name>\b)` +
	`|set\s+\$\w+` +
	`|include\s+` + nginxQuote + `[\w./*?\[\]-]++` + anyQuote + `(?=\s*;)` +
	// Only a rewrite that redirects every request.
	`|rewrite(?=\s+\^?/?(?:\(?\.\*\)?\$?)?\s+(?:https?://|\S+\s+(?:permanent|redirect)))` +
	`|(?:http|server|listen|location|include|if|root|alias|return|internal|` + nginxPass + `)(?=[\s;({~])` +
	`|` + nginxWords + discard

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

const (
	// traefikVariable is the only template action that is sent.
	traefikVariable = `(?-i:\{\{ *env +"\w+" *\}\})`

	ruleQuote = `(?:\x60|\\?")`
	ruleHost  = ruleQuote + `(?:` + siteName + `|` + traefikVariable + `)++` + ruleQuote
	rulePath  = ruleQuote + routePath + ruleQuote

	// traefikRule stops before the first matcher that could hold a secret.
	traefikRule = `(?:(?:\s|\\n)*+(?:Host\( *` + ruleHost + `(?: *, *` + ruleHost + `)* *\)` +
		`|Path(?:Prefix)?\(` + rulePath + `(?: *, *` + rulePath + `)*\)|&&|\\u0026|\|\||[()]))*+`
	// defaultRule matches the usual templates for the rule of a container that has none.
	defaultRule = `Host\(\x60\{\{ *(?:normalize +)?(?:\.Name|\.ContainerName|` +
		`index \.Labels \\?"com\.docker\.compose\.service\\?") *\}\}[\w.-]*\x60\)(?=["']|\s*$)`
	traefikURL     = `(?![^\s"]*@)(?:https?|h2c)://(?:` + hostAndPort + `|` + traefikVariable + `)++(?=["'/\s]|$)`
	traefikAddress = `[0-9.:\[\]]*:[0-9]+(?:/tcp|/udp)?`
	traefikName    = anyQuote + `[\w@-]++` + anyQuote

	assigned  = `[ \t]*[:=][ \t]*`
	endOfLine = `(?=[ \t\r]*(?:#.*)?$)`
	tableBody = `.*+(?:\n(?![ \t]*(?:\[|\{\{)).*+)*+`
	// nested matches the rest of a YAML line, and the lines that are indented further.
	nested = `.*+(?:\n(?:\k<indent> .*+|[ \t\r]*+(?:#.*)?$))*+`

	// The YAML lines that are stepped over with all that is nested in them.
	secretSection = anyQuote + `(?:plugins?|(?:custom\w+)?headers|\w+Auth|certificatesResolvers)` + anyQuote + ` *:`
	otherSection  = `^` + anyQuote + `(?!(?:http|tcp|udp|entryPoints|providers)\b)[\w.-]++` + anyQuote + `:` + endOfLine
	longText      = `(?:[^#=\n]*?:|-)(?: ++[&!]\S*+)*+ *+[>|][0-9+-]*+` + endOfLine + // a block
		`|(?!defaultRule|constraints|- )[^#:=\n]++: ++(?:"(?:[^"\\\n]|\\.)*+\\?|'[^'\n]*+)$` // an open string
)

// traefikFilter reads YAML and TOML. Only the keys of the two lists that it prints keep their colon,
// so \G continues no other list.
const traefikFilter = `(?mi)` + oversized +
	`|\A(?![\s\S]*?^[ \t]*+\[*(?:http\.)?(?:routers|loadBalancer|middlewares|` +
	`entryPoints|(?<=\.)services)[:.\]])[\s\S]++` + discard +
	`|\G(?:\s++|#.*+)++\K- +` + traefikName + endOfLine +
	`|^[ \t]*\K\{\{` +
	`|^[ \t]*rule` + assigned + `(?:[>|]-?|["']{0,3})` + traefikRule +
	`|^(?<indent> *+)(?:` + secretSection + `|` + otherSection + `|` + longText + `)` + nested + discard +
	`|^[ \t]*\[[^\]\n]*(?<!routers|services)\.[ "']*(?:custom\w+)?headers[ "']*\]` + tableBody + discard +
	`|^[ \t]*\[\[?(?:http\.(?:routers|services)|entryPoints|providers)[\w."-]*\]` +
	`|^[ \t]*\[http\.middlewares\.[\w"-]+\.redirectScheme\]` +
	`|^[ \t]*\[\[?\w[\w."-]*\.[\w"-]+\]` + tableBody + discard + // any other table
	`|^[ \t]*\[` +
	`|^[ \t]*(?:entryPoints|middlewares)` + assigned + `(?:\[(?:[\s,]*+` + traefikName + `)*+[\s,]*\]|` +
	traefikName + endOfLine + `)?` +
	`|^[ \t]*(?:- +|servers` + assigned + `\[ *\{ *(?!.*\{))?url` + assigned + anyQuote + `(?:(?![^#\n]*@)` + traefikURL + `)?` +
	`|^[ \t]*defaultRule` + assigned + anyQuote + `(?:` + defaultRule + `)?` +
	`|^[ \t]*service` + assigned + traefikName + endOfLine +
	`|^[ \t]*address` + assigned + anyQuote + traefikAddress +
	`|^[ \t]*(?:directory|filename)` + assigned + anyQuote + `[\w./-]++` + anyQuote + endOfLine +
	`|^[ \t]*(?:tls|asDefault|exposedByDefault|priority)` + assigned + anyQuote + `(?:true|false|-?[0-9]+)` +
	`|^[ \t]*(?:tls|constraints|<<)(?=[ \t]*[:=.])` +
	`|^[ \t]*(?:http|providers|docker)` + assigned + `\{(?!\s*\})` + // flow style, which is not read
	`|^ *` + anyQuote + `[\w.-]++` + anyQuote + `(?=:(?: *[{&*]|` + endOfLine + `))` +
	`|.*?(?:"""[\s\S]*?"""|'''[\s\S]*?''')` + discard +
	`|.++` + discard

// containerFilter reads Docker's record of a container. Of its arguments and environment, it prints
// only Traefik's entry points and providers, the domain of SWAG, and the variables of Caddy and Traefik
// that have both the name and the shape of a domain or an address.
const containerFilter = `(?i)"traefik\.http\.routers\.[\w-]+\.rule":"` + traefikRule +
	`|"traefik\.(?:enable|http\.routers\.[\w-]+\.(?:service|entrypoints|middlewares|tls|priority)` +
	`|http\.services\.[\w-]+\.loadbalancer\.server\.(?:port|scheme))":"(?:[\w@, -]*+(?="))?` +
	`|"traefik\.http\.services\.[\w-]+\.loadbalancer\.server\.url":"(?:` + traefikURL + `)?` +
	`|"traefik\.http\.(?:routers\.[\w-]+\.tls|services\.[\w-]+|middlewares\.[\w-]+\.redirectscheme)(?=\.)` +
	`|"traefik\.(?:tcp|udp)(?=\.)` +
	`|"(?:--|TRAEFIK_)(?:entrypoints[._][\w-]+?[._](?:address=` + traefikAddress +
	`|(?:http[._](?:tls|redirections)|asDefault)(?:=false)?)` +
	`|(?:providers[._]file[._](?:directory|filename)|configFile)=[\w./-]++(?=")` +
	`|providers[._]docker[._]defaultRule=(?:` + defaultRule + `)?` +
	`|providers[._](?:docker(?:[._](?:exposedByDefault|constraints))?|swarm|http)(?:=false)?)` +
	`|"URL=[a-z0-9.-]++(?=".{0,20000}?"Image":"[\w./]*linuxserver/swag)` +
	`|(?-i:"(?:[A-Z0-9]++_)*(?:DOMAIN(?:_?NAME)?=(?:[a-z0-9-]++\.)++[a-z]++|IP=[0-9]++(?:\.[0-9]++){3}))` +
	`(?="(?:,` + doubleQuoted + `)*?,"CADDY_VERSION=|".{0,20000}?"Image":"(?:[\w./]*/)?traefik[:@"])` +
	`|"Hostname":"[\w.-]*+|"Aliases":\[(?:"[\w.-]++",)*+"[\w.-]++`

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
