package show

import (
	"fmt"
	"reflect"
	"slices"
	"sort"
	"strings"
)

// TableOf makes a table of structs. columns names their JSON fields; head=field
// gives a column another head, and in a column called head() stands what the next
// function of of tells. A field's name says its unit (_bytes, _s, _ratio); numbers
// are aligned to the right, and a column in which no row says anything is left out.
func TableOf[T any](title string, rows []T, columns string, of ...func(T) string) Table {
	return tableOf(title, reflect.ValueOf(rows), columns, Each(of, func(f func(T) string) func(int) string {
		return func(i int) string { return f(rows[i]) }
	}))
}

// Picked makes a table of the fields that somebody asked for. rows is a slice of
// structs.
func Picked(rows any, fields []string) Table {
	return tableOf("", reflect.ValueOf(rows), strings.Join(fields, " "), nil)
}

func tableOf(title string, rows reflect.Value, columns string, of []func(int) string) Table {
	t := Table{Title: title, Rows: make([][]string, rows.Len())}
	fields := map[string][]int{}
	row := rows.Type().Elem()
	for _, f := range reflect.VisibleFields(row) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if _, known := fields[name]; !known || len(f.Index) == 1 {
			fields[name] = f.Index
		}
	}
	for _, c := range strings.Fields(columns) {
		if head, ok := strings.CutSuffix(c, "()"); ok {
			t.Columns = append(t.Columns, strings.ReplaceAll(head, "_", " "))
			for i := range t.Rows {
				t.Rows[i] = append(t.Rows[i], of[0](i))
			}
			of = of[1:]
			continue
		}
		head, field, named := strings.Cut(c, "=")
		if !named {
			field = head
			head = strings.NewReplacer("_bytes", "", "_ratio", "").Replace(strings.TrimSuffix(strings.TrimSuffix(field, "_s"), "_at"))
		}
		head = strings.ReplaceAll(head, "_", " ")
		index, ok := fields[field]
		if !ok {
			panic("show: " + row.String() + " has no field " + field)
		}
		if kind := indirect(row.FieldByIndex(index).Type).Kind(); kind != reflect.String && kind != reflect.Slice && kind != reflect.Bool && !strings.HasPrefix(head, ">") {
			head = ">" + head
		}
		t.Columns = append(t.Columns, head)
		for i := range t.Rows {
			t.Rows[i] = append(t.Rows[i], cell(field, rows.Index(i).FieldByIndex(index)))
		}
	}
	return t.withoutEmpty()
}

// Without empties fields of rows, which are named as in JSON.
func Without[T any](rows []T, names ...string) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); slices.Contains(names, name) {
			for i := range rows {
				reflect.ValueOf(&rows[i]).Elem().FieldByIndex(f.Index).SetZero()
			}
		}
	}
}

func indirect(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// cell renders a field for people; "" when it is absent.
func cell(name string, v reflect.Value) string {
	if b, ok := v.Interface().(*bool); ok {
		return YesNo(b)
	}
	if v.Kind() == reflect.Pointer {
		if v.IsNil() {
			return ""
		}
		v = v.Elem()
	}
	switch v.Kind() {
	case reflect.Bool:
		return Yes(v.Bool())
	case reflect.Float64:
		f := v.Float()
		if name == "cpu_ratio" {
			return Share(&f)
		}
		if strings.HasSuffix(name, "_ratio") {
			return Percent(&f)
		}
		return Number(f)
	case reflect.Int, reflect.Int64:
		n := v.Int()
		switch {
		case n == 0 && (name == "port" || name == "port_end" || name == "vmid"): // which is no number of these
			return ""
		case strings.HasSuffix(name, "_bytes"):
			return Size(&n)
		case name == "duration_s":
			return Seconds(&n)
		case strings.HasSuffix(name, "_s"):
			return Long(n)
		}
	case reflect.Slice:
		var all []string
		for i := range v.Len() {
			all = append(all, cell("", v.Index(i)))
		}
		return strings.Join(all, Either(isRecord(indirect(v.Type().Elem())), "; ", ", "))
	}
	if isRecord(v.Type()) {
		return recordCell(v)
	}
	return fmt.Sprint(v)
}

// isRecord reports whether a type is a struct without a text of its own.
func isRecord(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !t.Implements(reflect.TypeFor[fmt.Stringer]())
}

// recordCell renders the JSON fields that a struct has a value for, each after its name.
func recordCell(v reflect.Value) string {
	var pairs []string
	for _, f := range reflect.VisibleFields(v.Type()) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if value, err := v.FieldByIndexErr(f.Index); err == nil && name != "" && name != "-" && !value.IsZero() {
			pairs = append(pairs, name+" "+cell(name, value))
		}
	}
	return strings.Join(pairs, ", ")
}

// Facts is a table of names and what they are, for one thing. Pairs whose value is
// "" are left out.
func Facts(title string, pairs ...string) Table {
	t := Table{Title: title, Columns: []string{"what", "is"}, Pairs: true}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			t.Rows = append(t.Rows, pairs[i:i+2])
		}
	}
	return t
}

// Noted adds lines below the table; "" is none.
func (t Table) Noted(notes ...string) Table {
	for _, n := range notes {
		if n != "" {
			t.Notes = append(t.Notes, n)
		}
	}
	return t
}

// Beside is one label with what stands beside it, a line each; none without lines.
func Beside(label string, lines ...string) (notes []string) {
	for i, l := range lines {
		notes = append(notes, If(i == 0, label)+"\t"+l)
	}
	return notes
}

// More says how many were left out, "" for none.
func More(n int, what string) string {
	return If(n > 0, strings.TrimSpace(fmt.Sprintf("and %d more %s", n, what)))
}

// Count renders a number and its unit, which is given in the plural; "" when the
// number is absent.
func Count[T int | int64 | float64](n *T, unit string) string {
	if n == nil {
		return ""
	}
	if *n == 1 {
		unit = strings.TrimSuffix(unit, "s")
	}
	return strings.TrimSpace(Number(float64(*n)) + " " + unit)
}

// Join joins the texts that are not empty.
func Join(sep string, parts ...string) string {
	var have []string
	for _, p := range parts {
		if p != "" {
			have = append(have, p)
		}
	}
	return strings.Join(have, sep)
}

// If is text where yes is true, else "".
func If(yes bool, text string) string {
	if yes {
		return text
	}
	return ""
}

// Either is a where yes is true, else b. Both are worked out.
func Either[T any](yes bool, a, b T) T {
	if yes {
		return a
	}
	return b
}

// Sort sorts rows, and keeps the order of equal ones. slices.SortStableFunc is compiled
// anew for each type of row, which is half a megabyte; this is one sort for all.
func Sort[T any](rows []T, compare func(a, b T) int) {
	sort.SliceStable(rows, func(i, k int) bool { return compare(rows[i], rows[k]) < 0 })
}

// ProblemsFirst returns a copy of rows that begins with the problems, and otherwise keeps their order.
func ProblemsFirst[T any](rows []T, isProblem func(T) bool) []T {
	return append(Only(rows, isProblem), slices.DeleteFunc(slices.Clone(rows), isProblem)...)
}
