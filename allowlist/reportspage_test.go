package allowlist

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A definition is the source of a command's entry, or of a constant or variable of the data files.
type definition struct {
	file, text string
	node       ast.Node
}

// definitions holds them by the command's ID or by their name.
type definitions struct {
	commands, names map[string]definition
}

func readDefinitions(t *testing.T) definitions {
	all := definitions{map[string]definition{}, map[string]definition{}}
	for _, file := range append(slices.Clone(dataFiles), "words.go") {
		text := readText(t, file)
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		define := func(n ast.Node, comments ...*ast.CommentGroup) definition {
			d := definition{file, text[n.Pos()-parsed.FileStart : n.End()-parsed.FileStart], n}
			for _, comment := range comments {
				d.text = comment.Text() + d.text
			}
			return d
		}
		var declaration *ast.GenDecl
		ast.Inspect(parsed, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GenDecl:
				declaration = n
			case *ast.ValueSpec:
				if n == declaration.Specs[0] {
					all.names[n.Names[0].Name] = define(n, n.Doc, declaration.Doc)
				} else {
					all.names[n.Names[0].Name] = define(n, n.Doc)
				}
			case *ast.CompositeLit:
				if id, ok := fieldOf(n, "ID").(*ast.BasicLit); ok {
					name, _ := strconv.Unquote(id.Value) // the file compiles
					all.commands[name] = define(n)
				}
			}
			return true
		})
	}
	return all
}

func fieldOf(literal *ast.CompositeLit, name string) ast.Expr {
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok && fmt.Sprint(field.Key) == name {
			return field.Value
		}
	}
	return nil
}

// arguments returns the expression of each word of a command.
func (d definitions) arguments(id string) []ast.Expr {
	words := slices.Clone(fieldOf(d.commands[id].node.(*ast.CompositeLit), "Argv").(*ast.CompositeLit).Elts)
	for _, list := range d.sharedLists(id) {
		words = append(words, d.names[list.(*ast.Ident).Name].node.(*ast.ValueSpec).Values[0].(*ast.CompositeLit).Elts...)
	}
	return words
}

// sharedLists returns the names in a command's field then.
func (d definitions) sharedLists(id string) []ast.Expr {
	if ByID(id).then == nil {
		return nil
	}
	return fieldOf(d.commands[id].node.(*ast.CompositeLit), "then").(*ast.CompositeLit).Elts
}

// addUsedBy adds the definitions of which an expression is made, at any depth.
func (d definitions) addUsedBy(n ast.Node, used map[string]definition) {
	ast.Inspect(n, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok && d.names[name.Name].node != nil && used[name.Name].node == nil {
			used[name.Name] = d.names[name.Name]
			d.addUsedBy(used[name.Name].node, used)
		}
		return true
	})
}

// linesOfReports counts the source of the level's commands, and that of the patterns and templates which they use.
// Of a lexer, it counts the rules, but not the definitions.
func linesOfReports(t *testing.T) (commands, patterns int) {
	all, used := readDefinitions(t).withoutDefineBlocks(), map[string]definition{}
	commands = countLines(all.names["reportCommands"].text)
	for _, id := range reportCommands {
		commands += countLines(all.commands[id].text)
		for _, word := range slices.Concat(all.arguments(id), all.sharedLists(id)) {
			all.addUsedBy(word, used)
		}
	}
	for _, d := range used {
		patterns += countLines(d.text)
	}
	return commands, patterns
}

const pageWidth = 100

// foldTemplate begins a line with each branch of one of Docker's templates, and breaks it before a field or a word.
func foldTemplate(text string) string {
	var lines []string
	for branch := range strings.SplitSeq(strings.NewReplacer("{{else if", "\n{{else if", "{{define", "\n{{define").Replace(text), "\n") {
		for len(branch) > pageWidth {
			end := pageWidth
			for _, before := range []string{` "`, "{{", `,"`} { // the best comes last
				if i := strings.LastIndex(branch[:pageWidth], before); i > pageWidth/3 {
					end = i
				}
			}
			lines, branch = append(lines, branch[:end]), branch[end:]
		}
		lines = append(lines, branch)
	}
	return strings.Join(lines, "\n")
}

