package recording

import (
	"regexp"
	"strings"
)

// Numbers written in groups, as phone numbers, dates of birth and coordinates are.
const (
	digitGroups       = `(?:\d+\.\d{3,},-?\d+\.\d{3,}|\d+(?:[-_.()]+\d+)+)`
	spacedPhoneNumber = `\+\d{1,3}(?:(?: |\\040)\d{2,8}){2,4}`
)

var (
	version = regexp.MustCompile(`^\d{1,3}(?:\.\d{1,3})+(?:[-_]\d{1,3})*$|^(?:\d\d?\.){3}\d+$`)
	// recentDate matches the dates of backups and snapshots: with a time, or since 2020.
	recentDate = regexp.MustCompile(`(?:^|\D)20(?:[23]\d\D[01]\d\D[0-3]\d|\d\d(?:\D[0-5]\d){5})(?:\D|$)`)
	octets     = regexp.MustCompile(`^(?:(?:[01]?\d?\d|2[0-4]\d|25[0-5])(?:[-_.]|$)){4}`)
	numbers    = regexp.MustCompile(`\d+`)
)

// groupedNumber returns a rule's function that replaces a number of at least minDigits, unless
// it is a version or a time, or an IPv4 address, which has its own rule.
func groupedNumber(minDigits int) func(*renamer, string) string {
	return func(r *renamer, s string) string {
		if countDigits(s) < minDigits || version.MatchString(s) || recentDate.MatchString(s) || hasAddressOrTime(s) {
			return ""
		}
		return r.swap(s, digits)
	}
}

func hasAddressOrTime(s string) bool {
	for _, group := range numbers.FindAllStringIndex(s, -1) {
		if octets.MatchString(s[group[0]:]) || timestamp.MatchString(s[group[0]:group[1]]) {
			return true
		}
	}
	return false
}

// spacedNumber gives a number the same replacement whether or not its spaces are escaped.
func (r *renamer) spacedNumber(s string) string {
	const escape = `\040`
	replaced := r.swap(strings.ReplaceAll(s, escape, " "), digits)
	if strings.Contains(s, escape) {
		return strings.ReplaceAll(replaced, " ", escape)
	}
	return replaced
}
