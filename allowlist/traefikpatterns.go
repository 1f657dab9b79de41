package allowlist

// Additions to the filters of routepatterns.go. Each alternative precedes the filter that it extends.

// negatableRule is traefikRule, in which a matcher or a group may follow an exclamation mark.
const negatableRule = traefikRule + `(?:(?:\s|\\n)*+!` + traefikRule + `)*+`

// authSection matches a key that ends like the name of a login middleware, but whose section has a
// rule or a load balancer. It is then the name of a router or a service.
const authSection = `^(?<margin> *+)` + anyQuote + `\w+Auth` + anyQuote +
	`(?=:` + endOfLine + `.*+(?:\n(?:\k<margin> .*+|[ \t\r]*+(?:#.*)?$))*?` +
	`\n\k<margin> ++(?:loadBalancer *:|rule *:[\s>|"'(!-]*+(?:Host|Path)))`

// flowLexer reads a YAML mapping in braces, as far as the end of its line. Each token ends in a brace or a
// comma, at which the next one continues. It stops at an option that matters and that it cannot print, so
// the client sees a mapping that is not closed.
const (
	flowKey     = anyQuote + `[\w.-]++` + anyQuote
	flowOptions = anyQuote + `(?:address|directory|filename|tls|asDefault|exposedByDefault|rule|defaultRule|url|servers|constraints)` + anyQuote + ` *:`
	flowString  = doubleQuoted + `|` + singleQuoted
	flowSkipped = secretSection + ` *+(?<flow>\{(?:` + flowString + `|[^}{"'\n]|(?&flow))*+\})` +
		`|(?!` + flowOptions + `)` + flowKey + `: *+(?:` + flowString + `|\[(?:` + flowString + `|[^\]{"'\n])*+\]|[^,}{\["'#\n]*+)(?= *[,}])`
	flowStart = `: *\{(?!\{)`

	flowLexer = `^ *(?:http|providers|docker|entryPoints)(?=` + flowStart + `)|\G` + flowStart +
		`|\G(?<=[}{,])(?:[ ,]++|` + flowSkipped + `)*+\K(?:\}|(?!` + secretSection + `)` + flowKey + flowStart +
		`|(?:address: *` + anyQuote + traefikAddress + `|(?:directory|filename): *` + anyQuote + `[\w./-]++` +
		`|(?:tls|asDefault|exposedByDefault): *` + anyQuote + `(?:true|false))` + anyQuote + ` *[,}])`
)

// traefikConfigFilter leaves the start of a file to traefikFilter, which decides there whether to skip it.
const traefikConfigFilter = `(?mi)(?!\A)(?:` +
	`^[ \t]*rule` + assigned + `(?:[>|]-?|["']{0,3})` + negatableRule + `|` + authSection + `|` + flowLexer + `)|` + traefikFilter

// containerConfigLexer steps over the rest of the string in which each token ends, and over all
// other strings.
const containerConfigLexer = `\G(?!\A)(?:[^"\\]++|\\.)*+"` + discard +
	`|(?i)"traefik\.http\.routers\.[\w-]+\.rule":"` + negatableRule +
	`|"org\.opencontainers\.image\.version":"[\w.+-]{1,40}+(?=")` +
	`|` + containerFilter + `|` + doubleQuoted + discard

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
