package allowlist

import (
	"cmp"
	"fmt"
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const startOfDefinitions = `(?(DEFINE)`

// A lexerRule is one outermost alternative of a lexer. One that only steps over text prints nothing.
type lexerRule struct{ passes, prints string }

// splitTopLevel splits a pattern at each separator outside its groups.
func splitTopLevel(pattern, separator string) []string {
	parts, depth := []string{""}, 0
	for _, token := range patternToken.FindAllString(pattern, -1) {
		switch {
		case token == separator && depth == 0:
			parts = append(parts, "")
			continue
		case token == "(":
			depth++
		case token == ")":
			depth--
		}
		parts[len(parts)-1] += token
	}
	return parts
}

func lexerRules(lexer string) (rules []lexerRule) {
	lexer, _, _ = strings.Cut(lexer, startOfDefinitions)
	for _, rule := range splitTopLevel(lexer, "|") {
		if passed, isSkipped := strings.CutSuffix(rule, discard); isSkipped {
			rules = append(rules, lexerRule{passes: passed})
			continue
		}
		parts := splitTopLevel(rule, `\K`)
		rules = append(rules, lexerRule{strings.Join(parts[:len(parts)-1], `\K`), parts[len(parts)-1]})
	}
	return rules
}

// withoutGroups removes the groups whose opening matches opener.
func withoutGroups(pattern string, opener *regexp.Regexp) (rest string) {
	depth := 0
	for _, span := range patternToken.FindAllStringIndex(pattern, -1) {
		switch token := pattern[span[0]:span[1]]; {
		case token == "(" && (depth > 0 || opener.MatchString(pattern[span[0]:])):
			depth++
		case depth == 0:
			rest += token
		case token == ")":
			depth--
		}
	}
	return rest
}

var (
	conditionOpener  = regexp.MustCompile(`^\(\?<?[=!]`)
	definitionOpener = regexp.MustCompile(`^` + regexp.QuoteMeta(startOfDefinitions))
	// printsUnseen is the syntax by which a rule could print more than its own text shows.
	printsUnseen = regexp.MustCompile(`\\[Kgk1-9]|\(\*|\(\?[&(R0-9P+]`)
)

// unreadable says why a reviewer could not tell from the rules alone what a lexer prints.
func unreadable(lexer string) string {
	rules, definitions, _ := strings.Cut(lexer, startOfDefinitions)
	if withoutGroups(lexer, definitionOpener) != rules {
		return "something follows its definitions"
	}
	if strings.Contains(definitions, `\K`) || strings.Contains(strings.ReplaceAll(rules, discard, "")+definitions, "(*") {
		return "it has a definition with \\K, or a verb that does not discard"
	}
	for _, rule := range lexerRules(lexer) {
		if printsUnseen.MatchString(withoutGroups(rule.prints, conditionOpener)) {
			return fmt.Sprintf("the rule %s prints what it does not show", rule.prints)
		}
	}
	return ""
}

func TestLexersShowWhatTheyPrint(t *testing.T) {
	for _, l := range lexers {
		for _, pattern := range l.patterns {
			if reason := unreadable(pattern); reason != "" {
				t.Errorf("%s: %s", l.name, reason)
			}
		}
	}
	const definitions = `(?(DEFINE)(?<a>.+))`
	for lexer, isReadable := range map[string]bool{
		`(?&a)(*SKIP)(*F)|(?&a)\Kkey(?!(?&a))` + definitions: true,
		`key(?&a)` + definitions:                             false,
		`(?:(?&a)\K)?key` + definitions:                      false,
		`key` + definitions + `|.+`:                          false,
		`(?=(.+))key\g{-1}`:                                  false,
		`.+(*ACCEPT)(*SKIP)(*F)`:                             false,
		`(?:.+|x(*SKIP)(*F))`:                                false,
	} {
		if reason := unreadable(lexer); (reason == "") != isReadable {
			t.Errorf("%s: got %q", lexer, reason)
		}
	}
}

// valueOf returns the text of a constant string, and nothing for any other expression.
func (d definitions) valueOf(n ast.Node) string {
	switch n := n.(type) {
	case *ast.ValueSpec:
		if len(n.Values) > 0 {
			return d.valueOf(n.Values[0])
		}
	case *ast.BinaryExpr:
		return d.valueOf(n.X) + d.valueOf(n.Y)
	case *ast.Ident:
		return d.valueOf(d.names[n.Name].node)
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // a number has no text
		return text
	}
	return ""
}

// withoutDefineBlocks drops the constants that hold the (?(DEFINE)...) block of a lexer, so addUsedBy does not enter them.
func (d definitions) withoutDefineBlocks() definitions {
	names := maps.Clone(d.names)
	maps.DeleteFunc(names, func(_ string, constant definition) bool {
		return strings.HasPrefix(d.valueOf(constant.node), startOfDefinitions)
	})
	return definitions{d.commands, names}
}

// A shape is a long constant, which the page shows by name instead of repeating its text in each rule.
type shape struct{ name, text string }

// shapesOf returns the shapes that a lexer's rules use, longest first.
func (d definitions) shapesOf(lexer ast.Node) (shapes []shape) {
	used := map[string]definition{}
	d.withoutDefineBlocks().addUsedBy(lexer, used)
	for name, constant := range used {
		if text := d.valueOf(constant.node); len(text) > 24 && !strings.Contains(text, `\K`) && !strings.Contains(text, discard) {
			shapes = append(shapes, shape{"‹" + name + "›", text})
		}
	}
	slices.SortFunc(shapes, func(a, b shape) int { return cmp.Or(len(b.text)-len(a.text), cmp.Compare(a.name, b.name)) })
	return shapes
}

// meaningsOfDefinitions has each definition that a rule calls.
var meaningsOfDefinitions = map[string]string{
	"end": "the end of a line, or a comment",

	"compose_file":  "a whole file with Compose's sections, whose YAML is understood",
	"unprinted":     "all up to the next line for a later rule: other sections, other attributes of a service, comments, and the rest of a value",
	"service":       "a key directly below `services`",
	"attribute":     "the margin of a key directly below a service",
	"item":          "the margin of a line below such a key. Only `ports` and `networks` are entered",
	"value":         "one word that ends its line, with or without quotes",
	"understood":    "one of these keys with a value of a known form",
	"only_ports":    "a list that has nothing but port mappings",
	"port_variable": "an item up to the end of the name in `${NAME`",

	"like_compose": "a file that has `services`, and no section that Compose rejects",
	"compose_yaml": "a whole file with Compose's sections, whose YAML is understood",
	"to_key":       "all up to the next key that this scan wants, outside comments and strings. For ports, that includes an anchor which `ports` or `ipv4_address` uses",
	"to_value":     "all up to the next value of such a key. It ends at the next key of another kind",
	"at_host_port": "the same, and on to the machine's side of a port mapping, or to the value of `published`, or of an anchor that it uses",
	"at_address":   "what is between `ipv4_address`, or an anchor that it uses, and its value",
	"done":         "the end of a value",
	"port_name":    "a name that has the word `PORT`",
	"address_name": "a name that has the word `IP`, `IPV4`, `ADDR` or `ADDRESS`",
	"input":        "a whole path that ends like a YAML file's or has the word `env`, and that is no URL",

	"to_setting":      "all lines up to the next that sets such a name to a port, a private address or a variable, outside comments and strings",
	"port_setting":    "a name that has the word `PORT`, up to its value",
	"address_setting": "a name that has the word `IP`, `IPV4`, `ADDR` or `ADDRESS`, up to its value",
	"value_end":       "the end of a line, or a comment, after any closing quote",

	"field":    "one field of a list with commas. A list continues only after a match that stops before a comma",
	"duration": "a lease time",

	"nginx_file":       "a file in which a line begins like a block or directive of nginx",
	"words":            "the words, strings and comments up to the next `;` or brace",
	"lua":              "a block of Lua",
	"block":            "a block in braces",
	"one_word":         "a string without spaces, braces, escapes or `;`",
	"files":            "the arguments before one that begins with `@`",
	"user":             "an `@` in the rest of the directive",
	"used_by_upstream": "a variable that is the host or port of an upstream within the next 4,000 bytes",
	"redirects_all":    "the arguments that redirect every request",

	"object": "a JSON object",

	"traefik_file":      "a file with a section for routers, services, middlewares or entry points",
	"no_login":          "a router or service whose name ends with `Auth`",
	"other_options":     "the options in braces that are not printed",
	"secret_key":        "the key of a plugin, headers, a login or certificate resolvers",
	"unprinted_section": "such a key, text of several lines, or a key at the top that is not Traefik's and has no anchor, with all below it",
}

var definitionCall = regexp.MustCompile(`\(\?&(\w+)\)`)

// longestRule is as much as a reviewer is asked to take in at once.
const longestRule = 3 * pageWidth

// listRules gives each rule of a lexer one line, and then each shape and definition that is not yet explained.
func listRules(t *testing.T, pattern string, shapes []shape, explained map[string]bool) string {
	var list strings.Builder
	shorten := func(text string) string {
		whole := text
		for _, s := range shapes {
			if s.text != whole {
				text = strings.ReplaceAll(text, s.text, s.name)
			}
		}
		if len(text) > longestRule {
			t.Errorf("split this, or move its conditions to the definitions: %s", text)
		}
		return "`" + text + "`"
	}
	for i, rule := range lexerRules(pattern) {
		switch {
		case rule.prints == "":
			fmt.Fprintf(&list, "%d. Skips %s\n", i+1, shorten(rule.passes))
		case rule.passes == "":
			fmt.Fprintf(&list, "%d. **Prints** %s\n", i+1, shorten(rule.prints))
		default:
			fmt.Fprintf(&list, "%d. After %s, **prints** %s\n", i+1, shorten(rule.passes), shorten(rule.prints))
		}
	}
	list.WriteString("\n")
	for _, s := range shapes {
		if strings.Contains(list.String(), s.name) && !explained[s.name] {
			explained[s.name] = true
			fmt.Fprintf(&list, "- %s is %s\n", s.name, shorten(s.text))
		}
	}
	for _, call := range definitionCall.FindAllStringSubmatch(list.String(), -1) {
		meaning, known := meaningsOfDefinitions[call[1]]
		if !known {
			t.Errorf("%s needs a meaning", call[0])
		}
		if !explained[call[0]] {
			explained[call[0]] = true
			fmt.Fprintf(&list, "- `%s` matches %s.\n", call[0], meaning)
		}
	}
	return strings.TrimSpace(list.String()) + "\n\n"
}
