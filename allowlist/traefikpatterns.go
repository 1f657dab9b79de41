package allowlist

// The lexers for Traefik's files and Docker's records, in the way of routepatterns.go.

const (
	// traefikVariable is the only template action that is sent.
	traefikVariable = `(?-i:\{\{ *env +"\w+" *\}\})`

	ruleQuote = `(?:\x60|\\?")`
	ruleHost  = ruleQuote + `(?:` + siteName + `|` + traefikVariable + `)++` + ruleQuote
	rulePath  = ruleQuote + routePath + ruleQuote
	// ruleClient is an IPv4 address, or an IPv6 address with ::, each with an optional prefix length.
	ruleClient = ruleQuote + `(?:[0-9]{1,3}(?:\.[0-9]{1,3}){3}|[0-9a-f:]{0,19}::[0-9a-f]{0,4})(?:/[0-9]{1,3})?` + ruleQuote

	// traefikRule stops before the first matcher that could hold a secret.
	traefikRule = `(?:(?:\s|\\n)*+(?:Host\( *` + ruleHost + `(?: *, *` + ruleHost + `)* *\)` +
		`|Path(?:Prefix)?\(` + rulePath + `(?: *, *` + rulePath + `)*\)` +
		`|ClientIP\( *` + ruleClient + `(?: *, *` + ruleClient + `)* *\)|&&|\\u0026|\|\||[()!]))*+`
	// defaultRule matches the usual templates for the rule of a container that has none.
	defaultRule = `Host\(\x60\{\{ *(?:normalize +)?(?:\.Name|\.ContainerName|` +
		`index \.Labels \\?"com\.docker\.compose\.service\\?") *\}\}[\w.-]*\x60\)(?=["']|\s*$)`
	traefikURL     = `(?![^\s"]*@)(?:https?|h2c)://(?:` + hostAndPort + `|` + traefikVariable + `)++(?=["'/\s]|$)`
	traefikAddress = `[0-9.:\[\]]*:[0-9]+(?:/tcp|/udp)?`
	traefikName    = anyQuote + `[\w@-]++` + anyQuote

	assigned  = `[ \t]*[:=][ \t]*`
	endOfLine = `(?=[ \t\r]*(?:#.*)?$)`
	tableBody = `.*+(?:\n(?![ \t]*(?:\[|\{\{)).*+)*+`
)

// flowRules read a YAML mapping in braces, as far as the end of its line. Each token ends in a brace or a
// comma, at which the next one continues. They stop at an option that matters and that they cannot print, so
// the client sees a mapping that is not closed.
const (
	flowRules = `(?!\A)^ *(?:http|providers|docker|entryPoints)(?=` + flowStart + `)` +
		`|(?!\A)\G` + flowStart +
		`|\G(?<=[}{,])(?&other_options)\K(?:\}|(?!(?&secret_key))` + flowKey + flowStart + `|` + flowOption + ` *[,}])`

	flowOption = `(?:address: *` + anyQuote + traefikAddress + `|(?:directory|filename): *` + anyQuote + `[\w./-]++` +
		`|(?:tls|asDefault|exposedByDefault): *` + anyQuote + `(?:true|false))` + anyQuote
	flowKey   = anyQuote + `[\w.-]++` + anyQuote
	flowStart = `: *\{(?!\{)`
)

// traefikConfigFilter reads YAML and TOML. Only the keys of the two lists that it prints keep their colon,
// so \G continues no other list.
const traefikConfigFilter = `(?mi)` + oversized +
	`|\A(?!(?&traefik_file))[\s\S]++` + discard +
	`|(?!\A)^[ \t]*rule` + assigned + `(?:[>|]-?|["']{0,3})` + traefikRule +
	`|(?!\A)^(?=(?&no_login)) *+` + anyQuote + `\w+Auth` + anyQuote +
	`|` + flowRules +
	`|\G(?:\s++|#.*+)++\K- +` + traefikName + endOfLine +
	`|^[ \t]*\K\{\{` +
	`|^(?&unprinted_section)` + discard +
	`|^[ \t]*\[[^\]\n]*(?<!routers|services)\.[ "']*(?:custom\w+)?headers[ "']*\]` + tableBody + discard +
	`|^[ \t]*\[\[?(?:http\.(?:routers|services)|entryPoints|providers)[\w."-]*\]` +
	`|^[ \t]*\[http\.middlewares\.[\w"-]+\.redirectScheme\]` +
	`|^(?:[ \t]*\[\[?\w[\w."-]*\.[\w"-]+|\[\[?(?!http\])[\w-]++)\]` + tableBody + discard + // any other table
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
	`|.++` + discard + traefikDefinitions

