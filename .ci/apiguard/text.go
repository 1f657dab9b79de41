package main

import (
	"fmt"
	"go/types"
	"iter"
	"slices"
	"strings"
)

// text writes a type without what callers cannot see: aliases, the names of parameters, and where
// the module declares its types.
func (l *lister) text(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name()
	case *types.Pointer:
		return "*" + l.text(t.Elem())
	case *types.Slice:
		return "[]" + l.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), l.text(t.Elem()))
	case *types.Map:
		return "map[" + l.text(t.Key()) + "]" + l.text(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan", types.SendOnly: "chan<-", types.RecvOnly: "<-chan"}[t.Dir()] + "(" + l.text(t.Elem()) + ")"
	case *types.TypeParam:
		return fmt.Sprint("T", t.Index())
	case *types.Tuple:
		return join(t.Variables(), func(v *types.Var) string { return l.text(v.Type()) })
	case *types.Signature:
		text := "func" + l.parameters(t.TypeParams()) + "(" + l.text(t.Params())
		if t.Variadic() {
			text += "..."
		}
		return text + ") (" + l.text(t.Results()) + ")"
	case *types.Struct:
		text := "struct{"
		for i, f := range slices.Collect(t.Fields()) {
			text += fmt.Sprintf("%s %s %#q embedded=%t;", f.Name(), l.text(f.Type()), t.Tag(i), f.Embedded())
		}
		return text + "}"
	case *types.Interface:
		return "interface{" + join(t.Methods(), func(m *types.Func) string { return m.Name() + " " + l.text(m.Type()) }) + "}" + l.terms(t)
	case *types.Union:
		return join(t.Terms(), func(term *types.Term) string {
			if term.Tilde() {
				return "~" + l.text(term.Type())
			}
			return l.text(term.Type())
		})
	case *types.Named:
		if l.names[t.Origin()] == "" && l.paths[t.Obj().Pkg()] != "" {
			l.exposed++
			l.name(t.Origin(), fmt.Sprint(l.current, "#", l.exposed))
			if l.depth == shallow && isInternal(t.Obj().Pkg()) {
				delete(l.pending, l.names[t.Origin()])
			}
		}
		name := l.names[t.Origin()]
		if name == "" { // of another module
			name, _, _ = strings.Cut(t.String(), "[")
		}
		if t.TypeArgs().Len() > 0 {
			name += "[" + join(t.TypeArgs().Types(), l.text) + "]"
		}
		return name
	}
	panic(fmt.Sprintf("unknown kind of type: %T", t))
}

func (l *lister) parameters(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	return "[" + join(list.TypeParams(), func(p *types.TypeParam) string { return l.text(p.Constraint()) }) + "]"
}

// terms writes the types to which a constraint is limited.
func (l *lister) terms(i *types.Interface) string {
	if i.IsMethodSet() {
		return ""
	}
	return "(" + join(i.EmbeddedTypes(), l.text) + ")"
}

func join[T any](items iter.Seq[T], text func(T) string) string {
	var texts []string
	for item := range items {
		texts = append(texts, text(item))
	}
	return strings.Join(texts, ", ")
}
