package column

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// Record hands over the rows for JSON and CSV, if the view chooses or adds columns. A column that has the name of
// one of the rows' JSON fields gets that field, so that choosing columns changes no value.
func Record[T any](l List[T], v *View, rows []T) { RecordItems(l, v, rows, rows) }

// RecordItems is [Record] for a result whose JSON has items of another type, one for each row.
func RecordItems[T, Item any](l List[T], v *View, rows []T, items []Item) {
	if v != nil && v.takeRecords != nil && !v.isScreen && len(v.chosen)+len(v.added) > 0 {
		show.Scrub(items)
		v.record(gridOf(l, rows), itemsOf(reflect.ValueOf(items)))
	}
}

// jsonItems are the rows of a result as they are without chosen columns.
type jsonItems struct {
	fields []string // also those that no row has a value for
	rows   []map[string]json.RawMessage
}

func itemsOf(slice reflect.Value) (items jsonItems) {
	for _, f := range reflect.VisibleFields(slice.Type().Elem()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			items.fields = append(items.fields, name)
		}
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(slice.Interface()) // the result itself fails with the same error
	_ = json.Unmarshal([]byte(text.String()), &items.rows)
	return items
}

// A recordField is a field of the records, and the column that it stands for.
type recordField struct {
	name   string
	column int
}

func (v *View) record(g grid, items jsonItems) {
	fields := v.recordFields(items)
	records := []json.RawMessage{}
	for row, item := range items.rows {
		var pairs []string
		for _, f := range fields {
			value, has := item[f.name]
			if !has {
				value = v.set.Columns[f.column].encode(g.at(row, f.column))
			}
			// An item may leave out a field that is false or empty. A record has it, to tell it from an unknown one.
			isAbsent := !has && slices.Contains(items.fields, f.name) && string(value) != "false" && string(value) != "[]"
			if value != nil && !isAbsent {
				pairs = append(pairs, `"`+f.name+`":`+string(value))
			}
		}
		records = append(records, json.RawMessage("{"+strings.Join(pairs, ",")+"}"))
	}
	v.takeRecords(show.Each(fields, func(f recordField) string { return f.name }), records)
}

// recordFields ends with the fields that some items have in place of a column's own, as host is in place of guest.
func (v *View) recordFields(items jsonItems) (fields []recordField) {
	add := func(name string, column int) {
		if !slices.ContainsFunc(fields, func(f recordField) bool { return f.name == name }) {
			fields = append(fields, recordField{name, column})
		}
	}
	for _, name := range v.fields {
		i := v.set.Index(name)
		add(show.Either(slices.Contains(items.fields, name), name, v.set.Columns[i].fieldName()), i)
	}
	for _, i := range v.shown() {
		if v.fields == nil || !slices.Contains(v.chosen, i) {
			add(v.set.Columns[i].fieldName(), i)
		}
	}
	for _, f := range slices.Clone(fields) {
		for _, other := range v.set.Columns[f.column].names {
			standsIn := func(item map[string]json.RawMessage) bool { return item[f.name] == nil && item[other] != nil }
			if v.fields == nil && slices.Contains(items.fields, f.name) && slices.ContainsFunc(items.rows, standsIn) {
				add(other, f.column)
			}
		}
	}
	return fields
}

// fieldName ends in the unit, as the names of other JSON fields do.
func (d Description) fieldName() string {
	name := strings.ReplaceAll(d.Name, "-", "_")
	if d.IsAmount() {
		name += string(d.units[0])
	}
	return name
}

// encode returns nil for a value that is unknown or absent.
func (d Description) encode(f fact) (value json.RawMessage) {
	switch { // numbers, flags and texts always encode
	case f.isUnknown:
	case d.IsAmount():
		if amount, has := f.amounts[d.units[0]]; has && amount != float64(Never) {
			value, _ = json.Marshal(amount)
		}
	case d.IsFlag && len(f.words) > 0:
		value, _ = json.Marshal(slices.Contains(f.words, yes))
	case d.isList:
		value, _ = json.Marshal(append([]string{}, f.items...))
	case f.cell != "":
		value, _ = json.Marshal(show.Clean(f.cell))
	}
	return value
}
