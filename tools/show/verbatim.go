package show

import "reflect"

// isVerbatim reports whether a field has the tag verbatim:"true", which marks text that is quoted
// for a shell. Changing one character of it can undo the quoting, so [Scrub] and [Squeeze] keep
// such a field whole or empty it. Whoever fills it must check the values for secrets first.
func isVerbatim(field reflect.StructField) bool {
	return field.IsExported() && field.Tag.Get("verbatim") == "true"
}

// textsIn returns the strings in a value, at any depth.
func textsIn(v reflect.Value) (texts []string) {
	switch v.Kind() {
	case reflect.String:
		return []string{v.String()}
	case reflect.Pointer:
		return textsIn(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			texts = append(texts, textsIn(v.Index(i))...)
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			texts = append(texts, textsIn(field)...)
		}
	}
	return texts
}

// dropUnprintable empties a verbatim field that a terminal or a document could not show as it is.
func dropUnprintable(field reflect.Value) {
	for _, text := range textsIn(field) {
		if line(text) != text && field.CanSet() {
			field.SetZero()
			return
		}
	}
}

// dropOversized empties the verbatim fields of a struct if one of them exceeds length bytes, or if a
// text beside them does, because that may be the condition for running them. A Fix has its own.
// It returns how many fields of commands it emptied.
func dropOversized(v reflect.Value, length int) (lost int) {
	oversized := false
	var commands []reflect.Value
	for field, value := range v.Fields() {
		size := 0
		if isVerbatim(field) || field.IsExported() && value.Kind() == reflect.String {
			for _, text := range textsIn(value) {
				size += len(text)
			}
		}
		oversized = oversized || size > length
		switch {
		case field.Name == "Fix" && size > length:
			value.SetZero()
		case field.Name != "Fix" && isVerbatim(field) && !value.IsZero():
			commands = append(commands, value)
		}
	}
	if !oversized {
		return 0
	}
	for _, value := range commands {
		value.SetZero()
	}
	return len(commands)
}
