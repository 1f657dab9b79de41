//go:build ignore

// Exported prints every Go name that another module could use, on any system, as
// PACKAGE.Name or PACKAGE.Type.Member. Usage: go run .ci/exported.go TREE
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: go run .ci/exported.go TREE")
	}
	packages, err := importable(os.DirFS(os.Args[1]))
	if err != nil {
		log.Fatal(err)
	}
	for _, dir := range slices.Sorted(maps.Keys(packages)) {
		for _, name := range exportedIn(packages[dir]) {
			fmt.Println(dir + "." + name)
		}
	}
}

// importable returns the declarations of each package that another module can import.
func importable(tree fs.FS) (map[string][]ast.Decl, error) {
	packages := map[string][]ast.Decl{}
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || file == "." {
			return err
		}
		name := entry.Name()
		if entry.IsDir() && (name == "internal" || name == "testdata" || name[0] == '.' || name[0] == '_') {
			return fs.SkipDir
		}
		if entry.IsDir() || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		text, err := fs.ReadFile(tree, file)
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		if err == nil && parsed.Name.Name != "main" {
			packages[path.Dir(file)] = append(packages[path.Dir(file)], parsed.Decls...)
		}
		return err
	})
	return packages, err
}

// An api collects the names of one package. The members of an unexported type count once an
// exported declaration mentions that type.
type api struct {
	// unseen holds the definition and the methods of each type that is still to be visited.
	unseen map[string][]ast.Node
	names  map[string]bool
}

func exportedIn(declarations []ast.Decl) []string {
	a := api{unseen: map[string][]ast.Node{}, names: map[string]bool{}}
	roots := map[*ast.Ident]ast.Node{}
	for _, declaration := range declarations {
		switch d := declaration.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil {
				roots[d.Name] = d.Type
				continue
			}
			owner := typeName(d.Recv.List[0].Type)
			a.unseen[owner] = append(a.unseen[owner], &ast.Field{Names: []*ast.Ident{d.Name}, Type: d.Type})
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					a.unseen[spec.Name.Name] = append(a.unseen[spec.Name.Name], spec.Type)
					roots[spec.Name] = spec.Name
				case *ast.ValueSpec:
					for _, name := range spec.Names {
						roots[name] = spec.Type
					}
				}
			}
		}
	}
	for name, its := range roots {
		if name.IsExported() {
			a.names[name.Name] = true
			a.visit(name.Name, its)
		}
	}
	return slices.Sorted(maps.Keys(a.names))
}

// visit adds the members that a type expression of owner exposes. The expression may be nil.
func (a api) visit(owner string, expression ast.Node) {
	if expression == nil {
		return
	}
	ast.Inspect(expression, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr: // of another package
		case *ast.Ident:
			parts := a.unseen[node.Name]
			delete(a.unseen, node.Name)
			for _, part := range parts {
				a.visit(node.Name, part)
			}
		case *ast.FuncType:
			for _, list := range []*ast.FieldList{node.Params, node.Results} {
				for i := 0; list != nil && i < len(list.List); i++ {
					a.visit(owner, list.List[i].Type)
				}
			}
		case *ast.Field:
			a.visitMember(owner, node)
		default:
			return true
		}
		return false
	})
}

func (a api) visitMember(owner string, member *ast.Field) {
	if member.Names == nil { // even an unexported embedded type promotes its members
		if name := typeName(member.Type); token.IsExported(name) {
			a.names[owner+"."+name] = true
		}
		a.visit(owner, member.Type)
	}
	for _, name := range member.Names {
		if name.IsExported() {
			a.names[owner+"."+name.Name] = true
			a.visit(owner+"."+name.Name, member.Type)
		}
	}
}

// typeName returns the name of a receiver or an embedded type, or "" for a constraint.
func typeName(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.IndexExpr:
		return typeName(e.X)
	case *ast.IndexListExpr:
		return typeName(e.X)
	}
	return ""
}
