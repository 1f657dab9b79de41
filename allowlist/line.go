package allowlist

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// MaxLine is the most bytes a line may have. Longer ones end in "Argument list
// too long", or kill the connection.
const MaxLine = 120 * kib

// Become says how a command gets the rights it needs.
type Become string

// The ways to get rights.
const (
	AsIs     Become = "none"     // the login user has them, or goes without
	Sudo     Become = "sudo"     // sudo -n for forms that need root
	SudoAll  Become = "sudo-all" // sudo -n also for forms that need www-data
	ViaGate  Become = "gate"     // the node-side gate raises them
	maxWords        = 500
)

// Raised reports whether a form runs as root where commands get their rights by b.
func (f Form) Raised(b Become) bool {
	switch b {
	case Sudo, ViaGate:
		return f.Rights == Root
	case SudoAll:
		return f.Rights != Any
	}
	return false
}

// Line renders the words as one string that every login shell splits into the
// same words again. This exact string is what a gate accepts.
func (c Command) Line() string { return quoteAll(c.words) }

func quoteAll(words []string) string {
	out := make([]string, len(words))
	for i, w := range words {
		out[i] = quote(w)
	}
	return strings.Join(out, " ")
}

// Wire renders what is sent: the environment where it matters, the time limit, sudo
// where it is wanted and the form needs it, the memory limit, then [Command.Line]. A gate
// keeps the environment and the limits itself, so it is sent the bare line.
func (c Command) Wire(b Become) string { return c.WireWith(b, 1) }

// WireWith is [Command.Wire] with a longer time limit. What a gate is sent does not change.
func (c Command) WireWith(b Become, x TimeFactor) string {
	if c.IsZero() {
		return ""
	}
	if b == ViaGate {
		return c.Line()
	}
	f := c.Form()
	var words argv
	switch {
	case f.EntersGuest():
		words = guestWords
	case f.Argv[0][0] != '/': // docker or podman, wherever it is
		words = runtimeWords
	}
	words = slices.Concat(words, timeoutPrefix(x.Of(f.Timeout())))
	if f.Raised(b) {
		words = append(words, sudoWords...)
	}
	words = append(words, f.MemoryLimit()...) // after sudo, which resets resource limits
	return strings.Join(words, " ") + " " + c.Line()
}

func timeoutPrefix(limit time.Duration) argv {
	return slices.Concat(timeoutWords, argv{strconv.Itoa(int(limit.Seconds()))})
}

const alnum = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

// Single quotes hold everything for sh, bash, dash, zsh, fish, tcsh, ksh, mksh and
// busybox ash alike, save for a quote, a backslash, which fish reads inside them, and
// an exclamation mark, which tcsh reads there.
var unquotable = strings.NewReplacer(`'`, `'"'"'`, `\`, `'\\'`, `!`, `'\!'`)

func quote(w string) string {
	if w != "" && strings.Trim(w, alnum+"_./:,@+-=%") == "" && w[0] != '=' && w[0] != '%' {
		return w
	}
	return "'" + unquotable.Replace(w) + "'"
}

// CheckLine accepts exactly the strings that [Command.Line] renders for a
// permitted argv of the role, and returns a *Refusal for every other one.
func CheckLine(role Role, line string) (Command, error) {
	if len(line) > MaxLine {
		return Command{}, &Refusal{Class: BadByte, Rule: fmt.Sprintf("a command line may have at most %d bytes", MaxLine), Len: len(line)}
	}
	words := unquote(line)
	if len(words) > maxWords {
		return Command{}, noForm()
	}
	c, err := Check(role, words...)
	if err == nil && c.Line() != line { // whatever unquote took it for
		return Command{}, noForm()
	}
	return c, err
}

// unquote returns the words that quote would write as line. Of a line that quote
// never writes it makes some words, which are then written otherwise.
func unquote(line string) (words []string) {
	if line == "" {
		return nil
	}
	var word []byte
	open := byte(0) // the quote that is not closed yet
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == open:
			open = 0
		case open != 0:
			word = append(word, c)
		case c == '\'' || c == '"':
			open = c
		case c == ' ':
			words, word = append(words, string(word)), nil
		case c != '\\':
			word = append(word, c)
		case i+1 < len(line):
			i++
			word = append(word, line[i])
		}
	}
	return append(words, string(word))
}
