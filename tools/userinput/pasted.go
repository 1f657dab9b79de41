package userinput

import (
	"slices"
	"strings"
	"unicode"
)

// PastedCharacter names the last character in text that web pages and word processors
// substitute or insert, and that is hard to see in an editor. Without one it returns "".
func PastedCharacter(text string) string {
	for _, r := range slices.Backward([]rune(text)) {
		switch {
		case r == '\u00a0' || r == '\u202f':
			return "non-breaking space"
		case r != ' ' && unicode.Is(unicode.Zs, r):
			return "typographic space"
		case unicode.In(r, unicode.Pi, unicode.Pf) || r == '„' || r == '‚':
			return "typographic quote"
		case unicode.Is(unicode.Cf, r):
			return "invisible character"
		}
	}
	return ""
}

// PastedCharacterAt is [PastedCharacter] for a syntax error at a line and byte column, both
// counted from 1. The cause can precede the column, as a wrong closing quote does.
func PastedCharacterAt(file string, line, column int) string {
	lines := strings.Split(file, "\n")
	if line < 1 || line > len(lines) {
		return ""
	}
	text := lines[line-1]
	for start := range text {
		if start >= column {
			return PastedCharacter(text[:start])
		}
	}
	return PastedCharacter(text)
}
