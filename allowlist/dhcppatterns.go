package allowlist

// Patterns for DHCP servers. The filters are lexers like those of routepatterns.go. A token that
// begins with a comma or an equals sign continues the line of the token before it.

// What is searched, for find. The names of files equal the --include options of the commands for
// LXC containers, since the client takes each file that is listed as "read" for complete.
const (
	dhcpRoot    = `.*/proc/[0-9]+/root/`
	dhcpCmdline = `.*/proc/[0-9]+/cmdline`

	dnsmasqHomes = `(etc/(dnsmasq\.d|pihole|pihole/hosts)|var/lib/(misc|dnsmasq))`
	dnsmasqInEtc = `etc/(dnsmasq\.conf|dnsmasq[a-z._-]*hosts|ethers|hosts)`
	keaHomes     = `(etc|var/lib)/kea`
	adGuardHomes = `(etc|opt|var/lib)/(AdGuardHome|adguardhome)(/conf|/work)?(/data)?`

	dnsmasqFiles = dhcpCmdline + `|` + dhcpRoot + `(` + dnsmasqInEtc + `|` + dnsmasqHomes +
		`/([^/]*(\.conf|hosts|leases)|custom\.list|local\.list|README))`
	keaFiles     = dhcpRoot + keaHomes + `/[^/]*(\.conf|\.json|(\.csv|\.leases)[^/]*)`
	adGuardFiles = dhcpRoot + adGuardHomes + `/(AdGuardHome\.yaml|leases\.json)`
	dhcpFiles    = dnsmasqFiles + `|` + keaFiles + `|` + adGuardFiles

	dhcpEntries = dhcpFiles + `|` + dhcpRoot + `(etc|opt|var(/lib)?|` + dnsmasqHomes + `|` + keaHomes +
		`|` + adGuardHomes + `(/leases\.db)?|etc/(dnsmasq\.d|pihole/hosts)/[^/]+)?`

	dhcpEntryFormat = `%p:0:%y\0`
	dhcpReadFormat  = `%p:0:read\0`
)

var dhcpTrees = argv{
	"/etc", "/opt/AdGuardHome", "/opt/adguardhome", "/var/lib/misc", "/var/lib/dnsmasq", "/var/lib/kea",
	"/var/lib/AdGuardHome", "/var/lib/adguardhome", "/conf", "/data", "/work", "/pihole", "/dnsmasq", "/kea",
}

const (
	dhcpAddress = `[0-9]{1,3}(?:\.[0-9]{1,3}){3}`
	dhcpMAC     = `[[:xdigit:]]{1,2}(?::[[:xdigit:]]{1,2}){5}`
	dhcpName    = `[\w.-]{1,253}+`

	// dhcpPath matches only the places that are searched, and the suffixes of dnsmasq's conf-dir.
	dhcpPath = `/(?:dev/null|` + dnsmasqInEtc + `|(?:` + dnsmasqHomes + `|` + keaHomes + `|` + adGuardHomes +
		`)(?:/[\w.-]*+)?)(?:,\*?\.[\w.-]++)*+`

	// dhcpArguments sees one argument at a time. It prints the options that name a file or a range.
	dhcpArguments = `\A(?:-[bdDEfhkKnNqRz]*+[7CFGlZcw](?!,)|--?(?:config|work-dir)(?==|\z))(?:=?` + dhcpPath + `\z)?` +
		`|\A` + dhcpPath + `\z`
)

const (
	dnsmasqStart = `(?:\A--|^[ \t]*+)`
	dnsmasqOpen  = `[ \t]*+"?`
	dnsmasqClose = `"?(?:[ \t]*+(?=,)|(?=(?&end)))`
	usedAddress  = `(?!0\.|127\.)` + dhcpAddress

	// A rule steps over as few fields as possible, such as tags and client IDs.
	dnsmasqDefinitions = `(?(DEFINE)(?<field>[=,](?:"[^"\n]*+"|[^,"#\n]|(?<=\S)#)*+)` +
		`(?<duration>[0-9]++[smhdw]?\b(?!-)|infinite\b)` +
		`(?<end>[ \t\r]*(?:$|(?<=\s)#)))`
)

