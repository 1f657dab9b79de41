package allowlist

// Filters for settings, all PCRE. This file contains only data.
//
// grep -o prints each match on a line of its own. Text before \K stays on the node, and \G
// continues where the previous match on the same line ended.

// In these, settings.go replaces KEY and OPTION by the lists in settingkeys.go.
const (
	// colonSettings reads the format "key: value". Of notes, it sends the first character.
	colonSettings = `^\s*(KEY)\s*[:=]\s*+` + shownValue + afterWithheldOption +
		`|^\s*` + settingName + `(?=\s*[:=]\s*\S):?` +
		`|^#|^\[[\w:-]+\]`

	// sectionSettings reads a heading "type: ID" and the indented lines "key value" below it.
	// A name without its value ends in a space, unlike a flag that has none.
	sectionSettings = `^\s+(KEY)\s++` + shownValue + afterWithheldOption +
		`|^\s+` + settingName + `(:?\s(?=\s*\S)|(?=\s*$))` +
		`|^` + settingName + `:(\s*[\w.:-]+(?=\s*$))?`

	settingName = `[a-z][\w.-]{0,63}`

	// shownValue is the list of items up to a sub-option that is not listed, and that one's name.
	shownValue = hasNoCredentials +
		`((?<item>(?<option>(OPTION)=[^,]*)|[^,=]+(?![^,]))(,(?&item))*+` + withheldOption +
		`|` + settingName + `=)`
	withheldOption      = `(,(` + settingName + `=)?)?`
	afterWithheldOption = `|\G(?<=[=,])[^,]*+\K(,(?&option))*+` + withheldOption

	// hasNoCredentials rejects any URL, and an @ unless it is in a path or a local user's ID.
	hasNoCredentials = `(?!.*//)(?=/|[^@]*$|[\w.-]+@(pam|pve)$)`
)

const (
	// mappingHeading is the ID of a resource mapping, which has no type.
	mappingHeading = `|^[\w.-]+$`

	// clusterFSMark matches a word in /etc/pve/.members. It shows that files are really absent, and
	// not hidden because pmxcfs has stopped.
	clusterFSMark = `^\{?\K"nodename"`
)

// vmidRulesPattern sends the word of clusterFSMark, VMIDs, the four options of next-id, and one
// character of anything after those.
const vmidRulesPattern = `^\{?"nodename"|^\d{1,18}(-\d{1,18})?$` +
	`|^\s*next-id:([\s,]*(lower|upper|unique|enforce)=\w{1,10})*[\s,]*.?`

// usersPattern reads user.cfg. It leaves out the names, email address, comment and keys of a user,
// and the comments of tokens, groups and pools. The colons around those show that they are set.
const usersPattern = clusterFSMark +
	`|^\s*((user|token):[^:]*(:[\d\s]*){2}|(group|role)(:[^:]*){2}|acl(:[^:]*){4})(:+|$)` +
	`|\G(?<=:)[^:]+\K:+` +
	`|^\s*pool:[\w./-]+(:` + poolMembers + `)?|\G(?<=[\w.-]):[^:]+\K` + poolMembers

const poolMembers = `:[\d,]*:[\w.,-]*(:|$)`

// aptSourcesPattern reads both formats of APT's sources, also where they are commented out.
const aptSourcesPattern = `^[\s#]*(deb|deb-src)\s+(\[\s*(` + aptOption + `\s*)*\]\s*)?` + aptScheme +
	`|^[\s#]*(deb|deb-src)\s+\[(?=.*\]\s*` + aptScheme + `)|\G(?<=\[).*?\K\]\s*` + aptScheme + // other options
	`|^[\s#]*(?i:URIs):\s*` + aptScheme +
	// A server's name, after @ if credentials precede it. A path other than Debian's and Proxmox's
	// can be a token, so only its slash is sent.
	`|\G(?<=:)//([^/\s]*(?=@))?\K@?[\w.-]+(:\d+)?(?=[/\s]|$)(?!\S*@)(` + aptPublicPath + `|/(?=\S))?` +
	// After a URL: a further one, or the suite and components.
	`|\G((?<=\[).*?\]|(?<=[\w/]))\S*\K\s+(` + aptScheme + `|` + aptWords + `)` +
	`|^[\s#]*(?i:Types|Suites|Components|Architectures|Enabled|Trusted):\s*` + aptWords +
	`|^[\s#]*(?i:Signed-By):\s*/[\w./-]+(?=\s*$)` +
	// Every other line leaves a mark, so that a gap in the numbers is the end of a stanza.
	`|^[A-Za-z][\w-]{0,63}:|^#|^\s(?=\s*\S)`

const (
	aptOption     = `(arch|lang|signed-by|target|trusted)=[\w,./-]+`
	aptScheme     = `[a-z][a-z0-9+]*:((?=//)|[/[])`
	aptWords      = `(([\w.-]+(/updates)?|\.?/)(\s+|$))++(?=#|$)`
	aptPublicPath = `/debian(-security|/(pve|pbs|pbs-client|pdm|pmg|devel|ceph-[a-z]+))?/?(?!\S)`
)
