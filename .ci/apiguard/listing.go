package main

import (
	"go/types"
	"maps"
	"slices"
	"strings"
)

// A listing holds the facts that other modules may rely on, for each PACKAGE.Name and
// PACKAGE.Type.Member. To lose a fact is a break, and to gain one is not.
//
// A type goes by its public name, wherever it is declared. One that has none goes by the first
// name that exposes it: NAME#1 is the first such type in the type of NAME.
type listing map[string][]string

// A depth says how much a listing holds.
type depth string

const (
	full depth = "full"
	// shallow leaves out tags, and the inside of internal types that have no public name. It is for
	// earlier releases, since both changed before 1.0.0.
	shallow depth = "shallow"
)

type lister struct {
	module
	depth   depth
	names   map[*types.Named]string
	pending map[string]func() []string
	listing listing
	// current is the name that is being described, and exposed counts the types named after it.
	current string
	exposed int
}

// list describes a module. It visits what the release has first, so that a new alias or field does
// not rename a released type. The release may be nil.
func list(m module, release listing, d depth) listing {
	l := &lister{module: m, depth: d, names: map[*types.Named]string{}, pending: map[string]func() []string{}, listing: listing{}}
	public := map[string]types.Object{}
	for _, pkg := range m.public {
		for _, name := range pkg.Scope().Names() {
			if object := pkg.Scope().Lookup(name); object.Exported() {
				public[m.paths[pkg]+"."+name] = object
				l.pending[m.paths[pkg]+"."+name] = func() []string { return l.object(object) }
			}
		}
	}
	nameTypes := func(wanted func(string, *types.TypeName) bool) {
		for _, name := range slices.Sorted(maps.Keys(public)) {
			if object, ok := public[name].(*types.TypeName); ok && wanted(name, object) {
				if t := denoted(object); t != nil {
					l.name(t, name)
				}
			}
		}
	}
	nameTypes(func(name string, _ *types.TypeName) bool {
		return release[name] != nil && strings.HasPrefix(release[name][0], "type")
	})
	l.describe(func(name string) bool { return release[name] != nil })
	nameTypes(func(name string, t *types.TypeName) bool { return l.pending[name] != nil && !t.IsAlias() })
	nameTypes(func(name string, _ *types.TypeName) bool { return l.pending[name] != nil })
	l.describe(func(string) bool { return true })
	l.addSealedInterfaces()
	return l.listing
}

// denoted returns the type that a name declares or is a plain alias of, or nil.
func denoted(object *types.TypeName) *types.Named {
	t, ok := types.Unalias(object.Type()).(*types.Named)
	if !ok || !object.IsAlias() {
		return t
	}
	alias, ok := object.Type().(*types.Alias)
	if !ok || alias.TypeParams().Len() != t.TypeArgs().Len() {
		return nil
	}
	for i := range t.TypeArgs().Len() {
		p := alias.TypeParams().At(i)
		if t.TypeArgs().At(i) != p || !types.Identical(p.Constraint(), t.TypeParams().At(i).Constraint()) {
			return nil
		}
	}
	return t.Origin()
}

// name gives a name to a type of the module, unless it has one.
func (l *lister) name(t *types.Named, name string) {
	if l.names[t] == "" && l.paths[t.Obj().Pkg()] != "" {
		l.names[t] = name
		l.pending[name] = func() []string { return l.definition(t) }
	}
}

// describe lists the wanted names, and those that they lead to, breadth first.
func (l *lister) describe(wanted func(string) bool) {
	for found := true; found; {
		found = false
		for _, name := range slices.Sorted(maps.Keys(l.pending)) {
			if wanted(name) {
				found, l.current, l.exposed = true, name, 0
				l.listing[name] = l.pending[name]()
				delete(l.pending, name)
			}
		}
	}
}

