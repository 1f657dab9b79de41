package judge

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// shellSyntax holds the characters, besides the double quote, with which text can start a command
// or leave its quotes.
const shellSyntax = "$`;&|<>()\\!'"

func hasShellSyntax(text string) bool { return strings.ContainsAny(text, shellSyntax+`"`) }

var (
	// runLabel matches what introduces the commands of a one-line remedy.
	runLabel = regexp.MustCompile(`Run( locally| as root on .*?)?:`)
	// foreignSyntax matches shell syntax that is not our own punctuation: it is within double
	// quotes, follows a mask that may have taken a quote away, or is never used in our sentences.
	foreignSyntax = regexp.MustCompile(`"[^"]*[` + regexp.QuoteMeta(shellSyntax) + `][^"]*"|\[hidden\]|[$&|<>\\]`)
)

// String renders the remedy on one line, with the commands last. Secrets in the advice are masked
// here, because the result must not be rewritten.
func (r *Remedy) String() string {
	if r == nil {
		return ""
	}
	parts := []string{r.prose()}
	for i, c := range r.Commands {
		switch {
		case i == 0:
			parts = append(parts, cmp.Or(c.Instruction(), "Run:"))
		case c.Instruction() == r.Commands[i-1].Instruction():
			parts = append(parts, "&&")
		default:
			// A command for another machine must not run here. Interactive zsh and csh have no
			// comments, so there it becomes the arguments of false.
			parts = append(parts, "; false #", cmp.Or(c.Instruction(), "Run locally:"))
		}
		parts = append(parts, c.Line)
	}
	return show.Join(" ", parts...)
}

// prose returns the advice and the precondition in a form that can share a line with the commands:
// a name in it cannot pose as their label, and runs nothing if the whole line is pasted.
func (r *Remedy) prose() string {
	text := show.Join(" ", r.Advice, r.Precondition)
	show.Scrub(&text)
	text = strings.ReplaceAll(text, "\n", " ")
	text = runLabel.ReplaceAllStringFunc(text, func(label string) string { return strings.ReplaceAll(label, ":", "：") })
	if len(r.Commands) == 0 {
		return text
	}
	unpaired := strings.Count(text, `"`)%2 == 1
	foreign := unpaired || foreignSyntax.MatchString(text)
	reliesOnQuotes := func(c Command) bool { return slices.ContainsFunc(c.Argv, hasShellSyntax) }
	if foreign || slices.ContainsFunc(r.Commands, reliesOnQuotes) {
		text = strings.ReplaceAll(text, "'", "’") // an apostrophe would turn the quotes after it inside out
	}
	if !foreign {
		return text
	}
	return strings.Map(func(c rune) rune {
		const toFullWidth = '！' - '!'
		if c == '"' && unpaired || strings.ContainsRune(shellSyntax, c) {
			return c + toFullWidth
		}
		return c
	}, text)
}

// withCall appends a sentence that names a command or a tool call to the advice. Advice is masked
// and wrapped later, so it refuses arguments that need quotes and a sentence that masking would change.
func withCall(advice, sentence string, argv []string) (extended string, ok bool) {
	extended = show.Join(" ", advice, sentence)
	if !printable(argv) || slices.ContainsFunc(argv, hasShellSyntax) || !strings.HasSuffix(show.Mask(extended), sentence) {
		return advice, false
	}
	return extended, true
}
