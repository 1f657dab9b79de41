// Package netfilter tests a new connection against the iptables rules inside a guest. It is pure.
package netfilter

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// word matches a quoted string, which can span lines, a line break or a plain word.
	word = regexp.MustCompile(`(?s)"(?:[^"\\]|\\.)*"?|\n|\S+`)
	// freeTextOption takes a value that has no quotes if it is one word, even "-j".
	freeTextOption = regexp.MustCompile(`^--([a-z]+-prefix|string|hex-string|[a-z-]*name|match-set|path)$`)
	plainValue     = regexp.MustCompile(`^[\w.:,/+*-]{1,200}$`)

	keptOptions = []string{
		"-s", "-d", "-p", "-i", "-o", "--dport", "--dports", "--state", "--ctstate", "--ctorigdst", "--ctorigdstport", "--ctdir", "--dst-type",
	}
	// plainModules match every packet unless they have options.
	plainModules = []string{"tcp", "udp", "multiport", "state", "conntrack", "addrtype", "comment"}
)

// unknown replaces a condition or a line that is not evaluated.
const unknown = "?"

// Reduce cuts the output of iptables-save (iptables 1.8) down to what [Parse] reads. It drops comments
// and all other free text.
func Reduce(out []byte) (reduced []byte) {
	var words []string
	for _, w := range word.FindAllString(string(out)+"\n", -1) {
		if w != "\n" {
			words = append(words, w)
			continue
		}
		if len(words) > 0 && words[0] != "#" {
			reduced = append(reduced, reduceLine(words)+"\n"...)
		}
		words = nil
	}
	return reduced
}

func reduceLine(words []string) string {
	var kept []string
	switch first := words[0]; {
	case len(words) == 1 && (first == "COMMIT" || first[0] == '*'):
		kept = words
	case len(words) > 1 && first[0] == ':':
		kept = words[:2]
	case len(words) > 1 && first == "-A":
		kept = slices.Concat(words[:2], reduceRule(words[2:]))
	}
	if kept == nil || slices.ContainsFunc(kept, func(w string) bool { return w != unknown && w != "!" && !plainValue.MatchString(w) }) {
		return unknown
	}
	return strings.Join(kept, " ")
}

func reduceRule(words []string) (kept []string) {
	for len(words) > 0 {
		negated := words[0] == "!"
		if negated {
			words = words[1:]
		}
		if len(words) < 2 {
			return append(kept, unknown)
		}
		switch option, value := words[0], words[1]; {
		case option == "-j" && value == "DNAT" && len(words) > 3 && words[2] == "--to-destination":
			return append(kept, words[:4]...)
		case option == "-j", option == "-g":
			return append(kept, option, value)
		case option == "--comment", option == "-m" && slices.Contains(plainModules, value):
		case slices.Contains(keptOptions, option) && negated:
			kept = append(kept, "!", option, value)
		case slices.Contains(keptOptions, option):
			kept = append(kept, option, value)
		default:
			if !slices.Contains(kept, unknown) {
				kept = append(kept, unknown)
			}
			if !freeTextOption.MatchString(option) {
				words = words[1:]
				continue
			}
		}
		words = words[2:]
	}
	return kept
}
