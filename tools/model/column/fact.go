package column

import (
	"cmp"
	"math"
	"reflect"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// Never is the Age of what has not happened. It is older than anything else.
const Never int64 = math.MaxInt64

// The words that a filter takes for any column, and those of a Flag.
const (
	unknown = "unknown"
	none    = "none"
	yes     = "yes"
	no      = "no"
)

// A unit is what an amount measures. Its value ends the name of a JSON field.
type unit string

const (
	bytes   unit = "_bytes"
	seconds unit = "_s"
	ratio   unit = "_ratio"
	count   unit = ""
)

// A fact is what one row has in one column.
type fact struct {
	cell      string
	words     []string
	items     []string // of a list; its words may have further spellings
	amounts   map[unit]float64
	isUnknown bool
	// isNone is set if the column has a choice for what has no value, and the row has that.
	isNone bool
	// isPartlyUnknown is set if the column has the choice unknown, and the row has that beside others.
	isPartlyUnknown bool
	// isIncomplete is set if there may be more words.
	isIncomplete bool
}

// A Description is a column without the type of its rows.
type Description struct {
	// Name is the header, with dashes for blanks.
	Name     string
	Choices  []string
	isMarked bool
	IsFlag   bool

	header    string
	names     []string
	units     []unit // the first one decides the order
	isList    bool   // its cell is a list of its words
	isPartial bool
	hasRanges bool
	isWhole   bool
	placement Placement
}

// IsAmount reports whether the column can be compared with < and >.
func (d Description) IsAmount() bool { return d.units != nil }

// A Set describes the columns of one list.
type Set struct {
	noun    string
	Columns []Description
}

// Describe returns the columns of a list whose rows are called noun.
func Describe[T any](l List[T], noun string) Set { return setOf(untypedOf(l), noun) }

func setOf(columns []untyped, noun string) Set {
	return Set{noun, show.Each(columns, untyped.describe)}
}

// Index finds a column by any of its names, in the singular or plural. It returns -1 for none.
func (s Set) Index(name string) int {
	name = strings.NewReplacer("_", "-", " ", "-").Replace(strings.ToLower(strings.TrimSpace(name)))
	for _, spelling := range []string{name, name + "s", strings.TrimSuffix(name, "s"), strings.TrimSuffix(name, "es")} {
		if i := slices.IndexFunc(s.Columns, func(d Description) bool { return slices.Contains(d.names, spelling) }); i >= 0 {
			return i
		}
	}
	return -1
}

func (c untyped) describe() Description {
	d := Description{Choices: c.Choices, IsFlag: c.Flag != nil, isPartial: c.Partial, hasRanges: c.Ranges, isWhole: c.Whole, isMarked: c.IsMarked, placement: c.Placement}
	d.isList = c.Words != nil && c.Value == nil || c.Items != nil
	for i, has := range []bool{c.Size != nil, c.Age != nil, c.Share != nil, c.Number != nil} {
		if has {
			d.units = append(d.units, []unit{bytes, seconds, ratio, count}[i])
		}
	}
	header := c.Name
	if c.field != nil {
		header = d.takeField(c.Name, c.field.Type)
	}
	d.setNames(cmp.Or(c.Header, header), c.Name+" "+c.Also)
	return d
}

func (d *Description) setNames(header, others string) {
	d.header = strings.ReplaceAll(header, "_", " ")
	d.Name = strings.ReplaceAll(d.header, " ", "-")
	d.names = strings.Fields(d.Name + " " + strings.ReplaceAll(others, "_", "-"))
	if d.IsFlag {
		d.Choices = []string{yes, no}
	}
}

// takeField describes a column by its JSON field, and returns the usual header.
func (d *Description) takeField(name string, t reflect.Type) string {
	d.IsFlag, d.isList = kindOf(t) == reflect.Bool, kindOf(t) == reflect.Slice
	if !isNumber(t) {
		return name
	}
	d.units = []unit{unitOf(name)}
	return strings.TrimSuffix(name, string(unitOf(name)))
}

func kindOf(t reflect.Type) reflect.Kind {
	if t.Kind() == reflect.Pointer {
		return t.Elem().Kind()
	}
	return t.Kind()
}

func isNumber(t reflect.Type) bool {
	return slices.Contains([]reflect.Kind{reflect.Int, reflect.Int64, reflect.Float64}, kindOf(t))
}

func unitOf(field string) unit {
	for _, u := range []unit{bytes, seconds, ratio} {
		if strings.HasSuffix(field, string(u)) {
			return u
		}
	}
	return count
}

// read returns a row's fact.
func (c untyped) read(row any) (f fact) {
	switch {
	case c.field != nil:
		f.takeField(c.Name, reflect.ValueOf(row).FieldByIndex(c.field.Index))
	case c.Words != nil:
		f.takeWords(c.Words(row)...)
	case c.Flag != nil && c.Flag(row) == nil && c.Known != nil && c.Known(row): // it does not apply to the row
	case c.Flag != nil:
		f.takeWords(show.YesNo(c.Flag(row)))
	case c.Size != nil:
		f.takeAmount(bytes, reflect.ValueOf(c.Size(row)))
	case c.Age != nil:
		f.takeAmount(seconds, reflect.ValueOf(c.Age(row)))
	case c.Number != nil:
		f.takeAmount(count, reflect.ValueOf(c.Number(row)))
	case c.Share == nil:
		f.takeWords(c.Value(row))
	}
	if c.Share != nil {
		f.takeAmount(ratio, reflect.ValueOf(c.Share(row)))
	}
	if c.Value != nil {
		f.cell = c.Value(row)
	}
	if f.items = f.words; c.Items != nil {
		f.items = show.Each(c.Items(row), show.Clean)
	}
	if c.Known != nil {
		f.isUnknown = !c.Known(row)
	} else if c.holdsNames() {
		f.isUnknown = false
	}
	f.isNone = c.Choices != nil && slices.Contains(f.words, none)
	f.isPartlyUnknown = slices.Contains(c.Choices, unknown) && f.has(unknown)
	f.isIncomplete = c.Incomplete != nil && c.Incomplete(row)
	if f.isUnknown && c.Value == nil && c.Words != nil {
		f.cell = unknown
	}
	return f
}

// holdsNames reports whether the column's words are anybody's choice, so that unknown is a word like any other.
func (c untyped) holdsNames() bool {
	if c.field != nil {
		return c.Choices == nil && c.field.Type.Kind() == reflect.String
	}
	return c.Choices == nil && c.Placement == Always && !c.hasFunction()
}

func (f *fact) takeWords(words ...string) {
	f.words = show.Only(show.Each(words, show.Clean), func(word string) bool { return word != "" })
	f.cell, f.isUnknown = strings.Join(f.words, ", "), slices.Equal(f.words, []string{unknown})
}

// takeAmount takes a number or a pointer to one.
func (f *fact) takeAmount(u unit, v reflect.Value) {
	if v = reflect.Indirect(v); !v.IsValid() {
		f.isUnknown = f.amounts == nil
		return
	}
	amount := v.Convert(reflect.TypeFor[float64]()).Float()
	if f.amounts == nil {
		f.amounts, f.cell, f.isUnknown = map[unit]float64{}, u.format(amount), false
	}
	f.amounts[u] = amount
}

func (f *fact) takeField(name string, v reflect.Value) {
	value := reflect.Indirect(v)
	switch {
	case isNumber(v.Type()):
		f.takeAmount(unitOf(name), v)
	case !value.IsValid():
		f.takeWords(unknown)
	case value.Kind() == reflect.Bool:
		f.takeWords(show.YesNo(new(value.Bool())))
	case value.Kind() == reflect.Slice:
		f.takeWords(value.Interface().([]string)...)
	default:
		f.takeWords(value.String())
	}
}

func (u unit) format(amount float64) string {
	switch u {
	case bytes:
		return show.Size(new(int64(amount)))
	case seconds:
		return show.Long(int64(amount))
	case ratio:
		return show.Share(&amount)
	}
	return show.Number(amount)
}
