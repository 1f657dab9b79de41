package allowlist

import (
	"cmp"
	"fmt"
	"regexp"
	resyntax "regexp/syntax"
	"slices"
	"strings"
	"testing"
)

func TestLexersPrintOnlyTheirTokens(t *testing.T) {
	for _, l := range lexers {
		for _, pattern := range l.patterns {
			if text, found := uncovered(compile(t, widen(t, pattern)), compile(t, anyToken(l.tokens))); found {
				t.Errorf("%s: no token covers %q", l.name, text)
			}
		}
	}
}

func anyToken(tokens []lexerToken) string {
	var patterns []string
	for _, token := range tokens {
		patterns = append(patterns, token.pattern)
	}
	return writtenOut("(" + strings.Join(patterns, "|") + ")? ")
}

// writtenOut replaces the shapes and spaces of a token.
func writtenOut(pattern string) string {
	pattern = "(?i) (" + pattern + ")"
	for _, shape := range slices.Backward(tokenShapes) {
		pattern = strings.ReplaceAll(pattern, shape[0], "("+shape[1]+")")
	}
	return strings.ReplaceAll(pattern, " ", `[\s"']*`)
}

// patternToken matches an escape, a bracket expression or any other character.
var patternToken = regexp.MustCompile(`\\.|\[\^?\]?(?:\[:\w+:\]|\\.|[^\]])*\]|.`)

const (
	anyText     = `(?s:.*)`
	noText      = `\x{100}` // which is no byte
	printedFrom = `\b`      // the only assertion that widen leaves
)

var (
	lexerPiece = regexp.MustCompile(`\(\*[A-Z]+\)|\(\?(&\w+|[mi]+)\)|\\g\{-1\}|\\k<\w+>` +
		`|\((\?(<?[=!]|<\w+>|\(.*?\)|-?[mis]*:|>))?|([*+?]|\{[0-9,]+\})[+?]?|` + patternToken.String())
	isAnchor    = regexp.MustCompile(`^(\^|\$|\\[AzbBG]|\(\*SKIP\))$`).MatchString
	isOpener    = regexp.MustCompile(`^\((\?\(.*|.*[^)])?$`).MatchString
	isCapture   = regexp.MustCompile(`^\((\?<\w+>)?$`).MatchString
	isCondition = regexp.MustCompile(`^\(\?(<?[=!]|\(DEFINE\))$`).MatchString
	isLongCount = regexp.MustCompile(`^\{.*[0-9]{3}`).MatchString
	possessive  = regexp.MustCompile(`^([*+?]|\{.*\})\+$`)
)

// widen turns a lexer into a plain pattern that matches at least the same. It drops all conditions,
// and lets every repeat backtrack. Go's parser refuses the syntax of PCRE that is not handled here.
func widen(t *testing.T, lexer string) (plain string) {
	rules := map[string]string{} // the short groups, by their openers
	for range 3 {                // each pass resolves one more level of calls
		open, lastCapture := []*openGroup{{}}, &openGroup{}
		for _, piece := range lexerPiece.FindAllString(lexer, -1) {
			switch {
			case isAnchor(piece):
				piece = "(?:)"
			case piece == "(*F)":
				piece = noText
			case piece == `\K`:
				if slices.ContainsFunc(open[1:], func(g *openGroup) bool { return g.opener != "(?:" }) {
					t.Fatal(`\K is only supported inside plain (?:...) groups`)
				}
				piece = printedFrom
			case strings.HasPrefix(piece, "(?&"):
				piece = cmp.Or(rules["(?<"+strings.Trim(piece, "(?&)")+">"], anyText)
			case piece == `\g{-1}`:
				piece = cmp.Or(lastCapture.widened, anyText)
			case strings.HasPrefix(piece, `\k`):
				piece = anyText
			case isLongCount(piece):
				piece = "*"
			case isOpener(piece):
				if open = append(open, &openGroup{opener: piece}); isCapture(piece) {
					lastCapture = open[len(open)-1]
				}
				continue
			case piece == ")":
				g := open[len(open)-1]
				if open, piece = open[:len(open)-1], g.close(); len(piece) < 250 {
					rules[g.opener] = piece
				}
			}
			open[len(open)-1].text += possessive.ReplaceAllString(piece, "$1")
		}
		plain = open[0].text
	}
	return plain
}