// foldPattern gives each outermost alternative of a pattern its own line. It breaks a longer one where the
// fewest groups are open.
func foldPattern(text string) string {
	type place struct{ at, depth int }
	var places []place
	depth := 0
	isBasic := strings.Contains(text, `\|`) && !slices.Contains(patternToken.FindAllString(text, -1), "|")
	for _, span := range patternToken.FindAllStringIndex(text, -1) {
		switch token := text[span[0]:span[1]]; {
		case token == "|", token == `\|` && isBasic:
			places = append(places, place{span[0], depth})
		case token == "(", token == `\(` && isBasic:
			depth++
			places = append(places, place{span[0], depth})
		case token == ")", token == `\)` && depth > 0 && isBasic:
			depth--
		default:
			places = append(places, place{span[0], len(text)})
		}
	}
	var lines []string
	for start := 0; start < len(text); {
		end := place{len(text), len(text) + 1}
		for _, p := range places {
			switch length := p.at - start; {
			case length <= 0, length > pageWidth, end.depth == 0:
			case p.depth == 0, len(text)-start > pageWidth && length > pageWidth/3 && p.depth <= end.depth:
				end = p
			}
		}
		lines, start = append(lines, text[start:end.at]), end.at
	}
	return strings.Join(lines, "\n")
}

// revealsOf avoids a comparison with a command that is not on the page.
func revealsOf(f Form) string {
	isElsewhere := func(word string) bool { return ByID(word).ID != "" && !slices.Contains(reportCommands, word) }
	if isLong(f) && slices.ContainsFunc(regexp.MustCompile(`[a-z]+(-[a-z]+)+`).FindAllString(f.Reveals, -1), isElsewhere) {
		return "What the summary below lists."
	}
	return f.Reveals + "."
}

// foldWords begins a new line with each rule of find and each program that it starts.
func foldWords(words []string) string {
	var lines []string
	for i, word := range words {
		last := len(lines) - 1
		isFinds := slices.Contains(words[:i], "find") || slices.Contains(words[:i], "/usr/bin/find")
		switch {
		case i == 0:
			lines = append(lines, word)
		case isFinds && (word == "-o" || word == "-exec" && !strings.HasSuffix(lines[last], " -o")), len(lines[last])+len(word) >= pageWidth:
			lines = append(lines, "  "+word)
		default:
			lines[last] += " " + word
		}
	}
	return strings.Join(lines, "\n")
}

// A reportsPage prints each long argument once, under the name that it has in the source.
type reportsPage struct {
	strings.Builder
	definitions
	firstUse   map[string]string // of each long argument
	lexerNames map[string]string // by their patterns
	appendix   strings.Builder   // with the lexers
}

func (p *reportsPage) addCommand(t *testing.T, f Form) {
	fmt.Fprintf(p, "## %s\n\n%s. Rights: %s. Effect: %s. Source: [%s](%[5]s).\n\n", f.ID, f.Why, f.Rights, f.Effect, p.commands[f.ID].file)
	fmt.Fprintf(p, "**Can send** (%s): %s\n\n", strings.ToLower(string(f.output)), revealsOf(f))
	var words []string
	var long strings.Builder
	for i, word := range f.Argv {
		expression, used := p.arguments(f.ID)[i], map[string]definition{}
		p.addUsedBy(expression, used)
		if len(word) <= len(GuestPath) || len(used) == 0 && len(word) < pageWidth {
			if strings.Contains(word, " ") {
				word = "'" + word + "'"
			}
			words = append(words, word)
			continue
		}
		name := fmt.Sprintf("%s:%d", f.ID, i)
		if identifier, ok := expression.(*ast.Ident); ok {
			name = identifier.Name
		}
		words = append(words, "‹"+name+"›")
		l, isLexer := lexerOf(word)
		if isLexer {
			anchor := strings.ToLower(strings.NewReplacer(" ", "-", "'", "").Replace(l.name))
			fmt.Fprintf(&long, "‹%s› is a lexer, whose rules are under [%s](#%s).\n\n", name, l.name, anchor)
			p.lexerNames[word] = name
		}
		if first := p.firstUse[name]; first != "" {
			if first != f.ID && !isLexer {
				fmt.Fprintf(&long, "‹%s› is under [%s](#%[2]s).\n\n", name, first)
			}
			continue
		}
		p.firstUse[name] = f.ID
		files := map[string]bool{}
		for _, d := range used {
			if d.file != "words.go" { // which only joins lists
				files[fmt.Sprintf("[%s](%[1]s)", d.file)] = true
			}
		}
		from := ""
		if len(files) > 0 {
			from = ", from " + proseList("and", slices.Sorted(maps.Keys(files)))
		}
		fold := foldPattern
		if f.Argv[i-1] == "--format" {
			fold = foldTemplate
		}
		section := &long
		if isLexer {
			section = &p.appendix
		}
		fmt.Fprintf(section, "‹%s›%s:\n\n```text\n%s\n```\n\n", name, from, fold(word))
	}
	fmt.Fprintf(p, "```text\n%s\n```\n\n", foldWords(words))
	if isLong(f) {
		summary, err := summarise(f.Argv)
		if err != nil {
			t.Fatal(f.ID, err)
		}
		p.WriteString(summary + "\n")
	}
	p.WriteString(long.String())
}