// dnsmasqFilter also sees other programs' files in /etc, where the word after an address can be a
// secret. Of a line in the format of /etc/hosts, it therefore prints only the address. Only a
// comma continues a line, so a token that takes all its commas is the last.
const dnsmasqFilter = `(?m)` + oversized +
	`|` + dnsmasqStart + `address[ \t]*+=[ \t]*+(?:/[^\s/]*+(?=/))++\K/` + usedAddress + `(?!\S)` + // address=/NAME/10.0.0.5
	`|^[ \t]*+[[:xdigit:]]{1,2}(?:-[[:xdigit:]]{1,2}){5}[ \t]++\K` + usedAddress + `(?!\S)` + // ethers, with dashes
	`|` + dhcpArguments +
	`|^[ \t]*+dhcp-range[^#\n]*(?:::|(?::[[:xdigit:]]++){7}).*+` + discard + // IPv6
	`|` + dnsmasqStart + `\K(?:conf-(?:file|dir)|dhcp-(?:leasefile|hostsfile|hostsdir)|addn-hosts|hostsdir)(?![^\s=])` +
	`(?:[ \t]*+=` + dnsmasqOpen + dhcpPath + `(?="?(?&end)))?` +
	`|` + dnsmasqStart + `\K(?:dhcp-(?:range|host|relay)|host-record|conf-script|read-ethers|leasefile-ro)(?![^\s=])` +
	`|\G(?<=dhcp-range)[ \t]*+(?&field)*?\K[=,]` + dnsmasqOpen + dhcpAddress + dnsmasqClose +
	`,` + dnsmasqOpen + `(?:` + dhcpAddress + `|static|proxy)` + dnsmasqClose + `,*+` +
	`|\G(?:(?<=dhcp-host|host-record)[ \t]*+|(?!^)(?=,))(?&field)*?\K[=,]` + dnsmasqOpen +
	`(?:` + dhcpAddress + `|` + dhcpMAC + `|(?!(?&duration))` + dhcpName + `)` + dnsmasqClose +
	`|^[0-9]++ [[:xdigit:]:-]*+ ` + dhcpAddress + `(?: ` + dhcpName + `)?(?= )` + // a lease
	`|^[ \t]*+\K` + dhcpMAC + `[ \t]*+,++(?![^#\n]*?` + dhcpAddress + `)` + // a list without an address
	`|^[ \t]*+\K` + dhcpMAC + `(?:[ \t]++` + dhcpAddress + `)?(?![\w:])[ \t]*+` + // dhcp-hostsfile, ethers
	`|^(?:[^=#\n]*?,)?[ \t]*+\K` + usedAddress + `(?:,++|(?!\S))` +
	`|.++` + discard + dnsmasqDefinitions

const (
	keaValue = `"\s*+:\s*+"`
	keaKeys  = `"(?:Dhcp4|pool|ip-address|lease-database|hosts-databases?|config-databases)"(?=\s*+:)`
)

// keaFilter reads Kea's JSON, which has comments and includes, and its lease files.
const keaFilter = `(?m)` + oversized + `|` + dhcpArguments +
	`|\A(?!address,hwaddr,|[\s\S]*?(?:` + keaKeys + `|"memfile"|<\?include))[\s\S]++` + discard +
	`|^` + dhcpAddress + `,[[:xdigit:]:]*+(?=,)` +
	`|\G(?<=[0-9]{9}),[0-9]++,[01],[01]\K,` + dhcpName + `(?=,)` + // the host name
	`|\G,[[:xdigit:]:]*+,[0-9]++\K,[0-9]{9,10}(?=,)` + // the expiry time
	`|\G(?<=[\w.-])(?<!false),.*+` + discard + // the rest of a lease
	`|(?:(?:#|//).*+|/\*[\s\S]*?\*/)` + discard +
	`|[}{]|<\?include(?:\s*+"` + dhcpPath + `")?` +
	`|"(?:pool` + keaValue + `[0-9. /-]++|ip-address` + keaValue + `(?:` + dhcpAddress + `)?` +
	`|hw-address` + keaValue + dhcpMAC + `|hostname` + keaValue + dhcpName + `|type` + keaValue + `memfile` +
	`|name` + keaValue + `(?:/var/lib/kea/)?[\w.-]+\.(?:csv|leases))"` +
	`|"persist"\s*+:\s*+false|"name"(?=\s*+:)|` + keaKeys +
	`|` + doubleQuoted + discard

// adGuardFilter reads leases.json, and the section dhcp of AdGuardHome.yaml.
const adGuardFilter = `(?m)` + oversized + `|` + dhcpArguments +
	`|(?:\A(?=\s*+\{)|\G(?<=["}]))(?:` + doubleQuoted + `|[^"}]++)*?\K` +
	`(?:\}|"static"(?=\s*+:\s*+true)|"(?:ip` + keaValue + dhcpAddress + `|mac` + keaValue + dhcpMAC +
	`|hostname` + keaValue + dhcpName + `|expires` + keaValue + `[0-9T:.+Z-]{20,35})")` +
	`|^(?!dhcp:)[^\s#].*+(?:\n(?![^\s#]).*+)*+` + discard + // any other section
	`|^ ++\K(?:enabled: ++(?:true|false)|range_(?:start|end): ++` + anyQuote + dhcpAddress + `)\b` +
	`|.++` + discard
