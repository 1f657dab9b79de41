package allowlist

// The scans of Compose files and env files. Like allowlist.go, this file is data only.
//
// Unlike the filter in composepatterns.go, a scan does not know to which service a value belongs,
// so it needs no fixed indentation. It steps over comments and strings up to one of its keys, and
// takes what follows for that key's values until it meets another key.

// composeKeywords is for any grep, also that of BusyBox. It prints only words of its own.
const composeKeywords = `(^[^ -~]{0,3}|[{,])[ "']*` +
	`(services|include|extends|env_file|label_file|ports|ipv4_address|profiles)["' ]*:` +
	`( *["']?(\./)?\.env["']?[[:space:]]*$)?|^(networks|volumes):|driver: *["']?(mac|ip)vlan|[$][{]`

// composeVariables prints a dollar sign if a file with services uses a variable that has no default,
// and that a shell does not set by itself.
const composeVariables = `\A(?=(?:.*+\n)*?(?:\xef\xbb\xbf)?services:)(?:[^$#]++|(?<!\S)#.*+|#|\$\$` +
	`|\$(?=\{?(?:PWD|HOME|USER|HOSTNAME|PATH|[UG]ID|COMPOSE_PROJECT_NAME)\b)` +
	`|\$(?![A-Za-z_]|\{\w++(?:\}|:?\?)))*+\K\$|\z`

// composeClaims prints the machine's side of each port mapping, and each fixed address, also where an
// anchor holds it. A default ends with a brace if envClaims would print the variable's value, and begins
// with a dash if not. A dollar sign stands for such a variable without a default, and a separator for
// any other port.
const composeClaims = `(?m)\A(?!(?&like_compose))[\s\S]++` + discard +
	`|\G(?&at_address)\K` + ipv4Address + `(?=(?&done))` +
	`|\G(?&at_address)(?:\$\{(?&address_name):?-)++\K` + ipv4Address + `\}(?=\}*+(?&done))` +
	`|\G(?&at_address)(?:\$\{\w++:?-(?=\$))*+\$\{\w++:?\K-` + ipv4Address + `(?=\}++(?&done))` +
	`|\G(?<!&)(?&at_address)(?=\$(?:(?&address_name)|\{(?&address_name)(?::?\?[^}\n]*+)?\})(?&done))\K\$` +
	`|\G(?&at_host_port)\K` + portNumbers +
	`|\G(?&at_host_port)(?:\$\{(?&port_name):?-)++(?:` + ipv4Address + `:)?\K` + portNumbers + `\}` +
	`|\G(?&at_host_port)(?:\$\{\w++:?-(?=\$))*+\$\{\w++:?\K-` + portNumbers + `(?=\})` +
	`|\G(?&to_value)[\s,\[]["']?\$\{\w++:?\K-` + portNumbers + `(?=:\d)` + // the default of a whole mapping
	`|\G(?&at_host_port)(?=\$(?:(?&port_name)|\{(?&port_name)(?:\}|:?\?|:?-\})))\K\$` +
	`|\G(?&to_value)\K[\s,\[{]` +
	`|\G(?&to_key)\K(?:ports|ipv4_address|&)` +
	`|\z|[\s\S]++` + discard + claimDefinitions

// composeReferences prints the paths of the files that Compose reads besides this one, if they are named
// like YAML or env files, or like files of secrets or labels. A separator stands for any other.
const composeReferences = `(?m)\A(?!(?&compose_yaml))[\s\S]++` + discard +
	`|\G(?&to_value)[\s,\[{](?=required: ++false)\Krequired: ++false` +
	`|\G(?&to_value)[\s,\[{]["']?(?=(?&input))\K[\w./$}{:~@+-]{1,255}` +
	`|\G(?&to_value)\K[\s,\[{]` +
	`|\G(?&to_key)\K(?:include|extends|env_file|label_file)` +
	`|\z|[\s\S]++` + discard + referenceDefinitions

// envClaims prints whole values without their names: ports, and private addresses. If such a name has a
// value that Compose may turn into one, it prints an equals sign or colon for a port, and a dollar
// sign for an address.
const envClaims = `\G(?&to_setting)(?&port_setting)\K` + onePort + `(?=(?&value_end))` +
	`|\G(?&to_setting)(?&address_setting)\K` + privateAddress + `(?=(?&value_end))` +
	`|\G(?&to_setting)(?=(?&port_setting))[^=:]++\K[=:]` +
	`|\G(?&to_setting)[^$]++\K\$` +
	`|\z|[\s\S]++` + discard + envDefinitions

