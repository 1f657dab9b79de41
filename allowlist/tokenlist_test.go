package allowlist

// A lexer is a pattern for grep -oP that is a list of rules. Its tokens say a second time what it may print, so that
// no edit widens it by accident: TestLexersPrintOnlyTheirTokens proves that each match is one whole token.
type lexer struct {
	name     string
	patterns argv
	tokens   []lexerToken
}

// A lexerToken is a plain regular expression, in which letters match in either case and <name> is one
// of tokenShapes. A space stands for any run of white space and quotes, even an empty one. Such a run
// can also surround the token.
type lexerToken struct {
	what, pattern string
	line          string // how its line begins, which is tested on samples but not proven
}

var tokenShapes = [][2]string{
	{"<word>", `[\w.-]*`},
	{"<host>", `[\w.*:\[\]-]*`},
	{"<file>", `[\w./*?\[\]-]*`},
	{"<route>", routePath},
	{"<ipv4>", dhcpAddress},
	{"<mac>", dhcpMAC},
	{"<ports>", `(\[[0-9a-f:]+\])?[0-9.:}-]+(/(tcp|udp|sctp))?`},
	{"<error-word>", `-[0-9]*[:,.)]*|[^\s=@:-](:*[^\s=@:/]|/)*:*`},
	{"<dhcp-file>", `/(dev/null|` + dnsmasqInEtc + `|(` + dnsmasqHomes + `|` + keaHomes + `|` + adGuardHomes + `)(/<word>)?)(,\*?\.<word>)*`},
	{"<upstream>", `([\w$}{]+://)?[\w$}{.:\[\]-]+`},
	{"<env>", `\{\{ env "<word>" \}\}`},
	{"<url>", `(https?|h2c)://(<host>|<env>)*`},
	{"<address>", `[0-9.:\[\]]+(/tcp|/udp)?`},
	{"<names>", `([\w@-]+|,| )*`},
	{"<argument>", `(\x60|\\?")((<host>|<env>)*|<route>)(\x60|\\?")`},
	{"<client>", `(\x60|\\?")[0-9a-f.:]+(/[0-9]+)?(\x60|\\?")`},
	{"<rule>", `((Host|Path|PathPrefix)\((<argument>|,| )*\)|ClientIP\((<client>|,| )*\)|[!&|()]|\\n|\\u0026| )*`},
	{"<service-label>", `\\?"com\.docker\.compose\.service\\?"`},
	{"<default-rule>", `Host\(\x60\{\{ (normalize)? (\.Name|\.ContainerName|index \.Labels <service-label>) \}\}<word>\x60\)`},
}

var dhcpOption = lexerToken{
	what: "An option that names a file or a range", pattern: `(-[bdefhknqrz]*[7cfglzw]|--?config|--?work-dir)(=?<dhcp-file>)?|<dhcp-file>`,
}

