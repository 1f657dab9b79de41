package allowlist

// The filter of Compose files, a lexer in the way of routepatterns.go. Like allowlist.go, this file
// is data only.
//
// It prints nothing unless it understands the structure of the whole file. After each match, it steps
// over whole YAML nodes, so text in a string, a comment or another key's value is never taken for a
// key. grep keeps no state between matches, so the filter relies on a fixed indentation. It runs once
// for two spaces per level, and once for four.
const (
	composeFilterBy2 = composeRules + composeDefinitionsBy2
	composeFilterBy4 = composeRules + composeDefinitionsBy4
)

// No other pattern may read the files below these starting points.
var (
	composeFilters = argv{
		composeWords, composeFilterBy2, composeFilterBy4,
		composeKeywords, composeVariables, composeClaims, composeReferences, envClaims,
		volumeDevice,
	}
	composeStarts = argv{"{mountpoint}"}
)

// A key that is printed without its margin has a value that the filter does not understand. Of a port
// with a variable, only what follows the variable's name is printed. A dash alone stands for any
// other item.
const composeRules = `(?m)\A(?!(?&compose_file))[\s\S]++` + discard +
	`|\G(?!\A) *+, *+` + anyQuote + portMapping + anyQuote + // the next port in brackets
	`|\G(?&unprinted)` + discard +
	`|` + atSection + `name: ++` + valueStart + `(?=\d*+[a-z])[a-z0-9][a-z0-9_-]{0,62}+` + valueEnd +
	`|` + atSection + `(?:(?:name|include)(?=:)|services:)` +
	`|^(?=(?&service)) ++` + anyQuote + `[\w.-]++` + anyQuote + `:` +
	`|` + atAttribute + `image: ++` + valueStart + imageName + valueEnd +
	`|` + atAttribute + `network_mode: ++` + valueStart + `host` + valueEnd +
	`|` + atAttribute + `(?=(?&understood))(?:network_mode|profiles|scale|deploy|<<|ports:|networks:)` +
	`|` + atAttribute + `ports: ++\[ *+(?=(?&only_ports))` + anyQuote + portMapping + anyQuote +
	`|^(?&attribute)\K(?:` + composeKeys + `)(?=:)` +
	`|` + atItem + `- ++` + valueStart + portMapping + valueEnd +
	`|` + atItem + `(?:- ++)?(?:target|published): ++` + valueStart + portNumbers + valueEnd +
	`|` + atItem + `(?:- ++)?protocol: ++` + valueStart + `(?:tcp|udp|sctp)` + valueEnd +
	`|` + atItem + `(?:- ++)?(?:host_ip|ipv4_address): ++` + valueStart + ipv4Address + valueEnd +
	`|` + atItem + `(?:- ++)?(?:` + portKeys + `|ipv4_address):(?!\S)` +
	`|^(?&port_variable):?\K-` + portNumbers + `\}:` + portTarget + `(?=["']?(?&end))` +
	`|^(?&port_variable)(?::?-[\d.]++)?\K\}:` + portNumbers + `:` + portTarget + `(?=["']?(?&end))` +
	`|` + atItem + `-(?= )` +
	`|\z|[\s\S]++` + discard

// Where a rule applies, and the shapes of the values that it can print.
const (
	atSection   = `(?:^|(?<=\xef\xbb\xbf))` // or after a byte-order mark
	atAttribute = `^(?=(?&attribute)) ++`
	atItem      = `^(?&item)\K` // inside ports or networks
	valueStart  = `(?=(?&value))` + anyQuote
	valueEnd    = anyQuote + `(?=(?&end))`

	composeKeys = `image|ports|networks|network_mode|profiles|extends|provider|scale|deploy|<<`
	portKeys    = `target|published|protocol|host_ip|mode|name|app_protocol`

	imageName = `(?:[a-z0-9.-]{1,99}+:\d{1,5}/)?[a-z0-9][a-z0-9._/-]{0,199}+` +
		`(?::\w[\w.-]{0,127}+)?(?:@sha256:[0-9a-f]{64})?`
	ipv4Address = `\d{1,3}(?:\.\d{1,3}){3}`
	hostAddress = `(?:` + ipv4Address + `|\[[0-9a-f:]{2,39}\])`
	portNumbers = `[1-9]\d{0,4}+(?:-[1-9]\d{0,4}+)?+`
	portTarget  = portNumbers + `(?:/(?:tcp|udp|sctp))?+`
	portMapping = `(?:` + hostAddress + `:)?` + portNumbers + `:` + portTarget
)

// composeWords prints only words of its own. "services" or "include" says that a file may be a Compose
// file, and a line break that it is none. If it has a merge key, the words, anchors and tags say what
// that could bring.
const composeWords = `\G(?:\A(?=[\s\S]*?<<)(?=[\s\S]*?\nservices:)|(?!\A)(?<!services|include|\n))[\s\S]*?\K` +
	`(?:\nservices:|\b(?:image|ports|ipv4_address|network_mode|profiles|extends|provider|scale|replicas)\b` +
	`|\\[xuU]|(?<=[\s\[{,:])[&!](?=[\w<%-]))` +
	`|\A[\s\S]*?\K(?:services|include)(?=["']?\s*+:)` +
	`|\A.*+\K\n|\z`