func (p *reportsPage) addRules(t *testing.T) {
	p.WriteString("## Rules of the lexers\n\n" +
		"At each position in a file, `grep` applies the first rule that matches. Only what follows **prints** can leave the host, and not the text that a rule skips or that it names after \"After\".\n\n" +
		"- `(?=…)`, `(?!…)`, `(?<=…)` and `(?<!…)` are conditions. They print nothing, and you can pass over them.\n" +
		"- `(?&name)` calls one of the definitions at the end of the lexer. It is never part of what is printed.\n" +
		"- `\\A` and `\\z` are the ends of a file or of one argument of a process, and `\\G` is the end of the last match. " +
		"`++`, `*+` and `?+` repeat like `+`, `*` and `?`. `\\x60` is a backtick.\n" +
		"- `(?m)` makes `^` and `$` match at each line, `(?i)` ignores case, and `(?mi)` does both. They also hold for the later rules. " +
		"With a colon, as in `(?i:…)`, a flag holds only inside the brackets, and `(?-i:…)` turns it off.\n" +
		"- `(?s:(?:.{32768}){32}.++)` is a file of more than 1 MiB.\n" +
		"- `‹name›` is a constant of the source. Constants and definitions are explained below the first list that has them.\n\n")
	explained := map[string]bool{}
	for _, l := range lexers {
		fmt.Fprintf(p, "### %s\n\n", l.name)
		for i, pattern := range l.patterns {
			if i > 0 && slices.Equal(lexerRules(pattern), lexerRules(l.patterns[i-1])) {
				fmt.Fprintf(p, "‹%s› has the same rules.\n\n", p.lexerNames[pattern])
				continue
			}
			fmt.Fprintf(p, "‹%s›:\n\n%s", p.lexerNames[pattern], listRules(t, pattern, p.shapesOf(ast.NewIdent(p.lexerNames[pattern])), explained))
		}
	}
}

// TestDocsReportsLevel keeps reports-level.md current, or writes it with -update.
func TestDocsReportsLevel(t *testing.T) {
	page := &reportsPage{definitions: readDefinitions(t), firstUse: map[string]string{}, lexerNames: map[string]string{}}
	fmt.Fprintf(page, "The level has %d commands, with these parameters and side effects.\n\n| Parameter | Value |\n|---|---|\n", len(reportCommands))
	for _, s := range SlotsWithin(Reports) {
		fmt.Fprintf(page, "| `%s` | %s |\n", s[0], s[1])
	}
	page.WriteString("\n| Effect | Meaning |\n|---|---|\n")
	for _, e := range effects {
		if slices.ContainsFunc(FormsWithin(Reports), func(f Form) bool { return f.Effect.Has(Effect(e[0])) }) {
			fmt.Fprintf(page, "| %s | %s |\n", e[0], e[1])
		}
	}
	page.WriteString("\n")
	for _, id := range reportCommands {
		page.addCommand(t, ByID(id))
	}
	page.addRules(t)
	page.WriteString("## The lexers in full\n\nThese are the arguments as they are sent. A rule that skips ends with `(*SKIP)(*F)`, " +
		"one that prints after some text has `\\K` there, and the definitions begin at `(?(DEFINE)`.\n\n" + page.appendix.String())
	text := page.String()
	keepCurrent(t, "reports-level.md", "reports-level", text)

	unfolded := strings.ReplaceAll(text, "\n", "")
	for _, f := range FormsWithin(Reports) {
		for _, word := range f.Argv {
			if !strings.Contains(unfolded, word) {
				t.Errorf("%s: the page lacks the argument %.60q", f.ID, word)
			}
		}
	}
}