var lexers = []lexer{
	{"Tasks", argv{tasksPattern}, []lexerToken{
		{what: "A task, with its error as free text that has no option, URL, = or @",
			pattern: `UPID:\S+(\s+(<error-word>|["']set -o pipefail &&))*(\s.)?`},
		{what: "How a command ended", pattern: `failed: (exit code|got signal) [0-9]+`},
	}},
	{"Compose", argv{composeWords, composeFilterBy2, composeFilterBy4}, []lexerToken{
		{what: "The project", pattern: `name: <word>`},
		{what: "A key without its value, such as a service's name", pattern: `-? <word> :`},
		{what: "An image", pattern: `image: (<word>:[0-9]+/)?[\w./-]+(:<word>)?(@sha256:[0-9a-f]+)?`},
		{what: "A port", pattern: `(ports: \[|,|-)? <ports>`},
		{what: "A field of a port, or an address", pattern: `-? (target|published|protocol|host_ip|ipv4_address): (<ports>|tcp|udp|sctp)`},
		{what: "Keywords", pattern: `name|include|services|image|ports|networks|ipv4_address|network_mode(: host)?` +
			`|profiles|extends|provider|scale|replicas|deploy|<<|\\[xu]|[&!]`},
	}},
	{"Compose's ports and addresses", argv{composeClaims}, []lexerToken{
		{what: "A published port or a fixed address, which can be a variable's default", pattern: `-?([0-9]+(-[0-9]+)?|<ipv4>)\}?`},
		{what: "Keywords", pattern: `ports|ipv4_address|[$&,\[{]`},
	}},
	{"Compose's inputs", argv{composeReferences, composeVariables}, []lexerToken{
		{what: "A path", pattern: `[\w./$}{:~@+-]+`},
		{what: "Keywords", pattern: `include|extends|env_file|label_file|required: false|[$,\[]`},
	}},
	{"Env files", argv{envClaims}, []lexerToken{
		{what: "A port", pattern: `[0-9]{1,5}`},
		{what: "A private address", pattern: `(10\.[0-9]+|172\.(1[6-9]|2[0-9]|3[01])|192\.168)\.[0-9]+\.[0-9]+`},
		{what: "Keywords", pattern: `[=:$]`},
	}},
	{"dnsmasq", argv{dnsmasqFilter}, []lexerToken{
		dhcpOption,
		{what: "A setting that names a file", pattern: `(conf-(file|dir)|dhcp-(leasefile|hostsfile|hostsdir)|addn-hosts|hostsdir)( = <dhcp-file>)?`},
		{what: "Addresses and MACs", pattern: `[=,/]? (<ipv4>|<mac>)( ,? (<ipv4>|static|proxy))? ,*`},
		{what: "One field of a reservation or record", pattern: `[=,] <word>`, line: `(--)?(dhcp-host|host-record)|<mac>`},
		{what: "A lease", pattern: `[0-9]+ [0-9a-f:-]* <ipv4> <word>`},
		{what: "Keywords", pattern: `dhcp-(range|host|relay)|host-record|conf-script|read-ethers|leasefile-ro`},
	}},
	{"Kea", argv{keaFilter}, []lexerToken{
		dhcpOption,
		{what: "A pool or an address", pattern: `(pool|ip-address|hw-address) : ([0-9./\x20-]*|<mac>)`},
		{what: "A host name", pattern: `hostname : <word>`},
		{what: "A file", pattern: `name : (/var/lib/kea/)?<word>\.(csv|leases)|<\?include( <dhcp-file>)?`},
		{what: "The address and MAC of a lease", pattern: `<ipv4>,[0-9a-f:]*`},
		{what: "The expiry time or host name of a lease", pattern: `,<word>`, line: `.*,[0-9]{9}`},
		{what: "Keywords", pattern: `[}{]|Dhcp4|name|pool|ip-address|(lease|hosts|config)-databases?|type : memfile|persist : false`},
	}},
	{"AdGuard Home", argv{adGuardFilter}, []lexerToken{
		dhcpOption,
		{what: "An address", pattern: `(ip|mac|range_start|range_end) : (<ipv4>|<mac>)`},
		{what: "A host name", pattern: `hostname : <word>`},
		{what: "An expiry time", pattern: `expires : [0-9T:.+Z-]+`},
		{what: "Keywords", pattern: `\}|static|enabled: (true|false)`},
	}},
	{"nginx", argv{nginxFilter}, []lexerToken{
		{what: "Site names", pattern: `server_name( <host>)* ;?`},
		{what: "A listener", pattern: `listen <host>( (ssl|http2|quic|default\w*|reuseport|deferred|proxy_protocol|\w+=(on|off|[0-9]+)))* ;`},
		{what: "A location", pattern: `location (=|\^~)? (<route>|@<word>)|@<word>`},
		{what: "An upstream", pattern: `(upstream|server|(proxy|grpc|fastcgi|uwsgi)_pass) (<host>|<upstream>)`},
		{what: "A variable, with its value if an upstream uses it, or if it is $server, $port or $forward_scheme", pattern: `set \$<word> (<upstream>)?`},
		{what: "An included file", pattern: `include <file>`},
		{what: "Keywords", pattern: `[}{]|http|listen|location|if|root|alias|return|rewrite|internal|ssl on|set_by_lua(_block|_file)?`},
	}},
	{"Caddy", argv{caddyFilter}, []lexerToken{
		{what: "Site names and listeners", pattern: `(host|listen|skip) :\[( (<host>|\{env\.<word>\})* ,?)*\]`},
		{what: "Paths", pattern: `path :\[("(<route>)?\*?",?)*\]`},
		{what: "An upstream, a kind of handler or a port", pattern: `(dial|handler|https?_port) : <host>`},
		{what: "Keywords", pattern: `[}{\[\]:]|protocol : fastcgi|(disable|terminal) :true|(apps|http|servers|routes|match|handle` +
			`|upstreams|transport|tls|handle_response|rewrite|host|remote_ip|client_ip|automatic_https|tls_connection_policies) :`},
	}},
	{"Traefik", argv{traefikConfigFilter}, []lexerToken{
		{what: "A rule", pattern: `rule [:=] ([>|]-?)? <rule>|defaultRule [:=] (<default-rule>)?`},
		{what: "An upstream", pattern: `(-|servers [:=] \[ \{)? url [:=] (<url>)?`},
		{what: "A listener", pattern: `address [:=] <address> [,}]?`},
		{what: "The file provider", pattern: `(directory|filename) [:=] <file> [,}]?`},
		{what: "What a router uses", pattern: `(service|entryPoints|middlewares) [:=] \[?<names>\]?`},
		{what: "An item of a list, directly after another token", pattern: `- [\w@-]+`},
		{what: "A key without its value", pattern: `<word>`, line: `<word> [:=.]`},
		{what: "A key in braces", pattern: `<word> [:=] \{`},
		{what: "The name of a table", pattern: `\[+((http|entryPoints|providers)[\w."-]*\])?`},
		{what: "Keywords", pattern: `\{\{|\}|<<|(tls|asDefault|exposedByDefault|priority) [:=] (true|false|-?[0-9]+) [,}]?`},
	}},
	{"Docker's records", argv{containerConfigLexer}, []lexerToken{
		{what: "A rule", pattern: `traefik\.http\.routers\.<word>\.rule : <rule>`},
		{what: "An upstream", pattern: `traefik\.http\.services\.<word>\.url : (<url>)?`},
		{what: "What a router uses", pattern: `traefik\.(<word>\.)?(enable|service|entrypoints|middlewares|tls|priority|port|scheme) : <names>`},
		{what: "A label of Traefik without its value", pattern: `traefik\.<word>`},
		{what: "An entry point", pattern: `(--|TRAEFIK_)entrypoints<word>(=<address>|=false)?`},
		{what: "A provider", pattern: `(--|TRAEFIK_)providers<word>(=|=false|=<default-rule>)?`},
		{what: "A file of Traefik", pattern: `(--|TRAEFIK_)(providers[._]file(\.|_)(directory|filename)|configFile)=<file>`},
		{what: "A domain or address in a variable", pattern: `(URL|<word>DOMAIN(_?NAME)?)=<word>|<word>IP=[0-9.]+`},
		{what: "Names and the image's version", pattern: `Hostname : <word>|Aliases :\[( <word> ,?)*|org\.opencontainers\.image\.version : [\w.+-]+`},
	}},
}
