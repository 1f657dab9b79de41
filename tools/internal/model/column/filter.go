package column

import (
	"errors"
	"fmt"
	"math"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pvelens/tools/show"
	"pvelens/tools/userinput"
)

// A filter compares one column with some values, of which any may match.
type filter struct {
	column    int
	text      string // as the screen repeats it
	isNegated bool
	// wantsUnknown is set if unknown is among the values.
	wantsUnknown bool
	tests        []func(fact) bool
}

// condition is what follows the name of a column. A flag's value comes after an equals sign of its own.
var condition = regexp.MustCompile(`(?s)^={0,2}\s*(>=|<=|>|<|!=|!|)\s*(.*)$`)

// parseFilter reads a condition such as =media, !=running,stopped or >4G.
func (d Description) parseFilter(text string) (filter, error) {
	parts := condition.FindStringSubmatch(text)
	operator, values := parts[1], strings.ToLower(parts[2])
	f := filter{isNegated: strings.HasPrefix(operator, "!")}
	if f.isNegated {
		operator = ""
	}
	if operator != "" && !d.IsAmount() {
		return f, fmt.Errorf("%s cannot be compared with %s", d.Name, operator)
	}
	f.text = d.Name + show.If(f.isNegated, "!") + show.If(operator == "", "=") + operator + show.Clean(parts[2])
	for value := range strings.SplitSeq(values, ",") {
		test, err := d.parseValue(operator, strings.TrimSpace(value))
		if err != nil {
			return f, err
		}
		f.tests, f.wantsUnknown = append(f.tests, test), f.wantsUnknown || strings.TrimSpace(value) == unknown
	}
	return f, nil
}

var flagWords = map[string]string{"true": yes, "on": yes, "1": yes, "false": no, "off": no, "0": no, none: no}

func (d Description) parseValue(operator, value string) (func(fact) bool, error) {
	if d.IsFlag && flagWords[value] != "" {
		value = flagWords[value]
	}
	switch {
	case value == "":
		return nil, fmt.Errorf("a value for %s is missing", d.Name)
	case value == unknown && operator == "":
		return func(f fact) bool { return f.isUnknown }, nil
	case value == none && operator == "":
		return func(f fact) bool {
			return !f.isUnknown && (len(f.words)+len(f.amounts) == 0 || slices.Contains(f.words, none))
		}, nil
	case d.IsAmount():
		return d.parseComparison(operator, value)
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

var comparisonExamples = map[unit]string{bytes: "'>4G'", seconds: "'>7d'", ratio: "'>80%'", count: "2 or '>2'"}

func (d Description) parseComparison(operator, value string) (func(fact) bool, error) {
	for _, u := range d.units {
		limit, err := u.parse(value, len(d.units) == 1)
		// Hardly any age or share is exactly the one that was typed.
		if err != nil || operator == "" && (u == seconds || u == ratio) {
			continue
		}
		return func(f fact) bool {
			amount, has := f.amounts[u]
			isEqual := amount == limit || operator == "" && u.format(amount) == u.format(limit)
			allowsEqual := operator != "<" && operator != ">"
			return has && (isEqual && allowsEqual || amount > limit && strings.HasPrefix(operator, ">") || amount < limit && strings.HasPrefix(operator, "<"))
		}, nil
	}
	examples := show.Each(d.units, func(u unit) string { return comparisonExamples[u] })
	return nil, fmt.Errorf("%s takes a comparison such as %s", d.Name, strings.Join(examples, " or "))
}

var quantity = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?(?:([kmgtp])(?:i?b|i)?|(b|%))?$`)

// parse reads an amount. Sizes are binary, as on the screen. A percentage needs no sign if it is the only unit.
func (u unit) parse(text string, isOnlyUnit bool) (float64, error) {
	if u == seconds {
		length, err := userinput.Duration(text)
		return length.Seconds(), err
	}
	if parts := quantity.FindStringSubmatch(text); parts != nil {
		number, err := strconv.ParseFloat(parts[1], 64)
		switch suffix := parts[2] + parts[3]; {
		case u == count && suffix == "", number == 0 && suffix == "":
			return number, err
		case u == ratio && (suffix == "%" || suffix == "" && isOnlyUnit):
			return number / 100, err
		case u == bytes && suffix != "" && suffix != "%":
			return number * math.Pow(1024, float64(strings.Index("bkmgtp", suffix))), err
		}
	}
	return 0, errors.New("not an amount")
}

// passes is never true of an unknown value, unless the filter names that word.
func (f filter) passes(value fact) (passes, isKnown bool) {
	if value.isIncomplete && !f.matches(value) {
		value.isUnknown = true
	}
	if value.isUnknown && !f.wantsUnknown {
		return false, false
	}
	return f.matches(value) != f.isNegated, true
}

func (f filter) matches(value fact) bool {
	return slices.ContainsFunc(f.tests, func(test func(fact) bool) bool { return test(value) })
}
