package allowlist

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// intricateSyntax is what only a lexer may have.
var intricateSyntax = regexp.MustCompile(`\\[KG]|\(\*|\(\?[&(]`)

func lexerOf(word string) (l lexer, found bool) {
	i := slices.IndexFunc(lexers, func(l lexer) bool { return slices.Contains(l.patterns, word) })
	if i < 0 {
		return lexer{}, false
	}
	return lexers[i], true
}

func TestLexersOfReportsAllHaveTokens(t *testing.T) {
	for _, f := range FormsWithin(Reports) {
		for i, word := range f.Argv {
			if _, found := lexerOf(word); !found && intricateSyntax.MatchString(word) {
				t.Errorf("%s: word %d is a lexer, which tokenlist_test.go must list", f.ID, i)
			}
		}
	}
}

// Go's syntax has no look-around, recursion, \G or \K.
func TestLexersHavePlainTokens(t *testing.T) {
	unknownShape, spaceInSet := regexp.MustCompile(`<[a-z0-9-]+>`), regexp.MustCompile(`^\[.*\[\\s"'\]`)
	for _, l := range lexers {
		for _, token := range l.tokens {
			pattern := anyToken([]lexerToken{token})
			if _, err := regexp.Compile(pattern); err != nil || unknownShape.MatchString(pattern) ||
				slices.ContainsFunc(patternToken.FindAllString(pattern, -1), spaceInSet.MatchString) {
				t.Errorf("%s: %q is not plain: %v", l.name, token.what, err)
			}
		}
	}
}

func TestLexersProofFindsWhatIsPrinted(t *testing.T) {
	tokens := compile(t, anyToken([]lexerToken{{pattern: `key=[0-9]+`}}))
	for lexer, want := range map[string]string{
		`key=\d++`:                           "",
		`^(?<!#).*\Kkey=\d(?=x)`:             "",
		`key=\d|.++(*SKIP)(*F)`:              "",
		`(["']?)key=\d\g{-1}`:                "",
		`key=(?&N)(?(DEFINE)(?<N>\d{1,3}+))`: "",
		`key=[0-9x]`:                         "key=x",
		`key=0|\G(?<=0)x`:                    "x",
		`key=0(?:\Kx)?`:                      "x",
		`x(?:\K)?key=0`:                      "xkey=0",
		`x(*SKIP)`:                           "x",
		`(?:x|y(*SKIP)(*F))`:                 "x",
		`(?=(x))key=0\g{-1}`:                 "key=0x",
		`key=(?&N)(?(DEFINE)(?<N>x))`:        "key=x",
		`(?<d>)key=(?(<d>)0)`:                "key=",
		`key=0\xff`:                          "key=0\u00ff",
	} {
		if got, _ := uncovered(compile(t, widen(t, lexer)), tokens); got != want {
			t.Errorf("%s: found %q, want %q", lexer, got, want)
		}
	}
}

// A lexerMatch is what grep printed of an input, from the given offset.
type lexerMatch struct {
	input, text string
	offset      int
}

func (m lexerMatch) line() string {
	return m.input[strings.LastIndex(m.input[:m.offset], "\n")+1:]
}

// grepAll runs each pattern of a lexer over the inputs with the real grep.
func grepAll(t *testing.T, l lexer, inputs []string) (matches []lexerMatch) {
	dir := t.TempDir()
	for i, input := range inputs {
		if err := os.WriteFile(filepath.Join(dir, strconv.Itoa(i)), []byte(input), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, pattern := range l.patterns {
		options, end := "-rabzoP", "\x00"
		if pattern == tasksPattern {
			options, end = "-raboP", "\n"
		}
		grep := exec.Command(NeedProgram(t, "grep"), options, "-e", pattern)
		grep.Dir, grep.Env = dir, []string{"LC_ALL=C"}
		out, err := grep.Output()
		if exit, ok := errors.AsType[*exec.ExitError](err); err != nil && (!ok || exit.ExitCode() != 1) {
			t.Fatal(l.name, err)
		}
		for _, record := range strings.Split(string(out), end) {
			var input, offset int
			if _, err := fmt.Sscanf(record, "%d:%d:", &input, &offset); err == nil {
				matches = append(matches, lexerMatch{inputs[input], strings.SplitN(record, ":", 3)[2], offset})
			} else if record != "" {
				t.Fatalf("%s: grep printed %q", l.name, record)
			}
		}
	}
	return matches
}

// isToken returns a predicate that checks a match and the start of its line against the token.
func isToken(token lexerToken) func(lexerMatch) bool {
	text := regexp.MustCompile(`^(?:` + anyToken([]lexerToken{token}) + `)$`)
	line := regexp.MustCompile(`^(?:` + writtenOut(token.line) + `)`)
	return func(m lexerMatch) bool { return text.MatchString(m.text) && line.MatchString(m.line()) }
}

var samplePiece = regexp.MustCompile(`(?s)\w+|.`)

// mutated damages a sample in a few places, with pieces of itself, punctuation and secrets.
func mutated(r *rand.Rand, sample string) string {
	pieces := samplePiece.FindAllString(sample, -1)
	noise := append(strings.Split("\n\t\r \"'`\\#,:;=@{}[]-/|&*!$", ""), "hunter2", "p@ss w0rd!", "=hunter2", ",hunter2", "\n  ")
	for range 1 + r.IntN(4) {
		at, from := r.IntN(len(pieces)), r.IntN(len(pieces))
		added := [][]string{nil, {noise[r.IntN(len(noise))]}, pieces[from:min(from+r.IntN(12), len(pieces))]}[r.IntN(3)]
		pieces = slices.Concat(pieces[:at], added, pieces[at+r.IntN(2):], []string{""})
	}
	return strings.Join(pieces, "")
}

// This checks the proof against the real grep. It also checks the context of each token, which the proof omits.
func TestLexersUnderRealGrep(t *testing.T) {
	NeedGNU(t)
	for _, l := range lexers {
		t.Run(l.name, func(t *testing.T) {
			var samples []string
			for _, file := range txtar.Parse([]byte(readText(t, "testdata/lexers.txtar"))).Files {
				if file.Name == l.name {
					samples = append(samples, string(file.Data), strings.TrimSpace(string(file.Data)))
				}
			}
			matches := grepAll(t, l, samples)
			for _, m := range matches {
				if strings.Contains(m.text, "PLANTED") {
					t.Errorf("printed %q", m.text)
				}
			}
			r, inputs := rand.New(rand.NewPCG(1, 2)), make([]string, 300)
			for i := range inputs {
				inputs[i] = mutated(r, samples[i%len(samples)])
			}
			unexplained := slices.Concat(matches, grepAll(t, l, inputs))
			for _, token := range l.tokens {
				if !slices.ContainsFunc(matches, isToken(token)) {
					t.Errorf("no sample has the token %q", token.what)
				}
				unexplained = slices.DeleteFunc(unexplained, isToken(token))
			}
			for _, m := range unexplained {
				t.Errorf("printed %q, which is no token of the line %.80q", m.text, m.line())
			}
		})
	}
}
