package main

import (
	"encoding"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/topics/addresses"
	"pvelens/tools/topics/guests"
)

// rowsField names the field that holds a result's main list, or is empty if it has none.
func rowsField(result reflect.Type) string {
	for _, name := range []string{"Items", "Needs", "Servers", "Guests"} {
		if field, ok := result.FieldByName(name); ok && isStructList(field.Type) {
			return name
		}
	}
	return ""
}

func isStructList(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && isObject(t.Elem())
}

// isObject reports whether t, or what it points to, is a struct that JSON shows as an object.
func isObject(t reflect.Type) bool {
	t = pointee(t)
	return t.Kind() == reflect.Struct && !reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func pointee(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return t
}

// mainList finds the rows in a JSON result: the result itself, its rowsField, or the only
// list in a map.
func mainList(result reflect.Value) (reflect.Value, bool) {
	switch result.Kind() {
	case reflect.Pointer, reflect.Interface:
		return mainList(result.Elem())
	case reflect.Slice:
		return result, isStructList(result.Type())
	case reflect.Struct:
		return mainList(result.FieldByName(rowsField(result.Type())))
	case reflect.Map:
		for _, value := range result.Seq2() {
			if rows, ok := mainList(value); ok {
				return rows, true
			}
		}
	}
	return reflect.Value{}, false
}

// groupedRows names, for row types that only group others, the list that gets one CSV
// record per element.
var groupedRows = map[reflect.Type]string{
	reflect.TypeFor[judge.AuditGroup]():         "findings",
	reflect.TypeFor[model.GuestSnapshots]():     "snapshots",
	reflect.TypeFor[judge.BackupServerHealth](): "datastores",
}

// A csvColumn is a path of JSON field names.
type csvColumn []string

// csvColumns lists the fields of a row type, so that the header does not depend on the
// data. A nested object gets a column for each of its fields.
func csvColumns(row reflect.Type) []csvColumn {
	row = pointee(row)
	var columns []csvColumn
	seen := map[string]bool{"": true, "-": true}
	for _, field := range reflect.VisibleFields(row) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if seen[name] {
			continue
		}
		seen[name] = true
		fieldType := field.Type
		if name == groupedRows[row] {
			fieldType = fieldType.Elem()
		}
		if !isObject(fieldType) || pointee(fieldType) == row {
			columns = append(columns, csvColumn{name})
			continue
		}
		for _, inner := range csvColumns(fieldType) {
			columns = append(columns, slices.Concat(csvColumn{name}, inner))
		}
	}
	return columns
}

// lateColumns come last, in this order. Their fields are in an embedded or nested struct, where they would move
// released columns.
var lateColumns = []string{
	"differs_unknown.cause", "differs_unknown.file", "differs_unknown.reason", "missing_files", "preview_command", "preview_note",
	"address_note", "job_finished", "in_maintenance", "via.container", "via.ports", "via.shared_ports", "app_version", "possible_users",
	"applications", "has_database", "databases", "security_up_to", "backup_weakness", "database_at_risk", "stack.database_at_risk",
	"web_url",
}

func withLateColumnsLast(columns []csvColumn) []csvColumn {
	rank := func(c csvColumn) int { return slices.Index(lateColumns, strings.Join(c, ".")) }
	show.Sort(columns, func(a, b csvColumn) int { return rank(a) - rank(b) })
	return columns
}

type jsonObject map[string]json.RawMessage

// at returns the value at a column's path, or nil if it is absent.
func (o jsonObject) at(column csvColumn) json.RawMessage {
	if len(column) == 1 {
		return o[column[0]]
	}
	var inner jsonObject
	if json.Unmarshal(o[column[0]], &inner) != nil {
		return nil
	}
	return inner.at(column[1:])
}