type openGroup struct{ opener, text, widened string }

func (g *openGroup) close() string {
	switch {
	case isCondition(g.opener):
		g.widened = "(?:)"
	case strings.HasPrefix(g.opener, "(?("): // if, then
		g.widened = "(?:|" + g.text + ")"
	case strings.HasSuffix(g.opener, ":"): // with its flags
		g.widened = g.opener + g.text + ")"
	default:
		g.widened = "(?:" + g.text + ")"
	}
	return g.widened
}

type automaton struct {
	*resyntax.Prog
	positions map[string]*position
}

func compile(t *testing.T, pattern string) automaton {
	parsed, err := resyntax.Parse(pattern, resyntax.Perl)
	if err != nil {
		t.Fatal(err)
	}
	program, _ := resyntax.Compile(parsed.Simplify()) // it returns no error
	return automaton{program, map[string]*position{}}
}

// settle returns the states that these reach without reading a byte or passing printedFrom.
func (a automaton) settle(states ...uint32) (settled []uint32) {
	seen := map[uint32]bool{}
	for i := 0; i < len(states); i++ {
		if seen[states[i]] {
			continue
		}
		seen[states[i]] = true
		switch inst := a.Inst[states[i]]; inst.Op {
		case resyntax.InstAlt:
			states = append(states, inst.Out, inst.Arg)
		case resyntax.InstNop, resyntax.InstCapture:
			states = append(states, inst.Out)
		default:
			settled = append(settled, states[i])
		}
	}
	return slices.Sorted(slices.Values(settled))
}

// A position is the set of states in which an automaton can be after some text.
type position struct {
	states  []uint32
	accepts bool
	next    [256]*position
}

func (a automaton) at(states ...uint32) *position {
	key := fmt.Sprint(states)
	if a.positions[key] == nil {
		states = a.settle(states...)
		isMatch := func(state uint32) bool { return a.Inst[state].Op == resyntax.InstMatch }
		a.positions[key] = &position{states: states, accepts: slices.ContainsFunc(states, isMatch)}
	}
	return a.positions[key]
}

func (a automaton) read(p *position, b rune) *position {
	if p.next[b] == nil {
		var next []uint32
		for _, state := range p.states {
			if a.Inst[state].MatchRune(b) {
				next = append(next, a.Inst[state].Out)
			}
		}
		p.next[b] = a.at(next...)
	}
	return p.next[b]
}

// uncovered looks for a text that the lexer can print and that is no token. It runs both automata
// over all texts, until they reach nothing new. Printing begins at the start or after any \K.
func uncovered(lexer, tokens automaton) (text string, found bool) {
	type pair struct {
		state  uint32
		tokens *position
	}
	var queue []pair
	texts := map[pair]string{}
	visit := func(state uint32, at *position, text string) {
		for _, state := range lexer.at(state).states {
			if _, seen := texts[pair{state, at}]; !seen {
				texts[pair{state, at}], queue = text, append(queue, pair{state, at})
			}
		}
	}
	visit(uint32(lexer.Start), tokens.at(uint32(tokens.Start)), "")
	for _, inst := range lexer.Inst {
		if inst.Op == resyntax.InstEmptyWidth {
			visit(inst.Out, tokens.at(uint32(tokens.Start)), "")
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		p, inst := queue[0], lexer.Inst[queue[0].state]
		if inst.Op == resyntax.InstMatch && !p.tokens.accepts {
			return texts[p], true
		}
		var reached []*position
		for b := range rune(256) {
			if inst.MatchRune(b) && !slices.Contains(reached, tokens.read(p.tokens, b)) {
				reached = append(reached, tokens.read(p.tokens, b))
				visit(inst.Out, tokens.read(p.tokens, b), texts[p]+string(b))
			}
		}
	}
	return "", false
}