func (l *lister) object(object types.Object) []string {
	switch object := object.(type) {
	case *types.Const:
		return []string{"const " + l.text(object.Type()) + " = " + object.Val().ExactString()}
	case *types.Var:
		return []string{l.text(object.Type()), "variable"}
	case *types.TypeName:
		if t := denoted(object); l.names[t] != "" {
			return []string{"alias of " + l.names[t]}
		}
		if alias, ok := object.Type().(*types.Alias); ok {
			return []string{"alias" + l.parameters(alias.TypeParams()) + " of " + l.text(alias)}
		}
	}
	return []string{l.text(object.Type())}
}

// definition returns the facts of a type, and queues its members.
func (l *lister) definition(t *types.Named) []string {
	facts := []string{"type" + l.parameters(t.TypeParams()) + " "}
	receiver := types.Type(types.NewPointer(t))
	switch u := t.Underlying().(type) {
	case *types.Struct:
		facts[0] += "struct"
		l.queueFields(t, u, map[*types.Struct]bool{})
	case *types.Interface:
		receiver = t
		facts[0] += "interface" + l.terms(u)
		if !sealed(u) {
			facts = append(facts, "needs only "+join(u.Methods(), (*types.Func).Name))
		}
	default:
		facts[0] += l.text(u)
	}
	if types.Comparable(t) {
		facts = append(facts, "comparable")
	}
	onValue := types.NewMethodSet(t)
	for method := range types.NewMethodSet(receiver).Methods() {
		if m := method.Obj(); m.Exported() {
			l.pending[l.names[t]+"."+m.Name()] = func() []string {
				facts := []string{"method " + l.text(method.Type())}
				if onValue.Lookup(nil, m.Name()) != nil {
					facts = append(facts, "on values")
				}
				return facts
			}
		}
	}
	return facts
}

// queueFields queues the fields of s that can be selected from t, which is or embeds s.
func (l *lister) queueFields(t *types.Named, s *types.Struct, seen map[*types.Struct]bool) {
	seen[s] = true
	for field := range s.Fields() {
		if inner := structOf(field.Type()); field.Embedded() && inner != nil && !seen[inner] {
			l.queueFields(t, inner, seen)
		}
		selected, path, _ := types.LookupFieldOrMethod(t, true, nil, field.Name())
		if !field.Exported() || selected != field {
			continue
		}
		l.pending[l.names[t]+"."+field.Name()] = func() []string {
			facts := []string{"field " + l.text(field.Type())}
			if field.Embedded() {
				facts = append(facts, "embedded")
			}
			if len(path) == 1 {
				facts = append(facts, "in literals")
			}
			if l.depth == shallow {
				return facts
			}
			// Encoders heed the tags of the embedded fields on the way, too.
			var tags []string
			owner := structOf(t)
			for _, i := range path {
				if tag := owner.Tag(i); tag != "" {
					tags = append(tags, tag)
				}
				owner = structOf(owner.Field(i).Type())
			}
			return append(facts, "tag `"+strings.Join(tags, "` `")+"`")
		}
	}
}

func structOf(t types.Type) *types.Struct {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	s, _ := t.Underlying().(*types.Struct)
	return s
}

// sealed reports whether an interface has a method that other modules cannot declare.
func sealed(i *types.Interface) bool {
	return slices.ContainsFunc(slices.Collect(i.Methods()), func(m *types.Func) bool { return !m.Exported() })
}

// addSealedInterfaces says which types implement them, since their exported methods do not show it.
func (l *lister) addSealedInterfaces() {
	for named, interfaceName := range l.names {
		if i, ok := named.Underlying().(*types.Interface); ok && sealed(i) {
			for t, name := range l.names {
				if l.listing[name] == nil {
					continue
				}
				if t != named && types.Implements(t, i) {
					l.listing[name] = append(l.listing[name], "implements "+interfaceName)
				}
				if types.Implements(types.NewPointer(t), i) {
					l.listing[name] = append(l.listing[name], "its pointer implements "+interfaceName)
				}
			}
		}
	}
	for _, facts := range l.listing {
		slices.Sort(facts[1:])
	}
}
