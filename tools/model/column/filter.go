package column

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/show"
)

// A filter compares one column with some values, of which any may match.
type filter struct {
	column    int
	text      string // as the screen repeats it
	isNegated bool
	tests     []func(fact) bool
	// keywords holds none and unknown, if they are among the values. One is false if something has that name.
	keywords map[string]bool
}

// condition is what follows the name of a column. A flag's value comes after an equals sign of its own.
var condition = regexp.MustCompile(`(?s)^(={0,2})\s*(>=|<=|>|<|!=|!|)\s*(.*)$`)

// parseFilter reads a condition such as =media, !=running,stopped or >4G.
func (d Description) parseFilter(text string) (filter, error) {
	parts := condition.FindStringSubmatch(text)
	equalsSigns, operator, values := parts[1], parts[2], parts[3]
	f := filter{isNegated: strings.HasPrefix(operator, "!"), keywords: map[string]bool{}}
	if f.isNegated {
		operator = ""
	}
	switch {
	case operator != "" && !d.IsAmount():
		return f, fmt.Errorf("%s cannot be compared with %s", d.Name, operator)
	case operator != "" && equalsSigns == "==":
		return f, fmt.Errorf("%s cannot be compared with =%s; write %[2]s or %[2]s=", d.Name, operator[:1])
	case d.IsAmount():
		if err := d.checkSeparators(operator, values); err != nil {
			return f, err
		}
	}
	f.text = d.Name + show.If(f.isNegated, "!") + show.If(operator == "", "=") + operator + show.Clean(values)
	for _, value := range show.Each(strings.Split(values, ","), strings.TrimSpace) {
		if word := strings.ToLower(value); operator == "" && (word == unknown || word == none && !d.IsFlag) {
			f.keywords[word] = true
			continue
		}
		test, err := d.parseValue(operator, value)
		if err != nil {
			return f, err
		}
		f.tests = append(f.tests, test)
	}
	return f, nil
}

var flagWords = map[string]string{"true": yes, "on": yes, "1": yes, "false": no, "off": no, "0": no, none: no}

func (d Description) parseValue(operator, typed string) (func(fact) bool, error) {
	value := strings.ToLower(typed)
	if d.IsFlag && flagWords[value] != "" {
		value = flagWords[value]
	}
	switch {
	case value == "":
		return nil, fmt.Errorf("a value for %s is missing", d.Name)
	case d.IsAmount():
		return d.parseComparison(operator, typed)
	case d.Choices != nil && !slices.Contains(d.Choices, value):
		return nil, fmt.Errorf("%s must be one of %s", d.Name, strings.Join(d.Choices, ", "))
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(value), `\*`, ".*")
	if !d.isPartial || strings.Contains(value, "*") {
		pattern = "^" + pattern + "$"
	}
	words, err := regexp.Compile("(?i)" + pattern)
	if err != nil {
		return nil, fmt.Errorf("the value for %s is not valid text", d.Name)
	}
	network, _ := netip.ParsePrefix(value) // anything else contains no address
	matches := func(word string) bool {
		address, _ := netip.ParseAddr(word)
		return words.MatchString(word) || network.Contains(address) || d.hasRanges && isInRange(value, word)
	}
	return func(f fact) bool { return !f.isUnknown && slices.ContainsFunc(f.words, matches) }, nil
}

// isInRange reports whether a value such as 8005/udp is in a range such as 8000-8010/udp. The part from
// the slash is optional, and must be the same.
func isInRange(value, word string) bool {
	value, valueSuffix, _ := strings.Cut(value, "/")
	word, wordSuffix, _ := strings.Cut(word, "/")
	from, to, _ := strings.Cut(word, "-")
	number, numberErr := strconv.Atoi(value)
	first, firstErr := strconv.Atoi(from)
	last, lastErr := strconv.Atoi(to)
	return errors.Join(numberErr, firstErr, lastErr) == nil && valueSuffix == wordSuffix && first <= number && number <= last
}

// passes is never true of an unknown value, unless the filter names that word.
func (f filter) passes(value fact) (passes, isKnown bool) {
	if value.isIncomplete && !f.matches(value) {
		value.isUnknown = true
	}
	if value.isUnknown && !f.keywords[unknown] {
		return false, false
	}
	return f.matches(value) != f.isNegated, true
}

func (f filter) matches(value fact) bool {
	for word, isKeyword := range f.keywords {
		if isKeyword && value.isDescribedBy(word) || !isKeyword && value.has(word) {
			return true
		}
	}
	return slices.ContainsFunc(f.tests, func(test func(fact) bool) bool { return test(value) })
}

// isDescribedBy takes the keyword none or unknown.
func (f fact) isDescribedBy(keyword string) bool {
	if keyword == unknown {
		return f.isUnknown || f.isPartlyUnknown
	}
	return !f.isUnknown && (len(f.words)+len(f.amounts) == 0 || f.isNone)
}

func (f fact) has(word string) bool {
	return !f.isUnknown && slices.ContainsFunc(f.words, func(own string) bool { return strings.EqualFold(own, word) })
}

// preferNames makes a keyword an ordinary word if the value has it as a name.
func (f filter) preferNames(value fact) {
	for word := range f.keywords {
		if value.has(word) && !value.isNone && !value.isPartlyUnknown {
			f.keywords[word] = false
		}
	}
}
