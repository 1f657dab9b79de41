package show

import (
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"
)

// SomeOf lists a few names, or counts many.
func SomeOf(names []string, what string) string {
	if len(names) > 3 {
		return Many(len(names), what)
	}
	return strings.Join(names, ", ")
}

func SomeIDs(ids []int) string {
	const most = 10
	out := Each(ids[:min(len(ids), most)], strconv.Itoa)
	if len(ids) > most {
		out = append(out, fmt.Sprintf("and %d more", len(ids)-most))
	}
	return strings.Join(out, ", ")
}

// Few joins at most eight names.
func Few(names []string) string {
	const most = 8
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

func AppendOnce(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// Groups yields the items that share a key, in the order in which the keys first appear.
func Groups[T any, K comparable](all []T, key func(T) K) iter.Seq2[K, []T] {
	return func(yield func(K, []T) bool) {
		var keys []K
		groups := map[K][]T{}
		for _, item := range all {
			k := key(item)
			if groups[k] == nil {
				keys = append(keys, k)
			}
			groups[k] = append(groups[k], item)
		}
		for _, k := range keys {
			if !yield(k, groups[k]) {
				return
			}
		}
	}
}

// Many renders "1 archive" and "2 archives".
func Many(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// Age is the time from a moment until now, never negative.
func Age(now time.Time, unix int64) time.Duration { return max(now.Sub(time.Unix(unix, 0)), 0) }

// AgeS is Age in seconds, for a field that may be absent.
func AgeS(now time.Time, unix int64) *int64 { return Ptr(int64(Age(now, unix) / time.Second)) }

// YesNo renders a flag that may be unknown.
func YesNo(b *bool) string {
	switch {
	case b == nil:
		return "unknown"
	case *b:
		return "yes"
	}
	return "no"
}

// Number renders a value with at most two decimals.
func Number(v float64) string {
	s := strconv.FormatFloat(v, 'f', 2, 64)
	return strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
}

// Steps parts what to do first into what to say and the line that can be pasted,
// which stands at its end; either may be empty.
func Steps(fix string) (say, line string) {
	for _, program := range []string{"ssh ", "pvelens "} {
		i := strings.LastIndex(": "+fix, ": "+program)
		if i < 0 {
			continue
		}
		line = fix[i:]
		prose := strings.HasSuffix(line, ".") || slices.ContainsFunc([]string{"; ", ". ", ", "}, func(s string) bool { return strings.Contains(line, s) })
		if say = strings.TrimSuffix(fix[:i], ": "); !prose && !strings.Contains(say, "ssh ") {
			return say, line
		}
	}
	return fix, ""
}

// JoinWithAnd lists words as in "a, b and c".
func JoinWithAnd(words []string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
