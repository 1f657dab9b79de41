package allowlist

// The definitions that composeRules calls. They decide where its rules apply, and print nothing.
const (
	composeDefinitionsBy2 = `(?(DEFINE)(?<S> {2})(?<A> {4})` + composeContexts + yamlRules + `)`
	composeDefinitionsBy4 = `(?(DEFINE)(?<S> {4})(?<A> {8})` + composeContexts + yamlRules + `)`

	composeContexts = `(?<compose_file>` + composeFile + `)` +
		`(?<unprinted>(?:\A` + yamlHeader + `|(?!\A)` + restOfToken + `)(?:` + unprintedNode + `)*+(?!\G))` +
		`(?<service>` + serviceColumn + `(["']?)(?!x-)\w[\w.-]{0,62}+\g{-1}:)` +
		`(?<attribute>` + attributeColumn + `(?! ))` +
		`(?<item>` + insideAttribute + ` *+)` +
		`(?<value>(?!(?:null|true|false)(?!\S))(["']?)[^\s"']++\g{-1}` + yamlEnd + `)` + // a string of one word
		`(?<understood>` + understoodAttribute + `)` +
		`(?<only_ports>(?:(["']?)` + portMapping + `\g{-1} *+(?:, *+(?!\])|(?=\])))++\]` + yamlEnd + `)` +
		`(?<port_variable>(?&item)- ++["']?(?:` + hostAddress + `:)?\$\{\w++)`
)

// YAML, as far as needed to tell where a node ends. Each constant calls the definition of that letter.
const (
	serviceColumn   = `(?&S)`
	attributeColumn = `(?&A)`
	yamlEnd         = `(?=(?&end))` // only a comment follows on this line
	yamlNext        = `(?&N)`       // steps to the next line that has more than a comment
	yamlQuoted      = `(?&Q)`
	yamlPlain       = `(?&T)` // as far as it is on this line
	yamlFlow        = `(?&F)` // in brackets or braces
	yamlProperties  = `(?&P)` // blanks, anchors and tags
	yamlKey         = `(?&K)`
	yamlScalar      = `(?&O)` // one that has no escapes, and ends on this line
	yamlLine        = `(?&L)` // with the further lines of a string or flow that begins on it
	insideAttribute = `(?&D)` // this line belongs to the attribute above it
	keyLine         = `(?&H)` // yamlLine, unless one of composeKeys has a folded value

	yamlRules = `(?<end>[ \t]++#|[ \t]*+\r?(?:\n|\z))` +
		`(?<N>(?:[ \t]*+(?:#.*+)?\r?(?:\n|\z))++)` +
		`(?<Q>"(?:[^"\\]++|\\[\s\S])*+"|(?:'[^']*+')++)` +
		`(?<T>(?![-?:](?!\S)|["'\[\]}{#|>&!,])(?=\S)(?:[^\s:]++|:(?=\S)|[ \t]++(?=[^\s#]))++)` +
		`(?<F>[\[{](?:[\s,:?]++|#.*+|[&!][^\s,\[\]}{]*+|` + yamlQuoted + `|` + yamlFlow +
		`|(?!["'])(?:[^\s,:?\[\]}{]++|:(?=\S)|\s++(?!#))++)*+[\]}])` +
		`(?<P>[ \t]*+(?:[&!]\S*+[ \t]*+)*+)` +
		`(?<O>"[^"\\\n]*+"|'[^'\n]*+'|` + yamlPlain + `)` +
		`(?<K>` + yamlProperties + yamlScalar + `[ \t]*+:(?!\S))` +
		`(?<L>(?<m> *+)(?:` + blockScalarLine + `|` + entryLine + `|` + valueLine + `)` + yamlNext + `)` +
		`(?<D>(?=` + attributeColumn + `(?: |-(?!\S))))` +
		`(?<H>(?!( *+)(?:name|include|` + composeKeys + `):` + yamlProperties +
		`(?:[|>]|` + yamlPlain + yamlNext + `\g{-1} ))` + yamlLine + `)`

	// The three kinds of line, after their margin m. A plain scalar takes the deeper lines that
	// continue it. Explicit keys and nested dashes fit none, so a file with them is refused.
	blockScalarLine = `(?:- (?! )` + yamlKey + `(?<d>)|` + yamlKey + `|-(?!\S))` + yamlProperties +
		`[|>][+-]?` + yamlEnd + `.*+(?:\n(?:\k<m>(?(<d>)  ) .*+|[ \r]*+(?=\n)))*+`
	entryLine = `(?:-(?!\S)` + yamlKey + `?+|` + yamlKey + `)` + yamlProperties +
		`(?:` + yamlQuoted + `|` + yamlFlow + `|` + yamlPlain +
		`(?:` + yamlNext + `\k<m> ++(?!\? )` + `(?:[^\n:]++|:(?=\S))++(?!:))*+` +
		`(?!` + yamlNext + `\k<m> ++(?!` + yamlKey + `)))?`
	valueLine = `(?=\S)` + yamlProperties + `(?:` + yamlQuoted + `|` + yamlFlow + `|` + yamlPlain +
		`(?!` + yamlNext + ` *+(?:-\s|["'\[{|>&!])))?`

	restOfAttribute = `(?:` + insideAttribute + yamlLine + `)*+`
	restOfSection   = `(?:(?= |-(?!\S))` + yamlLine + `)*+`
	restOfKey       = `:` + yamlProperties + `(?:` + yamlQuoted + `|` + yamlFlow + `|` + yamlPlain + `)?+` + yamlNext
)