const (
	traefikDefinitions = `(?(DEFINE)(?<traefik_file>[\s\S]*?^[ \t]*+\[*(?:http\.)?` +
		`(?:routers|loadBalancer|middlewares|entryPoints|(?<=\.)services)[:.\]])` +
		`(?<secret_key>` + anyQuote + `(?:plugins?|(?:custom\w+)?headers|\w+Auth|certificatesResolvers)` + anyQuote + ` *:)` +
		`(?<unprinted_section>(?<indent> *+)(?:(?&secret_key)|` + otherSection + `|` + longText + `)` + nested + `)` +
		`(?<no_login>` + noLogin + `)` +
		`(?<other_options>(?:[ ,]++|` + flowSkipped + `)*+))`

	// otherSection is a key at the top of a YAML file that is not Traefik's, and has no anchor.
	otherSection = `^` + anyQuote + `(?!(?:http|tcp|udp|entryPoints|providers)\b)[\w.-][^#:=\n]*+:(?!\S)(?! *+&)`
	longText     = `(?:[^#=\n]*?:|-)(?: ++[&!]\S*+)*+ *+[>|][0-9+-]*+` + endOfLine + // a block
		`|(?!defaultRule|constraints|- )[^#:=\n]++: ++(?:"(?:[^"\\\n]|\\.)*+\\?|'[^'\n]*+)$` // an open string
	// nested matches the rest of a YAML line, and the lines that are indented further.
	nested = `.*+(?:\n(?:\k<indent> .*+|[ \t\r]*+(?:#.*)?$))*+`

	// noLogin matches a key that ends like the name of a login middleware, but whose section has a
	// rule or a load balancer. It is then the name of a router or a service.
	noLogin = `(?<margin> *+)` + anyQuote + `\w+Auth` + anyQuote +
		`:` + endOfLine + `.*+(?:\n(?:\k<margin> .*+|[ \t\r]*+(?:#.*)?$))*?` +
		`\n\k<margin> ++(?:loadBalancer *:|rule *:[\s>|"'(!-]*+(?:Host|Path))`

	neededOption = anyQuote + `(?:address|directory|filename|tls|asDefault|exposedByDefault|rule|defaultRule|url|servers|constraints)` + anyQuote + ` *:`
	flowString   = doubleQuoted + `|` + singleQuoted
	flowSkipped  = `(?&secret_key) *+(?<flow>\{(?:` + flowString + `|[^}{"'\n]|(?&flow))*+\})` +
		`|(?!` + neededOption + `)` + flowKey + `: *+(?:` + flowString + `|\[(?:` + flowString + `|[^\]{"'\n])*+\]|[^,}{\["'#\n]*+)(?= *[,}])`
)

// containerConfigLexer reads Docker's record of a container. Of its arguments and environment, it prints
// only Traefik's entry points and providers, the domain of SWAG, and the variables of Caddy and Traefik
// that have both the name and the shape of a domain or an address.
const containerConfigLexer = `\G(?!\A)(?:[^"\\]++|\\.)*+"` + discard + // the rest of the last token's string
	`|(?i)"traefik\.http\.routers\.[\w-]+\.rule":"` + traefikRule +
	`|"org\.opencontainers\.image\.version":"[\w.+-]{1,40}+(?=")` +
	`|"traefik\.(?:enable|http\.routers\.[\w-]+\.(?:service|entrypoints|middlewares|tls|priority)` +
	`|http\.services\.[\w-]+\.loadbalancer\.server\.(?:port|scheme))":"(?:[\w@, -]*+(?="))?` +
	`|"traefik\.http\.services\.[\w-]+\.loadbalancer\.server\.url":"(?:` + traefikURL + `)?` +
	`|"traefik\.http\.(?:routers\.[\w-]+\.tls|services\.[\w-]+|middlewares\.[\w-]+\.redirectscheme)(?=\.)` +
	`|"traefik\.(?:tcp|udp)(?=\.)` +
	`|"(?:--|TRAEFIK_)entrypoints[._][\w-]+?[._](?:address=` + traefikAddress +
	`|(?:http[._](?:tls|redirections)|asDefault)(?:=false)?)` +
	`|"(?:--|TRAEFIK_)(?:providers[._]file[._](?:directory|filename)|configFile)=[\w./-]++(?=")` +
	`|"(?:--|TRAEFIK_)providers[._]docker[._]defaultRule=(?:` + defaultRule + `)?` +
	`|"(?:--|TRAEFIK_)providers[._](?:docker(?:[._](?:exposedByDefault|constraints))?|swarm|http)(?:=false)?` +
	`|"URL=[a-z0-9.-]++(?=".{0,20000}?"Image":"[\w./]*linuxserver/swag)` +
	`|(?-i:"(?:[A-Z0-9]++_)*(?:DOMAIN(?:_?NAME)?=(?:[a-z0-9-]++\.)++[a-z]++|IP=[0-9]++(?:\.[0-9]++){3}))` +
	`(?="(?:,` + doubleQuoted + `)*?,"CADDY_VERSION=|".{0,20000}?"Image":"(?:[\w./]*/)?traefik[:@"])` +
	`|(?-i:"Hostname":"[\w.-]*+|"Aliases":\[(?:"[\w.-]++",)*+"[\w.-]++)` +
	`|` + doubleQuoted + discard

// Where other packagings of Docker keep the records of containers. find starts at each, because a
// search of /mnt would block on an unresponsive file server.
const (
	packagedRoot      = "/proc/{packaged}/root"
	trueNASContainers = "/mnt/.ix-apps/docker/containers"
	snapContainers    = "/var/snap/docker/common/var-lib-docker/containers"

	packagedContainers = routeRoot + `(mnt/\.ix-apps/docker|var/snap/docker/common/var-lib-docker)/containers`
	containerRecords   = containerFiles + `|` + packagedContainers + `/[0-9a-f]{64}/config\.v2\.json`
	configEntries      = routeEntries + `|` + packagedContainers + `(/[0-9a-f]{64}(/config\.v2\.json)?)?`
)

// configTrees is routeTrees with those directories.
var configTrees = argv{
	"/etc", "/usr/local", "/var/lib/docker/containers", "/var/lib/caddy", "/root/.config", "/data", "/traefik",
	"/conf", "/conf.d", "/config", "/configs", "/configuration", "/configurations", "/dynamic", "/rules",
	trueNASContainers, snapContainers,
}