// writeCSV writes the main list of a result with the same names and values as --json.
func writeCSV(w io.Writer, result any) error {
	if top, ok := result.(*guests.Guests); ok && top.Period != nil {
		result = top.Period
	}
	list, ok := mainList(reflect.ValueOf(result))
	if !ok {
		return usage("this result is not a list, so it cannot be written as CSV")
	}
	columns := withLateColumnsLast(csvColumns(list.Type().Elem()))
	if report, ok := result.(show.Tabler); ok && report.Head().Fields != nil {
		columns = pickColumns(columns, report.Head().Fields)
	}
	return writeRows(w, list.Interface(), columns, groupedRows[list.Type().Elem()])
}

// writeRows writes a list as CSV, with one record for each element of the field group, if that has columns.
func writeRows(w io.Writer, list any, columns []csvColumn, group string) error {
	encoded, err := toolkit.Encode(list)
	if err != nil {
		return err
	}
	var rows []jsonObject
	if err := json.Unmarshal(encoded, &rows); err != nil {
		return fmt.Errorf("convert to CSV: %w", err)
	}
	expand := slices.ContainsFunc(columns, func(c csvColumn) bool { return c[0] == group })
	records := [][]string{show.Each(columns, func(c csvColumn) string { return strings.Join(c, ".") })}
	for _, row := range rows {
		var members []json.RawMessage
		if !expand || json.Unmarshal(row[group], &members) != nil || len(members) == 0 {
			records = append(records, csvRecord(row, columns))
		}
		for _, member := range members {
			row[group] = member
			records = append(records, csvRecord(row, columns))
		}
	}
	return csv.NewWriter(w).WriteAll(records)
}

// csvNotes returns what the rows of a result do not say, for standard error.
func csvNotes(r show.Tabler) []string {
	if list, ok := r.(*addresses.FreeList); ok {
		notes := []string{list.Hint, show.Join(" Example: ", list.DHCPNote, list.ProfileExample), show.Join(" ", list.DeclarationNote, list.Declaration)}
		if len(list.OtherNetworks) > 0 {
			notes = append(notes, "Not searched: "+strings.Join(list.OtherNetworks, ", "))
		}
		return show.Only(notes, func(note string) bool { return note != "" })
	}
	return omittedRows(r)
}

func pickColumns(columns []csvColumn, fields []string) []csvColumn {
	var picked []csvColumn
	for _, field := range fields {
		picked = append(picked, show.Only(columns, func(c csvColumn) bool { return c[0] == field })...)
	}
	return picked
}

func csvRecord(row jsonObject, columns []csvColumn) []string {
	return show.Each(columns, func(c csvColumn) string {
		parent, name := c[:len(c)-1], c[len(c)-1]
		if name == "fix" {
			return csvFix(row.at(c), row.at(slices.Concat(parent, csvColumn{"remedy"})))
		}
		return csvCell(row.at(c))
	})
}

// csvFix leaves out the commands of a fix that needs an apostrophe, which would undo their quoting.
func csvFix(fix, remedy json.RawMessage) string {
	var text string
	if json.Unmarshal(fix, &text) != nil || !formulaStart.MatchString(text) {
		return text
	}
	var r judge.Remedy
	if json.Unmarshal(remedy, &r) != nil {
		return ""
	}
	r.Commands = nil
	return withoutFormulas(r.String())
}

// formulaStart matches where a spreadsheet could begin a formula: at the start of a cell,
// or after a character that some locales use as the separator.
var formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\pZ"]*[-=+@＝＋－＠])`)

// csvCell renders a JSON value. An apostrophe keeps text from being read as a formula.
func csvCell(value json.RawMessage) string {
	var number float64
	var text string
	var texts []string
	switch {
	case json.Unmarshal(value, &text) == nil:
	case json.Unmarshal(value, &number) == nil:
		return string(value)
	case json.Unmarshal(value, &texts) == nil:
		text = strings.Join(texts, ", ")
	default: // JSON can hold commands, and has an escape that leaves them as they are
		return formulaStart.ReplaceAllStringFunc(string(value), func(start string) string { return strings.Replace(start, ";", `\u003b`, 1) })
	}
	return withoutFormulas(text)
}

func withoutFormulas(text string) string { return formulaStart.ReplaceAllString(text, "$1'$2") }
