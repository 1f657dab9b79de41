package parse

import (
	"regexp"
	"strings"
	"sync"
)

// FindPattern translates a basic regular expression of the allowlist, which find matches against a whole path.
// It compiles the result on first use.
func FindPattern(basic string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(` + strings.NewReplacer(`\(`, `(`, `\)`, `)`, `\|`, `|`).Replace(basic) + `)$`)
	})
}
