package allowlist

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// A slot is a set of values.
type slot struct {
	name, shape string
	most        int
	rule        string
}

// shapes are compiled on first use, because a gate starts for every command and most have no slot.
var shapes = map[string]func() *regexp.Regexp{}

func init() {
	for _, s := range slots {
		shapes[s.name] = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(` + s.shape + `)$`) })
	}
}

// isLiteral reports whether no segment of an argument could start with a slot.
func isLiteral(pattern string) bool {
	return !strings.HasPrefix(pattern, "{") && !strings.Contains(pattern, "/{") && pathSlotIndex(pattern) < 0
}

// segmentsOf splits an argument so that a slot can only be at the head of a segment: before a slot for
// paths, and otherwise at each slash.
func segmentsOf(pattern string) (segments []string, separator string) {
	if i := pathSlotIndex(pattern); i >= 0 {
		return []string{pattern[:i], pattern[i:]}, ""
	}
	return strings.Split(pattern, "/"), "/"
}

// slotOf returns the slot that pattern begins with, and the literal after it.
func slotOf(pattern string) (*slot, string) {
	if !strings.HasPrefix(pattern, "{") {
		return nil, pattern
	}
	for i := range slots {
		if suffix, ok := strings.CutPrefix(pattern, slots[i].name); ok {
			return &slots[i], suffix
		}
	}
	return nil, pattern
}

func (s *slot) holds(v string) bool {
	if !shapes[s.name]().MatchString(v) {
		return false
	}
	switch s.name {
	case "{ip}":
		return unicast(v)
	case "{directories}", "{trees}":
		return areWithinLimits(v)
	case "{mountpoint}":
		return len(v) <= longestMountPoint && !isClosed(v)
	}
	return true
}

func unicast(v string) bool {
	a, err := netip.ParseAddr(v)
	if err != nil || a.String() != v || a.Zone() != "" || a.Is4In6() {
		return false
	}
	if a.Is4() && (a.As4()[0] == 0 || a.As4()[0] >= 240) {
		return false // "this network", reserved and limited broadcast
	}
	return !a.IsUnspecified() && !a.IsLoopback() && !a.IsMulticast()
}

// firstUnprintable returns the first byte of w that is not printable ASCII, as \xNN, or "".
func firstUnprintable(w string) string {
	for _, b := range []byte(w) {
		if b < ' ' || b > '~' {
			return fmt.Sprintf(`\x%02x`, b)
		}
	}
	return ""
}

// firstSyntax returns the first byte of w that no slot admits, as \xNN, or "".
func firstSyntax(w string) string {
	if rest := strings.TrimLeft(w, alnum+"._:@-"); rest != "" {
		return fmt.Sprintf(`\x%02x`, rest[0])
	}
	return ""
}

// repeatingSlot returns the slot that lets an argument repeat, or nil.
func repeatingSlot(pattern string) *slot {
	for segment := range strings.SplitSeq(pattern, "/") {
		if s, _ := slotOf(segment); s != nil && s.most > 1 {
			return s
		}
	}
	return nil
}

// repeatingIndex returns the position of the argument that may repeat, or -1.
func repeatingIndex(patterns []string) int {
	return slices.IndexFunc(patterns, func(p string) bool { return !isLiteral(p) && repeatingSlot(p) != nil })
}

// stretch returns the pattern of each of n arguments, or nil if the entry cannot have n.
func stretch(patterns []string, n int) []string {
	extra := n - len(patterns)
	if extra == 0 {
		return patterns
	}
	i := repeatingIndex(patterns)
	if extra < 0 || i < 0 || extra >= repeatingSlot(patterns[i]).most {
		return nil
	}
	return slices.Concat(patterns[:i], slices.Repeat(patterns[i:i+1], extra), patterns[i:])
}