// What a file must be: one document that has only Compose's sections, with at least one of its usual
// attributes, and with no line break that YAML knows and grep does not.
const (
	composeFile = plainLineBreaks +
		`(?=(?:.*+\n)+?` + attributeColumn +
		`(?:image|build|extends|ports|environment|volumes|labels|networks|restart|deploy|devices|<<):)` +
		yamlHeader + otherSections + `services:` + yamlEnd + yamlNext + `(?:` + composeService + `)++` + otherSections + yamlFooter

	plainLineBreaks  = `(?=(?:[^\r\xc2\xe2]++|\r\n|\xc2(?!\x85)|\xe2(?!\x80[\xa8\xa9]))*+\z)`
	yamlFooter       = `(?:\.\.\.` + yamlEnd + yamlNext + `)?+\z`
	otherSectionName = `version|name|include|networks|volumes|secrets|configs|models|x-[\w.-]*+`

	yamlHeader    = `(?:\xef\xbb\xbf)?+` + yamlNext + `?+(?:---` + yamlEnd + yamlNext + `)?+`
	otherSections = `(?:(?=(?:` + otherSectionName + `):(?!\S))` +
		keyLine + restOfSection + `)*+`
	composeService = `(?&service)(?: ++&[\w.-]++)?` + yamlEnd + yamlNext +
		`(?:(?=` + attributeColumn + `(?:[a-z][\w.-]*+|<<):(?!\S))` + keyLine + restOfAttribute + `)++`
)

// What the lexer steps over, and the attributes whose values it understands.
const (
	// After a token that ends before its colon, the whole value is skipped. The line of any other
	// token is known to hold no open string.
	restOfToken = `(?:(?=:)(?:(?<=name|include)` + restOfKey + restOfSection + `|` + restOfKey + restOfAttribute + `)` +
		`|(?!:).*+` + yamlNext + `)`
	unprintedNode = `(?=[a-z])(?!(?:name|include|services):)` + yamlLine + restOfSection +
		`|(?=` + attributeColumn + `(?!(?:` + composeKeys + `):)[a-z])` + yamlLine + restOfAttribute +
		`|(?&item)(?:- ++(["']?)(?:` + ipv4Address + `::)?` + portTarget + `\g{-1}` + yamlEnd +
		`|(?!- |(?:` + portKeys + `|ipv4_address):)).*+` + yamlNext

	understoodAttribute = `network_mode: ++["']?(?:bridge|none|service:|container:)` +
		`|profiles:(?: ++\[ *+|` + yamlNext + `(?&item)- ++)["']?[\w$]` +
		`|scale: ++[1-9]` +
		`|deploy:` + yamlNext + `(?:` + insideAttribute +
		`(?!.*?(?:[*!\\]|(?<!\$)\{|replicas(?!: ++[1-9])))` + yamlLine + `)*+(?!` + insideAttribute + `)` +
		`|<<: ++\[?(?:[ ,]*+\*[\w.-]++)++ *+\]?` + yamlEnd +
		`|ports:(?:` + portList + `| ++\[\]` + yamlEnd + `)` +
		`|networks:` + networkList

	// The lexer enters ports and networks only if each of their lines has a known form.
	portList = yamlNext + `(?=( *+))(?:` + insideAttribute + `\g{-1}(?:- ++` + yamlScalar +
		`|[ -] ++(?:` + portKeys + `): ++` + yamlScalar + `)` + yamlNext + `)++(?!` + insideAttribute + `)`
	nameList    = ` ++\[(?:[\w .,-]|"[\w.-]*+"|'[\w.-]*+')*+\]`
	networkList = `(?:` + nameList + `)?` + yamlNext + `(?:` + insideAttribute +
		` *+(?:- ++(?!.*[\d}]:\d)` + yamlScalar + `|(?!driver_opts|x-)\w[\w.-]*+:` +
		`(?: ++(?!\*)` + yamlScalar + `| ++\{ *+\}|` + nameList + `)?)` + yamlNext + `)*+(?!` + insideAttribute + `)`
)
