package show

import (
	"reflect"
	"strings"
)

// Squeeze cuts every list of an answer, at any depth, to most entries, and every text to
// length bytes: what a node sends must not fill an answer, wherever it stands. A fix or a
// command that would be cut is left out whole.
func Squeeze(r Tabler, most, length int) {
	r.Head().LeftOut += squeeze(reflect.ValueOf(r).Elem(), most, length)
}

func squeeze(v reflect.Value, most, length int) (lost int) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return squeeze(v.Elem(), most, length)
		}
	case reflect.String:
		if v.CanSet() && v.Len() > length {
			v.SetString(Clip(v.String(), length))
		}
	case reflect.Slice:
		for i := range v.Len() {
			lost += squeeze(v.Index(i), most, length)
		}
	case reflect.Struct:
		lost += dropOversized(v, length)
		for i := range v.NumField() {
			f, field := v.Type().Field(i), v.Field(i)
			if !f.IsExported() || f.Tag.Get("json") == "-" || isVerbatim(f) {
				continue
			}
			if field.Kind() == reflect.Slice && field.Len() > most {
				lost += leaveOut(v, f.Name, field.Len()-most)
			}
			lost += squeeze(field, most, length)
		}
	}
	return lost
}

// leaveOut takes the last entries of a list of v away. They are counted: in the field for
// that list (MoreNAME, or the page of rows) where there is one, else they are lost.
func leaveOut(v reflect.Value, name string, gone int) (lost int) {
	list, more, page := v.FieldByName(name), v.FieldByName("More"+name), v.FieldByName("Page")
	list.SetLen(list.Len() - gone)
	switch {
	case more.IsValid():
		more.SetInt(more.Int() + int64(gone))
	case page.IsValid() && (name == "Items" || name == "Guests"):
		page.Addr().Interface().(*Page).Less(gone)
	default:
		return gone
	}
	return 0
}

// Less takes the last tenth of a list of an answer away, at least one entry; it is false
// when only least are left. Findings give up their evidence first, whose gist the messages
// tell. Of Items.Findings the longest lists are meant.
func Less(r Tabler, name string, least int) (less bool) {
	holders := []reflect.Value{reflect.ValueOf(r).Elem()}
	if outer, inner, nested := strings.Cut(name, "."); nested {
		rows, most := holders[0].FieldByName(outer), least
		holders, name = nil, inner
		for i := range rows.Len() {
			switch n := rows.Index(i).FieldByName(name).Len(); {
			case n > most:
				holders, most = []reflect.Value{rows.Index(i)}, n
			case n == most && n > least:
				holders = append(holders, rows.Index(i))
			}
		}
	}
	for _, v := range holders {
		list := v.FieldByName(name)
		if !list.IsValid() {
			return false
		}
		told := false
		for i := 0; name == "Findings" && i < list.Len(); i++ {
			evidence := list.Index(i).FieldByName("Evidence")
			told = told || evidence.Len() > 0
			evidence.SetZero()
		}
		if gone := min(max(list.Len()/10, 1), list.Len()-least); !told && gone > 0 {
			r.Head().LeftOut += leaveOut(v, name, gone)
			less = true
		}
		less = less || told
	}
	return less
}
