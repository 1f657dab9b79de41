package judge

import (
	"fmt"
	"strings"

	"pvelens/tools/show"
)

// Do gives a finding the first step that fits it, in place of the catalogue's. The text
// becomes the advice of a [Remedy] without commands.
func (f *Finding) Do(format string, words ...any) *Finding {
	return f.remedy(Remedy{Advice: fmt.Sprintf(format, words...)})
}

// On is a command line that can be pasted: it runs on that node. A word that a
// shell would take for more than a name becomes NAME. It is kept for compatibility and ignores
// the profile's SSH login; checks use [Command].
func On(node string, words ...string) string {
	line := []string{"ssh", Pasted(node)}
	for _, w := range words {
		if option := strings.TrimLeft(w, "-"); option != w && plain(option) {
			line = append(line, w)
		} else {
			line = append(line, Pasted(w))
		}
	}
	return strings.Join(line, " ")
}

// Pasted is a name in a line that somebody pastes into a shell: NAME stands for one that a
// shell would take for more.
func Pasted(word string) string {
	if !plain(word) || show.Altered(word) || len(word) > show.MaxQuote {
		return "NAME"
	}
	return show.ID(word) // a long one in quotes, which a shell takes off
}

// plain reports whether no shell takes the word for more than a name, and no program
// for an option.
func plain(word string) bool {
	return !needsQuotes(word) && word[0] != '-'
}