const (
	onePort        = `(?:[1-9]\d{0,3}|[1-5]\d{4}|6[0-4]\d{3}|65[0-4]\d\d|655[0-2]\d|6553[0-5])`
	privateAddress = `(?:10\.\d{1,3}|172\.(?:1[6-9]|2\d|3[01])|192\.168)\.\d{1,3}\.\d{1,3}`

	// The names of the variables whose values may leave. Case does not matter.
	variableNames = `(?<port_name>(?=(?:\w*_)?(?i:port)(?![^\W_]))\w++)` +
		`(?<address_name>(?=(?:\w*_)?(?i:ip|ipv4|addr|address)(?![^\W_]))\w++)`
)

// The definitions of the scans. They decide where a rule applies, and print nothing.
const (
	// Each scan of YAML defines which keys are wanted and where they are ignored, which keys their
	// values may have, what it passes over among those values, and how it resumes after a token.
	scanRules = `(?<A> )` + yamlRules +
		`(?<any_key>(?:"[^"\n]*+"|'[^'\n]*+') *+:|[\w.<-]++ *+:(?!\S)|---|\.\.\.\s)` +
		`(?<other_key>(?!["']?(?&own_key)["']? *+:)(?&any_key))` +
		`(?<gap>(?!\n *+(?&other_key))[\s,\[{])` +
		`(?<no_value>[\]}]|-(?!\S)|#.*+|[&!][^\s,]*+|(?&passed))` +
		`(?<rest>(?:\{[^}\n]*+\}|[^\s,])*+)` +
		`(?<done>["']?(?![^\s,\]}]))` +
		`(?<inside>(?!\A)(?>(?&resume))` +
		`(?:\s*+#.*+|\s+(?=\n)| +(?= )|(?&no_value)|(?&gap)(?=[\s,\[{]|(?&no_value)))*+)` +
		`(?<to_value>(?&inside)(?=(?&gap)(?=\S)(?!(?&other_key))))` +
		`(?<to_key>(?&inside)?+(?:(?&ignored)|` + simpleLine + `|` + blockScalar +
		`|[ \t\r]++|[\n,:\[\]}{]|\xef\xbb\xbf|[-?](?!\S)(?: ++(?&any_key))?|#.*+` +
		`|(?!(?&wanted))(?:[&!][^\s,]*+|` + yamlQuoted + `|` + plainScalar + `))*+(?=(?&wanted))["']?)`

	simpleLine  = `^(?!(?:\xef\xbb\xbf)?+ *+(?:(?&wanted)|(?:- ++)*+(?:(?&any_key) *+)?(?:!\S*+ ++)?[\[{&]))` + yamlLine
	blockScalar = `^( *+)[^\n#]*?[:-] ++(?:[&!]\S*+ ++)*+[|>][-+\d]*+` + yamlEnd +
		`.*+(?:\n(?:\g{-1} .*+|[ \r]*+(?=\n)))*+`
	plainScalar = `(?:[^\s:,]++|:(?=\S)|[ \t]++(?=[^\s#]))++` // as in brackets
	oneValue    = `["']? *+: *+(?:` + yamlQuoted + `|(?:\$\{[^}\n]*+\}|[^\n,}#])*+)`
	sectionName = `(?:services|` + otherSectionName + `)`

	claimDefinitions = `(?(DEFINE)` + scanRules + variableNames +
		`(?<like_compose>(?:\xef\xbb\xbf)?+(?:(?:---|%.*+)?` + yamlNext + `)*+(?:` + likeJSON + `|` + likeYAML + `))` +
		`(?<wanted>["']?(?:ports|ipv4_address)["']? *+:|` + anchorOfPorts + `|&(?=(?&address_anchor)))` +
		`(?<port_anchor>([\w.-]++)(?=` + laterInCode + `published` + isThatAlias + `))` +
		`(?<address_anchor>([\w.-]++)(?=` + laterInCode + `ipv4_address` + isThatAlias + `))` +
		`(?<ignored>^( *+)(?:environment|labels|driver_opts|args):(?: ++(?!.*?: ++&)` + yamlFlow + `)?` + yamlNext +
		`(?:(?=\g{-1} )(?! *+(?:ports|networks):(?! *+["'\w$])|.*?: ++&)` + yamlLine + `)*+)` + // a service can have such a name
		`(?<own_key>` + portKeys + `|<<|x-[\w.-]*+(?=: ++[\w"']))` +
		`(?<passed>["']?(?!published|target: ++&(?&port_anchor))(?&own_key)` + oneValue + `|\*[\w.-]++` +
		`|\n( *+)(?:name|app_protocol|x-[\w.-]*+): ++[^\s#&"'].*+(?:\n\g{-1} .*+)++|\n( *+)- name: [^"'\n].*+(?:\n\g{-1}   .*+)++` +
		`|["']?(?:(?:(?&bind):)?0?:)?` + portTarget + `(?&done)["']?)` +
		`(?<resume>(?<=ports)["']? *+:(?=` + yamlProperties + yamlNext + `?+ *+[-\[*])` +
		`|(?<=&)(?&address_anchor).*+|(?<!ports|ipv4_address)(?:["']?published["']? *+: *+)?(?&rest))` +
		`(?<variable>\$\w++|\$\{(?:[^$}\n]++|(?&variable))*+\})` +
		`(?<bind>` + hostAddress + `|(?&variable)|::1?)` +
		`(?<host_port>` + portNumbers + `|(?&variable))` +
		`(?<at_host_port>(?:(?<=&)|(?&to_value)[\s,{]target: ++&)(?&port_anchor)` + yamlProperties +
		`\s*+["']?(?=(?&host_port)(?&done))` +
		`|(?&to_value)[\s,\[{]["']?(?:published["']? *+:` + yamlProperties + `["']?(?=(?&host_port)(?&done))` +
		`|(?:(?&bind)?:)?(?=(?&host_port):[\d$])))` +
		`(?<at_address>(?:(?<=ipv4_address)["']? *+:|(?<=&)(?&address_anchor))` + yamlProperties + `\s*+["']?))`

	// A file is like a Compose file if it has services, and no section that Compose rejects.
	likeJSON = `\{\s*+["']?` + sectionName + `["']? *+:(?=[\s\S]*?\b(?:image|build|extends)["']? *+:)`
	likeYAML = `(?=( *+))(?=(?:.*+\n)*?\g{-1}["']?services["']? *+:(?!` + yamlNext + ` *+-))` +
		`(?:(?!\g{-1}["']?+(?!` + sectionName + `["']? *+:)\w[^\n:]*+:).*+\n?)*+\z`

	// An anchor counts if ports has its alias, or that of another anchor which has it.
	anchorOfPorts = `&([\w.-]++)(?=[\s\S]*?(?:ports["']? *+:` + hasThatAlias +
		`|&(?=[\w.-]++` + hasThatAlias + `)([\w.-]++)[\s\S]*?ports["']? *+:` + hasThatAlias + `))`
	hasThatAlias = `(?:(?&gap)|(?!\*\g{-1}(?&done))(?:<<:|(?&no_value)|(?!(?&other_key))[^\s,]++))*+\*`
	isThatAlias  = `["']? *+:\s++\*\g{-1}(?&done)`
	laterInCode  = `(?:.*+\n)*?[^#\n]*?(?<![\w.-])`

	referenceDefinitions = `(?(DEFINE)` + scanRules +
		`(?<compose_yaml>` + plainLineBreaks + yamlHeader + `(?=(?:.*+\n)*?(?:services|include):)` +
		`(?:(?=` + sectionName + `:(?!\S))` + yamlLine + restOfSection + `)++` + yamlFooter + `)` +
		`(?<wanted>(?:^|(?<=\xef\xbb\xbf))include:|["']?(?:extends|env_file|label_file)["']? *+:)` +
		`(?<ignored>(?!))(?<own_key>file|service|path|project_directory|required|format)` +
		`(?<passed>(?:file|path):|(?:service|format|required(?=: ++true))` + oneValue +
		`|project_directory: ++["']?\./?(?&done)["']?)` +
		`(?<resume>(?<=extends)["']? *+:(?: ++[\w"'$].*+)?|(?<=include|env_file|label_file)["']? *+:|(?&rest))` +
		`(?<input>(?=[^\s,]*?(?:\.ya?ml(?&done)|(?<![^\W_])(?i:env|secrets?|vars|labels?)(?![^\W_])))(?![^\s,]*?://)` +
		`(?:[\w./~@+-]|\$\w|\$\{\w++(?::?-[\w./~-]*+)?\})++(?&done)))`

	envDefinitions = `(?(DEFINE)` + variableNames +
		`(?<is>[ \t]*+[=:][ \t]*+["']?+)` +
		`(?<value_end>["']?(?:[ \t]++#|[ \t]*+\r?(?:\n|\z)))` +
		`(?<whole>(?:(?<=["'])(?=[^\n"']*+["'])|(?<!["'])))` + // its quotes close on this line
		`(?<port_setting>(?&port_name)(?&is)(?&whole))` +
		`(?<address_setting>(?&address_name)(?&is)(?&whole))` +
		`(?<wanted>(?&port_setting)(?!(?:0|-1)(?&value_end))(?:[^\s$]*+\$|[\d.:\[\]-]++(?:/\w++)?(?&value_end))` +
		`|(?&address_setting)(?:[^\s$]*+\$|` + privateAddress + `(?&value_end)))` +
		`(?<to_setting>(?>\A(?:\xef\xbb\xbf)?+|.*+)(?:\s++|export[ \t]|(?!(?&wanted))` +
		`(?:[^\s#=:]++[ \t]*+[=:][ \t]*+(["'])(?:\\[\s\S]|(?!\g{-1})[\s\S])*+.*+|.++))*+(?=(?&wanted))))`
)
